/* Worked money examples E1 to E3: the bonus expires, and the principal stays. */
#include "tests/unit/common/till_fixture.h"

static char rule_id[] = "bonus";

/* Pay 50000 and get 5000 for 30 days. */
static struct receipt top_up(struct store *s)
{
	static const int64_t steps[][2] = { { 50000, 5000 } };
	Trib__V1__TopUpRule *rule = store_add_ladder(s, rule_id, false, 1, steps);

	rule->has_expires_days = 1;
	rule->expires_days = 30;
	s->points.points = 0;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	return store_keep_receipt(s);
}

/* Check what is left on day 30, and then on day 31, before and after the expiry is written. */
static void check(struct store *s, int64_t principal, int64_t bonus)
{
	store_set_day(s, s->t.today + 30);
	assert_balance(s, principal, bonus);
	assert_false(store_expire(s));
	store_set_day(s, s->t.today + 1);
	assert_balance(s, principal, 0);
	assert_true(store_expire(s));
	assert_moved(s, 0, -bonus);
	assert_balance(s, principal, 0);
	assert_false(store_expire(s)); /* once */
	assert_int_equal(s->ledger[LEDGER_BONUS][LEDGER_UNIT_BONUS], 0);
	assert_int_equal(s->ledger[LEDGER_BREAKAGE][LEDGER_UNIT_MONEY], 0);
}

static void E1_only_the_bonus_expires(void **state)
{
	struct store *s = *state;

	top_up(s);
	check(s, 50000, 5000);
	assert_int_equal(store_sell(s, 50001), CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(store_sell(s, 50000), CODE_OK);
}

static void E2_after_a_sale_the_rest_of_the_bonus_expires(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);

	assert_int_equal(store_sell(s, 11000), CODE_OK);
	check(s, 40000, 4000);
	/* Expired value does not count as used. */
	assert_int_equal(store_refund_top_up(s, &of, 39000), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->expired, 4000);
}

static void E3_what_was_paid_expires_after_principal_days_and_never_sooner(void **state)
{
	struct store *s = *state;

	s->type.has_principal_days = 1;
	s->type.principal_days = 1095;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	s->type.principal_days = 1; /* later rules change nothing for money that was paid before */
	store_set_day(s, s->t.today + 1095);
	assert_false(store_expire(s));
	assert_balance(s, 50000, 0);
	store_set_day(s, s->t.today + 1);
	assert_balance(s, 0, 0);
	assert_true(store_expire(s));
	assert_moved(s, -50000, 0);
	assert_int_equal(s->ledger[LEDGER_BREAKAGE][LEDGER_UNIT_MONEY], 50000);
}

#define CASE(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		CASE(E1_only_the_bonus_expires),
		CASE(E2_after_a_sale_the_rest_of_the_bonus_expires),
		CASE(E3_what_was_paid_expires_after_principal_days_and_never_sooner),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
