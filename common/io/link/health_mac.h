/* Adds and verifies the MAC of a store's Health (proto/PROTOCOL.md). HQ gets thousands of reports a
 * second, and a MAC takes about a hundredth of the time of a signature. */
#ifndef TRIB_IO_HEALTH_MAC_H
#define TRIB_IO_HEALTH_MAC_H

#include "common/io/keys.h"

/* Derive the key of a host's MACs. Arguments and errors are those of node_keys_derive_shared(). */
int MUST_CHECK health_mac_key(const struct node_keys *own, const uint8_t peer_key[SIGN_KEY_BYTES],
			      uint8_t ret_key[SHARED_KEY_BYTES]);

/* Encode the report with its MAC, and sign it. The result is in the arena. ERR_FULL. */
int MUST_CHECK health_mac_sign(struct arena *a, const Trib__V1__Health *health,
			       const uint8_t key[SHARED_KEY_BYTES],
			       const uint8_t secret[SIGN_SECRET_BYTES], Trib__V1__Signed **ret);

/* Check that an encoded Health ends with the MAC of all its earlier bytes. ERR_SIGNATURE. */
int MUST_CHECK health_mac_verify(ProtobufCBinaryData payload, const uint8_t key[SHARED_KEY_BYTES]);

#endif
