#include "common/core/till/catalog.h"

#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/ledger/stock.h"
#include "common/core/money.h"
#include "common/core/pricing/share.h"
#include "common/core/till/gtin.h"
#include "common/core/till/scale_label.h"
#include "common/core/till/store_prices.h"

static const struct article any_item = { .sku = "item",
					 .name = "商品",
					 .name_en = "Item",
					 .price = ARTICLE_NO_AMOUNT,
					 .cost = ARTICLE_NO_AMOUNT,
					 .is_on_sale = true };

static bool has_rows(const struct catalog *c)
{
	return c != NULL && c->n > 0;
}

/* `list` may be NULL. */
static bool is_listed(const char *list, char separator, const char *word)
{
	size_t len = strlen(word);

	for (const char *at = list; at != NULL; at = strchr(at, separator)) {
		at += *at == separator;
		if (strncmp(at, word, len) == 0 && (at[len] == separator || at[len] == '\0'))
			return true;
	}
	return false;
}

static bool names_store(const struct article *row, const char *store)
{
	return is_listed(row->stores, ' ', store);
}

/* The position in by_sku of the SKU's first row, or of the next SKU's. */
static size_t first_of(const struct catalog *c, const char *sku)
{
	size_t low = 0, high = c->n;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (strcmp(c->by_sku[middle]->sku, sku) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

const struct article *catalog_find(const struct catalog *c, const char *store, const char *sku)
{
	const struct article *general = NULL;

	if (!has_rows(c))
		return strcmp(sku, any_item.sku) == 0 ? &any_item : NULL;
	for (size_t i = first_of(c, sku); i < c->n && strcmp(c->by_sku[i]->sku, sku) == 0; i++) {
		if (c->by_sku[i]->stores == NULL)
			general = c->by_sku[i];
		else if (names_store(c->by_sku[i], store))
			return c->by_sku[i];
	}
	return general;
}

/* Whether one of the barcodes, which may be NULL, is a form of the GTIN. All forms end with the same digit. */
static bool has_gtin(const char *barcodes, const char *gtin)
{
	for (const char *at = barcodes; at != NULL && *at != '\0';) {
		char code[GTIN_DIGITS + 1] = "", normal[GTIN_DIGITS + 1];
		size_t n = strcspn(at, " ");

		if (n > 0 && n <= GTIN_DIGITS && at[n - 1] == gtin[GTIN_DIGITS - 1] &&
		    strcmp(gtin_normalize(memcpy(code, at, n), normal), gtin) == 0)
			return true;
		at += n + (at[n] == ' ');
	}
	return false;
}

const struct article *catalog_find_code(const struct catalog *c, const char *store,
					const char *code)
{
	char gtin[GTIN_DIGITS + 1];
	bool is_gtin = gtin_normalize(code, gtin) == gtin;

	for (size_t i = 0; has_rows(c) && i < c->n; i++) {
		const struct article *row = &c->rows[i];

		if ((is_gtin ? has_gtin(row->barcodes, gtin) :
			       is_listed(row->barcodes, ' ', code)) &&
		    catalog_find(c, store, row->sku) == row)
			return row;
	}
	return catalog_find(c, store, code);
}

bool catalog_has_gtin(const struct catalog *c, const char *gtin)
{
	for (size_t i = 0; has_rows(c) && i < c->n; i++) {
		if (has_gtin(c->rows[i].barcodes, gtin) || has_gtin(c->rows[i].sku, gtin))
			return true;
	}
	return false;
}

/* A store's row takes the position of the general one, so that an article has the same tile in all stores. */
const struct article *catalog_next(const struct catalog *c, const char *store, size_t *position)
{
	if (!has_rows(c))
		return (*position)++ == 0 ? &any_item : NULL;
	while (*position < c->n) {
		const struct article *row = &c->rows[(*position)++];

		if (row->stores == NULL)
			return catalog_find(c, store, row->sku);
		if (names_store(row, store) && c->by_sku[first_of(c, row->sku)]->stores != NULL)
			return row;
	}
	return NULL;
}

static enum code refuse(struct till_facts *facts, enum code code, enum article_refusal why)
{
	facts->article.why = why;
	return code;
}

static enum code find_on_sale(const struct till_context *t, const char *sku, bool is_off_sale_here,
			      const struct article **ret, struct till_facts *facts)
{
	const struct article *article = catalog_find(t->catalog, t->store, sku);

	facts->article.sku = sku;
	if (article == NULL)
		return refuse(facts, CODE_NO_RULE, ARTICLE_UNKNOWN);
	if (!article->is_on_sale)
		return refuse(facts, CODE_NO_RULE, ARTICLE_OFF_SALE);
	if (is_off_sale_here)
		return refuse(facts, CODE_NO_RULE, ARTICLE_OFF_SALE_HERE);
	*ret = article;
	return CODE_OK;
}

/* Whether the line's amount is what it costs at the article's price. A scale may round differently. */
static bool has_price_of(const struct sale_line *l, const struct article *a)
{
	int64_t difference = l->amount - mul_div_half_up(a->price, l->qty_milli, SOLD_PIECE);

	return difference == 0 || (l->label != NULL && scale_label_is_rounding(a, difference));
}

/* CG8, CG9 Give the line its amounts. A price has at most 9 digits, so these fit. */
static void price_line(const struct till_context *t, const struct article *listed,
		       struct sale_line *l)
{
	const struct store_price *day = store_prices_today(t, listed);
	struct article present = *listed;
	int64_t now;

	present.price = day != NULL ? day->price : listed->price;
	now = mul_div_half_up(present.price, l->qty_milli, SOLD_PIECE);
	l->catalog_amount = mul_div_half_up(listed->price, l->qty_milli, SOLD_PIECE);
	l->has_catalog_amount = true;
	if (l->amount == ARTICLE_NO_AMOUNT || (l->is_weight_printed && l->amount > now))
		l->amount = now;
	if (day != NULL && has_price_of(l, &present))
		l->day_price = day;
	else if (has_price_of(l, l->label != NULL ? listed : &present))
		l->catalog_amount = l->amount;
	else if (l->label != NULL && l->amount > least(now, l->catalog_amount) &&
		 l->amount < most(now, l->catalog_amount))
		l->day_price = day; /* the scale has an earlier one */
	else
		l->is_price_changed = true;
}

static enum code fill_line(const struct till_context *t, struct sale_line *l,
			   struct till_facts *facts)
{
	struct article article;
	const struct article *row = &article;
	const struct store_price *local;
	enum code c = CODE_OK;

	if (l->sku == NULL || !money_is_amount(l->qty_milli, 1) || l->amount > AMOUNT_MAX)
		return CODE_BAD_VALUE;
	facts->article.sku = l->sku;
	local = store_prices_find_local(t, l->sku, &article);
	if (local == NULL)
		c = find_on_sale(t, l->sku, l->is_off_sale_here, &row, facts);
	if (c != CODE_OK)
		return c;
	article = article_on(row, t->today);
	if (article.unit_grams == 0 && l->qty_milli % SOLD_PIECE != 0)
		return refuse(facts, CODE_BAD_VALUE, ARTICLE_NOT_WEIGHED);
	l->category = article.category;
	if (article.price == ARTICLE_NO_AMOUNT)
		return l->amount == ARTICLE_NO_AMOUNT ?
			       refuse(facts, CODE_MISSING_FIELD, ARTICLE_NO_PRICE) :
			       CODE_OK;
	price_line(t, &article, l);
	if (local != NULL && !l->is_price_changed)
		l->day_price = local;
	return most(l->amount, l->catalog_amount) <= AMOUNT_MAX ? CODE_OK : CODE_BAD_VALUE;
}

static enum code fill_from_label(const struct till_context *t, struct sale_line *l,
				 struct till_facts *facts)
{
	enum article_refusal why = scale_label_read(t, l);

	if (why == ARTICLE_NOT_REFUSED)
		return fill_line(t, l, facts);
	facts->article.sku = l->label;
	if (why == ARTICLE_NO_PRICE)
		return refuse(facts, CODE_MISSING_FIELD, why);
	return refuse(facts, why == ARTICLE_LABEL_UNKNOWN ? CODE_NO_RULE : CODE_BAD_VALUE, why);
}

/* `drink` is NULL for a till's article that the catalog lacks. */
static bool is_option_for(const struct article *option, const struct article *drink,
			  const char *category)
{
	if (drink != NULL && drink->options != NULL)
		return is_listed(drink->options, ';', option->sku);
	category = drink != NULL ? drink->category : category;
	return category != NULL && is_listed(option->option_for, ';', category);
}

/* Whether the line `l` doubles its group's choice. `drink` is the last line before it that is no option. */
static bool is_second_choice(const struct till_context *t, const struct sale_line *drink,
			     const struct sale_line *l, const char *group)
{
	for (const struct sale_line *other = drink + 1; other < l; other++) {
		const char *its_group =
			catalog_find(t->catalog, t->store, other->sku)->option_group;

		if (its_group != NULL && strcmp(its_group, group) == 0)
			return true;
	}
	return l->qty_milli > most(drink->qty_milli, SOLD_PIECE);
}

static bool has_choice(const struct till_context *t, const struct sale_line *lines, size_t n,
		       const char *group)
{
	for (size_t i = 1; i < n; i++) {
		const struct article *option = catalog_find(t->catalog, t->store, lines[i].sku);

		if (option == NULL || option->option_for == NULL)
			break;
		if (option->option_group != NULL && strcmp(option->option_group, group) == 0)
			return true;
	}
	return false;
}

bool catalog_has_all_choices(const struct till_context *t, const struct sale_line *lines, size_t n)
{
	const struct article *drink = catalog_find(t->catalog, t->store, lines[0].sku);

	for (size_t i = 0; has_rows(t->catalog) && i < t->catalog->n; i++) {
		const struct article *row = &t->catalog->rows[i];

		if (row->option_group != NULL && row->option_for != NULL && row->is_on_sale &&
		    is_option_for(row, drink, NULL) &&
		    catalog_find(t->catalog, t->store, row->sku) == row &&
		    !has_choice(t, lines, n, row->option_group))
			return false;
	}
	return true;
}

/* CT20 *drink is the last line that can have options, or NULL. The catalog may lack a till's article. */
static enum code mark_line(const struct till_context *t, struct sale_line *l,
			   const struct sale_line **drink, struct till_facts *facts)
{
	const struct article *article =
		l->sku != NULL ? catalog_find(t->catalog, t->store, l->sku) : NULL;
	const char *its_sku;

	l->unit_grams = article != NULL ? article->unit_grams : l->unit_grams;
	if (article == NULL || article->option_for == NULL) {
		*drink = l;
		return CODE_OK;
	}
	l->is_separate_option = l->for_sku != NULL;
	l->is_option = !l->is_separate_option;
	if (l->is_separate_option)
		*drink = NULL;
	its_sku = *drink != NULL ? (*drink)->sku : l->for_sku;
	facts->article.sku = l->sku;
	if (!is_option_for(article,
			   its_sku != NULL ? catalog_find(t->catalog, t->store, its_sku) : NULL,
			   *drink != NULL ? (*drink)->category : NULL))
		return refuse(facts, CODE_BAD_VALUE, ARTICLE_LONE_OPTION);
	if (l->is_option && article->option_group != NULL &&
	    is_second_choice(t, *drink, l, article->option_group))
		return refuse(facts, CODE_BAD_VALUE, ARTICLE_SECOND_CHOICE);
	return CODE_OK;
}

enum code catalog_fill_sale(const struct till_context *t, const struct sale_command *cmd,
			    struct arena *a, struct sale_command *ret, struct till_facts *facts)
{
	struct sale_line *lines = arena_alloc(a, (cmd->n_lines + 1) * sizeof(*lines));
	int64_t sum = cmd->n_lines > 0 ? 0 : cmd->amount;
	const struct sale_line *drink = NULL;

	if (lines == NULL || cmd->n_lines > SALE_MAX_LINES)
		return CODE_INTERNAL;
	/* An amount without lines would otherwise be a way to sell anything at any price. */
	if (cmd->n_lines == 0 && has_rows(t->catalog) && !cmd->may_change_price)
		return refuse(facts, CODE_APPROVAL_REQUIRED, ARTICLE_PRICE_CHANGED);
	for (size_t i = 0; i < cmd->n_lines; i++) {
		enum code c = CODE_OK;

		lines[i] = cmd->lines[i];
		facts->article.line = i;
		if (lines[i].label != NULL)
			c = fill_from_label(t, &lines[i], facts);
		else if (cmd->is_by_catalog)
			c = fill_line(t, &lines[i], facts);
		else if (!money_is_amount(lines[i].amount, 0))
			c = CODE_BAD_VALUE;
		if (c == CODE_OK)
			c = mark_line(t, &lines[i], &drink, facts);
		if (c != CODE_OK)
			return c;
		sum += lines[i].amount;
	}
	if (sum > SALE_SUM_MAX) {
		facts->param = "lines";
		facts->detail = DETAIL("各行金额之和不能超过 9999999999",
				       "their amounts must add up to at most 9999999999");
		return CODE_BAD_VALUE;
	}
	/* This comes last, so that no manager approves a sale that is then refused for another line. */
	for (size_t i = 0; i < cmd->n_lines; i++) {
		struct sale_line *l = &lines[i];

		if (l->is_price_changed && !cmd->may_change_price) {
			facts->article.line = i;
			facts->article.sku = l->sku;
			return refuse(facts, CODE_APPROVAL_REQUIRED, ARTICLE_PRICE_CHANGED);
		}
	}
	*ret = *cmd;
	ret->lines = lines;
	ret->amount = sum;
	return CODE_OK;
}

enum code catalog_find_points(const struct till_context *t, const struct redemption_command *cmd,
			      int64_t *ret, struct till_facts *facts)
{
	const struct article *article;
	enum code c;

	if (!has_rows(t->catalog)) {
		*ret = cmd->points;
		return CODE_OK;
	}
	c = find_on_sale(t, cmd->item, cmd->is_off_sale_here, &article, facts);
	if (c != CODE_OK)
		return c;
	if (article->points == 0)
		return refuse(facts, CODE_NO_RULE, ARTICLE_NO_POINTS);
	if (cmd->points != 0 && cmd->points != article->points)
		return refuse(facts, CODE_BAD_VALUE, ARTICLE_OTHER_POINTS);
	*ret = article->points;
	return CODE_OK;
}

static bool is_stocked(const struct till_context *t, const char *sku)
{
	const struct article *article = catalog_find(t->catalog, t->store, sku);

	return article != NULL && article->is_stocked;
}

void catalog_mark_lines(const struct till_context *t, Trib__V1__Entry *e)
{
	if (t->catalog == NULL || !(t->catalog->has_stocked || t->catalog->has_services))
		return;
	if (e->body_case == TRIB__V1__ENTRY__BODY_POINTS_REDEEMED) {
		Trib__V1__PointsRedeemed *b = e->points_redeemed;

		b->has_is_stocked = b->is_stocked = is_stocked(t, b->item);
	}
	for (size_t i = 0; e->body_case == TRIB__V1__ENTRY__BODY_SALE && i < e->sale->n_lines;
	     i++) {
		Trib__V1__SaleLine *l = e->sale->lines[i];
		const struct article *article = catalog_find(t->catalog, t->store, l->sku);

		l->has_is_stocked = l->is_stocked = article != NULL && article->is_stocked;
		l->has_is_service = l->is_service = article != NULL && article->is_service;
	}
}

enum code catalog_check_stock(const struct till_context *t, const Trib__V1__Stock *stock,
			      struct till_facts *facts)
{
	enum stock_cause cause = (enum stock_cause)stock->action;

	for (size_t i = 0; i < stock->n_lines; i++) {
		const struct article *article =
			catalog_find(t->catalog, t->store, stock->lines[i]->sku);

		facts->article.line = i;
		facts->article.sku = stock->lines[i]->sku;
		if (article == NULL)
			return refuse(facts, CODE_NO_RULE, ARTICLE_UNKNOWN);
		if (stock_has_qty(cause) && !article->is_stocked)
			return refuse(facts, CODE_NO_RULE, ARTICLE_NOT_STOCKED);
		if (cause == STOCK_ON_SALE && !article->is_on_sale)
			return refuse(facts, CODE_NO_RULE, ARTICLE_OFF_SALE_AT_HQ);
	}
	return CODE_OK;
}
