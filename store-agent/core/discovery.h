/* Decides when a store runs discovery: when it asks HQ for its relay assignment.
 *
 * A store cannot distinguish a relay that is briefly offline from one that was replaced, or that no
 * longer serves this store. So it asks whenever it has no link or its entries are not booked: soon
 * at first, then less often. It also asks once an hour while all seems well, because a former relay
 * may hide that the store was moved. */
#ifndef TRIB_STORE_DISCOVERY_H
#define TRIB_STORE_DISCOVERY_H

#include <stdbool.h>
#include <stdint.h>

#define DISCOVERY_LOOK_MS 1000u /* between two calls of `discovery_is_due()` */
#define DISCOVERY_UNLINKED_MS 2000u /* until the first question, without a link */
#define DISCOVERY_UNBOOKED_MS 10000u /* the same with a link over which nothing gets booked */
#define DISCOVERY_PAUSE_MAX_MS 30000u
#define DISCOVERY_ROUTINE_MS 3600000u

struct discovery {
	uint64_t served_ms, asked_ms; /* the last time of each; monotonic */
	uint64_t booked_seq; /* at the last look */
};

struct discovery_look {
	uint64_t now_ms;
	bool is_linked;
	uint64_t stored_seq, booked_seq;
};

/* Begin, or begin anew with another relay. */
void discovery_init(struct discovery *k, uint64_t now_ms);

/* Call this every `DISCOVERY_LOOK_MS`. True: ask HQ for the relay assignment now. */
bool discovery_is_due(struct discovery *k, const struct discovery_look *l);

#endif
