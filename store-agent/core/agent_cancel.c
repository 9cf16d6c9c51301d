/* Decides what a till's cancel of an order does; called by agent_verbs.c. */
#include "common/core/ledger/sold.h"
#include "store-agent/core/agent_internal.h"

/* What a cancel does depends on the order:
 *
 *   it never succeeded     ─> entry "order cancelled": from now on it can't succeed
 *   it succeeded           ─> a reversing entry, with `cancels` in its header:
 *       sale                    a refund of what is left of it
 *       top-up                  a refund of all of it; refused if a part was spent
 *       refund, redemption      a reversal; refused if a later refund of the same receipt stands,
 *                               or if goods came back since their top-up was refunded
 *   nothing is left of it  ─> entry "order cancelled", which names the order's entry
 *   it is a refund of a    ─> the same. Without the refund, the other cancel would have given back
 *     cancelled order           as much, so there is nothing to reverse. But what a refund put onto
 *                               the card stays there when the refund's order ends like this, so a
 *                               refund of that money is reversed
 *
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
	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return sold_is_all_back(&(struct receipt){ .entry = l->receipt,
							   .refunded = l->receipt_refunded,
							   .returned = l->receipt_returned });
	return l->receipt_refunded > 0 && l->receipt_refunded == entry_amount(l->receipt);
}

/* Whether HQ finds the receipt nowhere. It was here once, so its order was cancelled since. */
static bool is_receipt_gone(struct agent *a, const struct agent_command *c)
{
	const struct agent_want *w = agent_want_find(a, c);

	return w != NULL && w->state == AGENT_WANT_OVER && w->verdict == AGENT_VERDICT_UNKNOWN;
}

static enum code reverse(struct agent *a, const struct agent_command *c,
			 const struct agent_loaded *l, const struct till_context *t,
			 Trib__V1__Entry *e, struct till_facts *facts, struct agent_effects *out)
{
	struct agent_answer *x;

	if (c->cancel == AGENT_VERB_REFUND && l->is_receipt_cancelled && !l->is_receipt_refund)
		return end_order(a, c, l, e);
	if (c->cancel == AGENT_VERB_REFUND && l->is_receipt_away)
		return is_receipt_gone(a, c) ? end_order(a, c, l, e) : CODE_INSUFFICIENT_HERE;
	if (c->cancel == AGENT_VERB_REFUND && !l->is_last_refund) {
		x = agent_refuse(out, c, CODE_ORDER_CONFLICT);
		x->param = "order_no";
		x->met_seq = l->later_refund_seq;
		x->detail = "the same receipt has a later refund: cancel that one first";
		return CODE_ORDER_CONFLICT;
	}
	if (l->receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP &&
	    !lot_records_are_as_after(l->lots, l->n_lots, l->receipt)) {
		x = agent_refuse(out, c, CODE_ORDER_CONFLICT);
		x->param = "order_no";
		x->detail = "goods that were bought with this top-up came back since its refund";
		return CODE_ORDER_CONFLICT;
	}
	return reversal_decide(t, l->account, l->receipt, &a->arena, e, facts);
}

enum code agent_cancel(struct agent *a, const struct agent_command *c, const struct agent_loaded *l,
		       const struct till_context *t, Trib__V1__Entry *e, struct till_facts *facts,
		       struct agent_effects *out)
{
	const struct refund_command whole = { .is_cancel = true };
	const struct entry_kind *undone = l->receipt != NULL ? kind_of(l->receipt) : NULL;

	e->has_cancels = 1;
	e->cancels = (uint32_t)c->cancel;
	if (!l->by_order.is_found)
		return end_order(a, c, l, e);
	if (l->is_receipt_left || (l->history_account != NULL && !l->has_account))
		return CODE_INSUFFICIENT_HERE;
	if (l->receipt == NULL || !l->has_account)
		return CODE_INTERNAL;
	if (undone != NULL && undone->undo != NULL)
		return reverse(a, c, l, t, e, facts, out);
	if (is_all_refunded(l))
		return end_order(a, c, l, e);
	return agent_refund_receipt(a, l, &whole, t, e, facts);
}
