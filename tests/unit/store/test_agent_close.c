/* Tests how business days are closed: what a seal covers, and how tills are answered. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/day_sum.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/unit/store/days.h"

static void closing_the_present_day_seals_all_of_it_and_opens_the_next(void **state)
{
	struct store_fixture *s = *state;
	Trib__V1__DaySealed *b;
	uint64_t seal;

	fixture_fill(s, "4001", 1000);
	(void)days_sell(s, "o1", 400);
	assert_int_equal(s->entry_business_day, TODAY);
	seal = days_close(s, TODAY);
	assert_int_equal(seal, 4);
	assert_int_equal(s->entry_business_day, TODAY);
	days_assert_sealed(s, TODAY, 1, 3);
	b = days_last_seal(s);
	assert_int_equal(b->n_totals, 4); /* opened, topped up, sold, points earned */
	assert_false(b->has_is_mismatch || b->has_pos_count || b->has_pos_stored_value);
	trib__v1__day_sealed__free_unpacked(b, NULL);
	(void)days_sell(s, "o2", 100);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	days_set_clock(s, TODAY + 1, 12 * 60);
	(void)days_sell(s, "o3", 100);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	(void)days_close(s, TODAY + 1);
	days_assert_sealed(s, TODAY + 1, 5, 6);
	assert_int_equal(days_verify(s), 0);
}

static void a_day_is_closed_once_for_ever(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY), other = fixture_close(s, TODAY);
	struct fixture_answer *a;
	uint64_t seal;

	fixture_fill(s, "4001", 1000);
	seal = fixture_do_close(s, &c)->seq;
	c.lane = 2;
	a = fixture_do_close(s, &c);
	assert_false(a->is_append);
	assert_int_equal(a->outcome, AGENT_OUTCOME_REPLAY_ORDER);
	assert_int_equal(a->seq, seal);
	other.fingerprint[0] ^= 1;
	a = fixture_do_close(s, &other);
	assert_int_equal(a->code, CODE_DAY_CLOSED);
	assert_int_equal(a->seal_seq, seal);
	fixture_restart(s);
	assert_int_equal(fixture_do_close(s, &c)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
	assert_int_equal(fixture_do_close(s, &other)->code, CODE_DAY_CLOSED);
	assert_int_equal(s->agent->durable.seq, seal);
}

static void keys_hold_for_closes_as_for_orders(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY), other = fixture_close(s, TODAY);
	struct agent_command yesterday = fixture_close(s, TODAY - 1), sale;
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	other.fingerprint[0] ^= 1;
	c.key = "k1";
	assert_true(fixture_do_close(s, &c)->is_append);
	assert_int_equal(fixture_do_close(s, &c)->outcome, AGENT_OUTCOME_REPLAY_KEY);
	assert_string_equal(s->loaded->key_answer, "{}"); /* kept with the seal */
	yesterday.key = "k1";
	assert_int_equal(fixture_do_close(s, &yesterday)->code, CODE_KEY_REUSED);
	sale = fixture_sale(s, "o1", "4001", 1);
	sale.key = "k1";
	assert_int_equal(fixture_do(s, &sale)->code, CODE_KEY_REUSED);
	c.key = "k2";
	assert_int_equal(fixture_do_close(s, &c)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
	assert_int_equal(fixture_do_close(s, &c)->outcome, AGENT_OUTCOME_REPLAY_KEY);
	other.key = "k3"; /* the refusal is kept under its key */
	assert_int_equal(fixture_do_close(s, &other)->code, CODE_DAY_CLOSED);
	a = fixture_do_close(s, &other);
	assert_int_equal(a->outcome, AGENT_OUTCOME_REPLAY_KEY);
	assert_int_equal(a->seq, 0);
}

static void what_is_sold_while_a_day_is_summed_is_in_its_seal(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	a = fixture_take(s, &c);
	assert_ptr_equal(s->summed, &c);
	assert_false(a->is_decided);
	fixture_commit(s);
	assert_false(a->is_out);
	fixture_sum(s, &c, 1);
	assert_false(a->is_decided);
	(void)days_sell(s, "o1", 1);
	(void)days_sell(s, "o2", 1);
	assert_int_equal(s->entry_business_day, TODAY);
	fixture_sum(s, &c, 1); /* the two that came since and one more: all four */
	assert_true(a->is_append);
	assert_int_equal(a->seq, 5);
	fixture_commit(s);
	assert_true(a->is_out);
	days_assert_sealed(s, TODAY, 1, 4);
	(void)days_sell(s, "o3", 1);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	assert_int_equal(days_verify(s), 0);
}

static void a_sum_that_is_short_is_asked_for_again(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	a = fixture_take(s, &c);
	fixture_sum(s, &c, 0);
	assert_ptr_equal(s->summed, &c);
	assert_false(a->is_decided);
	fixture_sum(s, &c, 1);
	fixture_sum(s, &c, 0);
	assert_ptr_equal(s->summed, &c);
	fixture_sum(s, &c, 1);
	assert_true(a->is_append);
	fixture_commit(s);
	assert_int_equal(days_verify(s), 0);
}

static void a_sum_of_other_entries_is_asked_for_again(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = &c };
	struct agent_day_sum sum;
	struct day_sum *none = calloc(1, sizeof(*none));

	day_sum_init(none);
	fixture_fill(s, "4001", 1000);
	(void)fixture_take(s, &c);
	sum.sum = none;
	journal_day(s->journal, TODAY, &sum.of);
	sum.of.last.head[0] ^= 1;
	c.close.sum = &sum;
	s->summed = NULL;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_ptr_equal(s->summed, &c);
	assert_int_equal(s->agent->head.seq, 2);
	free(none);
}

static void a_day_that_cannot_be_summed_is_reported(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	(void)days_sell(s, "o1", 1);
	assert_int_equal(sqlite3_exec(s->journal->db,
				      "UPDATE entry SET bytes = x'00' WHERE seq = 2", NULL, NULL,
				      NULL),
			 SQLITE_OK);
	a = fixture_do_close(s, &c);
	assert_int_equal(a->code, CODE_INTERNAL);
	assert_int_equal(s->agent->head.seq, 3);
	(void)days_sell(s, "o2", 1);
	assert_int_equal(s->entry_business_day, TODAY);
}

static void one_day_is_closed_by_one_at_a_time(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY), again = c, other = c;
	struct fixture_answer *a, *b;

	fixture_fill(s, "4001", 1000);
	a = fixture_take(s, &c);
	b = fixture_take(s, &again);
	assert_int_equal(b->code, CODE_ORDER_IN_PROGRESS);
	other.key = "k"; /* this refusal is not about money, so it is not kept */
	b = fixture_take(s, &other);
	assert_int_equal(b->code, CODE_ORDER_IN_PROGRESS);
	fixture_commit(s);
	fixture_sum(s, &c, 10);
	fixture_commit(s);
	assert_true(a->is_append);
	assert_int_equal(fixture_do_close(s, &again)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
	assert_int_equal(fixture_do_close(s, &other)->outcome, AGENT_OUTCOME_REPLAY_ORDER);
}

static void few_days_wait_to_be_closed(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command days[AGENT_MAX_CLOSES + 1], sale;
	struct fixture_answer *a[AGENT_MAX_CLOSES + 1];

	fixture_fill(s, "4001", 1000);
	for (int i = 0; i <= AGENT_MAX_CLOSES; i++) {
		days[i] = fixture_close(s, TODAY - i);
		a[i] = fixture_take(s, &days[i]);
		assert_int_equal(a[i]->is_decided, i == AGENT_MAX_CLOSES);
	}
	assert_int_equal(a[AGENT_MAX_CLOSES]->code, CODE_RATE_LIMITED);
	sale = fixture_sale(s, "o1", "4001", 1);
	assert_true(fixture_take(s, &sale)->is_append);
	fixture_commit(s);
	for (int i = 0; i < AGENT_MAX_CLOSES; i++) {
		fixture_sum(s, &days[i], 10);
		fixture_commit(s);
		assert_true(a[i]->is_append);
	}
	(void)days_close(s, TODAY - AGENT_MAX_CLOSES);
	assert_int_equal(days_verify(s), 0);
}

static void a_key_of_two_days_under_their_sum_holds_for_the_first(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command x = fixture_close(s, TODAY), y = fixture_close(s, TODAY - 1);
	struct fixture_answer *a, *b;

	x.key = "k";
	y.key = "k";
	a = fixture_take(s, &x);
	b = fixture_take(s, &y);
	fixture_commit(s);
	fixture_sum(s, &x, 1);
	fixture_commit(s);
	fixture_sum(s, &y, 1);
	fixture_commit(s);
	assert_true(a->is_append);
	assert_int_equal(b->code, CODE_KEY_REUSED);
}

static void days_are_closed_in_any_order_and_without_entries(void **state)
{
	struct store_fixture *s = *state;

	days_set_clock(s, TODAY - 2, 12 * 60);
	fixture_fill(s, "4001", 1000); /* 1, 2 */
	days_set_clock(s, TODAY, 12 * 60);
	(void)days_sell(s, "o1", 1); /* 3 */
	assert_int_equal(days_close(s, TODAY - 5), 4);
	days_assert_sealed(s, TODAY - 5, 1, 0);
	assert_int_equal(s->entry_business_day, TODAY);
	(void)days_close(s, TODAY - 1); /* 5: between the two */
	days_assert_sealed(s, TODAY - 1, 3, 2);
	(void)days_sell(s, "o2", 1); /* 6 */
	assert_int_equal(s->entry_business_day, TODAY);
	(void)days_close(s, TODAY); /* 7 */
	days_assert_sealed(s, TODAY, 3, 6);
	assert_int_equal(s->entry_business_day, TODAY);
	(void)days_close(s, TODAY - 2); /* 8 */
	days_assert_sealed(s, TODAY - 2, 1, 2);
	assert_int_equal(s->entry_business_day, TODAY + 1); /* today is sealed */
	(void)days_close(s, TODAY - 3); /* 9 */
	days_assert_sealed(s, TODAY - 3, 1, 0);
	(void)days_sell(s, "o3", 1); /* 10 */
	days_set_clock(s, TODAY + 1, 12 * 60);
	(void)days_close(s, TODAY + 1);
	days_assert_sealed(s, TODAY + 1, 8, 10);
	days_set_clock(s, TODAY + 9, 12 * 60);
	(void)days_close(s, TODAY + 8); /* 12 */
	days_assert_sealed(s, TODAY + 8, 12, 11);
	assert_int_equal(s->entry_business_day, TODAY + 9);
	assert_int_equal(days_verify(s), 0);
}

static void yesterday_s_close_is_in_today_and_in_no_total(void **state)
{
	struct store_fixture *s = *state;
	Trib__V1__DaySealed *b;

	fixture_fill(s, "4001", 1000);
	days_set_clock(s, TODAY + 1, 9 * 60);
	(void)days_close(s, TODAY);
	days_assert_sealed(s, TODAY, 1, 2);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	(void)days_close(s, TODAY + 1);
	days_assert_sealed(s, TODAY + 1, 3, 3);
	b = days_last_seal(s);
	assert_int_equal(b->n_totals, 0);
	trib__v1__day_sealed__free_unpacked(b, NULL);
	assert_int_equal(days_verify(s), 0);
}

static void a_day_that_ends_while_it_is_summed_ends_before_its_seal(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	days_set_clock(s, TODAY, 24 * 60 - 1);
	c = fixture_close(s, TODAY);
	a = fixture_take(s, &c);
	fixture_commit(s);
	fixture_sum(s, &c, 1);
	days_set_clock(s, TODAY + 1, 0);
	(void)days_sell(s, "o1", 1);
	fixture_sum(s, &c, 1);
	assert_true(a->is_append);
	fixture_commit(s);
	days_assert_sealed(s, TODAY, 1, 2);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	assert_int_equal(days_verify(s), 0);
}

static void an_empty_day_may_get_its_first_entry_while_it_is_closed(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY), open;
	struct fixture_answer *a = fixture_take(s, &c);

	fixture_commit(s);
	s->run = day_run_start(s->journal, &s->id, TODAY);
	open = fixture_open(s, "4001");
	assert_true(fixture_do(s, &open)->is_append);
	fixture_sum(s, &c, 0); /* sums what came since */
	assert_true(a->is_append);
	fixture_commit(s);
	days_assert_sealed(s, TODAY, 1, 1);
	assert_int_equal(days_verify(s), 0);
}

static void the_till_s_figures_are_sealed_and_compared(void **state)
{
	static const struct {
		bool has_stored_value, has_count;
		int64_t stored_value, count;
		bool is_mismatch;
	} rows[] = {
		{ true, true, 350, 3, false },  { true, false, 350, 0, false },
		{ false, true, 0, 3, false },   { true, true, 351, 3, true },
		{ true, true, 350, 4, true },   { false, true, 0, 0, true },
		{ true, false, -350, 0, true },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct agent_command c;
		Trib__V1__DaySealed *b;
		void *own = NULL;
		struct store_fixture *s;

		assert_int_equal(days_setup(&own), 0);
		s = own;
		fixture_fill(s, "4001", 1000);
		(void)days_sell(s, "o1", 400);
		c = fixture_refund(s, "r1", "0107", "o1", 50);
		assert_true(fixture_do(s, &c)->is_append);
		c = fixture_close(s, TODAY);
		c.close.has_stored_value = rows[i].has_stored_value;
		c.close.stored_value = rows[i].stored_value;
		c.close.has_count = rows[i].has_count;
		c.close.count = rows[i].count;
		assert_true(fixture_do_close(s, &c)->is_append);
		b = days_last_seal(s);
		assert_int_equal(b->is_mismatch, rows[i].is_mismatch);
		assert_int_equal(b->has_pos_stored_value, rows[i].has_stored_value);
		assert_int_equal(b->has_pos_count, rows[i].has_count);
		if (b->has_pos_stored_value)
			assert_int_equal(b->pos_stored_value, rows[i].stored_value);
		trib__v1__day_sealed__free_unpacked(b, NULL);
		assert_int_equal(days_verify(s), 0);
		assert_int_equal(fixture_teardown(&own), 0);
	}
}

static void a_seal_that_is_rolled_back_leaves_the_day_open(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	a = fixture_take(s, &c);
	fixture_commit(s);
	fixture_sum(s, &c, 10);
	assert_true(a->is_append);
	assert_int_equal(agent_days_open(&s->agent->days, TODAY), TODAY + 1);
	fixture_roll_back(s);
	assert_int_equal(a->code, CODE_DISK_LOW);
	(void)days_sell(s, "o1", 1);
	assert_int_equal(s->entry_business_day, TODAY);
	assert_true(fixture_do_close(s, &c)->is_append);
	days_assert_sealed(s, TODAY, 1, 3);
	assert_int_equal(days_verify(s), 0);
}

static void a_turn_that_is_rolled_back_while_a_day_is_summed_is_not_in_it(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY), lost;
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	a = fixture_take(s, &c);
	fixture_commit(s);
	fixture_sum(s, &c, 1);
	lost = fixture_sale(s, "o1", "4001", 7);
	assert_true(fixture_take(s, &lost)->is_append);
	fixture_roll_back(s);
	fixture_sum(s, &c, 1);
	assert_true(a->is_append);
	fixture_commit(s);
	days_assert_sealed(s, TODAY, 1, 2);
	assert_int_equal(days_verify(s), 0);
}

static void sealed_days_survive_a_restart(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY + 1);
	struct fixture_answer *a;

	fixture_fill(s, "4001", 1000);
	(void)days_close(s, TODAY);
	fixture_restart(s);
	(void)days_sell(s, "o1", 1);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	days_set_clock(s, TODAY + 1, 12 * 60);
	c.wall_ms = s->wall_ms;
	a = fixture_take(s, &c);
	fixture_commit(s);
	fixture_sum(s, &c, 10);
	assert_true(a->is_append);
	fixture_restart(s); /* before the commit */
	(void)days_sell(s, "o2", 1);
	assert_int_equal(s->entry_business_day, TODAY + 1);
	assert_true(fixture_do_close(s, &c)->is_append);
	days_assert_sealed(s, TODAY + 1, 4, 5);
	assert_int_equal(days_verify(s), 0);
}

static void hq_that_books_no_seals_is_reported(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS, .settings = { .kinds = 1u } };
	struct agent_command c = fixture_close(s, TODAY);

	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(fixture_do_close(s, &c)->code, CODE_NO_RULE);
	ev.settings.kinds = UINT64_C(1) << TRIB__V1__ENTRY__BODY_DAY_SEALED;
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_true(fixture_do_close(s, &c)->is_append);
}

static void a_rolled_back_host_closes_no_day(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_close(s, TODAY);

	s->agent->is_rolled_back = true;
	assert_int_equal(fixture_do_close(s, &c)->code, CODE_JOURNAL_ROLLED_BACK);
}

#define T(f) cmocka_unit_test_setup_teardown(f, days_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		T(closing_the_present_day_seals_all_of_it_and_opens_the_next),
		T(a_day_is_closed_once_for_ever),
		T(keys_hold_for_closes_as_for_orders),
		T(what_is_sold_while_a_day_is_summed_is_in_its_seal),
		T(a_sum_that_is_short_is_asked_for_again),
		T(a_sum_of_other_entries_is_asked_for_again),
		T(a_day_that_cannot_be_summed_is_reported),
		T(one_day_is_closed_by_one_at_a_time),
		T(few_days_wait_to_be_closed),
		T(a_key_of_two_days_under_their_sum_holds_for_the_first),
		T(days_are_closed_in_any_order_and_without_entries),
		T(yesterday_s_close_is_in_today_and_in_no_total),
		T(a_day_that_ends_while_it_is_summed_ends_before_its_seal),
		T(an_empty_day_may_get_its_first_entry_while_it_is_closed),
		cmocka_unit_test(the_till_s_figures_are_sealed_and_compared),
		T(a_seal_that_is_rolled_back_leaves_the_day_open),
		T(a_turn_that_is_rolled_back_while_a_day_is_summed_is_not_in_it),
		T(sealed_days_survive_a_restart),
		T(hq_that_books_no_seals_is_reported),
		T(a_rolled_back_host_closes_no_day),
	};

	return cmocka_run_group_tests_name("agent_close", tests, NULL, NULL);
}
