/* Worked money examples for received_redirect() of payout.h: what the receiver of a package gets for the part that
 * the buyer's lot of P100000 B20000 has paid. docs/internals/members/cards.md has the rules.
 *
 * Pro rata, the price of 79900 takes P66584 B13316. The lot's share of principal, 5/6, is 66583. */
#include "tests/unit/hq/salon_fixture.h"

#define PRINCIPAL_FIRST TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST
#define BONUS_FIRST TRIB__V1__CONSUMPTION__CONSUME_BONUS_FIRST

enum cause {
	NO_REFUND,
	CUSTOMER,
	MERCHANT
};

static const struct received_case {
	const char *name;
	int64_t from_balance;
	enum cause cause;
	Trib__V1__Consumption how; /* 0: pro rata */
	bool has_bonus_expired; /* before the purchase */
	int64_t spent, removed_bonus; /* after it */
	enum cause buyers_refund; /* of the lot's rest */

	int64_t principal; /* of the new lot; the rest of `from_balance` is its bonus */
	int64_t above_share, uncharged;
} cases[] = {
	{ "customers_cause_charges_all_bonus", 79900, CUSTOMER, .principal = 59900 },
	{ "buyers_spending_changes_nothing", 79900, CUSTOMER, .spent = 40000, .principal = 59900 },
	{ "value_up_to_the_bonus_is_no_money", 20000, CUSTOMER, .principal = 0 },
	{ "first_fen_above_the_bonus_is_money", 20001, CUSTOMER, .principal = 1 },
	{ "removed_bonus_is_not_charged", 79900, CUSTOMER, .removed_bonus = 5000,
	  .principal = 64900 },
	{ "expired_bonus_is_not_charged", 79900, CUSTOMER, .has_bonus_expired = true,
	  .principal = 79900, .above_share = 13317 },
	{ "ten_fen_above_the_share_are_rounding", 60, CUSTOMER, .has_bonus_expired = true,
	  .principal = 60 },
	{ "eleven_fen_above_the_share_bind_the_buyer", 61, CUSTOMER, .has_bonus_expired = true,
	  .principal = 61, .above_share = 11 },

	{ "merchants_cause_gives_the_share", 79896, MERCHANT, .principal = 66580 },
	{ "share_is_rounded_down", 79897, MERCHANT, .principal = 66580 },
	{ "more_principal_paid_gives_only_the_share", 79900, MERCHANT, PRINCIPAL_FIRST,
	  .principal = 66583 },
	{ "less_principal_paid_is_the_limit", 79900, MERCHANT, BONUS_FIRST, .principal = 59900 },
	{ "buyers_last_fen_limits_it_to_the_share", 79900, MERCHANT, .has_bonus_expired = true,
	  .spent = 20099, .principal = 66583 },
	{ "without_a_rest_it_is_at_least_the_customers_amount", 79900, MERCHANT,
	  .has_bonus_expired = true, .spent = 20100, .principal = 79900, .above_share = 13317 },
	{ "without_a_rest_it_is_at_least_the_share", 79900, MERCHANT, .spent = 40100,
	  .principal = 66583 },

	/* An open lot would give 59900. What the receiver gets beyond that is uncharged. */
	{ "refunded_lot_gives_the_principal_that_paid", 79900, CUSTOMER, .buyers_refund = CUSTOMER,
	  .principal = 66584, .uncharged = 6684 },
	{ "bonus_that_the_buyers_refund_voided_is_not_charged", 79900, CUSTOMER, PRINCIPAL_FIRST,
	  .buyers_refund = CUSTOMER, .principal = 79900, .above_share = 13317, .uncharged = 20000 },
	{ "buyers_refund_fixes_the_merchants_cause", 79900, CUSTOMER, PRINCIPAL_FIRST,
	  .buyers_refund = MERCHANT, .principal = 66583, .uncharged = 6683 },
	{ "buyers_refund_fixes_the_customers_cause", 79900, MERCHANT, .spent = 40000,
	  .buyers_refund = CUSTOMER, .principal = 60000, .uncharged = 100 },
	{ "removed_bonus_does_not_count_as_uncharged", 79900, CUSTOMER, .removed_bonus = 5000,
	  .buyers_refund = CUSTOMER, .principal = 66584, .uncharged = 1684 },
	{ "uncharged_is_at_most_the_money", 6000, CUSTOMER, .buyers_refund = CUSTOMER,
	  .principal = 5000, .uncharged = 5000 },
	{ "refund_that_voided_no_bonus_is_not_final", 79900, CUSTOMER, .has_bonus_expired = true,
	  .buyers_refund = CUSTOMER, .principal = 79900, .above_share = 13317 },
};

/* Cancel the unused package onto the receiver's card. */
static const Trib__V1__Entry *cancel(const Trib__V1__Entry *package, const struct buyer *buyer,
				     enum cause cause)
{
	struct cancel_case *c = salon_cancel_case(package, PACKAGE_PRICE_FEN);

	c->buyer = buyer;
	c->asked.is_by_merchant = cause == MERCHANT;
	return salon_cancel(c);
}

static void check_case(void **state)
{
	const struct received_case *c = *state;
	const Trib__V1__Entry *top_up = salon_top_up(100000), *package;
	const Trib__V1__SliceBack *back;
	int64_t bonus = c->from_balance - c->principal;
	struct buyer *buyer;

	if (c->how != 0)
		salon->type.consumption = c->how;
	if (c->has_bonus_expired)
		salon_expire();
	package = salon_buy_package(c->from_balance);
	if (c->spent > 0)
		salon_sell(c->spent);
	if (c->buyers_refund != NO_REFUND)
		salon_refund_top_up(top_up, c->buyers_refund == MERCHANT);
	buyer = salon_transfer();
	buyer->lots[0].record.removed_bonus = c->removed_bonus;

	back = cancel(package, buyer, c->cause)->refund_top_up->slices_back[0];

	assert_int_equal(back->principal, c->principal);
	assert_balance(salon, PACKAGE_PRICE_FEN - bonus, bonus);
	assert_int_equal(back->n_paying_lots, c->above_share + c->uncharged > 0);
	if (back->n_paying_lots > 0) {
		assert_int_equal(back->paying_lots[0]->lot, top_up->effects[0]->lot);
		assert_int_equal(back->paying_lots[0]->above_share, c->above_share);
		assert_int_equal(back->paying_lots[0]->uncharged, c->uncharged);
		assert_int_equal(back->paying_lots[0]->final_refunds, c->uncharged > 0);
	}
}

static const struct credit_case {
	const char *name;
	bool is_doubtful;
	int64_t principal, bonus;
} credit_cases[] = {
	{ "credit_that_was_money_stays_money", false, 79900, 0 },
	{ "credit_that_may_have_been_bonus_is_bonus", true, 0, 79900 },
};

static void check_credit(void **state)
{
	const struct credit_case *c = *state;
	const Trib__V1__Entry *package;
	struct buyer *buyer;

	cancel(salon_buy_package(0), NULL, CUSTOMER);
	package = salon_buy_package(79900);
	buyer = salon_transfer();
	buyer->has_doubtful_credit = c->is_doubtful;

	cancel(package, buyer, CUSTOMER);

	assert_balance(salon, c->principal, c->bonus);
}

/* The buyer's own refund would go into the credit lot, which has no bonus. */
static void lot_whose_principal_has_expired_is_still_charged(void **state)
{
	const Trib__V1__Entry *package;

	(void)state;
	salon->type.has_principal_days = 1;
	salon->type.principal_days = 1095;
	salon_top_up(100000);
	package = salon_buy_package(79900);
	store_set_day(salon, salon->t.today + 1096);

	cancel(package, salon_transfer(), CUSTOMER);

	assert_balance(salon, 59900, 20000);
}

static void seller_issues_one_lasting_lot_for_two_and_bears_its_bonus(void **state)
{
	const Trib__V1__SliceEffect *lot;
	const Trib__V1__Entry *package;

	(void)state;
	salon_top_up(100000);
	salon_sell(90000);
	salon_top_up(100000);
	salon->t.node = STORE_NODE + 1;
	package = salon_buy_package(79900);

	lot = refund_new_lot(cancel(package, salon_transfer(), CUSTOMER));

	assert_int_equal(lot->principal, (30000 - 20000) + (49900 - 20000));
	assert_int_equal(lot_issuer(lot->lot), STORE_NODE + 1);
	assert_int_equal(bearers_bear(lot->terms, lot->bonus).issuer, 40000);
	assert_false(lot->terms->has_expires);
}

int main(void)
{
	ADD_TABLE(cases, check_case);
	ADD_TABLE(credit_cases, check_credit);
	ADD_TEST(lot_whose_principal_has_expired_is_still_charged);
	ADD_TEST(seller_issues_one_lasting_lot_for_two_and_bears_its_bonus);
	return case_table_run(salon_setup, salon_teardown);
}
