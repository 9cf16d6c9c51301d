/* What became of a lot apart from sales: value that lapsed, and the refund of its top-up.
 *
 * Nobody keeps these records up to date: they follow from the entries of the account at any time.
 * Each node adds up its own entries, and headquarters tells it the sums of all other nodes. */
#ifndef TRIB_CORE_LOT_RECORDS_H
#define TRIB_CORE_LOT_RECORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "entry.pb-c.h"

struct lot_record {
	int64_t lot;
	/* Principal and gift that nobody spent in time, less what headquarters brought back. */
	int64_t lapsed;
	int32_t lapsed_on; /* the last business day on which some of it did; 0: none */
	int64_t refunds; /* of its top-up, less those that were undone; above 0: the lot is closed */
	int64_t by_merchant; /* how many of these were for a cause of the merchant's */
	int64_t lapsed_gift; /* the gift's part of it */
	/* Of a closed lot: all that its refunds did not take, less what came back later. Without the
	 * gift that lapsed, this is what was used. */
	int64_t gone;
	int64_t given; /* for a closed lot: paid out, or put onto the card since */
};

/* What a refund of a top-up comes to in all, if `used` of the lot was used. If the customer wants
 * it, goods at their price come off what was paid. If the merchant is the cause, the part not used
 * is paid back at the ratio paid : (paid + bonus), rounded up. The customer never owes anything.
 * All are amounts, and paid is above 0. */
int64_t lot_due(int64_t paid, int64_t bonus, int64_t used, bool is_by_merchant);

/* What was used of a closed lot, as far as the record tells. */
int64_t lot_used(const struct lot_record *r);

/* What the member gets if `back` of a closed lot's value comes back now; between 0 and `back`. */
int64_t lot_due_again(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t back);

/* Add what the entry changes to the list, which has room for cap records and has *n. ERR_FULL:
 * there was no room for the lots that are not in the list; the others were added. So a full list
 * tells of its own lots only. */
int MUST_CHECK lot_records_add(struct lot_record *list, size_t cap, size_t *n,
			       const Trib__V1__Entry *e);

/* Add a record to that of its lot, if there is one. ERR_FULL. */
int MUST_CHECK lot_records_merge(struct lot_record *list, size_t cap, size_t *n,
				 const struct lot_record *more);

/* True if the entry changes a record. */
bool lot_records_differ(const Trib__V1__Entry *e);

/* True if nothing came back to the lot since the refund of its top-up, whose entry this is. */
bool lot_records_are_as_after(const struct lot_record *list, size_t n,
			      const Trib__V1__Entry *refund);

/* The record of the lot, or NULL. */
const struct lot_record *lot_records_find(const struct lot_record *list, size_t n, int64_t lot);

/* The store whose top-up e refunds: its own, unless HQ does it for a closed one. */
static inline int32_t top_up_store(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b)
{
	return e->node != 0 ? e->node : b->of_node;
}

#endif
