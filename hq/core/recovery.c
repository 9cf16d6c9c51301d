#include "hq/core/recovery.h"

#include <assert.h>

#define NONE UINT32_MAX
#define SLICES_AHEAD 64u /* all stores share the capacity for slices in transit */

/* ---- one incarnation ---- */

static const struct ingest_stream *books_of(const struct mend *m, uint32_t stream)
{
	return ingest_stream_at(m->ingest, stream);
}

uint64_t mend_next_fence(const struct mend_life *l, bool *ret_is_revocation)
{
	*ret_is_revocation = l->revoked_seq != 0 &&
			     (l->late_seq == 0 || l->revoked_seq <= l->late_seq);
	return *ret_is_revocation ? l->revoked_seq : l->late_seq;
}

static uint64_t fence_of(const struct mend *m, uint32_t stream)
{
	bool is_revocation;

	return mend_next_fence(&m->lives[stream], &is_revocation);
}

static bool is_active(const struct mend *m, uint32_t stream)
{
	return books_of(m, stream)->life == LIFE_ACTIVE && fence_of(m, stream) == 0;
}

/* An incarnation may need all that the previous one had at its fence. */
static bool is_too_early(const struct mend *m, uint32_t stream)
{
	uint32_t before = m->lives[stream].before;

	return before != 0 &&
	       (books_of(m, before - 1)->life == LIFE_ACTIVE || m->lives[before - 1].redo_seq != 0);
}

bool mend_is_log_open(const struct mend *m, uint32_t stream)
{
	return !m->lives[stream].is_untold && m->lives[stream].redo_seq == 0 &&
	       !is_too_early(m, stream);
}

bool mend_is_silent(const struct mend *m, uint32_t stream)
{
	return m->lives[stream].is_untold && is_active(m, stream);
}

uint64_t mend_unbooked(const struct mend *m, uint32_t stream)
{
	const struct ingest_stream *s = books_of(m, stream);
	const struct mend_life *l = &m->lives[stream];
	bool may_link = l->revoked_seq == 0 && s->life != LIFE_REVOKED;
	uint64_t end = may_link && l->box_seq > l->spooled_seq ? l->box_seq : l->spooled_seq;

	return end > s->booked.seq ? end - s->booked.seq : 0;
}

bool mend_wants_grants(const struct mend *m, uint32_t stream)
{
	const struct ingest_stream *s = books_of(m, stream);

	return m->lives[stream].redo_seq != 0 &&
	       (s->n_transits < SLICES_AHEAD || s->wait.why != WAIT_NONE ||
		mend_unbooked(m, stream) == 0 || m->leave != MEND_LEAVE_NONE);
}

/* True if an operator confirmed at least `leave`, and MEND_PATIENCE_MS have passed since (MD5). */
static bool is_overdue(const struct mend *m, enum mend_leave leave, uint64_t now_ms)
{
	return mend_is_set_back(m) && m->timed_leave >= leave &&
	       now_ms >= m->leave_ms + MEND_PATIENCE_MS;
}

void mend_tell(struct mend *m, uint32_t stream, const struct mend_told *t, uint64_t now_ms)
{
	struct mend_life *l = &m->lives[stream];
	/* No message follows `Ended`, so HQ needs no report from a host that is gone. */
	bool is_over = !is_active(m, stream) && !l->is_end_due &&
		       now_ms >= m->news_ms + MEND_GRACE_MS;

	/* Entries that were booked before they were reported have not counted as progress. */
	m->n_changes +=
		mend_is_set_back(m) && !is_overdue(m, MEND_LEAVE_GIVE_UP, now_ms) &&
		(l->spooled_seq < t->spooled_seq || (t->is_home && l->box_seq < t->box_seq));
	if (l->spooled_seq < t->spooled_seq)
		l->spooled_seq = t->spooled_seq;
	if (!t->is_home)
		return;
	l->box_seq = t->box_seq;
	if (t->down_seq > books_of(m, stream)->down_seq)
		l->is_untold = true;
	else if (t->is_complete || is_over)
		l->is_untold = false;
}

/* ---- all incarnations ---- */

void mend_doubt(struct mend *m, enum mend_state to, uint64_t now_ms)
{
	assert(to == MEND_ASKING || to == MEND_MENDING);
	m->state = to;
	m->leave = m->timed_leave = MEND_LEAVE_NONE;
	m->news_ms = now_ms;
	m->n_changes++;
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++) {
		m->lives[i].is_untold = books_of(m, i)->life != LIFE_ENDED;
		m->lives[i].spooled_seq = m->lives[i].box_seq = 0;
	}
	ingest_pause(m->ingest, true);
	m->is_gathering = true;
	mend_hold(m);
}

void mend_hold(struct mend *m)
{
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++) {
		const struct mend_life *l = &m->lives[i];
		struct ingest_hold hold = { .seq = is_too_early(m, i) ? 1 : fence_of(m, i),
					    .down_seq = l->redo_seq,
					    .is_patient = m->state != MEND_SURE };

		if (hold.down_seq == 0 && l->is_untold)
			hold.down_seq = books_of(m, i)->down_seq + 1;
		ingest_set_hold(m->ingest, i, &hold);
	}
}

struct survey {
	bool is_silent, is_lacking, is_behind, has_grants; /* of any incarnation */
	uint32_t fence; /* an incarnation that has reached its fence */
	uint32_t short_fence; /* one whose entries up to there nobody has */
	uint32_t stuck_fence; /* one whose entries up to there wait */
	uint32_t oldest; /* has the oldest entry that waits for other incarnations */
	uint32_t end; /* one to which HQ can send `Ended` now */
	uint64_t progress;
};

static void survey_life(const struct mend *m, uint32_t i, struct survey *v)
{
	const struct ingest_stream *s = books_of(m, i);
	const struct mend_life *l = &m->lives[i];
	uint64_t fence = fence_of(m, i);

	v->is_silent |= mend_is_silent(m, i);
	v->is_lacking |= l->is_lacking;
	v->is_behind |= mend_unbooked(m, i) > 0 && s->wait.why == WAIT_NONE;
	v->has_grants |= l->redo_seq != 0;
	v->progress += (uint64_t)(s->wait.why == WAIT_HELD) - 2 * mend_unbooked(m, i);
	if (fence != 0 ? s->booked.seq + 1 >= fence : l->heir != 0)
		v->fence = is_too_early(m, i) ? v->fence : i;
	else if (fence != 0 && !is_too_early(m, i))
		*(s->wait.why == WAIT_NONE ? &v->short_fence : &v->stuck_fence) = i;
	if (s->wait.why > WAIT_HELD &&
	    (v->oldest == NONE || s->wait.wall_ms < books_of(m, v->oldest)->wait.wall_ms))
		v->oldest = i;
	if (l->is_end_due && s->life == LIFE_ENDING && mend_is_log_open(m, i))
		v->end = i;
}

static struct survey survey(struct mend *m, uint64_t now_ms)
{
	struct survey v = { .fence = NONE,
			    .short_fence = NONE,
			    .stuck_fence = NONE,
			    .oldest = NONE,
			    .end = NONE,
			    .progress = m->n_changes << 32 };

	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++)
		survey_life(m, i, &v);
	if (v.progress != m->progress)
		m->moved_ms = now_ms;
	m->progress = v.progress;
	return v;
}

/* ---- steps ---- */

static struct mend_step step(enum mend_step_kind kind, uint32_t stream)
{
	return (struct mend_step){ kind, stream };
}

/* True once for each progress. */
static bool is_worth_a_try(const struct mend *m, uint64_t *tried_at)
{
	bool is_new = *tried_at != m->progress;

	*tried_at = m->progress;
	return is_new;
}

/* Only a node that is offline, or that HQ does not know, can have the missing data. */
static struct mend_step wait_for_others(struct mend *m)
{
	if (m->leave != MEND_LEAVE_NONE)
		m->state = MEND_GOING_ON;
	return step(MEND_WAIT, 0);
}

/* Nothing moves by itself any more (MD4). What does the least harm comes first. */
static struct mend_step force(struct mend *m, const struct survey *v)
{
	if (v->short_fence != NONE)
		return step(MEND_DO_FENCE, v->short_fence);
	if (is_worth_a_try(m, &m->passed_at))
		return step(MEND_DO_PASS_DEBTS, 0);
	if (v->oldest != NONE) {
		ingest_let_pass(m->ingest, v->oldest);
		return step(MEND_WAIT, 0);
	}
	if (v->has_grants)
		return m->leave == MEND_LEAVE_GIVE_UP ? step(MEND_DO_VOID, 0) : wait_for_others(m);
	if (v->stuck_fence != NONE) /* for messages that nobody has */
		return step(MEND_DO_FENCE, v->stuck_fence);
	if (is_worth_a_try(m, &m->settled_at))
		return step(MEND_DO_SETTLE, 0);
	m->state = MEND_SURE;
	return step(MEND_WAIT, 0);
}

static struct mend_step go_on_mending(struct mend *m, const struct survey *v, uint64_t now_ms)
{
	bool is_still = now_ms >= m->moved_ms + MEND_GRACE_MS;

	if (v->fence != NONE)
		return step(MEND_DO_FENCE, v->fence);
	if (v->has_grants && is_worth_a_try(m, &m->redone_at))
		return step(MEND_DO_REDO, 0);
	if (v->oldest != NONE && is_worth_a_try(m, &m->woken_at)) {
		ingest_try_again(m->ingest);
		return step(MEND_WAIT, 0);
	}
	if (now_ms < m->news_ms + MEND_GRACE_MS || (v->is_behind && !is_still))
		return step(MEND_WAIT, 0);
	if ((v->is_silent || v->is_behind || v->is_lacking) && m->leave != MEND_LEAVE_GIVE_UP)
		return wait_for_others(m);
	return force(m, v);
}

/* A dishonest node can fake progress for ever, so HQ stops waiting for entries that are only
 * claimed to exist (MD5). */
static void heed_leave(struct mend *m, uint64_t now_ms)
{
	if (m->timed_leave != m->leave)
		m->leave_ms = now_ms;
	m->timed_leave = m->leave;
	if (is_overdue(m, MEND_LEAVE_GO_ON, now_ms))
		m->state = MEND_GOING_ON;
	if (!is_overdue(m, MEND_LEAVE_GIVE_UP, now_ms))
		return;
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++)
		m->lives[i].spooled_seq = m->lives[i].box_seq = 0;
}

struct mend_step mend_next(struct mend *m, unsigned n_awaited, uint64_t now_ms)
{
	struct survey v;
	struct mend_step next = step(MEND_WAIT, 0);
	bool is_gathering;

	heed_leave(m, now_ms);
	v = survey(m, now_ms);
	v.is_silent |= n_awaited > 0;
	is_gathering = (v.is_silent || v.is_lacking) && now_ms < m->news_ms + MEND_GRACE_MS;
	if (m->state == MEND_MENDING && v.is_lacking && now_ms < m->moved_ms + MEND_GRACE_MS)
		is_gathering = true;
	/* Some host is always offline. If no relay reports lost messages, the books count as
	 * verified, and only that host's down log stays closed. */
	if (m->state == MEND_ASKING && !is_gathering &&
	    (n_awaited == 0 || m->leave != MEND_LEAVE_NONE))
		m->state = MEND_SURE;
	is_gathering &= !mend_may_decide(m);
	ingest_pause(m->ingest, is_gathering);
	m->is_gathering = is_gathering;
	if (mend_is_set_back(m) && !is_gathering)
		next = go_on_mending(m, &v, now_ms);
	if (next.kind == MEND_WAIT && mend_may_decide(m) && v.end != NONE)
		next = step(MEND_DO_END_LOG, v.end);
	else if (m->state == MEND_SURE && m->was_set_back && is_worth_a_try(m, &m->settled_at))
		next = step(MEND_DO_SETTLE, 0);
	mend_hold(m);
	return next;
}
