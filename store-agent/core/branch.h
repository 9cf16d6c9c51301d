/* Finds the entries of a restored or cloned journal that HQ cannot book, and rewrites them.
 *
 * Such a host may have written entries after its journal diverged from the booked one. These
 * entries are the branch. Tills got answers for them, so they must reach the books. The host finds
 * where the branch begins, and writes it again as the journal of an incarnation of its own.
 *
 *   incarnation 1   1 ── 2 ── 3 ── 4 ── 5       what HQ has booked
 *                             └─── 4'── 5'      the wrong branch, for which tills got answers too
 *   incarnation 2                  1 ── 2 ── incarnation ended
 *   incarnation 3   sells, and gets both as its history (history.h)
 *
 * Invariants
 *   W1  The branch begins at the first seq at which HQ has booked a different entry. The host sends
 *       entries that only continue the booked journal unchanged. A clone or a spool may have them
 *       too, so rewriting them could book them twice. */
#ifndef TRIB_STORE_BRANCH_H
#define TRIB_STORE_BRANCH_H

#include "store-agent/core/agent.h"

/* ---- where it begins ---- */

struct branch_search { /* zero at first */
	uint64_t common; /* HQ has the same up to here */
	uint64_t differs; /* HQ has something else here, or will never have it; 0: not known */
};

enum branch_step {
	BRANCH_SEND, /* W1 */
	BRANCH_PROBE, /* ask for HQ's head at branch_probe() */
	BRANCH_FOUND, /* it is all that follows `common`, which may be nothing */
};

/* Update the search with the positions that HQ has signed for our journal, which ends at end_seq
 * here. is_final: HQ will book no more of it. Returns what the host must do next. */
enum branch_step branch_hear(struct branch_search *b, uint64_t end_seq,
			     const struct agent_claim *booked, const struct agent_claim *probed,
			     bool is_final);
uint64_t branch_probe(const struct branch_search *b);

/* Whether HQ has booked exactly our journal. Only then may a salvaged journal get its last entry,
 * upon which HQ releases the incarnation's value. */
bool branch_may_end(const struct branch_search *b, uint64_t end_seq);

/* ---- writing it again ---- */

/* Whether an entry of the branch is rewritten. Entries that answered HQ or returned something to it
 * are left out, since HQ never acted on them. A seal is left out too, because it lacks the entries
 * of the other branch; that day is closed again. */
bool branch_keeps(const Trib__V1__Entry *e);

struct branch {
	uint32_t incarnation; /* in which it is written again */
	size_t n;
	const uint64_t *seqs; /* of the entries that are kept, rising; the i-th becomes entry i + 1 */
};

/* Rewrite the kept entry *e: change its number, and those of the branch's lots, receipts and shifts
 * that it names. It then points to *late_of. */
void branch_rewrite(const struct branch *b, Trib__V1__Entry *e, Trib__V1__LateOf *late_of);

#endif
