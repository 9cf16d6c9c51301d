/* The kinds of entries about cards, merged accounts, the old system and rewards; called by fold_entry(). */
#include "common/core/ids.h"
#include "common/core/ledger/folding.h"
#include "common/core/money.h"

static const char *blocked_fault(const Trib__V1__Entry *e)
{
	return e->card.len == ACCOUNT_ID_BYTES && !e->has_account ?
		       NULL :
		       "a block must name a card, and no account";
}

const struct entry_kind kind_card_blocked = { .is_from_store = true, .fault = blocked_fault };

static const char *decision_fault(const Trib__V1__Entry *e)
{
	return e->decision != NULL && e->has_account ? NULL : "names no decision, or no account";
}

static const char *changed_fault(const Trib__V1__Entry *e)
{
	const Trib__V1__CardChanged *b = e->card_changed;

	if (e->card.len != ACCOUNT_ID_BYTES || (b->has_into && b->into.len != ACCOUNT_ID_BYTES) ||
	    (b->transfer != NULL && b->transfer->receiver.len != ACCOUNT_ID_BYTES) ||
	    (b->new_card_masked != NULL && b->new_card.len != ACCOUNT_ID_BYTES))
		return "a card or account is not 16 bytes";
	if (b->pause != NULL && b->pause->n_periods % 4 != 0)
		return "a paused period is not named by four numbers";
	return decision_fault(e);
}

const struct entry_kind kind_card_changed = { .fault = changed_fault };

/* ---- merged accounts: the chain owes the same as before, so nothing is posted ---- */

static int fold_debt_returned(struct folding *f)
{
	return f->e->n_effects == 0 && f->e->points_owed < 0 ?
		       0 :
		       fold_refuse(f, "must only lower a points debt");
}

const struct entry_kind kind_debt_returned = {
	.is_from_store = true,
	.moves_value = true,
	.fold = fold_debt_returned,
};

static int check_only_takes(struct folding *f)
{
	return f->value_in + f->points_in == 0 && f->e->points_owed == 0 ?
		       0 :
		       fold_refuse(f, "must only take from the pool");
}

static const char *moved_fault(const Trib__V1__Entry *e)
{
	return e->moved->into.len == ACCOUNT_ID_BYTES ? decision_fault(e) :
							"account id is not 16 bytes";
}

const struct entry_kind kind_moved = {
	.moves_value = true,
	.fault = moved_fault,
	.fold = check_only_takes,
};

/* ---- the old system ---- */

static enum ledger_account bearer_of(const Trib__V1__Entry *e, enum ledger_unit unit)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_REWARDED) /* it has no principal */
		return LEDGER_ISSUED;
	if (e->body_case != TRIB__V1__ENTRY__BODY_ADJUSTED ||
	    e->adjusted->ledger_account == LEDGER_OPENING_BALANCE)
		return LEDGER_OPENING_BALANCE;
	return unit == LEDGER_UNIT_MONEY ? LEDGER_CHAIN_LOSS : LEDGER_ISSUED;
}

static enum total_kind total_of(const struct folding *f)
{
	bool is_down = f->e->body_case == TRIB__V1__ENTRY__BODY_ADJUSTED &&
		       f->value_in + f->points_in == 0;

	return is_down ? TOTAL_ADJUSTED_DOWN : kind_of(f->e)->total.number;
}

/* Post a change of what the chain owes against what bears it for the store. */
static int post(struct folding *f, int32_t store, enum ledger_account owed, enum ledger_unit unit,
		int32_t issuer, int64_t change)
{
	int64_t amount = change < 0 ? -change : change;
	int r = (change < 0 ? fold_credit : fold_debit)(f, bearer_of(f->e, unit), unit, store, 0,
							amount);

	if (r == 0)
		r = (change < 0 ? fold_debit : fold_credit)(f, owed, unit, issuer, 0, amount);
	return r < 0 ? r : fold_total(f, total_of(f), TENDER_NONE, unit, amount);
}

static int post_effects(struct folding *f, int32_t store)
{
	int r = 0;

	for (size_t i = 0; i < f->e->n_effects && r == 0; i++) {
		const Trib__V1__SliceEffect *x = f->e->effects[i];

		if (x->unit == TRIB__V1__UNIT__UNIT_USES) /* fold_coupons() has posted it */
			continue;
		if (x->unit == TRIB__V1__UNIT__UNIT_POINTS) {
			r = post(f, store, LEDGER_POINTS, LEDGER_UNIT_POINTS, 0, x->principal);
			continue;
		}
		r = post(f, store, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, lot_issuer(x->lot),
			 x->principal);
		if (r == 0)
			r = post(f, store, LEDGER_BONUS, LEDGER_UNIT_BONUS, lot_issuer(x->lot),
				 x->bonus);
	}
	return r;
}

static int post_new_lots(struct folding *f, int32_t store)
{
	const Trib__V1__Entry *e = f->e;

	if (f->value_out + f->points_out != 0 || e->points_owed != 0)
		return fold_refuse(f, "must only fill the pool");
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];

		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    (e->decision == NULL || x->lot != lot_id(store, 0, e->decision->no) ||
		     x->terms == NULL || x->terms->principal != x->principal ||
		     x->terms->bonus != x->bonus))
			return fold_refuse(f, "must issue all of its own lot of incarnation 0");
	}
	return post_effects(f, store);
}

static int fold_issued(struct folding *f)
{
	return post_new_lots(f, f->e->issued->store);
}

static int64_t principal_of(const Trib__V1__Entry *e)
{
	int64_t sum = 0;

	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *x = e->effects[i];

		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    money_is_amount(x->principal, -AMOUNT_MAX))
			sum += x->principal;
	}
	return sum < 0 ? -sum : sum;
}

static const char *issued_fault(const Trib__V1__Entry *e)
{
	return e->card.len == ACCOUNT_ID_BYTES ? decision_fault(e) : "names no card";
}

const struct entry_kind kind_issued = {
	.moves_value = true,
	.amount = principal_of,
	.fault = issued_fault,
	.fold = fold_issued,
	.total = { TOTAL_ISSUED, "issued" },
};

static int fold_booked_out(struct folding *f)
{
	int r = check_only_takes(f);

	return r < 0 ? r : post_effects(f, f->e->booked_out->store);
}

const struct entry_kind kind_booked_out = {
	.moves_value = true,
	.amount = principal_of,
	.fault = decision_fault,
	.fold = fold_booked_out,
	.total = { TOTAL_BOOKED_OUT, "booked_out" },
};

static int fold_adjusted(struct folding *f)
{
	return check_only_takes(f) == 0 ? post_effects(f, 0) : post_new_lots(f, 0);
}

const struct entry_kind kind_adjusted = {
	.moves_value = true,
	.amount = principal_of,
	.fault = decision_fault,
	.fold = fold_adjusted,
	.total = { TOTAL_ADJUSTED_UP, "adjusted_up" },
	.other_total = { TOTAL_ADJUSTED_DOWN, "adjusted_down" },
};

/* ---- rewards: like any bonus, a reward becomes a cost when it is spent ---- */

static const char *rewarded_fault(const Trib__V1__Entry *e)
{
	return e->decision != NULL && e->decision->reward == NULL ? "names no campaign" :
								    decision_fault(e);
}

static int fold_rewarded(struct folding *f)
{
	const Trib__V1__SliceEffect *x = f->e->n_effects == 1 ? f->e->effects[0] : NULL;

	if (x == NULL || (x->unit != TRIB__V1__UNIT__UNIT_POINTS &&
			  (x->principal != 0 || !money_is_amount(x->bonus, 1) || x->terms == NULL ||
			   x->terms->hq_bears != 100 * x->bonus)))
		return fold_refuse(f, "must give points, or a bonus that HQ bears");
	return post_new_lots(f, 0);
}

const struct entry_kind kind_rewarded = {
	.moves_value = true,
	.fault = rewarded_fault,
	.fold = fold_rewarded,
	.total = { TOTAL_REWARDED, "rewarded" },
};
