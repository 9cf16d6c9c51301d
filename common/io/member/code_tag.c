#include "common/io/member/code_tag.h"

#include <sodium.h>
#include <string.h>

#define KEY_LABEL "trib.code.store.v1"
#define TAG_LABEL "trib.code.tag.v1"

int code_tag_store_key(const struct node_keys *own, const uint8_t peer_key[SIGN_KEY_BYTES],
		       uint8_t ret_key[CODE_TAG_KEY_BYTES])
{
	return node_keys_derive_shared(own, peer_key, KEY_LABEL, ret_key);
}

uint32_t code_tag(const uint8_t key[CODE_TAG_KEY_BYTES], const struct member_code *code,
		  int64_t time_s)
{
	uint8_t text[sizeof(TAG_LABEL) - 1 + 1 + ACCOUNT_ID_BYTES + 8] = TAG_LABEL;
	uint8_t *p = text + strlen(TAG_LABEL), hash[crypto_generichash_BYTES_MIN];
	uint64_t n = 0;

	*p++ = (uint8_t)code->prefix;
	memcpy(p, code->account, ACCOUNT_ID_BYTES);
	for (unsigned i = 0; i < 8; i++)
		p[ACCOUNT_ID_BYTES + i] = (uint8_t)((uint64_t)time_s >> 8 * i);
	crypto_generichash(hash, sizeof(hash), text, sizeof(text), key, CODE_TAG_KEY_BYTES);
	for (unsigned i = 0; i < 8; i++)
		n |= (uint64_t)hash[i] << 8 * i;
	return (uint32_t)(n % (MEMBER_CODE_TAG_MODULUS - 1)) + 1;
}
