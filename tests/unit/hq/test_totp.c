/* Tests one-time passwords against RFC 6238, and which of them are accepted. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "hq/io/users/totp.h"

#define SECRET ((const uint8_t *)"12345678901234567890")
#define TIME_MS INT64_C(1111111109000)
#define STEP (TIME_MS / TOTP_STEP_MS)
#define CODE "081804" /* of that time */

/* Appendix B, for SHA-1. Its codes have eight digits. */
static void the_test_vectors_of_rfc_6238_pass(void **state)
{
	static const struct {
		int64_t time_s;
		uint32_t code;
	} vectors[] = { { 59, 94287082 },         { 1111111109, 7081804 },
			{ 1111111111, 14050471 }, { 1234567890, 89005924 },
			{ 2000000000, 69279037 }, { 20000000000, 65353130 } };

	(void)state;
	for (size_t i = 0; i < sizeof(vectors) / sizeof(vectors[0]); i++)
		assert_int_equal(totp_value(SECRET, vectors[i].time_s * 1000 / TOTP_STEP_MS) %
					 100000000,
				 vectors[i].code);
}

static void a_code_counts_in_its_step_and_in_those_beside_it(void **state)
{
	(void)state;
	for (int64_t late = -2; late <= 2; late++)
		assert_int_equal(totp_find_step(SECRET, CODE, TIME_MS + late * TOTP_STEP_MS, 0),
				 late == -2 || late == 2 ? 0 : STEP);
}

static void a_used_code_and_older_ones_are_refused(void **state)
{
	(void)state;
	assert_int_equal(totp_find_step(SECRET, CODE, TIME_MS, STEP - 1), STEP);
	assert_int_equal(totp_find_step(SECRET, CODE, TIME_MS, STEP), 0);
	assert_int_equal(totp_find_step(SECRET, CODE, TIME_MS, STEP + 1), 0);
}

static void only_the_whole_code_counts(void **state)
{
	static const char *const wrong[] = { "", "81804", "08180", "0818040", "081805" };

	(void)state;
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_int_equal(totp_find_step(SECRET, wrong[i], TIME_MS, 0), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_test_vectors_of_rfc_6238_pass),
		cmocka_unit_test(a_code_counts_in_its_step_and_in_those_beside_it),
		cmocka_unit_test(a_used_code_and_older_ones_are_refused),
		cmocka_unit_test(only_the_whole_code_counts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
