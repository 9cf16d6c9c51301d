#include "common/core/till/scale_label.h"

#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/pricing/share.h"
#include "common/core/till/store_prices.h"

#define MIN_DIGITS 8
#define FIELD_MAX_DIGITS 8

struct field {
	size_t at, len;
};

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

/* The first run of a letter. Its length is 0 if there is none. */
static struct field field_of(const char *pattern, char letter)
{
	struct field f = { 0, 0 };

	while (pattern[f.at] != '\0' && pattern[f.at] != letter)
		f.at++;
	while (pattern[f.at + f.len] == letter)
		f.len++;
	return f;
}

bool scale_label_is_pattern(const char *pattern)
{
	size_t len = strlen(pattern), digits = 0;
	size_t article = field_of(pattern, 'I').len;
	size_t amount = field_of(pattern, 'A').len;
	size_t weight = field_of(pattern, 'W').len;

	if (len < MIN_DIGITS || len > SCALE_CODE_MAX_DIGITS || !is_digit(pattern[0]) ||
	    (pattern[len - 1] != 'C' && pattern[len - 1] != 'X'))
		return false;
	for (size_t i = 0; i + 1 < len; i++)
		digits += is_digit(pattern[i]) || pattern[i] == 'X';
	return article > 0 && amount + weight > 0 && amount <= FIELD_MAX_DIGITS &&
	       weight <= FIELD_MAX_DIGITS && digits + article + amount + weight + 1 == len;
}

static bool fits(const char *pattern, const char *code)
{
	for (; *pattern != '\0'; pattern++, code++) {
		if (!is_digit(*code) || (is_digit(*pattern) && *pattern != *code))
			return false;
	}
	return *code == '\0';
}

static bool has_right_check_digit(const char *code)
{
	size_t len = strlen(code);
	int sum = 0;

	for (size_t i = 0; i < len; i++)
		sum += (code[i] - '0') * ((len - i) % 2 == 0 ? 3 : 1);
	return sum % 10 == 0;
}

/* ARTICLE_NO_AMOUNT if the pattern lacks the field. */
static int64_t number_of(const char *code, struct field f)
{
	int64_t n = 0;

	for (size_t i = 0; i < f.len; i++)
		n = n * 10 + (code[f.at + i] - '0');
	return f.len > 0 ? n : ARTICLE_NO_AMOUNT;
}

static const struct article *article_of(const struct catalog *c, const char *store,
					const char *code, struct field f)
{
	char head[SCALE_CODE_MAX_DIGITS + 1] = "";
	const char *number = head + f.at;
	const struct article *a;

	memcpy(head, code, f.at + f.len);
	a = catalog_find_code(c, store, number);
	if (a == NULL && *number == '0') {
		while (*number == '0')
			number++;
		a = catalog_find_code(c, store, number);
	}
	return a != NULL ? a : catalog_find_code(c, store, head);
}

/* 0 if the label does not say. Scales also count pieces, and then print only the amount. */
static int64_t qty_of(const struct article *a, int64_t amount, int64_t grams, int64_t printed)
{
	bool is_priced = amount > 0 && a->price > 0;

	if (printed > 0 && amount > 0 && grams == ARTICLE_NO_AMOUNT)
		return printed;
	if (a->unit_grams == 0)
		return is_priced ? amount / a->price * SOLD_PIECE : SOLD_PIECE;
	if (grams != ARTICLE_NO_AMOUNT)
		return grams * SOLD_PIECE / a->unit_grams;
	return is_priced ? mul_div_half_up(amount, SOLD_PIECE, a->price) : 0;
}

/* The article at its day price. But if no number of pieces costs `amount` at that, the label is older. So it is if
 * fewer pieces cost it at the catalog's price: after a markdown to half, one loaf must not become two. */
static struct article at_price_of_label(const struct till_context *t, const struct article *row,
					int64_t amount)
{
	struct article a = article_on(row, t->today);
	const struct store_price *day = store_prices_today(t, &a);

	if (day == NULL)
		return a;
	if (a.unit_grams != 0 ||
	    (amount % day->price == 0 && (amount % a.price != 0 || day->price > a.price)))
		a.price = day->price;
	return a;
}

static enum article_refusal fill(const struct till_context *t, const struct article *row,
				 int64_t amount, int64_t grams, struct sale_line *l)
{
	const struct article priced = at_price_of_label(t, row, amount), *a = &priced;
	int64_t qty = qty_of(a, amount, grams, l->qty_milli);
	bool is_whole = l->qty_milli > 0 || amount <= 0 || a->price <= 0 || amount % a->price == 0;

	l->sku = a->sku;
	if (a->unit_grams == 0 && (grams != ARTICLE_NO_AMOUNT || !is_whole))
		return ARTICLE_NOT_WEIGHED;
	if (qty == 0 && grams == ARTICLE_NO_AMOUNT && a->price == ARTICLE_NO_AMOUNT)
		return ARTICLE_NO_PRICE;
	if (qty == 0)
		return ARTICLE_NO_WEIGHT;
	l->is_weight_printed = grams != ARTICLE_NO_AMOUNT;
	l->qty_milli = qty;
	l->amount = amount > 0 ? amount : ARTICLE_NO_AMOUNT; /* a scale without a price prints 0 */
	return ARTICLE_NOT_REFUSED;
}

enum article_refusal scale_label_read(const struct till_context *t, struct sale_line *l)
{
	const struct catalog *c = t->catalog;
	const struct article *a = catalog_find_code(c, t->store, l->label);
	enum article_refusal why = ARTICLE_LABEL_FORMAT;

	if (a != NULL)
		return fill(t, a, ARTICLE_NO_AMOUNT, ARTICLE_NO_AMOUNT, l);
	for (size_t i = 0; c != NULL && i < c->n_scale_codes; i++) {
		const char *pattern = c->scale_codes[i];

		if (!fits(pattern, l->label))
			continue;
		if (strchr(pattern, 'C') != NULL && !has_right_check_digit(l->label))
			return ARTICLE_LABEL_CHECK_DIGIT;
		a = article_of(c, t->store, l->label, field_of(pattern, 'I'));
		if (a != NULL)
			return fill(t, a, number_of(l->label, field_of(pattern, 'A')),
				    number_of(l->label, field_of(pattern, 'W')), l);
		why = ARTICLE_LABEL_UNKNOWN;
	}
	return why;
}

bool scale_label_fits(const struct catalog *c, const char *code)
{
	for (size_t i = 0; i < c->n_scale_codes; i++) {
		if (fits(c->scale_codes[i], code))
			return true;
	}
	return false;
}

bool scale_label_is_rounding(const struct article *a, int64_t difference)
{
	return a->unit_grams != 0 && (difference < 0 ? -difference : difference) <=
					     mul_div_up(a->price, 1, a->unit_grams);
}
