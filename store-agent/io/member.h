/* Seals (encrypts) members' names, phone numbers and birthdays for storage on the host.
 *
 * The agent finds a sealed member by keyed hashes of the phone number. All keys derive from one
 * file:
 *
 *   DATA/member.key ──KDF──> 1 seal ── XChaCha20-Poly1305 of (name, phone, birthday), padded to one
 *                            │         length, random nonce; the account's id is authenticated
 *                            2 index of the phone number      ┐
 *                            3 index of its last four digits  ┘ keyed BLAKE2b
 *                            5 the key's own id, in front of what it sealed
 *                            6 numbers of members without a card
 *
 *   state:  NONE ──first need──> READY          LOST: the file is damaged, or missing although some
 *                                               member is sealed. Then no member is sealed, opened
 *                                               or found until the file is back, or HQ answers
 *
 * Invariants
 *   M1  A name, phone number or birthday is in clear text only in an answer that is not stored.
 *       Whatever the agent stores, logs or sends to HQ has it sealed, as a keyed hash, or not at
 *       all.
 *   M2  While any sealed member exists, the agent creates a new key only when HQ can send the
 *       members again. Members that the old key sealed can be neither shown nor found by phone.
 *   M3  A record that was sealed for one account cannot be opened for another account. */
#ifndef TRIB_STORE_MEMBER_H
#define TRIB_STORE_MEMBER_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/ids.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/member/member_record.h"

#define MEMBER_KEY_BYTES 32
#define MEMBER_KEY_ID_BYTES 16
#define MEMBER_INDEX_BYTES 16
#define MEMBER_PLAIN_BYTES 112
#define MEMBER_SEALED_BYTES (MEMBER_KEY_ID_BYTES + 24 + MEMBER_PLAIN_BYTES + 16)

struct member { /* "" where something is not known */
	char name[MEMBER_NAME_MAX + 1];
	char phone[MEMBER_PHONE_MAX + 1]; /* as member_phone_parse gives it */
	char birthday[MEMBER_BIRTHDAY_BYTES + 1];
};

enum member_state {
	MEMBER_KEY_NONE,
	MEMBER_KEY_READY,
	MEMBER_KEY_LOST
};

struct member_keys {
	enum member_state state;
	uint8_t id[MEMBER_KEY_ID_BYTES];
	uint8_t seal[MEMBER_KEY_BYTES], phone[MEMBER_KEY_BYTES];
	uint8_t last4[MEMBER_KEY_BYTES], card[MEMBER_KEY_BYTES];
};

/* Read dir/member.key. sealed is any sealed member of this store, or NULL if there is none. The
 * state becomes LOST if the file is damaged, or if it is missing although there is a sealed member.
 * We log that, and also a key that did not seal this member. ERR_DENIED: others may read the file;
 * one line in err (KEYS_WHY_BYTES). */
int MUST_CHECK member_keys_load(struct member_keys *k, const char *dir,
				const uint8_t sealed[MEMBER_SEALED_BYTES], char *err);

/* Make the key if there is none yet; it is durable then. ERR_NOT_FOUND: the state is LOST. ERR_IO:
 * the file cannot be written, which is logged. */
int MUST_CHECK member_keys_need(struct member_keys *k, const char *dir);

/* Give up a key that is LOST, and put a damaged file aside. The state becomes NONE. */
void member_keys_give_up(struct member_keys *k, const char *dir);

void member_keys_wipe(struct member_keys *k);

/* All functions below need keys in state READY. */
void member_seal(const struct member_keys *k, const uint8_t account[ACCOUNT_ID_BYTES],
		 const struct member *m, uint8_t ret[MEMBER_SEALED_BYTES]);

/* ERR_SIGNATURE: not sealed under this key for this account, or damaged. */
int MUST_CHECK member_open(const struct member_keys *k, const uint8_t account[ACCOUNT_ID_BYTES],
			   const uint8_t sealed[MEMBER_SEALED_BYTES], struct member *ret);

/* Keyed hashes of a parsed phone number and of its last MEMBER_LAST4 digits, by which members are
 * found. member_last4_index also takes those digits alone. */
void member_phone_index(const struct member_keys *k, const char *phone,
			uint8_t ret[MEMBER_INDEX_BYTES]);
void member_last4_index(const struct member_keys *k, const char *phone,
			uint8_t ret[MEMBER_INDEX_BYTES]);

/* The secret part of the number of a member without a card. It is the same for the same
 * Idempotency-Key, so that a retry means the same account; if `key` is NULL, it is random. */
uint64_t member_card_digits(const struct member_keys *k, const char *key);

#endif
