/* Judges an order's PIN; called by agent_verbs.c, agent_decide.c and agent_payout.c. */
#include "common/core/ledger/fold.h"
#include "store-agent/core/agent_internal.h"

/* The steps of a PIN check:
 *
 *               LOADED, pin given            COMMAND again, pin right
 *   (no check) ──────────────────> CHECKING ──────────────────────────> the order's decision
 *       │                             │
 *       │ none given: pin_required    │ wrong: entry "pin event", failures + 1, pin_wrong;
 *       │ locked: pin_locked          │        from AGENT_PIN_TRIES on it is locked for a while
 *
 * A lock ends after AGENT_PIN_LOCK_MS. After that, a single wrong PIN locks again, so that guessing
 * stays slow. If its end is further away than that, it was made by a clock that was ahead, or the
 * clock was moved backwards; then it has ended, and costs a guesser at most one more try.
 *
 * A host that has no verifier sends the PIN to HQ with a want. So does any host that wants
 * value. */

bool agent_is_pin_needed(const struct agent_command *c, const struct agent_loaded *l)
{
	const struct sale_command *s = &c->sale;
	bool is_card_shown = agent_is_card_shown(c, l); /* else a phone number would be enough */

	if (!l->has_account || (!l->pin.is_set && is_card_shown) || c->is_renewal)
		return false;
	if (c->verb == AGENT_VERB_TOP_UP)
		return agent_is_purchase(c);
	if (c->verb == AGENT_VERB_REDEMPTION)
		return !is_card_shown;
	if (c->verb == AGENT_VERB_REFUND || c->verb == AGENT_VERB_CANCEL) /* only payouts ask */
		return true;
	for (size_t i = 0; i < s->n_tenders; i++) {
		if (tender_parse(s->tenders[i].type) == TENDER_KIND_STORED_VALUE)
			return true;
	}
	return s->n_tenders == 0 || s->use_points > 0;
}

bool agent_is_pin_locked(const struct agent_command *c, const struct agent_loaded *l)
{
	int64_t left_ms = l->pin.locked_until_ms - c->wall_ms;

	return left_ms > 0 && left_ms <= AGENT_PIN_LOCK_MS + AGENT_CLOCK_TOLERANCE_MS;
}

/* Whether one more PIN may be checked now. A check costs a hundred times as much as a sale, so no
 * lane may fill the queue. */
static bool has_room_to_check(struct agent *a, uint32_t lane)
{
	size_t n = 0, n_lane = 0;

	for (size_t i = 0; i < a->n_checking; i++) {
		const struct agent_command *c = a->checking[i];
		const struct agent_want *w = agent_want_find(a, c);

		if (c->pin != AGENT_PIN_GIVEN ||
		    (w != NULL && w->state == AGENT_WANT_ASKED)) /* it waits for HQ */
			continue;
		n++;
		n_lane += c->lane == lane;
	}
	return n < AGENT_MAX_CHECKS && n_lane < AGENT_MAX_LANE_CHECKS;
}

/* Add an entry for the wrong PIN, and after it the refusal (E12). */
static enum code on_wrong(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			  const struct till_context *t, Trib__V1__Entry *e,
			  struct agent_effects *out)
{
	Trib__V1__PinEvent *body = arena_alloc(&a->arena, sizeof(*body));
	struct agent_pin pin = l->pin;
	struct agent_append *x;
	struct agent_answer *answer;

	if (body == NULL)
		return CODE_INTERNAL;
	trib__v1__pin_event__init(body);
	pin.failures += pin.failures < UINT32_MAX;
	pin.locked_until_ms = pin.failures >= AGENT_PIN_TRIES ? c->wall_ms + AGENT_PIN_LOCK_MS : 0;
	body->result = pin.locked_until_ms != 0 ? TRIB__V1__PIN_RESULT__PIN_LOCKED :
						  TRIB__V1__PIN_RESULT__PIN_FAILED;
	body->failures = pin.failures;
	body->has_locked_until_ms = pin.locked_until_ms != 0;
	body->locked_until_ms = pin.locked_until_ms;
	e->order_no = NULL; /* the order did not succeed */
	e->idempotency_key = NULL;
	e->has_fingerprint = 0;
	e->has_cancels = 0;
	e->body_case = TRIB__V1__ENTRY__BODY_PIN_EVENT;
	e->pin_event = body;
	e->has_account = 1;
	e->account.data = l->account->id;
	e->account.len = ACCOUNT_ID_BYTES;
	x = agent_append_entry(a, c, l, t, e, AGENT_KEEPS_NOTHING, out);
	if (x == NULL)
		return CODE_INTERNAL;
	x->sets_pin = true;
	x->pin = pin;
	answer = agent_refuse(out, c, CODE_PIN_WRONG);
	answer->pin_tries_left = pin.failures < AGENT_PIN_TRIES ? AGENT_PIN_TRIES - pin.failures :
								  0;
	answer->pin_locked_until_ms = pin.locked_until_ms;
	return CODE_PIN_WRONG;
}

enum code agent_refuse_pin(struct agent *a, const struct agent_command *c,
			   const struct pin_verdict *v, struct agent_effects *out)
{
	enum code code = v->found == PIN_WRONG  ? CODE_PIN_WRONG :
			 v->found == PIN_LOCKED ? CODE_PIN_LOCKED :
						  CODE_PIN_UNAVAILABLE;
	struct agent_answer *x = agent_refuse(out, c, code);

	x->pin_tries_left = v->failures < AGENT_PIN_TRIES ? AGENT_PIN_TRIES - v->failures : 0;
	if (v->lock_ms > 0)
		x->pin_locked_until_ms = agent_time_ms(a, c->wall_ms, a->now_ms) + v->lock_ms;
	return code;
}

/* Only the home and the usual store make a verifier (AV8), so that they can sell without HQ from now on. */
static enum code judge_by_hq(struct agent *a, const struct agent_command *c,
			     const struct agent_loaded *l, const struct agent_want *w,
			     struct agent_effects *out)
{
	if (w == NULL || w->pin.found != PIN_RIGHT)
		return CODE_PIN_UNAVAILABLE; /* unless HQ can be asked */
	if (!account_is_home_or_usual(l->account) || c->pin != AGENT_PIN_GIVEN ||
	    !has_room_to_check(a, c->lane))
		return CODE_OK;
	agent_effect_add(out, AGENT_DO_LEARN_PIN)->load = c;
	return CODE_PIN_REQUIRED;
}

enum code agent_judge_pin(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
			  const struct till_context *t, Trib__V1__Entry *e,
			  struct agent_effects *out)
{
	const struct agent_want *w = agent_want_find(a, c);

	if (!agent_is_pin_needed(c, l))
		return CODE_OK;
	if (!l->pin.is_set)
		return CODE_PIN_NOT_SET;
	if (c->code.has_tags) /* of a merged account: HQ's verdict on it says nothing of a PIN */
		return CODE_PIN_REQUIRED;
	if (w != NULL && w->pin.found == PIN_USED_UP) /* it is right, but fetches no more */
		return CODE_OK;
	if (w != NULL && w->pin.found > PIN_RIGHT)
		return agent_refuse_pin(a, c, &w->pin, out);
	if (l->pin.is_elsewhere && c->pin != AGENT_PIN_ABSENT)
		return judge_by_hq(a, c, l, w, out);
	if (c->pin != AGENT_PIN_ABSENT && agent_is_pin_locked(c, l)) {
		agent_refuse(out, c, CODE_PIN_LOCKED)->pin_locked_until_ms = l->pin.locked_until_ms;
		return CODE_PIN_LOCKED;
	}
	switch (c->pin) {
	case AGENT_PIN_ABSENT:
		return CODE_PIN_REQUIRED;
	case AGENT_PIN_GIVEN:
		if (!has_room_to_check(a, c->lane))
			return CODE_RATE_LIMITED;
		agent_effect_add(out, AGENT_DO_CHECK_PIN)->load = c;
		return CODE_PIN_REQUIRED;
	case AGENT_PIN_RIGHT:
		e->has_is_pin_right = e->is_pin_right = l->pin.failures > 0;
		return CODE_OK;
	case AGENT_PIN_WRONG:
		return on_wrong(a, c, l, t, e, out);
	case AGENT_PIN_SEALED: /* agent_queue_judge_proof() judges it */
	case AGENT_PIN_FAILED:
		break;
	}
	return CODE_INTERNAL;
}
