#include "common/core/ledger/tier_status.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/kinds.h"

_Static_assert(TIER_NAME_BYTES == ACCOUNT_TYPE_MAX, "a list must have room for any tier's name");

size_t tier_rank(const Trib__V1__RuleSet *r, const char *name)
{
	for (size_t i = 0; r != NULL && name != NULL && i < r->n_tiers; i++) {
		if (strcmp(r->tiers[i]->name, name) == 0)
			return i + 1;
	}
	return 0;
}

const char *tier_of_top_up(const Trib__V1__RuleSet *r, const char *has, int64_t paid)
{
	size_t least = tier_rank(r, has);

	for (size_t rank = r != NULL ? r->n_tiers : 0; rank > 0 && rank >= least; rank--) {
		const Trib__V1__Tier *t = r->tiers[rank - 1];

		if (t->reach != NULL && t->reach->is_top_up && paid >= t->reach->amount)
			return t->name;
	}
	return NULL;
}

const char *tier_highest(const Trib__V1__RuleSet *r, const char *earned,
			 const struct tier_list *paid, struct tier_list *ret_others)
{
	const char *highest = earned != NULL && earned[0] != '\0' ? earned : NULL;

	for (size_t i = 0; i < paid->n; i++) {
		if (highest == NULL || tier_rank(r, paid->names[i]) > tier_rank(r, highest))
			highest = paid->names[i];
	}
	ret_others->n = 0;
	for (size_t i = 0; highest != NULL && i <= paid->n; i++) {
		const char *name = i < paid->n ? paid->names[i] : earned;

		if (name != NULL && strcmp(name, highest) != 0)
			tier_list_add(ret_others, name);
	}
	return highest;
}

size_t entry_paid_tiers(const Trib__V1__Entry *e, char *const **ret_names)
{
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE) {
		*ret_names = e->sale->paid_tiers;
		return e->sale->n_paid_tiers;
	}
	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP) {
		*ret_names = e->top_up->paid_tiers;
		return e->top_up->n_paid_tiers;
	}
	*ret_names = NULL;
	return 0;
}

const char *entry_tier(const Trib__V1__Entry *e)
{
	const char *tier = NULL;

	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		tier = e->sale->tier;
	else if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		tier = e->top_up->tier;
	return tier != NULL && tier[0] != '\0' ? tier : NULL;
}

const char *entry_tier_given(const Trib__V1__Entry *e)
{
	const Trib__V1__Membership *m = entry_membership(e);

	if (m != NULL && m->gives_tier)
		return m->tier;
	if (e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP)
		return NULL;
	for (size_t i = 0; i < e->top_up->n_gives; i++) {
		if (e->top_up->gives[i]->tier != NULL)
			return e->top_up->gives[i]->tier;
	}
	return NULL;
}

static void set_tier(struct account *a, const char *tier)
{
	memset(a->tier, 0, sizeof(a->tier));
	memcpy(a->tier, tier, strnlen(tier, sizeof(a->tier) - 1));
}

static bool set_purchases(struct account *a, bool has_bought, bool is_first)
{
	if (a->has_bought || (!has_bought && a->is_first_purchase == is_first))
		return false;
	a->has_bought = has_bought;
	a->is_first_purchase = is_first;
	return true;
}

bool tier_status_fold(struct account *a, const Trib__V1__Entry *e)
{
	const char *given = entry_tier_given(e);

	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		return set_purchases(a, false, true);
	if (given != NULL) {
		if (entry_membership(e) != NULL)
			tier_list_add(&a->paid_tiers, given);
		else
			set_tier(a, given);
		a->tier_seq = e->seq;
	}
	return (e->body_case == TRIB__V1__ENTRY__BODY_SALE && set_purchases(a, true, false)) ||
	       given != NULL;
}

static bool learn_tier(struct account *a, const Trib__V1__AccountFacts *f)
{
	const char *tier = f->tier != NULL ? f->tier : "";
	struct tier_list paid;

	if (!f->has_tier_no || f->booked_seq < a->tier_seq || f->tier_no < a->tier_no)
		return false; /* ST2, ST3 */
	tier_list_init(&paid, f->paid_tiers, f->n_paid_tiers);
	if (f->tier_no == a->tier_no && strcmp(tier, a->tier) == 0 &&
	    tier_list_is_same(&paid, &a->paid_tiers))
		return false;
	set_tier(a, tier);
	a->paid_tiers = paid;
	a->tier_no = f->tier_no;
	return true;
}

bool tier_status_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store)
{
	bool is_changed = learn_tier(a, f);

	if (f->has_has_bought)
		is_changed |= set_purchases(a, f->has_bought, !f->has_bought);
	else if (strcmp(f->home_store, own_store) != 0) /* we lack its history */
		is_changed |= set_purchases(a, false, false);
	return is_changed;
}

static const char *fault(const Trib__V1__Entry *e)
{
	const Trib__V1__TierChanged *b = e->tier_changed;

	if (!e->has_account)
		return "names no account";
	if (!text_is_valid(b->tier, ACCOUNT_TYPE_MAX - 1) ||
	    !text_is_valid(b->was, ACCOUNT_TYPE_MAX - 1) ||
	    !tier_names_are_valid(b->other_tiers, b->n_other_tiers) ||
	    (b->given != NULL && !text_is_valid(b->given, ACCOUNT_TYPE_MAX - 1)))
		return "the tier is not valid text";
	if (b->reason != NULL && !text_is_valid(b->reason, DECISION_REASON_MAX))
		return "the reason is not valid";
	return NULL;
}

const struct entry_kind kind_tier_changed = { .fault = fault };
