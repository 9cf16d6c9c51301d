#include "store-agent/core/discovery.h"

void discovery_init(struct discovery *k, uint64_t now_ms)
{
	*k = (struct discovery){ .served_ms = now_ms, .asked_ms = now_ms };
}

static uint64_t pause_ms(uint64_t unserved_ms, bool is_linked)
{
	if (unserved_ms < (is_linked ? DISCOVERY_UNBOOKED_MS : DISCOVERY_UNLINKED_MS))
		return DISCOVERY_ROUTINE_MS;
	return unserved_ms / 4 < DISCOVERY_PAUSE_MAX_MS ? unserved_ms / 4 : DISCOVERY_PAUSE_MAX_MS;
}

bool discovery_is_due(struct discovery *k, const struct discovery_look *l)
{
	if (l->is_linked && (l->booked_seq >= l->stored_seq || l->booked_seq != k->booked_seq))
		k->served_ms = l->now_ms;
	k->booked_seq = l->booked_seq;
	if (l->now_ms - k->asked_ms < pause_ms(l->now_ms - k->served_ms, l->is_linked))
		return false;
	k->asked_ms = l->now_ms;
	return true;
}
