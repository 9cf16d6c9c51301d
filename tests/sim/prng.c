#include "tests/sim/prng.h"

uint64_t prng_next(struct prng *d)
{
	uint64_t z = d->state += UINT64_C(0x9e3779b97f4a7c15);

	z = (z ^ (z >> 30)) * UINT64_C(0xbf58476d1ce4e5b9);
	z = (z ^ (z >> 27)) * UINT64_C(0x94d049bb133111eb);
	return z ^ (z >> 31);
}

int64_t prng_between(struct prng *d, int64_t low, int64_t high)
{
	return low + (int64_t)(prng_next(d) % (uint64_t)(high - low + 1));
}

bool prng_chance(struct prng *d, unsigned permille)
{
	return permille > 0 && prng_next(d) % 1000 < permille;
}
