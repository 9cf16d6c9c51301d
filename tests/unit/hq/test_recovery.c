/* Tests recovery.h against a peer that lies. The simulator has the honest ones. */
#include "hq/core/recovery.h"
#include "tests/unit/hq/ingest_fixture.h"

#define HOUR_MS 3600000u

static struct recovery recovery;
static uint64_t now_ms;

/* For so long, store 101 claims more entries and messages each second, and sends none. */
static enum recovery_state after_lies(uint64_t ms)
{
	for (uint64_t end = now_ms + ms; now_ms < end; now_ms += 1000) {
		const struct recovery_report lie = { .is_home = true,
						     .down_seq = now_ms,
						     .spooled_seq = now_ms,
						     .host_seq = now_ms };

		recovery.incarnations[0].is_lacking = true;
		recovery_on_report(&recovery, 0, &lie, now_ms);
		(void)recovery_next(&recovery, 0, now_ms);
	}
	return recovery.state;
}

static void a_liar_cannot_outlast_an_override(void **state)
{
	const struct fixture *f = *state;

	recovery.ingest = f->g;
	recovery_unverify(&recovery, RECOVERY_RECOVERING, now_ms);
	assert_int_equal(after_lies(HOUR_MS), RECOVERY_RECOVERING);

	recovery.override = RECOVERY_OVERRIDE_GO_ON;
	assert_int_equal(after_lies(RECOVERY_PATIENCE_MS), RECOVERY_RECOVERING);
	assert_int_equal(after_lies(1000), RECOVERY_GOING_ON);
	assert_int_equal(after_lies(HOUR_MS), RECOVERY_GOING_ON);

	recovery.override = RECOVERY_OVERRIDE_GIVE_UP;
	assert_int_equal(after_lies(RECOVERY_PATIENCE_MS), RECOVERY_GOING_ON);
	assert_int_equal(after_lies(RECOVERY_GRACE_MS), RECOVERY_VERIFIED);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_liar_cannot_outlast_an_override, ingest_setup,
						ingest_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
