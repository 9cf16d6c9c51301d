/* Declares what the HTTP server's files share: the listener, its connections and their requests.
 *
 *   http_server.c      creating and destroying a server, and running it in the event loop
 *   http_listen.c      sockets, and libmicrohttpd's options
 *   kept_sockets.c     listening sockets that stay open during a restart
 *   http_connection.c  the states, time limits and number of connections
 *   http_handshake.c   suspending connections that wait in a TLS handshake
 *   http_exchange.c    receiving a request, and sending its answer
 *   http_origin.c      checks of Host and Origin
 *   http_request.c     the functions by which the daemon reads a request
 *   http_measure.c     metrics for Prometheus
 */
#ifndef TRIB_IO_HTTP_INTERNAL_H
#define TRIB_IO_HTTP_INTERNAL_H

#include <microhttpd.h>
#include <netinet/in.h>
#include <sys/queue.h>
#include <sys/stat.h>

#include "common/core/code.h"
#include "common/io/http/http_server.h"
#include "common/io/http/kept_sockets.h"

#define REPLY_HEADERS_BYTES 5120 /* the largest cookie that browsers keep, and 1 KiB */
#define PEER_BYTES 64
#define STATUS_MIN 200
#define STATUS_END 600
#define HTTP_PATH_BYTES 2048 /* four encoded segments fit */
#define HTTP_HEADER_MAX_BYTES ((size_t)16 * 1024)

enum http_state {
	HTTP_READING, /* between requests, or in a header */
	HTTP_BODY,
	HTTP_PENDING, /* given to the daemon, which has not answered yet */
	HTTP_ANSWERING,
};

/* The queues that decide which connection the server closes ("cuts") when connections_max are open
 * and another one arrives. A caller is "known" once the daemon has authenticated it.
 *
 *   accepted ──> `unauthenticated` ──> PENDING, ANSWERING ──┬─ caller unknown ──> head of `unauthenticated`
 *                                        (in no queue)      └─ caller known ────> tail of `idle`
 *
 * Invariants
 *   P1  `unauthenticated` holds the connections of unauthenticated clients, while the server reads their
 *       request or sends their answer. Otherwise a client that never reads its answer could keep
 *       its connection. The server closes the head first. Clients that got an answer without
 *       authenticating are at the head; the others follow by age.
 *   P2  `idle` holds the connections of known callers between two requests, the longest idle
 *       first. The server closes one of them only if `unauthenticated` is empty.
 *   P3  All other connections are in no queue, and the server never closes them to admit a new
 *       one: those with a pending request, and those that carry a known caller's body or answer.
 *   P4  `n_open` counts the connections that the server has not cut. It is at most
 *       connections_max.
 *   P5  With `networks`, this replaces P1 to P3: `unauthenticated` holds each connection without a
 *       pending request, in the order of their last change of state. The server closes the first
 *       one of the network that has the most connections. The daemon limits pending requests. */
enum http_queue {
	HTTP_QUEUE_NONE,
	HTTP_QUEUE_UNAUTHENTICATED,
	HTTP_QUEUE_IDLE,
};

/* Why the server itself refuses a request; `status` 0: it does not. The texts are static. */
struct http_refusal {
	int status;
	enum code code;
	const char *param; /* the header that is wrong, or NULL */
	const char *zh, *en; /* the detail, or NULL */
};

/* A connection and its request. It carries one request at a time, so one struct serves for all. */
struct http_request {
	struct http_server *server; /* not owned */
	struct MHD_Connection *mhd; /* libmicrohttpd's */
	LIST_ENTRY(http_request) link; /* in server->connections */
	TAILQ_ENTRY(http_request) queued; /* in the queue that `queue` names */
	enum http_queue queue;
	unsigned *network_count; /* in server->networks, which counts it there; or NULL */
	enum http_state state;
	TAILQ_ENTRY(http_request) shaking; /* in server->shaking, while is_shaking */
	bool is_shaking, is_asleep;
	ev_io wake; /* runs while is_asleep */
	bool is_known; /* the last request's caller was authenticated */
	bool is_cut; /* shut down by us: libmicrohttpd will close it */
	bool is_body_due; /* its header came in this run of libmicrohttpd, but not all of its body */
	bool suspended;
	bool gone; /* the client hung up, and on_gone was called */
	bool is_elsewhere; /* its target names another host than ours */
	struct http_refusal refusal;
	size_t dropped; /* bytes that we read of a refused request's body */
	bool answered; /* libmicrohttpd has the response and does the rest */
	int fd;
	uint64_t limit_ms; /* cut the connection then, except while pending */
	uint64_t expected_ms; /* a draining server waits until then for a request to begin */
	uint64_t taken_us; /* when the whole request had come */
	const char *method; /* libmicrohttpd's, until completed */
	const char *origin; /* libmicrohttpd's: an allowed Origin, or NULL */
	char path[HTTP_PATH_BYTES]; /* as sent, still encoded; "" where it is longer */
	char *body; /* owned; body_len bytes and a NUL, or NULL */
	size_t body_len, body_cap;
	bool is_large; /* its body may be larger than body_max_bytes */
	uint64_t sender; /* of a large body, by the handler's sender_of */
	void *data; /* the daemon's */
	http_replying *on_reply; /* or NULL */
	size_t reply_headers_len;
	char reply_headers[REPLY_HEADERS_BYTES]; /* name NUL value NUL ... */
	char trace_id[HTTP_TRACE_ID_BYTES]; /* "" until asked for */
	char peer[PEER_BYTES];
	bool is_near; /* the peer is on this machine */
	char own_address[INET6_ADDRSTRLEN]; /* "" until asked for */
};

LIST_HEAD(http_connections, http_request);
TAILQ_HEAD(http_requests, http_request);

struct http_server {
	struct ev_loop *loop; /* borrowed */
	struct MHD_Daemon *mhd;
	struct http_handler handler;
	struct http_server_options options; /* defaults filled in */
	ev_io readable;
	ev_prepare prepare;
	ev_timer again; /* set to zero when the loop must not sleep */
	ev_timer sweep;
	uint64_t now_ms; /* at the last look; monotonic, since a host's wall clock may be set */
	uint64_t now_us; /* the same */
	struct http_connections connections;
	struct http_requests unauthenticated, idle;
	struct http_requests shaking; /* in a TLS handshake, and awake */
	struct http_successor *successor; /* of the first certificate; owned. NULL: none */
	struct http_networks *networks; /* owned, or NULL (P5) */
	unsigned n_open;
	unsigned n_evicted; /* evictions that are not logged yet */
	uint64_t report_evicted_ms; /* do not log evictions before this time */
	unsigned n_pending;
	unsigned n_bodies_due; /* connections with is_body_due, also those that were closed since */
	uint64_t statuses[STATUS_END - STATUS_MIN]; /* answers so far */
	struct histogram durations; /* from the whole request to its answer, in µs */
	uint64_t evictions; /* so far */
	uint16_t port;
	struct stat socket_file; /* as we made it; st_ino 0: none, or it must stay */
	struct kept_socket *kept; /* its listening socket, if that outlives the server */
	uint64_t drained_ms; /* while draining: from then on, only pending requests count */
	bool resumed; /* resumed connections wait for MHD_run */
	bool handed_out; /* the daemon got a request since the last prepare */
	bool draining;
};

/* ---- http_listen.c ---- */

/* Bind and start s->mhd. ERR_INVALID, ERR_IO, with one line in err. */
int MUST_CHECK http_listen(struct http_server *s, char *err);

/* Remove the unix socket's file, where it is still the one that we made. */
void http_remove_socket(struct http_server *s);

/* "127.0.0.1:7311" or a path, for logs. */
const char *http_listener_name(const struct http_server *s, char *buf, size_t cap);

/* ---- http_connection.c ---- */

/* Change a request's state; nothing else does. The new state's time limit counts from s->now_ms. */
void http_request_move(struct http_request *req, enum http_state to);

/* Update now_ms and now_us: before libmicrohttpd runs, and wherever else a time limit begins. */
void http_look_at_clock(struct http_server *s);

/* libmicrohttpd calls this at a connection's start and end; cls is the server. */
void http_on_connection(void *cls, struct MHD_Connection *connection, void **socket_context,
			enum MHD_ConnectionNotificationCode code);

void http_on_sweep(struct ev_loop *loop, ev_timer *w, int revents);

/* ---- http_handshake.c ----
 *
 * libmicrohttpd 0.9.75 with epoll always takes a connection in its TLS handshake for readable: one
 * client that stalls there would keep the loop spinning. So we suspend such a connection whenever
 * its handshake has to wait, and our own watcher wakes it, until its first request line has come:
 *
 *   accepted ──> shaking ──── ran, and nothing is left to read ───> asleep
 *                 │   ^                                               │
 *                 │   └───────── the socket is ready: resumed ────────┘
 *                 └── first request line: libmicrohttpd's alone from now on */

void http_handshake_begin(struct http_request *req);
void http_handshake_end(struct http_request *req);

/* Suspend the connections whose handshake has to wait. Call it after each run of libmicrohttpd. */
void http_handshake_sleep(struct http_server *s);

/* Free the certificates that were set later. No connection is open any more. */
void http_handshake_finish(struct http_server *s);

/* ---- http_exchange.c ---- */

/* Callbacks for libmicrohttpd. */
void *http_on_target(void *cls, const char *target, struct MHD_Connection *connection);
enum MHD_Result http_on_access(void *cls, struct MHD_Connection *connection, const char *url,
			       const char *method, const char *version, const char *upload,
			       size_t *upload_size, void **con_cls);
void http_on_completed(void *cls, struct MHD_Connection *connection, void **con_cls,
		       enum MHD_RequestTerminationCode code);

/* Make the kernel send a TCP ack at once for each header whose body has not arrived yet. A client
 * that sends its body separately, with Nagle's algorithm on, waits for this ack, and a delayed ack
 * costs 40 ms. All other clients get their ack with the answer, which saves a packet. */
void http_hurry_bodies(struct http_server *s);

/* ---- http_origin.c ---- */

/* The path in a request's target, which may be a whole address ("http://host/path"). The host that is
 * named there must be allowed, too: req->is_elsewhere says if it is not. */
const char *http_target_path(struct http_request *req, const char *target);

/* Check the request's Host and Origin: NULL if they are allowed, else the name of the header that
 * is not. Keeps an allowed Origin in req->origin. */
const char *http_refused_header(struct http_request *req);

/* Answer a pending request whose `header` was refused. The answer names the value and the setting: as text if a browser
 * will show it, and otherwise as an error of the API. */
void http_reply_refused_header(struct http_request *req, const char *header);

/* Whether the request is a preflight, by which a browser asks what a page of this origin may do. */
bool http_is_preflight(const struct http_request *req);

/* Add the headers that answer a preflight. */
void http_answer_preflight(struct http_request *req);

/* Add the headers that let a page of the allowed origin read the answer. */
void http_add_origin(const struct http_request *req, struct MHD_Response *response);

/* Set req->peer and req->is_near. */
void http_format_peer(struct http_request *req);

#endif
