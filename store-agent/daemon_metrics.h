/* Provides the store's metrics for Prometheus and its readiness checks.
 *
 * monitor.h serves them over HTTP. */
#ifndef TRIB_STORE_DAEMON_METRICS_H
#define TRIB_STORE_DAEMON_METRICS_H

#include <stdint.h>

#include "common/io/metrics.h"

struct daemon;

struct daemon_metrics {
	char region[16];
	struct metrics_label labels[3]; /* on every metric: store, region */
	uint64_t oldest_seq; /* the oldest entry that no relay has, as last looked up; 0: none */
	int64_t oldest_ms; /* its wall time */
};

/* Give the checks and metrics to the monitor. Call it once the store's identity is loaded. */
void daemon_metrics_init(struct daemon *d);

#endif
