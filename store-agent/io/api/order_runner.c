#include "store-agent/io/api/order_runner.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/pricing/share.h"
#include "common/core/till/catalog.h"
#include "common/io/fault.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/journal/journal_ordering.h"
#include "store-agent/io/journal/journal_payments.h"
#include "store-agent/io/uplink/backfill.h"

#define SOON_S 1.
#define SELDOM_S 15.
#define RING_MS 90000
#define FORGET_MS (3600 * 1000)
#define STOCK_STEP_ENTRIES 1000
#define WORK_PER_STEP 16
#define DISCOUNTS_REPORTED 8 /* a question has 4,096 bytes */
#define INHERITED_MAX_AGE_MS (INT64_C(3) * 24 * 3600 * 1000) /* since its pick-up time */

static struct order_runner *runner_of(const struct store *s)
{
	return &s->api->orders;
}

static int32_t day_at(const struct store *s, int64_t wall_ms)
{
	return agent_business_day(wall_ms, time_zone_offset_min(wall_ms), s->agent->cutoff_min);
}

/* ---- what the core needs to know ---- */

struct board_settings board_settings_read(struct store *s)
{
	bool is_of_today = journal_get_int(s->journal, "board_day", 0) ==
			   day_at(s, store_time_ms(s));

	return (struct board_settings){
		.is_paused = is_of_today && journal_get_int(s->journal, "board_paused", 0) != 0,
		.extra_min = is_of_today ?
				     (int32_t)journal_get_int(s->journal, "board_extra_min", 0) :
				     0,
		.starts_automatically = journal_get_int(s->journal, "board_starts", 0) != 0,
	};
}

int board_settings_write(struct store *s, const struct board_settings *b)
{
	order_runner_wake(s);
	if (journal_put_int(s->journal, "board_day", day_at(s, store_time_ms(s))) < 0 ||
	    journal_put_int(s->journal, "board_paused", b->is_paused) < 0 ||
	    journal_put_int(s->journal, "board_extra_min", b->extra_min) < 0)
		return ERR_FULL;
	return journal_put_int(s->journal, "board_starts", b->starts_automatically);
}

bool order_runner_can_ring(const struct store *s)
{
	return runner_of(s)->rang_ms != 0 && clock_monotonic_ms() - runner_of(s)->rang_ms < RING_MS;
}

struct order_context order_runner_context(struct store *s)
{
	int64_t now_ms = store_time_ms(s);

	return (struct order_context){
		.now_ms = now_ms,
		.day = day_at(s, now_ms),
		.booked_seq = s->agent->booked_seq,
		.is_replaced = s->agent->is_fenced || s->agent->is_rolled_back,
		.starts_automatically = board_settings_read(s).starts_automatically,
	};
}

static void note_payment(void *ctx, const struct store_payment *p)
{
	enum order_payment *state = ctx;

	if (p->lane == ONLINE_ORDER_LANE)
		*state = p->state == PAYMENT_PENDING ? ORDER_PAYMENT_PENDING :
			 p->state == PAYMENT_PAID    ? ORDER_PAYMENT_PAID :
						       ORDER_PAYMENT_FAILED;
}

enum order_payment order_runner_payment(struct store *s, const char *number)
{
	enum order_payment state = ORDER_PAYMENT_NONE;

	journal_each_payment(s->journal, number, note_payment, &state);
	return state;
}

/* ERR_AGAIN: the levels lack further entries. */
static int sum_stock(struct store *s)
{
	const struct catalog *catalog = agent_catalog_at(s->agent, store_time_ms(s));
	const char *history = backfill_state(s);
	int r;

	runner_of(s)->stock = (struct journal_stock_sums){ .has_own = false };
	if (catalog == NULL || !catalog->has_stocked)
		return 0;
	r = journal_sum_stock(s->journal, history == NULL || strcmp(history, "complete") == 0,
			      STOCK_STEP_ENTRIES, &runner_of(s)->stock);
	s->is_turn_broken |= r == ERR_FULL;
	return r;
}

void order_runner_sum_stock(struct store *s)
{
	(void)sum_stock(s);
}

/* An article that was never counted has no known level. */
static bool is_short(struct store *s, const char *sku, int64_t wanted_milli)
{
	const struct article *article =
		catalog_find(agent_catalog_at(s->agent, store_time_ms(s)), s->agent->id.store, sku);
	struct journal_level level;

	if (article == NULL || !article->is_stocked)
		return false;
	level = journal_stock_level(s->journal, &runner_of(s)->stock, sku);
	return level.is_known && level.is_counted && !level.needs_count &&
	       level.qty_milli < wanted_milli;
}

static const char *find_short_sku(struct store *s, const struct agent_command *c)
{
	if (c->verb == AGENT_VERB_REDEMPTION)
		return is_short(s, c->redemption.item, SOLD_PIECE) ? c->redemption.item : NULL;
	for (size_t i = 0; i < c->sale.n_lines; i++) {
		const struct sale_line *lines = c->sale.lines;
		int64_t wanted_milli = 0;

		for (size_t k = 0; k <= i; k++)
			wanted_milli +=
				strcmp(lines[k].sku, lines[i].sku) == 0 ? lines[k].qty_milli : 0;
		if (is_short(s, lines[i].sku, wanted_milli))
			return lines[i].sku;
	}
	return NULL;
}

void order_runner_load(struct store *s, const struct agent_command *c, struct order_facts *ret)
{
	int64_t now_ms = agent_time_ms(s->agent, c->wall_ms, s->agent->now_ms);
	struct board_settings board = board_settings_read(s);

	ret->is_paused = board.is_paused;
	ret->can_ring = order_runner_can_ring(s);
	ret->pickup_ms = agent_pickup_ms(s->agent, c->order, board.extra_min, now_ms);
	ret->pickup_offset_min = time_zone_offset_min(ret->pickup_ms);
	ret->pickup_day = day_at(s, ret->pickup_ms);
	ret->short_sku = find_short_sku(s, c);
	journal_count_online_orders(s->journal,
				    agent_entry_day(s->agent, now_ms, c->utc_offset_min), ret);
}

/* ---- writing ---- */

void order_runner_wake(struct store *s)
{
	runner_of(s)->has_work = true;
	runner_of(s)->revision++;
}

static void copy_if_unused(void *ctx, const struct store_payment *p)
{
	if (payment_is_unused(p) && p->lane == ONLINE_ORDER_LANE)
		*(struct store_payment *)ctx = *p;
}

int order_runner_save(struct store *s, const struct online_order *o, const json_t *data)
{
	const struct agent_command by = { .lane = ONLINE_ORDER_LANE };
	struct store_payment p = { .amount = 0 };

	order_runner_wake(s);
	if (o->state == ORDER_CLOSED)
		journal_each_payment(s->journal, o->number, copy_if_unused, &p);
	if (p.amount > 0 && (payment_void(s->agent, &by, &p, "order_cancelled") != CODE_OK ||
			     payment_sender_save(s, &p) < 0))
		return ERR_FULL;
	return journal_put_online_order(s->journal, o, data);
}

static void save(struct store *s, const struct online_order *o, const json_t *data)
{
	s->is_turn_broken |= order_runner_save(s, o, data) < 0;
}

int order_runner_append(struct store *s, const struct agent_append *x)
{
	const Trib__V1__Returned *returned = x->receipt.returned;
	json_t *data = journal_online_order_data(s->journal, x->order->number), *line;
	size_t i;
	int r;

	if (x->entry->pickup != NULL)
		(void)json_object_set_new(data, "lines", order_reader_lines(x->entry));
	json_array_foreach(json_object_get(data, "lines"), i, line)
	{
		if (returned != NULL && i < returned->n_qty_milli)
			(void)json_object_set_new(
				line, "refunded",
				json_integer(returned->qty_milli[i] / SOLD_PIECE));
	}
	r = order_runner_save(s, x->order, data);
	json_decref(data);
	FAULT_POINT("store.online_order_with_entry");
	return r;
}

/* ---- commands ---- */

static bool has_command(const struct order_runner *runner, const char *number)
{
	for (size_t i = 0; i < runner->n_commands; i++) {
		if (strcmp(runner->commands[i]->order_name, number) == 0)
			return true;
	}
	return false;
}

/* Takes r. There must be room for it. */
static void judge(struct store *s, struct command_reader *r)
{
	runner_of(s)->commands[runner_of(s)->n_commands++] = r;
	if (rule_cache_is_ahead(&s->rules, store_time_ms(s)))
		store_load_rules(s);
	requests_judge_held(s, &r->command);
}

void order_runner_forget(struct store *s, const struct command_reader *r)
{
	struct order_runner *runner = runner_of(s);

	for (size_t i = 0; i < runner->n_commands; i++) {
		if (runner->commands[i] == r)
			runner->commands[i] = runner->commands[--runner->n_commands];
	}
}

static void close_order(struct store *s, const char *number, const char *reason)
{
	struct online_order o;

	(void)journal_read_online_order(s->journal, number, &o);
	(void)online_order_create(&o, number, store_time_ms(s));
	if (online_order_close(&o, reason, store_time_ms(s)))
		save(s, &o, NULL);
}

static void refuse_cancel(struct store *s, const char *number)
{
	struct online_order o;

	if (journal_read_online_order(s->journal, number, &o) &&
	    online_order_refuse_cancel(&o, "points_spent"))
		save(s, &o, NULL);
}

static void sell(struct store *s, const struct online_order *o)
{
	struct command_reader *r = order_reader_create(s, AGENT_VERB_SALE);
	json_t *cart = journal_online_order_data(s->journal, o->number);
	bool is_read = order_reader_sell(r, o->number, cart, o->confirmed_ms);

	json_decref(cart);
	if (is_read) {
		judge(s, r);
		return;
	}
	command_destroy(r);
	close_order(s, o->number, "malformed");
}

static const char *reason_of(struct store *s, const struct agent_answer *x)
{
	if (x->facts.order_refusal != NULL) {
		runner_of(s)->exchange.is_at_limit |=
			strcmp(x->facts.order_refusal, "store_limit") == 0;
		return x->facts.order_refusal;
	}
	if (x->facts.article.why == ARTICLE_NOT_REFUSED)
		return x->code != CODE_OK ? code_name(x->code) : "conflict";
	if (x->facts.article.why == ARTICLE_OTHER_POINTS)
		return code_name(CODE_PAYABLE_CHANGED);
	return x->code == CODE_NO_RULE ? "sold_out" : "options";
}

/* OD2 The order and its payment are written together. */
static void create(struct store *s, const struct command_reader *r, const struct tender *wallet)
{
	struct store_payment p = { .verb = AGENT_VERB_SALE,
				   .lane = ONLINE_ORDER_LANE,
				   .at_ms = store_time_ms(s) };
	struct online_order o;

	(void)journal_read_online_order(s->journal, r->order_name, &o);
	if (!online_order_create(&o, r->order_name, r->order.confirmed_ms))
		return;
	o.is_gift = r->order.is_gift;
	o.is_later = r->order.pickup_ms != 0;
	o.pickup_ms = r->order.pickup_ms;
	o.payable = o.is_gift ? 0 : r->command.sale.expected_payable;
	save(s, &o, r->body.root);
	if (wallet == NULL)
		return;
	store_payment_make_ref(s->agent->id.account_key, s->agent->id.node, "sale", o.number, "",
			       p.ref);
	snprintf(p.order_no, sizeof(p.order_no), "%s", o.number);
	snprintf(p.tender, sizeof(p.tender), "%s", wallet->type);
	p.amount = wallet->amount;
	s->is_turn_broken |= payment_sender_open(s, &p) < 0;
	FAULT_POINT("store.online_order_created");
}

static const struct tender *wallet_of(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_SALE && c->sale.n_tenders > 0 ?
		       &c->sale.tenders[c->sale.n_tenders - 1] :
		       NULL;
}

static json_t *describe_quote(const Trib__V1__Sale *b)
{
	json_t *discounts = json_array();

	for (size_t i = 0; i < b->n_discounts && i < DISCOUNTS_REPORTED; i++)
		(void)json_array_append_new(
			discounts, json_pack("{s:s, s:I}", "rule", b->discounts[i]->rule, "amount",
					     (json_int_t)b->discounts[i]->amount));
	return json_pack("{s:I, s:o, s:I, s:I, s:I, s:I}", "list_amount",
			 (json_int_t)b->list_amount, "discounts", discounts, "payable",
			 (json_int_t)b->payable, "points_used", (json_int_t)b->points_used,
			 "paid_by_points", (json_int_t)b->paid_by_points, "points_earned",
			 (json_int_t)b->points_earned);
}

static void report_quote(struct store *s, const struct agent_answer *x, json_int_t id)
{
	json_t *result = x->quote != NULL ? describe_quote(x->quote) : json_object();
	const char *why = x->code != CODE_OK ? reason_of(s, x) : NULL;
	bool names_article = why != NULL &&
			     (strcmp(why, "sold_out") == 0 || strcmp(why, "options") == 0);

	(void)json_object_update_new(
		result, json_pack("{s:I, s:I, s:s*, s:s*}", "quote", id, "pickup_ms",
				  (json_int_t)s->api->requests.loaded->core.orders.pickup_ms, "why",
				  why, "sku", names_article ? x->facts.article.sku : NULL));
	order_exchange_add_quote(s, result);
}

/* OD7 The order has the lines of its entry, and no more than the note and the digits from trib-crm. */
static void inherit(struct store *s, const struct command_reader *r)
{
	json_t *request = r->body.root, *data;
	struct agent_record sale;
	const Trib__V1__Entry *e;
	struct online_order o;

	if (journal_read_online_order(s->journal, r->order_name, &o) ||
	    (!journal_find_order(s->journal, AGENT_VERB_SALE, r->order_name, &sale) &&
	     !journal_find_order(s->journal, AGENT_VERB_REDEMPTION, r->order_name, &sale)) ||
	    history_incarnation(sale.seq) == 0 || sale.cancel_seq != 0)
		return;
	e = journal_history_entry(s->journal, sale.seq);
	if (e == NULL || e->pickup == NULL ||
	    e->pickup->at_ms < store_time_ms(s) - INHERITED_MAX_AGE_MS)
		return;
	online_order_inherit(&o, r->order_name, e->incarnation, e->seq, e->wall_ms);
	agent_order_read_sale(e, &o);
	/* trib-crm does not know yet what this host has just refunded. */
	o.refunded = most(json_integer_value(json_object_get(request, "refunded")),
			  journal_refunded_of_earlier(s->journal, e->incarnation, e->seq));
	if (o.refunded > 0 && o.refunded >= o.payable)
		return;
	data = json_pack("{s:o, s:s*, s:s*}", "lines", order_reader_lines(e), "note",
			 json_string_value(json_object_get(request, "note")), "digits",
			 json_string_value(json_object_get(request, "digits")));
	if (e->has_account) {
		char account[ACCOUNT_TEXT_BYTES];

		account_format(e->account.data, account);
		(void)json_object_set_new(data, "account", json_string(account));
	}
	save(s, &o, data);
	json_decref(data);
}

/* What keeps a sale back only for now is tried again, until the order is late. */
void order_runner_on_answer(struct store *s, const struct agent_answer *x)
{
	const struct command_reader *r = command_reader_of(x->command);
	const struct agent_command *c = x->command;

	if (c->verb == AGENT_VERB_LOOK_UP)
		inherit(s, r);
	else if (c->verb == AGENT_VERB_CANCEL && x->code == CODE_POINTS_SHORT)
		refuse_cancel(s, r->order_name);
	else if (c->verb == AGENT_VERB_CANCEL && x->code != CODE_ORDER_CONFLICT)
		log_event(LOG_LEVEL_WARNING, "online_order_not_cancelled", "why=%s",
			  code_name(x->code));
	else if (c->verb == AGENT_VERB_CANCEL)
		return;
	else if (c->is_quote && r->order_name[0] == '\0')
		report_quote(s, x, r->quote_id);
	else if (c->is_quote && x->code == CODE_OK)
		create(s, r, wallet_of(c));
	else if (c->is_quote || (code_status(x->code) != 503 && x->code != CODE_ORDER_IN_PROGRESS))
		close_order(s, r->order_name, reason_of(s, x));
}

/* ---- trib-crm's requests ---- */

static void quote(struct store *s, json_t *request)
{
	struct command_reader *r = order_reader_create(s, AGENT_VERB_SALE);

	r->quote_id = json_integer_value(json_object_get(request, "quote"));
	if (order_reader_sell(r, NULL, json_object_get(request, "cart"), store_time_ms(s))) {
		judge(s, r);
		return;
	}
	order_exchange_add_quote(s,
				 json_pack("{s:I, s:s}", "quote", r->quote_id, "why", "malformed"));
	command_destroy(r);
}

/* An order that a wallet pays is priced first, so that nobody pays in vain. The others are sold at once. */
static void place(struct store *s, const char *number, json_t *request)
{
	struct command_reader *r = order_reader_create(s, AGENT_VERB_SALE);
	json_int_t age_ms = json_integer_value(json_object_get(request, "age_ms"));
	int64_t confirmed_ms = store_time_ms(s) - (age_ms > 0 && age_ms < INT32_MAX ? age_ms : 0);
	const struct tender *wallet;

	if (!order_reader_sell(r, number, json_object_get(request, "cart"), confirmed_ms)) {
		close_order(s, number, "malformed");
	} else if ((wallet = wallet_of(&r->command)) == NULL) {
		create(s, r, NULL);
	} else if (!store_has_wallet(s, wallet->type)) {
		close_order(s, number, code_name(CODE_NO_MERCHANT));
	} else {
		r->command.is_quote = true;
		r->command.order_no = NULL;
		judge(s, r);
		return;
	}
	command_destroy(r);
}

static void cancel(struct store *s, const struct online_order *o, const char *asked)
{
	static const char *const reasons[] = { "not_started", "no_result", "replaced", "customer" };
	struct command_reader *r;
	size_t i = 0;

	while (i + 1 < sizeof(reasons) / sizeof(reasons[0]) && strcmp(asked, reasons[i]) != 0)
		i++;
	if (o->state == ORDER_UNPAID) {
		close_order(s, o->number, reasons[i]);
	} else if (online_order_judge_cancel(o, ORDER_BY_CUSTOMER) == CODE_OK &&
		   !has_command(runner_of(s), o->number)) {
		r = order_reader_create(s, AGENT_VERB_CANCEL);
		order_reader_cancel(r, o, ORDER_BY_CUSTOMER, reasons[i]);
		judge(s, r);
	}
}

/* The look-up fetches the order's entry from HQ, unless the history has it. */
static void take_over(struct store *s, const char *number, json_t *request)
{
	struct command_reader *r = order_reader_create(s, AGENT_VERB_LOOK_UP);

	body_init_value(&r->body, request);
	snprintf(r->order_name, sizeof(r->order_name), "%s", number);
	r->command.order_no = r->order_name;
	judge(s, r);
}

/* A request about a known order shows that trib-crm may lack its state, so that is reported again. */
static void take(struct store *s, json_t *request)
{
	const char *number = json_text(request, "number"), *kind = json_text(request, "do");
	struct online_order o;

	if (strcmp(kind, "quote") == 0)
		quote(s, request);
	if (!online_order_is_number(number))
		return;
	if (journal_read_online_order(s->journal, number, &o)) {
		o.reported = 0;
		s->is_turn_broken |= journal_put_online_order(s->journal, &o, NULL) < 0;
		runner_of(s)->has_work = true;
		if (strcmp(kind, "cancel") == 0)
			cancel(s, &o, json_text(request, "reason"));
		else if (o.state == ORDER_UNPAID)
			payment_sender_hurry(s, number);
	} else if (strcmp(kind, "cancel") == 0) {
		(void)online_order_create(&o, number, store_time_ms(s));
		cancel(s, &o, json_text(request, "reason"));
	} else if (has_command(runner_of(s), number)) {
		return;
	} else if (strcmp(kind, "place") == 0) {
		place(s, number, request);
	} else if (strcmp(kind, "take_over") == 0) {
		take_over(s, number, request);
	}
}

/* ---- the host's own work ---- */

struct pass {
	struct store *store;
	struct order_context at;
	bool has_open, has_unpaid;
	size_t n;
	char numbers[WORK_PER_STEP][ONLINE_ORDER_NO_BYTES]; /* of the orders that need work */
};

static enum order_work work_of(struct pass *p, struct online_order *o)
{
	return online_order_work(o,
				 o->state == ORDER_UNPAID ?
					 order_runner_payment(p->store, o->number) :
					 ORDER_PAYMENT_NONE,
				 &p->at);
}

static void note_work(void *ctx, struct online_order *o)
{
	struct pass *p = ctx;

	p->has_open = true;
	p->has_unpaid |= o->state == ORDER_UNPAID;
	if (p->n < WORK_PER_STEP && !has_command(runner_of(p->store), o->number) &&
	    work_of(p, o) != ORDER_WORK_NONE)
		strcpy(p->numbers[p->n++], o->number);
}

static bool has_room(const struct store *s)
{
	return runner_of(s)->n_commands < ORDER_COMMANDS_MAX && !s->is_turn_broken;
}

/* Returns the seconds until the next pass; 0: none is needed. */
static double work(struct store *s)
{
	struct pass p = { .store = s, .at = order_runner_context(s) };
	bool has_slips = false;
	struct online_order o;

	journal_each_online_order(s->journal, ORDERS_OPEN, note_work, &p);
	for (size_t i = 0; i < p.n && has_room(s); i++) {
		enum order_work what = journal_read_online_order(s->journal, p.numbers[i], &o) ?
					       work_of(&p, &o) :
					       ORDER_WORK_NONE;

		if (what == ORDER_WORK_SELL)
			sell(s, &o);
		else if (what == ORDER_WORK_SAVE)
			save(s, &o, NULL);
		if (what == ORDER_WORK_SAVE && o.state == ORDER_PREPARING) {
			s->is_turn_broken |= order_slip_put(s, &o) < 0;
			has_slips = true;
		}
	}
	if (has_slips) {
		turn_end(s); /* OD5 */
		printers_send_slips(s);
	}
	if (p.has_unpaid || p.n > 0)
		return SOON_S;
	return p.has_open || s->agent->ordering.is_on ? SELDOM_S : 0.;
}

static void forget_old(struct store *s)
{
	struct order_runner *runner = runner_of(s);

	if (runner->forgot_ms != 0 && clock_monotonic_ms() - runner->forgot_ms < FORGET_MS)
		return;
	runner->forgot_ms = clock_monotonic_ms();
	s->is_turn_broken |= journal_forget_online_orders(s->journal, store_time_ms(s)) < 0;
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	runner_of(w->data)->has_work = true;
}

bool order_runner_step(struct store *s)
{
	struct order_runner *runner = runner_of(s);
	double pause_s;

	if (runner->awaits_booking && runner->booked_seq != s->agent->booked_seq)
		order_runner_wake(s);
	if (!runner->has_work)
		return false;
	if (json_array_size(runner->requests) > 0 && sum_stock(s) == ERR_AGAIN)
		return true;
	runner->has_work = false;
	runner->booked_seq = s->agent->booked_seq;
	while (json_array_size(runner->requests) > 0 && has_room(s)) {
		take(s, json_array_get(runner->requests, 0));
		(void)json_array_remove(runner->requests, 0);
	}
	pause_s = work(s);
	forget_old(s);
	turn_end(s); /* OD2 */
	if (order_exchange_step(s) || json_array_size(runner->requests) > 0)
		pause_s = SOON_S;
	ev_timer_stop(s->loop, &runner->timer);
	ev_timer_set(&runner->timer, pause_s > 0 ? pause_s : FORGET_MS / 1000., 0.);
	ev_timer_start(s->loop, &runner->timer);
	return runner->has_work && !s->agent->disk.level;
}

void order_runner_start(struct store *s)
{
	struct order_runner *runner = runner_of(s);

	ev_init(&runner->timer, on_timer);
	runner->timer.data = s;
	runner->revision = randombytes_random();
	runner->has_work = true;
	order_exchange_start(s);
}

void order_runner_finish(struct store *s)
{
	struct order_runner *runner = runner_of(s);

	ev_timer_stop(s->loop, &runner->timer);
	while (runner->n_commands > 0)
		command_destroy(runner->commands[--runner->n_commands]);
	json_decref(runner->requests);
	runner->requests = NULL;
	order_exchange_finish(&runner->exchange);
}
