/* Tests worker.h on a real loop. No test waits: a run with a delay of 0 begins in the loop's next
 * turn, and for a long delay the test reads the time that remains. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <stdlib.h>

#include "common/io/worker.h"

#define HOUR_S 3600.
#define DAY_S 86400.

struct fixture {
	struct worker_group group;
	struct worker worker;
	int n_runs;
};

static void run(void *ctx)
{
	((struct fixture *)ctx)->n_runs++;
}

static void run_and_finish(void *ctx)
{
	struct fixture *f = ctx;

	f->n_runs++;
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
}

static int setup(void **state)
{
	struct fixture *f = calloc(1, sizeof(*f));

	f->group = (struct worker_group){ .loop = ev_loop_new(0), .ctx = f };
	f->worker.run = run;
	*state = f;
	return 0;
}

static int teardown(void **state)
{
	struct fixture *f = *state;

	ev_loop_destroy(f->group.loop);
	free(f);
	return 0;
}

static void wake(struct fixture *f, double delay_s)
{
	worker_wake(&f->worker, &f->group, delay_s);
}

/* Run the timers that are due, and return the number of runs so far. libev runs a timer only when
 * its clock is past the timer's time, so the clock must move first. */
static int turn(struct fixture *f)
{
	while (ev_is_active(&f->worker.timer) &&
	       ev_timer_remaining(f->group.loop, &f->worker.timer) == 0.)
		ev_now_update(f->group.loop);
	ev_run(f->group.loop, EVRUN_NOWAIT);
	return f->n_runs;
}

static void assert_scheduled_in(struct fixture *f, double delay_s)
{
	double left_s = ev_timer_remaining(f->group.loop, &f->worker.timer);

	assert_true(ev_is_active(&f->worker.timer));
	assert_true(left_s > delay_s - 600 && left_s < delay_s + 1);
}

static void assert_idle(struct fixture *f)
{
	assert_false(worker_is_running(&f->worker));
	assert_false(ev_is_active(&f->worker.timer));
}

static void wake_ups_share_one_run_that_begins_from_the_loop(void **state)
{
	struct fixture *f = *state;

	wake(f, 0.);
	wake(f, 0.);
	assert_int_equal(f->n_runs, 0);
	assert_int_equal(turn(f), 1);
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
	assert_idle(f);
}

static void wake_up_during_a_run_gives_a_run_after_it(void **state)
{
	struct fixture *f = *state;

	wake(f, 0.);
	assert_int_equal(turn(f), 1);
	wake(f, 0.);
	assert_int_equal(turn(f), 1); /* WK1 */
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
	assert_int_equal(turn(f), 2); /* WK2 */
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
	assert_idle(f);
}

static void run_may_end_before_it_returns(void **state)
{
	struct fixture *f = *state;

	f->worker.run = run_and_finish;
	wake(f, 0.);
	assert_int_equal(turn(f), 1);
	assert_idle(f);
}

static void shortest_delay_applies_after_a_run(void **state)
{
	struct fixture *f = *state;

	worker_run_now(&f->worker, &f->group);
	wake(f, HOUR_S);
	wake(f, 2 * HOUR_S);
	worker_done(&f->worker, DAY_S);
	assert_scheduled_in(f, HOUR_S);

	worker_run_now(&f->worker, &f->group);
	wake(f, DAY_S);
	worker_done(&f->worker, HOUR_S);
	assert_scheduled_in(f, HOUR_S);
}

static void wake_up_during_a_failed_run_does_not_shorten_the_retry(void **state)
{
	struct fixture *f = *state;

	worker_run_now(&f->worker, &f->group);
	wake(f, 0.);
	worker_fail(&f->worker, HOUR_S);
	assert_int_equal(turn(f), 1);
	assert_scheduled_in(f, HOUR_S); /* WK3 */
}

static void failed_run_is_retried_without_a_wake_up(void **state)
{
	struct fixture *f = *state;

	worker_run_now(&f->worker, &f->group);
	worker_fail(&f->worker, 0.);
	assert_int_equal(turn(f), 2);
}

static void earlier_time_applies_by_default(void **state)
{
	struct fixture *f = *state;

	wake(f, DAY_S);
	wake(f, HOUR_S);
	assert_scheduled_in(f, HOUR_S);
	wake(f, DAY_S);
	assert_scheduled_in(f, HOUR_S);
}

static void old_time_keeps_the_retry(void **state)
{
	struct fixture *f = *state;

	f->worker.rescheduling = WORKER_OLD_TIME;
	worker_run_now(&f->worker, &f->group);
	worker_fail(&f->worker, HOUR_S);
	wake(f, 0.);
	assert_int_equal(turn(f), 1);
	assert_scheduled_in(f, HOUR_S);
}

static void new_time_may_postpone_the_run(void **state)
{
	struct fixture *f = *state;

	f->worker.rescheduling = WORKER_NEW_TIME;
	wake(f, 0.);
	wake(f, HOUR_S);
	assert_int_equal(turn(f), 0);
	assert_scheduled_in(f, HOUR_S);
}

static void run_now_replaces_the_scheduled_run(void **state)
{
	struct fixture *f = *state;

	wake(f, 0.);
	worker_run_now(&f->worker, &f->group);
	assert_int_equal(f->n_runs, 1);
	assert_int_equal(turn(f), 1);
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
	assert_idle(f);
}

static void run_now_during_a_run_is_a_wake_up(void **state)
{
	struct fixture *f = *state;

	worker_run_now(&f->worker, &f->group);
	worker_run_now(&f->worker, &f->group);
	assert_int_equal(f->n_runs, 1);
	worker_done(&f->worker, DAY_S);
	assert_int_equal(turn(f), 2);
}

static void taken_wake_up_gives_no_further_run(void **state)
{
	struct fixture *f = *state;

	worker_run_now(&f->worker, &f->group);
	assert_false(worker_take_wake(&f->worker));
	wake(f, 0.);
	assert_true(worker_take_wake(&f->worker));
	assert_false(worker_take_wake(&f->worker));
	worker_done(&f->worker, WORKER_UNTIL_WOKEN);
	assert_idle(f);
}

static void no_scheduled_run_begins_after_the_stop(void **state)
{
	struct fixture *f = *state;

	wake(f, 0.);
	worker_group_stop(&f->group);
	assert_int_equal(turn(f), 0); /* WK4 */
	wake(f, 0.);
	assert_int_equal(turn(f), 0);
	assert_idle(f);
}

static void run_now_works_after_the_stop_but_is_not_retried(void **state)
{
	struct fixture *f = *state;

	worker_group_stop(&f->group);
	worker_run_now(&f->worker, &f->group);
	worker_fail(&f->worker, 0.);
	assert_int_equal(turn(f), 1);
	assert_idle(f);
}

static void worker_may_opt_to_run_while_stopping(void **state)
{
	struct fixture *f = *state;

	f->worker.runs_while_stopping = true;
	worker_group_stop(&f->group);
	wake(f, 0.);
	assert_int_equal(turn(f), 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(wake_ups_share_one_run_that_begins_from_the_loop,
						setup, teardown),
		cmocka_unit_test_setup_teardown(wake_up_during_a_run_gives_a_run_after_it, setup,
						teardown),
		cmocka_unit_test_setup_teardown(run_may_end_before_it_returns, setup, teardown),
		cmocka_unit_test_setup_teardown(shortest_delay_applies_after_a_run, setup,
						teardown),
		cmocka_unit_test_setup_teardown(
			wake_up_during_a_failed_run_does_not_shorten_the_retry, setup, teardown),
		cmocka_unit_test_setup_teardown(failed_run_is_retried_without_a_wake_up, setup,
						teardown),
		cmocka_unit_test_setup_teardown(earlier_time_applies_by_default, setup, teardown),
		cmocka_unit_test_setup_teardown(old_time_keeps_the_retry, setup, teardown),
		cmocka_unit_test_setup_teardown(new_time_may_postpone_the_run, setup, teardown),
		cmocka_unit_test_setup_teardown(run_now_replaces_the_scheduled_run, setup,
						teardown),
		cmocka_unit_test_setup_teardown(run_now_during_a_run_is_a_wake_up, setup, teardown),
		cmocka_unit_test_setup_teardown(taken_wake_up_gives_no_further_run, setup,
						teardown),
		cmocka_unit_test_setup_teardown(no_scheduled_run_begins_after_the_stop, setup,
						teardown),
		cmocka_unit_test_setup_teardown(run_now_works_after_the_stop_but_is_not_retried,
						setup, teardown),
		cmocka_unit_test_setup_teardown(worker_may_opt_to_run_while_stopping, setup,
						teardown),
	};

	return cmocka_run_group_tests_name("worker", tests, NULL, NULL);
}
