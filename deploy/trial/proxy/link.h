/* Forwards the bytes of one proxied TCP connection between a client and the target.
 *
 * A link has a socket for each of the two ends, and a buffer (flow.h) for each direction. The proxy
 * (proxy.h) owns the links, and can slow each one down, hold it or reset it. */
#ifndef TRIB_PROXY_LINK_H
#define TRIB_PROXY_LINK_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>
#include <sys/socket.h>

#include "deploy/trial/proxy/flow.h"

/*            link_create                 target answered
 *   (none) ---------------> CONNECTING -----------------> OPEN
 *     |                          |                          |
 *     | link_create_held         | link_hold                | link_hold
 *     v                          v                          v
 *    HELD <---------------------------------------------------
 *
 * A held link never moves a byte again; its owner destroys it. In the other states the link
 * destroys itself when both ends have sent everything, or when one is broken; before that it calls
 * on_gone. */
enum link_state {
	LINK_CONNECTING,
	LINK_OPEN,
	LINK_HELD,
};

enum link_end {
	LINK_CLIENT,
	LINK_TARGET,
};

/* What the link's line is like, in each direction. Zero: a perfect one. */
struct link_line {
	double bytes_s; /* 0: no limit */
	double delay_s;
	unsigned int stall_every; /* packets; 0: never */
	double stall_s; /* how long such a packet, and all behind it, come later */
};

struct link;

/* Callbacks to the link's owner: bytes have moved, or the link is about to destroy itself. */
struct link_owner {
	void (*on_moved)(struct link_owner *o, enum link_end from, size_t n);
	void (*on_gone)(struct link_owner *o, struct link *l);
};

struct link {
	struct ev_loop *loop; /* borrowed */
	struct link_owner *owner; /* borrowed */
	struct link *prev, *next; /* the owner's list */
	enum link_state state;
	int fd[2]; /* by end; -1: none */
	ev_io readable[2];
	ev_io writable[2];
	ev_timer due[2]; /* when the flow's next bytes may leave */
	struct flow flow[2]; /* by the end that it comes from */
	bool has_ended[2]; /* this end sends no more */
	bool is_shut[2]; /* and we have passed that on to the other end */
	struct link_line line;
	double free_at[2]; /* when the line has sent all that was read, by the end that it comes from */
	unsigned int n_packets[2];
};

/* Take client_fd and connect to the target. NULL: client_fd is still the caller's. */
struct link *link_create(struct ev_loop *loop, struct link_owner *owner, int client_fd,
			 const struct sockaddr *target, socklen_t target_len,
			 const struct link_line *line);

/* Take client_fd and do nothing with it. NULL: client_fd is still the caller's. */
struct link *link_create_held(struct ev_loop *loop, struct link_owner *owner, int client_fd);

void link_hold(struct link *l);

/* Bytes read from now on pass such a line; a perfect one also releases those that wait. */
void link_set_line(struct link *l, const struct link_line *line);

/* Reset both ends, free the link. Does not call on_gone. */
void link_destroy(struct link *l);

/* Close a socket with a reset; what was not sent yet is dropped. */
void link_reset_fd(int fd);

#endif
