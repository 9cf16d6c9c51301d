/* Computes how much expired principal HQ can give back to an account (revive).
 *
 * This is the principal that has expired, less what was revived before. Only the account's
 * entries `expired` and `revived` are needed for that. Refunds of top-ups do not count, because
 * they never pay out expired value. */
#ifndef TRIB_HQ_REVIVAL_H
#define TRIB_HQ_REVIVAL_H

#include "common/core/arena.h"
#include "common/core/ledger/holdings.h"

#define REVIVAL_MAX_LOTS 4096

struct revival_lot {
	int64_t lot;
	int64_t expired; /* principal, less what was brought back */
	int64_t issued_ms, issued_principal;
};

struct revival {
	size_t n;
	struct revival_lot lots[REVIVAL_MAX_LOTS];
};

/* Add one of these entries; their order does not matter. ERR_FULL: they have too many lots. */
int MUST_CHECK revival_add(struct revival *r, const Trib__V1__Entry *e);

/* Make the entry that brings it all back, at most HOLDINGS_MAX_MOVES lots at once. Fills body,
 * effects and account, in arena memory. ERR_NOT_FOUND: there is nothing to bring back. ERR_FULL. */
int MUST_CHECK revival_decide(const struct revival *r, const uint8_t id[ACCOUNT_ID_BYTES],
			      const char *reason, struct arena *a, Trib__V1__Entry *ret_entry);

#endif
