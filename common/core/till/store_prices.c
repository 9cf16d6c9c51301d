#include "common/core/till/store_prices.h"

#include <string.h>

#include "common/core/pricing/share.h"
#include "common/core/till/gtin.h"
#include "common/core/till/scale_label.h"

static const struct store_price *find(const struct till_context *t, const char *sku)
{
	size_t low = 0, high = t->prices != NULL ? t->prices->n : 0;

	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = strcmp(t->prices->rows[middle].sku, sku);

		if (order == 0)
			return &t->prices->rows[middle];
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return NULL;
}

/* ---- day prices ---- */

bool store_prices_range(const struct catalog *c, const struct article *a, struct price_range *ret)
{
	for (size_t i = 0; c != NULL && i < c->n_day_prices; i++) {
		const struct day_price_bounds *b = &c->day_prices[i];

		if (a->price < 1 || a->category == NULL || strcmp(a->category, b->category) != 0)
			continue;
		ret->min = mul_div_up(a->price, b->min_percent, 100);
		ret->max = least(mul_div_down(a->price, b->max_percent, 100), STOCK_PRICE_MAX);
		return true;
	}
	return false;
}

static enum article_refusal judge_day_price(const struct catalog *c, const struct article *a,
					    int64_t price)
{
	struct price_range range;

	if (!store_prices_range(c, a, &range))
		return ARTICLE_NO_DAY_PRICE;
	if (price < range.min || price > range.max)
		return ARTICLE_DAY_PRICE_BOUNDS;
	return ARTICLE_NOT_REFUSED;
}

static bool is_of_today(const struct till_context *t, const struct store_price *p)
{
	return p != NULL && p->name[0] == '\0' && p->day == t->business_day;
}

const struct store_price *store_prices_today(const struct till_context *t, const struct article *a)
{
	const struct store_price *p = find(t, a->sku);

	if (!is_of_today(t, p) || judge_day_price(t->catalog, a, p->price) != ARTICLE_NOT_REFUSED)
		return NULL;
	return p;
}

/* ---- local articles ---- */

static enum article_refusal judge_local(const struct catalog *c, const char *code, int64_t price)
{
	char gtin[GTIN_DIGITS + 1];

	if (c == NULL || c->local_price_max == 0)
		return ARTICLE_NO_LOCAL;
	if (gtin_normalize(code, gtin) != gtin)
		return ARTICLE_LOCAL_CODE;
	if (catalog_has_gtin(c, gtin))
		return ARTICLE_LOCAL_LISTED;
	/* The counter finds an article by each form of its GTIN, so a leading zero would hide a label. */
	for (const char *form = gtin; form == gtin || form[-1] == '0'; form++) {
		if (scale_label_fits(c, form))
			return ARTICLE_LOCAL_LABEL;
	}
	return price > c->local_price_max ? ARTICLE_LOCAL_PRICE : ARTICLE_NOT_REFUSED;
}

static bool is_local(const struct till_context *t, const struct store_price *p)
{
	return p != NULL && p->name[0] != '\0' && t->business_day < p->day + LOCAL_ARTICLE_DAYS &&
	       judge_local(t->catalog, p->sku, p->price) == ARTICLE_NOT_REFUSED;
}

const struct store_price *store_prices_find_local(const struct till_context *t, const char *sku,
						  struct article *ret)
{
	const struct store_price *p = find(t, sku);

	if (!is_local(t, p))
		return NULL;
	*ret = (struct article){
		.sku = p->sku, .name = p->name, .price = p->price, .is_on_sale = true
	};
	return p;
}

/* ---- a record ---- */

static enum article_refusal judge_line(const struct till_context *t, const Trib__V1__StockLine *l)
{
	const struct article *row = catalog_find(t->catalog, t->store, l->sku);
	struct article listed;

	if (l->name != NULL)
		return judge_local(t->catalog, l->sku, l->price);
	if (!l->has_price && (row != NULL || find(t, l->sku) != NULL))
		return ARTICLE_NOT_REFUSED;
	if (row == NULL)
		return ARTICLE_UNKNOWN;
	listed = article_on(row, t->today);
	return judge_day_price(t->catalog, &listed, l->price);
}

/* Whether the store would have more than `max` prices of one kind, which `is_kind` recognises. */
static bool exceeds(const struct till_context *t, const Trib__V1__Stock *record, bool is_named,
		    bool (*is_kind)(const struct till_context *, const struct store_price *),
		    size_t max)
{
	size_t n = 0;

	for (size_t i = 0; i < record->n_lines; i++) {
		const Trib__V1__StockLine *l = record->lines[i];

		n += l->has_price && (l->name != NULL) == is_named && !is_kind(t, find(t, l->sku));
	}
	for (size_t i = 0; n > 0 && t->prices != NULL && i < t->prices->n; i++)
		n += is_kind(t, &t->prices->rows[i]);
	return n > max;
}

enum code store_prices_check(const struct till_context *t, const Trib__V1__Stock *record,
			     struct till_facts *facts)
{
	for (size_t i = 0; i < record->n_lines; i++) {
		facts->article.line = i;
		facts->article.sku = record->lines[i]->sku;
		facts->article.why = judge_line(t, record->lines[i]);
		if (facts->article.why != ARTICLE_NOT_REFUSED)
			return CODE_NO_RULE;
	}
	facts->article.sku = NULL;
	if (!exceeds(t, record, true, is_local, LOCAL_ARTICLES_MAX) &&
	    !exceeds(t, record, false, is_of_today, DAY_PRICES_MAX))
		return CODE_OK;
	facts->article.why = ARTICLE_TOO_MANY_PRICES;
	return CODE_NO_RULE;
}
