#include "hq/io/sealing.h"

#include <endian.h>
#include <sodium.h>
#include <string.h>

#define NONCE_BYTES crypto_secretbox_NONCEBYTES
_Static_assert(SEALING_EXTRA_BYTES == NONCE_BYTES + crypto_secretbox_MACBYTES, "a nonce and a tag");

void sealing_key(const struct node_keys *keys, const char *purpose, uint8_t ret[SEALING_KEY_BYTES])
{
	crypto_generichash(ret, SEALING_KEY_BYTES, (const uint8_t *)purpose, strlen(purpose),
			   keys->sign_secret, 32);
}

void sealing_seal(const struct node_keys *keys, const char *purpose, const void *text, size_t len,
		  uint8_t *ret)
{
	uint8_t key[SEALING_KEY_BYTES];

	sealing_key(keys, purpose, key);
	randombytes_buf(ret, NONCE_BYTES);
	crypto_secretbox_easy(ret + NONCE_BYTES, text, len, ret, key);
	sodium_memzero(key, sizeof(key));
}

bool sealing_open(const struct node_keys *keys, const char *purpose, const uint8_t *sealed,
		  size_t len, void *ret)
{
	uint8_t key[SEALING_KEY_BYTES];
	int r;

	sealing_key(keys, purpose, key);
	r = crypto_secretbox_open_easy(ret, sealed + NONCE_BYTES, len + crypto_secretbox_MACBYTES,
				       sealed, key);
	sodium_memzero(key, sizeof(key));
	return r == 0;
}

void sealing_mac(const struct node_keys *keys, const char *purpose, const char *const *texts,
		 size_t n, uint8_t ret[SEALING_MAC_BYTES])
{
	uint8_t key[SEALING_KEY_BYTES];
	crypto_generichash_state state;

	sealing_key(keys, purpose, key);
	crypto_generichash_init(&state, key, sizeof(key), SEALING_MAC_BYTES);
	for (size_t i = 0; i < n; i++) {
		uint64_t len = htobe64(texts[i] != NULL ? strlen(texts[i]) : UINT64_MAX);

		crypto_generichash_update(&state, (const uint8_t *)&len, sizeof(len));
		if (texts[i] != NULL)
			crypto_generichash_update(&state, (const uint8_t *)texts[i],
						  strlen(texts[i]));
	}
	crypto_generichash_final(&state, ret, SEALING_MAC_BYTES);
	sodium_memzero(key, sizeof(key));
}
