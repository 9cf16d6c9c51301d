/* The worker that packs the logs of days that are over (schema/ledger/journal.sql). Called by run.c.
 *
 *   look ──something is loose──> one op, which does one step ──> look again, after a pause for others
 *     ^                                                                  │
 *     └───────────────────────── in a minute <──nothing is left──────────┘ */
#include <stdio.h>

#include "common/io/log.h"
#include "hq/io/books/book.h"
#include "hq/io/clock.h"
#include "hq/io/hqd.h"
#include "hq/io/books/book_pack.sql.h"

#define DAY_MS 86400000
#define OPEN_DAYS 2 /* by then a day is over everywhere, and online stores have sent it */
#define FIRST_LOOK_S 10.0 /* when the books are open again, others have waited for that */
#define LOOK_S 60.0
#define PAUSE_S 0.02 /* an op takes a few milliseconds */

static struct {
	struct hqd *h;
	char until[16]; /* days since 1970: earlier ones are packed */
	struct book_op op;
} pack; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run, .rescheduling = WORKER_NEW_TIME };

static void on_packed(struct book_op *op, int err, const char *message)
{
	struct log_value v;

	(void)op;
	if (err == 0) {
		worker_done(&worker, PAUSE_S);
		return;
	}
	log_event(LOG_LEVEL_WARNING, "journal_not_packed", "err=%d why=%s", err,
		  log_quote(&v, message));
	worker_fail(&worker, LOOK_S);
}

static void on_looked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "journal_unread", "why=%s", log_quote(&v, message));
		worker_fail(&worker, LOOK_S);
		return;
	}
	if (PQntuples(rows) == 0 || pack.h->is_stopping) {
		worker_done(&worker, LOOK_S);
		return;
	}
	pack.op = (struct book_op){ .done = on_packed,
				    .n_statements = 1,
				    .statements = { { .sql = pack_logs_sql,
						      .n_params = 1,
						      .values = { pack.until },
						      .want_rows = 1 } } };
	book_submit(pack.h->book, &pack.op);
}

static void run(void *ctx)
{
	pack.h = ctx;
	snprintf(pack.until, sizeof(pack.until), "%d", (int)(hq_wall_ms() / DAY_MS) - OPEN_DAYS);
	db_query(pack.h->db, find_work_sql, 1, (const char *const[]){ pack.until }, on_looked,
		 NULL);
}

void book_pack_start(struct hqd *h)
{
	worker_wake(&worker, &h->workers, FIRST_LOOK_S);
}
