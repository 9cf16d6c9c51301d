/* Tests holdings.h: value that moves from HQ's pool to a store. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "common/core/ids.h"
#include "common/core/ledger/holdings.h"

#define TODAY 20000

static uint8_t id[ACCOUNT_ID_BYTES] = { 7 };
static uint8_t memory[256 * 1024];

/* HQ's pool and a store's account, with an arena for the entries that move value between them. */
struct pair {
	struct account pool, store;
	struct arena arena;
};

static struct pair *start(void)
{
	static struct pair p;

	account_init(&p.pool, id, "default");
	account_init(&p.store, id, "default");
	arena_init(&p.arena, memory, sizeof(memory));
	return &p;
}

static struct slice lot_of(uint64_t seq, int32_t expires, int64_t principal, int64_t bonus)
{
	return (struct slice){ .lot = lot_id(101, 1, seq),
			       .unit = TRIB__V1__UNIT__UNIT_VALUE,
			       .issuer = 101,
			       .expires = expires,
			       .principal_expires = LOT_NEVER,
			       .issued_ms = (int64_t)seq,
			       .issued_principal = principal,
			       .issued_bonus = bonus,
			       .principal = principal,
			       .bonus = bonus };
}

/* Take what is needed out of the pool by an entry of HQ, and put it into the store by a grant.
 * Returns the sum that was moved. */
static int64_t give(struct pair *p, const struct holdings_need *need)
{
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	Trib__V1__Grant g = TRIB__V1__GRANT__INIT;
	struct till_context t = { .today = TODAY };
	struct draft d;
	size_t n;
	int64_t sum = holdings_choose(&p->pool, need, moves, &n);

	arena_reset(&p->arena);
	assert_int_equal(draft_init(&d, &p->arena, n), 0);
	assert_int_equal(holdings_effects(&d, moves, n), 0);
	e.body_case = TRIB__V1__ENTRY__BODY_GRANTED;
	assert_int_equal(draft_finish(&d, &t, &p->pool, &e), 0);
	assert_int_equal(account_fold(&p->pool, &e), 0);
	for (size_t i = 0; i < e.n_effects; i++) {
		e.effects[i]->principal *= -1;
		e.effects[i]->bonus *= -1;
	}
	g.account = e.account;
	g.n_slices = e.n_effects;
	g.slices = e.effects;
	assert_int_equal(holdings_take_in(&p->store, &g), 0);
	return sum;
}

static struct holdings_need value(int64_t amount)
{
	return (struct holdings_need){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
				       .amount = amount,
				       .today = TODAY };
}

/* Worked money example H0. */
static void twelve_grants_keep_the_lot_s_own_ratio(void **state)
{
	struct pair *p = start();
	struct slice lot = lot_of(1, LOT_NEVER, 50000, 10000);
	struct holdings_need need = value(1000);

	(void)state;
	assert_int_equal(account_put(&p->pool, &lot), 0);
	for (int i = 0; i < 12; i++)
		assert_int_equal(give(p, &need), 1000);
	assert_int_equal(p->store.slices[0].principal, 10000);
	assert_int_equal(p->store.slices[0].bonus, 2000);
	assert_int_equal(p->pool.slices[0].principal, 40000);
	assert_int_equal(p->pool.slices[0].bonus, 8000);
}

static void grants_of_one_fen_do_not_drain_the_principal(void **state)
{
	struct pair *p = start();
	struct slice lot = lot_of(1, LOT_NEVER, 500, 100);
	struct holdings_need need = value(1);

	(void)state;
	assert_int_equal(account_put(&p->pool, &lot), 0);
	for (int i = 0; i < 300; i++)
		assert_int_equal(give(p, &need), 1);
	assert_int_equal(p->store.slices[0].principal, 250);
	assert_int_equal(p->store.slices[0].bonus, 50);
	for (int i = 0; i < 300; i++)
		assert_int_equal(give(p, &need), 1);
	assert_int_equal(give(p, &need), 0);
	assert_int_equal(p->pool.n_slices, 0);
	assert_int_equal(p->store.slices[0].principal, 500);
	assert_int_equal(p->store.slices[0].bonus, 100);
}

static void a_slice_without_its_lot_s_ratio_is_split_by_its_own(void **state)
{
	struct pair *p = start();
	struct slice lot = lot_of(1, LOT_NEVER, 500, 100);
	struct holdings_need need = value(400);

	(void)state;
	lot.bonus = 10;
	assert_int_equal(account_put(&p->pool, &lot), 0);
	assert_int_equal(give(p, &need), 400);
	assert_int_equal(p->store.slices[0].bonus, 8);
	assert_int_equal(give(p, &need), 110);
	assert_int_equal(p->store.slices[0].principal, 500);
	assert_int_equal(p->store.slices[0].bonus, 10);
}

static void a_move_takes_what_a_sale_takes_first_or_last(void **state)
{
	static const struct {
		Trib__V1__Consumption consumption;
		enum holdings_order order;
		int64_t bonus;
	} rows[] = {
		{ TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST, HOLDINGS_SOONEST_FIRST, 100 },
		{ TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST, HOLDINGS_LATEST_FIRST, 10 },
		{ TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST, HOLDINGS_SOONEST_FIRST, 10 },
		{ TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST, HOLDINGS_LATEST_FIRST, 100 },
		{ TRIB__V1__CONSUMPTION__CONSUME_PRO_RATA, HOLDINGS_LATEST_FIRST, 85 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct pair *p = start();
		struct slice lot = lot_of(1, LOT_NEVER, 500, 100);
		struct holdings_need need = value(510);

		need.consumption = rows[i].consumption;
		need.order = rows[i].order;
		assert_int_equal(account_put(&p->pool, &lot), 0);
		assert_int_equal(give(p, &need), 510);
		assert_int_equal(p->store.slices[0].bonus, rows[i].bonus);
	}
}

static void what_expires_first_goes_first_or_last_as_asked(void **state)
{
	struct pair *p = start();
	struct slice late = lot_of(1, TODAY + 9, 0, 100), soon = lot_of(2, TODAY, 0, 100),
		     over = lot_of(3, TODAY - 1, 0, 100);
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	struct holdings_need need = value(150);
	size_t n;

	(void)state;
	assert_int_equal(account_put(&p->pool, &late), 0);
	assert_int_equal(account_put(&p->pool, &soon), 0);
	assert_int_equal(account_put(&p->pool, &over), 0);
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 150);
	assert_int_equal(n, 2);
	assert_int_equal(moves[0].slice->lot, soon.lot);
	assert_int_equal(moves[1].bonus, 50);
	need.order = HOLDINGS_LATEST_FIRST;
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 150);
	assert_int_equal(moves[0].slice->lot, late.lot);
	need.amount = 1000;
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 200);
	need.lot = over.lot; /* asked for by its lot, an expired slice is moved as well (H3) */
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 100);
}

/*   H5  twice as many lots of one fen as one grant can carry, and then the real money. */
static void tiny_lots_do_not_hide_larger_ones(void **state)
{
	struct pair *p = start();
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	struct holdings_need need = value(700);
	struct slice s;
	size_t n;

	(void)state;
	for (uint64_t i = 1; i < ACCOUNT_MAX_SLICES; i++) {
		s = lot_of(i, TODAY, 1, 0);
		assert_int_equal(account_put(&p->pool, &s), 0);
	}
	s = lot_of(ACCOUNT_MAX_SLICES, TODAY + 9, 5000, 0);
	assert_int_equal(account_put(&p->pool, &s), 0);
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 700);
	assert_int_equal(n, 1);
	need.amount = 500; /* these fit into one grant */
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 500);
	assert_int_equal(n, 500);
	need.amount = 5400; /* the large one alone is not enough */
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 5400);
	need.amount = 10000; /* more than there is: the most that can be moved at once */
	assert_int_equal(holdings_choose(&p->pool, &need, moves, &n), 5511);
	assert_int_equal(n, HOLDINGS_MAX_MOVES);
}

static void facts_report_what_is_elsewhere_and_older_ones_nothing(void **state)
{
	struct pair *p = start();
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	Trib__V1__HolderFact own = TRIB__V1__HOLDER_FACT__INIT, hq = own,
			     *holders[] = { &own, &hq };

	(void)state;
	own.store = (char *)(uintptr_t)"0101";
	own.principal = 700;
	hq.store = (char *)(uintptr_t)HOLDINGS_HQ;
	hq.principal = 80;
	hq.bonus = 5;
	hq.points = 3;
	f.account = (ProtobufCBinaryData){ sizeof(id), id };
	f.home_store = own.store;
	f.as_of_ms = 10;
	f.n_holders = 2;
	f.holders = holders;
	f.has_status = 1;
	f.status = ACCOUNT_BLOCKED;
	assert_true(holdings_learn(&p->store, &f, "0101"));
	assert_int_equal(p->store.elsewhere.principal, 80);
	assert_int_equal(p->store.elsewhere.bonus, 5);
	assert_int_equal(p->store.elsewhere.points, 3);
	assert_string_equal(p->store.home_store, "");
	assert_int_equal(p->store.status, ACCOUNT_BLOCKED);
	f.as_of_ms = 9;
	hq.principal = 1;
	assert_false(holdings_learn(&p->store, &f, "0101"));
	assert_int_equal(p->store.elsewhere.principal, 80);
	f.as_of_ms = 11;
	assert_true(holdings_learn(&p->store, &f, "0102"));
	assert_int_equal(p->store.elsewhere.principal, 701);
	assert_string_equal(p->store.home_store, "0101");

	/* HQ's clock was ahead and has been corrected. The down log's position then shows which
	 * facts are newer. */
	f.has_down_seq = 1;
	f.down_seq = 7;
	f.as_of_ms = 5;
	hq.principal = 2;
	assert_true(holdings_learn(&p->store, &f, "0101"));
	assert_int_equal(p->store.elsewhere.principal, 2);
	f.down_seq = 6;
	f.as_of_ms = 20;
	assert_false(holdings_learn(&p->store, &f, "0101"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(twelve_grants_keep_the_lot_s_own_ratio),
		cmocka_unit_test(grants_of_one_fen_do_not_drain_the_principal),
		cmocka_unit_test(a_slice_without_its_lot_s_ratio_is_split_by_its_own),
		cmocka_unit_test(a_move_takes_what_a_sale_takes_first_or_last),
		cmocka_unit_test(what_expires_first_goes_first_or_last_as_asked),
		cmocka_unit_test(tiny_lots_do_not_hide_larger_ones),
		cmocka_unit_test(facts_report_what_is_elsewhere_and_older_ones_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
