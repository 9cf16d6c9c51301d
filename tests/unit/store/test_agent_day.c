/* Tests to which business day an entry belongs, also when the host's clock is wrong. */
#include "tests/unit/store/days.h"

static void a_day_begins_at_the_cutoff(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS, .settings = { .cutoff_min = 120 } };
	struct agent_command c;
	struct fixture_answer *a;

	assert_int_equal(fixture_step(s, &ev), 0);
	days_set_clock(s, TODAY, 119);
	c = fixture_close(s, TODAY);
	c.key = "k";
	a = fixture_do_close(s, &c);
	assert_int_equal(a->code, CODE_BAD_VALUE);
	assert_string_equal(a->param, "day");
	fixture_fill(s, "4001", 1000);
	assert_int_equal(s->entry_business_day, TODAY - 1);
	(void)days_close(s, TODAY - 1);
	assert_int_equal(s->entry_business_day, TODAY - 1);
	days_set_clock(s, TODAY, 120);
	c.wall_ms = s->wall_ms;
	assert_true(fixture_do_close(s, &c)->is_append); /* the key was not bound */
	days_assert_sealed(s, TODAY, 4, 3);
	c = fixture_close(s, TODAY + 1);
	assert_int_equal(fixture_do_close(s, &c)->code, CODE_BAD_VALUE);
	assert_int_equal(days_verify(s), 0);
}

static void a_day_stays_begun_where_the_clock_goes_back_a_little(void **state)
{
	struct store_fixture *s = *state;

	days_set_clock(s, TODAY, 3); /* after midnight */
	fixture_fill(s, "4001", 1000);
	days_set_clock(s, TODAY, -1); /* the clock goes back by 4 minutes */
	(void)days_sell(s, "o1", 1);
	assert_int_equal(s->entry_business_day, TODAY);
	(void)days_close(s, TODAY);
	days_assert_sealed(s, TODAY, 1, 3);
	(void)days_sell(s, "o2", 1);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	assert_int_equal(days_verify(s), 0);
}

static void closing_early_does_not_run_ahead_of_the_clock(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;

	days_set_clock(s, TODAY, 12 * 60);
	fixture_fill(s, "4001", 1000);
	(void)days_close(s, TODAY);
	(void)days_sell(s, "o1", 1);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	c = fixture_close(s, TODAY + 1); /* it has entries, but is still tomorrow */
	assert_int_equal(fixture_do_close(s, &c)->code, CODE_BAD_VALUE);
}

/* Let the host's clock show another time, though no time passes. */
static void jump_days(struct store_fixture *s, int days)
{
	s->wall_ms += days * INT64_C(86400000);
}

static void close_with(struct store_fixture *s, int32_t day, int64_t stored_value, int64_t count)
{
	struct agent_command c = fixture_close(s, day);
	Trib__V1__DaySealed *b;

	c.close.has_stored_value = c.close.has_count = true;
	c.close.stored_value = stored_value;
	c.close.count = count;
	assert_true(fixture_do_close(s, &c)->is_append);
	b = days_last_seal(s);
	assert_int_equal(b->day, day);
	assert_false(b->is_mismatch);
	trib__v1__day_sealed__free_unpacked(b, NULL);
}

static void after_a_clock_that_was_days_ahead_the_day_is_right_again(void **state)
{
	struct store_fixture *s = *state;

	fixture_fill(s, "4001", 1000); /* 1, 2 */
	jump_days(s, 5);
	(void)days_sell(s, "o1", 100); /* 3 */
	assert_int_equal(s->entry_business_day, TODAY + 5);
	jump_days(s, -5);
	fixture_go_online(s); /* the relay's clock confirms it */
	(void)days_sell(s, "o2", 20); /* 4 */
	assert_int_equal(s->entry_business_day, TODAY);
	fixture_restart(s);
	fixture_go_online(s);
	days_set_clock(s, TODAY + 1, 9 * 60);
	close_with(s, TODAY, 20, 2); /* 5 */
	days_assert_sealed(s, TODAY, 1, 4); /* without 3 */
	assert_int_equal(s->entry_business_day, TODAY + 1);
	days_set_clock(s, TODAY + 5, 9 * 60);
	(void)days_sell(s, "o3", 3); /* 6 */
	assert_int_equal(s->entry_business_day, TODAY + 5);
	days_set_clock(s, TODAY + 6, 9 * 60);
	close_with(s, TODAY + 5, 103, 2); /* 7 */
	days_assert_sealed(s, TODAY + 5, 3, 6);
	assert_int_equal(days_verify(s), 0);
}

static void a_day_that_only_the_wrong_clock_saw_is_closed_when_it_is_over(void **state)
{
	struct store_fixture *s = *state;

	fixture_fill(s, "4001", 1000);
	jump_days(s, 2);
	(void)days_sell(s, "o1", 100); /* 3 */
	jump_days(s, -2);
	fixture_go_online(s);
	(void)days_sell(s, "o2", 20);
	days_set_clock(s, TODAY + 3, 9 * 60);
	close_with(s, TODAY + 2, 100, 1);
	days_assert_sealed(s, TODAY + 2, 3, 3);
	close_with(s, TODAY + 1, 0,
		   0); /* nothing was sold: it lies before the next one's entries */
	days_assert_sealed(s, TODAY + 1, 3, 2);
	assert_int_equal(days_verify(s), 0);
}

static void days_sealed_under_a_wrong_clock_stay_sealed(void **state)
{
	struct store_fixture *s = *state;

	fixture_fill(s, "4001", 1000);
	jump_days(s, 2);
	(void)days_sell(s, "o1", 100);
	(void)days_close(s, TODAY + 1);
	(void)days_close(s, TODAY + 2);
	(void)days_sell(s, "o2", 20);
	assert_int_equal(s->entry_business_day, TODAY + 3);
	jump_days(s, -2);
	fixture_go_online(s);
	(void)days_sell(s, "o3", 3);
	assert_int_equal(s->entry_business_day, TODAY);
	days_set_clock(s, TODAY + 1, 9 * 60);
	(void)days_sell(s, "o4", 3);
	assert_int_equal(s->entry_business_day, TODAY + 3);
	fixture_restart(s);
	fixture_go_online(s);
	(void)days_sell(s, "o5", 3);
	assert_int_equal(s->entry_business_day, TODAY + 3);
	assert_int_equal(days_verify(s), 0);
}

static void meet_relay(struct store_fixture *s)
{
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };

	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_go_online(s);
}

/* A clock that is a year ahead for weeks has its days closed, each evening. */
static void after_weeks_of_days_closed_a_year_ahead_today_is_today_again(void **state)
{
	struct store_fixture *s = *state;
	char order[16];

	fixture_fill(s, "4001", 1000);
	(void)days_close(s, TODAY - 1);
	jump_days(s, 365);
	meet_relay(s); /* its clock is as far ahead */
	for (int32_t day = TODAY + 365; day < TODAY + 405; day++) {
		days_set_clock(s, day, 12 * 60);
		(void)days_close(s, day - 1);
	}
	days_set_clock(s, TODAY, 12 * 60);
	for (int i = 0; i < 2; i++) {
		meet_relay(s);
		snprintf(order, sizeof(order), "o%d", i);
		(void)days_sell(s, order, 1);
		assert_int_equal(s->entry_business_day, TODAY);
		fixture_restart(s);
	}
	assert_int_equal(days_verify(s), 0);
}

#define T(f) cmocka_unit_test_setup_teardown(f, days_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(a_day_begins_at_the_cutoff),
		T(a_day_stays_begun_where_the_clock_goes_back_a_little),
		T(closing_early_does_not_run_ahead_of_the_clock),
		T(after_a_clock_that_was_days_ahead_the_day_is_right_again),
		T(a_day_that_only_the_wrong_clock_saw_is_closed_when_it_is_over),
		T(days_sealed_under_a_wrong_clock_stay_sealed),
		T(after_weeks_of_days_closed_a_year_ahead_today_is_today_again),
	};

	return cmocka_run_group_tests_name("agent_day", tests, NULL, NULL);
}
