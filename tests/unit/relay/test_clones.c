/* Tests run numbers, and which of two hosts gets the link. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "relay/core/clones.h"

/* The run of a process that starts on r's journal. */
static struct run start(struct run r, uint64_t random)
{
	run_draw(&r, random);
	r.process = random;
	return r;
}

static void no_earlier_run_of_a_journal_makes_it_old(void **state)
{
	struct run runs[5] = { 0 };

	(void)state;
	for (size_t i = 1; i < 5; i++) {
		runs[i] = start(runs[i - 1], 100 + i);
		for (size_t k = 1; k <= i; k++) {
			assert_false(run_is_old(&runs[i], &runs[k]));
			assert_int_equal(run_is_old(&runs[k], &runs[i]), k < i);
		}
	}
}

static void a_host_that_answers_the_challenge_keeps_the_link(void **state)
{
	struct run store = start((struct run){ 0 }, 1), copy = start(store, 2);
	struct clones t = { .known = store };

	(void)state;
	assert_int_equal(clones_judge(&t, &copy, true, 1), CLONES_CHALLENGE);
	assert_true(clones_claim(&t, &store)); /* its disk is full, so it draws none */
	assert_int_equal(clones_judge(&t, &copy, true, 1 + CLONES_PATIENCE_MS), CLONES_CHALLENGE);
	run_draw(&store, 3);
	assert_true(clones_claim(&t, &store));
	assert_int_equal(clones_judge(&t, &copy, false, 99999), CLONES_OLD);
	assert_int_equal(clones_judge(&t, &store, true, 99999), CLONES_TAKE);
}

static void a_host_whose_power_was_cut_gets_its_link_back(void **state)
{
	struct run before = start((struct run){ 0 }, 1), after = start(before, 2);
	struct clones t = { .known = before };

	(void)state;
	assert_int_equal(clones_judge(&t, &after, true, 1), CLONES_CHALLENGE);
	assert_int_equal(clones_judge(&t, &after, true, CLONES_PATIENCE_MS), CLONES_CHALLENGE);
	assert_int_equal(clones_judge(&t, &after, true, 1 + CLONES_PATIENCE_MS), CLONES_TAKE);
}

static void hq_reports_only_what_is_newer_or_was_first(void **state)
{
	struct run first = start((struct run){ 0 }, 1);
	struct run store = start(first, 2), copy = start(first, 3), again = start(copy, 4);
	struct clones t = { .known = copy };

	(void)state;
	assert_false(clones_learn(&t, &first));
	assert_true(clones_learn(&t, &store));
	assert_false(clones_claim(&t, &copy));
	assert_false(clones_claim(&t, &again));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_earlier_run_of_a_journal_makes_it_old),
		cmocka_unit_test(a_host_that_answers_the_challenge_keeps_the_link),
		cmocka_unit_test(a_host_whose_power_was_cut_gets_its_link_back),
		cmocka_unit_test(hq_reports_only_what_is_newer_or_was_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
