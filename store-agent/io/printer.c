#include "store-agent/io/printer.h"

#include <errno.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <termios.h>
#include <unistd.h>

#include "common/io/background.h"
#include "common/io/log.h"
#include "store-agent/io/clock.h"

#define CONNECT_MS 3000
#define STALL_MS 5000 /* a printer that takes no byte for so long has no paper */
#define JOB_MS 60000
#define LOOK_MS 20
#define FIRST_PORT 9100
#define LAST_PORT 9109

struct printer_job {
	struct printer *printer; /* the thread does not use it */
	struct printer_client client;
	struct printer_address at;
	uint64_t until_ms; /* monotonic */
	int error;
	size_t from, len; /* bytes[from..len) are to be sent */
	uint8_t bytes[]; /* the filler, and the receipt */
};

int printer_parse_address(const char *text, struct printer_address *ret)
{
	const struct addrinfo hints = { .ai_flags = AI_NUMERICHOST | AI_NUMERICSERV,
					.ai_socktype = SOCK_STREAM };
	struct printer_address at = { .socket_len = 0 };
	struct addrinfo *found;
	struct endpoint e;
	char port[8];

	if (text[0] != '/') {
		if (endpoint_parse(text, &e) < 0 || e.port == 0 || strcmp(e.host, "*") == 0)
			return ERR_INVALID;
		snprintf(port, sizeof(port), "%u", (unsigned)e.port);
		if (getaddrinfo(e.host, port, &hints, &found) != 0)
			return ERR_INVALID;
		memcpy(&at.socket, found->ai_addr, found->ai_addrlen);
		at.socket_len = found->ai_addrlen;
		freeaddrinfo(found);
	}
	snprintf(at.name, sizeof(at.name), "%s", text);
	*ret = at;
	return 0;
}

int printer_parse_choice(const char *text, struct printer_address *ret)
{
	struct endpoint e;

	if (text[0] == '/' || endpoint_parse(text, &e) < 0 || e.port < FIRST_PORT ||
	    e.port > LAST_PORT)
		return ERR_INVALID;
	return printer_parse_address(text, ret);
}

/* ---- in the thread; functions return 0 or an errno ---- */

/* The caller closes *ret_fd if it is not negative, also after a failure. */
static int connect_socket(const struct printer_address *at, int *ret_fd)
{
	struct pollfd p = { socket(at->socket.ss_family, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC,
				   0),
			    POLLOUT, 0 };
	int error;
	socklen_t len = sizeof(error);

	*ret_fd = p.fd;
	if (p.fd < 0 || (connect(p.fd, (const struct sockaddr *)&at->socket, at->socket_len) != 0 &&
			 errno != EINPROGRESS))
		return errno;
	if (poll(&p, 1, CONNECT_MS) <= 0)
		return ETIMEDOUT;
	return getsockopt(p.fd, SOL_SOCKET, SO_ERROR, &error, &len) == 0 ? error : errno;
}

/* The same for a device file. */
static int open_device(const struct printer_address *at, int *ret_fd)
{
	struct termios line;

	*ret_fd = open(at->name, O_WRONLY | O_APPEND | O_NONBLOCK | O_NOCTTY | O_CLOEXEC);
	if (*ret_fd < 0)
		return errno;
	if (tcgetattr(*ret_fd, &line) != 0)
		return 0;
	line.c_oflag &= ~(tcflag_t)OPOST; /* a serial line would add a CR to each LF of the image */
	return tcsetattr(*ret_fd, TCSANOW, &line) == 0 ? 0 : errno;
}

/* How many written bytes a socket or a serial line has not delivered yet. */
static size_t undelivered_bytes(int fd)
{
	int n = 0;

	return ioctl(fd, TIOCOUTQ, &n) == 0 && n > 0 ? (size_t)n : 0;
}

/* Write the job, and wait until the printer has all of it: closing earlier could drop its end. A USB printer
 * shows that by being writable again. */
static int deliver(const struct printer_job *job, int fd)
{
	uint64_t moved_ms = clock_monotonic_ms();
	size_t at = job->from, least_left = job->len - at;

	for (;;) {
		size_t left = job->len - at + undelivered_bytes(fd);
		struct pollfd p = { fd, at < job->len || left == 0 ? POLLOUT : 0, 0 };
		uint64_t now = clock_monotonic_ms();
		ssize_t n;

		if (left < least_left) {
			least_left = left;
			moved_ms = now;
		}
		if (now >= job->until_ms || now >= moved_ms + STALL_MS)
			return ETIMEDOUT;
		if (poll(&p, 1, LOOK_MS) <= 0)
			continue;
		if (at == job->len)
			return undelivered_bytes(fd) == 0 ? 0 : EPIPE;
		n = write(fd, job->bytes + at, job->len - at);
		if (n < 0 && errno != EAGAIN)
			return errno;
		at += n > 0 ? (size_t)n : 0;
	}
}

static void send_job(void *ctx)
{
	static const struct linger drop = { 1, 0 };
	struct printer_job *job = ctx;
	int fd;

	job->error = job->at.socket_len > 0 ? connect_socket(&job->at, &fd) :
					      open_device(&job->at, &fd);
	if (job->error == 0 && job->from < job->len)
		job->error = deliver(job, fd);
	if (fd < 0)
		return;
	if (job->error != 0) { /* the kernel must not send the rest later (PT2) */
		(void)setsockopt(fd, SOL_SOCKET, SO_LINGER, &drop, sizeof(drop));
		(void)tcflush(fd, TCOFLUSH);
	}
	close(fd);
}

/* ---- on the loop ---- */

static void start_first(struct printer *p);

/* Take the first job from the queue, and call its client. The caller has freed the job, or will. */
static void end_first(struct printer *p, const struct printer_client *client, int error)
{
	p->n_jobs--;
	memmove(p->jobs, p->jobs + 1, p->n_jobs * sizeof(p->jobs[0]));
	client->done(client, error);
}

static void fail_waiting(struct printer *p, int error)
{
	while (p->n_jobs > 0) {
		struct printer_job *job = p->jobs[0];

		end_first(p, &job->client, error);
		free(job);
	}
}

static void on_sent(void *ctx)
{
	struct printer_job *job = ctx;
	struct printer *p = job->printer;
	struct log_value v;

	p->thread = NULL;
	if (job->error != 0 && job->error != p->error) /* a waiting slip is tried again and again */
		log_event(LOG_LEVEL_WARNING, "printer_failed", "printer=%s why=%s", p->at.name,
			  log_quote(&v, strerror(job->error)));
	p->error = job->error;
	if (job->error != 0) {
		p->is_in_step = false;
		fail_waiting(p, job->error);
		return;
	}
	p->is_in_step |= job->len > 0;
	end_first(p, &job->client, 0);
	free(job);
	if (p->n_jobs > 0 && p->thread == NULL) /* the client may have submitted one */
		start_first(p);
}

static void start_first(struct printer *p)
{
	static const struct background_job how = { send_job, on_sent, free };
	struct printer_job *job = p->jobs[0];
	const struct printer_client client = job->client;

	job->from = p->is_in_step ? ESCPOS_FILLER_BYTES : 0;
	p->thread = background_start(p->loop, &how, job);
	if (p->thread != NULL)
		return;
	end_first(p, &client, EAGAIN);
	fail_waiting(p, EAGAIN);
}

void printer_init(struct printer *p, struct ev_loop *loop, const struct printer_address *at)
{
	*p = (struct printer){ .loop = loop, .at = *at };
}

void printer_finish(struct printer *p)
{
	background_abandon(p->thread);
	for (size_t i = 1; i < p->n_jobs; i++)
		free(p->jobs[i]);
	memset(p, 0, sizeof(*p));
}

int printer_submit(struct printer *p, const struct escpos_receipt *receipt,
		   const struct printer_client *client)
{
	size_t most = receipt != NULL ? ESCPOS_FILLER_BYTES + escpos_bytes(receipt) : 0;
	struct printer_job *job = p->n_jobs < PRINTER_JOBS_MAX ? calloc(1, sizeof(*job) + most) :
								 NULL;

	if (job == NULL)
		return ERR_FULL;
	job->printer = p;
	job->client = *client;
	job->at = p->at;
	job->until_ms = clock_monotonic_ms() + JOB_MS;
	if (receipt != NULL)
		job->len = ESCPOS_FILLER_BYTES +
			   escpos_write(receipt, job->bytes + ESCPOS_FILLER_BYTES);
	p->jobs[p->n_jobs++] = job;
	if (p->n_jobs == 1)
		start_first(p);
	return 0;
}
