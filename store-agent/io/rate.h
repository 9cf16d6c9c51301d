/* Limits the requests per second with a token bucket, which allows a burst of two seconds' worth.
 *
 * Levels are in thousandths of a request. So a rate of n per second adds n per millisecond. */
#ifndef TRIB_STORE_RATE_H
#define TRIB_STORE_RATE_H

#include <stdbool.h>
#include <stdint.h>

#define RATE_MAX 1000000 /* requests per second */

struct rate_bucket {
	int64_t level; /* in thousandths */
	uint64_t at_ms; /* monotonic; when it had that level */
};

/* A full bucket. */
void rate_init(struct rate_bucket *b, unsigned per_second, uint64_t now_ms);

/* Count one request; false: it exceeds the rate. per_second is 1 to RATE_MAX. */
bool rate_take(struct rate_bucket *b, unsigned per_second, uint64_t now_ms);

#endif
