/* Runs a blocking call in a separate thread, so that the event loop keeps running.
 *
 * For example, resolving a host name takes a minute if no name server answers.
 */
#ifndef TRIB_IO_BACKGROUND_H
#define TRIB_IO_BACKGROUND_H

#include <ev.h>
#include <stdbool.h>

struct background;

/* The parts of a job. Each gets the job's own data. */
struct background_job {
	void (*work)(void *job); /* runs in the thread */
	void (*done)(void *job); /* then runs from the loop, and frees job */
	void (*drop)(void *job); /* runs instead of done if nobody waits; frees job, in any thread */
};

/* Start a thread, which takes the job. `how` must be static. NULL if no thread can be started now;
 * the job is then dropped. */
struct background *background_start(struct ev_loop *loop, const struct background_job *how,
				    void *job);

/* A `drop` for a job that its caller never abandons, and still owns if no thread can be started. */
static inline void background_keep(void *job)
{
	(void)job;
}

/* Stop waiting for the job: done() will not run. The thread ends by itself. b may be NULL. */
void background_abandon(struct background *b);

/* Call this last in main(), when everything is written and closed, and return its result. It
 * returns `status` if no thread is running. Otherwise it ends the process at once with that status,
 * because exit() would free memory that libraries still use in the thread, even in an abandoned
 * one. */
int background_leave(int status);

#endif
