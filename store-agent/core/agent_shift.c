/* Decides the entries of a lane's shift, and counts an order's cash in that shift (CT9); called by
 * agent_verbs.c and agent_decide.c.
 *
 *   action               needs                                   right
 *   open                 that the lane has no open shift         sell
 *   cash in, close       an open shift                           sell; at another lane, manage
 *   cash out             an open shift                           manage
 *   recount              a closed shift                          manage
 *
 * No refusal that a cashier can get alone depends on the cash in the drawer. Otherwise they could find
 * out the expected amount before the count. */
#include "store-agent/core/agent_internal.h"

static enum code name_shift(struct agent *a, uint64_t seq, Trib__V1__Entry *e)
{
	Trib__V1__ShiftRef *r = arena_alloc(&a->arena, sizeof(*r));

	if (r == NULL)
		return CODE_INTERNAL;
	trib__v1__shift_ref__init(r);
	r->incarnation = history_incarnation(seq) != 0 ? history_incarnation(seq) :
							 a->id.incarnation;
	r->seq = history_seq(seq);
	e->in_shift = r;
	return CODE_OK;
}

enum code agent_count_cash(struct agent *a, const struct shift *s, Trib__V1__Entry *e)
{
	struct shift_cash unused = { 0 };

	if (!shift_add_cash(&unused, e))
		return CODE_OK;
	return s->is_open ? name_shift(a, s->seq, e) : CODE_SHIFT_REQUIRED;
}

static enum code judge_state(const struct shift_command *cmd, const struct shift *s)
{
	if (cmd->is_recount && (s->seq == 0 || (cmd->seq != 0 && cmd->seq != s->seq)))
		return CODE_SHIFT_REQUIRED;
	if (cmd->is_recount || cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN)
		return s->is_open ? CODE_SHIFT_OPEN : CODE_OK;
	if (s->is_open && (cmd->seq == 0 || cmd->seq == s->seq))
		return CODE_OK;
	return cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE || cmd->seq != 0 ?
		       CODE_SHIFT_CLOSED :
		       CODE_SHIFT_REQUIRED;
}

enum code agent_shift(const struct agent_case *x)
{
	const struct shift_command *cmd = &x->c->shift;
	const struct shift *s = &x->l->shift;
	bool is_managed = cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CASH_OUT ||
			  cmd->is_recount || cmd->lane != x->c->lane;
	enum code code = agent_judge_right(x, is_managed ? STAFF_MANAGE : STAFF_SELL);
	Trib__V1__Shift *b;

	if (code == CODE_OK)
		code = judge_state(cmd, s);
	if (code != CODE_OK)
		return code;
	if (cmd->is_within_drawer && cmd->amount > shift_expected(s)) {
		x->facts->param = "within_drawer";
		x->facts->detail = DETAIL("取出的金额超过钱箱应有的现金",
					  "the amount is more than the drawer should have");
		return CODE_BAD_VALUE;
	}
	b = arena_alloc(&x->a->arena, sizeof(*b));
	if (b == NULL)
		return CODE_INTERNAL;
	trib__v1__shift__init(b);
	b->action = cmd->action;
	b->lane = cmd->lane;
	b->amount = cmd->amount;
	b->reason = (char *)(uintptr_t)cmd->reason;
	if (cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_CLOSE) {
		b->has_expected = 1;
		b->expected = shift_expected(s);
	}
	x->e->body_case = TRIB__V1__ENTRY__BODY_SHIFT;
	x->e->shift = b;
	return name_shift(
		x->a, cmd->action == TRIB__V1__SHIFT_ACTION__SHIFT_OPEN ? x->e->seq : s->seq, x->e);
}
