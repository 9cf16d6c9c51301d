#include "hq/io/finance/finance_jobs.h"

#include <stdio.h>

#include "common/io/config/config.h"
#include "common/io/log.h"
#include "hq/io/streams.h"

#define FIRST_S 1.0
#define PAUSE_S 0.02

/* Each returns whether it is to be run again. $1 is the hour at which late days are reported. */
static const struct {
	const char *sql;
	int n_params;
} steps[] = {
	{ "SELECT false FROM trib.report_late_days($1::int4)", 1 },
	{ "SELECT trib.sum_slots()", 0 },
	{ "SELECT trib.compare_again()", 0 },
	{ "SELECT false FROM trib.read_recent_payments()", 0 },
	{ "SELECT trib.match_again()", 0 },
	{ "SELECT false FROM trib.cache_open_bills()", 0 },
};
#define N_STEPS (sizeof(steps) / sizeof(steps[0]))

static struct {
	struct hqd *h;
	size_t step;
} finance_jobs; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

static void on_done(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "finance_step_failed", "step=%zu why=%s",
			  finance_jobs.step, log_quote(&v, message));
	if (err != 0 || !pg_bool(rows, 0, 0))
		finance_jobs.step++;
	if (finance_jobs.step < N_STEPS) {
		worker_done(&worker, PAUSE_S);
		return;
	}
	finance_jobs.step = 0;
	worker_done(&worker,
		    (double)config_int(finance_jobs.h->config, "hq", "finance_interval_s"));
}

static void run(void *ctx)
{
	struct hqd *h = ctx;
	char hour[24];

	if (!streams_may_decide(h)) { /* unverified books may lack seals */
		worker_done(&worker, FIRST_S);
		return;
	}
	snprintf(hour, sizeof(hour), "%d", (int)config_int(h->config, "hq", "late_day_hour"));
	db_query_long(h->finance, steps[finance_jobs.step].sql, steps[finance_jobs.step].n_params,
		      (const char *const[]){ hour }, on_done, NULL);
}

void finance_jobs_start(struct hqd *h)
{
	if (finance_jobs.h != NULL)
		return;
	finance_jobs.h = h;
	worker_wake(&worker, &h->workers, FIRST_S);
}
