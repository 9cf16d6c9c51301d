/* Worked money examples for package_cancel.h: HQ's verdicts, and what a cancellation pays. */
#include "tests/unit/hq/salon_fixture.h"

/* One use is taken, so the customer's cause gives 71900 (case K10). */
static const struct verdict_case {
	const char *name;
	enum cancel_verdict expected;
	enum cancel_reach last_use; /* the other ten are in the pool */
	int64_t off_by;
	bool is_paid_out, has_payout_store, needs_approval, is_counted;
} verdicts[] = {
	{ "uses_in_the_pool_are_ready", CANCEL_READY, .last_use = CANCEL_IN_POOL },
	{ "online_store_must_return_its_use", CANCEL_RECALL, .last_use = CANCEL_IN_REACH },
	{ "K10_offline_holder_refuses", CANCEL_OFFLINE, .last_use = CANCEL_IN_OFFLINE_STORE },
	{ "fenced_holder_refuses", CANCEL_STRANDED, .last_use = CANCEL_IN_FENCED_HOST },
	{ "one_fen_more_differs", CANCEL_AMOUNT_DIFFERS, .off_by = 1 },
	{ "one_fen_less_differs", CANCEL_AMOUNT_DIFFERS, .off_by = -1 },
	{ "hq_pays_if_no_store_can", CANCEL_READY, .is_paid_out = true },
	{ "hq_does_not_pay_if_a_store_can", CANCEL_STORE_PAYS, .is_paid_out = true,
	  .has_payout_store = true },
	{ "hq_credits_although_a_store_can_pay", CANCEL_READY, .has_payout_store = true },
	{ "payout_needs_approval_even_within_the_quota", CANCEL_NEEDS_APPROVAL, .is_paid_out = true,
	  .needs_approval = true, .is_counted = true },
	{ "credit_needs_the_quota", CANCEL_NEEDS_QUOTA, .needs_approval = true },
	{ "credit_within_the_quota_is_ready", CANCEL_READY, .needs_approval = true,
	  .is_counted = true },
	{ "wrong_amount_takes_no_quota", CANCEL_AMOUNT_DIFFERS, .off_by = 1,
	  .needs_approval = true },
	{ "nothing_is_recalled_before_the_quota", CANCEL_NEEDS_QUOTA, .last_use = CANCEL_IN_REACH,
	  .needs_approval = true },
};

static void check_verdict(void **state)
{
	const struct verdict_case *v = *state;
	struct cancel_case *c = salon_cancel_case(salon_buy_package(0), 71900 + v->off_by);

	c->left.principal = c->left.bonus = 0;
	package_cancel_add_slice(c, v->last_use, 6659, 1341);
	package_cancel_add_slice(c, CANCEL_IN_POOL, 66582, 13418);
	if (v->is_paid_out)
		c->asked.to = TENDER_BANK_CARD;
	c->has_payout_store = v->has_payout_store;
	c->needs_approval = v->needs_approval;
	c->is_counted = v->is_counted;

	assert_int_equal(package_cancel_judge(c), v->expected);
}

static const struct amount_case {
	const char *name;
	int64_t from_balance, uses;
	bool is_by_merchant, is_paid_out;
	int64_t amount, to_balance;
} amounts[] = {
	{ "K5_merchants_cause_is_rounded_up", .uses = 1, .is_by_merchant = true, .amount = 73242 },
	{ "merchants_cause_pays_an_exact_half", .uses = 6, .is_by_merchant = true,
	  .amount = 39950 },
	{ "K6_customers_cause_charges_the_list_price", .uses = 1, .amount = 71900 },
	{ "nine_uses_leave_the_customer_a_rest", .uses = 9, .amount = 7900 },
	{ "K7_ten_uses_leave_the_customer_nothing", .uses = 10, .amount = 0 },
	{ "K7_merchant_pays_for_two_uses", .uses = 10, .is_by_merchant = true, .amount = 13317 },
	{ "K8_unused_for_the_customers_cause", .amount = 79900 },
	{ "K8_unused_for_the_merchants_cause", .is_by_merchant = true, .amount = 79900 },
	{ "payout_credits_nothing", .uses = 1, .is_paid_out = true, .amount = 71900 },
	{ "tender_is_refunded_first", .from_balance = 7999, .uses = 1, .amount = 71900 },
	{ "first_fen_beyond_the_tender_returns_to_the_balance", .from_balance = 8001, .uses = 1,
	  .amount = 71900, .to_balance = 1 },
	{ "balances_part_is_never_paid_out", .from_balance = 79900, .is_paid_out = true,
	  .amount = 79900, .to_balance = 79900 },
};

static const Trib__V1__Entry *buy_and_use(const struct amount_case *a)
{
	const Trib__V1__Entry *package;

	if (a->from_balance > 0)
		salon_top_up(a->from_balance);
	package = salon_buy_package(a->from_balance);
	if (a->uses > 0)
		salon_use(a->uses);
	return package;
}

/* A repeated call reports the same amounts. */
static void check_amount(void **state)
{
	const struct amount_case *a = *state;
	const Trib__V1__Entry *package = buy_and_use(a), *e;
	struct cancel_case *c = salon_cancel_case(package, a->amount), *again;

	c->asked.is_by_merchant = a->is_by_merchant;
	if (a->is_paid_out)
		c->asked.to = TENDER_BANK_CARD;

	e = salon_cancel(c);
	again = salon_cancel_case(package, a->amount);
	again->asked = c->asked;
	package_cancel_add_entry(again, e);

	assert_int_equal(e->refund_top_up->paid_out->amount, a->amount - a->to_balance);
	assert_balance(salon, a->is_paid_out ? a->to_balance : a->amount, 0);
	assert_slice(salon, package->seq, 0, 0);
	assert_int_equal(package_cancel_to_balance(c), a->to_balance);
	assert_int_equal(package_cancel_judge(again), CANCEL_REPEATED);
	assert_int_equal(package_cancel_to_balance(again), a->to_balance);
	assert_int_equal(again->taken_before, (12 - a->uses) * 8000);
}

/* After six uses, HQ has put 39950 onto the card for the merchant's cause. An offline store may refund uses later. */
static const struct repeat_case {
	const char *name;
	enum cancel_verdict expected;
	int64_t amount, uses_back;
	bool is_by_customer, is_paid_out, is_other_lot;
} repeats[] = {
	{ "K10_same_terms_are_a_repeat", CANCEL_REPEATED, .amount = 39950 },
	{ "other_amount_is_no_repeat", CANCEL_NOTHING_LEFT, .amount = 39951 },
	{ "other_cause_is_no_repeat", CANCEL_NOTHING_LEFT, 39950, .is_by_customer = true },
	{ "other_tender_is_no_repeat", CANCEL_NOTHING_LEFT, 39950, .is_paid_out = true },
	{ "other_lot_is_no_repeat", CANCEL_NOTHING_LEFT, 39950, .is_other_lot = true },
	{ "repeat_leaves_uses_that_came_back", CANCEL_REPEATED, 39950, .uses_back = 3 },
	{ "uses_that_came_back_are_cancelled_in_their_turn", CANCEL_READY, 19975, .uses_back = 3 },
	{ "uses_worth_the_same_amount_are_cancelled_too", CANCEL_READY, 39950, .uses_back = 6 },
};

static void check_repeat(void **state)
{
	const struct repeat_case *r = *state;
	const Trib__V1__Entry *package = buy_and_use(&(struct amount_case){ .uses = 6 }), *first;
	struct cancel_case *c = salon_cancel_case(package, 39950);

	c->asked.is_by_merchant = true;
	first = salon_cancel(c);

	c = salon_cancel_case(package, r->amount);
	c->asked.lot += r->is_other_lot;
	c->asked.is_by_merchant = !r->is_by_customer;
	if (r->is_paid_out)
		c->asked.to = TENDER_BANK_CARD;
	package_cancel_add_slice(c, CANCEL_IN_POOL, r->uses_back * 6658, r->uses_back * 1342);
	package_cancel_add_entry(c, first);

	assert_int_equal(package_cancel_judge(c), r->expected);
}

static void sellers_refund_is_no_repeat(void **state)
{
	const Trib__V1__Entry *package = salon_buy_package(0);
	const Trib__V1__Entry *refund = salon_refund_top_up(package, false);
	struct cancel_case *c = salon_cancel_case(package, 79900);

	(void)state;
	c->asked.to = TENDER_CASH;
	package_cancel_add_entry(c, refund);
	assert_int_equal(package_cancel_judge(c), CANCEL_NOTHING_LEFT);
}

/* Cash has paid 74900, and the seller's refund has given it 71900. So cash gets only 3000 of the use's 8000. */
static void earlier_refund_counts_against_the_tender(void **state)
{
	const struct amount_case a = { .from_balance = 5000, .uses = 1 };
	const Trib__V1__Entry *package = buy_and_use(&a);
	const Trib__V1__Entry *refund = salon_refund_top_up(package, false);
	struct cancel_case *c = salon_cancel_case(package, 8000);

	(void)state;
	package_cancel_add_slice(c, CANCEL_IN_POOL, 6659, 1341);
	package_cancel_add_entry(c, refund);
	assert_int_equal(account_put(&salon->acc, &c->left), 0);
	assert_int_equal(package_cancel_to_balance(c), 5000);
	assert_int_equal(salon_cancel(c)->refund_top_up->amount, 3000);
}

/* The top-up's refund has paid 20100, and has closed the lot. So no bonus comes back. */
static void refunded_lot_that_paid_gets_principal(void **state)
{
	const Trib__V1__Entry *top_up = salon_top_up(100000);
	struct cancel_case *c = salon_cancel_case(salon_buy_package(79900), 79900);

	(void)state;
	package_cancel_add_entry(c, salon_refund_top_up(top_up, false));
	salon_cancel(c);
	assert_balance(salon, 79900, 0);
}

static void no_more_is_taken_than_was_issued(void **state)
{
	struct cancel_case *c = salon_cancel_case(salon_buy_package(0), 79900);

	(void)state;
	package_cancel_add_slice(c, CANCEL_IN_POOL, 1, 1);
	salon_cancel(c);
	assert_balance(salon, 79900, 0);
}

static void entry_of_another_amount_is_not_written(void **state)
{
	const struct cancel_case *c = salon_cancel_case(salon_buy_package(0), 79899);
	Trib__V1__Entry e = { .account = { ACCOUNT_ID_BYTES, salon->acc.id } };

	(void)state;
	assert_int_equal(package_cancel_write(c, &salon->before, &salon->draft, &e), ERR_INVALID);
	assert_int_equal(e.n_effects, 0);
}

static void K14_imported_package_needs_no_top_up(void **state)
{
	static struct cancel_case c = { .asked = { .amount = 25292,
						   .to = TENDER_KIND_STORED_VALUE } };

	(void)state;
	c.left = salon_cancel_case(salon_buy_package(0), 0)->left;
	c.left.lot = c.asked.lot = lot_id(STORE_NODE, 0, 7);
	c.left.issued_principal = 33292;
	c.left.issued_bonus = 6708;
	c.left.principal = 33292 - 6659;
	c.left.bonus = 6708 - 1341;
	assert_int_equal(account_put(&salon->acc, &c.left), 0);
	package_cancel_begin(&c, NULL);
	salon_cancel(&c);
	assert_balance(salon, 25292, 0);
}

int main(void)
{
	ADD_TABLE(verdicts, check_verdict);
	ADD_TABLE(amounts, check_amount);
	ADD_TABLE(repeats, check_repeat);
	ADD_TEST(sellers_refund_is_no_repeat);
	ADD_TEST(earlier_refund_counts_against_the_tender);
	ADD_TEST(refunded_lot_that_paid_gets_principal);
	ADD_TEST(no_more_is_taken_than_was_issued);
	ADD_TEST(entry_of_another_amount_is_not_written);
	ADD_TEST(K14_imported_package_needs_no_top_up);
	return case_table_run(salon_setup, salon_teardown);
}
