/* Simulates backups and restores of HQ and the relays, and the operator who overrides HQ's wait for
 * recovery. Called by fault.c.
 *
 * The simulator does not send certificates and relay assignments as messages. So a restore keeps
 * them, as if HQ had recovered them. */
#include <string.h>
#include <sys/param.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define MAX_TIMES 3
#define LATER_MS 1500
#define ROUND_MS 30000 /* at most, between two looks at the doctor */
#define STUCK_MS 30000

void fault_back_up(struct world *w)
{
	world_say(w, "HQ and relays are backed up");
	w->faults.has_backup = true;
	w->faults.n_incarnations_backed_up = w->hq->t->n_streams;
	disk_back_up(&w->hq->disk);
	for (size_t i = 0; i < w->n_relays; i++)
		disk_back_up(&w->relays[i]->disk);
	oracle_back_up(w);
}

bool fault_may_lose(const struct world *w)
{
	bool has_lost_host = false;

	for (size_t i = 0; i < w->n_hosts; i++)
		has_lost_host |= w->hosts[i]->is_given_up;
	return w->faults.n_restored > 0 &&
	       (has_lost_host || w->faults.has_lost_note || w->faults.has_gone_on ||
		w->faults.has_unverified_starts);
}

/* ---- the operator ---- */

static void give_override(struct world *w, enum recovery_override override)
{
	if (override == RECOVERY_OVERRIDE_GIVE_UP && !fault_may_lose(w))
		world_fail(w, "the books are not recovered, though nothing is lost");
	world_say(w, "an operator %s",
		  override == RECOVERY_OVERRIDE_GO_ON ? "goes on" : "gives up");
	world_mark(w, override == RECOVERY_OVERRIDE_GO_ON ? MARK_GONE_ON : MARK_GIVEN_UP);
	w->faults.has_gone_on = true;
	w->hq->recovery->override = override;
	for (size_t i = 0; i < w->n_members && override == RECOVERY_OVERRIDE_GIVE_UP; i++)
		fault_unverify(w, i);
}

static bool is_anybody_offline(const struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (recovery_is_offline(h->recovery, i))
			return true;
	}
	for (size_t i = 0; i < WORLD_REGIONS; i++) {
		if (h->t->relay_of[i]->is_destroyed)
			return true;
	}
	return h->awaited != 0;
}

/* n is the time of the operator's last check before the chain began to come to rest. */
static void look_at_doctor(struct world *w, void *subject, uint64_t n)
{
	const struct recovery *m = w->hq->recovery;

	world_after(w, (uint64_t)prng_between(&w->prng, FAULT_AGAIN_MS, ROUND_MS), look_at_doctor,
		    subject, w->is_resting ? n : w->now_ms);
	if (!w->hq->is_on || m->state == RECOVERY_VERIFIED ||
	    w->now_ms < m->news_ms + RECOVERY_GRACE_MS)
		return;
	if (m->override == RECOVERY_OVERRIDE_NONE &&
	    (is_anybody_offline(w->hq) ||
	     (fault_may_lose(w) && w->now_ms > m->moved_ms + STUCK_MS)))
		give_override(w, RECOVERY_OVERRIDE_GO_ON);
	else if (w->is_resting && w->now_ms > m->moved_ms + STUCK_MS &&
		 w->now_ms > MAX(n, w->slept_ms) + ROUND_MS + 2 * STUCK_MS)
		give_override(w, RECOVERY_OVERRIDE_GIVE_UP);
}

/* ---- restores ---- */

static void restore_relay(struct sim_relay *s)
{
	if (s->is_destroyed || !s->disk.has_backup)
		return;
	world_mark(s->w, MARK_RELAY_RESTORED);
	sim_relay_die(s);
	disk_restore(&s->disk);
	for (size_t i = 0; i < WORLD_MAX_HOSTS; i++)
		s->safe_seq[i] = s->spool[i].up.end_seq;
}

static void restore_books(struct hq *h)
{
	struct sim_relay *relay_of[WORLD_REGIONS];
	size_t region_of[WORLD_MAX_STORES];
	struct hq_tables *t = h->t;

	memcpy(relay_of, t->relay_of, sizeof(relay_of));
	memcpy(region_of, t->region_of, sizeof(region_of));
	disk_restore(&h->disk);
	memcpy(t->relay_of, relay_of, sizeof(relay_of));
	memcpy(t->region_of, region_of, sizeof(region_of));
	DISK_SET(&h->disk, t->saved,
		 ((struct saved_row){ .state = t->saved.state > RECOVERY_ASKING ?
						       RECOVERY_RECOVERING :
						       RECOVERY_ASKING }));
	for (size_t i = h->w->faults.n_incarnations_backed_up; i < t->n_streams; i++) {
		const struct agent_identity *id = &t->streams[i].host->id;

		hq_take_fence(h, hq_stream_of(h, id->node, id->incarnation - 1),
			      t->streams[i].prev_seq);
		t->saved.state = RECOVERY_RECOVERING;
	}
	disk_commit(&h->disk);
}

/* A grant of the coupon may have overtaken its note. */
static bool has_note_under_way(const struct world *w)
{
	for (size_t i = 0; i < w->n_hosts; i++) {
		const struct host_tables *t = w->hq->t->streams[i].t;

		for (uint64_t seq = w->hosts[i]->t->n_down + 1; seq <= t->n_down; seq++) {
			if (t->down[seq].message->body_case ==
			    TRIB__V1__DOWN_MESSAGE__BODY_CARD_NOTE)
				return true;
		}
	}
	return false;
}

void fault_restore(struct world *w)
{
	bool has_relays = prng_chance(&w->prng, 400), was_closed[WORLD_MAX_STORES];

	world_say(w, "HQ is restored%s", has_relays ? ", and the relays too" : "");
	world_mark(w, recovery_is_restored(w->hq->recovery) ? MARK_RESTORED_AGAIN : MARK_RESTORED);
	world_trouble(w);
	if (w->faults.n_restored++ == 0)
		world_after(w, FAULT_AGAIN_MS, look_at_doctor, NULL, 0);
	hq_die(w);
	/* If HQ has not finished asking since the relays' restore, they may still lack as much. */
	w->faults.has_restored_relays = has_relays || (w->faults.has_restored_relays &&
						       w->hq->t->saved.state == RECOVERY_ASKING);
	w->faults.has_lost_note |= has_note_under_way(w);
	oracle_restore(w);
	for (size_t i = 0; i < WORLD_MAX_STORES; i++)
		was_closed[i] = w->hq->t->successor_store_of[i] != i;
	restore_books(w->hq);
	for (size_t i = 0; i < w->n_relays && has_relays; i++)
		restore_relay(w->relays[i]);
	for (size_t i = 0; i < w->n_stores; i++) {
		if (was_closed[i]) /* the restore may have lost every record of the closing */
			fault_close(w, w->stores[i]);
	}
}

static void strike(struct world *w, void *subject, uint64_t is_backup)
{
	(void)subject;
	if (w->is_resting || w->faults.n_restored == MAX_TIMES)
		return;
	if (is_backup || !w->faults.has_backup)
		fault_back_up(w);
	else
		fault_restore(w);
}

void fault_draw_restore(struct world *w)
{
	bool is_backup;

	if (w->faults.restores == 0 || !prng_chance(&w->prng, w->faults.restores))
		return;
	is_backup = prng_chance(&w->prng, 300);
	world_after(w, (uint64_t)prng_between(&w->prng, 0, LATER_MS), strike, NULL, is_backup);
}

void fault_draw_backup_report(struct world *w)
{
	struct hq *h = w->hq;

	if (!w->faults.has_pruning || !prng_chance(&w->prng, 100) || !h->is_on ||
	    h->recovery->state != RECOVERY_VERIFIED)
		return;
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		const struct stream_row *row = &h->t->streams[i];
		struct message m = { .kind = MESSAGE_BACKUP,
				     .own = h->links[i].up.durable,
				     .peer.seq = h->links[i].down.end_seq,
				     .ends.applied_seq = row->host->t->n_down };

		memcpy(m.peer.head, row->t->down[m.peer.seq].head, HEAD_BYTES);
		hq_send(h, i, &m);
	}
}
