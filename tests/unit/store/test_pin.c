/* Tests pin.h: how lanes share the thread that hashes PINs. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "common/io/pin.h"

static void on_done(void *ctx, const struct pin_result *result)
{
	(void)ctx;
	(void)result;
}

/* How many of n PINs the worker takes from this lane. Nothing is done before the loop runs. */
static int hash_from(struct pin_worker *w, uint32_t lane, int n)
{
	int taken = 0;

	while (taken < n && pin_hash(w, lane, "1234", on_done, NULL) == 0)
		taken++;
	return taken;
}

static void a_lane_that_opens_many_cards_leaves_slots(void **state)
{
	struct ev_loop *loop = ev_loop_new(EVFLAG_AUTO);
	struct pin_worker *w;

	(void)state;
	assert_int_equal(pin_worker_create(loop, &w), 0);
	assert_int_equal(hash_from(w, 1, PIN_MAX_HASHES), PIN_MAX_HASHES / 2);
	assert_int_equal(hash_from(w, 2, PIN_MAX_HASHES), PIN_MAX_HASHES / 4);
	assert_int_equal(hash_from(w, 3, 1), 1);
	pin_worker_destroy(w);
	ev_loop_destroy(loop);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_lane_that_opens_many_cards_leaves_slots),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
