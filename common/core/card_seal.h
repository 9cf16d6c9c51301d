/* Encrypts card numbers, so that only stores' hosts and HQ's process can read them.
 *
 *   hash   = account_id(account key, number)
 *   key    = crypto_kdf(account key, subkey 1, context "tribcard")
 *   sealed = hash ‖ XChaCha20-Poly1305(key, nonce = hash ‖ 8 zero bytes, number)
 *
 * The nonce is a keyed hash of the number. So a core needs no random source, and each number has exactly one sealed
 * form, which the books check compares without a key. Entries keep that form for ever: never change it. */
#ifndef TRIB_CORE_CARD_SEAL_H
#define TRIB_CORE_CARD_SEAL_H

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"

#define CARD_SEAL_EXTRA_BYTES (ACCOUNT_ID_BYTES + 16) /* the hash and a tag */
#define CARD_SEALED_MAX (CARD_SEAL_EXTRA_BYTES + CARD_NO_MAX)

/* What an entry has in place of a card's number. */
struct sealed_card {
	uint8_t bytes[CARD_SEALED_MAX];
	char masked[CARD_NO_MAX + 1];
};

/* Encrypt and mask a number of at most CARD_NO_MAX characters. The result points into *ret. */
ProtobufCBinaryData card_seal(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *card_no,
			      struct sealed_card *ret);

/* The same, for the fields of an opening. They point into *memory. */
void card_seal_opening(const uint8_t account_key[ACCOUNT_KEY_BYTES], const char *card_no,
		       struct sealed_card *memory, Trib__V1__AccountOpened *opened);

/* Decrypt a number. After a success, the first ACCOUNT_ID_BYTES of `sealed` are the card's hash.
 * ERR_INVALID: card_seal() with this key makes these bytes of no number, or the number has too many digits. */
int MUST_CHECK card_unseal(const uint8_t account_key[ACCOUNT_KEY_BYTES], ProtobufCBinaryData sealed,
			   char ret_card_no[CARD_NO_MAX + 1]);

#endif
