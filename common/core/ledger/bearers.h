/* Splits the cost of a lot's bonus between the parties that pay for it, its bearers.
 *
 * When a customer spends bonus, somebody must bear the cost. The lot's terms name HQ's part and the
 * part of the store that issued the lot. The store that makes the sale bears the rest.
 */
#ifndef TRIB_CORE_BEARERS_H
#define TRIB_CORE_BEARERS_H

#include <stdbool.h>
#include <stdint.h>

#include "entry.pb-c.h"

/* The parts of a lot's whole bonus that HQ and the issuer bear, in hundredths of a fen: the sum of
 * each rule's bonus times its percent. This unit avoids rounding when rules with different bearers
 * add bonus to the same lot. */
struct bearers {
	int64_t hq, issuer;
};

struct borne { /* their parts of some of the bonus, in fen */
	int64_t hq, issuer;
};

static inline bool bearers_are_named(struct bearers b)
{
	return b.hq != 0 || b.issuer != 0;
}

/* Read the bearers from a lot's terms, which may be NULL, or write them into the terms. */
struct bearers bearers_of(const Trib__V1__LotTerms *t);
void bearers_put(Trib__V1__LotTerms *t, struct bearers b);

/* True if no part is below 0, and both together are at most the bonus. */
bool bearers_are_sound(const Trib__V1__LotTerms *t);

/* What HQ and the issuer bear when `used` fen of the lot's bonus are spent, each rounded down. t
 * must pass bearers_are_sound(), or be NULL. */
struct borne bearers_bear(const Trib__V1__LotTerms *t, int64_t used);

#endif
