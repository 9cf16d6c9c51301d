/* Tests what the relays' clocks together say of HQ's. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "hq/core/clock_vote.h"

#define HOUR INT64_C(3600000)
#define YEAR (365 * 24 * HOUR)
#define RELAYS(...) (int64_t[]){ __VA_ARGS__ }, sizeof((int64_t[]){ __VA_ARGS__ }) / sizeof(int64_t)

static void one_slow_relay_does_not_set_the_day_of_the_others(void **state)
{
	(void)state;

	assert_int_equal(clock_vote_behind_ms(NULL, 0), 0);
	assert_int_equal(clock_vote_behind_ms(RELAYS(-50 * YEAR, 0)), 0);
	assert_int_equal(clock_vote_behind_ms(RELAYS(-YEAR, -50 * YEAR, -YEAR)), YEAR);
	assert_int_equal(clock_vote_behind_ms(RELAYS(-YEAR, 0, -YEAR)), YEAR);
	assert_int_equal(clock_vote_behind_ms(RELAYS(-YEAR)), YEAR);
	assert_int_equal(clock_vote_behind_ms(RELAYS(YEAR, YEAR)), 0);
}

static void most_relays_must_agree(void **state)
{
	(void)state;

	assert_false(clock_vote_agrees(NULL, 0, 1, HOUR));
	assert_true(clock_vote_agrees(RELAYS(1000), 1, 0));
	assert_false(clock_vote_agrees(RELAYS(0, -YEAR), 2, HOUR));
	assert_false(clock_vote_agrees(RELAYS(0, -YEAR, YEAR), 3, HOUR));
	assert_true(clock_vote_agrees(RELAYS(0, -YEAR, -1000), 3, HOUR));
}

static void relays_that_are_away_are_waited_for_but_not_for_ever(void **state)
{
	(void)state;

	assert_false(clock_vote_agrees(RELAYS(0), 3, 1000));
	assert_true(clock_vote_agrees(RELAYS(0, 0), 3, 1000));
	assert_true(clock_vote_agrees(RELAYS(0), 3, HOUR));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(one_slow_relay_does_not_set_the_day_of_the_others),
		cmocka_unit_test(most_relays_must_agree),
		cmocka_unit_test(relays_that_are_away_are_waited_for_but_not_for_ever),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
