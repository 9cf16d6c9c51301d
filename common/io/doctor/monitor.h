/* Serves a daemon's health and metrics endpoints, in the forms that Kubernetes and Prometheus
 * expect.
 *
 *   GET /livez     200 while the loop turns
 *   GET /readyz    200 while it can do its job, else 503 and why; with ?verbose each check
 *   GET /metrics   figures, in Prometheus' text format
 *
 * Invariants
 *   O1  Monitoring never needs a token that can do more than read metrics. /livez and /readyz need
 *       no token. /metrics needs none from the same machine; callers on other machines need the
 *       token in DATA/metrics.token. On the separate address `metrics_listen`, /metrics always
 *       needs that token, because that address may be on any network and accepts any host name.
 *       An HQ with `console_domain` serves /metrics to other machines only there.
 *   O2  A request that a proxy has marked as forwarded (Forwarded, X-Forwarded-For, Via) counts as
 *       coming from another machine. If a local proxy does not mark a request, the daemon cannot
 *       distinguish it from a local program's request.
 *   O3  An answer never waits for a database, a commit or a peer.
 *   O4  A daemon keeps working even if it cannot be monitored. If it cannot listen at
 *       `metrics_listen`, it retries every MONITOR_RETRY_S.
 */
#ifndef TRIB_IO_MONITOR_H
#define TRIB_IO_MONITOR_H

#include <ev.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/io/config/config.h"
#include "common/io/http/http_server.h"
#include "common/io/metrics.h"

#define MONITOR_CHECKS_MAX 8
#define MONITOR_TOKEN_FILE "metrics.token"
#define MONITOR_TOKEN_BYTES 32
#define MONITOR_RETRY_S 30.0

struct monitor_check {
	const char *name;
	const char *fault; /* a word or a sentence, static; NULL: all is well */
};

struct monitor_handler {
	const char *program; /* "trib-store" */
	const struct metrics_label *labels; /* added to every figure, or NULL; borrowed for good */
	/* Check what the daemon needs for its job; returns the number of checks. */
	size_t (*check)(void *ctx, struct monitor_check ret[MONITOR_CHECKS_MAX]);
	/* Add the daemon's own families. */
	void (*measure)(void *ctx, struct metrics *m);
	void *ctx;
};

struct monitor {
	struct monitor_handler handler;
	struct ev_loop *loop; /* this and the next three: for `metrics_listen` */
	const struct endpoint *at;
	struct http_server *server; /* NULL while we cannot listen there */
	struct ev_timer retry;
	char token[2 * MONITOR_TOKEN_BYTES + 1]; /* "": none, so callers from elsewhere fail */
};

/* Read dir/metrics.token, or make it if it is missing. If that fails, for example on a full disk,
 * the daemon logs it and goes on without a token. */
void monitor_init(struct monitor *m, const char *dir, const struct monitor_handler *handler);

/* Serve the three paths, and nothing else, at another address, without TLS (O4). m must not move.
 * Borrows `at` until monitor_finish(). */
void monitor_listen(struct monitor *m, struct ev_loop *loop, const struct endpoint *at);
void monitor_finish(struct monitor *m);

/* Answer a request for one of the three paths. Do nothing and return false for other paths. */
bool monitor_on_request(const struct monitor *m, struct http_request *req);

#endif
