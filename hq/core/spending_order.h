/* Compares what one node would give for a sale with what the sale would take if that node held more of the
 * account's value. HQ moves value by the result, so that many stores act like one.
 *
 * The *spending order* is that of lots_take(): the lot that expires first, and in each lot what the account type's
 * `consumption` says. A node's choice *breaks* that order only if the member could lose by it:
 *
 *   - it skips value that another node holds, and that expires before some of the choice; or
 *   - it has less bonus under `bonus_first`, or less principal under `principal_first`.
 *
 * A choice that merely skips an older lot breaks nothing. Otherwise most sales in another store would wait for a
 * recall, and take from the usual store what that store needs offline. */
#ifndef TRIB_HQ_SPENDING_ORDER_H
#define TRIB_HQ_SPENDING_ORDER_H

#include "common/core/ledger/holdings.h"

struct spending_order { /* about 200 KB */
	struct account all; /* the slices of several nodes, added up by lot */
	size_t n_skipped;
	struct holdings_move skipped[HOLDINGS_MAX_MOVES]; /* see spending_order_is_broken() */
};

/* Begin with the pool's slices. */
void spending_order_init(struct spending_order *o, const struct account *pool);

/* Add the n slices of another node. A slice that does not fit is left out, which can only hide a break. */
void spending_order_add(struct spending_order *o, const struct slice *slices, size_t n);

/* True if the n moves, which one of the nodes has chosen for the need, break the order. If they are less than
 * need->amount, the rest may be any value. o->skipped then has what a sale would take in their place, by lot. */
bool spending_order_is_broken(struct spending_order *o, const struct holdings_need *need,
			      const struct holdings_move *moves, size_t n);

/* Remove from o->skipped what these n slices can give, and return its sum. */
int64_t spending_order_claim(struct spending_order *o, const struct slice *slices, size_t n);

#endif
