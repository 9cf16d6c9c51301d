#include "store-agent/core/payment.h"

#include <assert.h>
#include <string.h>

#include "store-agent/core/agent_internal.h"

#define SOON_MS 1000
#define SELDOM_MS 60000
#define PENDING_SOON_ASKS 120 /* no cashier waits longer */
#define ONLINE_SOON_ASKS 3
#define VOIDED_SOON_ASKS 30 /* WeChat Pay reverses a payment only after 15 seconds */

#define TO(state) (1u << PAYMENT_##state)

static const unsigned moves[] = {
	[PAYMENT_PENDING] = TO(PENDING) | TO(PAID) | TO(VOIDED) | TO(USED),
	[PAYMENT_PAID] = TO(VOIDED) | TO(USED),
	[PAYMENT_VOIDED] = TO(ENDED) | TO(USED),
	[PAYMENT_ENDED] = 0,
	[PAYMENT_USED] = 0,
};

static void set_text(char *to, size_t cap, const char *text)
{
	memset(to, 0, cap);
	memcpy(to, text, strnlen(text, cap - 1));
}

/* A reason of NULL keeps the present one. False: the state has no such move, or nothing changes. */
static bool move(struct store_payment *p, enum payment_state to, const char *reason)
{
	if ((moves[p->state] & 1u << to) == 0 ||
	    (p->state == to && (reason == NULL || strcmp(p->reason, reason) == 0)))
		return false;
	p->state = to;
	if (reason != NULL)
		set_text(p->reason, sizeof(p->reason), reason);
	return true;
}

struct store_payment *payment_find(const struct agent_loaded *l, const char *ref)
{
	for (size_t i = 0; i < l->n_payments; i++) {
		if (strcmp(l->payments[i].ref, ref) == 0)
			return &l->payments[i];
	}
	return NULL;
}

static enum code refuse(struct till_facts *facts, enum code code, const char *param,
			struct detail detail)
{
	facts->param = param;
	facts->detail = detail;
	return code;
}

/* ---- a scan ---- */

static bool is_in_after(const struct payment_scan *scan, const struct store_payment *p)
{
	for (size_t i = 0; i < scan->n_after; i++) {
		if (strcmp(scan->after[i], p->ref) == 0)
			return true;
	}
	return false;
}

/* A top-up and a queued order have a single tender, so they could not use a second payment. */
static bool has_payment_in_the_way(const struct agent_loaded *l, const struct payment_scan *scan)
{
	bool takes_several = scan->payment.verb == AGENT_VERB_SALE && l->queued.order_no == NULL;

	for (size_t i = 0; i < l->n_payments; i++) {
		const struct store_payment *p = &l->payments[i];

		if (p->state == PAYMENT_PENDING ||
		    (p->state == PAYMENT_PAID && !(takes_several && is_in_after(scan, p))))
			return true;
	}
	return false;
}

enum code payment_judge_scan(const struct agent *a, const struct agent_command *c,
			     const struct agent_loaded *l, const struct payment_scan *scan,
			     struct till_facts *facts)
{
	const struct store_payment *same = payment_find(l, scan->payment.ref);
	enum code code;

	if (same != NULL && same->amount != scan->payment.amount)
		return refuse(facts, CODE_ORDER_CONFLICT, "amount",
			      DETAIL("这个付款码已按另一金额提交过",
				     "this code was sent with another amount before"));
	if (same != NULL)
		return CODE_OK;
	if (l->by_order.cancel_seq != 0)
		return CODE_ORDER_CANCELLED;
	if (l->by_order.is_found || l->lacks.last != 0)
		return refuse(facts, CODE_ORDER_CONFLICT, "order_no",
			      DETAIL("该订单已经结束，不能再收款",
				     "the order has ended, and takes no further payment"));
	if (has_payment_in_the_way(l, scan))
		return CODE_PAYMENT_UNUSED;
	if (l->n_payments == PAYMENTS_PER_ORDER_MAX)
		return refuse(facts, CODE_BAD_VALUE, "order_no",
			      DETAIL("该订单扫码次数过多，请重新开单",
				     "the order has had too many payments: begin a new one"));
	code = agent_admit(a, c, l, facts);
	if (code != CODE_OK) /* the host would refuse the order too */
		return code;
	if (!scan->has_merchant)
		return CODE_NO_MERCHANT;
	return scan->reaches_hq ? CODE_OK : CODE_PAYMENTS_UNAVAILABLE;
}

/* ---- the order ---- */

/* The order's tender number i: of its entry, or else as the till has sent it. False: there is none. */
static bool tender_at(const struct agent_command *c, const Trib__V1__Entry *e, size_t i,
		      struct tender *ret)
{
	if (c->verb == AGENT_VERB_TOP_UP) {
		*ret = (struct tender){ .type = c->top_up.tender,
					.amount = e != NULL ? e->top_up->paid : c->top_up.paid,
					.payment_ref = c->top_up.payment_ref };
		return i == 0;
	}
	if (i >= (e != NULL ? e->sale->n_tenders : c->sale.n_tenders))
		return false;
	if (e == NULL)
		*ret = c->sale.tenders[i];
	else
		*ret = (struct tender){ .type = e->sale->tenders[i]->type,
					.amount = e->sale->tenders[i]->amount,
					.payment_ref = e->sale->tenders[i]->payment_ref };
	return true;
}

/* p: the order's payment that t names; NULL: there is none, or another tender has it. */
static enum code judge_tender(const struct agent_command *c, const struct tender *t,
			      const struct store_payment *p, struct till_facts *facts)
{
	if (p == NULL || p->state == PAYMENT_USED)
		return refuse(facts, CODE_BAD_VALUE, "payment_ref",
			      DETAIL("不是这张单尚未使用的扫码收款",
				     "is no unused payment of this order"));
	if (!payment_is_unused(p))
		return CODE_PAYMENT_VOIDED;
	if (strcmp(t->type, p->tender) != 0 || (t->amount != TENDER_REST && t->amount != p->amount))
		return refuse(facts, CODE_BAD_VALUE, "payment_ref",
			      DETAIL("支付方式和金额须与这笔扫码收款一致",
				     "the tender and its amount must be those of the payment"));
	if (p->state == PAYMENT_PAID)
		return CODE_OK;
	if (c->verb != AGENT_VERB_SALE || !c->accepts_pending)
		return CODE_PAYMENT_PENDING;
	if (c->is_manager)
		return CODE_OK;
	return refuse(facts, CODE_FORBIDDEN, "accept_pending",
		      DETAIL("只有店长收银台可以使用尚无结果的扫码收款",
			     "only a manager's lane may use a payment that has no result yet"));
}

enum code payment_judge_order(const struct agent_command *c, const struct agent_loaded *l,
			      const Trib__V1__Entry *e, struct till_facts *facts)
{
	bool is_named[PAYMENTS_PER_ORDER_MAX] = { false };
	struct tender t;

	assert(l->n_payments <= PAYMENTS_PER_ORDER_MAX);
	if (c->is_quote || (c->verb != AGENT_VERB_SALE && c->verb != AGENT_VERB_TOP_UP))
		return CODE_OK;
	for (size_t i = 0; tender_at(c, e, i, &t); i++) {
		const struct store_payment *p;
		enum code code;

		if (!store_payment_is_ref(t.payment_ref))
			continue;
		p = payment_find(l, t.payment_ref);
		code = judge_tender(c, &t, p != NULL && !is_named[p - l->payments] ? p : NULL,
				    facts);
		if (code != CODE_OK)
			return code;
		is_named[p - l->payments] = true;
	}
	/* While a customer pays a queued order by code, the agent must not take it from the card too. */
	for (size_t i = 0; i < l->n_payments; i++) {
		if (payment_is_unused(&l->payments[i]) && !is_named[i])
			return c->queue == QUEUE_ROLE_SEND ? CODE_ORDER_IN_PROGRESS :
							     CODE_PAYMENT_UNUSED;
	}
	return CODE_OK;
}

void payment_end_order(const struct agent *a, const struct agent_command *c, struct agent_loaded *l)
{
	for (size_t i = 0; i < l->n_payments; i++) {
		if (c->verb == AGENT_VERB_CANCEL)
			(void)payment_void(a, c, &l->payments[i], "order_cancelled");
		else if (payment_is_unused(&l->payments[i]))
			(void)move(&l->payments[i], PAYMENT_USED, "");
	}
}

bool payment_may_void(const struct agent_command *c, const struct store_payment *p)
{
	if (!payment_is_unused(p) || (c->lacked_rights & STAFF_REFUND) == 0)
		return true;
	return p->lane == c->lane && c->operator_name != NULL &&
	       strcmp(p->operator_name, c->operator_name) == 0 &&
	       agent_is_recent(p->at_ms, c->wall_ms);
}

enum code payment_void(const struct agent *a, const struct agent_command *c,
		       struct store_payment *p, const char *reason)
{
	if (move(p, PAYMENT_VOIDED, reason)) {
		p->voided_lane = c->lane;
		p->voided_seq = a->head.seq;
		set_text(p->voided_by, sizeof(p->voided_by),
			 c->operator_name != NULL ? c->operator_name : "");
	}
	return p->state == PAYMENT_USED ? CODE_PAYMENT_USED : CODE_OK;
}

/* ---- questions to trib-crm ---- */

/* Answers may come twice, late, and in any order. No move leads back, so an old answer does no harm. */
bool payment_on_answer(struct store_payment *p, const Trib__V1__PaymentAnswer *answer,
		       bool was_never_sent)
{
	const char *failure = answer->reason != NULL ? answer->reason : "declined";

	switch (answer->result) {
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_PENDING:
		return move(p, PAYMENT_PENDING, answer->reason);
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_PAID:
		return move(p, PAYMENT_PAID, "");
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_FAILED:
		return move(p, PAYMENT_VOIDED, failure);
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_ENDED:
		(void)move(p, PAYMENT_VOIDED, failure);
		return move(p, PAYMENT_ENDED, NULL);
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_USED:
		return move(p, PAYMENT_USED, "");
	case TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_NOT_SENT:
		/* The void is still sent, because a relay may deliver that question once more. */
		return p->state == PAYMENT_PENDING && was_never_sent &&
		       move(p, PAYMENT_VOIDED, "unavailable");
	case _TRIB__V1__PAYMENT_RESULT_IS_INT_SIZE:
		break;
	}
	return false;
}

uint32_t payment_pause_ms(const struct store_payment *p, unsigned n_asked)
{
	switch (p->state) {
	case PAYMENT_PENDING:
		if (p->lane ==
		    ONLINE_ORDER_LANE) /* trib-crm requests a question when it has a result */
			return n_asked < ONLINE_SOON_ASKS ? SOON_MS : SELDOM_MS;
		return n_asked < PENDING_SOON_ASKS ? SOON_MS : SELDOM_MS;
	case PAYMENT_PAID: /* a restored HQ may have lost it, and a restored host its end */
		return SELDOM_MS;
	case PAYMENT_VOIDED:
		if (n_asked == 0)
			return 0;
		return n_asked < VOIDED_SOON_ASKS ? SOON_MS : SELDOM_MS;
	case PAYMENT_ENDED:
	case PAYMENT_USED:
		break;
	}
	return PAYMENT_NEVER;
}
