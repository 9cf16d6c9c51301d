#include "crm/io/campaigns/campaigner.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/messages/sender.h"
#include "crm/io/campaigns/campaigner.sql.h"

#define RETRY_S 1.0

static void run(void *ctx);
static struct worker worker = { .run = run };

static struct {
	struct crmd *d;
	PGresult *work; /* owned, during a run: the rows of crm.next_campaign_work() */
	bool has_more_notices;
	bool is_failing; /* so the log has the first of a series of failures only */
} campaigner; /* a process has one trib-crm */

/* `failure` is NULL after a success. */
static void end_run(const char *failure, bool has_more)
{
	double poll_s = (double)config_int(campaigner.d->config, "crm", "message_poll_ms") / 1000;
	struct log_value v;

	PQclear(campaigner.work);
	campaigner.work = NULL;
	if (failure != NULL && !campaigner.is_failing)
		log_event(LOG_LEVEL_WARNING, "campaigns_held", "why=%s", log_quote(&v, failure));
	campaigner.is_failing = failure != NULL;
	if (failure != NULL)
		worker_fail(&worker, RETRY_S);
	else
		worker_done(&worker, has_more || campaigner.has_more_notices ? 0. : poll_s);
}

/* False: HQ has not answered as expected, and the run has ended. */
static bool check_answer(const struct http_result *r, bool needs_success)
{
	char why[256];

	if (r->outcome == HTTP_ANSWERED && !r->is_cut && (r->status == 200 || !needs_success) &&
	    !campaigner.d->workers.is_stopped)
		return true;
	end_run(hq_client_why(r, why, sizeof(why)), false);
	return false;
}

static bool is_step(const char *step)
{
	return strcmp(pg_text(campaigner.work, 0, NEXT_WORK_STEP), step) == 0;
}

/* ---- HQ's answers ---- */

static void on_noted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err == 0) {
		FAULT_POINT("crm.campaign_after_commit");
		sender_wake(campaigner.d);
	}
	end_run(err != 0 ? message : NULL, true);
}

/* Takes the answer. */
static void note(const char *sql, json_t *answer)
{
	char *text = json_dumps(answer, JSON_COMPACT), now[CRM_TIME_BYTES];

	db_query(campaigner.d->batch, sql, 3,
		 (const char *const[]){ pg_text(campaigner.work, 0, NEXT_WORK_CAMPAIGN), text,
					crm_now(now) },
		 on_noted, NULL);
	free(text);
	json_decref(answer);
}

static json_t *birthdays_of(const json_t *answer)
{
	const json_t *written = json_object_get(answer, "accounts");
	char hex[2 * ACCOUNT_ID_BYTES + 1];
	json_t *accounts = json_array();
	uint8_t id[ACCOUNT_ID_BYTES];

	for (size_t i = 0; i < json_array_size(written); i++) {
		const char *text = json_string_value(json_array_get(written, i));

		if (text != NULL && account_parse(text, id) == 0)
			(void)json_array_append_new(
				accounts,
				json_string(sodium_bin2hex(hex, sizeof(hex), id, sizeof(id))));
	}
	return json_pack("{s:O?, s:o}", "day", json_object_get(answer, "day"), "accounts",
			 accounts);
}

/* Only hashes of the contacts reach the database (CR6). */
static json_t *contacts_of(const json_t *items)
{
	json_t *described = json_array();

	for (int row = 0; row < PQntuples(campaigner.work); row++)
		(void)json_array_append_new(
			described,
			recipient_describe(json_array_get(items, (size_t)row),
					   pg_int(campaigner.work, row, NEXT_WORK_ENROLMENT)));
	return described;
}

static json_t *rewards_of(json_t *items)
{
	json_t *ids = json_array();

	for (int row = 0; row < PQntuples(campaigner.work); row++)
		(void)json_array_append_new(
			ids, json_integer(pg_int(campaigner.work, row, NEXT_WORK_ENROLMENT)));
	return json_pack("{s:o, s:O}", "ids", ids, "items", items);
}

static void on_answered(void *ctx, const struct http_result *r)
{
	json_t *answer, *items;

	(void)ctx;
	if (!check_answer(r, false))
		return;
	answer = json_loadb(r->body, r->len, 0, NULL);
	items = json_object_get(answer, "items");
	if (r->status == 200 && is_step("birthdays")) {
		note(note_birthdays_sql, birthdays_of(answer));
	} else if (r->status != 200 ||
		   json_array_size(items) != (size_t)PQntuples(campaigner.work)) {
		note(note_failure_sql,
		     json_pack("{s:O?}", "error", json_object_get(answer, "error")));
	} else if (is_step("contacts")) {
		FAULT_POINT("crm.campaign_before_enrolment");
		note(note_contacts_sql, contacts_of(items));
	} else {
		FAULT_POINT("crm.campaign_after_rewards");
		note(note_rewards_sql, rewards_of(items));
	}
	json_decref(answer);
}

static void on_paused(void *ctx, const struct http_result *r)
{
	(void)ctx;
	if (!check_answer(r, true))
		return;
	log_event(LOG_LEVEL_WARNING, "campaigns_paused", "why=\"the database was restored\"");
	db_query(campaigner.d->batch, note_paused_sql, 0, NULL, on_noted, NULL);
}

/* ---- calls ---- */

/* The call's body: the accounts of the work's rows, and its detail under this name. */
static json_t *body_with(const char *name)
{
	json_t *accounts = json_array();

	for (int row = 0; row < PQntuples(campaigner.work); row++) {
		uint8_t id[ACCOUNT_ID_BYTES] = { 0 };
		char account[ACCOUNT_TEXT_BYTES];

		(void)!pg_uuid(campaigner.work, row, NEXT_WORK_MEMBER, id); /* it is never null */
		account_format(id, account);
		(void)json_array_append_new(accounts, json_string(account));
	}
	return json_pack("{s:s, s:o}", name, pg_text(campaigner.work, 0, NEXT_WORK_DETAIL),
			 "accounts", accounts);
}

static void on_work(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = campaigner.d;
	char path[128];

	(void)ctx;
	if (err != 0 || PQntuples(rows) == 0) {
		end_run(err != 0 ? message : NULL, false);
		return;
	}
	campaigner.work = pg_copy(rows);
	if (is_step("pause")) {
		hq_client_call(d, "POST", "/v1/crm/restored", json_object(), on_paused, NULL);
	} else if (is_step("birthdays")) {
		hq_client_call(d, "GET", "/v1/crm/birthdays", NULL, on_answered, NULL);
	} else if (is_step("contacts") && !contact_key_is_known()) { /* the sender fetches it */
		end_run(NULL, false);
	} else if (is_step("contacts")) {
		hq_client_call(d, "POST", "/v1/contacts", body_with("purpose"), on_answered, NULL);
	} else if (is_step("rewards")) {
		FAULT_POINT("crm.campaign_before_rewards");
		snprintf(path, sizeof(path), "/v1/campaigns/%s/rewards",
			 pg_text(rows, 0, NEXT_WORK_CAMPAIGN));
		hq_client_call(d, "POST", path, body_with("key"), on_answered, NULL);
	} else {
		sender_wake(d);
		end_run(NULL, true);
	}
}

static void on_approved(void *ctx, const struct http_result *r)
{
	char now[CRM_TIME_BYTES];

	(void)ctx;
	if (check_answer(r, true))
		db_query_prepared(campaigner.d->batch, next_work_sql, 2,
				  (const char *const[]){ r->body, crm_now(now) }, on_work, NULL);
}

static void on_notices(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (err != 0 || campaigner.d->workers.is_stopped) {
		end_run(message, false);
		return;
	}
	campaigner.has_more_notices = pg_bool(rows, 0, 0);
	hq_client_call(campaigner.d, "GET", "/v1/crm/approved-campaigns", NULL, on_approved, NULL);
}

static void run(void *ctx)
{
	campaigner.d = ctx;
	db_query_prepared(campaigner.d->batch, "SELECT crm.queue_notices()", 0, NULL, on_notices,
			  NULL);
}

void campaigner_start(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}
