/* GET /v1/catalog: what the rules put on sale in this store now; routes.c calls it. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/catalog.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/journal/journal_stock.h"
#include "store-agent/io/turn/store.h"

#define TAG_HASH_BYTES 16
#define TAG_BYTES (2 * TAG_HASH_BYTES + 3)

static void put_packages(const struct till_context *t, struct json_writer *w)
{
	writer_key(w, "packages");
	writer_raw(w, "[");
	for (size_t i = 0; t->rules != NULL && i < t->rules->n_packages; i++) {
		const Trib__V1__Package *p = t->rules->packages[i];

		if (!package_is_on_sale(t, i))
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "id", p->id);
		writer_key_string(w, "name", p->name);
		writer_key_int(w, "uses", p->uses);
		writer_key_int(w, "list", p->list);
		writer_key_int(w, "price", p->price);
		writer_key_int(w, "min_price", p->min_price);
		if (p->has_valid_days)
			writer_key_int(w, "valid_days", p->valid_days);
		if (p->sku != NULL)
			writer_key_string(w, "sku", p->sku);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void put_includes(const Trib__V1__MembershipPlan *p, struct json_writer *w)
{
	writer_key(w, "includes");
	writer_raw(w, "[");
	for (size_t i = 0; i < p->n_includes; i++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", p->includes[i]->sku);
		writer_key_int(w, "per_day", p->includes[i]->per_day);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

static void put_memberships(const struct till_context *t, struct json_writer *w)
{
	writer_key(w, "memberships");
	writer_raw(w, "[");
	for (size_t i = 0; t->rules != NULL && i < t->rules->n_memberships; i++) {
		const Trib__V1__MembershipPlan *p = t->rules->memberships[i];

		if (membership_plan_find(t, p->id) == NULL)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "id", p->id);
		writer_key_string(w, "name", p->name);
		writer_key_string(w, "tier", p->tier);
		if (p->days > 0)
			writer_key_int(w, "days", p->days);
		else
			writer_key_int(w, "months", p->months);
		writer_key_int(w, "price", p->price);
		if (p->min_price < p->price)
			writer_key_int(w, "min_price", p->min_price);
		if (p->n_includes > 0)
			put_includes(p, w);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

/* `default` comes first, and exists also without rules. */
static void put_account_types(const struct till_context *t, struct json_writer *w)
{
	writer_key(w, "account_types");
	writer_raw(w, "[");
	writer_string(w, "default");
	for (size_t i = 0; t->rules != NULL && i < t->rules->n_account_types; i++) {
		const char *name = t->rules->account_types[i]->name;

		if (strcmp(name, "default") == 0)
			continue;
		writer_comma(w);
		writer_string(w, name);
	}
	writer_raw(w, "]");
}

static void put_list(const char *key, const char *list, const char *separator,
		     struct json_writer *w)
{
	char *copy = xstrdup(list), *rest = *list != '\0' ? copy : NULL;

	writer_key(w, key);
	writer_raw(w, "[");
	while (rest != NULL) {
		writer_comma(w);
		writer_string(w, strsep(&rest, separator));
	}
	writer_raw(w, "]");
	free(copy);
}

static void put_scale_codes(const struct catalog *c, struct json_writer *w)
{
	writer_key(w, "scale_codes");
	writer_raw(w, "[");
	for (size_t i = 0; i < c->n_scale_codes; i++) {
		writer_comma(w);
		writer_string(w, c->scale_codes[i]);
	}
	writer_raw(w, "]");
}

static void put_prices(const struct till_context *t, const struct article *a, struct json_writer *w)
{
	const struct store_price *day = store_prices_today(t, a);
	struct price_range range;

	writer_key_int(w, "price", day != NULL ? day->price : a->price);
	if (day != NULL)
		writer_key_int(w, "catalog_price", a->price);
	if (!store_prices_range(t->catalog, a, &range))
		return;
	writer_key_int(w, "day_price_min", range.min);
	writer_key_int(w, "day_price_max", range.max);
}

static void put_local_articles(const struct till_context *t, struct json_writer *w)
{
	for (size_t i = 0; i < t->prices->n; i++) {
		const struct store_price *p = &t->prices->rows[i];
		struct article a;

		if (store_prices_find_local(t, p->sku, &a) == NULL)
			continue;
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", a.sku);
		writer_key_string(w, "name", a.name);
		writer_key_int(w, "price", a.price);
		writer_key_day(w, "local_until", p->day + LOCAL_ARTICLE_DAYS - 1);
		writer_raw(w, "}");
	}
}

/* What an article costs the chain is left out: every cashier can read the answer. */
static void put_article(const struct till_context *t, const struct article *a,
			bool is_off_sale_here, struct json_writer *w)
{
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "sku", a->sku);
	writer_key_string(w, "name", a->name);
	if (a->name_en != NULL)
		writer_key_string(w, "name_en", a->name_en);
	if (a->category != NULL)
		writer_key_string(w, "category", a->category);
	if (a->price != ARTICLE_NO_AMOUNT)
		put_prices(t, a, w);
	if (a->barcodes != NULL)
		put_list("barcodes", a->barcodes, " ", w);
	if (a->unit != NULL)
		writer_key_string(w, "unit", a->unit);
	if (a->unit_grams != 0)
		writer_key_bool(w, "weighed", true);
	if (a->is_online)
		writer_key_bool(w, "online", true);
	if (a->option_for != NULL)
		put_list("option_for", a->option_for, ";", w);
	if (a->option_group != NULL)
		writer_key_string(w, "option_group", a->option_group);
	if (a->options != NULL)
		put_list("options", a->options, ";", w);
	if (a->points > 0)
		writer_key_int(w, "points", a->points);
	if (a->is_stocked)
		writer_key_bool(w, "stocked", true);
	if (a->is_stocked && a->first_count != ARTICLE_NO_AMOUNT)
		writer_key_int(w, "first_count", a->first_count);
	if (!a->is_on_sale || is_off_sale_here)
		writer_key_bool(w, "on_sale", false);
	if (a->is_on_sale && is_off_sale_here)
		writer_key_bool(w, "off_sale_here", true);
	writer_raw(w, "}");
}

static void put_counter(struct store *s, const struct till_context *t, struct json_writer *w)
{
	bool may_be_off_sale = journal_off_sale_rev(s->journal) != 0;
	const struct catalog *c = t->catalog;
	const struct article *a;
	size_t position = 0;

	writer_key_int(w, "cash_unit", c != NULL ? c->cash_unit : 1);
	if (c != NULL && c->footer != NULL)
		writer_key_string(w, "footer", c->footer);
	if (c != NULL && c->n_scale_codes > 0)
		put_scale_codes(c, w);
	if (c != NULL && c->local_price_max > 0)
		writer_key_int(w, "local_price_max", c->local_price_max);
	writer_key(w, "names");
	writer_raw(w, c != NULL ? c->names : "{}");
	writer_key(w, "articles");
	writer_raw(w, "[");
	while ((a = catalog_next(c, t->store, &position)) != NULL) {
		const struct article priced = article_on(a, t->today);

		put_article(t, &priced, may_be_off_sale && journal_is_off_sale(s->journal, a->sku),
			    w);
	}
	put_local_articles(t, w);
	writer_raw(w, "]");
}

/* The ETag covers the answer so far and all that put_counter() depends on. So the usual request, which gets
 * 304, reads no article. */
static void make_tag(struct store *s, const struct till_context *t, const struct json_writer *w,
		     char ret[TAG_BYTES])
{
	const int64_t off_sale[] = { s->agent->id.incarnation, journal_off_sale_rev(s->journal),
				     t->business_day };
	crypto_generichash_state state;
	uint8_t hash[TAG_HASH_BYTES];

	crypto_generichash_init(&state, NULL, 0, sizeof(hash));
	crypto_generichash_update(&state, (const uint8_t *)w->data, w->len + 1);
	crypto_generichash_update(&state, (const uint8_t *)t->store, strlen(t->store) + 1);
	if (t->catalog != NULL)
		crypto_generichash_update(&state, t->catalog->hash, sizeof(t->catalog->hash));
	if (t->catalog != NULL && t->catalog->has_next_prices)
		crypto_generichash_update(&state, (const uint8_t *)&t->today, sizeof(t->today));
	if (off_sale[1] != 0)
		crypto_generichash_update(&state, (const uint8_t *)off_sale, sizeof(off_sale));
	crypto_generichash_final(&state, hash, sizeof(hash));
	sodium_bin2hex(ret + 1, TAG_BYTES - 1, hash, sizeof(hash));
	ret[0] = ret[TAG_BYTES - 2] = '"';
	ret[TAG_BYTES - 1] = '\0';
}

/* A lane for `online` sells no goods, so it gets the answer of a store without a catalog. */
void handle_catalog(struct call *call)
{
	struct store *s = call->store;
	const char *known = http_header(call->http, "If-None-Match");
	struct json_writer w = { 0 }; /* the shared one would keep megabytes */
	char tag[TAG_BYTES];
	int64_t now = store_time_ms(s);
	struct store_prices prices;
	const struct till_context t = {
		.wall_ms = now,
		.business_day = agent_entry_day(s->agent, now, time_zone_offset_min(now)),
		.prices = &prices,
		.today = time_zone_day(now),
		.utc_offset_min = time_zone_offset_min(now),
		.store = s->agent->id.store,
		.region = s->agent->region,
		.rules = agent_rules_at(s->agent, now),
		.book = agent_book_at(s->agent, now),
		.catalog = call->who.is_for_online ? NULL : agent_catalog_at(s->agent, now)
	};

	turn_end(s); /* what is off sale must be on disk, or its ETag could come again */
	writer_raw(&w, "{");
	put_packages(&t, &w);
	put_memberships(&t, &w);
	put_account_types(&t, &w);
	make_tag(s, &t, &w, tag);
	answer_headers(s, call->http);
	http_reply_header(call->http, "ETag", tag);
	http_reply_header(call->http, "Cache-Control", "private, no-cache");
	if (known != NULL && strstr(known, tag) != NULL) {
		http_reply_take(call->http, 304, w.data, 0);
		return;
	}
	prices = journal_read_prices(s->journal, t.business_day);
	put_counter(s, &t, &w);
	writer_raw(&w, "}");
	http_reply_take(call->http, 200, w.data, w.len);
}
