/* Tests the text, the tags and the seal of member codes. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include <sodium.h>
#include <string.h>

#include "common/io/formats/cell.h"
#include "common/io/member/code_tag.h"
#include "common/io/pin_seal.h"

#define LAST_ACCOUNT "340282366920938463463374607431768211455"
#define REST "00001230000004599999999"
#define CODE "99" LAST_ACCOUNT REST
#define NOW_S INT64_C(1800000123)

static struct member_code sample(void)
{
	struct member_code code;

	assert_int_equal(member_code_parse(CODE, &code), 0);
	return code;
}

static void a_code_has_prefix_account_time_and_tags(void **state)
{
	const uint8_t account[ACCOUNT_ID_BYTES] = { [14] = 1, [15] = 2 };
	struct member_code code = member_code_of(MEMBER_CODE_NEW_PIN, account, NOW_S), read;
	char text[MEMBER_CODE_DIGITS + 1];

	(void)state;
	code.hq_tag = 45;
	code.store_tag = 99999999;
	member_code_format(&code, text);
	assert_string_equal(text, "98000000000000000000000000000000000000258" REST);
	assert_int_equal(member_code_parse(text, &read), 0);
	assert_memory_equal(&read, &code, sizeof(code));
}

static void other_texts_are_no_codes(void **state)
{
	const char *const texts[] = {
		"",
		("99" LAST_ACCOUNT "0000123000000459999999"),
		("99" LAST_ACCOUNT "0000123000000459999999x"),
		(CODE "0"),
		("97" LAST_ACCOUNT REST),
		("99340282366920938463463374607431768211456" REST),
	};
	struct member_code code;

	(void)state;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		assert_int_equal(member_code_parse(texts[i], &code), ERR_INVALID);
}

static void a_code_is_found_within_a_text(void **state)
{
	(void)state;
	assert_true(member_code_is_within("table 12" CODE "3"));
	assert_false(member_code_is_within("99" LAST_ACCOUNT " " REST));
}

static void a_card_number_has_at_most_40_digits(void **state)
{
	(void)state;
	assert_false(card_no_has_too_many_digits("VIP-9" LAST_ACCOUNT));
	assert_true(card_no_has_too_many_digits("9-9" LAST_ACCOUNT));
}

static void a_cell_of_41_digits_is_no_card_number(void **state)
{
	(void)state;
	assert_null(cell_card(&(struct cell){ .text = "9" LAST_ACCOUNT }));
	assert_non_null(cell_card(&(struct cell){ .text = "99" LAST_ACCOUNT }));
}

/* The seven digits wrap around within this span. */
static void case_05_a_code_is_fresh_for_300_seconds_but_not_301(void **state)
{
	const struct member_code code = sample();

	(void)state;
	for (int64_t age_s = -400; age_s <= 400; age_s++) {
		bool is_fresh = age_s >= -300 && age_s <= 300;
		int64_t time_s = 0;

		assert_int_equal(member_code_is_fresh(&code, NOW_S + age_s, &time_s), is_fresh);
		assert_int_equal(time_s, is_fresh ? NOW_S : 0);
	}
}

static void a_tag_depends_on_key_prefix_account_and_full_time(void **state)
{
	const uint8_t key[CODE_TAG_KEY_BYTES] = { 1 }, other_key[CODE_TAG_KEY_BYTES] = { 2 };
	struct member_code code = sample(), for_pin = code, of_other = code;
	uint32_t tag = code_tag(key, &code, NOW_S);

	(void)state;
	for_pin.prefix = MEMBER_CODE_NEW_PIN;
	of_other.account[ACCOUNT_ID_BYTES - 1]--;
	assert_int_not_equal(code_tag(other_key, &code, NOW_S), tag);
	assert_int_not_equal(code_tag(key, &for_pin, NOW_S), tag);
	assert_int_not_equal(code_tag(key, &of_other, NOW_S), tag);
	assert_int_not_equal(code_tag(key, &code, NOW_S + MEMBER_CODE_TIME_MODULUS), tag);
}

static void only_hq_and_the_host_have_a_store_s_key(void **state)
{
	uint8_t at_hq[CODE_TAG_KEY_BYTES], at_host[CODE_TAG_KEY_BYTES];
	const uint8_t unsound[SIGN_KEY_BYTES] = { 1 };
	struct node_keys hq, a, b;

	(void)state;
	node_keys_generate(&hq);
	node_keys_generate(&a);
	node_keys_generate(&b);
	assert_int_equal(code_tag_store_key(&hq, a.sign_pub, at_hq), 0);
	assert_int_equal(code_tag_store_key(&a, hq.sign_pub, at_host), 0);
	assert_memory_equal(at_hq, at_host, sizeof(at_hq));
	assert_int_equal(code_tag_store_key(&b, hq.sign_pub, at_host), 0);
	assert_memory_not_equal(at_hq, at_host, sizeof(at_hq));
	assert_int_equal(code_tag_store_key(&hq, unsound, at_hq), ERR_INVALID);
}

static void a_sealed_code_opens_only_for_its_want_and_account(void **state)
{
	struct member_code code = sample(), other = code, opened;
	const struct pin_try of = { .account = code.account, .holder = 101, .want = 7 };
	const struct pin_try next = { .account = code.account, .holder = 101, .want = 8 };
	uint8_t sealed[PIN_CODE_BYTES];
	struct node_keys hq;

	(void)state;
	node_keys_generate(&hq);
	pin_seal_code(hq.sign_pub, &of, &code, sealed);
	assert_int_equal(pin_unseal_code(&hq, &of, sealed, &opened), 0);
	assert_int_equal(opened.hq_tag, 45);
	assert_int_equal(opened.store_tag, 0);
	assert_int_equal(pin_unseal_code(&hq, &next, sealed, &opened), ERR_INVALID);
	other.account[0]--;
	pin_seal_code(hq.sign_pub, &of, &other, sealed);
	assert_int_equal(pin_unseal_code(&hq, &of, sealed, &opened), ERR_INVALID);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_code_has_prefix_account_time_and_tags),
		cmocka_unit_test(other_texts_are_no_codes),
		cmocka_unit_test(a_code_is_found_within_a_text),
		cmocka_unit_test(a_card_number_has_at_most_40_digits),
		cmocka_unit_test(a_cell_of_41_digits_is_no_card_number),
		cmocka_unit_test(case_05_a_code_is_fresh_for_300_seconds_but_not_301),
		cmocka_unit_test(a_tag_depends_on_key_prefix_account_and_full_time),
		cmocka_unit_test(only_hq_and_the_host_have_a_store_s_key),
		cmocka_unit_test(a_sealed_code_opens_only_for_its_want_and_account),
	};

	return sodium_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
