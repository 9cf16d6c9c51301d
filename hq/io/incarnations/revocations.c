/* Stores the revocations that users order while HQ may not decide, and has the worker that carries
 * them out later. Called by hq/api and run.c.
 *
 * HQ's memory knows of a stored revocation only from the database (trib.recovery_incarnation). So each change
 * here is followed by a reload of the state. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/streams.h"
#include "hq/io/incarnations/revocations.sql.h"

#define RETRY_S 1.0

/* ---- storing ---- */

struct storing {
	struct book_op op;
	struct hqd *h;
	char store[16], incarnation[16], now_ms[24];
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;
};

static void on_stored(struct book_op *op, int err, const char *message)
{
	struct storing *x = op->ctx;

	if (err == 0)
		book_reload(x->h->book);
	x->done(x->ctx, err, message);
	free(x);
}

void incarnations_store_revocation(struct hqd *h, const struct fence *f, bool means_newest,
				   void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct storing *x = xmalloc(sizeof(*x));

	*x = (struct storing){ .op = { .done = on_stored, .ctx = x, .n_statements = 1 },
			       .h = h,
			       .done = done,
			       .ctx = ctx };
	snprintf(x->store, sizeof(x->store), "%d", f->incarnation->node);
	snprintf(x->incarnation, sizeof(x->incarnation), "%u", f->incarnation->incarnation);
	snprintf(x->now_ms, sizeof(x->now_ms), "%lld", (long long)hq_wall_ms());
	x->op.statements[0] = (struct book_statement){
		.sql = store_revocation_sql,
		.n_params = 5,
		.values = { x->store, x->incarnation, means_newest ? "t" : "f", x->now_ms,
			    f->reason },
		.want_rows = -1,
	};
	book_submit(h->book, &x->op);
}

/* ---- carrying out ---- */

static PGresult *next; /* owned: the row that the run is about; a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

static void on_revoked(void *ctx, int err, const char *message)
{
	struct hqd *h = ctx;
	struct log_value v;

	PQclear(next);
	next = NULL;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "revocation_put_off", "why=%s",
			  log_quote(&v, message));
		worker_fail(&worker, RETRY_S);
		return;
	}
	book_reload(h->book);
	worker_done(&worker, 0.);
}

static void on_next(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct fence f = { .is_revoked = true, .was_stored = true };
	struct hqd *h = ctx;

	if (err != 0) {
		on_revoked(h, err, message);
		return;
	}
	if (PQntuples(rows) == 0) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		return;
	}
	next = pg_copy(rows);
	f.reason = pg_text(next, 0, NEXT_REVOCATION_REASON);
	f.incarnation = streams_find(h, (int32_t)pg_int(next, 0, NEXT_REVOCATION_STORE),
				     (uint32_t)pg_int(next, 0, NEXT_REVOCATION_TARGET));
	if (f.incarnation == NULL)
		on_revoked(h, ERR_AGAIN, "the incarnation is not loaded yet");
	else
		incarnations_fence(h, &f, on_revoked, h);
}

static bool is_any_stored(const struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->recovery->incarnations[i].is_revocation_stored)
			return true;
	}
	return false;
}

static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (book_is_connected(h->book) && streams_may_decide(h) && is_any_stored(h))
		db_query(h->db, next_revocation_sql, 0, NULL, on_next, h);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

void incarnations_revoke_stored(struct hqd *h)
{
	worker_wake(&worker, &h->workers, 0.);
}
