/* Tests wants.h: stores that ask HQ for value. */
#include "tests/unit/hq/wants_fixture.h"

static void a_want_that_overtakes_its_top_up_waits_for_it(void **state)
{
	static const uint8_t other[ACCOUNT_ID_BYTES] = { 2 };
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	d->account.is_known = false;
	ask(d, value(1, 7, 300));
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	assert_true(wants_is_waiting(d->t, member));
	assert_false(wants_is_waiting(d->t, other));
	d->account.is_known = true;
	fill_pool(d, 1000);
	book_it(d);
	read_it(d);
	e = only(d, WANTS_DO_GRANT);
	assert_int_equal(e->stream, 1);
	assert_int_equal(granted(e), 300);
	store_it(d, e->want, 1);
	assert_int_equal(d->fx.n, 0);
	assert_int_equal(wants_n(d->t), 0);
	assert_int_equal(wants_deadline_ms(d->t), UINT64_MAX);
}

static void something_booked_while_the_account_is_read_is_seen(void **state)
{
	struct wants_fixture *d = *state;
	uint32_t want;

	ask(d, value(1, 7, 300));
	want = only(d, WANTS_DO_READ)->want;
	book_it(d);
	assert_int_equal(d->fx.n, 0);
	step(d, (struct wants_event){ .kind = WANTS_READ, .want = want, .account = &d->account });
	fill_pool(d, 300);
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void wants_of_an_account_are_served_in_their_order(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;
	uint32_t first;

	fill_pool(d, 100);
	add_holder(d, 3, 220, true);
	ask(d, value(1, 7, 300));
	read_it(d);
	only(d, WANTS_DO_RECALL);
	ask(d, value(2, 7, 50)); /* it waits, though the pool has enough for it */
	assert_int_equal(d->fx.n, 0);
	fill_pool(d, 320);
	d->account.n_holders = 0;
	book_it(d);
	read_it(d);
	e = only(d, WANTS_DO_GRANT);
	assert_int_equal(e->stream, 1);
	first = e->want;
	book_it(d);
	assert_int_equal(d->fx.n, 0); /* W1 */
	fill_pool(d, 20);
	store_it(d, first, 1);
	assert_int_equal(only(d, WANTS_DO_READ)->stream, 2);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
}

static void a_want_that_cannot_be_met_holds_up_nobody(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 900000));
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	ask(d, value(1, 8, 800000));
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	ask(d, value(2, 7, 500));
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 500);
	ask(d, value(2, 8, 100)); /* it waits, since the one before can be met */
	assert_int_equal(d->fx.n, 0);

	fill_pool(d, 500);
	d->account.holders[0].amount = 500;
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	assert_int_equal(only(d, WANTS_DO_READ)->asked->id, 7); /* all are tried again */
	assert_int_equal(d->fx.list[0].stream, 1);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_READ)->asked->id, 8);
	assert_int_equal(d->fx.list[0].stream, 1);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_READ)->stream, 2);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 500);
}

static void bookings_without_end_starve_no_want(void **state)
{
	struct wants_event ev = { .kind = WANTS_READ };
	struct wants_fixture *d = *state;

	fill_pool(d, 500);
	ev.account = &d->account;
	ask(d, value(1, 7, 900000));
	ev.want = only(d, WANTS_DO_READ)->want;
	ask(d, value(2, 7, 500));
	book_it(d); /* while the first one is read */
	step(d, ev);
	assert_int_equal(only(d, WANTS_DO_READ)->stream, 2);
	ev.want = d->fx.list[0].want;
	book_it(d);
	step(d, ev);
	only(d, WANTS_DO_GRANT);
}

static void the_rest_is_recalled_from_holders_in_reach(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 100);
	add_holder(d, 3, 600, true);
	add_holder(d, 4, 500, false);
	add_holder(d, 1, 450, true); /* the store that asks */
	add_holder(d, 5, 400, true);
	add_holder(d, 6, 300, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	assert_int_equal(d->fx.n, 2);
	assert_int_equal(d->fx.list[0].kind, WANTS_DO_RECALL);
	assert_int_equal(d->fx.list[0].stream, 3);
	assert_int_equal(d->fx.list[0].amount, 600);
	assert_int_equal(d->fx.list[0].ttl_ms, TTL_MS);
	assert_int_equal(d->fx.list[1].stream, 5);
	assert_int_equal(d->fx.list[1].amount, 300);

	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0); /* then others are asked for its part */
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->stream, 6);
	assert_int_equal(d->fx.list[0].amount, 300);
	fill_pool(d, 1000);
	answer(d, 5, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 1000);
}

static void a_store_whose_answer_has_not_helped_is_asked_for_all(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 16));
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 16);

	d->account.holders[0].amount = 984; /* but the pool has nothing that fits store 1 */
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 984);
}

static void a_store_whose_answer_has_helped_in_part_is_asked_for_all(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 16));
	read_it(d);

	d->account.holders[0].amount = 984;
	fill_pool(d, 2); /* only the bonus fits store 1 */
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 984);
}

static void limit(struct wants_fixture *d, enum wants_quota q, int64_t left)
{
	d->account.away.is_limited[q] = true;
	d->account.away.left[q] = left;
}

static void assert_refused_by(struct wants_fixture *d, enum wants_quota q)
{
	assert_int_equal(d->fx.n, 2);
	assert_int_equal(d->fx.list[0].alarm, WANTS_ALARM_LIMIT);
	assert_int_equal(d->fx.list[0].quota, q);
	assert_int_equal(d->fx.list[1].verdict, WANTS_LIMIT);
}

static void nothing_is_recalled_that_a_quota_would_refuse(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	d->account.holders[0].own = 600;
	limit(d, WANTS_FETCHED, 100);
	limit(d, WANTS_FETCHED_OWN, 1000);
	ask(d, value(1, 7, 701));
	read_it(d);
	assert_refused_by(d, WANTS_FETCHED);
	ask(d, value(1, 8, 700));
	read_it(d);
	only(d, WANTS_DO_RECALL);
}

/* The books do not count the first grant yet. Each want is for another account. */
static void concurrent_wants_share_what_is_left_of_a_quota(void **state)
{
	static const int64_t amounts[] = { 60, 41, 40 };
	struct wants_fixture *d = *state;

	fill_pool(d, 1000);
	limit(d, WANTS_FETCHED, 100);
	for (uint8_t i = 0; i < 3; i++) {
		struct wants_asked a = value(1, 7u + i, amounts[i]);

		a.account[0] = i;
		ask(d, a);
		read_it(d);
		if (amounts[i] == 41)
			assert_int_equal(d->fx.n, 0);
		else
			assert_int_equal(granted(only(d, WANTS_DO_GRANT)), amounts[i]);
	}
}

static void a_refusal_raises_an_alarm_again_after_a_minute(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 1000);
	limit(d, WANTS_FETCHED, 0);
	ask(d, value(1, 7, 100));
	read_it(d);
	assert_refused_by(d, WANTS_FETCHED);
	ask(d, value(1, 8, 100));
	read_it(d);
	only(d, WANTS_DO_VERDICT);
	d->now_ms += 60000;
	ask(d, value(1, 9, 100));
	read_it(d);
	assert_refused_by(d, WANTS_FETCHED);
}

static void fail_recall(struct wants_fixture *d, uint32_t stream)
{
	assert_int_equal(only(d, WANTS_DO_RECALL)->stream, stream);
	step(d, (struct wants_event){ .kind = WANTS_RECALL_FAILED,
				      .answer = { .stream = stream, .account = member } });
	assert_int_equal(d->fx.n, 0); /* not at once, or a lasting failure would keep HQ busy */
	wait_for_it(d);
	read_it(d);
}

static void a_recall_that_fails_is_retried_after_the_other_holders(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 2000, true);
	add_holder(d, 5, 1000, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	fail_recall(d, 3);
	fail_recall(d, 5);
	while (d->now_ms < 5000 + TTL_MS)
		fail_recall(d, 3);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_SHORT);
	assert_int_equal(d->fx.list[0].n_offline, 0);
}

static void a_store_that_had_nothing_for_a_waiting_want_is_asked_for_a_new_one(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0);
	read_it(d);
	ask(d, value(2, 8, 500));
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 500);
}

static void a_store_that_had_nothing_is_asked_again_after_a_top_up(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 1000, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	book_it(d);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 1000);
}

static void a_store_that_refused_is_asked_again_when_its_own_want_ends(void **state)
{
	struct wants_fixture *d = *state;

	add_holder(d, 3, 100, true);
	ask(d, value(3, 7, 400));
	read_it(d);
	d->now_ms += TTL_MS / 2;
	ask(d, value(1, 8, 50));
	read_it(d);
	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0);
	read_it(d);
	read_it(d);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(d->fx.list[0].verdict, WANTS_SHORT);
	assert_int_equal(d->fx.n, 2);
	d->fx.list[0] = d->fx.list[--d->fx.n];
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 50);
}

static void a_want_ends_as_short_when_its_time_is_over(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	fill_pool(d, 100);
	add_holder(d, 3, 900, true);
	ask(d, value(1, 7, 1000));
	read_it(d);
	only(d, WANTS_DO_RECALL);
	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0);
	read_it(d);
	assert_int_equal(d->fx.n, 0); /* W3 */
	wait_for_it(d);
	assert_int_equal(d->now_ms, 5000 + TTL_MS);
	read_it(d);
	e = only(d, WANTS_DO_VERDICT);
	assert_int_equal(e->verdict, WANTS_SHORT);
	assert_int_equal(e->waited_ms, TTL_MS);
	assert_int_equal(e->asked->id, 7);
	assert_int_equal(wants_n(d->t), 0);
}

static void nothing_is_recalled_for_a_want_that_cannot_be_met(void **state)
{
	struct wants_fixture *d = *state;

	fill_pool(d, 100);
	add_holder(d, 3, 899, true);
	add_holder(d, 4, 500, false);
	ask(d, value(1, 7, 1000));
	read_it(d);
	assert_int_equal(d->fx.n, 0); /* W6 */
	d->account.holders[0].amount = 900;
	book_it(d);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 900);
}

static void a_want_that_takes_less_gets_what_there_is_in_the_end(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 1000);

	a.takes_less = true;
	fill_pool(d, 100);
	ask(d, a);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 100);
}

static void a_later_want_whose_time_ends_is_judged_first(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(2, 7, 1000);

	ask(d, value(1, 7, 1000));
	read_it(d);
	a.ttl_ms = 100;
	ask(d, a);
	read_it(d);
	wait_for_it(d);
	assert_int_equal(d->now_ms, 5100);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->stream, 2);
	book_it(d);
	assert_int_equal(only(d, WANTS_DO_READ)->stream, 1);
}

static void one_lot_is_gathered_from_all_in_reach(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 1);

	a.lot = LOT;
	fill_pool(d, 100);
	add_holder(d, 3, 600, true);
	add_holder(d, 4, 500, false); /* out of reach: not waited for (W3) */
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 600);
	fill_pool(d, 700);
	d->account.n_holders = 0;
	add_holder(d, 4, 500, false);
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 700);
}

static void a_lot_is_short_only_if_no_other_store_holds_some(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.lot = LOT;
	add_holder(d, 1, 600, true);
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_SHORT);
	add_holder(d, 4, 500, false);
	a.id++;
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_HELD);
}

static void a_lot_is_not_granted_in_part_at_the_deadline(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.lot = LOT;
	a.ttl_ms = 0;
	fill_pool(d, 40);
	d->account.is_sweep_awaited = true;
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_HELD);
}

static void a_lot_that_a_lost_grant_may_have_is_not_granted_for_a_refund(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.lot = LOT;
	fill_pool(d, 100);
	a.doubt_until_ms = d->account.pool->slices[0].issued_ms + 1;
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_HELD);
	a.id++;
	a.doubt_until_ms--;
	ask(d, a);
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void a_want_of_a_lot_waits_for_the_return_that_it_has_overtaken(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.lot = LOT;
	a.after_seq = 9;
	d->account.booked_seq = 8;
	ask(d, a);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	fill_pool(d, 100);
	d->account.booked_seq = 9;
	wait_for_it(d);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 100);
}

static void a_want_of_a_lot_waits_for_what_a_merged_account_has_of_it(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.lot = LOT;
	d->account.is_sweep_awaited = true;
	ask(d, a);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	fill_pool(d, 100);
	d->account.is_sweep_awaited = false;
	wait_for_it(d);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 100);
}

static void a_pin_that_the_store_does_not_know_of_is_reported_first(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.is_pin_open = true;
	d->account.has_pin = true;
	fill_pool(d, 100);
	ask(d, a);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_ANSWERED);
	ask(d, value(1, 8, 100)); /* that the store says it has checked the PIN is not enough */
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->verdict, WANTS_ANSWERED);
	a.id = 9;
	a.has_pin = true;
	ask(d, a);
	read_it(d);
	step(d, (struct wants_event){ .kind = WANTS_PIN_CHECKED,
				      .want = only(d, WANTS_DO_CHECK_PIN)->want,
				      .pin.found = PIN_RIGHT });
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void a_code_is_checked_even_if_the_account_has_no_pin(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked a = value(1, 7, 100);

	a.has_pin = a.is_code = true;
	fill_pool(d, 100);
	ask(d, a);
	read_it(d);
	step(d, (struct wants_event){ .kind = WANTS_PIN_CHECKED,
				      .want = only(d, WANTS_DO_CHECK_PIN)->want,
				      .pin.found = PIN_WRONG });
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_VERDICT)->pin.found, PIN_WRONG);
}

int main(void)
{
#define TEST(name) \
	cmocka_unit_test_setup_teardown(name, wants_fixture_set_up, wants_fixture_tear_down)
	const struct CMUnitTest tests[] = {
		TEST(a_want_that_overtakes_its_top_up_waits_for_it),
		TEST(something_booked_while_the_account_is_read_is_seen),
		TEST(wants_of_an_account_are_served_in_their_order),
		TEST(a_want_that_cannot_be_met_holds_up_nobody),
		TEST(a_store_whose_answer_has_not_helped_is_asked_for_all),
		TEST(a_store_whose_answer_has_helped_in_part_is_asked_for_all),
		TEST(a_code_is_checked_even_if_the_account_has_no_pin),
		TEST(bookings_without_end_starve_no_want),
		TEST(the_rest_is_recalled_from_holders_in_reach),
		TEST(nothing_is_recalled_that_a_quota_would_refuse),
		TEST(concurrent_wants_share_what_is_left_of_a_quota),
		TEST(a_refusal_raises_an_alarm_again_after_a_minute),
		TEST(a_recall_that_fails_is_retried_after_the_other_holders),
		TEST(a_store_that_had_nothing_for_a_waiting_want_is_asked_for_a_new_one),
		TEST(a_store_that_had_nothing_is_asked_again_after_a_top_up),
		TEST(a_store_that_refused_is_asked_again_when_its_own_want_ends),
		TEST(a_want_ends_as_short_when_its_time_is_over),
		TEST(nothing_is_recalled_for_a_want_that_cannot_be_met),
		TEST(a_want_that_takes_less_gets_what_there_is_in_the_end),
		TEST(a_later_want_whose_time_ends_is_judged_first),
		TEST(one_lot_is_gathered_from_all_in_reach),
		TEST(a_lot_is_not_granted_in_part_at_the_deadline),
		TEST(a_lot_that_a_lost_grant_may_have_is_not_granted_for_a_refund),
		TEST(a_lot_is_short_only_if_no_other_store_holds_some),
		TEST(a_want_of_a_lot_waits_for_the_return_that_it_has_overtaken),
		TEST(a_want_of_a_lot_waits_for_what_a_merged_account_has_of_it),
		TEST(a_pin_that_the_store_does_not_know_of_is_reported_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
