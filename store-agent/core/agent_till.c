/* Judges commands, and has them answered when their turn ends; called by agent.c. */
#include <assert.h>
#include <string.h>

#include "store-agent/core/agent_internal.h"

/* The order in which a command is judged. If several rows apply, the first one decides the answer:
 *
 *   entries of the history are missing  a want; if that fails, order_in_progress
 *   the order was cancelled             order_cancelled         a cancel: the cancel's answer
 *   record of the Idempotency-Key       same request: replay    another: key_reused
 *   record of (verb, order number)      same request: replay    another: order_conflict
 *   seal of the day to be closed        same request: replay    another: day_closed
 *   the order is queued                 same request: its state another: order_conflict
 *   the order waits for PIN or HQ       order_in_progress
 *   the day is being summed             order_in_progress
 *   state of the host                   see agent_gate.c
 *   witness                             refused, for verbs that may pay out
 *   its online order                    see online_order.h
 *   the order's store payments          see payment.h
 *   the gateway's payment is used       order_conflict, at a lane for `online`
 *   the verb's own decision             an entry, or a refusal that changes nothing
 *
 * For a cancel the key comes first: a repeated key gets its own answer again, whether the order is
 * cancelled by now or not. */

/* The command is no longer held: io checked the PIN, summed the day or got HQ's answer. */
static void forget_check(struct agent *a, const struct agent_command *c)
{
	for (size_t i = 0; i < a->n_checking; i++) {
		if (a->checking[i] == c)
			a->checking[i] = a->checking[--a->n_checking];
	}
}

int agent_on_command(struct agent *a, const struct agent_command *c, struct agent_effects *out)
{
	if (a->n_pending == AGENT_MAX_PENDING)
		return ERR_FULL;
	forget_check(a, c);
	agent_effect_add(out, AGENT_DO_LOAD)->load = c;
	return 0;
}

struct agent_answer *agent_answer_add(struct agent_effects *out, const struct agent_command *c,
				      enum agent_outcome outcome)
{
	struct agent_answer *x = &agent_effect_add(out, AGENT_DO_ANSWER)->answer;

	x->command = c;
	x->outcome = outcome;
	x->code = CODE_OK;
	return x;
}

struct agent_answer *agent_refuse(struct agent_effects *out, const struct agent_command *c,
				  enum code code)
{
	struct agent_answer *x = agent_answer_add(out, c, AGENT_OUTCOME_REFUSED);

	x->code = code;
	x->keep_key = c->key != NULL && code_status(code) == 422;
	return x;
}

void agent_refuse_value(struct agent_effects *out, const struct agent_command *c, const char *param,
			struct detail detail)
{
	struct agent_answer *x = agent_refuse(out, c, CODE_BAD_VALUE);

	x->param = param;
	x->detail = detail;
}

static bool is_same_request(const struct agent_record *r, const struct agent_command *c)
{
	return r->verb == c->verb && !r->is_other_order &&
	       memcmp(r->fingerprint, c->fingerprint, AGENT_FINGERPRINT_BYTES) == 0;
}

/* Refuse the command if its order was cancelled (E13). False: it was not. */
static bool answer_cancelled(const struct agent_command *c, const struct agent_loaded *l,
			     struct agent_effects *out)
{
	const struct agent_record *r = &l->by_order;

	if (r->cancel_seq == 0 || c->verb == AGENT_VERB_CANCEL)
		return false;
	agent_refuse(out, c, CODE_ORDER_CANCELLED)->cancel_seq = r->is_reversed ? r->cancel_seq : 0;
	return true;
}

/* Answer from the queue. False: the command is to be decided. */
static bool answer_queued(const struct agent_command *c, const struct agent_loaded *l,
			  bool is_key_new, struct agent_effects *out)
{
	bool is_queued = l->queued.order_no != NULL;

	if (is_queued == agent_is_from_queue(c))
		return false;
	if (!is_queued)
		agent_refuse(out, c, CODE_UNKNOWN_ORDER);
	else if (memcmp(l->queued.fingerprint, c->fingerprint, AGENT_FINGERPRINT_BYTES) == 0)
		agent_answer_add(out, c, AGENT_OUTCOME_REPLAY_QUEUED)->keep_key = is_key_new;
	else
		agent_refuse(out, c, CODE_ORDER_CONFLICT);
	return true;
}

/* Answer from the stored records. False: they don't know the request. */
static bool answer_known(const struct agent_command *c, const struct agent_loaded *l,
			 struct agent_effects *out)
{
	bool is_key_new = c->key != NULL && !l->by_key.is_found;
	/* The key of a queued order has no answer of its own, since the order's state changes. */
	bool has_queued = l->by_key.status == QUEUE_STATUS && is_same_request(&l->by_key, c);

	if (answer_cancelled(c, l, out))
		return true;
	if (l->by_key.is_found && !has_queued) {
		if (is_same_request(&l->by_key, c))
			agent_answer_add(out, c, AGENT_OUTCOME_REPLAY_KEY);
		else
			agent_refuse(out, c, CODE_KEY_REUSED)->met_seq = l->by_key.seq;
		return true;
	}
	if (c->verb == AGENT_VERB_CANCEL) {
		if (l->by_order.cancel_seq != 0)
			agent_answer_add(out, c, AGENT_OUTCOME_REPLAY_CANCEL)->keep_key =
				is_key_new;
		return l->by_order.cancel_seq != 0;
	}
	if (l->by_order.is_found) {
		if (is_same_request(&l->by_order, c))
			agent_answer_add(out, c, AGENT_OUTCOME_REPLAY_ORDER)->keep_key = is_key_new;
		else if (c->verb == AGENT_VERB_CLOSE_DAY)
			agent_refuse(out, c, CODE_DAY_CLOSED)->seal_seq = l->by_order.seq;
		else
			agent_refuse(out, c, CODE_ORDER_CONFLICT)->met_seq = l->by_order.seq;
		return true;
	}
	return answer_queued(c, l, is_key_new, out);
}

static bool is_same_order(const struct agent_command *x, const struct agent_command *y)
{
	if (x->verb != y->verb)
		return false;
	if (x->verb == AGENT_VERB_CLOSE_DAY)
		return x->close.day == y->close.day;
	return x->order_no != NULL && y->order_no != NULL && strcmp(x->order_no, y->order_no) == 0;
}

/* Whether another request of the same order waits for its PIN's check or for HQ, or another close
 * of the same day waits for the sum. */
static bool is_in_progress(const struct agent *a, const struct agent_command *c)
{
	for (size_t i = 0; i < a->n_checking; i++) {
		/* A manager need not wait for the agent, whose command is judged again (E11). */
		if (a->checking[i]->queue != QUEUE_ROLE_SEND && is_same_order(a->checking[i], c))
			return true;
	}
	return false;
}

/* Ask HQ for what the command needs of earlier incarnations. False: it can be judged now. */
static bool awaits_history(struct agent *a, const struct agent_command *c,
			   const struct agent_loaded *l, struct agent_effects *out)
{
	if (a->is_fenced || (c->verb == AGENT_VERB_LOOK_UP && c->order_no == NULL))
		return false;
	if (!a->is_history_awaited && agent_want_history(a, c, l, out))
		return true;
	if (!a->is_history_awaited && l->lacks.last == 0)
		return false;
	agent_refuse(out, c, CODE_ORDER_IN_PROGRESS)->lacks_history = true;
	return true;
}

static void note_walk_in(const struct agent_command *c, struct agent_loaded *l)
{
	if (c->verb == AGENT_VERB_SALE)
		l->is_walk_in = c->sale.is_walk_in;
	else
		l->is_walk_in = l->receipt != NULL && entry_is_walk_in(l->receipt);
	if (l->is_walk_in)
		account_init_none(l->account);
}

void agent_on_loaded(struct agent *a, const struct agent_command *c, struct agent_loaded *l,
		     struct agent_effects *out)
{
	bool is_quote = c->verb == AGENT_VERB_SALE && c->is_quote;

	note_walk_in(c, l);
	if (agent_verb_is_own(c->verb)) {
		agent_settle(a, c, l, out);
		return; /* nobody waits for an answer */
	}
	if (is_quote && c->unlisted_staff != NULL)
		agent_refuse_value(out, c, c->unlisted_staff, DETAIL(NULL, NULL));
	else if (is_quote)
		agent_quote(a, c, l, out);
	else if (awaits_history(a, c, l, out))
		;
	else if (c->verb == AGENT_VERB_LOOK_UP)
		agent_look_up(a, c, l, out);
	else if (c->verb == AGENT_VERB_CHANGE_CARD)
		agent_change_card(a, c, l, out);
	else if (answer_known(c, l, out))
		;
	else if (is_in_progress(a, c))
		agent_refuse(out, c, CODE_ORDER_IN_PROGRESS);
	else if (c->unlisted_staff != NULL)
		agent_refuse_value(out, c, c->unlisted_staff, DETAIL(NULL, NULL));
	else
		agent_decide(a, c, l, out);
	assert(out->n > 0 && a->n_pending < AGENT_MAX_PENDING);
	if (out->list[0].kind == AGENT_DO_CHECK_PIN || out->list[0].kind == AGENT_DO_LEARN_PIN ||
	    out->list[0].kind == AGENT_DO_SUM_DAY || out->list[0].kind == AGENT_DO_ASK) {
		a->checking[a->n_checking++] = c;
		return;
	}
	if (l->queued.order_no != NULL && out->list[0].kind == AGENT_DO_ANSWER)
		out->list[0].answer.queue.result = agent_queue_result(a, l, &out->list[0].answer);
	agent_want_forget(a, c);
	if (c->request != AGENT_NO_REQUEST)
		a->pending[a->n_pending++] = c->request; /* E2 */
}

/* End all pending requests by one effect. */
static void finish(struct agent *a, enum agent_effect_kind kind, enum code code,
		   struct agent_effects *out)
{
	struct agent_effect *e;

	memcpy(a->finished, a->pending, a->n_pending * sizeof(a->pending[0]));
	a->n_finished = a->n_pending;
	a->n_pending = 0;
	if (a->n_finished == 0)
		return;
	e = agent_effect_add(out, kind);
	e->finish.n = a->n_finished;
	e->finish.requests = a->finished;
	e->finish.code = code;
}

void agent_on_committed(struct agent *a, struct agent_effects *out)
{
	a->durable = a->head;
	a->durable_days = a->days;
	agent_clock_on_committed(&a->clock);
	sync_out_extend(&a->up, a->durable.seq);
	finish(a, AGENT_DO_RELEASE, CODE_OK, out);
	agent_send_next(a, out);
}

void agent_on_rolled_back(struct agent *a, struct agent_effects *out)
{
	a->head = a->durable;
	a->days = a->durable_days;
	agent_clock_on_rolled_back(&a->clock);
	finish(a, AGENT_DO_REFUSE, CODE_DISK_LOW, out);
}
