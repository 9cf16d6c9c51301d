/* Provides authenticated message links between daemons: ZeroMQ with CURVE, on the libev loop.
 *
 * A server receives messages from many peers. A client keeps one link to one server, and reconnects
 * whenever the connection ends. A message is delivered whole or not at all, and in order within one
 * connection. When a connection ends, messages in flight are lost, so the daemons send their own
 * acks. No call blocks. All calls and callbacks run on the loop's thread.
 *
 * Only its CURVE key identifies a peer: `admit` maps the key to a user id when the peer connects.
 * The server numbers the connections of a user id in the order of their admission, and the newest
 * one wins. Once that connection has sent a message, the server drops and counts the messages of
 * earlier connections, and sends replies for the user id to the newest.
 *
 * A callback must not destroy the context, server or client that calls it.
 */
#ifndef TRIB_IO_LINK_H
#define TRIB_IO_LINK_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

#define LINK_KEY_BYTES 32
#define LINK_USER_ID_BYTES 64 /* with NUL */
#define LINK_ENDPOINT_BYTES 256 /* with NUL */
#define LINK_MAX_BYTES (1u << 20) /* of a message, by default */
#define LINK_ENROLL_MAX_BYTES 4096u

struct link_context;
struct link_server;
struct link_client;

/* Create the ZeroMQ context and its one ZAP handler. Borrows loop. Create it before any server or
 * client, and destroy it after all of them. max_sockets 0 is ZeroMQ's 1023 (a client takes three, a
 * server and the context one each). ERR_IO. */
int MUST_CHECK link_context_create(struct ev_loop *loop, unsigned max_sockets,
				   struct link_context **ret);

/* Blocks at most as long as the longest linger given to a destroyed server or client. */
void link_context_destroy(struct link_context *ctx);

/* ---- server ---- */

enum link_verdict { /* ZAP's status codes */
	LINK_ADMIT = 200,
	LINK_NOT_YET = 300, /* the key is not known (yet): libzmq cuts the peer or lets its
			     * handshake time out, and the peer tries again */
	LINK_REVOKED = 400, /* refused for good; the client is notified */
};

/* One connection of a peer; usable for replies while the connection is open. */
struct link_route {
	uint8_t id[16];
	uint8_t len;
};

struct link_peer { /* borrowed for the callback */
	const char *user_id; /* "any" at a server without admit */
	struct link_route route;
};

struct link_server_config { /* zero is the default of each but secret_key */
	const char *endpoint; /* "tcp://127.0.0.1:0", "tcp://[::1]:0"; * is every address. Copied */
	uint8_t secret_key[LINK_KEY_BYTES]; /* CURVE; gives the public key too. Wipe after create */
	size_t max_message_bytes; /* LINK_MAX_BYTES; longer ones cut their connection */
	unsigned max_peers; /* user ids known at a time, 16384; unused without admit */
	int queue_messages; /* high-water mark of each connection and direction, 256 */
};

struct link_server_handler {
	/* Decide whether a key may connect; asked once per connection. With LINK_ADMIT it writes a
	 * user id to ret_user_id: 1 to 63 printable ASCII characters without spaces, best one that
	 * names the key's holder for ever ("s107.1"). If admit is NULL, any key is admitted as
	 * "any", and the server keeps no table of peers (enrolment). */
	enum link_verdict (*admit)(void *ctx, const uint8_t key[LINK_KEY_BYTES],
				   char ret_user_id[LINK_USER_ID_BYTES]);
	/* A message of 1..max_message_bytes; borrowed. */
	void (*on_message)(void *ctx, const struct link_peer *peer, const uint8_t *data,
			   size_t len);
	/* Called for a message on a connection that would become the user id's newest, to judge a
	 * duplicate connection. Return true to accept the connection; on_message then follows.
	 * Return false to keep the older one. If the callback is NULL, every connection is
	 * accepted. */
	bool (*on_duplicate)(void *ctx, const struct link_peer *peer, const uint8_t *data,
			     size_t len);
	/* Some sends found a full queue; try again now. Called about 10 ms after ERR_AGAIN, once
	 * for all of them. May be NULL. */
	void (*on_writable)(void *ctx);
	/* The peer has closed the user id's newest connection. A cut line is not reported, and under load
	 * a last message may still follow. May be NULL. */
	void (*on_closed)(void *ctx, const char *user_id);
	void *ctx;
};

struct link_server_stats { /* since creation */
	uint64_t admitted;
	uint64_t not_yet; /* connections answered 300, table full included */
	uint64_t revoked; /* connections answered 400 */
	uint64_t received;
	uint64_t sent;
	uint64_t again; /* sends that met a full queue */
	uint64_t dropped_stale; /* messages of a connection that a newer one replaced */
	uint64_t dropped_forgotten; /* messages of a user id that was forgotten */
	uint64_t dropped_malformed; /* not one non-empty frame, or without a user id */
};

/* Bind and serve. Borrows ctx; copies config and handler. ERR_EXISTS when the address is in use,
 * ERR_INVALID for a bad endpoint or key, ERR_IO. */
int MUST_CHECK link_server_create(struct link_context *ctx, const struct link_server_config *config,
				  const struct link_server_handler *handler,
				  struct link_server **ret);

/* Unbind and close. Sent messages may still leave in the background for linger_ms. No callbacks. */
void link_server_destroy(struct link_server *s, int linger_ms);

/* The endpoint that is really bound, "tcp://127.0.0.1:41233". */
const char *link_server_endpoint(const struct link_server *s);

/* Send to the newest connection of user_id that has sent a message. ERR_NOT_FOUND: none is known,
 * or it is closed. ERR_AGAIN: its queue is full; see on_writable. ERR_INVALID: the message is empty
 * or too long. */
int MUST_CHECK link_server_send(struct link_server *s, const char *user_id, const void *data,
				size_t len);

/* Send to one connection; errors alike. */
int MUST_CHECK link_server_send_to(struct link_server *s, const struct link_route *route,
				   const void *data, size_t len);

/* True if bytes arrived within the last `ms` milliseconds on the connection that link_server_send()
 * would use, even if they are not a whole message yet. */
bool link_server_is_receiving(struct link_server *s, const char *user_id, unsigned ms);

/* Forget a user id whose key was revoked: from now on we drop the messages of all its connections
 * so far, and send nothing to them. `admit` decides about later ones. Unknown ids are ignored. */
void link_server_forget(struct link_server *s, const char *user_id);

const struct link_server_stats *link_server_stats(const struct link_server *s);

/* ---- client ----
 *
 *            connect            handshake done
 *   waiting ─────────> trying ─────────────────> up
 *      ^                 │ on_failed              │ on_down
 *      └──── backoff ────┴────────────────────────┘
 *
 * The backoff doubles from min to max with jitter. After a link was up for stable_ms, the backoff
 * starts at min again. */

enum link_end {
	LINK_END_TIMEOUT, /* no connection or handshake in time; maybe our key is not known yet */
	LINK_END_UNKNOWN_HOST, /* no name server has found the host's address */
	LINK_END_UNREACHABLE, /* refused by the network, or cut before the handshake was done */
	LINK_END_REFUSED, /* our key is revoked */
	LINK_END_LOST, /* was up, and the connection ended */
	LINK_END_RESTART, /* by link_client_restart */
};

struct link_client_config { /* zero is the default where one is named */
	const char *endpoint; /* "tcp://10.1.0.4:5600"; copied */
	uint8_t server_key[LINK_KEY_BYTES]; /* CURVE, public */
	uint8_t public_key[LINK_KEY_BYTES];
	uint8_t secret_key[LINK_KEY_BYTES]; /* wipe after create */
	size_t max_message_bytes; /* LINK_MAX_BYTES, both directions */
	int queue_messages; /* high-water mark of each direction, 256 */
	unsigned backoff_min_ms; /* 100 */
	unsigned backoff_max_ms; /* 10000 */
	unsigned handshake_ms; /* 5000: for connection and handshake together */
	unsigned stable_ms; /* 10000 */
	unsigned failed_attempts; /* by earlier clients, so that this one tries the host's next address */
	bool is_quiet; /* do not log when the link comes up or ends */
};

struct link_client_handler { /* each but on_message may be NULL */
	void (*on_up)(void *ctx); /* handshake done; before any message of this connection */
	void (*on_message)(void *ctx, const uint8_t *data, size_t len); /* borrowed; len >= 1 */
	void (*on_writable)(void *ctx); /* about 10 ms after ERR_AGAIN; try again */
	void (*on_down)(void *ctx, enum link_end why); /* once after each on_up */
	void (*on_failed)(void *ctx, enum link_end why); /* an attempt that never came up */
	void *ctx;
};

struct link_client_stats { /* since creation */
	uint64_t attempts;
	uint64_t ups;
	uint64_t received;
	uint64_t sent;
	uint64_t again;
};

/* Start trying at once; callbacks come from the loop only. Borrows ctx; copies config and handler.
 * ERR_INVALID for a bad endpoint or key, ERR_IO. */
int MUST_CHECK link_client_create(struct link_context *ctx, const struct link_client_config *config,
				  const struct link_client_handler *handler,
				  struct link_client **ret);

/* Close. Sent messages may still leave in the background for linger_ms. No callbacks. */
void link_client_destroy(struct link_client *c, int linger_ms);

/* Queue a message. ERR_STATE: not up. ERR_AGAIN: the queue is full; see on_writable.
 * ERR_INVALID: empty or too long. */
int MUST_CHECK link_client_send(struct link_client *c, const void *data, size_t len);

/* Drop the connection, after a peer's protocol error or a timeout, and try again after the backoff.
 * No more messages are delivered. The loop calls on_down (or on_failed) later, with
 * LINK_END_RESTART. `why` is a word for the log. May be called in callbacks. */
void link_client_restart(struct link_client *c, const char *why);

bool link_client_is_up(const struct link_client *c);

/* True if bytes arrived within the last `ms` milliseconds, even if they are not a whole message
 * yet. */
bool link_client_is_receiving(const struct link_client *c, unsigned ms);

const char *link_client_endpoint(const struct link_client *c);

/* How the last connection or attempt ended, and whether it got as far as a TCP connection. False:
 * none has ended yet. */
bool link_client_last_end(const struct link_client *c, enum link_end *ret_why,
			  bool *ret_was_reached);

const struct link_client_stats *link_client_stats(const struct link_client *c);

/* "lost" and so on; static. */
const char *link_end_name(enum link_end why);

#endif
