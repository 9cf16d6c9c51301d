/* Writes the operators' decisions, each in one transaction of the writing connection. Called by the
 * faults, and by hq_op.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

/* Like relays_may_have_branch(), once HQ has compared the two down logs (MD12). */
static bool has_other_branch(const struct hq *h, const struct sim_relay *s, uint32_t stream)
{
	const struct host_tables *t = h->t->streams[stream].t;
	const struct spool_log *log = &s->spool[stream].down;

	if (hq_is_fenced(h, stream) || log->end_seq == 0 || h->w->faults.n_restored == 0)
		return false;
	return log->end_seq > t->n_down ||
	       !head_equal(log->rows[log->end_seq].head, t->down[log->end_seq].head);
}

void hq_command(struct hq *h, enum op_kind kind, uint32_t stream, size_t to)
{
	const struct hq_op op = { .kind = kind, .stream = stream, .to = to };

	if (h->is_on)
		hq_submit(h, heap_copy(&h->w->heap, &op, sizeof(op)));
}

bool hq_write_decision(struct hq *h, struct hq_op *op)
{
	const struct host *b = h->t->streams[op->stream].host;
	struct world *w = h->w;
	bool is_new = op->kind != OP_RECOVERY && op->kind != OP_NOTE_AGAIN;

	if (is_new && !recovery_may_decide(h->recovery))
		return false;
	if (is_new && op->kind >= OP_FENCE &&
	    h->recovery->incarnations[op->stream].late_seq +
			    h->recovery->incarnations[op->stream].revoked_seq !=
		    0)
		return false;
	world_trouble(w);
	switch ((int)op->kind) {
	case OP_RECOVERY:
		if (!hq_write_recovery(h, op))
			return false;
		break;
	case OP_NOTE_AGAIN:
		if (!hq_write_note_again(h))
			return false;
		break;
	case OP_MOVE:
		if (!recovery_may_move_store(h->recovery,
					     (h->awaited >> h->t->region_of[b->store] & 1) != 0))
			return false;
		if (has_other_branch(h, h->t->relay_of[op->to], w->stores[b->store]->stream))
			return false;
		world_say(w, "%s is moved to region %zu", b->id.store, op->to);
		world_mark(w, MARK_MOVED);
		DISK_SET(&h->disk, h->t->region_of[b->store], op->to);
		break;
	case OP_NEW_RELAY:
		/* The operator has given up a machine whose successor has enrolled first. */
		if (h->t->relay_of[w->relays[op->to]->region]->no > op->to)
			return false;
		world_say(w, "relay %zu has region %zu now", op->to, w->relays[op->to]->region);
		world_mark(w, MARK_RELAY_REPLACED);
		DISK_SET(&h->disk, h->t->relay_of[w->relays[op->to]->region], w->relays[op->to]);
		break;
	case OP_FENCE:
		hq_write_fence(h, op);
		break;
	case OP_PROMISE:
		hq_write_fence(h, op);
		DISK_SET(&h->disk, h->t->streams[op->stream].is_promised, true);
		break;
	case OP_CLOSE:
		if (host_is_replaced(w->stores[op->to]) ||
		    h->t->successor_store_of[b->store] != b->store)
			return false;
		hq_write_fence(h, op);
		hq_write_close(h, b->store, op->to);
		break;
	case OP_ALLOW_RELEASE:
		hq_note_release(h, op->stream);
		break;
	case OP_REPAIR:
		if (!hq_write_repair(h, op))
			return false;
		break;
	case OP_RELEASE:
		hq_write_release(h, op->stream, op->member);
		break;
	}
	DISK_SET(&h->disk, h->t->n_decisions, h->t->n_decisions + 1);
	return true;
}

void hq_follow_decisions(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++)
		ingest_set_incarnation_state(h->ingest, i, h->t->streams[i].state);
	hq_recovery_load(h);
	hq_follow_assignments(h);
}
