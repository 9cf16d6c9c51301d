/* Receives what relays send to HQ, like relays.c and relays_batch.c. Called by net.c. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

static void on_hello(struct hq *h, struct sim_relay *s, const struct message *m)
{
	h->relays[s->no] = (struct hq_relay){ .connection = m->connection,
					      .roster = UINT32_MAX,
					      .up_ms = h->w->now_ms };
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (h->links[i].home == s)
			sync_out_close(&h->links[i].down);
	}
	if (h->t->relay_of[s->region] == s && (h->awaited >> s->region & 1) != 0) {
		h->awaited &= ~(1u << s->region);
		h->recovery->news_ms = h->w->now_ms;
	}
	hq_send_to(h, s, &(struct message){ .kind = MESSAGE_WELCOME });
	hq_follow_assignments(h);
}

static void on_present(struct hq *h, struct sim_relay *s, const struct message *m)
{
	h->relays[s->no].presented |= 1u << m->stream;
	h->relays[s->no].down_seq[m->stream] = m->peer.seq;
	h->relays[s->no].asking[m->stream] = (struct hq_asking){ .down_seq = m->peer.seq };
	hq_recovery_wake(h);
	if (h->links[m->stream].home == s)
		sync_out_close(&h->links[m->stream].down);
	hq_resume(h, s, m->stream);
}

/* We need not copy the batch's items: they stay valid until the chain ends. */
static struct ingest_batch *take_batch(struct hq *h, uint32_t stream, const struct sync_batch *b,
				       size_t skip)
{
	struct ingest_batch *x = heap_alloc(&h->w->heap, sizeof(*x));

	x->stream = stream;
	x->first_seq = b->first_seq + skip;
	x->n = b->n - skip;
	x->items = b->items + skip;
	x->heads = (const uint8_t(*)[HEAD_BYTES])(b->heads + skip);
	return x;
}

static const uint8_t *own_head(const struct hq *h, uint32_t stream, uint64_t seq)
{
	const struct host_tables *t = h->t->streams[stream].t;

	return seq <= t->n_entries ? t->entries[seq].head : NULL;
}

static void on_batch(struct hq *h, uint32_t stream, bool is_home, const struct sync_batch *sent)
{
	struct sync_batch batch = *sent;
	const struct sync_batch *b = &batch;
	struct sync_in *up = &h->links[stream].up;
	struct message pull = { .kind = MESSAGE_PULL };
	struct sync_judged j;

	batch.heads = heap_alloc(&h->w->heap, b->n * HEAD_BYTES);
	sync_in_batch(up, b, &j);
	if (j.verdict == SYNC_COMPARE)
		j.verdict = sync_in_compared(up, b, own_head(h, stream, j.compare_seq));
	switch (j.verdict) {
	case SYNC_PERSIST:
		if (j.skip > 0)
			world_mark(h->w, MARK_UP_DUPLICATE);
		if (!is_home)
			world_mark(h->w, MARK_OLD_SPOOL);
		ingest_push(h->ingest, take_batch(h, stream, b, j.skip));
		hq_kick(h);
		break;
	case SYNC_DUPLICATE:
		world_mark(h->w, MARK_UP_DUPLICATE);
		hq_send_ack(h, stream);
		break;
	case SYNC_GAP:
		world_mark(h->w, MARK_UP_GAP);
		pull.own.seq = j.pull_from;
		hq_send_all(h, stream, &pull);
		break;
	case SYNC_COMPARE:
	case SYNC_FORK:
	case SYNC_TAMPERED:
	case SYNC_STOPPED:
		world_fail(h->w, "%s.%u has two histories", h->t->streams[stream].host->id.store,
			   h->t->streams[stream].host->id.incarnation);
	}
}

static void mark_queued(struct hq *h, const struct wants_asked *asked)
{
	uint32_t *last = &h->wanted_by[world_member(h->w, asked->account)];

	if (wants_is_waiting(h->wants, asked->account) && *last != asked->stream)
		world_mark(h->w, MARK_WANT_QUEUED);
	*last = asked->stream;
}

static void on_want(struct hq *h, uint32_t stream, const struct wants_asked *asked)
{
	struct wants_event ev = { .kind = WANTS_ASKED, .asked = *asked };

	if (hq_is_fenced(h, stream) || !hq_is_log_open(h, stream))
		return;
	ev.asked.stream = stream;
	if (!asked->is_receipt)
		mark_queued(h, &ev.asked);
	ev.asked.n_uncovered = ingest_n_transits(h->ingest, stream);
	hq_want(h, &ev);
}

/* What only the stream's own relay may say. */
static void on_home_message(struct hq *h, const struct message *m)
{
	struct hq_link *l = &h->links[m->stream];

	if (m->kind == MESSAGE_ACK && m->streams != 0 && !hq_is_reachable(h, m->stream))
		wants_forgive(h->wants, m->stream);
	if (m->kind == MESSAGE_ACK && m->streams != 0)
		l->linked_ms = h->w->now_ms;
	/* A real down log begins with the store's settings, whose ack would have come before. */
	if (m->kind == MESSAGE_WANT && l->down.end_seq == 0)
		l->linked_ms = h->w->now_ms;
	if (m->kind == MESSAGE_ACK)
		(void)sync_out_ack(&l->down, m->own.seq);
	if (m->kind == MESSAGE_PULL && sync_out_pull(&l->down, m->own.seq))
		hq_send_down(h, m->stream);
	if (m->kind == MESSAGE_PULL_PRUNED && l->down.is_open && m->own.seq <= l->down.sent_seq)
		hq_send(h, m->stream,
			&(struct message){ .kind = MESSAGE_BATCH,
					   .batch = hq_down_batch(h->w, h->t->streams[m->stream].t,
								  m->own.seq, l->down.sent_seq) });
	if (m->kind == MESSAGE_WANT)
		on_want(h, m->stream, &m->want);
}

void hq_on_message(struct world *w, struct sim_relay *s, const struct message *m)
{
	struct hq *h = w->hq;
	uint32_t newest = h->relays[s->no].connection;
	bool is_home = h->links[m->stream].home == s;

	if (!h->is_on ||
	    (m->kind == MESSAGE_HELLO ? m->connection < newest : m->connection != newest)) {
		net_hang_up(w, &s->line, m->connection);
		return;
	}
	for (uint32_t i = 0; i < h->t->n_streams && m->heard_ms != NULL; i++) {
		if (m->heard_ms[i] > h->links[i].heard_ms && h->links[i].home == s)
			h->links[i].heard_ms = m->heard_ms[i];
	}
	if (m->kind == MESSAGE_HELLO)
		on_hello(h, s, m);
	else if (m->kind == MESSAGE_PRESENT)
		on_present(h, s, m);
	else if (m->kind == MESSAGE_BACK)
		hq_on_back(h, s, m);
	else if (m->kind == MESSAGE_HEARTBEAT)
		hq_send_to(h, s, m);
	else if (m->kind == MESSAGE_BATCH &&
		 (is_home || !world_has_mutant(w, MUTANT_SPOOL_REFUSED)))
		on_batch(h, m->stream, is_home, &m->batch);
	else if (is_home)
		on_home_message(h, m);
}
