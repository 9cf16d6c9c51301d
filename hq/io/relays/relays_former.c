/* Keeps track of former relays. After a store was moved or its relay replaced, the former relay's
 * spool may hold the only copy of some entries. The store has signed them, so HQ accepts them from
 * any relay. HQ reports to a former relay how far they are booked, and nothing else (L5). Called by
 * the other relays*.c. */
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"

#define RETRY_MS 10000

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

static struct hq_former_relay *note_former(struct hq_stream *s, struct hq_region *r,
					   uint64_t spooled_seq, uint64_t down_seq)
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
				       .down.seq = down_seq,
				       .reported_seq = s->up.durable.seq,
				       .due = HQ_DUE_RESUME };
	relays_list_due(s);
	return g;
}

/* A down log can fork only if HQ has been restored, or has continued without a relay's report. A long outage counts
 * too, because it may hide a snapshot (MD21). */
static bool may_have_forked(void)
{
	return relays.h->hq_epoch > 1 || relays.h->n_skips > 0;
}

void relays_former_presents(struct hq_stream *s, struct hq_region *r, const Trib__V1__Present *m)
{
	struct hq_former_relay *g = note_former(s, r, m->spooled->seq, m->down->seq);

	memcpy(g->down.head, m->down->head.data, HEAD_BYTES);
	if (g->down.seq > 0)
		g->branch = HQ_BRANCH_UNKNOWN;
}

static struct { /* one at a time, because a relay presents all its streams at once */
	const struct hq_stream *stream; /* NULL: none is under way */
	uint64_t seq;
} comparison;

static void on_compared(void *ctx, int err, const PGresult *rows, const char *message)
{
	const struct hq_stream *s = comparison.stream;
	struct hq_former_relay *g = ctx;
	uint8_t head[HEAD_BYTES];
	struct log_value v;

	comparison.stream = NULL;
	relays.h->up->on_relay_report();
	if (g->branch != HQ_BRANCH_UNKNOWN || g->down.seq != comparison.seq)
		return;
	if (err < 0 || relays_head_at(rows, g->down.seq, head) < 0) {
		log_event(LOG_LEVEL_ERROR, "down_log_unreadable", "store=%s message=%s", s->code,
			  log_quote(&v, err < 0 ? message : "a message is missing"));
		g->compare_ms = hq_mono_ms() + RETRY_MS;
		return;
	}
	g->branch = head_equal(head, g->down.head) ? HQ_BRANCH_OURS : HQ_BRANCH_ABANDONED;
	if (g->branch == HQ_BRANCH_ABANDONED)
		relays.h->up->branch_abandoned(s, g->down.seq);
}

void relays_former_compare(const struct hq_stream *s)
{
	for (struct hq_former_relay *g = s->former_relays; g != NULL; g = g->next) {
		if (comparison.stream != NULL || g->branch != HQ_BRANCH_UNKNOWN ||
		    g->down.seq > s->down_end.seq || hq_mono_ms() < g->compare_ms ||
		    !may_have_forked())
			continue;
		comparison.stream = s;
		comparison.seq = g->down.seq;
		relays_read_down(relays.h->patient, s, g->down.seq, on_compared, g);
	}
}

bool relays_may_have_branch(const struct hq_stream *s, const struct hq_region *r)
{
	const struct hq_former_relay *g = find(s, r);
	/* A relay that has not reported may have got the store by a move that the restore has lost. */
	bool was_there = s->first_region == r->region || r->is_awaited || g != NULL;

	if (s->region == r->region || !may_have_forked())
		return false;
	if (relays_former_is_linked(g))
		return g->branch != HQ_BRANCH_OURS;
	for (size_t i = 0; i < s->n_moves; i++)
		was_there |= s->moved_to[i] == r->region;
	return was_there && (!r->is_up || r->n_unpresented > 0);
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
		note_former(s, from, s->up.accepted.seq, s->down.acked_seq)->asking.down_seq =
			s->asking.down_seq;
	s->is_presented = false;
	s->asking = (struct hq_asking){ .down_seq = g != NULL ? g->asking.down_seq : 0 };
	if (g != NULL)
		g->asking.down_seq = 0;
	s->due = 0;
	sync_out_close(&s->down);
	if (!relays_former_is_linked(g))
		return;
	g->connection = 0; /* the store returns to a relay that will not present it again */
	relays_open_stream(h, s, g->down.seq);
}
