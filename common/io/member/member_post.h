/* Seals the messages of member.proto for their way through relays, which must learn nothing from them.
 * It is libsodium's sealed box of the message's type name and its bytes, padded to hide a name's length.
 * The type name keeps one kind of message from passing for another, or for a PIN. */
#ifndef TRIB_IO_MEMBER_POST_H
#define TRIB_IO_MEMBER_POST_H

#include "common/io/keys.h"
#include "member.pb-c.h"

#define MEMBER_POST_KEY_BYTES 32

struct member_post_keys { /* X25519 */
	uint8_t public_key[MEMBER_POST_KEY_BYTES], secret[MEMBER_POST_KEY_BYTES];
};

/* The keys that open what member_post_seal_for_hq() has sealed. */
void member_post_keys_of_hq(const struct node_keys *hq, struct member_post_keys *ret);

/* Seal m; the caller frees the result's data. That is NULL if the public key is no sound one. */
ProtobufCBinaryData member_post_seal(const uint8_t *public_key, const ProtobufCMessage *m);

/* The same with the key by which HQ signs, which is always sound. */
ProtobufCBinaryData member_post_seal_for_hq(const uint8_t *hq_key, const ProtobufCMessage *m);

/* A message of that type, for its free_unpacked(). NULL: it is none, or not sealed for these keys. */
void *member_post_open(const struct member_post_keys *k, const ProtobufCMessageDescriptor *type,
		       ProtobufCBinaryData sealed);

/* How the list of a day's birthdays names an account, in as many bytes: only a box that knows the account
 * finds it there. ret may be account. */
void member_post_birthday(const uint8_t *account, int32_t day, uint8_t *ret);

#endif
