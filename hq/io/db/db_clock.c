#include "hq/io/db/db_clock.h"

#include "hq/io/clock.h"
#include "common/io/pg/db.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"

#define ASK_S 5.
#define SLOW_MS 500 /* a slower answer gives too inexact a time */

static struct {
	struct hqd *h; /* NULL before the start */
	int64_t asked_ms; /* by hq_mono_ms() */
	int64_t shown_ms; /* what the clock showed at at_ms */
	int64_t at_ms; /* by hq_mono_ms(); 0: not known */
} clock_of;

static void run(void *ctx);
static struct worker worker = { .run = run };

static void on_row(void *ctx, int err, const PGresult *rows, const char *message)
{
	int64_t now_ms = hq_mono_ms(), took_ms = now_ms - clock_of.asked_ms;

	(void)ctx;
	(void)message;
	if (err == 0 && took_ms <= SLOW_MS) {
		clock_of.shown_ms = pg_int(rows, 0, 0);
		clock_of.at_ms = now_ms - took_ms / 2;
	}
	worker_done(&worker, ASK_S);
}

static void run(void *ctx)
{
	(void)ctx;
	clock_of.asked_ms = hq_mono_ms();
	db_query_prepared(clock_of.h->db,
			  "SELECT (extract(epoch FROM clock_timestamp()) * 1000)::int8", 0, NULL,
			  on_row, NULL);
}

void db_clock_start(struct hqd *h)
{
	if (clock_of.h != NULL)
		return;
	clock_of.h = h;
	worker_wake(&worker, &h->workers, 0.);
}

bool db_clock_ms(int64_t *ret)
{
	if (clock_of.at_ms == 0)
		return false;
	*ret = clock_of.shown_ms + hq_mono_ms() - clock_of.at_ms;
	return true;
}
