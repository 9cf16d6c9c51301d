/* Defines a queued order, and decides whether a store may queue one.
 *
 * A store that cannot reach a card's value may accept the order at its own risk, and have it paid later.
 * docs/internals/ledger/queued-orders.md has the reasons.
 *
 *   a sale with `queue` ──> QUEUED ── the card cannot pay ──> REFUSED
 *                             │                                  │
 *                             ├── the agent sends it             │
 *                             └──────────────────────────────────┴── a manager settles it, or it is cancelled
 *
 * Invariants
 *   SF1  An order is queued only if HQ or a holder is out of reach, and the balance is to pay all of it. It needs
 *        its card, or else the PIN or a member code. The store must not know the card to be blocked, or to have
 *        too little.
 *   SF2  The unpaid orders stay within the quotas `queued` and `queued_per_card`. A card whose balance is unknown
 *        needs a manager. A card with a refused order that was never paid cannot queue.
 *   SF3  A queued order is on the disk before its answer. It has neither the card's number nor a readable PIN.
 *        For its sealed PIN, HQ grants at most its amount in all, and counts at most one wrong try. If
 *        its host is repaired or restored while the order is unpaid, HQ grants that amount one more time.
 *   SF4  A queued order is paid as an ordinary sale, with its own lines, for at most its amount.
 *   SF5  An order leaves the queue only by an entry with its name, in that entry's transaction. Cancels and
 *        write-offs count against `queued` for QUEUE_LOSS_MS.
 *   SF6  Health and the day's close report the count and the sum of the unpaid orders.
 *   SF7  No queued order is paid before HQ has judged it by the time when it was queued. A card that came into use
 *        later never pays it. A card or PIN that was replaced later does, within the store's quotas. */
#ifndef TRIB_AGENT_QUEUE_H
#define TRIB_AGENT_QUEUE_H

#include "common/core/till/till.h"

#define QUEUE_MAX_ORDERS 2000 /* that are unpaid */
#define QUEUE_LOSS_MS (INT64_C(30) * 24 * 3600 * 1000)
#define QUEUE_STATUS 202 /* of the answer for an order that is in the queue */

/* What a sale's command has to do with the queue. */
enum queue_role {
	QUEUE_ROLE_NONE,
	QUEUE_ROLE_OFFER, /* the till allows the store to queue it */
	/* These name a queued order, which has the card and the lines. */
	QUEUE_ROLE_SEND, /* by the agent itself; no till waits */
	QUEUE_ROLE_SETTLE,
	QUEUE_ROLE_WRITE_OFF,
};

/* What follows for a queued order when the agent has sent it, and made no entry. */
enum queue_result {
	QUEUE_WAITS,
	QUEUE_REFUSED,
	QUEUE_ENDED_BEFORE, /* by an entry of an earlier incarnation */
};

enum queue_refusal {
	QUEUE_NOT_REFUSED,
	QUEUE_NOT_BY_BALANCE,
	QUEUE_TOO_LITTLE,
	QUEUE_REFUSED_BEFORE,
	QUEUE_CARD_QUOTA,
	QUEUE_STORE_QUOTA,
	QUEUE_TOO_MANY,
	QUEUE_UNKNOWN_BALANCE, /* a manager may queue it all the same */
	QUEUE_CANCEL, /* only a manager may cancel it */
};

/* An unpaid order. All pointers are borrowed. */
struct queued_order {
	const char *order_no; /* NULL: there is no such order */
	int64_t position; /* in the queue; a later order has a higher one */
	const uint8_t *fingerprint; /* of the request that queued it */
	uint32_t lane;
	int64_t at_ms;
	const char *operator_name, *approved_by; /* or NULL */
	const uint8_t *card; /* its keyed hash; or the account, if no card was shown */
	const char *masked; /* its number, as card_mask() shows it; NULL: no card was shown */
	const uint8_t *pin_sealed; /* NULL: no PIN was typed */
	const uint8_t *code_sealed; /* the member code in place of that; or NULL */
	const Trib__V1__Sale *sale; /* as on the slip */
	uint64_t rules_version;
	bool is_refused;
	enum code why; /* of the last attempt; CODE_OK: there was none */
};

struct queue_sums {
	int64_t count, amount; /* of the unpaid orders */
	int64_t refused; /* how many of them wait for a manager */
	int64_t lost; /* what was cancelled or written off within QUEUE_LOSS_MS */
};

/* The orders of all cards that the store knows of one account. */
struct queue_card {
	int64_t amount; /* unpaid */
	int64_t first_waiting; /* the position of the oldest that is not refused; 0: none */
	bool has_refused; /* an order that was refused, and never paid */
};

/* What the store knows when a sale is to be queued. Amounts are in fen. */
struct queue_case {
	int64_t amount;
	int64_t store_limit, card_limit;
	struct queue_sums sums;
	struct queue_card card;
	bool is_known; /* the store knows the account, */
	int64_t total; /* whose balance was this */
	int64_t total_age_ms; /* so long ago */
	bool is_home_or_usual; /* so HQ reports each change of the balance */
};

/* SF1, SF2 Judge an order by its amount. With a quota as the reason, *ret_left is what that still allows. */
enum queue_refusal queue_judge(const struct queue_case *q, int64_t *ret_left);

/* Whether a refused order is worth sending again: HQ may not have had the card's opening or top-up yet,
 * and a blocked card may have been replaced. */
bool queue_is_retried(const struct queued_order *o);

/* What the quota `queued` still allows. */
int64_t queue_left(const struct queue_sums *sums, int64_t store_limit);

#endif
