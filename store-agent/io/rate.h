/* Limits how often something may happen, with a token bucket.
 *
 * A bucket holds `n` tokens, and an empty one is full again after `period_ms`. We record what is
 * missing from it, in units of 1/period_ms token. So each millisecond returns n units. */
#ifndef TRIB_STORE_RATE_H
#define TRIB_STORE_RATE_H

#include <stdbool.h>
#include <stdint.h>

#define RATE_MAX 1000000 /* requests per second */

struct rate {
	uint32_t n, period_ms; /* period_ms is at most a day */
};

struct rate_bucket { /* zeroed: it is full */
	uint64_t missing;
	uint64_t at_ms; /* monotonic; when so much was missing */
};

/* A rate of 1 to RATE_MAX requests per second, which allows a burst of two seconds' worth. */
static inline struct rate rate_per_second(unsigned n)
{
	return (struct rate){ 2 * n, 2000 };
}

/* How long it takes until the bucket has a token; 0: it has one now. A bucket for 0 tokens never
 * has one, and returns its period. */
uint64_t rate_wait_ms(const struct rate_bucket *b, struct rate r, uint64_t now_ms);

/* Take a token, even if there is none. The wait is then longer. */
void rate_count(struct rate_bucket *b, struct rate r, uint64_t now_ms);

/* Take a token if there is one; false: there is none. */
bool rate_take(struct rate_bucket *b, struct rate r, uint64_t now_ms);

#endif
