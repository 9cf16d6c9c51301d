/* Tests how value leaves a store: by the keep rule, when it is idle, and by a recall. */
#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/holdings.h"
#include "store-agent/io/journal/journal_internal.h"
#include "tests/unit/store/grant_fixture.h"

/* Case H1, on the store's side. */
static void what_passes_the_keep_rule_goes_back_when_it_is_booked(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];

	fixture_go_online(s);
	fixture_fill(s, CARD, 108000); /* the type lets 100000 stay */
	assert_true(journal_next_surplus(s->journal, first, &x));
	assert_int_equal(x.after_seq, 2);
	grant_fixture_settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, 0); /* not booked yet */
	ev = fixture_booked(s, 2);
	assert_int_equal(fixture_step(s, &ev), 0);
	grant_fixture_settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(grant_fixture_held(s), 100000);
	assert_int_equal(journal_read_account(s->journal, x.account)->elsewhere.principal, 8000);
	ev = fixture_booked(s, 3);
	assert_int_equal(fixture_step(s, &ev), 0);
	grant_fixture_settle_surplus(s, 3, x.account);
	assert_int_equal(s->entry_kind, 0);
	assert_false(journal_next_surplus(s->journal, first, &x));
}

/* Let HQ report what its pool has, as of our entry booked_seq. Returns the amount that the store
 * then counts as held elsewhere. */
static int64_t learn(struct store_fixture *s, const uint8_t *account, uint64_t booked_seq,
		     int64_t pool)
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
static void give_surplus_back(struct store_fixture *s)
{
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];

	fixture_go_online(s);
	fixture_fill(s, CARD, 108000);
	ev = fixture_booked(s, 2);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_true(journal_next_surplus(s->journal, first, &x));
	grant_fixture_settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
}

static void what_went_to_hq_is_not_forgotten_when_it_reports_before(void **state)
{
	struct store_fixture *s = *state;
	uint8_t id[ACCOUNT_ID_BYTES];

	give_surplus_back(s);
	grant_fixture_name_account(s, id);
	assert_int_equal(learn(s, id, 2, 500), 8500);
	assert_int_equal(learn(s, id, 3, 8500), 8500);
}

static void add_holder(void *ctx, const struct journal_holder *h)
{
	*(int64_t *)ctx += h->principal + h->bonus;
}

static void the_parts_of_a_refusal_add_up_to_its_total(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct agent_command c;
	const struct fixture_answer *a;
	uint8_t id[ACCOUNT_ID_BYTES];

	give_surplus_back(s);
	grant_fixture_name_account(s, id);
	assert_int_equal(fixture_step(s, &lost), 0);
	for (uint64_t booked = 2; booked <= 3; booked++) {
		int64_t parts = 0;

		(void)learn(s, id, booked, booked == 2 ? 500 : 8500);
		c = fixture_sale(s, "o1", CARD, 108501);
		a = fixture_do(s, &c);
		assert_int_equal(a->code, CODE_INSUFFICIENT_HERE);
		assert_int_equal(a->facts.total, 108500);
		journal_each_holder(s->journal, id, add_holder, &parts);
		assert_int_equal(a->facts.available_here + parts, a->facts.total);
	}
}

/* Return a grant that the store could not take in. */
static void refuse_grant(struct store_fixture *s, struct grant_fixture *g)
{
	struct agent_command c = { .verb = AGENT_VERB_ANSWER_HQ, .own = { .down = &g->message } };

	g->message.seq = 1;
	g->message.body_case = TRIB__V1__DOWN_MESSAGE__BODY_GRANT;
	g->message.grant = &g->grant;
	grant_fixture_settle(s, &c);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
}

static void a_refused_grant_does_not_count_as_returned(void **state)
{
	struct store_fixture *s = *state;
	struct grant_fixture g;

	give_surplus_back(s);
	grant_fixture_init(s, &g, 3000, 0);
	refuse_grant(s, &g); /* this value was never here */
	fixture_restart(s);
	assert_int_equal(learn(s, g.account, 2, 500), 8500);
}

/* Let HQ recall `amount` of the account. Returns the kind of the entry that answers. */
static int recall(struct store_fixture *s, struct grant_fixture *g, uint64_t seq, int64_t amount,
		  int64_t until_ms)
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
	grant_fixture_settle(s, &c);
	assert_false(
		journal_next_question(s->journal, 0, &found, &bytes, &len)); /* it is answered */
	return s->entry_kind;
}

static void a_recall_gets_what_is_free(void **state)
{
	struct store_fixture *s = *state;
	struct agent_command c;
	struct grant_fixture g;

	fixture_go_online(s);
	fixture_fill(s, CARD, 5000);
	grant_fixture_init(s, &g, 0, 0);
	assert_int_equal(recall(s, &g, 1, 2000, s->wall_ms + 1000),
			 TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(grant_fixture_held(s), 3000);
	assert_int_equal(recall(s, &g, 2, 1000, s->wall_ms - 1),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	c = fixture_sale(s, "o1", CARD, 4000);
	(void)fixture_take(s, &c); /* it waits for 1000 more, and needs the 3000 */
	fixture_commit(s);
	assert_int_equal(recall(s, &g, 3, 1000, s->wall_ms + 1000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	assert_int_equal(grant_fixture_held(s), 3000);
}

#define STEADY_MS 500000000

static void hear(struct store_fixture *s, uint64_t after_ms, uint64_t steady_ms)
{
	struct agent_event heard = { .kind = AGENT_EV_HEARD,
				     .steady_ms = steady_ms,
				     .heard_clock_ms = s->wall_ms };

	s->now_ms += after_ms;
	assert_int_equal(fixture_step(s, &heard), 0);
}

/* The store's clock is an hour ahead of HQ's, so that until_ms is long over. What counts is how
 * long ago HQ asked, by its steady clock. */
static void a_recall_ends_after_its_time_whatever_the_clocks_show(void **state)
{
	struct store_fixture *s = *state;
	int64_t until_ms;
	struct grant_fixture g;

	fixture_go_online(s);
	fixture_fill(s, CARD, 5000);
	until_ms = s->wall_ms - 3600000;
	hear(s, 0, STEADY_MS);
	grant_fixture_init(s, &g, 0, 0);
	g.asked_ms = STEADY_MS;
	g.ttl_ms = 1000;
	s->now_ms += 1000;
	assert_int_equal(recall(s, &g, 1, 2000, until_ms), TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	s->now_ms++;
	assert_int_equal(recall(s, &g, 2, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	g.asked_ms += 600000; /* HQ was started again since */
	assert_int_equal(recall(s, &g, 3, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	assert_int_equal(grant_fixture_held(s), 3000);
}

static void heartbeats_that_have_waited_with_a_recall_do_not_prolong_it(void **state)
{
	struct store_fixture *s = *state;
	struct grant_fixture g;

	fixture_go_online(s);
	fixture_fill(s, CARD, 5000);
	grant_fixture_init(s, &g, 0, 0);
	g.ttl_ms = 1000;
	hear(s, 0, STEADY_MS);
	hear(s, 13000, STEADY_MS + 5000);
	hear(s, 0, STEADY_MS + 10000);
	g.asked_ms = STEADY_MS + 9500;
	assert_int_equal(recall(s, &g, 1, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
	hear(s, 4000, STEADY_MS + 15000); /* a second stall, before any heartbeat was on time */
	g.asked_ms = STEADY_MS + 14500;
	assert_int_equal(recall(s, &g, 2, 2000, s->wall_ms + 3600000),
			 TRIB__V1__ENTRY__BODY_RECALL_REFUSED);
}

/* Otherwise the store would refuse each recall as too late. */
static void the_store_follows_a_steady_clock_that_has_lost_time_or_begun_anew(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event anew = { .kind = AGENT_EV_HEARD,
				    .steady_ms = STEADY_MS + 6500,
				    .is_steady_new = true };

	fixture_go_online(s);
	hear(s, 0, STEADY_MS);
	hear(s, 5000, STEADY_MS + 2000);
	hear(s, 5000, STEADY_MS + 7000);
	assert_int_equal(agent_steady_ms(s->agent, s->now_ms), STEADY_MS + 7000);
	anew.heard_clock_ms = s->wall_ms;
	assert_int_equal(fixture_step(s, &anew), 0);
	assert_int_equal(agent_steady_ms(s->agent, s->now_ms), STEADY_MS + 6500);
}

static void a_late_grant_goes_back(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev;
	struct journal_surplus x;
	static const uint8_t first[ACCOUNT_ID_BYTES];
	struct grant_fixture g;

	fixture_go_online(s);
	grant_fixture_init(s, &g, 3000, 0);
	grant_fixture_give(s, &g, 77); /* nobody waits for it any more */
	assert_int_equal(grant_fixture_held(s), 3000);
	assert_true(journal_next_surplus(s->journal, first, &x));
	grant_fixture_settle_surplus(s, x.after_seq, x.account);
	assert_int_equal(s->entry_kind, TRIB__V1__ENTRY__BODY_SLICES_RETURNED);
	assert_int_equal(grant_fixture_held(s), 0);
	ev = fixture_booked(s, 1);
	assert_int_equal(fixture_step(s, &ev), 0);
}

static void an_older_hq_is_sent_nothing_that_it_does_not_book(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event ev = { .kind = AGENT_EV_SETTINGS };
	uint8_t id[ACCOUNT_ID_BYTES];
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = id,
				   .own = { .is_idle = true } };

	for (int kind = TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED; kind <= 51; kind++) {
		if (kind != TRIB__V1__ENTRY__BODY_SLICES_RETURNED)
			ev.settings.kinds |= UINT64_C(1) << kind;
	}
	assert_int_equal(fixture_step(s, &ev), 0);
	fixture_go_online(s);
	fixture_fill(s, CARD, 5000);
	grant_fixture_name_account(s, id);
	grant_fixture_settle(s, &c);
	assert_int_equal(grant_fixture_held(s), 5000);
}

static void a_relay_whose_clock_is_ahead_makes_no_account_idle(void **state)
{
	struct store_fixture *s = *state;
	struct agent_event lost = { .kind = AGENT_EV_LINK_LOST };
	struct agent_event heard = { .kind = AGENT_EV_HEARD };
	uint8_t id[ACCOUNT_ID_BYTES];
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = id,
				   .own = { .is_idle = true } };

	fixture_fill(s, CARD, 5000);
	grant_fixture_name_account(s, id);
	fixture_go_online(s);
	heard.heard_clock_ms = s->wall_ms + INT64_C(365) * 24 * 3600 * 1000;
	assert_int_equal(fixture_step(s, &heard), 0);
	grant_fixture_settle(s, &c);
	assert_int_equal(grant_fixture_held(s), 5000);
	assert_int_equal(fixture_step(s, &lost), 0);
	fixture_go_online(s);
	grant_fixture_settle(s, &c);
	assert_int_equal(grant_fixture_held(s), 0);
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, fixture_setup, fixture_teardown)
	const struct CMUnitTest tests[] = {
		TEST(an_older_hq_is_sent_nothing_that_it_does_not_book),
		TEST(a_relay_whose_clock_is_ahead_makes_no_account_idle),
		TEST(what_passes_the_keep_rule_goes_back_when_it_is_booked),
		TEST(a_recall_gets_what_is_free),
		TEST(a_recall_ends_after_its_time_whatever_the_clocks_show),
		TEST(heartbeats_that_have_waited_with_a_recall_do_not_prolong_it),
		TEST(the_store_follows_a_steady_clock_that_has_lost_time_or_begun_anew),
		TEST(a_late_grant_goes_back),
		TEST(what_went_to_hq_is_not_forgotten_when_it_reports_before),
		TEST(the_parts_of_a_refusal_add_up_to_its_total),
		TEST(a_refused_grant_does_not_count_as_returned),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
