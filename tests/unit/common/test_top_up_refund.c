/* Tests top_up_refund_decide() of till.h. */
#include "tests/unit/common/till_fixture.h"

#include <string.h>

#include "common/core/till/issued_lot.h"

static char rule_id[] = "charge";

/* A top-up of P50000 B10000 and 100 points, seq 1000. */
static struct receipt top_up(struct store *s)
{
	static const int64_t steps[][2] = { { 50000, 10000 } };

	store_add_ladder(s, rule_id, false, 1, steps)->steps[0]->points = 100;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	return store_keep_receipt(s);
}

static int64_t total_of(const struct store *s, enum total_kind kind, enum tender_kind tender,
			enum ledger_unit unit)
{
	for (size_t i = 0; i < s->fold.n_totals; i++) {
		const struct day_total *t = &s->fold.totals[i];

		if (t->kind == (int)kind && t->tender == (int)tender && t->unit == (int)unit)
			return t->amount;
	}
	return -1;
}

static void a_top_up_not_spent_is_paid_back_whole(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);
	const Trib__V1__RefundTopUp *b;

	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	b = s->entry->refund_top_up;
	assert_int_equal(b->of_seq, of.entry->seq);
	assert_int_equal(b->amount, 50000);
	assert_int_equal(b->bonus, 10000);
	assert_string_equal(b->paid_out->type, "cash");
	assert_int_equal(b->paid_out->amount, 50000);
	assert_int_equal(b->points_clawed_back, 100);
	assert_int_equal(b->rest, 0);
	assert_balance(s, 0, 0);
	assert_int_equal(store_balance(s).points, 0);
	assert_int_equal(s->clearing[TENDER_CASH], 0);
	assert_int_equal(s->ledger[LEDGER_ISSUED][LEDGER_UNIT_BONUS], 0);
	assert_int_equal(total_of(s, TOTAL_REFUND_TOP_UP, TENDER_CASH, LEDGER_UNIT_MONEY), 50000);
	assert_int_equal(total_of(s, TOTAL_REFUND_TOP_UP, TENDER_NONE, LEDGER_UNIT_BONUS), 10000);
	assert_int_equal(total_of(s, TOTAL_REFUND_TOP_UP, TENDER_NONE, LEDGER_UNIT_POINTS), 100);

	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_REFUND_EXCEEDS_SALE);
	assert_int_equal(s->facts.rest, 0);
}

static void goods_that_were_bought_come_off_what_is_paid_back(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);

	s->points.points = 0;
	assert_int_equal(store_sell(s, 12345), CODE_OK); /* S1: leaves P39712 B7943 */
	assert_int_equal(store_refund_top_up(s, &of, 37656), CODE_REFUND_EXCEEDS_SALE);
	assert_int_equal(s->facts.rest, 37655);
	assert_int_equal(s->facts.payable, 50000);
	assert_int_equal(store_refund_top_up(s, &of, 37654), CODE_BAD_VALUE);
	assert_string_equal(s->facts.param, "amount");
	assert_string_equal(s->facts.detail.en,
			    "a top-up can be refunded only as a whole: remove amount");
	assert_int_equal(store_refund_top_up(s, &of, -1), CODE_BAD_VALUE);
	assert_int_equal(store_refund_top_up(s, &of, 37655), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->bonus, 7943);
	assert_int_equal(s->entry->refund_top_up->rest, 12345);
	assert_int_equal(s->entry->refund_top_up->points_clawed_back, 100);
	assert_int_equal(store_balance(s).points, 0);
	assert_int_equal(s->clearing[TENDER_CASH], 12345);
	/* The member pays for the 2057 of the bonus that they used. */
	assert_int_equal(s->ledger[LEDGER_PROMOTION_COST][LEDGER_UNIT_MONEY], 0);
}

static void goods_that_come_back_later_are_principal(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s), sale;
	const Trib__V1__Refund *r;

	s->points.points = 0;
	assert_int_equal(store_sell(s, 12345), CODE_OK); /* takes P10288 B2057 */
	sale = store_keep_receipt(s);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(store_refund(s, &sale, 5000), CODE_OK);
	r = s->entry->refund;
	assert_int_equal(r->n_back, 1);
	assert_int_equal(r->back[0]->lot, lot_credit(store_lot(of.entry->seq)));
	assert_int_equal(r->back[0]->principal, 5000);
	assert_int_equal(r->back[0]->bonus, 0);
	assert_int_equal(r->back[0]->expired_bonus, 0);
	assert_balance(s, 5000, 0); /* an ordinary slice: it can be spent */
	assert_int_equal(store_sell(s, 167), CODE_OK);

	/* The slice can be paid back as well. */
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->amount, 4833);
	assert_int_equal(s->entry->refund_top_up->rest, 50000 - 37655 - 4833);
	assert_int_equal(s->entry->refund_top_up->points_clawed_back, 0);
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_balance(s, 7345, 0);
	assert_int_equal(s->ledger[LEDGER_BONUS][LEDGER_UNIT_BONUS], 0);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->rest, 167);
	assert_int_equal(s->acc.points_owed, 0);
}

static void a_bonus_that_is_left_pays_nothing_back(void **state)
{
	struct store *s = *state;
	struct receipt of;

	s->type.consumption = TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST;
	of = top_up(s);
	assert_int_equal(store_sell(s, 50000), CODE_OK);
	assert_balance(s, 0, 10000);
	assert_int_equal(store_refund_top_up(s, &of, 1), CODE_REFUND_EXCEEDS_SALE);
	assert_balance(s, 0, 10000);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->amount, 0);
	assert_balance(s, 0, 0);
}

static void points_spent_since_become_debt(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);

	assert_int_equal(store_redeem(s, 70), CODE_OK);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->points_clawed_back, 100);
	assert_int_equal(store_balance(s).points, 0);
	assert_int_equal(s->acc.points_owed, 70);
}

static void points_spent_since_refuse_it_where_the_rules_say_so(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);

	s->type.clawback = TRIB__V1__CLAWBACK__CLAWBACK_REFUSE;
	assert_int_equal(store_redeem(s, 70), CODE_OK);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_POINTS_SHORT);
	assert_int_equal(s->facts.points_held, 30);
	assert_int_equal(s->facts.points_wanted, 100);
	assert_balance(s, 50000, 10000);
	store_put_points(s, POINTS_LOT_NEVER, 100);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->acc.points_owed, 0);
}

static void only_a_whole_top_up_is_cancelled(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s), sale;

	assert_int_equal(store_sell(s, 1), CODE_OK);
	sale = store_keep_receipt(s);
	assert_int_equal(store_cancel_top_up(s, &of), CODE_INSUFFICIENT_BALANCE);
	memcpy(s->acc.home_store, "0101", 5);
	assert_int_equal(store_cancel_top_up(s, &of), CODE_INSUFFICIENT_HERE);
	s->acc.home_store[0] = '\0';
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_int_equal(store_cancel_top_up(s, &of), CODE_OK);
	assert_balance(s, 0, 0);
	assert_int_equal(store_cancel_top_up(s, &of), CODE_INSUFFICIENT_BALANCE);
}

static void a_top_up_whose_bonus_expired_is_paid_back_whole(void **state)
{
	static const int64_t steps[][2] = { { 50000, 10000 } };
	struct store *s = *state;
	Trib__V1__TopUpRule *rule = store_add_ladder(s, rule_id, false, 1, steps);
	struct receipt of;

	rule->has_expires_days = 1;
	rule->expires_days = 1;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	of = store_keep_receipt(s);
	store_set_day(s, s->t.today + 2);
	assert_balance(s, 50000, 0);
	assert_true(store_expire(s));
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(s->entry->refund_top_up->amount, 50000);
	assert_int_equal(s->entry->refund_top_up->expired, 10000);
	assert_int_equal(s->clearing[TENDER_CASH], 0);
}

/* Put a slice of the top-up's lot into the account, as if another store had returned it. */
static void put_rest(struct store *s, const struct receipt *of, int64_t principal, int64_t bonus)
{
	const Trib__V1__SliceEffect *issued = of->entry->effects[0];
	const struct slice rest = {
		.lot = issued->lot,
		.unit = TRIB__V1__UNIT__UNIT_VALUE,
		.issuer = STORE_NODE,
		.expires = LOT_NEVER,
		.principal_expires = LOT_NEVER,
		.issued_ms = issued->terms->issued_ms,
		.issued_principal = 50000,
		.issued_bonus = 10000,
		.principal = principal,
		.bonus = bonus,
	};

	assert_int_equal(account_put(&s->acc, &rest), 0);
}

/* What a refund pays out if half of the lot is here. Changes nothing. */
static int64_t pays(struct store *s, struct receipt *of, struct lot_record *known)
{
	const struct refund_command cmd = { .has_amount = false };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	e.node = STORE_NODE;
	of->n_lots = 1;
	of->lots = known;
	arena_reset(&s->draft);
	assert_int_equal(top_up_refund_decide(&s->t, &s->acc, of, &cmd, &s->draft, &e, &s->facts),
			 CODE_OK);
	assert_int_equal(lot_records_add(known, 1, &of->n_lots, &e), 0);
	return e.refund_top_up->amount;
}

static void a_bonus_that_expires_out_of_reach_costs_the_customer_nothing(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);
	struct lot_record known = { .lot = of.entry->effects[0]->lot };

	put_rest(s, &of, 25000, 5000); /* the other half is in a store that is offline */
	assert_int_equal(pays(s, &of, &known), 20000);
	of.refunded = 20000;
	/* that store writes off its part of the bonus, and returns the rest */
	known.expired += 5000;
	known.expired_bonus += 5000;
	put_rest(s, &of, 25000, 0);
	assert_int_equal(pays(s, &of, &known), 30000);
}

/* Another store may refund the rest at the same time, and would count the expired bonus too. */
static void an_issued_lot_pays_no_more_than_the_value_that_is_taken(void **state)
{
	struct store *s = *state;
	const struct issued_lot x = { lot_id(0, 0, 7), { .principal = 50000, .bonus = 10000 } };
	const struct lot_record known = { .lot = x.lot, .expired = 10000, .expired_bonus = 10000 };
	const struct refund_command cmd = { .is_by_merchant = true };
	const struct slice held = { .unit = TRIB__V1__UNIT__UNIT_VALUE,
				    .lot = x.lot,
				    .expires = LOT_NEVER,
				    .principal_expires = LOT_NEVER,
				    .issued_principal = 50000,
				    .issued_bonus = 10000,
				    .principal = 100 };
	struct receipt of = { .n_lots = 1, .lots = &known };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;

	e.node = STORE_NODE;
	assert_int_equal(account_put(&s->acc, &held), 0);
	of.entry = issued_lot_as_top_up(&x, s->acc.id, &s->draft);
	assert_int_equal(top_up_refund_decide(&s->t, &s->acc, &of, &cmd, &s->draft, &e, &s->facts),
			 CODE_OK);
	assert_int_equal(e.refund_top_up->amount, 100);
}

static void a_blocked_card_gets_its_money_back(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s);

	s->acc.status = ACCOUNT_BLOCKED;
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
}

static void another_top_up_s_lot_is_not_touched(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up(s), other;

	assert_int_equal(store_top_up(s, 300), CODE_OK);
	other = store_keep_receipt(s);
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_balance(s, 300, 0);
	of.refunded = 50001;
	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_INTERNAL);
	s->acc.id[0]++;
	assert_int_equal(store_refund_top_up(s, &other, 0), CODE_INTERNAL);
	s->acc.id[0]--;
	s->t.node = 205; /* only the store that took the money has the lot */
	assert_int_equal(store_refund_top_up(s, &other, 0), CODE_INTERNAL);
	s->t.node = STORE_NODE;
	assert_int_equal(store_sell(s, 100), CODE_OK);
	other = store_keep_receipt(s);
	assert_int_equal(store_refund_top_up(s, &other, 0), CODE_INTERNAL);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_top_up_not_spent_is_paid_back_whole),
		TEST(goods_that_were_bought_come_off_what_is_paid_back),
		TEST(goods_that_come_back_later_are_principal),
		TEST(a_bonus_that_is_left_pays_nothing_back),
		TEST(points_spent_since_become_debt),
		TEST(points_spent_since_refuse_it_where_the_rules_say_so),
		TEST(only_a_whole_top_up_is_cancelled),
		TEST(a_top_up_whose_bonus_expired_is_paid_back_whole),
		TEST(a_bonus_that_expires_out_of_reach_costs_the_customer_nothing),
		TEST(an_issued_lot_pays_no_more_than_the_value_that_is_taken),
		TEST(a_blocked_card_gets_its_money_back),
		TEST(another_top_up_s_lot_is_not_touched),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
