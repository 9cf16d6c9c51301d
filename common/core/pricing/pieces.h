/* Computes quantity promotions, such as "the cheapest of three is free" or "any three for 20
 * yuan".
 */
#ifndef TRIB_CORE_PRICING_PIECES_H
#define TRIB_CORE_PRICING_PIECES_H

#include "common/core/pricing/run.h"

/* The number of pieces in the covered lines at these prices. Pieces that cost 0 fen do not
 * count. */
int64_t pieces_count(const struct run *run, const int64_t *prices);

/* What a rule with `buy` takes off the covered lines at these prices, before any limit. `value` is
 * the rule's. If there are too few pieces for one set, *ret_lacks says how many more it takes. */
int64_t pieces_off(const struct run *run, const struct rule *rule, int64_t value,
		   const int64_t *prices, int64_t *ret_lacks);

#endif
