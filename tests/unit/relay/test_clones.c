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

static void a_box_that_answers_the_challenge_keeps_the_link(void **state)
{
	struct run shop = start((struct run){ 0 }, 1), copy = start(shop, 2);
	struct twins t = { .known = shop };

	(void)state;
	assert_int_equal(twins_judge(&t, &copy, true, 1), TWINS_CHALLENGE);
	assert_true(twins_claim(&t, &shop)); /* its disk is full, so it draws none */
	assert_int_equal(twins_judge(&t, &copy, true, 1 + TWINS_PATIENCE_MS), TWINS_CHALLENGE);
	run_draw(&shop, 3);
	assert_true(twins_claim(&t, &shop));
	assert_int_equal(twins_judge(&t, &copy, false, 99999), TWINS_OLD);
	assert_int_equal(twins_judge(&t, &shop, true, 99999), TWINS_TAKE);
}

static void a_box_whose_power_was_cut_gets_its_link_back(void **state)
{
	struct run before = start((struct run){ 0 }, 1), after = start(before, 2);
	struct twins t = { .known = before };

	(void)state;
	assert_int_equal(twins_judge(&t, &after, true, 1), TWINS_CHALLENGE);
	assert_int_equal(twins_judge(&t, &after, true, TWINS_PATIENCE_MS), TWINS_CHALLENGE);
	assert_int_equal(twins_judge(&t, &after, true, 1 + TWINS_PATIENCE_MS), TWINS_TAKE);
}

static void headquarters_tells_only_what_is_newer_or_was_first(void **state)
{
	struct run first = start((struct run){ 0 }, 1);
	struct run shop = start(first, 2), copy = start(first, 3), again = start(copy, 4);
	struct twins t = { .known = copy };

	(void)state;
	assert_false(twins_learn(&t, &first));
	assert_true(twins_learn(&t, &shop));
	assert_false(twins_claim(&t, &copy));
	assert_false(twins_claim(&t, &again));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(no_earlier_run_of_a_journal_makes_it_old),
		cmocka_unit_test(a_box_that_answers_the_challenge_keeps_the_link),
		cmocka_unit_test(a_box_whose_power_was_cut_gets_its_link_back),
		cmocka_unit_test(headquarters_tells_only_what_is_newer_or_was_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
