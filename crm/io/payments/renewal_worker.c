#include "crm/io/payments/renewal_worker.h"

#include <stdlib.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "crm/core/renewal.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/messages/sender.h"
#include "crm/io/online/till_client.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/providers/provider.h"

#define POLL_S 1.
#define RETRY_S 5.
#define PAUSE_S 0.05 /* between runs, so that many calls' outcomes share one */

static void run(void *ctx);

static struct worker worker = { .run = run };
static char now[CRM_TIME_BYTES]; /* of the present run */

/* A field that is missing or null is 0, and so is `false`. */
static json_int_t field_of(const json_t *row, const char *name)
{
	const json_t *value = json_object_get(row, name);

	return json_is_true(value) ? 1 : json_integer_value(value);
}

/* Return a row's decision, as crm.apply_renewals() takes it. */
static json_t *decide(const struct crmd *d, const json_t *row, int64_t now_s)
{
#define X(NAME, name) #name,
	static const char *const actions[] = { RENEWAL_ACTIONS(X) };
#undef X
#define X(type, name) .name = (type)field_of(row, #name),
	const struct renewal r = { RENEWAL_FIELDS(X) };
#undef X
	struct renewal_decision x = renewal_decide(
		&r, (int32_t)config_int(d->config, "crm", "renewal_notice_days"), now_s);

	return json_pack("{s:s, s:I, s:i, s:s, s:s?, s:I, s:i, s:I}", "id", json_text(row, "id"),
			 "version", field_of(row, "version"), "paid_until", r.paid_until, "action",
			 actions[x.action], "reason", x.reason, "amount", (json_int_t)x.amount,
			 "day", x.day, "wake_s", (json_int_t)x.wake_s);
}

static void fail(const char *message)
{
	struct log_value v;

	log_event(LOG_LEVEL_WARNING, "renewals_not_decided", "why=%s", log_quote(&v, message));
	worker_fail(&worker, RETRY_S);
}

static void on_applied(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)rows;
	if (err != 0) {
		fail(message);
		return;
	}
	FAULT_POINT("crm.renewal_after_decision");
	sender_wake(ctx);
	payment_worker_wake(ctx);
	worker_done(&worker, 0.);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;
	json_t *decisions;
	char *text;

	if (err != 0) {
		fail(message);
		return;
	}
	if (PQntuples(rows) == 0 || d->workers.is_stopped) {
		worker_done(&worker, POLL_S);
		return;
	}
	decisions = json_array();
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *row = json_loads(pg_text(rows, i, 0), 0, NULL);

		(void)json_array_append_new(decisions, decide(d, row, pg_int(rows, i, 1)));
		json_decref(row);
	}
	text = provider_dump(decisions);
	db_query(d->db, "SELECT crm.apply_renewals($1, $2)", 2, (const char *const[]){ text, now },
		 on_applied, d);
	free(text);
}

static void run(void *ctx)
{
	struct crmd *d = ctx;
	char noted[24];

	if (instance_trouble() != NULL) {
		worker_done(&worker, POLL_S);
		return;
	}
	snprintf(noted, sizeof(noted), "%lld", (long long)send_records_opt_out_bytes());
	db_query_prepared(d->db,
			  "SELECT s, crm.local_seconds($1) FROM crm.due_subscriptions($1, $2) s", 2,
			  (const char *const[]){ crm_now(now), noted }, on_due, d);
}

void renewal_worker_wake(struct crmd *d)
{
	if (till_client_is_configured(d))
		worker_wake(&worker, &d->workers, PAUSE_S);
}

int renewal_cancel(struct crmd *d, const json_t *ids, const char *who, db_callback done, void *ctx)
{
	struct contact_hash id = { 0 };
	char at[CRM_TIME_BYTES];

	for (size_t i = 0; i < json_array_size(ids); i++) {
		int r;

		snprintf(id.hex, sizeof(id.hex), "%s", json_string_value(json_array_get(ids, i)));
		r = send_records_note_opt_out(id, "renewal", who != NULL ? "user" : "page");
		if (r < 0)
			return r;
	}
	FAULT_POINT("crm.renewal_after_opt_out");
	db_query(d->db, "SELECT crm.end_subscription($1, 'cancelled', $2, $3)", 3,
		 (const char *const[]){ id.hex, who, crm_now(at) }, done, ctx);
	renewal_worker_wake(d);
	return 0;
}
