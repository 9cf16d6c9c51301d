/* Decides how refunds and redemptions are undone (till.h); called by trib-store's core. */
#include "common/core/till/till.h"

#include "common/core/ids.h"
#include "common/core/ledger/draft.h"
#include "common/core/ledger/kinds.h"
#include "common/core/till/savings.h"

/* Of a package or a coupon, we fetch only the whole uses that lack (EN2). */
static struct till_need need_of(const Trib__V1__SliceEffect *f, int64_t lacking)
{
	int64_t step = effect_has_item(f) ? f->terms->per_use : 1;

	return (struct till_need){ .unit = (int32_t)f->unit,
				   .amount = (lacking + step - 1) / step * step,
				   .lot = f->lot,
				   .is_part = effect_has_item(f) };
}

/* Find the first lot of which we no longer hold all that the entry put back, and return what is
 * missing. The amount is 0 if nothing is. */
static struct till_need missing(const struct account *acc, const Trib__V1__Entry *of)
{
	for (size_t i = 0; i < of->n_effects; i++) {
		const Trib__V1__SliceEffect *f = of->effects[i];
		const struct slice *held;
		int64_t principal = f->principal, bonus = f->bonus;

		if (f->unit == TRIB__V1__UNIT__UNIT_POINTS || f->principal + f->bonus < 0)
			continue;
		held = account_find(acc, (int32_t)f->unit, f->lot);
		if (held != NULL) {
			principal -= held->principal;
			bonus -= held->bonus;
		}
		if (principal > 0 || bonus > 0)
			return need_of(f,
				       (principal > 0 ? principal : 0) + (bonus > 0 ? bonus : 0));
	}
	return (struct till_need){ 0 };
}

/* Add the entry's effects on value and coupons with the opposite sign. */
static int add_opposite(const Trib__V1__Entry *of, struct draft *d)
{
	for (size_t i = 0; i < of->n_effects; i++) {
		const Trib__V1__SliceEffect *f = of->effects[i];
		Trib__V1__LotTerms *terms;
		int r;

		if (f->unit == TRIB__V1__UNIT__UNIT_POINTS)
			continue;
		if (f->terms == NULL)
			return ERR_INVALID;
		terms = draft_terms_copy(d, f->terms);
		if (terms == NULL)
			return ERR_FULL;
		r = draft_add(d, f->unit, f->lot, -f->principal, -f->bonus, terms);
		if (r < 0)
			return r;
	}
	return 0;
}

/* The coupon that the refund put back is used again, or elsewhere (EN7). */
static enum code lack_coupon(const struct account *acc, const Trib__V1__Entry *of,
			     struct till_facts *facts)
{
	for (size_t i = 0; i < of->n_effects; i++) {
		if (of->effects[i]->lot == facts->need.lot && effect_has_item(of->effects[i]))
			facts->coupon.rule = of->effects[i]->terms->item;
	}
	(void)items_find(acc, facts->need.unit, facts->need.lot, &facts->coupon.lot);
	return CODE_COUPON_UNAVAILABLE;
}

/* The points that a refund has both returned and taken back. */
static int64_t points_both_ways(const Trib__V1__Entry *of)
{
	const Trib__V1__Refund *r = of->refund;

	if (of->body_case != TRIB__V1__ENTRY__BODY_REFUND)
		return 0;
	return r->points_returned < r->points_clawed_back ? r->points_returned :
							    r->points_clawed_back;
}

enum code reversal_decide(const struct till_context *t, const struct account *acc,
			  const Trib__V1__Entry *of, struct arena *a, Trib__V1__Entry *ret_entry,
			  struct till_facts *ret_facts)
{
	Trib__V1__Entry e = *ret_entry;
	struct till_facts facts = draft_facts(acc, t->today);
	struct draft d;
	const struct entry_kind *k = kind_of(of);
	int64_t points, both;

	*ret_facts = facts;
	if (of->node != t->node || !draft_is_entry_of(of, acc) || k == NULL || k->undo == NULL)
		return CODE_INTERNAL;
	e.body_case = TRIB__V1__ENTRY__BODY_REVERSAL;
	e.reversal = arena_alloc(a, sizeof(*e.reversal));
	if (e.reversal == NULL)
		return CODE_INTERNAL;
	trib__v1__reversal__init(e.reversal);
	e.reversal->of_incarnation = of->incarnation;
	e.reversal->of_seq = of->seq;
	e.reversal->what_case = (Trib__V1__Reversal__WhatCase)k->undone_as;
	points = k->undo(of, e.reversal);
	both = points_both_ways(of);
	ret_facts->need = missing(acc, of);
	if (ret_facts->need.amount == 0 && of->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		ret_facts->need = (struct till_need){ /* goods may have come back in other stores */
						      .unit = TRIB__V1__UNIT__UNIT_VALUE,
						      .lot = top_up_lot(of, of->refund_top_up),
						      .takes_less = true
		};
	if (ret_facts->need.unit == TRIB__V1__UNIT__UNIT_USES)
		return lack_coupon(acc, of, ret_facts);
	if (ret_facts->need.amount > 0)
		return draft_shortage(t, acc);
	if (draft_init(&d, a, of->n_effects + acc->n_slices + 1) < 0 || add_opposite(of, &d) < 0 ||
	    draft_undo_points(&d, t, acc, of, both + (points > 0 ? points : 0),
			      both + (points < 0 ? -points : 0)) < 0 ||
	    savings_take_back(of, a, &e) < 0)
		return CODE_INTERNAL;
	if (draft_overfills(&d, acc, ret_facts))
		return CODE_FORBIDDEN;
	if (draft_finish(&d, t, acc, &e) < 0)
		return CODE_INTERNAL;
	*ret_entry = e;
	return CODE_OK;
}
