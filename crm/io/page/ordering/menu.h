/* A store's menu for one request: its facts, its online articles, and their prices.
 * docs/internals/service/ordering-menu.md has the design. */
#ifndef TRIB_CRM_PAGE_MENU_H
#define TRIB_CRM_PAGE_MENU_H

#include "common/core/till/catalog.h"
#include "crm/io/page/common/html.h"

#define MENU_ID_DIGITS 10
#define MENU_OPTIONS_MAX 64 /* that one article offers; further ones are left out */

/* Stands for an SKU or a category in cookies, forms and addresses. */
struct menu_id {
	char text[MENU_ID_DIGITS + 1];
};

struct menu_article { /* or option */
	const struct article *row;
	const char *name; /* in the member's language */
	struct menu_id id;
	int64_t price; /* of one piece in this store, in fen */
	int64_t left; /* pieces; 0: it is sold out; INT64_MAX: the books know no limit */
};

/* `r->menu`. It borrows from the rules, so it is valid only until the handler returns. After another step, load it
 * again, which usually costs one small statement. */
struct menu {
	const json_t *store; /* its row of book.ordering_stores(), with more: see crm.menu() */
	const char *code, *name; /* the store's */
	bool is_open; /* an order of this minute would be ready within the hours */
	bool is_today; /* day prices and stock levels count: see menu_set_today() */
	const struct catalog *catalog; /* or NULL */
	size_t n_articles;
	struct menu_article articles[]; /* the online ones and all options, in the catalog's order */
};

/* A step that loads the customer's store into `r->menu`, and their cart into `r->cart`. The page gets the frame of
 * ordering. The step leaves `kept` and `text` alone, and includes offers_load().
 *
 * If no store is chosen, or it takes no orders, the browser goes to the list of stores instead. A GET takes the store
 * and the mode from the query's `store` and `later`, if it has them. See also cart_load(). */
void menu_load(struct page_request *r, page_handler *next);

/* The same for the store with this code, even if it takes no orders now. `r->cart` is empty, and no cookie changes. */
void menu_load_store(struct page_request *r, const char *code, page_handler *next);

/* Price the menu and the cart for a pick-up today, or on a later day. menu_load() assumes today, unless
 * cart_is_for_later(). */
void menu_set_today(struct page_request *r, bool is_today);

struct menu_id menu_id_of(const char *text);

/* The article or option with this id's text, or with this SKU; or NULL. */
const struct menu_article *menu_find(const struct menu *m, const char *id);
const struct menu_article *menu_find_sku(const struct menu *m, const char *sku);

/* List the options that an article offers, also those that are sold out: group by group, and then the toppings. */
size_t menu_options(const struct menu *m, const struct menu_article *a,
		    const struct menu_article *ret[MENU_OPTIONS_MAX]);

/* Whether two options exclude each other. */
bool menu_is_same_group(const struct menu_article *a, const struct menu_article *b);

/* Whether nothing is left of the article, or of one of its groups. */
bool menu_is_sold_out(const struct menu *m, const struct menu_article *a);

/* A row's name in the member's language. */
const char *menu_name(const struct page_request *r, const struct article *row);

/* These three take any SKU, but only an online article has a description or a picture. */
const char *menu_description(const struct page_request *r, const char *sku);
void menu_add_photo(struct page_request *r, const char *sku); /* or a placeholder */
void menu_add_cover(struct page_request *r, const char *sku);

#endif
