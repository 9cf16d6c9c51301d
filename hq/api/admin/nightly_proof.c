/* Starts the books check each night, and reports to the doctor how the last one has ended.
 *
 * What is due follows from the files of the last results (check.h). So a restart continues it, and the database's owner
 * can neither put a proof off nor hide its failure. */
#include <stdlib.h>
#include <time.h>

#include "common/io/config/config.h"
#include "common/io/doctor/doctor.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "hq/api/admin/check.h"
#include "hq/io/check/check.h"
#include "hq/io/clock.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/reports/report_sums.h"
#include "hq/io/streams.h"

#define HOUR_MS INT64_C(3600000)
#define OVERDUE_MS (48 * HOUR_MS)
#define RETRY_S 3600.

static void run(void *ctx);
static struct worker worker = { .run = run };

static int64_t setting(const struct hqd *h, const char *key)
{
	return config_int(h->config, "hq", key);
}

/* When a kept result was written; 0 if there is none. */
static int64_t time_of(const json_t *kept)
{
	struct tm tm = { 0 };

	if (strptime(json_text(kept, "at"), "%Y-%m-%dT%H:%M:%S", &tm) == NULL)
		return 0;
	return (int64_t)timegm(&tm) * 1000;
}

/* A chain without a result counts from HQ's start. So does one whose result is dated ahead by a wrong clock. */
static int64_t last_ms(const struct hqd *h, const char *file)
{
	json_t *kept = checks_read_kept(h, file);
	int64_t at_ms = time_of(kept), now_ms = hq_wall_ms();

	json_decref(kept);
	return at_ms != 0 && at_ms <= now_ms ? at_ms : now_ms - (hq_mono_ms() - h->started_ms);
}

/* How often the hour of the proof has come since then. */
static int32_t nights_since(const struct hqd *h, const char *file)
{
	int64_t hour_ms = setting(h, "proof_hour") * HOUR_MS;

	return time_zone_day(hq_wall_ms() - hour_ms) - time_zone_day(last_ms(h, file) - hour_ms);
}

static void on_rebuilt(void *h, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "rebuild_failed", "why=%s", log_quote(&v, message));
	} else if (pg_bool(rows, 0, 0)) {
		log_event(LOG_LEVEL_WARNING, "rebuild_begun", "cause=books_differ");
		tier_review_on_own_entries();
	}
	report_sums_wake(NULL);
	worker_done(&worker, (double)setting(h, "finance_interval_s"));
}

static void on_checked(struct hqd *h, const char *result)
{
	if (result == NULL)
		worker_fail(&worker, RETRY_S);
	else
		db_query_long(h->finance, "SELECT trib.rebuild($1::jsonb->'differences')", 1,
			      &result, on_rebuilt, h);
}

/* Books that a recovery has not completed would be proven in vain. */
static void run(void *ctx)
{
	struct hqd *h = ctx;

	if (nights_since(h, CHECK_LAST_FILE) < 1 || recovery_is_restored(h->recovery) ||
	    !checks_start(h, nights_since(h, CHECK_LAST_FULL_FILE) >= setting(h, "full_proof_days"),
			  on_checked))
		worker_done(&worker, (double)setting(h, "finance_interval_s"));
}

void api_start_nightly_proof(struct hqd *h)
{
	if (setting(h, "proof_hour") >= 0)
		worker_wake(&worker, &h->workers, (double)setting(h, "finance_interval_s"));
}

/* A machine that was switched off needs time for its proof. */
static bool is_overdue(const struct hqd *h)
{
	return setting(h, "proof_hour") >= 0 && hq_mono_ms() - h->started_ms > HOUR_MS &&
	       hq_wall_ms() - last_ms(h, CHECK_LAST_FILE) > OVERDUE_MS;
}

bool api_examine_proof(const struct hqd *h, json_t *findings)
{
	json_t *kept = checks_read_kept(h, CHECK_LAST_FILE);
	json_int_t n =
		json_integer_value(json_object_get(json_object_get(kept, "result"), "difference"));
	const char *code = n > 0                  ? "proof_failed" :
			   checks_is_unfinished() ? "proof_unfinished" :
			   is_overdue(h)          ? "proof_overdue" :
						    NULL;

	if (findings != NULL && (code != NULL || kept != NULL))
		doctor_add(findings, code != NULL ? DOCTOR_PROBLEM : DOCTOR_OK, "proof",
			   code != NULL ? code : "proof_ok", "{s:I, s:o}", "differences", n,
			   "checked_at", api_time(last_ms(h, CHECK_LAST_FILE)));
	json_decref(kept);
	return code != NULL;
}
