/* Keeps a daemon's listening sockets open while the daemon restarts. systemd's file descriptor store
 * holds a copy of each, and the kernel queues new connections until the next process accepts them.
 * docs/internals/operation/restarts.md has the design.
 *
 *   bound by a server ──> in use ─ its server drains ─> unused ──> dropped, here and in systemd
 *                           ^                            │  ^
 *                           └── a server has its address ┘  └── passed by systemd at the start
 *
 * Invariants
 *   KS1 A server gets a kept socket only if the kernel reports the configured address for it. So
 *       the configuration alone decides where the daemon listens.
 *   KS2 Nobody shuts a kept socket down, or removes its file, before it is dropped.
 *   KS3 Without kept_sockets_start(), or without a service manager, no socket is kept.
 *
 * The sockets belong to the process. Only the thread of the event loop may call these functions. */
#ifndef TRIB_IO_KEPT_SOCKETS_H
#define TRIB_IO_KEPT_SOCKETS_H

#include <stdbool.h>
#include <sys/socket.h>

/* Take over the sockets that systemd has passed, and keep those of all HTTP servers from now on.
 * Call it once, before the first server is created. */
void kept_sockets_start(void);

/* Drop the sockets that no server uses, and remove their files. Call it when all servers are open,
 * or cannot be opened: otherwise clients would wait at an address that nobody serves. */
void kept_sockets_drop_unused(void);

/* ---- for http_listen.c ---- */

struct kept_socket;

/* Mark the unused socket with this address as in use. Returns a new descriptor for it, which the
 * caller closes; or -1 if there is no such socket, and then *ret stays untouched. */
int kept_socket_take(const struct sockaddr *at, struct kept_socket **ret);

/* Keep a copy of a new listening socket, as in use. NULL: it is not kept. */
struct kept_socket *kept_socket_add(int fd);

/* Mark the socket as unused. k may be NULL. */
void kept_socket_release(struct kept_socket *k);

/* Whether an unused socket has the port of this address. All unix sockets count as one port. */
bool kept_sockets_have_port(const struct sockaddr *at);

/* Drop those sockets, and wait up to 5 s until systemd has closed them. False: there were none. */
bool kept_sockets_free_port(const struct sockaddr *at);

#endif
