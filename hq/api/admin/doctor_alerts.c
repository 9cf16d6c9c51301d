#include "hq/api/admin/doctor_alerts.h"

#include <stdio.h>
#include <string.h>

#include "common/io/doctor/daemons.h"
#include "common/io/words.h"
#include "hq/api/admin/alerts.h"
#include "hq/api/api.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/recipients.h"
#include "hq/io/streams.h"
#include "hq/api/admin/doctor_alerts.sql.h"

#define STORES_NAMED 5 /* more offline stores of one region are one finding */
#define DISKS_MAX 20

static json_t *json_column(const PGresult *rows, int row, int column)
{
	return json_loads(pg_text(rows, row, column), 0, NULL);
}

static void on_not_selling(void *findings, int err, const PGresult *rows, const char *message)
{
	(void)message; /* other findings report an unreachable database */
	for (int i = 0; err == 0 && i < PQntuples(rows); i++) {
		json_int_t stores = pg_int(rows, i, NOT_SELLING_STORES),
			   region = pg_int(rows, i, NOT_SELLING_REGION);
		const char *since = pg_text(rows, i, NOT_SELLING_SINCE);

		if (stores > STORES_NAMED)
			doctor_add(findings, DOCTOR_PROBLEM, "regions", "region_stores_offline",
				   "{s:I, s:I, s:s}", "region", region, "stores", stores,
				   "since_at", since);
		else
			doctor_add(findings, DOCTOR_PROBLEM, "stores", "store_offline_in_hours",
				   "{s:s, s:o, s:s}", "store", pg_text(rows, i, NOT_SELLING_STORE),
				   "store_name", json_column(rows, i, NOT_SELLING_STORE_NAME),
				   "since_at", since);
	}
	json_decref(findings);
}

/* What an exception is about, in one language: "Quota exceeded: Points earned (Binjiang)". */
static json_t *summary_of(const PGresult *rows, int row, bool is_zh)
{
	const struct word *quota = word_find("quota", pg_text(rows, row, NEW_EXCEPTIONS_QUOTA));
	json_t *names = json_column(rows, row, NEW_EXCEPTIONS_STORE_NAME), *summary;
	const char *store = json_string_value(json_object_get(names, is_zh ? "zh" : "en"));
	char about[256] = "";

	if (quota != NULL)
		snprintf(about, sizeof(about), is_zh ? "：%s" : ": %s",
			 is_zh ? quota->zh : quota->en);
	summary = json_sprintf(store == NULL ? "%s%s" :
			       is_zh         ? "%s%s（%s）" :
					       "%s%s (%s)",
			       word("exception", pg_text(rows, row, NEW_EXCEPTIONS_KIND), is_zh),
			       about, store);
	json_decref(names);
	return summary;
}

static void on_new_exceptions(void *findings, int err, const PGresult *rows, const char *message)
{
	(void)message;
	for (int i = 0; err == 0 && i < PQntuples(rows); i++)
		doctor_add(findings, DOCTOR_WARNING, "exceptions", "exceptions_new",
			   "{s:o, s:o, s:s, s:{s:o, s:o}}", "exception",
			   api_int(rows, i, NEW_EXCEPTIONS_ID), "region",
			   api_int(rows, i, NEW_EXCEPTIONS_REGION), "opened_at",
			   pg_text(rows, i, NEW_EXCEPTIONS_OPENED), "summary", "zh",
			   summary_of(rows, i, true), "en", summary_of(rows, i, false));
	json_decref(findings);
}

void doctor_alerts_ask(struct db *db, json_t *findings, bool has_exceptions)
{
	char most[12];

	snprintf(most, sizeof(most), "%d", STORES_NAMED);
	db_query(db, not_selling_sql, 1, (const char *const[]){ most }, on_not_selling,
		 json_incref(findings));
	if (has_exceptions)
		db_query(db, new_exceptions_sql, 0, NULL, on_new_exceptions, json_incref(findings));
}

static void check_recipients(const struct hqd *h, json_t *f)
{
	json_t *recipients = approval_file()->recipients, *status = alerts_read_status(h);
	size_t before = json_array_size(f);
	const json_t *recipient;
	const char *name;

	json_object_foreach(recipients, name, recipient)
	{
		json_t *failure =
			json_object_get(alerts_delivery(status, name, recipient), "failure");

		if (json_is_string(failure))
			doctor_add(f, DOCTOR_PROBLEM, "alerts", "alerts_failing", "{s:s, s:O}",
				   "recipient", name, "failure", failure);
	}
	if (recipients_count_alerted(true) == 0)
		doctor_add(f, DOCTOR_WARNING, "alerts", "alerts_no_recipient", NULL);
	if (json_object_size(recipients) > 0 && !alerts_are_running(status))
		doctor_add(f, DOCTOR_PROBLEM, "alerts", "alerts_not_running", NULL);
	if (json_array_size(f) == before)
		doctor_add(f, DOCTOR_OK, "alerts", "alerts_ok", "{s:i}", "recipients",
			   recipients_count_alerted(false));
	json_decref(status);
}

/* A store reports a trouble only when it has stopped selling, which is too late for a warning. */
static void check_store_disks(const struct hqd *h, json_t *f)
{
	for (uint32_t i = 0, n = 0; i < h->n_streams && n < DISKS_MAX; i++) {
		const struct hq_stream *s = h->streams[i];

		if (!s->is_active || s->node == 0 || !s->health.has_disk ||
		    doctor_judge_room(s->health.disk_free_bytes, daemon_store.reserve_bytes) ==
			    DOCTOR_OK)
			continue;
		doctor_add(f, DOCTOR_WARNING, "stores", "store_disk_near", "{s:s, s:I}", "store",
			   s->code, "free_bytes", (json_int_t)s->health.disk_free_bytes);
		n++;
	}
}

static void add_region(const struct hqd *h, json_t *finding)
{
	const char *store = json_string_value(json_object_get(finding, "store"));

	for (uint32_t i = h->n_streams; store != NULL && i-- > 0;) {
		if (strcmp(h->streams[i]->code, store) == 0) {
			(void)json_object_set_new(finding, "region",
						  json_integer(h->streams[i]->region));
			return;
		}
	}
}

void doctor_alerts_examine(const struct hqd *h, json_t *findings)
{
	check_recipients(h, findings);
	check_store_disks(h, findings);
	for (size_t i = 0; i < json_array_size(findings); i++)
		add_region(h, json_array_get(findings, i));
}

void doctor_alerts_add_others(const struct hqd *h, json_t *findings)
{
	json_t *status = alerts_read_status(h);

	if (alerts_are_running(status))
		(void)json_array_extend(findings, json_object_get(status, "findings"));
	json_decref(status);
}
