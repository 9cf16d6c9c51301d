/* Runs the wants core: its effects become reads, transactions and verdicts, like in
 * hq/io/wants/wants.c. Called by HQ's other files. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/store/host.h"

/* ---- transactions ---- */

static void submit(struct hq *h, enum op_kind kind, const struct wants_effect *e)
{
	struct hq_op *op = heap_alloc(&h->w->heap, sizeof(*op));

	op->kind = kind;
	op->want = e->want;
	op->stream = e->stream;
	op->asked = *e->asked;
	op->amount = e->amount;
	op->ttl_ms = e->ttl_ms;
	hq_set_moves(h, op, e->moves, e->n_moves);
	if (world_has_mutant(h->w, MUTANT_USE_SPLIT) && op->asked.is_part && op->n_moves > 0 &&
	    op->moves[0].principal > 1)
		op->moves[0].principal--;
	hq_submit(h, op);
}

void hq_wants_on_op(struct hq *h, const struct hq_op *op, bool is_done)
{
	struct wants_event ev = { .kind = is_done ? WANTS_STORED : WANTS_FAILED,
				  .want = op->want,
				  .down_seq = op->down_seq };

	if (op->kind >= OP_FACTS)
		return;
	for (size_t i = 0; i < HQ_EARLY_WANTS && op->kind == OP_GRANT && is_done; i++) {
		if (h->early_wants[i] == op->asked.id)
			world_mark(h->w, MARK_WANT_FIRST);
	}
	if (op->kind == OP_RECALL && is_done)
		return; /* the store will answer it */
	if (op->kind == OP_RECALL)
		ev = (struct wants_event){ .kind = WANTS_RECALL_FAILED,
					   .answer = { .stream = op->stream,
						       .account = op->asked.account } };
	hq_want(h, &ev);
}

/* ---- verdicts ---- */

static enum agent_verdict verdict_of(struct hq *h, enum wants_verdict v)
{
	switch (v) {
	case WANTS_ANSWERED:
		world_mark(h->w, MARK_VERDICT_ANSWERED);
		return AGENT_VERDICT_ANSWERED;
	case WANTS_SHORT:
		world_mark(h->w, MARK_VERDICT_SHORT);
		return AGENT_VERDICT_SHORT;
	case WANTS_UNKNOWN:
		world_mark(h->w, MARK_VERDICT_UNKNOWN);
		return AGENT_VERDICT_UNKNOWN;
	case WANTS_HELD:
		return AGENT_VERDICT_HELD;
	case WANTS_LIMIT:
		return AGENT_VERDICT_LIMIT;
	case WANTS_BUSY:
		break;
	}
	return AGENT_VERDICT_BUSY;
}

static void notify(struct hq *h, const struct wants_effect *e)
{
	struct message m = { .kind = MESSAGE_WANT_END };

	m.end.id = e->asked->id;
	m.end.verdict = verdict_of(h, e->verdict);
	m.end.waited_ms = e->waited_ms;
	if (e->verdict == WANTS_HELD)
		world_mark(h->w, e->asked->is_receipt ? MARK_VERDICT_HELD : MARK_VERDICT_LOT_HELD);
	if (!e->asked->is_receipt)
		m.end.facts = hq_facts(h, world_member(h->w, e->asked->account), e->stream);
	else if (e->verdict == WANTS_HELD)
		m.end.facts = hq_holder_facts(h, e->holder);
	hq_send(h, e->stream, &m);
}

/* ---- the core ---- */

static void run(struct hq *h, const struct wants_effect *e)
{
	switch (e->kind) {
	case WANTS_DO_READ:
		hq_read_account(h, e);
		break;
	case WANTS_DO_CHECK_PIN:
		world_fail(h->w, "a PIN is checked, though no member has one");
		break;
	case WANTS_DO_LOCATE:
		hq_read_location(h, e);
		break;
	case WANTS_DO_GRANT:
		submit(h, OP_GRANT, e);
		break;
	case WANTS_DO_RECALL:
		submit(h, OP_RECALL, e);
		break;
	case WANTS_DO_GRANT_RECEIPT:
		submit(h, OP_GRANT_RECEIPT, e);
		break;
	case WANTS_DO_RECALL_RECEIPT:
		submit(h, OP_RECALL_RECEIPT, e);
		break;
	case WANTS_DO_VERDICT:
		notify(h, e);
		break;
	case WANTS_DO_ALARM:
		if (e->alarm == WANTS_ALARM_IGNORED && h->w->slept_ms != 0 &&
		    h->w->now_ms < h->w->slept_ms + WANTS_PATIENCE_MS)
			break; /* pass_a_day() skipped the time to answer */
		if (e->alarm == WANTS_ALARM_REPLAYED)
			break; /* the net doubles some messages */
		world_fail(h->w, "HQ raises %s of %s", wants_alarm_name(e->alarm),
			   h->t->streams[e->stream].host->id.store);
	}
}

static void on_tick(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	struct wants_event ev = { .kind = WANTS_TICK };
	(void)w;

	if (!h->is_on || h->tick_ms != n)
		return;
	h->tick_ms = 0;
	hq_want(h, &ev);
}

void hq_want(struct hq *h, struct wants_event *ev)
{
	struct wants_effects effects;

	ev->now_ms = h->w->now_ms;
	wants_step(h->wants, ev, &effects);
	for (size_t i = 0; i < effects.n; i++)
		run(h, &effects.list[i]);
	world_tick_at(h->w, wants_deadline_ms(h->wants), &h->tick_ms, on_tick, h);
}
