/* Worked money examples for packages and memberships: their limits at a till and in sale_refund.h,
 * each with a case on both sides. */
#include "tests/unit/hq/salon_fixture.h"

#include "common/core/ledger/membership.h"
#include "common/core/till/membership_plan.h"
#include "hq/core/sale_refund.h"

static Trib__V1__Entry decided;

static enum code use(int64_t uses, bool is_manager)
{
	const struct sale_command cmd = { .package = { "massage", uses, 0, is_manager } };

	trib__v1__entry__init(&decided);
	return sale_decide(&salon->t, &salon->acc, &cmd, &salon->draft, &decided, &salon->facts);
}

static enum code refund(const Trib__V1__Entry *sale, int64_t amount)
{
	const struct refund_command cmd = { .has_amount = true, .amount = amount };

	trib__v1__entry__init(&decided);
	return refund_decide(&salon->t, &salon->acc, &(struct receipt){ .entry = sale }, &cmd,
			     &salon->draft, &decided, &salon->facts);
}

static void K3_package_serves_its_last_use_and_no_more(void **state)
{
	(void)state;
	salon_buy_package(0);
	salon_use(11);
	assert_int_equal(use(1, false), CODE_OK);
	assert_int_equal(use(2, false), CODE_USES_SHORT);
}

static void K12_only_a_manager_serves_after_the_last_day(void **state)
{
	Trib__V1__Package package = *salon->rules.packages[0], *packages[] = { &package };

	(void)state;
	package.has_valid_days = 1;
	package.valid_days = 365;
	salon->rules.packages = packages;
	store_set_day(salon, day_of(2027, 3, 10));
	salon_buy_package(0);
	store_set_day(salon, day_of(2028, 3, 9));
	assert_int_equal(use(1, false), CODE_OK);
	store_set_day(salon, day_of(2028, 3, 10));
	assert_int_equal(use(1, false), CODE_PACKAGE_EXPIRED);
	assert_int_equal(use(1, true), CODE_OK);
}

static void uses_come_back_only_whole(void **state)
{
	const Trib__V1__Entry *sale;

	(void)state;
	salon_buy_package(0);
	sale = salon_use(2);
	assert_int_equal(refund(sale, 7999), CODE_BAD_VALUE);
	assert_int_equal(refund(sale, 8000), CODE_OK);
	assert_int_equal(refund(sale, 8001), CODE_BAD_VALUE);
	assert_int_equal(refund(sale, 16000), CODE_OK);
}

/* HQ has paid the tender's 49900 and 22000 of the balance's 30000. Then uses were refunded into the
 * credit lot. Hosts that did not know of each other may have given more than the missing 8000. */
static void balance_gets_back_no_more_than_it_paid(void **state)
{
	struct receipt of = { .n_lots = 2, .lots = salon->records };
	struct slice credit;

	(void)state;
	salon_top_up(30000);
	of.entry = salon_buy_package(30000);
	salon_use(1);
	salon_refund_top_up(of.entry, false);
	assert_int_equal(slice_from_effect(of.entry->effects[0], &credit), 0);
	credit = payout_credit_terms(&credit);
	for (credit.principal = 7999; credit.principal <= 8001; credit.principal++) {
		salon->records[1].given = 71900 + credit.principal;
		assert_int_equal(account_put(&salon->acc, &credit), 0);
		trib__v1__entry__init(&decided);
		assert_int_equal(top_up_refund_decide(&salon->t, &salon->acc, &of,
						      &(struct refund_command){ 0 }, &salon->draft,
						      &decided, &salon->facts),
				 CODE_OK);
		assert_int_equal(decided.refund_top_up->to_balance,
				 credit.principal == 7999 ? 7999 : 8000);
	}
}

/* The period has the days 101 to 131, and has cost 2500. */
static const struct days_case {
	const char *name;
	int32_t day;
	int64_t refunded;
	bool is_given;
	int64_t due;
} days_cases[] = {
	{ "D6_period_that_has_not_begun_is_refunded_whole", 100, 0, false, 2500 },
	{ "first_day_is_earned_when_it_begins", 101, 0, false, 2420 },
	{ "D7_refund_is_rounded_up", 111, 0, false, 1613 },
	{ "last_day_is_refunded_on_the_day_before", 130, 0, false, 81 },
	{ "D8_nothing_is_left_on_the_last_day", 131, 0, false, 0 },
	{ "gesture_comes_off_the_refund", 111, 1612, false, 1 },
	{ "member_never_owes_for_a_gesture", 111, 1614, false, 0 },
	{ "giver_gets_no_refund", 111, 0, true, 0 },
};

static void check_days(void **state)
{
	const struct days_case *c = *state;
	Trib__V1__Membership days = { .first_day = 101, .last_day = 131 };
	const Trib__V1__MembershipFact period = { .membership = &days,
						  .begins = 101,
						  .paid = 2500,
						  .refunded = c->refunded,
						  .has_given_on = c->is_given,
						  .given_on = 111,
						  .days_when_given = 11 };

	assert_int_equal(membership_refund(&period, c->day), c->due);
}

static const struct gesture_case {
	const char *name;
	int32_t days_later;
	int64_t amount;
	bool ends;
} gesture_cases[] = {
	{ "refund_of_the_days_left_ends_the_year", 0, 365000, true },
	{ "one_fen_less_is_a_gesture", 0, 364999, false },
	{ "whole_price_ends_a_year_without_days_left", 365, YEAR_PRICE_FEN, true },
	{ "less_than_that_price_is_a_gesture", 365, YEAR_PRICE_FEN - 1, false },
};

static void check_gesture(void **state)
{
	const struct gesture_case *c = *state;
	const Trib__V1__Entry *year = salon_buy_year(0);

	store_set_day(salon, salon->t.today + c->days_later);
	assert_int_equal(refund(year, c->amount), CODE_OK);
	assert_int_equal(decided.refund->has_days_used, c->ends);
}

/* A year from day 101 has cost 36500. A month may follow it. */
static const struct tier_case {
	const char *name;
	int32_t ended_on; /* by the year's refund; 0: its order is cancelled */
	int32_t month_sold_on; /* 0: there is none */
	int32_t day;
	bool holds;
} tier_cases[] = {
	{ "refunded_tier_ends_at_once", 110, 0, 110, false },
	{ "cancelled_tier_ends_at_once", 0, 0, 101, false },
	{ "later_period_keeps_the_tier_on_the_day_of_a_refund", 110, 102, 110, true },
	{ "store_that_is_still_in_yesterday_keeps_it_too", 110, 102, 109, true },
	{ "ST1_old_cancel_does_not_end_a_tier_that_may_be_renewed", 0, 101, 140, true },
};

static void check_tier(void **state)
{
	const struct tier_case *c = *state;
	static char gold[] = "gold";
	Trib__V1__Membership year_days = { .tier = gold, .first_day = 101, .last_day = 465 };
	Trib__V1__Membership month_days = { .tier = gold, .first_day = 466, .last_day = 495 };
	int32_t used = c->ended_on > 0 ? c->ended_on - 100 : 0;
	Trib__V1__MembershipFact year = { .seq = 1,
					  .membership = &year_days,
					  .paid = 36500,
					  .sold_on = 101,
					  .refunded = 36500 - 100 * used,
					  .has_days_used = used > 0,
					  .days_used = used,
					  .ended_on = c->ended_on };
	Trib__V1__MembershipFact month = {
		.seq = 2, .membership = &month_days, .paid = 3000, .sold_on = c->month_sold_on
	};
	Trib__V1__MembershipFact *sold[] = { &year, &month };
	Trib__V1__MembershipFacts f = { .n_sold = c->month_sold_on > 0 ? 2 : 1, .sold = sold };
	struct tier_list paid = { 1, { "gold" } }, held;

	memberships_queue(&f);
	memberships_filter_tiers(&f, &paid, c->day, &held);
	assert_int_equal(held.n, c->holds);
}

static void plan_by_days_counts_its_first_day(void **state)
{
	(void)state;
	for (int32_t days = 1; days <= 2; days++) {
		const Trib__V1__MembershipPlan plan = { .days = days };

		assert_int_equal(membership_of_plan(&salon->t, &plan, 101).last_day, 100 + days);
	}
}

/* A piece can be left when all money is back, as a free one is. Only a till takes it back. */
static void support_refunds_the_last_fen_but_no_goods_without_money(void **state)
{
	const struct sale_line line = { .sku = "oil", .qty_milli = 1000, .amount = 700 };
	const struct sale_command cmd = { .amount = 700, .n_lines = 1, .lines = &line };
	struct sale_refund how = { .day = salon->t.today, .decision_no = 9 };
	const Trib__V1__Returned returned = { .n_qty_milli = 1,
					      .qty_milli = &(int64_t){ 0 },
					      .n_amounts = 1,
					      .amounts = &how.of.refunded };
	struct sale_refund_sums sums;

	(void)state;
	assert_int_equal(store_top_up(salon, 700), CODE_OK);
	assert_int_equal(store_sell_command(salon, &cmd), CODE_OK);
	how.of = store_keep_receipt(salon);
	how.of.returned = &returned;
	how.of.refunded = 699;
	assert_int_equal(sale_refund_decide(&salon->acc, &how, &salon->draft, &decided, &sums),
			 CODE_OK);
	assert_int_equal(sums.amount, 1);
	how.of.refunded = 700;
	assert_int_equal(sale_refund_decide(&salon->acc, &how, &salon->draft, &decided, &sums),
			 CODE_REFUND_EXCEEDS_SALE);
}

int main(void)
{
	ADD_TEST(K3_package_serves_its_last_use_and_no_more);
	ADD_TEST(K12_only_a_manager_serves_after_the_last_day);
	ADD_TEST(uses_come_back_only_whole);
	ADD_TEST(balance_gets_back_no_more_than_it_paid);
	ADD_TABLE(days_cases, check_days);
	ADD_TABLE(gesture_cases, check_gesture);
	ADD_TABLE(tier_cases, check_tier);
	ADD_TEST(plan_by_days_counts_its_first_day);
	ADD_TEST(support_refunds_the_last_fen_but_no_goods_without_money);
	return case_table_run(salon_setup, salon_teardown);
}
