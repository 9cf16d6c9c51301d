#include "hq/core/reports/report_orders.h"

#include <string.h>

#include "common/core/ledger/bearers.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/staff_credit.h"
#include "common/core/pricing/share.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"

#define POINTS_PAY "points_pay" /* the rule under which payments with points count */

/* The cashier of the order that e belongs to: a cancellation belongs to the order that it ends. */
static const char *cashier_of(const struct adding *a)
{
	const Trib__V1__Entry *order = a->x->related[a->is_cancel ? REPORT_RECEIPT : REPORT_UNDONE];

	return (order != NULL ? order : a->e)->operator_;
}

/* The cashier of the sale, if a refund counts for another store than its own (RR1); else `own`. */
static const char *cashier_in_store(const struct adding *a, const char *own)
{
	const Trib__V1__Entry *sale = adding_receipt(a->x, TRIB__V1__ENTRY__BODY_SALE);

	if (entry_refund(a->e) == NULL || a->store == a->e->node)
		return own;
	return sale != NULL ? sale->operator_ : NULL;
}

/* ---- promotions ---- */

/* Add to a rule the order of `amount`, or its cancellation, or neither if `orders` is 0. */
static void add_use(struct adding *a, const char *rule, int64_t orders, int64_t amount)
{
	/* The empty rule is that of all sales. */
	if (orders == 0 || rule[0] == '\0' || !text_is_valid(rule, REPORT_ITEM_MAX))
		return;
	adding_add(a, topic_promotion, rule, NUMBERS(orders, orders * amount));
	adding_add(a, topic_visit, rule, NUMBERS(orders));
}

static void add_sale_uses(struct adding *a, const Trib__V1__Sale *b, int64_t orders, int64_t amount)
{
	for (size_t i = 0; i < b->n_discounts; i++)
		add_use(a, b->discounts[i]->rule, orders, amount);
	if (b->points_used != 0)
		add_use(a, POINTS_PAY, orders, amount);
}

static void add_discount(struct adding *a, const char *rule, int64_t amount, int64_t by_hq)
{
	if (amount != 0)
		adding_add(a, topic_promotion, rule, NUMBERS(0, 0, by_hq, amount - by_hq));
}

static void add_budget_use(struct adding *a, const Trib__V1__Discount *d)
{
	char item[REPORT_ITEM_MAX + 1], *rule;

	if (!d->is_budgeted || !text_is_valid(d->rule, RULE_ID_MAX))
		return;
	rule = adding_digits(adding_digits(item, 4, a->e->incarnation), 20, a->e->rules_version);
	memcpy(rule, d->rule, strlen(d->rule) + 1);
	adding_add(a, topic_budget, item, NUMBERS(1, d->amount));
}

static const Trib__V1__LotTerms *lot_terms(const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			return e->effects[i]->terms;
	}
	return NULL;
}

/* Who bears `bonus` fen of what a rule gave for the top-up `of`. */
static struct borne bearers_of_rule(const struct adding *a, const Trib__V1__Entry *of,
				    const char *id, int64_t bonus)
{
	const Trib__V1__RuleSet *rules = a->x->rules;

	for (size_t i = 0; rules != NULL && i < rules->n_top_ups; i++) {
		const Trib__V1__TopUpRule *r = rules->top_ups[i];

		if (strcmp(r->id, id) == 0)
			return (struct borne){ bonus * r->hq_percent / 100,
					       bonus * r->issuer_percent / 100 };
	}
	return bearers_bear(bearers_are_sound(lot_terms(of)) ? lot_terms(of) : NULL, bonus);
}

/* Add `bonus` fen of the top-up's bonus to its rules, each by its share. */
static void add_bonuses(struct adding *a, const Trib__V1__Entry *of, int64_t orders, int64_t sign,
			int64_t bonus)
{
	const Trib__V1__TopUp *b = of->top_up;
	int64_t whole = lot_terms(of)->bonus, given = 0, shared = 0;

	for (size_t i = 0; i < b->n_gives; i++) {
		const Trib__V1__RuleGive *g = b->gives[i];
		struct borne by;
		int64_t part;

		if (g->bonus != 0 || g->points != 0)
			add_use(a, g->rule, orders, entry_order_amount(a->e));
		if (g->bonus == 0)
			continue;
		given += g->bonus;
		part = mul_div_down(bonus, given, whole) - shared;
		shared += part;
		by = bearers_of_rule(a, of, g->rule, part);
		adding_add(a, topic_promotion, g->rule,
			   NUMBERS(0, 0, sign * by.hq, sign * by.issuer,
				   sign * (part - by.hq - by.issuer)));
	}
}

/* ---- staff ---- */

enum staff_sum {
	STAFF_SALES,
	STAFF_USES,
	STAFF_MEMBERSHIPS,
	STAFF_TOP_UPS,
	STAFF_PACKAGES
};

static enum staff_sum staff_sum_of(const Trib__V1__Entry *of)
{
	if (of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		return of->top_up->package != NULL ? STAFF_PACKAGES : STAFF_TOP_UPS;
	if (of->sale->membership != NULL)
		return STAFF_MEMBERSHIPS;
	return entry_package(of) != NULL ? STAFF_USES : STAFF_SALES;
}

struct crediting {
	struct adding *a;
	const Trib__V1__Entry *of;
};

static void add_share(void *ctx, const struct staff_share *share)
{
	static const char topic_paid[] = "staff_paid";
	const struct crediting *c = ctx;
	enum staff_sum sum = staff_sum_of(c->of);
	int32_t store = c->of->node;

	if (share->amount == 0 && share->paid == 0)
		return;
	adding_row(c->a, topic_staff, store, share->staff)->numbers[sum] += share->amount;
	if (share->paid != 0)
		adding_row(c->a, topic_paid, store, share->staff)->numbers[sum] += share->paid;
}

/* Add the entry to the employees whom the sale or top-up `of` credits (RR5). */
static void add_credit(struct adding *a, const Trib__V1__Entry *of)
{
	staff_credit_visit(a->e, of, add_share, &(struct crediting){ a, of });
}

/* `line` counts from 1, and `package` is "" then. For a package or a plan, `line` is 0. */
static void add_price_change(struct adding *a, int64_t line, const char *package,
			     int64_t catalog_amount, int64_t amount)
{
	const char *approver = a->e->approved_by != NULL ? a->e->approved_by : "";
	char item[REPORT_ITEM_MAX + 1];
	char *at = adding_digits(adding_digits(item, 4, a->e->incarnation), 20, a->e->seq);

	at = adding_digits(adding_digits(at, 3, (uint64_t)line), 3, strlen(package));
	memcpy(at, package, strlen(package) + 1);
	memcpy(at + strlen(package), approver, strlen(approver) + 1);
	adding_add(a, topic_price_change, item,
		   NUMBERS(a->e->incarnation, (int64_t)a->e->seq, line, catalog_amount, amount));
}

static void add_day_price(struct adding *a, const Trib__V1__SaleLine *l)
{
	static const char topic[] = "day_price";
	const char *set_by = l->day_price->set_by != NULL ? l->day_price->set_by : "";
	char item[REPORT_ITEM_MAX + 1];
	char *at = adding_digits(adding_digits(item, 9, (uint64_t)l->day_price->price), 2,
				 strlen(l->sku));

	memcpy(at, l->sku, strlen(l->sku) + 1);
	memcpy(at + strlen(l->sku), set_by, strlen(set_by) + 1);
	adding_add(a, topic, item,
		   NUMBERS(0, l->catalog_amount, l->amount, 0,
			   least(l->qty_milli, PRICING_QTY_MAX)));
}

/* ---- sales ---- */

/* Of a queued order, only the discount on its slip was a cashier's. The rest is a later change of the
 * price, or the write-off. */
static void add_manual_off(struct adding *a, const Trib__V1__Sale *b)
{
	const Trib__V1__Queued *q = b->queued;
	int64_t off = q != NULL ? q->manual_off : b->manual_off;
	bool is_approved = (q != NULL ? q->approved_by : a->e->approved_by) != NULL;

	if (off != 0 || b->rounding != 0)
		adding_add(a, topic_manual_off, q != NULL ? q->operator_ : a->e->operator_,
			   NUMBERS(off != 0, off, is_approved ? off : 0, b->rounding));
}

/* `l` is NULL for an amount without a line. */
static void add_line(struct adding *a, const Trib__V1__SaleLine *l, const int64_t *numbers)
{
	adding_add(a, topic_sku, l != NULL ? l->sku : NULL, numbers);
	adding_add(a, topic_category, l != NULL ? l->category : NULL, numbers);
	if (l != NULL && l->category != NULL)
		adding_add(a, topic_bought, l->category, NUMBERS(0, numbers[4]));
}

static int64_t quantity(const Trib__V1__SaleLine *l, int64_t qty_milli)
{
	return l != NULL ? least(qty_milli, PRICING_QTY_MAX) : 0;
}

/* The line that stands for a sale without lines, in *ret. A membership counts as one piece of its plan, and
 * each use of a package as one piece of that. NULL for any other sale, and if `of` is NULL. */
static const Trib__V1__SaleLine *whole_line(const Trib__V1__Entry *of, Trib__V1__SaleLine *ret)
{
	static char membership[] = "membership", package[] = "package";
	const Trib__V1__SliceEffect *f = of != NULL ? entry_package(of) : NULL;

	if (f != NULL)
		*ret = (Trib__V1__SaleLine){ .sku = f->terms->item, .category = package };
	else if (of != NULL && of->sale->membership != NULL)
		*ret = (Trib__V1__SaleLine){ .sku = of->sale->membership->plan,
					     .category = membership };
	else
		return NULL;
	return ret;
}

/* The thousandths of pieces that `amount` fen of the sale `of` are, if it uses a package; else `otherwise`. */
static int64_t pieces_of(const Trib__V1__Entry *of, int64_t amount, int64_t otherwise)
{
	const Trib__V1__SliceEffect *f = of != NULL ? entry_package(of) : NULL;

	return f != NULL ? amount / f->terms->per_use * SOLD_PIECE : otherwise;
}

static void add_agreed_price(struct adding *a, const Trib__V1__Sale *b)
{
	const Trib__V1__MembershipPlan *plan =
		membership_plan_named(a->x->rules, b->membership->plan);

	if (plan != NULL && b->list_amount != plan->price)
		add_price_change(a, 0, plan->id, plan->price, b->list_amount);
}

static void add_sale(struct adding *a)
{
	const Trib__V1__Sale *b = a->e->sale;
	int64_t off = b->list_amount - sold_due(b);
	Trib__V1__SaleLine whole;
	struct sold sold;

	/* Of a partial sale, only the part that was paid counts, as in the revenue. */
	adding_add(a, topic_sales, NULL, NUMBERS(1, b->payable + off, off, 0, b->is_check_in));
	adding_add(a, topic_cashier, a->e->operator_,
		   NUMBERS(1, b->payable + off, off, 0, b->payable));
	adding_add(a, topic_visit, NULL, NUMBERS(1, b->payable));
	for (size_t i = 0; i < b->n_tenders; i++)
		adding_add(a, topic_tender, b->tenders[i]->type, NUMBERS(1, b->tenders[i]->amount));
	sold_init(&sold, b);
	for (size_t i = 0; i < sold.n; i++) {
		const Trib__V1__SaleLine *l = b->n_lines > 0 ? b->lines[i] :
							       whole_line(a->e, &whole);
		int64_t its_off = l != NULL ? l->amount - sold_net(l) : off;

		add_line(a, l,
			 NUMBERS(1, sold.lines[i].net + its_off, its_off, 0,
				 quantity(l, pieces_of(a->e, b->payable, sold.lines[i].qty))));
		if (l != NULL && l->day_price != NULL)
			add_day_price(a, l);
		else if (l != NULL && l->has_catalog_amount && l->amount != l->catalog_amount)
			add_price_change(a, (int64_t)i + 1, "", l->catalog_amount, l->amount);
	}
	add_credit(a, a->e);
	if (b->membership != NULL)
		add_agreed_price(a, b);
	add_manual_off(a, b);
	add_sale_uses(a, b, 1, b->payable);
	for (size_t i = 0; i < b->n_discounts; i++) {
		add_discount(a, b->discounts[i]->rule, b->discounts[i]->amount,
			     sold_by_hq(b->discounts[i], b->discounts[i]->amount));
		add_budget_use(a, b->discounts[i]);
	}
	add_discount(a, POINTS_PAY, b->paid_by_points, 0);
}

/* Write the numbers of `amount` fen that go back, on which `off` fen had been discounted. */
static const int64_t *taken_back(const struct adding *a, int64_t amount, int64_t off,
				 int64_t qty_milli, int64_t ret[REPORT_NUMBERS])
{
	memcpy(ret,
	       a->is_cancel ? NUMBERS(-1, -amount - off, -off, 0, -qty_milli) :
			      NUMBERS(0, 0, 0, a->sign * amount, -a->sign * qty_milli),
	       REPORT_NUMBERS * sizeof(ret[0]));
	return ret;
}

/* A refund names only the sum of its discounts. Each line gets the part of its own that lies on the
 * returned pieces, and the last line gets what rounding has left. */
static void add_returned_lines(struct adding *a, const Trib__V1__Refund *b,
			       const Trib__V1__Entry *of, int64_t off)
{
	const Trib__V1__Sale *sale = of != NULL ? of->sale : NULL;
	int64_t n[REPORT_NUMBERS];
	Trib__V1__SaleLine whole;

	if (sale == NULL || !returned_has_lines(b->returned) ||
	    b->returned->n_amounts != sale->n_lines) {
		const Trib__V1__SaleLine *l = whole_line(of, &whole);
		int64_t pieces = pieces_of(of, b->amount, b->rest == 0 ? SOLD_PIECE : 0);

		add_line(a, l, taken_back(a, b->amount, off, quantity(l, pieces), n));
		return;
	}
	for (size_t i = 0; i < sale->n_lines; i++) {
		const Trib__V1__SaleLine *l = sale->lines[i];
		struct line_back back = returned_by(b, i);
		int64_t pieces = least(back.qty_milli, l->qty_milli);
		int64_t its_off = mul_div_down(l->amount - sold_net(l), pieces, l->qty_milli);
		/* Nothing comes back then, so the cost stays. */
		bool is_lost = b->is_not_restocked || (l->is_service && !a->is_cancel);

		if (i + 1 == sale->n_lines)
			its_off = off;
		off -= its_off;
		if (a->is_cancel || back.amount != 0 || pieces != 0)
			add_line(a, l,
				 taken_back(a, back.amount, its_off,
					    is_lost ? 0 : quantity(l, pieces), n));
	}
}

/* Money that goes onto the card counts as stored value, whichever tender had paid. */
static void add_returned_tenders(struct adding *a, const Trib__V1__Sale *sale)
{
	int64_t n[REPORT_NUMBERS];

	for (size_t i = 0; i < a->x->fold->n_totals; i++) {
		const struct day_total *t = &a->x->fold->totals[i];

		if (t->unit != LEDGER_UNIT_MONEY)
			continue;
		taken_back(a, t->amount, 0, 0, n);
		n[0] = 0;
		adding_add(a, topic_tender, tender_name((enum tender_kind)t->tender), n);
	}
	for (size_t i = 0; a->is_cancel && sale != NULL && i < sale->n_tenders; i++)
		adding_add(a, topic_tender, sale->tenders[i]->type, NUMBERS(-1));
}

static void add_refund(struct adding *a, const Trib__V1__Refund *b)
{
	const Trib__V1__Entry *of = adding_receipt(a->x, TRIB__V1__ENTRY__BODY_SALE);
	const Trib__V1__Sale *sale = of != NULL ? of->sale : NULL;
	int64_t off = b->paid_by_points, n[REPORT_NUMBERS];

	for (size_t i = 0; i < b->n_discounts; i++) {
		const Trib__V1__DiscountBack *d = b->discounts[i];

		off += d->amount;
		add_discount(a, d->rule, -a->sign * d->amount, -a->sign * d->by_hq);
	}
	add_discount(a, POINTS_PAY, -a->sign * b->paid_by_points, 0);
	if (a->is_cancel && sale != NULL)
		add_sale_uses(a, sale, -1, b->amount);
	if (a->is_cancel && sale != NULL && sale->is_check_in)
		adding_add(a, topic_sales, NULL, NUMBERS(0, 0, 0, 0, -1));
	adding_add(a, topic_sales, NULL, taken_back(a, b->amount, off, 0, n));
	adding_add(a, topic_cashier, cashier_in_store(a, cashier_of(a)), n);
	adding_add(a, topic_visit, NULL, NUMBERS(n[0], -a->sign * b->amount));
	add_returned_tenders(a, sale);
	add_returned_lines(a, b, of, off);
	if (of != NULL)
		add_credit(a, of);
}

/* ---- top-ups ---- */

static void add_top_up(struct adding *a)
{
	const Trib__V1__TopUp *b = a->e->top_up;
	const Trib__V1__Package *package =
		b->package != NULL ? package_find(a->x->rules, b->package) : NULL;
	int64_t bonus = lot_terms(a->e)->bonus, price = entry_order_amount(a->e);

	adding_add(a, topic_top_up, b->tender, NUMBERS(1, b->paid, bonus));
	add_bonuses(a, a->e, 1, 1, bonus);
	add_credit(a, a->e);
	if (package != NULL && price != package->price)
		add_price_change(a, 0, package->id, package->price, price);
}

static void add_top_up_refund(struct adding *a, const Trib__V1__RefundTopUp *b)
{
	const Trib__V1__Entry *e = a->e, *of = adding_receipt(a->x, TRIB__V1__ENTRY__BODY_TOP_UP);
	char position[TXN_TEXT_BYTES];

	if (!top_up_is_credited(e, b)) /* it counts when a store pays it out */
		adding_add(a, topic_top_up, b->paid_out->type,
			   a->is_cancel ? NUMBERS(-1, -b->amount, -b->bonus) :
					  NUMBERS(0, 0, 0, a->sign * b->amount));
	if (of == NULL)
		return;
	add_bonuses(a, of, a->is_cancel ? -1 : 0, -a->sign, b->bonus);
	add_credit(a, of);
	if (!a->is_cancel)
		return;
	txn_format("0", e->incarnation, e->seq, position);
	adding_add(a, topic_top_up_cancel, position,
		   NUMBERS(e->incarnation, (int64_t)e->seq, b->amount,
			   (e->wall_ms - of->wall_ms) / 1000));
}

/* Whoever cancels answers for it. But a till need not name the operator of a cancellation. */
static void add_undone(struct adding *a)
{
	const char *who = a->is_cancel && a->e->operator_ != NULL ? a->e->operator_ : cashier_of(a);

	adding_add(a, topic_undone, cashier_in_store(a, who),
		   NUMBERS(a->sign, a->sign * entry_order_amount(a->e)));
}

/* A queued order was cancelled or written off. A manager who does that needs no other approver. */
static void add_queued_unpaid(struct adding *a, const Trib__V1__Queued *q, bool is_written_off)
{
	const Trib__V1__Entry *e = a->e;
	const char *cashier = q->operator_ != NULL ? q->operator_ : "";
	const char *approver = e->approved_by != NULL ? e->approved_by : e->operator_;
	char item[REPORT_ITEM_MAX + 1];
	char *at = adding_digits(adding_digits(item, 4, e->incarnation), 20, e->seq);
	int64_t n_characters = 0;

	for (const char *c = cashier; *c != '\0'; c++)
		n_characters += (*c & 0xc0) != 0x80;
	memcpy(at, cashier, strlen(cashier) + 1);
	if (approver != NULL)
		memcpy(at + strlen(cashier), approver, strlen(approver) + 1);
	adding_add(a, topic_queued_unpaid, item,
		   NUMBERS(e->incarnation, (int64_t)e->seq, q->amount, is_written_off,
			   n_characters));
}

bool report_orders_add(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	const Trib__V1__Refund *refund = entry_refund(e);
	const Trib__V1__RefundTopUp *top_up_refund = entry_refund_top_up(e);
	struct adding seller = *a;

	if (e->body_case == TRIB__V1__ENTRY__BODY_ORDER_CANCELLED &&
	    e->order_cancelled->queued != NULL)
		add_queued_unpaid(a, e->order_cancelled->queued, false);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE && e->sale->queued != NULL &&
	    e->sale->queued->is_written_off)
		add_queued_unpaid(a, e->sale->queued, true);
	if (refund != NULL && a->x->related[REPORT_RECEIPT] != NULL)
		seller.store = entry_revenue_store(e);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		add_sale(a);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		add_top_up(a);
	else if (refund != NULL)
		add_refund(&seller, refund);
	else if (top_up_refund != NULL)
		add_top_up_refund(a, top_up_refund);
	else
		return false;
	if ((refund != NULL || top_up_refund != NULL) && e->node != 0)
		add_undone(a->x->is_online ? &seller : a);
	return true;
}
