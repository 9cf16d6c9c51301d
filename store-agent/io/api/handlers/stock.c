/* /v1/stock: shows the levels, and records deliveries, counts, write-offs, what is off sale, and the
 * store's own prices; routes.c calls it. */
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/ledger/stock.h"
#include "common/core/till/catalog.h"
#include "common/io/json_text.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_ordering.h"
#include "store-agent/io/journal/journal_queue.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/backfill.h"

#define STEP_ENTRIES 1000

/* ---- the levels ---- */

static void put_level(const struct journal_level *level, struct json_writer *w)
{
	if (!level->is_known) {
		writer_key_string(w, "level", NULL);
		return;
	}
	writer_key_int(w, "level", level->qty_milli);
	if (level->is_counted)
		writer_key_time(w, "counted_at", level->counted_ms,
				time_zone_offset_min(level->counted_ms));
	if (level->is_import_unknown) {
		writer_key(w, "level_at_import");
		writer_raw(w, "null");
	} else if (level->at_import_milli != 0) {
		writer_key_int(w, "level_at_import", level->at_import_milli);
	}
	if (level->needs_count)
		writer_key_bool(w, "needs_count", true);
}

struct awaiting {
	struct journal *journal;
	json_t *by_sku; /* the pieces of the open online orders */
};

static void add_awaiting(void *ctx, struct online_order *o)
{
	struct awaiting *x = ctx;
	json_t *data = online_order_is_open(o) ? journal_online_order_data(x->journal, o->number) :
						 NULL;
	const json_t *line;
	size_t i;

	json_array_foreach(json_object_get(data, "lines"), i, line)
	{
		const char *sku = json_text(line, "sku");

		(void)json_object_set_new(
			x->by_sku, sku,
			json_integer(json_integer_value(json_object_get(x->by_sku, sku)) +
				     json_integer_value(json_object_get(line, "qty")) -
				     json_integer_value(json_object_get(line, "refunded"))));
	}
	json_decref(data);
}

static void put_levels(struct store *s, const struct journal_stock_sums *sums,
		       struct json_writer *w)
{
	const struct catalog *catalog = agent_catalog_at(s->agent, store_time_ms(s));
	bool may_be_off_sale = journal_off_sale_rev(s->journal) != 0;
	json_t *queued = journal_queued_goods(s->journal);
	const struct article *a;
	struct awaiting awaiting = { s->journal, xcheck(json_object()) };
	size_t position = 0;

	journal_each_online_order(s->journal, ORDERS_OPEN, add_awaiting, &awaiting);
	writer_raw(w, "{");
	writer_key_bool(w, "complete", sums->has_own && sums->has_history);
	writer_key(w, "items");
	writer_raw(w, "[");
	while ((a = catalog_next(catalog, s->agent->id.store, &position)) != NULL) {
		bool is_off_sale = may_be_off_sale && journal_is_off_sale(s->journal, a->sku);

		if (!a->is_stocked && !is_off_sale)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", a->sku);
		if (a->is_stocked) {
			struct journal_level level = journal_stock_level(s->journal, sums, a->sku);
			json_int_t pieces =
				json_integer_value(json_object_get(awaiting.by_sku, a->sku));

			level.qty_milli -= json_integer_value(json_object_get(queued, a->sku));
			put_level(&level, w);
			if (pieces > 0)
				writer_key_int(w, "awaiting_pickup", pieces * SOLD_PIECE);
		}
		if (is_off_sale)
			writer_key_bool(w, "off_sale", true);
		writer_raw(w, "}");
	}
	writer_raw(w, "]}");
	json_decref(queued);
	json_decref(awaiting.by_sku);
}

/* The step has a transaction of its own, so that no order fails with it. */
static int sum_step(struct store *s, struct journal_stock_sums *ret)
{
	const char *history = backfill_state(s);
	int r;

	turn_end(s);
	r = journal_sum_stock(s->journal, history == NULL || strcmp(history, "complete") == 0,
			      STEP_ENTRIES, ret);
	return turn_commit(s) < 0 ? ERR_FULL : r;
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int revents)
{
	struct store *s = timer->data;
	struct stock_readers *readers = &s->api->stock;
	struct json_writer w = { 0 }; /* the shared one would keep a megabyte */
	struct journal_stock_sums sums = { 0 };
	int r = sum_step(s, &sums);
	(void)revents;

	if (r == ERR_AGAIN) {
		ev_timer_start(loop, timer);
		return;
	}
	if (r == 0)
		put_levels(s, &sums, &w);
	for (size_t i = 0; i < readers->n; i++) {
		if (r == 0)
			answer_text(s, readers->waiting[i], 200, &w);
		else
			answer_error(s, readers->waiting[i], CODE_DISK_LOW, NULL, NULL);
	}
	readers->n = 0;
	writer_finish(&w);
}

void handle_stock_levels(struct call *call)
{
	struct store *s = call->store;
	struct stock_readers *readers = &s->api->stock;
	const char *unknown = http_query_unknown(call->http, (const char *const[]){ NULL });

	if (unknown != NULL || readers->n == STOCK_MAX_WAITING) {
		answer_error(s, call->http,
			     unknown != NULL ? CODE_UNKNOWN_FIELD : CODE_RATE_LIMITED, unknown,
			     NULL);
		return;
	}
	readers->waiting[readers->n++] = call->http;
	if (readers->n > 1)
		return;
	ev_timer_init(&readers->timer, on_timer, 0., 0.);
	readers->timer.data = s;
	ev_timer_start(s->loop, &readers->timer);
}

/* ---- a record ---- */

struct stock_request {
	Trib__V1__Stock body;
	Trib__V1__StockLine lines[STOCK_MAX_LINES], *list[STOCK_MAX_LINES];
};

/* The body borrows the request's texts. */
static char *borrow(const char *text)
{
	return (char *)(uintptr_t)text;
}

/* Without "order_no", the Idempotency-Key is the number. A replacement host knows the numbers of earlier
 * hosts, but not their keys. */
static void read_number(struct command_reader *r)
{
	struct agent_command *c = &r->command;

	command_order_no(r, BODY_OPTIONAL);
	if (c->order_no != NULL)
		return;
	if (c->key == NULL) {
		body_refuse(&r->body.top, "Idempotency-Key", CODE_MISSING_FIELD,
			    "请提供该请求头或 order_no，以免重试时重复记录",
			    "send this header or order_no, so that a retry records nothing twice");
		return;
	}
	for (size_t i = 0; i < ORDER_NO_MAX && c->key[i] != '\0'; i++)
		r->order_name[i] = c->key[i] == ' ' ? '_' : c->key[i];
	c->order_no = r->order_name;
}

static void read_price(struct body_scope *item, Trib__V1__StockLine *l)
{
	static const struct body_text name = { 1, STOCK_NAME_MAX, BODY_ANY };

	l->name = borrow(body_text(item, "name", BODY_OPTIONAL, &name));
	l->price = body_int(item, "price", l->name != NULL ? BODY_REQUIRED : BODY_OPTIONAL, 1,
			    STOCK_PRICE_MAX, 0);
	l->has_price = l->price > 0;
}

static void read_line(struct body_scope *item, Trib__V1__Stock *b, Trib__V1__StockLine *l)
{
	static const struct body_text sku = { 1, STOCK_SKU_MAX, BODY_ANY };
	enum stock_cause cause = (enum stock_cause)b->action;

	trib__v1__stock_line__init(l);
	l->sku = borrow(body_text(item, "sku", BODY_REQUIRED, &sku));
	l->has_qty_milli = stock_has_qty(cause);
	if (l->has_qty_milli)
		l->qty_milli = body_int(item, "qty", BODY_REQUIRED, cause == STOCK_COUNT ? 0 : 1,
					STOCK_QTY_MAX, 0);
	if (cause == STOCK_PRICE)
		read_price(item, l);
	if (l->sku == NULL)
		return;
	for (size_t i = 0; i < b->n_lines; i++) {
		if (strcmp(b->lines[i]->sku, l->sku) == 0)
			body_refuse(item, "sku", CODE_BAD_VALUE, "前面已有此商品，请合并为一行",
				    "an earlier line has this article: send one line with the sum");
	}
	b->lines[b->n_lines++] = l;
}

static void read_lines(struct command_reader *r, struct stock_request *x)
{
	struct body_scope lines, item;
	struct fingerprint_array prints;
	struct fingerprint print;
	size_t n = body_array(&r->body.top, "lines", BODY_REQUIRED, 1, STOCK_MAX_LINES, &lines);

	x->body.lines = x->list;
	fingerprint_array_init(&prints);
	for (size_t i = 0; i < n && body_item(&lines, i, &item); i++) {
		read_line(&item, &x->body, &x->lines[i]);
		fingerprint_init(&print, AGENT_VERB_STOCK);
		fingerprint_text(&print, NULL, "sku", x->lines[i].sku, NULL);
		fingerprint_int(&print, NULL, "qty", x->lines[i].qty_milli, 0);
		fingerprint_int(&print, NULL, "price", x->lines[i].price, 0);
		fingerprint_text(&print, NULL, "name", x->lines[i].name, NULL);
		fingerprint_array_add(&prints, &print);
		body_end(&item);
	}
	fingerprint_array_final(&prints, &r->print, "lines");
}

void handle_stock(struct call *call)
{
	static const struct body_text reason = { 1, REASON_MAX, BODY_ANY };
	struct command_reader *r = command_begin(call, AGENT_VERB_STOCK, answer_of_stock);
	const char *actions[STOCK_PRICE + 1] = { NULL };
	struct stock_request *x = xmalloc(sizeof(*x));
	int action;

	r->stock = x;
	r->command.stock = &x->body;
	trib__v1__stock__init(&x->body);
	read_number(r);
	for (int i = STOCK_DELIVERY; i <= STOCK_PRICE; i++)
		actions[i - 1] = stock_cause_name((enum stock_cause)i);
	action = 1 + body_word(&r->body.top, "action", BODY_REQUIRED, actions);
	x->body.action = (Trib__V1__StockAction)action;
	fingerprint_int(&r->print, NULL, "action", action, 0);
	read_lines(r, x);
	x->body.reason = borrow(
		command_text(r, &r->body.top, "reason",
			     action == STOCK_WRITE_OFF ? BODY_REQUIRED : BODY_OPTIONAL, &reason));
	command_finish(r);
}
