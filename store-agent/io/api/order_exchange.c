/* Reports quotes and the states of online orders to trib-crm, and fetches its requests; declared in order_runner.h.
 *
 * The host has one question under way at a time. It asks only after HQ's notice, or with something to report, so an
 * idle store sends nothing. "Online orders" in PROTOCOL.md has the messages. */
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_ordering.h"
#include "store-agent/io/uplink/uplink.h"

#define ANSWER_WAIT_MS 2500
#define RETRY_MS 900
#define QUESTION_BYTES \
	3000 /* a relay takes 4,096, with the padding, the seal and the want around it */
#define WAITING_MAX 256 /* requests, and results of quotes */

static struct order_exchange *exchange_of(const struct store *s)
{
	return &s->api->orders.exchange;
}

static void set_if(json_t *object, const char *key, int64_t value)
{
	if (value != 0)
		(void)json_object_set_new(object, key, json_integer(value));
}

json_t *order_exchange_describe(struct store *s, const struct online_order *o)
{
	char txn[TXN_TEXT_BYTES];
	json_t *state;

	answer_txn(s, history_ref(o->is_inherited ? o->sale_incarnation : 0, o->sale_seq), txn);
	state = xcheck(json_pack("{s:s, s:s, s:s*, s:s*, s:I}", "number", o->number, "state",
				 online_order_state_name(o->state), "reason",
				 o->reason[0] != '\0' ? o->reason : NULL, "txn",
				 o->sale_seq != 0 ? txn : NULL, "payable", (json_int_t)o->payable));
	set_if(state, "pickup_no", o->pickup_no);
	set_if(state, "refunded", o->refunded);
	set_if(state, "points_used", o->points_used);
	set_if(state, "pickup_ms", o->pickup_ms);
	set_if(state, "due_ms", o->due_ms);
	set_if(state, "sold_ms", o->sold_ms);
	set_if(state, "started_ms", o->started_ms);
	set_if(state, "ready_ms", o->ready_ms);
	set_if(state, "ended_ms", o->ended_ms);
	return state;
}

void order_exchange_add_quote(struct store *s, json_t *result)
{
	struct order_exchange *x = exchange_of(s);

	if (json_array_size(x->quotes) < WAITING_MAX)
		(void)json_array_append(x->quotes, result);
	json_decref(result);
	s->api->orders.has_work = true;
}

/* ---- the question ---- */

struct question {
	struct store *store;
	json_t *quotes, *orders;
	size_t bytes;
	bool has_more;
};

/* Takes item. False: the question is full. The first item always fits. */
static bool add(struct question *q, json_t *list, json_t *item)
{
	size_t bytes = json_dumpb(item, NULL, 0, JSON_COMPACT) + 1;
	bool fits = q->bytes == 0 || q->bytes + bytes <= QUESTION_BYTES;

	if (fits) {
		q->bytes += bytes;
		(void)json_array_append(list, item);
	}
	json_decref(item);
	q->has_more |= !fits;
	return fits;
}

static void add_order(void *ctx, struct online_order *o)
{
	struct question *q = ctx;
	json_t *state;

	if (!online_order_is_booked(o, q->store->agent->booked_seq)) { /* OD4 */
		q->store->api->orders.awaits_booking = true;
		return;
	}
	if (q->has_more)
		return;
	state = order_exchange_describe(q->store, o);
	set_if(state, "version", o->version);
	set_if(state, "shelf", o->shelf);
	set_if(state, "points_earned", o->points_earned);
	(void)add(q, q->orders, state);
}

static json_t *describe_status(struct store *s)
{
	struct board_settings board = board_settings_read(s);

	return json_pack("{s:b, s:i, s:b}", "is_paused", board.is_paused, "extra_min",
			 (int)board.extra_min, "can_ring", order_runner_can_ring(s));
}

/* ---- the answer ---- */

static void note_reported(struct store *s, const json_t *sent)
{
	struct online_order o;
	const json_t *state;
	size_t i;

	json_array_foreach(json_object_get(sent, "orders"), i, state)
	{
		if (!journal_read_online_order(s->journal, json_text(state, "number"), &o))
			continue;
		o.reported = (uint32_t)json_integer_value(json_object_get(state, "version"));
		s->is_turn_broken |= journal_put_online_order(s->journal, &o, NULL) < 0;
	}
}

/* Requests that are dropped here come again. */
static void take_requests(struct store *s, const char *body)
{
	struct order_runner *runner = &s->api->orders;
	json_t *answer = json_loads(body, JSON_REJECT_DUPLICATES, NULL);

	if (runner->requests == NULL)
		runner->requests = json_array();
	if (json_array_size(runner->requests) < WAITING_MAX)
		(void)json_array_extend(runner->requests, json_object_get(answer, "requests"));
	runner->exchange.is_due |= json_is_true(json_object_get(answer, "has_more"));
	json_decref(answer);
}

/* The results of quotes are not sent again, because no customer waits for them that long. */
static void on_answer(struct member_call *call, const Trib__V1__MemberAnswer *a)
{
	struct store *s = call->store;
	struct order_exchange *x = exchange_of(s);

	FAULT_POINT("store.online_orders_answered");
	x->is_asking = false;
	s->api->orders.has_work = true;
	if (a == NULL || a->status != 200 || a->body == NULL) {
		x->not_before_ms = clock_monotonic_ms() + RETRY_MS;
		return;
	}
	note_reported(s, x->sent);
	json_decref(x->status);
	x->status = json_incref(json_object_get(x->sent, "status"));
	take_requests(s, a->body);
}

static void ask(struct store *s, json_t *question)
{
	Trib__V1__MemberAsk m = TRIB__V1__MEMBER_ASK__INIT;
	struct order_exchange *x = exchange_of(s);

	json_decref(x->sent);
	x->sent = question;
	m.orders = xcheck(json_dumps(question, JSON_COMPACT));
	m.has_is_at_order_limit = m.is_at_order_limit = x->is_at_limit;
	x->is_asking = member_call_start(&x->call, &m, ANSWER_WAIT_MS);
	x->is_due &= !x->is_asking;
	x->is_at_limit &= !x->is_asking;
	free(m.orders);
}

bool order_exchange_step(struct store *s)
{
	struct order_exchange *x = exchange_of(s);
	struct question q = { .store = s, .quotes = json_array(), .orders = json_array() };
	bool can_ask = !x->is_asking && clock_monotonic_ms() >= x->not_before_ms, has_news;
	json_t *status = describe_status(s);

	while (can_ask && json_array_size(x->quotes) > 0 &&
	       add(&q, q.quotes, json_incref(json_array_get(x->quotes, 0))))
		(void)json_array_remove(x->quotes, 0);
	s->api->orders.awaits_booking = false;
	journal_each_online_order(s->journal, ORDERS_UNREPORTED, add_order, &q);
	has_news = q.bytes > 0 || x->is_due || x->is_at_limit || json_array_size(x->quotes) > 0 ||
		   (s->agent->ordering.is_on && !json_equal(status, x->status));
	if (has_news && can_ask)
		ask(s, json_pack("{s:O, s:O, s:O}", "status", status, "quotes", q.quotes, "orders",
				 q.orders));
	json_decref(status);
	json_decref(q.quotes);
	json_decref(q.orders);
	return has_news && !s->agent->is_fenced;
}

/* A relay can repeat a notice, but that only causes a question. */
static void on_notice(struct store *s)
{
	exchange_of(s)->is_due = true;
	s->api->orders.has_work = true;
}

void order_exchange_start(struct store *s)
{
	*exchange_of(s) = (struct order_exchange){ .call = { .done = on_answer, .store = s },
						   .quotes = json_array() };
	s->uplink->on_order_notice = on_notice;
}

void order_exchange_finish(struct order_exchange *x)
{
	json_decref(x->quotes);
	json_decref(x->sent);
	json_decref(x->status);
	x->quotes = x->sent = x->status = NULL;
}
