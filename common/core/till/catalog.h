/* The articles that the counter sells, and the decision to take a sale's amounts from them.
 *
 * A catalog is the key `counter` of one rule set; common/io/rules/catalog_file.h reads it. An SKU has at
 * most one general row, and for each store at most one row that names the store and replaces the general one.
 * Each function takes NULL for a rule set without that key.
 *
 * Invariants
 *   CT7  On a counter's lane, a line's amount and category and a redemption's points come from the catalog.
 *        Another amount needs the right to change prices. The rules then treat it as the shelf price, and the
 *        line records the catalog's amount too. Only a weighed article is sold in parts of its unit.
 *   CT20 On every lane, an option's line follows a line of an article that it is for, or another option of that
 *        line. That line has at most one option of each group, and only one portion of it. A refund of that line
 *        returns its options in proportion. An option that names its drink instead, as after a package's use, is
 *        refunded by itself. Offers by quantity skip both kinds.
 *   CG5  From a row's `next_day` on, by the store's calendar, its `next_price` is its price. So a store that is
 *        offline changes the price on that day too.
 */
#ifndef TRIB_CORE_CATALOG_H
#define TRIB_CORE_CATALOG_H

#include "common/core/till/till.h"

#define CATALOG_MAX_ROWS 20000
#define ARTICLE_NO_AMOUNT (-1)
#define CATALOG_MAX_SCALE_CODES 8
#define CATALOG_MAX_DAY_PRICES 50 /* categories */
#define SCALE_CODE_MAX_DIGITS 24

struct article { /* a text that the row lacks is NULL */
	const char *sku, *name, *name_en, *category;
	const char *barcodes, *stores; /* with one space between two */
	const char *unit; /* any text; that of a weighed article is sold_unit() */
	/* Categories, with a semicolon between two. Each option has this, but it may be empty. */
	const char *option_for;
	const char *option_group; /* whose options exclude each other */
	/* SKUs, listed alike, which replace the options for its category. Empty: it has none. */
	const char *options;
	uint32_t unit_grams; /* what its unit weighs; 0: it is sold by the piece */
	int64_t price, cost; /* of one piece or unit, in fen; or ARTICLE_NO_AMOUNT */
	int64_t next_price; /* replaces `price` from `next_day` on: see article_on() */
	int32_t next_day; /* since 1970-01-01; 0: it has no next price */
	int64_t points; /* for which it is redeemed; 0: it is not */
	int64_t min_stock; /* in pieces: at this level a store is running out; or ARTICLE_NO_AMOUNT */
	int64_t member_price; /* for a rule that names the catalog as its list; or ARTICLE_NO_AMOUNT */
	int64_t first_count; /* in thousandths: its level in an earlier system; or ARTICLE_NO_AMOUNT */
	int32_t lead_hours; /* so long before its pick-up an online order of it must be placed */
	bool is_stocked, is_service, is_on_sale;
	bool is_online; /* customers can order it ahead. An option needs no such mark */
	int line; /* in its file */
};

/* CG7 The percentages of the catalog's price between which a store may set a day price. */
struct day_price_bounds {
	char category[68];
	int32_t min_percent, max_percent;
};

struct catalog {
	size_t n; /* 0: there is no file, and so the one article "item", which has no price */
	const struct article *rows; /* in the file's order */
	const struct article *const *by_sku; /* by strcmp(); an SKU's general row comes first */
	bool has_stocked, has_services, has_next_prices; /* of some row */
	int64_t cash_unit; /* in fen: 1, 10 or 100 */
	int64_t free_off; /* the largest order discount that needs no right, in fen */
	size_t n_day_prices;
	struct day_price_bounds day_prices[CATALOG_MAX_DAY_PRICES];
	int64_t local_price_max; /* in fen; 0: stores have no local articles */
	const char *footer; /* or NULL */
	size_t n_scale_codes;
	char scale_codes[CATALOG_MAX_SCALE_CODES][SCALE_CODE_MAX_DIGITS + 1]; /* see scale_label.h */
	const char *names; /* of rules, tiers, account types and categories, as a JSON object */
	const char *file; /* its name, or NULL */
	int stores_column; /* in the file, from 1; or 0 */
	uint8_t hash[32]; /* of all that GET /v1/catalog shows of it */
};

/* CG5 A copy of the row, whose `price` is that of this calendar day. */
static inline struct article article_on(const struct article *a, int32_t day)
{
	struct article copy = *a;

	if (a->next_day != 0 && day >= a->next_day)
		copy.price = a->next_price;
	return copy;
}

/* The row that holds for an SKU in a store, whether it is on sale or not; or NULL. */
const struct article *catalog_find(const struct catalog *c, const char *store, const char *sku);

/* The store's article with this barcode, or else with this SKU; or NULL. It reads all rows. */
const struct article *catalog_find_code(const struct catalog *c, const char *store,
					const char *code);

/* Whether any store's row has a form of this normalized GTIN as its barcode or SKU. It reads all rows. */
bool catalog_has_gtin(const struct catalog *c, const char *gtin);

/* The store's next article in the file's order, or NULL after the last. *position is 0 at first. */
const struct article *catalog_next(const struct catalog *c, const char *store, size_t *position);

/* CT7 Make *ret the sale `cmd` with the amounts and categories of t->catalog and t->prices; its lines are
 * in the arena. A line may have ARTICLE_NO_AMOUNT, and cmd->amount counts only without lines.
 * A refusal sets facts->article: CODE_NO_RULE for an article that is unknown or off sale, CODE_MISSING_FIELD if
 * neither the line nor the article has a price, and CODE_APPROVAL_REQUIRED for another amount without
 * cmd->may_change_price. A bad weight, label or option is CODE_BAD_VALUE.
 *
 * Without cmd->is_by_catalog, only lines with a label are filled. The others are marked as weighed or as options. */
enum code catalog_fill_sale(const struct till_context *t, const struct sale_command *cmd,
			    struct arena *a, struct sale_command *ret, struct till_facts *facts);

/* Whether the first of the n lines, whose article the store must have, is followed by an option of each group. */
bool catalog_has_all_choices(const struct till_context *t, const struct sale_line *lines, size_t n);

/* CT7 The points that a redemption costs. Its item is an SKU, and its points are 0 or those of the article.
 * Without articles, the command says both. Refusals are as above. */
enum code catalog_find_points(const struct till_context *t, const struct redemption_command *cmd,
			      int64_t *ret, struct till_facts *facts);

/* CT10 Mark the lines of a decided sale, or the item of a redemption, that t->catalog calls stocked or a service. This
 * is for tills too. Any other entry stays as it is. */
void catalog_mark_lines(const struct till_context *t, Trib__V1__Entry *e);

/* Whether the store may record this. Any of its articles can be taken off sale, but only a stocked one has
 * a quantity. The refusal is CODE_NO_RULE, and sets facts->article. */
enum code catalog_check_stock(const struct till_context *t, const Trib__V1__Stock *stock,
			      struct till_facts *facts);

#endif
