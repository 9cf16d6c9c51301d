/* Tests top_up_limits.h: what top-ups may bring onto an account. */
#include "common/core/till/top_up_limits.h"

#include "tests/unit/common/till_fixture.h"

#define BARCODE INT64_C(690123456789)

/* A store whose rules set no limits, as those of older versions. */
static struct store *start(void **state, enum account_member member)
{
	struct store *s = *state;

	s->type.has_anonymous_max = s->type.has_top_up_max = s->type.has_balance_max = 0;
	s->acc.member = (int32_t)member;
	return s;
}

static void assert_limited(struct store *s, int64_t paid, int64_t max, int64_t principal)
{
	assert_int_equal(store_top_up(s, paid), CODE_LIMIT_EXCEEDED);
	assert_int_equal(s->facts.payable, paid);
	assert_int_equal(s->facts.limits.top_up_max, max);
	assert_int_equal(s->facts.limits.balance_max, max);
	assert_int_equal(s->facts.principal, principal);
}

static void without_limits_in_the_rules_a_member_may_have_500000(void **state)
{
	struct store *s = start(state, ACCOUNT_WITH_MEMBER);

	assert_limited(s, BARCODE, 500000, 0);
	assert_limited(s, 500001, 500000, 0);
	assert_int_equal(store_top_up(s, 499999), CODE_OK);
	assert_limited(s, 2, 500000, 499999);
	assert_int_equal(store_top_up(s, 1), CODE_OK);
	assert_limited(s, 1, 500000, 500000);
}

static void a_card_without_a_member_may_have_100000(void **state)
{
	struct store *s = start(state, ACCOUNT_WITHOUT_MEMBER);

	assert_limited(s, 100001, 100000, 0);
	assert_int_equal(store_top_up(s, 100000), CODE_OK);
	assert_limited(s, 1, 100000, 100000);
	assert_int_equal(store_sell(s, 30000), CODE_OK);
	assert_limited(s, 30001, 100000, 70000);
	assert_int_equal(store_top_up(s, 30000), CODE_OK);
}

static void an_account_of_which_nobody_reported_counts_as_a_members(void **state)
{
	struct store *s = start(state, ACCOUNT_MEMBER_UNKNOWN);

	assert_limited(s, 500001, 500000, 0);
	assert_int_equal(store_top_up(s, 500000), CODE_OK);
}

static void the_limits_of_the_account_type_hold_for_all_its_accounts(void **state)
{
	struct store *s = start(state, ACCOUNT_WITHOUT_MEMBER);

	s->type.has_top_up_max = s->type.has_balance_max = 1;
	s->type.top_up_max = 300;
	s->type.balance_max = 500;
	assert_int_equal(store_top_up(s, 301), CODE_LIMIT_EXCEEDED);
	assert_int_equal(store_top_up(s, 300), CODE_OK);
	assert_int_equal(store_top_up(s, 201), CODE_LIMIT_EXCEEDED);
	assert_int_equal(store_top_up(s, 200), CODE_OK);
	s->type.has_balance_max = 0; /* the other limit stays */
	assert_int_equal(store_top_up(s, 301), CODE_LIMIT_EXCEEDED);
	assert_int_equal(store_top_up(s, 300), CODE_OK);
	s->type.top_up_max = 0;
	assert_int_equal(store_top_up(s, 1), CODE_LIMIT_EXCEEDED);
}

static void bonuses_do_not_count(void **state)
{
	static const int64_t steps[][2] = { { 50000, 10000 } };
	static char id[] = "charge";
	struct store *s = start(state, ACCOUNT_WITHOUT_MEMBER);

	store_add_ladder(s, id, true, 1, steps);
	assert_int_equal(store_top_up(s, 100000), CODE_OK);
	assert_balance(s, 100000, 20000);
	assert_limited(s, 1, 100000, 100000);
}

static void money_in_other_stores_counts(void **state)
{
	struct store *s = start(state, ACCOUNT_WITHOUT_MEMBER);

	s->acc.elsewhere = (struct balance){ .principal = 60000, .bonus = 70000 };
	assert_limited(s, 40001, 100000, 60000);
	assert_true(s->facts.is_old_news); /* it may be spent by now */
	assert_int_equal(store_top_up(s, 40000), CODE_OK);
	assert_limited(s, 400001, 100000, 100000);
	assert_true(s->facts.is_old_news); /* and a member may be named */
	assert_limited(s, 460001, 100000, 100000);
	assert_false(s->facts.is_old_news);
}

static void a_refund_onto_the_card_has_no_limit(void **state)
{
	struct store *s = start(state, ACCOUNT_WITHOUT_MEMBER);
	struct receipt sale;

	assert_int_equal(store_top_up(s, 100000), CODE_OK);
	assert_int_equal(store_sell(s, 100000), CODE_OK);
	sale = store_keep_receipt(s);
	assert_int_equal(store_top_up(s, 100000), CODE_OK);
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_balance(s, 200000, 0);
	assert_limited(s, 1, 100000, 200000);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(without_limits_in_the_rules_a_member_may_have_500000),
		TEST(a_card_without_a_member_may_have_100000),
		TEST(an_account_of_which_nobody_reported_counts_as_a_members),
		TEST(the_limits_of_the_account_type_hold_for_all_its_accounts),
		TEST(bonuses_do_not_count),
		TEST(money_in_other_stores_counts),
		TEST(a_refund_onto_the_card_has_no_limit),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
