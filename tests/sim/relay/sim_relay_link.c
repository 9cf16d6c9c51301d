/* Makes events of what a relay gets, like store_messages.c and hq_messages.c. Called by net.c. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"

#define RETRY_MS 1000

struct relay_event sim_relay_event(const struct sim_relay *s, enum relay_event_kind kind,
				   uint32_t stream)
{
	const struct agent_identity *id =
		&s->w->hq->t->streams[stream].host->id; /* its certificate */

	return (struct relay_event){ .kind = kind,
				     .node = id->node,
				     .incarnation = id->incarnation };
}

static const uint8_t *head_at(const struct spool_log *log, uint64_t seq)
{
	return seq >= log->base_seq && seq <= log->end_seq ? log->rows[seq].head : NULL;
}

static struct relay_batch batch_of(const struct spool_log *log, const struct sync_batch *b)
{
	return (struct relay_batch){ .batch = b,
				     .bytes = b->n,
				     .own_head = head_at(log, b->signed_seq) };
}

/* ---- hosts ---- */

void sim_relay_hang_up(struct sim_relay *s, uint32_t stream)
{
	struct sim_relay_peer *p = &s->peers[stream];

	if (p->host != NULL)
		net_hang_up(s->w, &p->host->line, p->connection);
	*p = (struct sim_relay_peer){ 0 };
}

static bool is_admitted(const struct sim_relay *s, const struct message *m)
{
	uint32_t newest = s->peers[m->stream].connection;

	return s->is_on && (s->roster >> m->stream & 1) != 0 &&
	       (m->kind == MESSAGE_HELLO ? m->connection >= newest : m->connection == newest);
}

void sim_relay_on_host_message(struct sim_relay *s, struct host *b, const struct message *m)
{
	struct relay_event ev = sim_relay_event(s, RELAY_STORE_HEARD, m->stream);

	if (!is_admitted(s, m)) {
		net_hang_up(s->w, &b->line, m->connection);
		return;
	}
	switch ((int)m->kind) {
	case MESSAGE_HELLO:
		if (m->run != NULL && !sim_relay_takes_duplicate(s, b, m))
			return;
		s->peers[m->stream] = (struct sim_relay_peer){ b, m->connection, m->peer };
		ev.kind = RELAY_STORE_HELLO;
		ev.hello = (struct relay_hello){ .window_bytes = NET_WINDOW_BYTES,
						 .journal_seq = m->own.seq,
						 .down_seq = m->peer.seq };
		break;
	case MESSAGE_BATCH:
		ev.kind = RELAY_STORE_BATCH;
		ev.batch = batch_of(&s->spool[m->stream].up, &m->batch);
		break;
	case MESSAGE_ACK:
	case MESSAGE_PULL:
		ev.kind = m->kind == MESSAGE_ACK ? RELAY_STORE_ACK : RELAY_STORE_PULL;
		ev.seq = m->own.seq;
		break;
	case MESSAGE_BACK:
		sim_relay_hand_back(s, m);
		break;
	case MESSAGE_WANT:
		ev.kind = RELAY_STORE_WANT;
		break;
	case MESSAGE_HEARTBEAT:
		if (m->run != NULL && !sim_relay_takes_claim(s, b, m))
			ev.kind = RELAY_STORE_GONE;
		else
			s->heard_ms[m->stream] = s->w->now_ms;
		break;
	}
	sim_relay_step(s, &ev, m);
}

/* ---- HQ ---- */

static void try_again(struct world *w, void *subject, uint64_t n)
{
	struct sim_relay *s = subject;
	(void)w;

	if (s->is_on && s->boot_no == n)
		sim_relay_connect(s);
}

static void connect_later(struct sim_relay *s)
{
	world_after(s->w, (uint64_t)prng_between(&s->w->prng, 100, RETRY_MS), try_again, s,
		    s->boot_no);
	sim_relay_step(s, &(struct relay_event){ .kind = RELAY_HQ_GONE }, NULL);
}

void sim_relay_connect(struct sim_relay *s)
{
	if (s->line.is_cut) {
		connect_later(s);
		return;
	}
	s->line.connection = ++s->w->net.connections;
	sim_relay_step(s, &(struct relay_event){ .kind = RELAY_HQ_UP }, NULL);
}

void sim_relay_on_lost(struct sim_relay *s, uint32_t connection)
{
	if (connection == 0 || s->line.connection != connection)
		return;
	s->line.connection = 0;
	world_trouble(s->w);
	connect_later(s);
}

void sim_relay_on_hq_message(struct sim_relay *s, const struct message *m)
{
	struct relay_event ev = sim_relay_event(s, RELAY_HQ_HEARD, m->stream);
	const struct sim_relay_peer *p = &s->peers[m->stream];
	const struct spooled *x = &s->spool[m->stream];

	if (s->line.connection != m->connection)
		return;
	switch ((int)m->kind) {
	case MESSAGE_WELCOME:
		ev.kind = RELAY_HQ_WELCOME;
		ev.credit = (struct relay_credit){ .total = NET_WINDOW_BYTES };
		break;
	case MESSAGE_ROSTER:
		sim_relay_apply_roster(s, m->streams);
		break;
	case MESSAGE_RESUME:
	case MESSAGE_BOOKED:
		ev.kind = m->kind == MESSAGE_RESUME ? RELAY_HQ_RESUME : RELAY_HQ_ACK;
		ev.booked = (struct relay_booked){ .at = m->own,
						   .own_head = head_at(&x->up, m->own.seq),
						   .down_seq = m->peer.seq };
		break;
	case MESSAGE_BATCH:
		ev.kind = RELAY_HQ_BATCH;
		ev.batch = batch_of(&x->down, &m->batch);
		break;
	case MESSAGE_PULL:
		ev.kind = RELAY_HQ_PULL;
		ev.seq = m->own.seq;
		break;
	case MESSAGE_ASK_BACK:
		sim_relay_hand_back(s, m);
		break;
	case MESSAGE_BACKUP:
		ev.kind = RELAY_HQ_BACKUP;
		ev.backup = (struct relay_backup){ .up = m->own,
						   .down = m->peer,
						   .applied_seq = m->ends.applied_seq };
		if (x->is_known) {
			ev.backup.own_up_head = head_at(&x->up, m->own.seq);
			ev.backup.own_down_head = head_at(&x->down, m->peer.seq);
		}
		break;
	case MESSAGE_WANT_END:
		if (p->host != NULL)
			net_send_down(s->w, &p->host->line, p->connection, m);
		break;
	}
	sim_relay_step(s, &ev, m);
	if (m->kind == MESSAGE_BACKUP)
		sim_relay_prune(s, m->stream);
}
