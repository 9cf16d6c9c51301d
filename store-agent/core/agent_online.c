/* The rules of the store ONLINE and of trib-crm's lane there (CR1); called by the files that decide orders.
 *
 * ONLINE keeps no value, so HQ reports no block and no spending to it. Nobody waits at its till either. So where
 * another store goes on with what it knows, this one asks HQ first, and refuses if HQ does not answer.
 *
 * Invariants
 *   RN6  Without a PIN, the lane takes stored value only for the plan that the account bought last of its tier, if no
 *        refund has ended that sale, and the tier's `paid_until` is today or up to 60 days ago. That sale must be over
 *        by then, and not wait behind a gap. */
#include <string.h>

#include "common/core/ledger/draft.h"
#include "common/core/ledger/membership.h"
#include "common/core/till/membership_plan.h"
#include "common/core/till/package.h"
#include "store-agent/core/agent_internal.h"

#define RENEWAL_LATE_DAYS 60

bool agent_is_online_store(const struct agent *a)
{
	return strcmp(a->id.store, AGENT_ONLINE_STORE) == 0;
}

static int64_t paid_on(const struct agent *a, int32_t day)
{
	return a->online.day == day ? a->online.paid : 0;
}

/* The top-up's own decision refuses a package that the rules lack. */
static enum code judge_price(const struct agent_case *x)
{
	const struct top_up_command *cmd = &x->c->top_up;
	const Trib__V1__Package *p =
		cmd->package != NULL ? package_find(x->t->rules, cmd->package) : NULL;

	if (p == NULL || cmd->paid + cmd->from_balance >= p->price)
		return CODE_OK;
	x->facts->param = cmd->from_balance > 0 ? "from_balance" : "paid";
	x->facts->detail = DETAIL("线上收银台只能按售价出售次卡",
				  "a lane for online sells a package only at its price");
	return CODE_BAD_VALUE;
}

enum code agent_online_judge_package(const struct agent_case *x)
{
	if (!agent_online_lacks_answer(x->a, x->c))
		return judge_price(x);
	(void)agent_want_once(x->a, x->c, x->l->account->id, false, x->out);
	return CODE_HQ_UNREACHABLE;
}

enum code agent_online_top_up(const struct agent_case *x)
{
	struct top_up_command paid = x->c->top_up;
	const struct top_up_command *cmd = &paid;
	const struct agent_want *w = agent_want_find(x->a, x->c);
	enum code code;

	if (w == NULL || w->verdict != AGENT_VERDICT_ANSWERED) {
		(void)agent_want_once(x->a, x->c, x->l->account->id, false, x->out);
		return CODE_HQ_UNREACHABLE;
	}
	paid.is_collected = !x->c->is_quote; /* trib-crm asks for a quote before the member pays */
	code = top_up_decide(x->t, x->l->account, cmd, &x->a->arena, x->e, x->facts);
	if (code != CODE_OK)
		return code;
	code = judge_price(x);
	if (code != CODE_OK)
		return code;
	if (cmd->paid > x->a->online.max - paid_on(x->a, x->t->business_day)) {
		x->facts->detail = DETAIL("今日充值总额将超过 online_top_ups_yuan",
					  "today's top-ups would exceed online_top_ups_yuan");
		return CODE_NO_RULE;
	}
	return CODE_OK;
}

static bool is_gateway(const char *tender)
{
	return strcmp(tender, "wechat") == 0 || strcmp(tender, "alipay") == 0;
}

static bool is_membership_by_gateway(const Trib__V1__Entry *e)
{
	return entry_membership(e) != NULL && e->sale->n_tenders == 1 &&
	       is_gateway(e->sale->tenders[0]->type);
}

/* Whether the entry has put onto the card what a gateway paid for a membership of the same store. */
static bool is_credit_by_gateway(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_REFUND && e->refund->is_of_membership &&
	       !e->refund->has_of_node && e->refund->n_credited == 1 &&
	       is_gateway(e->refund->credited[0]->type);
}

bool agent_online_lacks_answer(struct agent *a, const struct agent_command *c)
{
	return c->is_for_online && agent_is_purchase(c) && !agent_want_is_answered(a, c);
}

static bool has_mandate(const struct agent_case *x, const Trib__V1__MembershipPlan *plan)
{
	const Trib__V1__MembershipFacts *f = x->l->account->memberships;
	const Trib__V1__MembershipFact *last = memberships_last(f, plan->tier);
	int32_t today = x->t->business_day, until = memberships_paid_until(f, plan->tier, today);

	return plan->months > 0 && last != NULL && !last->has_days_used && !last->has_given_on &&
	       last->ends <= until && strcmp(last->membership->plan, plan->id) == 0 &&
	       until <= today && until >= today - RENEWAL_LATE_DAYS;
}

enum code agent_online_judge_sale(const struct agent_case *x)
{
	const Trib__V1__MembershipPlan *plan = membership_plan_find(x->t, x->c->sale.membership);

	if (agent_online_lacks_answer(x->a, x->c))
		return CODE_HQ_UNREACHABLE;
	if (plan == NULL) /* the sale's own decision says so */
		return CODE_OK;
	if (x->c->is_renewal && !has_mandate(x, plan)) {
		x->facts->detail = DETAIL(
			"没有密码时，线上收银台只能续费最近购买且未退款的会员方案，且限于到期日起 60 天内",
			"without a PIN, a lane for online renews only the plan that was bought last "
			"and is not refunded, from its last day until 60 days later");
		return CODE_PIN_REQUIRED;
	}
	if (is_gateway(x->c->sale.tenders[0].type) &&
	    plan->price > x->a->online.max - paid_on(x->a, x->t->business_day)) {
		x->facts->detail = DETAIL("今日收款总额将超过 online_top_ups_yuan",
					  "today's payments would exceed online_top_ups_yuan");
		return CODE_STORE_LIMIT_REACHED;
	}
	return CODE_OK;
}

enum code agent_online_judge_shortage(const struct agent_case *x, enum code code)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);

	/* HQ has just reported the total. It would keep a want of more until the want's time is over (W3). */
	if (x->facts->need.amount > draft_facts(x->l->account, x->t->today).total)
		x->facts->need.amount = 0;
	/* HQ answers with mere facts if it may not grant. */
	if (code == CODE_INSUFFICIENT_HERE && x->c->is_renewal && w->need.amount > 0 &&
	    w->verdict == AGENT_VERDICT_ANSWERED && w->is_total_known) {
		x->facts->detail =
			DETAIL("没有密码时总部不予调拨，请在管理后台开通余额自动续费",
			       "HQ grants nothing without a PIN: allow renewals from the balance");
		return CODE_STORE_LIMIT_REACHED;
	}
	return code;
}

void agent_online_count(struct agent *a, const Trib__V1__Entry *e)
{
	if (!agent_is_online_store(a) ||
	    (e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP && !is_membership_by_gateway(e)))
		return;
	a->online.paid = paid_on(a, e->business_day) + entry_amount(e);
	a->online.day = e->business_day;
}

bool agent_online_owns_receipt(const struct agent_case *x)
{
	const Trib__V1__Entry *of = x->l->receipt;

	return of != NULL &&
	       (of->body_case == TRIB__V1__ENTRY__BODY_TOP_UP || entry_membership(of) != NULL ||
		is_credit_by_gateway(of)) &&
	       of->node == x->a->id.node && of->lane == x->c->lane;
}

bool agent_online_keeps_refund(const struct agent_case *x)
{
	return x->c->verb == AGENT_VERB_REFUND && !agent_is_online_store(x->a) &&
	       strcmp(x->c->refund.store, AGENT_ONLINE_STORE) == 0 &&
	       is_membership_by_gateway(x->l->receipt);
}

struct refund_command agent_online_complete_refund(const struct agent_case *x,
						   struct refund_command how)
{
	if (x->c->is_for_online && how.is_by_merchant && !how.has_amount && !how.to_card &&
	    how.n_lines == 0 && is_membership_by_gateway(x->l->receipt)) {
		how.amount = x->l->receipt->sale->payable - x->l->receipt_refunded;
		how.has_amount = how.amount > 0;
	}
	return how;
}

enum code agent_online_judge_refund(const struct agent_case *x, const struct refund_command *how)
{
	const Trib__V1__Entry *of = x->l->receipt;
	bool is_own = agent_online_owns_receipt(x);
	Trib__V1__MembershipFact m;

	if (entry_membership(of) == NULL)
		return is_own ? CODE_OK : CODE_UNKNOWN_ORDER;
	if (!is_own && !how->to_card)
		return CODE_UNKNOWN_ORDER;
	m = memberships_find(x->l->account->memberships, of, x->l->receipt_refunded);
	/* A payment has one refund, which a cancellation for nothing would use up. */
	if (!how->to_card && !how->is_by_merchant && !how->has_amount &&
	    membership_refund(&m, x->t->business_day) == 0)
		return CODE_REFUND_EXCEEDS_SALE;
	/* Money that returns to the payer may be for days that have begun, but not for savings. */
	if (is_membership_by_gateway(of) && !how->to_card)
		return how->is_by_merchant || !how->has_amount ||
				       how->amount <= membership_refund(&m, m.sold_on - 1) ?
			       CODE_OK :
			       CODE_REFUND_EXCEEDS_SALE;
	if (how->has_amount && how->amount != membership_refund(&m, x->t->business_day)) {
		x->facts->param = "amount";
		x->facts->detail =
			DETAIL("线上收银台只能按付费会员的应退金额退款",
			       "a lane for online refunds exactly what is due for a membership");
		return CODE_BAD_VALUE;
	}
	return CODE_OK;
}
