/* Provides the relay's metrics for Prometheus and its readiness checks for Kubernetes.
 *
 * monitor.h serves them over HTTP. */
#ifndef TRIB_RELAY_DAEMON_METRICS_H
#define TRIB_RELAY_DAEMON_METRICS_H

#include "common/io/doctor/monitor.h"
#include "common/io/metrics.h"

struct relayd;

struct daemon_metrics {
	struct monitor monitor;
	char region[16];
	struct metrics_label labels[2]; /* of every figure: the region */
	struct histogram commits; /* µs that each took */
};

/* Set up d->metrics. The relay's identity must be known. */
void daemon_metrics_init(struct relayd *d);

#endif
