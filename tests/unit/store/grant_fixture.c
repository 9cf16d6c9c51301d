#include "tests/unit/store/grant_fixture.h"

#include <string.h>

#include "common/core/ledger/holdings.h"

void grant_fixture_name_account(struct store_fixture *s, uint8_t id[ACCOUNT_ID_BYTES])
{
	account_id(s->id.account_key, CARD, strlen(CARD), id);
}

void grant_fixture_init(struct store_fixture *s, struct grant_fixture *g, int64_t principal,
			int64_t rest)
{
	memset(g, 0, sizeof(*g));
	grant_fixture_name_account(s, g->account);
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

void grant_fixture_give(struct store_fixture *s, struct grant_fixture *g, uint64_t want)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_WRITTEN,
				  .granted = { .n = 1, .wants = &want } };
	bool is_taken;

	assert_int_equal(journal_take_grant(s->journal, g->facts.down_seq, &g->grant, &is_taken),
			 0);
	assert_true(is_taken);
	assert_int_equal(fixture_step(s, &ev), 0);
	assert_int_equal(journal_commit(s->journal), 0);
}

void grant_fixture_end_want(struct store_fixture *s, const struct grant_fixture *g,
			    enum agent_verdict v)
{
	struct agent_event ev = {
		.kind = AGENT_EV_WANT_ENDED,
		.ended = { .id = s->want.id, .verdict = v, .is_total_known = true }
	};
	bool is_known;

	if (g != NULL)
		assert_int_equal(journal_put_facts(s->journal, &g->facts, &is_known), 0);
	assert_int_equal(fixture_step(s, &ev), 0);
}

void grant_fixture_settle(struct store_fixture *s, struct agent_command *c)
{
	struct agent_event ev = { .kind = AGENT_EV_COMMAND, .command = c };

	c->request = AGENT_NO_REQUEST;
	c->wall_ms = s->wall_ms;
	c->utc_offset_min = s->utc_offset_min;
	s->entry_kind = 0;
	assert_int_equal(fixture_step(s, &ev), 0);
	if (journal_has_writes(s->journal))
		fixture_commit(s);
}

void grant_fixture_settle_surplus(struct store_fixture *s, uint64_t after_seq,
				  const uint8_t *account)
{
	struct agent_command c = { .verb = AGENT_VERB_RETURN,
				   .account = account,
				   .own = { .after_seq = after_seq } };

	grant_fixture_settle(s, &c);
}

int64_t grant_fixture_held(struct store_fixture *s)
{
	uint8_t id[ACCOUNT_ID_BYTES];
	struct balance here;

	grant_fixture_name_account(s, id);
	account_balance(journal_read_account(s->journal, id), 0, &here);
	return here.principal + here.bonus;
}
