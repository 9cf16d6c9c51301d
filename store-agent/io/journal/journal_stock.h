/* Keeps the store's stock levels (CT10 of common/core/ledger/stock.h), what it has taken off sale, and its
 * own prices.
 *
 * A sale writes no level. The levels are summed from the entries when somebody asks for them, from where the
 * last sum ended. Each incarnation is summed by itself, so a late entry only continues its own sum. What is off
 * sale and the prices are written with their entry, since the next sale depends on them. */
#ifndef TRIB_STORE_JOURNAL_STOCK_H
#define TRIB_STORE_JOURNAL_STOCK_H

#include "store-agent/io/journal/journal.h"

/* What the levels include. */
struct journal_stock_sums {
	bool has_own; /* all entries of this incarnation */
	bool has_history; /* all entries of the earlier ones that HQ has reported */
	/* The last earlier incarnation whose end is not in the history, so that it may have entries which HQ has
	 * never received; 0: there is none. */
	uint32_t unended;
};

/* Add at most n entries to the levels; the caller commits. is_history_here: the backfill is complete.
 * ERR_AGAIN: more entries can be added. ERR_FULL. What the journal has loaded is gone afterwards. */
int MUST_CHECK journal_sum_stock(struct journal *j, bool is_history_here, size_t n,
				 struct journal_stock_sums *ret);

struct journal_level {
	bool is_known; /* false: it depends on entries that the host does not have yet */
	bool needs_count; /* it was not counted after the incarnation `unended` */
	int64_t qty_milli;
	bool is_counted;
	int64_t counted_ms;
	int64_t at_import_milli; /* unless it is counted: the level when its `first_count` came */
	bool is_import_unknown; /* only an earlier host knew that level */
};

/* Note an article's `first_count`, unless it has this one already; the caller commits. is_new: it has just
 * been published, so it includes all movements until now. ERR_FULL. */
int MUST_CHECK journal_put_first_count(struct journal *j, const char *sku, int64_t qty_milli,
				       bool is_new);

struct journal_level journal_stock_level(struct journal *j, const struct journal_stock_sums *sums,
					 const char *sku);

/* Whether the store has taken the article off sale. sku may be NULL. */
bool journal_is_off_sale(struct journal *j, const char *sku);

/* The store's own prices that may hold on this business day. They last until the next call. */
struct store_prices journal_read_prices(struct journal *j, int32_t day);

/* A number that rises whenever either may have changed for any article. 0: it never has. */
int64_t journal_off_sale_rev(struct journal *j);

#endif
