/* The enrolment sockets at which a region's stores can ask where their relay is. */
#ifndef TRIB_HQ_ENDPOINTS_H
#define TRIB_HQ_ENDPOINTS_H

#include "hq/io/hqd.h"

struct endpoints { /* must not move; borrows from the struct hqd */
	size_t n;
	Trib__V1__Endpoint *list[ENDPOINTS_MAX];
	Trib__V1__Endpoint endpoint[ENDPOINTS_MAX];
};

/* Borrows both. */
Trib__V1__Endpoint endpoint_of(const char *endpoint, const uint8_t curve_key[CURVE_KEY_BYTES]);

/* HQ's, those of the two regions with the next numbers, and the region's own. By the last one, a
 * store that reaches only relays hears of regions that were added later. */
void endpoints_choose(struct hqd *h, int32_t region, struct endpoints *ret);

#endif
