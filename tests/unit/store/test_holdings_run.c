/* Tests the daily scan of a store's accounts, on the fixture's clocks. */
#include "store-agent/io/turn/holdings_run.h"

#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "tests/unit/store/store_fixture.h"

#define IDLE_MS (INT64_C(190) * 24 * 3600 * 1000) /* more than the default `idle_days` */

static const struct store_fixture *fixture;

/* With these two functions, the linker leaves out the agent's clock.c. */
int64_t clock_wall_ms(void)
{
	return fixture->wall_ms;
}

uint64_t clock_monotonic_ms(void)
{
	return fixture->now_ms;
}

static void an_idle_account_is_noted_only_when_the_clock_is_confirmed(void **state)
{
	static const uint8_t first[ACCOUNT_ID_BYTES];
	struct store_fixture *f = *state;
	struct store s = { .journal = f->journal, .agent = f->agent };
	struct journal_surplus x;

	fixture = f;
	holdings_run_init(&s.holdings);
	fixture_fill(f, "4001", 5000);
	f->wall_ms += IDLE_MS;
	f->now_ms += IDLE_MS;

	assert_false(holdings_run_look(&s));
	assert_false(holdings_run_look(&s));
	assert_false(journal_next_surplus(f->journal, first, &x));

	fixture_go_online(f);
	assert_false(holdings_run_look(&s)); /* on the same day */
	assert_true(journal_next_surplus(f->journal, first, &x));
	assert_true(x.is_idle);
	journal_rollback(f->journal);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(an_idle_account_is_noted_only_when_the_clock_is_confirmed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
