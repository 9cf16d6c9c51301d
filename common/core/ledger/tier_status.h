/* Tracks an account's tier status at a store: its tiers, and whether it has made a purchase yet.
 *
 * HQ decides tiers and sends them in AccountFacts. A store can also give a tier by itself, for a
 * single top-up that is large enough, or for a membership that begins today. The invariants call
 * both a top-up.
 *
 * Invariants
 *   ST1  A store never ends a tier by itself, so no member loses a tier while the store is offline. It only
 *        leaves out a paid tier that it knows to be paused or refunded.
 *   ST2  A tier that a top-up gave at this store stays until HQ sends a decision that it made after
 *        booking that top-up. Otherwise an older decision could take the tier away again.
 *   ST3  Of all tiers that HQ sends, the one that HQ decided last applies, in whatever order they
 *        arrive.
 *   ST4  Once the store knows of a sale of the account, no later sale counts as its first purchase.
 */
#ifndef TRIB_CORE_TIER_STATUS_H
#define TRIB_CORE_TIER_STATUS_H

#include "common/core/ledger/account.h"
#include "down.pb-c.h"

#define TIER_GIVE_RULE "tiers" /* RuleGive.rule of a tier: the rule file's list that gives it */

/* The tier's position in the rule set, from 1; 0 if the set has none of that name. Both may be
 * NULL. */
size_t tier_rank(const Trib__V1__RuleSet *r, const char *name);

/* The highest tier that a top-up of `paid` fen reaches by itself. NULL if there is none, or if the
 * account's tier `has` is higher. Borrowed from r, which may be NULL. */
const char *tier_of_top_up(const Trib__V1__RuleSet *r, const char *has, int64_t paid);

/* The highest of the earned or given tier and the paid ones, or NULL. All others that hold go into
 * *ret_others. r and `earned` may be NULL. The result is borrowed from `earned` or `paid`. */
const char *tier_highest(const Trib__V1__RuleSet *r, const char *earned,
			 const struct tier_list *paid, struct tier_list *ret_others);

/* The earned or given tier at which a sale or top-up was priced, and the tier that it gives; NULL:
 * none. */
const char *entry_tier(const Trib__V1__Entry *e);
const char *entry_tier_given(const Trib__V1__Entry *e);

/* The paid tiers at which a sale or top-up was priced. Returns their number. */
size_t entry_paid_tiers(const Trib__V1__Entry *e, char *const **ret_names);

/* Apply one of the store's own entries to the account. True if the tier status has changed. */
bool tier_status_fold(struct account *a, const Trib__V1__Entry *e);

/* Apply HQ's facts of the account, however old they are. True if the tier status has changed. */
bool tier_status_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store);

#endif
