#include "crm/io/page/ordering/menu.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/till/store_prices.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/offers/rule_cache.h"
#include "crm/io/page/common/offers.h"
#include "crm/io/page/ordering/cart.h"

#define CACHE_US UINT64_C(2000000)
#define CHAIN "" /* the key of book.menus(), which is no store's code */

/* ---- articles ---- */

/* The key is fixed, so that a cart outlasts the daemon. A customer gains nothing from a collision. */
struct menu_id menu_id_of(const char *text)
{
	static const uint8_t key[crypto_shorthash_KEYBYTES];
	uint8_t hash[crypto_shorthash_BYTES];
	struct menu_id id;

	(void)crypto_shorthash(hash, (const uint8_t *)text, strlen(text), key);
	sodium_bin2hex(id.text, sizeof(id.text), hash, MENU_ID_DIGITS / 2);
	return id;
}

const struct menu_article *menu_find(const struct menu *m, const char *id)
{
	for (size_t i = 0; i < m->n_articles; i++) {
		if (strcmp(m->articles[i].id.text, id) == 0)
			return &m->articles[i];
	}
	return NULL;
}

const struct menu_article *menu_find_sku(const struct menu *m, const char *sku)
{
	const struct menu_article *a = menu_find(m, menu_id_of(sku).text);

	return a != NULL && strcmp(a->row->sku, sku) == 0 ? a : NULL;
}

const char *menu_name(const struct page_request *r, const struct article *row)
{
	return r->is_english && row->name_en != NULL ? row->name_en : row->name;
}

/* Where a list with semicolons has the word; or NULL. */
static const char *find_word(const char *list, const char *word)
{
	for (const char *at = list; word != NULL && *at != '\0'; at += *at == ';') {
		size_t len = strcspn(at, ";");

		if (len == strlen(word) && memcmp(at, word, len) == 0)
			return at;
		at += len;
	}
	return NULL;
}

/* CT20 An article's own list has an order of its own, which decides the presets. */
static size_t list_options(const struct menu *m, const struct article *drink,
			   const struct menu_article *ret[MENU_OPTIONS_MAX])
{
	const char *own = drink->options;
	size_t n = 0;

	for (size_t i = 0; i < m->n_articles && n < MENU_OPTIONS_MAX; i++) {
		const struct article *o = m->articles[i].row;
		const char *place;
		size_t at;

		if (o->option_for == NULL)
			continue;
		place = own != NULL ? find_word(own, o->sku) :
				      find_word(o->option_for, drink->category);
		if (place == NULL)
			continue;
		for (at = n++;
		     own != NULL && at > 0 && find_word(own, ret[at - 1]->row->sku) > place; at--)
			ret[at] = ret[at - 1];
		ret[at] = &m->articles[i];
	}
	return n;
}

bool menu_is_same_group(const struct menu_article *a, const struct menu_article *b)
{
	return a->row->option_group != NULL && b->row->option_group != NULL &&
	       strcmp(a->row->option_group, b->row->option_group) == 0;
}

size_t menu_options(const struct menu *m, const struct menu_article *a,
		    const struct menu_article *ret[MENU_OPTIONS_MAX])
{
	const struct menu_article *all[MENU_OPTIONS_MAX];
	size_t n_all = list_options(m, a->row, all), n = 0;

	for (size_t i = 0; i < n_all; i++) {
		const struct menu_article *first = all[i];

		for (size_t k = i; first != NULL && k < n_all; k++) {
			if (all[k] != NULL && menu_is_same_group(first, all[k])) {
				ret[n++] = all[k];
				all[k] = NULL;
			}
		}
	}
	for (size_t i = 0; i < n_all; i++) {
		if (all[i] != NULL)
			ret[n++] = all[i];
	}
	return n;
}

bool menu_is_sold_out(const struct menu *m, const struct menu_article *a)
{
	const struct menu_article *options[MENU_OPTIONS_MAX];
	size_t n = menu_options(m, a, options);
	bool has_choice = false;

	for (size_t i = 0; i < n && options[i]->row->option_group != NULL; i++) {
		has_choice |= options[i]->left > 0;
		if (i + 1 < n && menu_is_same_group(options[i], options[i + 1]))
			continue;
		if (!has_choice)
			return true;
		has_choice = false;
	}
	return a->left == 0;
}

/* CG5, CG7 As the host decides it. */
static int64_t price_of(const struct menu *m, const struct article *row)
{
	struct article listed = article_on(row, (int32_t)page_int(m->store, "today"));
	int64_t day_price = page_int(json_object_get(m->store, "day_prices"), row->sku);
	struct price_range range;

	if (m->is_today && store_prices_range(m->catalog, &listed, &range) && day_price > 0 &&
	    day_price >= range.min && day_price <= range.max)
		return day_price;
	return listed.price;
}

static int64_t left_of(const struct menu *m, const struct article *row)
{
	const json_t *level = json_object_get(json_object_get(m->store, "levels"), row->sku);

	if (json_object_get(json_object_get(m->store, "off_sale"), row->sku) != NULL)
		return 0;
	return m->is_today && row->is_stocked && level != NULL ? json_integer_value(level) :
								 INT64_MAX;
}

void menu_set_today(struct page_request *r, bool is_today)
{
	struct menu *m = r->menu;

	m->is_today = is_today;
	for (size_t i = 0; i < m->n_articles; i++) {
		m->articles[i].price = price_of(m, m->articles[i].row);
		m->articles[i].left = left_of(m, m->articles[i].row);
	}
	cart_add_up(r->cart);
}

static void build(struct page_request *r, const json_t *store)
{
	const struct catalog *c = rule_cache_rules()->file->catalog;
	struct menu *m = xmalloc(sizeof(*m) + (c != NULL ? c->n : 0) * sizeof(m->articles[0]));
	const struct article *row;

	*m = (struct menu){ .store = store,
			    .code = json_text(store, "code"),
			    .name = html_name(r, json_object_get(store, "names"), ""),
			    .is_open = json_is_true(json_object_get(store, "is_open")),
			    .catalog = c };
	for (size_t at = 0; (row = catalog_next(c, m->code, &at)) != NULL;) {
		if (row->is_on_sale && (row->is_online || row->option_for != NULL))
			m->articles[m->n_articles++] = (struct menu_article){
				.row = row, .name = menu_name(r, row), .id = menu_id_of(row->sku)
			};
	}
	free(r->menu);
	free(r->cart);
	r->menu = m;
	r->cart = xcalloc(1, sizeof(*r->cart));
	menu_set_today(r, true);
}

/* ---- loading ---- */

/* {CHAIN or a store's code: {"until_us", "facts"}}. It has only stores that exist. */
static json_t *cache;

/* A new reference; NULL if the cache lacks them, or they are too old. */
static json_t *cached_facts(const char *key)
{
	const json_t *entry = json_object_get(cache, key);

	if ((uint64_t)page_int(entry, "until_us") <= metrics_now_us())
		return NULL;
	return json_incref(json_object_get(entry, "facts"));
}

/* Returns a new reference. */
static json_t *cache_facts(const char *key, const PGresult *rows)
{
	json_t *facts = xcheck(json_loads(pg_text(rows, 0, 0), 0, NULL));

	if (cache == NULL)
		cache = xcheck(json_object());
	(void)json_object_set_new(cache, key,
				  json_pack("{s:I, s:O}", "until_us",
					    (json_int_t)(metrics_now_us() + CACHE_US), "facts",
					    facts));
	return facts;
}

static const json_t *chain_facts(const struct page_request *r, const char *name)
{
	return json_object_get(json_object_get(r->menu_facts, "chain"), name);
}

/* Takes store. */
static void on_store(struct page_request *r, json_t *store)
{
	(void)json_object_set_new(r->menu_facts, "store", store);
	if (!rule_cache_has_rules()) { /* an empty menu would empty the cart */
		page_fail(r, "the rules are not compiled");
		return;
	}
	build(r, store);
	if (json_is_true(json_object_get(r->menu_facts, "has_cart")))
		cart_load(r);
	r->on_menu(r);
}

static void on_store_read(struct page_request *r, const PGresult *rows)
{
	if (pg_null(rows, 0, 0))
		page_refuse_unknown(r);
	else
		on_store(r, cache_facts(json_text(r->menu_facts, "code"), rows));
}

/* A store that the customer has chosen never gives way to another one unnoticed. NULL: the request has ended. */
static const char *choose_store(struct page_request *r, char remembered[CART_STORE_BYTES])
{
	const json_t *stores = chain_facts(r, "stores");
	const char *chosen = http_query(r->req, "store");
	const char *const guesses[] = { http_cookie(r->req, "store"), offers_reader(r).store,
					json_text(json_object_get(r->menu_facts, "chain"),
						  "only") };

	if (chosen == NULL && cart_read_store(r, remembered))
		chosen = remembered;
	if (chosen != NULL && json_object_get(stores, chosen) != NULL)
		return chosen;
	for (size_t i = 0; chosen == NULL && i < sizeof(guesses) / sizeof(guesses[0]); i++) {
		if (guesses[i] != NULL && json_object_get(stores, guesses[i]) != NULL)
			return guesses[i];
	}
	page_redirect(r, chosen != NULL ? "/menu/stores?off" : "/menu/stores");
	return NULL;
}

/* Takes chain. */
static void on_chain(struct page_request *r, json_t *chain)
{
	const char *code = json_text_or_null(r->menu_facts, "code");
	char remembered[CART_STORE_BYTES];
	json_t *store;

	(void)json_object_set_new(r->menu_facts, "chain", chain);
	if (code == NULL) {
		code = choose_store(r, remembered);
		if (code == NULL)
			return;
		(void)json_object_set_new(r->menu_facts, "code", json_string(code));
	}
	store = cached_facts(code);
	if (store != NULL)
		on_store(r, store);
	else
		page_query(r, "SELECT crm.menu($1, $2)", 2, (const char *const[]){ code, r->now },
			   on_store_read);
}

static void on_chain_read(struct page_request *r, const PGresult *rows)
{
	on_chain(r, cache_facts(CHAIN, rows));
}

static void load_chain(struct page_request *r)
{
	json_t *chain = cached_facts(CHAIN);

	if (chain != NULL)
		on_chain(r, chain);
	else
		page_query(r, "SELECT book.menus()", 0, NULL, on_chain_read);
}

/* `code` may be NULL, or point into the earlier facts. */
static void load(struct page_request *r, const char *code, page_handler *next)
{
	json_t *facts = xcheck(json_pack("{s:s*, s:b}", "code", code, "has_cart", code == NULL));

	json_decref(r->menu_facts);
	r->menu_facts = facts;
	r->on_menu = next;
	r->frame.is_ordering = true;
	offers_load(r, load_chain);
}

void menu_load(struct page_request *r, page_handler *next)
{
	load(r, NULL, next);
}

void menu_load_store(struct page_request *r, const char *code, page_handler *next)
{
	if (code[0] != '\0' && text_is_valid(code, CART_STORE_BYTES))
		load(r, code, next);
	else
		page_refuse_unknown(r);
}

/* ---- markup ---- */

static const char *detail_of(const struct page_request *r, const char *sku, const char *name)
{
	return json_text(json_object_get(chain_facts(r, "details"), sku), name);
}

const char *menu_description(const struct page_request *r, const char *sku)
{
	return detail_of(r, sku, "description");
}

static void add_placeholder(struct page_request *r, const char *class)
{
	html(r, "<span class=%s>", class);
	html_icon(r, ICON_BAG);
	html(r, "</span>");
}

void menu_add_photo(struct page_request *r, const char *sku)
{
	const char *hash = detail_of(r, sku, "picture");

	if (hash[0] != '\0')
		html(r, "<img class=photo alt=\"\" loading=lazy src=\"/picture?small=%s\">", hash);
	else
		add_placeholder(r, "photo");
}

void menu_add_cover(struct page_request *r, const char *sku)
{
	const char *hash = detail_of(r, sku, "picture");

	if (hash[0] != '\0')
		html(r, "<img class=cover alt=\"\" src=\"/picture?large=%s\">", hash);
	else
		add_placeholder(r, "cover");
}
