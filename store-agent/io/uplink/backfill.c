#include "store-agent/io/uplink/backfill.h"

#include <sodium.h>
#include <stdio.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_history.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink_internal.h"

#define GREETING_MS 20u /* between two looks whether the relay has welcomed us */
#define BUDGETS_MS 2000u /* between two questions for budgets, while entries are fetched too */

static void wait_ms(struct store *s, uint32_t ms)
{
	ev_timer *timer = &s->uplink->history.timer;

	ev_timer_stop(s->loop, timer);
	ev_timer_set(timer, ms / 1000., 0.);
	ev_timer_start(s->loop, timer);
}

static void notify_core(struct store *s)
{
	struct agent_days sealed;
	struct agent_event ev = { .kind = AGENT_EV_HISTORY,
				  .history = { !journal_history_is_indexed(s->journal), &sealed } };

	agent_days_init(&sealed, INT32_MIN);
	journal_sealed_days(s->journal, &sealed);
	if (s->agent->is_history_awaited && !ev.history.is_awaited)
		log_event(LOG_LEVEL_NOTICE, "history_indexed", NULL);
	(void)store_step(s, &ev);
}

void backfill_ask(struct store *s, uint64_t id, struct history_span span)
{
	static const uint8_t nobody[ACCOUNT_ID_BYTES];
	Trib__V1__HistoryRequest ask = TRIB__V1__HISTORY_REQUEST__INIT;
	Trib__V1__Want m = TRIB__V1__WANT__INIT;
	uint64_t indexed[INCARNATION_MAX];

	ask.max_bytes = s->uplink->history.pace.page_bytes;
	if (span.last != 0) {
		ask.has_incarnation = ask.has_first_seq = ask.has_last_seq = 1;
		ask.incarnation = history_incarnation(span.last);
		ask.first_seq = history_seq(span.first);
		ask.last_seq = history_seq(span.last);
	} else {
		journal_history_indexed(s->journal, indexed);
		ask.n_indexed = s->identity.agent.incarnation - 1;
		ask.indexed = indexed;
		if (s->uplink->history.are_budgets_due)
			ask.budgets_after = s->uplink->history.budgets_after;
	}
	m.id = id;
	m.has_account = 1;
	m.account = uplink_bytes(nobody, sizeof(nobody));
	m.history = &ask;
	uplink_send_want(s, &m);
}

static struct history_span lacking(struct store *s)
{
	uint64_t unproven = journal_history_unproven(s->journal, &s->identity.fence).seq;

	if (unproven != 0)
		return (struct history_span){ history_ref(history_incarnation(unproven), 1),
					      unproven };
	return journal_history_late(s->journal);
}

static bool wants_entries(const struct backfill *f, const struct history_look *l)
{
	if (f->are_budgets_due && !l->is_awaited &&
	    l->now_ms - f->pace.indexed_ms > BUDGETS_MS + f->pace.pause_ms)
		return false;
	return f->lacks.last != 0 && backfill_pace_wants_entries(&f->pace, l);
}

static void renew_budgets(struct backfill *f)
{
	f->are_budgets_due = true;
	f->budgets_after[0] = '\0';
}

/* Note a page of budgets that was kept. Returns whether another page follows. */
static bool pass_budgets(struct backfill *f, const Trib__V1__HistoryBudgets *page)
{
	f->are_budgets_due = page->has_more;
	if (page->n_uses > 0)
		snprintf(f->budgets_after, sizeof(f->budgets_after), "%s",
			 page->uses[page->n_uses - 1]->rule);
	return page->has_more;
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct store *s = w->data;
	struct backfill *f = &s->uplink->history;
	const struct agent *a = s->agent;
	struct history_look look = { .now_ms = clock_monotonic_ms(),
				     .is_awaited = a->is_history_awaited,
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
	backfill_ask(s, f->want, wants_entries(f, &look) ? f->lacks : (struct history_span){ 0 });
	wait_ms(s, BACKFILL_PATIENCE_MS + backfill_pace_pause(&f->pace));
}

/* Write the page in a transaction of its own: no till's order shall fail with it, or be decided
 * before the core knows which days it seals. */
static int keep(struct store *s, const Trib__V1__Verdict *v)
{
	const Trib__V1__HistoryEntries *e = v->history_entries;
	const Trib__V1__HistoryBudgets *budgets = e == NULL ? v->history_index->budgets : NULL;
	int r;

	turn_end(s);
	r = e != NULL ? journal_history_put_entries(s->journal, &s->identity.fence, e) :
			journal_history_put_index(s->journal, v->history_index);
	if (r == 0 && budgets != NULL && v->want == s->uplink->history.want)
		r = journal_history_put_budgets(s->journal, budgets, !budgets->has_more);
	if (e != NULL && r == ERR_CHAIN) {
		log_event(LOG_LEVEL_CRITICAL, "history_disproved", "incarnation=%u seq=%llu",
			  e->incarnation, (unsigned long long)e->first_seq);
		s->uplink->history.pace.is_disproved = true;
	}
	if (!journal_has_writes(s->journal))
		return r;
	FAULT_POINT("store.mid_backfill");
	r = turn_commit(s);
	s->uplink->history.lacks = lacking(s);
	if (e == NULL)
		notify_core(s);
	return r;
}

bool backfill_take(struct store *s, const Trib__V1__Verdict *v)
{
	struct backfill *f = &s->uplink->history;
	const Trib__V1__HistoryIndex *index = v->history_index;
	uint64_t now_ms = clock_monotonic_ms();
	bool was_awaited = s->agent->is_history_awaited, is_kept, has_more = false;

	if ((index == NULL && v->history_entries == NULL) || s->identity.fence.seq == 0)
		return true;
	is_kept = keep(s, v) == 0;
	if (index != NULL && index->incarnation != 0)
		renew_budgets(f);
	if (v->want != f->want)
		return is_kept;
	f->want = 0;
	if (index != NULL && index->incarnation == 0)
		f->pace.indexed_ms = now_ms;
	if (is_kept && index != NULL && index->budgets != NULL)
		has_more = pass_budgets(f, index->budgets);
	if (is_kept && (index == NULL || index->incarnation != 0 || was_awaited || has_more)) {
		backfill_pace_answered(&f->pace, now_ms - f->asked_ms);
		wait_ms(s, 0);
	} else {
		wait_ms(s, f->pace.pause_ms);
	}
	return is_kept;
}

const char *backfill_state(const struct store *s)
{
	const struct backfill *f = &s->uplink->history;

	if (s->identity.fence.seq == 0)
		return NULL;
	if (s->agent->is_history_awaited)
		return "awaited";
	return f->lacks.last == 0 ? "complete" : f->pace.is_disproved ? "disproved" : "fetching";
}

void backfill_open(struct store *s)
{
	struct backfill *f = &s->uplink->history;

	if (s->identity.fence.seq == 0)
		return;
	notify_core(s);
	f->lacks = lacking(s);
	ev_init(&f->timer, on_timer);
	f->timer.data = s;
}

void backfill_linked(struct store *s)
{
	if (s->identity.fence.seq == 0)
		return;
	s->uplink->history.want = 0;
	renew_budgets(&s->uplink->history);
	backfill_pace_init(&s->uplink->history.pace);
	wait_ms(s, GREETING_MS);
}

void backfill_close(struct store *s)
{
	ev_timer_stop(s->loop, &s->uplink->history.timer);
}
