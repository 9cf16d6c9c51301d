/* When a store takes online orders, and how many. */
#ifndef TRIB_CORE_PICKUP_H
#define TRIB_CORE_PICKUP_H

#include <stdbool.h>
#include <stdint.h>

/* A copy of OrderingSettings in proto/down.proto. */
struct ordering_settings {
	bool is_on; /* false: all else is 0 */
	uint16_t hours[14]; /* the opening and the closing minute of each day from Monday on */
	int32_t prepare_min, orders_per_quarter;
	int64_t daily_limit; /* the quota `online_orders`, in fen; INT64_MAX: no limit */
};

#endif
