/* Answers discovery: sends a store its relay assignment. Called by enroll.c.
 *
 * Anyone who has seen the store's certificate can ask, but only the store can decrypt the answer.
 * Every incarnation gets an answer, because one that is ending still has entries to send. The
 * roster decides who may link. */
#include <sodium.h>
#include <string.h>

#include "common/io/sign.h"
#include "hq/io/down/endpoints.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/streams.h"

#define ARENA_BYTES (32u * 1024)

static const struct hq_stream *asker(struct hqd *h, ProtobufCBinaryData bytes, struct arena *a)
{
	const Trib__V1__Certificate *c;
	const Trib__V1__Signed *m;
	const struct hq_stream *s;

	if (payload_unpack_signed(a, bytes.data, bytes.len, &m) < 0 ||
	    payload_unpack_certificate(a, m->payload.data, m->payload.len, &c) < 0)
		return NULL;
	s = streams_find(h, c->node, c->incarnation);
	if (s == NULL || s->certificate_len != bytes.len ||
	    memcmp(s->certificate, bytes.data, bytes.len) != 0) {
		(void)h->up->certificate_shown(m);
		return NULL;
	}
	return streams_is_shut_out(h, s) ? NULL : s;
}

/* False: the store's relay has not reported its address yet, or we may have forgotten its
 * successor. */
static bool seal(struct hqd *h, const struct hq_stream *s, ProtobufCBinaryData nonce,
		 struct arena *a, ProtobufCBinaryData *ret)
{
	const struct hq_region *r = streams_find_region(h, s->region);
	Trib__V1__RelayAssignment assignment = TRIB__V1__RELAY_ASSIGNMENT__INIT;
	uint8_t bytes[LINK_ENROLL_MAX_BYTES], *sealed;
	Trib__V1__Endpoint relay;
	Trib__V1__Signed *m;
	struct endpoints endpoints;
	size_t len;

	if (r == NULL || r->listen_endpoint[0] == '\0' || r->is_awaited ||
	    (!streams_may_decide(h) && !r->is_up))
		return false;
	relay = endpoint_of(r->listen_endpoint, r->curve_key);
	endpoints_choose(h, s->region, &endpoints);
	assignment.node = s->node;
	assignment.incarnation = s->incarnation;
	assignment.nonce = nonce;
	assignment.relay = &relay;
	assignment.n_endpoints = endpoints.n;
	assignment.endpoints = endpoints.list;
	if (trib__v1__relay_assignment__get_packed_size(&assignment) > sizeof(bytes) / 2 ||
	    sign_payload(a, SIGN_DOMAIN_ASSIGNMENT, bytes,
			 trib__v1__relay_assignment__pack(&assignment, bytes), h->keys.sign_secret,
			 &m) < 0)
		return false;
	len = trib__v1__signed__pack(m, bytes);
	sealed = arena_alloc(a, len + crypto_box_SEALBYTES);
	if (sealed == NULL || crypto_box_seal(sealed, bytes, len, s->curve_key) != 0)
		return false;
	*ret = (ProtobufCBinaryData){ len + crypto_box_SEALBYTES, sealed };
	return true;
}

void enroll_send_assignment(struct hqd *h, const Trib__V1__Enroll *e,
			    void (*reply)(void *ctx, const Trib__V1__EnrollReply *r), void *ctx)
{
	Trib__V1__EnrollReply r = TRIB__V1__ENROLL_REPLY__INIT;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
	const struct hq_stream *s;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	s = asker(h, e->request, &a);
	r.has_ticket = e->has_ticket;
	r.ticket = e->ticket;
	r.has_sealed = s != NULL && seal(h, s, e->mac, &a, &r.sealed);
	if (!r.has_sealed)
		r.refused = (char *)(uintptr_t)(s == NULL ? "certificate" : "unavailable");
	reply(ctx, &r);
}
