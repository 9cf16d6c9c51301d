/* Finds the stores of the region that hold value or points of an account.
 *
 * The figures come from the region view (region.h), so they are available while HQ is offline. */
#ifndef TRIB_RELAY_HOLDERS_H
#define TRIB_RELAY_HOLDERS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "relay/core/region.h"

struct peer;
struct relayd;

struct holder {
	const struct peer *peer;
	struct region_value value; /* at least that: V3 of region.h */
	bool is_offline;
	int64_t offline_since_ms; /* wall time; 0: not known */
};

struct holders {
	bool is_known; /* a store of the region knows the account */
	const char *home_store; /* NULL: not known, or in another region */
	struct region_value sum;
	size_t n;
	struct holder *list; /* the largest value first; in the arena */
};

/* Find who holds an account. ERR_FULL: the arena has no space. */
int MUST_CHECK holders_find(struct relayd *d, const uint8_t account[ACCOUNT_ID_BYTES],
			    struct arena *a, struct holders *ret);

/* Wall time of the store's last message; 0: none since the relay started. */
int64_t peer_heard_ms(const struct peer *p);

/* The last wall time at which the store is known to have run: it sent a message, or wrote an entry.
 * 0: not known. */
int64_t peer_seen_ms(const struct peer *p);

#endif
