/* Tests till.h by random operations. The fixture checks conservation, the invariants and F1 after
 * each one. A failure prints its seed; TRIB_TEST_SEED=N runs that seed alone. */
#include "tests/unit/common/till_fixture.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define SEEDS 150
#define STEPS 120
#define RECEIPTS 12
#define TOP_UPS 40
#define REDEMPTIONS 40

static uint64_t state_of_random, running_seed;

/* Situations that the seeds together must have reached. */
enum mark {
	BONUS_EXPIRED_IN_A_CLOSED_LOT,
	TOP_UP_PAID_BACK_AFTER_SPENDING,
	TOP_UP_PAID_BACK_AGAIN,
	TOP_UP_CANCELLED,
	TOP_UP_NOT_CANCELLED,
	POINTS_SHORT,
	DEBT,
	REFUND_UNDONE,
	REFUND_NOT_UNDONE,
	TOP_UP_REFUND_UNDONE,
	REDEMPTION_UNDONE,
	EXPIRED,
	N_MARKS
};
static size_t marks[N_MARKS];

static uint64_t next_random(void)
{
	uint64_t z = state_of_random += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
	return z ^ (z >> 31);
}

/* low..high */
static int64_t between(int64_t low, int64_t high)
{
	return low + (int64_t)(next_random() % (uint64_t)(high - low + 1));
}

static bool chance(int64_t percent)
{
	return between(1, 100) <= percent;
}

static int64_t some_amount(void)
{
	static const int64_t tops[] = { 3, 100, 5000, 200000 };

	return between(1, tops[between(0, 3)]);
}

/* A receipt, and what was refunded of it so far. */
struct followed {
	struct receipt of;
	int64_t by_tender[TENDER_OTHER + 1];
	int64_t points;
	const Trib__V1__Entry *last; /* the refund of it that can be undone, or NULL */
};

/* What a seed's later operations can refund or undo. */
struct history {
	size_t n_sales, n_top_ups, n_redeemed;
	struct followed sales[RECEIPTS];
	struct followed top_ups[TOP_UPS];
	const Trib__V1__Entry *redeemed[REDEMPTIONS]; /* not undone */
};

static void draw_rules(struct store *s)
{
	static char a[] = "a", b[] = "b";
	const int64_t low = between(1, 50000);
	const int64_t ladder[][2] = { { low, between(0, 20000) },
				      { low + between(1, 90000), between(0, 50000) } };
	Trib__V1__TopUpRule *rule = store_add_ladder(s, a, chance(50), 2, ladder);

	rule->has_expires_days = chance(50);
	rule->expires_days = (int32_t)between(1, 20);
	rule->steps[0]->points = between(0, 500);
	if (chance(50))
		store_add_ladder(s, b, chance(50), 1, ladder);
	s->type.consumption = (Trib__V1__Consumption)between(1, 3);
	s->type.clawback = chance(80) ? TRIB__V1__CLAWBACK__CLAWBACK_DEBT :
					TRIB__V1__CLAWBACK__CLAWBACK_REFUSE;
	s->points.points = between(0, 3);
	s->points.per = between(1, 150);
	s->points.multiplier_num = between(0, 4);
	s->points.multiplier_den = between(1, 3);
}

static void sell(struct store *s, struct followed *f)
{
	static const char *const words[] = { "cash", "wechat", "alipay", "other" };
	struct tender tenders[4];
	struct sale_command cmd = { .allow_partial = chance(30), .tenders = tenders };
	struct balance held = store_balance(s);
	enum code c;

	if (held.principal + held.bonus > 0 && chance(80)) {
		int64_t most = held.principal + held.bonus;

		tenders[cmd.n_tenders++] = (struct tender){ "stored_value",
							    chance(20) ? most : between(1, most),
							    NULL };
	}
	while (cmd.n_tenders == 0 || (cmd.n_tenders < 4 && chance(30)))
		tenders[cmd.n_tenders++] =
			(struct tender){ words[between(0, 3)], some_amount(), "ref" };
	for (size_t i = 0; i < cmd.n_tenders; i++)
		cmd.amount += tenders[i].amount;
	c = store_sell_command(s, &cmd);
	assert_int_equal(c, CODE_OK);
	memset(f, 0, sizeof(*f));
	f->of = store_keep_receipt(s);
}

/* Count a refund of the receipt (sign 1), or take back one that was undone (-1). */
static void follow(struct followed *f, const Trib__V1__Refund *r, int64_t sign)
{
	for (size_t i = 0; i < r->n_paid_out; i++)
		f->by_tender[tender_parse(r->paid_out[i]->type)] += sign * r->paid_out[i]->amount;
	for (size_t i = 0; i < r->n_back; i++)
		f->by_tender[TENDER_KIND_STORED_VALUE] +=
			sign *
			(r->back[i]->principal + r->back[i]->bonus + r->back[i]->expired_bonus);
	f->points += sign * r->points_clawed_back;
}

/* After the last refund of a receipt, each tender and all points must have come back exactly. */
static void check_whole(const struct followed *f)
{
	const Trib__V1__Sale *sale = f->of.entry->sale;
	int64_t paid[TENDER_OTHER + 1] = { 0 };

	for (size_t i = 0; i < sale->n_tenders; i++)
		paid[tender_parse(sale->tenders[i]->type)] += sale->tenders[i]->amount;
	for (int k = 0; k <= TENDER_OTHER; k++)
		assert_int_equal(paid[k], f->by_tender[k]);
	assert_int_equal(sale->points_earned, f->points);
}

/* A refund may be refused for missing points only if the rules say so. */
static void check_points_short(const struct store *s)
{
	assert_int_equal(s->type.clawback, TRIB__V1__CLAWBACK__CLAWBACK_REFUSE);
	assert_true(s->facts.points_wanted > s->facts.points_held);
	marks[POINTS_SHORT]++;
}

/* True if the member gets less for the goods than they cost, because the top-up was refunded. */
static bool expired_in_closed(const struct store *s)
{
	const Trib__V1__Refund *r = s->entry->refund;

	for (size_t i = 0; i < r->n_back; i++) {
		if (r->back[i]->expired_bonus > 0 && r->back[i]->of_closed > 0)
			return true;
	}
	return false;
}

static void refund_piece(struct store *s, struct followed *f)
{
	int64_t rest = f->of.entry->sale->payable - f->of.refunded;
	enum code c;

	if (rest == 0) {
		assert_int_equal(store_refund(s, &f->of, 1), CODE_REFUND_EXCEEDS_SALE);
		return;
	}
	assert_int_equal(store_refund(s, &f->of, rest + 1), CODE_REFUND_EXCEEDS_SALE);
	c = store_refund(s, &f->of, chance(30) ? 0 : between(1, rest));
	if (c == CODE_POINTS_SHORT) {
		check_points_short(s);
		return;
	}
	assert_int_equal(c, CODE_OK);
	follow(f, s->entry->refund, 1);
	marks[DEBT] += s->entry->points_owed > 0;
	marks[BONUS_EXPIRED_IN_A_CLOSED_LOT] += expired_in_closed(s);
	if (s->entry->refund->rest == 0)
		check_whole(f);
	f->last = store_keep_receipt(s).entry;
}

static void top_up(struct store *s, struct history *h)
{
	assert_int_equal(store_top_up(s, some_amount()), CODE_OK);
	if (h->n_top_ups < TOP_UPS)
		h->top_ups[h->n_top_ups++] = (struct followed){ .of = store_keep_receipt(s) };
}

/* What a refund of the top-up must pay out now: what was paid, less what was used of the lot, less
 * what the member has got back already. That is paid out, or lies in the credit lot, or was spent
 * from there. */
static int64_t expected_rest(struct store *s, const struct followed *f, bool is_by_merchant)
{
	const Trib__V1__Entry *e = f->of.entry;
	int64_t id = lot_id(e->node, e->incarnation, e->seq);
	const struct lot_story *lot = store_story(s, id), *credit = store_story(s, lot_credit(id));
	int64_t paid = lot->issued[0], bonus = lot->issued[1], rest;
	int64_t used = lot->consumed[0] + lot->consumed[1] - lot->back;

	if (account_find(&s->acc, TRIB__V1__UNIT__UNIT_VALUE, id) == NULL &&
	    account_find(&s->acc, TRIB__V1__UNIT__UNIT_VALUE, lot_credit(id)) == NULL)
		return 0;
	rest = is_by_merchant ? paid - paid * used / (paid + bonus) : paid - used;
	return (rest > 0 ? rest : 0) - f->of.refunded - credit->consumed[0];
}

static void refund_top_up(struct store *s, struct followed *f)
{
	const Trib__V1__Entry *e = f->of.entry;
	int64_t id = lot_id(e->node, e->incarnation, e->seq);
	const struct slice *held = account_find(&s->acc, TRIB__V1__UNIT__UNIT_VALUE, id);
	const struct slice *credit =
		account_find(&s->acc, TRIB__V1__UNIT__UNIT_VALUE, lot_credit(id));
	bool is_by_merchant = e->seq % 2 == 0, is_cancel = chance(30);
	int64_t rest = expected_rest(s, f, is_by_merchant);
	const struct lot_story *lot = store_story(s, id);
	const struct lot_record *r = lot_records_find(s->records, s->n_records, id);
	bool is_whole = lot->consumed[0] + lot->consumed[1] == 0 &&
			(r == NULL || r->refunds == 0); /* an unused bonus may have expired */
	enum code c;

	c = is_cancel ? store_cancel_top_up(s, &f->of) :
			store_refund_top_up_by(s, &f->of, is_by_merchant);
	if (!is_cancel || is_whole)
		assert_int_equal(s->facts.rest, rest);
	if (is_cancel && !is_whole) {
		assert_int_equal(c, CODE_INSUFFICIENT_BALANCE);
		marks[TOP_UP_NOT_CANCELLED]++;
	} else if (held == NULL && credit == NULL) {
		assert_int_equal(c, CODE_REFUND_EXCEEDS_SALE);
	} else if (c == CODE_POINTS_SHORT) {
		check_points_short(s);
	} else {
		assert_int_equal(c, CODE_OK);
		marks[TOP_UP_CANCELLED] += is_cancel;
		marks[TOP_UP_PAID_BACK_AGAIN] += f->of.refunded > rest;
		marks[TOP_UP_PAID_BACK_AFTER_SPENDING] += s->entry->refund_top_up->rest > 0;
		f->last = store_keep_receipt(s).entry;
	}
}

static void redeem(struct store *s, struct history *h)
{
	int64_t held = store_balance(s).points;

	assert_int_equal(store_redeem(s, held + 1), CODE_POINTS_SHORT);
	if (held == 0)
		return;
	assert_int_equal(store_redeem(s, between(1, held)), CODE_OK);
	if (h->n_redeemed < REDEMPTIONS)
		h->redeemed[h->n_redeemed++] = store_keep_receipt(s).entry;
}

/* True if the account no longer holds all the value that the entry put back. */
static bool is_gone(const struct store *s, const Trib__V1__Entry *undone)
{
	for (size_t i = 0; i < undone->n_effects; i++) {
		const Trib__V1__SliceEffect *x = undone->effects[i];
		const struct slice *held = account_find(&s->acc, (int32_t)x->unit, x->lot);

		if (x->unit == TRIB__V1__UNIT__UNIT_VALUE &&
		    (x->principal > (held != NULL ? held->principal : 0) ||
		     x->bonus > (held != NULL ? held->bonus : 0)))
			return true;
	}
	return false;
}

/* Undo the last refund of a receipt; this must be refused if the value that came back was spent. */
static void undo_refund(struct store *s, struct followed *f)
{
	bool gone;

	if (f->last == NULL || (f->last->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP &&
				!lot_records_are_as_after(s->records, s->n_records, f->last)))
		return;
	gone = is_gone(s, f->last);
	assert_int_equal(store_reverse(s, f->last, &f->of),
			 gone ? CODE_INSUFFICIENT_BALANCE : CODE_OK);
	marks[REFUND_NOT_UNDONE] += gone;
	if (gone)
		return;
	if (f->last->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		follow(f, f->last->refund, -1);
	marks[f->last->body_case == TRIB__V1__ENTRY__BODY_REFUND ? REFUND_UNDONE :
								   TOP_UP_REFUND_UNDONE]++;
	f->last = NULL;
}

static void undo_redemption(struct store *s, struct history *h)
{
	size_t i;

	if (h->n_redeemed == 0)
		return;
	i = (size_t)between(0, (int64_t)h->n_redeemed - 1);
	assert_int_equal(store_reverse(s, h->redeemed[i], NULL), CODE_OK);
	h->redeemed[i] = h->redeemed[--h->n_redeemed];
	marks[REDEMPTION_UNDONE]++;
}

/* T5: from the same state, refunding the rest of a receipt at once or in pieces must end alike. */
static void compare_pieces_with_whole(struct store *s, const struct followed *f)
{
	static struct store kept, whole;
	struct followed g = *f;
	int64_t points;

	s->type.clawback = TRIB__V1__CLAWBACK__CLAWBACK_DEBT;
	memcpy(&kept, s, sizeof(kept));
	assert_int_equal(store_refund(s, &g.of, 0), CODE_OK);
	points = s->entry->refund->points_clawed_back;
	memcpy(&whole, s, sizeof(whole));
	memcpy(s, &kept, sizeof(kept));
	g = *f;
	g.points = 0;
	while (g.of.refunded < g.of.entry->sale->payable) {
		int64_t rest = g.of.entry->sale->payable - g.of.refunded;

		assert_int_equal(store_refund(s, &g.of, between(1, 1 + rest / 3)), CODE_OK);
		follow(&g, s->entry->refund, 1);
	}
	assert_same_holdings(&s->acc, &whole.acc);
	assert_memory_equal(s->clearing, whole.clearing, sizeof(s->clearing));
	assert_memory_equal(s->ledger, whole.ledger, sizeof(s->ledger));
	assert_int_equal(points, g.points);
}

static struct followed *one_of(struct followed *list, size_t n)
{
	return &list[between(0, (int64_t)n - 1)];
}

static void step(struct store *s, struct history *h)
{
	int64_t what = between(1, 16);

	if (what <= 3)
		top_up(s, h);
	else if (what <= 6 && h->n_sales < RECEIPTS)
		sell(s, &h->sales[h->n_sales++]);
	else if (what <= 9 && h->n_sales > 0)
		refund_piece(s, one_of(h->sales, h->n_sales));
	else if (what <= 11 && h->n_top_ups > 0)
		refund_top_up(s, one_of(h->top_ups, h->n_top_ups));
	else if (what <= 12)
		redeem(s, h);
	else if (what <= 14 && h->n_sales > 0)
		undo_refund(s, one_of(h->sales, h->n_sales));
	else if (what <= 15 && h->n_top_ups > 0)
		undo_refund(s, one_of(h->top_ups, h->n_top_ups));
	else
		undo_redemption(s, h);
}

/* After random operations, refund all that is left of each sale: no revenue and no promotion cost
 * may remain. */
static void run_seed(struct store *s, uint64_t seed)
{
	static struct history h;

	memset(&h, 0, sizeof(h));
	state_of_random = seed;
	draw_rules(s);
	for (int i = 0; i < STEPS; i++) {
		step(s, &h);
		if (chance(10))
			store_set_day(s, s->t.today + (int32_t)between(1, 5));
		marks[EXPIRED] += chance(20) && store_expire(s);
	}
	for (size_t i = 0; i < h.n_sales; i++) {
		if (h.sales[i].of.refunded < h.sales[i].of.entry->sale->payable)
			compare_pieces_with_whole(s, &h.sales[i]);
	}
	assert_int_equal(s->ledger[LEDGER_REVENUE][LEDGER_UNIT_MONEY], 0);
	assert_int_equal(s->ledger[LEDGER_PROMOTION_COST][LEDGER_UNIT_MONEY], 0);
}

static void random_operations_conserve_value_and_pieces_end_at_the_whole(void **state)
{
	const char *only = getenv("TRIB_TEST_SEED");
	uint64_t first = only != NULL ? strtoull(only, NULL, 10) : 1;
	uint64_t last = only != NULL ? first : SEEDS;

	for (uint64_t seed = first; seed <= last; seed++) {
		running_seed = seed;
		assert_int_equal(store_setup(state), 0);
		run_seed(*state, seed);
		assert_int_equal(store_teardown(state), 0);
	}
	running_seed = 0;
	for (size_t i = 0; i < N_MARKS && only == NULL; i++)
		assert_true(marks[i] > 0);
}

static int print_seed(void **state)
{
	(void)state;
	if (running_seed != 0)
		fprintf(stderr, "failed with TRIB_TEST_SEED=%llu\n",
			(unsigned long long)running_seed);
	return 0;
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(
			random_operations_conserve_value_and_pieces_end_at_the_whole, print_seed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
