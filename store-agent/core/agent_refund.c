/* Decides a refund of a sale, a top-up or an issued lot; called by agent_verbs.c and agent_cancel.c. */
#include <string.h>

#include "common/core/ledger/items.h"
#include "common/core/till/issued_lot.h"
#include "common/core/till/refund_to_card.h"
#include "common/core/till/top_up_limits.h"
#include "store-agent/core/agent_internal.h"
#include "store-agent/core/agent_verbs.h"

/* Refund a top-up, or store credit that `of` presents as one. */
static enum code refund_top_up(const struct agent_case *x, const struct receipt *of,
			       const struct refund_command *how)
{
	const struct account *acc = x->l->account;
	struct till_facts *facts = x->facts, unseen = { 0 };
	enum code code;

	if (account_is_leaving(acc)) { /* what has left it would count as spent */
		facts->param = "of";
		facts->detail =
			acc->cards.is_merged ?
				DETAIL("这笔充值的账户已并入其他账户，请在本店联网后退款",
				       "the top-up's account was merged into another one: refund it "
				       "when this store is online") :
				DETAIL("这笔充值的余额已转回旧系统",
				       "the top-up's money has gone back to the old system");
		return acc->cards.is_merged ? CODE_INSUFFICIENT_HERE : CODE_BAD_VALUE;
	}
	if (acc->status == ACCOUNT_CLOSED && !how->is_cancel) { /* HQ grants nothing of it */
		facts->param = "of";
		facts->detail = DETAIL("该账户已销户，余额由总部退还",
				       "the account is closed, and HQ pays its value out");
		return CODE_BAD_VALUE;
	}
	if (how->n_lines > 0) {
		facts->param = "lines";
		facts->detail = DETAIL("只有消费才有商品明细", "only a sale has lines");
		return CODE_BAD_VALUE;
	}
	if (how->tender != NULL) {
		facts->param = "tender";
		facts->detail = DETAIL("只有消费退款才能指定支付方式",
				       "only the refund of a sale names a tender");
		return CODE_BAD_VALUE;
	}
	if (how->to_card) {
		facts->param = "to";
		facts->detail =
			DETAIL("只有消费才能退到卡内", "only a sale can be refunded to the card");
		return CODE_BAD_VALUE;
	}
	code = how->is_cancel ? agent_judge_cancelled_value(x) : agent_judge_top_up_refund(x);
	if (code == CODE_OK)
		return top_up_refund_decide(x->t, acc, of, how, &x->a->arena, x->e, facts);
	/* One want can bring HQ's check of the PIN, and the value. */
	if (code == CODE_PIN_UNAVAILABLE) {
		(void)!top_up_refund_decide(x->t, acc, of, how, &x->a->arena, x->e, &unseen);
		if (unseen.need.unit == TRIB__V1__UNIT__UNIT_VALUE)
			facts->need = unseen.need;
	}
	return code;
}

/* Refund the loaded receipt, which is a sale's or a top-up's. A refund that put money onto the card is
 * like a top-up. */
enum code agent_refund_receipt(const struct agent_case *x, const struct refund_command *how)
{
	const struct agent_loaded *l = x->l;
	struct receipt of = {
		.entry = l->receipt,
		.refunded = l->receipt_refunded,
		.returned = l->receipt_returned,
		.n_lots = l->n_lots,
		.lots = l->lots,
	};
	enum code code;

	if (l->receipt == NULL || !agent_has_customer(l))
		return CODE_UNKNOWN_ORDER;
	code = x->c->is_for_online ? agent_online_judge_refund(x, how) : CODE_OK;
	if (code != CODE_OK)
		return code;
	if (agent_online_keeps_refund(x)) {
		x->facts->param = "of";
		x->facts->detail =
			DETAIL("该付费会员是线上购买的，请会员在会员页面取消，或由客服退款",
			       "this membership was paid online: the member cancels it on the "
			       "member's page, or support refunds the payment");
		return CODE_BAD_VALUE;
	}
	if (l->is_receipt_away)
		return CODE_INSUFFICIENT_HERE;
	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_SALE) {
		struct refund_command whole = agent_online_complete_refund(x, *how);

		code = refund_decide(x->t, l->account, &of, &whole, &x->a->arena, x->e, x->facts);
		return code == CODE_OK ? agent_judge_sale_refund(x) : code;
	}
	if (refund_as_top_up(&of, &x->a->arena) < 0)
		return CODE_INTERNAL;
	return of.entry->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ? refund_top_up(x, &of, how) :
								     CODE_UNKNOWN_ORDER;
}

/* Store credit for another store's membership is that store's debt, like a top-up there. HQ reports
 * with each membership whether its store takes top-ups. At ONLINE no employee decides, so the card's
 * `balance_max` holds too. */
static enum code check_sellers_credit(const struct agent_case *x)
{
	const struct top_up_command credit = { .paid = refund_credited(x->e->refund),
					       .is_collected = true };
	const Trib__V1__MembershipFacts *f = x->l->account->memberships;
	bool is_allowed = false;

	if (agent_want_lots(x->a, x->c, x->l->account->id, x->out))
		return CODE_HQ_UNREACHABLE; /* the order is decided again after HQ's answer */
	for (size_t i = 0; f != NULL && i < f->n_sold; i++)
		is_allowed |= f->sold[i]->node == x->l->receipt->node &&
			      !f->sold[i]->forbids_top_ups;
	if (!is_allowed) {
		x->facts->param = "to";
		x->facts->detail = DETAIL(
			"售出该付费会员的门店不办理充值，或该会员期早已结束，不能退到卡内，请按原支付方式退款",
			"the store that sold this membership takes no top-ups, or the period is long over: "
			"refund it to its tenders, not onto the card");
		return CODE_BAD_VALUE;
	}
	return x->c->is_for_online ? limits_check(x->t, x->l->account, &credit, x->facts) : CODE_OK;
}

/* A barcode that was scanned as the amount of a cash sale must not become money on a card. So what
 * other tenders paid has the limit of a member's top-up, unless a manager refunds it. */
static enum code check_credited(const struct agent_case *x)
{
	const struct agent_command *c = x->c;
	const struct account *acc = x->l->account;
	const struct till_context *t = x->t;
	const Trib__V1__Refund *b = x->e->refund;
	struct till_facts *facts = x->facts;
	const Trib__V1__AccountType *type = rules_account_type(t->rules, acc->type);
	struct top_up_limits max = limits_of(type, true);

	/* Otherwise a sale in cash and its refund onto the card would be a top-up. */
	facts->are_top_ups_forbidden = t->forbids_top_ups && refund_credited(b) > 0;
	if (facts->are_top_ups_forbidden) {
		facts->param = "to";
		return CODE_FORBIDDEN;
	}
	if (c->is_manager || refund_credited(b) <= max.top_up_max)
		return refund_credited(b) > 0 && b->is_service && b->is_of_membership ?
			       check_sellers_credit(x) :
			       CODE_OK;
	facts->payable = refund_credited(b);
	facts->limits = max;
	facts->param = "to";
	facts->detail = DETAIL("入卡金额超过单笔充值上限时，只能由店长收银台办理",
			       "only a manager's lane may put more onto a card than a top-up may");
	return CODE_FORBIDDEN;
}

bool agent_has_some_elsewhere(const struct account *acc, int64_t lot)
{
	struct item_sum x;

	if (items_find(acc, TRIB__V1__UNIT__UNIT_VALUE, lot, &x))
		return x.left > x.here;
	return acc->elsewhere.principal > 0 || acc->elsewhere.bonus > 0;
}

/* Whether some of what the store lacks of a top-up may be unspent. Only HQ knows which lots other
 * nodes hold. */
static bool may_lack_unspent(const struct agent_case *x, int64_t lot)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);
	const struct account *acc = x->l->account;

	/* Nobody would notice a wrong amount, so no holder may have unreported entries either. */
	if (x->c->is_for_online && !x->c->is_quote)
		return w == NULL || w->verdict != AGENT_VERDICT_SHORT || !w->is_total_known;
	if (w != NULL && w->need.lot == lot &&
	    (w->verdict == AGENT_VERDICT_HELD || w->verdict == AGENT_VERDICT_SHORT))
		return w->verdict == AGENT_VERDICT_HELD;
	/* Facts count a grant as ours, even if it has not arrived. */
	return acc->facts_down_seq > x->a->down.accepted.seq || agent_has_some_elsewhere(acc, lot);
}

/* AV9 Refund the loaded receipt, unless that would count unspent value as spent, and pay too little. */
static enum code refund_in_full(const struct agent_case *x)
{
	enum code code = agent_refund_receipt(x, &x->c->refund.how);
	const struct till_need *need = &x->facts->need;

	if ((code == CODE_OK || code == CODE_REFUND_EXCEEDS_SALE) &&
	    need->unit == TRIB__V1__UNIT__UNIT_VALUE && need->amount > 0 &&
	    may_lack_unspent(x, need->lot))
		return CODE_INSUFFICIENT_HERE;
	return code;
}

/* Judge what is special about the refund of an issued lot, whose receipt io has built. */
static enum code refund_issued_lot(const struct agent_case *x)
{
	const struct agent_loaded *l = x->l;
	struct agent_answer *answer;

	if (l->receipt == NULL || !l->has_account)
		return CODE_UNKNOWN_ORDER;
	if (!issued_lot_can_be_refunded(l->receipt->node, x->t->node, l->account)) {
		answer = agent_refuse(x->out, x->c, CODE_INSUFFICIENT_HERE);
		answer->held_store = l->account->home_store;
		answer->is_held_for_good = true;
		answer->detail = DETAIL("导入的余额只能在该卡的归属门店退款",
					"imported money is refunded only by the card's store");
		return CODE_INSUFFICIENT_HERE;
	}
	if (l->receipt->top_up->paid == 0) /* it has only a bonus */
		return CODE_REFUND_EXCEEDS_SALE;
	return refund_in_full(x);
}

/* ONLINE serves no purchases, so only HQ can report a membership's savings to it (EN31). */
static enum code require_new_facts(const struct agent_case *x)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);

	if (w != NULL && w->verdict != AGENT_VERDICT_UNREACHED && w->verdict != AGENT_VERDICT_BUSY)
		return CODE_OK;
	(void)agent_want_lots(x->a, x->c, x->l->account->id, x->out);
	return CODE_HQ_UNREACHABLE;
}

enum code agent_refund(const struct agent_case *x)
{
	struct agent *a = x->a;
	const struct agent_command *c = x->c;
	const struct agent_loaded *l = x->l;
	struct till_facts *facts = x->facts;
	bool is_own = strcmp(c->refund.store, a->id.store) == 0;
	const struct agent_want *w = agent_want_find(a, c);
	enum code code;

	if (issued_lot_is_named(c->refund.store, c->refund.incarnation, c->refund.seq))
		return refund_issued_lot(x);
	/* A quote fetches the receipt that the cashier must compare. trib-crm has its txns from the books. */
	if (l->is_txn_ambiguous && !c->refund.is_confirmed && !c->is_quote && !c->is_for_online) {
		facts->param = "of.confirmed";
		facts->detail = DETAIL(
			"可能有两张小票是这个交易号。请先与顾客的小票核对，再确认",
			"two receipts may have that txn: compare the order with the customer's receipt, "
			"and confirm it");
		return CODE_MISSING_FIELD;
	}
	if (l->is_receipt_vague) {
		facts->param = "of.day";
		facts->detail = DETAIL(
			"该收银机的订单号每日重新编号，请加上 of.lane 和 of.day，或改用 of.txn",
			"order numbers start anew each day at that till: add of.lane and "
			"of.day, or name the order by of.txn");
		return CODE_MISSING_FIELD;
	}
	if ((!is_own && l->receipt == NULL) || l->is_receipt_left)
		return w != NULL && w->state == AGENT_WANT_OVER &&
				       w->verdict == AGENT_VERDICT_UNKNOWN ?
			       CODE_UNKNOWN_ORDER :
			       CODE_INSUFFICIENT_HERE;
	if (is_own && c->refund.seq != 0 && c->refund.incarnation > a->id.incarnation)
		return CODE_UNKNOWN_ORDER;
	code = refund_in_full(x);
	if (code == CODE_OK && c->is_for_online && entry_membership(l->receipt) != NULL)
		code = require_new_facts(x);
	if (code == CODE_OK && c->refund.how.to_card)
		code = check_credited(x);
	return code;
}
