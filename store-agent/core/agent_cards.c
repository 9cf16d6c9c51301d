/* Judges cards: whether an order may use one, and a manager's changes. Called by agent_till.c and
 * agent_decide.c.
 *
 * A block is the store's own entry, so it needs no line. All other changes are HQ's to decide. */
#include <assert.h>
#include <string.h>

#include "store-agent/core/agent_internal.h"
#include "store-agent/core/agent_verbs.h"

enum code agent_judge_card(const struct agent_command *c, const struct agent_loaded *l)
{
	const struct account_cards *reported = &l->account->cards;

	if (l->card.state == CARD_BLOCKED ||
	    (l->card.state != CARD_ACTIVE && c->pin != AGENT_PIN_SEALED)) /* SF7 */
		return CODE_CARD_BLOCKED;
	if (!l->has_account)
		return CODE_OK;
	if (reported->is_sent_back ||
	    (c->verb == AGENT_VERB_TOP_UP && reported->old_system[0] != '\0'))
		return CODE_IN_OLD_SYSTEM;
	return reported->needs_pin && agent_is_pin_needed(c, l) ? CODE_PIN_NOT_SET : CODE_OK;
}

void agent_name_card(const struct agent_command *c, const struct agent_loaded *l,
		     Trib__V1__Entry *e)
{
	if (!agent_verb_row(c->verb)->needs_account || !l->has_account)
		return;
	if (!agent_is_card_shown(c, l) || l->card.state != CARD_ACTIVE)
		agent_bytes_set(&e->has_card, &e->card, l->card.id, 0);
	else if (l->card.n == 1 && memcmp(l->card.id, l->account->id, ACCOUNT_ID_BYTES) != 0)
		agent_bytes_set(&e->has_card, &e->card, l->card.id, ACCOUNT_ID_BYTES);
}

static struct agent_answer *answer(const struct agent_command *c, uint32_t outcome,
				   struct agent_effects *out)
{
	struct card_refusal r = card_refusal_of(outcome);
	struct agent_answer *x = r.code == CODE_OK ? agent_answer_add(out, c, AGENT_OUTCOME_FOUND) :
						     agent_refuse(out, c, r.code);

	x->param = r.param;
	x->detail = DETAIL(r.detail_zh, r.detail);
	x->was_done = outcome == CARD_DONE_BEFORE;
	return x;
}

static void write_block(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			const struct till_context *t, struct agent_effects *out)
{
	Trib__V1__Entry *e = arena_alloc(&a->arena, sizeof(*e));
	Trib__V1__CardBlocked *body = arena_alloc(&a->arena, sizeof(*body));

	assert(e != NULL && body != NULL); /* the arena was empty */
	agent_header_fill(a, c, t, e);
	trib__v1__card_blocked__init(body);
	e->body_case = TRIB__V1__ENTRY__BODY_CARD_BLOCKED;
	e->card_blocked = body;
	agent_bytes_set(&e->has_card, &e->card, l->card.id, ACCOUNT_ID_BYTES);
	if (agent_append_entry(a, c, l, t, e, AGENT_KEEPS_NOTHING, out) != NULL)
		answer(c, CARD_DONE, out);
	else
		agent_refuse(out, c, CODE_INTERNAL);
}

/* If HQ is reachable, first ask it whether the card exists, or which cards the account has now. */
static void block(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		  struct agent_effects *out)
{
	const struct agent_want *w = agent_want_find(a, c);
	const struct till_facts none = { 0 };
	struct till_context t;

	arena_reset(&a->arena);
	agent_context(a, c, &t);
	if (agent_want_more(a, c, l, &t, CODE_UNKNOWN_CARD, &none, out) ||
	    (c->card_no == NULL && agent_want_once(a, c, l->named, false, out)))
		return;
	if (l->card.n == 0 || (!l->has_account && w != NULL && w->verdict == AGENT_VERDICT_UNKNOWN))
		answer(c, CARD_UNKNOWN, out);
	else if (l->card.n > 1)
		answer(c, CARD_AMBIGUOUS, out);
	else if (l->card.state == CARD_REPLACED)
		answer(c, CARD_IS_REPLACED, out);
	else
		write_block(a, c, l, &t, out);
}

/* w is NULL if HQ could not be asked. */
static void answer_by_hq(const struct agent_command *c, const struct agent_want *w,
			 struct agent_effects *out)
{
	struct agent_answer *x = answer(c, w != NULL ? w->card_outcome : CARD_UNDECIDED, out);

	x->coupon = w != NULL && w->coupon.lot != 0 ? &w->coupon : NULL;
	x->is_wrong_tag = w != NULL && w->pin.found == PIN_WRONG;
}

void agent_change_card(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		       struct agent_effects *out)
{
	const struct agent_want *w = agent_want_find(a, c);
	enum code code = agent_gate(a, c, l);

	if (code != CODE_OK)
		agent_refuse(out, c, code);
	else if (c->card.action == TRIB__V1__CARD_ACTION__CARD_BLOCK)
		block(a, c, l, out);
	else if (w != NULL && !w->has_code && w->pin.found > PIN_RIGHT)
		(void)agent_refuse_pin(a, c, &w->pin, out);
	else if (!agent_want_once(a, c, c->card_no != NULL ? l->card.id : c->account, true, out))
		answer_by_hq(c, w, out);
}
