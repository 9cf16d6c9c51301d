/* Posts refunds of top-ups, and their reversals, to the books; called by fold_entry(). */
#include "common/core/ledger/folding.h"

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/lot_records.h"
#include "common/core/money.h"

/* What the value effects take from the top-up's lot and from its credit lot. */
struct taken {
	const Trib__V1__SliceEffect *lot, *credit; /* or NULL */
	int64_t principal; /* of both */
	int64_t credited; /* what HQ puts into the credit lot */
};

static int check_body(struct folding *f, const Trib__V1__RefundTopUp *b)
{
	if (!b->has_cause || b->cause == TRIB__V1__REFUND_CAUSE__REFUND_CAUSE_NONE)
		return fold_refuse(f, "the refund has no cause");
	if (!money_is_amount(b->amount, 0) || !money_is_amount(b->bonus, 0) ||
	    !money_is_amount(b->to_balance, 0) || !money_is_amount(b->to_balance_before, 0) ||
	    !money_is_amount(b->rest, 0) || b->amount + b->rest > AMOUNT_MAX)
		return fold_refuse(f, "the refund's amount or rest is out of bounds");
	if (!money_is_amount(b->points_clawed_back, 0))
		return fold_refuse(f, "the points clawed back are out of bounds");
	if (!money_is_amount(b->used, 0) || !money_is_amount(b->given, 0) ||
	    !money_is_amount(b->expired, 0) || !money_is_amount(b->back, 0) ||
	    !money_is_amount(b->issued_bonus, 0))
		return fold_refuse(f, "what was used of the lot, or given for it, is impossible");
	if (b->of_seq < 1 || top_up_lot(f->e, b) == 0)
		return fold_refuse(f, "the receipt's number is out of bounds");
	if (f->e->node != 0 && !fold_is_earlier(f, b->of_incarnation, b->of_seq))
		return fold_refuse(f, "the receipt is later than its refund");
	return 0;
}

/* Find what the effects take. They may take nothing but the lot and its credit lot. */
static int find_taken(struct folding *f, const Trib__V1__RefundTopUp *b, struct taken *ret)
{
	const Trib__V1__Entry *e = f->e;
	int64_t lot = top_up_lot(e, b);
	int64_t sign = f->is_undo ? 1 : -1, bonus = 0;

	*ret = (struct taken){ 0 };
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];

		if (x->unit != TRIB__V1__UNIT__UNIT_VALUE || effect_pays_for_package(e, x))
			continue;
		if (x->lot == lot_credit(lot) && x->principal > 0 && x->bonus == 0 &&
		    top_up_is_credited(e, b)) {
			ret->credited = x->principal;
			continue;
		}
		if (x->lot == lot)
			ret->lot = x;
		else if (x->lot == lot_credit(lot))
			ret->credit = x;
		else
			return fold_refuse(f, "the lot taken is not the top-up's");
		if (x->principal * sign < 0 || x->bonus * sign < 0)
			return fold_refuse(f, "a refund of a top-up gives value");
		ret->principal += sign * x->principal;
		bonus += sign * x->bonus;
	}
	if (ret->lot == NULL && ret->credit == NULL)
		return fold_refuse(f, "a refund of a top-up must take its lot");
	if (bonus != b->bonus || (ret->credit != NULL && ret->credit->bonus != 0))
		return fold_refuse(f, "the lot's effect does not match the refund");
	return 0;
}

/* Check that the refund pays out what lot_due() says. */
static int check_amount(struct folding *f, const Trib__V1__RefundTopUp *b, const struct taken *t)
{
	int64_t sign = f->is_undo ? 1 : -1;
	int64_t pays = t->credit != NULL ? sign * t->credit->principal : 0;
	const Trib__V1__LotTerms *terms = t->lot != NULL ? t->lot->terms : t->credit->terms;
	/* A credit lot's terms have what was issued in all as its principal. */
	int64_t paid = terms == NULL ? 0 :
				       terms->principal - (t->lot == NULL ? b->issued_bonus : 0);
	bool is_by_merchant = b->cause == TRIB__V1__REFUND_CAUSE__REFUND_BY_MERCHANT;
	int64_t due, left;

	if (terms == NULL || paid < 1)
		return fold_refuse(f, "a refund of a top-up must have its lot's terms");
	if (t->lot != NULL) {
		left = paid + b->issued_bonus - b->used - b->expired - b->back -
		       sign * (t->lot->principal + t->lot->bonus);
		if (terms->bonus != b->issued_bonus || (b->is_again ? left < 0 : left != 0))
			return fold_refuse(
				f, "used, expired and taken value do not add up to the lot");
	}
	if (t->lot != NULL || b->is_again) {
		due = lot_due(paid, b->issued_bonus, b->used, is_by_merchant);
		pays += due > b->given ? due - b->given : 0;
	}
	if (pays != b->amount + b->to_balance)
		return fold_refuse(f, "the amount is not what the use of the lot leaves");
	return 0;
}

static bool has_effect(const struct folding *f, const Trib__V1__SliceBack *s)
{
	int64_t sign = f->is_undo ? -1 : 1;

	for (size_t i = 0; i < f->e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = f->e->effects[i];

		if (x->lot == s->lot && effect_pays_for_package(f->e, x))
			return x->principal == sign * s->principal && x->bonus == sign * s->bonus;
	}
	return false;
}

/* Check and post what returns to the lots that paid (EN20). The database compares it with what the top-up took
 * (B42), so that must have an entry. A slice of which everything expired has no effect. */
static int fold_to_balance(struct folding *f, const Trib__V1__RefundTopUp *b)
{
	int64_t principal = 0, bonus = 0;
	size_t n_unmatched = 0;
	int r = fold_slices_back(f, top_up_store(f->e, b), &principal, &bonus);

	if (r < 0)
		return r;
	if (principal + bonus != b->to_balance)
		return fold_refuse(
			f,
			"the returned slices and the tenders do not add up to the refund's amount");
	for (size_t i = 0; i < f->e->n_effects; i++)
		n_unmatched += effect_pays_for_package(f->e, f->e->effects[i]);
	for (size_t i = 0; i < b->n_slices_back; i++) {
		const Trib__V1__SliceBack *s = b->slices_back[i];

		if (b->of_incarnation == 0 || lot_uncredit(s->lot) == top_up_lot(f->e, b))
			return fold_refuse(f, "value comes back to a lot that never had it");
		if (s->principal == 0 && s->bonus == 0)
			continue;
		if (!has_effect(f, s))
			return fold_refuse(f, "the effects do not match the returned slices");
		n_unmatched--;
	}
	return n_unmatched == 0 ? 0 : fold_refuse(f, "a value effect is not a returned slice");
}

/* Post what is paid out and what the lot loses. If the member gets less than the principal that was
 * left, the difference is for the bonus that was used; if more, the store pays for a part of it. */
static int fold_money(struct folding *f, const Trib__V1__RefundTopUp *b, int64_t principal)
{
	int32_t store = top_up_payer(f->e, b), issuer = top_up_store(f->e, b);
	bool is_credited = top_up_is_credited(f->e, b);
	/* party2 tells this cost from a write-off's, which is no part of the store's taxable sales. */
	int32_t mark = is_credited ? TENDER_KIND_STORED_VALUE : TENDER_NONE;
	int64_t kept = principal - b->amount - b->to_balance;
	int r = fold_debit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, issuer, 0, principal);

	if (r == 0 && is_credited)
		r = fold_credit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, issuer, 0, b->amount);
	else if (r == 0)
		r = fold_tender_out(f, b->paid_out);
	if (r == 0 && kept > 0)
		r = fold_credit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, store, mark, kept);
	else if (r == 0)
		r = fold_debit(f, LEDGER_PROMOTION_COST, LEDGER_UNIT_MONEY, store, mark, -kept);
	if (r == 0)
		r = fold_debit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, issuer, 0, b->bonus);
	return r < 0 ? r : fold_credit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, issuer, 0, b->bonus);
}

static int fold(struct folding *f)
{
	const Trib__V1__RefundTopUp *b = KIND_BODY(f->e, refund_top_up);
	enum total_kind kind = f->is_undo ? TOTAL_REVERSAL_REFUND_TOP_UP : TOTAL_REFUND_TOP_UP;
	enum tender_kind tender = tender_parse(b->paid_out->type);
	struct taken t;
	int r = check_body(f, b);

	if (r == 0)
		r = find_taken(f, b, &t);
	if (r == 0)
		r = check_amount(f, b, &t);
	if (r == 0)
		r = fold_to_balance(f, b);
	if (r < 0)
		return r;
	if (tender == TENDER_NONE || b->paid_out->amount != b->amount ||
	    (tender == TENDER_KIND_STORED_VALUE && t.credited != b->amount))
		return fold_refuse(f, "the tender does not match the refund's amount");
	r = fold_money(f, b, t.principal);
	if (r == 0)
		r = fold_total(f, kind, tender, LEDGER_UNIT_MONEY, b->amount);
	if (r == 0)
		r = fold_total(f, kind, TENDER_NONE, LEDGER_UNIT_BONUS, b->bonus);
	return r < 0 ? r : fold_points_taken(f, kind, b->points_clawed_back);
}

static int64_t amount(const Trib__V1__Entry *e)
{
	return KIND_BODY(e, refund_top_up)->amount;
}

static const char *fault(const Trib__V1__Entry *e)
{
	const char *reason = e->refund_top_up->reason;

	return reason == NULL || text_is_valid(reason, REASON_MAX) ? NULL :
								     "the reason is not valid";
}

static int64_t undo(const Trib__V1__Entry *of, Trib__V1__Reversal *ret)
{
	ret->refund_top_up = of->refund_top_up;
	return of->refund_top_up->points_clawed_back;
}

const struct entry_kind kind_refund_top_up = {
	.verb = ORDER_REFUND,
	.ends = ORDER_TOP_UP,
	.is_from_store = true,
	.moves_value = true,
	.amount = amount,
	.fault = fault,
	.fold = fold,
	.total = { TOTAL_REFUND_TOP_UP, "refund_top_up" },
	.undone_as = TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP,
	.undo = undo,
	.undone_total = { TOTAL_REVERSAL_REFUND_TOP_UP, "reversal_refund_top_up" },
};
