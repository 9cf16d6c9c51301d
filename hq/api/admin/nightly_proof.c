/* Starts the books check each night, and reports to the doctor and to Today how the last one has ended.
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
#define RETRY_S 3600.

static void run(void *ctx);
static struct worker worker = { .run = run };
static bool has_failed; /* the last proof that this worker has started did not finish */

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

/* The time of the result in this file. 0: there is none, or a wrong clock has dated it ahead. */
static int64_t last_ms(const struct hqd *h, const char *file)
{
	json_t *kept = checks_read_kept(h, file);
	int64_t at_ms = time_of(kept);

	json_decref(kept);
	return at_ms <= hq_wall_ms() ? at_ms : 0;
}

/* How often the hour of the proof has come since then. Without a result a proof is due at once, because the machine
 * may be switched off each night. */
static int32_t nights_since(const struct hqd *h, const char *file)
{
	int64_t hour_ms = setting(h, "proof_hour") * HOUR_MS, at_ms = last_ms(h, file);

	if (at_ms == 0)
		return INT32_MAX;
	return time_zone_day(hq_wall_ms() - hour_ms) - time_zone_day(at_ms - hour_ms);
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
	has_failed = result == NULL;
	if (result == NULL)
		worker_fail(&worker, RETRY_S);
	else
		db_query_long(h->finance, "SELECT trib.rebuild($1::jsonb->'differences')", 1,
			      &result, on_rebuilt, h);
}

/* Books that a recovery has not completed would be proven in vain. A full proof needs the archive and more disk
 * space, so a retry is a daily one. */
static void run(void *ctx)
{
	struct hqd *h = ctx;
	bool is_full = !has_failed &&
		       nights_since(h, CHECK_LAST_FULL_FILE) >= setting(h, "full_proof_days");

	if (nights_since(h, CHECK_LAST_FILE) < 1 || recovery_is_restored(h->recovery) ||
	    !checks_start(h, is_full, on_checked))
		worker_done(&worker, (double)setting(h, "finance_interval_s"));
}

void api_start_nightly_proof(struct hqd *h)
{
	if (setting(h, "proof_hour") >= 0)
		worker_wake(&worker, &h->workers, (double)setting(h, "finance_interval_s"));
}

/* Whether the result in this file, which is due every so many days, is more than a day late. A machine that was
 * switched off needs time for its proof. Without any result, the time counts from HQ's start. */
static bool is_overdue(const struct hqd *h, const char *file, int64_t days)
{
	int64_t at_ms = last_ms(h, file), up_ms = hq_mono_ms() - h->started_ms;

	return setting(h, "proof_hour") >= 0 && up_ms > HOUR_MS &&
	       (at_ms != 0 ? hq_wall_ms() - at_ms : up_ms) > (days + 1) * 24 * HOUR_MS;
}

static json_int_t count_differences(const json_t *kept)
{
	return json_integer_value(json_object_get(json_object_get(kept, "result"), "difference"));
}

static const char *problem_of(const struct hqd *h, json_int_t n_differences)
{
	if (n_differences > 0)
		return "proof_failed";
	if (checks_is_unfinished())
		return "proof_unfinished";
	if (is_overdue(h, CHECK_LAST_FILE, 1))
		return "proof_overdue";
	return is_overdue(h, CHECK_LAST_FULL_FILE, setting(h, "full_proof_days")) ?
		       "proof_full_overdue" :
		       NULL;
}

bool api_examine_proof(const struct hqd *h, json_t *findings)
{
	json_t *kept = checks_read_kept(h, CHECK_LAST_FILE);
	json_int_t n = count_differences(kept);
	const char *code = problem_of(h, n);
	int64_t at_ms = last_ms(h, CHECK_LAST_FILE);

	if (findings != NULL && (code != NULL || kept != NULL))
		doctor_add(findings, code != NULL ? DOCTOR_PROBLEM : DOCTOR_OK, "proof",
			   code != NULL ? code : "proof_ok", "{s:I, s:o}", "differences", n,
			   "checked_at",
			   api_time(at_ms != 0 ? at_ms :
						 hq_wall_ms() - (hq_mono_ms() - h->started_ms)));
	json_decref(kept);
	return code != NULL;
}

json_t *checks_list_tasks(const struct hqd *h)
{
	json_t *kept = checks_read_kept(h, CHECK_LAST_FILE), *tasks = json_array();
	json_int_t n = count_differences(kept);
	const char *code = problem_of(h, n);

	if (code != NULL)
		(void)json_array_append_new(tasks,
					    json_pack("{s:s, s:I, s:O?, s:s, s:s, s:n}", "kind",
						      code, "count", n > 0 ? n : 1, "since",
						      n > 0 ? json_object_get(kept, "at") : NULL,
						      "level", n > 0 ? "danger" : "warning", "link",
						      "/books-check", "name"));
	json_decref(kept);
	return tasks;
}
