/* A store's own prices: day prices, and local articles. A record of stock with the action `price` sets or ends them.
 *
 * Each use checks such a price against the rules in force, as its record was checked. So HQ ends it by a change of
 * the catalog or of its bounds, and nothing has to be written for that.
 *
 * Invariants
 *   CG7  A day price holds on the business day of its entry, and only within its category's bounds.
 *   CG8  It is the shelf price of CT7. The line also records the catalog's amount, and who set the price.
 *   CG9  A label with a weight costs the lower of its amount and the present price. A label without one keeps its
 *        amount. An amount below or above both the catalog's and the day price needs the right to change prices.
 *   CG10 A local article has a GTIN as its SKU, which neither the catalog nor a scale's pattern has. It costs at
 *        most `local_price_max`, and lasts LOCAL_ARTICLE_DAYS. A store has at most LOCAL_ARTICLES_MAX. Its lines
 *        record who set the price.
 */
#ifndef TRIB_CORE_STORE_PRICES_H
#define TRIB_CORE_STORE_PRICES_H

#include "common/core/ledger/stock.h"
#include "common/core/till/catalog.h"

#define LOCAL_ARTICLE_DAYS 30
#define LOCAL_ARTICLES_MAX 200
#define DAY_PRICES_MAX 1000 /* each sale loads them */

struct store_price {
	char sku[STOCK_SKU_MAX + 1];
	char name[STOCK_NAME_MAX + 1]; /* empty: it is a day price */
	char set_by[OPERATOR_MAX + 1]; /* or empty */
	int32_t day; /* the business day of its entry */
	int64_t price; /* of one piece or unit, in fen; at least 1 */
};

/* The last price of each SKU, by strcmp(). Those that are too old to hold may be left out. */
struct store_prices {
	size_t n;
	const struct store_price *rows;
};

struct price_range {
	int64_t min, max; /* fen */
};

/* The day prices that an article may have, whose `price` is today's in the catalog. False: none. */
bool store_prices_range(const struct catalog *c, const struct article *a, struct price_range *ret);

/* CG7 The day price that holds for that article; or NULL. */
const struct store_price *store_prices_today(const struct till_context *t, const struct article *a);

/* CG10 The price of the local article with this SKU, if one holds; or NULL. *ret borrows its texts from t->prices. */
const struct store_price *store_prices_find_local(const struct till_context *t, const char *sku,
						  struct article *ret);

/* Whether the rules allow these prices. The refusal is CODE_NO_RULE, and sets facts->article. */
enum code store_prices_check(const struct till_context *t, const Trib__V1__Stock *record,
			     struct till_facts *facts);

#endif
