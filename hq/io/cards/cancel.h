/* Cancels a package at HQ. hq/core/package_cancel.h decides.
 *
 *   read ──┬──> all that is left is in the pool ──> the entry `refund_top_up`
 *    ^     ├──> done before, or refused
 *    │     ├──> count it against the user's quota ──fits──┐
 *    │     └──> stores hold a part: recall ───────────────┤
 *    └────────────────────────────────────────────────────┘ */
#ifndef TRIB_HQ_CANCEL_H
#define TRIB_HQ_CANCEL_H

#include "hq/core/package_cancel.h"
#include "hq/io/hqd.h"

struct cancel_result {
	const struct cancel_request *request;
	int err; /* and message: as of book_op.done. The rest is set if it is 0 */
	const char *message;

	/* CANCEL_READY: it is done now. Never CANCEL_RECALL or CANCEL_NEEDS_QUOTA. */
	enum cancel_verdict verdict;

	/* The others are not set with CANCEL_UNKNOWN. */
	uint8_t account[ACCOUNT_ID_BYTES]; /* that remains after merges */
	char package[LOT_ITEM_MAX + 1];
	int64_t uses; /* that are cancelled */
	int64_t to_balance; /* the part of the amount that returns to the lots that paid */
	char payout_store[STORE_CODE_MAX]; /* "": there is none */
	char holder[STORE_CODE_MAX]; /* the store that is offline, or whose host is fenced */
	bool is_recovering; /* with ERR_AGAIN: decisions from before a restore are still missing */
};

struct cancel_request {
	uint8_t account[ACCOUNT_ID_BYTES];
	struct cancel_terms terms;
	char by[256], reason[DECISION_REASON_MAX + 1];
	bool needs_approval; /* as in struct cancel_case; `by` is then the user's name */
	const char *quota; /* static: the one that it then counts against */
	void (*done)(void *ctx, const struct cancel_result *r); /* runs once, and never at once */
	void *ctx;
};

/* Decide the request, and carry it out. Copies it. If HQ refuses after a recall, the slices that the
 * stores have returned stay in the pool. */
void cards_cancel_package(struct hqd *h, const struct cancel_request *r);

#endif
