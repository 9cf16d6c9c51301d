/* Posts top-ups to the books; called by fold_entry(). */
#include "common/core/ledger/folding.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/items.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/money.h"
#include "common/core/till/till.h"

/* Add up what the rules gave. */
static int add_gives(struct folding *f, const Trib__V1__TopUp *b, int64_t *ret_bonus,
		     int64_t *ret_points)
{
	int64_t bonus = 0, points = 0;

	if (b->n_gives - (entry_tier_given(f->e) != NULL) > RULES_MAX_TOP_UPS)
		return fold_refuse(f, "too many rewards");
	for (size_t i = 0; i < b->n_gives; i++) {
		const Trib__V1__RuleGive *g = b->gives[i];

		if (!money_is_amount(g->bonus, 0) || !money_is_amount(g->points, 0))
			return fold_refuse(f, "a reward is out of bounds");
		if (g->uses != 0)
			return fold_refuse(f, "a reward must not have uses");
		bonus += g->bonus;
		points += g->points;
	}
	if (bonus > AMOUNT_MAX || points > AMOUNT_MAX)
		return fold_refuse(f, "the rewards are larger than an operation may be");
	*ret_bonus = bonus;
	*ret_points = points;
	return 0;
}

/* Check that the first value effect issues all of this entry's own lot. */
static int check_lot(struct folding *f, int64_t paid, int64_t bonus)
{
	const Trib__V1__Entry *e = f->e;
	const Trib__V1__SliceEffect *x = NULL;

	if (f->n_value != 1 && e->top_up->from_balance == 0)
		return fold_refuse(f, "a top-up must issue exactly one lot");
	for (size_t i = 0; i < e->n_effects && x == NULL; i++) {
		if (e->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			x = e->effects[i];
	}
	if (x == NULL || x->lot != lot_id(e->node, e->incarnation, e->seq))
		return fold_refuse(f, "a top-up issues a lot that is not its own");
	if (x->principal != paid)
		return fold_refuse(f, "the principal issued is not the amount paid");
	if (x->bonus != bonus)
		return fold_refuse(f, "the bonus issued is not what the rules gave");
	if (x->terms == NULL || x->terms->principal != paid || x->terms->bonus != bonus)
		return fold_refuse(f, "the lot's terms do not match what was issued");
	if (e->top_up->package == NULL ?
		    x->terms->item != NULL :
		    x->terms->item == NULL || strcmp(x->terms->item, e->top_up->package) != 0)
		return fold_refuse(f, "the lot's item is not the package that was sold");
	return 0;
}

/* Check and post what the balance pays (EN20). No day total has it, because no money comes in. */
static int fold_from_balance(struct folding *f, const Trib__V1__TopUp *b)
{
	const Trib__V1__Entry *e = f->e;
	int64_t bonus;

	if (b->package == NULL || entry_package(e) != e->effects[0])
		return fold_refuse(f, "the balance pays for something other than a package");
	if (f->value_out != b->from_balance || f->n_value > SALE_MAX_LOTS + 1 ||
	    f->value_in != e->effects[0]->principal + e->effects[0]->bonus)
		return fold_refuse(f, "the slices taken do not add up to the stored value tender");
	for (size_t i = 1; i < e->n_effects; i++) {
		const Trib__V1__LotTerms *t = e->effects[i]->terms;

		if (t == NULL || t->principal + t->bonus < 1) /* no refund could put it back */
			return fold_refuse(f, "a slice leaves without its lot's terms");
		if (t->item != NULL)
			return fold_refuse(f, "a package pays for something other than its uses");
	}
	return fold_taken(f, 1, &bonus);
}

static int fold(struct folding *f)
{
	const Trib__V1__TopUp *b = f->e->top_up;
	enum total_kind kind = b->without_bonus ? TOTAL_TOP_UP_WITHOUT_BONUS : TOTAL_TOP_UP;
	enum tender_kind tender = tender_parse(b->tender);
	int32_t store = f->e->node; /* the lot's issuer as well */
	int64_t bonus, points;
	int r = add_gives(f, b, &bonus, &points);

	if (r < 0)
		return r;
	if (!money_is_amount(b->paid, 0) || !money_is_amount(b->from_balance, 0) ||
	    !money_is_amount(b->paid + b->from_balance, 1))
		return fold_refuse(f, "paid is out of bounds");
	if (tender == TENDER_NONE || (tender == TENDER_KIND_STORED_VALUE) != (b->paid == 0))
		return fold_refuse(f, "this tender cannot pay for a top-up");
	if (b->without_bonus && b->n_gives > 0)
		return fold_refuse(f, "a top-up without a bonus has one");
	r = check_lot(f, b->paid + b->from_balance, bonus);
	if (r == 0 && b->from_balance > 0)
		r = fold_from_balance(f, b);
	if (r == 0)
		r = fold_debit(f, LEDGER_TENDER_CLEARING, LEDGER_UNIT_MONEY, store, (int32_t)tender,
			       b->paid);
	if (r == 0)
		r = fold_credit(f, LEDGER_PRINCIPAL, LEDGER_UNIT_MONEY, store, 0,
				b->paid + b->from_balance);
	if (r == 0)
		r = fold_debit(f, LEDGER_ISSUED, LEDGER_UNIT_BONUS, store, 0, bonus);
	if (r == 0)
		r = fold_credit(f, LEDGER_BONUS, LEDGER_UNIT_BONUS, store, 0, bonus);
	if (r == 0)
		r = fold_total(f, kind, tender, LEDGER_UNIT_MONEY, b->paid);
	if (r == 0)
		r = fold_total(f, kind, TENDER_NONE, LEDGER_UNIT_BONUS, bonus);
	return r < 0 ? r : fold_points_given(f, kind, points);
}

static int64_t amount(const Trib__V1__Entry *e)
{
	return e->top_up->paid;
}

static const char *fault(const Trib__V1__Entry *e)
{
	const char *reason = e->top_up->reason;

	return reason == NULL || text_is_valid(reason, REASON_MAX) ? NULL :
								     "the reason is not valid";
}

const struct entry_kind kind_top_up = {
	.verb = ORDER_TOP_UP,
	.is_from_store = true,
	.moves_value = true,
	.amount = amount,
	.fault = fault,
	.fold = fold,
	.total = { TOTAL_TOP_UP, "top_up" },
	.other_total = { TOTAL_TOP_UP_WITHOUT_BONUS, "top_up_without_bonus" },
};
