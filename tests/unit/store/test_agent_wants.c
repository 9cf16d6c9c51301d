/* Tests how an order waits for value that HQ or another store holds. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/holdings.h"
#include "common/core/ledger/items.h"
#include "store-agent/core/agent_internal.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/unit/store/grant_fixture.h"

static void a_card_that_was_never_here_is_sold_with_what_hq_grants(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	struct fixture_answer *a;
	struct grant_fixture g;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_false(a->is_decided);
	assert_int_equal(s->n_wants, 1);
	assert_int_equal(s->want.need.amount, 3000);
	assert_true(s->want.is_pin_open);
	assert_int_equal(s->want.ttl_ms, 1300);
	grant_fixture_init(s, &g, 3000, 4000);
	grant_fixture_give(s, &g, s->want.id);
	assert_true(a->is_append);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_OK);
	assert_int_equal(grant_fixture_held(s), 0);
	assert_int_equal(s->agent->wants.n, 0);
}

static void an_order_asks_for_less_when_a_refill_crosses_its_want(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 50000);
	struct fixture_answer *a;
	struct grant_fixture g;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	grant_fixture_init(s, &g, 40000, 50000);
	agent_note_refill(s->agent, g.account);
	grant_fixture_give(s, &g, 0);
	assert_int_equal(s->want.need.amount, 10000);
	grant_fixture_init(s, &g, 50000, 0); /* HQ could still meet the first want */
	grant_fixture_give(s, &g, s->want.id - 1);
	assert_true(a->is_append);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_OK);
}

static void a_short_card_is_refused_with_what_hq_reported(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	struct fixture_answer *a;
	struct grant_fixture g;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	grant_fixture_init(s, &g, 0, 2999);
	grant_fixture_end_want(s, &g, AGENT_VERDICT_SHORT);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(a->facts.total, 2999);
	c = fixture_sale(s, "o2", CARD, 2000);
	a = fixture_take(s, &c);
	grant_fixture_end_want(s, &g, AGENT_VERDICT_SHORT);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE); /* it exists, but cannot be had now */
	assert_int_equal(s->n_wants, 2);
}

static void a_till_waits_no_longer_than_it_may(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	struct agent_event tick = { .kind = AGENT_EV_TICK };
	struct fixture_answer *a;

	fixture_go_online(s);
	assert_int_equal(fixture_step(s, &tick), 0); /* the first heartbeat */
	a = fixture_take(s, &c);
	assert_int_equal(agent_deadline_ms(s->agent), s->now_ms + 1500);
	s->now_ms += 1499;
	assert_int_equal(fixture_step(s, &tick), 0);
	assert_false(a->is_decided);
	s->now_ms += 1;
	assert_int_equal(fixture_step(s, &tick), 0);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
}

static void who_takes_no_money_from_an_unheard_of_card_may_open_it(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	const struct tender cash = { .type = "cash", .amount = 3000 };
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct fixture_answer *a;

	c.sale.n_tenders = 1;
	c.sale.tenders = &cash;
	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_UNKNOWN_CARD);
}

static void a_lost_link_ends_all_wants(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct fixture_answer *a;

	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
	assert_int_equal(s->agent->wants.n, 0);
}

static void the_same_order_is_in_progress_while_it_waits(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000), again = c;
	struct fixture_answer *a;

	fixture_go_online(s);
	(void)fixture_take(s, &c);
	a = fixture_take(s, &again);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_ORDER_IN_PROGRESS);
}

/* Top up the card, which has 50000 here. HQ has reported 60000 more at HOME. The store asks HQ
 * again, and HQ now reports `rest`. */
static struct fixture_answer *top_up_at_the_limit(struct store_fixture *s, const char *order_no,
						  int64_t rest, bool has_member)
{
	struct agent_command c = fixture_top_up(s, order_no, CARD, 1000);
	struct fixture_answer *a = fixture_take(s, &c);
	size_t n = s->n_wants;
	struct grant_fixture g;

	assert_false(a->is_decided);
	assert_int_equal(s->want.need.amount, 0);
	assert_memory_equal(s->want.account, s->loaded->core.account->id, ACCOUNT_ID_BYTES);
	grant_fixture_init(s, &g, 0, rest);
	g.facts.has_has_member = 1;
	g.facts.has_member = has_member;
	grant_fixture_end_want(s, &g, AGENT_VERDICT_ANSWERED);
	fixture_commit(s);
	assert_int_equal(s->n_wants, n);
	return a;
}

static void a_top_up_above_the_limit_is_refused_by_what_hq_reports_now(void **state)
{
	struct store_fixture *s = *state;
	Trib__V1__AccountType *type = s->agent->rule_sets[0]->account_types[0];
	struct agent_command c = fixture_top_up(s, "t0", CARD, 50001);
	struct fixture_answer *a;
	struct grant_fixture g;
	bool is_known;

	type->has_anonymous_max = type->has_top_up_max = type->has_balance_max =
		0; /* until the next test */
	fixture_fill(s, CARD, 50000);
	assert_int_equal(fixture_do(s, &c)->code, CODE_LIMIT_EXCEEDED); /* nobody to ask */
	grant_fixture_init(s, &g, 0, 60000);
	assert_int_equal(journal_put_facts(s->journal, &g.facts, &is_known), 0);
	fixture_go_online(s);
	a = top_up_at_the_limit(s, "t1", 60000, false);
	assert_int_equal(a->code, CODE_LIMIT_EXCEEDED);
	assert_int_equal(a->facts.principal, 110000);
	assert_int_equal(a->facts.limits.balance_max, 100000);
	assert_int_equal(top_up_at_the_limit(s, "t2", 49000, false)->code, CODE_OK);
	assert_int_equal(top_up_at_the_limit(s, "t3", 60000, true)->code, CODE_OK);
	assert_int_equal(fixture_step(s, &(struct agent_event){ .kind = AGENT_EV_LINK_LOST }), 0);
	c = fixture_top_up(s, "t4", CARD, 1000); /* from now on this store knows */
	assert_int_equal(fixture_do(s, &c)->code, CODE_OK);
	c = fixture_top_up(s, "t5", CARD, INT64_C(690123456789));
	assert_int_equal(fixture_do(s, &c)->code, CODE_LIMIT_EXCEEDED);
}

static void look_ups_beyond_their_rate_are_answered_without_hq(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, NULL, CARD, 0), next;

	fixture_fill(s, CARD, 5000);
	fixture_go_online(s);
	c.verb = AGENT_VERB_LOOK_UP;
	c.wants_totals = true;
	next = c;
	s->agent->wants.totals_ms = s->now_ms + (AGENT_TOTALS_BURST - 1) * AGENT_TOTALS_EVERY_MS;
	assert_false(fixture_take(s, &c)->is_decided);
	assert_true(fixture_take(s, &next)->is_decided);
}

static void a_quote_counts_on_what_is_elsewhere_while_online(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, NULL, CARD, 3000);
	struct fixture_answer *a;
	struct grant_fixture g;

	c.is_quote = true;
	fixture_go_online(s);
	a = fixture_take(s, &c);
	assert_int_equal(s->want.need.amount, 0); /* a quote moves nothing */
	grant_fixture_init(s, &g, 0, 5000);
	grant_fixture_end_want(s, &g, AGENT_VERDICT_ANSWERED);
	fixture_commit(s);
	assert_int_equal(a->outcome, AGENT_OUTCOME_QUOTED);
	assert_int_equal(a->code, CODE_OK);
}

static void put_facts_at(struct store_fixture *s, uint64_t down_seq)
{
	struct grant_fixture g;
	bool is_known;

	grant_fixture_init(s, &g, 0, 0);
	g.facts.down_seq = down_seq;
	assert_int_equal(journal_put_facts(s->journal, &g.facts, &is_known), 0);
}

/* HQ ends the last want without a grant. It has written the down log up to `down_seq`. */
static void end_want_at(struct store_fixture *s, uint64_t down_seq)
{
	struct agent_event ev = { .kind = AGENT_EV_WANT_ENDED,
				  .ended = { .id = s->want.id, .down_seq = down_seq } };

	ev.ended.verdict = s->want.need.amount > 0 ? AGENT_VERDICT_SHORT : AGENT_VERDICT_ANSWERED;
	put_facts_at(s, down_seq);
	assert_int_equal(fixture_step(s, &ev), 0);
}

static void a_look_up_waits_for_the_refill_that_its_verdict_has_overtaken(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event written = { .kind = AGENT_EV_DOWN_WRITTEN };
	struct agent_command c = fixture_sale(s, NULL, CARD, 0);
	struct fixture_answer *a;

	fixture_fill(s, CARD, 5000);
	fixture_go_online(s);
	c.verb = AGENT_VERB_LOOK_UP;
	c.wants_totals = true;
	a = fixture_take(s, &c);
	end_want_at(s, 1);
	assert_false(a->is_decided);
	s->agent->down.accepted.seq = 1;
	assert_int_equal(fixture_step(s, &written), 0);
	fixture_commit(s);
	assert_int_equal(a->outcome, AGENT_OUTCOME_FOUND);
}

/* Take all 10 uses of a package. HQ says SHORT, because a refill is bringing `n_refilled` of them. */
static struct fixture_answer *use_ahead_of_a_refill(struct store_fixture *s,
						    struct agent_command *c, int64_t n_refilled)
{
	Trib__V1__ItemFact item = TRIB__V1__ITEM_FACT__INIT, *items = &item;
	struct fixture_answer *a;
	struct grant_fixture g;
	bool is_known;

	fixture_fill(s, CARD, 5000);
	fixture_go_online(s);
	grant_fixture_init(s, &g, n_refilled * 10000, 100000);
	item_put(&g.terms, (char *)(uintptr_t)"massage",
		 &(struct lot_item){ .per_use = 10000, .last_day = LOT_NEVER });
	item.lot = g.slice.lot;
	item.unit = g.slice.unit;
	item.terms = &g.terms;
	item.issuer_store = g.holder.store;
	item.n_holders = g.facts.n_items = 1;
	item.holders = g.holders;
	g.facts.n_holders = 0;
	g.facts.items = &items;
	assert_int_equal(journal_put_facts(s->journal, &g.facts, &is_known), 0);
	*c = fixture_sale(s, "o1", CARD, 0);
	c->sale.package = (struct package_command){ .id = g.terms.item, .uses = 10 };
	a = fixture_take(s, c);
	assert_true(s->want.need.is_part);

	end_want_at(s, 1);
	assert_false(a->is_decided);
	g.holder.principal -= g.slice.principal;
	s->agent->down.accepted.seq = g.facts.down_seq = 1;
	grant_fixture_give(s, &g, 0);
	return a;
}

static void a_use_waits_for_the_package_that_its_verdict_has_overtaken(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;

	assert_true(use_ahead_of_a_refill(s, &c, 10)->is_append);
	assert_int_equal(s->n_wants, 1);
}

static void it_asks_again_for_the_uses_that_the_refill_lacks(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	struct fixture_answer *a = use_ahead_of_a_refill(s, &c, 9);

	assert_int_equal(s->want.need.amount, 10000);
	grant_fixture_end_want(s, NULL, AGENT_VERDICT_SHORT);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
	assert_int_equal(s->n_wants, 2);
}

static void hqs_answer_counts_if_that_down_log_is_late(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event tick = { .kind = AGENT_EV_TICK };
	struct agent_command c = fixture_sale(s, NULL, CARD, 0);
	const struct agent_want *w = &s->agent->wants.list[0];
	struct fixture_answer *a;

	fixture_fill(s, CARD, 5000);
	fixture_go_online(s);
	c.verb = AGENT_VERB_LOOK_UP;
	c.wants_totals = true;
	a = fixture_take(s, &c);
	end_want_at(s, 1);
	s->now_ms += s->agent->wants.wait_ms / 3;
	assert_int_equal(agent_wants_deadline_ms(s->agent), s->now_ms);
	assert_int_equal(fixture_step(s, &tick), 0);
	assert_int_equal(w->verdict, AGENT_VERDICT_ANSWERED);
	fixture_commit(s);
	assert_int_equal(a->outcome, AGENT_OUTCOME_FOUND);
}

/* Refund a top-up of which 1000 are not here. HQ grants nothing, but has written one more down message. */
static struct fixture_answer *refund_ahead_of_the_log(struct store_fixture *s,
						      struct agent_command *c, bool is_quote)
{
	struct fixture_answer *a;

	fixture_fill(s, CARD, 5000);
	*c = fixture_sale(s, "o1", CARD, 1000);
	assert_int_equal(fixture_do(s, c)->code, CODE_OK);
	fixture_go_online(s);
	*c = fixture_refund(s, "r1", s->id.store, "fill-" CARD, 0);
	c->is_manager = true;
	c->card_no = CARD;
	c->is_quote = is_quote;
	a = fixture_take(s, c);
	end_want_at(s, 1);
	assert_false(a->is_decided);
	return a;
}

static void a_refund_waits_for_the_down_log_that_its_verdict_has_overtaken(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event written = { .kind = AGENT_EV_DOWN_WRITTEN };
	struct agent_command c;
	struct fixture_answer *a = refund_ahead_of_the_log(s, &c, false);

	s->agent->down.accepted.seq = 1;
	assert_int_equal(fixture_step(s, &written), 0);
	assert_true(a->is_append);
}

static void a_quote_of_that_refund_waits_too(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event written = { .kind = AGENT_EV_DOWN_WRITTEN };
	struct agent_command c;
	struct fixture_answer *a = refund_ahead_of_the_log(s, &c, true);

	put_facts_at(s, 2); /* of another order's verdict */
	s->agent->down.accepted.seq = 1;
	assert_int_equal(fixture_step(s, &written), 0);
	assert_int_equal(s->n_wants, 2);
	assert_int_equal(s->want.need.amount, 0);
	end_want_at(s, 2);
	assert_false(a->is_decided);
	s->agent->down.accepted.seq = 2;
	assert_int_equal(fixture_step(s, &written), 0);
	fixture_commit(s);
	assert_int_equal(a->outcome, AGENT_OUTCOME_REFUND_QUOTED);
}

static void a_refund_is_refused_if_that_down_log_does_not_come(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct agent_command c;
	struct fixture_answer *a = refund_ahead_of_the_log(s, &c, false);

	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
}

static void a_down_batch_judges_nobody_whose_time_is_over(void **state)
{
	/* Running its effect DOWN_PERSIST steps the core again, which makes a new list of orders to
	 * judge. A list of this step would be lost. */
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	static uint8_t item[] = "x";
	ProtobufCBinaryData items[1] = { { 1, item } };
	struct agent_event ev = { .kind = AGENT_EV_DOWN_BATCH };
	struct agent_effects fx;
	uint8_t head[HEAD_BYTES];

	fixture_go_online(s);
	(void)fixture_take(s, &c);
	chain_next(s->agent->down.durable.head, item, 1, head);
	ev.now_ms = s->now_ms + 1500;
	ev.wall_ms = s->wall_ms;
	ev.down = (struct sync_batch){ .first_seq = 1,
				       .prev_head = s->agent->down.durable.head,
				       .n = 1,
				       .items = items,
				       .signed_seq = 1,
				       .signed_head = head };
	assert_int_equal(agent_step(s->agent, &ev, &fx), 0);
	assert_int_equal(fx.n, 1);
	assert_int_equal(fx.list[0].kind, AGENT_DO_DOWN_PERSIST);
	assert_true(agent_deadline_ms(s->agent) <= ev.now_ms); /* the tick judges them */
}

static void after_a_late_verdict_wants_are_asked_still(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_sale(s, "o1", CARD, 3000);
	struct grant_fixture g;

	fixture_go_online(s);
	(void)fixture_take(s, &c);
	s->now_ms += 1460;
	grant_fixture_init(s, &g, 0, 2999);
	grant_fixture_end_want(s, &g, AGENT_VERDICT_SHORT);
	fixture_commit(s);
	assert_int_equal(s->n_wants, 1);
	c = fixture_sale(s, "o2", CARD, 3000);
	(void)fixture_take(s, &c);
	assert_int_equal(s->n_wants, 2);
}

static void an_order_that_waits_for_hq_takes_no_pin_check_s_slot(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command abroad[AGENT_MAX_LANE_CHECKS], here;
	char no[AGENT_MAX_LANE_CHECKS][16];
	struct grant_fixture g;

	fixture_fill(s, CARD, 5000);
	grant_fixture_init(s, &g, 0, 0);
	assert_int_equal(journal_set_pin(s->journal, g.account, "verifier"), 0);
	fixture_commit(s);
	fixture_go_online(s);
	for (int i = 0; i < AGENT_MAX_LANE_CHECKS; i++) {
		snprintf(no[i], sizeof(no[i]), "f%d", i);
		abroad[i] = fixture_sale(s, no[i], no[i], 100);
		abroad[i].pin = AGENT_PIN_GIVEN;
		(void)fixture_take(s, &abroad[i]);
	}
	here = fixture_sale(s, "here", CARD, 100);
	here.pin = AGENT_PIN_GIVEN;
	(void)fixture_take(s, &here);
	assert_non_null(fixture_effect(s, AGENT_DO_CHECK_PIN));
}

struct order {
	struct agent_command command;
	char no[16];
};

/* Take n sales of this lane, each with a card that was never here. Returns how many may ask HQ. */
static size_t ask_from(struct store_fixture *s, uint32_t lane, struct order *orders, size_t n)
{
	size_t before = s->n_wants;

	for (size_t i = 0; i < n; i++) {
		struct order *o = &orders[i];

		snprintf(o->no, sizeof(o->no), "%u-%u", (uint16_t)lane, (uint16_t)i);
		o->command = fixture_sale(s, o->no, o->no, 100);
		o->command.lane = lane;
		if (fixture_take(s, &o->command)->is_decided)
			fixture_commit(s);
	}
	return s->n_wants - before;
}

static void busy_lanes_leave_slots_for_the_others(void **state)
{
	const size_t n = AGENT_MAX_WANTS;
	struct order *orders = calloc(3 * n, sizeof(*orders));
	struct store_fixture *s = *state;

	assert_non_null(orders);
	fixture_go_online(s);
	assert_int_equal(ask_from(s, 1, orders, n), n / 2);
	assert_int_equal(ask_from(s, 2, orders + n, n), n / 4);
	assert_int_equal(ask_from(s, 3, orders + 2 * n, 10), 10);
	free(orders);
}

static void an_opening_waits_a_third_as_long_and_then_opens_the_card(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c = fixture_open(s, CARD);
	struct agent_event tick = { .kind = AGENT_EV_TICK };
	struct fixture_answer *a;

	fixture_go_online(s);
	s->are_openings_held = true;
	a = fixture_take(s, &c);
	assert_int_equal(s->want.ttl_ms, 0); /* so W3 does not delay HQ's answer */
	s->now_ms += 499;
	assert_int_equal(fixture_step(s, &tick), 0);
	assert_false(a->is_decided);
	s->now_ms += 1;
	assert_int_equal(fixture_step(s, &tick), 0);
	fixture_commit(s);
	assert_int_equal(a->code, CODE_OK);
	assert_int_equal(s->n_wants, 1);
}

static void openings_in_bulk_leave_the_relay_room_for_other_wants(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	char card_no[16];

	fixture_go_online(s);
	for (int i = 0; i < AGENT_OPENING_BURST; i++) {
		snprintf(card_no, sizeof(card_no), "7%d", i);
		c = fixture_open(s, card_no);
		(void)fixture_take(s, &c);
		if (i % 10 == 9)
			fixture_commit(s);
	}
	s->are_openings_held = true;
	c = fixture_open(s, "8001");
	assert_int_equal(fixture_do(s, &c)->code, CODE_OK);
	s->now_ms += AGENT_OPENING_EVERY_MS;
	c = fixture_open(s, "8002");
	assert_false(fixture_take(s, &c)->is_decided);
}

/* Apply a grant as the next down message. HQ has read its facts at `read_seq`, and left `rest` in the pool. */
static const struct account *apply_grant(struct store_fixture *s, int64_t principal, int64_t rest,
					 uint64_t read_seq)
{
	struct grant_fixture g;
	struct position at;
	uint8_t bytes[512];
	bool is_taken;

	grant_fixture_init(s, &g, principal, rest);
	g.holder.store = (char *)(uintptr_t)HOLDINGS_HQ;
	g.facts.has_down_seq = 1;
	g.facts.down_seq = read_seq;
	g.message.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	g.message.grant = &g.grant;
	journal_down_end(s->journal, &at);
	at.seq++;
	assert_int_equal(journal_down_append(s->journal, &at, bytes,
					     trib__v1__down_message__pack(&g.message, bytes)),
			 0);
	assert_int_equal(journal_take_grant(s->journal, at.seq, &g.grant, &is_taken), 0);
	assert_true(is_taken);
	return journal_read_account(s->journal, g.account);
}

static void keep_pools_principal(void *ret, const struct journal_holder *h)
{
	if (strcmp(h->store, HOLDINGS_HQ) == 0)
		*(int64_t *)ret = h->principal;
}

static void a_grant_that_crosses_another_does_not_count_its_value_twice(void **state)
{
	struct store_fixture *s = *state;
	uint8_t id[ACCOUNT_ID_BYTES];
	struct position end;
	int64_t pool = 0;

	journal_down_end(s->journal, &end);
	grant_fixture_name_account(s, id);

	assert_int_equal(apply_grant(s, 1000, 9000, end.seq)->elsewhere.principal, 9000);
	assert_int_equal(apply_grant(s, 4000, 6000, end.seq)->elsewhere.principal, 5000);
	journal_each_holder(s->journal, id, keep_pools_principal, &pool);
	assert_int_equal(pool, 5000);
	assert_int_equal(apply_grant(s, 500, 4500, end.seq + 2)->elsewhere.principal, 4500);
	assert_int_equal(grant_fixture_held(s), 5500);
	journal_rollback(s->journal);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_card_that_was_never_here_is_sold_with_what_hq_grants),
		TEST(an_order_asks_for_less_when_a_refill_crosses_its_want),
		TEST(a_short_card_is_refused_with_what_hq_reported),
		TEST(a_till_waits_no_longer_than_it_may),
		TEST(an_opening_waits_a_third_as_long_and_then_opens_the_card),
		TEST(openings_in_bulk_leave_the_relay_room_for_other_wants),
		TEST(a_lost_link_ends_all_wants),
		TEST(a_refund_waits_for_the_down_log_that_its_verdict_has_overtaken),
		TEST(a_quote_of_that_refund_waits_too),
		TEST(a_refund_is_refused_if_that_down_log_does_not_come),
		TEST(a_down_batch_judges_nobody_whose_time_is_over),
		TEST(after_a_late_verdict_wants_are_asked_still),
		TEST(an_order_that_waits_for_hq_takes_no_pin_check_s_slot),
		TEST(busy_lanes_leave_slots_for_the_others),
		TEST(who_takes_no_money_from_an_unheard_of_card_may_open_it),
		TEST(the_same_order_is_in_progress_while_it_waits),
		TEST(a_top_up_above_the_limit_is_refused_by_what_hq_reports_now),
		TEST(look_ups_beyond_their_rate_are_answered_without_hq),
		TEST(a_quote_counts_on_what_is_elsewhere_while_online),
		TEST(a_look_up_waits_for_the_refill_that_its_verdict_has_overtaken),
		TEST(a_use_waits_for_the_package_that_its_verdict_has_overtaken),
		TEST(it_asks_again_for_the_uses_that_the_refill_lacks),
		TEST(hqs_answer_counts_if_that_down_log_is_late),
		TEST(a_grant_that_crosses_another_does_not_count_its_value_twice),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
