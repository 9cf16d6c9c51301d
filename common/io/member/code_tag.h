/* Computes the tags of member codes (common/core/member_code.h), and a store's key. */
#ifndef TRIB_IO_CODE_TAG_H
#define TRIB_IO_CODE_TAG_H

#include "common/core/member_code.h"
#include "common/io/keys.h"

#define CODE_TAG_KEY_BYTES SHARED_KEY_BYTES

/* Derive the key of a store's tags. HQ passes its own keys and the host's public signing key, and
 * the host its own and HQ's. Both get the same key. ERR_INVALID: peer_key is no sound key. */
int MUST_CHECK code_tag_store_key(const struct node_keys *own,
				  const uint8_t peer_key[SIGN_KEY_BYTES],
				  uint8_t ret_key[CODE_TAG_KEY_BYTES]);

/* The tag for the code's prefix and account at its full time. It is never 0, which means no tag. */
uint32_t code_tag(const uint8_t key[CODE_TAG_KEY_BYTES], const struct member_code *code,
		  int64_t time_s);

#endif
