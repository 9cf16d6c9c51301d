/* Tests how the core judges cancels and PINs, at moments that no till can choose. */
#include <stdio.h>

#include "common/core/money.h"
#include "tests/unit/store/store_fixture.h"

static struct agent_command cancel(struct store_fixture *s, const char *order_no,
				   enum agent_verb verb)
{
	struct agent_command c = fixture_sale(s, order_no, NULL, (int64_t)verb);

	c.verb = AGENT_VERB_CANCEL;
	c.cancel = verb;
	return c;
}

static struct agent_command pin_sale(struct store_fixture *s, const char *order_no)
{
	struct agent_command c = fixture_sale(s, order_no, "4001", 100);

	c.pin = AGENT_PIN_GIVEN;
	return c;
}

/* A card that has a PIN and money. */
static void fill_with_pin(struct store_fixture *s)
{
	struct agent_command open = fixture_open(s, "4001"), top_up;

	open.open.has_pin = true;
	assert_int_equal(fixture_do(s, &open)->code, CODE_OK);
	top_up = fixture_top_up(s, "t1", "4001", 1000);
	assert_int_equal(fixture_do(s, &top_up)->code, CODE_OK);
}

/* Judge a request again, after its PIN was checked. */
static struct fixture_answer *checked(struct store_fixture *s, struct agent_command *c,
				      enum agent_pin_word pin)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };

	c->pin = pin;
	assert_int_equal(fixture_step(s, &ev), 0);
	return &s->answers[c->request];
}

static void a_checked_order_is_in_progress_for_others(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command first, second;
	struct fixture_answer *a;

	fill_with_pin(s);
	first = pin_sale(s, "o1");
	a = fixture_take(s, &first);
	assert_non_null(fixture_effect(s, AGENT_DO_CHECK_PIN));
	assert_false(a->is_decided);
	second = pin_sale(s, "o1");
	assert_int_equal(fixture_do(s, &second)->code, CODE_ORDER_IN_PROGRESS);
	assert_false(a->is_out); /* the commit was the second one's */
	a = checked(s, &first, AGENT_PIN_RIGHT);
	fixture_commit(s);
	assert_true(a->is_append && a->is_out);
	assert_int_equal(fixture_do(s, &second)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
}

static void a_cancel_beats_the_pin_under_check(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command sale, end;
	struct fixture_answer *a;

	fill_with_pin(s);
	sale = pin_sale(s, "o1");
	(void)fixture_take(s, &sale);
	end = cancel(s, "o1", AGENT_VERB_SALE);
	assert_true(fixture_do(s, &end)->is_append);
	a = checked(s, &sale, AGENT_PIN_RIGHT);
	fixture_commit(s);
	assert_true(a->is_out);
	assert_int_equal(a->code, CODE_ORDER_CANCELLED);
}

static void every_wrong_pin_is_counted_before_it_is_answered(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c[AGENT_PIN_TRIES + 2];
	static const char *const orders[] = { "o0", "o1", "o2", "o3", "o4", "o5", "o6" };
	struct fixture_answer *a;
	uint64_t before;

	fill_with_pin(s);
	before = s->agent->durable.seq;
	for (size_t i = 0; i < AGENT_PIN_TRIES + 2; i++) {
		c[i] = pin_sale(s, orders[i]);
		c[i].lane = 1 + (uint32_t)i;
		(void)fixture_take(s, &c[i]);
	}
	for (size_t i = 0; i < AGENT_PIN_TRIES; i++) {
		a = checked(s, &c[i], AGENT_PIN_WRONG);
		assert_true(a->is_append);
		assert_int_equal(a->code, CODE_PIN_WRONG);
		assert_false(a->is_out);
	}
	/* All of them are in one turn, so the right PIN comes too late. */
	a = checked(s, &c[AGENT_PIN_TRIES], AGENT_PIN_RIGHT);
	assert_int_equal(a->code, CODE_PIN_LOCKED);
	a = checked(s, &c[AGENT_PIN_TRIES + 1], AGENT_PIN_WRONG);
	assert_int_equal(a->code, CODE_PIN_LOCKED);
	fixture_commit(s);
	assert_int_equal(s->agent->durable.seq, before + AGENT_PIN_TRIES);
}

static void a_lock_outlives_a_restart_and_ends_by_time(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;

	fill_with_pin(s);
	for (size_t i = 0; i < AGENT_PIN_TRIES; i++) {
		c = pin_sale(s, "o1");
		(void)fixture_take(s, &c);
		(void)checked(s, &c, AGENT_PIN_WRONG);
		fixture_commit(s);
	}
	fixture_restart(s);
	s->wall_ms += AGENT_PIN_LOCK_MS - 1;
	c = pin_sale(s, "o1");
	assert_int_equal(fixture_do(s, &c)->code, CODE_PIN_LOCKED);
	s->wall_ms += 1;
	c = pin_sale(s, "o1"); /* one more try, */
	(void)fixture_take(s, &c);
	assert_int_equal(checked(s, &c, AGENT_PIN_WRONG)->code, CODE_PIN_WRONG);
	fixture_commit(s);
	c = pin_sale(s, "o1"); /* and it is locked again */
	assert_int_equal(fixture_do(s, &c)->code, CODE_PIN_LOCKED);
	s->wall_ms += AGENT_PIN_LOCK_MS;
	c = pin_sale(s, "o1");
	(void)fixture_take(s, &c);
	assert_true(checked(s, &c, AGENT_PIN_RIGHT)->is_append);
	fixture_commit(s);
	c = pin_sale(s, "o2"); /* the right PIN reset the count */
	(void)fixture_take(s, &c);
	assert_int_equal(checked(s, &c, AGENT_PIN_WRONG)->code, CODE_PIN_WRONG);
	fixture_commit(s);
	c = pin_sale(s, "o2");
	(void)fixture_take(s, &c);
	assert_non_null(fixture_effect(s, AGENT_DO_CHECK_PIN));
}

static void a_lock_made_by_a_clock_that_was_ahead_ends_with_it(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;

	fill_with_pin(s);
	s->wall_ms += AGENT_CLOCK_DAY_MS;
	for (size_t i = 0; i < AGENT_PIN_TRIES; i++) {
		c = pin_sale(s, "o1");
		(void)fixture_take(s, &c);
		(void)checked(s, &c, AGENT_PIN_WRONG);
		fixture_commit(s);
	}
	c = pin_sale(s, "o1");
	assert_int_equal(fixture_do(s, &c)->code, CODE_PIN_LOCKED);
	s->wall_ms -= AGENT_CLOCK_DAY_MS;
	c = pin_sale(s, "o1"); /* one more try, */
	(void)fixture_take(s, &c);
	assert_int_equal(checked(s, &c, AGENT_PIN_WRONG)->code, CODE_PIN_WRONG);
	fixture_commit(s);
	c = pin_sale(s, "o1"); /* and it is locked by the right clock */
	assert_int_equal(fixture_do(s, &c)->code, CODE_PIN_LOCKED);
	s->wall_ms += AGENT_PIN_LOCK_MS;
	c = pin_sale(s, "o1");
	(void)fixture_take(s, &c);
	assert_true(checked(s, &c, AGENT_PIN_RIGHT)->is_append);
}

static void a_pin_that_could_not_be_checked_counts_for_nothing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	uint64_t before;

	fill_with_pin(s);
	before = s->agent->durable.seq;
	c = pin_sale(s, "o1");
	(void)fixture_take(s, &c);
	assert_int_equal(checked(s, &c, AGENT_PIN_FAILED)->code, CODE_INTERNAL);
	fixture_commit(s);
	assert_int_equal(s->agent->durable.seq, before);
	assert_int_equal(s->agent->n_checking, 0);
}

static void too_many_checks_are_turned_away(void **state)
{
	struct store_fixture *s = *state;
	static struct agent_command c[AGENT_MAX_CHECKS + 1];
	static char orders[AGENT_MAX_CHECKS + 1][8];
	struct fixture_answer *a;

	fill_with_pin(s);
	for (size_t i = 0; i < AGENT_MAX_CHECKS; i++) {
		snprintf(orders[i], sizeof(orders[i]), "o%zu", i);
		c[i] = pin_sale(s, orders[i]);
		c[i].lane = (uint32_t)(i / AGENT_MAX_LANE_CHECKS);
		(void)fixture_take(s, &c[i]);
		assert_non_null(fixture_effect(s, AGENT_DO_CHECK_PIN));
	}
	c[AGENT_MAX_CHECKS] = pin_sale(s, "more");
	c[AGENT_MAX_CHECKS].lane = 99;
	a = fixture_take(s, &c[AGENT_MAX_CHECKS]);
	assert_int_equal(a->code, CODE_RATE_LIMITED);
}

static void a_lane_s_checks_leave_room_for_others(void **state)
{
	struct store_fixture *s = *state;
	static struct agent_command c[AGENT_MAX_LANE_CHECKS + 2];
	static char orders[AGENT_MAX_LANE_CHECKS + 2][8];

	fill_with_pin(s);
	for (size_t i = 0; i < AGENT_MAX_LANE_CHECKS + 2; i++) {
		struct fixture_answer *a;

		snprintf(orders[i], sizeof(orders[i]), "o%zu", i);
		c[i] = pin_sale(s, orders[i]);
		c[i].lane = i <= AGENT_MAX_LANE_CHECKS ? 1 : 2;
		a = fixture_take(s, &c[i]);
		if (i == AGENT_MAX_LANE_CHECKS)
			assert_int_equal(a->code, CODE_RATE_LIMITED);
		else
			assert_non_null(fixture_effect(s, AGENT_DO_CHECK_PIN));
	}
}

/* A reversal of this refund would sell again what was cancelled. */
static void a_refund_of_a_cancelled_order_ends_and_moves_nothing(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command sale, refund, end;

	fixture_fill(s, "4001", 1000);
	sale = fixture_sale(s, "o1", "4001", 400);
	(void)fixture_do(s, &sale);
	refund = fixture_refund(s, "r1", "0107", "o1", 0);
	assert_true(fixture_do(s, &refund)->is_append);
	end = cancel(s, "o1", AGENT_VERB_SALE); /* nothing is left to reverse */
	assert_true(fixture_do(s, &end)->is_append);
	end = cancel(s, "r1", AGENT_VERB_REFUND);
	assert_true(fixture_do(s, &end)->is_append);
	assert_int_equal(fixture_do(s, &refund)->code, CODE_ORDER_CANCELLED);
	sale = fixture_sale(s, "o2", "4001", 1000);
	assert_true(fixture_do(s, &sale)->is_append);
	sale = fixture_sale(s, "o3", "4001", 1);
	assert_int_equal(fixture_do(s, &sale)->code, CODE_INSUFFICIENT_BALANCE);
}

/* The sale was refunded to the card, and that money was paid out. When the sale and its refund are
 * cancelled, neither moves anything; the cancel of the payout must still put the money back. */
static void a_payout_of_store_credit_is_reversed_after_its_receipt_ended(void **state)
{
	static const struct tender cash = { .type = "cash", .amount = 400 };
	struct store_fixture *s = *state;
	struct agent_command c;

	fixture_fill(s, "4001", 1000);
	c = fixture_sale(s, "o1", "4001", 400);
	c.sale.n_tenders = 1;
	c.sale.tenders = &cash;
	assert_true(fixture_do(s, &c)->is_append);
	c = fixture_refund(s, "r1", "0107", "o1", 0);
	c.refund.how.to_card = true;
	assert_true(fixture_do(s, &c)->is_append);
	c = fixture_refund(s, "r2", "0107", NULL, 0);
	c.is_manager = true;
	c.card_no = "4001";
	c.refund.incarnation = s->id.incarnation;
	c.refund.seq = s->agent->durable.seq;
	assert_true(fixture_do(s, &c)->is_append);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_REFUND_TOP_UP);
	c = cancel(s, "o1", AGENT_VERB_SALE);
	assert_true(fixture_do(s, &c)->is_append);
	c = cancel(s, "r1", AGENT_VERB_REFUND);
	assert_true(fixture_do(s, &c)->is_append);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_ORDER_CANCELLED);
	c = cancel(s, "r2", AGENT_VERB_REFUND);
	assert_true(fixture_do(s, &c)->is_append);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_REVERSAL);
	c = fixture_sale(s, "o2", "4001", 1400);
	assert_true(fixture_do(s, &c)->is_append);
}

static void a_rolled_back_cancel_leaves_the_order_open(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command end, sale;

	fixture_fill(s, "4001", 1000);
	end = cancel(s, "o1", AGENT_VERB_SALE);
	(void)fixture_take(s, &end);
	fixture_roll_back(s);
	sale = fixture_sale(s, "o1", "4001", 100);
	assert_true(fixture_do(s, &sale)->is_append);
}

static void a_cancel_and_its_order_may_share_a_turn(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command end, sale;
	struct fixture_answer *done, *again, *ended;

	fixture_fill(s, "4001", 1000);
	sale = fixture_sale(s, "o1", "4001", 100);
	end = cancel(s, "o1", AGENT_VERB_SALE);
	done = fixture_take(s, &sale);
	ended = fixture_take(s, &end);
	again = fixture_take(s, &sale);
	fixture_commit(s);
	assert_true(done->is_append && ended->is_append);
	assert_int_equal(again->code, CODE_ORDER_CANCELLED);
	again = fixture_do(s, &end);
	assert_int_equal(again->outcome, AGENT_OUTCOME_REPLAY_CANCEL);
}

static void kinds_that_hq_does_not_book_are_not_written(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS };
	struct agent_command c;

	for (int kind = 32; kind <= 37; kind++)
		ev.settings.kinds |= UINT64_C(1) << kind;
	fixture_fill(s, "4001", 1000);
	assert_int_equal(fixture_step(s, &ev), 0);
	c = cancel(s, "o1", AGENT_VERB_SALE);
	assert_int_equal(fixture_do(s, &c)->code, CODE_NO_RULE);
	c = fixture_sale(s, "o1", "4001", 100);
	assert_true(fixture_do(s, &c)->is_append);
}

static void a_cancel_heeds_the_till_s_witness(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command end;

	fixture_fill(s, "4001", 1000);
	end = cancel(s, "fill-4001", AGENT_VERB_TOP_UP);
	end.witness.present = true;
	end.witness.incarnation = 1;
	end.witness.seq = s->agent->durable.seq + 1; /* a lost entry may have paid it out already */
	assert_int_equal(fixture_do(s, &end)->code, CODE_JOURNAL_ROLLED_BACK);
	end.witness.present = false;
	assert_true(fixture_do(s, &end)->is_append);
}

/* A till can refund in full, undo and cancel even the largest sale that it can make. */
static void the_largest_sale_can_be_undone(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	static char order[16];

	s->id.node = NODE_MAX; /* its lots have the longest encoding */
	fixture_restart(s);
	c = fixture_open(s, "4001");
	(void)fixture_do(s, &c);
	for (int i = 0; i <= SALE_MAX_LOTS; i++) {
		snprintf(order, sizeof(order), "t%d", i);
		c = fixture_top_up(s, order, "4001", AMOUNT_MAX / 1000);
		assert_true(fixture_do(s, &c)->is_append);
	}
	c = fixture_sale(s, "o1", "4001", AMOUNT_MAX / 1000 * SALE_MAX_LOTS + 1);
	assert_int_equal(fixture_do(s, &c)->code, CODE_BAD_VALUE);
	c = fixture_sale(s, "o1", "4001", AMOUNT_MAX / 1000 * SALE_MAX_LOTS);
	assert_true(fixture_do(s, &c)->is_append);
	c = fixture_refund(s, "r1", "0107", "o1", 0);
	assert_true(fixture_do(s, &c)->is_append);
	c = cancel(s, "r1", AGENT_VERB_REFUND);
	assert_true(fixture_do(s, &c)->is_append);
	c = cancel(s, "o1", AGENT_VERB_SALE);
	assert_true(fixture_do(s, &c)->is_append);
}

static void a_receipt_that_fits_no_entry_is_reported(void **state)
{
	struct store_fixture *s = *state;
	static struct sale_line lines[SALE_MAX_LINES];
	static const char name[] =
		"kkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkkk";
	struct agent_command c;
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	for (size_t i = 0; i < SALE_MAX_LINES; i++)
		lines[i] = (struct sale_line){
			.sku = name, .category = name, .qty_milli = INT64_C(1000000000), .amount = 1
		};
	c = fixture_sale(s, "o1", "4001", SALE_MAX_LINES);
	c.sale.n_lines = SALE_MAX_LINES;
	c.sale.lines = lines;
	a = fixture_do(s, &c);
	assert_int_equal(a->code, CODE_BAD_VALUE);
	assert_string_equal(a->param, "lines");
}

int main(void)
{
#define T(f) cmocka_unit_test_setup_teardown(f, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		T(a_checked_order_is_in_progress_for_others),
		T(a_cancel_beats_the_pin_under_check),
		T(every_wrong_pin_is_counted_before_it_is_answered),
		T(a_lock_outlives_a_restart_and_ends_by_time),
		T(a_lock_made_by_a_clock_that_was_ahead_ends_with_it),
		T(a_pin_that_could_not_be_checked_counts_for_nothing),
		T(too_many_checks_are_turned_away),
		T(a_lane_s_checks_leave_room_for_others),
		T(a_refund_of_a_cancelled_order_ends_and_moves_nothing),
		T(a_payout_of_store_credit_is_reversed_after_its_receipt_ended),
		T(a_rolled_back_cancel_leaves_the_order_open),
		T(a_cancel_and_its_order_may_share_a_turn),
		T(kinds_that_hq_does_not_book_are_not_written),
		T(a_cancel_heeds_the_till_s_witness),
		T(the_largest_sale_can_be_undone),
		T(a_receipt_that_fits_no_entry_is_reported),
	};

	return cmocka_run_group_tests_name("agent_cancel", tests, NULL, NULL);
}
