/* Admin API: checks the books in a child process, so that the loop never waits. Called by gate.c. */
#include "hq/api/admin/check.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/api/routes.h"
#include "hq/io/archive/archive.h"
#include "hq/io/check/check.h"
#include "hq/io/clock.h"
#include "hq/io/reports/replica.h"

#define TRACE "custody "
#define CHILDREN_MAX 3
#define OUTPUT_MAX (1u << 20)
#define REAP_S 0.02
#define WATCH_S 0.5

extern char **environ;

struct child {
	struct hqd *h;
	char task[32 + HTTP_SEGMENT_BYTES]; /* the assignment of CHECK_TASK */
	struct http_request *req; /* NULL: it has been answered, or there is none */
	checks_done *done; /* or NULL */
	pid_t pid;
	ev_io out; /* the pipe from its stdout */
	ev_timer reap;
	ev_timer patience; /* of the request */
	ev_timer watch; /* of the replica */
	char *text; /* owned */
	size_t len, cap;
	bool is_books, is_trace, is_on_replica;
};

static unsigned n_children;
static bool is_tracing; /* one at a time, so that a check can still start */

static struct { /* the newest check of the books */
	int64_t id;
	bool is_running;
	long long read, to_read; /* entries */
	char *result; /* owned; NULL: it runs, or did not finish */
} books;

/* The child's environment: ours, with two assignments. `replica` may be NULL. */
static char **child_environment(char *task, char *replica)
{
	size_t n = 0, kept = 0;
	char **env;

	while (environ[n] != NULL)
		n++;
	env = xcalloc(n + 3, sizeof(*env));
	for (size_t i = 0; i < n; i++) {
		if (strncmp(environ[i], CHECK_TASK "=", sizeof(CHECK_TASK)) != 0 &&
		    strncmp(environ[i], CHECK_REPLICA "=", sizeof(CHECK_REPLICA)) != 0 &&
		    strncmp(environ[i], "TRIB_FAULT=", 11) != 0)
			env[kept++] = environ[i];
	}
	env[kept] = task;
	env[kept + 1] = replica;
	return env;
}

/* Only calls that are safe between fork and exec. */
static void run_child(int out, char *const *argv, char *const *env)
{
	sigset_t none;

	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	if (dup2(out, STDOUT_FILENO) >= 0) {
		/* The temporary files of an export lack O_CLOEXEC, and would keep their space. */
		closefrom(STDERR_FILENO + 1);
		/* Under valgrind, /proc/self/exe is our own program for open(), but not for execve(). */
		if (open("/proc/self/exe", O_PATH | O_CLOEXEC) == 3)
			execve("/proc/self/fd/3", argv, env);
	}
	_exit(127);
}

/* Start the child's process, and read its output. False: errno says why not. */
static bool spawn(struct child *c, bool may_use_replica)
{
	const char *argv[] = { "trib-hq", "books-check", "--config", c->h->config_path, NULL };
	struct replica_reference r = { 0 };
	char replica[128], **env;
	int fds[2];

	if (pipe2(fds, O_CLOEXEC) < 0)
		return false;
	c->is_on_replica = may_use_replica && replica_is_usable(&r);
	snprintf(replica, sizeof(replica), CHECK_REPLICA "=%lld %lld %lld", (long long)r.source,
		 (long long)r.clock_offset_ms, (long long)r.lag_max_ms);
	env = child_environment(c->task, c->is_on_replica ? replica : NULL);
	c->pid = fork();
	if (c->pid == 0)
		run_child(fds[1], (char *const *)(uintptr_t)argv, env);
	free(env);
	close(fds[1]);
	if (c->pid < 0) {
		close(fds[0]);
		return false;
	}
	fcntl(fds[0], F_SETFL, O_NONBLOCK);
	ev_io_set(&c->out, fds[0], EV_READ);
	ev_io_start(c->h->loop, &c->out);
	if (c->is_on_replica)
		ev_timer_again(c->h->loop, &c->watch);
	else if (!c->is_trace)
		replica_count(false);
	return true;
}

/* The child would wait for ever for a server that hangs. */
static void on_watch(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct child *c = w->data;

	(void)revents;
	if (!replica_is_unresponsive())
		return;
	ev_timer_stop(loop, w);
	if (waitpid(c->pid, NULL, WNOHANG) == 0) /* so the pid is still the child's */
		(void)kill(c->pid, SIGKILL);
}

/* RP2 Begin again on the primary. libev's default loop collects the first child's exit status. */
static bool fall_back(struct child *c)
{
	log_event(LOG_LEVEL_WARNING, "replica_read_failed", "why=\"the check did not finish\"");
	c->len = 0;
	return spawn(c, false);
}

static void child_free(struct child *c)
{
	free(c->text);
	free(c);
}

/* Wait until the child has ended. The loop's own SIGCHLD handler may have taken its exit status,
 * but we do not need that: the output says how it went. */
static void on_reap(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct child *c = w->data;

	(void)revents;
	if (c->pid > 0 && waitpid(c->pid, NULL, WNOHANG) == 0)
		return;
	ev_timer_stop(loop, w);
	child_free(c);
}

/* The child's result as a text of its own, for free(); NULL if it is not whole. */
static char *result_of(const struct child *c)
{
	json_t *result = c->len > 0 ? json_loadb(c->text, c->len, 0, NULL) : NULL;
	char *text = json_is_object(result) ? strndup(c->text, c->len) : NULL;

	json_decref(result);
	return text;
}

/* Take the lines of progress from the front of its output. */
static void take_progress(struct child *c)
{
	char *end;

	while (c->len > 0 && c->text[0] != '{' && (end = memchr(c->text, '\n', c->len)) != NULL) {
		*end++ = '\0';
		(void)sscanf(c->text, "%lld %lld", &books.read, &books.to_read);
		c->len -= (size_t)(end - c->text);
		memmove(c->text, end, c->len);
	}
}

static json_t *progress_json(void)
{
	return json_pack("{s:I, s:I, s:I}", "check", (json_int_t)books.id, "entries_read",
			 books.read, "entries_to_read", books.to_read);
}

static void reply_progress(struct http_request *req)
{
	api_reply(req, 202, progress_json());
}

static void on_impatient(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct child *c = w->data;

	(void)loop;
	(void)revents;
	reply_progress(c->req);
	c->req = NULL;
}

static void reply_result(struct http_request *req, const char *result)
{
	if (result != NULL) {
		http_reply(req, 200, result, strlen(result));
		return;
	}
	log_event(LOG_LEVEL_ERROR, "api_failed", "path=%s why=\"the check did not finish\"",
		  http_path(req));
	if (archive_status()->state == ARCHIVE_DOWN) {
		api_refuse(req, HQ_ERROR_ARCHIVE_UNAVAILABLE);
		return;
	}
	api_reply_error(req, CODE_INTERNAL, NULL,
			api_detail("核对未能完成，原因见总部的日志",
				   "the check did not finish; HQ's log says why"));
}

/* The caller may have stopped waiting for the result, so the log reports differences too. */
static void log_differences(const char *text)
{
	json_t *result = text != NULL ? json_loads(text, 0, NULL) : NULL;
	size_t n = json_array_size(json_object_get(result, "differences"));

	if (n > 0)
		log_event(LOG_LEVEL_WARNING, "books_differ", "listed=%zu", n);
	json_decref(result);
}

static void on_output(struct ev_loop *loop, ev_io *w, int revents)
{
	struct child *c = w->data;
	char *result;
	ssize_t n;

	(void)revents;
	if (c->cap - c->len < 4096) {
		c->cap = c->cap == 0 ? 16384 : 2 * c->cap;
		c->text = xrealloc(c->text, c->cap);
	}
	n = read(w->fd, c->text + c->len, c->cap - c->len);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (n > 0 && c->len + (size_t)n <= OUTPUT_MAX) {
		c->len += (size_t)n;
		take_progress(c);
		return;
	}
	ev_io_stop(loop, w);
	close(w->fd);
	ev_timer_stop(loop, &c->watch);
	result = result_of(c);
	if (c->is_on_replica && result != NULL)
		replica_count(true);
	else if (c->is_on_replica && fall_back(c))
		return;
	is_tracing = is_tracing && !c->is_trace;
	n_children--; /* before we answer: the client may ask for the next check at once */
	ev_timer_stop(loop, &c->patience);
	if (c->req != NULL)
		reply_result(c->req, result);
	if (c->is_books) {
		log_differences(result);
		free(books.result);
		books.result = result;
		books.is_running = false;
		if (c->done != NULL)
			c->done(c->h, result);
	} else {
		free(result);
	}
	ev_timer_start(loop, &c->reap);
}

/* `of` is the store or the day of a task that has one. NULL: errno is EBUSY, or says why no process has started. */
static struct child *start_child(struct hqd *h, const char *task, const char *of)
{
	bool is_trace = strcmp(task, TRACE) == 0;
	struct child *c;

	if (n_children >= CHILDREN_MAX || (is_trace && is_tracing) ||
	    (of == NULL && books.is_running)) {
		errno = EBUSY;
		return NULL;
	}
	c = xcalloc(1, sizeof(*c));
	c->h = h;
	c->is_trace = is_trace;
	snprintf(c->task, sizeof(c->task), CHECK_TASK "=%s%s", task, of != NULL ? of : "");
	ev_init(&c->out, on_output);
	ev_timer_init(&c->watch, on_watch, 0., WATCH_S);
	ev_timer_init(&c->reap, on_reap, 0, REAP_S);
	ev_init(&c->patience, on_impatient);
	c->out.data = c->watch.data = c->reap.data = c->patience.data = c;
	if (!spawn(c, !is_trace)) { /* a trace writes */
		free(c);
		return NULL;
	}
	n_children++;
	is_tracing = is_tracing || is_trace;
	c->is_books = of == NULL;
	if (c->is_books) {
		books.id = books.id < hq_wall_ms() ? hq_wall_ms() :
						     books.id + 1; /* another one after a restart */
		books.is_running = true;
		books.read = books.to_read = 0;
	}
	return c;
}

/* If wait_s is not below 0, the request waits at most so long. */
static void start(struct hqd *h, struct http_request *req, const char *task, const char *of,
		  int64_t wait_s)
{
	struct child *c = start_child(h, task, of);

	if (c == NULL && errno == EBUSY) {
		api_reply_error(req, CODE_RATE_LIMITED, NULL,
				api_detail("已有核对正在进行", "a check is running already"));
		return;
	}
	if (c == NULL) {
		api_reply_failed(req, ERR_FULL, strerror(errno));
		return;
	}
	c->req = req;
	ev_timer_set(&c->patience, (double)wait_s, 0.);
	if (wait_s >= 0)
		ev_timer_start(h->loop, &c->patience);
}

bool checks_start(struct hqd *h, bool is_full, checks_done *done)
{
	struct child *c = start_child(h, is_full ? "full" : "daily", NULL);

	if (c != NULL)
		c->done = done;
	return c != NULL;
}

void call_check_books(struct call *c)
{
	start(c->h, c->req, call_bool(c, "full") ? "full" : "daily", NULL,
	      call_has(c, "wait_s") ? call_int(c, "wait_s") : -1);
}

void call_show_check(struct call *c)
{
	if (call_int(c, "id") != books.id)
		call_refuse(c, CODE_NOT_FOUND, "id", NULL, NULL);
	else if (books.is_running)
		reply_progress(c->req);
	else
		reply_result(c->req, books.result);
}

bool checks_is_unfinished(void)
{
	return books.id != 0 && !books.is_running && books.result == NULL;
}

json_t *checks_read_kept(const struct hqd *h, const char *file)
{
	char *text = xmalloc(OUTPUT_MAX);
	json_t *kept = NULL;
	size_t len;

	if (file_read(h->data_dir, file, text, OUTPUT_MAX, &len) == 0)
		kept = json_loadb(text, len, 0, NULL);
	free(text);
	return kept;
}

json_t *checks_read_differences(const struct hqd *h)
{
	json_t *kept = checks_read_kept(h, CHECK_LAST_FILE);
	json_t *listed =
		json_incref(json_object_get(json_object_get(kept, "result"), "differences"));

	json_decref(kept);
	return listed;
}

void call_show_checks(struct call *c)
{
	call_reply(c, json_pack("{s:o, s:o?, s:o?, s:b}", "as_of", api_time(hq_wall_ms()), "last",
				checks_read_kept(c->h, CHECK_LAST_FILE), "running",
				books.is_running ? progress_json() : NULL, "has_failed",
				checks_is_unfinished()));
}

/* ---- one journal ---- */

void call_verify_journal(struct call *c)
{
	start(c->h, c->req, "store ", call_text(c, "store"), -1);
}

/* ---- custody ---- */

void api_start_trace(struct hqd *h, struct http_request *req, int32_t basis_day)
{
	char day[24];

	snprintf(day, sizeof(day), "%d", basis_day);
	start(h, req, TRACE, day, -1);
}
