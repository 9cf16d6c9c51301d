#include "common/io/pin_seal.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define TRY_NAME_BYTES 16

_Static_assert(PIN_SEAL_BYTES == crypto_box_SEALBYTES + ACCOUNT_ID_BYTES,
	       "a sealed message, with the account");

/* The three kinds of contents differ in length, so none passes for another. */
static void seal(const uint8_t *hq_key, const uint8_t *account, const void *what, size_t len,
		 uint8_t *ret)
{
	uint8_t key[crypto_box_PUBLICKEYBYTES], text[ACCOUNT_ID_BYTES + PIN_VERIFIER_BYTES];

	memcpy(text, account, ACCOUNT_ID_BYTES);
	memcpy(text + ACCOUNT_ID_BYTES, what, len);
	if (crypto_sign_ed25519_pk_to_curve25519(key, hq_key) != 0 ||
	    crypto_box_seal(ret, text, ACCOUNT_ID_BYTES + len, key) != 0)
		abort(); /* the key has signed our certificate, so it is a sound one */
	sodium_memzero(text, sizeof(text));
}

static bool unseal(const struct node_keys *hq, const uint8_t *account, const uint8_t *sealed,
		   void *ret, size_t len)
{
	uint8_t key[crypto_box_PUBLICKEYBYTES], secret[crypto_box_SECRETKEYBYTES];
	uint8_t text[ACCOUNT_ID_BYTES + PIN_VERIFIER_BYTES];
	bool is_open = crypto_sign_ed25519_pk_to_curve25519(key, hq->sign_pub) == 0 &&
		       crypto_sign_ed25519_sk_to_curve25519(secret, hq->sign_secret) == 0 &&
		       crypto_box_seal_open(text, sealed, PIN_SEAL_BYTES + len, key, secret) == 0 &&
		       memcmp(text, account, ACCOUNT_ID_BYTES) == 0;

	if (is_open)
		memcpy(ret, text + ACCOUNT_ID_BYTES, len);
	sodium_memzero(secret, sizeof(secret));
	sodium_memzero(text, sizeof(text));
	return is_open;
}

/* ---- verifiers ---- */

void pin_seal(const uint8_t *hq_key, const uint8_t *account, const char *verifier,
	      uint8_t ret[PIN_SEALED_BYTES])
{
	char text[PIN_VERIFIER_BYTES] = "";

	memcpy(text, verifier, strnlen(verifier, sizeof(text) - 1));
	seal(hq_key, account, text, sizeof(text), ret);
}

int pin_unseal(const struct node_keys *hq, const uint8_t *account, const void *sealed, size_t len,
	       char ret_verifier[PIN_VERIFIER_BYTES])
{
	char text[PIN_VERIFIER_BYTES];
	bool is_open = len == PIN_SEALED_BYTES && unseal(hq, account, sealed, text, sizeof(text));

	if (!is_open || text[sizeof(text) - 1] != '\0' || !pin_is_verifier(text))
		return ERR_INVALID;
	memcpy(ret_verifier, text, sizeof(text));
	return 0;
}

/* ---- PINs ---- */

static void put_numbers(uint64_t first, uint64_t second, uint8_t ret[TRY_NAME_BYTES])
{
	for (unsigned i = 0; i < 8; i++) {
		ret[i] = (uint8_t)(first >> 8 * i);
		ret[8 + i] = (uint8_t)(second >> 8 * i);
	}
}

/* An order's name is a hash, so that no want has the same. */
static void name_try(const struct pin_try *of, uint8_t ret[TRY_NAME_BYTES])
{
	uint8_t key[TRY_NAME_BYTES];

	if (of->queued_order == NULL) {
		put_numbers((uint64_t)of->holder, of->want, ret);
		return;
	}
	put_numbers((uint64_t)holder_node(of->holder), (uint64_t)of->queued_amount, key);
	crypto_generichash(ret, TRY_NAME_BYTES, (const uint8_t *)of->queued_order,
			   strlen(of->queued_order), key, sizeof(key));
}

void pin_seal_try(const uint8_t *hq_key, const struct pin_try *of, const char *pin,
		  uint8_t ret[PIN_TRY_BYTES])
{
	uint8_t text[PIN_TRY_BYTES - PIN_SEAL_BYTES] = { 0 };

	name_try(of, text);
	memcpy(text + TRY_NAME_BYTES, pin, strnlen(pin, PIN_MAX));
	seal(hq_key, of->account, text, sizeof(text), ret);
	sodium_memzero(text, sizeof(text));
}

int pin_unseal_try(const struct node_keys *hq, const struct pin_try *of,
		   const uint8_t sealed[PIN_TRY_BYTES], char ret_pin[PIN_MAX + 1])
{
	uint8_t text[PIN_TRY_BYTES - PIN_SEAL_BYTES], name[TRY_NAME_BYTES];
	bool is_open = unseal(hq, of->account, sealed, text, sizeof(text));

	name_try(of, name);
	is_open = is_open && memcmp(text, name, sizeof(name)) == 0 && text[sizeof(text) - 1] == 0;
	if (is_open)
		memcpy(ret_pin, text + TRY_NAME_BYTES, PIN_MAX + 1);
	sodium_memzero(text, sizeof(text));
	return is_open ? 0 : ERR_INVALID;
}

/* ---- member codes ---- */

void pin_seal_code(const uint8_t *hq_key, const struct pin_try *of, const struct member_code *code,
		   uint8_t ret[PIN_CODE_BYTES])
{
	uint8_t text[TRY_NAME_BYTES + MEMBER_CODE_DIGITS + 1];
	struct member_code for_hq = *code;

	for_hq.store_tag = 0;
	name_try(of, text);
	member_code_format(&for_hq, (char *)text + TRY_NAME_BYTES);
	seal(hq_key, of->account, text, sizeof(text) - 1, ret);
}

int pin_unseal_code(const struct node_keys *hq, const struct pin_try *of,
		    const uint8_t sealed[PIN_CODE_BYTES], struct member_code *ret)
{
	uint8_t text[TRY_NAME_BYTES + MEMBER_CODE_DIGITS + 1] = { 0 }, name[TRY_NAME_BYTES];
	struct member_code code;

	name_try(of, name);
	if (!unseal(hq, of->account, sealed, text, sizeof(text) - 1) ||
	    memcmp(text, name, sizeof(name)) != 0 ||
	    member_code_parse((char *)text + TRY_NAME_BYTES, &code) < 0 ||
	    memcmp(code.account, of->account, ACCOUNT_ID_BYTES) != 0)
		return ERR_INVALID;
	*ret = code;
	return 0;
}
