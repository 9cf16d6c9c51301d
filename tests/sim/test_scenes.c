/* The worked cases of value that moves, with their exact numbers. */
#include "tests/sim/scene.h"

#include <string.h>

#include "tests/sim/rest.h"
#include "tests/sim/setup.h"

/* Case H1: the home store keeps 2000 of what it took, and the rest goes to the pool. */
static void begin_h1(void)
{
	scene_begin(2, 2000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 10000)->answer.code, CODE_OK);
	scene_settle();
}

static void h1_the_home_store_keeps_its_part_and_returns_the_rest(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_h1();
	assert_int_equal(scene_held(scene.stores[STORE_A]), 2000);
	assert_int_equal(scene_books(HQ_INCARNATION(STORE_A)), 2000);
	assert_int_equal(scene_books(HQ_POOL), 8000);
}

static void h2_another_store_spends_from_the_pool(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_h1();
	assert_int_equal(scene_order(STORE_B, AGENT_VERB_SALE, 5000)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_held(scene.stores[STORE_B]), 0);
	assert_int_equal(scene_held(scene.stores[STORE_A]), 2000);
	assert_int_equal(scene_books(HQ_POOL), 3000);
	assert_int_equal(scene_under_way(), 0);
}

/* A topped up 10000 and lost its link when that was booked, before it returned anything. */
static struct order *begin_h3(void)
{
	struct order *o;

	scene_begin(2, 2000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 10000)->answer.code, CODE_OK);
	while (scene_books(HQ_INCARNATION(STORE_A)) == 0)
		world_go_on(&scene, 1);
	scene_cut(STORE_A);
	world_go_on(&scene, 2 * HQ_REACH_MS);
	o = scene_order(STORE_B, AGENT_VERB_SALE, 5000);
	assert_int_equal(o->answer.code, CODE_INSUFFICIENT_HERE);
	return o;
}

static void h3_what_an_offline_store_holds_is_reported_and_not_sold(void **state)
{
	const Trib__V1__AccountFacts *f;
	const struct order *o;
	(void)state;

	SCENE_WATCH();
	o = begin_h3();
	assert_int_equal(o->answer.facts.total, 10000);
	assert_int_equal(o->answer.facts.available_here, 0);
	f = scene.stores[STORE_B]->reported;
	for (size_t i = 0; i < f->n_holders; i++) {
		bool is_a = strcmp(f->holders[i]->store, scene.stores[STORE_A]->id.store) == 0;

		assert_int_equal(f->holders[i]->principal, is_a ? 10000 : 0);
		assert_int_equal(f->holders[i]->has_offline_since_ms, is_a);
	}
}

static void h4_a_refusal_is_repeated_and_a_new_key_succeeds_once(void **state)
{
	struct order *o;
	uint64_t seq;
	(void)state;

	SCENE_WATCH();
	o = begin_h3();
	scene_heal(STORE_A);
	scene_again(o);
	assert_int_equal(o->answer.code, CODE_INSUFFICIENT_HERE);
	assert_true(o->answer.is_replay);
	order_new_key(&scene, o);
	scene_again(o);
	assert_int_equal(o->answer.code, CODE_OK);
	assert_false(o->answer.is_replay);
	seq = o->answer.seq;
	scene_again(o);
	assert_int_equal(o->answer.code, CODE_OK);
	assert_true(o->answer.is_replay);
	assert_int_equal(o->answer.seq, seq);
}

static void h5_offline_stores_spend_what_they_hold_and_no_more(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_h1();
	scene_cut(STORE_A);
	scene_cut(STORE_B);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 2000)->answer.code, CODE_OK);
	assert_int_not_equal(scene_order(STORE_A, AGENT_VERB_SALE, 1)->answer.code, CODE_OK);
	assert_int_not_equal(scene_order(STORE_B, AGENT_VERB_SALE, 1)->answer.code, CODE_OK);
}

/* The oracle checks conservation after each step. */
static void h6_a_grant_arrives_once_though_its_store_died_before_it(void **state)
{
	struct host *b;
	(void)state;

	SCENE_WATCH();
	begin_h1();
	b = scene.stores[STORE_B];
	scene_keep_away(3000); /* else it would go back at once, since no order takes it */
	scene.faults.next = MARK_DIED_BEFORE_DOWN;
	scene_send(order_create(&scene, b, AGENT_VERB_SALE, 0, 3000));
	while (b->is_on)
		world_go_on(&scene, 1);
	assert_int_equal(scene_under_way(), 3000);
	assert_int_equal(scene_held(b), 0);
	while (scene_held(b) == 0) {
		assert_int_equal(scene_under_way(), 3000);
		world_go_on(&scene, 1);
	}
	scene_settle();
	assert_int_equal(scene_held(b), 3000);
	assert_int_equal(scene_books(HQ_POOL), 5000);
}

static void h8_late_entries_of_a_replaced_host_spend_what_was_stranded(void **state)
{
	struct host *old;
	(void)state;

	SCENE_WATCH();
	begin_h1();
	old = scene.stores[STORE_A];
	scene_cut(STORE_A);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 700)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 500)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 300)->answer.code, CODE_OK);
	(void)scene_replace(STORE_A);
	assert_int_equal(scene_books(HQ_INCARNATION(old->stream)), 2000);
	assert_int_equal(scene_books(HQ_INCARNATION(scene.stores[STORE_A]->stream)), 0);
	assert_int_equal(scene_held(scene.stores[STORE_A]), 0);

	scene_find(old);
	assert_int_equal(scene.hq->t->streams[old->stream].t->n_entries, old->t->n_entries);
	assert_int_equal(scene_books(HQ_INCARNATION(old->stream)), 0);
	assert_int_equal(scene_books(HQ_POOL), 6500); /* its incarnation has ended */
	assert_int_equal(scene_held(scene.stores[STORE_A]), 2000); /* by a refill */
}

/* Another store's sale may reach HQ before the top-up that it needs is booked. */
static void a_want_that_overtakes_its_top_up_is_met(void **state)
{
	struct order *o;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 0);
	scene_send(order_create(&scene, scene.stores[STORE_A], AGENT_VERB_TOP_UP, 0, 4000));
	o = scene_order(STORE_B, AGENT_VERB_SALE, 4000);
	assert_int_equal(o->answer.code, CODE_OK);
}

/* HQ recalls 300 from A, which has just sold 200 of them, and the other 50 from B. So B has to give
 * more than it was first asked for. */
static void a_store_that_gave_its_part_is_asked_for_more(void **state)
{
	(void)state;
	SCENE_WATCH();
	scene_begin(3, 100000);
	scene_keep_away(300);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 300)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_order(STORE_B, AGENT_VERB_TOP_UP, 300)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 200)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_C, AGENT_VERB_SALE, 350)->answer.code, CODE_OK);
}

static void points_of_an_idle_account_stay_while_an_order_wants_more(void **state)
{
	struct order *o;
	struct host *b;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 0);
	b = scene.stores[STORE_A];
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 3000)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 3000)->answer.code, CODE_OK);
	scene_settle();
	o = order_create(&scene, b, AGENT_VERB_REDEMPTION, 0, 40);
	scene_send(o);
	assert_true(o->is_under_way);
	scene.now_ms += UINT64_C(25) * 3600 * 1000;
	host_look_for_idle(b); /* I7 */
	scene_wait(o);
	assert_int_equal(o->answer.code, CODE_POINTS_SHORT);
}

/* The store's old host and its new one each have a sale in their third entry. */
static void a_receipt_of_a_former_incarnation_is_not_mistaken_for_another(void **state)
{
	struct order *sale, *refund;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 100000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 5000)->answer.code, CODE_OK);
	sale = scene_order(STORE_A, AGENT_VERB_SALE, 100);
	scene_settle();
	(void)scene_replace(STORE_A);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 5000)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 100)->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 100)->answer.seq, sale->seq);
	scene_settle();
	refund = order_create(&scene, scene.stores[STORE_B], AGENT_VERB_REFUND, 0, 0);
	refund->of = sale;
	refund->is_by_number = true;
	scene_again(refund); /* I6 */
	assert_int_equal(refund->answer.code, CODE_OK);
	assert_int_equal(refund->host->t->entries[refund->seq].entry->refund->of_incarnation, 1);
}

/* The store's new host never held the lot, though its store issued it. */
static void a_refund_brings_a_lot_to_a_store_that_issued_it_in_a_former_incarnation(void **state)
{
	struct order *sale, *refund;
	struct host *old;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 0);
	old = scene.stores[STORE_A];
	scene_cut(STORE_A);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 1000)->answer.code, CODE_OK);
	(void)scene_replace(STORE_A);
	scene_find(old);
	assert_int_equal(scene_books(HQ_POOL), 1000);
	sale = scene_order(STORE_B, AGENT_VERB_SALE, 1000);
	assert_int_equal(sale->answer.code, CODE_OK);
	refund = order_create(&scene, scene.stores[STORE_A], AGENT_VERB_REFUND, 0, 0);
	refund->of = sale;
	scene_again(refund);
	assert_int_equal(refund->answer.code, CODE_OK);
	scene_settle(); /* the books take it */
	assert_int_equal(scene_books(HQ_POOL), 1000);
}

static struct order *refund_at(size_t store, const struct order *sale)
{
	struct order *refund = order_create(&scene, scene.stores[store], AGENT_VERB_REFUND, 0, 0);

	refund->of = sale;
	scene_again(refund);
	scene_settle();
	return refund;
}

/* A's old host and B each sell all of one top-up of 1000. */
static void spend_twice(struct order *ret[2])
{
	struct host *old;

	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 1000)->answer.code, CODE_OK);
	scene_settle();
	scene_cut(STORE_A);
	ret[0] = scene_order(STORE_A, AGENT_VERB_SALE, 1000);
	old = scene_replace(STORE_A);
	fault_release(&scene, old);
	scene_settle();
	ret[1] = scene_order(STORE_B, AGENT_VERB_SALE, 1000);
	scene_find(old);
	assert_int_equal(scene.marks.count[MARK_SPENT_TWICE], 1);
}

static void a_host_that_has_a_whole_lot_is_granted_another_one(void **state)
{
	struct order *sales[2];
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	scene.refill_quota = 0; /* a refill would leave A no room for its refund */
	spend_twice(sales);
	assert_int_equal(refund_at(STORE_B, sales[0])->answer.code, CODE_OK);
	assert_int_equal(refund_at(STORE_A, sales[1])->answer.code, CODE_OK);
	assert_int_equal(scene_order(STORE_B, AGENT_VERB_TOP_UP, 500)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_books(HQ_POOL), 1500);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 1500)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 1000)->answer.code, CODE_OK);
}

static void a_refund_that_overfills_a_lot_is_refused_until_there_is_room(void **state)
{
	struct order *sales[2];
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	scene_keep_away(5000);
	spend_twice(sales);
	assert_int_equal(refund_at(STORE_B, sales[0])->answer.code, CODE_OK);
	assert_int_equal(refund_at(STORE_B, sales[1])->answer.code, CODE_FORBIDDEN);
	assert_int_equal(scene_order(STORE_B, AGENT_VERB_SALE, 1000)->answer.code, CODE_OK);
	assert_int_equal(refund_at(STORE_B, sales[1])->answer.code, CODE_OK);
}

/* The cancel's entry refers to a seq of the earlier incarnation, which is higher than the entry's
 * own seq. */
static void a_new_host_cancels_an_old_sale_of_which_nothing_is_left(void **state)
{
	struct order *sale, *cancel;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 1000)->answer.code, CODE_OK);
	sale = scene_order(STORE_A, AGENT_VERB_SALE, 100);
	assert_int_equal(refund_at(STORE_A, sale)->answer.code, CODE_OK);
	(void)scene_replace(STORE_A);
	cancel = order_create(&scene, scene.stores[STORE_A], AGENT_VERB_CANCEL, 0, 0);
	cancel->of = sale;
	cancel->cancel = AGENT_VERB_SALE;
	scene_again(cancel);
	assert_int_equal(cancel->answer.code, CODE_OK);
	scene_settle();
}

/* Random seeds seldom reach the second write-off, where the lot is too full for the refund. */
static void a_sale_of_a_damaged_slice_is_written_off_and_so_is_its_refund(void **state)
{
	const uint64_t repair_ms = 30000;
	struct order *first, *second;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	scene.refill_quota = 0; /* a refill would leave A no room for its refund */
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 1000)->answer.code, CODE_OK);
	first = scene_order(STORE_A, AGENT_VERB_SALE, 600);
	fault_damage(&scene, scene.stores[STORE_A], 0);
	second = scene_order(STORE_A, AGENT_VERB_SALE, 1000);
	world_go_on(&scene, repair_ms);
	assert_int_equal(scene.hq->t->streams[STORE_A].t->entries[second->seq].lost, 600);
	assert_int_equal(refund_at(STORE_B, first)->answer.code, CODE_OK);
	assert_int_equal(refund_at(STORE_A, second)->answer.code, CODE_OK);
	world_go_on(&scene, repair_ms);
	assert_int_equal(scene.marks.count[MARK_WRITTEN_OFF], 2);
	assert_int_equal(scene_books(HQ_POOL) + scene_books(HQ_INCARNATION(STORE_A)), 1000);
}

static void a_package_stays_with_its_seller_and_another_store_fetches_one_use(void **state)
{
	(void)state;
	SCENE_WATCH();
	scene_begin(2, 0);
	assert_int_equal(scene_sell_package(STORE_A)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 1)->answer.code,
			 CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(scene_use(STORE_B, 1)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene_books(HQ_INCARNATION(STORE_A)), 1600);
	scene_cut(STORE_A);
	assert_int_equal(scene_use(STORE_B, 1)->answer.code, CODE_INSUFFICIENT_HERE);
	assert_int_equal(scene_use(STORE_A, 2)->answer.code, CODE_OK);
	scene_heal(STORE_A);
	assert_int_equal(scene_use(STORE_B, 1)->answer.code, CODE_USES_SHORT);
}

static struct order *coupon_sale_at(size_t store)
{
	struct order *o = order_create(&scene, scene.stores[store], AGENT_VERB_SALE, 0, 1000);

	o->n_coupons = 1;
	o->coupons = setup_coupons;
	scene_again(o);
	return o;
}

static void a_refund_is_not_undone_while_its_coupon_is_used_again(void **state)
{
	struct order *first, *second, *cancel;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 5000)->answer.code, CODE_OK);
	hq_give_coupon(scene.hq, 0, 0);
	scene_settle();
	first = coupon_sale_at(STORE_A);
	assert_int_equal(scene_held(scene.stores[STORE_A]), 4100);
	cancel = order_create(&scene, scene.stores[STORE_A], AGENT_VERB_CANCEL, 0, 0);
	cancel->of = refund_at(STORE_A, first);
	cancel->cancel = AGENT_VERB_REFUND;
	scene_settle();
	second = coupon_sale_at(STORE_B);
	assert_int_equal(second->answer.code, CODE_OK);
	scene_again(cancel);
	assert_int_equal(cancel->answer.code, CODE_COUPON_UNAVAILABLE);
	assert_int_equal(refund_at(STORE_B, second)->answer.code, CODE_OK);
	scene_settle();
	order_new_key(&scene, cancel);
	scene_again(cancel);
	assert_int_equal(cancel->answer.code, CODE_OK);
	assert_int_equal(coupon_sale_at(STORE_B)->answer.code, CODE_COUPON_UNAVAILABLE);
}

/* The old host's refund comes late, when HQ has given the receipt to another store. */
static void a_late_refund_does_not_keep_the_receipts_holder_from_returning_the_coupon(void **state)
{
	struct order *sale, *part;
	struct host *old;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	scene.rules->account_types[0]->clawback = TRIB__V1__CLAWBACK__CLAWBACK_DEBT;
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 5000)->answer.code, CODE_OK);
	hq_give_coupon(scene.hq, 0, 0);
	scene_settle();
	sale = coupon_sale_at(STORE_A);
	scene_settle();
	scene_cut(STORE_A);
	assert_int_equal(refund_at(STORE_A, sale)->answer.code, CODE_OK);
	old = scene_replace(STORE_A);
	part = order_create(&scene, scene.stores[STORE_B], AGENT_VERB_REFUND, 0, 100);
	part->of = sale;
	scene_again(part);
	assert_int_equal(part->answer.code, CODE_OK);
	scene_find(old);
	assert_int_equal(refund_at(STORE_B, sale)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene.marks.count[MARK_COUPON_BACK_AWAY], 1);
	assert_int_equal(scene.marks.count[MARK_QUARANTINED], 0);
}

static void trade(size_t store, enum agent_verb verb, int64_t amount)
{
	assert_int_equal(scene_order(store, verb, amount)->answer.code, CODE_OK);
	scene_settle();
}

static void assert_held(int64_t by_a, int64_t by_b, int64_t by_pool)
{
	assert_int_equal(scene_held(scene.stores[STORE_A]), by_a);
	assert_int_equal(scene_held(scene.stores[STORE_B]), by_b);
	assert_int_equal(scene_books(HQ_POOL), by_pool);
	assert_int_equal(scene_under_way(), 0);
}

static void begin_with_reserve(void)
{
	scene_begin(2, 100000);
	scene.rules->account_types[0]->balance_max = 100000;
	trade(STORE_A, AGENT_VERB_TOP_UP, 60000);
	assert_held(40000, 0, 20000);
}

static void the_usual_store_is_refilled_below_half_of_its_target(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_with_reserve();
	trade(STORE_A, AGENT_VERB_SALE, 20000);
	assert_held(20000, 0, 20000);
	trade(STORE_A, AGENT_VERB_SALE, 13000);
	assert_held(18000, 0, 9000);
}

/* MC7. The store C is ONLINE. */
static void a_chosen_home_gets_an_online_top_up_and_sells_offline(void **state)
{
	const struct world_options how = { .seed = 1,
					   .n_stores = 3,
					   .n_steps = 200,
					   .is_scene = true,
					   .offline_keep = 50000,
					   .has_online = true };
	struct order *opening;

	(void)state;
	SCENE_WATCH();
	world_begin(&scene, &how);
	scene_settle();
	opening = order_create(&scene, scene.stores[STORE_C], AGENT_VERB_OPEN_CARD, 0, 0);
	opening->home = scene.stores[STORE_A]->id.store;
	scene_again(opening);
	scene_settle();
	trade(STORE_C, AGENT_VERB_TOP_UP, 60000);
	assert_held(40000, 0, 20000);
	scene_cut(STORE_A);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 3000)->answer.code, CODE_OK);
}

static void two_sales_in_a_row_move_the_target_to_another_store(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_with_reserve();
	trade(STORE_B, AGENT_VERB_SALE, 3000);
	assert_held(38000, 0, 19000);
	trade(STORE_B, AGENT_VERB_SALE, 3000);
	assert_held(0, 36000, 18000);
}

static void a_refill_waits_in_the_pool_while_its_store_is_offline(void **state)
{
	(void)state;
	SCENE_WATCH();
	scene_begin(2, 100000);
	scene_cut(STORE_A);
	world_go_on(&scene, 2 * HQ_REACH_MS);
	trade(STORE_B, AGENT_VERB_TOP_UP, 15000);
	assert_held(0, 0, 15000);
	scene_heal(STORE_A);
	assert_held(10000, 0, 5000);
}

static void a_refill_beyond_the_quota_is_completed_on_the_next_day(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_with_reserve();
	scene.refill_quota = 8000;
	trade(STORE_A, AGENT_VERB_SALE, 40000);
	assert_held(8000, 0, 12000);
	rest_for_days(&scene, 1);
	assert_held(13334, 0, 6666);
}

static void an_idle_account_stays_in_the_pool(void **state)
{
	(void)state;
	SCENE_WATCH();
	begin_with_reserve();
	rest_for_days(&scene, 1);
	assert_held(0, 0, 60000);
}

static void a_sale_of_everything_succeeds_wherever_it_meets_a_refill(void **state)
{
	(void)state;
	SCENE_WATCH();
	for (uint64_t ms = 1500; ms < 3000; ms += 25) {
		for (size_t store = STORE_A; store <= STORE_B; store++) {
			begin_with_reserve();
			assert_int_equal(scene_order(STORE_A, AGENT_VERB_SALE, 40000)->answer.code,
					 CODE_OK);
			world_go_on(&scene, ms);
			trade(store, AGENT_VERB_SALE, 20000);
		}
	}
}

static void support_refunds_a_part_and_a_store_only_the_rest(void **state)
{
	struct order *sale;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	assert_int_equal(scene_order(STORE_A, AGENT_VERB_TOP_UP, 5000)->answer.code, CODE_OK);
	sale = scene_order(STORE_A, AGENT_VERB_SALE, 900);
	scene_settle();
	hq_refund(scene.hq, sale->host, sale->seq, 300);
	world_go_on(&scene, 2000);
	assert_int_equal(scene.marks.count[MARK_SUPPORT_REFUND], 1);
	assert_int_equal(refund_at(STORE_A, sale)->answer.code, CODE_OK);
	scene_settle();
	assert_int_equal(scene.hq->t->receipts[0].refunded, 900);
}

/* Before the restore, the lot had room for support's refund. Now the store's refund is booked first. */
static void a_recovered_refund_overfills_a_lot_and_all_of_it_can_be_spent(void **state)
{
	const uint64_t repair_ms = 30000;
	struct order *first, *second;
	(void)state;

	SCENE_WATCH();
	scene_begin(2, 5000);
	scene.refill_quota = 0;
	trade(STORE_A, AGENT_VERB_TOP_UP, 1000);
	first = scene_order(STORE_A, AGENT_VERB_SALE, 600);
	fault_damage(&scene, scene.stores[STORE_A], 0);
	second = scene_order(STORE_A, AGENT_VERB_SALE, 1000);
	world_go_on(&scene, repair_ms);
	fault_back_up(&scene);
	hq_refund(scene.hq, second->host, second->seq, 1000);
	scene_settle();
	scene_cut(STORE_A);
	assert_int_equal(refund_at(STORE_A, first)->answer.code, CODE_OK);
	fault_restore(&scene);
	scene_heal(STORE_A);
	world_go_on(&scene, repair_ms);
	assert_int_equal(scene.marks.count[MARK_SUPPORT_REFUND_AGAIN], 1);
	assert_held(600, 0, 1000);
	rest_for_days(&scene, 1);
	assert_held(0, 0, 1600);
	trade(STORE_B, AGENT_VERB_SALE, 1000);
	trade(STORE_B, AGENT_VERB_SALE, 600);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(h1_the_home_store_keeps_its_part_and_returns_the_rest),
		cmocka_unit_test(h2_another_store_spends_from_the_pool),
		cmocka_unit_test(h3_what_an_offline_store_holds_is_reported_and_not_sold),
		cmocka_unit_test(h4_a_refusal_is_repeated_and_a_new_key_succeeds_once),
		cmocka_unit_test(h5_offline_stores_spend_what_they_hold_and_no_more),
		cmocka_unit_test(h6_a_grant_arrives_once_though_its_store_died_before_it),
		cmocka_unit_test(h8_late_entries_of_a_replaced_host_spend_what_was_stranded),
		cmocka_unit_test(a_want_that_overtakes_its_top_up_is_met),
		cmocka_unit_test(a_store_that_gave_its_part_is_asked_for_more),
		cmocka_unit_test(points_of_an_idle_account_stay_while_an_order_wants_more),
		cmocka_unit_test(a_receipt_of_a_former_incarnation_is_not_mistaken_for_another),
		cmocka_unit_test(
			a_refund_brings_a_lot_to_a_store_that_issued_it_in_a_former_incarnation),
		cmocka_unit_test(a_host_that_has_a_whole_lot_is_granted_another_one),
		cmocka_unit_test(a_refund_that_overfills_a_lot_is_refused_until_there_is_room),
		cmocka_unit_test(a_new_host_cancels_an_old_sale_of_which_nothing_is_left),
		cmocka_unit_test(a_sale_of_a_damaged_slice_is_written_off_and_so_is_its_refund),
		cmocka_unit_test(a_package_stays_with_its_seller_and_another_store_fetches_one_use),
		cmocka_unit_test(a_refund_is_not_undone_while_its_coupon_is_used_again),
		cmocka_unit_test(
			a_late_refund_does_not_keep_the_receipts_holder_from_returning_the_coupon),
		cmocka_unit_test(the_usual_store_is_refilled_below_half_of_its_target),
		cmocka_unit_test(a_chosen_home_gets_an_online_top_up_and_sells_offline),
		cmocka_unit_test(two_sales_in_a_row_move_the_target_to_another_store),
		cmocka_unit_test(a_refill_waits_in_the_pool_while_its_store_is_offline),
		cmocka_unit_test(a_refill_beyond_the_quota_is_completed_on_the_next_day),
		cmocka_unit_test(support_refunds_a_part_and_a_store_only_the_rest),
		cmocka_unit_test(a_recovered_refund_overfills_a_lot_and_all_of_it_can_be_spent),
		cmocka_unit_test(an_idle_account_stays_in_the_pool),
		cmocka_unit_test(a_sale_of_everything_succeeds_wherever_it_meets_a_refill),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
