/* The proxy's control socket, through which tests and the demo change the proxy's mode.
 *
 * A client sends one command per line, and the proxy answers each command with one line:
 *
 *   mode pass | mode blackhole | mode reset | mode delay MS      ok mode=... links=...
 *   mode line KBIT MS LOSS                                      the same
 *   status                                                      the same, changing nothing
 *   anything else                                               error ...
 */
#ifndef TRIB_PROXY_CONTROL_H
#define TRIB_PROXY_CONTROL_H

#include <ev.h>

#include "deploy/trial/proxy/proxy.h"

struct control;

/* Listen at path, a unix socket that only our user may write to. Replaces a socket that an earlier
 * process left there. Borrows p. On an error returns NULL and sets errno. */
struct control *control_create(struct ev_loop *loop, const char *path, struct proxy *p);

/* Removes the socket. */
void control_destroy(struct control *c);

#endif
