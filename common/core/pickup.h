/* Defines what the host, HQ and trib-crm must agree on about online orders: their numbers, their bounds, and the
 * times at which a store hands them over. docs/internals/service/ordering.md has the design. */
#ifndef TRIB_CORE_PICKUP_H
#define TRIB_CORE_PICKUP_H

#include <stdbool.h>
#include <stdint.h>

#define ONLINE_ORDER_NO_BYTES 27 /* "OD", 24 hex digits in capitals, and NUL */
#define ONLINE_ORDER_LANE 10000 /* no till or counter can have it */
#define ONLINE_ORDER_MAX_PIECES 30 /* options count as none */
#define ONLINE_ORDER_MAX_MINOR 200000 /* at shelf prices */
#define ONLINE_ORDER_GUEST_MAX_MINOR 50000
#define ONLINE_ORDER_NOTE_MAX 60 /* characters */
#define ONLINE_ORDER_MAX_DAYS 30 /* from its payment to its pick-up */
#define PICKUP_SLOT_MIN 15

/* A copy of OrderingSettings in proto/down.proto. */
struct ordering_settings {
	bool is_on; /* false: all else is 0 */
	uint16_t hours[14]; /* the opening and the closing minute of each day from Monday on */
	int32_t prepare_min, orders_per_quarter;
	int64_t daily_limit; /* the quota `online_orders`, in fen; INT64_MAX: no limit */
};

/* Whether the text, which may be NULL, has the form of an online order's number. */
bool online_order_is_number(const char *text);

/* What stands for a member code's time in trib.code_use, if the row authorises the order with this valid number. It is
 * below 0, so no code has it. */
int64_t online_order_key(const char *number);

/* Whether the store is open when it must begin an order, prepare_min earlier, and when it hands that order over.
 * local_min counts the minutes since 1970-01-01 00:00 on the store's clock. The minute of closing counts as open. */
bool pickup_is_within_hours(const uint16_t hours[14], int64_t local_min, int32_t prepare_min);

#endif
