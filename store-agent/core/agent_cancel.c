/* Decides what a till's cancel of an order does; called by agent_verbs.c. */
#include <string.h>

#include "common/core/ledger/sold.h"
#include "common/core/till/refund_to_payer.h"
#include "store-agent/core/agent_internal.h"
#include "store-agent/core/payment.h"

/* What a cancel does depends on the order:
 *
 *   it never succeeded     ─> entry "order cancelled": from now on it can't succeed
 *   it is queued           ─> the same, with its amount and cashier (SF5)
 *   it succeeded           ─> a reversing entry, with `cancels` in its header:
 *       sale                    a refund of what is left of it; refused on a lane for `online`
 *       top-up                  a refund of all of it; refused if a part was spent
 *       refund, redemption      a reversal; refused if a later refund of the same receipt stands,
 *                               or if goods came back since their top-up was refunded, or if money
 *                               went back to a payer (SP7), or on a lane for `online`
 *       stock                   always refused
 *   nothing is left of it  ─> entry "order cancelled", which names the order's entry
 *   it is a refund of a    ─> the same. Without the refund, the other cancel would have given back
 *     cancelled order           as much, so there is nothing to reverse. But what a refund put onto
 *                               the card stays there when the refund's order ends like this, so a
 *                               refund of that money is reversed
 *
 * agent_payout.c judges who may take value from a card.
 * The entry and the order's end are written in one transaction (E13). */

static enum code end_order(struct agent *a, const struct agent_command *c,
			   const struct agent_loaded *l, Trib__V1__Entry *e)
{
	Trib__V1__OrderCancelled *body = arena_alloc(&a->arena, sizeof(*body));

	if (body == NULL)
		return CODE_INTERNAL;
	trib__v1__order_cancelled__init(body);
	body->verb = (uint32_t)c->cancel;
	body->has_of_seq = body->has_of_incarnation = l->receipt != NULL;
	if (l->receipt != NULL) {
		body->of_incarnation = l->receipt->incarnation;
		body->of_seq = l->receipt->seq;
	}
	e->body_case = TRIB__V1__ENTRY__BODY_ORDER_CANCELLED;
	e->order_cancelled = body;
	return CODE_OK;
}

static bool is_all_refunded(const struct agent_loaded *l)
{
	const Trib__V1__Entry *e = l->receipt;
	const struct lot_record *r =
		lot_records_find(l->lots, l->n_lots, lot_id(e->node, e->incarnation, e->seq));
	int64_t refunded = l->receipt_refunded + (r != NULL ? r->to_balance : 0);

	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return sold_is_all_back(&(struct receipt){ .entry = l->receipt,
							   .refunded = l->receipt_refunded,
							   .returned = l->receipt_returned });
	return refunded > 0 && refunded == entry_order_amount(e);
}

/* Whether HQ finds the receipt nowhere. It was here once, so its order was cancelled since. */
static bool is_receipt_gone(struct agent *a, const struct agent_command *c)
{
	const struct agent_want *w = agent_want_find(a, c);

	return w != NULL && w->state == AGENT_WANT_OVER && w->verdict == AGENT_VERDICT_UNKNOWN;
}

static enum code reverse(const struct agent_case *x)
{
	const struct agent_command *c = x->c;
	const struct agent_loaded *l = x->l;
	struct agent_answer *answer;
	enum code code;

	if (refund_to_payer_sum(l->receipt) > 0) {
		agent_refuse(x->out, c, CODE_ORDER_CONFLICT)->payout = AGENT_PAYOUT_TO_PAYER;
		return CODE_ORDER_CONFLICT;
	}
	if (c->cancel == AGENT_VERB_REFUND && l->is_receipt_cancelled && !l->is_receipt_refund)
		return end_order(x->a, c, l, x->e);
	if (c->cancel == AGENT_VERB_REFUND && l->is_receipt_away)
		return is_receipt_gone(x->a, c) ? end_order(x->a, c, l, x->e) :
						  CODE_INSUFFICIENT_HERE;
	if (c->cancel == AGENT_VERB_REFUND && !l->is_last_refund) {
		answer = agent_refuse(x->out, c, CODE_ORDER_CONFLICT);
		answer->param = "order_no";
		answer->met_seq = l->later_refund_seq;
		answer->detail =
			DETAIL("该小票之后还有退款，请先撤销那一笔",
			       "the same receipt has a later refund: cancel that one first");
		return CODE_ORDER_CONFLICT;
	}
	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP &&
	    !lot_records_are_as_after(l->lots, l->n_lots, l->receipt)) {
		answer = agent_refuse(x->out, c, CODE_ORDER_CONFLICT);
		answer->param = "order_no";
		answer->detail = DETAIL(
			"这笔退款之后，对应的充值又有退货入账或再次退款",
			"since this refund, goods came back to its top-up, or more of it was refunded");
		return CODE_ORDER_CONFLICT;
	}
	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP &&
	    lot_records_is_refund_final(l->lots, l->n_lots, l->receipt)) {
		answer = agent_refuse(x->out, c, CODE_ORDER_CONFLICT);
		answer->param = "order_no";
		answer->detail = DETAIL(
			"用这笔充值购买的卡项已转卡并退款给转入方，本退款不能撤销，请重新充值",
			"its top-up paid for a transferred purchase, whose receiver has been "
			"refunded since: make a new top-up instead");
		return CODE_ORDER_CONFLICT;
	}
	code = agent_judge_cancelled_value(x);
	if (code != CODE_OK)
		return code;
	return reversal_decide(x->t, l->account, l->receipt, &x->a->arena, x->e, x->facts);
}

enum code agent_cancel(const struct agent_case *x)
{
	const struct order_command *online = x->c->order;
	const struct refund_command whole = {
		.is_cancel = true,
		.reason = online != NULL ? online->reason : NULL,
		/* OD5 No employee sees this cancel, so a customer could keep what its points have bought. */
		.refuses_debt = online != NULL && online->cancelled_by == ORDER_BY_CUSTOMER &&
				strcmp(online->reason, "not_started") != 0,
		.is_by_merchant = online != NULL && online->cancelled_by != ORDER_BY_CUSTOMER,
	};
	const struct agent_loaded *l = x->l;
	const struct entry_kind *undone = l->receipt != NULL ? kind_of(l->receipt) : NULL;
	enum code code;

	x->e->has_cancels = 1;
	x->e->cancels = (uint32_t)x->c->cancel;
	for (size_t i = 0; i < l->n_payments; i++) {
		if (!x->c->may_void_payments && !payment_may_void(x->c, &l->payments[i]))
			return agent_judge_right(x, STAFF_REFUND);
	}
	if (!l->by_order.is_found) {
		code = end_order(x->a, x->c, l, x->e);
		return code == CODE_OK && l->queued.order_no != NULL ? agent_queue_cancel(x) : code;
	}
	if (x->c->cancel == AGENT_VERB_STOCK) {
		x->facts->article.why = ARTICLE_STOCK_FINAL;
		return CODE_ORDER_CONFLICT;
	}
	/* Two payments may share an order number, and the other one may have made this sale. A refund's money
	 * may be with the payer already. */
	if (x->c->is_for_online && x->c->cancel != AGENT_VERB_TOP_UP) {
		x->facts->detail = DETAIL(
			"线上收银台不能撤销已成功的消费或退款",
			"a lane for online cannot cancel a sale or a refund that has succeeded");
		return CODE_ORDER_CONFLICT;
	}
	code = agent_judge_cancelling_lane(x);
	if (code != CODE_OK)
		return code;
	if (l->is_receipt_left || (l->history_account != NULL && !l->has_account))
		return CODE_INSUFFICIENT_HERE;
	if (l->receipt == NULL || !agent_has_customer(l))
		return CODE_INTERNAL;
	if (undone != NULL && undone->undo != NULL)
		return reverse(x);
	if (is_all_refunded(l))
		return end_order(x->a, x->c, l, x->e);
	return agent_refund_receipt(x, &whole);
}
