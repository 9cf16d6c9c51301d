/* Judges who may pay money out, or take stored value back; called by agent_refund.c, agent_decide.c
 * and agent_cancel.c. docs/internals/stores/store-agent.md has the reasons.
 *
 *   order                                              needs
 *   refund of a top-up, of store credit,
 *       or of an issued lot                      IC1   a manager's lane, the card and its PIN
 *   refund of a sale that pays money out,
 *       if another store sold it                 IC2   a manager's lane
 *       if its store credit was cancelled        IC1   a manager's lane
 *   refund of a membership that goes on          EN5   a manager's lane
 *   refund or cancel of its days that are over   EN5   a manager's lane
 *       or of what it has saved the member       EN31  a manager's lane
 *   cancel of a top-up                           IC3   for ten minutes its own lane, at a counter with
 *                                                      `manage`; otherwise the same as its refund
 *   cancel of store credit                       IC3   for ten minutes its own lane; otherwise the card
 *                                                      and its PIN
 *   cancel of a package's refund to the balance  EN20  the card and its PIN, if it has one
 *   cancel that takes stored value               IC3   an account with a card that is not blocked
 *   cancel of an order that succeeded          CT6   on a counter's lane, also the right `refund`
 *   order that collects by the tender `other`    IC19  on a counter's lane, the right `manage`
 *
 * A card or PIN that was given without proof does not serve for money that has arrived since, for seven days (IC8).
 *
 * A lane for `online` needs nothing for its own top-ups, since the money returns to the payer.
 *
 * A refusal writes no entry, except for a wrong PIN. So the order can be sent again, and an order
 * whose cancel was refused stands. */
#include "common/core/cards.h"
#include "common/core/ledger/fold.h"
#include "common/core/ledger/membership.h"
#include "store-agent/core/agent_internal.h"

#define OWN_CANCEL_MS (INT64_C(10) * 60 * 1000)

static enum code refuse_lane(const struct agent_command *c, enum agent_payout what,
			     struct agent_effects *out)
{
	agent_refuse(out, c, CODE_FORBIDDEN)->payout = what;
	return CODE_FORBIDDEN;
}

static enum code refuse_card(const struct agent_case *x, enum code code, enum agent_payout what,
			     struct detail detail)
{
	struct agent_answer *answer = agent_refuse(x->out, x->c, code);

	answer->payout = what;
	answer->param = x->c->account != NULL ? "account" : "card_no";
	answer->detail = detail;
	return code;
}

/* What this store knows of the account's cards may be out of date, so ask HQ once before a refusal
 * that depends on it. True: the command waits for HQ. */
static bool asks_for_cards(const struct agent_case *x)
{
	return agent_want_once(x->a, x->c, x->l->account->id, false, x->out);
}

static enum code judge_card(const struct agent_case *x)
{
	const struct agent_command *c = x->c;
	enum code code;

	if (c->card_no == NULL && c->account == NULL)
		return refuse_card(
			x, CODE_MISSING_FIELD, AGENT_PAYOUT_WITHOUT_CARD,
			DETAIL("退还充值或已退到卡内的金额，须提供 card_no 或 account",
			       "paying back a top-up or store credit needs card_no or account"));
	if (x->l->is_other_account)
		code = CODE_BAD_VALUE;
	else if (x->l->account->status == ACCOUNT_BLOCKED)
		code = CODE_CARD_BLOCKED;
	else
		code = agent_judge_card(c, x->l);
	if (code == CODE_OK || asks_for_cards(x) || code != CODE_BAD_VALUE)
		return code;
	return refuse_card(x, code, AGENT_PAYOUT_OTHER_CARD,
			   DETAIL("须属于当初入账的账户",
				  "must belong to the account that got the money"));
}

bool agent_is_recent(int64_t at_ms, int64_t wall_ms)
{
	return at_ms >= wall_ms - OWN_CANCEL_MS && at_ms <= wall_ms + AGENT_CLOCK_TOLERANCE_MS;
}

/* Whether the command's lane made the order on this host, at most ten minutes ago.
 *
 * While the clock is untrusted, the time continues from the last entry, and lacks the time for
 * which the host was off. So the age of an order from before the agent's start is then unknown. A
 * clock that was moved backwards makes the age negative; we accept only a small correction. */
static bool is_own_and_recent(const struct agent_case *x)
{
	const Trib__V1__Entry *of = x->l->receipt;
	const struct agent *a = x->a;

	if (of == NULL || of->incarnation != a->id.incarnation || of->lane != x->c->lane)
		return false;
	if (a->clock.level > 0 && of->seq <= a->start_seq)
		return false;
	return agent_is_recent(of->wall_ms, x->t->wall_ms);
}

/* IC8 Whether the money has arrived after a change that was counted without it. */
static bool is_uncounted(const struct agent_case *x)
{
	int64_t unproven_ms = x->l->account->cards.unproven_ms;

	return card_is_unproven(unproven_ms, x->t->wall_ms) && x->l->receipt != NULL &&
	       x->l->receipt->wall_ms > unproven_ms && !is_own_and_recent(x);
}

/* The customer's part of a payout: a card of the account, and the PIN. */
static enum code judge_proof(const struct agent_case *x)
{
	enum code code = judge_card(x);

	if (code != CODE_OK)
		return code;
	if (is_uncounted(x))
		return refuse_lane(x->c, AGENT_PAYOUT_UNPROVEN, x->out);
	if (x->l->card.n == 1) /* so that HQ can report a card that was blocked meanwhile */
		agent_bytes_set(&x->e->has_card, &x->e->card, x->l->card.id, ACCOUNT_ID_BYTES);
	return agent_judge_pin(x->a, x->c, x->l, x->t, x->e, x->out);
}

enum code agent_judge_top_up_refund(const struct agent_case *x)
{
	if (x->c->is_for_online) /* agent_refund_receipt() has checked that the top-up is its own */
		return CODE_OK;
	if (!x->c->is_manager)
		return refuse_lane(x->c, AGENT_PAYOUT_TOP_UP, x->out);
	if (x->c->is_quote && x->c->pin == AGENT_PIN_ABSENT)
		return CODE_OK;
	return judge_proof(x);
}

bool agent_is_gesture(const struct agent_case *x)
{
	const struct agent_loaded *l = x->l;
	Trib__V1__MembershipFact m;

	if (x->e->body_case != TRIB__V1__ENTRY__BODY_REFUND || !x->e->refund->is_of_membership ||
	    x->e->refund->has_days_used || x->e->refund->rest == 0)
		return false;
	m = memberships_find(l->account->memberships, l->receipt, l->receipt_refunded);
	return !m.has_days_used && m.ends >= x->t->business_day;
}

/* Whether the entry pays back days of a membership that are over, or its savings. A till can still cancel a
 * sale whose answer it has lost just before the day changed. */
static bool pays_used_days(const struct agent_case *x)
{
	const struct agent_loaded *l = x->l;
	Trib__V1__MembershipFact m;

	if (!x->e->refund->is_of_membership || x->c->is_for_online)
		return false;
	m = memberships_find(l->account->memberships, l->receipt, l->receipt_refunded);
	return x->e->refund->amount >
	       membership_refund(&m, (is_own_and_recent(x) ? m.sold_on : x->t->business_day) - 1);
}

enum code agent_judge_sale_refund(const struct agent_case *x)
{
	if (!x->c->is_manager && (agent_is_gesture(x) || pays_used_days(x))) {
		if (agent_want_memberships(x->a, x->c, x->l, x->out)) /* its days may have moved */
			return CODE_FORBIDDEN;
		return refuse_lane(
			x->c, agent_is_gesture(x) ? AGENT_PAYOUT_GESTURE : AGENT_PAYOUT_USED_DAYS,
			x->out);
	}
	if (x->c->is_manager || x->e->refund->n_paid_out == 0)
		return CODE_OK;
	if (x->l->receipt->node != x->a->id.node)
		return refuse_lane(x->c, AGENT_PAYOUT_OTHER_STORE, x->out);
	if (x->l->is_credit_cancelled)
		return refuse_lane(x->c, AGENT_PAYOUT_CANCELLED_CREDIT, x->out);
	return CODE_OK;
}

enum code agent_judge_right(const struct agent_case *x, enum staff_right right)
{
	if ((x->c->lacked_rights & right) == 0)
		return CODE_OK;
	agent_refuse(x->out, x->c, CODE_APPROVAL_REQUIRED)->right = right;
	return CODE_APPROVAL_REQUIRED;
}

enum code agent_judge_cancelling_lane(const struct agent_case *x)
{
	enum code code = agent_judge_right(x, STAFF_REFUND);

	if (code != CODE_OK)
		return code;
	if (x->c->cancel != AGENT_VERB_TOP_UP || x->c->is_manager)
		return CODE_OK;
	/* A till resolves a lost answer by a cancel. A counter has its draft for that (CT4). */
	if (x->c->is_for_online ? agent_online_owns_receipt(x) :
				  !x->c->is_counter && is_own_and_recent(x))
		return CODE_OK;
	return refuse_lane(x->c, AGENT_PAYOUT_CANCEL, x->out);
}

static bool has_added_value(const Trib__V1__Entry *e)
{
	for (size_t i = 0; i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];

		if (f->unit == TRIB__V1__UNIT__UNIT_VALUE && f->principal + f->bonus > 0)
			return true;
	}
	return false;
}

/* Whether other tenders paid for the value that the entry added, so that they can be paid back without it. */
static bool is_paid_in(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ||
	       (e->body_case == TRIB__V1__ENTRY__BODY_REFUND && e->refund->n_credited > 0);
}

/* A card that was sent is always judged. Otherwise any active card would hide the account's block. */
enum code agent_judge_cancelled_value(const struct agent_case *x)
{
	const struct agent_loaded *l = x->l;
	bool has_proof = x->c->card_no != NULL || x->c->account != NULL;
	bool needs_proof = is_paid_in(l->receipt) && !x->c->is_for_online && !is_own_and_recent(x);

	/* The balance pays for the package again, and HQ grants that only with the PIN. */
	needs_proof |= entry_refund_top_up(l->receipt) != NULL &&
		       entry_by_balance(l->receipt) > 0 && l->pin.is_set;
	if (!needs_proof && !has_added_value(l->receipt))
		return CODE_OK;
	if (l->card.state != CARD_ACTIVE || l->account->status == ACCOUNT_BLOCKED) {
		(void)asks_for_cards(x);
		return CODE_CARD_BLOCKED;
	}
	return needs_proof || has_proof ? judge_proof(x) : CODE_OK;
}

static bool has_unverifiable(Trib__V1__Tender *const *tenders, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (tender_parse(tenders[i]->type) == TENDER_OTHER)
			return true;
	}
	return false;
}

/* IC19 Whether the entry collects money by a tender that no drawer and no bill shows. The cancel of a
 * refund collects what that refund has paid out. */
static bool collects_unverifiable(const Trib__V1__Entry *e)
{
	const Trib__V1__Reversal *r;

	if (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP)
		return tender_parse(e->top_up->tender) == TENDER_OTHER;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		return has_unverifiable(e->sale->tenders, e->sale->n_tenders);
	if (e->body_case != TRIB__V1__ENTRY__BODY_REVERSAL)
		return false;
	r = e->reversal;
	if (r->what_case == TRIB__V1__REVERSAL__WHAT_REFUND)
		return has_unverifiable(r->refund->paid_out, r->refund->n_paid_out);
	return r->what_case == TRIB__V1__REVERSAL__WHAT_REFUND_TOP_UP &&
	       has_unverifiable(&r->refund_top_up->paid_out, 1);
}

enum code agent_judge_tenders(const struct agent_case *x)
{
	return x->c->is_counter && collects_unverifiable(x->e) ?
		       agent_judge_right(x, STAFF_MANAGE) :
		       CODE_OK;
}
