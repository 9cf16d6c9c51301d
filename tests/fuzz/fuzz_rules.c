/* Target: a rule set as users write it, in JSON. A set that compiles must be valid for a store,
 * must be the same when it is written out and compiled again, and must never give a negative bonus
 * or points. The text is also read as a whole rule file, by which a receipt must add up. */
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/till/rules.h"
#include "common/io/rules/rule_findings.h"
#include "tests/fuzz/fuzz.h"

#define ARENA_BYTES (4u << 20)

static uint8_t memory[ARENA_BYTES];

/* Pack the set without its source text. The bytes are in the arena. */
static uint8_t *pack(Trib__V1__RuleSet *r, struct arena *a, size_t *ret_len)
{
	uint8_t *bytes;

	r->has_source = 0;
	*ret_len = trib__v1__rule_set__get_packed_size(r);
	bytes = arena_alloc(a, *ret_len);
	assert(bytes != NULL);
	trib__v1__rule_set__pack(r, bytes);
	return bytes;
}

/* Check that a store accepts the set. */
static void check_binary(const uint8_t *bytes, size_t len)
{
	Trib__V1__RuleSet *r = trib__v1__rule_set__unpack(NULL, len, bytes);
	const char *why = NULL;

	assert(r != NULL && rules_validate(r, &why) == 0);
	trib__v1__rule_set__free_unpacked(r, NULL);
}

static void check_json(const Trib__V1__RuleSet *r, const uint8_t *bytes, size_t len,
		       struct arena *a)
{
	char err[RULES_ERROR_BYTES];
	json_t *json = rules_to_json(r);
	Trib__V1__RuleSet *again;
	uint8_t *again_bytes;
	size_t again_len;

	assert(json != NULL);
	if (rules_from_json(json, r->version, r->effective_ms, a, &again, err) < 0)
		fuzz_fail("a rule set is refused when written out");
	json_decref(json);
	again_bytes = pack(again, a, &again_len);
	assert(len == again_len && memcmp(bytes, again_bytes, len) == 0);
}

/* Who pays more never gets less: at each step a ladder gives at least what that step says. */
static void check_bonuses(const Trib__V1__RuleSet *r)
{
	struct points_rate rate = rules_points(r);
	int64_t points, bonus;

	assert(rate.den > 0 && rate.num >= 0);
	if (points_earned(&rate, AMOUNT_MAX, &points) == 0)
		assert(points >= 0);
	for (size_t i = 0; i < r->n_top_ups; i++) {
		const Trib__V1__TopUpRule *t = r->top_ups[i];

		for (size_t k = 0; k < t->n_steps; k++) {
			if (ladder_give(t, t->steps[k]->paid, &bonus, &points) == 0)
				assert(bonus >= t->steps[k]->bonus &&
				       points >= t->steps[k]->points);
		}
		if (ladder_give(t, AMOUNT_MAX, &bonus, &points) == 0)
			assert(bonus >= 0 && points >= 0);
	}
	assert(rules_account_type(r, "") != NULL);
}

/* Every price list has these two articles. */
static char *read_list(void *data, const char *name, size_t *ret_len, char *err)
{
	char *text = strdup("sku,price\na,900\nb,0\n");

	(void)data;
	(void)name;
	(void)err;
	assert(text != NULL);
	*ret_len = strlen(text);
	return text;
}

static void ignore_finding(void *data, const struct rule_finding *finding)
{
	(void)data;
	assert(finding->position[0] != '\0' && finding->text[0] != '\0');
}

/* Price a receipt with and without a look at every rule. The engine asserts that it adds up. */
static void check_prices(const struct rule_file *file)
{
	static const char *const coupons[] = { "a", "b" };
	const struct cart_line lines[] = { { "a", "c", 3000, 3001, 0, false },
					   { "b", "d", 1000, 500, 400, true },
					   { "c", NULL, 250, 77, 0, false } };
	const struct cart r = { .at_s = 1797000000,
				.lines = lines,
				.n_lines = 3,
				.tier = "a",
				.coupons = coupons,
				.n_coupons = 2,
				.manual_off = 101,
				.rounding = 7,
				.use_points = 333 };
	struct rule_book *book = rule_file_book(file, 1);
	struct price_note *notes = calloc(file->n_defs + file->set->n_top_ups + 1, sizeof(*notes));
	size_t n = 3 * (file->n_defs + 3);
	struct price_discount *discounts = calloc(n, sizeof(*discounts));
	struct priced_line priced[3];
	struct priced out = { .lines = priced, .discounts = discounts, .max_discounts = n };
	int64_t payable;
	int result;

	assert(book != NULL && notes != NULL && discounts != NULL);
	result = rule_book_price(book, &r, &out);
	assert(result == 0 || result == ERR_OVERFLOW);
	payable = out.payable;
	out.notes = notes;
	assert(rule_book_price(book, &r, &out) == result);
	assert(result != 0 || (out.payable == payable && payable >= 0 && payable <= 3578));
	free(discounts);
	free(notes);
	free(book);
}

static void check_file(const char *text, size_t len)
{
	char err[RULES_ERROR_BYTES] = "";
	struct rule_file *file;

	if (rule_file_read(text, len, read_list, NULL, &file, err) < 0) {
		assert(err[0] != '\0');
		return;
	}
	assert(rule_findings(file, PRICING_WHOLE / 2, ignore_finding, NULL) == 0);
	check_prices(file);
	rule_file_destroy(file);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	char err[RULES_ERROR_BYTES] = "";
	Trib__V1__RuleSet *r;
	struct arena a;
	uint8_t *bytes;
	size_t len;

	check_file((const char *)data, size);
	arena_init(&a, memory, sizeof(memory));
	if (rules_from_text((const char *)data, size, 7, 1, &a, &r, err) < 0) {
		assert(err[0] != '\0' && memchr(err, '\0', sizeof(err)) != NULL);
		return 0;
	}
	bytes = pack(r, &a, &len);
	check_binary(bytes, len);
	check_json(r, bytes, len, &a);
	check_bonuses(r);
	return 0;
}
