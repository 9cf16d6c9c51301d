/* Records in an entry what a paid membership has saved its member.
 *
 *   sale, top-up    + each discount and bonus of a rule that needs a paid tier
 *   refund          − the part of these that comes back
 *   reversal        the opposite of its refund
 *
 * Invariants
 *   EN31 A customer's cancellation of a membership pays at most its price less the savings that the node
 *        knows. A saving names its period, so it follows that period through transfers and merges.
 *   EN32 Only HQ's sum of the savings decides what is due. If a cancellation has kept more, the account lists
 *        the difference, and an exception stays open until it is paid. */
#ifndef TRIB_CORE_SAVINGS_H
#define TRIB_CORE_SAVINGS_H

#include "common/core/till/till.h"

/* The next three set e->savings. They are in the arena, and borrow their rules' ids. ERR_FULL: the arena is. */

/* Those of a priced sale, for a member with the periods `f`. f may be NULL. */
int MUST_CHECK savings_of_sale(const struct till_context *t, const Trib__V1__MembershipFacts *f,
			       const Trib__V1__Sale *sale, struct arena *a, Trib__V1__Entry *e);

/* Those of the top-up `e`. */
int MUST_CHECK savings_of_top_up(const struct till_context *t, const Trib__V1__MembershipFacts *f,
				 struct arena *a, Trib__V1__Entry *e);

/* Take back those of the entry `of`, which `e` refunds or undoes. Of a sale, that is the share of the pieces or the
 * money that come back. Of a top-up, it is the bonus that the member does not keep. */
int MUST_CHECK savings_take_back(const Trib__V1__Entry *of, struct arena *a, Trib__V1__Entry *e);

/* Add the entry's savings to those of their periods. f may be NULL. */
void savings_add(const Trib__V1__Entry *e, const Trib__V1__MembershipFacts *f);

#endif
