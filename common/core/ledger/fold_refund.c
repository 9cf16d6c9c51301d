/* Posts refunds of sales, and their reversals, to the books; called by fold_entry(). */
#include "common/core/ledger/folding.h"

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/money.h"

static enum total_kind total_of(const struct folding *f)
{
	return f->is_undo ? TOTAL_REVERSAL_REFUND : TOTAL_REFUND;
}

static int check_receipt(struct folding *f, const Trib__V1__Refund *b)
{
	const Trib__V1__Entry *e = f->e;
	bool is_own = !b->has_of_node || b->of_node == e->node;

	if (!money_is_amount(b->amount,
			     returned_has_lines(b->returned) || b->has_days_used ? 0 : 1) ||
	    !money_is_amount(b->rest, 0) || b->amount + b->rest > AMOUNT_MAX)
		return fold_refuse(f, "the refund's amount or rest is out of bounds");
	if (b->of_seq < 1 || b->of_incarnation > INCARNATION_MAX ||
	    (b->has_of_node && (b->of_node < 1 || b->of_node > NODE_MAX)))
		return fold_refuse(f, "the receipt's number is out of bounds");
	if (is_own && !fold_is_earlier(f, b->of_incarnation, b->of_seq))
		return fold_refuse(f, "the receipt is later than its refund");
	if (!money_is_amount(b->points_clawed_back, 0))
		return fold_refuse(f, "the points clawed back are out of bounds");
	if (b->days_used < 0)
		return fold_refuse(f, "the days used are out of bounds");
	if (!money_is_amount(b->saved, 0))
		return fold_refuse(f, "the savings are out of bounds");
	if (b->for_services < 0 || b->for_services > b->amount)
		return fold_refuse(f, "the refund's amount or rest is out of bounds");
	if (!e->has_account &&
	    (!is_own || b->n_back > 0 || b->n_credited > 0 || b->points_clawed_back != 0 ||
	     b->points_returned != 0 || b->is_of_membership))
		return fold_refuse(
			f,
			"a refund without an account only pays out, for its own store's sale"); /* CT8 */
	return 0;
}

/* Check that no line loses what had come back of it, and that they gain the refund's amount. */
static int check_lines(struct folding *f, const Trib__V1__Refund *b)
{
	const Trib__V1__Returned *from = b->returned_before, *to = b->returned;
	const char *why = returned_fault(from) != NULL ? returned_fault(from) : returned_fault(to);
	int64_t sum = 0;

	if (why != NULL)
		return fold_refuse(f, why);
	if (!money_is_amount(b->points_returned, 0) || !money_is_amount(b->paid_by_points, 0) ||
	    (b->points_returned == 0 && b->paid_by_points != 0))
		return fold_refuse(f, "the points returned are out of bounds");
	if (!returned_has_lines(to))
		return !returned_has_lines(from) && b->n_discounts == 0 && b->points_returned == 0 ?
			       0 :
			       fold_refuse(f, "discounts or points come back without lines");
	if (from != NULL && from->n_amounts != to->n_amounts)
		return fold_refuse(f, "the receipt's lines change in number");
	for (size_t i = 0; i < to->n_amounts; i++) {
		struct line_back back = returned_by(b, i);

		if (back.amount < 0 || back.qty_milli < 0)
			return fold_refuse(f, "less of a line is back than before");
		sum += back.amount;
	}
	return sum == b->amount ? 0 :
				  fold_refuse(f, "the lines do not add up to the refund's amount");
}

/* The lot that the refund issues if it puts money of other tenders onto the card. If HQ refunds, that is an
 * issued lot of the store that sold, because that store has the money. */
static int64_t own_lot(const struct folding *f)
{
	if (f->e->node == 0 && f->e->decision != NULL)
		return lot_id(entry_revenue_store(f->e), 0, f->e->decision->no);
	return lot_id(f->e->node, f->at_incarnation, f->at_seq);
}

static int check_back(struct folding *f, const Trib__V1__SliceBack *s)
{
	if (s->lot == own_lot(f) && f->e->node != 0) /* HQ does that for a transfer's receiver */
		return fold_refuse(f, "value comes back to a lot that never had it");
	if (s->lot <= 0 || s->issuer != lot_issuer(s->lot))
		return fold_refuse(f, "the issuer is not the one in the lot's number");
	if (!money_is_amount(s->principal, 0) || !money_is_amount(s->bonus, 0) ||
	    !money_is_amount(s->expired_bonus, 0))
		return fold_refuse(f, "a returned slice is out of bounds");
	if (s->by_hq < 0 || s->by_hq > s->bonus + s->expired_bonus || s->by_issuer < 0 ||
	    s->by_issuer > s->bonus + s->expired_bonus + (s->by_hq > 0) - s->by_hq)
		return fold_refuse(f, "the bearers get back more than the bonus");
	if (s->expired_principal != 0)
		return fold_refuse(f, "a refund must not let principal expire");
	if (s->bonus != 0 && s->expired_bonus != 0)
		return fold_refuse(f, "a lot has both expired and unexpired bonus");
	if (s->of_closed != 0 &&
	    (s->lot != lot_credit(s->lot) || s->bonus != 0 || s->expired_bonus > s->of_closed ||
	     s->of_closed > s->principal + s->expired_bonus))
		return fold_refuse(f, "what comes back to a closed lot goes to a wrong one");
	if (s->principal == 0 && s->bonus == 0 && s->expired_bonus == 0)
		return fold_refuse(f, "a returned slice is empty");
	return 0;
}

static int match_credit(struct folding *f, const Trib__V1__SliceEffect *x, int64_t credited)
{
	const Trib__V1__LotTerms *t = x->terms;

	if (x->lot != own_lot(f) || x->bonus != 0 ||
	    x->principal != (f->is_undo ? -1 : 1) * credited)
		return fold_refuse(f, "a value effect is not a returned slice");
	if (!f->is_undo && (t == NULL || t->principal != credited || t->bonus != 0 ||
			    t->has_expires || t->item != NULL))
		return fold_refuse(f, "the lot's terms do not match what was issued");
	return 0;
}

/* Check that the value effects are the body's slices, in their order, and then the lot that is
 * issued for `credited`. A slice of which everything expired has no effect. */
static int match_effects(struct folding *f, const Trib__V1__Refund *b, int64_t credited)
{
	const Trib__V1__Entry *e = f->e;
	int64_t sign = f->is_undo ? -1 : 1;
	size_t k = 0;

	for (size_t i = 0; i < b->n_back; i++) {
		const Trib__V1__SliceBack *s = b->back[i];

		if (s->principal == 0 && s->bonus == 0)
			continue;
		while (k < e->n_effects && e->effects[k]->unit != TRIB__V1__UNIT__UNIT_VALUE)
			k++;
		if (k == e->n_effects || e->effects[k]->lot != s->lot ||
		    e->effects[k]->principal != sign * s->principal ||
		    e->effects[k]->bonus != sign * s->bonus)
			return fold_refuse(f, "the effects do not match the returned slices");
		k++;
	}
	for (; k < e->n_effects; k++) {
		int r;

		if (e->effects[k]->unit != TRIB__V1__UNIT__UNIT_VALUE)
			continue;
		r = match_credit(f, e->effects[k], credited);
		if (r < 0)
			return r;
		credited = 0; /* another one would have to move nothing, and none may */
	}
	return credited == 0 ? 0 : fold_refuse(f, "no effect puts the refund onto the card");
}

/* The second party of a promotion cost: the store that sold, negated, if another node refunds. It decides whose VAT
 * changes. */
static int32_t other_seller(const struct folding *f, int32_t store)
{
	return store != f->e->node ? -store : 0;
}

/* Take back the cost of a slice's bonus. The others' parts are rounded each by itself, so together they
 * may get back a fen more than that, which the store bears then. */
static int fold_borne(struct folding *f, int32_t store, const Trib__V1__SliceBack *s)
{
	int64_t rest = s->bonus + s->expired_bonus - s->by_hq - s->by_issuer;
	int32_t seller = other_seller(f, store);
	int r = fold_credit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, 0, seller, s->by_hq);

	if (r == 0)
		r = fold_credit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, s->issuer, seller,
				s->by_issuer);
	if (r < 0)
		return r;
	if (rest < 0)
		return fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, store, seller,
				  -rest);
	return fold_credit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, store, seller, rest);
}

/* Post one slice that comes back. Bonus that expired at once is posted in and out again. */
static int fold_back(struct folding *f, int32_t store, const Trib__V1__SliceBack *s)
{
	int64_t bonus = s->bonus + s->expired_bonus;
	int r = fold_credit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, s->issuer, 0, s->principal);

	if (r == 0)
		r = fold_debit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, s->issuer, 0, bonus);
	if (r == 0)
		r = fold_credit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, s->issuer, 0, bonus);
	if (r == 0)
		r = fold_debit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, s->issuer, 0, s->expired_bonus);
	if (r == 0)
		r = fold_credit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, s->issuer, 0,
				s->expired_bonus);
	return r < 0 ? r : fold_borne(f, store, s);
}

int fold_slices_back(struct folding *f, int32_t seller, int64_t *ret_principal, int64_t *ret_bonus)
{
	Trib__V1__SliceBack **back;
	size_t n = entry_slices_back(f->e, &back);
	int64_t principal = 0, bonus = 0;
	int r = 0;

	if (n > ENTRY_MAX_EFFECTS)
		return fold_refuse(f, "too many returned slices");
	for (size_t i = 0; i < n && r == 0; i++) {
		const Trib__V1__SliceBack *s = back[i];

		r = check_back(f, s);
		if (r < 0)
			return r;
		for (size_t k = 0; k < i; k++) {
			if (back[k]->lot == s->lot)
				return fold_refuse(f, "a lot appears twice in the returned slices");
		}
		r = fold_back(f, seller, s);
		principal += s->principal;
		bonus += s->bonus + s->expired_bonus;
	}
	if (r < 0)
		return r;
	*ret_principal = principal;
	*ret_bonus = bonus;
	return 0;
}

/* Post all slices that come back, and their totals. *ret_stored is their sum. */
static int fold_stored(struct folding *f, const Trib__V1__Refund *b, int64_t credited,
		       int64_t *ret_stored)
{
	int64_t principal = 0, bonus = 0;
	int r = fold_slices_back(f, entry_revenue_store(f->e), &principal, &bonus);

	if (r == 0)
		r = match_effects(f, b, credited);
	if (r == 0 && b->n_back > 0)
		r = fold_total(f, total_of(f), TENDER_KIND_STORED_VALUE, LEDGER_UNIT_MONEY,
			       principal + bonus);
	if (r == 0)
		r = fold_total(f, total_of(f), TENDER_NONE, LEDGER_UNIT_BONUS, bonus);
	if (r == 0)
		*ret_stored = principal + bonus;
	return r;
}

/* Post what the other tenders got back. *ret_others is their sum. */
static int fold_paid_out(struct folding *f, const Trib__V1__Refund *b, int64_t *ret_others)
{
	int64_t sum = 0;
	int r = 0;

	if (b->n_paid_out > SALE_MAX_TENDERS)
		return fold_refuse(f, "too many tenders");
	for (size_t i = 0; i < b->n_paid_out && r == 0; i++) {
		const Trib__V1__Tender *t = b->paid_out[i];
		enum tender_kind kind = tender_parse(t->type);

		if (kind == TENDER_NONE || kind == TENDER_KIND_STORED_VALUE ||
		    !money_is_amount(t->amount, 1))
			return fold_refuse(f, "a tender is unknown or out of bounds");
		if (t->has_received_by && t->received_by != b->of_node)
			return fold_refuse(f,
					   "a tender names another store than the one that sold");
		sum += t->amount;
		r = fold_tender_out(f, t);
		if (r == 0)
			r = fold_total(f, total_of(f), kind, LEDGER_UNIT_MONEY, t->amount);
	}
	if (r == 0)
		*ret_others = sum;
	return r;
}

/* Post what goes onto the card instead of back to other tenders. *ret_credited is its sum. */
static int fold_credited(struct folding *f, const Trib__V1__Refund *b, int64_t *ret_credited)
{
	enum total_kind kind = f->is_undo ? TOTAL_REVERSAL_REFUND_TO_CARD : TOTAL_REFUND_TO_CARD;
	int64_t sum = 0;
	int r;

	if (b->n_credited == 0)
		return 0;
	if (b->n_paid_out > 0 && f->e->node != 0)
		return fold_refuse(f, "the refund both pays out and puts onto the card");
	if (b->n_credited > SALE_MAX_TENDERS)
		return fold_refuse(f, "too many tenders");
	for (size_t i = 0; i < b->n_credited; i++) {
		enum tender_kind tender = tender_parse(b->credited[i]->type);

		if (tender == TENDER_NONE || tender == TENDER_KIND_STORED_VALUE ||
		    !money_is_amount(b->credited[i]->amount, 1))
			return fold_refuse(f, "a tender is unknown or out of bounds");
		sum += b->credited[i]->amount;
	}
	if (!money_is_amount(sum, 1))
		return fold_refuse(f, "the refund's amount or rest is out of bounds");
	*ret_credited = sum;
	r = fold_credit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, lot_issuer(own_lot(f)), 0, sum);
	return r < 0 ? r : fold_total(f, kind, TENDER_KIND_STORED_VALUE, LEDGER_UNIT_MONEY, sum);
}

/* Debit `fen`, or credit its opposite if it is below 0. */
static int debit_signed(struct folding *f, enum ledger_account account, int32_t party1,
			int32_t party2, int64_t fen)
{
	return fen < 0 ? fold_credit(f, account, LEDGER_UNIT_MONEY, party1, party2, -fen) :
			 fold_debit(f, account, LEDGER_UNIT_MONEY, party1, party2, fen);
}

/* Post a store's revenue at the list price, and the cost of what was taken off it. Amounts below 0 take it back. */
static int post_revenue(struct folding *f, int32_t store, int64_t paid, int64_t off, int64_t by_hq)
{
	int32_t seller = other_seller(f, store);
	int r = debit_signed(f, LEDGER_PROMOTION_COST, 0, seller, by_hq);

	if (r == 0)
		r = debit_signed(f, LEDGER_PROMOTION_COST, store, seller, off - by_hq);
	return r < 0 ? r : debit_signed(f, LEDGER_REVENUE, store, 0, -paid - off);
}

static int fold_revenue(struct folding *f, const Trib__V1__Refund *b)
{
	int64_t off = b->paid_by_points, by_hq = 0;

	for (size_t i = 0; i < b->n_discounts; i++) {
		const Trib__V1__DiscountBack *d = b->discounts[i];

		if (d->amount < 1 || d->amount > AMOUNT_MAX - off || d->by_hq < 0 ||
		    d->by_hq > d->amount)
			return fold_refuse(f, "a discount is out of bounds");
		off += d->amount;
		by_hq += d->by_hq;
	}
	return post_revenue(f, entry_revenue_store(f->e), -b->amount, -off, -by_hq);
}

int fold_sale_stands(struct folding *f, const Trib__V1__SaleStands *s, int64_t refunded,
		     enum ledger_account bearer, int32_t node)
{
	int r;

	if (s == NULL)
		return refunded == 0 ? 0 :
				       fold_refuse(f, "a refund that does not count names no sale");
	if (!money_is_amount(refunded, -AMOUNT_MAX) || !money_is_amount(s->off, -AMOUNT_MAX) ||
	    !money_is_amount(s->by_hq, -AMOUNT_MAX))
		return fold_refuse(f, "a refund that does not count is out of bounds");
	r = debit_signed(f, bearer, node, 0, refunded);
	return r < 0 ? r : post_revenue(f, s->store, refunded, s->off, s->by_hq);
}

static int fold(struct folding *f)
{
	const Trib__V1__Refund *b = KIND_BODY(f->e, refund);
	int64_t stored = 0, others = 0, credited = 0;
	int r = check_receipt(f, b);

	if (r == 0)
		r = fold_paid_out(f, b, &others);
	if (r == 0)
		r = fold_credited(f, b, &credited);
	if (r == 0)
		r = fold_stored(f, b, credited, &stored);
	if (r < 0)
		return r;
	if (stored + others + credited != b->amount)
		return fold_refuse(
			f,
			"the returned slices and the tenders do not add up to the refund's amount");
	r = check_lines(f, b);
	if (r == 0)
		r = fold_revenue(f, b);
	if (r == 0)
		r = fold_total(f, total_of(f), TENDER_NONE, LEDGER_UNIT_POINTS,
			       b->points_clawed_back);
	if (r == 0)
		r = fold_total(f, f->is_undo ? TOTAL_REDEMPTION : TOTAL_REVERSAL_REDEMPTION,
			       TENDER_NONE, LEDGER_UNIT_POINTS, b->points_returned);
	return r < 0 ? r : fold_points(f, b->points_returned, b->points_clawed_back);
}

static int64_t amount(const Trib__V1__Entry *e)
{
	return KIND_BODY(e, refund)->amount;
}

static int64_t undo(const Trib__V1__Entry *of, Trib__V1__Reversal *ret)
{
	ret->refund = of->refund;
	return of->refund->points_clawed_back - of->refund->points_returned;
}

const struct entry_kind kind_refund = {
	.verb = ORDER_REFUND,
	.ends = ORDER_SALE,
	.is_from_store = true,
	.moves_value = true,
	.amount = amount,
	.fold = fold,
	.total = { TOTAL_REFUND, "refund" },
	.other_total = { TOTAL_REFUND_TO_CARD, "refund_to_card" },
	.undone_as = TRIB__V1__REVERSAL__WHAT_REFUND,
	.undo = undo,
	.undone_total = { TOTAL_REVERSAL_REFUND, "reversal_refund" },
	.undone_other_total = { TOTAL_REVERSAL_REFUND_TO_CARD, "reversal_refund_to_card" },
};
