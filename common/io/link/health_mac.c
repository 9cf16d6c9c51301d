#include "common/io/link/health_mac.h"

#include <sodium.h>

#define KEY_LABEL "trib.health.mac.v1"
#define MAC_BYTES crypto_verify_16_BYTES

int health_mac_key(const struct node_keys *own, const uint8_t peer_key[SIGN_KEY_BYTES],
		   uint8_t ret_key[SHARED_KEY_BYTES])
{
	return node_keys_derive_shared(own, peer_key, KEY_LABEL, ret_key);
}

int health_mac_sign(struct arena *a, const Trib__V1__Health *health,
		    const uint8_t key[SHARED_KEY_BYTES], const uint8_t secret[SIGN_SECRET_BYTES],
		    Trib__V1__Signed **ret)
{
	uint8_t placeholder[MAC_BYTES] = { 0 }, *payload;
	Trib__V1__Health m = *health;
	size_t len;

	m.has_mac = 1;
	m.mac = (ProtobufCBinaryData){ MAC_BYTES, placeholder };
	payload = arena_alloc(a, trib__v1__health__get_packed_size(&m));
	if (payload == NULL)
		return ERR_FULL;
	len = trib__v1__health__pack(&m, payload); /* in the order of the fields' numbers */
	crypto_generichash(payload + len - MAC_BYTES, MAC_BYTES, payload, len - MAC_BYTES, key,
			   SHARED_KEY_BYTES);
	return sign_payload(a, SIGN_DOMAIN_HEALTH, payload, len, secret, ret);
}

int health_mac_verify(ProtobufCBinaryData payload, const uint8_t key[SHARED_KEY_BYTES])
{
	uint8_t mac[MAC_BYTES];
	size_t len;

	if (payload.len < MAC_BYTES)
		return ERR_SIGNATURE;
	len = payload.len - MAC_BYTES;
	crypto_generichash(mac, MAC_BYTES, payload.data, len, key, SHARED_KEY_BYTES);
	return crypto_verify_16(mac, payload.data + len) == 0 ? 0 : ERR_SIGNATURE;
}
