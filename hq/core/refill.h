/* Chooses an account's usual store, and decides its refills: grants without a want, by which the
 * account can pay in that store while it is offline. docs/internals/ledger/moving-value.md has the reasons.
 *
 *   booked entries, in order ──usual_fold()──> the usual store
 *            └──refill_is_caused_by()──> a refill is due ──refill_decide()──> a grant, or none
 *
 * Invariants
 *   AV1  Value moves only by grants and returns. The usual store is a hint: a wrong or lost one can
 *        cause a refusal, but never a wrong balance.
 *   AV2  HQ and the agent both get the target from rules_target().
 *   AV3  A refill takes only from the pool, and goes only to an online store. Value in transit to an
 *        offline store pays nowhere.
 *   AV4  A refill waits while the account has an open want. Otherwise it would take what a recall has
 *        just brought.
 *   AV5  Only a sale, top-up, refund, merge, reward, adjustment or import makes a refill due, with the
 *        returns of other stores that follow from it. So without trade, moves end.
 *   AV6  A store becomes the usual one only if HQ has granted its host value for a sale, which needs the
 *        present PIN if there is one. Otherwise a stolen host could attract any card's value.
 *   AV7  Refills count only against the quota `refilled`, and those of an import against none. Beyond the
 *        quota they wait, without an exception.
 *   AV10 HQ refills no blocked or merged account.
 *   AV11 The usual store gets what a sale takes first. If the pool has some of that, the store is refilled up to its
 *        target, however little it lacks. The refill leaves room for what another store is about to return of it.
 *   AV12 A store that has REFILL_MAX_SLICES of the account gets no refill. A full store would return each grant,
 *        and the refill would stay due for ever.
 *
 * AV8 is in the agent's journal_pin.c, and AV9 in its agent_refund.c. */
#ifndef TRIB_HQ_REFILL_H
#define TRIB_HQ_REFILL_H

#include "common/core/till/rules.h"
#include "hq/core/spending_order.h"
#include "hq/core/wants.h"

/* Holders are as of holder_of(). In each field, 0 is none. */
struct usual {
	int32_t store; /* a node; at first the home, unless that is ONLINE or HQ */
	int32_t last_seller; /* the holder of the last sale from stored value, unless it is the usual store */
	int32_t last_granted; /* the same for the last grant for a sale */
};

/* Whether a grant for this want is one for a sale (AV6). By W8, HQ has checked its PIN. */
bool usual_is_grant_for_sale(const struct wants_asked *asked);

/* Apply a booked entry of the account. Pass only entries of HQ, and of active hosts other than ONLINE's. */
void usual_fold(struct usual *u, const Trib__V1__Entry *e);

/* Whether a booked entry makes a refill of its account due (AV5). `usual_store` is a node. */
bool refill_is_caused_by(const Trib__V1__Entry *e, int32_t usual_store);

struct refill_sums { /* of an account's value, in fen */
	int64_t balance;
	struct slice_live held, pooled; /* the usual store's part of it, and the pool's */
	bool is_pool_sooner; /* a lot in the pool expires before another lot in the usual store */
};

/* False if refill_decide() would grant nothing, so that HQ need not read the account's slices. */
bool refill_may_be_due(const Trib__V1__AccountType *type, const struct refill_sums *s);

/* The remaining slices are for the store's own top-ups, and for the grants of its wants. */
#define REFILL_MAX_SLICES (ACCOUNT_MAX_SLICES - 128)

struct refill_case {
	const Trib__V1__AccountType *type;
	const struct wants_account
		*account; /* as read for a want of value; not active if blocked or merged */
	uint32_t stream; /* of the usual store */
	size_t n_slices; /* that it has of the account, or that are in transit to it; of all units */
	int32_t today;
	bool is_online, has_open_want;
	int64_t quota_left; /* in fen; HELD_MAX: no limit */
};

struct refill_decision {
	int64_t amount; /* to grant now, in fen; the pool has that much */
	bool stays_due;
};

/* `order` is memory for the call. */
struct refill_decision refill_decide(const struct refill_case *c, struct spending_order *order);

#endif
