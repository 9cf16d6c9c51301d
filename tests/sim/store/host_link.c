/* The host's end of its link, like uplink.c, uplink_receive.c and uplink_want.c. Called by net.c
 * and by the host's other files. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/setup.h"
#include "tests/sim/store/host.h"

#define BATCH_MAX 40 /* entries */
#define RETRY_MS 2000

void host_send(struct host *b, struct message *m)
{
	m->stream = b->stream;
	net_send_up(b->w, &b->line, m);
}

void host_send_hello(struct host *b)
{
	struct message m = { .kind = MESSAGE_HELLO,
			     .own = b->agent->durable,
			     .peer = b->agent->down.durable,
			     .run = host_named_run(b) };

	host_send(b, &m);
}

/* ---- the connection ---- */

static void try_again(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	(void)w;

	if (b->is_on && b->boot_no == n)
		host_connect(b);
}

static void connect_later(struct host *b)
{
	world_after(b->w, (uint64_t)prng_between(&b->w->prng, 100, RETRY_MS), try_again, b,
		    b->boot_no);
}

void host_connect(struct host *b)
{
	struct agent_event ev = { .kind = AGENT_EV_LINK_UP };

	if (b->line.connection != 0 || b->agent->is_rolled_back)
		return;
	if (b->line.is_cut) {
		connect_later(b);
		return;
	}
	b->line.connection = ++b->w->net.connections;
	(void)host_step(b, &ev);
	host_settle(b);
}

void host_on_lost(struct host *b, uint32_t connection)
{
	struct agent_event ev = { .kind = AGENT_EV_LINK_LOST };

	if (!b->is_on || b->line.connection != connection || connection == 0)
		return;
	b->line.connection = 0;
	b->has_send = false;
	world_trouble(b->w);
	connect_later(b);
	(void)host_step(b, &ev);
	host_settle(b);
}

bool host_is_served(const struct host *b)
{
	const struct sim_relay *s = b->line.sim_relay;
	const struct hq *h = b->w->hq;

	return b->is_on && !b->line.is_cut && agent_is_linked(b->agent, b->w->now_ms) && h->is_on &&
	       s == hq_relay_of(h, b->stream) && s == h->links[b->stream].home && !s->line.is_cut &&
	       s->line.connection == h->relays[s->no].connection &&
	       h->links[b->stream].down.is_open &&
	       (host_is_replaced(b) ||
		(hq_is_reachable(h, b->stream) && hq_is_log_open(h, b->stream)));
}

/* ---- another relay ---- */

/* The question and HQ's answer take one step here. */
static void ask_for_assignment(struct host *b)
{
	struct hq *h = b->w->hq;

	if (b->line.is_cut || !h->is_on || h->links[b->stream].home == b->line.sim_relay)
		return;
	b->line.sim_relay = h->links[b->stream].home;
	world_mark(b->w, host_is_replaced(b) ? MARK_OLD_HOST_ASSIGNED : MARK_ASSIGNED);
	discovery_init(&b->discovery, b->w->now_ms);
	host_on_lost(b, b->line.connection);
}

static void look(struct world *w, void *subject, uint64_t n)
{
	struct host *b = subject;
	const struct discovery_look l = { .now_ms = w->now_ms,
					  .is_linked = agent_is_linked(b->agent, w->now_ms),
					  .stored_seq = b->agent->durable.seq,
					  .booked_seq = b->agent->booked_seq };

	if (!b->is_on || b->boot_no != n)
		return;
	world_after(w, DISCOVERY_LOOK_MS, look, b, n);
	if (discovery_is_due(&b->discovery, &l))
		ask_for_assignment(b);
	host_fetch_history(b);
	if (agent_needs_next_incarnation(b->agent))
		host_ask_for_incarnation(b);
}

void host_discover(struct host *b)
{
	discovery_init(&b->discovery, b->w->now_ms);
	world_after(b->w, DISCOVERY_LOOK_MS, look, b, b->boot_no);
}

/* ---- entries up ---- */

static void build_batch(struct host *b, uint64_t first, uint64_t n, struct sync_batch *ret)
{
	ProtobufCBinaryData *items = heap_room(&b->w->heap, n * sizeof(*items));

	for (uint64_t i = 0; i < n; i++) {
		const struct entry_row *row = &b->t->entries[first + i];

		items[i] = (ProtobufCBinaryData){ row->len, (uint8_t *)(uintptr_t)row->bytes };
	}
	*ret = (struct sync_batch){
		.first_seq = first,
		.prev_head = heap_copy(&b->w->heap, b->t->entries[first - 1].head, HEAD_BYTES),
		.n = n,
		.items = items,
		.signed_seq = first + n - 1,
		.signed_head =
			heap_copy(&b->w->heap, b->t->entries[first + n - 1].head, HEAD_BYTES),
	};
}

void host_send_entries(struct host *b)
{
	while (b->has_send && b->agent->link == AGENT_LINK_OPEN) {
		struct message m = { .kind = MESSAGE_BATCH };
		struct agent_event ev = { .kind = AGENT_EV_BATCH_SENT };
		uint64_t first = sync_out_next(&b->agent->up), n;

		b->has_send = false;
		if (first == 0)
			return;
		n = b->agent->up.end_seq - first + 1;
		if (n > BATCH_MAX)
			n = BATCH_MAX;
		if (prng_chance(&b->w->prng, 200)) /* a batch may end at any entry */
			n = (uint64_t)prng_between(&b->w->prng, 1, (int64_t)n);
		build_batch(b, first, n, &m.batch);
		host_send(b, &m);
		ev.sent.last_seq = m.batch.signed_seq;
		ev.sent.bytes = n;
		(void)host_step(b, &ev);
	}
	b->has_send = false;
}

/* ---- wants ---- */

void host_send_want(struct host *b, const struct agent_want *want)
{
	struct message m = { .kind = MESSAGE_WANT };
	struct wants_asked *x = &m.want;

	*x = (struct wants_asked){ .id = want->id,
				   .ttl_ms = want->ttl_ms,
				   .is_receipt = want->receipt.store != NULL,
				   .unit = want->need.unit,
				   .shortfall = want->need.amount,
				   .lot = want->need.lot,
				   .is_part = want->need.is_part,
				   .after_seq = want->need.lot != 0 ? b->agent->head.seq : 0,
				   .today = want->today,
				   .takes_less = want->need.takes_less,
				   .is_pin_open = want->is_pin_open };
	memcpy(x->account, want->account, ACCOUNT_ID_BYTES);
	if (want->need.item != NULL)
		strncpy(x->item, want->need.item, sizeof(x->item) - 1);
	if (x->is_receipt) {
		strncpy(x->receipt.store, want->receipt.store, sizeof(x->receipt.store) - 1);
		if (want->receipt.node != 0)
			setup_store_code(setup_store_of(want->receipt.node), x->receipt.store);
		x->receipt.incarnation = want->receipt.incarnation;
		x->receipt.seq = want->receipt.seq;
		if (want->receipt.order_no != NULL)
			strncpy(x->receipt.order_no, want->receipt.order_no,
				sizeof(x->receipt.order_no) - 1);
	}
	if (want->rounds > 1)
		world_mark(b->w, MARK_WANT_AGAIN);
	host_send(b, &m);
}

static void on_want_end(struct host *b, const struct message *m)
{
	struct agent_event ev = { .kind = AGENT_EV_WANT_ENDED };

	ev.ended.id = m->end.id;
	ev.ended.verdict = m->end.verdict;
	ev.ended.is_total_known = m->end.verdict != AGENT_VERDICT_UNREACHED;
	ev.ended.waited_ms = m->end.waited_ms;
	if (m->end.facts != NULL && m->end.facts->account_type == NULL) { /* a receipt's holder */
		ev.ended.holder = m->end.facts->holders[0]->store;
		ev.ended.holder_since_ms = m->end.facts->holders[0]->offline_since_ms;
	} else if (m->end.facts != NULL) {
		ev.ended.down_seq = m->end.facts->down_seq;
		host_learn(b, m->end.facts);
	}
	(void)host_step(b, &ev);
}

/* ---- what the relay says ---- */

/* What HQ or the relay says of our journal, with our own head at that entry for comparison. */
struct agent_claim host_claim_of(struct host *b, const struct position *at)
{
	struct agent_claim c = { .present = true, .at = *at };

	if (at->seq <= b->t->n_entries)
		c.own_head = b->t->entries[at->seq].head;
	b->claimed = *at;
	return c;
}

static void on_welcome(struct host *b, const struct message *m)
{
	struct agent_event ev = { .kind = AGENT_EV_WELCOME };

	ev.welcome.relayed = host_claim_of(b, &m->own);
	if (m->peer.seq > 0)
		ev.welcome.booked = host_claim_of(b, &m->peer);
	ev.welcome.window_bytes = NET_WINDOW_BYTES;
	ev.welcome.clock_ms = world_wall_ms(b->w);
	ev.steady_ms = (uint64_t)world_wall_ms(b->w);
	if (host_step(b, &ev) < 0) /* a second Welcome: give this connection up */
		host_on_lost(b, b->line.connection);
	host_on_welcomed(b);
}

static void on_ack(struct host *b, const struct message *m)
{
	struct agent_event ev = { .kind = AGENT_EV_ACK, .ack = { .seq = m->own.seq } };

	ev.ack.is_booked = m->kind == MESSAGE_BOOKED;
	if (ev.ack.is_booked)
		ev.ack.booked = host_claim_of(b, &m->own);
	if (host_step(b, &ev) < 0)
		host_on_lost(b, b->line.connection);
}

static void on_batch(struct host *b, const struct message *m)
{
	struct agent_event ev = { .kind = AGENT_EV_DOWN_BATCH, .down = m->batch };
	int r;

	b->down = &m->batch;
	if (m->batch.signed_seq <= b->t->n_down)
		world_mark(b->w, MARK_DOWN_DUPLICATE);
	r = host_step(b, &ev);
	b->down = NULL;
	if (r < 0)
		host_on_lost(b, b->line.connection);
}

static void hand_back(struct host *b, uint64_t first)
{
	struct message m = { .kind = MESSAGE_BACK };

	if (first > b->t->n_down)
		return;
	world_mark(b->w, MARK_HOST_HANDED_BACK);
	m.batch = hq_down_batch(b->w, b->t, first, b->t->n_down);
	host_send(b, &m);
}

void host_on_message(struct host *b, const struct message *m)
{
	struct agent_event ev = { .kind = AGENT_EV_HEARD, .heard_clock_ms = world_wall_ms(b->w) };

	if (!b->is_on || b->line.connection != m->connection)
		return;
	switch (m->kind) {
	case MESSAGE_WELCOME:
		on_welcome(b, m);
		break;
	case MESSAGE_ACK:
	case MESSAGE_BOOKED:
		on_ack(b, m);
		break;
	case MESSAGE_BATCH:
		on_batch(b, m);
		break;
	case MESSAGE_PULL:
		ev = (struct agent_event){ .kind = AGENT_EV_PULL, .pull_from = m->own.seq };
		if (host_step(b, &ev) < 0)
			host_on_lost(b, b->line.connection);
		break;
	case MESSAGE_WANT_END:
		on_want_end(b, m);
		break;
	case MESSAGE_HEARTBEAT:
		(void)host_step(b, &ev);
		break;
	case MESSAGE_ASK_BACK:
		hand_back(b, m->own.seq);
		break;
	case MESSAGE_CHALLENGE:
		host_on_challenge(b);
		break;
	case MESSAGE_TURNED_AWAY:
		host_on_turned_away(b, m->run);
		break;
	case MESSAGE_HELLO: /* these are not for a host */
	case MESSAGE_ROSTER:
	case MESSAGE_BACK:
	case MESSAGE_PRESENT:
	case MESSAGE_BACKUP:
	case MESSAGE_PULL_PRUNED:
	case MESSAGE_RESUME:
	case MESSAGE_WANT:
		break;
	}
	host_settle(b);
}
