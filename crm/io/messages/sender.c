#include "crm/io/messages/sender.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/config/config.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/hq_client.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/messages/sender.sql.h"

#define RETRY_S 1.0
#define QUOTA_RETRY_US UINT64_C(60000000)

static void run(void *ctx);
static void run_finish(void *ctx);
static struct worker worker = { .run = run };
static struct worker finisher = { .run = run_finish, .runs_while_stopping = true };

static struct {
	struct crmd *d;
	int64_t prepared_bytes; /* of the opt-outs, when the run began */
	PGresult *due; /* owned, during a run */
	json_t *contacts; /* owned, during a run: one for each row of `due` */
	json_t *results; /* owned: the outcomes that are not committed, the oldest first */
	size_t n_finishing; /* of them, in the finisher's statement */
	size_t n_open; /* claimed messages whose outcome is not committed */
	uint64_t marketing_resume_us;
	char obstacle[64]; /* why the last run has failed, or "" */
} sender; /* a process has one trib-crm */

struct number {
	char text[32];
};

static struct number number(int64_t value)
{
	struct number n;

	snprintf(n.text, sizeof(n.text), "%lld", (long long)value);
	return n;
}

const char *sender_policy(const struct crmd *d)
{
	static char *policy;
	const struct config *c = d->config;

	free(policy);
	policy = provider_dump(
		json_pack("{s:o, s:[i, i], s:[i, i], s:i, s:i}", "held", channels_held_templates(),
			  "marketing", (int)config_int(c, "crm", "marketing_from_hour"),
			  (int)config_int(c, "crm", "marketing_until_hour"), "service",
			  (int)config_int(c, "crm", "service_from_hour"),
			  (int)config_int(c, "crm", "service_until_hour"), "per_day",
			  (int)config_int(c, "crm", "marketing_per_day"), "per_30_days",
			  (int)config_int(c, "crm", "marketing_per_month")));
	return policy;
}

/* ---- outcomes ---- */

static void on_finished(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx, (void)rows;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "outcomes_not_written", "why=%s",
			  log_quote(&v, message));
		worker_fail(&finisher, RETRY_S);
		return;
	}
	FAULT_POINT("crm.messages_after_finish");
	for (size_t i = 0; i < sender.n_finishing; i++)
		json_array_remove(sender.results, 0);
	sender.n_open -= sender.n_finishing;
	worker_done(&finisher, WORKER_UNTIL_WOKEN);
	sender_wake(sender.d);
}

static void run_finish(void *ctx)
{
	struct crmd *d = ctx;
	char *results = provider_dump(json_incref(sender.results));
	char now[CRM_TIME_BYTES];

	FAULT_POINT("crm.messages_before_finish");
	sender.n_finishing = json_array_size(sender.results);
	db_query(d->db, "SELECT crm.finish_messages($1, $2)", 2,
		 (const char *const[]){ results, crm_now(now) }, on_finished, NULL);
	free(results);
}

static void on_outcome(int64_t id, const char *outcome, const char *code)
{
	if (sender.results == NULL)
		sender.results = json_array();
	if (json_array_append_new(sender.results, json_pack("{s:I, s:s, s:s}", "id", (json_int_t)id,
							    "outcome", outcome, "code", code)) < 0)
		abort();
	worker_wake(&finisher, &sender.d->workers, 0.);
}

/* ---- a run, from its end to its beginning ---- */

/* `obstacle` is NULL after a success. `detail` may be NULL. */
static void end_run(const char *obstacle, const char *detail, double next_s)
{
	struct log_value v;

	PQclear(sender.due);
	json_decref(sender.contacts);
	sender.due = NULL;
	sender.contacts = NULL;
	if (obstacle != NULL && strcmp(obstacle, sender.obstacle) != 0)
		log_event(LOG_LEVEL_WARNING, "messages_held", "reason=%s why=%s", obstacle,
			  log_quote(&v, detail));
	snprintf(sender.obstacle, sizeof(sender.obstacle), "%s", obstacle != NULL ? obstacle : "");
	if (obstacle != NULL)
		worker_fail(&worker, next_s);
	else
		worker_done(&worker, next_s);
}

static bool is_class(const char *class)
{
	return strcmp(pg_text(sender.due, 0, DUE_CLASS), class) == 0;
}

static void send_one(const PGresult *rows, int row, const json_t *contact)
{
	const char *channel = pg_text(rows, row, CLAIM_ITS_CHANNEL);
	json_t *form = json_loads(pg_text(rows, row, CLAIM_FORM), 0, NULL);
	json_t *values = json_loads(pg_text(rows, row, CLAIM_GIVEN), 0, NULL);
	char nonce[33], *url = NULL;
	uint8_t random[16];

	if (!pg_null(rows, row, CLAIM_NAME_MAX) && !json_is_string(json_object_get(values, "name")))
		json_object_set_new(values, "name",
				    recipient_name(contact, pg_int(rows, row, CLAIM_NAME_MAX)));
	if (strcmp(channel, "mail") == 0 && (is_class("marketing") || is_class("service")))
		url = recipient_unsubscribe_url(
			contact, config_string(sender.d->config, "crm", "public_url"),
			is_class("marketing"));
	randombytes_buf(random, sizeof(random));
	channels_send(channel,
		      &(struct message){
			      .reference = pg_text(rows, row, CLAIM_REFERENCE),
			      .to = recipient_address(contact, channel),
			      .template = pg_text(rows, row, CLAIM_TEMPLATE_ID),
			      .template_name = pg_text(rows, row, CLAIM_TEMPLATE_NAME),
			      .is_retry = pg_bool(rows, row, CLAIM_IS_RETRY),
			      .form = form,
			      .values = values,
			      .unsubscribe_url = url,
			      .nonce = sodium_bin2hex(nonce, sizeof(nonce), random, sizeof(random)),
			      .now_s = crm_wall_ms() / 1000 },
		      on_outcome, pg_int(rows, row, CLAIM_MESSAGE_ID));
	free(url);
	json_decref(values);
	json_decref(form);
}

static void on_claimed(void *ctx, int err, const PGresult *rows, const char *message)
{
	bool is_noted = true;

	(void)ctx;
	if (err != 0) {
		end_run("database", message, RETRY_S);
		return;
	}
	if (PQntuples(rows) > 0) {
		FAULT_POINT("crm.messages_after_claim");
		is_noted = send_records_note_send(pg_int(rows, 0, CLAIM_SEND_US)) == 0;
		FAULT_POINT("crm.messages_after_note");
	}
	/* Both results are ordered by the message's id. */
	for (int row = 0, due = 0; row < PQntuples(rows); row++) {
		int64_t id = pg_int(rows, row, CLAIM_MESSAGE_ID);

		while (pg_int(sender.due, due, DUE_ID) != id)
			due++;
		sender.n_open++;
		if (is_noted)
			send_one(rows, row, json_array_get(sender.contacts, (size_t)due));
		else
			on_outcome(id, "blocked", "disk");
	}
	end_run(is_noted ? NULL : "disk", NULL, is_noted ? 0. : 60.);
}

static void claim(void)
{
	char now[CRM_TIME_BYTES];
	struct number send_us = number(send_records_last_send_us()),
		      bytes = number(send_records_opt_out_bytes());
	char *capacity = provider_dump(channels_capacity()), *contacts;
	json_t *described = json_array();

	for (int row = 0; row < PQntuples(sender.due); row++) {
		json_t *contact = json_array_get(sender.contacts, (size_t)row);

		if (pg_bool(sender.due, row, DUE_TO_PREVIOUS))
			recipient_use_previous(contact);
		json_array_append_new(described,
				      recipient_describe(contact, pg_int(sender.due, row, DUE_ID)));
	}
	contacts = provider_dump(described);
	FAULT_POINT("crm.messages_before_claim");
	db_query(sender.d->db, claim_sql, 6,
		 (const char *const[]){ crm_now(now), sender_policy(sender.d), capacity, contacts,
					send_us.text, bytes.text },
		 on_claimed, NULL);
	free(contacts);
	free(capacity);
}

static void on_contacts(void *ctx, const struct http_result *r)
{
	json_t *body = json_loadb(r->body, r->len, 0, NULL);
	const char *code = json_text(json_object_get(body, "error"), "code");
	json_t *items = json_object_get(body, "items");

	(void)ctx;
	if (r->status == 200 && json_array_size(items) == (size_t)PQntuples(sender.due) &&
	    !sender.d->workers.is_stopped) {
		sender.contacts = json_incref(items);
		claim();
	} else if (strcmp(code, "quota_exceeded") == 0 && is_class("marketing")) {
		sender.marketing_resume_us = metrics_now_us() + QUOTA_RETRY_US;
		end_run(code, NULL, 0.);
	} else {
		end_run(code[0] != '\0' ? code : "hq_unreachable", r->error, RETRY_S);
	}
	json_decref(body);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	json_t *accounts;

	(void)ctx;
	if (err != 0 || PQntuples(rows) == 0) {
		end_run(err != 0 ? "database" : NULL, message,
			(double)config_int(sender.d->config, "crm", "message_poll_ms") / 1000);
		return;
	}
	sender.due = pg_copy(rows);
	accounts = json_array();
	for (int row = 0; row < PQntuples(rows); row++) {
		uint8_t id[ACCOUNT_ID_BYTES] = { 0 };
		char account[ACCOUNT_TEXT_BYTES];

		(void)!pg_uuid(rows, row, DUE_ACCOUNT, id); /* the column has this type */
		account_format(id, account);
		json_array_append_new(accounts, json_string(account));
	}
	hq_client_call(sender.d, "POST", "/v1/contacts",
		       json_pack("{s:s, s:o}", "purpose",
				 is_class("code") ? "service" : pg_text(rows, 0, DUE_CLASS),
				 "accounts", accounts),
		       on_contacts, NULL);
}

static bool is_marketing_held(void)
{
	return metrics_now_us() < sender.marketing_resume_us;
}

static void on_opt_outs_copied(int err)
{
	end_run(err != 0 ? "opt_outs" : NULL, NULL, err != 0 ? RETRY_S : 0.);
}

static void on_prepared(void *ctx, int err, const PGresult *rows, const char *message)
{
	char now[CRM_TIME_BYTES];
	char *capacity;

	(void)ctx;
	if (err != 0 || PQntuples(rows) == 0) {
		end_run("database", message, RETRY_S);
		return;
	}
	if (pg_bool(rows, 0, PREPARE_WAS_RESTORED))
		log_event(LOG_LEVEL_WARNING, "messages_restored", "last_send_us=%lld",
			  (long long)send_records_last_send_us());
	if (pg_int(rows, 0, PREPARE_OPT_OUT_BYTES) != sender.prepared_bytes) {
		send_records_copy_opt_outs(on_opt_outs_copied);
		return;
	}
	if (pg_bool(rows, 0, PREPARE_IS_YEAR_WRONG)) {
		end_run("clock", NULL, RETRY_S);
		return;
	}
	capacity = provider_dump(channels_capacity());
	db_query_prepared(sender.d->db, due_sql, 4,
			  (const char *const[]){ crm_now(now), sender_policy(sender.d), capacity,
						 is_marketing_held() ?
							 "{code,required,service}" :
							 "{code,required,service,marketing}" },
			  on_due, NULL);
	free(capacity);
}

static void on_key(void *ctx, const struct http_result *r)
{
	json_t *body = json_loadb(r->body, r->len, 0, NULL);

	(void)ctx;
	if (r->status != 200)
		end_run("hq_unreachable", r->error, RETRY_S);
	else if (contact_key_store(sender.d->data_dir, json_text(body, "key")) < 0)
		end_run("disk", NULL, RETRY_S);
	else
		end_run(NULL, NULL, 0.);
	json_decref(body);
}

static void run(void *ctx)
{
	char now[CRM_TIME_BYTES];
	struct number send_us = number(send_records_last_send_us());
	struct crmd *d = ctx;

	if (!contact_key_is_known()) {
		hq_client_call(d, "GET", "/v1/contacts/key", NULL, on_key, NULL);
		return;
	}
	sender.prepared_bytes = send_records_opt_out_bytes();
	db_query_prepared(d->db, prepare_sql, 3,
			  (const char *const[]){ crm_now(now), send_us.text,
						 sender.n_open == 0 ? "t" : "f" },
			  on_prepared, NULL);
}

void sender_wake(struct crmd *d)
{
	sender.d = d;
	worker_wake(&worker, &d->workers, 0.);
}

bool sender_is_idle(void)
{
	return sender.n_open == 0 && sender.contacts == NULL;
}

const char *sender_obstacle(void)
{
	if (sender.obstacle[0] != '\0')
		return sender.obstacle;
	return is_marketing_held() ? "quota_exceeded" : NULL;
}
