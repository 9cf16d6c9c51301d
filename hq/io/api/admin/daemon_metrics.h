/* GET /livez, /readyz and /metrics: what headquarters tells whoever watches it. See monitor.h. */
#ifndef TRIB_HQ_DAEMON_METRICS_H
#define TRIB_HQ_DAEMON_METRICS_H

#include "hq/io/hqd.h"

/* Begin to answer; monitor_finish(&h->monitor) ends it. */
void daemon_metrics_init(struct hqd *h);

#endif
