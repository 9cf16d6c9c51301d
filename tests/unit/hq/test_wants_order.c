/* Tests W9 of wants.h: HQ recalls what a grant from the pool would skip. The store 1 asks, and the store 3 is the usual
 * one. */
#include "tests/unit/hq/wants_fixture.h"

#define SOON (TODAY + 30)
#define BONUS_FIRST TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST

static struct slice slice_of(uint64_t seq, int32_t expires, int64_t principal, int64_t bonus)
{
	return (struct slice){ .lot = lot_id(101, 1, seq),
			       .unit = TRIB__V1__UNIT__UNIT_VALUE,
			       .issuer = 101,
			       .expires = expires,
			       .principal_expires = LOT_NEVER,
			       .issued_ms = (int64_t)seq,
			       .issued_principal = 500,
			       .issued_bonus = 100,
			       .principal = principal,
			       .bonus = bonus };
}

static void put_in_pool(struct wants_fixture *d, struct slice s)
{
	assert_int_equal(account_put(&d->pool, &s), 0);
}

static void put_in_store(struct wants_fixture *d, uint32_t stream, struct slice s)
{
	static struct slice held[WANTS_MAX_HOLDERS];
	size_t i = d->account.n_holders;

	add_holder(d, stream, s.principal + s.bonus, true);
	held[i] = s;
	d->account.holders[i].slices = &held[i];
	d->account.holders[i].n_slices = 1;
}

/* The usual store has the bonus and 300 of principal, and the pool the other 200. */
static void begin_bonus_first(struct wants_fixture *d)
{
	d->account.consumption = BONUS_FIRST;
	put_in_store(d, 3, slice_of(1, LOT_NEVER, 300, 100));
	put_in_pool(d, slice_of(1, LOT_NEVER, 200, 0));
}

static void want(struct wants_fixture *d, int64_t amount)
{
	ask(d, value(1, 7, amount));
	read_it(d);
}

static void only_the_bonus_is_recalled_and_then_granted_first(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	begin_bonus_first(d);
	want(d, 150);
	e = only(d, WANTS_DO_RECALL);
	assert_int_equal(e->amount, 100);
	assert_int_equal(e->ttl_ms, TTL_MS / 4);

	d->account.n_holders = 0;
	put_in_store(d, 3, slice_of(1, LOT_NEVER, 300, 0));
	put_in_pool(d, slice_of(1, LOT_NEVER, 200, 100));
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	e = only(d, WANTS_DO_GRANT);
	assert_int_equal(e->moves[0].bonus, 100);
	assert_int_equal(e->moves[0].principal, 50);
}

static void principal_is_recalled_before_the_pools_bonus_is_granted(void **state)
{
	struct wants_fixture *d = *state;

	d->account.consumption = TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST;
	put_in_store(d, 3, slice_of(1, SOON, 400, 0));
	put_in_pool(d, slice_of(1, SOON, 100, 100));
	want(d, 150);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 50);
}

static void a_lot_that_expires_sooner_is_recalled(void **state)
{
	struct wants_fixture *d = *state;

	put_in_store(d, 3, slice_of(2, SOON, 500, 100));
	put_in_pool(d, slice_of(1, SOON + 1, 500, 100));
	want(d, 300);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 300);
}

static void a_lot_that_is_only_older_is_not_recalled(void **state)
{
	struct wants_fixture *d = *state;

	put_in_store(d, 3, slice_of(1, SOON, 500, 100));
	put_in_pool(d, slice_of(2, SOON, 500, 100));
	want(d, 300);
	only(d, WANTS_DO_GRANT);
}

static void the_reserve_is_granted_after_half_of_the_time(void **state)
{
	struct wants_fixture *d = *state;
	uint64_t asked_ms = d->now_ms;

	begin_bonus_first(d);
	want(d, 150);
	book_it(d);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 150);
	assert_int_equal(d->now_ms - asked_ms, TTL_MS / 2);
}

static void the_reserve_is_granted_at_once_if_the_store_refuses(void **state)
{
	struct wants_fixture *d = *state;

	begin_bonus_first(d);
	want(d, 150);
	answer(d, 3, 1, WANTS_RECALL_REFUSED, 0);
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void the_reserve_is_granted_at_once_if_the_store_is_offline(void **state)
{
	struct wants_fixture *d = *state;

	begin_bonus_first(d);
	d->account.holders[0].is_reachable = false;
	want(d, 150);
	only(d, WANTS_DO_GRANT);
}

static void an_answer_that_is_booked_while_the_account_is_read_is_seen(void **state)
{
	struct wants_fixture *d = *state;
	uint32_t reading;

	begin_bonus_first(d);
	want(d, 150);
	book_it(d);
	reading = only(d, WANTS_DO_READ)->want;
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	step(d,
	     (struct wants_event){ .kind = WANTS_READ, .want = reading, .account = &d->account });
	only(d, WANTS_DO_READ);
}

static void nothing_is_recalled_that_a_quota_would_refuse_in_place_of_the_reserve(void **state)
{
	struct wants_fixture *d = *state;
	struct wants_asked asked = value(1, 7, 300);
	struct slice foreign = slice_of(2, SOON, 500, 100);

	foreign.lot = lot_id(102, 1, 2);
	foreign.issuer = 102;
	put_in_store(d, 3, foreign);
	put_in_pool(d, slice_of(1, LOT_NEVER, 500, 100));
	d->account.away.is_limited[WANTS_FETCHED] = true;
	d->account.away.left[WANTS_FETCHED] = 299;
	asked.store = 101;
	ask(d, asked);
	read_it(d);
	only(d, WANTS_DO_GRANT);
}

static void a_short_pool_does_not_rely_on_the_store_with_the_sooner_lot(void **state)
{
	struct wants_fixture *d = *state;

	put_in_store(d, 3, slice_of(1, LOT_NEVER, 500, 100));
	put_in_store(d, 4, slice_of(2, SOON, 250, 50));
	want(d, 200);
	assert_int_equal(d->fx.n, 2);
	assert_int_equal(d->fx.list[0].stream, 3);
	assert_int_equal(d->fx.list[0].amount, 200);
	assert_int_equal(d->fx.list[1].stream, 4);

	put_in_pool(d, slice_of(1, LOT_NEVER, 167, 33));
	answer(d, 3, 1, WANTS_RECALL_GIVEN, 0);
	read_it(d);
	assert_int_equal(d->fx.n, 0);
	wait_for_it(d);
	read_it(d);
	assert_int_equal(granted(only(d, WANTS_DO_GRANT)), 200);
}

static void a_short_pool_needs_one_recall_for_the_amount_and_the_order(void **state)
{
	struct wants_fixture *d = *state;
	const struct wants_effect *e;

	put_in_store(d, 3, slice_of(2, SOON, 500, 100));
	put_in_store(d, 4, slice_of(3, LOT_NEVER, 50, 0));
	put_in_pool(d, slice_of(1, LOT_NEVER, 200, 0));
	want(d, 300);
	e = only(d, WANTS_DO_RECALL);
	assert_int_equal(e->amount, 300);
	assert_int_equal(e->ttl_ms, TTL_MS);
}

static void a_recall_for_the_order_keeps_no_other_want_from_asking_the_store(void **state)
{
	struct wants_fixture *d = *state;
	uint32_t first;

	begin_bonus_first(d);
	want(d, 200);
	ask(d, value(2, 7, 300));
	wait_for_it(d);
	read_it(d);
	first = only(d, WANTS_DO_GRANT)->want;
	d->pool.n_slices = 0;
	store_it(d, first, 1);
	read_it(d);
	assert_int_equal(only(d, WANTS_DO_RECALL)->amount, 300);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, wants_fixture_set_up, wants_fixture_tear_down)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(only_the_bonus_is_recalled_and_then_granted_first),
		TEST(principal_is_recalled_before_the_pools_bonus_is_granted),
		TEST(a_lot_that_expires_sooner_is_recalled),
		TEST(a_lot_that_is_only_older_is_not_recalled),
		TEST(the_reserve_is_granted_after_half_of_the_time),
		TEST(the_reserve_is_granted_at_once_if_the_store_refuses),
		TEST(the_reserve_is_granted_at_once_if_the_store_is_offline),
		TEST(an_answer_that_is_booked_while_the_account_is_read_is_seen),
		TEST(nothing_is_recalled_that_a_quota_would_refuse_in_place_of_the_reserve),
		TEST(a_short_pool_does_not_rely_on_the_store_with_the_sooner_lot),
		TEST(a_short_pool_needs_one_recall_for_the_amount_and_the_order),
		TEST(a_recall_for_the_order_keeps_no_other_want_from_asking_the_store),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
