/* The client's end of a link; stores and relays call it. Each attempt has a DEALER socket of its
 * own, because a DEALER does not connect again after ZAP refused it.
 *             backoff            handshake
 *   WAITING ──────────> TRYING ────────────> UP
 *    ^   ^                │  │                │
 *    │   └── end_attempt ─┴──│────────────────┤
 *    │                       v                v
 *    └──── zero timer ─── CLOSING <── link_client_restart
 * The socket is open in UP, and in TRYING once the host's address is known. A look-up of its name
 * may outlast its attempt; the next one then waits for the same. CLOSING exists so that
 * link_client_restart never calls back into its caller.
 * When a connection ends, we must still be able to read the messages that came before. libzmq 4.3
 * drops them if the socket has ZMQ_IMMEDIATE, or if it is configured never to reconnect. So we set
 * neither, and close the socket long before it would reconnect by itself (NEVER_MS).
 */
#include "common/io/link/link_internal.h"

#include <errno.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/link/link_wire.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"

#define NEVER_MS 3600000

enum state {
	WAITING,
	TRYING,
	UP,
	CLOSING
};

static const bool may_move[4][4] = {
	[WAITING] = { [TRYING] = true },
	[TRYING] = { [UP] = true, [WAITING] = true, [CLOSING] = true },
	[UP] = { [WAITING] = true, [CLOSING] = true },
	[CLOSING] = { [WAITING] = true },
};

struct link_client {
	struct link_context *ctx; /* borrowed */
	struct link_client_handler handler;
	char endpoint[LINK_ENDPOINT_BYTES];
	uint8_t server_key[LINK_KEY_BYTES];
	uint8_t public_key[LINK_KEY_BYTES];
	uint8_t secret_key[LINK_KEY_BYTES];
	size_t max_message_bytes;
	int queue_messages;
	unsigned backoff_min_ms;
	unsigned backoff_max_ms;
	unsigned handshake_ms;
	unsigned stable_ms;
	bool is_quiet;

	enum state state;
	bool was_up; /* in CLOSING: on_down is due, else on_failed */
	unsigned failures; /* attempts since the link was stable */
	unsigned turn; /* for link_name_look_up() */
	enum link_end last_logged; /* we log a reason only once while attempts fail for it */
	bool has_logged;
	bool is_reached; /* this attempt got a TCP connection */
	bool has_ended; /* an attempt has ended; the next two fields say how */
	enum link_end last_end;
	bool was_reached;
	struct background *look_up; /* of the host's name; NULL: none is under way */
	void *dealer; /* NULL while the socket is not open */
	void *monitor; /* PAIR socket for the dealer's events; NULL when it is */
	struct link_wire wire; /* of this attempt */
	struct link_pump data_pump;
	struct link_pump monitor_pump;
	ev_timer timer; /* WAITING: next attempt; TRYING: give up; UP: stable; CLOSING: now */
	ev_timer writable; /* runs after a send returned ERR_AGAIN */
	struct link_client_stats stats;
};

static void move(struct link_client *c, enum state to)
{
	if (!may_move[c->state][to])
		abort();
	c->state = to;
}

static void arm(struct link_client *c, unsigned ms)
{
	ev_timer_stop(c->ctx->loop, &c->timer);
	ev_now_update(c->ctx->loop); /* else a long turn of the loop shortens the wait */
	ev_timer_set(&c->timer, ms / 1000.0, 0.);
	ev_timer_start(c->ctx->loop, &c->timer);
}

const char *link_end_name(enum link_end why)
{
	switch (why) {
	case LINK_END_TIMEOUT:
		return "timeout";
	case LINK_END_UNKNOWN_HOST:
		return "unknown_host";
	case LINK_END_UNREACHABLE:
		return "unreachable";
	case LINK_END_REFUSED:
		return "refused";
	case LINK_END_LOST:
		return "lost";
	case LINK_END_RESTART:
		return "restart";
	}
	abort();
}

/* ---- sockets of one attempt ---- */

static void close_sockets(struct link_client *c, int linger_ms)
{
	link_pump_stop(&c->data_pump);
	link_pump_stop(&c->monitor_pump);
	ev_timer_stop(c->ctx->loop, &c->writable);
	if (c->dealer != NULL) {
		(void)zmq_socket_monitor(c->dealer, NULL, 0);
		(void)link_set_int(c->dealer, ZMQ_LINGER, linger_ms);
		(void)zmq_close(c->dealer);
	}
	if (c->monitor != NULL)
		(void)zmq_close(c->monitor);
	c->dealer = NULL;
	c->monitor = NULL;
}

static int set_options(struct link_client *c, const char *endpoint)
{
	void *d = c->dealer;

	if (zmq_setsockopt(d, ZMQ_CURVE_SERVERKEY, c->server_key, LINK_KEY_BYTES) != 0 ||
	    zmq_setsockopt(d, ZMQ_CURVE_PUBLICKEY, c->public_key, LINK_KEY_BYTES) != 0 ||
	    zmq_setsockopt(d, ZMQ_CURVE_SECRETKEY, c->secret_key, LINK_KEY_BYTES) != 0 ||
	    link_set_int(d, ZMQ_RECONNECT_IVL, NEVER_MS) != 0 ||
	    link_set_int(d, ZMQ_CONNECT_TIMEOUT, (int)c->handshake_ms) != 0 ||
	    link_set_int(d, ZMQ_HANDSHAKE_IVL, (int)c->handshake_ms) != 0)
		return ERR_IO;
	return link_set_common(d, endpoint, c->max_message_bytes, c->queue_messages);
}

static int open_monitor(struct link_client *c)
{
	const int mask = ZMQ_EVENT_CONNECTED | ZMQ_EVENT_HANDSHAKE_SUCCEEDED |
			 ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL |
			 ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL | ZMQ_EVENT_HANDSHAKE_FAILED_AUTH |
			 ZMQ_EVENT_DISCONNECTED | ZMQ_EVENT_CLOSED;

	return link_open_monitor(c->ctx, c->dealer, mask, &c->monitor);
}

static void on_data(void *arg);
static void on_monitor(void *arg);

static int open_sockets(struct link_client *c, const char *endpoint)
{
	c->dealer = zmq_socket(c->ctx->zmq, ZMQ_DEALER);
	if (c->dealer == NULL || set_options(c, endpoint) != 0 || open_monitor(c) != 0)
		return ERR_IO;
	if (link_pump_start(&c->monitor_pump, c->ctx->loop, c->monitor, on_monitor, c) != 0 ||
	    link_pump_start(&c->data_pump, c->ctx->loop, c->dealer, on_data, c) != 0)
		return ERR_IO;
	return zmq_connect(c->dealer, endpoint) == 0 ? 0 : ERR_IO;
}

/* ---- the attempt's course ---- */

static unsigned next_backoff_ms(const struct link_client *c)
{
	unsigned shift = c->failures < 20 ? c->failures : 20;
	uint64_t ms = (uint64_t)c->backoff_min_ms << shift;

	if (ms > c->backoff_max_ms)
		ms = c->backoff_max_ms;
	/* At random from half of it up, so that a thousand stores do not reconnect all at once. */
	return (unsigned)(ms / 2 + randombytes_uniform((uint32_t)(ms - ms / 2 + 1)));
}

static void log_end(struct link_client *c, bool was_up, enum link_end why)
{
	if (c->is_quiet)
		return;
	if (was_up) {
		c->has_logged = false;
		log_event(LOG_LEVEL_NOTICE, "link_down", "endpoint=%s why=%s", c->endpoint,
			  link_end_name(why));
	} else if (!c->has_logged || c->last_logged != why) {
		c->has_logged = true;
		c->last_logged = why;
		log_event(LOG_LEVEL_NOTICE, "link_failed", "endpoint=%s why=%s", c->endpoint,
			  link_end_name(why));
	}
}

/* Report how the last attempt ended, and wait for the next one. The sockets are closed. */
static void conclude(struct link_client *c, bool was_up, enum link_end why)
{
	unsigned wait_ms = next_backoff_ms(c);

	c->turn += !was_up || c->failures > 0; /* an address that has just worked comes first */
	c->failures++;
	c->has_ended = true;
	c->last_end = why;
	c->was_reached = c->is_reached;
	move(c, WAITING);
	arm(c, wait_ms);
	log_end(c, was_up, why);
	if (was_up && c->handler.on_down != NULL)
		c->handler.on_down(c->handler.ctx, why);
	else if (!was_up && c->handler.on_failed != NULL)
		c->handler.on_failed(c->handler.ctx, why);
}

static void end_attempt(struct link_client *c, enum link_end why)
{
	bool was_up = c->state == UP;

	close_sockets(c, 0);
	conclude(c, was_up, why);
}

static void connect_to(struct link_client *c, const char *endpoint)
{
	arm(c, c->handshake_ms);
	if (open_sockets(c, endpoint) != 0) {
		log_event(LOG_LEVEL_ERROR, "link_open_failed", "endpoint=%s why=\"%s\"",
			  c->endpoint, zmq_strerror(zmq_errno()));
		end_attempt(c, LINK_END_UNREACHABLE);
	}
}

static void on_found(void *ctx, const char *endpoint)
{
	struct link_client *c = ctx;

	c->look_up = NULL;
	if (c->state == TRYING && endpoint == NULL) {
		end_attempt(c, LINK_END_UNKNOWN_HOST);
	} else if (c->state == TRYING) {
		connect_to(c, endpoint);
	} else if (c->state == WAITING && endpoint != NULL) {
		/* The attempt has ended, because the first name server did not answer. If the next
		 * attempt resolved the name again, it would end in the same way. */
		c->stats.attempts++;
		c->is_reached = false;
		move(c, TRYING);
		connect_to(c, endpoint);
	}
}

static void start_attempt(struct link_client *c)
{
	c->stats.attempts++;
	c->is_reached = false;
	move(c, TRYING);
	if (link_name_is_address(c->endpoint)) {
		connect_to(c, c->endpoint);
		return;
	}
	arm(c, c->handshake_ms);
	if (c->look_up == NULL)
		c->look_up = link_name_look_up(c->ctx->loop, c->endpoint, c->turn, on_found, c);
	if (c->look_up == NULL)
		end_attempt(c, LINK_END_UNREACHABLE);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct link_client *c = w->data;

	(void)loop;
	(void)revents;
	switch (c->state) {
	case WAITING:
		start_attempt(c);
		break;
	case TRYING:
		end_attempt(c, c->look_up != NULL ? LINK_END_UNKNOWN_HOST : LINK_END_TIMEOUT);
		break;
	case UP:
		c->failures = 0;
		break;
	case CLOSING:
		conclude(c, c->was_up, LINK_END_RESTART);
		break;
	}
}

/* ---- receiving ---- */

/* Receive at most `budget` messages of the connection that is open now. */
static void receive(struct link_client *c, int budget)
{
	void *dealer = c->dealer;
	uint64_t attempt = c->stats.attempts;

	/* A callback may end the attempt. */
	while (budget-- > 0 && c->state == UP && c->stats.attempts == attempt) {
		zmq_msg_t m;
		bool has_more;

		zmq_msg_init(&m);
		if (link_recv(dealer, &m) != 0) {
			zmq_msg_close(&m);
			return;
		}
		has_more = zmq_msg_more(&m) != 0;
		if (has_more || zmq_msg_size(&m) == 0) {
			log_event(LOG_LEVEL_WARNING, "link_bad_frames", "endpoint=%s", c->endpoint);
			link_client_restart(c, "frames");
		} else {
			c->stats.received++;
			c->handler.on_message(c->handler.ctx, zmq_msg_data(&m), zmq_msg_size(&m));
		}
		zmq_msg_close(&m);
	}
}

static void on_data(void *arg)
{
	struct link_client *c = arg;
	uint64_t attempt = c->stats.attempts;

	/* The handshake's event comes before any message, but we may see it later. So we look at
	 * events first, and messages wait until the link is up. */
	on_monitor(c);
	if (c->state == UP && c->stats.attempts == attempt)
		receive(c, LINK_BUDGET);
}

static void on_handshake_done(struct link_client *c)
{
	struct log_value v;

	move(c, UP);
	arm(c, c->stable_ms);
	c->stats.ups++;
	if (!c->is_quiet)
		log_event(LOG_LEVEL_INFO, "link_up", "endpoint=%s", log_quote(&v, c->endpoint));
	if (c->handler.on_up != NULL)
		c->handler.on_up(c->handler.ctx);
}

static void on_event(struct link_client *c, unsigned event, unsigned value)
{
	switch (event) {
	case ZMQ_EVENT_CONNECTED:
		c->is_reached = true;
		link_wire_note(&c->wire, (int)value);
		break;
	case ZMQ_EVENT_HANDSHAKE_SUCCEEDED:
		if (c->state == TRYING)
			on_handshake_done(c);
		break;
	case ZMQ_EVENT_HANDSHAKE_FAILED_AUTH:
		end_attempt(c, LINK_END_REFUSED);
		break;
	case ZMQ_EVENT_HANDSHAKE_FAILED_NO_DETAIL:
	case ZMQ_EVENT_HANDSHAKE_FAILED_PROTOCOL:
		end_attempt(c, LINK_END_UNREACHABLE);
		break;
	case ZMQ_EVENT_DISCONNECTED:
	case ZMQ_EVENT_CLOSED:
		if (c->state == TRYING) {
			end_attempt(c, LINK_END_UNREACHABLE);
			break;
		}
		/* The queue still holds the server's last messages, such as why it hangs up. */
		receive(c, c->queue_messages);
		if (c->state == UP)
			end_attempt(c, LINK_END_LOST);
		break;
	default:
		break;
	}
}

static void on_monitor(void *arg)
{
	struct link_client *c = arg;
	uint64_t attempt = c->stats.attempts;
	void *monitor = c->monitor;
	unsigned event;
	uint32_t value;
	int budget = LINK_BUDGET;

	link_pump_touch(&c->monitor_pump);
	while (budget-- > 0 && c->monitor == monitor && c->stats.attempts == attempt &&
	       link_take_event(monitor, &event, &value) == 0)
		on_event(c, event, value);
}

/* ---- what the daemon calls ---- */

static void on_writable(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct link_client *c = w->data;

	(void)loop;
	(void)revents;
	if (c->handler.on_writable != NULL)
		c->handler.on_writable(c->handler.ctx);
}

int link_client_send(struct link_client *c, const void *data, size_t len)
{
	int r;

	if (len == 0 || len > c->max_message_bytes)
		return ERR_INVALID;
	if (c->state != UP)
		return ERR_STATE;
	link_pump_touch(&c->data_pump);
	r = link_send_frame(c->dealer, data, len, 0);
	if (r == 0) {
		c->stats.sent++;
		return 0;
	}
	/* A DEALER also says EAGAIN when its connection has just ended; the monitor reports
	 * that. */
	if (r != -EAGAIN)
		log_event(LOG_LEVEL_ERROR, "link_send_failed", "endpoint=%s why=\"%s\"",
			  c->endpoint, zmq_strerror(-r));
	c->stats.again++;
	if (!ev_is_active(&c->writable)) {
		ev_timer_set(&c->writable, LINK_WRITABLE_MS / 1000.0, 0.);
		ev_timer_start(c->ctx->loop, &c->writable);
	}
	return ERR_AGAIN;
}

void link_client_restart(struct link_client *c, const char *why)
{
	if (c->state != TRYING && c->state != UP)
		return;
	log_event(LOG_LEVEL_NOTICE, "link_restart", "endpoint=%s why=%s", c->endpoint, why);
	c->was_up = c->state == UP;
	close_sockets(c, 0);
	move(c, CLOSING);
	arm(c, 0);
}

bool link_client_is_receiving(const struct link_client *c, unsigned ms)
{
	return c->state == UP && link_wire_is_alive(&c->wire, ms);
}

bool link_client_is_up(const struct link_client *c)
{
	return c->state == UP;
}

const char *link_client_endpoint(const struct link_client *c)
{
	return c->endpoint;
}

bool link_client_last_end(const struct link_client *c, enum link_end *ret_why,
			  bool *ret_was_reached)
{
	if (!c->has_ended)
		return false;
	*ret_why = c->last_end;
	*ret_was_reached = c->was_reached;
	return true;
}

const struct link_client_stats *link_client_stats(const struct link_client *c)
{
	return &c->stats;
}

static unsigned or_default(unsigned value, unsigned standard)
{
	return value > 0 ? value : standard;
}

int link_client_create(struct link_context *ctx, const struct link_client_config *config,
		       const struct link_client_handler *handler, struct link_client **ret)
{
	struct link_client *c;
	uint8_t pub[LINK_KEY_BYTES];

	if (config->endpoint == NULL || !link_name_is_valid(config->endpoint) ||
	    sodium_is_zero(config->server_key, LINK_KEY_BYTES) ||
	    crypto_scalarmult_curve25519_base(pub, config->secret_key) != 0 ||
	    memcmp(pub, config->public_key, LINK_KEY_BYTES) != 0)
		return ERR_INVALID;
	if (sodium_init() < 0)
		return ERR_IO;
	c = xcalloc(1, sizeof(*c));
	c->ctx = ctx;
	c->handler = *handler;
	(void)snprintf(c->endpoint, sizeof(c->endpoint), "%s", config->endpoint);
	memcpy(c->server_key, config->server_key, LINK_KEY_BYTES);
	memcpy(c->public_key, config->public_key, LINK_KEY_BYTES);
	memcpy(c->secret_key, config->secret_key, LINK_KEY_BYTES);
	c->max_message_bytes = config->max_message_bytes > 0 ? config->max_message_bytes :
							       LINK_MAX_BYTES;
	c->queue_messages = config->queue_messages > 0 ? config->queue_messages :
							 LINK_QUEUE_MESSAGES;
	c->backoff_min_ms = or_default(config->backoff_min_ms, 100);
	c->backoff_max_ms = or_default(config->backoff_max_ms, 10000);
	c->handshake_ms = or_default(config->handshake_ms, 5000);
	c->stable_ms = or_default(config->stable_ms, 10000);
	c->is_quiet = config->is_quiet;
	c->turn = config->failed_attempts;
	c->state = WAITING;
	ev_timer_init(&c->timer, on_timer, 0., 0.);
	ev_timer_init(&c->writable, on_writable, 0., 0.);
	c->timer.data = c->writable.data = c;
	arm(c, 0);
	*ret = c;
	return 0;
}

void link_client_destroy(struct link_client *c, int linger_ms)
{
	if (c == NULL)
		return;
	ev_timer_stop(c->ctx->loop, &c->timer);
	background_abandon(c->look_up);
	close_sockets(c, linger_ms);
	sodium_memzero(c->secret_key, sizeof(c->secret_key));
	free(c);
}
