/* Tests the choice of the usual store, and the decision of a refill. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "hq/core/refill.h"

enum {
	A = 1,
	B,
	C
};

static Trib__V1__SliceEffect spent = { .lot = 1,
				       .unit = TRIB__V1__UNIT__UNIT_VALUE,
				       .principal = -1 };
static Trib__V1__SliceEffect *effects[] = { &spent };

static void sell(struct usual *u, int32_t node, uint32_t incarnation)
{
	usual_fold(u, &(Trib__V1__Entry){ .node = node,
					  .incarnation = incarnation,
					  .n_effects = 1,
					  .effects = effects,
					  .body_case = TRIB__V1__ENTRY__BODY_SALE });
}

static void grant(struct usual *u, int32_t node, bool is_for_sale)
{
	Trib__V1__Granted g = { .node = node, .incarnation = 1, .is_for_sale = is_for_sale };

	usual_fold(u,
		   &(Trib__V1__Entry){ .body_case = TRIB__V1__ENTRY__BODY_GRANTED, .granted = &g });
}

static void the_target_is_two_thirds_within_its_bounds(void **state)
{
	static const int64_t rows[][3] = {
		{ 100000, 0, 0 },         { 100000, 9000, 9000 },     { 100000, 12000, 10000 },
		{ 100000, 60000, 40000 }, { 100000, 300000, 100000 }, { 3000, 9000, 3000 },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++)
		assert_int_equal(
			rules_target(&(Trib__V1__AccountType){ .offline_keep = rows[i][0] },
				     rows[i][1]),
			rows[i][2]);
}

static void a_sale_in_a_third_store_ends_the_row(void **state)
{
	static const int32_t visits[] = { B, C, B, B };
	struct usual u = { .store = A };

	(void)state;
	for (size_t i = 0; i < 4; i++) {
		assert_int_equal(u.store, A);
		grant(&u, visits[i], true);
		sell(&u, visits[i], 1);
	}
	assert_int_equal(u.store, B);
}

static void only_a_grant_with_the_present_pin_to_the_same_host_counts(void **state)
{
	const struct wants_asked own_lot = { .unit = TRIB__V1__UNIT__UNIT_VALUE, .lot = 7 };
	const struct wants_asked renewal = { .unit = TRIB__V1__UNIT__UNIT_VALUE,
					     .is_renewal = true };
	struct usual u = { 0 };

	(void)state;
	grant(&u, B, usual_is_grant_for_sale(&own_lot));
	grant(&u, B, usual_is_grant_for_sale(&renewal));
	sell(&u, B, 1);
	grant(&u, B, true);
	sell(&u, B, 2);
	usual_fold(&u, &(Trib__V1__Entry){ .body_case = TRIB__V1__ENTRY__BODY_CARD_CHANGED });
	sell(&u, B, 1);
	assert_int_equal(u.store, 0);
}

static void only_another_stores_surplus_is_a_return_that_causes_a_refill(void **state)
{
	Trib__V1__SlicesReturned body = { 0 };
	const Trib__V1__Entry e = { .node = B,
				    .n_effects = 1,
				    .effects = effects,
				    .body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED,
				    .slices_returned = &body };

	(void)state;
	assert_true(refill_is_caused_by(&e, A));
	assert_false(refill_is_caused_by(&e, B));
	body.is_idle = 1;
	assert_false(refill_is_caused_by(&e, A));
	body = (Trib__V1__SlicesReturned){ .has_recall_seq = 1 };
	assert_false(refill_is_caused_by(&e, A));
}

static void a_short_pool_is_granted_only_if_no_return_is_coming(void **state)
{
	static struct spending_order order;
	static struct account pool;
	struct wants_account a = {
		.is_active = true,
		.pool = &pool,
		.n_holders = 1,
		.holders = { { .stream = A, .amount = 36000, .is_reachable = true } }
	};
	const struct refill_case c = { .type = rules_account_type(NULL, "default"),
				       .account = &a,
				       .stream = B,
				       .is_online = true,
				       .quota_left = HELD_MAX };

	(void)state;
	pool.slices[pool.n_slices++] = (struct slice){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
						       .principal = 18000,
						       .expires = LOT_NEVER,
						       .principal_expires = LOT_NEVER };
	assert_int_equal(refill_decide(&c, &order).amount, 0);
	a.holders[0].is_reachable = false;
	assert_int_equal(refill_decide(&c, &order).amount, 18000);
}

static void a_refill_leaves_room_for_a_bonus_that_is_coming_back(void **state)
{
	static struct spending_order order;
	static struct account pool;
	Trib__V1__AccountType type = *rules_account_type(NULL, "default");
	struct slice s = { .lot = lot_id(A, 1, 1),
			   .unit = TRIB__V1__UNIT__UNIT_VALUE,
			   .issuer = A,
			   .expires = LOT_NEVER,
			   .principal_expires = LOT_NEVER,
			   .issued_principal = 50000,
			   .issued_bonus = 10000,
			   .principal = 50000 };
	const struct wants_account a = { .is_active = true,
					 .pool = &pool,
					 .n_holders = 1,
					 .holders = { { A, 10000, true, 0, 1, &s } } };
	const struct refill_case c = {
		.type = &type, .account = &a, .stream = B, .is_online = true, .quota_left = HELD_MAX
	};

	(void)state;
	assert_int_equal(account_put(&pool, &s), 0);
	s.principal = 0;
	s.bonus = 10000;
	assert_int_equal(refill_decide(&c, &order).amount, 40000);
	type.consumption = TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST;
	assert_int_equal(refill_decide(&c, &order).amount, 30000);
}

static void a_store_with_very_many_slices_ends_its_refill(void **state)
{
	static struct spending_order order;
	static struct account pool;
	const struct wants_account a = { .is_active = true, .pool = &pool };
	struct refill_case c = { .type = rules_account_type(NULL, "default"),
				 .account = &a,
				 .stream = A,
				 .n_slices = REFILL_MAX_SLICES - 1,
				 .is_online = true,
				 .quota_left = HELD_MAX };

	(void)state;
	pool.slices[pool.n_slices++] = (struct slice){ .unit = TRIB__V1__UNIT__UNIT_VALUE,
						       .principal = 500,
						       .expires = LOT_NEVER,
						       .principal_expires = LOT_NEVER };
	assert_int_equal(refill_decide(&c, &order).amount, 500);
	c.n_slices++;
	assert_int_equal(refill_decide(&c, &order).amount, 0);
	assert_false(refill_decide(&c, &order).stays_due);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_target_is_two_thirds_within_its_bounds),
		cmocka_unit_test(a_sale_in_a_third_store_ends_the_row),
		cmocka_unit_test(only_a_grant_with_the_present_pin_to_the_same_host_counts),
		cmocka_unit_test(only_another_stores_surplus_is_a_return_that_causes_a_refill),
		cmocka_unit_test(a_short_pool_is_granted_only_if_no_return_is_coming),
		cmocka_unit_test(a_refill_leaves_room_for_a_bonus_that_is_coming_back),
		cmocka_unit_test(a_store_with_very_many_slices_ends_its_refill),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
