/* Checks and posts what entries do with coupons (till/coupon.h); called by fold_entry(). */
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/folding.h"
#include "common/core/ledger/items.h"

#define WRONG_UNIT "an effect has a unit that this kind of entry does not move"

int fold_coupons_gained(struct folding *f, int32_t party, int64_t gain)
{
	int64_t n = gain < 0 ? -gain : gain;
	int r = (gain < 0 ? fold_credit : fold_debit)(f, LEDGER_ISSUED, LEDGER_UNIT_USES, party, 0,
						      n);

	return r < 0 ? r :
		       (gain < 0 ? fold_debit : fold_credit)(f, LEDGER_USES, LEDGER_UNIT_USES, 0, 0,
							     n);
}

/* Only HQ issues coupons, so their lots have its numbers. Its entries may leave out the terms. */
static bool is_coupon(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *x)
{
	if (x->unit != TRIB__V1__UNIT__UNIT_USES || x->bonus != 0 || x->lot < 1 ||
	    x->lot > LOT_SEQ_MAX)
		return false;
	return e->node == 0 ||
	       (effect_has_item(x) && x->terms->per_use == 1 && x->terms->principal == 1);
}

/* Whether the i-th effect is the sale's first coupon of a rule that gave a discount. */
static bool pays_for_discount(const Trib__V1__Entry *e, size_t i)
{
	const char *rule = e->effects[i]->terms->item;

	if (entry_coupon(e, rule) != e->effects[i])
		return false;
	for (size_t k = 0; k < e->sale->n_discounts; k++) {
		if (strcmp(e->sale->discounts[k]->rule, rule) == 0)
			return true;
	}
	return false;
}

static int fold_coupon(struct folding *f, size_t i)
{
	const Trib__V1__Entry *e = f->e;
	int64_t gain = e->effects[i]->principal;

	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_SALE:
		if (gain != -1 || !pays_for_discount(e, i))
			return fold_refuse(f, "a coupon is taken without a discount of its rule");
		return fold_coupons_gained(f, e->node, gain);
	case TRIB__V1__ENTRY__BODY_REFUND:
	case TRIB__V1__ENTRY__BODY_REVERSAL:
		if (entry_refund(e) == NULL || entry_refund(e)->rest != 0 ||
		    gain != (e->body_case == TRIB__V1__ENTRY__BODY_REFUND ? 1 : -1))
			return fold_refuse(
				f, "only the refund that completes a sale returns its coupon");
		return fold_coupons_gained(f, e->node, gain);
	case TRIB__V1__ENTRY__BODY_ADJUSTED: /* its account is closed */
		return gain == -1 ? fold_coupons_gained(f, 0, gain) : fold_refuse(f, WRONG_UNIT);
	case TRIB__V1__ENTRY__BODY_SLICES_RETURNED:
	case TRIB__V1__ENTRY__BODY_GRANTED:
	case TRIB__V1__ENTRY__BODY_MOVED:
		return gain < 0 ? 0 : fold_refuse(f, "this kind of entry must not take value in");
	case TRIB__V1__ENTRY__BODY_RELEASED:
	case TRIB__V1__ENTRY__BODY_MADE_GOOD:
		return gain > 0 ? 0 : fold_refuse(f, "a release must only fill the pool");
	case TRIB__V1__ENTRY__BODY_BOOKED_LATE:
	case TRIB__V1__ENTRY__BODY_COUPON_ISSUED:
		return 0; /* their own functions post them */
	default:
		return fold_refuse(f, WRONG_UNIT);
	}
}

int fold_coupons(struct folding *f)
{
	int r = 0;

	for (size_t i = 0; i < f->e->n_effects && r == 0; i++) {
		const Trib__V1__SliceEffect *x = f->e->effects[i];

		if (x->unit != TRIB__V1__UNIT__UNIT_VALUE && x->unit != TRIB__V1__UNIT__UNIT_POINTS)
			r = is_coupon(f->e, x) ? fold_coupon(f, i) : fold_refuse(f, WRONG_UNIT);
	}
	return r;
}

static const char *issued_fault(const Trib__V1__Entry *e)
{
	return e->decision != NULL && e->decision->request != NULL ? NULL : "names no key";
}

static int fold_issued(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;
	const Trib__V1__SliceEffect *x = e->n_effects == 1 && f->n_coupons == 1 ? e->effects[0] :
										  NULL;

	if (x == NULL || e->decision == NULL || e->points_owed != 0 ||
	    x->lot != lot_id(0, 0, e->decision->no) || x->principal != 1 || !effect_has_item(x) ||
	    x->terms->principal != 1 || x->terms->per_use != 1)
		return fold_refuse(f, "must issue one coupon, as its own lot");
	return fold_coupons_gained(f, 0, 1);
}

const struct entry_kind kind_coupon_issued = {
	.moves_value = true,
	.fault = issued_fault,
	.fold = fold_issued,
};
