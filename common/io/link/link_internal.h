/* Declares what the files of the link module share. Only link*.c include it. */
#ifndef TRIB_IO_LINK_INTERNAL_H
#define TRIB_IO_LINK_INTERNAL_H

#include <zmq.h>

#include "common/io/link/link.h"

#define LINK_BUDGET 64 /* messages received per loop turn and socket */
#define LINK_WRITABLE_MS 10
#define LINK_QUEUE_MESSAGES 256
#define LINK_CURVE_OVERHEAD 64 /* ZMQ_MAXMSGSIZE counts ciphertext; CURVE adds 33 bytes */
#define LINK_LABEL_BYTES 96 /* "<slot>.<serial>:<user id>", ZAP's User-Id */

/* Calls a socket's owner while there is something to receive.
 *
 * ZMQ_FD is edge-triggered, and any call on the socket may swallow the edge. So after each use of
 * the socket we ask for ZMQ_EVENTS in a prepare watcher, the last one to run before the loop
 * sleeps. If there is something to receive, an idle watcher keeps the loop from sleeping, and the
 * check watcher then calls on_readable. A socket that nobody used costs nothing. */
struct link_pump {
	struct ev_loop *loop; /* borrowed; NULL while stopped */
	void *socket; /* borrowed */
	void (*on_readable)(void *ctx); /* receive at most LINK_BUDGET messages */
	void *ctx;
	bool is_touched; /* used since ZMQ_EVENTS was asked for */
	ev_io io;
	ev_prepare prepare;
	ev_check check;
	ev_idle idle;
};

/* Start watching socket. ERR_IO. */
int MUST_CHECK link_pump_start(struct link_pump *p, struct ev_loop *loop, void *socket,
			       void (*on_readable)(void *ctx), void *ctx);

/* Stop watching, before the socket is closed. Allowed in on_readable, and when not started. */
void link_pump_stop(struct link_pump *p);

/* Call this after each zmq call on the socket outside on_readable. */
static inline void link_pump_touch(struct link_pump *p)
{
	p->is_touched = true;
}

struct link_context {
	struct ev_loop *loop; /* borrowed */
	void *zmq;
	void *zap; /* REP socket */
	struct link_pump zap_pump;
	struct link_server *servers; /* list by `next`; the servers unlink themselves */
	uint64_t next_name; /* makes the names of domains and monitors unique */
};

/* Bind the ZAP handler of ctx. ERR_IO. */
int MUST_CHECK link_zap_start(struct link_context *ctx);
void link_zap_stop(struct link_context *ctx);

/* The server of a ZAP domain, or NULL. */
struct link_server *link_server_find(struct link_context *ctx, const char *domain, size_t len);

/* Decide about a new connection's key: 200, 300, 400 or 500. On 200 ret_label is its User-Id. */
int link_server_admit(struct link_server *s, const uint8_t key[LINK_KEY_BYTES],
		      char ret_label[LINK_LABEL_BYTES]);

/* Accept only tcp://host:port, so that we refuse a wrong configuration at the start and do not fail
 * in every attempt. */
bool link_name_is_valid(const char *endpoint);

/* Whether the endpoint, tcp://host:port, has an address and no name. */
bool link_name_is_address(const char *endpoint);

/* Look up the endpoint's host in a thread. done runs from the loop, unless background_abandon()
 * prevents it. It gets the endpoint with one of the host's addresses, or NULL if none is found. As
 * the number of failed attempts grows, each address has its turn. IPv4 and IPv6 alternate, because
 * the network may carry only one. Returns NULL if no thread can be started now. */
struct background *link_name_look_up(struct ev_loop *loop, const char *endpoint, unsigned failures,
				     void (*done)(void *ctx, const char *endpoint), void *ctx);

/* These repeat a call that a signal interrupted. */
int link_recv(void *socket, zmq_msg_t *m); /* DONTWAIT; 0, ERR_AGAIN or ERR_IO */
int link_send_frame(void *socket, const void *data, size_t len, int flags); /* DONTWAIT; 0, or the
									     * negative errno */
int link_set_int(void *socket, int option, int value);

/* Open *ret, a socket that receives these ZMQ_EVENT_* of `socket`. The caller closes it, also after ERR_IO. */
int MUST_CHECK link_open_monitor(struct link_context *ctx, void *socket, int events, void **ret);

/* Receive one event from such a socket. Returns as link_recv(). */
int link_take_event(void *monitor, unsigned *ret_event, uint32_t *ret_value);

/* Options of both kinds of sockets: no linger, keepalive, limits. */
int link_set_common(void *socket, const char *endpoint, size_t max_message_bytes,
		    int queue_messages);

#endif
