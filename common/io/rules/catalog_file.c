#include "common/io/rules/catalog_file.h"

#include <malloc.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/stock.h"
#include "common/core/till/scale_label.h"
#include "common/io/rules/catalog_rows.h"
#include "common/io/rules/rules_compile.h"

static void read_scale_codes(struct body_scope *counter, struct catalog *c)
{
	static const struct body_text text = { 1, 100, BODY_ANY };
	struct body_scope list;
	size_t n = body_array(counter, "scale_codes", BODY_OPTIONAL, 0, CATALOG_MAX_SCALE_CODES,
			      &list);

	for (size_t i = 0; i < n; i++) {
		const char *pattern = body_item_text(&list, i, &text);

		if (pattern != NULL && scale_label_is_pattern(pattern))
			strcpy(c->scale_codes[c->n_scale_codes++], pattern);
		else
			compile_fail(
				counter, "scale_codes",
				"must be patterns such as 21IIIIIAAAAAC: digits, I for the article, "
				"A for fen or W for grams, X for a digit to ignore, and C or X at the end");
	}
}

static void read_day_prices(struct body_scope *counter, struct catalog *c)
{
	static const struct body_text text = { 1, 64, BODY_ANY };
	struct body_scope list, item;
	size_t n =
		body_array(counter, "day_prices", BODY_OPTIONAL, 0, CATALOG_MAX_DAY_PRICES, &list);

	for (size_t i = 0; i < n && body_item(&list, i, &item); i++) {
		struct day_price_bounds *b = &c->day_prices[c->n_day_prices++];
		const char *category = body_text(&item, "category", BODY_REQUIRED, &text);

		snprintf(b->category, sizeof(b->category), "%s", category != NULL ? category : "");
		b->min_percent =
			(int32_t)body_int(&item, "min_percent", BODY_REQUIRED, 1, 100, 100);
		b->max_percent =
			(int32_t)body_int(&item, "max_percent", BODY_REQUIRED, 100, 500, 100);
		for (const struct day_price_bounds *other = c->day_prices; other < b; other++) {
			if (strcmp(other->category, b->category) == 0)
				compile_fail(&item, "category", "is listed twice");
		}
		body_end(&item);
	}
}

static int read_settings(struct body_scope *counter, struct catalog_owned *o)
{
	static const struct body_text file_text = { 1, 100, BODY_ANY },
				      footer_text = { 0, 2 * RULE_NAME_MAX_BYTES, BODY_ANY };
	const char *file = body_text(counter, "catalog", BODY_OPTIONAL, &file_text);
	const char *footer = body_text(counter, "footer", BODY_OPTIONAL, &footer_text);
	int64_t unit = body_int(counter, "cash_unit", BODY_OPTIONAL, INT64_MIN, INT64_MAX, 1);

	if (unit != 1 && unit != 10 && unit != 100)
		compile_fail(counter, "cash_unit", "must be 1, 10 or 100 fen");
	if (file != NULL && (strchr(file, '/') != NULL || file[0] == '.'))
		compile_fail(counter, "catalog", "must be the name of a file in the same folder");
	o->catalog.cash_unit = unit;
	o->catalog.free_off = body_int(counter, "free_off", BODY_OPTIONAL, 0, SALE_SUM_MAX, 0);
	o->catalog.local_price_max =
		body_int(counter, "local_price_max", BODY_OPTIONAL, 0, STOCK_PRICE_MAX, 0);
	read_day_prices(counter, &o->catalog);
	read_scale_codes(counter, &o->catalog);
	body_end(counter);
	if (footer != NULL && *footer != '\0' &&
	    (o->catalog.footer = o->footer = strdup(footer)) == NULL)
		return ERR_FULL;
	if (file != NULL && (o->catalog.file = o->file = strdup(file)) == NULL)
		return ERR_FULL;
	return 0;
}

static void hash(struct catalog_owned *o)
{
	const char *texts[] = { o->text, o->footer, o->names };
	const uint8_t unit = (uint8_t)o->catalog.cash_unit;
	crypto_generichash_state state;

	crypto_generichash_init(&state, NULL, 0, sizeof(o->catalog.hash));
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		const char *text = texts[i] != NULL ? texts[i] : "";

		crypto_generichash_update(&state, (const uint8_t *)text, strlen(text) + 1);
	}
	crypto_generichash_update(&state, &unit, 1);
	crypto_generichash_update(&state, (const uint8_t *)o->catalog.scale_codes,
				  sizeof(o->catalog.scale_codes));
	crypto_generichash_update(&state, (const uint8_t *)o->catalog.day_prices,
				  sizeof(o->catalog.day_prices));
	crypto_generichash_update(&state, (const uint8_t *)&o->catalog.local_price_max,
				  sizeof(o->catalog.local_price_max));
	crypto_generichash_final(&state, o->catalog.hash, sizeof(o->catalog.hash));
}

static int keep_names(struct catalog_owned *o, const json_t *names)
{
	free(o->names);
	o->catalog.names = o->names = json_dumps(names, JSON_COMPACT);
	return o->names != NULL ? 0 : ERR_FULL;
}

int catalog_read(struct body_scope *counter, json_t *names, rule_list_reader *read_list, void *data,
		 struct catalog **ret, char *err)
{
	struct catalog_owned *o = calloc(1, sizeof(*o));
	size_t len = 0;
	int r;

	if (o == NULL)
		return ERR_FULL;
	o->catalog.cash_unit = 1;
	r = keep_names(o, names);
	if (r == 0 && counter != NULL)
		r = read_settings(counter, o);
	if (r == 0 && o->file != NULL && counter->body->code == CODE_OK &&
	    (o->text = read_list(data, o->file, &len, err)) == NULL)
		r = ERR_INVALID;
	if (r == 0)
		hash(o); /* before the text is cut into cells; it has the names of categories */
	if (r == 0 && o->text != NULL)
		r = catalog_rows_read(o, len, names, NULL, NULL, err);
	if (r == 0)
		r = keep_names(o, names);
	if (r < 0)
		catalog_destroy((struct catalog *)o);
	else
		*ret = &o->catalog;
	return r;
}

int catalog_check(const char *text, size_t len, catalog_mistake_sink *sink, void *data)
{
	struct catalog_owned *o = calloc(1, sizeof(*o));
	json_t *names = json_object();
	char err[RULES_ERROR_BYTES];
	int r = ERR_FULL;

	if (o != NULL && names != NULL && (o->text = strndup(text, len)) != NULL &&
	    (o->file = strdup("")) != NULL)
		r = catalog_rows_read(o, len, names, sink, data, err);
	json_decref(names);
	catalog_destroy((struct catalog *)o);
	return r;
}

size_t catalog_member_prices(const struct catalog *c, struct rule_listed *ret)
{
	const char *last = "";
	size_t n = 0;

	for (size_t i = 0; c != NULL && i < c->n; i++) {
		const struct article *a = c->by_sku[i];

		if (a->member_price == ARTICLE_NO_AMOUNT || strcmp(a->sku, last) == 0)
			continue;
		if (ret != NULL)
			ret[n] = (struct rule_listed){ .sku = a->sku, .price = a->member_price };
		last = a->sku;
		n++;
	}
	return n;
}

void catalog_destroy(struct catalog *c)
{
	struct catalog_owned *o = (struct catalog_owned *)c;

	if (o == NULL)
		return;
	free(o->text);
	free(o->file);
	free(o->footer);
	free(o->names);
	free(o->rows);
	free(o->by_sku);
	free(o);
}

size_t catalog_bytes(const struct catalog *c)
{
	const struct catalog_owned *o = (const struct catalog_owned *)c;

	return o == NULL ? 0 :
			   malloc_usable_size(o->text) + malloc_usable_size(o->names) +
				   malloc_usable_size(o->rows) + malloc_usable_size(o->by_sku);
}
