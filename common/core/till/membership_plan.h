/* Makes the membership that a plan of the rules sells. The store calls it for a sale, and HQ to verify
 * that sale. */
#ifndef TRIB_CORE_MEMBERSHIP_PLAN_H
#define TRIB_CORE_MEMBERSHIP_PLAN_H

#include "common/core/till/till.h"

#define RENEWAL_STEM_BYTES \
	29 /* of crm.renewal_order(). An order's number may add one digit (RN2) */

/* The plan with this id, also if it is not on sale; or NULL. `rules` may be NULL. */
const Trib__V1__MembershipPlan *membership_plan_named(const Trib__V1__RuleSet *rules,
						      const char *id);

static inline bool membership_plan_allows_price(const Trib__V1__MembershipPlan *plan, int64_t price)
{
	return price >= plan->min_price && price <= plan->price;
}

/* The plan with this id, borrowed from t->rules. NULL if it is not on sale at t's time and store. */
const Trib__V1__MembershipPlan *membership_plan_find(const struct till_context *t, const char *id);

/* Whether the member has earned the plan's tier or a higher one, as far as this store knows. An award does not count,
 * because a membership begins only after it. */
bool membership_plan_is_earned(const struct till_context *t, const struct account *acc,
			       const Trib__V1__MembershipPlan *plan);

/* The membership that begins on first_day. It borrows from the plan. */
Trib__V1__Membership membership_of_plan(const struct till_context *t,
					const Trib__V1__MembershipPlan *plan, int32_t first_day);

#endif
