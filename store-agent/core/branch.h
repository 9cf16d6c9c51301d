/* Finds what an old or copied journal has that HQ will never book from it, and writes that again.
 *
 *   life 1   1 ── 2 ── 3 ── 4 ── 5       what HQ has booked
 *                      └─── 4'── 5'      the wrong branch, which tills were told of too
 *   life 2                  1 ── 2 ── life ended
 *   life 3   sells, and gets both as its past (past.h)
 *
 * Invariants
 *   W1  the branch begins where HQ has booked something else. What only continues HQ's history is sent as
 *       it is, since a twin or a spool may have it too, and it would be booked twice */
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

/* Take in what HQ has signed of a journal that ends at end_seq here. is_final: it books no more of it. */
enum branch_step branch_hear(struct branch_search *b, uint64_t end_seq,
			     const struct agent_claim *booked, const struct agent_claim *probed,
			     bool is_final);
uint64_t branch_probe(const struct branch_search *b);

/* ---- writing it again ---- */

/* Whether an entry of the branch is written again. What answered HQ or went back to it is left out, since
 * HQ never acted on it. So is a seal, which lacks the other branch: that day is closed anew. */
bool branch_keeps(const Trib__V1__Entry *e);

struct branch {
	uint32_t life; /* in which it is written again */
	size_t n;
	const uint64_t *seqs; /* of the entries that are kept, rising; the i-th becomes entry i + 1 */
};

/* Change a kept entry in place: its number, and those of the branch's lots and receipts that it names.
 * It then points to *late_of. */
void branch_rewrite(const struct branch *b, Trib__V1__Entry *e, Trib__V1__LateOf *late_of);

#endif
