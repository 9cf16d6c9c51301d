/* Queues sales, and decides how queued orders end (queue.h). Called by agent_cancel.c, agent_decide.c,
 * agent_till.c and agent_verbs.c. */
#include "common/core/ledger/fold.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/sold_names.h"
#include "common/core/till/savings.h"
#include "store-agent/core/agent_internal.h"

/* ---- queuing ---- */

bool agent_can_queue(const struct agent *a)
{
	return a->queued_limit > 0 && a->queued_per_card_limit > 0 && a->wants.wait_ms > 0;
}

/* Whether the sale may be queued in place of this refusal, which HQ has not confirmed. */
static bool is_out_of_reach(struct agent *a, const struct agent_command *c,
			    const struct agent_loaded *l, enum code code)
{
	const struct agent_want *w = agent_want_find(a, c);

	if (c->queue != QUEUE_ROLE_OFFER || c->is_for_online || !agent_can_queue(a))
		return false;
	if (code != CODE_INSUFFICIENT_HERE && code != CODE_PIN_UNAVAILABLE &&
	    code != CODE_UNKNOWN_CARD)
		return false;
	if (l->has_account &&
	    (l->account->cards.old_system[0] != '\0' || agent_is_pin_locked(c, l)))
		return false;
	if (w != NULL && w->verdict == AGENT_VERDICT_SHORT)
		return !w->is_total_known;
	return a->link != AGENT_LINK_OPEN || (w != NULL && (w->verdict == AGENT_VERDICT_UNREACHED ||
							    w->verdict == AGENT_VERDICT_BUSY));
}

bool agent_may_queue_code(const struct agent_case *x)
{
	return x->c->code.is_fresh && x->c->code.has_hq_tag &&
	       is_out_of_reach(x->a, x->c, x->l, CODE_PIN_UNAVAILABLE);
}

static bool is_by_balance(const struct sale_command *s)
{
	if (s->n_tenders > 1 ||
	    (s->n_tenders == 1 && tender_parse(s->tenders[0].type) != TENDER_KIND_STORED_VALUE))
		return false;
	return s->use_points == 0 && s->n_coupons == 0 && s->package.id == NULL &&
	       s->membership == NULL;
}

/* Price the slip; an unknown card is a member without a tier. CODE_OK, unless the sale would be refused
 * whatever the card's balance is. */
static enum code price_slip(const struct agent_case *x, Trib__V1__Sale **ret)
{
	struct sale_command cmd = x->c->sale;
	enum code code;

	if (!x->l->has_account)
		account_init(x->l->account, x->l->named, "default");
	cmd.allow_partial = false;
	code = sale_quote(x->t, x->l->account, &cmd, &x->a->arena, ret, x->facts);
	return code == CODE_INSUFFICIENT_HERE || code == CODE_INSUFFICIENT_BALANCE ? CODE_OK : code;
}

enum code agent_queue_quote(const struct agent_case *x, Trib__V1__Sale **ret)
{
	enum code code = CODE_OK;

	if (is_out_of_reach(x->a, x->c, x->l, CODE_UNKNOWN_CARD) && is_by_balance(&x->c->sale))
		code = price_slip(x, ret);
	return code == CODE_OK ? CODE_UNKNOWN_CARD : code;
}

static enum code refuse(const struct agent_case *x, enum code code, enum queue_refusal why,
			int64_t left)
{
	struct agent_answer *answer = agent_refuse(x->out, x->c, code);

	answer->facts = *x->facts;
	answer->queue.refusal = why;
	answer->queue.left = left;
	return code;
}

static enum code judge_manager(const struct agent_case *x, enum queue_refusal why)
{
	if (x->c->is_counter)
		return agent_judge_right(x, STAFF_MANAGE);
	return x->c->is_manager ? CODE_OK : refuse(x, CODE_FORBIDDEN, why, 0);
}

static enum code judge_amount(const struct agent_case *x, int64_t amount)
{
	const struct queue_case q = {
		.amount = amount,
		.store_limit = x->a->queued_limit,
		.card_limit = x->a->queued_per_card_limit,
		.sums = x->l->queue_sums,
		.card = x->l->queue_card,
		.is_known = x->l->has_account,
		.total = x->facts->total,
		.total_age_ms = x->t->wall_ms - x->l->account->facts_as_of_ms,
		.is_home_or_usual = account_is_home_or_usual(x->l->account),
	};
	int64_t left = 0;
	enum queue_refusal why = queue_judge(&q, &left);

	if (why == QUEUE_UNKNOWN_BALANCE)
		return judge_manager(x, why);
	return why == QUEUE_NOT_REFUSED ? CODE_OK : refuse(x, CODE_NOT_QUEUED, why, left);
}

enum code agent_queue_offer(const struct agent_case *x, enum code refusal)
{
	const struct agent_command *c = x->c;
	Trib__V1__Sale *slip = NULL;
	struct agent_answer *answer;
	enum code code;

	if (!is_out_of_reach(x->a, c, x->l, refusal))
		return refusal;
	if (c->card_no == NULL && c->pin == AGENT_PIN_ABSENT && !agent_may_queue_code(x))
		return CODE_PIN_REQUIRED;
	if (!is_by_balance(&c->sale))
		return refuse(x, CODE_NOT_QUEUED, QUEUE_NOT_BY_BALANCE, 0);
	code = price_slip(x, &slip);
	if (code == CODE_OK && sold_has_included(slip)) /* only an entry counts against `per_day` */
		return refuse(x, CODE_NOT_QUEUED, QUEUE_NOT_BY_BALANCE, 0);
	if (code == CODE_OK && c->code.has_hq_tag && c->pin == AGENT_PIN_ABSENT &&
	    !agent_has_room_for_code(x, slip->payable))
		return CODE_PIN_REQUIRED;
	if (code == CODE_OK)
		code = judge_amount(x, slip->payable);
	if (code != CODE_OK)
		return code;
	x->e->body_case = TRIB__V1__ENTRY__BODY_SALE;
	x->e->sale = slip;
	sold_names_add(x->t, &x->a->arena, x->e);
	x->l->queued = (struct queued_order){
		.order_no = c->order_no,
		.fingerprint = c->fingerprint,
		.lane = c->lane,
		.at_ms = x->t->wall_ms,
		.operator_name = c->operator_name,
		.approved_by = c->approved_by,
		.card = c->card_no != NULL ? x->l->card.id : c->account,
		.sale = slip,
		.rules_version = x->t->rules != NULL ? x->t->rules->version : 0,
	};
	answer = agent_answer_add(x->out, c, AGENT_OUTCOME_QUEUED);
	answer->keep_key = c->key != NULL;
	return refusal;
}

/* ---- ending ---- */

/* What the entry that ends the loaded order records of it. NULL: the arena is full. */
static Trib__V1__Queued *describe(const struct agent_case *x)
{
	const struct queued_order *o = &x->l->queued;
	Trib__V1__Queued *q = arena_alloc(&x->a->arena, sizeof(*q));

	if (q == NULL)
		return NULL;
	trib__v1__queued__init(q);
	q->amount = o->sale->payable;
	q->at_ms = o->at_ms;
	q->operator_ = (char *)(uintptr_t)o->operator_name;
	q->approved_by = (char *)(uintptr_t)o->approved_by;
	q->refusal = o->is_refused ? (char *)(uintptr_t)code_name(o->why) : NULL;
	q->has_is_written_off = q->is_written_off = x->c->queue == QUEUE_ROLE_WRITE_OFF;
	q->has_manual_off = o->sale->has_manual_off;
	q->manual_off = o->sale->manual_off;
	return q;
}

enum code agent_queue_judge_proof(const struct agent_case *x)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);
	bool is_by_code = x->l->queued.code_sealed != NULL;

	switch (w != NULL ? w->pin.found : PIN_UNCHECKED) {
	case PIN_UNCHECKED:
		return CODE_PIN_UNAVAILABLE; /* unless HQ can be asked */
	case PIN_RIGHT:
		return CODE_OK;
	case PIN_USED_UP: /* a PIN is right, but fetches no more */
		return is_by_code ? CODE_PIN_REQUIRED : CODE_OK;
	case PIN_MISSING:
		return CODE_PIN_REQUIRED;
	case PIN_CARD_UNUSED:
		return CODE_UNKNOWN_CARD;
	case PIN_CARD_BLOCKED:
		return CODE_CARD_BLOCKED;
	case PIN_REFUSED: /* for a quota */
		return CODE_PIN_UNAVAILABLE;
	case PIN_WRONG:
	case PIN_LOCKED:
		break;
	}
	return is_by_code ? CODE_PIN_REQUIRED : agent_refuse_pin(x->a, x->c, &w->pin, x->out);
}

/* A verdict can overtake the grant for an earlier want of the order, and its facts count that grant as ours.
 * Otherwise, if HQ grants no more for the sealed PIN, the member must type it again. */
static enum code judge_shortage(const struct agent_case *x, enum code code,
				const struct till_facts *facts)
{
	const struct agent_want *w = agent_want_find(x->a, x->c);

	if (w == NULL)
		return code;
	if (w->pin.found == PIN_USED_UP && facts->need.amount >= w->need.amount)
		code = CODE_PIN_REQUIRED;
	if (code != CODE_INSUFFICIENT_HERE &&
	    x->l->account->facts_down_seq > x->a->down.accepted.seq)
		return CODE_ORDER_IN_PROGRESS;
	return code;
}

bool agent_queue_is_behind(const struct agent_case *x)
{
	int64_t first = x->l->queue_card.first_waiting;

	return x->c->queue == QUEUE_ROLE_SEND && first != 0 && first != x->l->queued.position;
}

/* SF4 The rights for these lines and this amount were checked when the order was queued. */
enum code agent_queue_sell(const struct agent_case *x, struct till_facts *facts)
{
	const struct queued_order *o = &x->l->queued;
	struct sale_command cmd = x->c->sale;
	Trib__V1__Entry *e = x->e;
	enum code code;

	cmd.slip = o->sale;
	cmd.amount = o->sale->list_amount;
	cmd.prices_amount = o->sale->is_amount_priced;
	cmd.is_priced = o->sale->is_priced;
	cmd.credit = (struct staff_credit){ o->sale->staff, o->sale->second_staff,
					    o->sale->second_percent };
	cmd.may_change_price = true;
	cmd.manual.kind = MANUAL_TOTAL;
	cmd.manual.value = x->c->queue == QUEUE_ROLE_WRITE_OFF ? 0 : o->sale->payable;
	code = sale_decide(x->t, x->l->account, &cmd, &x->a->arena, e, facts);
	if (code == CODE_INSUFFICIENT_HERE || code == CODE_INSUFFICIENT_BALANCE)
		return judge_shortage(x, code, facts);
	if (code != CODE_OK)
		return code;
	/* The slip's price holds, even if the member has cancelled the membership that gave it. */
	if (e->n_savings == 0 &&
	    savings_of_sale(x->t, x->l->account->memberships, o->sale, &x->a->arena, e) < 0)
		return CODE_INTERNAL;
	/* So the till's own request is still a repeat of this order. */
	agent_bytes_set(&e->has_fingerprint, &e->fingerprint, o->fingerprint,
			AGENT_FINGERPRINT_BYTES);
	if (x->c->queue == QUEUE_ROLE_SEND) {
		e->lane = o->lane;
		e->operator_ = (char *)(uintptr_t)o->operator_name;
		e->approved_by = (char *)(uintptr_t)o->approved_by;
	}
	e->sale->queued = describe(x);
	return e->sale->queued != NULL ? CODE_OK : CODE_INTERNAL;
}

/* A till resolves a lost answer by a cancel. A counter has its draft for that (CT3). */
static bool is_own_and_recent(const struct agent_case *x)
{
	const struct queued_order *o = &x->l->queued;

	return !x->c->is_counter && o->lane == x->c->lane && x->a->clock.level == 0 &&
	       agent_is_recent(o->at_ms, x->t->wall_ms);
}

enum code agent_queue_cancel(const struct agent_case *x)
{
	x->e->order_cancelled->queued = describe(x);
	if (x->e->order_cancelled->queued == NULL)
		return CODE_INTERNAL;
	return is_own_and_recent(x) ? CODE_OK : judge_manager(x, QUEUE_CANCEL);
}

enum queue_result agent_queue_result(struct agent *a, const struct agent_loaded *l,
				     const struct agent_answer *x)
{
	const struct agent_want *w = agent_want_find(a, x->command);

	if (l->by_order.is_found)
		return QUEUE_ENDED_BEFORE;
	switch ((int)x->code) {
	case CODE_UNKNOWN_CARD:
		return w != NULL && (w->verdict == AGENT_VERDICT_UNKNOWN || l->has_account) ?
			       QUEUE_REFUSED :
			       QUEUE_WAITS;
	case CODE_INSUFFICIENT_HERE:
	case CODE_STORE_LIMIT_REACHED:
	case CODE_PIN_UNAVAILABLE:
	case CODE_PIN_LOCKED:
	case CODE_ORDER_IN_PROGRESS:
		return QUEUE_WAITS;
	default: /* 503 is about the host, and not about the order */
		return code_status(x->code) == 503 ? QUEUE_WAITS : QUEUE_REFUSED;
	}
}
