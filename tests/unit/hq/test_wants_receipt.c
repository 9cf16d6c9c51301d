/* Tests wants.h: stores that ask HQ for receipts. Each receipt has one holder at a time. */
#include "tests/unit/hq/wants_fixture.h"

static void ask_receipt(struct wants_fixture *d, uint32_t stream, uint64_t id)
{
	struct wants_asked a = { .stream = stream,
				 .id = id,
				 .ttl_ms = TTL_MS,
				 .is_receipt = true,
				 .receipt = { .store = "0101", .order_no = "S-1" } };

	ask(d, a);
}

static void locate_it(struct wants_fixture *d, struct wants_located at)
{
	uint32_t want = only(d, WANTS_DO_LOCATE)->want;

	step(d, (struct wants_event){ .kind = WANTS_LOCATED, .want = want, .located = at });
}

static void a_receipt_is_recalled_and_granted(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	ask_receipt(d, 1, 7);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
	e = only(d, WANTS_DO_RECALL_RECEIPT);
	assert_int_equal(e->stream, 3);
	store_it(d, e->want, 12);
	answer(d, 3, 11, WANTS_RECALL_GIVEN, 99); /* of another recall */
	assert_int_equal(d->fx.n, 0);
	answer(d, 3, 12, WANTS_RECALL_GIVEN, 40);
	e = only(d, WANTS_DO_GRANT_RECEIPT);
	assert_int_equal(e->stream, 1);
	assert_int_equal(e->asked->receipt.seq, 40);
	store_it(d, e->want, 5);
	assert_int_equal(wants_n(d->t), 0);
}

static void a_receipt_that_has_moved_on_is_followed(void **state)
{
	struct wants_fixture *d = *state;

	ask_receipt(d, 1, 7);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
	store_it(d, only(d, WANTS_DO_RECALL_RECEIPT)->want, 12);
	answer(d, 3, 12, WANTS_RECALL_MOVED, 40);
	assert_int_equal(only(d, WANTS_DO_LOCATE)->asked->receipt.seq, 40);
	locate_it(d, (struct wants_located){ WANTS_AT_HQ, 0, false, 1, 40 });
	only(d, WANTS_DO_GRANT_RECEIPT);
}

static void a_holder_that_always_names_another_holder_is_left_alone(void **state)
{
	struct wants_fixture *d = *state;
	size_t n = 0;

	ask_receipt(d, 1, 7);
	for (; d->fx.list[0].kind == WANTS_DO_LOCATE; n++) {
		locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 1, 40 });
		store_it(d, only(d, WANTS_DO_RECALL_RECEIPT)->want, 12 + n);
		answer(d, 3, 12 + n, WANTS_RECALL_MOVED, 40);
	}
	assert_int_equal(n, 8);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_HELD);
}

static void a_recall_that_was_not_written_is_held_against_nobody(void **state)
{
	struct wants_event failed = { .kind = WANTS_FAILED }, tick = { .kind = WANTS_TICK };
	struct wants_fixture *d = *state;

	for (uint64_t id = 7; id < 9; id++) {
		ask_receipt(d, 1, id);
		locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
		failed.want = only(d, WANTS_DO_RECALL_RECEIPT)->want;
		d->now_ms += TTL_MS + 1;
		step(d, tick);
		assert_int_equal(d->fx.n, 0); /* the recall is still being written */
		step(d, failed);
		assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_BUSY);
	}
	d->now_ms += WANTS_PATIENCE_MS + 1;
	ask_receipt(d, 1, 9);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
	only(d, WANTS_DO_RECALL_RECEIPT);
}

static void a_receipt_that_is_held_is_reported_with_its_holder(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	ask_receipt(d, 1, 7);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, false, 0, 0 });
	e = only(d, WANTS_DO_VERDICT); /* W3: at once */
	assert_int_equal(e->verdict, WANTS_HELD);
	assert_int_equal(e->holder, 3);
	ask_receipt(d, 1, 8);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
	store_it(d, only(d, WANTS_DO_RECALL_RECEIPT)->want, 12);
	wait_for_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_HELD);
	answer(d, 3, 12, WANTS_RECALL_GIVEN, 40); /* too late for this want */
	assert_int_equal(d->fx.n, 0);
	ask_receipt(d, 1, 9);
	locate_it(d, (struct wants_located){ .location = WANTS_NOWHERE });
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_UNKNOWN);
}

static void an_answer_that_nobody_reported_is_looked_for(void **state)
{
	struct wants_fixture *d = *state;

	ask_receipt(d, 1, 8);
	locate_it(d, (struct wants_located){ WANTS_AT_STORE, 3, true, 0, 0 });
	store_it(d, only(d, WANTS_DO_RECALL_RECEIPT)->want, 12);
	wants_look_again(d->t);
	wait_for_it(d);
	locate_it(d, (struct wants_located){ WANTS_AT_HQ, 0, false, 1, 40 });
	only(d, WANTS_DO_GRANT_RECEIPT);
}

int main(void)
{
#define TEST(name) \
	cmocka_unit_test_setup_teardown(name, wants_fixture_set_up, wants_fixture_tear_down)
	const struct CMUnitTest tests[] = {
		TEST(a_receipt_is_recalled_and_granted),
		TEST(a_receipt_that_has_moved_on_is_followed),
		TEST(a_holder_that_always_names_another_holder_is_left_alone),
		TEST(a_recall_that_was_not_written_is_held_against_nobody),
		TEST(a_receipt_that_is_held_is_reported_with_its_holder),
		TEST(an_answer_that_nobody_reported_is_looked_for),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
