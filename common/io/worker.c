#include "common/io/worker.h"

#include <assert.h>

static void begin_run(struct worker *w)
{
	ev_timer_stop(w->group->loop, &w->timer);
	w->state = WORKER_RUNNING;
	w->woken_s = WORKER_UNTIL_WOKEN;
	w->run(w->group->ctx);
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int revents)
{
	struct worker *w = timer->data;

	(void)loop;
	(void)revents;
	if (w->group->is_stopped && !w->runs_while_stopping)
		w->state = WORKER_IDLE;
	else
		begin_run(w);
}

static void schedule(struct worker *w, double delay_s)
{
	ev_timer_stop(w->group->loop, &w->timer);
	ev_timer_init(&w->timer, on_timer, delay_s, 0.);
	w->timer.data = w;
	ev_timer_start(w->group->loop, &w->timer);
	w->state = WORKER_SCHEDULED;
}

static bool must_reschedule(struct worker *w, double delay_s)
{
	if (w->rescheduling == WORKER_EARLIER_TIME)
		return delay_s < ev_timer_remaining(w->group->loop, &w->timer);
	return w->rescheduling == WORKER_NEW_TIME;
}

void worker_wake(struct worker *w, struct worker_group *g, double delay_s)
{
	w->group = g;
	if (w->state == WORKER_RUNNING)
		w->woken_s = delay_s < w->woken_s ? delay_s : w->woken_s;
	else if (w->state == WORKER_IDLE || must_reschedule(w, delay_s))
		schedule(w, delay_s);
}

void worker_run_now(struct worker *w, struct worker_group *g)
{
	w->group = g;
	if (w->state == WORKER_RUNNING)
		w->woken_s = 0.;
	else
		begin_run(w);
}

void worker_done(struct worker *w, double next_s)
{
	double delay_s = next_s < w->woken_s ? next_s : w->woken_s;

	assert(w->state == WORKER_RUNNING);
	w->state = WORKER_IDLE;
	if (delay_s < WORKER_UNTIL_WOKEN)
		schedule(w, delay_s);
}

void worker_fail(struct worker *w, double retry_s)
{
	assert(w->state == WORKER_RUNNING);
	schedule(w, retry_s);
}

bool worker_take_wake(struct worker *w)
{
	bool was_woken = w->woken_s < WORKER_UNTIL_WOKEN;

	assert(w->state == WORKER_RUNNING);
	w->woken_s = WORKER_UNTIL_WOKEN;
	return was_woken;
}

bool worker_is_running(const struct worker *w)
{
	return w->state == WORKER_RUNNING;
}

void worker_group_stop(struct worker_group *g)
{
	g->is_stopped = true;
}
