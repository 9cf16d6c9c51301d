#include "hq/io/down/endpoints.h"

#include "hq/io/streams.h"

Trib__V1__Endpoint endpoint_of(const char *endpoint, const uint8_t curve_key[CURVE_KEY_BYTES])
{
	Trib__V1__Endpoint d = TRIB__V1__ENDPOINT__INIT;

	d.endpoint = (char *)(uintptr_t)endpoint;
	d.curve_key = (ProtobufCBinaryData){ CURVE_KEY_BYTES, (uint8_t *)(uintptr_t)curve_key };
	return d;
}

static void add(struct endpoints *d, const char *endpoint, const uint8_t *curve_key)
{
	if (endpoint == NULL || endpoint[0] == '\0')
		return;
	d->endpoint[d->n] = endpoint_of(endpoint, curve_key);
	d->list[d->n] = &d->endpoint[d->n];
	d->n++;
}

/* The relay with the next number above `region`; after the highest comes the lowest. */
static const struct hq_region *next_relay(const struct hqd *h, int32_t region)
{
	const struct hq_region *next = NULL;

	for (const struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (!r->is_replaced && r->region != region &&
		    (next == NULL ||
		     (uint32_t)(r->region - region) < (uint32_t)(next->region - region)))
			next = r;
	}
	return next;
}

void endpoints_choose(struct hqd *h, int32_t region, struct endpoints *ret)
{
	const struct hq_region *own = streams_find_region(h, region), *r = next_relay(h, region);

	ret->n = 0;
	add(ret, h->advertise_enroll, h->keys.curve_pub);
	for (int i = 0; i < ENDPOINTS_MAX - 2 && r != NULL && r != own; i++) {
		add(ret, r->enroll_endpoint, r->curve_key);
		r = next_relay(h, r->region);
	}
	if (own != NULL)
		add(ret, own->enroll_endpoint, own->curve_key);
}
