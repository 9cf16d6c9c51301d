/* Worked money examples for write_off.h: the part of a quarantined entry that the books cannot apply. */
#include "common/core/ids.h"
#include "common/core/ledger/account.h"
#include "hq/core/late.h"
#include "hq/core/write_off.h"
#include "tests/unit/hq/case_table.h"

#define STORE 107
#define SEQ 9 /* of the entry */

enum which_lot {
	KNOWN, /* it was issued with P1000 B200 */
	ITS_CREDIT, /* the books have no row for it */
	UNKNOWN,
	NEW, /* the entry issues it */
	POINTS,
};

/* Each pair is principal and bonus. */
static const struct effect_case {
	const char *name;
	enum which_lot lot;
	int64_t change[2], here[2], all[2];
	bool is_move;
	int64_t lacks[2], amount;
} effects[] = {
	{ "all_that_is_held_can_be_taken", KNOWN, { -500, -100 }, .here = { 500, 100 } },
	{ "one_fen_more_lacks_although_others_hold_it",
	  KNOWN,
	  { -501, -100 },
	  .here = { 500, 100 },
	  .all = { 1000, 200 },
	  .lacks = { 1, 0 },
	  .amount = 1 },
	{ "lacking_bonus_is_no_money", KNOWN, { 0, -101 }, .here = { 500, 100 }, .lacks = { 0, 1 } },
	{ "unknown_lot_lacks_all",
	  UNKNOWN,
	  { -500, -100 },
	  .here = { 500, 100 },
	  .lacks = { 500, 100 },
	  .amount = 500 },
	{ "unknown_lot_has_no_room", UNKNOWN, { 5, 0 }, .lacks = { -5, 0 }, .amount = -5 },
	{ "lot_can_be_filled_to_its_issue", KNOWN, { 400, 80 }, .all = { 600, 120 } },
	{ "lot_cannot_exceed_its_issue",
	  KNOWN,
	  { 401, 81 },
	  .all = { 600, 120 },
	  .lacks = { -1, -1 },
	  .amount = -1 },
	{ "pool_below_zero_gives_no_room",
	  KNOWN,
	  { 400, 0 },
	  .here = { 700, 0 },
	  .all = { 600, 0 },
	  .lacks = { -100, 0 },
	  .amount = -100 },
	{ "overfull_lot_loses_only_the_change",
	  KNOWN,
	  { 50, 0 },
	  .all = { 1100, 220 },
	  .lacks = { -50, 0 },
	  .amount = -50 },
	{ "credit_lot_takes_its_lots_value", ITS_CREDIT, .change = { 1200, 0 } },
	{ "credit_lot_takes_no_more_and_no_bonus",
	  ITS_CREDIT,
	  { 1201, 1 },
	  .lacks = { -1, -1 },
	  .amount = -1 },
	{ "new_lot_lacks_nothing", NEW, .change = { 5000, 1000 } },
	{ "lack_of_a_move_is_no_money", KNOWN, { -500, 0 }, .is_move = true, .lacks = { 500, 0 } },
	{ "lacking_points_are_no_money", POINTS, { -50, 0 }, .here = { 20, 0 }, .lacks = { 30, 0 } },
	{ "points_can_reach_the_maximum", POINTS, { 5, 0 }, .here = { HELD_MAX - 5, 0 } },
	{ "points_cannot_exceed_the_maximum",
	  POINTS,
	  { 6, 0 },
	  .here = { HELD_MAX - 5, 0 },
	  .lacks = { -1, 0 } },
};

static Trib__V1__WriteOff decide(Trib__V1__Entry *e, struct write_off_books books)
{
	static uint8_t memory[4096];
	Trib__V1__WriteOff w = TRIB__V1__WRITE_OFF__INIT;
	struct arena a;

	e->node = STORE;
	e->incarnation = 1;
	e->seq = SEQ;
	arena_init(&a, memory, sizeof(memory));
	assert_int_equal(write_off_decide(e, &books, &a, &w), 0);
	return w;
}

/* The case's effect follows one that earns a point, and lacks nothing. */
static void check_effect(void **state)
{
	const struct effect_case *c = *state;
	const int64_t ids[] = { [KNOWN] = lot_id(STORE, 1, 1),
				[ITS_CREDIT] = lot_credit(lot_id(STORE, 1, 1)),
				[UNKNOWN] = lot_id(STORE, 1, 2),
				[NEW] = lot_id(STORE, 1, SEQ),
				[POINTS] = POINTS_LOT_NEVER };
	const struct write_off_lot lot = { .lot = ids[c->lot == POINTS ? POINTS : KNOWN],
					   .here = { c->here[0], c->here[1] },
					   .all = { c->all[0], c->all[1] },
					   .issued = { 1000, 200 } };
	Trib__V1__LotTerms terms = TRIB__V1__LOT_TERMS__INIT;
	Trib__V1__SliceEffect point = { .lot = -202712, .principal = 1 };
	Trib__V1__SliceEffect f = { .lot = ids[c->lot], .terms = &terms }, *list[] = { &point, &f };
	Trib__V1__Entry e = { .n_effects = 2, .effects = list };
	Trib__V1__WriteOff w;

	point.unit = TRIB__V1__UNIT__UNIT_POINTS;
	f.unit = c->lot == POINTS ? TRIB__V1__UNIT__UNIT_POINTS : TRIB__V1__UNIT__UNIT_VALUE;
	f.principal = c->change[0];
	f.bonus = c->change[1];
	if (c->is_move)
		e.body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;

	w = decide(&e, (struct write_off_books){ .lots = &lot, .n_lots = 1 });
	write_off_apply(&w, &e);

	assert_int_equal(write_off_amount(&w), c->amount);
	assert_int_equal(w.n_lacks, c->lacks[0] != 0 || c->lacks[1] != 0);
	assert_int_equal(w.n_lacks > 0 && w.lacks[0]->has_bonus, c->lacks[1] != 0);
	assert_int_equal(f.principal, c->change[0] + c->lacks[0]);
	assert_int_equal(f.bonus, c->change[1] + c->lacks[1]);
	assert_int_equal(e.n_effects, f.principal != 0 || f.bonus != 0 ? 2 : 1);
	assert_ptr_equal(f.terms, c->lot == NEW ? &terms : NULL);
}

/* The member owes 60 points. */
static const struct owed_case {
	const char *name;
	int64_t change, applied;
} owed[] = {
	{ "debt_of_points_can_grow", 100, 100 },
	{ "debt_of_points_can_be_paid", -60, -60 },
	{ "debt_of_points_cannot_fall_below_zero", -61, -60 },
};

static void check_owed(void **state)
{
	const struct owed_case *c = *state;
	Trib__V1__Entry e = { .points_owed = c->change };
	Trib__V1__WriteOff w = decide(&e, (struct write_off_books){ .points_owed = 60 });

	write_off_apply(&w, &e);

	assert_int_equal(w.has_points_owed, c->change != c->applied);
	assert_int_equal(e.points_owed, c->applied);
}

/* The entry refunds 700 of a top-up, or of another store's sale. */
static const struct receipt_case {
	const char *name;
	bool is_refused, is_top_up, is_service;
	int64_t amount;
	int32_t seller; /* 0: none */
} receipts[] = {
	{ "refund_within_its_receipt_costs_nothing", .is_refused = false },
	{ "refund_beyond_its_receipt_is_written_off", .is_refused = true, .amount = 700,
	  .seller = STORE },
	{ "refund_of_a_service_names_the_seller", .is_refused = true, .is_service = true,
	  .amount = 700, .seller = STORE + 1 },
	{ "refund_of_a_top_up_costs_only_what_its_lot_lacks", .is_refused = true,
	  .is_top_up = true },
};

static void check_receipt(void **state)
{
	const struct receipt_case *c = *state;
	Trib__V1__RefundTopUp top_up = { .of_incarnation = 1, .amount = 700 };
	Trib__V1__Refund sale = { .has_of_node = 1, .of_node = STORE + 1, .amount = 700 };
	Trib__V1__Entry e = { .body_case = TRIB__V1__ENTRY__BODY_REFUND, .refund = &sale };
	Trib__V1__WriteOff w;

	sale.is_service = c->is_service;
	if (c->is_top_up) {
		e.body_case = TRIB__V1__ENTRY__BODY_REFUND_TOP_UP;
		e.refund_top_up = &top_up;
	}

	w = decide(&e, (struct write_off_books){ .is_receipt_refused = c->is_refused });

	assert_int_equal(w.has_refunded, c->is_refused);
	assert_int_equal(write_off_amount(&w), c->amount);
	assert_int_equal(w.sale != NULL ? w.sale->store : 0, c->seller);
}

/* The entry refunds 700 of another store's service, with a discount of 300, of which HQ bears 100, and 50 that points
 * had paid. It counts on no receipt. */
static const struct standing_case {
	const char *name;
	bool is_late, is_undone;
} standing[] = {
	{ "written_off_refund_leaves_the_sale_its_discounts", .is_late = false },
	{ "written_off_reversal_gives_the_sale_no_discounts", .is_undone = true },
	{ "second_refund_of_a_lost_host_leaves_the_sale_its_discounts", .is_late = true },
	{ "reversal_of_a_second_refund_gives_the_sale_no_discounts", true, true },
};

static int64_t debits(const struct fold *f, enum ledger_account account, int32_t party)
{
	int64_t sum = 0;

	for (const struct posting *p = f->postings; p < f->postings + f->n_postings; p++) {
		if (p->account == (int16_t)account && p->party1 == party)
			sum += p->debit - p->credit;
	}
	return sum;
}

static void check_standing(void **state)
{
	static const struct late_facts facts = { .receipt = { .is_found = true, .holder = 1 } };
	static uint8_t memory[4096];
	static struct fold f;
	const struct standing_case *c = *state;
	int64_t sign = c->is_undone ? -1 : 1;
	Trib__V1__DiscountBack discount = { .amount = 300, .by_hq = 100 }, *list[] = { &discount };
	Trib__V1__Refund b = { .has_of_node = 1,
			       .of_node = STORE + 1,
			       .is_service = 1,
			       .amount = 700,
			       .paid_by_points = 50,
			       .n_discounts = 1,
			       .discounts = list };
	Trib__V1__Reversal undo = { .what_case = TRIB__V1__REVERSAL__WHAT_REFUND, .refund = &b };
	Trib__V1__Entry e = { .body_case = TRIB__V1__ENTRY__BODY_REFUND, .refund = &b }, *own;
	Trib__V1__WriteOff w;
	Trib__V1__Repaired repaired = { .node = STORE, .write_off = &w };
	const char *why;
	struct arena a;

	if (c->is_undone) {
		e.body_case = TRIB__V1__ENTRY__BODY_REVERSAL;
		e.reversal = &undo;
	}
	w = decide(&e, (struct write_off_books){ .is_receipt_refused = true });
	w.ledger_account = LEDGER_CHAIN_LOSS;
	arena_init(&a, memory, sizeof(memory));
	own = late_judge(&e, &facts, &a);
	own->incarnation = 1;
	own->seq = 1;
	if (!c->is_late) {
		own->body_case = TRIB__V1__ENTRY__BODY_REPAIRED;
		own->repaired = &repaired;
	}

	assert_int_equal(fold_entry(own, &f, &why), 0);

	assert_int_equal(debits(&f, LEDGER_CHAIN_LOSS, STORE), sign * 700);
	assert_int_equal(debits(&f, LEDGER_REVENUE, STORE + 1), sign * -1050);
	assert_int_equal(debits(&f, LEDGER_PROMOTION_COST, STORE + 1), sign * 250);
	assert_int_equal(debits(&f, LEDGER_PROMOTION_COST, 0), sign * 100);
}

static void refund_that_overfills_its_lot_costs_only_what_the_member_gets(void **state)
{
	Trib__V1__SliceEffect lack = { .unit = TRIB__V1__UNIT__UNIT_VALUE, .principal = -200 };
	Trib__V1__SliceEffect *lacks[] = { &lack };
	const Trib__V1__WriteOff w = { .refunded = 700, .n_lacks = 1, .lacks = lacks };

	(void)state;
	assert_int_equal(write_off_amount(&w), 500);
}

int main(void)
{
	ADD_TABLE(effects, check_effect);
	ADD_TABLE(owed, check_owed);
	ADD_TABLE(receipts, check_receipt);
	ADD_TABLE(standing, check_standing);
	ADD_TEST(refund_that_overfills_its_lot_costs_only_what_the_member_gets);
	return case_table_run(NULL, NULL);
}
