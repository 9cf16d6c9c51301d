/* Quotes a refund; called by agent_decide.c, which has decided it like the refund itself.
 *
 * A quote writes no entry, but it may have to fetch what the refund would fetch: another store's
 * receipt, or the part of a top-up that is elsewhere. That counts against the store's quotas, and takes
 * these things from other stores. So a quote fetches only what changes its answer, and only with the
 * right or the lane that the refund needs. */
#include "common/core/ids.h"
#include "store-agent/core/agent_internal.h"

/* The right to fetch what the quote lacks; 0: that would not change the answer. */
static unsigned right_to_fetch(const struct agent_case *x, enum code code)
{
	const struct till_need *need = &x->facts->need;
	const struct agent_loaded *l = x->l;

	if (code == CODE_POINTS_SHORT ||
	    (code == CODE_INSUFFICIENT_HERE && (l->receipt == NULL || l->is_receipt_away)))
		return STAFF_REFUND;
	if (need->unit == TRIB__V1__UNIT__UNIT_VALUE && need->amount > 0 && l->has_account &&
	    agent_has_some_elsewhere(l->account, need->lot))
		return STAFF_MANAGE;
	return 0;
}

enum code agent_limit_refund_quote(const struct agent_case *x, enum code code)
{
	unsigned right = right_to_fetch(x, code);

	if (right == 0)
		x->facts->need.amount = 0; /* HQ is still asked once what became of a lot */
	if (right == 0 || x->a->link != AGENT_LINK_OPEN)
		return code;
	if (!x->c->is_counter && (x->c->lacked_rights & right) != 0) {
		agent_refuse(x->out, x->c, CODE_FORBIDDEN)->payout = AGENT_PAYOUT_TOP_UP;
		return CODE_FORBIDDEN;
	}
	if (agent_judge_right(x, (enum staff_right)right) != CODE_OK)
		return CODE_APPROVAL_REQUIRED;
	/* Without the PIN, HQ grants a store only the lots that it has issued itself (W8). */
	if (right == STAFF_MANAGE && x->l->pin.is_set && x->c->pin == AGENT_PIN_ABSENT &&
	    lot_issuer(x->facts->need.lot) != x->t->node)
		return CODE_PIN_REQUIRED;
	return code;
}

/* What the refund of a top-up would pay for the other cause. */
static enum code quote_other_cause(const struct agent_case *x, int64_t *ret)
{
	struct agent_command c = *x->c;
	struct till_facts unseen = { 0 };
	Trib__V1__Entry e;
	enum code code;

	c.is_manager = true;
	c.pin = AGENT_PIN_ABSENT;
	c.refund.how = (struct refund_command){ .is_by_merchant = !c.refund.how.is_by_merchant };
	agent_header_fill(x->a, &c, x->t, &e);
	code = agent_refund_receipt(
		&(struct agent_case){ x->a, &c, x->l, x->t, &e, &unseen, x->out }, &c.refund.how);
	if (code == CODE_OK)
		*ret = entry_order_amount(&e);
	return code;
}

enum code agent_answer_refund_quote(const struct agent_case *x)
{
	struct agent_answer *answer;
	enum code code = CODE_OK;
	int64_t other = 0;

	if (x->e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		code = quote_other_cause(x, &other);
	if (code != CODE_OK)
		return code;
	answer = agent_answer_add(x->out, x->c, AGENT_OUTCOME_REFUND_QUOTED);
	answer->refund = x->e;
	answer->payout = agent_is_gesture(x) ? AGENT_PAYOUT_GESTURE : AGENT_PAYOUT_NONE;
	answer->for_other_cause = other;
	return CODE_OK;
}
