#include "common/io/link/watermark.h"

#include <sodium.h>

Trib__V1__Watermark watermark_make(const struct node_keys *hq, uint32_t epoch, uint64_t tick,
				   uint64_t seq)
{
	const uint64_t fields[] = { epoch, tick, seq };
	uint8_t key[crypto_shorthash_KEYBYTES];
	Trib__V1__Watermark w = TRIB__V1__WATERMARK__INIT;

	_Static_assert(sizeof(w.mac) == crypto_shorthash_BYTES, "SipHash-2-4 fills the field");
	crypto_kdf_derive_from_key(key, sizeof(key), 1, "tribmark", hq->sign_secret);
	crypto_shorthash((uint8_t *)&w.mac, (const uint8_t *)fields, sizeof(fields), key);
	sodium_memzero(key, sizeof(key));
	w.hq_epoch = epoch;
	w.tick = tick;
	w.seq = seq;
	return w;
}

bool watermark_is_authentic(const struct node_keys *hq, const Trib__V1__Watermark *w)
{
	return w != NULL && watermark_make(hq, w->hq_epoch, w->tick, w->seq).mac == w->mac;
}

bool watermark_is_later(const Trib__V1__Watermark *a, const Trib__V1__Watermark *b)
{
	if (a->hq_epoch != b->hq_epoch)
		return a->hq_epoch > b->hq_epoch;
	return a->tick != b->tick ? a->tick > b->tick : a->seq > b->seq;
}

void watermark_keep(Trib__V1__Watermark *kept, const Trib__V1__Watermark *w)
{
	if (w == NULL || !watermark_is_later(w, kept))
		return;
	*kept = *w;
	kept->base.n_unknown_fields = 0; /* they are in the reader's arena */
	kept->base.unknown_fields = NULL;
}
