/* Tests pricing.h where no rule file reaches: the index, bounds, spreading and refunds. What receipts
 * cost is in tests/integration/rules/test_rules_price.py. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/pricing/pricing.h"
#include "common/core/pricing/share.h"

#define RULES 400
#define MAX_DISCOUNTS 5000

static const char *const words[] = { "a", "b", "c", "d", "e", "f", "g", "h" };

/* A repeatable prng (splitmix64). */
static uint64_t draw_number(uint64_t *state, uint64_t sides)
{
	uint64_t z = *state += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ z >> 30) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ z >> 27) * UINT64_C(0x94d049bb133111eb);
	return (z ^ z >> 31) % sides;
}

static struct rule_book *build(const struct rule_def *defs, size_t n)
{
	void *mem = calloc(1, rule_book_bytes(defs, n));

	assert_non_null(mem);
	assert_ptr_equal(rule_book_build(defs, n, 7, mem), mem);
	assert_true(rule_book_used(mem) <= rule_book_bytes(defs, n));
	return mem;
}

/* A receipt with its results. */
struct sale {
	struct cart_line lines[8];
	struct cart receipt;
	struct priced_line priced[8];
	struct price_discount discounts[MAX_DISCOUNTS];
	struct priced out;
};

static void start(struct sale *s, size_t n_lines)
{
	memset(s, 0, sizeof(*s));
	for (size_t i = 0; i < n_lines; i++)
		s->lines[i] = (struct cart_line){ .sku = "a", .qty = 1000, .amount = 1000 };
	s->receipt = (struct cart){ .at_s = 1000, .lines = s->lines, .n_lines = n_lines };
	s->out.lines = s->priced;
	s->out.discounts = s->discounts;
	s->out.max_discounts = MAX_DISCOUNTS;
}

static struct rule_def tenth_off(const char *id)
{
	return (struct rule_def){ .id = id,
				  .kind = RULE_PROMOTION,
				  .type = RULE_PERCENTAGE,
				  .group = GROUP_STORE,
				  .value = PRICING_WHOLE / 10,
				  .ends_s = PRICING_ALWAYS };
}

/* Rules that ask for one to three random things, and times that overlap in every way. */
static void make_rules(uint64_t *prng, struct rule_def *defs, char ids[RULES][8])
{
	for (size_t i = 0; i < RULES; i++) {
		snprintf(ids[i], 8, "r%zu", i);
		defs[i] = tenth_off(ids[i]);
		defs[i].kind = draw_number(prng, 3) == 0 ? RULE_PRICE : RULE_PROMOTION;
		defs[i].value = 1 + (int64_t)draw_number(prng, 40) * 1000;
		defs[i].stacks = defs[i].kind == RULE_PROMOTION && draw_number(prng, 4) == 0;
		defs[i].starts_s = (int64_t)draw_number(prng, 2000);
		defs[i].ends_s = defs[i].starts_s + 1 + (int64_t)draw_number(prng, 1000);
		for (uint64_t k = draw_number(prng, 4); k > 0; k--) {
			uint64_t first = draw_number(prng, 8);

			defs[i].names[draw_number(prng, N_NAMES)] =
				(struct rule_list){ words + first,
						    1 + draw_number(prng, 8 - first) };
		}
	}
}

static void the_index_changes_no_price(void **state)
{
	static struct rule_def defs[RULES];
	static struct price_note notes[RULES];
	static struct sale s, again;
	char ids[RULES][8];
	uint64_t prng = 1;
	size_t n_applied = 0;

	(void)state;
	for (int book = 0; book < 20; book++) {
		struct rule_book *b;

		make_rules(&prng, defs, ids);
		b = build(defs, RULES);
		for (int i = 0; i < 50; i++) {
			start(&s, 8);
			s.receipt.at_s = (int64_t)draw_number(&prng, 3000);
			s.receipt.store = words[draw_number(&prng, 8)];
			s.receipt.region = words[draw_number(&prng, 8)];
			s.receipt.tier = words[draw_number(&prng, 8)];
			s.receipt.account_type = words[draw_number(&prng, 8)];
			s.receipt.tenders = words + draw_number(&prng, 8);
			s.receipt.n_tenders = 1;
			for (size_t k = 0; k < 8; k++) {
				s.lines[k].sku = words[draw_number(&prng, 8)];
				s.lines[k].category = words[draw_number(&prng, 8)];
			}
			again = s;
			again.receipt.lines = again.lines;
			again.out.lines = again.priced;
			again.out.discounts = again.discounts;
			again.out.notes = notes;
			assert_int_equal(rule_book_price(b, &s.receipt, &s.out), 0);
			assert_int_equal(rule_book_price(b, &again.receipt, &again.out), 0);
			assert_int_equal(s.out.payable, again.out.payable);
			assert_int_equal(s.out.n_discounts, again.out.n_discounts);
			assert_memory_equal(s.discounts, again.discounts, sizeof(s.discounts));
			n_applied += s.out.n_discounts > 0;
		}
		free(b);
	}
	assert_true(n_applied > 500);
}

static void what_is_out_of_bounds_is_refused(void **state)
{
	struct rule_def def = tenth_off("r");
	struct rule_book *b = build(&def, 1);
	static struct sale s;

	(void)state;
#define REFUSED(change)                                                                \
	do {                                                                           \
		start(&s, 2);                                                          \
		change;                                                                \
		assert_int_equal(rule_book_price(b, &s.receipt, &s.out), ERR_INVALID); \
	} while (0)
	REFUSED(s.receipt.n_lines = 0);
	REFUSED(s.receipt.n_lines = PRICING_MAX_LINES + 1);
	REFUSED(s.receipt.at_s = -1);
	REFUSED(s.receipt.n_coupons = PRICING_MAX_COUPONS + 1);
	REFUSED(s.receipt.n_tenders = PRICING_MAX_TENDERS + 1);
	REFUSED(s.receipt.use_points = -1);
	REFUSED(s.lines[1].qty = 0);
	REFUSED(s.lines[1].amount = -1);
	REFUSED(s.lines[1].min_price = -1);
	REFUSED(s.lines[0].amount = PRICING_AMOUNT_MAX);
	start(&s, 2);
	s.out.max_discounts = 1;
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), ERR_FULL);
	s.out.max_discounts = 2;
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), 0);
	assert_int_equal(s.out.payable, 1800);
	assert_int_equal(s.out.version, 7);
	free(b);
}

static void the_largest_receipt_does_not_overflow(void **state)
{
	struct rule_def defs[] = { tenth_off("r"),
				   { .id = "p",
				     .kind = RULE_RATE,
				     .num = PRICING_FACTOR_MAX,
				     .den = 1,
				     .ends_s = PRICING_ALWAYS } };
	struct rule_book *b = build(defs, 2);
	static struct sale s;

	(void)state;
	start(&s, 1);
	s.lines[0].amount = PRICING_AMOUNT_MAX;
	s.lines[0].qty = PRICING_QTY_MAX;
	s.lines[0].min_price = PRICING_AMOUNT_MAX;
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), ERR_OVERFLOW); /* 10^21 points */
	free(b);
	defs[1].num = 1;
	b = build(defs, 2);
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), 0);
	assert_int_equal(s.out.payable, PRICING_AMOUNT_MAX); /* the lowest price is far above it */
	s.lines[0].min_price = 0;
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), 0);
	assert_int_equal(s.out.payable, PRICING_AMOUNT_MAX / 10 * 9);
	assert_int_equal(s.out.points_earned, s.out.payable);
	free(b);
}

static void hq_bears_its_part(void **state)
{
	struct rule_def def = tenth_off("r");
	static struct sale s;
	struct rule_book *b;

	(void)state;
	def.hq_percent = 33;
	b = build(&def, 1);
	start(&s, 1);
	assert_int_equal(rule_book_price(b, &s.receipt, &s.out), 0);
	assert_int_equal(s.discounts[0].amount, 100);
	assert_int_equal(s.discounts[0].hq_percent, 33);
	assert_string_equal(rule_book_id(b, s.discounts[0].rule), "r");
	free(b);
}

static void a_sum_is_spread_whole_and_within_its_limits(void **state)
{
	uint64_t prng = 2;

	(void)state;
	for (int i = 0; i < 5000; i++) {
		int64_t weights[12], limits[12], parts[12], room = 0, sum = 0, given = 0;
		size_t n = 1 + draw_number(&prng, 12);
		uint64_t size = i % 2 == 0 ? 50 : (uint64_t)PRICING_AMOUNT_MAX / 12;

		for (size_t k = 0; k < n; k++) {
			weights[k] = (int64_t)draw_number(&prng, size);
			limits[k] = (int64_t)draw_number(&prng, (uint64_t)weights[k] + 1);
			room += limits[k];
		}
		sum = (int64_t)draw_number(&prng, (uint64_t)room + 1);
		share_spread(sum, weights, limits, n, parts);
		for (size_t k = 0; k < n; k++) {
			assert_in_range(parts[k], 0, limits[k]);
			given += parts[k];
		}
		assert_int_equal(given, sum);
	}
}

static void an_amount_and_pieces_together_bring_back_all(void **state)
{
	struct sold_line lines[] = {
		{ .qty = 3000, .net = 1000, .points = 10, .rate_num = 1, .rate_den = 100 },
		{ .qty = 1000, .net = 500, .rate_num = 1, .rate_den = 100 }
	};
	int64_t amount, points, kept;

	(void)state;
	assert_int_equal(pricing_return_pieces(&lines[0], 1000, &amount, &points), 0);
	assert_int_equal(amount, 333);
	assert_int_equal(points, 3);
	assert_int_equal(pricing_return_amount(lines, 2, 600), 0); /* of 667 and 500 */
	assert_int_equal(lines[0].back, 333 + 343);
	assert_int_equal(lines[1].back, 257);
	assert_int_equal(pricing_points_kept(lines, 2, &kept), 0);
	assert_int_equal(kept, 5);
	assert_int_equal(pricing_return_pieces(&lines[0], 2000, &amount, &points), 0);
	assert_int_equal(amount, 324); /* not 667: no line brings back more than it cost */
	assert_int_equal(points, 7);
	assert_int_equal(pricing_return_pieces(&lines[0], 1, &amount, &points), ERR_INVALID);
	assert_int_equal(pricing_return_amount(lines, 2, 244), ERR_INVALID);
	assert_int_equal(pricing_return_amount(lines, 2, 243), 0);
	assert_int_equal(pricing_points_kept(lines, 2, &kept), 0);
	assert_int_equal(kept, 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_index_changes_no_price),
		cmocka_unit_test(what_is_out_of_bounds_is_refused),
		cmocka_unit_test(the_largest_receipt_does_not_overflow),
		cmocka_unit_test(hq_bears_its_part),
		cmocka_unit_test(a_sum_is_spread_whole_and_within_its_limits),
		cmocka_unit_test(an_amount_and_pieces_together_bring_back_all),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
