#include "common/io/service.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include "common/io/file.h"

#define BEATS 3 /* S4 */
#define LOOK_S 2.0

/* Send "NAME=VALUE" lines. Returns whether the manager took them. */
static bool notify(const char *state)
{
	const char *path = getenv("NOTIFY_SOCKET");
	struct sockaddr_un to = { .sun_family = AF_UNIX };
	socklen_t len;
	bool is_sent;
	int fd;

	if (path == NULL || (path[0] != '/' && path[0] != '@') ||
	    strlen(path) >= sizeof(to.sun_path))
		return false;
	memcpy(to.sun_path, path, strlen(path) + 1);
	len = (socklen_t)(offsetof(struct sockaddr_un, sun_path) + strlen(path));
	if (path[0] == '@')
		to.sun_path[0] = '\0'; /* the abstract namespace */
	fd = socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	if (fd < 0)
		return false;
	is_sent = sendto(fd, state, strlen(state), MSG_NOSIGNAL | MSG_DONTWAIT, /* S5 */
			 (struct sockaddr *)&to, len) >= 0;
	close(fd);
	return is_sent;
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

	if (getenv("NOTIFY_SOCKET") == NULL) /* S6 */
		return;
	s->loop = loop;
	s->daemon = *daemon;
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
