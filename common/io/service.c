#include "common/io/service.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/io/file.h"

#define BEATS 3 /* S4 */
#define LOOK_S 2.0
#define BARRIER_MS 5000

/* Send "NAME=VALUE" lines, and passed_fd unless it is -1. Returns whether the manager took them. */
static bool notify_with_fd(const char *state, int passed_fd)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(int))] = { 0 };
	struct iovec text = { (void *)(uintptr_t)state, strlen(state) };
	struct msghdr m = { .msg_name = &to, .msg_iov = &text, .msg_iovlen = 1 };
	bool is_sent;
	int fd;

	if (path == NULL || (path[0] != '/' && path[0] != '@') ||
	    strlen(path) >= sizeof(to.sun_path))
		return false;
	memcpy(to.sun_path, path, strlen(path) + 1);
	m.msg_namelen = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(path));
	if (path[0] == '@')
		to.sun_path[0] = '\0'; /* the abstract namespace */
	if (passed_fd >= 0) {
		const struct cmsghdr rights = { .cmsg_len = CMSG_LEN(sizeof(int)),
						.cmsg_level = SOL_SOCKET,
						.cmsg_type = SCM_RIGHTS };

		memcpy(control, &rights, sizeof(rights));
		memcpy(control + CMSG_LEN(0), &passed_fd, sizeof(int));
		m.msg_control = control;
		m.msg_controllen = sizeof(control);
	}
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	is_sent = sendmsg(fd, &m, MSG_NOSIGNAL | MSG_DONTWAIT) >= 0; /* S5 */
	close(fd);
	return is_sent;
}

static bool notify(const char *state)
{
	return notify_with_fd(state, -1);
}

/* The manager's watchdog time in seconds; 0 if it has no watchdog, or one for another process. */
static double watchdog_s(void)
{
	const char *us = getenv("WATCHDOG_USEC"), *pid = getenv("WATCHDOG_PID");
	char *end;
	unsigned long long v;

	if (us == NULL || (pid != NULL && strtoll(pid, NULL, 10) != getpid()))
		return 0.;
	errno = 0;
	v = strtoull(us, &end, 10);
	return errno != 0 || end == us || *end != '\0' ? 0. : (double)v / 1e6;
}

/* Notify the manager once that the daemon is ready, and send its status whenever that has
 * changed. */
static void report(struct service *s)
{
	char status[SERVICE_STATUS_BYTES] = "", text[SERVICE_STATUS_BYTES + 64];

	s->daemon.describe(s->daemon.ctx, status, sizeof(status));
	for (char *c = status; *c != '\0'; c++)
		if (*c == '\n')
			*c = ' ';
	if (s->is_ready_reported && strcmp(status, s->reported) == 0)
		return;
	snprintf(text, sizeof(text), "%sSTATUS=%s\n", s->is_ready_reported ? "" : "READY=1\n",
		 status);
	if (!notify(text))
		return;
	s->is_ready_reported = true;
	memcpy(s->reported, status, sizeof(status));
}

static void on_look(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	report(w->data);
}

static void on_beat(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct service *s = w->data;

	(void)loop;
	(void)revents;
	if (s->daemon.prove(s->daemon.ctx)) /* S1 */
		(void)notify("WATCHDOG=1\n");
}

void service_start(struct service *s, struct ev_loop *loop, const struct service_daemon *daemon)
{
	double every_s = watchdog_s() / BEATS;

	if (!service_is_managed()) /* S6 */
		return;
	s->daemon = *daemon;
	if (s->loop != NULL) {
		report(s);
		return;
	}
	s->loop = loop;
	ev_timer_init(&s->look, on_look, LOOK_S, LOOK_S);
	ev_timer_init(&s->beat, on_beat, every_s, every_s);
	s->look.data = s->beat.data = s;
	ev_timer_start(loop, &s->look);
	if (every_s > 0)
		ev_timer_start(loop, &s->beat);
	report(s);
}

int service_credential(const char *name, char *ret, size_t cap)
{
	const char *dir = getenv("CREDENTIALS_DIRECTORY");
	size_t len;
	int r = dir == NULL ? ERR_NOT_FOUND : file_read(dir, name, ret, cap - 1, &len);

	if (r < 0)
		return r;
	while (len > 0 && (ret[len - 1] == '\n' || ret[len - 1] == '\r'))
		len--;
	ret[len] = '\0';
	return 0;
}

void service_stop(struct service *s)
{
	if (s->loop == NULL)
		return;
	ev_timer_stop(s->loop, &s->look);
	ev_timer_stop(s->loop, &s->beat);
	s->loop = NULL;
	(void)notify("STOPPING=1\nSTATUS=stopping\n");
}

bool service_is_managed(void)
{
	return getenv("NOTIFY_SOCKET") != NULL;
}

int service_passed_fds(void)
{
	const char *n = getenv("LISTEN_FDS"), *pid = getenv("LISTEN_PID");

	if (n == NULL || pid == NULL || strtoll(pid, NULL, 10) != getpid())
		return 0;
	return (int)strtol(n, NULL, 10);
}

bool service_store_fd(const char *name, int fd)
{
	char text[128];

	snprintf(text, sizeof(text), "FDSTORE=1\nFDNAME=%s\n", name);
	return notify_with_fd(text, fd);
}

bool service_remove_fd(const char *name)
{
	char text[128];

	snprintf(text, sizeof(text), "FDSTOREREMOVE=1\nFDNAME=%s\n", name);
	return notify(text);
}

/* The manager handles messages in order, and closes the descriptor that comes with a barrier. */
void service_wait_for_manager(void)
{
	int ends[2];
	bool is_sent;

	if (pipe2(ends, O_CLOEXEC) != 0)
		return;
	is_sent = notify_with_fd("BARRIER=1", ends[1]);
	close(ends[1]);
	if (is_sent)
		(void)poll(&(struct pollfd){ .fd = ends[0] }, 1, BARRIER_MS);
	close(ends[0]);
}

void service_raise_file_limit(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur < limit.rlim_max) {
		limit.rlim_cur = limit.rlim_max;
		(void)setrlimit(RLIMIT_NOFILE, &limit);
	}
}
