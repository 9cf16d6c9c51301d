/* Tests who gets a campaign's reward, and how long it lasts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <cmocka.h>

#include "common/core/ledger/account.h"
#include "hq/core/reward.h"

#define MARCH_10_2027 20887

static enum reward_outcome after(int32_t repeat_days, int32_t days, int64_t n_given)
{
	return reward_judge(&(struct reward_terms){ .repeat_days = repeat_days, .limit = 10 },
			    &(struct reward_case){ .is_known = true,
						   .has_had = true,
						   .had_on = MARCH_10_2027,
						   .today = MARCH_10_2027 + days,
						   .n_given = n_given });
}

static void a_member_gets_one_reward_in_repeat_days(void **state)
{
	(void)state;

	assert_int_equal(after(180, 179, 1), REWARD_REPLAYED);
	assert_int_equal(after(180, 180, 1), REWARD_GIVEN);
	assert_int_equal(after(180, -365, 1), REWARD_REPLAYED);
	assert_int_equal(after(0, 36500, 1), REWARD_REPLAYED);
}

static void the_limit_refuses_new_rewards_but_repeats_old_ones(void **state)
{
	(void)state;

	assert_int_equal(after(1, 1, 9), REWARD_GIVEN);
	assert_int_equal(after(1, 1, 10), REWARD_LIMIT_REACHED);
	assert_int_equal(after(1, 0, 10), REWARD_REPLAYED);
}

static void assert_points(int32_t days, int64_t lot, int32_t last_day)
{
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct reward_entry parts;

	assert_int_equal(reward_issue(&(struct reward_terms){ .points = 5, .days = days },
				      MARCH_10_2027, &parts, &e),
			 last_day);
	assert_int_equal(e.effects[0]->lot, lot);
}

static void points_last_until_the_end_of_their_last_month(void **state)
{
	(void)state;

	assert_points(21, -202703, MARCH_10_2027 + 21);
	assert_points(22, -202704, MARCH_10_2027 + 51);
	assert_points(297, -202801, MARCH_10_2027 + 327);
	assert_points(0, POINTS_LOT_NEVER, LOT_NEVER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_member_gets_one_reward_in_repeat_days),
		cmocka_unit_test(the_limit_refuses_new_rewards_but_repeats_old_ones),
		cmocka_unit_test(points_last_until_the_end_of_their_last_month),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
