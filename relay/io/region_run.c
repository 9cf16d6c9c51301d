#include "relay/io/region_run.h"

#include <stdlib.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "relay/io/relayd.h"

#define FULL_WAIT_S 10.0 /* before another try on a full disk */

/* Do one step in one transaction (Q1). ERR_FULL: the disk is full, and nothing was counted. */
static int count_step(struct region *g)
{
	struct peers *peers = &g->d->peers;
	size_t n = 0;

	while (g->at < peers->n && n < REGION_STEP_ITEMS) {
		n += region_count(g, &peers->list[g->at], REGION_STEP_ITEMS - n);
		if (!g->is_aimed)
			g->at++;
	}
	FAULT_POINT("relay.before_region_commit");
	if (spool_commit(g->d->spool) == 0)
		return 0;
	for (size_t i = 0; i < peers->n; i++)
		region_load(g->d, &peers->list[i]); /* undo: take what is on the disk */
	return ERR_FULL;
}

/* ---- passes ---- */

/* Do a step in each turn of the loop while a question waits, else only when the loop is idle. */
static void set_pace(struct region *g)
{
	int priority = g->n_questions > 0 ? EV_MAXPRI : EV_MINPRI;
	bool is_active = g->is_under_way || g->is_due;

	if (ev_is_active(&g->idle) && (!is_active || ev_priority(&g->idle) != priority))
		ev_idle_stop(g->d->loop, &g->idle);
	if (!is_active || ev_is_active(&g->idle))
		return;
	ev_set_priority(&g->idle, priority);
	ev_idle_start(g->d->loop, &g->idle);
}

/* Answer the questions whose pass has ended or whose time is over; is_all: answer all. */
static void answer(struct region *g, bool is_all)
{
	uint64_t done = g->is_under_way ? g->round - 1 : g->round, now_ms = relayd_now_ms();

	for (size_t i = 0; i < REGION_MAX_QUESTIONS && g->n_questions > 0; i++) {
		struct region_question q = g->questions[i];

		if (q.topic == REGION_NOTHING ||
		    !(is_all || q.round <= done ||
		      (q.topic == REGION_WANT && now_ms >= q.until_ms)))
			continue;
		g->questions[i].topic = REGION_NOTHING;
		g->n_questions--;
		relayd_answer(g->d, &q);
	}
}

static void begin_round(struct region *g)
{
	g->is_under_way = true;
	g->is_due = false;
	g->is_aimed = false;
	g->at = 0;
	g->round++;
}

/* The disk is full: answer all questions with what is counted so far, and try again later. */
static void give_up(struct region *g)
{
	log_event(LOG_LEVEL_WARNING, "region_waits", "why=\"the disk is full\"");
	g->is_under_way = g->is_due = false;
	answer(g, true);
	ev_timer_stop(g->d->loop, &g->timer);
	ev_timer_set(&g->timer, FULL_WAIT_S, 0.0);
	ev_timer_start(g->d->loop, &g->timer);
}

static void on_idle(struct ev_loop *loop, ev_idle *w, int revents)
{
	struct region *g = w->data;

	(void)loop;
	(void)revents;
	relayd_commit(g->d); /* Q1: the step's transaction has no writes of the turn */
	if (!g->is_under_way)
		begin_round(g);
	if (spool_is_dirty(g->d->spool) || count_step(g) != 0) { /* dirty: that commit failed */
		give_up(g);
	} else {
		g->is_under_way = g->at < g->d->peers.n;
		answer(g, false);
	}
	set_pace(g);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct region *g = w->data;

	(void)loop;
	(void)revents;
	g->is_due = true;
	set_pace(g);
}

void region_wake(struct region *g)
{
	if (ev_is_active(&g->timer))
		return;
	ev_timer_set(&g->timer, REGION_LAG_MS / 1000.0, 0.0);
	ev_timer_start(g->d->loop, &g->timer);
}

int region_ask(struct region *g, const struct region_question *q)
{
	size_t i = 0;

	if (g->n_questions == REGION_MAX_QUESTIONS)
		return ERR_FULL;
	while (g->questions[i].topic != REGION_NOTHING)
		i++;
	g->questions[i] = *q;
	g->questions[i].round = g->round + 1;
	g->n_questions++;
	g->is_due = true;
	set_pace(g);
	return 0;
}

struct region *region_create(struct relayd *d)
{
	struct region *g = xcalloc(1, sizeof(*g));

	g->d = d;
	ev_timer_init(&g->timer, on_timer, 0.0, 0.0);
	ev_idle_init(&g->idle, on_idle);
	g->timer.data = g->idle.data = g;
	region_wake(g);
	return g;
}

void region_destroy(struct region *g)
{
	if (g == NULL)
		return;
	ev_timer_stop(g->d->loop, &g->timer);
	ev_idle_stop(g->d->loop, &g->idle);
	free(g);
}
