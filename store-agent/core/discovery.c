#include "store-agent/core/discovery.h"

void seek_init(struct seek *k, uint64_t now_ms)
{
	*k = (struct seek){ .served_ms = now_ms, .asked_ms = now_ms };
}

static uint64_t pause_ms(uint64_t unserved_ms, bool is_linked)
{
	if (unserved_ms < (is_linked ? SEEK_UNBOOKED_MS : SEEK_UNLINKED_MS))
		return SEEK_ROUTINE_MS;
	return unserved_ms / 4 < SEEK_PAUSE_MAX_MS ? unserved_ms / 4 : SEEK_PAUSE_MAX_MS;
}

bool seek_is_due(struct seek *k, const struct seek_look *l)
{
	if (l->is_linked && (l->booked_seq >= l->stored_seq || l->booked_seq != k->booked_seq))
		k->served_ms = l->now_ms;
	k->booked_seq = l->booked_seq;
	if (l->now_ms - k->asked_ms < pause_ms(l->now_ms - k->served_ms, l->is_linked))
		return false;
	k->asked_ms = l->now_ms;
	return true;
}
