/* The kinds of entries by which a store's incarnation ends, and what they post; called by
 * fold_entry().
 */
#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/folding.h"
#include "common/core/money.h"

static const char *incarnation_fault(int32_t node, uint32_t incarnation, const char *reason)
{
	if (node < 1 || node > NODE_MAX || incarnation < 1 || incarnation > INCARNATION_MAX)
		return "the store or its incarnation is out of bounds";
	return reason == NULL || text_is_valid(reason, DECISION_REASON_MAX) ?
		       NULL :
		       "the reason is not valid";
}

const struct entry_kind kind_incarnation_ended = { .is_from_store = true };

static const char *fenced_fault(const Trib__V1__Entry *e)
{
	return incarnation_fault(e->fenced->node, e->fenced->incarnation, e->fenced->reason);
}

const struct entry_kind kind_fenced = { .fault = fenced_fault };

static const char *closed_fault(const Trib__V1__Entry *e)
{
	return incarnation_fault(e->store_closed->node, 1, e->store_closed->reason);
}

const struct entry_kind kind_store_closed = { .fault = closed_fault };

/* ---- release ---- */

static const char *released_fault(const Trib__V1__Entry *e)
{
	return incarnation_fault(e->released->node, e->released->incarnation, e->released->reason);
}

/* Value only changes its holder, so nothing is posted. */
static int fold_released(struct folding *f)
{
	const Trib__V1__Entry *e = f->e;
	int64_t passed = e->body_case == TRIB__V1__ENTRY__BODY_RELEASED ? e->released->points_owed :
									  0;

	if (f->value_out != 0 || f->points_out != 0 || e->points_owed < 0 ||
	    e->points_owed > passed)
		return fold_refuse(f, "a release must only fill the pool");
	return 0;
}

const struct entry_kind kind_released = {
	.moves_value = true,
	.fault = released_fault,
	.fold = fold_released,
};

/* ---- what a late entry lacked ---- */

static int transfer(struct folding *f, enum ledger_unit unit, enum ledger_account debit,
		    int32_t debtor, enum ledger_account credit, int32_t creditor, int64_t amount)
{
	int r;

	if (amount < 0)
		return transfer(f, unit, credit, creditor, debit, debtor, -amount);
	r = fold_debit(f, debit, unit, debtor, 0, amount);

	return r < 0 ? r : fold_credit(f, credit, unit, creditor, 0, amount);
}

/* The late entry has lowered what the chain owes by all that it took. The member still has the part
 * that was missing, so the chain owes it again. If it only expired, nobody has lost it. */
static int fold_missing(struct folding *f, const Trib__V1__SliceEffect *x, int32_t node,
			bool is_lost)
{
	enum ledger_account given = is_lost ? LEDGER_CHAIN_LOSS : LEDGER_ISSUED;
	int32_t issuer = lot_issuer(x->lot), party = is_lost ? node : issuer;
	int r;

	if (x->unit == TRIB__V1__UNIT__UNIT_POINTS)
		return transfer(f, LEDGER_UNIT_POINTS, given, node, LEDGER_POINTS, 0, x->principal);
	if (x->unit == TRIB__V1__UNIT__UNIT_USES)
		return fold_coupons_gained(f, node, x->principal);
	r = transfer(f, LEDGER_UNIT_MONEY, is_lost ? LEDGER_CHAIN_LOSS : LEDGER_BREAKAGE, party,
		     LEDGER_PRINCIPAL, issuer, x->principal);
	if (r == 0 && !is_lost && x->principal > 0) /* the late entry's total has it as expired */
		r = fold_total(f, TOTAL_REVIVED, TENDER_NONE, LEDGER_UNIT_MONEY, x->principal);
	return r < 0 ? r :
		       transfer(f, LEDGER_UNIT_BONUS, given, party, LEDGER_BONUS, issuer, x->bonus);
}

static int fold_booked_late(struct folding *f)
{
	const Trib__V1__BookedLate *b = f->e->booked_late;
	int r = 0;

	if ((f->value_out + f->points_out != 0 && b->missing != TRIB__V1__MISSING__MISSING_LOST) ||
	    f->e->points_owed < 0)
		return fold_refuse(f, "what a late entry lacked is out of bounds");
	for (size_t i = 0; i < f->e->n_effects && r == 0; i++) {
		if (b->missing != TRIB__V1__MISSING__MISSING_RETURNED)
			r = fold_missing(f, f->e->effects[i], b->node,
					 b->missing == TRIB__V1__MISSING__MISSING_LOST);
	}
	return r < 0 ? r :
		       fold_sale_stands(f, b->sale, b->refunded_twice, LEDGER_CHAIN_LOSS, b->node);
}

static const char *booked_late_fault(const Trib__V1__Entry *e)
{
	return incarnation_fault(e->booked_late->node, e->booked_late->incarnation, NULL);
}

const struct entry_kind kind_booked_late = {
	.moves_value = true,
	.fault = booked_late_fault,
	.fold = fold_booked_late,
};

/* ---- what the pool lacked after HQ was restored ---- */

static int post_loss(struct folding *f)
{
	int r = 0;

	for (size_t i = 0; i < f->e->n_effects && r == 0; i++)
		r = fold_missing(f, f->e->effects[i], 0, true);
	return r;
}

static int fold_made_good(struct folding *f)
{
	int r = fold_released(f);

	return r < 0 ? r : post_loss(f);
}

const struct entry_kind kind_made_good = { .moves_value = true, .fold = fold_made_good };

static const char *recouped_fault(const Trib__V1__Entry *e)
{
	return e->decision != NULL ? NULL : "names no decision";
}

/* Its effects are negative, so it lowers the chain's loss. */
static int fold_recouped(struct folding *f)
{
	return f->value_in + f->points_in == 0 && f->e->points_owed == 0 ?
		       post_loss(f) :
		       fold_refuse(f, "must only take from the pool");
}

const struct entry_kind kind_recouped = {
	.moves_value = true,
	.fault = recouped_fault,
	.fold = fold_recouped,
};
