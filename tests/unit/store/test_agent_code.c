/* Tests when the core lets a member code replace the PIN, and what it asks HQ. */
#include <string.h>

#include "store-agent/core/agent_internal.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/unit/store/grant_fixture.h"

#define DAY_MS INT64_C(86400000)

static uint8_t account[ACCOUNT_ID_BYTES];

/* The store holds `paid` of an account with a PIN. */
static struct store_fixture *store_with(void **state, int64_t paid)
{
	struct store_fixture *s = *state;

	fixture_fill(s, CARD, paid);
	grant_fixture_name_account(s, account);
	assert_int_equal(journal_set_pin(s->journal, account, ""), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	return s;
}

static struct agent_command sale(struct store_fixture *s, const char *order_no, int64_t amount,
				 uint32_t time, enum agent_tag tag)
{
	struct agent_command c = fixture_sale(s, order_no, CARD, amount);

	c.card_no = NULL;
	c.account = account;
	c.code = (struct agent_code){ .has_tags = true,
				      .has_hq_tag = true,
				      .is_fresh = true,
				      .store_tag = tag,
				      .time = time };
	return c;
}

static enum code sell(struct store_fixture *s, const char *order_no, int64_t amount, uint32_t time)
{
	struct agent_command c = sale(s, order_no, amount, time, AGENT_TAG_RIGHT);

	return fixture_do(s, &c)->code;
}

static void answer_want(struct store_fixture *s, enum pin_found found)
{
	struct agent_event ev = {
		.kind = AGENT_EV_WANT_ENDED,
		.ended = { .id = s->want.id, .verdict = AGENT_VERDICT_ANSWERED, .pin.found = found }
	};

	assert_int_equal(fixture_step(s, &ev), 0);
}

static void the_next_day_renews_the_limit_but_no_code(void **state)
{
	struct store_fixture *s = store_with(state, 60000);

	assert_int_equal(sell(s, "o1", 20000, 1), CODE_OK);
	assert_int_equal(sell(s, "o2", 1, 2), CODE_PIN_REQUIRED);
	s->wall_ms += DAY_MS;
	s->now_ms += DAY_MS;
	assert_int_equal(sell(s, "o3", 10000, 2), CODE_OK);
	assert_int_equal(sell(s, "o4", 10000, 1), CODE_PIN_REQUIRED);
	assert_int_equal(grant_fixture_held(s), 30000);
}

static void a_code_is_counted_with_its_entry_or_not_at_all(void **state)
{
	struct store_fixture *s = store_with(state, 60000);
	struct agent_command first = sale(s, "o1", 100, 1, AGENT_TAG_RIGHT);
	struct agent_command second = sale(s, "o2", 100, 1, AGENT_TAG_RIGHT);

	assert_true(fixture_take(s, &first)->is_append);
	assert_int_equal(fixture_take(s, &second)->code, CODE_PIN_REQUIRED);
	fixture_roll_back(s);
	assert_int_equal(sell(s, "o3", 20000, 1), CODE_OK);
}

static void points_count_at_their_value_and_cash_does_not(void **state)
{
	Trib__V1__Tender card = { .type = (char[]){ TENDER_STORED_VALUE }, .amount = 700 };
	Trib__V1__Tender cash = { .type = (char[]){ "cash" }, .amount = 9000 };
	Trib__V1__Tender *tenders[] = { &cash, &card };
	const Trib__V1__Sale body = { .n_tenders = 2, .tenders = tenders, .paid_by_points = 50 };

	(void)state;
	assert_int_equal(agent_code_amount(&body), 750);
}

static void hq_decides_if_the_store_s_tag_is_wrong(void **state)
{
	const enum pin_found verdicts[] = { PIN_WRONG, PIN_LOCKED, PIN_REFUSED, PIN_USED_UP,
					    PIN_RIGHT };
	struct store_fixture *s = store_with(state, 60000);

	fixture_go_online(s);
	for (size_t i = 0; i < sizeof(verdicts) / sizeof(verdicts[0]); i++) {
		struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_WRONG);
		struct fixture_answer *a = fixture_take(s, &c);

		assert_true(!a->is_decided && s->want.has_code && !s->want.has_pin);
		assert_int_equal(s->want.code_amount, 3000);
		answer_want(s, verdicts[i]);
		fixture_commit(s);
		assert_int_equal(a->code, verdicts[i] == PIN_RIGHT ? CODE_OK : CODE_PIN_REQUIRED);
	}
	assert_int_equal(sell(s, "o2", 100, 1), CODE_PIN_REQUIRED);
	assert_int_equal(grant_fixture_held(s), 57000);
}

static void an_order_that_waits_for_hq_loses_its_code_to_a_faster_one(void **state)
{
	struct store_fixture *s = store_with(state, 60000);
	struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_NONE);
	struct fixture_answer *a;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_int_equal(sell(s, "o2", 100, 1), CODE_OK);
	answer_want(s, PIN_RIGHT);
	assert_int_equal(a->code, CODE_PIN_REQUIRED);
}

static void hq_is_asked_again_if_the_price_has_risen(void **state)
{
	struct store_fixture *s = store_with(state, 60000);
	struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_NONE);
	struct fixture_answer *a;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	c.sale.amount = 4000;
	answer_want(s, PIN_RIGHT);
	assert_int_equal(s->want.code_amount, 4000);
	assert_int_equal(fixture_step(s, &(struct agent_event){ .kind = AGENT_EV_LINK_LOST }), 0);
	assert_int_equal(a->code, CODE_PIN_REQUIRED);
}

static void a_want_of_value_has_the_code_and_all_that_a_partial_sale_may_take(void **state)
{
	struct store_fixture *s = store_with(state, 1000);
	struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_RIGHT);
	struct fixture_answer *a;
	struct grant_fixture g;

	c.sale.allow_partial = true;
	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_true(s->want.has_code);
	assert_int_equal(s->want.need.amount, 2000);
	assert_int_equal(s->want.code_amount, 3000);
	grant_fixture_init(s, &g, 2000, 0);
	grant_fixture_give(s, &g, s->want.id);
	assert_true(a->is_append);
	assert_int_equal(grant_fixture_held(s), 0);
}

static void a_right_tag_without_a_grant_pays_nothing_of_a_later_top_up(void **state)
{
	struct store_fixture *s = store_with(state, 1000);
	struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_NONE);
	struct agent_command top_up = fixture_top_up(s, "t2", CARD, 5000);
	struct agent_event ev = { .kind = AGENT_EV_WANT_ENDED,
				  .ended = { .verdict = AGENT_VERDICT_SHORT,
					     .pin.found = PIN_RIGHT } };
	struct fixture_answer *a;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	ev.ended.id = s->want.id;
	assert_true(fixture_do(s, &top_up)->is_append);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(a->code, CODE_PIN_REQUIRED);
}

static void a_verdict_on_a_code_is_none_on_the_pin_of_the_remaining_account(void **state)
{
	struct store_fixture *s = store_with(state, 60000);
	struct account_cards *cards = &s->journal->account.cards;
	struct agent_command c = sale(s, "o1", 3000, 1, AGENT_TAG_NONE);
	uint8_t remaining[ACCOUNT_ID_BYTES];
	struct fixture_answer *a;

	fixture_fill(s, "4002", 60000);
	account_id(s->id.account_key, "4002", 4, remaining);
	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_int_equal(journal_set_pin(s->journal, remaining, ""), 0);
	assert_non_null(journal_read_account(s->journal, account));
	cards->is_merged = true;
	memcpy(cards->merged_into, remaining, sizeof(remaining));
	assert_int_equal(journal_put_account_cards(s->journal), 0);
	answer_want(s, PIN_USED_UP);
	assert_int_equal(a->code, CODE_PIN_REQUIRED);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, fixture_setup, fixture_teardown)

int main(void)
{
	const struct CMUnitTest tests[] = {
		TEST(the_next_day_renews_the_limit_but_no_code),
		TEST(a_code_is_counted_with_its_entry_or_not_at_all),
		TEST(points_count_at_their_value_and_cash_does_not),
		TEST(hq_decides_if_the_store_s_tag_is_wrong),
		TEST(an_order_that_waits_for_hq_loses_its_code_to_a_faster_one),
		TEST(hq_is_asked_again_if_the_price_has_risen),
		TEST(a_want_of_value_has_the_code_and_all_that_a_partial_sale_may_take),
		TEST(a_right_tag_without_a_grant_pays_nothing_of_a_later_top_up),
		TEST(a_verdict_on_a_code_is_none_on_the_pin_of_the_remaining_account),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
