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
 *       box that holds a receipt always knows what is left of it
 *   LE4 late entries together lack at most what was released of their life and lot, and they refund
 *       at most what was left of a receipt when it went from their life. So an old box can do
 *       nothing that it could not have done before the fence. An entry with `late_of` may spend or refund
 *       again what the other branch did, so it is allowed the whole lot and receipt once more
 *   LE5 what a late refund puts back first makes up for what its life has lost of that lot */
#ifndef TRIB_HQ_LATE_H
#define TRIB_HQ_LATE_H

#include "common/core/arena.h"
#include "common/core/entry.h"

struct late_slice {
	int64_t principal, bonus;
};

/* What the books say just before the entry is booked. */
struct late_facts {
	struct late_lot {
		struct late_slice held; /* by its life */
		struct late_slice released; /* of its life, less what late entries have lacked */
		struct late_slice lost; /* by its life's late entries */
		struct late_slice issued;
	} lots[ENTRY_MAX_EFFECTS]; /* of each effect */
	int64_t points_owed; /* that its life collects */
	int64_t points_passed; /* on to other lives, less what late entries have collected of it */
	int32_t open_day; /* the first from its business day on that is not sealed */
	struct {
		bool is_found; /* else the database will refuse the entry */
		int32_t holder;
		int64_t amount, refunded;
		int64_t points_used; /* that paid for it */
		bool has_left; /* the entry's life had it at the fence, and its box believes so still */
		int64_t own_refunded, own_points; /* what has come back, as that box counts */
	} receipt; /* that it changes, if any */
};

/* Why no honest box can have written e (LE4), or NULL; static. fold_entry() must have accepted e. */
const char *late_fault(const Trib__V1__Entry *e, const struct late_facts *facts);

/* The points that had paid for a sale, and that e gives back; below 0: it undoes that. */
int64_t late_points_back(const Trib__V1__Entry *e);

/* The verdict on an entry that lacks nothing, since that was written off. Else as late_judge(). */
Trib__V1__Entry *late_pass(const Trib__V1__Entry *e, int32_t open_day, struct arena *a);

/* Make the verdict on e, which has no late_fault(): an entry of the kind `booked_late`, in the
 * arena, without its number and time. NULL: the arena is full. */
Trib__V1__Entry *late_judge(const Trib__V1__Entry *e, const struct late_facts *facts,
			    struct arena *a);

/* A shallow copy of e whose effects and points owed are what it really moves. Some effects may be
 * empty. NULL: the arena is full, or the verdict names more than the entry takes. */
Trib__V1__Entry *late_net(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict,
			  struct arena *a);

/* By how many fen the bound of the lot of e's i-th effect rises; below 0: a loss is made up for. */
int64_t late_excess(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict, size_t i);

#endif
