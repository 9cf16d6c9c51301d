/* Serves HTTP/1.1 with libmicrohttpd, on the daemon's libev loop and without a thread of its own.
 *
 * A server is one listener: an address, an address with TLS, or a unix socket. Several servers may
 * share a handler. A connection goes through these states:
 *
 *             header ok            body whole               http_reply
 *   reading ─────────────> body ─────────────> pending ─────────────────> answering ──> reading
 *      │                     │                    │                            │
 *      └── limit cuts        └── limit cuts       └── client gone: on_gone,    └── limit cuts
 *                                                     still to be answered
 *
 * Time limits are absolute, so a client cannot extend them by sending or reading a few bytes. From
 * the start of the connection, or from its last answer, a client has request_timeout_ms to complete
 * the next header, including the TLS handshake. A known, that is authenticated, client
 * (http_set_known) has idle_timeout_ms instead. A client has request_timeout_ms to send a body, and
 * the same time to read an answer. A large body and its answer get more time, by their size.
 *
 * If connections_max are open, the server closes a waiting connection to admit a new one: first
 * those of unauthenticated clients, by age, then those of known clients, the longest idle first. It
 * never closes the connection of a pending request, or of a known client that is sending a body or
 * reading an answer.
 *
 * A pending request uses no CPU time while it waits. So a daemon can answer all requests of one
 * loop iteration after one fsync: it commits and answers in a prepare watcher of default priority.
 * The server's own prepare watcher (priority EV_MINPRI) runs after that one, and sends the answers
 * in the same iteration. After the daemon has received a request, every prepare watcher runs once
 * more before the loop sleeps.
 *
 * The server answers these requests itself, and the daemon never sees them:
 *
 *   * a header over 16 KiB (431);
 *   * a body over the limit (413), or with a declared charset other than UTF-8 (400);
 *   * a large body, while large_bodies_max others are in memory, or half as many of the same
 *     sender (429);
 *   * a Host that is not loopback, the bound address or an allowed name (403). This prevents DNS
 *     rebinding. A unix socket accepts any Host;
 *   * an Origin that is not allowed (403), and the preflight request of an allowed one (204).
 */
#ifndef TRIB_IO_HTTP_SERVER_H
#define TRIB_IO_HTTP_SERVER_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/io/metrics.h"

#define HTTP_TRACE_ID_BYTES 33 /* 32 hex digits and NUL */
#define HTTP_ERROR_BYTES 320

struct http_server;
struct http_request;

struct http_server_options { /* zero is the default of each */
	const char *host; /* numeric address; NULL: 127.0.0.1 */
	const char *advertised_host; /* name by which clients reach it, if not `host`; or NULL */
	uint16_t port; /* 0: the kernel chooses; see http_server_port */
	bool awaits_address; /* the machine may get the address `host` later */
	const char *socket_path; /* a unix socket (mode 0660) instead of host and port */
	const char *tls_key, *tls_certificate; /* PEM; NULL: plain HTTP */
	size_t body_max_bytes; /* 64 KiB */
	size_t large_body_max_bytes; /* 2 MiB; see may_be_large */
	unsigned large_bodies_max; /* that are in memory at once; 0: no limit */
	unsigned connections_max; /* 1024 */
	unsigned request_timeout_ms; /* 10000 */
	unsigned idle_timeout_ms; /* 30000 */
	const char *const *allowed_hosts; /* NULL-ended, besides loopback and `host`; no ports */
	bool is_any_host_allowed; /* only where callers without a token can do nothing */
	const char *const *allowed_origins; /* NULL-ended, "https://pos.example"; none by default */
	/* The configuration keys that allow another Host or Origin, for a refusal; NULL: there is none. */
	const char *hosts_key, *origins_key;
	const char *
		any_charset_path; /* the handlers of paths that begin with it decode bodies themselves; or NULL */
	bool has_pages; /* it serves pages itself, so their origin is allowed */
	bool has_public_proxy; /* a proxy serves it to the Internet, by TLS: see http_is_public() */
	bool has_hsts; /* its answers over TLS tell browsers to use only TLS with this host */
};

struct http_handler {
	/* A whole request. Answer it here or at any later time, exactly once. */
	void (*on_request)(void *ctx, struct http_request *req);
	/* The client of a pending request went away (noticed within about 250 ms). The request
	 * stays valid and must still be answered. May be NULL. */
	void (*on_gone)(void *ctx, struct http_request *req);
	void *ctx;
	/* Whether a request, of which only the header is there, may have a body of up to
	 * large_body_max_bytes. Asked only beyond body_max_bytes. May be NULL. */
	bool (*may_be_large)(void *ctx, const struct http_request *req);
	/* A number for the sender of a request that may be large. One sender gets only half of
	 * large_bodies_max, so that their stalled uploads cannot block all others. May be NULL. */
	uint64_t (*sender_of)(void *ctx, const struct http_request *req);
};

/* Bind and start serving on `loop`. Borrows loop and what options point at for the server's
 * lifetime. Replaces a unix socket's file that no process serves. */
int MUST_CHECK http_server_create(struct ev_loop *loop, const struct http_server_options *options,
				  const struct http_handler *handler, struct http_server **ret,
				  char *err);

/* Whether a server could listen at a numeric address ("*": every one) and port now; nothing stays
 * bound. ERR_IO, with one line in err (HTTP_ERROR_BYTES), and errno. */
int MUST_CHECK http_server_try(const char *host, uint16_t port, char *err);

/* Close all connections, and remove the socket's file unless the socket is kept (kept_sockets.h).
 * Pending requests become invalid without an answer, so the daemon must not use them any more. */
void http_server_destroy(struct http_server *s);

/* Use this certificate for new connections of a TLS server; open connections continue. Both texts
 * are PEM, and replace those in the options. ERR_IO: the old certificate stays in use. */
int MUST_CHECK http_server_set_certificate(struct http_server *s, const char *key,
					   const char *certificate);

/* The port that is really bound; 0: a unix socket. */
uint16_t http_server_port(const struct http_server *s);

/* Write "SCHEME://HOST:PORT", with an IPv6 address in brackets. */
void http_format_url(char *ret, size_t cap, const char *scheme, const char *host, uint16_t port);

/* Stop accepting connections, close the idle ones, and answer "Connection: close" from now on. */
void http_server_drain(struct http_server *s);

/* How many requests the daemon has not answered yet. In a drain's first 2 s: how many connections are open. */
unsigned http_server_pending(const struct http_server *s);

/* Add the families tributary_http_*: sums over the n servers, of which some may be NULL. */
void http_server_measure(struct http_server *const *servers, size_t n, struct metrics *m);

/* Reading a request; everything is borrowed until it is answered. */
const char *http_method(const struct http_request *req); /* "GET" */
const char *http_path(const struct http_request *req); /* as sent, without the query */
const char *http_query(const struct http_request *req, const char *name); /* decoded or NULL */
bool http_has_query(const struct http_request *req, const char *name); /* even without a value */
const char *http_header(const struct http_request *req, const char *name); /* or NULL */
const char *http_bearer(const struct http_request *req); /* token of Authorization, or NULL */
const char *http_cookie(const struct http_request *req, const char *name); /* or NULL */
uint16_t http_own_port(const struct http_request *req); /* at which it came */
bool http_is_encrypted(const struct http_request *req); /* by us, or by the public proxy */
const char *http_body(const struct http_request *req, size_t *ret_len); /* NUL behind it */
const char *http_peer(const struct http_request *req); /* "127.0.0.1:53422" or "unix", for logs */

/* Whether a proxy has marked the request as forwarded. No daemon accepts its admin.token then. */
bool http_is_proxied(const struct http_request *req);

/* Whether the request has come through the proxy of a server with `has_public_proxy`. */
bool http_is_public(const struct http_request *req);

/* Whether the caller is on this machine, and no proxy says that it speaks for somebody else. */
bool http_is_local(const struct http_request *req);

/* When the request was there as a whole, by metrics_now_us(). */
uint64_t http_taken_us(const struct http_request *req);

bool http_is_gone(const struct http_request *req);

/* Like http_is_gone(), but checks the socket now, which costs a system call. */
bool http_has_hung_up(const struct http_request *req);

/* Record whether the caller of a pending request is authenticated. When connections_max is reached,
 * the server closes the connections of such callers last. Holds until the next such call. */
void http_set_known(struct http_request *req, bool is_known);
bool http_is_known(const struct http_request *req);

/* The trace id of a valid traceparent header, else a random one; the same for the whole request. */
const char *http_trace_id(struct http_request *req);

/* The first query argument that is in none of the NULL-ended names, or NULL. */
const char *http_query_unknown(const struct http_request *req, const char *const *names);

/* Call visit() for each query argument, in order. Both texts are decoded; value is NULL if there is no '='. */
typedef void http_query_visitor(void *ctx, const char *name, const char *value);
void http_query_each(const struct http_request *req, http_query_visitor *visit, void *ctx);

#define HTTP_MATCH_MAX 4
#define HTTP_SEGMENT_BYTES 128

struct http_match {
	char arg[HTTP_MATCH_MAX][HTTP_SEGMENT_BYTES];
};

/* Match a path with a pattern such as "/v1/orders/{}/cancel". Each "{}" takes one whole segment,
 * which must not be empty, and fills the next ret->arg. We split the path, as sent, at each '/' and
 * decode the segments afterwards: "a%2Fb" is one segment and gives "a/b". False if the path
 * differs, or if a segment has a malformed escape or a NUL, or is decoded longer than
 * HTTP_SEGMENT_BYTES - 1. */
bool http_path_match(const char *path, const char *pattern, struct http_match *ret);

/* A pointer that the daemon keeps with the request; NULL at first. */
void http_set_data(struct http_request *req, void *data);
void *http_data(const struct http_request *req);

/* Have this request's answer shown to on_reply just before it is sent. */
typedef void http_replying(struct http_request *req, int status, const char *body, size_t len);
void http_watch_reply(struct http_request *req, http_replying *on_reply);

/* Add a header to the answer to come; name and value are copied. A value with control characters
 * or an overlong one is left out. */
void http_reply_header(struct http_request *req, const char *name, const char *value);

/* Answer with a copy of body[0..len). Content-Type is application/json unless a header says
 * otherwise. The request is invalid afterwards. */
void http_reply(struct http_request *req, int status, const char *body, size_t len);

/* The same, but takes a malloc'ed body. */
void http_reply_take(struct http_request *req, int status, char *body, size_t len);

/* Answer 200 with a body that is borrowed until the server calls release(ctx), which it does once. */
void http_reply_borrow(struct http_request *req, const char *body, size_t len,
		       void (*release)(void *ctx), void *ctx);

/* Answer 200 with the first len bytes of a regular file, and take its descriptor. The client has a
 * further second to read each 32 KiB. on_reply is shown an empty body. */
void http_reply_file(struct http_request *req, int fd, size_t len);

#endif
