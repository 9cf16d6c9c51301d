/* Serves wants. A want is a store's request for value, points or a receipt, which the store
 * sends while a till waits.
 *
 * For each account, only one of these steps is in progress at a time:
 *
 *            ASKED                READ: enough             STORED
 *   (none) ────────> READING ─────────────────> WRITING ──────────> READING for the next want, or
 *                     ^   │                        ^                (none) after the last
 *                     │   │ READ: short            │
 *                     │   ├── online holders: RECALL
 *                     │   v
 *                     └─ WAITING     until BOOKED (an entry of the account is in the books), or the
 *                                    end of a want's time: then it gets what there is, or a verdict
 *
 * A receipt has exactly one holder at any time, so each want of a receipt is served
 * independently:
 *
 *   LOCATING ──> at HQ ───────────────────────────────────> WRITING ──> granted
 *       ^   └──> at an online store ───> RECALLING ── handed over ─┘
 *       │                                   │
 *       └── it has moved on ────────────────┴── unknown, refused, offline ──> verdict
 *
 * Invariants
 *   W1  A want takes value out of the pool only by a GRANT, which io writes in one transaction
 *       with its down message. Until the event STORED arrives, the core decides nothing else for
 *       that account. Otherwise two wants could be granted the same slice.
 *   W2  The wants of one account are served in the order of their arrival, except that a want
 *       whose deadline has passed goes first. A want that cannot be met now does not block the
 *       others: they overtake it until HQ books another entry of the account.
 *   W3  HQ answers that the account is short only after the want's deadline, because an entry
 *       that brings the missing value may be on its way to HQ. Wants of one specific lot or of a
 *       receipt are the exception: they end at once if only an offline store could help,
 *       though a want of a lot first waits for the asking store's own entries, and for what
 *       merged accounts still have of the lot. A want with a `ttl_ms` of 0 is past its deadline
 *       when it arrives; stores send it before they open a card (IC10).
 *   W4  A want is identified by its stream and its number, and is served only once, so a
 *       replayed want moves no value. At each start, a store counts up from a new random number.
 *       HQ remembers only the latest numbers of each start, and treats an older number as a
 *       repetition.
 *   W5  One store's wants take at most WANTS_MAX_OF_STORE slots of the table, and fewer when
 *       many stores are busy. So one store cannot fill the table and lock the others out. If a
 *       store answers no recalls for WANTS_PATIENCE_MS, HQ sends it no more until it answers or
 *       connects again.
 *   W6  HQ recalls nothing if the pool and the reachable stores together cannot meet the want,
 *       unless the want accepts less. A useless recall would take away value that a store could
 *       sell while offline.
 *   W7  A store is granted no more than is left of its quotas: for value of other issuers' lots,
 *       for value of its own lots (IC6), for points (IC7) and for other stores' receipts. This
 *       also holds for concurrent wants, and bounds the damage that a stolen host can do.
 *   W8  If an account has a PIN, HQ grants or recalls its value only for a want that has the right
 *       PIN. HQ needs no PIN for a lot that the asking store issued, or if that store alone has the
 *       PIN's verifier and has checked the PIN itself. The store that renews memberships needs none
 *       either (RN6), nor does the usual store for one lot: a cancel has no PIN, but needs the reserve.
 *       While io checks a PIN (CHECK_PIN), the core decides nothing else for that account.
 *       The tag of a member code is such a PIN (MC2). HQ always checks it, because the store
 *       takes a grant as the proof that it is right.
 *   W9  If a grant from the pool would break the spending order (spending_order.h), HQ first recalls what
 *       it would skip. HQ does so once for a want, and waits for at most half of the want's time. These
 *       recalls replace no others, so that no want fails for the order's sake. */
#ifndef TRIB_HQ_WANTS_H
#define TRIB_HQ_WANTS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/holdings.h"
#include "common/core/pin_verdict.h"

#define WANTS_MAX 4096u
#define WANTS_MAX_OF_STORE 256u
#define WANTS_MAX_UNCOVERED 4096u /* slices in transit to one store */
#define WANTS_FIRST_STREAMS 64u /* that fit until wants_move_streams() */
#define WANTS_MAX_HOLDERS 64u
#define WANTS_MAX_RECALLS 64u /* of one account at a time */
#define WANTS_MAX_CHECKS \
	4u /* PINs of one store at a time, so that other stores' need not wait long */
#define WANTS_PIN_BYTES 93
#define WANTS_MAX_EFFECTS 24u
#define WANTS_RUNS 8u /* runs of a store's numbers that we remember: one for each start */
#define WANTS_PATIENCE_MS 60000u /* after it we recall no more from a store that does not answer */
#define WANTS_TTL_MAX_MS 60000u

struct wants; /* use wants_size() bytes of zeroed memory */

enum wants_verdict { /* as Trib__V1__VerdictCode */
	WANTS_ANSWERED = 1,
	WANTS_SHORT = 2,
	WANTS_UNKNOWN = 3,
	WANTS_HELD = 4,
	WANTS_BUSY = 5,
	WANTS_LIMIT = 6,
};

enum wants_alarm {
	WANTS_ALARM_FLOOD, /* the store has as many wants under way as it may, and asks again */
	WANTS_ALARM_NOT_TAKEN, /* its entries do not cover what it was granted */
	WANTS_ALARM_IGNORED, /* it answers no recalls, though it is online */
	WANTS_ALARM_REPLAYED, /* one of its wants came again; raised once for each link */
	WANTS_ALARM_LIMIT, /* it was refused by W7; raised again after a grant, or after a minute */
	WANTS_ALARM_COUNT,
};

enum wants_quota { /* W7 */
	WANTS_FETCHED,
	WANTS_FETCHED_OWN,
	WANTS_FETCHED_POINTS,
	WANTS_RECEIPTS,
	WANTS_QUOTA_COUNT,
};

enum wants_event_kind {
	WANTS_ASKED,
	WANTS_READ, /* answer to READ */
	WANTS_LOCATED, /* answer to LOCATE */
	WANTS_PIN_CHECKED, /* answer to CHECK_PIN: the try is counted and committed */
	WANTS_STORED, /* answer to GRANT, GRANT_RECEIPT and RECALL_RECEIPT: committed */
	WANTS_FAILED, /* answer to any effect that has an answer: it was not done */
	WANTS_BOOKED, /* an entry of an account is in the books */
	WANTS_RECALL_ANSWERED, /* an entry that answers a recall is in the books */
	WANTS_RECALL_FAILED, /* answer to RECALL: it was not written; has `answer`'s stream and account */
	WANTS_TICK,
};

/* A receipt as a store names it; texts of at most STORE_CODE_MAX and ORDER_NO_MAX. */
struct wants_receipt {
	char store[STORE_CODE_MAX];
	uint32_t incarnation;
	uint64_t seq; /* 0: order_no names the receipt */
	char order_no[65];
};

/* The member code that a want has in place of a PIN. Only io looks at its tag. */
struct wants_code {
	int64_t made_s; /* its full time; below 0: online_order_key() of an authorised order (OD8) */
	uint32_t tag; /* HQ's; 0: the code proves nothing */
	char order_no[ORDER_NO_MAX + 1];
	int64_t amount; /* all that the order takes, as the store reports it */
};

struct wants_asked {
	uint32_t stream;
	int32_t store; /* the stream's node */
	uint64_t id;
	uint32_t ttl_ms;
	uint32_t n_uncovered; /* slices in transit to the stream */
	bool is_receipt;
	struct wants_receipt receipt;
	uint8_t account[ACCOUNT_ID_BYTES];
	int32_t unit;
	int64_t shortfall; /* 0: the store wants only facts */
	int64_t lot; /* 0: any */
	bool is_part; /* only the shortfall of the lot is wanted, not all of it */
	char item[LOT_ITEM_MAX + 1]; /* the facts should show that another node holds it; or "" */
	uint64_t after_seq; /* with a lot: where the stream's journal ended; 0: not sent */
	int64_t doubt_until_ms; /* a restore may have lost grants of the lots issued before this wall time; or 0 */
	int32_t today;
	bool takes_less;
	uint8_t card[ACCOUNT_ID_BYTES]; /* that was shown; zeroes: not sent */
	bool is_own_lot; /* the store has issued `lot` */
	bool is_renewal; /* it is from `renewal_store`, and names no lot */
	bool is_pin_open; /* the store has not checked a PIN itself */
	bool has_pin; /* always, for a queued order: HQ judges even one without a PIN (SF7) */
	bool is_code; /* that PIN is `code`, and not `pin` */
	uint8_t pin[WANTS_PIN_BYTES]; /* sealed */
	struct wants_code code;
	char queued_order[ORDER_NO_MAX + 1]; /* for which the PIN is sealed (SF3); or "" */
	int64_t queued_amount, queued_ms;
	bool is_queued_by_account, is_queued_with_pin;
};

/* A store, and how much it holds of what the want asks for. */
struct wants_holder {
	uint32_t stream;
	int64_t amount;
	bool is_reachable;
	int64_t own; /* the part of the amount that is value of lots that the asking store issued */
	/* What the amount consists of, unless the want names a lot. Borrowed for the step. Some may be missing. */
	size_t n_slices;
	const struct slice *slices;
};

/* What the asking store may still be granted, as the books say; by enum wants_quota. */
struct wants_away {
	bool is_limited[WANTS_QUOTA_COUNT]; /* false: there is no limit, or none for this want */
	int64_t left[WANTS_QUOTA_COUNT];
};

struct wants_account {
	bool is_known, is_active, has_pin;
	bool has_only_verifier; /* the asking store is the home, and has never sent it to us */
	bool is_usual; /* the facts name the asking store as the usual one */
	bool is_sweep_awaited; /* an account that was merged into it still has some of what is wanted */
	bool has_stranded; /* a fenced host holds some of what is wanted */
	bool has_item; /* another node than the asking store holds some of the want's item */
	uint64_t booked_seq; /* of the asking stream, before the account was read */
	struct wants_away away;
	Trib__V1__Consumption consumption; /* of its type */
	const struct account *pool; /* HQ's slices; borrowed for the step */
	size_t n_holders;
	struct wants_holder holders[WANTS_MAX_HOLDERS]; /* largest first */
};

enum wants_location {
	WANTS_AT_HQ,
	WANTS_AT_STORE,
	WANTS_TRANSFERRED, /* HQ keeps the receipt of a transferred membership */
	WANTS_RESERVED, /* HQ has it, but only the store that issued it may refund it */
	WANTS_IN_DOUBT, /* HQ has it by the books, but a restore may have lost its grant (MD25) */
	WANTS_NOWHERE, /* no such store or receipt */
};
struct wants_located {
	enum wants_location location;
	uint32_t stream; /* AT_STORE, RESERVED */
	bool is_reachable;
	uint32_t incarnation; /* these name the receipt's entry */
	uint64_t seq; /* 0: the books do not know the receipt by the name that was given */
};

enum wants_recall_outcome {
	WANTS_RECALL_GIVEN, /* slices returned, or the receipt handed over */
	WANTS_RECALL_REFUSED,
	WANTS_RECALL_UNKNOWN,
	WANTS_RECALL_MOVED, /* the receipt is elsewhere; incarnation and seq name it */
};
struct wants_recall_answer {
	uint32_t stream;
	uint64_t recall_seq;
	enum wants_recall_outcome outcome;
	const uint8_t *account; /* in the answer, ACCOUNT_ID_BYTES; NULL: it names none */
	uint32_t incarnation; /* GIVEN, MOVED: of the receipt */
	uint64_t seq;
};

struct wants_event {
	enum wants_event_kind kind;
	uint64_t now_ms; /* monotonic */
	uint32_t want; /* READ, LOCATED, STORED, FAILED: copied from the effect that they answer */
	struct wants_away away; /* LOCATED */
	bool is_code_used_up; /* FAILED: since the check, another order has used the day's limit (MC3) */
	union {
		struct wants_asked asked;
		const struct wants_account *account;
		struct wants_located located;
		struct pin_verdict pin;
		uint64_t down_seq; /* STORED: seq of the message that was written */
		const uint8_t *booked; /* ACCOUNT_ID_BYTES */
		struct wants_recall_answer answer;
	};
};

enum wants_effect_kind {
	WANTS_DO_READ, /* read the account, and who holds (unit, lot); then READ */
	WANTS_DO_CHECK_PIN, /* with the account as it was just read; then PIN_CHECKED or FAILED */
	WANTS_DO_LOCATE, /* find out where the receipt is; then LOCATED */
	WANTS_DO_GRANT, /* move slices from the pool to the want's stream; then STORED or FAILED */
	WANTS_DO_RECALL, /* recall `amount` of (unit, lot) from `stream`; then RECALL_FAILED, or
			  * RECALL_ANSWERED when the store's answer is booked */
	WANTS_DO_GRANT_RECEIPT, /* then STORED or FAILED */
	WANTS_DO_RECALL_RECEIPT, /* from `stream`; then STORED with the recall's seq, or FAILED */
	WANTS_DO_VERDICT,
	WANTS_DO_ALARM, /* about `stream` */
};

struct wants_effect {
	enum wants_effect_kind kind;
	uint32_t want; /* to be copied into the answer */
	const struct wants_asked *asked; /* all but ALARM; valid until the next step */
	uint32_t stream;
	int64_t amount; /* RECALL; ALARM_LIMIT: what was refused */
	uint32_t ttl_ms; /* RECALL, RECALL_RECEIPT: a later answer is of no use */
	size_t n_moves; /* GRANT */
	const struct holdings_move *moves; /* of the pool as read; valid until the next step */
	enum wants_verdict verdict;
	struct pin_verdict pin; /* VERDICT */
	uint32_t holder; /* VERDICT with HELD: the stream of the store where the receipt is */
	bool is_transferred; /* VERDICT with UNKNOWN: the receipt is WANTS_TRANSFERRED */
	uint32_t waited_ms; /* how long the want has waited, if the effect names one */
	size_t n_offline; /* VERDICT: number of stores that did not answer a recall for this want */
	const uint32_t *offline; /* their streams; valid until the next step */
	enum wants_alarm alarm;
	enum wants_quota quota; /* ALARM_LIMIT */
};

struct wants_effects {
	size_t n;
	struct wants_effect list[WANTS_MAX_EFFECTS];
};

size_t wants_size(void);

/* Set up an empty table in `memory`, which must be zeroed. */
struct wants *wants_init(void *memory);

/* The bytes of a table for `cap` streams. */
size_t wants_streams_size(uint32_t cap);

/* Move what is known of each stream to a larger table, in zeroed memory. Borrows `memory` until the
 * next move. */
void wants_move_streams(struct wants *t, void *memory, uint32_t cap);

/* Take one event. *ret has the effects to run, in order. An answer for a want that has ended is
 * ignored. */
void wants_step(struct wants *t, const struct wants_event *ev, struct wants_effects *ret);

/* The stream's store has a new link. Forget the recalls that it did not answer before. */
void wants_forgive(struct wants *t, uint32_t stream);

/* Make all waiting wants due at once. Call it when entries may have been booked without the events
 * BOOKED and RECALL_ANSWERED. */
void wants_look_again(struct wants *t);

/* Monotonic time at which TICK is due; UINT64_MAX: never. */
uint64_t wants_deadline_ms(const struct wants *t);

/* True if wants of the account wait. If not, no BOOKED is needed for it. */
bool wants_is_waiting(const struct wants *t, const uint8_t account[ACCOUNT_ID_BYTES]);

size_t wants_n(const struct wants *t);

/* The alarm's name, for example "wants_flood"; static. */
const char *wants_alarm_name(enum wants_alarm a);

/* The quota's name, for example "fetched_own"; static. */
const char *wants_quota_name(enum wants_quota q);

#endif
