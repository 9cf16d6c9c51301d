#include "hq/io/relays/roster.h"

#include "common/io/link/envelope.h"
#include "common/io/log.h"
#include "common/io/sign.h"
#include "hq/io/streams.h"

#define ROSTER_HEADER_BYTES 512 /* more than roster, signature and envelope take besides items */
#define HOLDER_BYTES 5

static int add_stream(const struct hqd *h, Trib__V1__Roster *roster, struct arena *a,
		      const struct hq_stream *s)
{
	const Trib__V1__Signed *certificate;
	int r;

	if (!s->is_active)
		roster->fenced[roster->n_fenced++] = holder_of(s->node, s->incarnation);
	if (streams_is_shut_out(h, s)) {
		uint8_t *key = arena_memdup(a, s->curve_key, sizeof(s->curve_key));

		if (key == NULL)
			return ERR_FULL;
		roster->revoked[roster->n_revoked++] =
			(ProtobufCBinaryData){ sizeof(s->curve_key), key };
		return 0;
	}
	r = payload_unpack_signed(a, s->certificate, s->certificate_len, &certificate);
	if (r < 0) {
		log_event(LOG_LEVEL_ERROR, "certificate_unreadable", "store=%s incarnation=%u",
			  s->code, s->incarnation);
		return 0;
	}
	roster->certificates[roster->n_certificates++] = (Trib__V1__Signed *)(uintptr_t)certificate;
	return 0;
}

bool roster_has_room(const struct hqd *h, int32_t region, size_t certificate_len)
{
	size_t len = ROSTER_HEADER_BYTES + certificate_len + ROSTER_ITEM_HEADER_BYTES;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		if (s->region == region)
			len += ROSTER_ITEM_HEADER_BYTES + s->certificate_len +
			       (s->is_active ? 0 : HOLDER_BYTES);
	}
	return len <= ENVELOPE_MAX_BYTES;
}

int roster_build(struct hqd *h, const struct hq_region *to, struct arena *a, Trib__V1__Signed **ret)
{
	Trib__V1__Roster roster = TRIB__V1__ROSTER__INIT;
	uint8_t *payload;
	size_t n = 0, len;

	for (uint32_t i = 0; i < h->n_streams; i++)
		n += streams_is_served_by(h->streams[i], to);
	roster.chain = (ProtobufCBinaryData){ sizeof(h->chain), h->chain };
	roster.region = to->region;
	roster.version = h->roster_version;
	roster.certificates = arena_alloc(a, (n + 1) * sizeof(*roster.certificates));
	roster.revoked = arena_alloc(a, (n + 1) * sizeof(*roster.revoked));
	roster.fenced = arena_alloc(a, (n + 1) * sizeof(*roster.fenced));
	if (roster.certificates == NULL || roster.fenced == NULL || roster.revoked == NULL)
		return ERR_FULL;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		int r = streams_is_served_by(h->streams[i], to) ?
				add_stream(h, &roster, a, h->streams[i]) :
				0;

		if (r < 0)
			return r;
	}
	len = trib__v1__roster__get_packed_size(&roster);
	payload = arena_alloc(a, len + 1);
	if (payload == NULL)
		return ERR_FULL;
	trib__v1__roster__pack(&roster, payload);
	return sign_payload(a, SIGN_DOMAIN_ROSTER, payload, len, h->keys.sign_secret, ret);
}
