/* Closes an account and pays its value out, pays out one of its lots, or refunds one of its sales onto the card.
 * hq/core/payout.h and hq/core/sale_refund.h build the entries.
 *
 *   read ──┬──> HQ has all slices and receipts ──> all entries, in one transaction
 *    ^     ├──> done before, refused, or only a preview
 *    │     └──> online stores hold some: recall ──┐
 *    └────────────────────────────────────────────┘ */
#ifndef TRIB_HQ_PAYOUTS_H
#define TRIB_HQ_PAYOUTS_H

#include "hq/core/payout.h"
#include "hq/core/sale_refund.h"
#include "hq/io/hqd.h"

enum payout_verdict {
	PAYOUT_READY, /* it is done now, or a preview has found no obstacle */
	PAYOUT_REPEATED, /* this proposal was carried out before */
	PAYOUT_UNKNOWN_ACCOUNT,
	PAYOUT_RECOVERING,
	PAYOUT_IN_OLD_SYSTEM,
	PAYOUT_NOTHING_LEFT, /* of the lot or the receipt, or on an account that is closed already */
	PAYOUT_TOO_MANY_LOTS,
	PAYOUT_BOOKS_DIFFER, /* the slices do not fit their lots' terms and records */
	PAYOUT_STRANDED,
	PAYOUT_OFFLINE,
	PAYOUT_AMOUNT_DIFFERS,

	/* These are only of a sale's refund. */
	PAYOUT_ACCOUNT_CLOSED,
	PAYOUT_PART_OF_USE, /* or of a piece; or the sale has no such line */
	PAYOUT_NO_TOP_UPS, /* the seller takes none, so it must not issue a lot */
};

struct payout_result {
	int err; /* and message: as of book_op.done. The rest is set if it is 0 */
	const char *message;
	enum payout_verdict verdict;
	uint8_t account[ACCOUNT_ID_BYTES]; /* that remains after merges */
	struct payout_sums sums; /* with PAYOUT_READY */
	struct sale_refund_sums refund; /* in place of these, if a sale is refunded */
	const Trib__V1__Entry *sale, *refund_entry; /* with `refund`; borrowed during done() */
	char holder[STORE_CODE_MAX]; /* the store that is offline, or whose host is fenced */
};

#define PAYOUT_MAX_LINES SALE_MAX_LINES /* chosen lines bring their options */

struct payout_sale {
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq; /* 0: no sale is refunded */
	size_t n_lines; /* 0: an amount is refunded. Otherwise the amount follows from these */
	struct refund_line lines[PAYOUT_MAX_LINES];

	/* What the users have seen. HQ refuses if another amount is left, or it would waive more points. A
	 * preview ignores both. */
	int64_t refundable, points_waived;
	int64_t to_payer; /* likewise: the last day for that may pass before the approval */
};

/* Its pointers are borrowed until done(). */
struct payout_request {
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t day; /* not of a lot. This and the next two are as in struct payout */
	bool is_by_merchant;
	Trib__V1__Tender tender;
	bool has_amount;
	int64_t amount; /* that the users expect, in fen */

	/* 0 closes the account. Otherwise only this lot is paid, and its exception `refund_claimed` ends. */
	int64_t lot;
	const char *exception;

	/* In place of both: `amount` of this sale goes onto the card. If that is 0, all that is due does. */
	struct payout_sale sale;

	const char *proposal; /* the id of the approved one. NULL: a preview, which changes nothing */
	const char *reason;
	char by[256];
	void (*done)(void *ctx, const struct payout_result *r); /* runs once */
	void *ctx;
};

/* Decide the request, and carry it out. Copies it. HQ recalls nothing unless all holders are online. If one of
 * them then does not answer, what the others have returned stays in the pool. */
void cards_pay_out(struct hqd *h, const struct payout_request *r);

/* Read a JSON array of {line, qty}, which may be NULL, into ret->lines. Lines count from 1 there. */
void cards_read_refund_lines(const json_t *lines, struct payout_sale *ret);

/* The `why` of a proposal's outcome, as static text. NULL: the verdict is no failure. */
const char *cards_payout_failure(enum payout_verdict verdict);

/* Read what trib.other_buyer() returns into arena memory. ERR_FULL, ERR_INVALID. */
int MUST_CHECK cards_read_buyer(const json_t *row, struct arena *a, const struct buyer **ret);

#endif
