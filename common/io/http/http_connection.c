/* The states, time limits and number of connections; libmicrohttpd and http_exchange.c call it. */
#include <assert.h>
#include <poll.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>

#include "common/io/http/http_internal.h"
#include "common/io/http/http_proxies.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"

#define SWEEP_POLL_MAX 256
#define EVICTED_REPORTED_MS 60000
/* A draining server expects a request for so long after it has accepted a connection, and after an
 * answer. Closing the connection earlier would lose a request that is on its way. */
#define FIRST_REQUEST_MS 1000
#define NEXT_REQUEST_MS 100

/* The open connections of each network. The hash has a key, so a client cannot choose whose count it shares. */
struct http_networks {
	const char *proxies; /* borrowed */
	uint8_t key[crypto_shorthash_KEYBYTES];
	unsigned counts[1 << 16];
};

void http_server_share_by_network(struct http_server *s, const char *proxies)
{
	assert(s->networks == NULL && s->n_open == 0);
	s->networks = xcalloc(1, sizeof(*s->networks));
	s->networks->proxies = proxies;
	crypto_shorthash_keygen(s->networks->key);
}

static void network_leave(struct http_request *req)
{
	if (req->network_count != NULL)
		--*req->network_count;
	req->network_count = NULL;
}

/* A proxy's connection counts for the proxy at first, and then for the client of its last header. */
static void network_choose(struct http_request *req)
{
	struct http_networks *n = req->server->networks;
	uint8_t hash[crypto_shorthash_BYTES];
	char text[HTTP_ADDRESS_BYTES];

	if (n == NULL || req->is_cut)
		return;
	http_client_range(req, req->state == HTTP_BODY ? n->proxies : NULL, HTTP_RANGE_NETWORK,
			  text);
	(void)crypto_shorthash(hash, (const uint8_t *)text, strlen(text), n->key);
	network_leave(req);
	req->network_count = &n->counts[hash[0] << 8 | hash[1]];
	++*req->network_count;
}

static void queue_leave(struct http_request *req)
{
	struct http_server *s = req->server;

	if (req->queue == HTTP_QUEUE_UNAUTHENTICATED)
		TAILQ_REMOVE(&s->unauthenticated, req, queued);
	else if (req->queue == HTTP_QUEUE_IDLE)
		TAILQ_REMOVE(&s->idle, req, queued);
	req->queue = HTTP_QUEUE_NONE;
}

static void queue_append(struct http_request *req)
{
	if (req->is_cut)
		return;
	req->queue = HTTP_QUEUE_UNAUTHENTICATED;
	TAILQ_INSERT_TAIL(&req->server->unauthenticated, req, queued);
}

/* Move a connection to the queue for its state and caller (P1 to P3, P5). */
static void queue_choose(struct http_request *req)
{
	struct http_server *s = req->server;
	enum http_queue to = HTTP_QUEUE_NONE;

	if (s->networks != NULL) {
		queue_leave(req);
		if (req->state != HTTP_PENDING)
			queue_append(req);
		return;
	}
	if (req->state == HTTP_READING && req->is_known)
		to = HTTP_QUEUE_IDLE;
	else if (req->state == HTTP_READING ||
		 (!req->is_known && (req->state == HTTP_BODY || req->state == HTTP_ANSWERING)))
		to = HTTP_QUEUE_UNAUTHENTICATED;
	if (req->is_cut || to == req->queue)
		return;
	queue_leave(req);
	req->queue = to;
	if (to == HTTP_QUEUE_IDLE)
		TAILQ_INSERT_TAIL(&s->idle, req, queued);
	else if (to == HTTP_QUEUE_UNAUTHENTICATED)
		TAILQ_INSERT_HEAD(&s->unauthenticated, req, queued);
}

static uint64_t limit_of(const struct http_request *req)
{
	const struct http_server *s = req->server;
	bool is_idle = req->state == HTTP_READING && req->is_known;

	return s->now_ms + (is_idle ? s->options.idle_timeout_ms : s->options.request_timeout_ms);
}

void http_look_at_clock(struct http_server *s)
{
	s->now_us = metrics_now_us();
	s->now_ms = s->now_us / 1000;
}

void http_request_move(struct http_request *req, enum http_state to)
{
	static const bool allowed[4][4] = {
		[HTTP_READING] = { [HTTP_BODY] = true },
		[HTTP_BODY] = { [HTTP_READING] = true, [HTTP_PENDING] = true, [HTTP_ANSWERING] = true },
		[HTTP_PENDING] = { [HTTP_READING] = true, [HTTP_ANSWERING] = true },
		[HTTP_ANSWERING] = { [HTTP_READING] = true },
	};
	struct http_server *s = req->server;

	assert(allowed[req->state][to]);
	if (req->state == HTTP_PENDING)
		s->n_pending--;
	if (to == HTTP_PENDING) {
		s->n_pending++;
		req->taken_us = s->now_us;
	}
	s->n_bodies_due -= req->is_body_due;
	req->is_body_due = false;
	req->state = to;
	req->limit_ms = limit_of(req);
	req->expected_ms = s->now_ms + NEXT_REQUEST_MS;
	if (to == HTTP_BODY)
		network_choose(req);
	queue_choose(req);
}

/* Shut the socket down: libmicrohttpd sees the stream's end and closes it at its next run. */
static void cut(struct http_request *req)
{
	queue_leave(req);
	network_leave(req);
	if (!req->is_cut)
		req->server->n_open--;
	req->is_cut = true;
	(void)shutdown(req->fd, SHUT_RDWR);
}

/* The connection to close for a new one, or NULL (P1, P2, P5). */
static struct http_request *choose_victim(const struct http_server *s)
{
	struct http_request *victim = TAILQ_FIRST(&s->unauthenticated), *req;

	if (victim == NULL)
		return TAILQ_FIRST(&s->idle);
	if (s->networks == NULL)
		return victim;
	TAILQ_FOREACH(req, &s->unauthenticated, queued)
	{
		if (*req->network_count > *victim->network_count)
			victim = req;
	}
	return victim;
}

/* Close one connection if the new one, which is in no queue yet, exceeds connections_max. */
static void make_room(struct http_server *s, struct http_request *duplicate)
{
	struct http_request *victim;

	if (s->n_open <= s->options.connections_max)
		return;
	victim = choose_victim(s);
	cut(victim != NULL ? victim : duplicate); /* all others are at work */
	s->n_evicted++;
	s->evictions++;
}

static struct http_request *connection_create(struct http_server *s,
					      struct MHD_Connection *connection)
{
	struct http_request *req = calloc(1, sizeof(*req));

	if (req == NULL)
		return NULL;
	req->server = s;
	req->mhd = connection;
	req->fd =
		MHD_get_connection_info(connection, MHD_CONNECTION_INFO_CONNECTION_FD)->connect_fd;
	req->limit_ms = limit_of(req);
	req->expected_ms = s->now_ms + FIRST_REQUEST_MS;
	http_format_peer(req);
	if (LIST_EMPTY(&s->connections) && !ev_is_active(&s->sweep))
		ev_timer_again(s->loop, &s->sweep);
	LIST_INSERT_HEAD(&s->connections, req, link);
	s->n_open++;
	make_room(s, req);
	network_choose(req);
	queue_append(req);
	http_handshake_begin(req);
	return req;
}

static void connection_destroy(struct http_request *req)
{
	http_handshake_end(req);
	queue_leave(req);
	network_leave(req);
	if (!req->is_cut)
		req->server->n_open--;
	LIST_REMOVE(req, link);
	free(req->body);
	free(req);
}

void http_on_connection(void *cls, struct MHD_Connection *connection, void **socket_context,
			enum MHD_ConnectionNotificationCode code)
{
	if (code == MHD_CONNECTION_NOTIFY_STARTED) {
		*socket_context = connection_create(cls, connection);
		return;
	}
	if (*socket_context != NULL)
		connection_destroy(*socket_context);
	*socket_context = NULL;
}

void http_set_known(struct http_request *req, bool is_known)
{
	assert(req->state == HTTP_PENDING); /* so it is in no queue now */
	req->is_known = is_known;
}

bool http_is_known(const struct http_request *req)
{
	return req->is_known;
}

bool http_has_hung_up(const struct http_request *req)
{
	struct pollfd p = { .fd = req->fd, .events = POLLRDHUP };

	return req->gone || poll(&p, 1, 0) > 0;
}

/* Report to the daemon which of these n pending clients hung up. */
static void notify_gone(struct http_server *s, struct http_request **reqs, struct pollfd *fds,
			nfds_t n)
{
	if (n == 0 || poll(fds, n, 0) <= 0)
		return;
	for (nfds_t i = 0; i < n; i++) {
		if ((fds[i].revents & (POLLRDHUP | POLLHUP | POLLERR)) == 0)
			continue;
		/* An earlier on_gone may have answered this one too. */
		if (reqs[i]->state != HTTP_PENDING)
			continue;
		reqs[i]->gone = true;
		if (s->handler.on_gone != NULL)
			s->handler.on_gone(s->handler.ctx, reqs[i]);
	}
}

static void report_evicted(struct http_server *s)
{
	struct log_value v;
	char name[HTTP_ERROR_BYTES];

	if (s->n_evicted == 0 || s->now_ms < s->report_evicted_ms)
		return;
	log_event(LOG_LEVEL_WARNING, "connections_full", "listener=%s max=%u cut=%u",
		  log_quote(&v, http_listener_name(s, name, sizeof(name))),
		  s->options.connections_max, s->n_evicted);
	s->n_evicted = 0;
	s->report_evicted_ms = s->now_ms + EVICTED_REPORTED_MS;
}

/* Whether no request has begun on the connection, and none is expected. */
static bool is_idle_for_long(const struct http_request *req)
{
	struct pollfd p = { .fd = req->fd, .events = POLLIN };

	return req->state == HTTP_READING && req->path[0] == '\0' &&
	       req->expected_ms <= req->server->now_ms && poll(&p, 1, 0) == 0;
}

void http_on_sweep(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct http_server *s = w->data;
	struct http_request *req, *reqs[SWEEP_POLL_MAX];
	struct pollfd fds[SWEEP_POLL_MAX];
	nfds_t n = 0;

	(void)revents;
	http_look_at_clock(s);
	report_evicted(s);
	if (LIST_EMPTY(&s->connections)) {
		ev_timer_stop(loop, w);
		return;
	}
	LIST_FOREACH(req, &s->connections, link)
	{
		if (req->state != HTTP_PENDING) {
			if (req->limit_ms <= s->now_ms || (s->draining && is_idle_for_long(req)))
				cut(req);
			continue;
		}
		if (req->gone)
			continue;
		reqs[n] = req;
		fds[n++] = (struct pollfd){ .fd = req->fd, .events = POLLRDHUP };
		if (n == SWEEP_POLL_MAX) {
			notify_gone(s, reqs, fds, n);
			n = 0;
		}
	}
	notify_gone(s, reqs, fds, n);
}
