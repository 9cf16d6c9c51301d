/* Keeps the slices that are in transit to stores (G8); called by the rest of ingest and by io. */
#include <assert.h>
#include <string.h>

#include "hq/core/ingest_private.h"

/* Each stream has a list of its slices in transit, in the order of its down log:
 *
 *   transit ──> ... covered by the groups that are out ... ──> covering ──> ... ──> last_transit */

void ingest_set_down(struct ingest *g, uint32_t stream, uint64_t down_seq)
{
	assert(stream < g->n_streams);
	g->streams[stream].down_seq = down_seq;
}

uint32_t ingest_n_transits(const struct ingest *g, uint32_t stream)
{
	return g->streams[stream].n_transits;
}

uint32_t ingest_transit_room(const struct ingest *g)
{
	return INGEST_MAX_TRANSITS - g->n_transits;
}

int ingest_add_transit(struct ingest *g, uint32_t stream, const struct transit *t)
{
	struct ingest_stream *s = &g->streams[stream];
	uint32_t i = g->free_transit; /* index + 1 of a free slot that was used before; 0: none */

	assert(stream < g->n_streams && s->state == INCARNATION_ACTIVE);
	if (g->n_transits == INGEST_MAX_TRANSITS)
		return ERR_FULL;
	if (i != 0)
		g->free_transit = g->transits[i - 1].next;
	else
		i = g->n_transits + 1; /* the first n_transits slots are all in use */
	g->transits[i - 1].t = *t;
	g->transits[i - 1].next = 0;
	if (s->last_transit != 0) {
		assert(g->transits[s->last_transit - 1].t.down_seq <= t->down_seq);
		g->transits[s->last_transit - 1].next = i;
	} else {
		s->transit = i;
	}
	s->last_transit = i;
	s->n_transits++;
	g->n_transits++;
	return 0;
}

/* Remove the oldest slice from the stream's list. */
static void drop_oldest(struct ingest *g, struct ingest_stream *s)
{
	uint32_t i = s->transit;

	s->transit = g->transits[i - 1].next;
	if (s->transit == 0)
		s->last_transit = 0;
	g->transits[i - 1].next = g->free_transit;
	g->free_transit = i;
	s->n_transits--;
	g->n_transits--;
}

void ingest_forget_transits(struct ingest *g)
{
	for (uint32_t i = 0; i < g->n_streams; i++) {
		while (g->streams[i].transit != 0)
			drop_oldest(g, &g->streams[i]);
		g->streams[i].covering = 0;
	}
}

size_t ingest_count_covered(const struct ingest *g, const struct ingest_stream *s,
			    uint64_t down_seq)
{
	size_t n = 0;

	for (uint32_t i = s->covering; i != 0 && g->transits[i - 1].t.down_seq <= down_seq;
	     i = g->transits[i - 1].next)
		n++;
	return n;
}

void ingest_cover(struct ingest *g, struct cursor_row *c, uint64_t down_seq)
{
	struct ingest_stream *s = &g->streams[c->stream];

	for (; s->covering != 0 && g->transits[s->covering - 1].t.down_seq <= down_seq;
	     s->covering = g->transits[s->covering - 1].next) {
		const struct transit *t = &g->transits[s->covering - 1].t;
		struct holding_key key;

		memset(&key, 0, sizeof(key));
		key.node = holder_of(c->store, c->incarnation);
		key.lot = t->lot;
		key.unit = t->unit;
		memcpy(key.account, t->account, ACCOUNT_ID_BYTES);
		ingest_add_holding(&g->now->group, &key, t->principal, t->bonus)->may_be_new = true;
		c->covered_seq = t->down_seq;
		c->n_covered++;
	}
}

void ingest_drop_covered(struct ingest *g, const struct cursor_row *c)
{
	struct ingest_stream *s = &g->streams[c->stream];

	for (size_t i = 0; i < c->n_covered; i++)
		drop_oldest(g, s);
}
