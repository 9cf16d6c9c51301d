/* Tests wants.h: stores that misbehave, and reads and grants that fail. */
#include "tests/unit/hq/wants_fixture.h"

static void a_number_that_comes_again_is_served_once(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 1000);
	ask(d, value(1, 7, 100));
	read_it(d);
	ask(d, value(1, 7, 100));
	assert_int_equal(only(d, WANTS_DO_ALARM)->alarm, WANTS_ALARM_REPLAYED);
	assert_int_equal(d->fx.list[0].stream, 1);
	ask(d, value(1, 7, 100));
	assert_int_equal(d->fx.n, 0); /* one alarm only */
	assert_int_equal(wants_n(d->t), 1);
	ask(d, value(2, 7, 100)); /* stores may use the same numbers */
	assert_int_equal(wants_n(d->t), 2);
}

static void serve(struct wants_fixture *d, uint64_t id)
{
	ask(d, value(1, id, 100));
	read_it(d);
	store_it(d, only(d, WANTS_DO_GRANT)->want, 1);
}

static void a_number_that_comes_again_after_many_others_is_not_served(void **state)
{
	const uint64_t runs[] = { UINT64_C(1) << 40, UINT64_MAX - 50, UINT64_C(1) << 63 };
	struct wants_fixture *d = *state;

	fill_pool(d, 1000);
	for (size_t i = 0; i < 3; i++) {
		for (uint64_t n = 0; n < 100; n++)
			serve(d, runs[i] + n);
	}
	for (size_t i = 0; i < 3; i++) {
		wants_forgive(d->t, 1);
		ask(d, value(1, runs[i], 100));
		assert_int_equal(only(d, WANTS_DO_ALARM)->alarm, WANTS_ALARM_REPLAYED);
	}
	assert_int_equal(wants_n(d->t), 0);
}

static void a_number_that_others_overtook_is_served(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 1000);
	serve(d, 8);
	serve(d, 10);
	serve(d, 7);
	serve(d, 9);
	ask(d, value(1, 8, 100));
	assert_int_equal(only(d, WANTS_DO_ALARM)->alarm, WANTS_ALARM_REPLAYED);
}

static void a_flood_is_bounded_and_reported_once(void **state)
{
	struct wants_fixture *d = *state;

	for (uint64_t i = 1; i <= WANTS_MAX_OF_STORE; i++)
		ask(d, value(1, i, 100));
	ask(d, value(1, WANTS_MAX_OF_STORE + 1, 100));
	assert_int_equal(d->fx.n, 2);
	assert_int_equal(d->fx.list[0].kind, WANTS_DO_ALARM);
	assert_int_equal(d->fx.list[0].alarm, WANTS_ALARM_FLOOD);
	assert_int_equal(d->fx.list[1].verdict, WANTS_BUSY);
	assert_int_equal(d->fx.list[1].asked->id, WANTS_MAX_OF_STORE + 1);
	ask(d, value(1, WANTS_MAX_OF_STORE + 2, 100));
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_BUSY);
	assert_int_equal(wants_n(d->t), WANTS_MAX_OF_STORE);
	ask(d, value(2, 1, 100)); /* other stores are served */
	assert_int_equal(wants_n(d->t), WANTS_MAX_OF_STORE + 1);
}

static void many_busy_stores_leave_slots_for_the_others(void **state)
{
	const uint32_t busy = WANTS_MAX / WANTS_MAX_OF_STORE;
	struct wants_fixture *d = *state;

	for (uint32_t store = 1; store <= busy; store++)
		for (uint64_t i = 1; i <= WANTS_MAX_OF_STORE; i++)
			ask(d, value(store, i, 100));
	assert_true(wants_n(d->t) < WANTS_MAX);
	ask(d, value(busy + 1, 1, 100));
	for (size_t i = 0; i < d->fx.n; i++)
		assert_int_not_equal(d->fx.list[i].kind, WANTS_DO_VERDICT);
}

static void a_store_that_takes_nothing_in_is_granted_no_more(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.n_uncovered = WANTS_MAX_UNCOVERED;
	ask(d, a);
	assert_int_equal(d->fx.n, 2);
	assert_int_equal(d->fx.list[0].alarm, WANTS_ALARM_NOT_TAKEN);
	assert_int_equal(d->fx.list[1].verdict, WANTS_BUSY);
}

/* Ask for value that only store 3 holds. Returns how many recalls were made: 1 or 0. */
static size_t try_recall(struct wants_fixture *d, uint64_t id)
{
	size_t n = 0;

	ask(d, value(1, id, 1000));
	read_it(d);
	for (size_t i = 0; i < d->fx.n; i++)
		n += d->fx.list[i].kind == WANTS_DO_RECALL;
	return n;
}

static void a_store_that_ignores_recalls_is_reported_and_left_alone(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	assert_int_equal(try_recall(d, 7), 1);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(try_recall(d, 8), 1);
	wait_for_it(d);
	read_it(d);
	d->now_ms += WANTS_PATIENCE_MS;
	assert_int_equal(try_recall(d, 9), 0); /* W5 */
	assert_int_equal(d->fx.list[0].kind, WANTS_DO_ALARM);
	assert_int_equal(d->fx.list[0].alarm, WANTS_ALARM_IGNORED);
	assert_int_equal(d->fx.list[0].stream, 3);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(try_recall(d, 10), 0);
	assert_int_equal(d->fx.n, 0); /* one alarm only */
	wait_for_it(d);
	read_it(d);
	wants_forgive(d->t, 3);
	assert_int_equal(try_recall(d, 11), 1);
}

static void a_read_that_fails_is_tried_again_until_the_till_is_gone(void **state)
{
	struct wants_fixture *d = *state;

	ask(d, value(1, 7, 100));
	while (only(d, d->fx.list[0].kind)->kind == WANTS_DO_READ) {
		step(d, (struct wants_event){ .kind = WANTS_FAILED, .want = d->fx.list[0].want });
		if (d->fx.n == 0)
			wait_for_it(d);
	}
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_BUSY);
	assert_true(d->now_ms > 5000 + TTL_MS);
	assert_int_equal(wants_n(d->t), 0);
}

static void a_grant_that_fails_is_judged_anew(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 100);
	ask(d, value(1, 7, 100));
	read_it(d);
	step(d,
	     (struct wants_event){ .kind = WANTS_FAILED, .want = only(d, WANTS_DO_GRANT)->want });
	assert_int_equal(d->fx.n, 0);
	fill_pool(d, 60); /* another want took the rest */
	wait_for_it(d);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	fill_pool(d, 100);
	book_it(d);
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void a_grant_that_fails_again_and_again_holds_up_nobody(void **state)
{
	struct wants_event failed = { .kind = WANTS_FAILED };
	struct wants_fixture *d = *state;

	fill_pool(d, 200);
	ask(d, value(1, 7, 100));
	read_it(d);
	failed.want = only(d, WANTS_DO_GRANT)->want;
	ask(d, value(2, 7, 100));
	step(d, failed);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_GRANT)->stream, 2);
	store_it(d, d->fx.list[0].want, 1);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_GRANT)->stream, 1); /* it is tried again */
}

static void answers_that_nobody_reported_are_looked_for(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	only(d, WANTS_DO_RECALL);
	wants_look_again(d->t);
	fill_pool(d, 1000);
	wait_for_it(d);
	assert_int_equal(d->now_ms, 5000); /* at once */
	read_it(d);
	store_it(d, only(d, WANTS_DO_GRANT)->want, 1);
}

int main(void)
{
#define TEST(name) \
	cmocka_unit_test_setup_teardown(name, wants_fixture_set_up, wants_fixture_tear_down)
	const struct CMUnitTest tests[] = {
		TEST(a_number_that_comes_again_is_served_once),
		TEST(a_number_that_comes_again_after_many_others_is_not_served),
		TEST(a_number_that_others_overtook_is_served),
		TEST(a_flood_is_bounded_and_reported_once),
		TEST(many_busy_stores_leave_slots_for_the_others),
		TEST(a_store_that_takes_nothing_in_is_granted_no_more),
		TEST(a_store_that_ignores_recalls_is_reported_and_left_alone),
		TEST(a_read_that_fails_is_tried_again_until_the_till_is_gone),
		TEST(a_grant_that_fails_is_judged_anew),
		TEST(a_grant_that_fails_again_and_again_holds_up_nobody),
		TEST(answers_that_nobody_reported_are_looked_for),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
