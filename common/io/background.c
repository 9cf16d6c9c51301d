#include "common/io/background.h"

#include <pthread.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"

/*   start ──> at work ──> finished ──> the loop runs done() and frees this
 *                └── abandoned ──> the thread runs drop() and frees this */
struct background {
	const struct background_job *how;
	void *job;
	struct ev_loop *loop;
	ev_async finished;
	pthread_mutex_t lock; /* guards the fields below */
	bool is_abandoned, is_finished;
};

static atomic_int n_at_work;

static void destroy(struct background *b)
{
	pthread_mutex_destroy(&b->lock);
	free(b);
}

static void drop(struct background *b)
{
	b->how->drop(b->job);
	destroy(b);
}

static void *run(void *arg)
{
	struct background *b = arg;
	bool is_abandoned;

	b->how->work(b->job);
	pthread_mutex_lock(&b->lock);
	is_abandoned = b->is_abandoned;
	b->is_finished = true;
	if (!is_abandoned)
		ev_async_send(b->loop, &b->finished);
	pthread_mutex_unlock(&b->lock); /* if it was not abandoned, b may be gone now */
	if (is_abandoned)
		drop(b);
	atomic_fetch_sub(&n_at_work, 1);
	return NULL;
}

static void on_finished(struct ev_loop *loop, ev_async *w, int revents)
{
	struct background *b = w->data;
	const struct background_job *how = b->how;
	void *job = b->job;

	(void)revents;
	ev_async_stop(loop, w);
	pthread_mutex_lock(&b->lock); /* the thread may still hold it */
	pthread_mutex_unlock(&b->lock);
	destroy(b);
	how->done(job);
}

/* 0 or an errno. */
static int start_thread(struct background *b)
{
	pthread_attr_t attr;
	sigset_t all, before;
	pthread_t thread;
	int r;

	pthread_attr_init(&attr);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	sigfillset(&all); /* signals go to the loop's thread */
	pthread_sigmask(SIG_SETMASK, &all, &before);
	atomic_fetch_add(&n_at_work, 1);
	r = pthread_create(&thread, &attr, run, b);
	if (r != 0)
		atomic_fetch_sub(&n_at_work, 1);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attr);
	return r;
}

struct background *background_start(struct ev_loop *loop, const struct background_job *how,
				    void *job)
{
	struct background *b = xcalloc(1, sizeof(*b));
	int r;

	b->how = how;
	b->job = job;
	b->loop = loop;
	pthread_mutex_init(&b->lock, NULL);
	ev_async_init(&b->finished, on_finished);
	b->finished.data = b;
	ev_async_start(loop, &b->finished);
	r = start_thread(b);
	if (r == 0)
		return b;
	log_event(LOG_LEVEL_ERROR, "thread_failed", "errno=%d", r);
	ev_async_stop(loop, &b->finished);
	drop(b);
	return NULL;
}

void background_abandon(struct background *b)
{
	bool is_finished;

	if (b == NULL)
		return;
	ev_async_stop(b->loop, &b->finished);
	pthread_mutex_lock(&b->lock);
	b->is_abandoned = true;
	is_finished = b->is_finished;
	pthread_mutex_unlock(&b->lock); /* if it has not finished, b may be gone now */
	if (is_finished)
		drop(b);
}

int background_leave(int status)
{
	if (atomic_load(&n_at_work) == 0)
		return status;
	(void)fflush(stdout);
	_exit(status);
}
