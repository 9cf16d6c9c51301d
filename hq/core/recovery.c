#include "hq/core/recovery.h"

#include <assert.h>
#include <string.h>

#define NONE UINT32_MAX
#define MOVE_BACK_INTERVAL_MS 200u /* a till may be waiting */
#define SLICES_AHEAD 64u /* all stores share the capacity for slices in transit */

/* ---- one incarnation ---- */

static const struct ingest_stream *books_of(const struct recovery *m, uint32_t stream)
{
	return ingest_stream_at(m->ingest, stream);
}

uint64_t recovery_next_fence(const struct recovery_incarnation *l, bool *ret_is_revocation)
{
	*ret_is_revocation = l->revoked_seq != 0 &&
			     (l->late_seq == 0 || l->revoked_seq <= l->late_seq);
	return *ret_is_revocation ? l->revoked_seq : l->late_seq;
}

static uint64_t fence_of(const struct recovery *m, uint32_t stream)
{
	bool is_revocation;

	return recovery_next_fence(&m->incarnations[stream], &is_revocation);
}

static bool is_active(const struct recovery *m, uint32_t stream)
{
	return books_of(m, stream)->state == INCARNATION_ACTIVE && fence_of(m, stream) == 0;
}

/* An incarnation may need all that the previous one had at its fence. */
static bool is_too_early(const struct recovery *m, uint32_t stream)
{
	uint32_t before = m->incarnations[stream].before;

	return before != 0 && (books_of(m, before - 1)->state == INCARNATION_ACTIVE ||
			       m->incarnations[before - 1].redo_seq != 0);
}

static bool has_offer(const struct recovery *m, uint32_t stream)
{
	return m->incarnations[stream].offer_seq == books_of(m, stream)->down_seq + 1;
}

bool recovery_is_log_open(const struct recovery *m, uint32_t stream)
{
	return !m->incarnations[stream].is_unreported && m->incarnations[stream].redo_seq == 0 &&
	       !m->incarnations[stream].is_revocation_stored && !is_too_early(m, stream);
}

bool recovery_is_stalled(const struct recovery *m, uint32_t stream)
{
	const struct ingest_stream *s = books_of(m, stream);

	return recovery_is_restored(m) && s->wait.seq > s->booked.seq;
}

bool recovery_is_offline(const struct recovery *m, uint32_t stream)
{
	return m->incarnations[stream].is_unreported && is_active(m, stream);
}

uint64_t recovery_unbooked(const struct recovery *m, uint32_t stream)
{
	const struct ingest_stream *s = books_of(m, stream);
	const struct recovery_incarnation *l = &m->incarnations[stream];
	bool may_link = l->revoked_seq == 0 && s->state != INCARNATION_REVOKED;
	uint64_t end = may_link && l->host_seq > l->spooled_seq ? l->host_seq : l->spooled_seq;

	return end > s->booked.seq ? end - s->booked.seq : 0;
}

bool recovery_wants_grants(const struct recovery *m, uint32_t stream)
{
	const struct ingest_stream *s = books_of(m, stream);

	return m->incarnations[stream].redo_seq != 0 &&
	       (s->n_transits < SLICES_AHEAD || s->wait.why != WAIT_NONE ||
		recovery_unbooked(m, stream) == 0 || m->override != RECOVERY_OVERRIDE_NONE);
}

/* True if an operator confirmed at least `override`, and RECOVERY_PATIENCE_MS have passed since (MD5). */
static bool is_overdue(const struct recovery *m, enum recovery_override override, uint64_t now_ms)
{
	return recovery_is_restored(m) && m->timed_override >= override &&
	       now_ms >= m->override_ms + RECOVERY_PATIENCE_MS;
}

bool recovery_is_log_given_up(const struct recovery *m, uint32_t stream, uint64_t pruned_seq)
{
	const struct ingest_stream *s = books_of(m, stream);

	return pruned_seq > s->down_seq && s->state != INCARNATION_ACTIVE &&
	       !recovery_is_restored(m);
}

bool recovery_is_branch_abandoned(bool is_home, const struct position *end, uint64_t first_seq,
				  const uint8_t *prev_head)
{
	return !is_home && first_seq == end->seq + 1 && !head_equal(prev_head, end->head);
}

bool recovery_is_host_ahead(const struct recovery *m, uint32_t stream)
{
	const struct recovery_incarnation *l = &m->incarnations[stream];
	const struct ingest_stream *s = books_of(m, stream);
	bool may_append = is_active(m, stream) ||
			  (l->is_end_due && s->state != INCARNATION_REVOKED);

	return may_append && l->pruned_seq > s->down_seq && !l->has_host_reported;
}

void recovery_on_report(struct recovery *m, uint32_t stream, const struct recovery_report *t,
			uint64_t now_ms)
{
	struct recovery_incarnation *l = &m->incarnations[stream];
	/* No message follows `Ended`, so HQ needs no report from a host that is gone. */
	bool is_over = !is_active(m, stream) && !l->is_end_due &&
		       now_ms >= m->news_ms + RECOVERY_GRACE_MS;
	bool is_revoked = m->state == RECOVERY_VERIFIED &&
			  books_of(m, stream)->state == INCARNATION_REVOKED;

	/* Entries that were booked before they were reported have not counted as progress. */
	m->n_changes +=
		recovery_is_restored(m) && !is_overdue(m, RECOVERY_OVERRIDE_GIVE_UP, now_ms) &&
		(l->spooled_seq < t->spooled_seq || (t->is_home && l->host_seq < t->host_seq));
	if (l->spooled_seq < t->spooled_seq)
		l->spooled_seq = t->spooled_seq;
	if (l->pruned_seq < t->pruned_seq)
		l->pruned_seq = t->pruned_seq;
	m->start.is_loss_reported |= t->down_seq > books_of(m, stream)->down_seq;
	/* A revoked host cannot link, so it never sends pruned messages back. Entries that cover them
	 * must go into quarantine, or they would wait for ever. */
	if (is_revoked && recovery_is_log_given_up(m, stream, t->pruned_seq)) {
		l->is_unreported = false;
		return;
	}
	if (!t->is_home) {
		/* No roster lists a revoked incarnation. So if its store has moved, the new relay never
		 * reports it, and its last entries would wait for ever instead of being quarantined. */
		if (is_revoked && t->down_seq <= books_of(m, stream)->down_seq)
			l->is_unreported = false;
		l->is_unreported |= recovery_is_host_ahead(m, stream);
		return;
	}
	/* A relay that has restarted no longer knows the host's entries. HQ must still wait for them, or it
	 * would book value that they return as a loss. */
	if (recovery_is_restored(m) && t->host_seq < l->host_seq &&
	    recovery_unbooked(m, stream) > 0)
		l->is_unreported = true;
	l->host_seq = t->host_seq;
	/* A relay takes some seconds to notice a lost link, so only a report counts on which HQ can act at once. */
	l->has_host_reported = t->is_complete && t->is_of_host && recovery_may_decide(m);
	if (t->down_seq > books_of(m, stream)->down_seq || has_offer(m, stream))
		l->is_unreported = true;
	else if (is_over ||
		 (t->is_complete && (t->is_of_host || !recovery_is_host_ahead(m, stream))))
		l->is_unreported = false;
}

bool recovery_on_watermark(struct recovery *m, const struct recovery_watermark *w, uint32_t epoch)
{
	struct recovery_start *s = &m->start;
	bool is_unknown = w->tick > m->tick;
	bool has_decisions = w->epoch > epoch || w->seq > s->seq;

	if (is_unknown)
		m->tick = w->tick; /* or the node would refuse HQ's next watermarks */
	if (w->epoch < epoch)
		return false;
	if (m->state != RECOVERY_ASKING)
		return m->state == RECOVERY_VERIFIED && is_unknown && has_decisions;
	if (w->tick + RECOVERY_WATERMARK_LAG < s->tick)
		return false; /* the node had lost its link, so it knows nothing of what followed */
	if (has_decisions || w->tick > s->tick)
		s->evidence = RECOVERY_EVIDENCE_LATER;
	else if (s->evidence < RECOVERY_EVIDENCE_CURRENT && !recovery_is_outage_long(m))
		s->evidence = RECOVERY_EVIDENCE_CURRENT;
	return false;
}

/* ---- lost messages (MD14) ---- */

/* The wall_ms of a DownMessage that HQ has packed. It follows three other numbers, each with a tag. */
static uint64_t time_of(ProtobufCBinaryData message)
{
	unsigned n_varints = 0, shift = 0;
	uint64_t ms = 0;

	for (size_t i = 0; i < message.len && n_varints < 8 && shift < 64; i++) {
		if (n_varints == 7) {
			ms |= (uint64_t)(message.data[i] & 0x7f) << shift;
			shift += 7;
		}
		n_varints += message.data[i] < 0x80;
	}
	return ms;
}

/* If one begins with the other, the shorter one is better: the branches may part after its end. */
static bool is_better(struct recovery_offer offer, struct recovery_offer kept)
{
	for (size_t i = 0; i < offer.n && i < kept.n; i++) {
		ProtobufCBinaryData a = offer.items[i], b = kept.items[i];

		if (a.len != b.len || memcmp(a.data, b.data, a.len) != 0)
			return time_of(a) > time_of(b);
	}
	return offer.n < kept.n;
}

bool recovery_on_offer(struct recovery *m, uint32_t stream, struct recovery_offer kept,
		       struct recovery_offer offer, bool is_of_host, uint64_t now_ms)
{
	struct recovery_incarnation *l = &m->incarnations[stream];

	if (!has_offer(m, stream))
		l->offer_ms = now_ms;
	else if (l->is_offer_of_host || !(is_of_host || is_better(offer, kept)))
		return false;
	l->offer_seq = books_of(m, stream)->down_seq + 1;
	l->is_offer_of_host = is_of_host;
	l->is_unreported = true;
	return true;
}

bool recovery_may_append(const struct recovery *m, uint32_t stream, bool is_answer_due,
			 unsigned n_awaited, uint64_t now_ms)
{
	const struct recovery_incarnation *l = &m->incarnations[stream];

	if (!has_offer(m, stream) || l->is_offer_of_host)
		return has_offer(m, stream);
	if (m->override != RECOVERY_OVERRIDE_NONE)
		return !is_answer_due || now_ms >= l->offer_ms + RECOVERY_GRACE_MS;
	return !is_answer_due && n_awaited == 0 && now_ms >= m->news_ms + RECOVERY_GRACE_MS;
}

/* ---- all incarnations ---- */

void recovery_unverify(struct recovery *m, enum recovery_state to, uint64_t now_ms)
{
	assert(to == RECOVERY_ASKING || to == RECOVERY_RECOVERING);
	m->state = to;
	m->override = m->timed_override = RECOVERY_OVERRIDE_NONE;
	m->news_ms = now_ms;
	m->catch_up_until_ms = m->n_given_up = 0;
	m->n_changes++;
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++) {
		m->incarnations[i].is_unreported = books_of(m, i)->state != INCARNATION_ENDED;
		m->incarnations[i].spooled_seq = m->incarnations[i].host_seq = 0;
	}
	ingest_pause(m->ingest, true);
	m->is_gathering = true;
	recovery_hold(m);
}

void recovery_hold_stream(struct recovery *m, uint32_t stream)
{
	const struct recovery_incarnation *l = &m->incarnations[stream];
	struct ingest_hold hold = { .seq = is_too_early(m, stream) ? 1 : fence_of(m, stream),
				    .down_seq = l->redo_seq,
				    .is_patient = m->state != RECOVERY_VERIFIED ||
						  m->catch_up_until_ms != 0 };

	if ((l->is_revocation_stored && !recovery_is_restored(m)) || has_offer(m, stream))
		hold.seq = 1;
	if (hold.down_seq == 0 && l->is_unreported)
		hold.down_seq = books_of(m, stream)->down_seq + 1;
	/* An ack does not count the entries of a revoked host that users have discarded. */
	hold.accepted_seq = l->revoked_seq == 0 ? l->accepted_seq : 0;
	ingest_set_hold(m->ingest, stream, &hold);
}

void recovery_hold(struct recovery *m)
{
	m->first_closed = 0;
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++) {
		recovery_hold_stream(m, i);
		if (!recovery_is_log_open(m, i)) {
			m->incarnations[i].next_closed = m->first_closed;
			m->first_closed = i + 1;
		}
	}
}

struct survey {
	bool is_offline, is_lacking, has_offer, has_grants; /* of any incarnation */
	uint64_t n_behind; /* reported entries that wait only to arrive */
	uint32_t fence; /* an incarnation that has reached its fence */
	uint32_t short_fence; /* one whose entries up to there nobody has */
	uint32_t stuck_fence; /* one whose entries up to there wait */
	uint32_t oldest; /* has the oldest entry that waits for other incarnations */
	uint32_t end; /* one to which HQ can send `Ended` now */
	uint64_t progress, gathered, covered;
};

static void survey_incarnation(const struct recovery *m, uint32_t i, struct survey *v)
{
	const struct ingest_stream *s = books_of(m, i);
	const struct recovery_incarnation *l = &m->incarnations[i];
	uint64_t fence = fence_of(m, i);

	if (s->wait.why == WAIT_HELD && s->wait.down_seq > s->down_seq)
		v->covered += s->down_seq + 1;
	v->is_offline |= recovery_is_offline(m, i);
	v->is_lacking |= l->is_lacking;
	v->has_offer |= has_offer(m, i);
	if (s->wait.why == WAIT_NONE) /* a false claim must not overflow the sum */
		v->n_behind += recovery_unbooked(m, i) < UINT32_MAX ? recovery_unbooked(m, i) :
								      UINT32_MAX;
	v->has_grants |= l->redo_seq != 0;
	v->progress += (uint64_t)(s->wait.why == WAIT_HELD) - 2 * recovery_unbooked(m, i);
	v->gathered += s->down_seq + ((uint64_t)l->is_lacking << 32);
	if (fence != 0 ? s->booked.seq + 1 >= fence : l->successor_store != 0)
		v->fence = is_too_early(m, i) ? v->fence : i;
	else if (fence != 0 && !is_too_early(m, i))
		*(s->wait.why == WAIT_NONE ? &v->short_fence : &v->stuck_fence) = i;
	if (s->wait.why > WAIT_HELD &&
	    (v->oldest == NONE || s->wait.wall_ms < books_of(m, v->oldest)->wait.wall_ms))
		v->oldest = i;
	if (l->is_end_due && s->state == INCARNATION_ENDING && fence == 0 &&
	    recovery_is_log_open(m, i))
		v->end = i;
}

static struct survey survey(struct recovery *m, uint64_t now_ms)
{
	struct survey v = { .fence = NONE,
			    .short_fence = NONE,
			    .stuck_fence = NONE,
			    .oldest = NONE,
			    .end = NONE,
			    .progress = m->n_changes << 32 };

	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++)
		survey_incarnation(m, i, &v);
	if (v.progress != m->progress)
		m->moved_ms = now_ms;
	m->progress = v.progress;
	if (v.covered != m->covered)
		m->covered_ms = now_ms;
	m->covered = v.covered;
	if (v.gathered != m->gathered)
		m->gathered_ms = now_ms;
	m->gathered = v.gathered;
	return v;
}

/* ---- steps ---- */

static struct recovery_step step(enum recovery_step_kind kind, uint32_t stream)
{
	return (struct recovery_step){ kind, stream };
}

/* True once for each progress. */
static bool is_worth_a_try(const struct recovery *m, uint64_t *tried_at)
{
	bool is_new = *tried_at != m->progress;

	*tried_at = m->progress;
	return is_new;
}

/* Only a node that is offline, or that HQ does not know, can have the missing data. */
static struct recovery_step wait_for_others(struct recovery *m)
{
	if (m->override != RECOVERY_OVERRIDE_NONE)
		m->state = RECOVERY_GOING_ON;
	return step(RECOVERY_WAIT, 0);
}

/* Nothing moves by itself any more (MD4). What does the least harm comes first. */
static struct recovery_step force(struct recovery *m, const struct survey *v)
{
	if (v->short_fence != NONE)
		return step(RECOVERY_DO_FENCE, v->short_fence);
	if (is_worth_a_try(m, &m->passed_at))
		return step(RECOVERY_DO_PASS_DEBTS, 0);
	if (v->oldest != NONE) {
		const struct ingest_stream *s = books_of(m, v->oldest);

		if (s->state == INCARNATION_ACTIVE && s->wait.collected > 0 &&
		    is_worth_a_try(m, &m->collected_at))
			return step(RECOVERY_DO_PASS_COLLECTED, v->oldest);
		m->collected_at = ~m->progress;
		ingest_let_pass(m->ingest, v->oldest);
		return step(RECOVERY_WAIT, 0);
	}
	if (v->has_grants)
		return m->override == RECOVERY_OVERRIDE_GIVE_UP || m->has_lost_hosts ?
			       step(RECOVERY_DO_VOID, 0) :
			       wait_for_others(m);
	if (v->stuck_fence != NONE) /* for messages that nobody has */
		return step(RECOVERY_DO_FENCE, v->stuck_fence);
	if (is_worth_a_try(m, &m->settled_at))
		return step(RECOVERY_DO_SETTLE, 0);
	m->state = RECOVERY_VERIFIED;
	return step(RECOVERY_WAIT, 0);
}

static struct recovery_step continue_recovery(struct recovery *m, const struct survey *v,
					      uint64_t now_ms)
{
	bool is_still = now_ms >= m->moved_ms + RECOVERY_GRACE_MS;
	bool had_receipts = m->may_grant_receipts;

	m->may_grant_receipts = !v->has_offer && (m->override != RECOVERY_OVERRIDE_NONE ||
						  !(v->is_offline || v->is_lacking));
	if (m->may_grant_receipts && !had_receipts)
		m->redone_at = ~m->progress;
	/* A batch that waits may have the note that says where a revoked journal ends (MD3). */
	if (v->fence != NONE && !(v->has_offer && m->incarnations[v->fence].revoked_seq != 0))
		return step(RECOVERY_DO_FENCE, v->fence);
	if (v->has_grants && is_worth_a_try(m, &m->redone_at))
		return step(RECOVERY_DO_REDO, 0);
	if (v->oldest != NONE && is_worth_a_try(m, &m->woken_at)) {
		ingest_try_again(m->ingest);
		return step(RECOVERY_WAIT, 0);
	}
	if (is_still && m->override == RECOVERY_OVERRIDE_GIVE_UP)
		m->n_given_up = v->n_behind; /* so the next step does not wait for them again */
	if (now_ms < m->news_ms + RECOVERY_GRACE_MS || v->has_offer ||
	    (v->n_behind > 0 && v->n_behind != m->n_given_up && !is_still))
		return step(RECOVERY_WAIT, 0);
	if ((v->is_offline || v->n_behind > 0 || v->is_lacking) &&
	    m->override != RECOVERY_OVERRIDE_GIVE_UP)
		return wait_for_others(m);
	/* HQ does not wait for a fenced host, but one that has just sent entries can send messages too. */
	if (v->covered != 0 && now_ms < m->covered_ms + RECOVERY_GRACE_MS &&
	    !is_overdue(m, RECOVERY_OVERRIDE_GIVE_UP, now_ms))
		return step(RECOVERY_WAIT, 0);
	return force(m, v);
}

/* A dishonest node can fake progress for ever, so HQ stops waiting for entries that are only
 * claimed to exist (MD5). */
static void apply_override(struct recovery *m, uint64_t now_ms)
{
	if (m->timed_override != m->override)
		m->override_ms = now_ms;
	m->timed_override = m->override;
	if (is_overdue(m, RECOVERY_OVERRIDE_GO_ON, now_ms))
		m->state = RECOVERY_GOING_ON;
	if (!is_overdue(m, RECOVERY_OVERRIDE_GIVE_UP, now_ms))
		return;
	for (uint32_t i = 0; i < ingest_n_streams(m->ingest); i++)
		m->incarnations[i].spooled_seq = m->incarnations[i].host_seq = 0;
}

bool recovery_needs_hosts(const struct recovery *m)
{
	if (m->state != RECOVERY_ASKING)
		return recovery_is_restored(m);
	if (!m->start.is_same_database || !m->start.has_last_message)
		return true;
	if (m->start.evidence == RECOVERY_EVIDENCE_USER)
		return m->start.is_loss_reported;
	return m->start.evidence != RECOVERY_EVIDENCE_CURRENT;
}

enum recovery_obstacle recovery_find_obstacle(const struct recovery *m, unsigned n_awaited)
{
	if (!m->start.is_same_database)
		return RECOVERY_OBSTACLE_OTHER_DATABASE;
	if (!m->start.has_last_message)
		return RECOVERY_OBSTACLE_MESSAGE_MISSING;
	if (m->start.evidence == RECOVERY_EVIDENCE_LATER)
		return RECOVERY_OBSTACLE_LATER_WATERMARK;
	if (m->start.is_loss_reported)
		return RECOVERY_OBSTACLE_LOSS_REPORTED;
	if (2 * n_awaited > m->start.n_relays)
		return RECOVERY_OBSTACLE_FEW_RELAYS;
	if (m->start.evidence != RECOVERY_EVIDENCE_NONE)
		return RECOVERY_OBSTACLE_NONE;
	return recovery_is_outage_long(m) ? RECOVERY_OBSTACLE_LONG_OUTAGE :
					    RECOVERY_OBSTACLE_NO_WATERMARK;
}

bool recovery_confirm_restart(struct recovery *m, unsigned n_awaited)
{
	enum recovery_obstacle why = recovery_find_obstacle(m, n_awaited);
	bool lacks_witness = why == RECOVERY_OBSTACLE_NO_WATERMARK ||
			     why == RECOVERY_OBSTACLE_LONG_OUTAGE;

	if (m->state != RECOVERY_ASKING || (!lacks_witness && why != RECOVERY_OBSTACLE_NONE))
		return false;
	if (lacks_witness)
		m->start.evidence = RECOVERY_EVIDENCE_USER;
	return true;
}

/* Some host is always offline. After a plain restart, the books count as verified without it, and
 * only its down log stays closed (MD13). The same goes for a whole region (MD6). A relay that is
 * linked must finish its report first. */
static struct recovery_step end_asking(struct recovery *m, const struct survey *v,
				       unsigned n_awaited, uint64_t now_ms)
{
	bool is_plain_restart = !v->is_lacking &&
				recovery_find_obstacle(m, n_awaited) == RECOVERY_OBSTACLE_NONE;
	bool has_all_reports = n_awaited == 0 && !(v->is_offline && recovery_needs_hosts(m));

	if (m->override == RECOVERY_OVERRIDE_NONE) {
		if (!has_all_reports && !is_plain_restart)
			return step(RECOVERY_WAIT, 0);
		if (!m->start.has_skipped &&
		    (!has_all_reports || recovery_may_lack_stores(m) || recovery_is_outage_long(m)))
			return step(RECOVERY_DO_SKIP_NUMBERS, 0);
	}
	m->state = RECOVERY_VERIFIED;
	m->moved_ms = now_ms;
	m->catch_up_until_ms = now_ms + RECOVERY_PATIENCE_MS;
	return step(RECOVERY_WAIT, 0);
}

/* MD9 */
static void catch_up(struct recovery *m, const struct survey *v, uint64_t now_ms)
{
	bool is_over = now_ms >= m->catch_up_until_ms || now_ms >= m->moved_ms + RECOVERY_GRACE_MS;

	if (!is_over && v->oldest != NONE && is_worth_a_try(m, &m->woken_at))
		ingest_try_again(m->ingest);
	else if (is_over || v->n_behind == 0)
		m->catch_up_until_ms = 0;
}

/* After a failover, the relays know all that HQ has sent. Only if a relay was restored too could an
 * offline host know more, and its down log stays closed (MD2). */
static bool waits_for_hosts(const struct recovery *m)
{
	return m->state != RECOVERY_ASKING || !m->start.is_promoted ||
	       recovery_find_obstacle(m, 0) != RECOVERY_OBSTACLE_NONE;
}

struct recovery_step recovery_next(struct recovery *m, unsigned n_awaited, uint64_t now_ms)
{
	struct survey v;
	struct recovery_step next = step(RECOVERY_WAIT, 0);
	bool is_gathering;

	if (m->move_back_ms == UINT64_MAX)
		m->move_back_ms = now_ms + MOVE_BACK_INTERVAL_MS;
	apply_override(m, now_ms);
	v = survey(m, now_ms);
	m->is_resumed_early &= n_awaited > 0 || v.is_offline || v.is_lacking;
	v.is_offline = n_awaited > 0 || (v.is_offline && waits_for_hosts(m));
	is_gathering = (v.is_offline || v.is_lacking) && now_ms < m->news_ms + RECOVERY_GRACE_MS;
	/* Some messages may never come. Bookings alone must not start the wait for them again. */
	if (m->state == RECOVERY_RECOVERING && v.is_lacking &&
	    now_ms < m->moved_ms + RECOVERY_GRACE_MS && now_ms < m->gathered_ms + RECOVERY_GRACE_MS)
		is_gathering = true;
	if (m->state == RECOVERY_ASKING && !is_gathering)
		next = end_asking(m, &v, n_awaited, now_ms);
	if (m->catch_up_until_ms != 0)
		catch_up(m, &v, now_ms);
	is_gathering &= !recovery_may_decide(m);
	ingest_pause(m->ingest, is_gathering);
	m->is_gathering = is_gathering;
	if (recovery_is_restored(m) && !is_gathering)
		next = continue_recovery(m, &v, now_ms);
	if (next.kind == RECOVERY_WAIT && recovery_may_decide(m) && v.end != NONE)
		next = step(RECOVERY_DO_END_LOG, v.end);
	else if (m->state == RECOVERY_VERIFIED && m->was_restored &&
		 is_worth_a_try(m, &m->settled_at))
		next = step(RECOVERY_DO_SETTLE, 0);
	if (next.kind == RECOVERY_WAIT && recovery_may_decide(m) && m->was_restored &&
	    now_ms >= m->move_back_ms) {
		m->move_back_ms = UINT64_MAX;
		next = step(RECOVERY_DO_MOVE_BACK, 0);
	}
	recovery_hold(m);
	return next;
}
