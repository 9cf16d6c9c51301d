/* Posts sales to the books; called by fold_entry(). */
#include "common/core/ledger/folding.h"

#include "common/core/ids.h"
#include "common/core/ledger/bearers.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/membership.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/stock.h"
#include "common/core/money.h"

#define ROUNDING_MAX 99 /* fen; the largest cash unit is one yuan */

static bool is_rate(int64_t num, int64_t den)
{
	return num >= 0 && den >= 1;
}

/* EN30 */
static bool is_included_sound(const Trib__V1__SaleLine *l)
{
	const Trib__V1__Included *x = l->included;
	int64_t paid_qty = l->qty_milli - sold_included_qty(l);

	return x->pieces > 0 && (paid_qty > 0 || (paid_qty == 0 && l->amount == 0)) &&
	       text_is_valid(x->plan, RULE_ID_MAX) && money_is_amount(x->amount, 0) &&
	       x->last_day >= 0 && x->last_day <= MEMBERSHIP_LAST_DAY;
}

static bool is_day_price_sound(const Trib__V1__SaleLine *l)
{
	const Trib__V1__DayPrice *x = l->day_price;

	return x->price >= 1 && x->price <= STOCK_PRICE_MAX &&
	       text_is_valid(l->sku, STOCK_SKU_MAX) &&
	       (x->set_by == NULL || text_is_valid(x->set_by, OPERATOR_MAX));
}

/* Check the lines, and set `room` to what each was made cheaper by. */
static int check_lines(struct folding *f, const Trib__V1__Sale *b, int64_t *room)
{
	int64_t amounts = 0, nets = 0, points = 0;

	room[0] = b->list_amount;
	if (b->n_lines == 0)
		return 0;
	for (size_t i = 0; i < b->n_lines; i++) {
		const Trib__V1__SaleLine *l = b->lines[i];

		if (!money_is_amount(l->amount, 0) || l->qty_milli < 1 || sold_net(l) < 0 ||
		    sold_net(l) > sold_selling(l) || sold_selling(l) > l->amount ||
		    !money_is_amount(l->points, 0) || !money_is_amount(l->catalog_amount, 0) ||
		    (l->included != NULL && !is_included_sound(l)) ||
		    (l->day_price != NULL && !is_day_price_sound(l)) ||
		    (l->has_rate_den && !is_rate(l->rate_num, l->rate_den)))
			return fold_refuse(f, "a line is out of bounds");
		room[i] = l->amount - sold_net(l);
		amounts += l->amount;
		nets += sold_net(l);
		points += l->points;
	}
	if (amounts != b->list_amount)
		return fold_refuse(f, "the lines do not add up to the list amount");
	if (nets != sold_due(b) || points != b->points_used)
		return fold_refuse(f, "the lines do not add up to what money and points pay");
	return 0;
}

/* Check that a discount is the sum of its parts, and subtract each part from its line's `room`. */
static int check_parts(struct folding *f, const Trib__V1__Discount *d, size_t n, int64_t *room)
{
	int64_t sum = 0;

	for (size_t i = 0; i < d->n_lines; i++) {
		if (d->lines[i] >= n || d->line_amounts[i] < 1 ||
		    d->line_amounts[i] > room[d->lines[i]])
			return fold_refuse(f, "a discount is more than its line can take");
		room[d->lines[i]] -= d->line_amounts[i];
		sum += d->line_amounts[i];
	}
	return sum == d->amount ? 0 : fold_refuse(f, "a discount is not the sum of its parts");
}

/* Check lines, discounts and payable. The payable may be less than what discounts and points leave:
 * then the sale is a partial one. */
static int check_amounts(struct folding *f, const Trib__V1__Sale *b)
{
	int64_t room[SALE_MAX_LINES];
	int r;

	if (!money_is_amount(b->list_amount, b->n_lines > 0 ? 0 : 1) ||
	    !money_is_amount(b->paid_by_points, 0))
		return fold_refuse(f, "the receipt's amount is out of bounds");
	if (b->is_check_in && (b->n_lines != 1 || !sold_has_included(b) || b->list_amount != 0))
		return fold_refuse(f, "a check-in has something that is not included");
	if (b->n_lines > SALE_MAX_LINES || b->n_discounts > SALE_MAX_DISCOUNTS ||
	    b->n_exhausted > SALE_MAX_EXHAUSTED)
		return fold_refuse(f, "too many lines or discounts");
	for (size_t i = 0; i < b->n_discounts; i++) {
		const Trib__V1__Discount *d = b->discounts[i];

		if (!money_is_amount(d->amount, 1) || d->hq_percent > 100 ||
		    d->n_lines != d->n_line_amounts)
			return fold_refuse(f, "a discount is out of bounds");
	}
	if (b->manual_off != sold_off_by(b, RULE_ID_MANUAL_OFF) ||
	    b->rounding != sold_off_by(b, RULE_ID_ROUNDING) || b->rounding > ROUNDING_MAX)
		return fold_refuse(f,
				   "the order discount or the rounding is not what was taken off");
	if (sold_is_priced_by_till(b) &&
	    sold_due(b) != b->list_amount - b->paid_by_points - b->manual_off - b->rounding)
		return fold_refuse(f, "a discount is out of bounds");
	if (!money_is_amount(b->payable, sold_due(b) > 0 ? 1 : 0))
		return fold_refuse(f, "the receipt's amount is out of bounds");
	r = check_lines(f, b, room);
	for (size_t i = 0; i < b->n_discounts && r == 0; i++)
		r = check_parts(f, b->discounts[i], sold_count(b), room);
	if (r == 0 && b->payable > sold_due(b))
		return fold_refuse(f,
				   "the payable is more than the list amount less the discounts");
	return r;
}

static int check_points(struct folding *f, const Trib__V1__Sale *b)
{
	const Trib__V1__PointsRate *rate = b->points_rate;
	int64_t earned;

	if (!money_is_amount(b->points_used, 0) ||
	    (b->points_used == 0) != (b->paid_by_points == 0))
		return fold_refuse(f, "the points used do not match what they pay");
	if (f->e->points_owed > 0)
		return fold_refuse(f, "a sale must not use points that the member lacks");
	if ((rate != NULL && !is_rate(rate->num, rate->den)) || sold_points(b, &earned) < 0)
		return fold_refuse(f, "the points rate is out of bounds");
	if (b->points_earned != earned || !money_is_amount(earned, 0))
		return fold_refuse(f, "the points earned do not match the points rate");
	return 0;
}

bool sold_is_sound(const Trib__V1__Entry *e)
{
	struct folding f = { .e = e };

	return check_amounts(&f, e->sale) == 0 && check_points(&f, e->sale) == 0;
}

/* Post the tenders other than stored value. *ret_stored is the stored-value tender's amount. */
static int fold_tenders(struct folding *f, const Trib__V1__Sale *b, int64_t *ret_stored)
{
	int64_t sum = 0, stored = 0;
	int r = 0;

	if (b->n_tenders < 1 || b->n_tenders > SALE_MAX_TENDERS)
		return fold_refuse(f, "no tender or too many");
	for (size_t i = 0; i < b->n_tenders && r == 0; i++) {
		const Trib__V1__Tender *t = b->tenders[i];
		enum tender_kind kind = tender_parse(t->type);

		if (kind == TENDER_NONE || !money_is_amount(t->amount, b->n_tenders > 1 ? 1 : 0))
			return fold_refuse(f, "a tender is unknown or out of bounds");
		if (kind == TENDER_KIND_STORED_VALUE && stored > 0)
			return fold_refuse(f, "stored value appears twice in the tenders");
		sum += t->amount;
		if (kind == TENDER_KIND_STORED_VALUE)
			stored = t->amount;
		else
			r = fold_debit(f, LEDGER_TENDER_CLEARING, LEDGER_UNIT_MONEY, f->e->node,
				       (int32_t)kind, t->amount);
		if (r == 0)
			r = fold_total(f, TOTAL_SALE, kind, LEDGER_UNIT_MONEY, t->amount);
	}
	if (r < 0)
		return r;
	if (sum != b->payable)
		return fold_refuse(f, "the tenders do not add up to the payable");
	*ret_stored = stored;
	return 0;
}

int fold_taken(struct folding *f, size_t first, int64_t *ret_bonus)
{
	const Trib__V1__Entry *e = f->e;
	int64_t bonus = 0, by_others = 0;
	int r = 0;

	for (size_t i = first; i < e->n_effects && r == 0; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];
		int32_t issuer = lot_issuer(x->lot);
		struct borne by;

		if (x->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		bonus -= x->bonus;
		by = bearers_bear(x->terms, -x->bonus);
		by_others += by.hq + by.issuer;
		r = fold_debit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, issuer, 0, -x->principal);
		if (r == 0)
			r = fold_debit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, issuer, 0, -x->bonus);
		if (r == 0)
			r = fold_credit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, issuer, 0, -x->bonus);
		if (r == 0)
			r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, 0, 0, by.hq);
		if (r == 0)
			r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, issuer, 0,
				       by.issuer);
	}
	if (r == 0)
		r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, e->node, 0,
			       bonus - by_others);
	if (r == 0)
		*ret_bonus = bonus;
	return r;
}

/* Revenue is the list price. What discounts and points took off is a cost of whoever bears it. */
static int fold_revenue(struct folding *f, const Trib__V1__Sale *b)
{
	int64_t off = b->list_amount - sold_due(b), by_hq = 0;
	int32_t store = f->e->node;
	int r;

	for (size_t i = 0; i < b->n_discounts; i++)
		by_hq += sold_by_hq(b->discounts[i], b->discounts[i]->amount);
	r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, 0, 0, by_hq);
	if (r == 0)
		r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, store, 0, off - by_hq);
	return r < 0 ? r :
		       fold_credit(f, LEDGER_REVENUE, LEDGER_UNIT_MONEY, store, 0,
				   b->payable + off);
}

/* A package pays for its uses and for nothing else (EN1). */
static bool is_only_uses(const struct folding *f, const Trib__V1__Sale *b)
{
	return f->n_value == 1 && !sold_has_lines(b) && b->membership == NULL &&
	       f->value_out == b->list_amount;
}

/* CT8 */
static bool has_nothing_of_member(const Trib__V1__Entry *e)
{
	const Trib__V1__Sale *b = e->sale;

	for (size_t i = 0; i < b->n_tenders; i++) {
		if (tender_parse(b->tenders[i]->type) == TENDER_KIND_STORED_VALUE)
			return false;
	}
	return !e->has_account && !e->has_card && !e->is_pin_right && b->tier == NULL &&
	       b->n_paid_tiers == 0 && b->account_type == NULL && !b->is_birthday &&
	       !b->is_first_purchase && b->n_coupons == 0 && b->membership == NULL &&
	       !sold_has_included(b) && b->points_used == 0 && b->points_earned == 0 &&
	       b->payable == sold_due(b);
}

static int fold(struct folding *f)
{
	const Trib__V1__Sale *b = f->e->sale;
	int64_t stored = 0, bonus = 0;
	int r = check_amounts(f, b);

	if (r == 0 && b->is_walk_in && !has_nothing_of_member(f->e))
		return fold_refuse(f, "a walk-in sale has something that needs an account");
	if (r == 0 && b->membership != NULL && membership_fault(f->e) != NULL)
		return fold_refuse(f, membership_fault(f->e));
	if (r == 0)
		r = check_points(f, b);
	if (r == 0)
		r = fold_tenders(f, b, &stored);
	if (r < 0)
		return r;
	if (f->value_in != 0)
		return fold_refuse(f, "a sale must not put value on the card");
	if (f->value_out != stored)
		return fold_refuse(f, "the slices taken do not add up to the stored value tender");
	if (entry_package(f->e) != NULL && !is_only_uses(f, b))
		return fold_refuse(f, "a package pays for something other than its uses");
	r = fold_taken(f, 0, &bonus);
	if (r == 0)
		r = fold_total(f, TOTAL_SALE, TENDER_NONE, LEDGER_UNIT_BONUS, bonus);
	if (r == 0)
		r = fold_revenue(f, b);
	if (r == 0)
		r = fold_total(f, TOTAL_SALE, TENDER_NONE, LEDGER_UNIT_POINTS, b->points_earned);
	if (r == 0)
		r = fold_total(f, TOTAL_REDEMPTION, TENDER_NONE, LEDGER_UNIT_POINTS,
			       b->points_used);
	return r < 0 ? r : fold_points(f, b->points_earned, b->points_used);
}

static int64_t amount(const Trib__V1__Entry *e)
{
	return e->sale->payable;
}

const struct entry_kind kind_sale = {
	.verb = ORDER_SALE,
	.is_from_store = true,
	.moves_value = true,
	.amount = amount,
	.fold = fold,
	.total = { TOTAL_SALE, "sale" },
};
