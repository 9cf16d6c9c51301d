/* /v1/bell, /v1/board and /v1/online-orders: the counter's board of online orders; routes.c calls it. */
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_ordering.h"

#define EXTRA_MAX_MIN 120

/* Takes body. */
static void reply(struct call *call, json_t *body)
{
	char *text = xcheck(json_dumps(body, JSON_COMPACT));

	answer_headers(call->store, call->http);
	http_reply(call->http, 200, text, strlen(text));
	free(text);
	json_decref(body);
}

/* ---- the bell ---- */

struct bell {
	struct order_context at;
	int n_due, n_open;
	int64_t last_sold_ms;
};

static void count(void *ctx, struct online_order *o)
{
	struct bell *b = ctx;

	if (o->state == ORDER_UNPAID || !online_order_is_booked(o, b->at.booked_seq))
		return;
	b->n_open++;
	b->n_due += online_order_awaits_start(o) && o->due_ms <= b->at.now_ms;
	if (o->sold_ms > b->last_sold_ms)
		b->last_sold_ms = o->sold_ms;
}

void handle_bell(struct call *call)
{
	const char *can_ring = http_query(call->http, "can_ring");
	struct store *s = call->store;
	struct order_runner *runner = &s->api->orders;
	struct bell b = { .at = order_runner_context(s) };

	if (can_ring != NULL && strcmp(can_ring, "true") == 0) {
		runner->has_work |= !order_runner_can_ring(s);
		runner->rang_ms = clock_monotonic_ms();
	}
	turn_end(s); /* a state must be on disk */
	journal_each_online_order(s->journal, ORDERS_OPEN, count, &b);
	reply(call, json_pack("{s:b, s:I, s:i, s:i, s:I}", "is_on", s->agent->ordering.is_on,
			      "revision", (json_int_t)runner->revision, "open", b.n_open, "due",
			      b.n_due, "last_sold_ms", (json_int_t)b.last_sold_ms));
}

/* ---- the board ---- */

static json_t *describe(struct store *s, const struct online_order *o)
{
	json_t *order = order_exchange_describe(s, o);
	json_t *data = journal_online_order_data(s->journal, o->number);

	(void)json_object_update_new(
		order,
		json_pack("{s:b, s:b, s:b, s:b, s:I, s:o*, s:O*, s:O*, s:O*, s:O*, s:O*}",
			  "is_gift", o->is_gift, "is_later", o->is_later, "is_inherited",
			  o->is_inherited, "is_booked",
			  online_order_is_booked(o, s->agent->booked_seq), "confirmed_ms",
			  (json_int_t)o->confirmed_ms, "started_lane",
			  o->started_lane != 0 ? json_integer(o->started_lane) : NULL, "lines",
			  json_object_get(data, "lines"), "note", json_object_get(data, "note"),
			  "digits", json_object_get(data, "digits"), "account",
			  json_object_get(data, "account"), "wallet",
			  json_object_get(data, "wallet")));
	json_decref(data);
	return order;
}

struct listing {
	struct store *store;
	json_t *orders;
};

static void add_order(void *ctx, struct online_order *o)
{
	struct listing *x = ctx;

	(void)json_array_append_new(x->orders, describe(x->store, o));
}

static void reply_board(struct call *call)
{
	struct store *s = call->store;
	struct listing x = { s, json_array() };
	struct board_settings board = board_settings_read(s);

	journal_each_online_order(s->journal, ORDERS_OPEN, add_order, &x);
	journal_each_online_order(s->journal, ORDERS_ENDED, add_order, &x);
	reply(call,
	      json_pack("{s:b, s:I, s:I, s:i, s:i, s:b, s:b, s:o}", "is_on",
			s->agent->ordering.is_on, "revision", (json_int_t)s->api->orders.revision,
			"now_ms", (json_int_t)store_time_ms(s), "prepare_min",
			(int)s->agent->ordering.prepare_min, "extra_min", (int)board.extra_min,
			"is_paused", board.is_paused, "starts_automatically",
			board.starts_automatically, "orders", x.orders));
}

void handle_board(struct call *call)
{
	turn_end(call->store); /* as above */
	if (counter_check_right(call, STAFF_SELL))
		reply_board(call);
}

void handle_board_settings(struct call *call)
{
	struct board_settings old = board_settings_read(call->store), b;
	struct json_body body;
	bool is_refused;

	call_open_body(call, &body);
	b.is_paused = body_bool(&body.top, "is_paused", BODY_OPTIONAL, old.is_paused);
	b.extra_min = (int32_t)body_int(&body.top, "extra_min", BODY_OPTIONAL, 0, EXTRA_MAX_MIN,
					old.extra_min);
	b.starts_automatically = body_bool(&body.top, "starts_automatically", BODY_OPTIONAL,
					   old.starts_automatically);
	is_refused = call_body_failed(call, &body);
	body_finish(&body);
	if (is_refused ||
	    !counter_check_right(call, b.starts_automatically != old.starts_automatically ?
					       STAFF_MANAGE :
					       STAFF_SELL))
		return;
	turn_end(call->store);
	if (call_commit_write(call, board_settings_write(call->store, &b)))
		reply_board(call);
}

/* ---- acts ---- */

/* False: the request is answered. */
static bool find_order(struct call *call, unsigned right, struct online_order *ret)
{
	if (!counter_check_right(call, right))
		return false;
	turn_end(call->store);
	if (journal_read_online_order(call->store->journal, call->match.arg[0], ret))
		return true;
	answer_error(call->store, call->http, CODE_UNKNOWN_ORDER, NULL, NULL);
	return false;
}

static bool has_empty_body(struct call *call)
{
	struct json_body body;
	bool is_refused;

	call_open_body(call, &body);
	is_refused = call_body_failed(call, &body);
	body_finish(&body);
	return !is_refused;
}

static void act(struct call *call, enum order_act what)
{
	struct store *s = call->store;
	struct order_context at = order_runner_context(s);
	struct online_order o;
	uint32_t version;
	enum code code;

	if (!has_empty_body(call) || !find_order(call, STAFF_SELL, &o))
		return;
	version = o.version;
	code = online_order_act(&o, what, call->who.lane, call->who.is_manager, &at);
	if (code != CODE_OK) {
		answer_error(s, call->http, code, NULL,
			     code == CODE_APPROVAL_REQUIRED ? counter_right_facts(STAFF_MANAGE) :
							      NULL);
		return;
	}
	if (o.version != version && !call_commit_write(call, order_runner_save(s, &o, NULL)))
		return;
	FAULT_POINT("store.online_order_moved");
	reply(call, describe(s, &o));
}

void handle_online_order_start(struct call *call)
{
	act(call, ORDER_ACT_START);
}

void handle_online_order_ready(struct call *call)
{
	act(call, ORDER_ACT_READY);
}

void handle_online_order_collect(struct call *call)
{
	act(call, ORDER_ACT_COLLECT);
}

/* Takes r. */
static void judge(struct command_reader *r)
{
	requests_take(r->call.store, r->call.http, &r->command);
	if (!r->is_held)
		command_destroy(r);
}

/* Before Start, the refund is of the built-in lane, like a customer's own. After it, the lane's quotas count it. */
void handle_online_order_cancel(struct call *call)
{
	static const char *const reasons[] = { "sold_out", "too_busy", "closing",
					       "asked",    "by_store", NULL };
	struct command_reader *r = command_begin(call, AGENT_VERB_CANCEL, answer_of_cancel);
	int reason = body_word(&r->body.top, "reason", BODY_REQUIRED, reasons);
	struct online_order o;

	if (call_body_failed(call, &r->body) || !find_order(call, STAFF_SELL, &o)) {
		command_destroy(r);
		return;
	}
	order_reader_cancel(r, &o,
			    (call->who.lacked_rights & STAFF_REFUND) == 0 ? ORDER_BY_REFUNDER :
									    ORDER_BY_SELLER,
			    reasons[reason]);
	if (o.state == ORDER_PLACED)
		r->command.lane = ONLINE_ORDER_LANE;
	judge(r);
}

/* OD4 The customer is in the store, and shows a payment of which the host has no result. */
void handle_online_order_serve(struct call *call)
{
	struct command_reader *r = command_begin(call, AGENT_VERB_SALE, answer_of_sale);
	struct online_order o;
	json_t *cart;
	bool is_read;

	if (call_body_failed(call, &r->body) || !find_order(call, STAFF_MANAGE, &o)) {
		command_destroy(r);
		return;
	}
	cart = journal_online_order_data(call->store->journal, o.number);
	is_read = o.state == ORDER_UNPAID && order_reader_sell(r, o.number, cart, o.confirmed_ms);
	json_decref(cart);
	if (!is_read) {
		answer_error(call->store, call->http, CODE_ORDER_CONFLICT, NULL, NULL);
		command_destroy(r);
		return;
	}
	r->order.is_served = r->command.accepts_pending = true;
	r->command.lane = ONLINE_ORDER_LANE;
	judge(r);
}
