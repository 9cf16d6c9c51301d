/* Encrypts ("seals") PINs and their verifiers, so that only HQ can read them.
 *
 * A PIN has few digits, so anyone who has its verifier (its hash) can find the PIN by trying all
 * numbers. The encryption key is derived from HQ's public signing key, which each host receives at
 * enrolment. The encrypted data names its account and, for a typed PIN, its want. Decrypting it for
 * another account or want fails.
 */
#ifndef TRIB_IO_PIN_SEAL_H
#define TRIB_IO_PIN_SEAL_H

#include "common/core/ids.h"
#include "common/core/member_code.h"
#include "common/io/keys.h"
#include "common/io/pin.h"

#define PIN_SEAL_BYTES (48 + ACCOUNT_ID_BYTES) /* that a seal adds */
#define PIN_SEALED_BYTES (PIN_SEAL_BYTES + PIN_VERIFIER_BYTES)
#define PIN_TRY_BYTES (PIN_SEAL_BYTES + 16 + PIN_MAX + 1)
#define PIN_CODE_BYTES (PIN_SEAL_BYTES + 16 + MEMBER_CODE_DIGITS)

/* The one want, or the one queued order, that a PIN was typed for. */
struct pin_try {
	const uint8_t *account;
	int32_t holder;
	uint64_t want;
	/* If this is not NULL, the seal holds for all wants of the order in the holder's store, and
	 * `account` is the card's hash. */
	const char *queued_order;
	int64_t queued_amount;
};

/* Seal a verifier or a PIN. hq_key is HQ's public signing key. */
void pin_seal(const uint8_t *hq_key, const uint8_t *account, const char *verifier,
	      uint8_t ret[PIN_SEALED_BYTES]);
void pin_seal_try(const uint8_t *hq_key, const struct pin_try *of, const char *pin,
		  uint8_t ret[PIN_TRY_BYTES]);

/* Decrypt what the functions above have encrypted. pin_unseal() accepts only a verifier
 * that pin_hash() could have made. ERR_INVALID: the
 * data was not encrypted for this account or want, or not in this chain. */
int MUST_CHECK pin_unseal(const struct node_keys *hq, const uint8_t *account, const void *sealed,
			  size_t len, char ret_verifier[PIN_VERIFIER_BYTES]);
int MUST_CHECK pin_unseal_try(const struct node_keys *hq, const struct pin_try *of,
			      const uint8_t sealed[PIN_TRY_BYTES], char ret_pin[PIN_MAX + 1]);

/* The same for a member code of of->account, which a want has in place of a PIN. The store's tag is
 * left out. */
void pin_seal_code(const uint8_t *hq_key, const struct pin_try *of, const struct member_code *code,
		   uint8_t ret[PIN_CODE_BYTES]);
int MUST_CHECK pin_unseal_code(const struct node_keys *hq, const struct pin_try *of,
			       const uint8_t sealed[PIN_CODE_BYTES], struct member_code *ret);

#endif
