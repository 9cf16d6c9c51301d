#include "crm/io/payments/refund_worker.h"

#include <stdlib.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/instance.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/payment_records.h"
#include "crm/io/payments/refund_check.h"
#include "crm/io/payments/renewal_worker.h"

#define POLL_S 1.
#define JOBS_PER_GATEWAY 8 /* so that a gateway which stalls does not delay the other */
#define JOBS (2 * JOBS_PER_GATEWAY)

/* A step that is under way. */
struct job {
	struct crmd *d;
	json_t *row; /* owned; NULL: the job is free */
	const struct gateway *gateway;
	char began_at[CRM_TIME_BYTES]; /* the pause before the next step counts from here */
};

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct job jobs[JOBS];
static uint64_t n_refunded;

/* After a failure the step is still due, and the next poll repeats it. */
static void on_committed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct job *j = ctx;
	bool is_online = gateway_has(j->row, "kind", "online");
	struct log_value v;

	json_decref(j->row);
	j->row = NULL;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "refund_not_saved", "why=%s", log_quote(&v, message));
		return;
	}
	n_refunded += pg_bool(rows, 0, 0);
	if (is_online)
		renewal_worker_wake(j->d);
	refund_worker_wake(j->d);
}

static void end_step(struct job *j, enum gateway_outcome outcome, const char *value)
{
	char *seen = provider_dump(json_incref(j->row));
	struct log_value v;

	if ((outcome == GATEWAY_FAILED || outcome == GATEWAY_REFUSED) &&
	    !gateway_has(j->row, "reason", value))
		log_event(LOG_LEVEL_WARNING, "refund_step_failed", "payment=%s step=%s why=%s",
			  json_text(j->row, "payment"), json_text(j->row, "step"),
			  log_quote(&v, value));
	db_query(j->d->db, "SELECT crm.end_refund_step($1, $2, $3, $4)", 4,
		 (const char *const[]){ seen, gateway_outcome_name(outcome), value, j->began_at },
		 on_committed, j);
	free(seen);
}

static enum gateway_call call_of(const struct job *j)
{
	return gateway_has(j->row, "step", "request") ? GATEWAY_REFUND : GATEWAY_QUERY_REFUND;
}

static struct gateway_order order_of(const struct job *j)
{
	return (struct gateway_order){
		.number = json_text(j->row, "payment"),
		.amount = json_integer_value(json_object_get(j->row, "total")),
		.refund_number = json_text(j->row, "number"),
		.refund_amount = json_integer_value(json_object_get(j->row, "amount")),
	};
}

static void on_answer(void *ctx, const struct http_result *r)
{
	struct job *j = ctx;
	struct gateway_order order = order_of(j);
	struct gateway_result result = gateway_client_read(j->gateway, call_of(j), &order, r);

	if (call_of(j) == GATEWAY_REFUND)
		FAULT_POINT("crm.payment_after_pay_out");
	end_step(j, result.outcome, result.text);
}

static void send_call(struct job *j)
{
	struct gateway_order order = order_of(j);

	gateway_client_call(j->d, j->gateway, call_of(j), &order, on_answer, j);
}

static struct gateway_order former_order_of(const struct job *j)
{
	struct gateway_order order = order_of(j);

	order.refund_number = json_text(j->row, "former_number");
	return order;
}

static void on_former_answer(void *ctx, const struct http_result *r)
{
	struct job *j = ctx;
	struct gateway_order order = former_order_of(j);
	struct gateway_result result =
		gateway_client_read(j->gateway, GATEWAY_QUERY_REFUND, &order, r);

	if (result.outcome == GATEWAY_REFUSED && !j->d->workers.is_stopped)
		send_call(j);
	else
		end_step(j, GATEWAY_FAILED,
			 result.outcome == GATEWAY_FAILED ? result.text : "former_not_closed");
}

/* SP14 A new number would pay again. So the gateway, and not the row, must show that the one before is closed. */
static void query_former(struct job *j)
{
	struct gateway_order order = former_order_of(j);

	gateway_client_call(j->d, j->gateway, GATEWAY_QUERY_REFUND, &order, on_former_answer, j);
}

/* An obstacle ends nothing: the check is repeated, and after an hour finance sees the refund. */
static void on_checked(void *ctx, const char *obstacle)
{
	struct job *j = ctx;

	if (obstacle != NULL)
		end_step(j, GATEWAY_FAILED, obstacle);
	else if (j->d->workers.is_stopped)
		end_step(j, GATEWAY_FAILED, "gateway_unreachable");
	else if (json_text_or_null(j->row, "former_number") != NULL)
		query_former(j);
	else
		send_call(j);
}

/* No gateway knows what finance has decided. The user's note may name the customer, so it stays out of the file. */
static void note_end(struct job *j)
{
	(void)json_object_del(j->row, "note");
	if (payment_records_note_needed(json_pack("{s:O}", "refund", j->row)) == 0)
		end_step(j, GATEWAY_DONE, "");
	else
		end_step(j, GATEWAY_FAILED, "not_noted");
}

static void begin_step(struct job *j)
{
	(void)crm_now(j->began_at);
	j->gateway = gateway_client_of(j->d, json_text(j->row, "gateway"),
				       json_string_value(json_object_get(j->row, "merchant")));
	if (gateway_has(j->row, "step", "end"))
		note_end(j);
	else if (j->gateway == NULL)
		end_step(j, GATEWAY_FAILED, "no_keys");
	else if (call_of(j) == GATEWAY_REFUND)
		refund_check_begin(j->d, j->gateway, j->row, on_checked, j);
	else
		send_call(j);
}

/* The statement returns no more rows than there are free jobs. */
static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;
	int i = 0, n = err == 0 && !d->workers.is_stopped ? PQntuples(rows) : 0;
	struct log_value v;

	if (err != 0 && instance_trouble() == NULL)
		log_event(LOG_LEVEL_WARNING, "refunds_not_read", "why=%s", log_quote(&v, message));
	for (struct job *j = jobs; j < jobs + JOBS && i < n; j++) {
		if (j->row != NULL)
			continue;
		*j = (struct job){ .d = d, .row = json_loads(pg_text(rows, i++, 0), 0, NULL) };
		begin_step(j);
	}
	worker_done(&worker, POLL_S);
}

static int room_of(const char *gateway)
{
	int n = JOBS_PER_GATEWAY;

	for (const struct job *j = jobs; j < jobs + JOBS; j++)
		n -= gateway_has(j->row, "gateway", gateway);
	return n;
}

static void read_due(struct crmd *d)
{
	char now[CRM_TIME_BYTES], room[64], noted[24], *busy;
	json_t *ids = json_array();

	for (const struct job *j = jobs; j < jobs + JOBS; j++) {
		if (j->row != NULL)
			(void)json_array_append(ids, json_object_get(j->row, "id"));
	}
	busy = provider_dump(ids);
	snprintf(room, sizeof(room), "{\"wechat\": %d, \"alipay\": %d}", room_of("wechat"),
		 room_of("alipay"));
	snprintf(noted, sizeof(noted), "%lld", (long long)payment_records_needed_bytes());
	db_query_prepared(d->db, "SELECT crm.due_refunds($1, $2, $3, $4)", 4,
			  (const char *const[]){ crm_now(now), room, busy, noted }, on_due, d);
	free(busy);
}

static void run(void *ctx)
{
	if (instance_trouble() != NULL || instance_get()->has_clock_jumped) {
		worker_done(&worker, POLL_S);
		return;
	}
	payment_records_copy();
	read_due(ctx);
}

void refund_worker_wake(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}

void refund_worker_measure(struct metrics *m)
{
	metrics_counter(m, "tributary_crm_payments_refunded_total",
			"Refunds that a gateway has paid.", n_refunded);
}
