#include "common/io/sandbox/sandbox.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/io/log.h"
#include "common/io/sandbox/confinement.h"
#include "common/io/xalloc.h"

#define READ_BYTES 65536

/* A child has ended when both watchers have stopped, in either order. */
struct child {
	struct sandbox_job job; /* its input is no longer valid */
	ev_io out; /* the pipe from its stdout */
	ev_child process;
	char *output; /* owned */
	size_t len, cap;
};

static unsigned n_children;

static enum sandbox_end log_end(const struct child *c)
{
	int status = c->process.rstatus;

	if (status == 0 && c->len <= c->job.output_max_bytes)
		return SANDBOX_DONE;
	if (WIFSIGNALED(status) && WTERMSIG(status) == SIGSYS) {
		log_event(LOG_LEVEL_ERROR, "parser_killed", "task=%s pid=%d", c->job.task,
			  c->process.rpid);
		return SANDBOX_KILLED;
	}
	if (WIFEXITED(status) && WEXITSTATUS(status) == CONFINEMENT_FAILED) {
		log_event(LOG_LEVEL_ERROR, "sandbox_failed", "task=%s", c->job.task);
		return SANDBOX_FAILED;
	}
	log_event(LOG_LEVEL_WARNING, "parser_stopped", "task=%s signal=%d", c->job.task,
		  WIFSIGNALED(status) ? WTERMSIG(status) : 0);
	return SANDBOX_STOPPED;
}

static void finish_if_ended(struct child *c)
{
	enum sandbox_end end;

	if (ev_is_active(&c->out) || ev_is_active(&c->process))
		return;
	end = log_end(c);
	if (end != SANDBOX_DONE)
		c->len = 0;
	c->output[c->len] = '\0';
	n_children--;
	c->job.done(c->job.ctx, end, c->output, c->len);
	free(c);
}

/* The child ends by itself: at its time limit, or when it writes to the closed pipe. */
static void on_output(struct ev_loop *loop, ev_io *w, int revents)
{
	struct child *c = w->data;
	ssize_t n;

	(void)revents;
	if (c->cap - c->len < READ_BYTES) {
		c->cap += c->cap / 2 + READ_BYTES;
		c->output = xrealloc(c->output, c->cap + 1);
	}
	n = read(w->fd, c->output + c->len, READ_BYTES);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	c->len += n > 0 ? (size_t)n : 0;
	if (n > 0 && c->len <= c->job.output_max_bytes)
		return;
	ev_io_stop(loop, w);
	close(w->fd);
	finish_if_ended(c);
}

static void on_ended(struct ev_loop *loop, ev_child *w, int revents)
{
	(void)revents;
	ev_child_stop(loop, w);
	finish_if_ended(w->data);
}

/* A new program has nothing of our memory. /proc/self/exe is our own version, even after an upgrade has replaced the
 * file. Of our environment, the child gets only what it needs to run, and so not the database's password.
 * Returns 0 or an errno. */
static int spawn(const char *task, int in, int out, pid_t *ret)
{
	static const char *const kept[] = { "LD_LIBRARY_PATH=", "TMPDIR=", "TZ=", "TZDIR=" };
	const char *argv[] = { program_invocation_short_name, SANDBOX_COMMAND, task, NULL };
	char *env[sizeof(kept) / sizeof(kept[0]) + 1] = { NULL };
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none, all;
	size_t n = 0;
	char path[32];
	/* Under valgrind, /proc/self/exe is our own program for open(), but not for execve(). */
	int program = open("/proc/self/exe", O_PATH | O_CLOEXEC), r;

	if (program < 0)
		return errno;
	snprintf(path, sizeof(path), "/proc/self/fd/%d", program);
	for (size_t i = 0; i < sizeof(kept) / sizeof(kept[0]); i++) {
		char **e = environ;

		while (*e != NULL && strncmp(*e, kept[i], strlen(kept[i])) != 0)
			e++;
		if (*e != NULL)
			env[n++] = *e;
	}
	sigemptyset(&none);
	sigfillset(&all);
	if (posix_spawn_file_actions_init(&files) != 0 || posix_spawnattr_init(&attributes) != 0 ||
	    posix_spawn_file_actions_adddup2(&files, in, STDIN_FILENO) != 0 ||
	    posix_spawn_file_actions_adddup2(&files, out, STDOUT_FILENO) != 0)
		abort();
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setsigdefault(&attributes, &all);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
	r = posix_spawn(ret, path, &files, &attributes, (char *const *)(uintptr_t)argv, env);
	close(program);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&files);
	return r;
}

/* Returns the pipe from the child; or -1, with errno. */
static int start_child(const struct sandbox_job *job, pid_t *ret)
{
	size_t len = job->input[0].iov_len + job->input[1].iov_len;
	int in = memfd_create("input", MFD_CLOEXEC), out[2] = { -1, -1 }, r;

	if (in < 0)
		return -1;
	errno = ENOMEM; /* of a short write */
	if (writev(in, job->input, 2) == (ssize_t)len && pipe2(out, O_CLOEXEC) == 0) {
		r = spawn(job->task, in, out[1], ret);
		close(out[1]);
		if (r != 0)
			close(out[0]);
	} else {
		r = errno;
	}
	close(in);
	errno = r;
	return r == 0 ? out[0] : -1;
}

int sandbox_start(struct ev_loop *loop, const struct sandbox_job *job)
{
	struct log_value v;
	struct child *c;
	pid_t pid = 0;
	int fd;

	if (n_children >= SANDBOX_CHILDREN_MAX)
		return ERR_AGAIN;
	fd = start_child(job, &pid);
	if (fd < 0) {
		log_event(LOG_LEVEL_ERROR, "sandbox_failed", "task=%s why=%s", job->task,
			  log_quote(&v, strerror(errno)));
		return ERR_IO;
	}
	n_children++;
	c = xcalloc(1, sizeof(*c));
	c->job = *job;
	fcntl(fd, F_SETFL, O_NONBLOCK);
	ev_io_init(&c->out, on_output, fd, EV_READ);
	ev_child_init(&c->process, on_ended, pid, 0);
	c->out.data = c->process.data = c;
	ev_io_start(loop, &c->out);
	ev_child_start(loop, &c->process);
	return 0;
}
