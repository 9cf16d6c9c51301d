/* Adjusts a balance in the pool. What is to be taken and lies in shops is recalled first.
 *
 *   read ──> enough in the pool ──> the entry `adjusted`
 *    ^   └──> shops hold it: recall ──┬──> they stay silent: nothing is changed
 *    └────────────────────────────────┘ */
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

	/* As book_op.done. Without an error, the message says why it cannot be done; NULL: it is done. */
	void (*done)(int err, const char *message);
};

/* Do it once for its proposal, however often this is called. Copies r. One at a time. */
void cards_adjust(struct hqd *h, const struct adjust_request *r);

#endif
