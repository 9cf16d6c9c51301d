/* Tests refund_to_card.h: money of other tenders that a refund puts onto the card. */
#include "common/core/till/refund_to_card.h"

#include <string.h>

#include "common/core/till/refund_to_payer.h"
#include "tests/unit/common/mutate.h"
#include "tests/unit/common/till_fixture.h"

/* Sell for `stored` of the card's money and the rest in cash and by wechat. Returns the receipt. */
static struct receipt sell(struct store *s, int64_t stored, int64_t cash, int64_t wechat)
{
	struct tender tenders[3];
	struct sale_command cmd = { .amount = stored + cash + wechat, .tenders = tenders };

	if (cash > 0)
		tenders[cmd.n_tenders++] = (struct tender){ "cash", cash, NULL };
	if (stored > 0)
		tenders[cmd.n_tenders++] = (struct tender){ TENDER_STORED_VALUE, stored, NULL };
	if (wechat > 0)
		tenders[cmd.n_tenders++] = (struct tender){ "wechat", wechat, "W1" };
	assert_int_equal(store_sell_command(s, &cmd), CODE_OK);
	return store_keep_receipt(s);
}

static int64_t total_of(const struct store *s, enum total_kind kind)
{
	int64_t sum = 0;

	for (size_t i = 0; i < s->fold.n_totals; i++) {
		if (s->fold.totals[i].kind == (int16_t)kind &&
		    s->fold.totals[i].unit == LEDGER_UNIT_MONEY) {
			assert_int_equal(s->fold.totals[i].tender, TENDER_KIND_STORED_VALUE);
			sum += s->fold.totals[i].amount;
		}
	}
	return sum;
}

static void goods_paid_in_cash_come_back_as_money_of_the_card(void **state)
{
	static const int64_t steps[][2] = { { 100, 50 } };
	static char id[] = "charge";
	struct store *s = *state;
	struct receipt sale;
	const struct slice *lot;
	uint64_t seq;

	store_add_ladder(s, id, true, 1, steps)->expires_days = 30; /* it gives nothing here */
	sale = sell(s, 0, 12000, 0);
	s->refunds_to_card = true;
	seq = s->t.seq;
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_balance(s, 12000, 0);
	lot = account_find(&s->acc, TRIB__V1__UNIT__UNIT_VALUE, store_lot(seq));
	assert_int_equal(lot->principal, 12000);
	assert_int_equal(lot->expires, LOT_NEVER);
	assert_int_equal(s->entry->refund->n_paid_out, 0);
	assert_int_equal(s->clearing[TENDER_CASH], 12000); /* it stays in the drawer */
	assert_int_equal(s->ledger[LEDGER_REVENUE][LEDGER_UNIT_MONEY], 0);
	assert_int_equal(total_of(s, TOTAL_REFUND_TO_CARD), 12000);
	assert_int_equal(total_of(s, TOTAL_REFUND), 0);
	assert_int_equal(s->entry->refund->points_clawed_back, 120);
	assert_int_equal(store_refund(s, &sale, 1), CODE_REFUND_EXCEEDS_SALE);
}

static void what_the_card_paid_goes_back_to_its_lots(void **state)
{
	struct store *s = *state;
	struct receipt sale;

	store_put_lot(s, 900, 5000, 1000, LOT_NEVER, 5);
	sale = sell(s, 6000, 0, 7000);
	s->refunds_to_card = true;
	assert_int_equal(store_refund(s, &sale, 4000), CODE_OK);
	assert_balance(s, 4000, 0);
	assert_int_equal(store_refund(s, &sale, 6000),
			 CODE_OK); /* 3000 of wechat, 3000 of the card */
	assert_int_equal(total_of(s, TOTAL_REFUND_TO_CARD), 3000);
	assert_int_equal(total_of(s, TOTAL_REFUND), 3000);
	assert_balance(s, 9500, 500);
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_int_equal(s->entry->refund->n_credited, 0);
	assert_balance(s, 12000, 1000);
	assert_slice(s, 900, 5000, 1000);
	assert_int_equal(s->clearing[TENDER_WECHAT], 7000);
}

static void each_piece_goes_where_the_till_says(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell(s, 0, 5000, 5000);

	assert_int_equal(store_refund(s, &sale, 2000), CODE_OK);
	s->refunds_to_card = true;
	assert_int_equal(store_refund(s, &sale, 4000), CODE_OK);
	assert_int_equal(s->entry->refund->n_credited, 2);
	assert_balance(s, 4000, 0);
	s->refunds_to_card = false;
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_string_equal(s->entry->refund->paid_out[0]->payment_ref, "W1");
	assert_int_equal(s->clearing[TENDER_CASH], 3000);
	assert_int_equal(s->clearing[TENDER_WECHAT], 1000);
	assert_balance(s, 4000, 0);
}

static void a_refund_is_undone_while_its_money_is_there(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell(s, 0, 5000, 0), refund, spent;

	s->refunds_to_card = true;
	assert_int_equal(store_refund(s, &sale, 3000), CODE_OK);
	refund = store_keep_receipt(s);
	assert_int_equal(store_sell(s, 1), CODE_OK);
	spent = store_keep_receipt(s);
	assert_int_equal(store_reverse(s, refund.entry, &sale), CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(store_refund(s, &spent, 0), CODE_OK);
	assert_int_equal(store_reverse(s, refund.entry, &sale), CODE_OK);
	assert_int_equal(total_of(s, TOTAL_REVERSAL_REFUND_TO_CARD), 3000);
	assert_balance(s, 0, 0);
	assert_int_equal(s->clearing[TENDER_CASH], 5000);
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_balance(s, 5000, 0);
}

/* Refund the sale to the card, and spend 1000. Returns the top-up that the refund is like. */
static struct receipt credit(struct store *s, struct receipt *sale)
{
	struct receipt refund;

	s->refunds_to_card = true;
	assert_int_equal(store_refund(s, sale, 0), CODE_OK);
	refund = store_keep_receipt(s);
	assert_int_equal(refund_as_top_up(&refund, &s->kept), 0);
	assert_int_equal(store_sell(s, 1000), CODE_OK);
	return refund;
}

static void its_money_can_be_paid_out_later(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell(s, 0, 0, 7000), like;

	like = credit(s, &sale);
	assert_int_equal(store_refund_top_up(s, &like, 0), CODE_OK);
	assert_string_equal(s->entry->refund_top_up->paid_out->type, "wechat");
	assert_string_equal(s->entry->refund_top_up->paid_out->payment_ref, "W1");
	assert_int_equal(s->entry->refund_top_up->amount, 6000);
	assert_balance(s, 0, 0);
}

static void money_of_several_tenders_is_paid_out_in_cash(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell(s, 0, 2000, 7000), like;

	like = credit(s, &sale);
	assert_int_equal(store_refund_top_up(s, &like, 0), CODE_OK);
	assert_string_equal(s->entry->refund_top_up->paid_out->type, "cash");
	assert_null(s->entry->refund_top_up->paid_out->payment_ref);
	assert_int_equal(s->clearing[TENDER_CASH], 2000 - 8000);
	assert_int_equal(s->clearing[TENDER_WECHAT], 7000);
}

/* Make a mixed refund, whose entry each caller then spoils. */
static Trib__V1__Entry *mixed(struct store *s)
{
	struct receipt sale;

	store_put_lot(s, 900, 5000, 1000, LOT_NEVER, 5);
	sale = sell(s, 6000, 3000, 0);
	s->refunds_to_card = true;
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	return s->entry;
}

static void assert_refused(struct store *s, const char *reason)
{
	const char *why = "";

	assert_int_equal(fold_entry(s->entry, &s->fold, &why), ERR_INVALID);
	assert_string_equal(why, reason);
}

#define ASSERT_REFUSED(s, field, value, reason) \
	do {                                    \
		typeof(field) kept_ = field;    \
		field = (typeof(field))value;   \
		assert_refused(s, reason);      \
		field = kept_;                  \
	} while (0)

static struct receipt sell_by_code(struct store *s)
{
	const struct tender tender = { "wechat", 7000, "SP00000010123456789ABCDEF0123" };
	const struct sale_command cmd = { .amount = 7000, .n_tenders = 1, .tenders = &tender };

	assert_int_equal(store_sell_command(s, &cmd), CODE_OK);
	return store_keep_receipt(s);
}

static void a_store_payment_returns_to_its_payer_for_360_days(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell_by_code(s), recorded = sell(s, 0, 0, 7000);

	s->t.business_day += 360;
	assert_int_equal(store_refund(s, &recorded, 0), CODE_OK);
	assert_int_equal(refund_to_payer_sum(s->entry), 0);
	assert_int_equal(store_refund(s, &sale, 3000), CODE_OK);
	assert_int_equal(refund_to_payer_sum(s->entry), 3000);
	s->t.business_day++;
	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_int_equal(refund_to_payer_sum(s->entry), 0);
	assert_int_equal(s->entry->refund->paid_out[0]->amount, 4000);
}

static void store_credit_counts_these_days_from_its_sale(void **state)
{
	struct store *s = *state;

	for (int32_t days = 360; days <= 361; days++) {
		struct receipt sale = sell_by_code(s), like;

		s->t.business_day += days;
		like = credit(s, &sale);
		assert_int_equal(store_refund_top_up(s, &like, 0), CODE_OK);
		assert_int_equal(refund_to_payer_sum(s->entry), days == 360 ? 6000 : 0);
	}
}

static void no_entry_undoes_a_refund_to_the_payer(void **state)
{
	struct store *s = *state;
	struct receipt sale = sell(s, 0, 0, 7000);

	assert_int_equal(store_refund(s, &sale, 0), CODE_OK);
	assert_int_equal(store_reverse(s, store_keep_receipt(s).entry, &sale), CODE_OK);
	ASSERT_REFUSED(s, s->entry->reversal->refund->paid_out[0]->is_to_payer, 1,
		       "a refund to the payer cannot be undone");
}

static void a_lying_entry_creates_no_money(void **state)
{
	static char stored[] = "stored_value";
	struct store *s = *state;
	Trib__V1__Entry *e = mixed(s);
	Trib__V1__Refund *b = e->refund;
	Trib__V1__SliceEffect *x = e->effects[1];

	assert_int_equal(x->lot, store_lot(e->seq));
	ASSERT_REFUSED(s, x->principal, 3001, "a value effect is not a returned slice");
	ASSERT_REFUSED(s, x->bonus, 1, "a value effect is not a returned slice");
	ASSERT_REFUSED(s, x->lot, store_lot(77), "a value effect is not a returned slice");
	ASSERT_REFUSED(s, x->terms->principal, 3001,
		       "the lot's terms do not match what was issued");
	ASSERT_REFUSED(s, x->terms->bonus, 1, "the lot's terms do not match what was issued");
	ASSERT_REFUSED(s, x->terms->has_expires, 1, "the lot's terms do not match what was issued");
	ASSERT_REFUSED(s, x->terms, NULL, "the lot's terms do not match what was issued");
	ASSERT_REFUSED(s, e->n_effects, 1, "no effect puts the refund onto the card");
	ASSERT_REFUSED(s, b->credited[0]->type, stored, "a tender is unknown or out of bounds");
	ASSERT_REFUSED(s, b->credited[0]->amount, 0, "a tender is unknown or out of bounds");
	ASSERT_REFUSED(s, b->n_credited, 0, "a value effect is not a returned slice");
	ASSERT_REFUSED(s, b->back[0]->lot, store_lot(e->seq),
		       "value comes back to a lot that never had it");
	ASSERT_REFUSED(s, b->amount, 9001,
		       "the returned slices and the tenders do not add up to the refund's amount");
	b->paid_out = b->credited;
	ASSERT_REFUSED(s, b->n_paid_out, 1, "the refund both pays out and puts onto the card");
	mutate_all(s);
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(goods_paid_in_cash_come_back_as_money_of_the_card),
		TEST(what_the_card_paid_goes_back_to_its_lots),
		TEST(each_piece_goes_where_the_till_says),
		TEST(a_refund_is_undone_while_its_money_is_there),
		TEST(its_money_can_be_paid_out_later),
		TEST(money_of_several_tenders_is_paid_out_in_cash),
		TEST(a_store_payment_returns_to_its_payer_for_360_days),
		TEST(store_credit_counts_these_days_from_its_sale),
		TEST(no_entry_undoes_a_refund_to_the_payer),
		TEST(a_lying_entry_creates_no_money),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
