/* Moves value between nodes: chooses the slices that leave one node, and adds them at the other.
 *
 * Value never moves directly between stores. One store returns slices to HQ's pool, and HQ grants
 * them to the other store. A "need" describes what is to be moved.
 *
 *                    slices returned                     grant
 *   store A's slice ─────────────────> HQ's pool ───────────────────> store B's slice
 *                     (entry)           (entry)   in transit until an entry of B covers it
 *
 * Invariants
 *   H1  The receiving node gets exactly the principal and the bonus that left the other node. Every
 *       move records both amounts, never only their sum.
 *   H2  A move splits a slice by the need's `consumption`. It takes what a sale would take first, or
 *       with HOLDINGS_LATEST_FIRST what a sale would leave. Pro rata, many small moves keep the lot's
 *       ratio: the first T fen that leave a slice contain floor(T * bonus / (principal + bonus)) fen
 *       of bonus, with principal and bonus as issued, as long as the slice has that ratio.
 *   H3  The expired part of a slice moves only if the need names the slice's lot.
 *   H4  A need that names a lot also gets the slices of that lot's credit lot (ids.h), unless it
 *       has `is_part`.
 *   H5  One move has at most HOLDINGS_MAX_MOVES slices. If more would be needed, the smallest
 *       slices are left out. Otherwise many tiny slices could keep larger ones from moving.
 *   H6  A slice with an item moves only if the need names its lot, or has `takes_items` (EN2).
 */
#ifndef TRIB_CORE_HOLDINGS_H
#define TRIB_CORE_HOLDINGS_H

#include "common/core/ledger/account.h"
#include "common/core/ledger/draft.h"
#include "down.pb-c.h"

#define HOLDINGS_HQ "HQ" /* the pool's name among holders */
#define HOLDINGS_STRANDED "stranded" /* the name for all fenced hosts together */
#define FACTS_MAX_HOLDERS 1024
#define HOLDINGS_MAX_MOVES 512 /* slices moved at once: so many fit one entry or message */

enum holdings_order {
	HOLDINGS_SOONEST_FIRST, /* by expiry, as a sale takes them */
	HOLDINGS_LATEST_FIRST
};

struct holdings_need {
	int32_t unit; /* Trib__V1__Unit */
	int64_t amount; /* > 0 */
	int64_t lot; /* only from this one, even if it is expired; 0: any */
	int32_t today;
	enum holdings_order order;
	Trib__V1__Consumption consumption; /* of the account's type; 0: pro rata */
	bool is_part, takes_items; /* H4, H6 */
};

struct holdings_move {
	const struct slice *slice; /* borrowed from the account */
	int64_t principal, bonus; /* one of them above 0 */
};

/* True if the need splits slices pro rata. One that names a lot always does, as a package's uses do. */
bool holdings_is_pro_rata(const struct holdings_need *need);

/* True if a need that names the lot `wanted` gets slices of `lot` (H4). */
bool holdings_is_of_lot(int64_t lot, int64_t wanted);

/* Choose slices of `from`, or parts of them, for need->amount. ret has space for
 * HOLDINGS_MAX_MOVES. Returns their sum, which is below the amount if `from` has less. */
int64_t holdings_choose(const struct account *from, const struct holdings_need *need,
			struct holdings_move *ret, size_t *ret_n);

/* Add the effects by which the moves leave this node, with their lots' terms. ERR_FULL. */
int MUST_CHECK holdings_effects(struct draft *d, const struct holdings_move *moves, size_t n);

/* Add a grant's slices to the account. ERR_INVALID: the grant is unsound. Else the errors of
 * account_fold. After an error the account is unchanged. */
int MUST_CHECK holdings_take_in(struct account *a, const Trib__V1__Grant *g);

/* Update the account with the facts that HQ sent. own_store is this store's code among the holders.
 * Returns false and changes nothing if newer facts are known, f is about another account, or a sum
 * overflows. */
bool holdings_learn(struct account *a, const Trib__V1__AccountFacts *f, const char *own_store);

/* Add what the entry returned to HQ to *to: it is elsewhere now, but is still the member's. Lots with an
 * item are left to items_add_returned(). */
void holdings_add_returned(struct balance *to, const Trib__V1__Entry *e);

/* Subtract the grant's value and points from *from, except for lots with an item. */
void holdings_subtract_grant(struct balance *from, const Trib__V1__Grant *g);

#endif
