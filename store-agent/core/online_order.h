/* Decides what becomes of an online order on its host. docs/internals/service/ordering.md has the design.
 *
 *   UNPAID ──its sale──> PLACED ──Start──> PREPARING ──> READY ──> COLLECTED, UNCOLLECTED
 *     └──> CLOSED          └───────────────────┴───────────┴──a cancel, or the last refund──> CANCELLED
 *
 * Invariants (trib-crm and HQ keep the rest of OD)
 *   OD1 The sale costs what the customer has confirmed. An unpaid order reserves nothing, so its sale checks everything
 *       again. A refusal closes the order, and voids its payment in the same transaction.
 *   OD2 The host commits an order and its payment before it reports either. A number gets one order, and a closed one
 *       stays closed. A state commits with its entry.
 *   OD3 Only the host sells or voids. It closes an order whose payment fails, or that it could sell only after
 *       ONLINE_ORDER_LATE_MS. No timer closes an order whose payment has no result.
 *   OD4 The host reports a state, and allows Start, only when HQ has booked the order's entries. A manager may serve
 *       an order before that, at the store's risk.
 *   OD5 Start commits before its answer, and one lane wins it. A customer's cancel succeeds only before Start. After
 *       Start, an employee's cancel needs the right `refund`.
 *   OD6 The receipt of an open order stays here, so that each refund shows on the board. A refund of an order that was
 *       not handed over cannot be undone.
 *   OD7 A new incarnation takes an open order over only if the history has its sale. It counts as PREPARING. */
#ifndef TRIB_AGENT_ONLINE_ORDER_H
#define TRIB_AGENT_ONLINE_ORDER_H

#include "common/core/code.h"
#include "common/core/pickup.h"

#define ONLINE_ORDER_LATE_MS (INT64_C(10) * 60 * 1000) /* HQ's authorisation lasts as long */
#define ONLINE_ORDER_REASON_BYTES 32

enum order_state { /* the numbers are stored, and the journal's statements compare them */
	ORDER_UNPAID = 0,
	ORDER_PLACED = 1,
	ORDER_PREPARING = 2,
	ORDER_READY = 3,
	ORDER_COLLECTED = 4,
	ORDER_UNCOLLECTED = 5,
	ORDER_CANCELLED = 6,
	ORDER_CLOSED = 7,
};

/* Times are wall times, and 0 until they have come. Amounts are in fen. */
struct online_order {
	char number[ONLINE_ORDER_NO_BYTES]; /* "": there is no such order */
	char reason[ONLINE_ORDER_REASON_BYTES]; /* why it is closed, or is or is not cancelled; or "" */
	enum order_state state;
	uint32_t version,
		reported; /* the version rises with each change; trib-crm has `reported` */
	bool is_gift; /* its sale is a redemption of points */
	bool is_later; /* the customer has chosen the time */
	bool is_inherited; /* OD7 */
	int64_t confirmed_ms, sold_ms, started_ms, ready_ms, ended_ms;
	int64_t pickup_ms, due_ms; /* when it is handed over, and when it must be started */
	int32_t pickup_day, sale_day; /* business days */
	uint32_t pickup_no;
	uint32_t started_lane; /* 0: none yet */
	uint32_t sale_incarnation;
	uint64_t sale_seq;
	uint64_t entry_seq; /* of this incarnation's last entry about it; or 0 */
	int64_t shelf, payable, refunded, points_used, points_earned;
};

/* The state of an order's store payment. */
enum order_payment {
	ORDER_PAYMENT_NONE, /* it needs none */
	ORDER_PAYMENT_PENDING,
	ORDER_PAYMENT_PAID,
	ORDER_PAYMENT_FAILED,
};

/* What the host knows apart from the order. */
struct order_context {
	int64_t now_ms;
	int32_t day; /* the latest business day that has begun */
	uint64_t booked_seq;
	bool is_replaced; /* this incarnation is fenced or rolled back, so another one has its orders */
	bool starts_automatically;
};

enum order_work {
	ORDER_WORK_NONE,
	ORDER_WORK_SELL,
	ORDER_WORK_SAVE, /* the order has changed; if it is closed now, void its payment too */
};

enum order_act {
	ORDER_ACT_START,
	ORDER_ACT_READY,
	ORDER_ACT_COLLECT,
};

/* Who wants to cancel an order. */
enum order_canceller {
	ORDER_BY_CUSTOMER, /* or trib-crm in their name */
	ORDER_BY_SELLER, /* an employee without the right `refund` */
	ORDER_BY_REFUNDER,
};

/* "unpaid" and so on; static. */
const char *online_order_state_name(enum order_state state);

/* Whether the order is sold, and has not ended. */
static inline bool online_order_is_open(const struct online_order *o)
{
	return o->state >= ORDER_PLACED && o->state <= ORDER_READY;
}

/* Make *o, which must be zeroed or be the known order with this number, an unpaid order. False: it is known (OD2). */
bool online_order_create(struct online_order *o, const char *number, int64_t confirmed_ms);

/* Close the order for a reason, which is a word. False: it is not unpaid, and stays as it is. */
bool online_order_close(struct online_order *o, const char *reason, int64_t now_ms);

/* Decide what the host does about the order by itself. */
enum order_work online_order_work(struct online_order *o, enum order_payment payment,
				  const struct order_context *at);

/* Whether the order may be sold now. is_served: a manager takes the risk. */
enum code online_order_judge_sale(const struct online_order *o, bool is_served, int64_t now_ms);

/* Whether the order may be cancelled now. CODE_APPROVAL_REQUIRED: only with the right `refund`. */
enum code online_order_judge_cancel(const struct online_order *o, enum order_canceller by);

/* Tell the customer why the order, which stays, is not cancelled. False: it is not placed any more. */
bool online_order_refuse_cancel(struct online_order *o, const char *reason);

/* The entry at seq of this incarnation has sold the order. The caller sets amounts and pick-up. */
void online_order_on_sale(struct online_order *o, uint32_t incarnation, uint64_t seq,
			  int64_t now_ms);

/* The entry at seq has changed the sum of its refunds. With is_all, nothing is left of it. */
void online_order_on_refund(struct online_order *o, uint64_t seq, int64_t refunded, bool is_all,
			    const char *reason, int64_t now_ms);

/* OD7 Make *o, which must be zeroed, the order that an earlier incarnation has sold. The caller sets the rest. */
void online_order_inherit(struct online_order *o, const char *number, uint32_t incarnation,
			  uint64_t seq, int64_t sold_ms);

/* Apply an employee's act on the board. A repeat changes nothing, and succeeds. CODE_ORDER_CONFLICT: the state does
 * not allow it, or another lane has started it. CODE_APPROVAL_REQUIRED: only a manager may start it yet (OD4). */
enum code online_order_act(struct online_order *o, enum order_act act, uint32_t lane,
			   bool is_manager, const struct order_context *at);

/* OD4 Whether HQ has booked the order's entries. */
static inline bool online_order_is_booked(const struct online_order *o, uint64_t booked_seq)
{
	return o->entry_seq <= booked_seq;
}

/* Whether nobody has started the order, although it is sold. An inherited one may have been made all the same. */
static inline bool online_order_awaits_start(const struct online_order *o)
{
	return o->state == ORDER_PLACED || (o->state == ORDER_PREPARING && o->started_lane == 0);
}

/* OD6 Whether the order has ended with its goods made, so that a refund of it may be undone. */
bool online_order_is_handed_over(const struct online_order *o);

#endif
