/* Reads from an entry how it changes a store's stock. The host and HQ both sum these movements.
 *
 * Invariants
 *   CT10 Level = last count + deliveries - write-offs - sold - redeemed + returned, in the order of
 *        incarnation and seq. It may be negative, and never blocks a sale. Only what its entry marks
 *        as stocked counts as sold or redeemed, and only that can return. A refund of another
 *        store's sale moves nothing in either store, and neither does one that is not restocked.
 *        A count includes the goods of unpaid queued orders, whose sales come after it. */
#ifndef TRIB_CORE_STOCK_H
#define TRIB_CORE_STOCK_H

#include "common/core/ledger/entry.h"

#define STOCK_MAX_LINES 500
#define STOCK_SKU_MAX 64 /* bytes */
#define STOCK_NAME_MAX 120 /* bytes, of a local article */
#define STOCK_PRICE_MAX INT64_C(999999999) /* fen, as in the catalog */
#define STOCK_QTY_MAX INT64_C(999999999) /* thousandths; a scanned barcode is more */

enum stock_cause { /* the first six are those of StockAction in entry.proto */
	STOCK_DELIVERY = 1,
	STOCK_COUNT = 2,
	STOCK_WRITE_OFF = 3,
	STOCK_OFF_SALE = 4,
	STOCK_ON_SALE = 5,
	STOCK_PRICE = 6, /* no movement has it */
	STOCK_SALE,
	STOCK_REDEMPTION,
	STOCK_RETURN,
};

struct stock_movement {
	enum stock_cause cause; /* a reversal has that of the entry that it undoes */
	const char *sku; /* borrowed from one of the entries */
	int64_t qty_milli; /* what it adds to the level; of a count, the new level */
	int64_t queued_milli; /* the part of a count's level that has left with queued orders */
};

/* "delivery", "write_off" and so on; static. */
const char *stock_cause_name(enum stock_cause cause);

/* Whether lines with this cause have a quantity. */
static inline bool stock_has_qty(enum stock_cause cause)
{
	return cause != STOCK_OFF_SALE && cause != STOCK_ON_SALE && cause != STOCK_PRICE;
}

/* Whether e is a record of the store's own prices. */
static inline bool stock_is_of_prices(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_STOCK &&
	       e->stock->action == TRIB__V1__STOCK_ACTION__STOCK_PRICE;
}

/* The refund that e is or undoes, if it may bring back lines of a sale of e's own store; else NULL. */
const Trib__V1__Refund *stock_refund_of(const Trib__V1__Entry *e);

/* Put e's next movement into *ret; false: it has no more. *position is 0 at first. An SKU may come
 * more than once. e must have passed entry_check(). `sale` is the entry that stock_refund_of() names;
 * without it, a refund moves nothing. */
bool stock_next_movement(const Trib__V1__Entry *e, const Trib__V1__Entry *sale, size_t *position,
			 struct stock_movement *ret);

#endif
