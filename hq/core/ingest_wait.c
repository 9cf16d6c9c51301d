/* During the recovery after a restore, holds back entries that need something that the books
 * still lack (G17); called by the rest of ingest, and by recovery.c. A stream whose next entry waits
 * is set apart, so that it delays no other stream. */
#include <string.h>

#include "common/core/money.h"
#include "hq/core/ingest_private.h"

uint32_t ingest_n_streams(const struct ingest *g)
{
	return g->n_streams;
}

void ingest_pause(struct ingest *g, bool is_paused)
{
	g->is_paused = is_paused;
}

static bool is_held(const struct ingest_hold *h, uint64_t seq, uint64_t down_seq)
{
	return (h->seq != 0 && seq >= h->seq) || (h->down_seq != 0 && down_seq >= h->down_seq);
}

void ingest_set_hold(struct ingest *g, uint32_t stream, const struct ingest_hold *hold)
{
	struct ingest_stream *s = &g->streams[stream];

	s->hold = *hold;
	if (s->wait.why == WAIT_HELD ? !is_held(hold, s->wait.seq, s->wait.down_seq) :
				       !hold->is_patient)
		s->wait.why = WAIT_NONE;
}

void ingest_try_again(struct ingest *g)
{
	for (uint32_t i = 0; i < g->n_apart; i++) {
		struct ingest_wait *w = &g->streams[g->apart[i]].wait;

		if (w->why == WAIT_REFUSED)
			w->why = WAIT_NONE;
	}
}

void ingest_let_pass(struct ingest *g, uint32_t stream)
{
	struct ingest_stream *s = &g->streams[stream];

	s->passed = s->wait;
	s->wait.why = WAIT_NONE;
}

static bool is_patient(const struct ingest_stream *s, const Trib__V1__Entry *e, enum ingest_why why)
{
	return s->hold.is_patient && (s->passed.seq != e->seq || s->passed.why < why);
}

static struct ingest_wait wait_of(const Trib__V1__Entry *e, enum ingest_why why)
{
	struct ingest_wait w = {
		.why = why, .seq = e->seq, .down_seq = e->down_seq, .wall_ms = e->wall_ms
	};

	if (e->points_owed < 0 && e->points_owed >= -AMOUNT_MAX &&
	    e->account.len == ACCOUNT_ID_BYTES) {
		w.collected = -e->points_owed;
		memcpy(w.debtor, e->account.data, ACCOUNT_ID_BYTES);
	}
	return w;
}

bool ingest_must_wait(struct ingest *g, uint32_t stream, const Trib__V1__Entry *e)
{
	struct ingest_stream *s = &g->streams[stream];
	enum ingest_why why = WAIT_NONE;
	struct receipt_change c;

	if (is_held(&s->hold, e->seq, e->down_seq))
		why = WAIT_HELD;
	else if (s->state == INCARNATION_ENDING && is_patient(s, e, WAIT_RECEIPT) &&
		 receipt_change_of(e, &c))
		why = WAIT_RECEIPT;
	if (why == WAIT_NONE)
		return false;
	g->waiter = stream + 1;
	if (g->n_out == 0 &&
	    g->now->group.n_rows == 0) /* else the entries before it may yet fail */
		s->wait = wait_of(e, why);
	return true;
}

bool ingest_bears_refusal(struct ingest *g, uint32_t stream, const Trib__V1__Entry *e)
{
	if (e == NULL || !is_patient(&g->streams[stream], e, WAIT_REFUSED))
		return false;
	g->streams[stream].wait = wait_of(e, WAIT_REFUSED);
	ingest_give_queue(g, stream);
	g->streams[stream].own.limit = 1;
	return true;
}
