/* Prices random receipts by a rule file for some seconds; used by bench_rules.py.
 *
 * usage: bench-rules RULES.json ARTICLES SECONDS
 *
 * The rule file's price lists are beside it. Articles are "A0" to "A(ARTICLES - 1)", each always in the
 * same category and at the same price. Prints one JSON object. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/rules/rule_file.h"

#define LINES 10
#define RECEIPTS 20000 /* more than a cache holds */
#define STORES 300

struct sale {
	struct cart receipt;
	struct cart_line lines[LINES];
	const char *coupon;
	char sku[LINES][12], category[LINES][12], store[12], coupon_text[12];
};

static uint64_t prng = 1;

static uint64_t draw_number(uint64_t sides)
{
	uint64_t z = prng += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
	return (z ^ z >> 31) % sides;
}

static char *read_text(const char *path, size_t *ret_len)
{
	FILE *f = fopen(path, "re");
	char *text = malloc(RULE_FILE_MAX_BYTES + 1);

	if (f == NULL || text == NULL) {
		perror(path);
		exit(1);
	}
	*ret_len = fread(text, 1, RULE_FILE_MAX_BYTES, f);
	text[*ret_len] = '\0';
	fclose(f);
	return text;
}

static char *read_list(void *data, const char *name, size_t *ret_len, char *err)
{
	const char *path = data;
	char list[4096];

	(void)err;
	snprintf(list, sizeof(list), "%.*s%s", (int)(strrchr(path, '/') + 1 - path), path, name);
	return read_text(list, ret_len);
}

/* A receipt in one of the year's hours. Half of the customers have a tier. */
static void make_sale(struct sale *s, uint64_t articles)
{
	const int64_t year = 20819; /* 2027-01-01 */

	for (size_t i = 0; i < LINES; i++) {
		uint64_t article = draw_number(articles), pieces = 1 + draw_number(3);

		snprintf(s->sku[i], sizeof(s->sku[i]), "A%u", (unsigned int)article);
		snprintf(s->category[i], sizeof(s->category[i]), "C%u",
			 (unsigned int)(article % 200));
		s->lines[i] = (struct cart_line){
			.sku = s->sku[i],
			.category = s->category[i],
			.qty = (int64_t)pieces * 1000,
			.amount = (int64_t)(pieces * (500 + article * 7919 % 9500)),
		};
	}
	snprintf(s->store, sizeof(s->store), "%04u", (unsigned int)draw_number(STORES));
	snprintf(s->coupon_text, sizeof(s->coupon_text), "coupon-%u",
		 (unsigned int)draw_number(10));
	s->coupon = s->coupon_text;
	s->receipt = (struct cart){
		.at_s = (year + (int64_t)draw_number(365)) * 86400 + 36000 +
			(int64_t)draw_number(36000),
		.lines = s->lines,
		.n_lines = LINES,
		.store = s->store,
		.tier = draw_number(2) == 0 ? "vip" : NULL,
		.coupons = &s->coupon,
		.n_coupons = draw_number(10) == 0,
		.use_points = draw_number(5) == 0 ? 500 : 0,
	};
}

/* Price receipts for some CPU seconds. Returns how many in a second. */
static double measure(const struct rule_book *b, const struct sale *sales, struct priced *out,
		      double seconds, double *ret_discounts)
{
	clock_t began = clock(), until = began + (clock_t)(seconds * CLOCKS_PER_SEC);
	size_t n = 0, discounts = 0;

	while (clock() < until) {
		for (int i = 0; i < 1000; i++, n++) {
			if (rule_book_price(b, &sales[n % RECEIPTS].receipt, out) < 0)
				abort();
			discounts += out->n_discounts;
		}
	}
	*ret_discounts = (double)discounts / (double)n;
	return (double)n * CLOCKS_PER_SEC / (double)(clock() - began);
}

int main(int argc, char **argv)
{
	struct sale *sales = calloc(RECEIPTS, sizeof(*sales));
	struct priced_line lines[LINES];
	struct price_discount discounts[4096];
	struct priced out = { .lines = lines, .discounts = discounts, .max_discounts = 4096 };
	char err[RULES_ERROR_BYTES];
	struct rule_file *file;
	struct rule_book *book;
	double indexed, all, taken, seconds;
	clock_t began;
	size_t len, rules;
	char *text;

	if (argc != 4 || sales == NULL)
		return 2;
	seconds = atof(argv[3]);
	text = read_text(argv[1], &len);
	began = clock();
	if (rule_file_read(text, len, read_list, argv[1], &file, err) < 0) {
		fprintf(stderr, "%s\n", err);
		return 1;
	}
	book = rule_file_book(file, 1);
	if (book == NULL)
		return 1;
	rules = file->n_defs;
	rule_file_destroy(file);
	printf("{\"rules\": %zu, \"load_ms\": %.0f, \"bytes\": %zu", rules,
	       (double)(clock() - began) * 1e3 / CLOCKS_PER_SEC, rule_book_used(book));
	for (size_t i = 0; i < RECEIPTS; i++)
		make_sale(&sales[i], strtoull(argv[2], NULL, 10));
	indexed = measure(book, sales, &out, seconds, &taken);
	out.notes = calloc(rules, sizeof(*out.notes));
	if (out.notes == NULL)
		return 1;
	all = measure(book, sales, &out, seconds, &taken);
	printf(", \"indexed\": %.0f, \"all\": %.0f, \"discounts\": %.1f}\n", indexed, all, taken);
	free(out.notes);
	free(book);
	free(sales);
	free(text);
	return 0;
}
