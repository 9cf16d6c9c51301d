/* Counts the bytes that a peer may send us (R6). Called by the other files of this core. */
#include "relay/core/state.h"

void relay_credit_open(struct credit *c, uint64_t window_bytes)
{
	*c = (struct credit){ .total = window_bytes };
}

/* Count a received batch. False: the window was used up, so the peer should not have sent it. */
bool relay_credit_take(struct credit *c, size_t bytes)
{
	bool was_open = c->received < c->total;

	c->received += bytes;
	return was_open;
}

/* Whether to send the peer a Credit: more of its bytes are durable here than it knows, or we can
 * grant at least a quarter of the window again. */
bool relay_credit_is_due(const struct credit *c, uint64_t window_bytes)
{
	uint64_t done = c->received - c->pending, total = done + window_bytes;

	return c->reported != done || (total > c->total && total - c->total >= window_bytes / 4);
}

/* Grant the part of the window that is free again. Returns the new running total, which the caller
 * must send to the peer together with `c->reported`. */
uint64_t relay_credit_renew(struct credit *c, uint64_t window_bytes)
{
	uint64_t total = c->received - c->pending + window_bytes;

	if (total > c->total)
		c->total = total;
	c->reported = c->received - c->pending;
	return c->total;
}

/* Make a Credit due, even if nothing has changed since the last one. */
void relay_credit_repeat(struct credit *c)
{
	c->reported = UINT64_MAX;
}
