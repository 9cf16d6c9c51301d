/* Asks relays for the data that HQ may have lost, and steps the recovery core, like relays_ask.c
 * and recovery_job.c. Called by HQ's other files. */
#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define SOON_MS 5
#define TICK_MS 250
#define AGAIN_MS 1000

bool hq_is_log_open(const struct hq *h, uint32_t stream)
{
	bool is_revocation;

	if (world_has_plant(h->w, PLANT_END_UNKNOWN) && h->mend->lives[stream].is_untold)
		return mend_may_decide(h->mend);
	return mend_may_decide(h->mend) && mend_is_log_open(h->mend, stream) &&
	       mend_next_fence(&h->mend->lives[stream], &is_revocation) == 0;
}

/* ---- the state ---- */

static void plant_impatience(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams && world_has_plant(h->w, PLANT_GRANT_UNAWAITED);
	     i++)
		ingest_set_hold(h->ingest, i,
				&(struct ingest_hold){ .seq = h->mend->lives[i].late_seq });
}

void hq_mend_load(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams && h->w->faults.n_set_back > 0; i++) {
		const struct stream_row *row = &h->t->streams[i];
		const struct box *b = row->box;
		struct mend_life *l = &h->mend->lives[i];
		bool is_closed = h->t->heir_of[b->store] != b->store;

		l->redo_seq = hq_next_redo(h, i);
		l->late_seq = row->life == LIFE_ACTIVE ? row->late_due : 0;
		l->revoked_seq = row->life <= LIFE_ENDING ? row->revoked_due : 0;
		l->heir = row->life != LIFE_ACTIVE && !is_closed ? row->heir_due : 0;
		l->is_end_due = row->is_end_due && row->life <= LIFE_ENDING;
		l->before = b->id.incarnation > 1 ?
				    hq_stream_of(h, b->id.node, b->id.incarnation - 1) + 1 :
				    0;
	}
	mend_hold(h->mend);
	plant_impatience(h);
}

void hq_mend_start(struct hq *h)
{
	h->mend->ingest = h->ingest;
	h->mend_tick_ms = h->awaited = 0;
	h->is_mending = false;
	h->mend->was_set_back = h->w->faults.n_set_back > 0;
	h->mend->n_changes = 1;
	for (uint32_t i = 0; i < h->t->n_streams; i++)
		h->mend->lives[i].is_untold = (h->t->saved.untold >> i & 1) != 0;
	if (h->t->saved.state != MEND_SURE) {
		mend_doubt(h->mend, h->t->saved.state == MEND_ASKING ? MEND_ASKING : MEND_MENDING,
			   h->w->now_ms);
		h->mend->leave = h->t->saved.leave;
		h->awaited = (1u << WORLD_REGIONS) - 1;
	}
	hq_mend_load(h);
	hq_mend_wake(h);
}

struct saved_row hq_mend_state(const struct hq *h)
{
	struct saved_row now = { .state = h->mend->state, .leave = h->mend->leave };

	for (uint32_t i = 0; i < h->t->n_streams && now.state == MEND_SURE; i++)
		now.untold |= (uint32_t)h->mend->lives[i].is_untold << i;
	return now;
}

/* ---- questions and answers ---- */

static bool ask(struct hq *h, struct station *s, uint32_t stream)
{
	struct hq_relay *r = &h->relays[s->no];
	struct hq_asking *x = &r->asking[stream];
	struct message m = { .kind = MESSAGE_ASK_BACK,
			     .stream = stream,
			     .own.seq = h->links[stream].down.end_seq + 1 };
	bool is_lacking = x->down_seq >= m.own.seq ||
			  (!x->is_answered && h->mend->state != MEND_SURE);

	if ((r->presented >> stream & 1) == 0 || r->connection != s->line.connection)
		return false;
	if ((is_lacking || h->mend->lives[stream].is_untold) &&
	    (x->from_seq != m.own.seq || h->w->now_ms >= x->again_ms)) {
		x->from_seq = m.own.seq;
		x->again_ms = h->w->now_ms + AGAIN_MS;
		hq_send_to(h, s, &m);
	}
	return is_lacking;
}

static void notice(struct hq *h)
{
	if (mend_is_set_back(h->mend))
		return;
	world_say(h->w, "HQ notices that it was set back");
	mend_doubt(h->mend, MEND_MENDING, h->w->now_ms);
	for (size_t k = 0; k < h->w->n_stations; k++) {
		for (size_t i = 0; i < WORLD_MAX_BOXES; i++)
			h->relays[k].asking[i].is_answered = false;
	}
}

void hq_on_back(struct hq *h, struct station *s, const struct message *m)
{
	struct hq_asking *x = &h->relays[s->no].asking[m->stream];
	struct hq_link *l = &h->links[m->stream];
	const struct mend_told told = { l->home == s, m->ends.is_complete, m->ends.down_seq,
					m->ends.spooled_seq, m->ends.box_seq };

	x->is_answered = true;
	x->down_seq = told.down_seq;
	mend_tell(h->mend, m->stream, &told, h->w->now_ms);
	if (h->mend->state == MEND_ASKING && m->peer.seq > l->up.durable.seq)
		notice(h);
	if (m->batch.first_seq == l->down.end_seq + 1) {
		l->back = m->batch;
		h->mend->lives[m->stream].is_untold = true;
		notice(h);
	}
	hq_mend_wake(h);
}

/* ---- steps ---- */

static bool has_news(const struct hq *h)
{
	struct saved_row now = hq_mend_state(h);

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (h->links[i].back.first_seq == h->links[i].down.end_seq + 1)
			return true;
	}
	return now.state != h->t->saved.state || now.leave != h->t->saved.leave ||
	       now.untold != h->t->saved.untold;
}

static struct mend_step next_step(struct hq *h)
{
	bool was_set_back = mend_is_set_back(h->mend);
	struct mend_step step;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		h->mend->lives[i].is_lacking = false;
		for (size_t k = 0; k < h->w->n_stations; k++)
			h->mend->lives[i].is_lacking |= ask(h, h->w->stations[k], i);
	}
	step = mend_next(h->mend, h->awaited != 0, h->w->now_ms);
	plant_impatience(h);
	if (was_set_back && h->mend->state == MEND_SURE)
		oracle_on_mended(h->w);
	return step;
}

static void look(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	struct mend_step step = { MEND_WAIT, 0 };

	if (!h->is_on || h->mend_tick_ms != n)
		return;
	h->mend_tick_ms = 0;
	if (h->is_mending)
		return;
	if (!has_news(h))
		step = next_step(h);
	h->is_mending = step.kind != MEND_WAIT || has_news(h);
	if (h->is_mending)
		hq_command(h, OP_MEND, step.stream, step.kind);
	if (h->mend->state != MEND_SURE || hq_mend_state(h).untold != 0)
		world_tick_at(w, w->now_ms + TICK_MS, &h->mend_tick_ms, look, h);
	hq_kick(h);
}

void hq_mend_wake(struct hq *h)
{
	if (h->w->faults.n_set_back > 0)
		world_tick_at(h->w, h->w->now_ms + SOON_MS, &h->mend_tick_ms, look, h);
}
