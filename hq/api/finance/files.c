#include "hq/api/finance/files.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/uio.h>
#include <unistd.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/api/routes.h"
#include "hq/io/finance/conversion.h"

#define CHILDREN_MAX 2
#define OUTPUT_MAX_BYTES ((size_t)128 << 20)
#define REFUSAL_MAX_BYTES 65536
#define READ_BYTES 65536

struct child {
	struct http_request *req;
	ev_io out; /* the pipe from its stdout */
	char *text; /* owned */
	size_t len, cap;
};

static unsigned n_children;

static void reply_refusal(struct http_request *req, const json_t *why)
{
	const char *zh = json_string_value(json_object_get(why, "zh"));
	const char *en = json_string_value(json_object_get(why, "en"));
	const char *param = json_string_value(json_object_get(why, "param"));
	json_int_t code = json_integer_value(json_object_get(why, "code"));

	if (zh != NULL && en != NULL)
		api_reply(req, 400,
			  api_own_error(req, "invalid_request_error", "file_refused", zh, en,
					false));
	else
		api_reply_error(req,
				code == CODE_BAD_JSON || code == CODE_MISSING_FIELD ||
						code == CODE_UNKNOWN_FIELD ?
					(enum code)code :
					CODE_BAD_VALUE,
				param, json_incref(json_object_get(why, "facts")));
}

/* Answer the request, and free the text. */
static void reply(struct child *c)
{
	char end = c->len > 0 ? c->text[c->len - 1] : '\0';

	if (end == CONVERSION_DONE) {
		http_reply_take(c->req, 200, c->text, c->len);
		c->text = NULL;
	} else if (end == CONVERSION_REFUSED && c->len <= REFUSAL_MAX_BYTES) {
		json_t *why = json_loadb(c->text, c->len, 0, NULL);

		reply_refusal(c->req, why);
		json_decref(why);
	} else {
		log_event(LOG_LEVEL_WARNING, "conversion_stopped", "user=%s", api_who(c->req));
		api_refuse(c->req, HQ_ERROR_FILE_TOO_LARGE);
	}
	free(c->text);
}

/* The child ends by itself: at its time limit, or when it writes to the closed pipe. libev's default
 * loop collects its exit status. */
static void on_output(struct ev_loop *loop, ev_io *w, int revents)
{
	struct child *c = w->data;
	ssize_t n;

	(void)revents;
	if (c->cap - c->len < READ_BYTES) {
		c->cap += c->cap / 2 + READ_BYTES;
		c->text = xrealloc(c->text, c->cap);
	}
	n = read(w->fd, c->text + c->len, READ_BYTES);
	if (n < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	c->len += n > 0 ? (size_t)n : 0;
	if (n > 0 && c->len <= OUTPUT_MAX_BYTES)
		return;
	ev_io_stop(loop, w);
	close(w->fd);
	n_children--;
	reply(c);
}

/* Of our environment, the child gets only what it needs to run, and so not the database's password.
 * Returns 0 or an errno. */
static int spawn(const char *pattern, int in, int out)
{
	static const char *const kept[] = { "LD_LIBRARY_PATH=", "TMPDIR=" };
	const char *argv[] = { "trib-hq", CONVERSION_COMMAND, pattern, NULL };
	char *env[sizeof(kept) / sizeof(kept[0]) + 1] = { NULL };
	posix_spawn_file_actions_t files;
	posix_spawnattr_t attributes;
	sigset_t none, all;
	size_t n = 0;
	pid_t pid;
	int r;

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
	r = posix_spawn(&pid, "/proc/self/exe", &files, &attributes, (char *const *)(uintptr_t)argv,
			env);
	posix_spawnattr_destroy(&attributes);
	posix_spawn_file_actions_destroy(&files);
	return r;
}

/* Start a child on the body with its NUL, and `more`. Returns the pipe from it; or -1, with errno. */
static int start_child(const struct http_request *req, const char *pattern, const char *more)
{
	size_t len;
	const char *body = http_body(req, &len);
	const struct iovec parts[] = { { (void *)(uintptr_t)body, len + 1 },
				       { (void *)(uintptr_t)more, strlen(more) } };
	int in = memfd_create("conversion", MFD_CLOEXEC), out[2] = { -1, -1 }, r;

	if (in < 0)
		return -1;
	errno = ENOMEM; /* of a short write */
	if (writev(in, parts, 2) == (ssize_t)(len + 1 + parts[1].iov_len) &&
	    pipe2(out, O_CLOEXEC) == 0) {
		r = spawn(pattern, in, out[1]);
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

void api_convert(struct call *call, const char *more)
{
	struct child *c = call_alloc(call, sizeof(*c));
	struct http_request *req = call->req;
	int fd;

	if (n_children >= CHILDREN_MAX) {
		api_reply_error(req, CODE_RATE_LIMITED, NULL, NULL);
		return;
	}
	fd = start_child(req, call->route->pattern, more);
	if (fd < 0) {
		api_reply_failed(req, ERR_FULL, strerror(errno));
		return;
	}
	n_children++;
	c->req = req;
	fcntl(fd, F_SETFL, O_NONBLOCK);
	ev_io_init(&c->out, on_output, fd, EV_READ);
	c->out.data = c;
	ev_io_start(call->h->loop, &c->out);
}

void call_convert_file(struct call *c)
{
	api_convert(c, "");
}
