/* Finds the packages that are on sale, and chooses the lot that serves a use (items.h). */
#ifndef TRIB_CORE_PACKAGE_H
#define TRIB_CORE_PACKAGE_H

#include "common/core/till/till.h"

#define PACKAGE_MAX_USES 10000

/* The package of that id in the rule set, whether it is on sale or not; or NULL. `rules` may be NULL. */
const Trib__V1__Package *package_find(const Trib__V1__RuleSet *rules, const char *id);

/* The same, but NULL also if it is not on sale at the time and store of `t`. */
const Trib__V1__Package *package_on_sale(const struct till_context *t, const char *id);

/* True if the i-th package of t->rules is on sale. */
bool package_is_on_sale(const struct till_context *t, size_t i);

/* Choose the lot that serves the uses, into facts->package. All uses of a sale come from one lot: the one
 * that ends first among those that have enough within reach.
 *
 * CODE_OK: this node holds enough of facts->package. If a lot that ends earlier is elsewhere, facts->need
 * asks for it. CODE_INSUFFICIENT_HERE: only other nodes hold enough, and facts->need says what lacks.
 * CODE_PAUSED: only a paused lot has enough (EN10).
 * CODE_PACKAGE_EXPIRED: only a lot after its last day has enough (EN3). Else CODE_USES_SHORT. */
enum code package_choose(const struct till_context *t, const struct account *acc,
			 const struct package_command *cmd, struct till_facts *facts);

#endif
