/* The simulator's pseudo-random number generator (prng).
 *
 * A seed gives the same numbers on every machine, so a failed run can be repeated from its seed. */
#ifndef TRIB_SIM_PRNG_H
#define TRIB_SIM_PRNG_H

#include <stdbool.h>
#include <stdint.h>

struct prng {
	uint64_t state;
};

uint64_t prng_next(struct prng *d);

/* low..high */
int64_t prng_between(struct prng *d, int64_t low, int64_t high);

/* True with a probability of permille / 1000. */
bool prng_chance(struct prng *d, unsigned permille);

#endif
