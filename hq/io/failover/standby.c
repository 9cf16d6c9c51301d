#include "hq/io/failover/standby.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/doctor/doctor.h"
#include "common/io/log.h"
#include "common/io/pg/schema_check.h"
#include "hq/api/action_writer.h"
#include "hq/io/approvals/approval_copy.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/members/member_opt_outs.h"
#include "hq/io/term.h"
#include "hq/io/users/user_store.h"
#include "hq/io/failover/standby.sql.h"

#define REPORT_S 1.
#define SURVEY_S 2. /* in the active process */
#define RETRY_S 0.2 /* the query itself waits for a connection */

static struct {
	struct hqd *h; /* NULL: the worker does not run */
	struct db *db;
	char name[HOST_NAME_MAX + 256];
	char last_us[24]; /* of our last report that was committed */
	bool has_other_keys;
	bool is_schema_checked;
	bool was_closed; /* at the last report, nobody had the books open */
	PGresult *survey; /* owned; NULL: the last run failed */
} standby = { .last_us = "0" };

static void run(void *ctx);
static struct worker worker = { .run = run };

/* True if the run goes on after this query. Otherwise it has ended. */
static bool check_query(int err, const char *message)
{
	struct log_value v;

	if (standby.h == NULL)
		return false;
	if (err == 0)
		return true;
	if (err != ERR_IO) /* db.c has logged a lost connection */
		log_event(LOG_LEVEL_ERROR, "survey_failed", "why=%s", log_quote(&v, message));
	PQclear(standby.survey);
	standby.survey = NULL;
	standby.h->is_standby = standby.was_closed = false;
	worker_fail(&worker, err == ERR_IO ? RETRY_S : REPORT_S);
	return false;
}

static void on_survey(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	if (!check_query(err, message))
		return;
	PQclear(standby.survey);
	standby.survey = pg_copy(rows);
	if (book_is_open(h->book) &&
	    pg_int(rows, 0, SURVEY_APPROVALS_VERSION) < approval_file()->version)
		approval_copy_write(); /* an earlier attempt has failed */
	worker_done(&worker, h->is_ready ? SURVEY_S : REPORT_S);
}

static void survey(struct hqd *h)
{
	char process[12];

	snprintf(process, sizeof(process), "%d", term()->process);
	db_query(standby.db, survey_sql, 1, (const char *const[]){ process }, on_survey, h);
}

static void on_users(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	if (!check_query(err, message))
		return;
	if (!h->is_ready)
		user_store_load(h, rows);
	survey(h);
}

static void log_state(const struct hqd *h, bool is_open, bool has_other_keys)
{
	if (has_other_keys && !standby.has_other_keys)
		log_event(LOG_LEVEL_ERROR, "standby_other_keys",
			  "hint=\"this trib-hq will never take over; give it the node.keys,"
			  " account.key and records.key of the active one\"");
	else if (!has_other_keys && is_open && !h->is_standby)
		log_event(LOG_LEVEL_NOTICE, "standby", NULL);
}

/* The process that has the term needs neither its relays' reports nor new links to continue. So
 * after a promotion it gets the time between two reports to come back. */
static void take_over_if_closed(struct hqd *h, const PGresult *rows)
{
	bool is_closed = !pg_bool(rows, 0, REPORT_IS_OPEN);

	if (is_closed && (standby.was_closed || pg_int(rows, 0, REPORT_TERM) == 0)) {
		h->is_standby = false; /* so that the doctor says why, if this fails */
		book_take_over(h->book);
	}
	standby.was_closed = is_closed;
}

static void on_reported(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;
	bool has_other_keys;

	if (!check_query(err, message))
		return;
	if (h->is_ready || h->is_stopping) {
		survey(h);
		return;
	}
	has_other_keys = !pg_bool(rows, 0, REPORT_HAS_SAME_KEYS);
	log_state(h, pg_bool(rows, 0, REPORT_IS_OPEN), has_other_keys);
	standby.has_other_keys = has_other_keys;
	h->is_standby |= has_other_keys || pg_bool(rows, 0, REPORT_IS_OPEN);
	h->is_report_lost = pg_null(rows, 0, REPORT_SEEN_US);
	if (!h->is_report_lost)
		snprintf(standby.last_us, sizeof(standby.last_us), "%s",
			 pg_text(rows, 0, REPORT_SEEN_US));
	if (has_other_keys) {
		survey(h);
		return;
	}
	take_over_if_closed(h, rows);
	approval_copy_take(h, rows, REPORT_APPROVALS);
	action_writer_follow(h);
	member_opt_outs_follow(h);
	db_query(standby.db, user_store_sql, 0, NULL, on_users, h);
}

static void on_schema_checked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	(void)rows;
	if (err != 0 && schema_check_has_refused(message)) {
		h->has_failed = true;
		ev_break(h->loop, EVBREAK_ALL);
	}
	standby.is_schema_checked = check_query(err, message);
	if (standby.is_schema_checked)
		run(h);
}

static void run(void *ctx)
{
	struct hqd *h = ctx;
	char process[12], approvals[24];

	if (h->is_ready) {
		survey(h);
		return;
	}
	if (!standby.is_schema_checked) {
		db_query(standby.db, schema_check_sql, 0, NULL, on_schema_checked, h);
		return;
	}
	snprintf(process, sizeof(process), "%d", term()->process);
	snprintf(approvals, sizeof(approvals), "%lld", approval_file()->version);
	db_query(standby.db, report_sql, 7,
		 (const char *const[]){ standby.name, process, TRIB_VERSION, term()->sign_key,
					term()->keys_mac, standby.last_us, approvals },
		 on_reported, h);
}

void standby_start(struct hqd *h)
{
	char host[HOST_NAME_MAX + 1] = "";

	if (!h->has_failover)
		return;
	if (db_create(h->loop, h->postgres, &standby.db) < 0)
		abort();
	(void)gethostname(host, sizeof(host) - 1);
	snprintf(standby.name, sizeof(standby.name), "%s:%s", host, h->data_dir);
	standby.h = h;
	worker_wake(&worker, &h->workers, 0.);
}

void standby_stop(void)
{
	standby.h = NULL;
	db_destroy(standby.db);
	PQclear(standby.survey);
	standby.survey = NULL;
}

/* ---- for the doctor and the metrics ---- */

static void examine_standby(json_t *findings, const PGresult *rows, int row)
{
	const char *version = pg_text(rows, row, SURVEY_VERSION), *code = NULL;

	if (pg_null(rows, row, SURVEY_NAME))
		code = "standby_missing";
	else if (!pg_bool(rows, row, SURVEY_HAS_SAME_KEYS))
		code = "standby_other_keys";
	else if (strcmp(version, TRIB_VERSION) != 0)
		code = "standby_other_version";
	doctor_add(findings, code == NULL ? DOCTOR_OK : DOCTOR_WARNING, "failover",
		   code == NULL ? "standby_ok" : code, "{s:s, s:s, s:s}", "standby",
		   pg_text(rows, row, SURVEY_NAME), "standby_version", version, "version",
		   TRIB_VERSION);
}

static void examine_replicas(json_t *findings, const PGresult *rows)
{
	if (pg_null(rows, 0, SURVEY_SOURCE))
		doctor_add(findings, DOCTOR_WARNING, "failover", "failover_setting_hidden", NULL);
	if (strstr(pg_text(rows, 0, SURVEY_SOURCE), "postgresql.auto.conf") != NULL)
		doctor_add(findings, DOCTOR_PROBLEM, "failover", "failover_overridden", NULL);
	else if (pg_text(rows, 0, SURVEY_REPLICAS)[0] == '\0')
		doctor_add(findings, DOCTOR_WARNING, "failover", "failover_not_synchronous", NULL);
}

void standby_examine(json_t *findings)
{
	const PGresult *rows = standby.survey;

	if (rows == NULL)
		return; /* other findings report an unreachable database */
	if (standby.h->is_standby)
		doctor_add(findings, standby.has_other_keys ? DOCTOR_PROBLEM : DOCTOR_OK,
			   "failover",
			   standby.has_other_keys ? "standby_other_keys" : "standby_waiting",
			   "{s:s}", "standby", standby.name);
	for (int i = 0; standby.h->is_ready && i < PQntuples(rows); i++)
		examine_standby(findings, rows, i);
	examine_replicas(findings, rows);
}

bool standby_is_missing(void)
{
	bool is_found = false;

	for (int i = 0; i < PQntuples(standby.survey); i++)
		is_found |= pg_bool(standby.survey, i, SURVEY_HAS_SAME_KEYS);
	return standby.survey != NULL && standby.h->is_ready && !is_found;
}
