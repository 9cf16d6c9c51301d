/* Defines the table of entry kinds, with the properties and functions of each kind.
 *
 * A kind has one line in KINDS, and one `struct entry_kind`, which is defined in the same file as
 * the kind's functions. Code that treats kinds differently reads that struct instead of listing
 * kinds, so it need not change when a kind is added.
 */
#ifndef TRIB_CORE_KINDS_H
#define TRIB_CORE_KINDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "entry.pb-c.h"

#define ENTRY_KINDS_MAX 64 /* space for all kinds */

/* The names of the bodies in entry.proto, in both spellings, in the order of their numbers. */
#define KINDS(X)                                    \
	X(ACCOUNT_OPENED, account_opened)           \
	X(CARD_LINKED, card_linked)                 \
	X(CARD_BLOCKED, card_blocked)               \
	X(TOP_UP, top_up)                           \
	X(SALE, sale)                               \
	X(REFUND, refund)                           \
	X(REFUND_TOP_UP, refund_top_up)             \
	X(POINTS_REDEEMED, points_redeemed)         \
	X(EXPIRED, expired)                         \
	X(SLICES_RETURNED, slices_returned)         \
	X(RECEIPT_HANDED_OVER, receipt_handed_over) \
	X(RECALL_REFUSED, recall_refused)           \
	X(ORDER_CANCELLED, order_cancelled)         \
	X(DAY_SEALED, day_sealed)                   \
	X(SHIFT, shift)                             \
	X(STOCK, stock)                             \
	X(PIN_EVENT, pin_event)                     \
	X(REVERSAL, reversal)                       \
	X(INCARNATION_ENDED, incarnation_ended)     \
	X(DEBT_RETURNED, debt_returned)             \
	X(CERTIFICATE_ISSUED, certificate_issued)   \
	X(QUARANTINED, quarantined)                 \
	X(RULE_SET_PUBLISHED, rule_set_published)   \
	X(GRANTED, granted)                         \
	X(TIER_CHANGED, tier_changed)               \
	X(REPAIRED, repaired)                       \
	X(REVIVED, revived)                         \
	X(FENCED, fenced)                           \
	X(RELEASED, released)                       \
	X(MADE_GOOD, made_good)                     \
	X(RECOUPED, recouped)                       \
	X(BOOKED_LATE, booked_late)                 \
	X(STORE_CLOSED, store_closed)               \
	X(REDATED, redated)                         \
	X(ADJUSTED, adjusted)                       \
	X(PERIOD_CLOSED, period_closed)             \
	X(CARD_CHANGED, card_changed)               \
	X(MOVED, moved)                             \
	X(ISSUED, issued)                           \
	X(BOOKED_OUT, booked_out)                   \
	X(COUPON_ISSUED, coupon_issued)             \
	X(REWARDED, rewarded)

/* What a till's order asks for. Entries (Entry.cancels, OrderCancelled.verb) and journals contain
 * these numbers: never reuse one. */
enum order_verb {
	ORDER_NONE = 0,
	ORDER_TOP_UP = 2,
	ORDER_SALE = 3,
	ORDER_REFUND = 4,
	ORDER_REDEMPTION = 5,
	ORDER_STOCK = 14, /* it moves no money: see kind_record_verb() */
};

/* What a day total counts. The numbers are stored: never reuse one. */
enum total_kind {
	TOTAL_ACCOUNT_OPENED = 1,
	TOTAL_TOP_UP = 2,
	TOTAL_SALE = 3,
	TOTAL_REFUND = 4,
	TOTAL_REFUND_TOP_UP = 5,
	TOTAL_REDEMPTION = 6,
	TOTAL_REVERSAL_REFUND = 7, /* the undone refund still counts in TOTAL_REFUND */
	TOTAL_REVERSAL_REFUND_TOP_UP = 8,
	TOTAL_REVERSAL_REDEMPTION = 9,
	TOTAL_EXPIRED = 10,
	TOTAL_REVIVED = 11,
	TOTAL_ISSUED = 12,
	TOTAL_BOOKED_OUT = 13,
	TOTAL_ADJUSTED_UP = 14,
	TOTAL_ADJUSTED_DOWN = 15,
	TOTAL_REFUND_TO_CARD =
		20, /* what other tenders did not get back; the rest is TOTAL_REFUND */
	TOTAL_REVERSAL_REFUND_TO_CARD = 21,
	TOTAL_TOP_UP_WITHOUT_BONUS = 22,
	TOTAL_REWARDED = 23,
};

/* The entry's body of that name. If e is a reversal, this is the undone body that it contains. */
#define KIND_BODY(e, name) \
	((e)->body_case == TRIB__V1__ENTRY__BODY_REVERSAL ? (e)->reversal->name : (e)->name)

struct folding;

struct kind_total {
	enum total_kind number;
	const char *name; /* in reports */
};

struct entry_kind {
	enum order_verb verb; /* the order that succeeds by such an entry; ORDER_NONE: none */
	enum order_verb ends; /* the order that it ends if it is a cancel; reversals: kind_ends() */
	bool is_from_store; /* true: stores write it, and HQ books it; false: HQ writes it */
	bool moves_value; /* it changes what an account has, so it must name one */

	/* The entry's main amount in fen: see entry_amount(). NULL: it moves no money. */
	int64_t (*amount)(const Trib__V1__Entry *e);

	/* Check texts, dates and counts of the body that `fold` does not check. Returns a static
	 * reason why one is out of bounds, or NULL. No function: there is nothing to check. */
	const char *(*fault)(const Trib__V1__Entry *e);

	/* Post the entry to the books and check its arithmetic: see fold_entry(). NULL: it posts
	 * nothing. */
	int (*fold)(struct folding *f);
	struct kind_total total;
	/* for entries that reports show separately; number 0: none */
	struct kind_total other_total;

	/* If a reversal can undo this kind: its number in Reversal.what, and a function that puts
	 * the body of `of` into the reversal and returns the points that `of` took, less those
	 * that it gave. Else 0 and NULL. */
	int undone_as;
	int64_t (*undo)(const Trib__V1__Entry *of, Trib__V1__Reversal *ret);
	struct kind_total undone_total, undone_other_total;
};

#define X(NUMBER, name) extern const struct entry_kind kind_##name;
KINDS(X)
#undef X

/* The kind with this number; NULL if this version does not know it. */
const struct entry_kind *kind_find(int number);

/* The number of the kind; 0 if k is NULL. */
int kind_number(const struct entry_kind *k);

/* The kind of the entry; NULL if this version does not know it. */
const struct entry_kind *kind_of(const Trib__V1__Entry *e);

/* The kind that the reversal undoes; NULL if it undoes nothing, or a kind not known here. */
const struct entry_kind *kind_undone(const Trib__V1__Reversal *r);

/* The verb of the orders that e can end, if its header says that it cancels one; ORDER_NONE: e can
 * end no order. */
enum order_verb kind_ends(const Trib__V1__Entry *e);

/* The verb under which an entry of that kind uses up its order number; k may be NULL. This is the
 * kind's `verb`, except for stock. A stock entry succeeds at most once, as any order does. But it is
 * no transaction, and counts in no day's orders, so its kind has no `verb`. */
enum order_verb kind_record_verb(const struct entry_kind *k);

/* True if there are orders of that verb. */
bool order_verb_is_known(uint32_t verb);

/* List the numbers of all kinds that stores write, ascending. Returns how many. */
size_t kinds_from_stores(uint32_t ret[ENTRY_KINDS_MAX]);

/* The kind's name as in entry.proto, for example "sale"; "unknown" for 0 and unknown numbers. */
const char *entry_kind_name(int number);

/* A total's name in the reporting views; "unknown" for an unknown number. */
const char *total_kind_name(enum total_kind total);

#endif
