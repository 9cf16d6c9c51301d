#include "common/core/card_seal.h"

#include <sodium.h>
#include <string.h>

#include "common/core/member_code.h"

_Static_assert(ACCOUNT_KEY_BYTES == crypto_kdf_KEYBYTES, "subkeys come from the account key");
_Static_assert(CARD_SEAL_EXTRA_BYTES ==
		       ACCOUNT_ID_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES,
	       "a hash and a tag");

struct cipher {
	uint8_t key[crypto_aead_xchacha20poly1305_ietf_KEYBYTES];
	uint8_t nonce[crypto_aead_xchacha20poly1305_ietf_NPUBBYTES];
};

static void cipher_init(struct cipher *c, const uint8_t *account_key, const uint8_t *hash)
{
	crypto_kdf_derive_from_key(c->key, sizeof(c->key), 1, "tribcard", account_key);
	memset(c->nonce, 0, sizeof(c->nonce));
	memcpy(c->nonce, hash, ACCOUNT_ID_BYTES);
}

ProtobufCBinaryData card_seal(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *card_no,
			      struct sealed_card *ret)
{
	size_t len = strnlen(card_no, CARD_NO_MAX);
	struct cipher c;

	account_id(account_key, card_no, len, ret->bytes);
	cipher_init(&c, account_key, ret->bytes);
	crypto_aead_xchacha20poly1305_ietf_encrypt(ret->bytes + ACCOUNT_ID_BYTES, NULL,
						   (const uint8_t *)card_no, len, NULL, 0, NULL,
						   c.nonce, c.key);
	card_mask(card_no, ret->masked);
	return (ProtobufCBinaryData){ CARD_SEAL_EXTRA_BYTES + len, ret->bytes };
}

void card_seal_opening(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *card_no,
		       struct sealed_card *memory, Trib__V1__AccountOpened *opened)
{
	opened->card_sealed = card_seal(account_key, card_no, memory);
	opened->card_masked = memory->masked;
}

int card_unseal(const uint8_t account_key[ACCOUNT_KEY_BYTES], ProtobufCBinaryData sealed,
		char ret_card_no[CARD_NO_MAX + 1])
{
	char text[CARD_NO_MAX + 1] = "";
	uint8_t hash[ACCOUNT_ID_BYTES];
	struct cipher c;
	size_t len;

	if (sealed.len <= CARD_SEAL_EXTRA_BYTES || sealed.len > CARD_SEALED_MAX)
		return ERR_INVALID;
	len = sealed.len - CARD_SEAL_EXTRA_BYTES;
	cipher_init(&c, account_key, sealed.data);
	if (crypto_aead_xchacha20poly1305_ietf_decrypt(
		    (uint8_t *)text, NULL, NULL, sealed.data + ACCOUNT_ID_BYTES,
		    sealed.len - ACCOUNT_ID_BYTES, NULL, 0, c.nonce, c.key) != 0)
		return ERR_INVALID;
	/* Each host has the key, so a valid tag does not show that the hash is the number's. */
	account_id(account_key, text, len, hash);
	if (memcmp(hash, sealed.data, sizeof(hash)) != 0 || strlen(text) != len ||
	    card_no_has_too_many_digits(text))
		return ERR_INVALID;
	memcpy(ret_card_no, text, sizeof(text));
	return 0;
}
