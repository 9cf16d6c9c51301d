/* Defines the states of a card, the outcomes of a request to change one, and our card numbers.
 *
 *   ACTIVE <──unblock── BLOCKED
 *     │ └─────block──────^ │
 *     └───> REPLACED <─────┘
 *
 * A card is identified by the keyed hash of its number: see account_id().
 */
#ifndef TRIB_CORE_CARDS_H
#define TRIB_CORE_CARDS_H

#include "common/core/code.h"
#include "common/core/ids.h"
#include "common/core/ledger/entry.h"

#define CARDS_MAX 100 /* of one account, with those that were replaced */
#define CARD_PREFIX "9907"
#define CARD_RANDOM_DIGITS 14
#define CARD_MADE_DIGITS 19 /* the prefix, the random digits, and a check digit by Luhn's rule */
#define CARD_MISTYPED "the check digit does not fit: the number has a typing error"

enum card_state { /* the numbers are stored and sent */
	CARD_ACTIVE = 0,
	CARD_BLOCKED = 1,
	CARD_REPLACED = 2
};

enum card_outcome { /* the numbers are sent: add new ones at the end */
	CARD_UNDECIDED,
	CARD_DONE,
	CARD_DONE_BEFORE,
	CARD_ORDER_CONFLICT,
	CARD_UNKNOWN,
	CARD_AMBIGUOUS,
	CARD_IS_BLOCKED,
	CARD_IS_REPLACED,
	CARD_INTO_UNKNOWN,
	CARD_INTO_BLOCKED,
	CARD_NEW_EXISTS,
	CARD_TOO_MANY,
	CARD_IN_OLD_SYSTEM,
	CARD_NEEDS_PIN, /* the PIN is missing, or was not verified as right */
	CARD_NEEDS_SUPPORT,
	CARD_TOO_OFTEN,
	CARD_NEEDS_INTO_PIN,
	CARD_PIN_NOT_SET,
	CARD_NEEDS_QUOTA, /* a step within HQ, which is never sent */
	CARD_COUPON_UNKNOWN,
	CARD_COUPON_ENDED,
	CARD_COUPON_CLAIMED,
	CARD_COUPON_PER_MEMBER,
	CARD_COUPON_LIMIT,
	CARD_ACCOUNT_CLOSED,
	CARD_NO_MEMBER,
	CARD_NOT_SHOWN,
	CARD_PAUSE_OVERLAPS,
	CARD_PAUSE_BACKDATED,
	CARD_PAUSE_NO_END,
	CARD_PAUSE_LENGTH,
	CARD_PAUSE_TOO_OFTEN,
	CARD_NOTHING_TO_PAUSE,
	CARD_NOT_PAUSED,
	CARD_EXTENDS_TOO_OFTEN,
	CARD_RECEIVER_IS_GIVER,
	CARD_RECEIVER_BLOCKED,
	CARD_RECEIVER_CLOSED,
	CARD_NOTHING_TO_TRANSFER,
	CARD_PACKAGE_PAUSED,
	CARD_HOLDER_OFFLINE,
	CARD_HOLDER_FENCED,
	CARD_HQ_RECOVERING,
	CARD_WAS_TRANSFERRED, /* answers the want of a receipt or a lot: only HQ refunds it */
	CARD_MERGE_ABOVE_LIMIT,
	CARD_RECEIVER_ABOVE_LIMIT,
};

struct card_refusal {
	enum code code; /* CODE_OK: not a refusal */
	const char *param, *detail_zh, *detail; /* static, or NULL */
};

/* The error to return to the caller for an outcome. An outcome that this version does not know
 * counts as CARD_UNDECIDED. */
struct card_refusal card_refusal_of(uint32_t outcome);

/* "block" and so on; static. */
const char *card_action_name(Trib__V1__CardAction action);

static inline bool card_action_is_pause(Trib__V1__CardAction action)
{
	return action >= TRIB__V1__CARD_ACTION__CARD_PAUSE &&
	       action <= TRIB__V1__CARD_ACTION__CARD_EXTEND;
}

/* IC8 A change without the customer's proof was counted with the account's worth at that time. For so long, the PIN or
 * card that it has given authorises nothing that would move or pay out more. */
#define CARD_UNPROVEN_MS (INT64_C(7) * 24 * 3600 * 1000)

/* Whether such a change, made at `unproven_ms` or never (0), still restricts its account. */
static inline bool card_is_unproven(int64_t unproven_ms, int64_t now_ms)
{
	return unproven_ms != 0 && unproven_ms > now_ms - CARD_UNPROVEN_MS;
}

/* Whether these digits are a run or a repeat, such as 1234, 1122 or 121212. Nobody may choose such a PIN. */
bool pin_is_weak(const char *digits);

#define PIN_WEAK_ZH "密码过于简单，不能是 123456、121212 这样的连续或重复数字"
#define PIN_WEAK_EN \
	"this PIN is too easy to guess: choose no run or repeat, such as 123456 or 121212"

/* The Luhn check digit for these n digits. */
char card_check_digit(const char *digits, size_t n);

/* True if the number has the form of the numbers that we generate, but a wrong check digit. False
 * for every number of another form. */
bool card_is_mistyped(const char *card_no);

#endif
