#include "common/io/doctor/sync_probe.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>
#include <sys/socket.h>
#include <unistd.h>

#include "common/io/metrics.h"
#include "common/io/xalloc.h"

#define FILE_NAME "sync.probe"
#define SAMPLES 9
#define ENOUGH_US 500000 /* then stop: a slow disk shows in fewer samples */
#define PAGE_BYTES 4096 /* the least that a commit writes */

/* The thread owns its job and frees it. */
struct job {
	int fd; /* its end of a socket pair, owned */
	char path[4096];
};

static int by_size(const void *a, const void *b)
{
	uint32_t x = *(const uint32_t *)a, y = *(const uint32_t *)b;

	return x < y ? -1 : x > y;
}

/* Time one write. It makes the file longer, as a write to a log does. 0 or an errno. */
static int sample(int fd, uint32_t i, uint32_t *ret_us)
{
	static const char page[PAGE_BYTES];
	uint64_t began = metrics_now_us();
	ssize_t n = pwrite(fd, page, sizeof(page), (off_t)i * PAGE_BYTES);

	if (n >= 0 && n < PAGE_BYTES)
		return ENOSPC;
	if (n < 0 || fdatasync(fd) != 0)
		return errno;
	*ret_us = (uint32_t)(metrics_now_us() - began);
	return 0;
}

static void measure(const char *path, struct sync_result *ret)
{
	uint32_t us[SAMPLES], total_us = 0;
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_NOFOLLOW | O_CLOEXEC, 0600);

	if (fd < 0) {
		ret->error = errno;
		return;
	}
	while (ret->error == 0 && ret->n < SAMPLES && total_us < ENOUGH_US) {
		ret->error = sample(fd, ret->n, &us[ret->n]);
		if (ret->error == 0)
			total_us += us[ret->n++];
	}
	(void)unlink(path);
	close(fd);
	if (ret->error != 0)
		return;
	qsort(us, ret->n, sizeof(us[0]), by_size);
	ret->median_us = us[ret->n / 2];
	ret->slowest_us = us[ret->n - 1];
}

static void *run(void *arg)
{
	struct job *job = arg;
	struct sync_result r = { 0 };

	measure(job->path, &r);
	(void)send(job->fd, &r, sizeof(r), MSG_NOSIGNAL); /* maybe nobody waits any more */
	close(job->fd);
	free(job);
	return NULL;
}

/* 0 or an errno. */
static int start_thread(struct job *job)
{
	pthread_attr_t attr;
	sigset_t all, before;
	pthread_t thread;
	int r;

	pthread_attr_init(&attr);
	pthread_attr_setdetachstate(&attr, PTHREAD_CREATE_DETACHED);
	sigfillset(&all); /* the loop's thread handles signals */
	pthread_sigmask(SIG_SETMASK, &all, &before);
	r = pthread_create(&thread, &attr, run, job);
	pthread_sigmask(SIG_SETMASK, &before, NULL);
	pthread_attr_destroy(&attr);
	return r;
}

/* Start a thread that measures, and get the socket to which it sends its result. 0 or an errno. */
static int begin(const char *dir, int *ret_fd)
{
	struct job *job = calloc(1, sizeof(*job));
	int fds[2], r;

	if (job == NULL)
		return ENOMEM;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, fds) != 0) {
		r = errno;
		free(job);
		return r;
	}
	snprintf(job->path, sizeof(job->path), "%s/" FILE_NAME, dir);
	job->fd = fds[1];
	r = start_thread(job);
	if (r != 0) {
		close(fds[0]);
		close(fds[1]);
		free(job);
		return r;
	}
	*ret_fd = fds[0];
	return 0;
}

/* Read the result. False: it is not there yet. */
static bool take(int fd, struct sync_result *ret)
{
	return recv(fd, ret, sizeof(*ret), MSG_DONTWAIT) == (ssize_t)sizeof(*ret);
}

/* ---- on a loop ---- */

struct waiting {
	LIST_ENTRY(waiting) others;
	struct probe *probe;
	ev_timer patience;
	void (*done)(void *ctx, const struct sync_result *r);
	void *ctx;
};

/* A thread that measures a folder's disk, and the callers that wait for it. We watch for its result
 * only while somebody waits. */
struct probe {
	LIST_ENTRY(probe) others;
	struct ev_loop *loop;
	char dir[4096];
	ev_io io;
	LIST_HEAD(, waiting) waiting;
};

static LIST_HEAD(, probe) probes; /* only the loop's thread uses them */

/*   start ──> at work ── result ──────────────────────────────────> gone, callers notified
 *                └── the last caller's patience ends ──> left behind
 *                          ^── the next caller joins it ──┴── finds it ended ──> gone, a new one */

static void probe_destroy(struct probe *p)
{
	LIST_REMOVE(p, others);
	ev_io_stop(p->loop, &p->io);
	close(p->io.fd);
	free(p);
}

static void report(struct waiting *w, const struct sync_result *r)
{
	LIST_REMOVE(w, others);
	ev_timer_stop(w->probe->loop, &w->patience);
	w->done(w->ctx, r);
	free(w);
}

static void on_result(struct ev_loop *loop, ev_io *io, int revents)
{
	struct probe *p = io->data;
	struct sync_result r = { .error = EIO };

	(void)loop;
	(void)revents;
	(void)take(io->fd, &r);
	while (!LIST_EMPTY(&p->waiting))
		report(LIST_FIRST(&p->waiting), &r);
	probe_destroy(p);
}

static void on_patience(struct ev_loop *loop, ev_timer *timer, int revents)
{
	struct waiting *w = timer->data;
	struct probe *p = w->probe;

	(void)revents;
	report(w, &(struct sync_result){ .error = ETIMEDOUT });
	if (LIST_EMPTY(&p->waiting))
		ev_io_stop(loop, &p->io);
}

/* Find the probe that works on this folder, or begin a new one. 0 or an errno. */
static int find_or_begin(struct ev_loop *loop, const char *dir, struct probe **ret)
{
	struct sync_result late;
	struct probe *p;
	int fd, r;

	LIST_FOREACH(p, &probes, others)
	{
		if (p->loop == loop && strcmp(p->dir, dir) == 0)
			break;
	}
	if (p != NULL && LIST_EMPTY(&p->waiting) && take(p->io.fd, &late)) {
		probe_destroy(p);
		p = NULL;
	}
	if (p == NULL) {
		r = begin(dir, &fd);
		if (r != 0)
			return r;
		p = xcalloc(1, sizeof(*p));
		p->loop = loop;
		snprintf(p->dir, sizeof(p->dir), "%s", dir);
		ev_io_init(&p->io, on_result, fd, EV_READ);
		p->io.data = p;
		LIST_INSERT_HEAD(&probes, p, others);
	}
	*ret = p;
	return 0;
}

void sync_probe_start(struct ev_loop *loop, const char *dir,
		      void (*done)(void *ctx, const struct sync_result *r), void *ctx)
{
	struct waiting *w;
	struct probe *p;
	int r = find_or_begin(loop, dir, &p);

	if (r != 0) {
		done(ctx, &(struct sync_result){ .error = r });
		return;
	}
	w = xcalloc(1, sizeof(*w));
	w->probe = p;
	w->done = done;
	w->ctx = ctx;
	ev_timer_init(&w->patience, on_patience, SYNC_PROBE_PATIENCE_MS / 1000., 0.);
	w->patience.data = w;
	LIST_INSERT_HEAD(&p->waiting, w, others);
	ev_timer_start(loop, &w->patience);
	ev_io_start(loop, &p->io);
}

void sync_probe_wait(const char *dir, struct sync_result *ret)
{
	struct pollfd p = { .events = POLLIN };

	*ret = (struct sync_result){ .error = begin(dir, &p.fd) };
	if (ret->error != 0)
		return;
	(void)poll(&p, 1, SYNC_PROBE_PATIENCE_MS);
	if (!take(p.fd, ret))
		ret->error = ETIMEDOUT;
	close(p.fd);
}
