#include "hq/io/members/member_vault.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/member/member_age.h"
#include "common/io/xalloc.h"

#define NONCE_BYTES crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define BLOCK_BYTES 128
#define PLAIN_MAX (MEMBER_RECORD_MAX + BLOCK_BYTES)
#define KEY_ID_BYTES 8
#define PREFIX_BYTES (KEY_ID_BYTES + NONCE_BYTES)
#define SEALED_MAX (PREFIX_BYTES + PLAIN_MAX + crypto_aead_xchacha20poly1305_ietf_ABYTES)
#define KEY_BYTES 32

enum subkey { /* stored data depends on these numbers */
	SUBKEY_SEAL = 1,
	SUBKEY_HASH = 2,
	SUBKEY_CRM = 3,
	SUBKEY_ID = 4 /* its first bytes are the key's id, which is no secret */
};

static void derive(const struct records_key *records_key, enum subkey which, uint8_t ret[KEY_BYTES])
{
	crypto_kdf_derive_from_key(ret, KEY_BYTES, which, "tribmemb", records_key->bytes);
}

void member_vault_hash(const struct hqd *h, const char *text, char ret[MEMBER_HASH_TEXT_BYTES])
{
	uint8_t key[KEY_BYTES], hash[16];

	derive(&h->records_key, SUBKEY_HASH, key);
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)text, strlen(text), key,
			   sizeof(key));
	sodium_memzero(key, sizeof(key));
	memcpy(ret, "\\x", 2);
	sodium_bin2hex(ret + 2, MEMBER_HASH_TEXT_BYTES - 2, hash, sizeof(hash));
}

void member_vault_crm_key(const struct hqd *h, char ret[MEMBER_KEY_TEXT_BYTES])
{
	uint8_t key[KEY_BYTES];

	derive(&h->records_key, SUBKEY_CRM, key);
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
		abort(); /* member_read() or api/hq/ has bounded each field */
	derive(&h->records_key, SUBKEY_ID, key);
	memcpy(sealed, key, KEY_ID_BYTES);
	derive(&h->records_key, SUBKEY_SEAL, key);
	randombytes_buf(sealed + KEY_ID_BYTES, NONCE_BYTES);
	crypto_aead_xchacha20poly1305_ietf_encrypt(sealed + PREFIX_BYTES, &n, plain, len, account,
						   ACCOUNT_ID_BYTES, NULL, sealed + KEY_ID_BYTES,
						   key);
	sodium_memzero(key, sizeof(key));
	sodium_memzero(plain, len);
	sqltext_add_hex(ret, sealed, PREFIX_BYTES + (size_t)n);
}

/* `hex` has the account, and then the sealed change. */
static json_t *open_change(const struct records_key *records_key, const char *hex, size_t len)
{
	uint8_t key[KEY_BYTES], id[KEY_BYTES], plain[PLAIN_MAX],
		bytes[ACCOUNT_ID_BYTES + SEALED_MAX];
	const size_t head_bytes = ACCOUNT_ID_BYTES + PREFIX_BYTES;
	unsigned long long n = 0;
	json_t *change = NULL;

	derive(records_key, SUBKEY_ID, id);
	derive(records_key, SUBKEY_SEAL, key);
	if (sodium_hex2bin(bytes, sizeof(bytes), hex, len, NULL, &len, NULL) == 0 &&
	    len > head_bytes && memcmp(bytes + ACCOUNT_ID_BYTES, id, KEY_ID_BYTES) == 0 &&
	    crypto_aead_xchacha20poly1305_ietf_decrypt(
		    plain, &n, NULL, bytes + head_bytes, len - head_bytes, bytes, ACCOUNT_ID_BYTES,
		    bytes + head_bytes - NONCE_BYTES, key) == 0 &&
	    sodium_unpad(&len, plain, (size_t)n, BLOCK_BYTES) == 0)
		change = json_loadb((const char *)plain, len, 0, NULL);
	sodium_memzero(key, sizeof(key));
	sodium_memzero(plain, (size_t)n);
	return change;
}

/* Open the first change of a list, and move *changes to the next one. NULL: it is damaged. */
static json_t *open_next(const struct records_key *records_key, const char **changes)
{
	const char *hex = *changes + strcspn(*changes, ":");
	size_t len = strcspn(hex, ",");

	*changes = hex + len + (hex[len] == ',');
	return len > 0 ? open_change(records_key, hex + 1, len - 1) : NULL;
}

json_t *member_vault_open(const struct records_key *records_key, const char *changes)
{
	json_t *record = xcheck(json_object());
	int64_t consent_us = 0;

	while (*changes != '\0') {
		bool is_replaced = changes[0] == '-';
		int64_t at_us = atoll(changes);
		json_t *change = open_next(records_key, &changes);

		if (is_replaced)
			json_object_clear(change);
		else if (at_us < consent_us) /* B90 */
			json_object_del(change, "consent");
		else if (json_object_get(change, "consent") != NULL)
			consent_us = at_us;
		if (json_object_update_new(record, change) < 0) {
			json_decref(record);
			return NULL;
		}
		/* An import, a merge or a later birthday can bring a consent and a child
 * together. That consent stays void, also if the birthday changes again. */
		if (member_is_child_on(json_text(record, "birthday"),
				       json_text(json_object_get(record, "consent"), "given_on")))
			json_object_del(record, "consent");
	}
	return record;
}

json_t *member_vault_read(const struct hqd *h, const char *changes)
{
	json_t *record = member_vault_open(&h->records_key, changes);
	const char *hex = strchr(changes, ':');
	uint8_t account[ACCOUNT_ID_BYTES];
	char name[ACCOUNT_TEXT_BYTES];

	if (record == NULL && hex != NULL &&
	    sodium_hex2bin(account, sizeof(account), hex + 1, 2 * sizeof(account), NULL, NULL,
			   NULL) == 0) {
		account_format(account, name);
		log_event(LOG_LEVEL_ERROR, "member_unreadable", "account=%s", name);
	}
	return record;
}

json_t *member_vault_former(const struct hqd *h, const char *changes, const json_t *record,
			    const char *field)
{
	json_t *former = xcheck(json_array());

	while (*changes != '\0') {
		json_t *change = open_next(&h->records_key, &changes),
		       *value = json_object_get(change, field);

		for (size_t i = 0; i < json_array_size(former); i++) {
			if (json_equal(value, json_array_get(former, i)))
				json_array_remove(former, i);
		}
		if (json_is_string(value) && !json_equal(value, json_object_get(record, field)))
			json_array_insert(former, 0, value);
		json_array_remove(former, MEMBER_FORMER_MAX);
		json_decref(change);
	}
	return former;
}

void member_vault_add_former_contacts(const struct hqd *h, const char *changes,
				      const json_t *record, json_t *answer)
{
	json_t *contacts = member_vault_former(h, changes, record, "phone"),
	       *mails = member_vault_former(h, changes, record, "email");

	json_array_extend(contacts, mails);
	if (json_array_size(contacts) > 0)
		json_object_set(answer, "former_contacts", contacts);
	json_decref(mails);
	json_decref(contacts);
}
