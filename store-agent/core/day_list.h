/* Compares the orders that a till lists for a business day with the orders in the journal.
 *
 * A till can send its own list when it closes the day. The day's seal then records each order that
 * only one side has, or whose amounts differ.
 *
 *   the till's list ────────────────────────────┐
 *                                               ├──> differences, in the day's seal
 *   the day's orders, less those cancelled ─────┘
 *
 * An order that is cancelled on a later day stays an order of its own day, as in day_sum.h. */
#ifndef TRIB_AGENT_DAY_LIST_H
#define TRIB_AGENT_DAY_LIST_H

#include "common/core/ledger/entry.h"

#define DAY_LIST_MAX 20000 /* orders of a till's list */
#define DAY_LIST_HEADER_BYTES 1024 /* more than the header of a seal's entry takes */

struct day_order {
	char name[ORDER_NO_MAX + 1];
	uint8_t verb; /* enum order_verb */
	bool is_cancel; /* this is no order: it ends the one of that verb and name */
	int64_t amount;
};

struct day_orders { /* sorted by day_order_compare() */
	struct day_order *items;
	size_t n;
};

/* Orders two struct day_order by verb and name, for qsort(). An order comes before its cancel. */
int day_order_compare(const void *a, const void *b);

/* False: the entry is neither an order nor a cancel. */
bool day_order_of(const Trib__V1__Entry *e, struct day_order *ret);

/* Give the seal the number of listed orders and of differences, and as many of the differences as
 * its entry has space for. All other fields of the seal must be set. `listed` has no order twice,
 * and no cancel. The differences are in the arena, and borrow their names. ERR_FULL: the arena is
 * full. */
int MUST_CHECK day_list_compare(const struct day_orders *listed, const struct day_orders *booked,
				struct arena *a, Trib__V1__DaySealed *seal);

#endif
