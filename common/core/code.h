/* Lists the error codes with which the cores refuse a till's command.
 *
 * Each code has a name in the till's API and an HTTP status. The cores return no other codes. The
 * messages for users are in common/io/http/api_error.c.
 */
#ifndef TRIB_CORE_CODE_H
#define TRIB_CORE_CODE_H

#define CODES(X)                                             \
	X(OK, "ok", 200)                                     \
	X(BAD_JSON, "bad_json", 400)                         \
	X(UNKNOWN_FIELD, "unknown_field", 400)               \
	X(MISSING_FIELD, "missing_field", 400)               \
	X(BAD_VALUE, "bad_value", 400)                       \
	X(UNAUTHORIZED, "unauthorized", 401)                 \
	X(SIGN_IN_REQUIRED, "sign_in_required", 401)         \
	X(CODE_USED, "code_used", 401)                       \
	X(CODE_EXPIRED, "code_expired", 401)                 \
	X(FORBIDDEN, "forbidden", 403)                       \
	X(APPROVAL_REQUIRED, "approval_required", 403)       \
	X(STAFF_DISABLED, "staff_disabled", 403)             \
	X(STAFF_PIN_NOT_SET, "staff_pin_not_set", 403)       \
	X(STAFF_PIN_WRONG, "staff_pin_wrong", 403)           \
	X(STAFF_PIN_LOCKED, "staff_pin_locked", 403)         \
	X(UNKNOWN_CARD, "unknown_card", 404)                 \
	X(UNKNOWN_ACCOUNT, "unknown_account", 404)           \
	X(UNKNOWN_ORDER, "unknown_order", 404)               \
	X(NOT_FOUND, "not_found", 404)                       \
	X(METHOD_NOT_ALLOWED, "method_not_allowed", 405)     \
	X(CARD_EXISTS, "card_exists", 409)                   \
	X(KEY_REUSED, "key_reused", 409)                     \
	X(ORDER_CONFLICT, "order_conflict", 409)             \
	X(ORDER_IN_PROGRESS, "order_in_progress", 409)       \
	X(ORDER_CANCELLED, "order_cancelled", 409)           \
	X(DRAFT_CHANGED, "draft_changed", 409)               \
	X(DRAFT_PAID, "draft_paid", 409)                     \
	X(TOO_MANY_DRAFTS, "too_many_drafts", 409)           \
	X(PAYMENT_UNUSED, "payment_unused", 409)             \
	X(PAYMENT_PENDING, "payment_pending", 409)           \
	X(PAYMENT_VOIDED, "payment_voided", 409)             \
	X(PAYMENT_USED, "payment_used", 409)                 \
	X(PAUSE_OVERLAPS, "pause_overlaps", 409)             \
	X(TOO_LARGE, "too_large", 413)                       \
	X(CARD_BLOCKED, "card_blocked", 422)                 \
	X(IN_OLD_SYSTEM, "in_old_system", 422)               \
	X(SUPPORT_NEEDED, "support_needed", 422)             \
	X(PIN_NOT_SET, "pin_not_set", 422)                   \
	X(INSUFFICIENT_BALANCE, "insufficient_balance", 422) \
	X(INSUFFICIENT_HERE, "insufficient_here", 422)       \
	X(NO_MERCHANT, "no_merchant", 422)                   \
	X(NO_PRINTER, "no_printer", 422)                     \
	X(NO_RULE, "no_rule", 422)                           \
	X(PAYABLE_CHANGED, "payable_changed", 422)           \
	X(LIMIT_EXCEEDED, "limit_exceeded", 422)             \
	X(REFUND_EXCEEDS_SALE, "refund_exceeds_sale", 422)   \
	X(POINTS_SHORT, "points_short", 422)                 \
	X(USES_SHORT, "uses_short", 422)                     \
	X(PACKAGE_EXPIRED, "package_expired", 422)           \
	X(CHECK_IN_REFUSED, "check_in_refused", 422)         \
	X(COUPON_UNAVAILABLE, "coupon_unavailable", 422)     \
	X(COUPON_UNKNOWN, "coupon_unknown", 422)             \
	X(COUPON_CLAIMED, "coupon_claimed", 422)             \
	X(COUPON_LIMIT_REACHED, "coupon_limit_reached", 422) \
	X(TRANSFER_REFUSED, "transfer_refused", 422)         \
	X(NOT_QUEUED, "not_queued", 422)                     \
	X(PAUSED, "paused", 422)                             \
	X(PAUSE_BACKDATED, "pause_backdated", 422)           \
	X(NOTHING_TO_PAUSE, "nothing_to_pause", 422)         \
	X(NOT_PAUSED, "not_paused", 422)                     \
	X(STORE_LIMIT_REACHED, "store_limit_reached", 422)   \
	X(PIN_REQUIRED, "pin_required", 422)                 \
	X(PIN_WRONG, "pin_wrong", 422)                       \
	X(PIN_LOCKED, "pin_locked", 422)                     \
	X(PIN_UNAVAILABLE, "pin_unavailable", 422)           \
	X(SHIFT_REQUIRED, "shift_required", 422)             \
	X(SHIFT_OPEN, "shift_open", 422)                     \
	X(SHIFT_CLOSED, "shift_closed", 422)                 \
	X(DAY_CLOSED, "day_closed", 422)                     \
	X(RATE_LIMITED, "rate_limited", 429)                 \
	X(INTERNAL, "internal", 500)                         \
	X(CLOCK_UNTRUSTED, "clock_untrusted", 503)           \
	X(DISK_LOW, "disk_low", 503)                         \
	X(HQ_UNREACHABLE, "hq_unreachable", 503)             \
	X(PAYMENTS_UNAVAILABLE, "payments_unavailable", 503) \
	X(PRINTER_UNAVAILABLE, "printer_unavailable", 503)   \
	X(JOURNAL_ROLLED_BACK, "journal_rolled_back", 503)   \
	X(STORE_FENCED, "store_fenced", 503)                 \
	X(NOT_ENROLLED, "not_enrolled", 503)

enum code {
#define X(name, text, status) CODE_##name,
	CODES(X)
#undef X
};

/* The code's word in the API, for example "insufficient_here"; static. */
const char *code_name(enum code c);

/* HTTP status of the code. */
int code_status(enum code c);

#endif
