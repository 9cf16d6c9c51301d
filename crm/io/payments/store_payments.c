#include "crm/io/payments/store_payments.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/orders/orders.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/gateway_probe.h"
#include "crm/io/payments/refund_check.h"
#include "crm/io/payments/store_payments.sql.h"

#define POLL_S 0.5
#define JOBS_PER_PEER 32 /* of the worker; a charge needs no free job */
#define CHAIN_NAME_MAX_BYTES 90 /* WeChat Pay's description has at most 127 */

/* The work on one payment. */
struct job {
	struct crmd *d;
	json_t *row; /* owned: as crm.store_payment_row() returns it; NULL until the question is committed */
	const struct gateway *gateway;
	enum gateway_call call;
	bool is_confirming; /* the call only repeats the query that has made the row paid */
	struct gateway_result charge;
	const struct gateway
		*searched; /* the last of the other merchants that search() has asked; or NULL */
	struct gateway_result not_found; /* what that search has shown so far */

	const char *code; /* the asker's; or NULL */
	void *asker; /* NULL in the worker's jobs, and after the answer */
	store_payment_reply *reply;
	ev_timer timer; /* until the asker gets an answer without the gateway's */
	struct job *next;
};

static void run(void *ctx);
static void call_gateway(struct job *j, enum gateway_call call);
static void send_call(struct job *j);

static struct worker worker = { .run = run };
static struct job *jobs; /* owned */

static struct job *create_job(struct crmd *d, json_t *row)
{
	struct job *j = xmalloc(sizeof(*j));

	*j = (struct job){ .d = d, .row = row, .next = jobs };
	jobs = j;
	return j;
}

/* SP3 */
static bool is_unconfirmed(const struct job *j)
{
	return gateway_has(json_object_get(j->row, "answer"), "state", "paid") &&
	       !gateway_client_has_confirmed(j->row);
}

static void answer(struct job *j)
{
	ev_timer_stop(j->d->loop, &j->timer);
	if (is_unconfirmed(j))
		(void)json_object_set_new(json_object_get(j->row, "answer"), "state",
					  json_string("pending"));
	if (j->asker != NULL)
		j->reply(j->asker, 0, json_object_get(j->row, "answer"), j->charge.message);
	j->asker = NULL;
}

static void end_job(struct job *j)
{
	struct job **link = &jobs;

	answer(j);
	while (*link != j)
		link = &(*link)->next;
	*link = j->next;
	json_decref(j->row);
	free(j);
}

static const char *setting_of(const struct crmd *d, const char *key, char ret[24])
{
	snprintf(ret, 24, "%lld", (long long)config_int(d->config, "crm", key));
	return ret;
}

/* ---- calls ---- */

static bool is_link(const struct job *j)
{
	return json_is_true(json_object_get(j->row, "is_link"));
}

/* After a failure the row is still due. A charge that was refused or has no answer is queried at once, so that the
 * cashier gets the result with the first answer. A reversing call directly follows its query: after a pause, the
 * customer may have paid, and the store may have used the payment. */
static void on_committed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct job *j = ctx;

	FAULT_POINT("crm.store_payment_after_commit");
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "payment_not_saved", "why=%s",
			  log_quote(&(struct log_value){ 0 }, message));
		end_job(j);
		return;
	}
	json_decref(j->row);
	j->row = json_loads(pg_text(rows, 0, 0), 0, NULL);
	if (is_link(j) && !gateway_has(j->row, "state", "created"))
		orders_wake(j->d);
	if (j->call == GATEWAY_PAY && j->charge.outcome != GATEWAY_OPEN &&
	    gateway_has(j->row, "state", "created") && !j->d->workers.is_stopped) {
		call_gateway(j, GATEWAY_QUERY);
		return;
	}
	if (gateway_has(j->row, "step", "reverse") && !j->d->workers.is_stopped) {
		answer(j);
		call_gateway(j, is_link(j) ? GATEWAY_CLOSE : GATEWAY_REVERSE);
		return;
	}
	if (j->call != GATEWAY_PAY)
		store_payments_wake(j->d);
	end_job(j);
}

static void commit(struct job *j, const struct gateway_result *r)
{
	static const char *const calls[] = { [GATEWAY_PAY] = "charge",
					     [GATEWAY_QUERY] = "query",
					     [GATEWAY_REVERSE] = "reverse",
					     [GATEWAY_CLOSE] = "reverse" };
	const char *call = calls[j->call];
	const char *outcome = r->has_refunds ? "returned" : gateway_outcome_name(r->outcome);
	char now[CRM_TIME_BYTES], after_s[24], *seen = provider_dump(json_incref(j->row));

	if (r->outcome == GATEWAY_FAILED && !gateway_has(j->row, "reason", r->text))
		log_event(LOG_LEVEL_WARNING, "payment_step_failed", "payment=%s step=%s why=%s",
			  json_text(j->row, "number"), call,
			  log_quote(&(struct log_value){ 0 }, r->text));
	db_query(j->d->stores, "SELECT crm.end_store_payment_call($1, $2, $3, $4, $5, $6, $7)", 7,
		 (const char *const[]){ seen, call, outcome, r->text, payment_code_refusal(r->text),
					setting_of(j->d, "reverse_after_seconds", after_s),
					crm_now(now) },
		 on_committed, j);
	free(seen);
}

static struct gateway_order order_of(const struct job *j)
{
	return (struct gateway_order){
		.number = json_text(j->row, "number"),
		.amount = json_integer_value(json_object_get(j->row, "amount")),
		.store = json_text(j->row, "store"),
	};
}

static bool is_guessed(const struct job *j)
{
	return json_is_true(json_object_get(j->row, "is_merchant_guessed"));
}

/* A row that has come back after a restore has its store's present merchant. If that one has no such order, the other
 * merchants are queried in turn. `r` is the last result. "No such order" counts only if each of them has said so. */
static void search(struct job *j, const struct gateway_result *r)
{
	if (r->outcome != GATEWAY_UNKNOWN && r->outcome != GATEWAY_FAILED) {
		(void)json_object_set_new(j->row, "merchant", json_string(j->gateway->merchant));
		commit(j, r);
		return;
	}
	if (j->searched == NULL || r->outcome == GATEWAY_FAILED)
		j->not_found = *r;
	while (!j->d->workers.is_stopped &&
	       (j->searched = gateway_client_next(j->d, j->searched)) != NULL) {
		if (gateway_has(j->row, "gateway", j->searched->name) &&
		    !gateway_has(j->row, "merchant", j->searched->merchant) &&
		    gateway_probe_failure(j->searched) == NULL) {
			j->gateway = j->searched;
			send_call(j);
			return;
		}
	}
	if (j->d->workers.is_stopped)
		end_job(j);
	else
		commit(j, &j->not_found);
}

static void on_gateway_answer(void *ctx, const struct http_result *r)
{
	struct job *j = ctx;
	struct gateway_order order = order_of(j);
	struct gateway_result result = gateway_client_read(j->gateway, j->call, &order, r);

	if (j->call == GATEWAY_PAY) {
		FAULT_POINT("crm.store_payment_after_charge");
		j->charge = result;
	} else if (j->call == GATEWAY_QUERY) {
		FAULT_POINT("crm.store_payment_after_query");
	} else {
		FAULT_POINT("crm.store_payment_after_reverse");
	}
	if (j->is_confirming)
		end_job(j);
	else if (is_guessed(j) && (result.outcome == GATEWAY_UNKNOWN || j->searched != NULL))
		search(j, &result);
	else
		commit(j, &result);
}

static const struct gateway *gateway_of(const struct crmd *d, const json_t *payment)
{
	return gateway_client_of(d, json_text(payment, "gateway"), json_text(payment, "merchant"));
}

static void send_call(struct job *j)
{
	const char *chain = j->d->chain_name;
	struct gateway_order order = order_of(j);
	char *subject = provider_format(
		"%s-%s", strlen(chain) <= CHAIN_NAME_MAX_BYTES ? chain : "门店", order.store);

	order.subject = subject;
	order.code = j->call == GATEWAY_PAY ? j->code : NULL;
	gateway_client_call(j->d, j->gateway, j->call, &order, on_gateway_answer, j);
	free(subject);
}

static void call_gateway(struct job *j, enum gateway_call call)
{
	j->call = call;
	j->gateway = gateway_of(j->d, j->row);
	if (j->gateway != NULL)
		send_call(j);
	else if (j->is_confirming)
		end_job(j);
	else if (is_guessed(j) && gateway_has(j->row, "merchant", ""))
		search(j, &(struct gateway_result){ .outcome = GATEWAY_UNKNOWN,
						    .text = "no_merchant" });
	else
		commit(j, &(struct gateway_result){ .outcome = GATEWAY_FAILED, .text = "no_keys" });
}

/* ---- questions ---- */

static void on_waited(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop, (void)revents;
	answer(w->data);
}

static void on_asked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct job *j = ctx;

	if (err != 0) {
		j->reply(j->asker, err, NULL, message);
		j->asker = NULL;
		end_job(j);
		return;
	}
	j->row = json_loads(pg_text(rows, 0, 0), 0, NULL);
	if (is_unconfirmed(j) && !j->d->workers.is_stopped) {
		j->is_confirming = true;
		ev_timer_start(j->d->loop, &j->timer);
		call_gateway(j, GATEWAY_QUERY);
		return;
	}
	if (!json_is_true(json_object_get(j->row, "is_new")) || j->code == NULL ||
	    j->d->workers.is_stopped) {
		end_job(j);
		return;
	}
	FAULT_POINT("crm.store_payment_after_create");
	ev_timer_start(j->d->loop, &j->timer);
	call_gateway(j, GATEWAY_PAY);
}

/* With keys that fail their probe, a charge could take money that no answer would prove. */
static void add_refusal(const struct crmd *d, json_t *question)
{
	const struct gateway *g = gateway_of(d, question);
	const char *why = g != NULL ? gateway_probe_failure(g) : "no_keys";

	if (why != NULL)
		(void)json_object_update_new(question,
					     json_pack("{s:s, s:s}", "refusal", "merchant_refused",
						       "reason", why));
}

void store_payments_ask(struct crmd *d, json_t *question, const char *code, double wait_s,
			store_payment_reply *reply, void *ctx)
{
	char now[CRM_TIME_BYTES], confirm_s[24], *text;
	struct job *j;

	if (instance_get()->has_clock_jumped || d->workers.is_stopped) {
		json_decref(question);
		reply(ctx, ERR_IO, NULL, "the clock has jumped, or trib-crm is stopping");
		return;
	}
	j = create_job(d, NULL);
	j->code = code;
	j->asker = ctx;
	j->reply = reply;
	ev_timer_init(&j->timer, on_waited, wait_s, 0.);
	j->timer.data = j;
	if (code != NULL)
		add_refusal(d, question);
	(void)json_object_set_new(question, "is_merchant_guessed", json_boolean(code == NULL));
	if (json_is_integer(json_object_get(question, "void_seq")))
		(void)json_object_set_new(question, "void_mac",
					  refund_check_void_mac(json_text(question, "number")));
	text = provider_dump(question);
	db_query(d->stores, "SELECT crm.ask_store_payment($1, $2, $3)", 3,
		 (const char *const[]){ text, setting_of(d, "confirm_seconds", confirm_s),
					crm_now(now) },
		 on_asked, j);
	free(text);
}

/* ---- the worker ---- */

/* A charge may have begun since the worker sent its statement. */
static bool can_begin(const json_t *row)
{
	int n = 0;

	for (const struct job *j = jobs; j != NULL; j = j->next) {
		if (gateway_has(j->row, "number", json_text(row, "number")))
			return false;
		n += j->reply == NULL && gateway_has(j->row, "peer", json_text(row, "peer"));
	}
	return n < JOBS_PER_PEER;
}

/* The connection runs its statements in order, so a row is never older than the outcome of a job that has ended. */
static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	if (err != 0 && instance_trouble() == NULL && !d->workers.is_stopped)
		log_event(LOG_LEVEL_WARNING, "payments_not_read", "why=%s",
			  log_quote(&(struct log_value){ 0 }, message));
	for (int i = 0; err == 0 && !d->workers.is_stopped && i < PQntuples(rows); i++) {
		json_t *row = json_loads(pg_text(rows, i, 0), 0, NULL);

		if (can_begin(row))
			call_gateway(create_job(d, row), GATEWAY_QUERY);
		else
			json_decref(row);
	}
	worker_done(&worker, POLL_S);
}

static void run(void *ctx)
{
	char now[CRM_TIME_BYTES], most[24], *text;
	struct crmd *d = ctx;
	json_t *busy;

	if (instance_trouble() != NULL || instance_get()->has_clock_jumped) {
		worker_done(&worker, POLL_S);
		return;
	}
	busy = json_array();
	for (const struct job *j = jobs; j != NULL; j = j->next)
		(void)json_array_append(busy, json_object_get(j->row, "number"));
	text = provider_dump(busy);
	snprintf(most, sizeof(most), "%d", JOBS_PER_PEER);
	db_query_prepared(d->stores, list_due_sql, 3,
			  (const char *const[]){ crm_now(now), text, most }, on_due, d);
	free(text);
}

void store_payments_wake(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}
