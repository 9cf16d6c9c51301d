/* Computes the effects of a balance adjustment, which two users have approved.
 *
 * The caller begins an adjustment, offers each slice of the account, and then reads the verdict.
 * HQ can take value only from its own pool, so it may have to recall slices from stores first.
 * An adjustment is booked completely or not at all. */
#ifndef TRIB_HQ_ADJUSTMENT_H
#define TRIB_HQ_ADJUSTMENT_H

#include <stdbool.h>

#include "entry.pb-c.h"

#define ADJUSTMENT_MAX_SLICES 64

struct amounts {
	int64_t principal, bonus, points;
};

struct adjustment { /* it points into itself */
	Trib__V1__Entry *e; /* gets the effects */
	struct amounts lacking, away; /* still to be taken; what stores hold */
	bool is_scattered; /* it would need too many slices */
	Trib__V1__SliceEffect effects[ADJUSTMENT_MAX_SLICES], *list[ADJUSTMENT_MAX_SLICES];
	int64_t room; /* for further principal */
	Trib__V1__LotTerms terms;
};

enum adjustment_verdict {
	ADJUSTMENT_READY,
	ADJUSTMENT_RECALL, /* stores hold what is lacking */
	ADJUSTMENT_TOO_MUCH,
	ADJUSTMENT_SCATTERED,
	ADJUSTMENT_ABOVE_LIMIT, /* it adds principal, and the account would have too much */
};

/* The amounts of `change` have one sign. e has its decision already. Added principal may take
 * the account's to at most `principal_max` fen. */
void adjustment_begin(struct adjustment *a, const struct amounts *change, int64_t principal_max,
		      Trib__V1__Entry *e);

/* Offer each slice of the account, in the order in which they are to be taken. Holder 0 is the
 * pool. */
void adjustment_offer(struct adjustment *a, int32_t holder, int64_t lot, int64_t principal,
		      int64_t bonus);

enum adjustment_verdict adjustment_judge(const struct adjustment *a);

#endif
