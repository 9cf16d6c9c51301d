#include "crm/io/payments/renewal_monitor.h"

#include <string.h>

#include "common/io/doctor/daemons.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/payments/renewal_monitor.sql.h"

#define PAUSE_MIN_S 3.
#define PAUSE_MAX_S 60.
#define PAUSE_PER_COUNT 50. /* so counting takes 2 % of a connection's time */
#define STALLS_MIN 2 /* an obstacle or a slow call may last for a moment */

static void run(void *ctx);

static struct worker worker = { .run = run };
static uint64_t began_us;

/* The last count, as renewal_monitor.sql describes it. */
static struct {
	int64_t n_overdue, since_s, n_unsent, n_pending, n_limited, n_retried;
	int64_t n_stalls; /* counts in a row that have found an obstacle, or no progress */
	bool is_short;
	char obstacle[32], day[16], yuan[24], most[24], retry_reason[64];
} last;

static void keep_count(const PGresult *rows)
{
	int64_t n_overdue = pg_int(rows, 0, COUNT_RENEWALS_OVERDUE);
	int64_t since_s = pg_int(rows, 0, COUNT_RENEWALS_SINCE);
	bool is_stuck = n_overdue > 0 && n_overdue >= last.n_overdue && since_s == last.since_s;

	last.n_stalls = is_stuck || !pg_null(rows, 0, COUNT_RENEWALS_OBSTACLE) ? last.n_stalls + 1 :
										 0;
	last.n_overdue = n_overdue;
	last.since_s = since_s;
	last.n_unsent = pg_int(rows, 0, COUNT_RENEWALS_UNSENT);
	last.n_pending = pg_int(rows, 0, COUNT_RENEWALS_PENDING);
	last.n_limited = pg_int(rows, 0, COUNT_RENEWALS_LIMITED);
	last.n_retried = pg_int(rows, 0, COUNT_RENEWALS_RETRIED);
	snprintf(last.retry_reason, sizeof(last.retry_reason), "%s",
		 pg_text(rows, 0, COUNT_RENEWALS_RETRY_REASON));
	last.is_short = pg_int(rows, 0, COUNT_RENEWALS_IS_SHORT) != 0;
	snprintf(last.obstacle, sizeof(last.obstacle), "%s",
		 pg_text(rows, 0, COUNT_RENEWALS_OBSTACLE));
	snprintf(last.day, sizeof(last.day), "%s", pg_text(rows, 0, COUNT_RENEWALS_DAY));
	snprintf(last.yuan, sizeof(last.yuan), "%s", pg_text(rows, 0, COUNT_RENEWALS_YUAN));
	snprintf(last.most, sizeof(last.most), "%s", pg_text(rows, 0, COUNT_RENEWALS_MOST));
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	double pause_s = PAUSE_PER_COUNT * (double)(metrics_now_us() - began_us) / 1e6;
	struct log_value v;

	(void)ctx;
	if (err == 0)
		keep_count(rows);
	else if (instance_trouble() == NULL)
		log_event(LOG_LEVEL_WARNING, "renewals_not_counted", "why=%s",
			  log_quote(&v, message));
	if (err != 0 || pause_s < PAUSE_MIN_S)
		pause_s = PAUSE_MIN_S;
	worker_done(&worker, pause_s < PAUSE_MAX_S ? pause_s : PAUSE_MAX_S);
}

static void run(void *ctx)
{
	struct crmd *d = ctx;
	char now[CRM_TIME_BYTES], noted[24];

	if (instance_trouble() != NULL) {
		memset(&last, 0, sizeof(last));
		worker_done(&worker, PAUSE_MIN_S);
		return;
	}
	began_us = metrics_now_us();
	snprintf(noted, sizeof(noted), "%lld", (long long)send_records_opt_out_bytes());
	db_query_prepared(d->reader, count_renewals_sql, 2,
			  (const char *const[]){ crm_now(now), noted }, on_counted, NULL);
}

void renewal_monitor_start(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}

static bool is_stopped(void)
{
	return last.n_stalls >= STALLS_MIN;
}

void renewal_monitor_examine(json_t *f)
{
	if (is_stopped() && last.obstacle[0] != '\0')
		doctor_add(f, DOCTOR_PROBLEM, "crm", "crm_renewals_held", "{s:s}", "reason",
			   last.obstacle);
	else if (is_stopped())
		doctor_add(f, DOCTOR_PROBLEM, "crm", "crm_renewals_stopped", "{s:I}", "count",
			   (json_int_t)last.n_overdue);
	if (last.n_unsent > 0)
		doctor_add(f, DOCTOR_WARNING, "crm", "crm_renewal_notices", "{s:I}", "count",
			   (json_int_t)last.n_unsent);
	if (last.n_pending > 0)
		doctor_add(f, DOCTOR_WARNING, "crm", "crm_renewals_pending", "{s:I}", "count",
			   (json_int_t)last.n_pending);
	if (last.n_retried > 0)
		doctor_add(f, DOCTOR_PROBLEM, "crm", "crm_renewals_retried", "{s:I, s:s}", "count",
			   (json_int_t)last.n_retried, "reason", last.retry_reason);
	if (last.n_limited > 0 || last.is_short)
		doctor_add(f, last.n_limited > 0 ? DOCTOR_PROBLEM : DOCTOR_WARNING, "crm",
			   "crm_renewal_limit", "{s:I, s:s, s:s, s:s}", "count",
			   (json_int_t)last.n_limited, "day", last.day, "yuan", last.yuan, "most",
			   last.most);
}

void renewal_monitor_measure(struct metrics *m)
{
	metrics_gauge(m, "tributary_crm_renewals_stopped",
		      "1 while renewals are held back, or overdue without progress.", is_stopped(),
		      0);
	metrics_gauge(m, "tributary_crm_renewals_overdue",
		      "Subscriptions that have waited for the worker for 15 minutes.",
		      last.n_overdue, 0);
	metrics_gauge(m, "tributary_crm_renewal_notices_unsent",
		      "Subscriptions whose notice is not sent after a day.", last.n_unsent, 0);
	metrics_gauge(m, "tributary_crm_renewals_pending", "Attempts that are pending after a day.",
		      last.n_pending, 0);
	metrics_gauge(m, "tributary_crm_renewals_retried",
		      "Renewals that keep failing for a reason that is not the member's.",
		      last.n_retried, 0);
	metrics_gauge(m, "tributary_crm_renewals_limited",
		      "Renewals that wait because ONLINE has reached its limit.", last.n_limited,
		      0);
	metrics_gauge(m, "tributary_crm_renewal_limit_short",
		      "1 while ONLINE's limit is below the renewals of one of the next 7 days.",
		      last.is_short, 0);
}
