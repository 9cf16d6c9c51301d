/* Steps the relay's core, runs its effects and commits, like step.c and outgoing.c. Called by the
 * relay's other files. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"

#define BATCH_ITEMS 20 /* a batch ends at the first signed head from here on */
#define COMMIT_MS 4

static struct spool_log *log_of(struct sim_relay *s, uint32_t stream, const struct relay_effect *e)
{
	return e->direction == TRIB__V1__DIRECTION__DOWN ? &s->spool[stream].down :
							   &s->spool[stream].up;
}

/* ---- writes ---- */

static void persist(struct sim_relay *s, struct spool_log *log, const struct sync_batch *b,
		    size_t skip)
{
	for (size_t i = skip; i < b->n; i++) {
		struct spool_row *row = &log->rows[b->first_seq + i];

		row->item = b->items[i];
		row->is_signed = i + 1 == b->n;
		chain_next(row[-1].head, row->item.data, row->item.len, row->head);
	}
	DISK_SET(&s->disk, log->end_seq, b->signed_seq);
}

static void rebase(struct sim_relay *s, struct spool_log *log, const struct position *at)
{
	if (s->w->faults.has_pruning && at->seq < log->base_seq)
		world_mark(s->w, MARK_PRUNED_REFILLED);
	disk_touch(&s->disk, log, sizeof(*log));
	disk_touch(&s->disk, log->rows[at->seq].head, HEAD_BYTES);
	log->base_seq = log->end_seq = at->seq;
	memcpy(log->rows[at->seq].head, at->head, HEAD_BYTES);
	world_mark(s->w, MARK_SPOOL_BEGUN);
}

static void on_commit(struct world *w, void *subject, uint64_t n)
{
	struct relay_event ev = { .kind = RELAY_COMMITTED };
	struct sim_relay *s = subject;

	if (s->boot_no != n)
		return;
	if (world_has_mutant(w, MUTANT_RELAYED_EARLY))
		sim_relay_step(s, &ev, NULL);
	fault_relay_point(s, MARK_RELAY_DIED_BEFORE);
	disk_commit(&s->disk);
	for (size_t i = 0; i < WORLD_MAX_HOSTS; i++)
		s->safe_seq[i] = s->spool[i].up.end_seq;
	fault_relay_point(s, MARK_RELAY_DIED_AFTER);
	s->is_committing = false;
	sim_relay_step(s, &ev, NULL);
}

void sim_relay_prune(struct sim_relay *s, uint32_t stream)
{
	struct relay_event ev = sim_relay_event(s, RELAY_PRUNED, stream);
	struct relay_seqs limit = relay_prunable(s->core, ev.node, ev.incarnation);
	struct spooled *x = &s->spool[stream];

	if (s->is_committing ||
	    (limit.up_seq <= x->up.base_seq && limit.down_seq <= x->down.base_seq))
		return;
	if (limit.up_seq > x->up.base_seq)
		DISK_SET(&s->disk, x->up.base_seq, limit.up_seq);
	if (limit.down_seq > x->down.base_seq)
		DISK_SET(&s->disk, x->down.base_seq, limit.down_seq);
	fault_relay_point(s, MARK_RELAY_DIED_BEFORE);
	disk_commit(&s->disk);
	world_mark(s->w, MARK_PRUNED);
	fault_relay_point(s, MARK_RELAY_DIED_AFTER);
	ev.pruned = (struct relay_seqs){ x->up.base_seq, x->down.base_seq };
	sim_relay_step(s, &ev, NULL);
}

/* ---- messages ---- */

static void notify(struct sim_relay *s, enum relay_peer to, enum message_kind kind,
		   struct message *m)
{
	const struct sim_relay_peer *p = &s->peers[m->stream];

	m->kind = kind;
	oracle_on_relay_message(s, to == RELAY_TO_HQ, m);
	if (to == RELAY_TO_HQ)
		net_send_up(s->w, &s->line, m);
	else if (p->host != NULL)
		net_send_down(s->w, &p->host->line, p->connection, m);
}

static struct sync_batch read_batch(struct heap *heap, const struct spool_log *log, uint64_t first,
				    uint64_t end)
{
	ProtobufCBinaryData *items;
	uint64_t last = first;

	while (last < end && (last + 1 - first < BATCH_ITEMS || !log->rows[last].is_signed))
		last++;
	items = heap_room(heap, (last + 1 - first) * sizeof(*items));
	for (uint64_t seq = first; seq <= last; seq++)
		items[seq - first] = log->rows[seq].item;
	return (struct sync_batch){
		.first_seq = first,
		.prev_head = heap_copy(heap, log->rows[first - 1].head, HEAD_BYTES),
		.n = last + 1 - first,
		.items = items,
		.signed_seq = last,
		.signed_head = heap_copy(heap, log->rows[last].head, HEAD_BYTES)
	};
}

/* A SEND is the last effect of its list, so its answer may follow at once. */
static void send_batch(struct sim_relay *s, const struct relay_effect *e, struct message *m)
{
	struct relay_event sent = sim_relay_event(s, RELAY_SENT, m->stream);

	if (e->at.seq <= log_of(s, m->stream, e)->base_seq)
		world_fail(s->w, "%s is to send an item that it has pruned", s->line.name);
	m->batch = read_batch(&s->w->heap, log_of(s, m->stream, e), e->at.seq, e->total);
	notify(s, e->to, MESSAGE_BATCH, m);
	sent.sent = (struct relay_sent){ e->to, m->batch.signed_seq, m->batch.n };
	sim_relay_step(s, &sent, NULL);
}

static bool has_branch_of_host(const struct sim_relay *s, uint32_t stream)
{
	const struct position *at = &s->peers[stream].hello_down;
	const struct spool_log *log = &s->spool[stream].down;

	return at->seq < log->base_seq ||
	       (at->seq <= log->end_seq && head_equal(log->rows[at->seq].head, at->head));
}

void sim_relay_hand_back(struct sim_relay *s, const struct message *cause)
{
	const struct relay_event of = sim_relay_event(s, RELAY_TICK, cause->stream);
	const struct spooled *x = &s->spool[cause->stream];
	struct message m = *cause;
	struct relay_store_view v;

	if (relay_ends(s->core, of.node, of.incarnation, &m.ends) != 0 ||
	    relay_find(s->core, of.node, of.incarnation, &v) != 0)
		return;
	m.is_of_host = v.link == RELAY_STORE_ONLINE;
	if (cause->kind == MESSAGE_ASK_BACK && m.own.seq <= m.ends.pruned_seq)
		world_mark(s->w, MARK_PRUNED_ASKED_BACK);
	if (cause->kind == MESSAGE_ASK_BACK && m.own.seq > m.ends.pruned_seq &&
	    m.own.seq <= x->down.end_seq && (!m.is_of_host || has_branch_of_host(s, m.stream)))
		m.batch = read_batch(&s->w->heap, &x->down, m.own.seq, x->down.end_seq);
	else if (cause->kind == MESSAGE_ASK_BACK && m.own.seq <= m.ends.down_seq)
		notify(s, RELAY_TO_STORE, MESSAGE_ASK_BACK, &m);
	m.peer = x->booked;
	notify(s, RELAY_TO_HQ, MESSAGE_BACK, &m);
}

/* An ack of applied messages also shows HQ that the host is reachable. */
static void send_ack(struct sim_relay *s, const struct relay_effect *e, struct message *m)
{
	m->streams = e->stage == TRIB__V1__STAGE__APPLIED ? 1u << m->stream : 0;
	notify(s, e->to, MESSAGE_ACK, m);
}

static void send_heartbeat(struct sim_relay *s, enum relay_peer to, struct message *m)
{
	if (to == RELAY_TO_HQ)
		m->heard_ms = heap_copy(&s->w->heap, s->heard_ms, sizeof(s->heard_ms));
	notify(s, to, MESSAGE_HEARTBEAT, m);
}

static void send_want(struct sim_relay *s, bool is_passed, const struct wants_asked *want,
		      struct message *m)
{
	m->want = *want;
	m->end.id = want->id;
	m->end.verdict = AGENT_VERDICT_UNREACHED;
	if (!is_passed)
		world_mark(s->w, MARK_RELAY_ANSWERED);
	notify(s, is_passed ? RELAY_TO_HQ : RELAY_TO_STORE,
	       is_passed ? MESSAGE_WANT : MESSAGE_WANT_END, m);
}

static void on_alarm(struct sim_relay *s, enum relay_alarm a, uint32_t stream)
{
	if (a == RELAY_ALARM_HQ_BEHIND && s->w->faults.n_restored > 0)
		return;
	/* A Hello may come again, or later than entries that were written after it. */
	if (a != RELAY_ALARM_STORE_OFFLINE && a != RELAY_ALARM_HQ_OFFLINE &&
	    a != RELAY_ALARM_STALLED && a != RELAY_ALARM_STORE_BEHIND)
		world_fail(s->w, "%s raises %s of stream %u", s->line.name, relay_alarm_name(a),
			   stream);
}

static void run(struct sim_relay *s, const struct relay_effect *e, const struct message *cause)
{
	uint32_t stream = e->node != 0 ? hq_stream_of(s->w->hq, e->node, e->incarnation) : 0;
	struct message m = { .stream = stream, .own = e->at, .peer = e->down };
	struct spooled *x = &s->spool[stream];

	switch (e->kind) {
	case RELAY_DO_PERSIST:
		persist(s, log_of(s, stream, e), &cause->batch, e->skip);
		break;
	case RELAY_DO_REBASE:
		rebase(s, &x->up, &e->at);
		break;
	case RELAY_DO_KEEP_BOOKED:
		DISK_SET(&s->disk, x->booked, cause->own);
		break;
	case RELAY_DO_WELCOME:
		m.peer = x->booked;
		notify(s, RELAY_TO_STORE, MESSAGE_WELCOME, &m);
		break;
	case RELAY_DO_ACK:
		send_ack(s, e, &m);
		break;
	case RELAY_DO_PASS_BOOKED:
		m.own = x->booked;
		notify(s, RELAY_TO_STORE, MESSAGE_BOOKED, &m);
		break;
	case RELAY_DO_PULL:
		notify(s, e->to, MESSAGE_PULL, &m);
		break;
	case RELAY_DO_PULL_PRUNED:
		notify(s, RELAY_TO_HQ, MESSAGE_PULL_PRUNED, &m);
		break;
	case RELAY_DO_PASS_BATCH:
		world_mark(s->w, MARK_PRUNED_PASSED);
		m.batch = cause->batch;
		notify(s, RELAY_TO_STORE, MESSAGE_BATCH, &m);
		break;
	case RELAY_DO_SEND:
		send_batch(s, e, &m);
		break;
	case RELAY_DO_PASS_WANT:
	case RELAY_DO_ANSWER_WANT:
		send_want(s, e->kind == RELAY_DO_PASS_WANT, &cause->want, &m);
		break;
	case RELAY_DO_REFUSE:
		sim_relay_hang_up(s, stream);
		break;
	case RELAY_DO_HEARTBEAT:
		send_heartbeat(s, e->to, &m);
		break;
	case RELAY_DO_HELLO:
	case RELAY_DO_PRESENT:
		notify(s, RELAY_TO_HQ, e->kind == RELAY_DO_HELLO ? MESSAGE_HELLO : MESSAGE_PRESENT,
		       &m);
		break;
	case RELAY_DO_RESTART:
		net_hang_up(s->w, &s->line, s->line.connection);
		break;
	case RELAY_DO_ALARM:
		on_alarm(s, e->alarm, stream);
		break;
	case RELAY_DO_EVIDENCE: /* an alarm follows */
	case RELAY_DO_CREDIT:
	case RELAY_DO_CALM:
		break;
	}
}

/* ---- steps ---- */

static void on_tick(struct world *w, void *subject, uint64_t n)
{
	struct sim_relay *s = subject;
	(void)w;

	if (!s->is_on || s->tick_ms != n)
		return;
	s->tick_ms = 0;
	sim_relay_step(s, &(struct relay_event){ .kind = RELAY_TICK }, NULL);
}

void sim_relay_step(struct sim_relay *s, struct relay_event *ev, const struct message *m)
{
	struct world *w = s->w;
	struct relay_effects effects;

	ev->now_ms = w->now_ms;
	(void)!relay_step(s->core, ev, &effects);
	for (size_t i = 0; i < effects.n; i++)
		run(s, &effects.list[i], m);
	if (disk_has_writes(&s->disk) && !s->is_committing) {
		s->is_committing = true;
		world_after(w, (uint64_t)prng_between(&w->prng, 0, COMMIT_MS), on_commit, s,
			    s->boot_no);
	}
	world_tick_at(w, relay_deadline_ms(s->core), &s->tick_ms, on_tick, s);
}
