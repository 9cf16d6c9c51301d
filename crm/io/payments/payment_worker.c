#include "crm/io/payments/payment_worker.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/online/membership_order.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/payment_worker.sql.h"

#define POLL_S 1.
#define PEERS \
	3 /* ONLINE and the two gateways. Each has its own jobs, so one that stalls delays no other. */
#define JOBS_PER_PEER 8

/* A step that is under way. */
struct job {
	struct crmd *d;
	json_t *payment; /* owned: its row; NULL: the job is free */
	const struct gateway *gateway;
	enum gateway_call call;
};

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct job jobs[PEERS * JOBS_PER_PEER];
static int64_t n_waiting, n_overdue, overdue_amount;
static uint64_t n_credited, n_refunded, n_failures;

bool payment_is_number(const char *text)
{
	return strlen(text) == PAYMENT_NUMBER_BYTES - 1 && strncmp(text, "OL", 2) == 0 &&
	       strspn(text + 2, "0123456789abcdef") == PAYMENT_NUMBER_BYTES - 3;
}

static const char *text_of(const struct job *j, const char *field)
{
	return provider_text(j->payment, field);
}

static json_int_t number_of(const struct job *j, const char *field)
{
	return json_integer_value(json_object_get(j->payment, field));
}

/* NULL if the field is null. */
static const char *optional_of(const struct job *j, const char *field)
{
	return json_string_value(json_object_get(j->payment, field));
}

static bool is_step(const struct job *j, const char *step)
{
	return strcmp(text_of(j, "step"), step) == 0;
}

/* After a failure the step is still due, and the next poll repeats it. */
static void on_committed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct job *j = ctx;
	struct log_value v;

	FAULT_POINT("crm.payment_after_commit");
	json_decref(j->payment);
	j->payment = NULL;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "payment_not_saved", "why=%s", log_quote(&v, message));
		return;
	}
	n_credited += strcmp(pg_text(rows, 0, 0), "credited") == 0;
	n_refunded += strcmp(pg_text(rows, 0, 0), "refunded") == 0;
	payment_worker_wake(j->d);
}

static void end_step(struct job *j, enum gateway_outcome outcome, const char *value)
{
	static const char *const words[] = { [GATEWAY_DONE] = "done",
					     [GATEWAY_OPEN] = "open",
					     [GATEWAY_REFUSED] = "refused",
					     [GATEWAY_FAILED] = "failed" };
	char now[CRM_TIME_BYTES], *seen = provider_dump(json_incref(j->payment));
	struct log_value v;

	n_failures += outcome == GATEWAY_FAILED;
	if (outcome == GATEWAY_FAILED && strcmp(value, text_of(j, "reason")) != 0)
		log_event(LOG_LEVEL_WARNING, "payment_step_failed", "payment=%s step=%s why=%s",
			  text_of(j, "number"), text_of(j, "step"), log_quote(&v, value));
	db_query(j->d->db, "SELECT crm.end_payment_step($1, $2, $3, $4)", 4,
		 (const char *const[]){ seen, words[outcome], value, crm_now(now) }, on_committed,
		 j);
	free(seen);
}

/* ---- steps at a gateway ---- */

static struct gateway_order order_of(const struct job *j)
{
	return (struct gateway_order){ .number = text_of(j, "number"),
				       .amount = number_of(j, "amount"),
				       .refund_number = text_of(j, "refund_number"),
				       .refund_amount = number_of(j, "paid_out") };
}

static void on_gateway_answer(void *ctx, const struct http_result *r)
{
	struct job *j = ctx;
	struct gateway_order order = order_of(j);
	struct gateway_result result = gateway_client_read(j->gateway, j->call, &order, r);

	if (j->call == GATEWAY_REFUND)
		FAULT_POINT("crm.payment_after_pay_out");
	else
		FAULT_POINT("crm.payment_after_query");
	end_step(j, result.outcome, result.text);
}

static void call_gateway(struct job *j, enum gateway_call call)
{
	struct gateway_order order = order_of(j);

	j->call = call;
	j->gateway = gateway_client_find(j->d, text_of(j, "gateway"));
	if (j->gateway == NULL)
		end_step(j, GATEWAY_FAILED, "no_keys");
	else
		gateway_client_call(j->d, j->gateway, call, &order, on_gateway_answer, j);
}

/* ---- steps at ONLINE ---- */

/* Whether the agent has judged the order, and would answer a repeat in the same way. It says `unknown_account` and
 * `insufficient_here` also when HQ or another store does not answer. ONLINE's limit is not the member's fault (RN7). */
static bool is_refusal(long status, const char *code)
{
	if (strcmp(code, "insufficient_here") == 0 || strcmp(code, "order_in_progress") == 0 ||
	    strcmp(code, "shop_limit_reached") == 0)
		return false;
	return status == 400 || status == 409 || status == 422 ||
	       strcmp(code, "unknown_order") == 0;
}

static bool is_by_gateway(const struct job *j)
{
	return !gateway_has(j->payment, "gateway", "stored_value");
}

static void on_store_answer(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code = provider_text(json_object_get(answer, "error"), "code");
	struct job *j = ctx;
	char paid_out[24];

	if (is_step(j, "credit"))
		FAULT_POINT("crm.payment_after_credit");
	else
		FAULT_POINT("crm.payment_after_undo");
	/* The `amount` of a refund is what it pays out, unless it goes back onto the card. */
	snprintf(paid_out, sizeof(paid_out), "%lld",
		 is_by_gateway(j) ? json_integer_value(json_object_get(answer, "amount")) : 0);
	if (answer != NULL && r->status / 100 == 2)
		end_step(j, GATEWAY_DONE,
			 is_step(j, "refund") ? paid_out : provider_text(answer, "txn"));
	else if (code[0] == '\0')
		end_step(j, GATEWAY_FAILED, "online_unreachable");
	else
		end_step(j, is_refusal(r->status, code) ? GATEWAY_REFUSED : GATEWAY_FAILED, code);
	json_decref(answer);
}

static const char *order_no_of(const struct job *j)
{
	return text_of(j, optional_of(j, "order_no") != NULL ? "order_no" : "number");
}

static void sell_membership(struct job *j)
{
	membership_order_sell(j->d,
			      &(struct membership_order){ .account = text_of(j, "account"),
							  .plan = text_of(j, "plan"),
							  .tender = text_of(j, "gateway"),
							  .order_no = order_no_of(j),
							  .price = number_of(j, "amount"),
							  .payment_ref =
								  optional_of(j, "transaction") },
			      on_store_answer, j);
}

/* The order numbers make these calls idempotent. A key would also preserve a refusal that may pass. */
static void call_store(struct job *j)
{
	const char *number = order_no_of(j), *path = "/v1/top-ups";
	bool is_sale = optional_of(j, "plan") != NULL;
	char cancel[128];
	json_t *body;

	if (is_step(j, "credit") && is_sale) {
		sell_membership(j);
		return;
	}
	if (is_step(j, "credit")) {
		body = json_pack("{s:s, s:s, s:I, s:s, s:s, s:s*}", "order_no", number, "account",
				 text_of(j, "account"), "paid", number_of(j, "amount"), "tender",
				 text_of(j, "gateway"), "payment_ref", text_of(j, "transaction"),
				 "package", optional_of(j, "package"));
	} else if (is_step(j, "cancel")) {
		snprintf(cancel, sizeof(cancel), "/v1/orders/%s/cancel", number);
		path = cancel;
		body = json_pack("{s:s}", "verb", is_sale ? "sale" : "top_up");
	} else {
		path = "/v1/refunds";
		body = json_pack("{s:s, s:{s:s, s:s}, s:s, s:s}", "order_no",
				 text_of(j, "refund_number"), "of", "store", "ONLINE", "order_no",
				 number, "cause", text_of(j, "cause"), "operator",
				 text_of(j, "refunded_by"));
		/* Without an amount, a membership is refunded by its days left. */
		if (is_sale && is_by_gateway(j) && gateway_has(j->payment, "cause", "merchant"))
			(void)json_object_set_new(body, "amount",
						  json_integer(number_of(j, "amount")));
	}
	till_client_call(j->d, "POST", path, NULL, body, on_store_answer, j);
}

/* ---- the worker ---- */

/* Return a free job for a due payment; NULL if it has one, or if its peer has none left. */
static struct job *find_job(const json_t *payment)
{
	struct job *free_job = NULL;
	size_t n = 0;

	for (struct job *j = jobs; j < jobs + PEERS * JOBS_PER_PEER; j++) {
		if (j->payment == NULL)
			free_job = j;
		else if (gateway_has(payment, "number", text_of(j, "number")))
			return NULL;
		else
			n += gateway_has(payment, "peer", text_of(j, "peer"));
	}
	return n < JOBS_PER_PEER ? free_job : NULL;
}

/* The connection runs its statements in order, so a row is never older than the outcome of a job that has ended. */
static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	(void)message;
	for (int i = 0; err == 0 && !d->workers.is_stopped && i < PQntuples(rows); i++) {
		json_t *payment = json_loads(pg_text(rows, i, 0), 0, NULL);
		struct job *j = find_job(payment);

		if (j == NULL) {
			json_decref(payment);
			continue;
		}
		*j = (struct job){ .d = d, .payment = payment };
		if (gateway_has(payment, "peer", "online"))
			call_store(j);
		else if (is_step(j, "pay_out"))
			call_gateway(j, GATEWAY_REFUND);
		else
			call_gateway(j, is_step(j, "close") ? GATEWAY_CLOSE : GATEWAY_QUERY);
	}
	worker_done(&worker, POLL_S);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)message;
	if (err != 0)
		return;
	n_waiting = pg_int(rows, 0, COUNT_WAITING_WAITING);
	n_overdue = pg_int(rows, 0, COUNT_WAITING_OVERDUE);
	overdue_amount = pg_int(rows, 0, COUNT_WAITING_AMOUNT);
}

static void run(void *ctx)
{
	static uint64_t count_at_us;
	struct crmd *d = ctx;
	char now[CRM_TIME_BYTES];
	const char *const values[] = { crm_now(now) };

	if (instance_trouble() != NULL || instance_get()->has_clock_jumped) {
		worker_done(&worker, POLL_S);
		return;
	}
	if (metrics_now_us() >= count_at_us) {
		count_at_us = metrics_now_us() + (uint64_t)(POLL_S * 1e6);
		db_query(d->db, count_waiting_sql, 1, values, on_counted, NULL);
	}
	db_query(d->db, list_due_sql, 1, values, on_due, d);
}

void payment_worker_wake(struct crmd *d)
{
	if (till_client_is_configured(d))
		worker_wake(&worker, &d->workers, 0.);
}

int64_t payment_worker_overdue(int64_t *ret_amount)
{
	*ret_amount = overdue_amount;
	return n_overdue;
}

void payment_worker_measure(struct metrics *m)
{
	metrics_counter(m, "tributary_crm_payments_credited_total",
			"Online payments that were credited.", n_credited);
	metrics_counter(m, "tributary_crm_payments_refunded_total",
			"Online payments that were refunded.", n_refunded);
	metrics_counter(m, "tributary_crm_payment_failures_total",
			"Calls to a gateway or to ONLINE that must be repeated.", n_failures);
	metrics_gauge(m, "tributary_crm_payments_waiting",
		      "Payments that are neither credited nor refunded yet.", n_waiting, 0);
	metrics_gauge(m, "tributary_crm_payments_overdue",
		      "Those that have waited for more than ten minutes.", n_overdue, 0);
}
