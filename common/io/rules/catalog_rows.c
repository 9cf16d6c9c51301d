#include "common/io/rules/catalog_rows.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/gtin.h"
#include "common/io/date.h"
#include "common/io/rules/price_list.h"
#include "common/io/rules/rules_compile.h"
#include "common/io/utf8.h"

#define DIGITS "0123456789"
#define CODE_MAX_BYTES 64 /* an SKU, a category, a barcode or a store */
#define LIST_MAX_BYTES 16384
#define NUMBER_MAX_DIGITS 7 /* a barcode in the wrong column has more */
#define NO_OPTIONS "-" /* an empty cell leaves an article those of its category */
#define LEAD_HOURS_MAX 720 /* an online order is picked up within 30 days */
#define QUANTITY_MAX_DIGITS 6 /* as STOCK_QTY_MAX */

enum column {
	COLUMN_SKU,
	COLUMN_NAME,
	COLUMN_CATEGORY,
	COLUMN_PRICE, /* the last one that a file must have */
	COLUMN_NAME_EN,
	COLUMN_CATEGORY_NAME,
	COLUMN_CATEGORY_NAME_EN,
	COLUMN_BARCODES,
	COLUMN_STOCKED,
	COLUMN_POINTS,
	COLUMN_COST,
	COLUMN_ON_SALE,
	COLUMN_STORES,
	COLUMN_MIN_STOCK,
	COLUMN_UNIT,
	COLUMN_OPTION_FOR,
	COLUMN_MEMBER_PRICE,
	COLUMN_FIRST_COUNT,
	COLUMN_SERVICE,
	COLUMN_NEXT_PRICE,
	COLUMN_NEXT_FROM,
	COLUMN_OPTION_GROUP,
	COLUMN_OPTIONS,
	COLUMN_ONLINE,
	COLUMN_LEAD_HOURS,
	N_COLUMNS
};

static const char *const headings[N_COLUMNS] = { "sku",
						 "name",
						 "category",
						 "price_yuan",
						 "name_en",
						 "category_name",
						 "category_name_en",
						 "barcodes",
						 "stocked",
						 "points",
						 "cost_yuan",
						 "on_sale",
						 "stores",
						 "min_stock",
						 "unit",
						 "option_for",
						 "member_price_yuan",
						 "first_count",
						 "service",
						 "next_price_yuan",
						 "next_from",
						 "option_group",
						 "options",
						 "online",
						 "lead_hours" };

bool catalog_is_heading(const char *text)
{
	for (int c = 0; c < N_COLUMNS; c++) {
		if (strcmp(text, headings[c]) == 0)
			return true;
	}
	return false;
}

struct reader {
	struct catalog_owned *o;
	int line;
	int numbers[N_COLUMNS]; /* of each column in the file, from 1; 0: the file lacks it */
	char *cells[N_COLUMNS]; /* of this line; NULL: empty */
	json_t *skus; /* {SKU, or SKU and store: line} */
	json_t *barcodes; /* {barcode: index of its row} */
	json_t *names; /* borrowed: as in struct rule_file */
	int result; /* the first error; after one, the functions below do nothing */
	char *err;
	catalog_mistake_sink
		*sink; /* if not NULL, it gets the mistakes of cells, and reading goes on */
	void *data;
	int failed_lines[N_COLUMNS + 1]; /* the last one that the sink got for each column */
};

/* `heading` is NULL for a column that has none of ours. */
static void fail_at(struct reader *r, int number, const char *heading, const char *what)
{
	if (r->result == 0)
		snprintf(r->err, RULES_ERROR_BYTES, "%.100s, line %d, column %d%s%.40s%s: %.180s",
			 r->o->file, r->line, number, heading != NULL ? " (" : "",
			 heading != NULL ? heading : "", heading != NULL ? ")" : "", what);
	r->result = r->result == 0 ? ERR_INVALID : r->result;
}

__attribute__((format(printf, 3, 4))) static void fail(struct reader *r, enum column c,
						       const char *format, ...)
{
	char what[RULES_ERROR_BYTES];
	va_list args;

	va_start(args, format);
	vsnprintf(what, sizeof(what), format, args);
	va_end(args);
	if (r->sink != NULL) {
		if (r->failed_lines[c] != r->line)
			r->sink(r->data, r->line, c < N_COLUMNS ? headings[c] : NULL, what);
		r->failed_lines[c] = r->line;
	} else if (c < N_COLUMNS && r->numbers[c] > 0) {
		fail_at(r, r->numbers[c], headings[c], what);
	} else if (r->result == 0) {
		snprintf(r->err, RULES_ERROR_BYTES, "%.100s, line %d: %.200s", r->o->file, r->line,
			 what);
		r->result = ERR_INVALID;
	}
}

/* ---- cells ---- */

static char *take_cell(char **line)
{
	char *cell = price_list_take_field(line);
	size_t len;

	cell += strspn(cell, " \t");
	for (len = strlen(cell); len > 0 && strchr(" \t", cell[len - 1]) != NULL; len--)
		cell[len - 1] = '\0';
	return cell;
}

static const char *read_text(struct reader *r, enum column c, size_t max)
{
	const char *text = r->cells[c];

	if (text == NULL && c <= COLUMN_NAME)
		fail(r, c, "must not be empty");
	else if (text != NULL && strlen(text) > max)
		fail(r, c, "is too long; it has at most %zu bytes, and a Chinese character takes 3",
		     max);
	else if (text != NULL && !text_is_valid(text, max))
		fail(r, c, "must not have control characters");
	return text;
}

/* Excel shows a long number as 6.9E+12, and saves what it shows. */
static void refuse_rounded(struct reader *r, enum column c, const char *text)
{
	size_t n = strspn(text, DIGITS ".");

	if (n > 0 && strncasecmp(text + n, "E+", 2) == 0)
		fail(r, c,
		     "Excel has rounded this number; format the column as text, and enter it again");
}

/* Put a number such as 12.5, times 10 to the power of `decimals`, into *ret. Returns how many decimals the text
 * has; -1: it is no number, or has more than max_digits before its point. */
static int parse_decimal(const char *text, size_t max_digits, size_t decimals, int64_t *ret)
{
	size_t n = strspn(text, DIGITS);
	const char *rest = text + n + (text[n] == '.');
	size_t n_rest = strspn(rest, DIGITS);

	if (n == 0 || n > max_digits || rest[n_rest] != '\0')
		return -1;
	*ret = strtoll(text, NULL, 10);
	for (size_t i = 0; i < decimals; i++)
		*ret = *ret * 10 + (i < n_rest ? rest[i] - '0' : 0);
	return (int)n_rest;
}

static int64_t read_yuan(struct reader *r, enum column c)
{
	int64_t fen = ARTICLE_NO_AMOUNT;
	int n = r->cells[c] != NULL ? parse_decimal(r->cells[c], NUMBER_MAX_DIGITS, 2, &fen) : 0;

	if (n < 0)
		fail(r, c, "must be yuan from 0 to 9999999.99, such as 128 or 128.50");
	else if (n > 2)
		fail(r, c, "has more than two decimals; round it to fen");
	return fen;
}

static int64_t read_quantity(struct reader *r, enum column c)
{
	int64_t milli = ARTICLE_NO_AMOUNT;
	int n = r->cells[c] != NULL ? parse_decimal(r->cells[c], QUANTITY_MAX_DIGITS, 3, &milli) :
				      0;

	if (n < 0 || n > 3)
		fail(r, c, "must be a quantity below a million, such as 12 or 1.235");
	return milli;
}

/* `least` is 0 or 1. An empty cell gives `fallback`. */
static int64_t read_whole(struct reader *r, enum column c, int least, int64_t fallback)
{
	const char *text = r->cells[c];
	int64_t n = text != NULL ? strtoll(text, NULL, 10) : fallback;

	if (text != NULL &&
	    (n < least || strlen(text) > NUMBER_MAX_DIGITS || text[strspn(text, DIGITS)] != '\0'))
		fail(r, c, "must be a whole number from %d to 9999999, or empty", least);
	return n;
}

static bool read_yes(struct reader *r, enum column c, bool fallback)
{
	static const char *const words[] = { "yes", "no", "是", "否",   "y",
					     "n",   "1",  "0",  "true", "false" };

	if (r->cells[c] == NULL)
		return fallback;
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		if (strcasecmp(r->cells[c], words[i]) == 0)
			return i % 2 == 0;
	}
	fail(r, c, "must be yes or no");
	return fallback;
}

static size_t separator_len(const char *text)
{
	static const char *const wide[] = { "，", "；", "、", "\u3000" };

	/* A host reads the catalog between two sales, and calls this for each byte of each barcode. */
	if ((unsigned char)*text < 0x80)
		return *text == ' ' || *text == ',' || *text == ';' || *text == '|';
	for (size_t i = 0; i < sizeof(wide) / sizeof(wide[0]); i++) {
		if (strncmp(text, wide[i], strlen(wide[i])) == 0)
			return strlen(wide[i]);
	}
	return 0;
}

/* Call `each` for the codes of a cell, and rewrite the cell with one space between two. */
static const char *read_codes(struct reader *r, enum column c,
			      void (*each)(struct reader *r, const char *code))
{
	const char *from = read_text(r, c, LIST_MAX_BYTES);
	char *to = r->cells[c], code[CODE_MAX_BYTES + 1];

	while (from != NULL && *from != '\0' && r->result == 0) {
		size_t n = 0;

		while (from[n] != '\0' && separator_len(from + n) == 0)
			n++;
		for (size_t i = 0; i < n; i++) {
			if (n > CODE_MAX_BYTES || (unsigned char)from[i] > '~')
				fail(r, c,
				     "must have codes of up to 64 ASCII characters, with spaces between them");
		}
		if (n > 0 && n <= CODE_MAX_BYTES && r->result == 0) {
			memcpy(code, from, n);
			code[n] = '\0';
			each(r, code);
			if (to > r->cells[c])
				*to++ = ' ';
			to = (char *)memcpy(to, code, n) + n;
		}
		from += n + separator_len(from + n);
	}
	if (to == r->cells[c])
		return NULL;
	*to = '\0';
	return r->cells[c];
}

/* ---- rows ---- */

static void note(struct reader *r, json_t *seen, const char *key, json_int_t value)
{
	if (json_object_set_new_nocheck(seen, key, json_integer(value)) != 0 && r->result == 0)
		r->result = ERR_FULL;
}

/* The rows of one SKU may share a barcode. All forms of a GTIN are one barcode. */
static void note_barcode(struct reader *r, const char *code)
{
	char gtin[GTIN_DIGITS + 1];
	const char *key = gtin_normalize(code, gtin);
	const json_t *before = json_object_get(r->barcodes, key);
	const struct article *other = &r->o->rows[json_integer_value(before)];

	refuse_rounded(r, COLUMN_BARCODES, code);
	if (before == NULL)
		note(r, r->barcodes, key, (json_int_t)r->o->catalog.n);
	else if (strcmp(other->sku, r->cells[COLUMN_SKU]) != 0)
		fail(r, COLUMN_BARCODES, "line %d has the barcode %s already", other->line, code);
}

/* `store` is "" for the general row. */
static void note_sku(struct reader *r, const char *store)
{
	char pair[2 * CODE_MAX_BYTES + 2];
	const char *key = *store == '\0' ? r->cells[COLUMN_SKU] : pair;
	int before;

	if (key == pair)
		snprintf(pair, sizeof(pair), "%.64s\n%.64s", r->cells[COLUMN_SKU], store);
	before = (int)json_integer_value(json_object_get(r->skus, key));
	if (before == 0)
		note(r, r->skus, key, r->line);
	else if (*store == '\0')
		fail(r, COLUMN_SKU, "line %d has this article already", before);
	else
		fail(r, COLUMN_STORES, "line %d has this article for the store %s already", before,
		     store);
}

/* False: all cells are empty. Excel may leave out empty cells at the end of a line. */
static bool split(struct reader *r, char *line)
{
	bool has_any = false;
	int number = 0;

	memset(r->cells, 0, sizeof(r->cells));
	while (line != NULL) {
		char *cell = take_cell(&line);
		int c = 0;

		number++;
		while (c < N_COLUMNS && r->numbers[c] != number)
			c++;
		if (*cell == '\0')
			continue;
		has_any = true;
		if (c < N_COLUMNS)
			r->cells[c] = cell;
		else
			fail_at(r, number, NULL,
				"has no heading; put a text with commas in quotes");
	}
	for (int c = 0; c <= COLUMN_PRICE && has_any; c++) {
		if (r->numbers[c] > number)
			fail(r, (enum column)c, "the line ends before this column");
	}
	return has_any;
}

/* One row that names a category is enough. */
static void read_category_names(struct reader *r, const char *category)
{
	const char *name = read_text(r, COLUMN_CATEGORY_NAME, RULE_NAME_MAX_BYTES);
	const char *name_en = read_text(r, COLUMN_CATEGORY_NAME_EN, RULE_NAME_MAX_BYTES);
	const char *zh, *en;

	if (r->result < 0 || (name == NULL && name_en == NULL))
		return;
	if (category == NULL)
		fail(r, COLUMN_CATEGORY, "must not be empty");
	else if (json_unpack(r->names, "{s:{s:{s:s, s:s}}}", "category", category, "zh", &zh, "en",
			     &en) != 0)
		r->result = compile_add_name(r->names, "category", category,
					     name != NULL ? name : category, name_en);
	else if (name != NULL && strcmp(name, zh) != 0)
		fail(r, COLUMN_CATEGORY_NAME, "an earlier line calls this category '%.90s'", zh);
	else if (name_en != NULL && strcmp(name_en, en) != 0)
		fail(r, COLUMN_CATEGORY_NAME_EN, "an earlier line calls this category '%.90s'", en);
}

static void read_unit(struct reader *r, struct article *a)
{
	static const struct {
		const char *name;
		uint32_t grams;
	} weights[] = { { "kg", SOLD_KG_GRAMS },
			{ "公斤", SOLD_KG_GRAMS },
			{ "千克", SOLD_KG_GRAMS },
			{ "斤", SOLD_JIN_GRAMS },
			{ "市斤", SOLD_JIN_GRAMS } };

	a->unit = read_text(r, COLUMN_UNIT, CODE_MAX_BYTES);
	for (size_t i = 0; a->unit != NULL && i < sizeof(weights) / sizeof(weights[0]); i++) {
		if (strcasecmp(a->unit, weights[i].name) == 0)
			a->unit_grams = weights[i].grams;
	}
	if (a->unit_grams != 0)
		a->unit = sold_unit(a->unit_grams);
}

/* Rewrite the cell with one semicolon between two names. A category or an SKU may have spaces within it. */
static const char *read_names(struct reader *r, enum column c)
{
	const char *from = read_text(r, c, LIST_MAX_BYTES);
	char *first = r->cells[c], *to = first;

	while (from != NULL && *from != '\0') {
		size_t n = 0;

		while (separator_len(from + n) > 0)
			n += separator_len(from + n);
		if (n == 0 || n == strspn(from, " ")) {
			*to++ = *from++;
			continue;
		}
		from += n;
		if (to > first && *from != '\0')
			*to++ = ';';
	}
	if (to == first)
		return NULL;
	*to = '\0';
	return first;
}

static void read_options(struct reader *r, struct article *a)
{
	a->options = read_names(r, COLUMN_OPTIONS);
	a->option_for = read_names(r, COLUMN_OPTION_FOR);
	a->option_group = read_text(r, COLUMN_OPTION_GROUP, CODE_MAX_BYTES);
	if (a->options != NULL && strcmp(a->options, NO_OPTIONS) == 0)
		a->options = "";
	if (a->option_for == NULL && a->option_group == NULL)
		return;
	if (a->option_for == NULL)
		a->option_for = "";
	if (a->options != NULL)
		fail(r, COLUMN_OPTIONS, "an option cannot have options");
	if (a->unit_grams != 0)
		fail(r, COLUMN_UNIT, "an option cannot be sold by weight");
	if (a->price == ARTICLE_NO_AMOUNT)
		a->price = 0;
}

static void read_next_price(struct reader *r, struct article *a)
{
	const char *from = r->cells[COLUMN_NEXT_FROM];

	a->next_price = read_yuan(r, COLUMN_NEXT_PRICE);
	if (from == NULL && r->cells[COLUMN_NEXT_PRICE] == NULL)
		return;
	if (r->cells[COLUMN_NEXT_PRICE] == NULL)
		fail(r, COLUMN_NEXT_FROM, "needs the price that begins on this day");
	else if (from == NULL)
		fail(r, COLUMN_NEXT_PRICE, "needs the day on which it begins");
	else if (date_parse(from, &a->next_day) < 0 || a->next_day == 0)
		fail(r, COLUMN_NEXT_FROM, "must be a date such as 2027-02-01");
	r->o->catalog.has_next_prices = true;
}

/* An option follows its drink, so its own mark counts for nothing. */
static void read_online(struct reader *r, struct article *a)
{
	const char *text = r->cells[COLUMN_LEAD_HOURS];
	int64_t hours = 0;

	a->is_online = read_yes(r, COLUMN_ONLINE, false) && a->option_for == NULL;
	if (a->is_online && a->unit_grams != 0)
		fail(r, COLUMN_ONLINE,
		     "an article that is sold by weight cannot be ordered online");
	else if (a->is_online && a->price == ARTICLE_NO_AMOUNT)
		fail(r, COLUMN_ONLINE, "an article without a price cannot be ordered online");
	if (text != NULL &&
	    (parse_decimal(text, NUMBER_MAX_DIGITS, 0, &hours) != 0 || hours > LEAD_HOURS_MAX))
		fail(r, COLUMN_LEAD_HOURS, "must be whole hours from 0 to 720, or empty");
	a->lead_hours = (int32_t)hours;
}

static void read_row(struct reader *r)
{
	struct article *a = &r->o->rows[r->o->catalog.n];

	a->line = r->line;
	a->sku = read_text(r, COLUMN_SKU, CODE_MAX_BYTES);
	a->name = read_text(r, COLUMN_NAME, RULE_NAME_MAX_BYTES);
	if (a->sku == NULL || r->result < 0)
		return;
	refuse_rounded(r, COLUMN_SKU, a->sku);
	a->name_en = read_text(r, COLUMN_NAME_EN, RULE_NAME_MAX_BYTES);
	a->category = read_text(r, COLUMN_CATEGORY, CODE_MAX_BYTES);
	read_category_names(r, a->category);
	a->price = read_yuan(r, COLUMN_PRICE);
	read_next_price(r, a);
	a->cost = read_yuan(r, COLUMN_COST);
	read_unit(r, a);
	read_options(r, a);
	read_online(r, a);
	a->points = read_whole(r, COLUMN_POINTS, 1, 0);
	a->min_stock = read_whole(r, COLUMN_MIN_STOCK, 0, ARTICLE_NO_AMOUNT);
	a->member_price = read_yuan(r, COLUMN_MEMBER_PRICE);
	if (a->member_price == 0) /* which other programs write for none */
		a->member_price = ARTICLE_NO_AMOUNT;
	a->first_count = read_quantity(r, COLUMN_FIRST_COUNT);
	a->is_stocked = read_yes(r, COLUMN_STOCKED, false);
	r->o->catalog.has_stocked |= a->is_stocked;
	a->is_service = read_yes(r, COLUMN_SERVICE, false) && !a->is_stocked;
	r->o->catalog.has_services |= a->is_service;
	a->is_on_sale = read_yes(r, COLUMN_ON_SALE, true);
	a->stores = read_codes(r, COLUMN_STORES, note_sku);
	if (a->stores == NULL)
		note_sku(r, "");
	a->barcodes = read_codes(r, COLUMN_BARCODES, note_barcode);
	r->o->catalog.n++;
}

static void read_headings(struct reader *r, char *line)
{
	for (int number = 1; line != NULL && r->result == 0; number++) {
		const char *heading = take_cell(&line);
		int c = 0;

		while (c < N_COLUMNS && strcasecmp(heading, headings[c]) != 0)
			c++;
		if (c < N_COLUMNS && r->numbers[c] > 0)
			fail_at(r, number, headings[c], "another column has this heading already");
		else if (c < N_COLUMNS)
			r->numbers[c] = number;
		else if (*heading != '\0')
			fail_at(r, number, text_is_valid(heading, 40) ? heading : NULL,
				"is no heading of a catalog; the first line must have "
				"sku, name, category and price_yuan");
	}
	for (int c = 0; c <= COLUMN_PRICE; c++) {
		if (r->numbers[c] == 0)
			fail(r, N_COLUMNS, "the column %s is missing", headings[c]);
	}
	r->o->catalog.stores_column = r->numbers[COLUMN_STORES];
}

static size_t count(const char *text, char c)
{
	size_t n = 0;

	while ((text = strchr(text, c)) != NULL) {
		text++;
		n++;
	}
	return n;
}

static void read_lines(struct reader *r, char *at)
{
	while (*at != '\0' && r->result == 0) {
		size_t len = strcspn(at, "\r\n");
		char *line = at;

		at += len + (at[len] != '\0') + (at[len] == '\r' && at[len + 1] == '\n');
		line[len] = '\0';
		r->line++;
		if (count(line, '"') % 2 == 1)
			fail(r, N_COLUMNS,
			     "has a quote that is not closed, or a line break within a cell");
		else if (r->line == 1)
			read_headings(r, line);
		else if (!split(r, line))
			continue;
		else if (r->o->catalog.n == CATALOG_MAX_ROWS)
			fail(r, N_COLUMNS, "a catalog has at most %d rows", CATALOG_MAX_ROWS);
		else
			read_row(r);
	}
}

static int compare_rows(const void *one, const void *other)
{
	const struct article *a = *(const struct article *const *)one,
			     *b = *(const struct article *const *)other;
	int order = strcmp(a->sku, b->sku);

	return order != 0 ? order : (a->stores != NULL) - (b->stores != NULL);
}

/* A price list has one price for an SKU, so its rows must agree on that price and on its unit. */
static void check_member_prices(struct reader *r)
{
	const struct catalog *c = &r->o->catalog;

	for (size_t i = 0, end = 0; i < c->n; i = end) {
		const struct article *priced = NULL;

		for (; end < c->n && strcmp(c->by_sku[end]->sku, c->by_sku[i]->sku) == 0; end++) {
			if (priced == NULL && c->by_sku[end]->member_price != ARTICLE_NO_AMOUNT)
				priced = c->by_sku[end];
		}
		for (; priced != NULL && i < end; i++) {
			const struct article *a = c->by_sku[i];

			r->line = a->line;
			if (a->member_price != ARTICLE_NO_AMOUNT &&
			    a->member_price != priced->member_price)
				fail(r, COLUMN_MEMBER_PRICE,
				     "line %d has another member price for this article",
				     priced->line);
			if (a->unit_grams != priced->unit_grams)
				fail(r, COLUMN_UNIT, "line %d has a member price for another unit",
				     priced->line);
		}
	}
}

/* Each SKU in `options` must be an option in some row, or a mistyped one would be missing unnoticed. */
static void check_options(struct reader *r)
{
	const struct catalog *c = &r->o->catalog;
	json_t *known = json_object();

	for (size_t i = 0; i < c->n; i++) {
		if (c->rows[i].option_for != NULL)
			note(r, known, c->rows[i].sku, 1);
	}
	for (size_t i = 0; i < c->n && r->result == 0; i++) {
		r->line = c->rows[i].line;
		for (const char *at = c->rows[i].options; at != NULL && *at != '\0';
		     at += *at == ';') {
			size_t len = strcspn(at, ";");

			if (json_object_getn(known, at, len) == NULL)
				fail(r, COLUMN_OPTIONS, "no option has the SKU '%.*s'",
				     (int)(len <= CODE_MAX_BYTES ? len :
								   utf8_cut(at, CODE_MAX_BYTES)),
				     at);
			at += len;
		}
	}
	json_decref(known);
}

int catalog_rows_read(struct catalog_owned *o, size_t len, json_t *names,
		      catalog_mistake_sink *sink, void *data, char *err)
{
	size_t n_max = count(o->text, '\n') + count(o->text, '\r') + 1;
	struct reader r = { .o = o,
			    .skus = json_object(),
			    .barcodes = json_object(),
			    .names = names,
			    .err = err,
			    .sink = sink,
			    .data = data };
	json_t *valid = strlen(o->text) == len ? json_string(o->text) : NULL;

	n_max = n_max < CATALOG_MAX_ROWS ? n_max : CATALOG_MAX_ROWS;
	o->catalog.rows = o->rows = calloc(n_max, sizeof(*o->rows));
	o->catalog.by_sku = o->by_sku = calloc(n_max, sizeof(*o->by_sku));
	if (o->rows == NULL || o->by_sku == NULL || r.skus == NULL || r.barcodes == NULL)
		r.result = ERR_FULL;
	else if (valid != NULL) /* spreadsheets write a byte order mark */
		read_lines(&r, o->text + (strncmp(o->text, "\ufeff", 3) == 0 ? 3 : 0));
	if (r.result == 0 && o->catalog.n == 0) {
		snprintf(err, RULES_ERROR_BYTES, "%.100s: %s", o->file,
			 valid != NULL ? "has no articles" :
					 "is no CSV text; in Excel, save it as CSV UTF-8");
		r.result = ERR_INVALID;
	}
	json_decref(valid);
	json_decref(r.skus);
	json_decref(r.barcodes);
	if (r.result < 0)
		return r.result;
	for (size_t i = 0; i < o->catalog.n; i++)
		o->by_sku[i] = &o->rows[i];
	qsort(o->by_sku, o->catalog.n, sizeof(*o->by_sku), compare_rows);
	check_member_prices(&r);
	if (sink == NULL)
		check_options(&r);
	return r.result;
}
