/* Tests how the agent's core and its journal handle value that moves between shops. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/holdings.h"
#include "common/core/ids.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/unit_store/shop.h"

#define CARD "4001"
#define HOME "0101" /* another shop */

static void name_account(struct shop *s, uint8_t id[ACCOUNT_ID_BYTES])
{
	account_id(s->id.account_key, CARD, strlen(CARD), id);
}

/* HQ's messages about a lot of another shop, with all that they point to. */
struct gift {
	Trib__V1__DownMessage message;
	Trib__V1__Grant grant;
	Trib__V1__Recall recall;
	Trib__V1__SliceEffect slice, *slices[1];
	Trib__V1__LotTerms terms;
	Trib__V1__AccountFacts facts;
	Trib__V1__HolderFact holder, *holders[1];
	uint8_t account[ACCOUNT_ID_BYTES];
	uint64_t asked_ms; /* of a recall */
	uint32_t ttl_ms;
};

/* Make a grant of `principal` to this shop. The account has `rest` at HOME. */
static void init_gift(struct shop *s, struct gift *g, int64_t principal, int64_t rest)
{
	memset(g, 0, sizeof(*g));
	name_account(s, g->account);
	trib__v1__down_message__init(&g->message);
	trib__v1__grant__init(&g->grant);
	trib__v1__slice_effect__init(&g->slice);
	trib__v1__lot_terms__init(&g->terms);
	trib__v1__account_facts__init(&g->facts);
	trib__v1__holder_fact__init(&g->holder);
	g->terms.issuer = 101;
	g->terms.principal = 100000;
	g->slice.lot = lot_id(101, 1, 7);
	g->slice.unit = TRIB__V1__UNIT__UNIT_VALUE;
	g->slice.principal = principal;
	g->slice.terms = &g->terms;
	g->slices[0] = &g->slice;
	g->holder.store = (char *)(uintptr_t)HOME;
	g->holder.principal = rest;
	g->holders[0] = &g->holder;
	g->facts.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, g->account };
	g->facts.home_store = g->holder.store;
	g->facts.as_of_ms = s->wall_ms;
	g->facts.account_type = (char *)(uintptr_t)"default";
	g->facts.n_holders = 1;
	g->facts.holders = g->holders;
	g->grant.account = g->facts.account;
	g->grant.n_slices = 1;
	g->grant.slices = g->slices;
	g->grant.facts = &g->facts;
}

/* Take the grant in, and commit it with what it makes possible, like uplink_down_persist(). */
static void give(struct shop *s, struct gift *g, uint64_t want)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_WRITTEN,
				  .granted = { .n = 1, .wants = &want } };
	bool is_taken;

	assert_int_equal(journal_take_grant(s->journal, &g->grant, &is_taken), 0);
	assert_true(is_taken);
	assert_int_equal(shop_step(s, &ev), 0);
	assert_int_equal(journal_commit(s->journal), 0);
}

static void end_want(struct shop *s, const struct gift *g, enum agent_verdict v)
{
	struct agent_event ev = {
		.kind = AGENT_EV_WANT_ENDED,
		.ended = { .id = s->want.id, .verdict = v, .is_total_known = true }
	};
	bool is_known;

	if (g != NULL)
		assert_int_equal(journal_put_facts(s->journal, &g->facts, &is_known), 0);
	assert_int_equal(shop_step(s, &ev), 0);
}

/* Run a command of the shop's own, like holdings_run.c. */
static void settle(struct shop *s, struct agent_command *c)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };

	c->request = AGENT_NO_REQUEST;
	c->wall_ms = s->wall_ms;
	c->utc_offset_min = s->utc_offset_min;
	s->entry_kind = 0;
	assert_int_equal(shop_step(s, &ev), 0);
	if (journal_has_writes(s->journal))
		shop_commit(s);
}

static void settle_surplus(struct shop *s, uint64_t after_seq, const uint8_t *account)
{
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = account,
				   .own = { .after_seq = after_seq } };

	settle(s, &c);
}

static int64_t held(struct shop *s)
{
	uint8_t id[ACCOUNT_ID_BYTES];
	struct balance here;

	name_account(s, id);
	account_balance(journal_read_account(s->journal, id), 0, &here);
	return here.principal + here.bonus;
}

static void a_card_that_was_never_here_is_sold_with_what_hq_grants(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	struct shop_answer *a;
	struct gift g;

	shop_go_online(s);
	a = shop_take(s, &c);
	assert_false(a->is_decided);
	assert_int_equal(s->n_wants, 1);
	assert_int_equal(s->want.need.amount, 3000);
	assert_true(s->want.is_pin_open);
	assert_int_equal(s->want.ttl_ms, 1300);
	init_gift(s, &g, 3000, 4000);
	give(s, &g, s->want.id);
	assert_true(a->is_append);
	shop_commit(s);
	assert_int_equal(a->code, CODE_OK);
	assert_int_equal(held(s), 0);
	assert_int_equal(s->agent->wants.n, 0);
}

static void a_short_card_is_refused_with_what_hq_told(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	struct shop_answer *a;
	struct gift g;

	shop_go_online(s);
	a = shop_take(s, &c);
	init_gift(s, &g, 0, 2999);
	end_want(s, &g, AGENT_VERDICT_SHORT);
	shop_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_BALANCE);
	assert_int_equal(a->facts.total, 2999);
	c = shop_sale(s, "o2", CARD, 2000);
	a = shop_take(s, &c);
	end_want(s, &g, AGENT_VERDICT_SHORT);
	shop_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE); /* it exists, but cannot be had now */
	assert_int_equal(s->n_wants, 2);
}

static void a_till_waits_no_longer_than_it_may(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	struct agent_event tick = { .kind = AGENT_EV_TICK };
	struct shop_answer *a;

	shop_go_online(s);
	assert_int_equal(shop_step(s, &tick), 0); /* the first heartbeat */
	a = shop_take(s, &c);
	assert_int_equal(agent_deadline_ms(s->agent), s->now_ms + 1500);
	s->now_ms += 1499;
	assert_int_equal(shop_step(s, &tick), 0);
	assert_false(a->is_decided);
	s->now_ms += 1;
	assert_int_equal(shop_step(s, &tick), 0);
	shop_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
}

static void who_takes_no_money_from_an_unheard_of_card_may_open_it(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	const struct tender cash = { .type = "cash", .amount = 3000 };
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct shop_answer *a;

	c.sale.n_tenders = 1;
	c.sale.tenders = &cash;
	shop_go_online(s);
	a = shop_take(s, &c);
	assert_int_equal(shop_step(s, &lost), 0);
	shop_commit(s);
	assert_int_equal(a->code, CODE_UNKNOWN_CARD);
}

static void a_lost_link_ends_all_wants(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct shop_answer *a;

	shop_go_online(s);
	a = shop_take(s, &c);
	assert_int_equal(shop_step(s, &lost), 0);
	shop_commit(s);
	assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
	assert_int_equal(s->agent->wants.n, 0);
}

static void the_same_order_is_in_progress_while_it_waits(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000), again = c;
	struct shop_answer *a;

	shop_go_online(s);
	(void)shop_take(s, &c);
	a = shop_take(s, &again);
	shop_commit(s);
	assert_int_equal(a->code, CODE_ORDER_IN_PROGRESS);
}

/* Top up the card, which has 50000 here. HQ said that 60000 more are at HOME, and is asked again.
 * Now it tells of `rest`. */
static struct shop_answer *top_up_at_the_limit(struct shop *s, const char *order_no, int64_t rest,
					       bool has_member)
{
	struct agent_command c = shop_top_up(s, order_no, CARD, 1000);
	struct shop_answer *a = shop_take(s, &c);
	size_t n = s->n_wants;
	struct gift g;

	assert_false(a->is_decided);
	assert_int_equal(s->want.need.amount, 0);
	assert_memory_equal(s->want.account, s->loaded->core.account->id, ACCOUNT_ID_BYTES);
	init_gift(s, &g, 0, rest);
	g.facts.has_has_member = 1;
	g.facts.has_member = has_member;
	end_want(s, &g, AGENT_VERDICT_TOLD);
	shop_commit(s);
	assert_int_equal(s->n_wants, n);
	return a;
}

static void a_top_up_above_the_limit_is_refused_by_what_hq_tells_now(void **state)
{
	struct shop *s = *state;
	Trib__V1__AccountType *type = s->agent->rule_sets[0]->account_types[0];
	struct agent_command c = shop_top_up(s, "t0", CARD, 50001);
	struct shop_answer *a;
	struct gift g;
	bool is_known;

	type->has_top_up_max = type->has_balance_max = 0; /* until the next test */
	shop_fill(s, CARD, 50000);
	assert_int_equal(shop_do(s, &c)->code, CODE_LIMIT_EXCEEDED); /* nobody to ask */
	init_gift(s, &g, 0, 60000);
	assert_int_equal(journal_put_facts(s->journal, &g.facts, &is_known), 0);
	shop_go_online(s);
	a = top_up_at_the_limit(s, "t1", 60000, false);
	assert_int_equal(a->code, CODE_LIMIT_EXCEEDED);
	assert_int_equal(a->facts.principal, 110000);
	assert_int_equal(a->facts.limits.balance_max, 100000);
	assert_int_equal(top_up_at_the_limit(s, "t2", 49000, false)->code, CODE_OK);
	assert_int_equal(top_up_at_the_limit(s, "t3", 60000, true)->code, CODE_OK);
	c = shop_top_up(s, "t4", CARD, 1000); /* from now on this shop knows */
	assert_int_equal(shop_do(s, &c)->code, CODE_OK);
	c = shop_top_up(s, "t5", CARD, INT64_C(690123456789));
	assert_int_equal(shop_do(s, &c)->code, CODE_LIMIT_EXCEEDED); /* whatever HQ may know */
}

/* Case H1, on the shop's side. */
static void what_passes_the_keep_rule_goes_back_when_it_is_booked(void **state)
{
	struct shop *s = *state;
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];

	shop_go_online(s);
	shop_fill(s, CARD, 108000); /* the type lets 100000 stay */
	assert_true(journal_next_surplus(s->journal, first, &x));
	assert_int_equal(x.after_seq, 2);
	settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, 0); /* not booked yet */
	ev = shop_booked(s, 2);
	assert_int_equal(shop_step(s, &ev), 0);
	settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(held(s), 100000);
	assert_int_equal(journal_read_account(s->journal, x.account)->elsewhere.principal, 8000);
	ev = shop_booked(s, 3);
	assert_int_equal(shop_step(s, &ev), 0);
	settle_surplus(s, 3, x.account);
	assert_int_equal(s->entry_kind, 0);
	assert_false(journal_next_surplus(s->journal, first, &x));
}

/* Let HQ tell what its pool has, as of our entry booked_seq. Returns what the shop then takes to be
 * elsewhere. */
static int64_t learn(struct shop *s, const uint8_t *account, uint64_t booked_seq, int64_t pool)
{
	Trib__V1__AccountFacts f = TRIB__V1__ACCOUNT_FACTS__INIT;
	Trib__V1__HolderFact hq = TRIB__V1__HOLDER_FACT__INIT, *list[] = { &hq };
	uint8_t id[ACCOUNT_ID_BYTES];
	bool known;

	memcpy(id, account, sizeof(id));
	hq.store = (char *)(uintptr_t)HOLDINGS_HQ;
	hq.principal = pool;
	f.account = (ProtobufCBinaryData){ sizeof(id), id };
	f.home_store = (char *)(uintptr_t)"0107";
	f.as_of_ms = 1;
	f.has_booked_seq = 1;
	f.booked_seq = booked_seq;
	f.n_holders = 1;
	f.holders = list;
	assert_int_equal(journal_put_facts(s->journal, &f, &known), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	return journal_read_account(s->journal, id)->elsewhere.principal;
}

/* Put 108000 onto the card. Entry 3 returns 8000 of it to HQ. */
static void give_surplus_back(struct shop *s)
{
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];

	shop_go_online(s);
	shop_fill(s, CARD, 108000);
	ev = shop_booked(s, 2);
	assert_int_equal(shop_step(s, &ev), 0);
	assert_true(journal_next_surplus(s->journal, first, &x));
	settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
}

static void what_went_to_hq_is_not_forgotten_when_it_tells_of_before(void **state)
{
	struct shop *s = *state;
	uint8_t id[ACCOUNT_ID_BYTES];

	give_surplus_back(s);
	name_account(s, id);
	assert_int_equal(learn(s, id, 2, 500), 8500);
	assert_int_equal(learn(s, id, 3, 8500), 8500);
}

static void add_holder(void *ctx, const struct journal_holder *h)
{
	*(int64_t *)ctx += h->principal + h->bonus;
}

static void the_parts_of_a_refusal_add_up_to_its_total(void **state)
{
	struct shop *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct agent_command c;
	const struct shop_answer *a;
	uint8_t id[ACCOUNT_ID_BYTES];

	give_surplus_back(s);
	name_account(s, id);
	assert_int_equal(shop_step(s, &lost), 0);
	for (uint64_t booked = 2; booked <= 3; booked++) {
		int64_t parts = 0;

		(void)learn(s, id, booked, booked == 2 ? 500 : 8500);
		c = shop_sale(s, "o1", CARD, 108501);
		a = shop_do(s, &c);
		assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
		assert_int_equal(a->facts.total, 108500);
		journal_each_holder(s->journal, id, add_holder, &parts);
		assert_int_equal(a->facts.available_here + parts, a->facts.total);
	}
}

/* Return a grant that the shop could not take in. */
static void refuse_grant(struct shop *s, struct gift *g)
{
	struct agent_command c = { .verb = AGENT_VERB_ANSWER_HQ, .own = { .down = &g->message } };

	g->message.seq = 1;
	g->message.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	g->message.grant = &g->grant;
	settle(s, &c);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
}

static void a_journal_of_version_3_knows_what_went_to_hq(void **state)
{
	static const char to_version_3[] =
		"BEGIN;" SHOP_TO_VERSION_4
		"DROP TABLE returned; ALTER TABLE account DROP COLUMN facts_down_seq;"
		"PRAGMA user_version = 3; COMMIT;";
	struct shop *s = *state;
	struct gift g;

	give_surplus_back(s);
	init_gift(s, &g, 3000, 0);
	refuse_grant(s, &g); /* this value was never here */
	assert_int_equal(sqlite3_exec(s->journal->db, to_version_3, NULL, NULL, NULL), SQLITE_OK);
	shop_restart(s);
	assert_int_equal(learn(s, g.account, 2, 500), 8500);
}

/* Let HQ recall `amount` of the account. Returns the kind of the entry that answers. */
static int recall(struct shop *s, struct gift *g, uint64_t seq, int64_t amount, int64_t until_ms)
{
	struct agent_command c = { .verb = AGENT_VERB_ANSWER_HQ, .own = { .down = &g->message } };
	struct position at;
	const uint8_t *bytes;
	uint64_t found;
	size_t len;

	trib__v1__recall__init(&g->recall);
	g->recall.account = g->facts.account;
	g->recall.unit = TRIB__V1__UNIT__UNIT_VALUE;
	g->recall.amount = amount;
	g->recall.until_ms = until_ms;
	g->recall.asked_ms = g->asked_ms;
	g->recall.ttl_ms = g->ttl_ms;
	g->message.seq = seq;
	g->message.body_case = TRIB__V1__DOWN_MESSAGE__BODY_RECALL;
	g->message.recall = &g->recall;
	journal_down_end(s->journal, &at);
	at.seq = seq;
	assert_int_equal(journal_down_append(s->journal, &at, "x", 1), 0);
	assert_int_equal(journal_put_question(s->journal, seq), 0);
	assert_int_equal(journal_commit(s->journal), 0);
	settle(s, &c);
	assert_false(
		journal_next_question(s->journal, 0, &found, &bytes, &len)); /* it is answered */
	return s->entry_kind;
}

static void a_recall_gets_what_is_free(void **state)
{
	struct shop *s = *state;
	struct agent_command c;
	struct gift g;

	shop_go_online(s);
	shop_fill(s, CARD, 5000);
	init_gift(s, &g, 0, 0);
	assert_int_equal(recall(s, &g, 1, 2000, s->wall_ms + 1000),
			 TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(held(s), 3000);
	assert_int_equal(recall(s, &g, 2, 1000, s->wall_ms - 1),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	c = shop_sale(s, "o1", CARD, 4000);
	(void)shop_take(s, &c); /* it waits for 1000 more, and needs the 3000 */
	shop_commit(s);
	assert_int_equal(recall(s, &g, 3, 1000, s->wall_ms + 1000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	assert_int_equal(held(s), 3000);
}

/* The shop's clock is an hour ahead of HQ's, so that until_ms is long over. What counts is how long
 * ago HQ asked, by its steady clock. */
static void a_recall_ends_after_its_time_whatever_the_clocks_show(void **state)
{
	struct shop *s = *state;
	struct agent_event heard = { .kind = AGENT_EV_HEARD, .steady_ms = 500000000 };
	int64_t until_ms;
	struct gift g;

	shop_go_online(s);
	shop_fill(s, CARD, 5000);
	until_ms = s->wall_ms - 3600000;
	heard.heard_clock_ms = s->wall_ms;
	assert_int_equal(shop_step(s, &heard), 0);
	init_gift(s, &g, 0, 0);
	g.asked_ms = 500000000;
	g.ttl_ms = 1000;
	s->now_ms += 1000;
	assert_int_equal(recall(s, &g, 1, 2000, until_ms), TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	s->now_ms++;
	assert_int_equal(recall(s, &g, 2, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	g.asked_ms += 600000; /* HQ was started again since */
	assert_int_equal(recall(s, &g, 3, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	assert_int_equal(held(s), 3000);
}

static void a_late_grant_goes_back(void **state)
{
	struct shop *s = *state;
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];
	struct gift g;

	shop_go_online(s);
	init_gift(s, &g, 3000, 0);
	give(s, &g, 77); /* nobody waits for it any more */
	assert_int_equal(held(s), 3000);
	assert_true(journal_next_surplus(s->journal, first, &x));
	settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(held(s), 0);
	ev = shop_booked(s, 1);
	assert_int_equal(shop_step(s, &ev), 0);
}

static void a_quote_counts_on_what_is_elsewhere_while_online(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, NULL, CARD, 3000);
	struct shop_answer *a;
	struct gift g;

	c.is_quote = true;
	shop_go_online(s);
	a = shop_take(s, &c);
	assert_int_equal(s->want.need.amount, 0); /* a quote moves nothing */
	init_gift(s, &g, 0, 5000);
	end_want(s, &g, AGENT_VERDICT_TOLD);
	shop_commit(s);
	assert_int_equal(a->outcome, AGENT_OUTCOME_QUOTED);
	assert_int_equal(a->code, CODE_OK);
}

static void a_down_batch_judges_nobody_whose_time_is_over(void **state)
{
	/* Running its effect DOWN_PERSIST steps the core again, which makes a new list of orders to
	 * judge. A list of this step would be lost. */
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	static uint8_t item[] = "x";
	ProtobufCBinaryData items[1] = { { 1, item } };
	struct agent_event ev = { .kind = AGENT_EV_DOWN_BATCH };
	struct agent_effects fx;
	uint8_t head[HEAD_BYTES];

	shop_go_online(s);
	(void)shop_take(s, &c);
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

static void an_older_hq_is_sent_nothing_that_it_does_not_book(void **state)
{
	struct shop *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS };
	uint8_t id[ACCOUNT_ID_BYTES];
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = id,
				   .own = { .is_idle = true } };

	for (int kind = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED; kind <= 51; kind++) {
		if (kind != TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
			ev.settings.kinds |= UINT64_C(1) << kind;
	}
	assert_int_equal(shop_step(s, &ev), 0);
	shop_go_online(s);
	shop_fill(s, CARD, 5000);
	name_account(s, id);
	settle(s, &c);
	assert_int_equal(held(s), 5000);
}

static void a_relay_whose_clock_is_ahead_makes_no_account_idle(void **state)
{
	struct shop *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct agent_event heard = { .kind = AGENT_EV_HEARD };
	uint8_t id[ACCOUNT_ID_BYTES];
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = id,
				   .own = { .is_idle = true } };

	shop_fill(s, CARD, 5000);
	name_account(s, id);
	shop_go_online(s);
	heard.heard_clock_ms = s->wall_ms + INT64_C(365) * 24 * 3600 * 1000;
	assert_int_equal(shop_step(s, &heard), 0);
	settle(s, &c);
	assert_int_equal(held(s), 5000);
	assert_int_equal(shop_step(s, &lost), 0);
	shop_go_online(s);
	settle(s, &c);
	assert_int_equal(held(s), 0);
}

static void after_a_late_verdict_wants_are_asked_still(void **state)
{
	struct shop *s = *state;
	struct agent_command c = shop_sale(s, "o1", CARD, 3000);
	struct gift g;

	shop_go_online(s);
	(void)shop_take(s, &c);
	s->now_ms += 1460;
	init_gift(s, &g, 0, 2999);
	end_want(s, &g, AGENT_VERDICT_SHORT);
	shop_commit(s);
	assert_int_equal(s->n_wants, 1);
	c = shop_sale(s, "o2", CARD, 3000);
	(void)shop_take(s, &c);
	assert_int_equal(s->n_wants, 2);
}

static void an_order_that_waits_for_hq_takes_no_pin_check_s_place(void **state)
{
	struct shop *s = *state;
	struct agent_command abroad[AGENT_MAX_LANE_CHECKS], here;
	char no[AGENT_MAX_LANE_CHECKS][8];
	struct gift g;

	shop_fill(s, CARD, 5000);
	init_gift(s, &g, 0, 0);
	assert_int_equal(journal_set_pin(s->journal, g.account, "verifier"), 0);
	shop_commit(s);
	shop_go_online(s);
	for (int i = 0; i < AGENT_MAX_LANE_CHECKS; i++) {
		snprintf(no[i], sizeof(no[i]), "f%d", i);
		abroad[i] = shop_sale(s, no[i], no[i], 100);
		abroad[i].pin = AGENT_PIN_GIVEN;
		(void)shop_take(s, &abroad[i]);
	}
	here = shop_sale(s, "here", CARD, 100);
	here.pin = AGENT_PIN_GIVEN;
	(void)shop_take(s, &here);
	assert_non_null(shop_effect(s, AGENT_DO_CHECK_PIN));
}

struct order {
	struct agent_command command;
	char no[16];
};

/* Take n sales of this lane, each with a card that was never here. Returns how many may ask HQ. */
static size_t ask_from(struct shop *s, uint32_t lane, struct order *orders, size_t n)
{
	size_t before = s->n_wants;

	for (size_t i = 0; i < n; i++) {
		struct order *o = &orders[i];

		snprintf(o->no, sizeof(o->no), "%u-%u", (uint16_t)lane, (uint16_t)i);
		o->command = shop_sale(s, o->no, o->no, 100);
		o->command.lane = lane;
		if (shop_take(s, &o->command)->is_decided)
			shop_commit(s);
	}
	return s->n_wants - before;
}

static void busy_lanes_leave_places_for_the_others(void **state)
{
	const size_t n = AGENT_MAX_WANTS;
	struct order *orders = calloc(3 * n, sizeof(*orders));
	struct shop *s = *state;

	assert_non_null(orders);
	shop_go_online(s);
	assert_int_equal(ask_from(s, 1, orders, n), n / 2);
	assert_int_equal(ask_from(s, 2, orders + n, n), n / 4);
	assert_int_equal(ask_from(s, 3, orders + 2 * n, 10), 10);
	free(orders);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, shop_setup, shop_teardown)
	const struct CMUnitTest tests[] = {
		TEST(a_card_that_was_never_here_is_sold_with_what_hq_grants),
		TEST(a_short_card_is_refused_with_what_hq_told),
		TEST(a_till_waits_no_longer_than_it_may),
		TEST(a_lost_link_ends_all_wants),
		TEST(a_down_batch_judges_nobody_whose_time_is_over),
		TEST(an_older_hq_is_sent_nothing_that_it_does_not_book),
		TEST(a_relay_whose_clock_is_ahead_makes_no_account_idle),
		TEST(after_a_late_verdict_wants_are_asked_still),
		TEST(an_order_that_waits_for_hq_takes_no_pin_check_s_place),
		TEST(busy_lanes_leave_places_for_the_others),
		TEST(who_takes_no_money_from_an_unheard_of_card_may_open_it),
		TEST(the_same_order_is_in_progress_while_it_waits),
		TEST(what_passes_the_keep_rule_goes_back_when_it_is_booked),
		TEST(a_recall_gets_what_is_free),
		TEST(a_recall_ends_after_its_time_whatever_the_clocks_show),
		TEST(a_late_grant_goes_back),
		TEST(what_went_to_hq_is_not_forgotten_when_it_tells_of_before),
		TEST(the_parts_of_a_refusal_add_up_to_its_total),
		TEST(a_journal_of_version_3_knows_what_went_to_hq),
		TEST(a_top_up_above_the_limit_is_refused_by_what_hq_tells_now),
		TEST(a_quote_counts_on_what_is_elsewhere_while_online),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
