/* Finds the expired value of an account, and builds the entry that removes it.
 *
 * The node that holds a slice writes its expiry: a store for its own slices, HQ for the pool.
 */
#ifndef TRIB_CORE_EXPIRED_H
#define TRIB_CORE_EXPIRED_H

#include "common/core/till/till.h"

/* True if a part of a slice that this node holds has expired. */
bool account_has_expired(const struct account *acc, int32_t today);

/* Make the entry by which all that has expired leaves the account; at most HOLDINGS_MAX_MOVES
 * slices at once. Fills body, effects, account and rules_version, in arena memory. ERR_NOT_FOUND:
 * nothing has expired. ERR_FULL; or the errors of account_fold(). */
int MUST_CHECK expired_decide(const struct till_context *t, const struct account *acc,
			      struct arena *a, Trib__V1__Entry *ret_entry);

#endif
