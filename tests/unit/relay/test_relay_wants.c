/* Tests what the relay does with a store's want: pass it on, answer it, or drop it. */
#include "tests/unit/relay/relay_fixture.h"

static int setup(void **state)
{
	struct fixture *f;

	fixture_setup(state);
	f = *state;
	step(f, (struct relay_event){ .kind = RELAY_HQ_GONE });
	for (int32_t node = 1; node <= 2; node++) {
		know(f, node);
		store_hello(f, node, 0);
	}
	tick(f, 20);
	return 0;
}

/* Send n wants at once. Returns how many of them were passed on. */
static size_t want(struct fixture *f, int32_t node, size_t n)
{
	size_t passed = 0;

	for (size_t i = 0; i < n; i++) {
		simple(f, RELAY_STORE_WANT, node, 0);
		passed += count(f, RELAY_DO_PASS_WANT, node);
	}
	return passed;
}

static void it_is_passed_on_while_hq_is_there(void **state)
{
	struct fixture *f = *state;

	hq_open(f, 1 << 20);
	assert_int_equal(want(f, 1, 1), 1);
	assert_null(find(f, RELAY_DO_ANSWER_WANT, 0));
}

static void it_is_answered_here_until_hq_has_welcomed_us(void **state)
{
	struct fixture *f = *state;

	assert_int_equal(want(f, 1, 1), 0);
	assert_int_equal(count(f, RELAY_DO_ANSWER_WANT, 1), 1);
	step(f, (struct relay_event){ .kind = RELAY_HQ_UP });
	assert_int_equal(want(f, 1, 1), 0);
	assert_int_equal(count(f, RELAY_DO_ANSWER_WANT, 1), 1);
}

static void it_is_refused_before_a_hello(void **state)
{
	struct fixture *f = *state;

	hq_open(f, 1 << 20);
	know(f, 3);
	assert_int_equal(want(f, 3, 1), 0);
	assert_string_equal(find(f, RELAY_DO_REFUSE, 3)->code, "hello_first");
}

static void a_flood_is_cut_to_the_burst_and_then_to_the_rate(void **state)
{
	struct fixture *f = *state;

	hq_open(f, 1 << 20);
	assert_int_equal(want(f, 1, 2 * RELAY_WANTS_BURST), RELAY_WANTS_BURST);
	f->now_ms += 100;
	assert_int_equal(want(f, 1, 2 * RELAY_WANTS_BURST), RELAY_WANTS_PER_S / 10);
	assert_int_equal(want(f, 2, 1), 1); /* another store is not affected */
	f->now_ms += 60000;
	assert_int_equal(want(f, 1, 2 * RELAY_WANTS_BURST), RELAY_WANTS_BURST);
}

static void a_flood_is_reported_once_and_a_new_one_again(void **state)
{
	struct fixture *f = *state;

	hq_open(f, 1 << 20);
	want(f, 1, RELAY_WANTS_BURST);
	assert_false(has_alarm(f, RELAY_ALARM_WANTS_FLOOD));
	want(f, 1, 1);
	assert_true(has_alarm(f, RELAY_ALARM_WANTS_FLOOD));
	f->now_ms += 10; /* the flood goes on */
	want(f, 1, 1);
	want(f, 1, 1);
	assert_false(has_alarm(f, RELAY_ALARM_WANTS_FLOOD));
	f->now_ms += 2 * RELAY_WANTS_BURST * 1000 / RELAY_WANTS_PER_S;
	want(f, 1, RELAY_WANTS_BURST + 1);
	assert_true(has_alarm(f, RELAY_ALARM_WANTS_FLOOD));
}

static void a_new_link_brings_no_new_burst(void **state)
{
	struct fixture *f = *state;

	hq_open(f, 1 << 20);
	want(f, 1, RELAY_WANTS_BURST);
	store_hello(f, 1, 0);
	assert_int_equal(want(f, 1, 10), 0);
}

int main(void)
{
#define T(name) cmocka_unit_test_setup_teardown(name, setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		T(it_is_passed_on_while_hq_is_there),
		T(it_is_answered_here_until_hq_has_welcomed_us),
		T(it_is_refused_before_a_hello),
		T(a_flood_is_cut_to_the_burst_and_then_to_the_rate),
		T(a_flood_is_reported_once_and_a_new_one_again),
		T(a_new_link_brings_no_new_burst),
	};

	return cmocka_run_group_tests_name("relay_wants", tests, NULL, NULL);
}
