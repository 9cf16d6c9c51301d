/* A TCP proxy that simulates network failures on one link of a chain.
 *
 * The proxy accepts connections and forwards each to one target. Its mode decides whether it
 * passes, delays or blocks the bytes, or resets the connections. control.c sets the mode. */
#ifndef TRIB_PROXY_PROXY_H
#define TRIB_PROXY_PROXY_H

#include <ev.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/socket.h>

struct proxy;

enum proxy_mode {
	PROXY_PASS, /* bytes pass in both directions */
	PROXY_BLACKHOLE, /* connections stay open and are accepted, but no byte moves */
	PROXY_RESET, /* connections are reset, new ones as soon as they are accepted */
	PROXY_DELAY, /* bytes pass, each a fixed time later */
	PROXY_LINE, /* bytes pass as on a slow line that loses some */
};

/* What a link is like in each direction, for PROXY_DELAY and PROXY_LINE. */
struct proxy_line {
	unsigned int kbit_s; /* PROXY_LINE; at least 1 */
	unsigned int delay_ms;
	unsigned int loss_percent; /* PROXY_LINE; below 100. TCP hides a loss, so it is a pause */
};

struct proxy_status {
	enum proxy_mode mode;
	struct proxy_line line;
	unsigned int n_links; /* open now */
	uint64_t n_accepted; /* ever */
	uint64_t bytes_up; /* from clients to the target */
	uint64_t bytes_down;
};

/* Serve the listening socket listen_fd (taken, non-blocking) on the loop. Returns NULL if
 * there is no memory; then listen_fd is still the caller's. */
struct proxy *proxy_create(struct ev_loop *loop, int listen_fd, const struct sockaddr *target,
			   socklen_t target_len);

/* Closes everything. */
void proxy_destroy(struct proxy *p);

/* Change the mode. A change away from PROXY_BLACKHOLE resets the connections that it held, so that
 * both ends notice it at once. line may be NULL for the other modes. */
void proxy_set_mode(struct proxy *p, enum proxy_mode mode, const struct proxy_line *line);

void proxy_get_status(const struct proxy *p, struct proxy_status *ret_status);

const char *proxy_mode_name(enum proxy_mode mode);

#endif
