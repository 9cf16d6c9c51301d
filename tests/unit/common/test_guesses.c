/* Tests how guessing a password is slowed down. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "common/core/guesses.h"

static void a_day_has_room_for_32_guesses(void **state)
{
	static struct guesses g;
	int n = 0;

	(void)state;
	for (int64_t now_ms = 0; now_ms < GUESSES_KEPT_MS; now_ms += 20000)
		n += guesses_try(&g, 7, true, now_ms) == 0;
	assert_int_equal(n, 32);
}

static void only_the_right_password_ends_the_count(void **state)
{
	static struct guesses g;

	(void)state;
	for (int i = 0; i < GUESSES_FREE; i++)
		assert_int_equal(guesses_try(&g, 7, true, 1), 0);
	for (uint64_t pair = 8; pair < 9 + GUESSES_MAX; pair++)
		assert_int_equal(guesses_try(&g, pair, false, 2), 0);
	guesses_forget(&g, 8);
	assert_int_equal(guesses_try(&g, 7, true, 2), GUESSES_FIRST_WAIT_MS - 1);
	guesses_forget(&g, 7);
	assert_int_equal(guesses_try(&g, 7, true, 2), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_day_has_room_for_32_guesses),
		cmocka_unit_test(only_the_right_password_ends_the_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
