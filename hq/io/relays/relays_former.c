/* Keeps track of former relays. After a store was moved or its relay replaced, the former relay's
 * spool may hold the only copy of some entries. The store has signed them, so HQ accepts them from
 * any relay. HQ reports to a former relay how far they are booked, and nothing else (L5). Called by
 * the other relays*.c. */
#include "common/io/xalloc.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"

static struct hq_former_relay *find(const struct hq_stream *s, const struct hq_region *r)
{
	struct hq_former_relay *g = s->former_relays;

	while (g != NULL && g->relay != r)
		g = g->next;
	return g;
}

bool relays_former_is_linked(const struct hq_former_relay *g)
{
	return g != NULL && g->relay->is_up && g->connection == g->relay->connection;
}

struct hq_asking *relays_asking(struct hq_stream *s, const struct hq_region *r)
{
	struct hq_former_relay *g = find(s, r);

	if (streams_is_served_by(s, r))
		return s->is_presented ? &s->asking : NULL;
	return relays_former_is_linked(g) ? &g->asking : NULL;
}

void relays_former_presents(struct hq_stream *s, struct hq_region *r, uint64_t spooled_seq,
			    uint64_t down_seq)
{
	struct hq_former_relay *g = find(s, r);

	if (g == NULL) {
		g = xcalloc(1, sizeof(*g));
		g->next = s->former_relays;
		s->former_relays = g;
	}
	*g = (struct hq_former_relay){ .next = g->next,
				       .relay = r,
				       .connection = r->connection,
				       .spooled_seq = spooled_seq,
				       .down_seq = down_seq,
				       .reported_seq = s->up.durable.seq,
				       .due = HQ_DUE_RESUME };
	relays_list_due(s);
}

void relays_former_sent(struct hq_stream *s, const struct hq_region *r, uint64_t last_seq)
{
	struct hq_former_relay *g = find(s, r);

	if (g != NULL && g->spooled_seq < last_seq)
		g->spooled_seq = last_seq;
}

void relays_former_due(struct hq_stream *s, unsigned due)
{
	for (struct hq_former_relay *g = s->former_relays; g != NULL; g = g->next) {
		if (!relays_former_is_linked(g) || g->reported_seq >= g->spooled_seq)
			continue;
		g->due |= due;
		if (due != HQ_DUE_PULL)
			g->reported_seq = s->up.durable.seq;
	}
}

void relays_move_stream(struct hqd *h, struct hq_stream *s, int32_t region)
{
	struct hq_region *from = streams_find_region(h, s->region);
	struct hq_former_relay *g = find(s, streams_find_region(h, region));

	if (s->region == region)
		return;
	s->moved_to = xreallocarray(s->moved_to, s->n_moves + 1, sizeof(*s->moved_to));
	s->moved_to[s->n_moves++] = region;
	streams_set_region(h, s, region);
	if (s->is_presented && from != NULL)
		relays_former_presents(s, from, s->up.accepted.seq, s->down.acked_seq);
	s->is_presented = false;
	s->due = 0;
	sync_out_close(&s->down);
	if (!relays_former_is_linked(g))
		return;
	g->connection = 0; /* the store returns to a relay that will not present it again */
	relays_open_stream(h, s, g->down_seq);
}
