/* Judges the store's own commands: they give value back to HQ, and answer its recalls. Called by
 * agent_till.c. */
#include <assert.h>
#include <string.h>

#include "common/core/ledger/expired.h"
#include "common/core/ledger/holdings.h"
#include "common/core/money.h"
#include "store-agent/core/agent_internal.h"

/* Why there is such a command, and which entry it makes:
 *
 *   the keep rules let less stay here  ─> "slices returned"
 *   a part of a slice has expired      ─> "expired"
 *   HQ recalls value                   ─> "slices returned"; "recall refused" if nothing is free
 *   HQ recalls a receipt               ─> "receipt handed over", or "recall refused"
 *   a grant could not be taken in      ─> "slices returned", with the grant's slices
 *
 * io keeps a row for each, and repeats the command until its entry is written. The same transaction
 * removes the row (E16). */

static int64_t value_of(const struct account *acc, int32_t today)
{
	struct balance here;

	account_balance(acc, today, &here);
	return here.principal + here.bonus;
}

/* The keep rules. Until HQ has named a usual store, the home gives no reserve. Neither does a
 * store that never asks HQ, because it could not fetch the reserve for a sale. */
static int64_t keep_of(const struct agent *a, const struct account *acc,
		       const Trib__V1__RuleSet *rules, int32_t today)
{
	const Trib__V1__AccountType *type = rules_account_type(rules, acc->type);

	if (acc->usual_store == ACCOUNT_USUAL_HERE && a->wants.wait_ms > 0)
		return rules_target(type, value_of(acc, today) + acc->elsewhere.principal +
						  acc->elsewhere.bonus);
	return account_is_usual(acc) ? type->offline_keep : type->offline_keep_away;
}

static bool keeps_nothing(const struct agent *a, const struct account *acc)
{
	return account_is_leaving(acc) || (agent_is_online_store(a) && acc->n_slices > 0);
}

bool agent_has_surplus(const struct agent *a, const struct account *acc,
		       const Trib__V1__RuleSet *rules, int32_t today)
{
	return agent_is_kind_announced(a, TRIB__V1__ENTRY__BODY_SLICES_RETURNED) &&
	       (keeps_nothing(a, acc) || value_of(acc, today) > keep_of(a, acc, rules, today));
}

static void append_own(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		       const struct till_context *t, Trib__V1__Entry *e, struct agent_effects *out)
{
	if (agent_append_entry(a, c, l, t, e, AGENT_KEEPS_NOTHING, out) == NULL)
		agent_effect_add(out, AGENT_DO_POSTPONE)->load = c;
}

/* Make the moves the entry's effects. False: the arena is full. */
static bool set_returned(struct agent *a, const struct agent_command *c,
			 const struct agent_loaded *l, const struct holdings_move *moves, size_t n,
			 const struct till_context *t, Trib__V1__Entry *e)
{
	Trib__V1__SlicesReturned *body = arena_alloc(&a->arena, sizeof(*body));
	struct draft d;

	if (body == NULL || draft_init(&d, &a->arena, n) < 0 || holdings_effects(&d, moves, n) < 0)
		return false;
	trib__v1__slices_returned__init(body);
	body->has_recall_seq = c->verb != AGENT_VERB_RETURN;
	body->recall_seq = body->has_recall_seq ? c->own.down->seq : 0;
	body->has_is_idle = body->is_idle = c->own.is_idle;
	e->body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	e->slices_returned = body;
	return draft_finish(&d, t, l->account, e) == 0;
}

static Trib__V1__Consumption consumption_of(const struct agent_loaded *l,
					    const struct till_context *t)
{
	return rules_account_type(t->rules, l->has_account ? l->account->type : "")->consumption;
}

static size_t choose(const struct agent_loaded *l, const struct holdings_need *need,
		     struct holdings_move *moves)
{
	size_t n = 0;

	if (need->amount > 0)
		(void)holdings_choose(l->account, need, moves, &n);
	return n;
}

/* Choose what the keep rules don't let stay. The usual store keeps what a sale takes first, and any other store what
 * a sale takes last. Of an account that is idle or leaving, all value goes, and once that is gone, its points.
 * Packages and coupons go only if the account is leaving (EN2), or if this store is ONLINE. */
static size_t choose_surplus(const struct agent *a, const struct agent_command *c,
			     const struct agent_loaded *l, const struct till_context *t,
			     struct holdings_move *moves)
{
	bool is_all = c->own.is_idle || keeps_nothing(a, l->account);
	struct holdings_need need = {
		.unit = TRIB__V1__UNIT__UNIT_VALUE,
		.amount = value_of(l->account, t->today) -
			  (is_all ? 0 : keep_of(a, l->account, t->rules, t->today)),
		.today = t->today,
		.order = account_is_usual(l->account) ? HOLDINGS_LATEST_FIRST :
							HOLDINGS_SOONEST_FIRST,
		.consumption = consumption_of(l, t),
	};
	size_t n;

	need.takes_items = keeps_nothing(a, l->account);
	if (need.takes_items)
		need.amount = HELD_MAX;
	n = choose(l, &need, moves);
	need.unit = TRIB__V1__UNIT__UNIT_USES;
	if (n == 0 && need.takes_items)
		n = choose(l, &need, moves);
	if (n > 0 || !is_all)
		return n;
	need.unit = TRIB__V1__UNIT__UNIT_POINTS;
	need.amount = AMOUNT_MAX;
	return choose(l, &need, moves);
}

/* Whether an idle account may be emptied: only if host and relay agree on
 * the time (K5). By a clock that is a month ahead all accounts are idle, and what has gone to HQ
 * cannot be spent here while HQ is away. */
static bool may_empty(const struct agent *a)
{
	return agent_clock_is_confirmed(&a->clock);
}

/* An order that waits for points or a coupon still needs the value that it has found here (N3). */
static bool is_awaited(const struct agent *a, const struct account *acc)
{
	return agent_is_pinned(a, acc->id, TRIB__V1__UNIT__UNIT_VALUE) ||
	       agent_is_pinned(a, acc->id, TRIB__V1__UNIT__UNIT_POINTS) ||
	       agent_is_pinned(a, acc->id, TRIB__V1__UNIT__UNIT_USES);
}

/* A grant may arrive after its queued order has stopped waiting. HQ would not grant it again (SF3). */
static bool is_queued_for(const struct agent_loaded *l)
{
	return l->queue_card.first_waiting != 0 && !account_is_leaving(l->account);
}

/* HQ cannot take the debt away by itself, since we may be collecting it just then. */
static void return_debt(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			const struct till_context *t, Trib__V1__Entry *e, struct agent_effects *out)
{
	e->body_case = TRIB__V1__ENTRY__BODY_DEBT_RETURNED;
	e->debt_returned = arena_alloc(&a->arena, sizeof(*e->debt_returned));
	assert(e->debt_returned != NULL); /* the arena has only e */
	trib__v1__debt_returned__init(e->debt_returned);
	agent_bytes_set(&e->has_account, &e->account, l->account->id, ACCOUNT_ID_BYTES);
	e->has_points_owed = 1;
	e->points_owed = l->account->points_owed < AMOUNT_MAX ? -l->account->points_owed :
								-AMOUNT_MAX;
	append_own(a, c, l, t, e, out);
}

static void give_back(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		      const struct till_context *t, Trib__V1__Entry *e, struct agent_effects *out)
{
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	size_t n;

	if (c->own.after_seq > a->booked_seq || !l->has_account ||
	    !agent_is_kind_announced(a, TRIB__V1__ENTRY__BODY_SLICES_RETURNED) ||
	    is_awaited(a, l->account) || is_queued_for(l) || (c->own.is_idle && !may_empty(a))) {
		agent_effect_add(out, l->has_account ? AGENT_DO_POSTPONE : AGENT_DO_SETTLE)->load =
			c;
		return;
	}
	n = choose_surplus(a, c, l, t, moves);
	if (n == 0 && l->account->cards.is_merged && l->account->points_owed > 0)
		return_debt(a, c, l, t, e, out);
	else if (n == 0)
		agent_effect_add(out, AGENT_DO_SETTLE)->load = c;
	else if (set_returned(a, c, l, moves, n, t, e))
		append_own(a, c, l, t, e, out);
	else
		agent_effect_add(out, AGENT_DO_POSTPONE)->load = c;
}

/* ---- expiry ---- */

bool agent_can_expire(const struct agent *a)
{
	return a->link == AGENT_LINK_OPEN && agent_clock_is_confirmed(&a->clock) &&
	       agent_is_kind_announced(a, TRIB__V1__ENTRY__BODY_EXPIRED);
}

/* Write what has expired. It is gone for good, so host and relay must agree on the time (K5); until
 * then it just cannot be spent. What an order waits with may be a part of it. */
static void expire(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		   const struct till_context *t, Trib__V1__Entry *e, struct agent_effects *out)
{
	if (l->has_account && agent_can_expire(a) &&
	    !agent_is_pinned(a, l->account->id, TRIB__V1__UNIT__UNIT_VALUE) &&
	    !agent_is_pinned(a, l->account->id, TRIB__V1__UNIT__UNIT_POINTS) &&
	    expired_decide(t, l->account, &a->arena, e) == 0)
		append_own(a, c, l, t, e, out);
	else
		agent_effect_add(out, AGENT_DO_POSTPONE)->load = c;
}

/* ---- recalls ---- */

#define JUMP_MS (5 * 60 * 1000)

/* As in the messages Recall and ReceiptRecall. */
struct recall_end {
	uint64_t asked_ms; /* 0: not known. Far ahead: from before a restart of HQ */
	uint32_t ttl_ms;
	int64_t until_ms;
};

static void refuse_recall(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			  const struct till_context *t, Trib__V1__Entry *e,
			  Trib__V1__RecallRefusal why, struct agent_effects *out)
{
	Trib__V1__RecallRefused *body = arena_alloc(&a->arena, sizeof(*body));

	assert(body != NULL); /* the arena is almost empty */
	trib__v1__recall_refused__init(body);
	body->recall_seq = c->own.down->seq;
	body->why = why;
	if (why == TRIB__V1__RECALL_REFUSAL__RECALL_HANDED_OVER) {
		body->has_of_incarnation = body->has_of_seq = 1;
		body->of_incarnation = l->receipt_name.incarnation;
		body->of_seq = l->receipt_name.seq;
	}
	e->body_case = TRIB__V1__ENTRY__BODY_RECALL_REFUSED;
	e->recall_refused = body;
	if (l->has_account) { /* HQ finds the answer by its account */
		e->has_account = 1;
		e->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, l->account->id };
	} else if (c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL) {
		e->has_account = 1;
		e->account = c->own.down->recall->account;
	}
	append_own(a, c, l, t, e, out);
}

/* Whether HQ no longer waits for the answer to a recall. `end` has the deadline by HQ's steady
 * clock. If we do not know that clock, we use until_ms, to which HQ has added a margin for
 * differing wall clocks. */
static bool is_too_late(const struct agent *a, const struct till_context *t,
			const struct recall_end *end)
{
	uint64_t now_ms = agent_steady_ms(a, a->now_ms);

	if (now_ms == 0 || end->asked_ms == 0)
		return t->wall_ms > end->until_ms;
	return now_ms > end->asked_ms + end->ttl_ms || now_ms + JUMP_MS < end->asked_ms;
}

static void answer_recall(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			  const struct till_context *t, Trib__V1__Entry *e,
			  struct agent_effects *out)
{
	const Trib__V1__Recall *r = c->own.down->recall;
	struct holdings_move moves[HOLDINGS_MAX_MOVES];
	const struct holdings_need need = { .unit = (int32_t)r->unit,
					    .amount = r->amount,
					    .lot = r->lot,
					    .today = t->today,
					    .order = HOLDINGS_SOONEST_FIRST,
					    .consumption = consumption_of(l, t) };
	const struct recall_end end = { r->asked_ms, r->ttl_ms, r->until_ms };
	size_t n;

	if (is_too_late(a, t, &end)) {
		refuse_recall(a, c, l, t, e, TRIB__V1__RECALL_REFUSAL__RECALL_TOO_LATE, out);
		return;
	}
	n = l->has_account && !agent_is_pinned(a, l->account->id, need.unit) ?
		    choose(l, &need, moves) :
		    0;
	if (n > 0 && set_returned(a, c, l, moves, n, t, e))
		append_own(a, c, l, t, e, out);
	else
		refuse_recall(a, c, l, t, e, TRIB__V1__RECALL_REFUSAL__RECALL_NOTHING_FREE, out);
}

/* Whether HQ means this entry. An earlier incarnation of the store may have another one at that
 * seq. */
static bool is_asked_for(const Trib__V1__Entry *of, const Trib__V1__ReceiptName *n)
{
	return !n->has_seq || (of->seq == n->seq && of->incarnation == n->incarnation);
}

static void answer_receipt_recall(struct agent *a, const struct agent_command *c,
				  struct agent_loaded *l, const struct till_context *t,
				  Trib__V1__Entry *e, struct agent_effects *out)
{
	Trib__V1__ReceiptHandedOver *body = arena_alloc(&a->arena, sizeof(*body));
	const Trib__V1__ReceiptRecall *r = c->own.down->receipt_recall;
	const struct recall_end end = { r->asked_ms, r->ttl_ms, r->until_ms };
	const Trib__V1__Entry *of = l->receipt;
	Trib__V1__RecallRefusal why = TRIB__V1__RECALL_REFUSAL__RECALL_REFUSAL_NONE;

	if (of == NULL || !agent_has_customer(l) || l->is_receipt_cancelled ||
	    !is_asked_for(of, r->receipt))
		why = TRIB__V1__RECALL_REFUSAL__RECALL_UNKNOWN;
	else if (l->is_receipt_away)
		why = TRIB__V1__RECALL_REFUSAL__RECALL_HANDED_OVER;
	else if (of->body_case != TRIB__V1__ENTRY__BODY_SALE || l->is_walk_in)
		why = TRIB__V1__RECALL_REFUSAL__RECALL_NOTHING_FREE; /* these receipts stay here */
	else if (l->order.number[0] != '\0' && online_order_is_open(&l->order))
		why = TRIB__V1__RECALL_REFUSAL__RECALL_NOTHING_FREE; /* OD6 */
	else if (is_too_late(a, t, &end))
		why = TRIB__V1__RECALL_REFUSAL__RECALL_TOO_LATE;
	if (why != TRIB__V1__RECALL_REFUSAL__RECALL_REFUSAL_NONE) {
		refuse_recall(a, c, l, t, e, why, out);
		return;
	}
	assert(body != NULL);
	trib__v1__receipt_handed_over__init(body);
	body->of_incarnation = of->incarnation;
	body->of_seq = of->seq;
	body->has_of_node = of->node != a->id.node;
	body->of_node = body->has_of_node ? of->node : 0;
	body->refunded = l->receipt_refunded;
	body->returned = (Trib__V1__Returned *)(uintptr_t)l->receipt_returned;
	body->recall_seq = c->own.down->seq;
	e->body_case = TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER;
	e->receipt_handed_over = body;
	e->has_account = 1;
	e->account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, l->account->id };
	append_own(a, c, l, t, e, out);
}

/* ---- grants that could not be taken in ---- */

static void return_grant(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			 const struct till_context *t, Trib__V1__Entry *e,
			 struct agent_effects *out)
{
	const Trib__V1__Grant *g = c->own.down->grant;
	Trib__V1__SlicesReturned *body = arena_alloc(&a->arena, sizeof(*body));
	struct draft d;
	int r = body != NULL ? draft_init(&d, &a->arena, g->n_slices) : ERR_FULL;

	for (size_t i = 0; i < g->n_slices && r == 0; i++) {
		const Trib__V1__SliceEffect *f = g->slices[i];

		r = draft_add(&d, f->unit, f->lot, -f->principal, -f->bonus,
			      f->terms != NULL ? draft_terms_copy(&d, f->terms) : NULL);
	}
	if (r < 0) {
		agent_effect_add(out, AGENT_DO_POSTPONE)->load = c;
		return;
	}
	trib__v1__slices_returned__init(body);
	body->has_recall_seq = 1;
	body->recall_seq = c->own.down->seq;
	body->has_is_refused = 1;
	body->is_refused = 1;
	e->body_case = TRIB__V1__ENTRY__BODY_SLICES_RETURNED;
	e->slices_returned = body;
	e->has_account = 1;
	e->account = g->account;
	e->n_effects = d.n;
	e->effects = d.effects;
	append_own(a, c, l, t, e, out);
}

static void end_incarnation(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			    const struct till_context *t, Trib__V1__Entry *e,
			    struct agent_effects *out)
{
	e->body_case = TRIB__V1__ENTRY__BODY_INCARNATION_ENDED;
	e->incarnation_ended = arena_alloc(&a->arena, sizeof(*e->incarnation_ended));
	assert(e->incarnation_ended != NULL); /* the arena has only e */
	trib__v1__incarnation_ended__init(e->incarnation_ended);
	append_own(a, c, l, t, e, out);
}

void agent_settle(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		  struct agent_effects *out)
{
	struct till_context t;
	Trib__V1__Entry *e;

	arena_reset(&a->arena);
	agent_context(a, c, &t);
	e = arena_alloc(&a->arena, sizeof(*e));
	assert(e != NULL);
	agent_header_fill(a, c, &t, e);
	if (agent_gate(a, c, l) != CODE_OK)
		agent_effect_add(out, AGENT_DO_POSTPONE)->load = c;
	else if (c->verb == AGENT_VERB_RETURN)
		give_back(a, c, l, &t, e, out);
	else if (c->verb == AGENT_VERB_EXPIRE)
		expire(a, c, l, &t, e, out);
	else if (c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL)
		answer_recall(a, c, l, &t, e, out);
	else if (c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL)
		answer_receipt_recall(a, c, l, &t, e, out);
	else if (c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_GRANT)
		return_grant(a, c, l, &t, e, out);
	else if (c->own.down->body_case == TRIB__V1__DOWN_MESSAGE__BODY_ENDED)
		end_incarnation(a, c, l, &t, e, out);
	else
		agent_effect_add(out, AGENT_DO_SETTLE)->load = c;
}
