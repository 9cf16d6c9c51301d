/* Detects whether bytes from a peer are arriving, even before they form a whole message.
 *
 * On a slow network, a long message may take longer than the link's timeout, and ZeroMQ shows
 * nothing of a message until it is complete. Without this check, such a link would count as dead.
 *
 * libzmq owns the TCP socket and may close it at any time, after which the descriptor may belong to
 * another socket. So this module compares the peer's address, and only ever queries the socket.
 */
#ifndef TRIB_IO_LINK_WIRE_H
#define TRIB_IO_LINK_WIRE_H

#include <netinet/in.h>
#include <stdbool.h>

struct link_wire { /* zero is none */
	int fd;
	struct sockaddr_in6 peer; /* or a sockaddr_in, which is shorter, and then zeros */
};

/* Note the socket of a connection; fd below 0: it is not known. */
void link_wire_note(struct link_wire *w, int fd);

/* True if the peer has sent bytes within the last `ms` milliseconds. */
bool link_wire_is_alive(const struct link_wire *w, unsigned ms);

/* False if either end has closed the connection. */
bool link_wire_is_open(const struct link_wire *w);

#endif
