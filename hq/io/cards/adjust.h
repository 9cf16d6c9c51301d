/* Adjusts an account's balance, after a proposal to do so was approved.
 *
 * HQ can change only the slices in its pool. If the adjustment takes value or points that stores
 * hold, HQ recalls them first. If those stores do not answer in time, the balance is not adjusted.
 *
 *   read ──> enough in the pool ──> the entry `adjusted`
 *    ^   └──> stores hold it: recall ──┬──> no answer in time: nothing is changed
 *    └─────────────────────────────────┘ */
#ifndef TRIB_HQ_ADJUST_H
#define TRIB_HQ_ADJUST_H

#include "hq/core/adjustment.h"
#include "hq/io/hqd.h"

struct adjust_request {
	const char *proposal, *reason; /* borrowed until done() */
	char by[256];
	uint8_t account[ACCOUNT_ID_BYTES];
	struct amounts change;
	enum ledger_account bearer;

	/* As book_op.done. If err is 0, the message says why the adjustment cannot be made; NULL:
	 * it was made. */
	void (*done)(int err, const char *message);
};

/* Carry out the adjustment, at most once for its proposal, however often this is called. Copies r.
 * Only one call may be under way. */
void cards_adjust(struct hqd *h, const struct adjust_request *r);

#endif
