#include "common/core/till/membership_plan.h"

#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/ledger/tier_status.h"
#include "common/core/till/sale_price.h"

const Trib__V1__MembershipPlan *membership_plan_named(const Trib__V1__RuleSet *rules,
						      const char *id)
{
	for (size_t i = 0; rules != NULL && i < rules->n_memberships; i++) {
		if (strcmp(rules->memberships[i]->id, id) == 0)
			return rules->memberships[i];
	}
	return NULL;
}

const Trib__V1__MembershipPlan *membership_plan_find(const struct till_context *t, const char *id)
{
	const Trib__V1__RuleSet *r = t->rules;
	char region[REGION_TEXT_BYTES];
	struct cart here = cart_of_context(t, region);

	for (size_t i = 0; t->book != NULL && i < r->n_memberships; i++) {
		if (strcmp(r->memberships[i]->id, id) == 0 &&
		    rule_book_gives(t->book, r->n_top_ups + i, &here))
			return r->memberships[i];
	}
	return NULL;
}

bool membership_plan_is_earned(const struct till_context *t, const struct account *acc,
			       const Trib__V1__MembershipPlan *plan)
{
	size_t rank = tier_rank(t->rules, acc->tier);

	for (size_t i = 0; acc->memberships != NULL && i < acc->memberships->n_awards; i++) {
		if (strcmp(acc->memberships->awards[i]->tier, acc->tier) == 0)
			return false;
	}
	return rank > 0 && rank >= tier_rank(t->rules, plan->tier) &&
	       t->rules->tiers[rank - 1]->reach != NULL;
}

Trib__V1__Membership membership_of_plan(const struct till_context *t,
					const Trib__V1__MembershipPlan *plan, int32_t first_day)
{
	Trib__V1__Membership m = TRIB__V1__MEMBERSHIP__INIT;

	m.plan = plan->id;
	m.tier = plan->tier;
	m.first_day = first_day;
	m.last_day = plan->days > 0 ? first_day + plan->days - 1 :
				      membership_last_day(first_day, plan->months);
	m.has_gives_tier = m.gives_tier = first_day == t->business_day;
	return m;
}
