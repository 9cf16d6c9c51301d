/* Asks relays for the data that HQ may have lost, and steps the recovery core, like relays_ask.c
 * and recovery_job.c. Called by HQ's other files. */
#include <string.h>
#include <sys/param.h>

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

	if (world_has_mutant(h->w, MUTANT_END_UNKNOWN) &&
	    h->recovery->incarnations[stream].is_unreported)
		return recovery_may_decide(h->recovery);
	return recovery_may_decide(h->recovery) && recovery_is_log_open(h->recovery, stream) &&
	       recovery_next_fence(&h->recovery->incarnations[stream], &is_revocation) == 0;
}

/* ---- the state ---- */

static void mutant_impatience(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams && world_has_mutant(h->w, MUTANT_GRANT_UNAWAITED);
	     i++)
		ingest_set_hold(
			h->ingest, i,
			&(struct ingest_hold){ .seq = h->recovery->incarnations[i].late_seq });
}

void hq_recovery_load(struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams && h->w->faults.n_restored > 0; i++) {
		const struct stream_row *row = &h->t->streams[i];
		const struct host *b = row->host;
		struct recovery_incarnation *l = &h->recovery->incarnations[i];
		bool is_closed = h->t->successor_store_of[b->store] != b->store;

		l->redo_seq = hq_next_redo(h, i);
		l->late_seq = row->state == INCARNATION_ACTIVE ? row->late_due : 0;
		l->revoked_seq = row->state <= INCARNATION_ENDING ? row->revoked_due : 0;
		l->successor_store = row->state != INCARNATION_ACTIVE && !is_closed ?
					     row->successor_store_due :
					     0;
		l->is_end_due = row->is_end_due && row->state <= INCARNATION_ENDING;
		l->before = b->id.incarnation > 1 ?
				    hq_stream_of(h, b->id.node, b->id.incarnation - 1) + 1 :
				    0;
	}
	recovery_hold(h->recovery);
	mutant_impatience(h);
}

void hq_recovery_start(struct hq *h)
{
	h->recovery->ingest = h->ingest;
	h->recovery_tick_ms = h->awaited = 0;
	h->is_recovering = false;
	h->recovery->was_restored = h->w->faults.n_restored > 0;
	h->recovery->n_changes = 1;
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		h->recovery->incarnations[i].is_unreported = (h->t->saved.unreported >> i & 1) != 0;
		h->recovery->incarnations[i].pruned_seq = h->t->saved.pruned_seqs[i];
	}
	if (h->t->saved.state != RECOVERY_VERIFIED) {
		recovery_unverify(h->recovery,
				  h->t->saved.state == RECOVERY_ASKING ? RECOVERY_ASKING :
									 RECOVERY_RECOVERING,
				  h->w->now_ms);
		h->recovery->override = h->t->saved.override;
		h->awaited = (1u << WORLD_REGIONS) - 1;
	}
	hq_recovery_load(h);
	hq_recovery_wake(h);
}

struct saved_row hq_recovery_state(const struct hq *h)
{
	struct saved_row now = { .state = h->recovery->state, .override = h->recovery->override };

	for (uint32_t i = 0; i < h->t->n_streams && now.state != RECOVERY_ASKING; i++) {
		const struct recovery_incarnation *l = &h->recovery->incarnations[i];

		if (now.state == RECOVERY_VERIFIED)
			now.unreported |= (uint32_t)l->is_unreported << i;
		if (l->is_unreported && recovery_is_host_ahead(h->recovery, i))
			now.pruned_seqs[i] = l->pruned_seq;
	}
	return now;
}

/* ---- questions and answers ---- */

static bool ask(struct hq *h, struct sim_relay *s, uint32_t stream)
{
	struct hq_relay *r = &h->relays[s->no];
	struct hq_asking *x = &r->asking[stream];
	struct message m = { .kind = MESSAGE_ASK_BACK,
			     .stream = stream,
			     .own.seq = h->links[stream].down.end_seq + 1 };
	bool is_lacking = x->down_seq >= m.own.seq ||
			  (!x->is_answered && h->recovery->state != RECOVERY_VERIFIED);

	if ((r->presented >> stream & 1) == 0 || r->connection != s->line.connection)
		return false;
	is_lacking &= !recovery_is_log_given_up(h->recovery, stream, x->pruned_seq);
	if ((is_lacking || h->recovery->incarnations[stream].is_unreported) &&
	    (x->from_seq != m.own.seq || h->w->now_ms >= x->again_ms)) {
		x->from_seq = m.own.seq;
		x->again_ms = h->w->now_ms + AGAIN_MS;
		hq_send_to(h, s, &m);
	}
	return is_lacking;
}

static void notice(struct hq *h)
{
	if (recovery_is_restored(h->recovery))
		return;
	world_say(h->w, "HQ notices that it was restored");
	recovery_unverify(h->recovery, RECOVERY_RECOVERING, h->w->now_ms);
	for (size_t k = 0; k < h->w->n_relays; k++) {
		for (size_t i = 0; i < WORLD_MAX_HOSTS; i++)
			h->relays[k].asking[i].is_answered = false;
	}
}

/* A note is the only copy of one of HQ's entries. */
static void check_no_note_abandoned(struct world *w, const struct host_tables *t,
				    const struct spool_log *log)
{
	for (uint64_t seq = log->base_seq + 1; seq <= log->end_seq; seq++) {
		const struct spool_row *row = &log->rows[seq];
		const Trib__V1__DownMessage *m;

		if (seq <= t->n_down && head_equal(row->head, t->down[seq].head))
			continue;
		m = trib__v1__down_message__unpack(&world_arena(w)->allocator, row->item.len,
						   row->item.data);
		if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE)
			world_fail(w, "a note is lost with an abandoned branch");
	}
}

/* HQ may abandon only messages that the host has not applied. Otherwise both the host and the pool
 * would have the value of a grant among them. */
static bool is_branch_abandoned(struct hq *h, const struct sim_relay *s, const struct message *m)
{
	const struct stream_row *of = &h->t->streams[m->stream];
	const struct hq_link *l = &h->links[m->stream];
	struct position end = { .seq = l->down.end_seq };
	uint64_t applied_seq = MIN(of->host->t->n_down, end.seq);

	memcpy(end.head, of->t->down[end.seq].head, HEAD_BYTES);
	if (!recovery_is_branch_abandoned(l->home == s, &end, m->batch.first_seq,
					  m->batch.prev_head))
		return false;
	if (!head_equal(of->host->t->down[applied_seq].head, of->t->down[applied_seq].head))
		world_fail(h->w, "%s has applied an abandoned message", of->host->line.name);
	check_no_note_abandoned(h->w, of->t, &s->spool[m->stream].down);
	world_say(h->w, "HQ abandons messages to %s at %s", of->host->line.name, s->line.name);
	return true;
}

void hq_on_back(struct hq *h, struct sim_relay *s, const struct message *m)
{
	struct hq_asking *x = &h->relays[s->no].asking[m->stream];
	struct hq_link *l = &h->links[m->stream];
	bool is_abandoned = is_branch_abandoned(h, s, m);
	uint64_t down_seq = is_abandoned ? l->down.end_seq : m->ends.down_seq;
	const struct recovery_report reported = { l->home == s,     m->ends.is_complete,
						  down_seq,         m->ends.spooled_seq,
						  m->ends.host_seq, m->ends.pruned_seq,
						  m->is_of_host };
	uint64_t n_unbooked = recovery_unbooked(h->recovery, m->stream);

	x->is_answered = true;
	if (m->batch.n > 0 || !m->is_of_host)
		x->answered_seq = m->batch.n > 0 ? m->batch.first_seq : x->from_seq;
	x->down_seq = reported.down_seq;
	x->pruned_seq = reported.pruned_seq;
	recovery_on_report(h->recovery, m->stream, &reported, h->w->now_ms);
	hq_unverify_withdrawn(h, m->stream, n_unbooked);
	if (h->recovery->state == RECOVERY_ASKING && m->peer.seq > l->up.durable.seq)
		notice(h);
	if (!is_abandoned && m->batch.first_seq == l->down.end_seq + 1 &&
	    recovery_on_offer(h->recovery, m->stream,
			      (struct recovery_offer){ l->back.items, l->back.n },
			      (struct recovery_offer){ m->batch.items, m->batch.n }, m->is_of_host,
			      h->w->now_ms)) {
		l->back = m->batch;
		notice(h);
	}
	hq_recovery_wake(h);
}

/* ---- steps ---- */

bool hq_may_append(const struct hq *h, uint32_t stream)
{
	uint64_t seq = h->links[stream].down.end_seq + 1;
	bool is_answer_due = false;

	for (size_t k = 0; k < h->w->n_relays; k++) {
		const struct hq_asking *x = &h->relays[k].asking[stream];

		is_answer_due |= x->down_seq >= seq && x->answered_seq != seq &&
				 h->relays[k].connection != 0 &&
				 h->relays[k].connection == h->w->relays[k]->line.connection;
	}
	return recovery_may_append(h->recovery, stream, is_answer_due, h->awaited != 0,
				   h->w->now_ms);
}

static bool has_news(const struct hq *h)
{
	struct saved_row now = hq_recovery_state(h);

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (hq_may_append(h, i))
			return true;
	}
	return now.state != h->t->saved.state || now.override != h->t->saved.override ||
	       now.unreported != h->t->saved.unreported ||
	       (now.state == RECOVERY_VERIFIED &&
		memcmp(now.pruned_seqs, h->t->saved.pruned_seqs, sizeof(now.pruned_seqs)) != 0);
}

static struct recovery_step next_step(struct hq *h)
{
	bool was_restored = recovery_is_restored(h->recovery);
	bool was_asking = h->recovery->state == RECOVERY_ASKING;
	struct recovery_step step;

	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		h->recovery->incarnations[i].is_lacking = false;
		for (size_t k = 0; k < h->w->n_relays; k++)
			h->recovery->incarnations[i].is_lacking |= ask(h, h->w->relays[k], i);
	}
	step = recovery_next(h->recovery, h->awaited != 0, h->w->now_ms);
	if (step.kind == RECOVERY_DO_MOVE_BACK) /* the simulator merges no accounts */
		step.kind = RECOVERY_WAIT;
	mutant_impatience(h);
	/* MD9 No relay has an offline host's entries if it was restored too, or if it was replaced and an
	 * operator goes on without that host. */
	for (uint32_t i = 0; i < h->t->n_streams && was_asking; i++) {
		if (h->recovery->state == RECOVERY_VERIFIED &&
		    (h->w->faults.has_restored_relays || h->w->faults.has_gone_on))
			hq_unverify_lost(h, i);
	}
	if (was_restored && h->recovery->state == RECOVERY_VERIFIED)
		oracle_on_recovered(h->w);
	return step;
}

static void look(struct world *w, void *subject, uint64_t n)
{
	struct hq *h = subject;
	struct recovery_step step = { RECOVERY_WAIT, 0 };

	if (!h->is_on || h->recovery_tick_ms != n)
		return;
	h->recovery_tick_ms = 0;
	if (h->is_recovering)
		return;
	if (!has_news(h))
		step = next_step(h);
	h->is_recovering = step.kind != RECOVERY_WAIT || has_news(h);
	if (h->is_recovering)
		hq_command(h, OP_RECOVERY, step.stream, step.kind);
	if (h->recovery->state != RECOVERY_VERIFIED || hq_recovery_state(h).unreported != 0 ||
	    h->recovery->catch_up_until_ms != 0)
		world_tick_at(w, w->now_ms + TICK_MS, &h->recovery_tick_ms, look, h);
	hq_kick(h);
}

void hq_recovery_wake(struct hq *h)
{
	if (h->w->faults.n_restored > 0)
		world_tick_at(h->w, h->w->now_ms + SOON_MS, &h->recovery_tick_ms, look, h);
}
