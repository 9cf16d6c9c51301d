/* The customer's cart, which is the cookie `cart`. It has no prices, so nothing in it needs trust.
 *
 *   0101:0:2-ARTICLE-OPTION-OPTION:1-ARTICLE    the store, 1 if the order is for later, and each line's pieces and ids
 *
 * All functions but the first two need menu_load() or menu_load_store(). */
#ifndef TRIB_CRM_PAGE_CART_H
#define TRIB_CRM_PAGE_CART_H

#include "crm/io/page/ordering/menu.h"

#define CART_PIECES_MAX 30 /* options are no pieces */
#define CART_AMOUNT_MAX 200000 /* fen */
#define CART_OPTIONS_MAX 10 /* of a line. The fullest cart then fits a cookie's 4,096 bytes */
#define CART_STORE_BYTES 32

struct menu_cart_line {
	const struct menu_article *article;
	const struct menu_article *options[CART_OPTIONS_MAX]; /* in the order of menu_options() */
	size_t n_options;
	int qty; /* pieces */
	int64_t unit_price; /* with the options, in fen */
	const struct menu_article
		*sold_out; /* the article or option of which too little is left; or NULL */
};

/* `r->cart`, which is valid as long as `r->menu`. Each line has exactly one option of each of its groups. A rise of
 * prices can take `amount` beyond its limit. */
struct menu_cart {
	bool wants_later; /* the customer has chosen so */
	struct menu_cart_line lines[CART_PIECES_MAX];
	size_t n_lines;
	int pieces;
	int64_t amount; /* at shelf prices */
	int32_t lead_hours; /* the highest of its articles and options */
	bool has_sold_out;
	size_t n_lacking; /* lines that were left out */
	char lacking[400]; /* the names of what they lack, as far as these are known and fit */
};

/* A line as an earlier order had it. */
struct cart_wish {
	const char *sku;
	const char *options[CART_OPTIONS_MAX];
	size_t n_options;
	int qty;
};

/* The code of the cookie's store. False: it has none. */
bool cart_read_store(const struct page_request *r, char ret[CART_STORE_BYTES]);

/* Whether the cookie has any line. */
bool cart_has_lines(const struct page_request *r);

/* Only for menu_load(). Read the cookie, and leave out the lines that the menu lacks; after a change of the store, also
 * those that are sold out. A GET then saves the cart, and its page begins with a notice about those lines. Its error is
 * that of the query's `refused`, which POST /cart adds. */
void cart_load(struct page_request *r);

/* Compute the lines' prices and states, and the sums. */
void cart_add_up(struct menu_cart *c);

/* Whether the order cannot be for now: the customer has chosen so, the store is closed, or an article needs notice. */
bool cart_is_for_later(const struct page_request *r);

/* Make these the cart's lines, for the menu's store. A line that cannot be had exactly so is left out, and counts in
 * `n_lacking`. This sets no cookie, so a page can ask first. */
void cart_replace(struct page_request *r, const struct cart_wish *wishes, size_t n);

/* Give the browser the cart's cookie. */
void cart_save(struct page_request *r);

/* Empty the browser's cart, and keep its store. This one needs no menu. */
void cart_clear(struct page_request *r);

/* ---- markup ---- */

/* The notice that names what was left out, if anything was. */
void cart_add_lacking(struct page_request *r);

/* The line's photo, and a `.grow` with its name and options. With `has_qty`, the name ends as in "× 2". */
void cart_add_line(struct page_request *r, const struct menu_cart_line *l, bool has_qty);

/* The line's buttons − and +. They may stand inside any form, because they belong to that of cart_add_form(). */
void cart_add_stepper(struct page_request *r, const struct menu_cart_line *l);

/* Write this once, outside other forms. After a change, the browser returns to `back`, which is /menu or /checkout,
 * with any query. */
void cart_add_form(struct page_request *r, const char *back);

#endif
