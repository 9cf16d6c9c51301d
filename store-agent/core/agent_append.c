/* Completes a decided entry: its header, its position in the hash chain, and what it changes of
 * account and receipt. Called by agent_decide.c, agent_holdings.c and agent_pin.c. */
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/tier_status.h"
#include "store-agent/core/agent_internal.h"

/* Let the entry use a string of the command, which outlasts the entry. */
static char *borrow(const char *s)
{
	return (char *)(uintptr_t)s;
}

void agent_header_fill(const struct agent *a, const struct agent_command *c,
		       const struct till_context *t, Trib__V1__Entry *e)
{
	bool is_own = agent_verb_is_own(c->verb);

	trib__v1__entry__init(e);
	e->node = a->id.node;
	e->incarnation = a->id.incarnation;
	e->seq = a->head.seq + 1;
	e->wall_ms = t->wall_ms;
	e->has_utc_offset_min = 1;
	e->utc_offset_min = c->utc_offset_min;
	e->business_day = t->business_day;
	e->has_region = a->region != a->id.region;
	e->region = e->has_region ? a->region : 0;
	e->operator_ = borrow(c->operator_name);
	e->approved_by = borrow(c->approved_by);
	e->has_lane = !is_own;
	e->lane = c->lane;
	e->order_no = borrow(c->order_no);
	e->idempotency_key = borrow(c->key);
	if (c->trace_id != NULL)
		agent_bytes_set(&e->has_trace_id, &e->trace_id, c->trace_id, 16);
	e->down_seq = a->down.accepted.seq; /* E3 */
	agent_bytes_set(&e->has_down_head, &e->down_head, a->down.accepted.head, HEAD_BYTES);
	if (!is_own)
		agent_bytes_set(&e->has_fingerprint, &e->fingerprint, c->fingerprint,
				AGENT_FINGERPRINT_BYTES);
}

/* The number of a receipt: its entry's seq, or -1 if it is another store's or an earlier
 * incarnation's. */
static int64_t receipt_no(const Trib__V1__Entry *e, bool has_of_node, uint32_t of_incarnation,
			  uint64_t of_seq)
{
	return has_of_node || of_incarnation != e->incarnation ? -1 : (int64_t)of_seq;
}

static void reversed_of(const Trib__V1__Entry *e, struct agent_receipt_change *ret)
{
	const Trib__V1__Reversal *r = e->reversal;

	switch ((int)r->what_case) {
	case TRIB__V1__REVERSAL__WHAT_REFUND:
		ret->no = receipt_no(e, r->refund->has_of_node, r->refund->of_incarnation,
				     r->refund->of_seq);
		ret->refunded = -r->refund->amount;
		ret->returned = r->refund->returned_before;
		break;
	case TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP:
		ret->no = receipt_no(e, false, r->refund_top_up->of_incarnation,
				     r->refund_top_up->of_seq);
		ret->refunded = -r->refund_top_up->amount;
		break;
	default: /* it refunds no receipt */
		return;
	}
	ret->undone_seq =
		history_ref(r->of_incarnation != e->incarnation ? r->of_incarnation : 0, r->of_seq);
}

void agent_receipt_change_of(const Trib__V1__Entry *e, struct agent_receipt_change *ret)
{
	const Trib__V1__RefundTopUp *top_up = entry_refund_top_up(e);

	*ret = (struct agent_receipt_change){ 0 };
	if (top_up != NULL && top_up->of_incarnation == 0)
		return; /* an issued lot has no receipt */
	switch ((int)e->body_case) {
	case TRIB__V1__ENTRY__BODY_REFUND:
		ret->no = receipt_no(e, e->refund->has_of_node, e->refund->of_incarnation,
				     e->refund->of_seq);
		ret->refunded = e->refund->amount;
		ret->returned = e->refund->returned;
		break;
	case TRIB__V1__ENTRY__BODY_REFUND_TOP_UP:
		ret->no = receipt_no(e, false, e->refund_top_up->of_incarnation,
				     e->refund_top_up->of_seq);
		ret->refunded = e->refund_top_up->amount;
		break;
	case TRIB__V1__ENTRY__BODY_REVERSAL:
		reversed_of(e, ret);
		break;
	}
}

struct agent_append *agent_append_entry(struct agent *a, const struct agent_command *c,
					struct agent_loaded *l, const struct till_context *t,
					const Trib__V1__Entry *e, enum agent_keeps keeps,
					struct agent_effects *out)
{
	struct agent_append *x;
	struct position next = { .seq = a->head.seq + 1 };
	bool is_return = e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	bool has_account = e->has_account && l->has_account;
	const char *why;
	size_t len;

	if (entry_pack(e, a->bytes, sizeof(a->bytes), &len) < 0)
		return NULL;
	if (entry_check(e, &why) < 0 ||
	    fold_entry(e, &a->fold, &why) < 0) /* HQ would not book it */
		return NULL;
	if (is_return && e->slices_returned->is_refused)
		has_account = false; /* the account never had these slices */
	if (e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED)
		has_account = true;
	if (has_account && account_fold(l->account, e) < 0) /* all or nothing */
		return NULL;
	chain_next(a->head.head, a->bytes, len, next.head);
	x = &agent_effect_add(out, AGENT_DO_APPEND)->append;
	x->is_new_day = t->business_day != a->days.last;
	a->head = next;
	a->days.last = t->business_day;
	agent_clock_on_entry(&a->clock, t->wall_ms, a->now_ms);
	x->command = c;
	x->keeps = keeps;
	x->entry = e;
	x->bytes = a->bytes;
	x->len = len;
	x->at = next;
	x->is_new_account = e->body_case == TRIB__V1__ENTRY__BODY_ACCOUNT_OPENED;
	if (has_account) {
		x->account = l->account;
		x->is_new_tier_status = tier_status_fold(l->account, e);
		if (is_return) {
			holdings_add_returned(&l->account->elsewhere, e);
			items_add_returned(l->account, e);
		} else {
			x->has_surplus = agent_has_surplus(a, l->account, t->rules, t->today);
		}
		account_balance(l->account, t->today, &x->here);
	}
	if (e->in_shift != NULL) {
		shift_fold(&l->shift, e);
		x->shift = &l->shift;
	}
	agent_receipt_change_of(e, &x->receipt);
	if (x->receipt.no != 0)
		x->receipt.no = l->receipt_no;
	x->receipt_refunded = l->receipt_refunded + x->receipt.refunded;
	return x;
}
