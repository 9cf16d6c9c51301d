/* The rules of the store ONLINE and of trib-crm's lane there (CR1); called by the files that decide orders.
 *
 * ONLINE keeps no value, so HQ reports no block and no spending to it. Nobody waits at its till either. So where
 * another store goes on with what it knows, this one asks HQ first, and refuses if HQ does not answer. */
#include <string.h>

#include "common/core/ledger/membership.h"
#include "common/core/till/package.h"
#include "store-agent/core/agent_internal.h"

bool agent_is_online_store(const struct agent *a)
{
	return strcmp(a->id.store, AGENT_ONLINE_STORE) == 0;
}

static int64_t paid_on(const struct agent *a, int32_t day)
{
	return a->online.day == day ? a->online.paid : 0;
}

enum code agent_online_top_up(const struct agent_case *x)
{
	const struct top_up_command *cmd = &x->c->top_up;
	const struct agent_want *w = agent_want_find(x->a, x->c);
	enum code code;

	if (w == NULL || w->verdict != AGENT_VERDICT_ANSWERED) {
		(void)agent_want_once(x->a, x->c, x->l->account->id, false, x->out);
		return CODE_HQ_UNREACHABLE;
	}
	code = top_up_decide(x->t, x->l->account, cmd, &x->a->arena, x->e, x->facts);
	if (code != CODE_OK)
		return code;
	if (cmd->package != NULL && cmd->paid < package_find(x->t->rules, cmd->package)->price) {
		x->facts->param = "paid";
		x->facts->detail = "a lane for online sells a package only at its price";
		return CODE_BAD_VALUE;
	}
	if (cmd->paid > x->a->online.max - paid_on(x->a, x->t->business_day)) {
		x->facts->detail = "today's top-ups would exceed online_top_ups_yuan";
		return CODE_NO_RULE;
	}
	return CODE_OK;
}

void agent_online_count(struct agent *a, const Trib__V1__Entry *e)
{
	if (e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP || !agent_is_online_store(a))
		return;
	a->online.paid = paid_on(a, e->business_day) + e->top_up->paid;
	a->online.day = e->business_day;
}

bool agent_online_owns_receipt(const struct agent_case *x)
{
	const Trib__V1__Entry *of = x->l->receipt;

	return of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP &&
	       of->node == x->a->id.node && of->lane == x->c->lane;
}

enum code agent_online_judge_refund(const struct agent_case *x, const struct refund_command *how)
{
	const Trib__V1__Entry *of = x->l->receipt;

	if (agent_online_owns_receipt(x))
		return CODE_OK;
	if (of->body_case != TRIB__V1__ENTRY__BODY_SALE || of->sale->membership == NULL ||
	    !how->to_card)
		return CODE_UNKNOWN_ORDER;
	if (how->has_amount &&
	    how->amount != membership_refund(of->sale->membership, of->sale->payable,
					     x->l->receipt_refunded, x->t->business_day)) {
		x->facts->param = "amount";
		x->facts->detail = "a lane for online refunds exactly a membership's days left";
		return CODE_BAD_VALUE;
	}
	return CODE_OK;
}

bool agent_online_lacks_value(struct agent *a, const struct agent_command *c,
			      const struct till_facts *facts)
{
	const struct agent_want *w = agent_want_find(a, c);

	if (!c->is_for_online || c->verb != AGENT_VERB_REFUND || facts->need.amount == 0 ||
	    facts->need.unit != TRIB__V1__UNIT__UNIT_VALUE)
		return false;
	return w == NULL || w->verdict != AGENT_VERDICT_SHORT || !w->is_total_known;
}
