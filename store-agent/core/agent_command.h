/* Defines a command as the core takes it, and the data that io must load to judge it.
 *
 * Most commands are requests of a till; the others are the store's own, such as the answer to a
 * recall. The core cannot read the journal. So it returns the effect LOAD, and io answers with a
 * `struct agent_loaded`: the account, the receipt and the stored answers (see agent.h). */
#ifndef TRIB_AGENT_COMMAND_H
#define TRIB_AGENT_COMMAND_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ledger/account.h"
#include "common/core/chain.h"
#include "common/core/ledger/shift.h"
#include "common/core/staff.h"
#include "common/core/till/store_prices.h"
#include "common/core/till/till.h"
#include "store-agent/core/day_list.h"
#include "store-agent/core/history.h"
#include "store-agent/core/online_order.h"
#include "store-agent/core/queue.h"
#include "common/core/cards.h"

#define AGENT_FINGERPRINT_BYTES 16
#define AGENT_WITNESS_PREFIX_BYTES 8

enum agent_verb { /* the numbers are stored: never reuse one */
	AGENT_VERB_OPEN_CARD = 1,
	AGENT_VERB_TOP_UP = 2,
	AGENT_VERB_SALE = 3,
	AGENT_VERB_REFUND = 4,
	AGENT_VERB_REDEMPTION = 5,
	AGENT_VERB_CANCEL = 6,
	AGENT_VERB_CLOSE_DAY = 7,
	AGENT_VERB_LOOK_UP = 8, /* read an account, or the orders of a number; changes nothing */
	AGENT_VERB_CHANGE_CARD = 12, /* block a card, or ask HQ for another change */
	AGENT_VERB_SHIFT = 13,
	AGENT_VERB_STOCK = 14,
	/* the store's own commands: no till waits for them */
	AGENT_VERB_RETURN = 9, /* give HQ the value that the keep rules don't let stay here */
	AGENT_VERB_ANSWER_HQ = 10, /* answer a recall, or return a grant that did not fit */
	AGENT_VERB_EXPIRE = 11, /* write what of an account has expired */
};

#define AGENT_VERBS 32 /* greater than every verb's number */
#define AGENT_NO_REQUEST UINT32_MAX /* the request of the store's own commands */

/* State of an order's PIN. io checks the PIN between the request's first and second COMMAND. */
enum agent_pin_word {
	AGENT_PIN_ABSENT,
	AGENT_PIN_GIVEN, /* not checked yet */
	AGENT_PIN_RIGHT,
	AGENT_PIN_WRONG,
	AGENT_PIN_FAILED, /* it could not be checked */
	AGENT_PIN_SEALED, /* a queued order's own PIN or code, or none: only HQ judges that (SF7) */
};

enum agent_tag {
	AGENT_TAG_NONE, /* it is zeros, or the code is not fresh */
	AGENT_TAG_RIGHT,
	AGENT_TAG_WRONG,
};

/* The member code that a sale or a new PIN offers in place of the PIN. io keeps the tags. */
struct agent_code {
	bool has_tags; /* false: there is no such code, and all else is zero */
	bool has_hq_tag;
	bool is_fresh; /* by this host's clock */
	enum agent_tag store_tag; /* by this host's key */
	uint32_t time; /* as in the code; with the account, it identifies the code */
	bool is_authorization; /* there is no code, but HQ has authorised the online order (OD8) */
};

struct day_sum;
struct store_payment;

/* Where the entries of a business day lie. Entries of other days may lie between them, if the clock
 * was days ahead once. */
struct agent_day {
	uint64_t first_seq;
	struct position last; /* last.seq < first_seq: the day has no entries */
};

/* The sum of a business day's entries, up to of.last. */
struct agent_day_sum {
	struct agent_day of;
	struct day_sum *sum; /* NULL: it failed */
	const struct history_day *history; /* what it includes of earlier incarnations; or NULL */
	struct day_orders orders; /* of the journal; only if the till has listed its own */
	size_t n_unanswered; /* entries whose answer did not reach the till */
	uint64_t unanswered[SEAL_MAX_UNANSWERED];
};

/* The end of our journal as the till last received it, in an answer's Trib-Witness. */
struct agent_witness {
	bool present;
	uint32_t incarnation;
	uint64_t seq;
	uint8_t prefix[AGENT_WITNESS_PREFIX_BYTES];
};

struct shift_command {
	Trib__V1__ShiftAction action;
	uint32_t lane; /* whose drawer it is */
	uint64_t seq; /* of the shift that the request means; 0: whichever is open */
	int64_t amount;
	const char *reason; /* or NULL */
	bool is_recount; /* it is a close of a shift that is closed already */
	bool is_within_drawer; /* refuse to take out more than the expected cash */
};

/* What a command of the built-in lane for online orders has in addition. */
struct order_command {
	int64_t confirmed_ms; /* when the customer did; wall */
	int64_t pickup_ms; /* 0: as soon as it is made */
	bool is_gift; /* also in its quote, which is of a sale */
	bool is_served; /* a manager sells it, whatever the store's terms say (OD4) */
	enum order_canceller cancelled_by; /* CANCEL */
	const char *reason; /* CANCEL: a word */
};

/* The state of the store's ordering, for the sale or quote of one online order. */
struct order_facts {
	bool is_paused;
	bool can_ring; /* a counter's device has lately reported that it can */
	int32_t n_unpaid; /* orders */
	int64_t shelf_today; /* fen of the orders that were sold today, unless they ended before Start */
	int64_t pickup_ms; /* by agent_pickup_ms(); the next four are of this time */
	int32_t pickup_offset_min, pickup_day;
	int32_t n_in_quarter; /* sold orders that are not cancelled */
	uint32_t last_no; /* the highest pick-up number of that day, or 0 */
	const char *short_sku; /* the command wants more of it than the known level; or NULL */
};

/* Says that a request must have "day". */
#define AGENT_DAY_MISSING                                                                           \
	DETAIL("今天没有这笔订单，但上一营业日有相同的订单号，请注明是哪个营业日",                  \
	       "there is no such order today, but one of the business day before has this number: " \
	       "add its day, or today's")

/* The core borrows it from COMMAND until the request is released or refused. Whoever read the
 * request has already checked the form of every field. */
struct agent_command {
	enum agent_verb verb;
	uint32_t request; /* its number in RELEASE and REFUSE */
	int64_t wall_ms;
	int32_t utc_offset_min;
	uint32_t lane;
	bool is_counter; /* the lane is a counter's */
	bool is_for_online; /* the lane is trib-crm's */
	bool is_renewal; /* that lane sells from the balance, and sends no PIN (RN6) */
	bool is_manager; /* the lane is a manager's, or its employee or approver has STAFF_MANAGE */
	/* enum staff_right: what neither of these has. 0 on a till's lane, except that a refund's quote
	 * has STAFF_MANAGE here if the lane is no manager's. */
	unsigned lacked_rights;
	const char *approved_by; /* or NULL */
	/* The first field that credits somebody who is not on the store's staff; or NULL. It refuses only a
	 * new order, so a retry still gets its answer after that employee was disabled. */
	const char *unlisted_staff;
	const char *operator_name; /* or NULL */
	const char *order_no; /* the order's name (order_name.h); NULL: OPEN_CARD, CLOSE_DAY */
	bool is_of_other_day; /* the till counts it for a day on which no new order can be made */
	bool is_day_missing; /* CANCEL: the number may mean an order of the day before */
	bool is_quote; /* only return what the order would do; order_no and key are NULL */
	enum queue_role queue; /* SALE */
	const struct order_command
		*order; /* SALE, REDEMPTION, CANCEL of an online order; else NULL */
	bool may_void_payments; /* CANCEL of a draft, which has no rights: its employee has STAFF_REFUND */
	bool accepts_pending; /* SALE: it may use a store payment that has no result yet */
	/* NULL: CANCEL, CLOSE_DAY, a walk-in sale, or if account is set; REFUND may lack both */
	const char *card_no;
	const uint8_t *account; /* in place of a card, and in RETURN and EXPIRE; else NULL */
	enum agent_pin_word pin; /* SALE, REDEMPTION, REFUND */
	struct agent_code code; /* it has named `account` */
	const char *key; /* Idempotency-Key, or NULL */
	const uint8_t *trace_id; /* 16 bytes, or NULL */
	uint8_t fingerprint[AGENT_FINGERPRINT_BYTES]; /* of verb and body, without the operator */
	struct agent_witness witness;
	union {
		struct {
			const char *account_type; /* or NULL */
			const char *home; /* as in AccountOpened; or NULL */
			bool has_member; /* io keeps who it is */
			bool has_pin; /* io keeps the PIN's verifier */
			const uint8_t *pin_sealed; /* the sealed verifier, for the entry; or NULL */
			size_t pin_sealed_len;
		} open;
		struct top_up_command top_up;
		struct sale_command sale;
		struct redemption_command redemption;
		struct shift_command shift;
		Trib__V1__Stock *stock; /* the entry's body */
		struct {
			Trib__V1__CardAction action;
			const char *order_no; /* only HQ keeps it; NULL: a block */
			const char *last4, *other_card_no; /* as in CardAsk; or NULL */
			const char *of_txn, *into_account; /* of a transfer; or NULL */
			const char *coupon_code; /* of a claim */
			Trib__V1__PauseRequest pause;
			const char *phone; /* the new one; or NULL */
			bool is_shown, has_pin;
		} card;
		struct { /* LOOK_UP of an account that is known here */
			bool wants_lots; /* ask HQ for its lots */
			bool wants_totals; /* ask HQ what other holders have of it now */
		};
		enum agent_verb cancel; /* CANCEL: what kind of order order_no is */
		struct {
			struct refund_command how;
			const char *store; /* of the receipt */
			uint32_t incarnation; /* if the till named it by txn */
			uint64_t seq; /* 0: the till named it by order number */
			const char *order_no; /* or NULL */
			bool is_confirmed; /* the till has checked which order the txn finds */
		} refund;
		struct {
			int32_t day; /* since 1970-01-01 */
			bool has_stored_value, has_count; /* the till's own figures */
			int64_t stored_value, count;
			struct day_orders
				listed; /* the till's own orders; items is NULL: it sent none */
			bool is_early; /* even if the day has not ended */
			/* io sums between the first and second COMMAND; NULL: not summed yet. */
			const struct agent_day_sum *sum;
		} close;
		struct {
			uint64_t after_seq; /* RETURN: wait until HQ has booked this entry */
			bool is_idle; /* RETURN: the account was not used here for long */
			const Trib__V1__DownMessage *down; /* ANSWER_HQ */
		} own;
	};
};

/* A stored answer. The core does not need its text, so that stays with io. */
struct agent_record {
	bool is_found;
	enum agent_verb verb;
	uint8_t fingerprint[AGENT_FINGERPRINT_BYTES];
	int status;
	uint64_t seq; /* of the entry; 0 for a refusal */
	uint64_t cancel_seq; /* of the entry that cancelled the order; 0: none did */
	bool is_reversed; /* that entry also reverses what the order did */
	bool is_other_order; /* a key's: the same body, but its number is of another day */
};

/* An account's PIN as the journal keeps it. */
struct agent_pin {
	bool is_set;
	bool is_elsewhere; /* this host has no verifier, so HQ must check it */
	uint32_t failures; /* in a row */
	int64_t locked_until_ms; /* wall */
};

#define AGENT_PIN_TRIES 5 /* wrong PINs until the first lock; later ones lock at once */
#define AGENT_PIN_LOCK_MS (INT64_C(30) * 60 * 1000)

/* What the account's member codes have paid in this store (MC3). */
struct agent_code_use {
	bool is_used; /* the command's code, by another order */
	int64_t paid_today;
	/* The core sets these if the sale depends on the code. */
	bool is_proof;
	int64_t amount; /* the most that the sale takes */
};

/* Names a receipt by its entry's number, or by the order of its sale or top-up. */
struct agent_receipt_name {
	const char *store; /* where the sale or top-up was */
	uint32_t incarnation;
	uint64_t seq; /* 0: named by order_no */
	const char *order_no;
	int32_t node; /* of that store, if we do not know its code; else 0 */
};

/* The card that a command means. */
struct agent_card {
	unsigned n; /* cards that fit the command; `id` is set if that is 1 */
	uint8_t id[ACCOUNT_ID_BYTES];
	enum card_state state;
};

struct agent_loaded {
	struct agent_record by_key; /* if the command has a key */
	/* The record of (verb, order_no). CANCEL: of the order that it cancels; CLOSE_DAY: of the
	 * day's seal. */
	struct agent_record by_order;
	bool has_account; /* the account of the card or receipt is known here */
	/* The command is a walk-in sale, or its receipt is of one. The core sets this, and makes `account` a
	 * stand-in. */
	bool is_walk_in;
	bool has_card; /* the card number is known here */
	/* If the command names no card, only `state` is set: the best of the account's cards. */
	struct agent_card card;
	const uint8_t *named; /* the account meant, after links and merges that we know of; or NULL */
	/* io's storage, never NULL; filled if has_account. The core folds the entry into it. */
	struct account *account;
	struct agent_pin pin; /* if has_account */
	struct agent_code_use code; /* SALE, if its code has tags */
	/* The entry that a refund's `of`, or HQ's recall of a receipt, names; NULL: there is none.
	 * If an order number names a sale and a top-up, the sale's. CANCEL: the order's entry. After a
	 * merge, `account` and this entry's account are the remaining one, if it is known here. */
	const Trib__V1__Entry *receipt;
	/* The fields up to `lots` describe that receipt. If a refund is cancelled, they describe
	 * the receipt that it refunded. */
	int64_t receipt_no; /* seq of our own entry; another store's: io's number for it, below 0 */
	bool is_receipt_away; /* it was handed over: only another node can refund it now */
	/* away too: an earlier incarnation has left it, and it was never here */
	bool is_receipt_left;
	bool is_txn_ambiguous; /* another order may have been printed with this txn (MD26) */
	bool is_receipt_vague; /* NULL because orders of several days have that number */
	struct agent_receipt_name receipt_name; /* by its entry's number */
	int64_t receipt_refunded; /* sum of its refunds so far */
	const Trib__V1__Returned *receipt_returned; /* what they took of its lines; or NULL */
	bool is_last_refund; /* the refund to cancel is the last one of its receipt */
	uint64_t later_refund_seq; /* of the last one, if it is another one made here; else 0 */
	bool is_receipt_cancelled; /* the receipt's own order was cancelled */
	bool is_receipt_refund; /* the receipt is a refund that put money onto the card */
	bool is_credit_cancelled; /* the sale was refunded onto the card here, and that was undone */
	bool is_other_account; /* REFUND: its card or account is not that of the receipt */
	bool is_payment_used; /* a lane for `online` has used the gateway's payment for another order (CR29) */
	size_t n_lots; /* what became of the receipt's lots */
	const struct lot_record *lots;
	struct queued_order
		queued; /* of a sale or its cancel. The core sets it when it queues the sale */
	size_t n_payments;
	struct store_payment *payments; /* of the order. The core uses or voids them with its entry */
	struct online_order
		order; /* that has the command's number or its receipt. The core moves it */
	struct order_facts orders; /* SALE and REDEMPTION with `order` */
	struct queue_sums queue_sums; /* QUEUE_ROLE_OFFER */
	struct queue_card queue_card; /* any role, and RETURN */
	const int64_t
		*queued_milli; /* a count of stock: for each line, what the unpaid orders have */
	struct store_prices prices; /* SALE with lines, and STOCK */
	struct budget_uses budgets; /* SALE, if the rules have budgets */
	struct shift shift; /* at a counter: the lane's last one. The core folds the entry into it */
	struct agent_day day; /* CLOSE_DAY: its entries so far */
	struct history_span lacks; /* entries of earlier incarnations that must be here first (P2) */
	/* of the order, if an earlier incarnation has made it; else NULL */
	const uint8_t *history_account;
	const uint8_t *witness_head; /* our own head at witness.seq; NULL: there is none */
};

/* Whether `account` is filled: it is a member's, or the stand-in of a walk-in sale. */
static inline bool agent_has_customer(const struct agent_loaded *l)
{
	return l->has_account || l->is_walk_in;
}

/* Whether the command is the sale of an order that was queued before. */
static inline bool agent_is_from_queue(const struct agent_command *c)
{
	return c->queue >= QUEUE_ROLE_SEND;
}

/* "sale" and so on; static. */
const char *agent_verb_name(enum agent_verb v);

/* Whether it is a verb of the store's own commands, which no till sends. */
static inline bool agent_verb_is_own(enum agent_verb v)
{
	return v == AGENT_VERB_RETURN || v == AGENT_VERB_ANSWER_HQ || v == AGENT_VERB_EXPIRE;
}

/* Whether the verb has orders, which can be cancelled. */
bool agent_verb_has_orders(enum agent_verb v);

/* Read INCARNATION.SEQ.PREFIX, as agent_witness_format writes it. ERR_INVALID leaves *ret as it
 * is. */
int MUST_CHECK agent_witness_parse(const char *text, struct agent_witness *ret);

/* The day in the store's local time, as days since 1970-01-01. */
int32_t agent_calendar_day(int64_t wall_ms, int32_t utc_offset_min);

/* The business day, as days since 1970-01-01: it begins cutoff_min after local midnight. */
int32_t agent_business_day(int64_t wall_ms, int32_t utc_offset_min, int32_t cutoff_min);

/* True if the command is a sale, or pays for a package from the balance. */
static inline bool agent_is_purchase(const struct agent_command *c)
{
	return c->verb == AGENT_VERB_SALE ||
	       (c->verb == AGENT_VERB_TOP_UP && c->top_up.from_balance > 0 && !c->is_quote);
}

#endif
