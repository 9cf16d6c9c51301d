/* Tests recovery.h against a peer that lies. The simulator has the honest ones. */
#include "hq/core/recovery.h"
#include "tests/unit/hq/ingest_fixture.h"

#define HOUR_MS 3600000u

static struct mend mend;
static uint64_t now_ms;

/* For so long, store 101 claims more entries and messages each second, and sends none. */
static enum mend_state after_lies(uint64_t ms)
{
	for (uint64_t end = now_ms + ms; now_ms < end; now_ms += 1000) {
		const struct mend_told lie = { .is_home = true,
					       .down_seq = now_ms,
					       .spooled_seq = now_ms,
					       .box_seq = now_ms };

		mend.lives[0].is_lacking = true;
		mend_tell(&mend, 0, &lie, now_ms);
		(void)mend_next(&mend, 0, now_ms);
	}
	return mend.state;
}

static void a_liar_cannot_outlast_a_persons_word(void **state)
{
	const struct fixture *f = *state;

	mend.ingest = f->g;
	mend_doubt(&mend, MEND_MENDING, now_ms);
	assert_int_equal(after_lies(HOUR_MS), MEND_MENDING);

	mend.leave = MEND_LEAVE_GO_ON;
	assert_int_equal(after_lies(MEND_PATIENCE_MS), MEND_MENDING);
	assert_int_equal(after_lies(1000), MEND_GOING_ON);
	assert_int_equal(after_lies(HOUR_MS), MEND_GOING_ON);

	mend.leave = MEND_LEAVE_GIVE_UP;
	assert_int_equal(after_lies(MEND_PATIENCE_MS), MEND_GOING_ON);
	assert_int_equal(after_lies(MEND_GRACE_MS), MEND_SURE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_setup_teardown(a_liar_cannot_outlast_a_persons_word, ingest_setup,
						ingest_teardown),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
