/* Tests refold.h: folding the entries that one store writes. */
#include "common/core/card_seal.h"
#include "tests/unit/hq/refold_fixture.h"

#include <string.h>

/* An entry of store 1 and the parts that its body points at. */
struct fixture {
	Trib__V1__Entry e;
	Trib__V1__TopUp top_up;
	Trib__V1__Sale sale;
	Trib__V1__Refund refund;
	Trib__V1__RefundTopUp refund_top_up;
	Trib__V1__Reversal reversal;
	Trib__V1__AccountOpened opened;
	struct sealed_card card;
	Trib__V1__SliceEffect effect, *effects[1];
	Trib__V1__LotTerms terms;
	Trib__V1__Tender tender, *tenders[1];
	Trib__V1__SliceBack back, *backs[1];
};

static void header(struct fixture *f, int32_t node, uint64_t seq)
{
	memset(f, 0, sizeof(*f));
	entry_begin(&f->e, node, seq);
	trib__v1__slice_effect__init(&f->effect);
	trib__v1__lot_terms__init(&f->terms);
	trib__v1__tender__init(&f->tender);
	trib__v1__slice_back__init(&f->back);
	f->effects[0] = &f->effect;
	f->tenders[0] = &f->tender;
	f->backs[0] = &f->back;
}

static void add_effect(struct fixture *f, int64_t lot, int64_t principal)
{
	f->effect.lot = lot;
	f->effect.unit = TRIB__V1__UNIT__UNIT_VALUE;
	f->effect.principal = principal;
	f->e.effects = f->effects;
	f->e.n_effects = 1;
}

static void make_top_up(struct fixture *f, int64_t paid)
{
	header(f, 1, 2);
	trib__v1__top_up__init(&f->top_up);
	f->top_up.paid = paid;
	f->top_up.tender = (char *)(uintptr_t)"cash";
	f->terms.issuer = 1;
	f->terms.principal = paid;
	add_effect(f, LOT, paid);
	f->effect.terms = &f->terms;
	f->e.body_case = TRIB__V1__ENTRY__BODY_TOP_UP;
	f->e.top_up = &f->top_up;
}

static void make_sale(struct fixture *f, uint64_t seq, int64_t amount)
{
	header(f, 1, seq);
	trib__v1__sale__init(&f->sale);
	f->sale.list_amount = f->sale.payable = amount;
	f->tender.type = (char *)(uintptr_t)"stored_value";
	f->tender.amount = amount;
	f->sale.tenders = f->tenders;
	f->sale.n_tenders = 1;
	add_effect(f, LOT, -amount);
	f->e.body_case = TRIB__V1__ENTRY__BODY_SALE;
	f->e.sale = &f->sale;
}

static void make_opened(struct fixture *f, int32_t node, const char *card)
{
	header(f, node, 1);
	trib__v1__account_opened__init(&f->opened);
	f->opened.account_type = (char *)(uintptr_t)"default";
	card_seal_opening((const uint8_t[ACCOUNT_KEY_BYTES]){ 1 }, card, &f->card, &f->opened);
	f->e.body_case = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	f->e.account_opened = &f->opened;
}

/* Make a refund of the top-up of 5000, which pays back all that its lot still holds: `held`. */
static void make_refund_top_up(struct fixture *f, uint64_t seq, int64_t held)
{
	header(f, 1, seq);
	trib__v1__refund_top_up__init(&f->refund_top_up);
	f->refund_top_up.of_incarnation = 1;
	f->refund_top_up.of_seq = 2;
	f->refund_top_up.amount = held;
	f->tender.type = (char *)(uintptr_t)"cash";
	f->tender.amount = held;
	f->refund_top_up.paid_out = &f->tender;
	f->refund_top_up.has_cause = 1;
	f->refund_top_up.cause = TRIB__V1__REFUND_CAUSE__REFUND_BY_CUSTOMER;
	f->refund_top_up.has_used = 1;
	f->refund_top_up.used = 5000 - held;
	f->terms.issuer = 1;
	f->terms.principal = 5000;
	f->effect.terms = &f->terms;
	add_effect(f, LOT, -held);
	f->e.body_case = TRIB__V1__ENTRY__BODY_REFUND_TOP_UP;
	f->e.refund_top_up = &f->refund_top_up;
}

/* Make entry `seq`, which undoes the refund that is entry of_seq. */
static void make_reversal(struct fixture *f, uint64_t seq, uint64_t of_seq, int64_t held)
{
	make_refund_top_up(f, seq, held);
	trib__v1__reversal__init(&f->reversal);
	f->reversal.of_incarnation = 1;
	f->reversal.of_seq = of_seq;
	f->reversal.what_case = TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP;
	f->reversal.refund_top_up = &f->refund_top_up;
	f->effect.principal = held;
	f->e.body_case = TRIB__V1__ENTRY__BODY_REVERSAL;
	f->e.reversal = &f->reversal;
}

static int fold_at(const struct fixture *f, int64_t no, int64_t at)
{
	const struct refold_booking booking = { no, at };
	const char *why;

	return refold_entry(&refold, &f->e, &booking, &why);
}

/* Fold a top-up of 5000, and a sale that takes 1200 of it. */
static void top_up_and_sell(void)
{
	struct fixture f;

	make_top_up(&f, 5000);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	make_sale(&f, 3, 1200);
	assert_int_equal(fold_at(&f, 1, 1), 0);
}

static void a_sale_leaves_the_rest_of_the_lot(void **state)
{
	const struct refold_holding *h;

	(void)state;
	top_up_and_sell();
	assert_int_equal(held_of_lot(&refold.holdings, 1), 3800);
	h = growing_row(&refold.holdings, 0);
	assert_int_equal(h->issued_principal, 5000);
}

static void ledger_and_holdings_agree_for_each_issuer(void **state)
{
	(void)state;
	top_up_and_sell();
	refold_end(&refold);
	assert_int_equal(money_owed()->ledger, 3800);
	assert_int_equal(money_owed()->held, 3800);
	for (size_t i = 0; i < growing_n(&refold.balances); i++) {
		const struct refold_balance *b = growing_row(&refold.balances, i);

		assert_int_equal(b->debit, b->credit);
	}
}

static void a_holding_below_zero_does_not_fold(void **state)
{
	struct fixture f;

	(void)state;
	make_top_up(&f, 5000);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	make_sale(&f, 3, 5001);
	assert_int_equal(fold_at(&f, 1, 1), ERR_INVALID);
}

static void a_lot_that_was_never_issued_does_not_fold(void **state)
{
	struct fixture f;

	(void)state;
	make_sale(&f, 3, 1);
	assert_int_equal(fold_at(&f, 1, 1), ERR_INVALID);
}

static const struct refold_receipt *top_up_receipt(void)
{
	struct refold_position key;

	memset(&key, 0, sizeof(key));
	key.store = 1;
	key.incarnation = 1;
	key.seq = 2;
	return growing_find(&refold.receipts, &key);
}

static void a_top_up_paid_back_and_undone_leaves_what_was_held(void **state)
{
	struct fixture f;

	(void)state;
	top_up_and_sell();
	make_refund_top_up(&f, 4, 3800);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	assert_int_equal(held_of_lot(&refold.holdings, 1), 0);
	assert_int_equal(top_up_receipt()->refunded, 3800);
	assert_int_equal(top_up_receipt()->kind, TRIB__V1__ENTRY__BODY_TOP_UP);
	make_reversal(&f, 5, 4, 3800);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	assert_int_equal(held_of_lot(&refold.holdings, 1), 3800);
	assert_int_equal(top_up_receipt()->refunded, 0);
	refold_end(&refold);
	assert_int_equal(money_owed()->ledger, 3800);
	assert_int_equal(money_owed()->held, 3800);
}

static void what_was_never_refunded_is_not_undone(void **state)
{
	struct fixture f;

	(void)state;
	top_up_and_sell();
	make_reversal(&f, 5, 4, 1200);
	assert_int_equal(fold_at(&f, 1, 1), ERR_INVALID);
}

static void a_receipt_is_refunded_as_what_it_is(void **state)
{
	struct fixture f;

	(void)state;
	make_top_up(&f, 5000);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	make_refund_top_up(&f, 3, 5000);
	assert_int_equal(fold_at(&f, 1, 1), 0);
	header(&f, 1, 4);
	trib__v1__refund__init(&f.refund);
	f.refund.of_incarnation = 1;
	f.refund.of_seq = 2;
	f.refund.amount = f.tender.amount = 10;
	f.tender.type = (char *)(uintptr_t)"cash";
	f.refund.n_paid_out = 1;
	f.refund.paid_out = f.tenders;
	f.e.body_case = TRIB__V1__ENTRY__BODY_REFUND;
	f.e.refund = &f.refund;
	assert_int_equal(fold_at(&f, 1, 1), ERR_INVALID);
}

static void quarantined_entries_are_known_by_position(void **state)
{
	(void)state;
	refold_quarantined(&refold, 1, 1, 7, "inconsistent");
	assert_true(refold_is_quarantined(&refold, 1, 1, 7));
	assert_false(refold_is_quarantined(&refold, 1, 1, 8));
	assert_false(refold_is_quarantined(&refold, 1, 2, 7));
	assert_false(refold_is_quarantined(&refold, 2, 1, 7));
}

static struct refold_account *the_account(void)
{
	return growing_find(&refold.accounts, account);
}

/* The table of accounts says that the account's home is store 2. Both stores opened it: store 1 in
 * the booking `first`, store 2 in the booking `second`. Store 1's journal is folded first. */
static void open_twice(const struct refold_booking *first, const struct refold_booking *second)
{
	struct fixture f;

	refold_found_account(&refold, account, "default", 2, "**********3456", 0);
	make_opened(&f, 1, "12345678903456");
	assert_int_equal(fold_at(&f, first->no, first->at), 0);
	refold_begin(&refold);
	make_opened(&f, 2, "12345678903456");
	assert_int_equal(fold_at(&f, second->no, second->at), 0);
}

static void the_first_booking_gives_an_account_its_home(void **state)
{
	(void)state;
	open_twice(&(struct refold_booking){ 9, 90 }, &(struct refold_booking){ 4, 40 });
	assert_true(the_account()->is_home_right);
	assert_true(the_account()->is_type_right);
	assert_true(the_account()->is_mask_right);
	assert_int_equal(the_account()->home, 2);
}

static void a_later_booking_gives_no_home(void **state)
{
	(void)state;
	open_twice(&(struct refold_booking){ 4, 40 }, &(struct refold_booking){ 9, 90 });
	assert_false(the_account()->is_home_right);
	assert_int_equal(the_account()->home, 1);
}

static void openings_of_one_transaction_may_come_in_any_order(void **state)
{
	(void)state;
	open_twice(&(struct refold_booking){ 4, 40 }, &(struct refold_booking){ 5, 40 });
	assert_true(the_account()->is_home_right);
}

static void a_table_grows_and_keeps_its_rows(void **state)
{
	struct growing g;

	(void)state;
	growing_init(&g, &grower, 16, 8);
	for (int64_t key = 0; key < 10000; key++) {
		int64_t *row = growing_at(&g, &key);

		assert_int_equal(row[1], 0);
		row[1] = 3 * key;
	}
	assert_int_equal(growing_n(&g), 10000);
	for (int64_t key = 0; key < 10000; key++)
		assert_int_equal(((int64_t *)growing_find(&g, &key))[1], 3 * key);
	growing_clear(&g);
	assert_int_equal(growing_n(&g), 0);
	growing_finish(&g);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		REFOLD_TEST(a_sale_leaves_the_rest_of_the_lot),
		REFOLD_TEST(ledger_and_holdings_agree_for_each_issuer),
		REFOLD_TEST(a_holding_below_zero_does_not_fold),
		REFOLD_TEST(a_lot_that_was_never_issued_does_not_fold),
		REFOLD_TEST(a_top_up_paid_back_and_undone_leaves_what_was_held),
		REFOLD_TEST(what_was_never_refunded_is_not_undone),
		REFOLD_TEST(a_receipt_is_refunded_as_what_it_is),
		REFOLD_TEST(quarantined_entries_are_known_by_position),
		REFOLD_TEST(the_first_booking_gives_an_account_its_home),
		REFOLD_TEST(a_later_booking_gives_no_home),
		REFOLD_TEST(openings_of_one_transaction_may_come_in_any_order),
		cmocka_unit_test(a_table_grows_and_keeps_its_rows),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
