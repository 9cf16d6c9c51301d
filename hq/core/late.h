/* Judges a late entry: one of a life that was fenced before the entry was booked.
 *
 * It is a fact, since a till was told of it. But its box did not know that its value had been
 * released, or that its receipts had gone to other boxes. The verdict says what the books lack for
 * the entry, and is an entry of HQ's own. Ingest and the proof both book the one by the other.
 *
 * Invariants
 *   LE1 a late entry takes only what its own life still holds. The rest of a sale is the chain's
 *       loss, never that of a customer
 *   LE2 a late return moves only what is still stranded: the rest is in the pool already
 *   LE3 a late refund counts on its receipt only if nobody else has had the receipt since. So the
 *       box that holds a receipt always knows what is left of it */
#ifndef TRIB_HQ_LATE_H
#define TRIB_HQ_LATE_H

#include "common/core/arena.h"
#include "common/core/entry.h"

/* What the books say just before the entry is booked. */
struct late_facts {
	struct {
		int64_t principal, bonus;
	} held[ENTRY_MAX_EFFECTS]; /* by its life, of the slice of each effect */
	int64_t points_owed; /* that its life collects */
	int32_t open_day; /* the first from its business day on that is not sealed */
	struct {
		bool is_found; /* else the database will refuse the entry */
		int32_t holder;
		int64_t amount, refunded;
	} receipt; /* that it changes, if any */
};

/* Make the verdict on e, which fold_entry() has accepted: an entry of the kind `booked_late`, in the
 * arena, without its number and time. NULL: the arena is full. */
Trib__V1__Entry *late_judge(const Trib__V1__Entry *e, const struct late_facts *facts,
			    struct arena *a);

/* A shallow copy of e whose effects and points owed are what it really moves. Some effects may be
 * empty. NULL: the arena is full, or the verdict names more than the entry takes. */
Trib__V1__Entry *late_net(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict,
			  struct arena *a);

/* How many fen more than was issued the lot of e's i-th effect may hold from now on. */
int64_t late_excess(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict, size_t i);

#endif
