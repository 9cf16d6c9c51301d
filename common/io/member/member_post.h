/* Encrypts ("seals") the messages of member.proto, so that relays cannot read members' data.
 *
 * It applies libsodium's `crypto_box_seal()` to the message's type name and its bytes, padded to
 * hide the length of a member's name. The type name prevents one type of message from being
 * accepted as another, or as a PIN.
 */
#ifndef TRIB_IO_MEMBER_POST_H
#define TRIB_IO_MEMBER_POST_H

#include <jansson.h>
#include <stdbool.h>

#include "common/io/keys.h"
#include "member.pb-c.h"

#define MEMBER_POST_KEY_BYTES 32

struct member_post_keys { /* X25519 */
	uint8_t public_key[MEMBER_POST_KEY_BYTES], secret[MEMBER_POST_KEY_BYTES];
};

/* The keys that open what member_post_seal_for_hq() has sealed. */
void member_post_keys_of_hq(const struct node_keys *hq, struct member_post_keys *ret);

/* Encrypt m for the public key. The caller frees the result's data, which is NULL if the key is
 * invalid. */
ProtobufCBinaryData member_post_seal(const uint8_t *public_key, const ProtobufCMessage *m);

/* The same for HQ's public signing key, which is always valid. */
ProtobufCBinaryData member_post_seal_for_hq(const uint8_t *hq_key, const ProtobufCMessage *m);

/* The same for a MemberChange of these fields. */
ProtobufCBinaryData member_post_seal_change(const uint8_t *hq_key, const uint8_t *account,
					    int64_t at_ms, const json_t *record);

/* Decrypt and unpack a message of that type; free it with the type's free_unpacked(). NULL: the
 * data is not such a message, or was not encrypted for these keys. */
void *member_post_open(const struct member_post_keys *k, const ProtobufCMessageDescriptor *type,
		       ProtobufCBinaryData sealed);

/* Compute the hash that stands for an account in the list of a day's birthdays. It has as many
 * bytes as an account id. Only a host that knows the account can recognise it there. With
 * `is_second`, the hash says that the birthday does not count, because an older account with the same
 * phone number has one. ret may be account. */
void member_post_birthday(const uint8_t *account, int32_t day, bool is_second, uint8_t *ret);

#endif
