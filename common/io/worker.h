/* Schedules the runs of one background job on a libev loop.
 *
 * A job keeps its pending work elsewhere, usually in the database. Code that adds work wakes the
 * job's worker. The worker calls run(), which may start queries and return at once. The run lasts
 * until the job calls worker_done() or worker_fail().
 *
 *   IDLE ──worker_wake()──> SCHEDULED ──the delay is over──> RUNNING
 *    ^                          ^                               │
 *    │                          ├──── worker_fail() ────────────┤
 *    │                          └──── worker_done(): ───────────┤
 *    │                                woken, or with a delay    │
 *    └─────────────────────────────── worker_done(): otherwise ─┘
 *
 * A worker needs no init function. Set `run` and the options, and leave the rest zero:
 *
 *   static struct worker worker = { .run = run };
 *
 * Invariants
 *   WK1 A worker has at most one run at a time. So a job can keep the state of its run in static
 *       variables, and never does the same piece of work twice in parallel.
 *   WK2 After each wake-up, a new run begins. A run that is in progress does not count, because it
 *       may have looked for work before the new work was added. Many wake-ups may share one run.
 *   WK3 A wake-up during a run that fails does not shorten the delay before the retry. Otherwise a
 *       busy daemon would repeat a failing query without a pause.
 *   WK4 After worker_group_stop(), no scheduled run begins, unless the worker has the option
 *       `runs_while_stopping`. A run in progress continues. So a daemon that waits for its writes
 *       to finish does not get new ones from its jobs. */
#ifndef TRIB_IO_WORKER_H
#define TRIB_IO_WORKER_H

#include <ev.h>
#include <math.h>
#include <stdbool.h>

/* As the delay of worker_done(): the next run waits for a wake-up. */
#define WORKER_UNTIL_WOKEN HUGE_VAL

/* What all workers of a daemon share. It must outlive them. */
struct worker_group {
	struct ev_loop *loop;
	void *ctx; /* the argument of each run() */
	bool is_stopped;
};

/* What worker_wake() does if a run is scheduled already, for example a retry. */
enum worker_rescheduling {
	WORKER_EARLIER_TIME, /* the earlier of the two times applies */
	WORKER_OLD_TIME, /* the run stays as scheduled, so a retry waits for its whole delay */
	WORKER_NEW_TIME, /* the wake-up's time applies, even if that is later */
};

enum worker_state {
	WORKER_IDLE,
	WORKER_SCHEDULED,
	WORKER_RUNNING
};

struct worker {
	void (*run)(void *ctx);
	enum worker_rescheduling rescheduling;
	bool runs_while_stopping; /* for a job that the shutdown or an open request depends on */

	/* Private. */
	struct worker_group *group;
	enum worker_state state;
	double woken_s; /* in a run: the shortest delay of its wake-ups, or WORKER_UNTIL_WOKEN */
	ev_timer timer;
};

/* Ask for a run in delay_s seconds. During a run, the delay counts from the end of that run. This
 * never calls run() itself, not even with a delay of 0. */
void worker_wake(struct worker *w, struct worker_group *g, double delay_s);

/* Call run() before returning, even if a retry is scheduled or the group is stopped. During a run,
 * this is a wake-up with a delay of 0. */
void worker_run_now(struct worker *w, struct worker_group *g);

/* End the run. The next one begins in next_s seconds, or earlier if a wake-up asks for that. */
void worker_done(struct worker *w, double next_s);

/* End a run that failed. The next one begins in retry_s seconds (WK3). */
void worker_fail(struct worker *w, double retry_s);

/* During a run: return whether the worker was woken, and forget the wake-up. If it returns true,
 * the job must look for work again within this run. */
bool worker_take_wake(struct worker *w);

bool worker_is_running(const struct worker *w);

/* Begin the shutdown (WK4). */
void worker_group_stop(struct worker_group *g);

#endif
