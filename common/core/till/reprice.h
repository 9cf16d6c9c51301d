/* Prices a sale or a top-up again, from the inputs that its entry records (design invariant 9).
 *
 * HQ compares the result with the entry. So it detects a store that gave other prices, bonuses or
 * points than the rules allow.
 */
#ifndef TRIB_CORE_REPRICE_H
#define TRIB_CORE_REPRICE_H

#include "common/core/till/till.h"

#define REPRICE_WHY_BYTES 640
#define REPRICE_ARENA_BYTES (1024u * 1024) /* enough for every entry */

/* The rule set of an entry's rules_version, and the store that wrote it; as in struct
 * till_context. */
struct reprice_by {
	const Trib__V1__RuleSet *rules;
	const struct rule_book *book;
	const char *store;
	int32_t region; /* of its certificate */
	const int32_t *moved_to; /* the regions that its entries may name instead */
	size_t n_moves;
};

/* True if rules decide what entries of this kind give. */
static inline bool reprice_is_needed(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
	       e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP;
}

/* True if the rules give exactly what the entry says. Otherwise ret_why is one line of UTF-8 with
 * both computations. fold_entry() must have accepted the entry. The arena needs REPRICE_ARENA_BYTES
 * of space, and is left as it was. Whether the inputs are true is not judged here. */
bool reprice_agrees(const struct reprice_by *by, const Trib__V1__Entry *e, struct arena *scratch,
		    char ret_why[REPRICE_WHY_BYTES]);

/* *ret = the body that a sale, or a top-up, would have by these rules if no budget were used up. It
 * borrows from the entry and the rules, and lies in the arena. Errors as of sale_price() and bonuses_collect(). */
int MUST_CHECK reprice_sale(const struct reprice_by *by, const Trib__V1__Entry *e, struct arena *a,
			    Trib__V1__Sale *ret);
int MUST_CHECK reprice_top_up(const struct reprice_by *by, const Trib__V1__Entry *e,
			      struct arena *a, Trib__V1__TopUp *ret);

#endif
