/* Counts booked groups and finished wants. api/admin/daemon_metrics.c exports the figures to
 * Prometheus. */
#ifndef TRIB_HQ_COUNTERS_H
#define TRIB_HQ_COUNTERS_H

#include <stdbool.h>
#include <stdint.h>

#include "common/io/metrics.h"
#include "hq/core/ingest.h"
#include "hq/core/wants.h"

#define COUNTERS_GRANTED 0 /* beside enum wants_verdict, which counts from 1 */
#define COUNTERS_WANTS (WANTS_LIMIT + 1)

struct hq_counters {
	uint64_t booked, quarantined; /* entries */
	uint64_t ahead; /* groups that were built and copied while the one before was written */
	struct histogram commits; /* µs that each group took */
	struct histogram shares; /* entries in each group */
	uint64_t wants[COUNTERS_WANTS];
	struct histogram waits; /* µs from a want's arrival to its end */
};

/* Count a group that is in the books. is_ahead: it was built while the one before was written. */
void counters_add_group(struct hq_counters *c, const struct ingest_group *g, uint64_t took_us,
			bool is_ahead);

/* Count a want that has ended. how: COUNTERS_GRANTED, or its enum wants_verdict. */
void counters_add_want(struct hq_counters *c, unsigned how, int64_t waited_ms);

#endif
