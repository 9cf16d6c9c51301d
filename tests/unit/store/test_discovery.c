/* Tests when a store asks where its relay is. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <cmocka.h>

#include "store-agent/core/discovery.h"

/* How often a store with a backlog asks in so many seconds, if `pace` entries are booked in
 * each. */
static unsigned questions(unsigned seconds, bool is_linked, uint64_t pace)
{
	struct discovery_look l = { .is_linked = is_linked, .stored_seq = 1000000 };
	unsigned n = 0;
	struct discovery k;

	discovery_init(&k, 0);
	for (unsigned i = 0; i < seconds; i++) {
		l.now_ms += 1000;
		l.booked_seq += pace;
		n += discovery_is_due(&k, &l);
	}
	return n;
}

static void a_store_that_is_served_asks_once_an_hour(void **state)
{
	(void)state;
	assert_int_equal(questions(3599, true, 1), 0);
	assert_int_equal(questions(7200, true, 1), 2);
	assert_int_equal(questions(7200, true, 1000000), 2);
}

static void a_store_that_is_not_served_asks_soon_and_then_twice_a_minute(void **state)
{
	(void)state;
	assert_int_equal(questions(2, false, 0), 1);
	assert_int_equal(questions(9, true, 0), 0);
	assert_int_equal(questions(10, true, 0), 1);
	assert_int_equal(questions(7200, false, 0) - questions(3600, false, 0), 120);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_store_that_is_served_asks_once_an_hour),
		cmocka_unit_test(a_store_that_is_not_served_asks_soon_and_then_twice_a_minute),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
