/* Judges the commands that concern an online order, and moves that order with their entries (online_order.h); called
 * by agent_decide.c. */
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/pricing/share.h"
#include "common/core/till/catalog.h"
#include "store-agent/core/agent_internal.h"

#define MINUTE_MS INT64_C(60000)
#define UNPAID_MAX 100

int64_t agent_pickup_ms(const struct agent *a, const struct order_command *c, int32_t extra_min,
			int64_t now_ms)
{
	if (c->pickup_ms != 0)
		return c->pickup_ms;
	return (now_ms / MINUTE_MS + a->ordering.prepare_min + extra_min) * MINUTE_MS;
}

static bool is_purchase(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_SALE || c->verb == AGENT_VERB_REDEMPTION;
}

static bool is_for_today(const struct agent_case *x)
{
	return x->l->orders.pickup_day ==
	       agent_begun_day(x->a, x->t->wall_ms, x->c->utc_offset_min);
}

static size_t count_articles(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_SALE ? c->sale.n_lines : 1;
}

/* The article of the command's line i; or NULL. A gift has one line. */
static const struct article *article_at(const struct agent_case *x, size_t i)
{
	const struct agent_command *c = x->c;

	return catalog_find(x->t->catalog, x->t->store,
			    c->verb == AGENT_VERB_SALE ? c->sale.lines[i].sku : c->redemption.item);
}

/* How long before its pick-up the order must be placed and started. */
static int64_t lead_ms(const struct agent_case *x)
{
	int64_t minutes = x->a->ordering.prepare_min;

	for (size_t i = 0; i < count_articles(x->c); i++) {
		if (article_at(x, i) != NULL)
			minutes = most(minutes, INT64_C(60) * article_at(x, i)->lead_hours);
	}
	return minutes * MINUTE_MS;
}

/* ---- the store's terms; each function returns the word for its refusal, or NULL ---- */

static const char *judge_store(const struct agent_case *x)
{
	const struct order_facts *f = &x->l->orders;

	if (!x->a->ordering.is_on)
		return "off";
	if (f->is_paused && is_for_today(x))
		return "paused";
	if (x->c->order->pickup_ms == 0 && !f->can_ring)
		return "unattended";
	return x->c->is_quote && f->n_unpaid >= UNPAID_MAX ? "busy" : NULL;
}

/* The lead time counts from the customer's confirmation, because paying may take minutes. */
static const char *judge_time(const struct agent_case *x)
{
	const struct ordering_settings *settings = &x->a->ordering;
	const struct order_command *c = x->c->order;
	const struct order_facts *f = &x->l->orders;
	int64_t ahead_ms = f->pickup_ms - c->confirmed_ms / MINUTE_MS * MINUTE_MS;

	if (ahead_ms < lead_ms(x) || f->pickup_ms < x->t->wall_ms)
		return "too_soon";
	if (ahead_ms > (ONLINE_ORDER_MAX_DAYS + 1) * 24 * 60 * MINUTE_MS)
		return "too_far";
	if (x->c->account == NULL && !is_for_today(x))
		return "members_only";
	if (!pickup_is_within_hours(settings->hours,
				    f->pickup_ms / MINUTE_MS + f->pickup_offset_min,
				    settings->prepare_min))
		return "outside_hours";
	return f->n_in_quarter >= settings->orders_per_quarter ? "full" : NULL;
}

static const char *judge_articles(const struct agent_case *x)
{
	const struct sale_command *sale = x->c->verb == AGENT_VERB_SALE ? &x->c->sale : NULL;
	int64_t pieces = 0;

	for (size_t i = 0; i < count_articles(x->c); i++) {
		const struct article *article = article_at(x, i);
		bool is_option = article != NULL && article->option_for != NULL &&
				 !x->c->order->is_gift;

		x->facts->article.sku = sale != NULL ? sale->lines[i].sku : x->c->redemption.item;
		if (article == NULL || !article->is_on_sale || !(is_option || article->is_online))
			return "sold_out";
		if (x->c->order->is_gift || is_option)
			continue;
		if (!catalog_has_all_choices(x->t, &sale->lines[i], sale->n_lines - i))
			return "options";
		pieces += sale->lines[i].qty_milli / SOLD_PIECE;
	}
	x->facts->article.sku = x->l->orders.short_sku;
	if (x->l->orders.short_sku != NULL && is_for_today(x))
		return "sold_out";
	return pieces > ONLINE_ORDER_MAX_PIECES ? "too_large" : NULL;
}

static const char *judge_amount(const struct agent_case *x, int64_t shelf)
{
	int64_t limit = x->a->ordering.daily_limit;

	if (shelf > (x->c->account != NULL ? ONLINE_ORDER_MAX_MINOR : ONLINE_ORDER_GUEST_MAX_MINOR))
		return "too_large";
	return shelf > limit - x->l->orders.shelf_today ? "store_limit" : NULL;
}

static enum code refuse(const struct agent_case *x, const char *word)
{
	x->facts->order_refusal = word;
	return word != NULL ? CODE_NO_RULE : CODE_OK;
}

/* ---- commands ---- */

void agent_order_context(const struct agent_case *x, struct till_context *t)
{
	if (x->c->order != NULL && is_purchase(x->c) && !is_for_today(x))
		t->prices = NULL; /* a day price is for today's goods */
}

int64_t agent_order_gift_value(const struct agent_case *x)
{
	const struct article *gift = article_at(x, 0);

	return gift != NULL ? most(article_on(gift, x->t->today).price, 0) : 0;
}

static enum code judge_purchase(const struct agent_case *x)
{
	const struct order_command *c = x->c->order;
	const char *word = NULL;
	enum code code = x->c->is_quote ?
				 CODE_OK :
				 online_order_judge_sale(&x->l->order, c->is_served, x->t->wall_ms);

	if (code != CODE_OK)
		return code;
	if (!c->is_served)
		word = judge_store(x);
	if (word == NULL)
		word = judge_articles(x);
	if (word == NULL && !c->is_served)
		word = judge_time(x);
	return refuse(x, word);
}

static enum code judge_cancel(const struct agent_case *x)
{
	enum code code = online_order_judge_cancel(&x->l->order, x->c->order->cancelled_by);

	if (code == CODE_APPROVAL_REQUIRED)
		agent_refuse(x->out, x->c, code)->right = STAFF_REFUND;
	return code;
}

enum code agent_order_admit(const struct agent_case *x)
{
	const struct agent_command *c = x->c;
	const struct online_order *o = &x->l->order;

	if (c->order != NULL)
		return is_purchase(c) ? judge_purchase(x) : judge_cancel(x);
	if (o->number[0] == '\0' && !(is_purchase(c) && online_order_is_number(c->order_no)))
		return CODE_OK;
	/* A cashier could otherwise spend a customer's payment on other goods, or hide a sale from the day's check. */
	if (is_purchase(c) || (c->verb == AGENT_VERB_CANCEL && o->sale_seq == 0)) {
		x->facts->param = "order_no";
		x->facts->detail = DETAIL("这是线上订单的单号", "is the number of an online order");
		return CODE_ORDER_CONFLICT;
	}
	if (c->verb == AGENT_VERB_CANCEL && c->cancel == AGENT_VERB_REFUND &&
	    !online_order_is_handed_over(o)) {
		x->facts->param = "order_no";
		x->facts->detail = DETAIL(
			"线上订单取走之前的退款不能撤销，请另开一单",
			"an online order was refunded before its pick-up: make a new sale instead");
		return CODE_ORDER_CONFLICT;
	}
	return CODE_OK;
}

enum code agent_order_judge_price(const struct agent_case *x, const Trib__V1__Sale *priced,
				  enum code code)
{
	int64_t shelf;

	if (x->c->order == NULL || (x->c->verb == AGENT_VERB_SALE && priced == NULL))
		return code;
	shelf = priced != NULL ? priced->list_amount : agent_order_gift_value(x);
	if (refuse(x, judge_amount(x, shelf)) == CODE_OK)
		return code;
	x->facts->need = (struct till_need){ 0 };
	return CODE_NO_RULE;
}

/* ---- entries ---- */

enum code agent_order_add_pickup(const struct agent_case *x)
{
	Trib__V1__Pickup *p;

	if (x->c->order == NULL || !is_purchase(x->c))
		return CODE_OK;
	p = x->e->pickup = arena_alloc(&x->a->arena, sizeof(*p));
	if (p == NULL)
		return CODE_INTERNAL;
	trib__v1__pickup__init(p);
	p->at_ms = x->l->orders.pickup_ms;
	p->day = x->l->orders.pickup_day;
	p->no = x->l->orders.last_no + 1;
	p->has_is_later = p->is_later = x->c->order->pickup_ms != 0;
	p->due_ms = p->is_later ? most(p->at_ms - lead_ms(x), x->t->wall_ms) : x->t->wall_ms;
	return CODE_OK;
}

void agent_order_read_sale(const Trib__V1__Entry *e, struct online_order *o)
{
	o->is_gift = e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED;
	o->is_later = e->pickup->is_later;
	o->pickup_ms = e->pickup->at_ms;
	o->pickup_day = e->pickup->day;
	o->pickup_no = e->pickup->no;
	o->due_ms = e->pickup->due_ms;
	o->sale_day = e->business_day;
	o->points_used = o->is_gift ? e->points_redeemed->points : e->sale->points_used;
	if (o->is_gift)
		return;
	o->shelf = e->sale->list_amount;
	o->payable = e->sale->payable;
	o->points_earned = e->sale->points_earned;
}

static bool is_all_refunded(const struct agent_case *x, const struct agent_append *append)
{
	if (x->c->verb == AGENT_VERB_CANCEL)
		return x->c->cancel != AGENT_VERB_REFUND;
	return sold_is_all_back(&(struct receipt){ .entry = x->l->receipt,
						   .refunded = append->receipt_refunded,
						   .returned = append->receipt.returned });
}

void agent_order_on_entry(const struct agent_case *x, struct agent_append *append)
{
	struct online_order *o = &x->l->order;
	const Trib__V1__Entry *e = x->e;

	if (o->number[0] == '\0')
		return;
	append->order = o;
	if (e->pickup == NULL) {
		online_order_on_refund(o, e->seq, append->receipt_refunded,
				       is_all_refunded(x, append),
				       x->c->order != NULL ? x->c->order->reason : "refunded",
				       e->wall_ms);
		return;
	}
	online_order_on_sale(o, e->incarnation, e->seq, e->wall_ms);
	agent_order_read_sale(e, o);
	if (o->is_gift)
		o->shelf = agent_order_gift_value(x);
}
