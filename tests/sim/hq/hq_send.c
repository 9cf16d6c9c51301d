/* Sends relays what is due, like relays_send.c and relays_former.c. Called by HQ's other files. */
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"

#define DOWN_BATCH 20 /* messages */

static bool has_presented(const struct hq *h, const struct sim_relay *s, uint32_t stream)
{
	return (h->relays[s->no].presented >> stream & 1) != 0;
}

bool hq_is_reachable(const struct hq *h, uint32_t stream)
{
	const struct hq_link *l = &h->links[stream];
	uint64_t up_ms = MAX(h->relays[l->home->no].up_ms, l->linked_ms);

	return !hq_is_fenced(h, stream) && has_presented(h, l->home, stream) &&
	       h->w->now_ms < MAX(l->heard_ms, up_ms) + HQ_REACH_MS;
}

bool hq_may_recall(const struct hq *h, uint32_t stream)
{
	return hq_is_reachable(h, stream) && !recovery_is_stalled(h->recovery, stream);
}

void hq_send_to(struct hq *h, struct sim_relay *s, const struct message *m)
{
	oracle_on_hq_message(s, m);
	net_send_down(h->w, &s->line, h->relays[s->no].connection, m);
}

void hq_send(struct hq *h, uint32_t stream, struct message *m)
{
	m->stream = stream;
	hq_send_to(h, h->links[stream].home, m);
}

void hq_send_all(struct hq *h, uint32_t stream, struct message *m)
{
	m->stream = stream;
	for (size_t i = 0; i < h->w->n_relays; i++) {
		if (has_presented(h, h->w->relays[i], stream))
			hq_send_to(h, h->w->relays[i], m);
	}
}

void hq_send_ack(struct hq *h, uint32_t stream)
{
	struct message m = { .kind = MESSAGE_BOOKED, .own = h->links[stream].up.durable };

	hq_send_all(h, stream, &m);
}

struct sync_batch hq_down_batch(struct world *w, const struct host_tables *t, uint64_t first,
				uint64_t end)
{
	uint64_t n = end - first + 1;
	ProtobufCBinaryData *items;

	n = n < DOWN_BATCH ? n : DOWN_BATCH;
	items = heap_room(&w->heap, n * sizeof(*items));
	for (uint64_t i = 0; i < n; i++) {
		const struct down_row *row = &t->down[first + i];

		items[i] = (ProtobufCBinaryData){ row->len, (uint8_t *)(uintptr_t)row->bytes };
	}
	return (struct sync_batch){
		.first_seq = first,
		.prev_head = heap_copy(&w->heap, t->down[first - 1].head, HEAD_BYTES),
		.n = n,
		.items = items,
		.signed_seq = first + n - 1,
		.signed_head = heap_copy(&w->heap, t->down[first + n - 1].head, HEAD_BYTES)
	};
}

void hq_send_down(struct hq *h, uint32_t stream)
{
	struct hq_link *l = &h->links[stream];
	const struct host_tables *t = h->t->streams[stream].t;
	uint64_t first;

	while ((first = sync_out_next(&l->down)) != 0) {
		struct message m = { .kind = MESSAGE_BATCH };

		m.batch = hq_down_batch(h->w, t, first, l->down.end_seq);
		if (world_has_mutant(h->w, MUTANT_DOWN_TO_ALL))
			hq_send_all(h, stream, &m);
		else
			hq_send(h, stream, &m);
		sync_out_sent(&l->down, m.batch.signed_seq);
	}
}

void hq_resume(struct hq *h, struct sim_relay *s, uint32_t stream)
{
	struct hq_link *l = &h->links[stream];
	const struct message m = { .kind = MESSAGE_RESUME,
				   .stream = stream,
				   .own = l->up.durable,
				   .peer.seq = l->down.end_seq };

	if (!has_presented(h, s, stream))
		return;
	hq_send_to(h, s, &m);
	if (s != l->home || l->down.is_open)
		return;
	if (sync_out_open(&l->down, h->relays[s->no].down_seq[stream]) < 0 &&
	    h->w->faults.n_restored == 0)
		world_fail(h->w, "%s has down messages that HQ does not have", s->line.name);
	wants_forgive(h->wants, stream);
	hq_send_down(h, stream);
}

/* ---- who serves whom ---- */

struct sim_relay *hq_relay_of(const struct hq *h, uint32_t stream)
{
	return h->t->relay_of[h->t->region_of[h->t->streams[stream].host->store]];
}

static void send_roster(struct hq *h, struct sim_relay *s)
{
	struct message m = { .kind = MESSAGE_ROSTER };

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (hq_is_fenced(h, i) && world_has_mutant(h->w, MUTANT_ENDING_UNLISTED))
			continue;
		if (h->t->streams[i].state == INCARNATION_REVOKED ||
		    h->recovery->incarnations[i].revoked_seq != 0)
			continue;
		m.streams |= (uint32_t)(h->links[i].home == s) << i;
	}
	if (m.streams != h->relays[s->no].roster)
		hq_send_to(h, s, &m);
	h->relays[s->no].roster = m.streams;
}

void hq_follow_assignments(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		struct hq_link *l = &h->links[i];

		if (l->home == hq_relay_of(h, i))
			continue;
		l->home = hq_relay_of(h, i);
		world_trouble(h->w);
		sync_out_close(&l->down);
		hq_resume(h, l->home, i);
	}
	for (size_t i = 0; i < h->w->n_relays; i++)
		send_roster(h, h->w->relays[i]);
}
