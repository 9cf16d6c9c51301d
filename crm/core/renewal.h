/* Decides what a subscription does next. docs/internals/payments/renewals.md has the design.
 *
 * L is the last day that the books show as paid, and F the day of the first attempt:
 *
 *   L − 7     F − 2              F                        F + 1    F + 3
 *   NOTIFY ─> ANNOUNCE (WeChat) ─> CHECK, QUOTE, CHARGE ─> again ─> again ─> END
 *
 * Nothing is scheduled: each decision follows from the books, and from what was done for the present L. So a payment in
 * a store, a restore and a long outage need no code of their own.
 *
 * Invariants
 *   RN1  No charge happens without a notice that was sent 5 to 14 days before, outside 09:00–21:00, or above the agreed
 *        or the announced price.
 *   RN4  A subscription has at most one pending attempt.
 *   RN8  Each subscription that has not ended is decided again by 09:00 of the next day.
 *
 * Days count from 1970-01-01, and seconds from its midnight, both in the chain's time zone. 0 means none. */
#ifndef TRIB_CRM_RENEWAL_H
#define TRIB_CRM_RENEWAL_H

#include <stdbool.h>
#include <stdint.h>

#define RENEWAL_NOTICE_MAX_DAYS 14
#define RENEWAL_EXPIRY_DAYS 60

enum renewal_method {
	RENEWAL_STORED_VALUE,
	RENEWAL_WECHAT,
	RENEWAL_ALIPAY,
	RENEWAL_EXTERNAL,
};

/* The fields of struct renewal, as X(type, name). Amounts are fen. */
/* clang-format off */
#define RENEWAL_FIELDS(X) \
	/* the subscription */ \
	X(enum renewal_method, method) \
	X(bool, is_unsigned) /* the gateway has not confirmed its agreement yet */ \
	X(bool, is_ended) /* but its agreement is not terminated yet */ \
	X(bool, is_cancelled) \
	X(bool, is_superseded) /* an account that was merged with this one has a newer subscription */ \
	X(int64_t, agreed_s) \
	X(int32_t, agreed_notice_days) /* a shorter setting does not apply */ \
	X(int64_t, agreed_price) \
	X(int64_t, checked_s) /* when the gateway was last asked about the agreement */ \
	X(bool, is_doubted) /* something has suggested since then that the agreement has changed */ \
	X(int32_t, next_day) /* Alipay's next date */ \
	/* the books */ \
	X(int64_t, price) /* of the plan; 0: it is not on sale with the agreed tier */ \
	X(bool, has_other_plan) \
	X(bool, is_refunded) \
	X(int32_t, paid_until) \
	/* what was done for this `paid_until` */ \
	X(int32_t, queued_day) /* of the last notice */ \
	X(bool, is_queued) /* it may still be sent */ \
	X(int32_t, notice_day) /* on which it was sent */ \
	X(int64_t, notice_price) \
	X(int32_t, announced_day) /* of WeChat Pay's notice */ \
	X(int64_t, quoted_s) \
	X(int64_t, quoted_price) \
	X(int32_t, n_failures) \
	X(int32_t, first_failure_day) /* the days on which these attempts began */ \
	X(int32_t, last_failure_day) \
	X(bool, is_warned) \
	X(bool, is_pending) /* also an attempt for an earlier `paid_until` or subscription */ \
	X(bool, is_paid) /* or handed over */
/* clang-format on */

struct renewal {
#define X(type, name) type name;
	RENEWAL_FIELDS(X)
#undef X
};

/* clang-format off */
#define RENEWAL_ACTIONS(X) \
	X(WAIT, wait) \
	X(END, end) /* for `reason` */ \
	X(NOTIFY, notify) /* queue the notice of `amount` on `day` */ \
	X(WARN, warn) /* tell the member that the renewal has failed, or needs new consent */ \
	X(CHECK, check) /* ask the gateway about the agreement */ \
	X(ANNOUNCE, announce) /* have WeChat Pay send its notice of `amount` */ \
	X(MOVE, move) /* set Alipay's next date to `day` */ \
	X(QUOTE, quote) /* ask ONLINE whether the account can buy the plan */ \
	X(CHARGE, charge) /* make an attempt at `amount` */ \
	X(HAND_OVER, hand_over) /* send the event `renewal.due` */ \
	X(TERMINATE, terminate) /* end the agreement */
/* clang-format on */

enum renewal_action {
#define X(NAME, name) RENEWAL_##NAME,
	RENEWAL_ACTIONS(X)
#undef X
};

struct renewal_decision {
	enum renewal_action action;
	const char *reason; /* static, or NULL: why it ends, or what holds it up */
	int64_t amount;
	int32_t day; /* unless the action says otherwise: that of the next attempt, if it is known */
	int64_t wake_s; /* WAIT: when to decide again, unless something changes before */
};

/* `notice_days` is how long a notice must precede the charge: 1 to 12. */
struct renewal_decision renewal_decide(const struct renewal *r, int32_t notice_days, int64_t now_s);

/* The day of the first attempt, if the notice is sent in time. */
int32_t renewal_first_day(int32_t paid_until, int32_t today, int32_t notice_days);

/* The next date with which Alipay allows a charge on this day: the day itself, or after a 28th the 1st of the next
 * month. */
int32_t renewal_alipay_day(int32_t day);

#endif
