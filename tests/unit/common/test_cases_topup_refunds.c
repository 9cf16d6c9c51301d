/* Worked money examples U1 to U6: what a refund of a top-up pays out, of an account with P50000
 * B10000 in one lot. The order in which value is consumed must not matter. */
#include "tests/unit/common/till_fixture.h"

#define PAID 50000
#define BONUS 10000

static char rule_id[] = "charge";

struct used {
	struct receipt top_up, sale;
};

static struct used use(struct store *s, Trib__V1__Consumption how, int64_t used)
{
	static const int64_t steps[][2] = { { PAID, BONUS } };
	struct used x = { .sale = { 0 } };

	s->type.consumption = how;
	s->points.points = 0;
	store_add_ladder(s, rule_id, false, 1, steps);
	assert_int_equal(store_top_up(s, PAID), CODE_OK);
	x.top_up = store_keep_receipt(s);
	if (used > 0) {
		assert_int_equal(store_sell(s, used), CODE_OK);
		x.sale = store_keep_receipt(s);
	}
	return x;
}

/* Check what is paid out after `used` was used, for each order of consumption; nothing of the lot
 * may be left. Then all goods come back: in the end the member has what they paid. */
static void check(int64_t used, bool is_by_merchant, int64_t paid_out)
{
	for (int how = 1; how <= 3; how++) {
		void *state;
		struct store *s;
		struct used x;

		assert_int_equal(store_setup(&state), 0);
		s = state;
		x = use(s, (Trib__V1__Consumption)how, used);
		assert_int_equal(store_refund_top_up_by(s, &x.top_up, is_by_merchant), CODE_OK);
		assert_int_equal(s->entry->refund_top_up->amount, paid_out);
		assert_int_equal(s->entry->refund_top_up->paid_out->amount, paid_out);
		assert_int_equal(s->entry->refund_top_up->used, used);
		assert_balance(s, 0, 0);
		assert_int_equal(s->clearing[TENDER_CASH], PAID - paid_out);
		if (used > 0) {
			assert_int_equal(store_refund(s, &x.sale, 0), CODE_OK);
			assert_balance(s, PAID - paid_out, 0);
			assert_int_equal(s->ledger[LEDGER_PROMOTION_COST][LEDGER_UNIT_MONEY], 0);
		}
		assert_int_equal(store_teardown(&state), 0);
	}
}

static void U1_what_was_not_used_is_paid_back_whole(void **state)
{
	(void)state;
	check(0, false, 50000);
	check(0, true, 50000);
}

static void U2_goods_come_off_what_the_customer_paid(void **state)
{
	(void)state;
	check(20000, false, 30000);
}

static void U3_the_merchant_pays_back_by_the_ratio(void **state)
{
	(void)state;
	check(20000, true, 33334);
}

static void U4_the_customer_gets_nothing_back_but_never_owes(void **state)
{
	(void)state;
	check(55000, false, 0);
}

static void U5_the_merchant_pays_for_the_bonus_too(void **state)
{
	(void)state;
	check(55000, true, 4167);
}

static void U6_what_came_back_was_not_used(void **state)
{
	struct store *s = *state;
	struct used x = use(s, TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST, 20000);

	assert_int_equal(store_refund(s, &x.sale, 5000), CODE_OK);
	assert_int_equal(store_refund_top_up(s, &x.top_up, 35000), CODE_OK);
	assert_balance(s, 0, 0);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(U1_what_was_not_used_is_paid_back_whole),
		cmocka_unit_test(U2_goods_come_off_what_the_customer_paid),
		cmocka_unit_test(U3_the_merchant_pays_back_by_the_ratio),
		cmocka_unit_test(U4_the_customer_gets_nothing_back_but_never_owes),
		cmocka_unit_test(U5_the_merchant_pays_for_the_bonus_too),
		CASE(U6_what_came_back_was_not_used),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
