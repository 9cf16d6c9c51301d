/* Serves HQ's monitoring calls: `GET /livez`, `/readyz` and `/metrics`.
 *
 * common/io/doctor/monitor.h handles the requests. This module supplies HQ's state and figures. */
#ifndef TRIB_HQ_DAEMON_METRICS_H
#define TRIB_HQ_DAEMON_METRICS_H

#include "hq/io/hqd.h"

/* Start to answer these calls. monitor_finish(&h->monitor) stops it. */
void daemon_metrics_init(struct hqd *h);

#endif
