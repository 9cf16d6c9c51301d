#include "hq/core/reports/report_rows.h"

#include <string.h>

#include "common/core/ledger/bearers.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/ledger/shift.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/stock.h"
#include "common/core/pricing/share.h"
#include "common/core/till/package.h"
#include "hq/core/reports/transaction.h"

/* The key has a topic's address, so each name must be one object. */
static const char sales[] = "sales", cashier[] = "cashier", tender[] = "tender",
		  category[] = "category", sku[] = "sku", top_up[] = "top_up", value[] = "value",
		  promotion[] = "promotion", undone[] = "undone", top_up_cancel[] = "top_up_cancel",
		  visit[] = "visit", opening[] = "opening", merge[] = "merge", number[] = "number",
		  budget[] = "budget", packages[] = "packages", staff[] = "staff",
		  price_change[] = "price_change", walk_ins[] = "walk_ins";
static const char shift[] = "shift", shift_cash[] = "shift_cash";
static const char stock[] = "stock", stock_note[] = "stock_note";

#define POINTS_PAY "points_pay" /* the rule under which payments with points count */

_Static_assert(offsetof(struct report_key, item) + REPORT_ITEM_MAX + 1 == sizeof(struct report_key),
	       "keys are compared as bytes, so they must have no padding");

struct adding {
	struct growing *rows;
	const struct report_entry *x;
	const Trib__V1__Entry *e;
	int32_t store;
	bool is_cancel; /* of a sale or a top-up */
	int64_t sign; /* of a refund: 1, or -1 if e undoes it */
};

#define NUMBERS(...) ((const int64_t[REPORT_NUMBERS]){ __VA_ARGS__ })

static struct report_row *row_of(struct adding *a, const char *topic, int32_t store,
				 const char *item)
{
	struct report_key key = { .topic = topic, .store = store, .day = a->x->day };

	if (item != NULL && text_is_valid(item, REPORT_ITEM_MAX))
		memcpy(key.item, item, strlen(item));
	if (topic == budget)
		key.day = a->e->business_day;
	key.has_account = topic == visit || topic == opening || topic == merge;
	if (key.has_account)
		memcpy(key.account, a->e->account.data, ACCOUNT_ID_BYTES);
	return growing_at(a->rows, &key);
}

/* The first number counts orders. An entry counts once in a row, however many lines it has there. */
static void add(struct adding *a, const char *topic, const char *item, const int64_t *numbers)
{
	const struct report_ref own = { a->e->node, a->e->incarnation, a->e->seq };
	struct report_row *row;

	if (topic == visit && !a->e->has_account)
		return; /* RR6 */
	if (topic == sales && !a->e->has_account)
		add(a, walk_ins, item, numbers);
	row = row_of(a, topic, a->store, item);
	if (numbers[0] != 0 && memcmp(&row->counted, &own, sizeof(own)) != 0) {
		row->numbers[0] += numbers[0];
		row->counted = own;
	}
	for (size_t i = 1; i < REPORT_NUMBERS; i++)
		row->numbers[i] += numbers[i];
}

/* The entry that e refunds or cancels, if it is of this kind. */
static const Trib__V1__Entry *receipt_of(const struct report_entry *x,
					 Trib__V1__Entry__BodyCase kind)
{
	const Trib__V1__Entry *of = x->related[REPORT_RECEIPT];

	return of != NULL && of->body_case == kind ? of : NULL;
}

static const Trib__V1__RefundTopUp *top_up_refund_of(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		return e->refund_top_up;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL &&
	    e->reversal->what_case == TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP)
		return e->reversal->refund_top_up;
	return NULL;
}

/* The cashier of the order that e belongs to: a cancellation belongs to the order that it ends. */
static const char *cashier_of(const struct adding *a)
{
	const Trib__V1__Entry *order = a->x->related[a->is_cancel ? REPORT_RECEIPT : REPORT_UNDONE];

	return (order != NULL ? order : a->e)->operator_;
}

/* ---- promotions ---- */

/* Add to a rule the order of `amount`, or its cancellation, or neither if `orders` is 0. */
static void add_use(struct adding *a, const char *rule, int64_t orders, int64_t amount)
{
	/* The empty rule is that of all sales. */
	if (orders == 0 || rule[0] == '\0' || !text_is_valid(rule, REPORT_ITEM_MAX))
		return;
	add(a, promotion, rule, NUMBERS(orders, orders * amount));
	add(a, visit, rule, NUMBERS(orders));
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
		add(a, promotion, rule, NUMBERS(0, 0, by_hq, amount - by_hq));
}

static char *put_digits(char *at, size_t width, uint64_t x)
{
	for (size_t i = width; i > 0; i--, x /= 10)
		at[i - 1] = (char)('0' + x % 10);
	return at + width;
}

static void add_budget_use(struct adding *a, const Trib__V1__Discount *d)
{
	char item[REPORT_ITEM_MAX + 1], *rule;

	if (!d->is_budgeted || !text_is_valid(d->rule, RULE_ID_MAX))
		return;
	rule = put_digits(put_digits(item, 4, a->e->incarnation), 20, a->e->rules_version);
	memcpy(rule, d->rule, strlen(d->rule) + 1);
	add(a, budget, item, NUMBERS(1, d->amount));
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
			add_use(a, g->rule, orders, entry_amount(a->e));
		if (g->bonus == 0)
			continue;
		given += g->bonus;
		part = mul_div_down(bonus, given, whole) - shared;
		shared += part;
		by = bearers_of_rule(a, of, g->rule, part);
		add(a, promotion, g->rule,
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

/* Add fen to the employee whom the i-th line of the sale `of` credits, or the top-up `of` (RR5). */
static void add_credit(struct adding *a, const Trib__V1__Entry *of, size_t i, int64_t amount)
{
	const char *who = of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ? of->top_up->staff :
									  sold_staff(of->sale, i);

	if (who != NULL && amount != 0)
		row_of(a, staff, of->node, who)->numbers[staff_sum_of(of)] += amount;
}

/* `line` counts from 1. It is 0 for a package. */
static void add_price_change(struct adding *a, int64_t line, int64_t catalog_amount, int64_t amount)
{
	char item[REPORT_ITEM_MAX + 1] = "";

	put_digits(put_digits(put_digits(item, 4, a->e->incarnation), 20, a->e->seq), 3,
		   (uint64_t)line);
	add(a, price_change, item,
	    NUMBERS(a->e->incarnation, (int64_t)a->e->seq, line, catalog_amount, amount));
}

/* ---- sales ---- */

/* `l` is NULL for an amount without a line. */
static void add_line(struct adding *a, const Trib__V1__SaleLine *l, const int64_t *numbers)
{
	add(a, sku, l != NULL ? l->sku : NULL, numbers);
	add(a, category, l != NULL ? l->category : NULL, numbers);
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

static void add_sale(struct adding *a)
{
	const Trib__V1__Sale *b = a->e->sale;
	int64_t off = b->list_amount - sold_due(b);
	Trib__V1__SaleLine whole;
	struct sold sold;

	/* Of a partial sale, only the part that was paid counts, as in the revenue. */
	add(a, sales, NULL, NUMBERS(1, b->payable + off, off));
	add(a, cashier, a->e->operator_, NUMBERS(1, b->payable + off, off, 0, b->payable));
	add(a, visit, NULL, NUMBERS(1, b->payable));
	for (size_t i = 0; i < b->n_tenders; i++)
		add(a, tender, b->tenders[i]->type, NUMBERS(1, b->tenders[i]->amount));
	sold_init(&sold, b);
	for (size_t i = 0; i < sold.n; i++) {
		const Trib__V1__SaleLine *l = b->n_lines > 0 ? b->lines[i] :
							       whole_line(a->e, &whole);
		int64_t its_off = l != NULL ? l->amount - sold_net(l) : off;

		add_line(a, l,
			 NUMBERS(1, sold.lines[i].net + its_off, its_off, 0,
				 quantity(l, pieces_of(a->e, b->payable, sold.lines[i].qty))));
		add_credit(a, a->e, i, sold.lines[i].net);
		if (l != NULL && l->has_catalog_amount && l->amount != l->catalog_amount)
			add_price_change(a, (int64_t)i + 1, l->catalog_amount, l->amount);
	}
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

	if (sale == NULL || b->returned == NULL || b->returned->n_amounts != sale->n_lines) {
		const Trib__V1__SaleLine *l = whole_line(of, &whole);
		int64_t pieces = pieces_of(of, b->amount, b->rest == 0 ? SOLD_PIECE : 0);

		add_line(a, l, taken_back(a, b->amount, off, quantity(l, pieces), n));
		if (of != NULL)
			add_credit(a, of, sale->n_lines, -a->sign * b->amount);
		return;
	}
	for (size_t i = 0; i < sale->n_lines; i++) {
		const Trib__V1__SaleLine *l = sale->lines[i];
		struct line_back back = returned_by(b, i);
		int64_t pieces = least(back.qty_milli, l->qty_milli);
		int64_t its_off = mul_div_down(l->amount - sold_net(l), pieces, l->qty_milli);

		if (i + 1 == sale->n_lines)
			its_off = off;
		off -= its_off;
		if (a->is_cancel || back.amount != 0 || pieces != 0)
			add_line(a, l, taken_back(a, back.amount, its_off, quantity(l, pieces), n));
		add_credit(a, of, i, -a->sign * back.amount);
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
		add(a, tender, tender_name((enum tender_kind)t->tender), n);
	}
	for (size_t i = 0; a->is_cancel && sale != NULL && i < sale->n_tenders; i++)
		add(a, tender, sale->tenders[i]->type, NUMBERS(-1));
}

static void add_refund(struct adding *a, const Trib__V1__Refund *b)
{
	const Trib__V1__Entry *of = receipt_of(a->x, TRIB__V1__ENTRY__BODY_SALE);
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
	add(a, sales, NULL, taken_back(a, b->amount, off, 0, n));
	add(a, cashier, cashier_of(a), n);
	add(a, visit, NULL, NUMBERS(n[0], -a->sign * b->amount));
	add_returned_tenders(a, sale);
	add_returned_lines(a, b, of, off);
}

/* ---- top-ups ---- */

static void add_top_up(struct adding *a)
{
	const Trib__V1__TopUp *b = a->e->top_up;
	const Trib__V1__Package *package =
		b->package != NULL ? package_find(a->x->rules, b->package) : NULL;
	int64_t bonus = lot_terms(a->e)->bonus;

	add(a, top_up, b->tender, NUMBERS(1, b->paid, bonus));
	add_bonuses(a, a->e, 1, 1, bonus);
	add_credit(a, a->e, 0, b->paid);
	if (package != NULL && b->paid != package->price)
		add_price_change(a, 0, package->price, b->paid);
}

static void add_top_up_refund(struct adding *a, const Trib__V1__RefundTopUp *b)
{
	const Trib__V1__Entry *e = a->e, *of = receipt_of(a->x, TRIB__V1__ENTRY__BODY_TOP_UP);
	char position[TXN_TEXT_BYTES];

	if (!top_up_is_credited(e, b)) /* it counts when a store pays it out */
		add(a, top_up, b->paid_out->type,
		    a->is_cancel ? NUMBERS(-1, -b->amount, -b->bonus) :
				   NUMBERS(0, 0, 0, a->sign * b->amount));
	if (of == NULL)
		return;
	add_bonuses(a, of, a->is_cancel ? -1 : 0, -a->sign, b->bonus);
	if (!top_up_is_credited(e, b))
		add_credit(a, of, 0, -a->sign * b->amount);
	if (!a->is_cancel)
		return;
	txn_format("0", e->incarnation, e->seq, position);
	add(a, top_up_cancel, position,
	    NUMBERS(e->incarnation, (int64_t)e->seq, b->amount, (e->wall_ms - of->wall_ms) / 1000));
}

/* Whoever cancels answers for it. But a till need not name the operator of a cancellation. */
static void add_undone(struct adding *a)
{
	const char *who = a->is_cancel && a->e->operator_ != NULL ? a->e->operator_ : cashier_of(a);

	add(a, undone, who, NUMBERS(a->sign, a->sign * entry_amount(a->e)));
}

/* ---- stored value and points ---- */

static const char *step_of(const struct adding *a)
{
	const Trib__V1__Entry *e = a->e;

	if (entry_refund(e) != NULL)
		return a->is_cancel ? "spent" : "refunds";
	if (top_up_refund_of(e) != NULL)
		return a->is_cancel ? "top_ups" : "top_up_refunds";
	switch (entry_kind(e)) {
	case TRIB__V1__ENTRY__BODY_TOP_UP:
		return "top_ups";
	case TRIB__V1__ENTRY__BODY_SALE:
	case TRIB__V1__ENTRY__BODY_POINTS_REDEEMED:
	case TRIB__V1__ENTRY__BODY_REVERSAL: /* of a redemption */
		return "spent";
	case TRIB__V1__ENTRY__BODY_EXPIRED:
		return "expired";
	case TRIB__V1__ENTRY__BODY_ISSUED:
	case TRIB__V1__ENTRY__BODY_BOOKED_OUT:
		return "imports";
	default:
		return "adjustments";
	}
}

static void add_points(struct adding *a, const char *step, int64_t points)
{
	if (points != 0)
		row_of(a, value, a->store, step)->numbers[2] += points;
}

/* Points have no issuer, so they count in the entry's store. Their postings are net of what the
 * entry earns, spends and leaves as debt; the steps show these apart. */
static void add_value(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	const char *step = step_of(a);
	int64_t points = 0, earned = 0, debt = 0;

	for (size_t i = 0; i < a->x->fold->n_postings; i++) {
		const struct posting *p = &a->x->fold->postings[i];

		if (p->account == LEDGER_POINTS)
			points += p->credit - p->debit;
		else if (p->account == LEDGER_PRINCIPAL || p->account == LEDGER_BONUS)
			row_of(a, value, p->party1, step)->numbers[p->account == LEDGER_BONUS] +=
				p->credit - p->debit;
	}
	if (kind_of(e)->verb != ORDER_NONE || e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		debt = e->points_owed;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		earned = e->sale->points_earned;
	else if (a->is_cancel && e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		earned = -e->refund->points_clawed_back;
	add_points(a, "earned", earned);
	add_points(a, "debt", debt);
	add_points(a, step, points - earned - debt);
}

/* An entry that posts changes at most one package. */
static void add_packages(struct adding *a)
{
	struct slice_live change = entry_package_change(a->e);
	const Trib__V1__SliceEffect *f = entry_package(a->e);
	struct report_row *row;

	if (change.principal == 0 && change.bonus == 0)
		return;
	if (f == NULL) /* a write-off */
		f = a->e->repaired->write_off->lacks[0];
	row = row_of(a, packages, lot_issuer(f->lot), step_of(a));
	row->numbers[0] += change.principal;
	row->numbers[1] += change.bonus;
}

/* ---- shifts ---- */

static void add_shift(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;
	struct shift_cash cash = { 0 };
	char position[TXN_TEXT_BYTES];
	struct report_row *row;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SHIFT) {
		txn_format("0", e->incarnation, e->seq, position);
		add(a, shift, position, NUMBERS(e->incarnation, (int64_t)e->seq));
	} else if (shift_add_cash(&cash, e, e->in_shift->cash_unit)) {
		txn_format("0", e->in_shift->incarnation, e->in_shift->seq, position);
		row = row_of(a, shift_cash, a->store, position);
		for (size_t i = 0; i < N_PAYMENT_KINDS; i++)
			row->numbers[i] += cash.exact[i];
		row->numbers[N_PAYMENT_KINDS] += cash.rounding;
	}
}

/* ---- stock ---- */

/* The row whose item is the entry's position, then `label`, then a text of at most REASON_MAX bytes. */
static struct report_row *stock_row(struct adding *a, const char *topic, const char *label,
				    const char *text)
{
	char item[REPORT_ITEM_MAX + 1];
	char *at = put_digits(put_digits(item, 4, a->e->incarnation), 20, a->e->seq);
	struct report_row *row;

	memcpy(at, label, strlen(label) + 1);
	memcpy(at + strlen(label), text, strlen(text) + 1);
	row = row_of(a, topic, a->store, item);
	row->numbers[0] = (int64_t)((uint64_t)a->e->incarnation << 32 | a->e->seq);
	return row;
}

static void add_stock_note(struct adding *a, const char *label, const char *text)
{
	if (text != NULL)
		(void)stock_row(a, stock_note, label, text);
}

static void add_stock(struct adding *a)
{
	struct stock_movement m;
	size_t position = 0;

	while (stock_next_movement(a->e, a->x->related[REPORT_RECEIPT], &position, &m)) {
		struct report_row *row = stock_row(a, stock, "", m.sku);

		row->numbers[1] = a->e->wall_ms;
		row->numbers[2] = m.cause;
		row->numbers[3] += m.qty_milli;
	}
	if (a->e->body_case != TRIB__V1__ENTRY__BODY_STOCK)
		return;
	add_stock_note(a, "o", a->e->operator_);
	add_stock_note(a, "a", a->e->approved_by);
	add_stock_note(a, "r", a->e->stock->reason);
}

/* ---- entries ---- */

/* HQ writes some entries for a store. */
static int32_t store_of(const Trib__V1__Entry *e)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED)
		return e->issued->store;
	if (e->body_case == TRIB__V1__ENTRY__BODY_BOOKED_OUT)
		return e->booked_out->store;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP && e->node == 0)
		return top_up_store(e, e->refund_top_up);
	return e->node;
}

static void add_account(struct adding *a)
{
	const Trib__V1__Entry *e = a->e;

	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		row_of(a, opening, a->store, "opened")->numbers[0] = e->wall_ms;
	else if (e->body_case == TRIB__V1__ENTRY__BODY_ISSUED && e->issued->opened != NULL)
		row_of(a, opening, a->store, "imported")->numbers[0] = e->wall_ms;
	else if (e->body_case == TRIB__V1__ENTRY__BODY_CARD_CHANGED)
		(void)row_of(a, merge, 0, NULL);
}

/* The number ends at the first of the characters in `ends`. */
static void add_number(struct adding *a, const char *text, const char *ends)
{
	struct report_key key = { .topic = number, .store = a->e->node, .day = a->e->business_day };

	if (text == NULL || !text_is_valid(text, REPORT_ITEM_MAX))
		return;
	memcpy(key.item, text, strcspn(text, ends));
	(void)growing_at(a->rows, &key);
}

/* No account leads from a walk-in sale to its refunds. So these count the sale's position as a number. */
static void add_numbers(struct adding *a)
{
	const Trib__V1__Refund *refund = entry_refund(a->e);
	char position[TXN_TEXT_BYTES];
	struct transaction_tender paid;
	struct transaction t;

	if (!transaction_read(a->e, &t))
		return;
	add_number(a, a->e->order_no, " "); /* lane and day may follow */
	for (size_t i = 0; transaction_tender(&t, i, &paid); i++)
		add_number(a, paid.payment_ref, "");
	if (refund != NULL && !a->e->has_account) {
		txn_format("0", refund->of_incarnation, refund->of_seq, position);
		add_number(a, position, "");
	}
}

void report_refs(const Trib__V1__Entry *e, struct report_ref ret[REPORT_RELATIONS])
{
	const Trib__V1__Refund *r = entry_refund(e);
	const Trib__V1__RefundTopUp *t = top_up_refund_of(e);

	memset(ret, 0, REPORT_RELATIONS * sizeof(ret[0]));
	if (r != NULL)
		ret[REPORT_RECEIPT] = (struct report_ref){ r->has_of_node ? r->of_node : e->node,
							   r->of_incarnation, r->of_seq };
	else if (t != NULL)
		ret[REPORT_RECEIPT] =
			(struct report_ref){ top_up_store(e, t), t->of_incarnation, t->of_seq };
	else
		return;
	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		ret[REPORT_UNDONE] = (struct report_ref){ e->node, e->reversal->of_incarnation,
							  e->reversal->of_seq };
}

uint64_t report_rules_version(const struct report_entry *x)
{
	const Trib__V1__Entry *of = x->e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ?
					    x->e :
					    receipt_of(x, TRIB__V1__ENTRY__BODY_TOP_UP);

	return of != NULL && (of->top_up->n_gives > 1 ||
			      (of == x->e && of->top_up->package != NULL)) ?
		       of->rules_version :
		       0;
}

void report_rows_init(struct growing *rows, const struct grower *grower)
{
	growing_init(rows, grower, sizeof(struct report_row), sizeof(struct report_key));
}

void report_rows_add(struct growing *rows, const struct report_entry *x)
{
	const Trib__V1__Entry *e = x->e;
	const Trib__V1__Refund *refund = entry_refund(e);
	const Trib__V1__RefundTopUp *top_up_refund = top_up_refund_of(e);
	bool is_reversal = e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL;
	struct adding a = { .rows = rows,
			    .x = x,
			    .e = e,
			    .store = store_of(e),
			    .is_cancel = e->has_cancels && !is_reversal,
			    .sign = is_reversal ? -1 : 1 };

	if (kind_of(e) == NULL)
		return;
	add_value(&a);
	add_packages(&a);
	add_numbers(&a);
	if (e->in_shift != NULL)
		add_shift(&a);
	add_stock(&a);
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		add_sale(&a);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		add_top_up(&a);
	else if (refund != NULL)
		add_refund(&a, refund);
	else if (top_up_refund != NULL)
		add_top_up_refund(&a, top_up_refund);
	else if (e->account.len == ACCOUNT_ID_BYTES)
		add_account(&a);
	if ((refund != NULL || top_up_refund != NULL) && e->node != 0)
		add_undone(&a);
}
