#include "common/io/member/member_post.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/xalloc.h"

#define BLOCK_BYTES 256

void member_post_keys_of_hq(const struct node_keys *hq, struct member_post_keys *ret)
{
	if (crypto_sign_ed25519_pk_to_curve25519(ret->public_key, hq->sign_pub) != 0 ||
	    crypto_sign_ed25519_sk_to_curve25519(ret->secret, hq->sign_secret) != 0)
		abort(); /* we have made these keys ourselves */
}

ProtobufCBinaryData member_post_seal(const uint8_t *public_key, const ProtobufCMessage *m)
{
	size_t len = strlen(m->descriptor->name) + 1;
	size_t cap = len + protobuf_c_message_get_packed_size(m) + BLOCK_BYTES;
	uint8_t *plain = xmalloc(cap), *sealed = xmalloc(cap + crypto_box_SEALBYTES);

	memcpy(plain, m->descriptor->name, len);
	len += protobuf_c_message_pack(m, plain + len);
	if (sodium_pad(&len, plain, len, BLOCK_BYTES, cap) != 0 ||
	    crypto_box_seal(sealed, plain, len, public_key) != 0) {
		free(sealed);
		sealed = NULL;
	}
	sodium_memzero(plain, cap);
	free(plain);
	return (ProtobufCBinaryData){ sealed != NULL ? len + crypto_box_SEALBYTES : 0, sealed };
}

ProtobufCBinaryData member_post_seal_for_hq(const uint8_t *hq_key, const ProtobufCMessage *m)
{
	uint8_t key[MEMBER_POST_KEY_BYTES];

	if (crypto_sign_ed25519_pk_to_curve25519(key, hq_key) != 0)
		abort(); /* the key has signed our certificate */
	return member_post_seal(key, m);
}

ProtobufCBinaryData member_post_seal_change(const uint8_t *hq_key, const uint8_t *account,
					    int64_t at_ms, const json_t *record)
{
	Trib__V1__MemberChange c = TRIB__V1__MEMBER_CHANGE__INIT;
	ProtobufCBinaryData sealed;

	c.account = (ProtobufCBinaryData){ ACCOUNT_ID_BYTES, (uint8_t *)(uintptr_t)account };
	c.at_ms = at_ms;
	c.record = xcheck(json_dumps(record, JSON_COMPACT));
	sealed = member_post_seal_for_hq(hq_key, &c.base);
	free(c.record);
	return sealed;
}

void *member_post_open(const struct member_post_keys *k, const ProtobufCMessageDescriptor *type,
		       ProtobufCBinaryData sealed)
{
	size_t len, name_len = strlen(type->name) + 1;
	uint8_t *plain = sealed.len > crypto_box_SEALBYTES ? malloc(sealed.len) : NULL;
	void *m = NULL;

	if (plain == NULL)
		return NULL;
	if (crypto_box_seal_open(plain, sealed.data, sealed.len, k->public_key, k->secret) == 0 &&
	    sodium_unpad(&len, plain, sealed.len - crypto_box_SEALBYTES, BLOCK_BYTES) == 0 &&
	    len >= name_len && memcmp(plain, type->name, name_len) == 0)
		m = protobuf_c_message_unpack(type, NULL, len - name_len, plain + name_len);
	sodium_memzero(plain, sealed.len);
	free(plain);
	return m;
}

void member_post_birthday(const uint8_t *account, int32_t day, bool is_second, uint8_t *ret)
{
	char text[16];

	snprintf(text, sizeof(text), "%d%s", day, is_second ? "+" : "");
	crypto_generichash(ret, ACCOUNT_ID_BYTES, (const uint8_t *)text, strlen(text), account,
			   ACCOUNT_ID_BYTES);
}
