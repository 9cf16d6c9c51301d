#include "crm/io/orders/orders.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/clock.h"
#include "crm/io/hq_client.h"
#include "crm/io/instance.h"
#include "crm/io/messages/contact_key.h"
#include "crm/io/note_key.h"

#define POLL_S 1.
#define RESEND_S 1.
#define QUOTES_PER_STORE 48
#define REQUESTS_MAX 16 /* of one answer, besides the quotes */
#define ANSWER_BYTES 60000 /* HQ passes on 64 KiB */

struct quote {
	struct quote *next;
	struct crmd *d;
	int32_t node;
	json_t *request; /* owned */
	ev_tstamp sent_at; /* 0: not yet */
	ev_timer timer;
	order_quote_done *done;
	void *ctx;
};

struct exchange {
	struct crmd *d;
	int32_t node;
	order_exchange_done *done;
	void *ctx;
};

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct quote *quotes; /* owned; the oldest first */

struct order_digits orders_digits(const char *number)
{
	struct contact_hash hash = contact_key_hash("order digits", number);
	struct order_digits digits;

	hash.hex[7] = '\0';
	snprintf(digits.text, sizeof(digits.text), "%04lu", strtoul(hash.hex, NULL, 16) % 10000);
	return digits;
}

/* ---- quotes ---- */

static void end_quote(struct quote *q, json_t *result)
{
	struct quote **link = &quotes;

	while (*link != q)
		link = &(*link)->next;
	*link = q->next;
	ev_timer_stop(q->d->loop, &q->timer);
	q->done(q->ctx, result);
	json_decref(q->request);
	free(q);
}

static void on_quote_late(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop, (void)revents;
	end_quote(w->data, NULL);
}

bool orders_quote(struct crmd *d, int32_t node, json_t *cart, order_quote_done *done, void *ctx)
{
	struct quote **last = &quotes, *q;
	json_int_t id;
	int n = 0;

	for (; *last != NULL; last = &(*last)->next)
		n += (*last)->node == node;
	if (n >= QUOTES_PER_STORE) {
		json_decref(cart);
		return false;
	}
	id = (json_int_t)randombytes_random() << 20 | randombytes_uniform(1u << 20);
	q = *last = xmalloc(sizeof(*q));
	*q = (struct quote){ .d = d, .node = node, .done = done, .ctx = ctx };
	q->request = json_pack("{s:s, s:I, s:o}", "do", "quote", "quote", id, "cart", cart);
	ev_timer_init(&q->timer, on_quote_late, ORDER_QUOTE_WAIT_S, 0.);
	q->timer.data = q;
	ev_timer_start(d->loop, &q->timer);
	orders_wake(d);
	return true;
}

static void take_quote_result(int32_t node, json_t *result)
{
	for (struct quote *q = quotes; q != NULL; q = q->next) {
		if (q->node == node && json_equal(json_object_get(q->request, "quote"),
						  json_object_get(result, "quote"))) {
			end_quote(q, result);
			return;
		}
	}
}

static bool is_due(const struct quote *q)
{
	return q->sent_at == 0 || ev_now(q->d->loop) - q->sent_at >= RESEND_S;
}

/* ---- a host's question ---- */

/* Decrypt the note, and put it where the host reads it, with the digits. */
static void complete(json_t *request)
{
	json_t *cart = json_object_get(request, "cart"), *to = cart != NULL ? cart : request;
	const char *sealed = json_text_or_null(request, "note");
	json_t *note = sealed != NULL ? note_decrypt(sealed) : NULL;

	if (json_object_del(request, "note") != 0)
		return;
	if (json_is_string(note))
		(void)json_object_set(to, "note", note);
	(void)json_object_set_new(to, "digits",
				  json_string(orders_digits(json_text(request, "number")).text));
	json_decref(note);
}

/* False: the answer is full. A request that is left out is due again in a second. */
static bool add_request(json_t *requests, json_t *request, size_t *bytes)
{
	*bytes += json_dumpb(request, NULL, 0, JSON_COMPACT) + 1;
	return *bytes <= ANSWER_BYTES && json_array_append(requests, request) == 0;
}

/* Orders come before quotes, so that a flood of quotes delays no sale. */
static void on_exchanged(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct exchange x = *(struct exchange *)ctx;
	json_t *due, *requests, *request, *answer;
	size_t i, bytes = 0;
	bool has_more;

	free(ctx);
	FAULT_POINT("crm.orders_after_exchange");
	if (err != 0) {
		x.done(x.ctx, err, NULL, message);
		return;
	}
	due = json_loads(pg_text(rows, 0, 0), 0, NULL);
	requests = json_array();
	has_more = json_array_size(due) == REQUESTS_MAX;
	json_array_foreach(due, i, request)
	{
		complete(request);
		(void)add_request(requests, request, &bytes);
	}
	for (struct quote *q = quotes; q != NULL; q = q->next) {
		if (q->node != x.node || !is_due(q))
			continue;
		if (add_request(requests, q->request, &bytes))
			q->sent_at = ev_now(x.d->loop);
		else
			has_more = true;
	}
	answer = json_pack("{s:o, s:b}", "requests", requests, "has_more", has_more);
	x.done(x.ctx, 0, answer, "");
	json_decref(answer);
	json_decref(due);
}

void orders_exchange(struct crmd *d, json_t *question, order_exchange_done *done, void *ctx)
{
	char now[CRM_TIME_BYTES], node[24], incarnation[24], most[24], *status, *reports;
	struct exchange *x;
	json_t *result;
	size_t i;

	if (instance_get()->has_clock_jumped || d->workers.is_stopped) {
		done(ctx, ERR_IO, NULL, "the clock has jumped, or trib-crm is stopping");
		return;
	}
	x = xmalloc(sizeof(*x));
	*x = (struct exchange){ d, (int32_t)json_integer_value(json_object_get(question, "node")),
				done, ctx };
	json_array_foreach(json_object_get(question, "quotes"), i, result)
		take_quote_result(x->node, result);
	snprintf(node, sizeof(node), "%d", x->node);
	snprintf(incarnation, sizeof(incarnation), "%lld",
		 json_integer_value(json_object_get(question, "incarnation")));
	snprintf(most, sizeof(most), "%d", REQUESTS_MAX);
	status = xcheck(json_dumps(json_object_get(question, "status"), JSON_COMPACT));
	reports = xcheck(json_dumps(json_object_get(question, "orders"), JSON_COMPACT));
	db_query_prepared(d->orders, "SELECT crm.exchange_orders($1, $2, $3, $4, $5, $6)", 6,
			  (const char *const[]){ node, incarnation, status, reports, most,
						 crm_now(now) },
			  on_exchanged, x);
	free(status);
	free(reports);
}

/* ---- notices ---- */

static void on_noticed(void *ctx, const struct http_result *result)
{
	(void)ctx, (void)result;
	worker_done(&worker, POLL_S);
}

static bool has_node(const json_t *nodes, int32_t node)
{
	for (size_t i = 0; i < json_array_size(nodes); i++) {
		if (json_integer_value(json_array_get(nodes, i)) == node)
			return true;
	}
	return false;
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	json_t *nodes = err == 0 ? json_loads(pg_text(rows, 0, 0), 0, NULL) : json_array();
	struct crmd *d = ctx;

	(void)message;
	for (const struct quote *q = quotes; q != NULL; q = q->next) {
		if (is_due(q) && !has_node(nodes, q->node))
			(void)json_array_append_new(nodes, json_integer(q->node));
	}
	if (json_array_size(nodes) > 0 && !d->workers.is_stopped)
		hq_client_call_within(d, "POST", "/v1/crm/order-notices",
				      json_pack("{s:O}", "nodes", nodes), 2000, on_noticed, NULL);
	else
		worker_done(&worker, POLL_S);
	json_decref(nodes);
}

static void run(void *ctx)
{
	char now[CRM_TIME_BYTES];
	struct crmd *d = ctx;

	if (instance_trouble() != NULL || instance_get()->has_clock_jumped)
		worker_done(&worker, POLL_S);
	else
		db_query_prepared(d->orders, "SELECT crm.stores_with_order_requests($1)", 1,
				  (const char *const[]){ crm_now(now) }, on_due, d);
}

void orders_wake(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}
