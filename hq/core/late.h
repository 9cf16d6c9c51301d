/* Decides how HQ books a late entry. An entry is late if its incarnation was fenced before HQ
 * booked the entry.
 *
 * HQ cannot simply reject a late entry, because the till already has its answer. But the old
 * host did not know that HQ had released its value, or had given its receipts to other hosts. So
 * the entry may use value that its incarnation no longer holds. HQ records what is missing in an
 * entry of its own, the verdict. Both ingest and the books check apply a late entry together
 * with its verdict.
 *
 * Invariants
 *   LE1 A late entry takes only what its own incarnation still holds. The rest of a sale is
 *       booked as a loss of the chain. A customer never bears that loss.
 *   LE2 A late return of slices moves only the value that is still stranded. The rest is already
 *       in the pool, and would otherwise be there twice.
 *   LE3 A late refund counts on its receipt only if no other holder has had the receipt since.
 *       So the host that holds a receipt always knows how much of it can still be refunded.
 *   LE4 For each lot, the late entries of an incarnation together lack at most what HQ released
 *       from that incarnation. For each receipt, they refund at most what was left when the
 *       receipt moved away from the incarnation. So an old host can do nothing that it could not
 *       have done before the fence. An entry with `late_of` comes from a second branch of a
 *       journal, and may spend or refund again what the other branch did. It is therefore
 *       allowed the whole lot and the whole receipt once more.
 *   LE5 When a late refund puts value back into a lot, that value first makes up for the loss
 *       that the incarnation's late entries caused on this lot. Only the rest is added to the
 *       holding. */
#ifndef TRIB_HQ_LATE_H
#define TRIB_HQ_LATE_H

#include "common/core/arena.h"
#include "common/core/ledger/entry.h"

struct late_slice {
	int64_t principal, bonus;
};

/* What the books say just before the entry is booked. */
struct late_facts {
	struct late_lot {
		struct late_slice held; /* by its incarnation */
		/* Released from its incarnation, less what late entries lacked. */
		struct late_slice released;
		struct late_slice lost; /* by its incarnation's late entries */
		struct late_slice issued;
	} lots[ENTRY_MAX_EFFECTS]; /* of each effect */
	int64_t points_owed; /* that its incarnation collects */
	int64_t points_passed; /* to other incarnations, less what late entries collected of it */
	int32_t open_day; /* the first from its business day on that is not sealed */
	struct {
		bool is_found; /* else the database will refuse the entry */
		int32_t holder;
		int64_t amount, refunded;
		int64_t points_used; /* that paid for it */
		/* The entry's incarnation had it at the fence, and its host still has a record
		 * of holding it. */
		bool has_left;
		int64_t own_refunded, own_points; /* what has come back, as that host counts */
	} receipt; /* that it changes, if any */
};

/* Why no honest host can have written e (LE4), or NULL; static. fold_entry() must have accepted
 * e. */
const char *late_fault(const Trib__V1__Entry *e, const struct late_facts *facts);

/* The points that had paid for a sale, and that e gives back; below 0: it undoes that. */
int64_t late_points_back(const Trib__V1__Entry *e);

/* True if HQ writes the verdict on this late entry into its journal. Other entries post nothing, and so lack
 * nothing. */
bool late_needs_verdict(const Trib__V1__Entry *e);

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

/* True if another refund may have put back the same value as the late entry: its receipt is gone, or the package
 * that it refunds to the balance. No receipt counts the latter (EN20). */
bool late_refunds_twice(const Trib__V1__Entry *e, const Trib__V1__Entry *verdict);

#endif
