/* Chooses the endpoints that HQ sends to a region's stores for discovery.
 *
 * An endpoint is an enrolment socket of HQ or of a relay. A store asks there for its relay
 * assignment after it was moved or its relay was replaced. */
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

/* Choose the endpoints of HQ, of the two regions with the next numbers, and of the region
 * itself. Through the last one, a store that can reach only relays learns of regions that were
 * added later. */
void endpoints_choose(struct hqd *h, int32_t region, struct endpoints *ret);

#endif
