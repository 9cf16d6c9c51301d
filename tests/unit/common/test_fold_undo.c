/* Tests fold.h: refunds of top-ups, redemptions and reversals, sound and contradictory ones. */
#include "tests/unit/common/mutate.h"

static char rule_id[] = "charge";

/* A top-up of P50000 B10000 and 30 points, of which a sale takes P10288 B2057. */
static struct receipt top_up_and_sell(struct store *s)
{
	static const int64_t steps[][2] = { { 50000, 10000 } };
	struct receipt of;

	store_add_ladder(s, rule_id, false, 1, steps)->steps[0]->points = 30;
	assert_int_equal(store_top_up(s, 50000), CODE_OK);
	of = store_keep_receipt(s);
	assert_int_equal(store_sell(s, 12345), CODE_OK);
	return of;
}

static struct store *refund_top_up(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up_and_sell(s);

	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	return s;
}

static struct store *redeem(void **state)
{
	struct store *s = *state;

	top_up_and_sell(s);
	assert_int_equal(store_redeem(s, 50), CODE_OK);
	return s;
}

/* Sell for WeChat and stored value out of two lots, and refund it after one lot has expired.
 * Returns the receipt of the sale. */
static struct receipt refund_two_tenders(struct store *s)
{
	const struct tender tenders[] = { { "wechat", 300, NULL }, { "stored_value", 700, NULL } };
	const struct sale_command cmd = { .amount = 1000, .n_tenders = 2, .tenders = tenders };
	struct receipt of;

	store_put_lot(s, 1, 400, 100, s->t.today, 1000);
	store_put_lot(s, 2, 4000, 1000, LOT_NEVER, 1000);
	assert_int_equal(store_sell_command(s, &cmd), CODE_OK);
	of = store_keep_receipt(s);
	store_set_day(s, s->t.today + 1);
	assert_int_equal(store_refund(s, &of, 0), CODE_OK);
	return of;
}

static struct store *reverse_refund(void **state)
{
	struct store *s = *state;
	struct receipt of = refund_two_tenders(s);

	assert_int_equal(store_reverse(s, store_keep_receipt(s).entry, &of), CODE_OK);
	return s;
}

static struct store *reverse_top_up_refund(void **state)
{
	struct store *s = *state;
	struct receipt of = top_up_and_sell(s);

	assert_int_equal(store_refund_top_up(s, &of, 0), CODE_OK);
	assert_int_equal(store_reverse(s, store_keep_receipt(s).entry, &of), CODE_OK);
	return s;
}

static struct store *reverse_redemption(void **state)
{
	struct store *s = redeem(state);

	assert_int_equal(store_reverse(s, store_keep_receipt(s).entry, NULL), CODE_OK);
	return s;
}

/* With `field = value` the last operation's entry must be refused for `reason`. */
#define ASSERT_LIE(s, field, value, reason)                                     \
	do {                                                                    \
		typeof(field) kept = field;                                     \
		const char *answer = "folds";                                   \
		field = value;                                                  \
		fold_entry_error = fold_entry((s)->entry, &(s)->fold, &answer); \
		field = kept;                                                   \
		assert_string_equal(answer, reason);                            \
		assert_int_equal(fold_entry_error, ERR_INVALID);                \
	} while (0)

/* The same; but first check that the unchanged entry folds. */
#define ASSERT_REFUSED(s, field, value, reason)                                   \
	do {                                                                      \
		const char *before = "";                                          \
		assert_int_equal(fold_entry((s)->entry, &(s)->fold, &before), 0); \
		ASSERT_LIE(s, field, value, reason);                              \
	} while (0)

static int fold_entry_error;

static void a_refund_of_a_top_up_takes_its_own_lot_and_pays_that(void **state)
{
	static char stored[] = "stored_value", unknown[] = "shells";
	struct store *s = refund_top_up(state);
	Trib__V1__Entry *e = s->entry;
	Trib__V1__RefundTopUp *b = e->refund_top_up;
	Trib__V1__SliceEffect *x = e->effects[0], *points = e->effects[1];

	ASSERT_REFUSED(s, b->amount, -1, "the refund's amount or rest is out of bounds");
	ASSERT_REFUSED(s, b->amount, b->amount + 1,
		       "the amount is not what the use of the lot leaves");
	ASSERT_REFUSED(s, b->used, -1, "what was used of the lot, or given for it, is impossible");
	ASSERT_REFUSED(s, b->used, b->used - 1,
		       "used, expired and taken value do not add up to the lot");
	ASSERT_REFUSED(s, b->given, 1, "the amount is not what the use of the lot leaves");
	ASSERT_REFUSED(s, b->back, 1, "used, expired and taken value do not add up to the lot");
	ASSERT_REFUSED(s, b->has_cause, 0, "the refund has no cause");
	ASSERT_REFUSED(s, b->cause, TRIB__V1__REFUND_CAUSE__REFUND_CAUSE_NONE,
		       "the refund has no cause");
	ASSERT_REFUSED(s, b->bonus, -1, "the refund's amount or rest is out of bounds");
	ASSERT_REFUSED(s, b->bonus, 0, "the lot's effect does not match the refund");
	ASSERT_REFUSED(s, b->rest, -1, "the refund's amount or rest is out of bounds");
	ASSERT_REFUSED(s, b->rest, AMOUNT_MAX, "the refund's amount or rest is out of bounds");
	ASSERT_REFUSED(s, b->of_seq, 0, "the receipt's number is out of bounds");
	ASSERT_REFUSED(s, b->of_seq, LOT_SEQ_MAX + UINT64_C(1),
		       "the receipt's number is out of bounds");
	ASSERT_REFUSED(s, b->of_seq, e->seq, "the receipt is later than its refund");
	ASSERT_REFUSED(s, b->of_seq, b->of_seq - 1, "the lot taken is not the top-up's");
	ASSERT_REFUSED(s, b->of_incarnation, 2, "the receipt is later than its refund");
	ASSERT_REFUSED(s, b->paid_out->amount, b->amount - 1,
		       "the tender does not match the refund's amount");
	ASSERT_REFUSED(s, b->paid_out->type, stored,
		       "the tender does not match the refund's amount");
	ASSERT_REFUSED(s, b->paid_out->type, unknown,
		       "the tender does not match the refund's amount");
	ASSERT_REFUSED(s, b->points_clawed_back, -1, "the points clawed back are out of bounds");
	ASSERT_REFUSED(s, b->points_clawed_back, 25,
		       "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, x->lot, store_lot(77), "the lot taken is not the top-up's");
	ASSERT_REFUSED(s, x->principal, 39712, "an effect gives and takes at once");
	ASSERT_REFUSED(s, x->principal, -1,
		       "used, expired and taken value do not add up to the lot");
	ASSERT_REFUSED(s, x->bonus, 0, "the lot's effect does not match the refund");
	ASSERT_REFUSED(s, e->n_effects, 0, "a refund of a top-up must take its lot");
	ASSERT_REFUSED(s, e->has_account, 0, "the entry names no account");
	ASSERT_REFUSED(s, points->principal, 24, "this kind of entry must not give points");
	ASSERT_REFUSED(s, e->points_owed, 1, "the effects do not add up to the points taken");
	points->unit = TRIB__V1__UNIT__UNIT_VALUE;
	ASSERT_LIE(s, points->lot, store_lot(9), "the lot taken is not the top-up's");
}

static void a_redemption_takes_points_and_nothing_else(void **state)
{
	struct store *s = redeem(state);
	Trib__V1__Entry *e = s->entry;
	Trib__V1__SliceEffect *x = e->effects[0];

	ASSERT_REFUSED(s, e->points_redeemed->points, 0, "the points redeemed are out of bounds");
	ASSERT_REFUSED(s, e->points_redeemed->points, 51,
		       "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, x->principal, 50, "this kind of entry must not give points");
	ASSERT_REFUSED(s, x->principal, -49, "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, e->n_effects, 0, "the effects do not add up to the points taken");
	x->principal = -49;
	ASSERT_LIE(s, e->points_owed, 1, "a redemption must not lead to a points debt");
	x->principal = -50;
	ASSERT_REFUSED(s, e->points_owed, -1, "a redemption must not lead to a points debt");
	x->unit = TRIB__V1__UNIT__UNIT_VALUE;
	ASSERT_LIE(s, x->lot, store_lot(9), "a redemption must not move value");
}

static void a_reversal_takes_what_its_refund_gave(void **state)
{
	struct store *s = reverse_refund(state);
	Trib__V1__Entry *e = s->entry;
	Trib__V1__Reversal *b = e->reversal;
	Trib__V1__SliceEffect *x = e->effects[0];

	ASSERT_REFUSED(s, b->of_seq, 0, "the undone entry's number is out of bounds");
	ASSERT_REFUSED(s, b->of_seq, e->seq, "the undone entry is later than its reversal");
	ASSERT_REFUSED(s, b->of_incarnation, 2, "the undone entry is later than its reversal");
	ASSERT_REFUSED(s, b->refund->of_seq, b->of_seq, "the receipt is later than its refund");
	ASSERT_REFUSED(s, b->refund->amount, 999,
		       "the returned slices and the tenders do not add up to the refund's amount");
	ASSERT_REFUSED(s, x->principal, -x->principal, "an effect gives and takes at once");
	ASSERT_REFUSED(s, x->principal, x->principal + 1,
		       "the effects do not match the returned slices");
	ASSERT_REFUSED(s, x->bonus, x->bonus - 1, "the effects do not match the returned slices");
	ASSERT_REFUSED(s, e->n_effects, 0, "the effects do not match the returned slices");
	ASSERT_REFUSED(s, e->points_owed, 1, "this kind of entry must not give points");
	ASSERT_REFUSED(s, b->refund->points_clawed_back, 9,
		       "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, b->what_case, TRIB__V1__REVERSAL__WHAT__NOT_SET,
		       "the reversal has nothing to reverse");
}

static void a_reversal_gives_what_its_top_up_s_refund_took(void **state)
{
	struct store *s = reverse_top_up_refund(state);
	Trib__V1__Entry *e = s->entry;
	Trib__V1__SliceEffect *x = e->effects[0];

	ASSERT_REFUSED(s, x->principal, x->principal + 1,
		       "used, expired and taken value do not add up to the lot");
	ASSERT_REFUSED(s, x->lot, store_lot(77), "the lot taken is not the top-up's");
	ASSERT_REFUSED(s, e->reversal->refund_top_up->bonus, 0,
		       "the lot's effect does not match the refund");
	ASSERT_REFUSED(s, e->reversal->of_seq, e->reversal->refund_top_up->of_seq,
		       "the receipt is later than its refund");
}

static void a_reversal_gives_the_points_that_were_redeemed(void **state)
{
	struct store *s = reverse_redemption(state);
	Trib__V1__Entry *e = s->entry;

	ASSERT_REFUSED(s, e->effects[0]->principal, 51,
		       "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, e->effects[0]->principal, -50, "this kind of entry must not give points");
	ASSERT_REFUSED(s, e->points_owed, -1, "the effects do not add up to the points taken");
	ASSERT_REFUSED(s, e->reversal->points_redeemed->points, -50,
		       "the points redeemed are out of bounds");
}

static void an_entry_that_lies_moves_what_it_books_or_is_refused(void **state)
{
	struct store *(*const make[])(void **) = { refund_top_up, redeem, reverse_refund,
						   reverse_top_up_refund, reverse_redemption };

	for (size_t i = 0; i < 5; i++) {
		mutate_all(make[i](state));
		store_teardown(state);
		store_setup(state);
	}
}

/* The reversal x must have the cells of y, the entry that it undoes, with debits and credits
 * exchanged. */
static void assert_mirrors(const struct fold *x, const struct fold *y)
{
	assert_int_equal(x->n_postings, y->n_postings);
	for (size_t i = 0; i < x->n_postings; i++) {
		const struct posting *p = &x->postings[i], *q = &y->postings[i];

		assert_int_equal(p->account, q->account);
		assert_int_equal(p->unit, q->unit);
		assert_int_equal(p->party1, q->party1);
		assert_int_equal(p->party2, q->party2);
		assert_int_equal(p->debit, q->credit);
		assert_int_equal(p->credit, q->debit);
	}
	assert_int_equal(x->n_totals, y->n_totals);
	for (size_t i = 0; i < x->n_totals; i++) {
		assert_int_equal(x->totals[i].amount, y->totals[i].amount);
		assert_int_equal(x->totals[i].count, y->totals[i].count);
		assert_int_equal(x->totals[i].tender, y->totals[i].tender);
		assert_int_equal(x->totals[i].unit, y->totals[i].unit);
		assert_int_not_equal(x->totals[i].kind, y->totals[i].kind);
	}
}

static void a_reversal_posts_the_mirror_of_its_refund(void **state)
{
	static struct fold refund;
	struct store *s = *state;
	struct receipt of = refund_two_tenders(s);

	refund = s->fold;
	assert_int_equal(store_reverse(s, store_keep_receipt(s).entry, &of), CODE_OK);
	assert_mirrors(&s->fold, &refund);
}

static void an_entry_of_a_kind_that_moves_nothing_folds_to_nothing(void **state)
{
	struct store *s = redeem(state);
	Trib__V1__OrderCancelled cancelled = TRIB__V1__ORDER_CANCELLED__INIT;
	Trib__V1__DaySealed sealed = TRIB__V1__DAY_SEALED__INIT;
	Trib__V1__PinEvent pin = TRIB__V1__PIN_EVENT__INIT;
	const struct {
		Trib__V1__Entry__BodyCase kind;
		void *body;
	} bodies[] = { { TRIB__V1__ENTRY__BODY_ORDER_CANCELLED, &cancelled },
		       { TRIB__V1__ENTRY__BODY_DAY_SEALED, &sealed },
		       { TRIB__V1__ENTRY__BODY_PIN_EVENT, &pin } };
	size_t n = s->entry->n_effects;
	const char *why;

	for (size_t i = 0; i < 3; i++) {
		s->entry->body_case = bodies[i].kind;
		s->entry->order_cancelled = bodies[i].body; /* all bodies are in one union */
		s->entry->n_effects = n;
		assert_int_equal(fold_entry(s->entry, &s->fold, &why), ERR_INVALID);
		assert_string_equal(why, "this kind of entry must not have effects");
		s->entry->n_effects = 0;
		assert_int_equal(fold_entry(s->entry, &s->fold, &why), 0);
		assert_int_equal(s->fold.n_postings, 0);
		assert_int_equal(s->fold.n_totals, 0);
		assert_int_equal(entry_amount(s->entry), 0);
	}
}

#define TEST(name) cmocka_unit_test_setup_teardown(name, store_setup, store_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(a_refund_of_a_top_up_takes_its_own_lot_and_pays_that),
		TEST(a_redemption_takes_points_and_nothing_else),
		TEST(a_reversal_takes_what_its_refund_gave),
		TEST(a_reversal_gives_what_its_top_up_s_refund_took),
		TEST(a_reversal_gives_the_points_that_were_redeemed),
		TEST(an_entry_that_lies_moves_what_it_books_or_is_refused),
		TEST(a_reversal_posts_the_mirror_of_its_refund),
		TEST(an_entry_of_a_kind_that_moves_nothing_folds_to_nothing),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
