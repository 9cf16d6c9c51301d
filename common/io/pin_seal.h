/* Encrypts ("seals") PINs and their verifiers for headquarters.
 *
 * A PIN has few digits, so whoever has its verifier can find it by trying all numbers. So only HQ can
 * open a seal. Its key follows from HQ's signing key, which each box knows from its enrolment. A seal
 * says what it is for, and opens for nothing else.
 *
 * Older boxes seal a verifier under the chain's account key. HQ wraps such a seal in one of its own. */
#ifndef TRIB_IO_PIN_SEAL_H
#define TRIB_IO_PIN_SEAL_H

#include "common/core/ids.h"
#include "common/io/keys.h"
#include "common/io/pin.h"

#define PIN_SEAL_BYTES (48 + ACCOUNT_ID_BYTES) /* that a seal adds */
#define PIN_SEALED_BYTES (PIN_SEAL_BYTES + PIN_VERIFIER_BYTES)
#define PIN_OLD_BYTES (24 + 16 + PIN_VERIFIER_BYTES)
#define PIN_WRAPPED_BYTES (PIN_SEAL_BYTES + PIN_OLD_BYTES)
#define PIN_TRY_BYTES (PIN_SEAL_BYTES + 16 + PIN_MAX + 1)

/* The one want that a PIN was typed for. */
struct pin_try {
	const uint8_t *account;
	int32_t holder;
	uint64_t want;
};

/* Seal a verifier, a PIN, or an older box's seal. hq_key is HQ's public signing key. */
void pin_seal(const uint8_t *hq_key, const uint8_t *account, const char *verifier,
	      uint8_t ret[PIN_SEALED_BYTES]);
void pin_seal_try(const uint8_t *hq_key, const struct pin_try *of, const char *pin,
		  uint8_t ret[PIN_TRY_BYTES]);
void pin_wrap(const uint8_t *hq_key, const uint8_t *account, const uint8_t old[PIN_OLD_BYTES],
	      uint8_t ret[PIN_WRAPPED_BYTES]);

/* The opposites. pin_unseal() takes a verifier in all three forms, but none that pin_hash() would not make.
 * ERR_INVALID: not sealed for this by this chain. */
int MUST_CHECK pin_unseal(const struct node_keys *hq, const uint8_t account_key[ACCOUNT_KEY_BYTES],
			  const uint8_t *account, const void *sealed, size_t len,
			  char ret_verifier[PIN_VERIFIER_BYTES]);
int MUST_CHECK pin_unseal_try(const struct node_keys *hq, const struct pin_try *of,
			      const uint8_t sealed[PIN_TRY_BYTES], char ret_pin[PIN_MAX + 1]);
int MUST_CHECK pin_unwrap(const struct node_keys *hq, const uint8_t *account, const void *wrapped,
			  size_t len, uint8_t ret_old[PIN_OLD_BYTES]);

#endif
