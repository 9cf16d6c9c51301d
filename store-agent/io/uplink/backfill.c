#include "store-agent/io/uplink/backfill.h"

#include <sodium.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define GREETING_MS 20u /* between two looks whether the relay has welcomed us */

static void wait_ms(struct store *s, uint32_t ms)
{
	ev_timer *timer = &s->uplink->past.timer;

	ev_timer_stop(s->loop, timer);
	ev_timer_set(timer, ms / 1000., 0.);
	ev_timer_start(s->loop, timer);
}

static void tell_core(struct store *s)
{
	struct agent_days sealed;
	struct agent_event ev = { .kind = AGENT_EV_PAST,
				  .past = { !journal_past_is_indexed(s->journal), &sealed } };

	agent_days_init(&sealed, INT32_MIN);
	journal_sealed_days(s->journal, &sealed);
	if (s->agent->is_past_awaited && !ev.past.is_awaited)
		log_event(LOG_LEVEL_NOTICE, "history_indexed", NULL);
	(void)store_step(s, &ev);
}

void past_fetch_ask(struct store *s, uint64_t id, struct past_span span)
{
	static const uint8_t nobody[ACCOUNT_ID_BYTES];
	Trib__V1__PastAsk ask = TRIB__V1__PAST_ASK__INIT;
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	uint64_t indexed[INCARNATION_MAX];

	ask.max_bytes = s->uplink->past.pace.page_bytes;
	if (span.last != 0) {
		ask.has_life = ask.has_first_seq = ask.has_last_seq = 1;
		ask.life = past_life(span.last);
		ask.first_seq = past_seq(span.first);
		ask.last_seq = past_seq(span.last);
	} else {
		journal_past_indexed(s->journal, indexed);
		ask.n_indexed = s->identity.agent.incarnation - 1;
		ask.indexed = indexed;
	}
	m.id = id;
	m.has_account = 1;
	m.account = uplink_bytes(nobody, sizeof(nobody));
	m.past = &ask;
	uplink_send_want(s, &m);
}

static struct past_span lacking(struct store *s)
{
	uint64_t unproven = journal_past_unproven(s->journal, &s->identity.fence).seq;

	if (unproven != 0)
		return (struct past_span){ past_ref(past_life(unproven), 1), unproven };
	return journal_past_late(s->journal);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct store *s = w->data;
	struct past_fetch *f = &s->uplink->past;
	const struct agent *a = s->agent;
	struct past_look look = { .now_ms = clock_monotonic_ms(),
				  .is_awaited = a->is_past_awaited,
				  .has_room = a->disk.level == 0 &&
					      a->disk.free_bytes / 2 >= a->disk.reserve_bytes };
	(void)loop;
	(void)revents;

	if (a->link == AGENT_LINK_GREETING)
		wait_ms(s, GREETING_MS);
	if (a->link != AGENT_LINK_OPEN || a->is_fenced)
		return;
	if (f->want == 0) { /* else the answer to the first try is still welcome */
		randombytes_buf(&f->want, sizeof(f->want));
		f->asked_ms = look.now_ms;
	}
	look.is_newest = f->lacks.last == s->identity.fence.seq;
	past_fetch_ask(s, f->want,
		       f->lacks.last != 0 && past_pace_wants_entries(&f->pace, &look) ?
			       f->lacks :
			       (struct past_span){ 0 });
	wait_ms(s, PAST_PATIENCE_MS + past_pace_pause(&f->pace));
}

/* Write the page in a transaction of its own: no till's order shall fail with it, or be decided
 * before the core knows which days it seals. */
static int keep(struct store *s, const Trib__V1__Verdict *v)
{
	const Trib__V1__PastEntries *e = v->past_entries;
	int r;

	turn_end(s);
	r = e != NULL ? journal_past_put_entries(s->journal, &s->identity.fence, e) :
			journal_past_put_index(s->journal, v->past_index);
	if (e != NULL && r == ERR_CHAIN) {
		log_event(LOG_LEVEL_CRITICAL, "history_disproved", "incarnation=%u seq=%llu",
			  e->life, (unsigned long long)e->first_seq);
		s->uplink->past.pace.is_disproved = true;
	}
	if (!journal_has_writes(s->journal))
		return r;
	FAULT_POINT("store.mid_past");
	r = turn_commit(s);
	s->uplink->past.lacks = lacking(s);
	if (e == NULL)
		tell_core(s);
	return r;
}

bool past_fetch_take(struct store *s, const Trib__V1__Verdict *v)
{
	struct past_fetch *f = &s->uplink->past;
	const Trib__V1__PastIndex *index = v->past_index;
	uint64_t now_ms = clock_monotonic_ms();
	bool was_awaited = s->agent->is_past_awaited, is_kept;

	if ((index == NULL && v->past_entries == NULL) || s->identity.fence.seq == 0)
		return true;
	is_kept = keep(s, v) == 0;
	if (v->want != f->want)
		return is_kept;
	f->want = 0;
	if (index != NULL && index->life == 0)
		f->pace.indexed_ms = now_ms;
	if (is_kept && (index == NULL || index->life != 0 || was_awaited)) {
		past_pace_answered(&f->pace, now_ms - f->asked_ms);
		wait_ms(s, 0);
	} else {
		wait_ms(s, f->pace.pause_ms);
	}
	return is_kept;
}

const char *past_fetch_state(const struct store *s)
{
	const struct past_fetch *f = &s->uplink->past;

	if (s->identity.fence.seq == 0)
		return NULL;
	if (s->agent->is_past_awaited)
		return "awaited";
	return f->lacks.last == 0 ? "complete" : f->pace.is_disproved ? "disproved" : "fetching";
}

void past_fetch_open(struct store *s)
{
	struct past_fetch *f = &s->uplink->past;

	if (s->identity.fence.seq == 0)
		return;
	tell_core(s);
	f->lacks = lacking(s);
	ev_init(&f->timer, on_timer);
	f->timer.data = s;
}

void past_fetch_linked(struct store *s)
{
	if (s->identity.fence.seq == 0)
		return;
	s->uplink->past.want = 0;
	past_pace_init(&s->uplink->past.pace);
	wait_ms(s, GREETING_MS);
}

void past_fetch_close(struct store *s)
{
	ev_timer_stop(s->loop, &s->uplink->past.timer);
}
