#include "hq/io/members/member_vault.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"

#define NONCE_BYTES crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define BLOCK_BYTES 128
#define PLAIN_MAX (MEMBER_RECORD_MAX + BLOCK_BYTES)
#define SEALED_MAX (NONCE_BYTES + PLAIN_MAX + crypto_aead_xchacha20poly1305_ietf_ABYTES)
#define KEY_BYTES 32

enum subkey { /* stored data depends on these numbers */
	SUBKEY_SEAL = 1,
	SUBKEY_HASH = 2,
	SUBKEY_CRM = 3
};

/* A signing key begins with its random seed. */
static void derive(const struct node_keys *keys, enum subkey which, uint8_t ret[KEY_BYTES])
{
	crypto_kdf_derive_from_key(ret, KEY_BYTES, which, "tribmemb", keys->sign_secret);
}

void member_vault_hash(const struct hqd *h, const char *text, char ret[MEMBER_HASH_TEXT_BYTES])
{
	uint8_t key[KEY_BYTES], hash[16];

	derive(&h->keys, SUBKEY_HASH, key);
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)text, strlen(text), key,
			   sizeof(key));
	sodium_memzero(key, sizeof(key));
	memcpy(ret, "\\x", 2);
	sodium_bin2hex(ret + 2, MEMBER_HASH_TEXT_BYTES - 2, hash, sizeof(hash));
}

void member_vault_crm_key(const struct hqd *h, char ret[MEMBER_KEY_TEXT_BYTES])
{
	uint8_t key[KEY_BYTES];

	derive(&h->keys, SUBKEY_CRM, key);
	sodium_bin2hex(ret, MEMBER_KEY_TEXT_BYTES, key, sizeof(key));
	sodium_memzero(key, sizeof(key));
}

void member_vault_seal(const struct hqd *h, const uint8_t *account, const json_t *change,
		       struct sqltext *ret)
{
	uint8_t key[KEY_BYTES], plain[PLAIN_MAX], sealed[SEALED_MAX];
	size_t len = json_dumpb(change, (char *)plain, MEMBER_RECORD_MAX, JSON_COMPACT);
	unsigned long long n;

	if (len == 0 || len > MEMBER_RECORD_MAX ||
	    sodium_pad(&len, plain, len, BLOCK_BYTES, sizeof(plain)) != 0)
		abort(); /* member_read() has bounded each field */
	derive(&h->keys, SUBKEY_SEAL, key);
	randombytes_buf(sealed, NONCE_BYTES);
	crypto_aead_xchacha20poly1305_ietf_encrypt(sealed + NONCE_BYTES, &n, plain, len, account,
						   ACCOUNT_ID_BYTES, NULL, sealed, key);
	sodium_memzero(key, sizeof(key));
	sodium_memzero(plain, len);
	sqltext_add_hex(ret, sealed, NONCE_BYTES + (size_t)n);
}

static json_t *open_change(const struct node_keys *keys, const uint8_t *account, const char *hex,
			   size_t len)
{
	uint8_t key[KEY_BYTES], plain[PLAIN_MAX], sealed[SEALED_MAX];
	unsigned long long n = 0;
	json_t *change = NULL;

	derive(keys, SUBKEY_SEAL, key);
	if (sodium_hex2bin(sealed, sizeof(sealed), hex, len, NULL, &len, NULL) == 0 &&
	    len > NONCE_BYTES &&
	    crypto_aead_xchacha20poly1305_ietf_decrypt(plain, &n, NULL, sealed + NONCE_BYTES,
						       len - NONCE_BYTES, account, ACCOUNT_ID_BYTES,
						       sealed, key) == 0 &&
	    sodium_unpad(&len, plain, (size_t)n, BLOCK_BYTES) == 0)
		change = json_loadb((const char *)plain, len, 0, NULL);
	sodium_memzero(key, sizeof(key));
	sodium_memzero(plain, (size_t)n);
	return change;
}

json_t *member_vault_open(const struct node_keys *keys, const uint8_t *account, const char *changes)
{
	json_t *record = xcheck(json_object());

	while (*changes != '\0') {
		size_t len = strcspn(changes, ",");

		if (json_object_update_new(record, open_change(keys, account, changes, len)) < 0) {
			json_decref(record);
			return NULL;
		}
		changes += len + (changes[len] == ',');
	}
	return record;
}

json_t *member_vault_read(const struct hqd *h, const uint8_t *account, const char *changes)
{
	json_t *record = member_vault_open(&h->keys, account, changes);
	char name[ACCOUNT_TEXT_BYTES];

	if (record == NULL) {
		account_format(account, name);
		log_event(LOG_LEVEL_ERROR, "member_unreadable", "account=%s", name);
	}
	return record;
}
