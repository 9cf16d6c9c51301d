/* Writes an account's memberships as JSON, the same for a store's API and for HQ's. */
#ifndef TRIB_IO_MEMBERSHIP_JSON_H
#define TRIB_IO_MEMBERSHIP_JSON_H

#include <jansson.h>

#include "common/core/ledger/membership.h"

/* A new object with `memberships` and `paid_until`, as they are on `today`. f must be queued. `rules` have
 * the names of the plans, and may be NULL. Aborts when out of memory. */
json_t *memberships_json(const Trib__V1__MembershipFacts *f, const Trib__V1__RuleSet *rules,
			 int32_t today);

#endif
