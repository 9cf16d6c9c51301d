/* Worked money examples for payout.h: what HQ pays and voids when it closes an account. */
#include "tests/unit/hq/salon_fixture.h"

#include <string.h>

static struct payout p;

/* The account's history has the order of these fields. */
static const struct closing_case {
	const char *name;
	struct {
		int64_t for_balance, for_packages, for_memberships, voided_value;
	} expected;
	int64_t top_up;
	size_t n_packages;
	bool has_year;
	int64_t from_balance; /* for each of these purchases */
	int64_t uses, spent;
	int32_t days_later;
	bool is_received, is_by_merchant;
} cases[] = {
	{ "empty_account_gets_nothing", { 0, 0, 0, 0 }, .top_up = 0 },
	{ "unused_bonus_is_voided", { 100000, 0, 0, 20000 }, .top_up = 100000 },
	{ "customer_is_charged_the_list_price",
	  { 1, 0, 0, 20000 },
	  .top_up = 100000,
	  .spent = 99999 },
	{ "customer_never_owes", { 0, 0, 0, 19999 }, .top_up = 100000, .spent = 100001 },
	{ "spent_lot_is_not_refunded", { 0, 0, 0, 0 }, .top_up = 100000, .spent = 120000 },
	{ "merchant_charges_five_sixths",
	  { 90000, 0, 0, 18000 },
	  .top_up = 100000,
	  .spent = 12000,
	  .is_by_merchant = true },
	{ "merchants_charge_is_rounded_down",
	  { 90000, 0, 0, 17999 },
	  .top_up = 100000,
	  .spent = 12001,
	  .is_by_merchant = true },

	{ "K5_package_for_the_merchants_cause",
	  { 0, 73242, 0, 14758 },
	  .n_packages = 1,
	  .uses = 1,
	  .is_by_merchant = true },
	{ "K6_package_for_the_customers_cause", { 0, 71900, 0, 16100 }, .n_packages = 1, .uses = 1 },
	/* Of 71900, cash gets its 49900. The lot gets 22000 of its 30000, so 8000 of it are used. */
	{ "package_refills_the_lot_that_paid",
	  { 92000, 49900, 0, 36100 },
	  .top_up = 100000,
	  .n_packages = 1,
	  .from_balance = 30000,
	  .uses = 1 },

	{ "year_pays_the_days_that_have_not_begun", { 0, 0, 365000, 0 }, .has_year = true },
	{ "year_pays_its_last_day", { 0, 0, 1000, 0 }, .has_year = true, .days_later = 364 },
	{ "year_refills_the_lot_that_paid",
	  { 99000, 0, 246000, 20000 },
	  .top_up = 100000,
	  .has_year = true,
	  .from_balance = 120000 },
	{ "year_turns_no_bonus_into_money",
	  { 345000, 0, 0, 20000 },
	  .top_up = 346000,
	  .has_year = true,
	  .from_balance = 366000 },

	{ "receiver_gets_what_cash_paid",
	  { 0, 79900, 0, 16100 },
	  .n_packages = 1,
	  .is_received = true },
	{ "receiver_is_charged_the_buyers_bonus",
	  { 59900, 0, 0, 36100 },
	  .top_up = 100000,
	  .n_packages = 1,
	  .from_balance = 79900,
	  .is_received = true },
	{ "closing_charges_a_lots_bonus_once",
	  { 80000, 59800, 0, 52200 },
	  .top_up = 100000,
	  .n_packages = 2,
	  .from_balance = 50000,
	  .is_received = true },
	{ "closing_rounds_a_lots_share_once",
	  { 75002, 149697, 0, 63301 },
	  .top_up = 100000,
	  .n_packages = 3,
	  .from_balance = 30001,
	  .is_received = true,
	  .is_by_merchant = true },
	{ "receivers_lot_without_principal_is_voided",
	  { 0, 59900, 0, 36100 },
	  .top_up = 100000,
	  .n_packages = 1,
	  .from_balance = 20000,
	  .is_received = true },
	{ "receiver_of_a_year_gets_five_sixths_of_119000",
	  { 99166, 0, 246000, 19834 },
	  .top_up = 100000,
	  .has_year = true,
	  .from_balance = 120000,
	  .is_received = true,
	  .is_by_merchant = true },
};

static void begin(void)
{
	static struct lot_record records[STORE_MAX_RECORDS];
	static uint8_t memory[256 * 1024];

	memset(&p, 0, sizeof(p));
	p.pool = salon->acc;
	p.records = memcpy(records, salon->records, sizeof(records));
	p.n_records = salon->n_records;
	p.day = salon->t.today;
	p.decision_no = salon->t.seq;
	p.wall_ms = salon->t.wall_ms;
	trib__v1__tender__init(&p.tender);
	p.tender.type = "bank_card";
	arena_init(&p.arena, memory, sizeof(memory));
}

/* The entries must empty the account, and post the payout's amount to its tender. */
static void finish(void)
{
	const struct fold *f = &salon->fold;
	int64_t paid = 0;

	assert_int_equal(payout_add_lots(&p), 0);
	assert_int_equal(payout_void_rest(&p), 0);
	for (size_t i = 0; i < p.n_entries; i++) {
		salon_book_at_hq(&p.entries[i]);
		for (const struct posting *x = f->postings; x < f->postings + f->n_postings; x++) {
			if (x->account == LEDGER_TENDER_CLEARING && x->party2 == TENDER_BANK_CARD)
				paid += x->credit;
		}
	}
	assert_int_equal(paid, payout_amount(&p.sums));
	assert_int_equal(salon->acc.n_slices, 0);
}

static void check_case(void **state)
{
	const struct closing_case *c = *state;
	Trib__V1__Entry *packages[3] = { NULL }, *year;
	const struct buyer *buyer;

	if (c->top_up > 0)
		salon_top_up(c->top_up);
	for (size_t i = 0; i < c->n_packages; i++)
		packages[i] = salon_buy_package(c->from_balance);
	year = c->has_year ? salon_buy_year(c->from_balance) : NULL;
	if (c->uses > 0)
		salon_use(c->uses);
	if (c->spent > 0)
		salon_sell(c->spent);
	store_set_day(salon, salon->t.today + c->days_later);
	buyer = c->is_received ? salon_transfer() : NULL;

	begin();
	p.is_by_merchant = c->is_by_merchant;
	for (; p.n_top_ups < c->n_packages && c->from_balance > 0; p.n_top_ups++) {
		p.top_ups[p.n_top_ups] = packages[p.n_top_ups];
		p.buyers[p.n_top_ups] = buyer;
	}
	if (year != NULL)
		assert_int_equal(payout_add_membership(&p, year, buyer, 0), 0);
	finish();

	assert_int_equal(p.sums.for_balance, c->expected.for_balance);
	assert_int_equal(p.sums.for_packages, c->expected.for_packages);
	assert_int_equal(p.sums.for_memberships, c->expected.for_memberships);
	assert_int_equal(p.sums.voided_value, c->expected.voided_value);
}

static void D8_nothing_is_due_on_a_memberships_last_day(void **state)
{
	Trib__V1__Entry *year = salon_buy_year(0);

	(void)state;
	store_set_day(salon, day_of(2028, 2, 29));
	begin();
	assert_int_equal(payout_add_membership(&p, year, NULL, 0), ERR_NOT_FOUND);
}

static void earlier_refund_comes_off_a_membership(void **state)
{
	Trib__V1__Entry *year = salon_buy_year(0), *other = salon_buy_year(0);

	(void)state;
	begin();
	assert_int_equal(payout_add_membership(&p, year, NULL, 5000), 0);
	assert_int_equal(payout_add_membership(&p, other, NULL, 0), 0);
	assert_int_equal(p.sums.for_memberships, 360000 + 365000);
}

static void K19_the_rest_of_a_credit_lot_is_paid(void **state)
{
	const Trib__V1__Entry *package = salon_buy_package(0);

	(void)state;
	salon_use(1);
	salon_cancel(salon_cancel_case(package, 71900));
	salon_sell(10000);
	begin();
	finish();
	assert_int_equal(payout_amount(&p.sums), 61900);
}

/* The second package refills the credit lot of the first, which is then refunded only once. */
static void package_is_refunded_before_the_one_whose_credit_paid(void **state)
{
	const Trib__V1__Entry *first, *second;

	(void)state;
	salon_top_up(100);
	first = salon_buy_package(100);
	salon_cancel(salon_cancel_case(first, 79900));
	second = salon_buy_package(50000);
	begin();
	p.top_ups[p.n_top_ups++] = first;
	p.top_ups[p.n_top_ups++] = second;
	finish();
	assert_int_equal(p.entries[0].refund_top_up->of_seq, second->seq);
	assert_int_equal(payout_amount(&p.sums), 79900 + 29900);
}

static void refund_of_one_lot_leaves_the_others_principal(void **state)
{
	(void)state;
	salon_top_up(700);
	salon_top_up(100000);
	salon_top_up(1);
	begin();
	p.only_lot = p.records[0].lot;
	assert_int_equal(payout_add_lots(&p), 0);
	assert_int_equal(payout_void_rest(&p), 0);
	assert_int_equal(payout_amount(&p.sums), 700);
	assert_int_equal(p.n_entries, 1);
}

static void expired_principal_is_reported_but_not_paid(void **state)
{
	(void)state;
	salon->type.has_principal_days = 1;
	salon->type.principal_days = 1095;
	salon_top_up(100000);
	salon_top_up(700);
	store_set_day(salon, salon->t.today + 1095);
	salon_expire();
	begin();
	finish();
	assert_int_equal(payout_amount(&p.sums), 0);
	assert_int_equal(p.sums.expired_principal, 100700);
}

static void points_and_coupons_are_voided(void **state)
{
	struct slice coupon = { .lot = lot_id(0, 0, 7),
				.unit = TRIB__V1__UNIT__UNIT_USES,
				.expires = LOT_NEVER,
				.principal_expires = LOT_NEVER,
				.issued_principal = 1,
				.principal = 1,
				.item = { "ten", LOT_NEVER, 1 } };

	(void)state;
	store_put_points(salon, POINTS_LOT_NEVER, 100);
	store_put_points(salon, -202712, 20);
	for (int i = 0; i < 2; i++, coupon.lot++)
		assert_int_equal(account_put(&salon->acc, &coupon), 0);
	begin();
	finish();
	assert_int_equal(p.sums.voided_points, 120);
	assert_int_equal(p.sums.voided_coupons, 2);
	assert_int_equal(p.sums.voided_value, 0);
}

static void only_so_many_entries_fit(void **state)
{
	(void)state;
	salon_top_up(700);
	for (size_t room = 0; room < 2; room++) {
		begin();
		p.n_entries = PAYOUT_MAX_ENTRIES - room;
		assert_int_equal(payout_add_lots(&p), room > 0 ? 0 : ERR_FULL);
	}
}

static const struct days_case {
	const char *name;
	int32_t node, begins, ends; /* the days count from the closing */
	int64_t voided_days;
} days_cases[] = {
	{ "import_that_ends_today_loses_no_day", 0, -9, 0, 0 },
	{ "import_that_ends_tomorrow_loses_one_day", 0, -9, 1, 1 },
	{ "import_that_has_not_begun_loses_all_days", 0, 11, 40, 30 },
	{ "sold_days_are_not_voided", STORE_NODE, -9, 1, 0 },
};

/* The account has two such periods, as it may for two tiers. */
static void check_days(void **state)
{
	const struct days_case *c = *state;
	Trib__V1__Membership days = { .first_day = salon->t.today + c->begins,
				      .last_day = salon->t.today + c->ends };
	Trib__V1__MembershipFact period = { .node = c->node,
					    .membership = &days,
					    .begins = days.first_day,
					    .ends = days.last_day };
	Trib__V1__MembershipFact *sold[] = { &period, &period };
	const Trib__V1__MembershipFacts facts = { .n_sold = 2, .sold = sold };

	begin();
	p.pool.memberships = &facts;
	finish();
	p.pool.memberships = NULL;
	assert_int_equal(p.sums.voided_days, 2 * c->voided_days);
}

static void receivers_bonus_from_a_cancellation_is_voided(void **state)
{
	struct cancel_case *c;

	(void)state;
	salon_top_up(100000);
	c = salon_cancel_case(salon_buy_package(79900), 79900);
	c->buyer = salon_transfer();
	salon_cancel(c);
	begin();
	finish();
	assert_int_equal(payout_amount(&p.sums), 59900);
}

/* Each refund gives 30000 for a share of 25000. The first has recorded all bonus as uncharged. */
static void second_refund_records_only_what_it_adds(void **state)
{
	const Trib__V1__Entry *top_up = salon_top_up(100000), *first, *second;
	const Trib__V1__PayingLot *assumed;
	const struct buyer *buyer;

	(void)state;
	salon->type.consumption = TRIB__V1__CONSUMPTION__CONSUME_PRINCIPAL_FIRST;
	first = salon_buy_package(30000);
	second = salon_buy_package(30000);
	salon_refund_top_up(top_up, false);
	buyer = salon_transfer();
	begin();
	p.top_ups[p.n_top_ups++] = first;
	p.top_ups[p.n_top_ups++] = second;
	p.buyers[0] = p.buyers[1] = buyer;
	finish();
	assumed = p.entries[1].refund_top_up->slices_back[0]->paying_lots[0];
	assert_int_equal(assumed->above_share, 5000);
	assert_int_equal(assumed->uncharged, 0);
}

int main(void)
{
	ADD_TABLE(cases, check_case);
	ADD_TEST(D8_nothing_is_due_on_a_memberships_last_day);
	ADD_TEST(earlier_refund_comes_off_a_membership);
	ADD_TEST(K19_the_rest_of_a_credit_lot_is_paid);
	ADD_TEST(package_is_refunded_before_the_one_whose_credit_paid);
	ADD_TEST(refund_of_one_lot_leaves_the_others_principal);
	ADD_TEST(expired_principal_is_reported_but_not_paid);
	ADD_TEST(points_and_coupons_are_voided);
	ADD_TEST(only_so_many_entries_fit);
	ADD_TABLE(days_cases, check_days);
	ADD_TEST(receivers_bonus_from_a_cancellation_is_voided);
	ADD_TEST(second_refund_records_only_what_it_adds);
	return case_table_run(salon_setup, salon_teardown);
}
