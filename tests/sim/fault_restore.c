/* Simulates backups and restores of HQ and the relays, and the operator who overrides HQ's wait for
 * recovery. Called by fault.c.
 *
 * The simulator does not send certificates and relay assignments as messages. So a restore keeps
 * them, as if HQ had recovered them. */
#include <string.h>

#include "tests/sim/hq/hq.h"
#include "tests/sim/oracle.h"
#include "tests/sim/relay/sim_relay.h"
#include "tests/sim/store/host.h"

#define MAX_TIMES 3
#define LATER_MS 1500
#define ROUND_MS 30000 /* at most, between two looks at the doctor */
#define STUCK_MS 30000

static void back_up(struct world *w)
{
	world_say(w, "HQ and relays are backed up");
	w->faults.has_backup = true;
	w->faults.n_lives_backed_up = w->hq->t->n_streams;
	disk_back_up(&w->hq->disk);
	for (size_t i = 0; i < w->n_stations; i++)
		disk_back_up(&w->stations[i]->disk);
	oracle_back_up(w);
}

bool fault_may_lose(const struct world *w)
{
	bool has_lost_box = false;

	for (size_t i = 0; i < w->n_boxes; i++)
		has_lost_box |= w->boxes[i]->is_given_up;
	return w->faults.n_set_back > 0 &&
	       (has_lost_box || w->faults.has_gone_on || w->faults.has_doubts);
}

/* ---- the operator ---- */

static void give_leave(struct world *w, enum mend_leave leave)
{
	if (leave == MEND_LEAVE_GIVE_UP && !fault_may_lose(w))
		world_fail(w, "the books are not mended, though nothing is lost");
	world_say(w, "a person %s", leave == MEND_LEAVE_GO_ON ? "goes on" : "gives up");
	world_mark(w, leave == MEND_LEAVE_GO_ON ? MARK_GONE_ON : MARK_GIVEN_UP);
	w->faults.has_gone_on = true;
	w->hq->mend->leave = leave;
	for (size_t i = 0; i < w->n_members && leave == MEND_LEAVE_GIVE_UP; i++)
		fault_doubt(w, i);
}

static bool is_anybody_silent(const struct hq *h)
{
	for (uint32_t i = 0; i < h->t->n_streams; i++) {
		if (mend_is_silent(h->mend, i))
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
	const struct mend *m = w->hq->mend;

	world_after(w, (uint64_t)dice_between(&w->dice, FAULT_AGAIN_MS, ROUND_MS), look_at_doctor,
		    subject, w->is_resting ? n : w->now_ms);
	if (!w->hq->is_on || m->state == MEND_SURE || w->now_ms < m->news_ms + MEND_GRACE_MS)
		return;
	if (m->leave == MEND_LEAVE_NONE &&
	    (is_anybody_silent(w->hq) || (fault_may_lose(w) && w->now_ms > m->moved_ms + STUCK_MS)))
		give_leave(w, MEND_LEAVE_GO_ON);
	else if (w->is_resting && w->now_ms > m->moved_ms + STUCK_MS &&
		 w->now_ms > n + ROUND_MS + 2 * STUCK_MS)
		give_leave(w, MEND_LEAVE_GIVE_UP);
}

/* ---- restores ---- */

static void restore_relay(struct station *s)
{
	if (s->is_destroyed || !s->disk.has_backup)
		return;
	world_mark(s->w, MARK_RELAY_SET_BACK);
	station_die(s);
	disk_restore(&s->disk);
	for (size_t i = 0; i < WORLD_MAX_BOXES; i++)
		s->safe_seq[i] = s->spool[i].up.end_seq;
}

static void restore_books(struct hq *h)
{
	struct station *relay_of[WORLD_REGIONS];
	size_t region_of[WORLD_MAX_STORES];
	struct hq_tables *t = h->t;

	memcpy(relay_of, t->relay_of, sizeof(relay_of));
	memcpy(region_of, t->region_of, sizeof(region_of));
	disk_restore(&h->disk);
	memcpy(t->relay_of, relay_of, sizeof(relay_of));
	memcpy(t->region_of, region_of, sizeof(region_of));
	DISK_SET(&h->disk, t->saved,
		 ((struct saved_row){ .state = t->saved.state > MEND_ASKING ? MEND_MENDING :
									      MEND_ASKING }));
	for (size_t i = h->w->faults.n_lives_backed_up; i < t->n_streams; i++) {
		const struct agent_identity *id = &t->streams[i].box->id;

		hq_take_fence(h, hq_stream_of(h, id->node, id->incarnation - 1),
			      t->streams[i].prev_seq);
		t->saved.state = MEND_MENDING;
	}
	disk_commit(&h->disk);
}

static void set_back(struct world *w)
{
	bool has_relays = dice_chance(&w->dice, 400), was_closed[WORLD_MAX_STORES];

	world_say(w, "HQ is set back%s", has_relays ? ", and the relays too" : "");
	world_mark(w, mend_is_set_back(w->hq->mend) ? MARK_SET_BACK_AGAIN : MARK_SET_BACK);
	world_trouble(w);
	if (w->faults.n_set_back++ == 0)
		world_after(w, FAULT_AGAIN_MS, look_at_doctor, NULL, 0);
	hq_die(w);
	oracle_restore(w);
	for (size_t i = 0; i < WORLD_MAX_STORES; i++)
		was_closed[i] = w->hq->t->heir_of[i] != i;
	restore_books(w->hq);
	for (size_t i = 0; i < w->n_stations && has_relays; i++)
		restore_relay(w->stations[i]);
	for (size_t i = 0; i < w->n_stores; i++) {
		if (was_closed[i]) /* the restore may have lost every record of the closing */
			fault_close(w, w->stores[i]);
	}
}

static void strike(struct world *w, void *subject, uint64_t is_backup)
{
	(void)subject;
	if (w->is_resting || w->faults.n_set_back == MAX_TIMES)
		return;
	if (is_backup || !w->faults.has_backup)
		back_up(w);
	else
		set_back(w);
}

void fault_draw_restore(struct world *w)
{
	bool is_backup;

	if (w->faults.restores == 0 || !dice_chance(&w->dice, w->faults.restores))
		return;
	is_backup = dice_chance(&w->dice, 300);
	world_after(w, (uint64_t)dice_between(&w->dice, 0, LATER_MS), strike, NULL, is_backup);
}
