/* Judges whether a member code replaces a sale's PIN; called by agent_verbs.c and agent_decide.c.
 *
 *   priced ──> code used, or over the limit (MC3) ────────────────> pin_required
 *                │ no
 *                ├─> our own tag is right ────────────────────────> the sale's decision
 *                └─> a want with HQ's tag ──> accepted, or a grant ──^
 *                                       └───> anything else ──────> pin_required
 *
 * HQ's authorisation of an online order takes the same way as a code that has only HQ's tag.
 * docs/internals/members/member-codes.md has the reasons. */
#include <string.h>

#include "common/core/ledger/sold.h"
#include "store-agent/core/agent_internal.h"

bool agent_has_code_for_pin(const struct agent_command *c, const struct agent_loaded *l)
{
	return c->code.has_tags && agent_is_pin_needed(c, l) &&
	       (l->pin.is_set || c->code.is_authorization) &&
	       memcmp(c->account, l->account->id, ACCOUNT_ID_BYTES) == 0; /* else it was merged */
}

/* Uses of a package are paid as stored value. */
int64_t agent_code_amount(const Trib__V1__Sale *sale)
{
	return sold_by_card(sale) + sale->paid_by_points;
}

static bool lacks_value(const struct till_facts *facts)
{
	return facts->need.unit == TRIB__V1__UNIT__UNIT_VALUE && facts->need.amount > 0;
}

/* A partial sale has only what is here so far, but asks HQ for the rest. */
static int64_t amount_wanted(enum code decision, const struct till_facts *facts)
{
	bool is_partial = decision == CODE_OK && lacks_value(facts) && facts->need.takes_less;

	return agent_code_amount(facts->priced) + (is_partial ? facts->need.amount : 0);
}

static int64_t amount_to_prove(const struct agent_case *x, enum code decision)
{
	if (x->c->verb == AGENT_VERB_TOP_UP)
		return x->c->top_up.from_balance;
	return x->c->verb == AGENT_VERB_SALE ? amount_wanted(decision, x->facts) :
					       agent_order_gift_value(x);
}

bool agent_has_room_for_code(const struct agent_case *x, int64_t amount)
{
	int64_t limit = rules_account_type(x->t->rules, x->l->account->type)->code_limit;

	if (x->c->code.is_authorization) /* only HQ counts it (OD8) */
		return true;
	return !x->l->code.is_used && limit > 0 && amount <= limit - x->l->code.paid_today;
}

/* In other stores the tag of every real code is wrong, and must not count as a guess. */
static enum agent_tag own_tag(const struct agent_case *x)
{
	return account_is_usual(x->l->account) ? x->c->code.store_tag : AGENT_TAG_NONE;
}

/* Whether the sale takes something from the account, or would fetch something for that. Other
 * refusals come before the proof, so that HQ does not count the code for them. */
static bool needs_proof(enum code decision)
{
	return decision == CODE_OK || decision == CODE_INSUFFICIENT_HERE ||
	       decision == CODE_INSUFFICIENT_BALANCE || decision == CODE_POINTS_SHORT ||
	       decision == CODE_COUPON_UNAVAILABLE;
}

static enum code require_pin(const struct agent_case *x, bool is_wrong_tag, struct detail why)
{
	struct agent_answer *answer = agent_refuse(x->out, x->c, CODE_PIN_REQUIRED);

	answer->is_wrong_tag = is_wrong_tag;
	answer->detail = why;
	return CODE_PIN_REQUIRED;
}

/* One want can bring HQ's check of the tag, and the value. */
static bool ask_hq(const struct agent_case *x)
{
	struct till_facts wanted = { 0 };

	if (lacks_value(x->facts))
		wanted.need = x->facts->need;
	return x->c->code.has_hq_tag &&
	       agent_want_more(x->a, x->c, x->l, x->t, CODE_PIN_UNAVAILABLE, &wanted, x->out);
}

/* HQ counts a want of a fixed amount only with its grant. Without one, the sale must not use value that
 * has come meanwhile in another way. */
static bool is_uncounted(const struct agent_want *w)
{
	return w->state == AGENT_WANT_OVER && w->has_code && w->need.amount > 0 &&
	       w->need.lot == 0 && !w->need.takes_less;
}

enum code agent_judge_code(const struct agent_case *x, enum code decision)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);
	enum pin_found by_hq = w != NULL ? w->pin.found : PIN_UNCHECKED;
	struct agent_code_use *use = &x->l->code;

	if (!needs_proof(decision))
		return decision;
	if (x->c->verb == AGENT_VERB_SALE && x->facts->priced == NULL)
		return require_pin(x, false, DETAIL(NULL, NULL));
	use->is_proof = true;
	use->amount = amount_to_prove(x, decision);
	if (by_hq == PIN_USED_UP || !agent_has_room_for_code(x, use->amount))
		return require_pin(
			x, false,
			DETAIL("会员码已用过，或超出今日免密额度",
			       "the member code was used already, or the sale is over today's limit"));
	if (by_hq == PIN_RIGHT && use->amount <= w->code_amount &&
	    (decision != CODE_OK || !is_uncounted(w)))
		return decision;
	if (by_hq <= PIN_RIGHT) {
		if (own_tag(x) == AGENT_TAG_RIGHT &&
		    (x->c->code.has_hq_tag || !lacks_value(x->facts)))
			return decision;
		if (ask_hq(x))
			return CODE_PIN_REQUIRED; /* the sale is judged again after HQ's answer */
		if (x->c->code.is_authorization)
			return by_hq == PIN_RIGHT && decision != CODE_OK ? decision :
									   CODE_HQ_UNREACHABLE;
		if (own_tag(x) != AGENT_TAG_WRONG && agent_may_queue_code(x))
			return CODE_PIN_UNAVAILABLE;
	}
	return require_pin(
		x, by_hq == PIN_WRONG || own_tag(x) == AGENT_TAG_WRONG,
		DETAIL("会员码已过期，或本店暂时无法验证",
		       "the member code is too old, or this store cannot verify it now"));
}

bool agent_could_code_pay(const struct agent *a, const struct agent_command *c,
			  const struct agent_loaded *l)
{
	const Trib__V1__RuleSet *rules = agent_rules_at(a, agent_time_ms(a, c->wall_ms, a->now_ms));
	int64_t limit;

	if (c->verb != AGENT_VERB_SALE || agent_is_from_queue(c) || c->is_for_online ||
	    l->account->member != ACCOUNT_WITH_MEMBER || !account_is_usual(l->account))
		return false;
	limit = rules_account_type(rules, l->account->type)->code_limit;
	return limit > 0 && sale_value_wanted(&c->sale) <= limit;
}

bool agent_may_code_pay(const struct agent_case *x, enum code decision)
{
	const struct agent_code *code = &x->c->code;

	if (!agent_has_code_for_pin(x->c, x->l) || !code->is_fresh ||
	    !agent_has_room_for_code(x, amount_wanted(decision, x->facts)))
		return false;
	return own_tag(x) != AGENT_TAG_NONE || (code->has_hq_tag && x->a->link == AGENT_LINK_OPEN);
}
