#include "store-agent/io/rate.h"

static uint64_t missing_at(const struct rate_bucket *b, struct rate r, uint64_t now_ms)
{
	uint64_t passed_ms = now_ms - b->at_ms;

	return r.n == 0 || passed_ms > b->missing / r.n ? 0 : b->missing - passed_ms * r.n;
}

uint64_t rate_wait_ms(const struct rate_bucket *b, struct rate r, uint64_t now_ms)
{
	uint64_t full = (uint64_t)r.n * r.period_ms;
	uint64_t needed = missing_at(b, r, now_ms) + r.period_ms;

	if (r.n == 0)
		return r.period_ms;
	return needed <= full ? 0 : (needed - full + r.n - 1) / r.n;
}

void rate_count(struct rate_bucket *b, struct rate r, uint64_t now_ms)
{
	b->missing = missing_at(b, r, now_ms) + r.period_ms;
	b->at_ms = now_ms;
}

bool rate_take(struct rate_bucket *b, struct rate r, uint64_t now_ms)
{
	if (rate_wait_ms(b, r, now_ms) > 0)
		return false;
	rate_count(b, r, now_ms);
	return true;
}
