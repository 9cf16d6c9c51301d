#include "crm/io/payments/payment_worker.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/till/membership_plan.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/online/membership_order.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/gateway_probe.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/refund_worker.h"
#include "crm/io/payments/renewal_worker.h"
#include "crm/io/payments/payment_worker.sql.h"

#define POLL_S 1.
#define PEERS 3
#define JOBS_PER_PEER 8
#define NOT_NOTED "not_noted"

/* A step that is under way. */
struct job {
	struct crmd *d;
	json_t *row; /* owned: of a payment or a subscription; NULL: the job is free */
	const struct gateway *gateway;
	enum gateway_call call;
	int64_t figure; /* of the outcome: a quote's price, or an agreement's next date */
	size_t n_calls_done; /* of the step `refund` */
	int64_t paid_out; /* by the calls of that step so far */
	json_t *refused; /* owned: the order numbers of those that ONLINE has refused */
};

/* Each has its own jobs, so one that stalls delays no other. */
struct peer {
	const char *name;
	struct job jobs[JOBS_PER_PEER];
	uint64_t second;
	int64_t n_renewal_calls; /* in that second */
};

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct peer peers[PEERS] = { { .name = "online" },
				    { .name = "wechat" },
				    { .name = "alipay" } };
static int64_t n_waiting, n_overdue, overdue_amount;
static uint64_t n_credited, n_failures;

bool payment_is_number(const char *text)
{
	if (text[0] == 'R') /* RN2 */
		return strlen(text) <= 32 &&
		       text[1 + strspn(text + 1, "abcdefghijklmnopqrstuvwxyz0123456789")] == '\0';
	return strlen(text) == PAYMENT_NUMBER_BYTES - 1 && strncmp(text, "OL", 2) == 0 &&
	       strspn(text + 2, "0123456789abcdef") == PAYMENT_NUMBER_BYTES - 3;
}

static const char *text_of(const struct job *j, const char *field)
{
	return json_text(j->row, field);
}

static json_int_t number_of(const struct job *j, const char *field)
{
	return json_integer_value(json_object_get(j->row, field));
}

/* NULL if the field is null. */
static const char *optional_of(const struct job *j, const char *field)
{
	return json_string_value(json_object_get(j->row, field));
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
	if (optional_of(j, "subscription") != NULL)
		renewal_worker_wake(j->d);
	if (is_step(j, "pay_out"))
		refund_worker_wake(j->d);
	json_decref(j->refused);
	json_decref(j->row);
	j->row = NULL;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "payment_not_saved", "why=%s", log_quote(&v, message));
		return;
	}
	n_credited += strcmp(pg_text(rows, 0, 0), "credited") == 0;
	payment_worker_wake(j->d);
}

static void end_step(struct job *j, enum gateway_outcome outcome, const char *value)
{
	char now[CRM_TIME_BYTES], figure[24], *seen = provider_dump(json_incref(j->row));
	struct log_value v;

	n_failures += outcome == GATEWAY_FAILED;
	if (outcome == GATEWAY_FAILED && strcmp(value, text_of(j, "reason")) != 0)
		log_event(LOG_LEVEL_WARNING, "payment_step_failed", "payment=%s step=%s why=%s",
			  text_of(j, "number"), text_of(j, "step"), log_quote(&v, value));
	snprintf(figure, sizeof(figure), "%lld", (long long)j->figure);
	if (optional_of(j, "id") != NULL)
		db_query(j->d->db, "SELECT crm.end_subscription_step($1, $2, $3, $4, $5)", 5,
			 (const char *const[]){ seen, gateway_outcome_name(outcome), value, figure,
						crm_now(now) },
			 on_committed, j);
	else
		db_query(j->d->db, "SELECT crm.end_payment_step($1, $2, $3, $4)", 4,
			 (const char *const[]){ seen, gateway_outcome_name(outcome), value,
						crm_now(now) },
			 on_committed, j);
	free(seen);
}

/* ---- steps at a gateway ---- */

/* A renewal's order refers to *ret_agreement. */
static struct gateway_order order_of(const struct job *j, struct gateway_agreement *ret_agreement)
{
	*ret_agreement = (struct gateway_agreement){ .code = text_of(j, "subscription"),
						     .id = text_of(j, "agreement_id"),
						     .plan = text_of(j, "plan"),
						     .day = (int32_t)number_of(j, "day") };
	return (struct gateway_order){ .number = text_of(j, "number"),
				       .amount = number_of(j, "amount"),
				       .agreement = ret_agreement->code[0] != '\0' ? ret_agreement :
										     NULL };
}

static void on_gateway_answer(void *ctx, const struct http_result *r)
{
	struct job *j = ctx;
	struct gateway_agreement agreement;
	struct gateway_order order = order_of(j, &agreement);
	struct gateway_result result = gateway_client_read(j->gateway, j->call, &order, r);

	if (j->call == GATEWAY_CHARGE)
		FAULT_POINT("crm.renewal_after_charge");
	else if (j->call == GATEWAY_ANNOUNCE)
		FAULT_POINT("crm.renewal_after_announce");
	else
		FAULT_POINT("crm.payment_after_query");
	j->figure = result.next_day;
	end_step(j, result.outcome, result.text);
}

static void call_gateway(struct job *j, enum gateway_call call)
{
	struct gateway_agreement agreement;
	struct gateway_order order = order_of(j, &agreement);

	j->call = call;
	j->gateway = gateway_client_of(j->d, text_of(j, "gateway"), optional_of(j, "merchant"));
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
	    strcmp(code, "store_limit_reached") == 0)
		return false;
	return status == 400 || status == 409 || status == 422 ||
	       strcmp(code, "unknown_order") == 0;
}

static bool is_by_gateway(const struct job *j)
{
	return !gateway_has(j->row, "gateway", "stored_value");
}

/* Without a success, *ret_code is the reason. It is borrowed from the answer. */
static enum gateway_outcome outcome_of(const struct http_result *r, const json_t *answer,
				       const char **ret_code)
{
	*ret_code = json_text(json_object_get(answer, "error"), "code");
	if (answer != NULL && r->status / 100 == 2)
		return GATEWAY_DONE;
	if ((*ret_code)[0] != '\0')
		return is_refusal(r->status, *ret_code) ? GATEWAY_REFUSED : GATEWAY_FAILED;
	*ret_code = "online_unreachable";
	return GATEWAY_FAILED;
}

static void on_store_answer(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code;
	enum gateway_outcome outcome = outcome_of(r, answer, &code);
	struct job *j = ctx;

	/* CR29 After a refusal, the gateway would refund a payment whose credit stands. */
	if (strcmp(code, "order_conflict") == 0 &&
	    gateway_has(json_object_get(answer, "error"), "param", "payment_ref")) {
		outcome = GATEWAY_FAILED;
		code = "other_order";
	}
	if (is_step(j, "credit"))
		FAULT_POINT("crm.payment_after_credit");
	else
		FAULT_POINT("crm.payment_after_undo");
	end_step(j, outcome, outcome == GATEWAY_DONE ? json_text(answer, "txn") : code);
	json_decref(answer);
}

/* Only a renewal has an order number of its own (RN2). With another one, a payment could be credited twice. */
static const char *order_no_of(const struct job *j)
{
	bool is_renewal = text_of(j, "number")[0] == 'R' && optional_of(j, "order_no") != NULL;

	return text_of(j, is_renewal ? "order_no" : "number");
}

/* NULL: a plain top-up, or a payment that a callback has created again after a restore. */
static json_t *terms_of(const struct job *j)
{
	json_t *terms = json_object_get(j->row, "expected_terms");

	return json_is_object(terms) ? terms : NULL;
}

static void sell_membership(struct job *j)
{
	membership_order_sell(j->d,
			      &(struct membership_order){ .account = text_of(j, "account"),
							  .plan = text_of(j, "plan"),
							  .tender = text_of(j, "gateway"),
							  .terms = terms_of(j),
							  .order_no = order_no_of(j),
							  .price = number_of(j, "amount"),
							  .payment_ref =
								  optional_of(j, "transaction") },
			      on_store_answer, j);
}

static void cancel_order(struct job *j, const char *order_no, const char *verb, http_done *done)
{
	char path[128];

	snprintf(path, sizeof(path), "/v1/orders/%s/cancel", order_no);
	till_client_call(j->d, "POST", path, NULL, json_pack("{s:s}", "verb", verb), done, j);
}

static void top_up(struct job *j)
{
	json_t *body = json_pack("{s:s, s:s, s:I, s:s, s:s, s:s*, s:O*}", "order_no",
				 order_no_of(j), "account", text_of(j, "account"), "paid",
				 number_of(j, "amount"), "tender", text_of(j, "gateway"),
				 "payment_ref", text_of(j, "transaction"), "package",
				 optional_of(j, "package"), "expected_terms", terms_of(j));

	till_client_call(j->d, "POST", "/v1/top-ups", NULL, body, on_store_answer, j);
}

/* The order numbers make these calls idempotent. A key would also preserve a refusal that may pass. */
static void call_store(struct job *j)
{
	bool is_sale = optional_of(j, "plan") != NULL;

	if (!is_step(j, "credit"))
		cancel_order(j, order_no_of(j), is_sale ? "sale" : "top_up", on_store_answer);
	else if (is_sale)
		sell_membership(j);
	else
		top_up(j);
}

/* ---- the step `refund` (CR27) ---- */

static void refund_next(struct job *j);
static void cancel_refused(struct job *j);

/* The txn of the store credit whose refund is next. NULL: the payment's own order, which is first, or none. */
static const char *next_credit(const struct job *j)
{
	const json_t *credits = json_object_get(j->row, "credits");

	return j->n_calls_done == 0 ?
		       NULL :
		       json_string_value(json_array_get(credits, j->n_calls_done - 1));
}

static json_t *next_order_no(const struct job *j)
{
	const char *credit = next_credit(j);

	return json_sprintf("%s%s", text_of(j, "refund_number"),
			    credit != NULL ? credit + strcspn(credit, "-") : "");
}

/* ONLINE refuses the cancel if a delayed request has made the refund after all. The step's repeat then counts it. */
static void on_refused_cancelled(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code;
	struct job *j = ctx;

	if (outcome_of(r, answer, &code) == GATEWAY_DONE) {
		(void)json_array_remove(j->refused, 0);
		cancel_refused(j);
	} else {
		end_step(j, GATEWAY_FAILED, code);
	}
	json_decref(answer);
}

/* Cancel the orders of the refused calls, and then end the step. ONLINE does not record a refusal, so a repeat after a
 * restore could otherwise take money that has come back since, and that the gateway has not paid. */
static void cancel_refused(struct job *j)
{
	char paid_out[24];

	if (json_array_size(j->refused) > 0) {
		cancel_order(j, json_string_value(json_array_get(j->refused, 0)), "refund",
			     on_refused_cancelled);
		return;
	}
	snprintf(paid_out, sizeof(paid_out), "%lld", (long long)j->paid_out);
	end_step(j, GATEWAY_DONE, paid_out);
}

/* If the order may have money left that ONLINE refuses, the step ends before it takes any credit. Any other refusal
 * counts as 0, because the money stays on the card, and an earlier call may have taken value.
 *
 * Only the merchant's cause pays for an order that has become store credit. So the worker never cancels that call, and
 * if somebody else has, it must not count as 0. */
static void on_refunded(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code;
	enum gateway_outcome outcome = outcome_of(r, answer, &code);
	struct job *j = ctx;
	bool is_for_rest = j->n_calls_done == 0 && gateway_has(j->row, "cause", "merchant");
	bool is_order_refused = j->n_calls_done == 0 && outcome == GATEWAY_REFUSED &&
				strcmp(code, "refund_exceeds_sale") != 0 &&
				(is_for_rest || strcmp(code, "order_cancelled") != 0);

	FAULT_POINT("crm.payment_after_undo");
	if (outcome == GATEWAY_REFUSED && !is_for_rest)
		(void)json_array_append_new(j->refused, next_order_no(j));
	/* The `amount` of a refund is what it pays out, unless it goes back onto the card. */
	if (outcome == GATEWAY_DONE && is_by_gateway(j))
		j->paid_out += json_integer_value(json_object_get(answer, "amount"));
	j->n_calls_done++;
	if (outcome == GATEWAY_FAILED || is_order_refused || strcmp(code, "order_conflict") == 0)
		end_step(j, outcome, code);
	else if (next_credit(j) != NULL)
		refund_next(j);
	else if (outcome == GATEWAY_DONE || j->paid_out > 0)
		cancel_refused(j);
	else
		end_step(j, GATEWAY_REFUSED, code);
	json_decref(answer);
}

/* Store credit has no bonus, so its call names no cause, and is the same in each refund of the payment. */
static void refund_next(struct job *j)
{
	const char *credit = next_credit(j), *user = optional_of(j, "refunded_by");
	json_t *body;

	if (credit != NULL)
		body = json_pack("{s:o, s:{s:s}}", "order_no", next_order_no(j), "of", "txn",
				 credit);
	else
		body = json_pack("{s:o, s:{s:s, s:s}, s:s}", "order_no", next_order_no(j), "of",
				 "store", "ONLINE", "order_no", order_no_of(j), "cause",
				 gateway_has(j->row, "cause", "merchant") ? "merchant" :
									    "customer");
	/* CR28 With the amount, ONLINE refuses if a part was spent meanwhile. */
	if (credit == NULL && gateway_has(j->row, "cause", "unused"))
		(void)json_object_set(body, "amount", json_object_get(j->row, "amount"));
	if (user != NULL)
		(void)json_object_set_new(body, "operator", json_string(user));
	till_client_call(j->d, "POST", "/v1/refunds", NULL, body, on_refunded, j);
}

/* ---- beginning a step ---- */

/* Only the account can make a renewal fail. Anything else is our failure (RN7). */
static void on_quote(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *code = membership_order_code(answer);
	struct job *j = ctx;

	j->figure = json_integer_value(json_object_get(answer, "payable"));
	if (code[0] == '\0')
		end_step(j, GATEWAY_DONE, "");
	else if (strcmp(code, "no_rule") != 0 &&
		 is_refusal(r->status == 200 ? 422 : r->status, code))
		end_step(j, GATEWAY_REFUSED, code);
	else
		end_step(j, GATEWAY_FAILED, code);
	json_decref(answer);
}

static int note_renewal(const struct job *j)
{
	json_t *line = json_pack("{s:s, s:s, s:s, s:I, s:s}", "number", text_of(j, "number"),
				 "subscription", text_of(j, "subscription"), "gateway",
				 text_of(j, "gateway"), "amount", number_of(j, "amount"),
				 "order_no", order_no_of(j));

	return strlen(order_no_of(j)) > RENEWAL_STEM_BYTES ? payment_records_note_needed(line) :
							     payment_records_note(line);
}

/* Write the line that must precede a step (CR25), once. Returns false if that has failed. After a restore, ONLINE may
 * accept a top-up that it had refused. So that refund's line is like one by support, which takes the value back. */
static bool note_step(const struct job *j)
{
	/* A conflict counts as a failure, but is one of the step before. */
	if (number_of(j, "failures") > 0 && !gateway_has(j->row, "reason", "order_conflict") &&
	    !gateway_has(j->row, "reason", NOT_NOTED))
		return true;
	if (is_step(j, "pay_out") && optional_of(j, "cause") == NULL)
		return payment_records_note(json_pack(
			       "{s:s, s:s, s:s, s:i}", "number", text_of(j, "number"),
			       "refunded_by", "trib-crm", "cause", "merchant", "refunds", 1)) == 0;
	if (is_step(j, "credit") && optional_of(j, "subscription") != NULL && is_by_gateway(j))
		return note_renewal(j) == 0;
	return true;
}

/* A gateway confirms only that a number was paid. So the number must be one of ours, and name the order. A renewal's
 * has a stem and the count of earlier attempts. Its order has that stem, and counts those that were cancelled (RN2).
 * Otherwise a changed row could have a payment credited again, under a number that ONLINE does not compare (CR29). Or
 * it could have another member's order refunded under this payment's refund number (CR30). */
static bool is_own_order(const struct job *j)
{
	const char *number = text_of(j, "number"), *order_no = order_no_of(j);

	if (number[0] != 'R')
		return payment_is_number(number);
	if (optional_of(j, "plan") == NULL || strlen(number) <= RENEWAL_STEM_BYTES ||
	    strncmp(order_no, number, RENEWAL_STEM_BYTES) != 0)
		return false;
	order_no += RENEWAL_STEM_BYTES;
	number += RENEWAL_STEM_BYTES;
	if (order_no[0] == '\0')
		return true;
	return order_no[0] >= '1' && order_no[0] <= '9' && order_no[1] == '\0' &&
	       strtoul(order_no, NULL, 10) <= strtoul(number, NULL, 10);
}

static void begin_step(struct job *j)
{
	static const char *const calls[] = {
		[GATEWAY_QUERY] = "query",       [GATEWAY_CLOSE] = "close",
		[GATEWAY_CHECK] = "check",       [GATEWAY_TERMINATE] = "terminate",
		[GATEWAY_ANNOUNCE] = "announce", [GATEWAY_MOVE] = "move",
		[GATEWAY_CHARGE] = "charge",
	};

	if ((is_step(j, "refund") || (is_step(j, "credit") && is_by_gateway(j))) &&
	    !is_own_order(j)) {
		end_step(j, GATEWAY_FAILED, "other_order");
		return;
	}
	if (is_step(j, "credit") && is_by_gateway(j) && !gateway_client_has_confirmed(j->row)) {
		end_step(j, GATEWAY_OPEN, ""); /* a query comes first again */
		return;
	}
	if (!note_step(j)) {
		end_step(j, GATEWAY_FAILED, NOT_NOTED);
		return;
	}
	for (size_t call = 0; call < sizeof(calls) / sizeof(calls[0]); call++) {
		if (calls[call] != NULL && is_step(j, calls[call])) {
			call_gateway(j, (enum gateway_call)call);
			return;
		}
	}
	if (is_step(j, "pay_out")) /* this creates its refund */
		end_step(j, GATEWAY_OPEN, "");
	else if (is_step(j, "refund"))
		refund_next(j);
	else if (is_step(j, "quote"))
		membership_order_quote(j->d,
				       &(struct membership_order){ .account = text_of(j, "account"),
								   .plan = text_of(j, "plan"),
								   .terms = terms_of(j),
								   .tender =
									   text_of(j, "gateway") },
				       on_quote, j);
	else
		call_store(j);
}

/* ---- the worker ---- */

/* Whether a peer may get another call for a renewal in this second. */
static bool is_within_pace(const struct crmd *d, struct peer *p)
{
	if (p->second != metrics_now_us() / 1000000) {
		p->second = metrics_now_us() / 1000000;
		p->n_renewal_calls = 0;
	}
	return p->n_renewal_calls < config_int(d->config, "crm", "renewal_calls_per_second");
}

static struct job *find_free_job(struct peer *p)
{
	for (struct job *j = p->jobs; j < p->jobs + JOBS_PER_PEER; j++) {
		if (j->row == NULL)
			return j;
	}
	return NULL;
}

/* Takes row. The statement has left out the numbers that have a job. */
static void begin_job(struct crmd *d, json_t *row)
{
	bool is_renewal = json_is_string(json_object_get(row, "subscription"));
	struct peer *p = peers;
	struct job *j;

	while (p < peers + PEERS - 1 && !gateway_has(row, "peer", p->name))
		p++;
	j = find_free_job(p);
	if (j == NULL || (is_renewal && !is_within_pace(d, p))) {
		json_decref(row);
		return;
	}
	p->n_renewal_calls += is_renewal;
	*j = (struct job){ .d = d, .row = row, .refused = json_array() };
	begin_step(j);
}

/* The connection runs its statements in order, so a row is never older than the outcome of a job that has ended. */
static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;
	struct log_value v;

	if (err != 0 && instance_trouble() == NULL)
		log_event(LOG_LEVEL_WARNING, "payments_not_read", "why=%s", log_quote(&v, message));
	for (int i = 0; err == 0 && !d->workers.is_stopped && i < PQntuples(rows); i++)
		begin_job(d, json_loads(pg_text(rows, i, 0), 0, NULL));
	worker_done(&worker, POLL_S);
}

static void read_due(struct crmd *d, const char *now)
{
	json_t *room = json_object(), *busy = json_array();
	char noted[24], needed[24], *texts[2];

	for (struct peer *p = peers; p < peers + PEERS; p++) {
		int n_free = JOBS_PER_PEER;

		for (struct job *j = p->jobs; j < p->jobs + JOBS_PER_PEER; j++) {
			if (j->row != NULL &&
			    json_array_append(busy, json_object_get(j->row, "number")) == 0)
				n_free--;
		}
		(void)json_object_set_new(room, p->name,
					  json_pack("[i, b]", n_free, is_within_pace(d, p)));
	}
	snprintf(noted, sizeof(noted), "%lld", (long long)send_records_opt_out_bytes());
	snprintf(needed, sizeof(needed), "%lld", (long long)payment_records_needed_bytes());
	texts[0] = provider_dump(room);
	texts[1] = provider_dump(busy);
	db_query_prepared(d->db, "SELECT crm.due_calls($1, $2, $3, $4, $5)", 5,
			  (const char *const[]){ now, texts[0], texts[1], noted, needed }, on_due,
			  d);
	free(texts[0]);
	free(texts[1]);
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
		db_query_prepared(d->db, count_waiting_sql, 1, values, on_counted, NULL);
		payment_records_copy();
	}
	if (till_client_is_configured(d))
		read_due(d, now);
	else /* the count includes store payments, which need no ONLINE */
		worker_done(&worker, POLL_S);
}

void payment_worker_wake(struct crmd *d)
{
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
	metrics_counter(m, "tributary_crm_payment_failures_total",
			"Calls to a gateway or to ONLINE that must be repeated.", n_failures);
	metrics_gauge(m, "tributary_crm_payments_waiting",
		      "Payments that are neither credited nor refunded yet.", n_waiting, 0);
	metrics_gauge(m, "tributary_crm_payments_overdue",
		      "Those that have waited for more than ten minutes.", n_overdue, 0);
}
