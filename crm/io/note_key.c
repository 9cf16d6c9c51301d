#include "crm/io/note_key.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "common/io/config/daemon_paths.h"
#include "common/io/keys.h"

#define NONCE_BYTES crypto_secretbox_NONCEBYTES
#define OVERHEAD_BYTES (NONCE_BYTES + crypto_secretbox_MACBYTES)

static uint8_t key[crypto_secretbox_KEYBYTES];

int note_key_load(const char *data_dir)
{
	char path[4200], why[KEYS_WHY_BYTES];
	int r;

	snprintf(path, sizeof(path), "%s/" NOTE_KEY_FILE, data_dir);
	r = secret_file_load_or_create(path, key, sizeof(key), why);
	if (r < 0)
		fprintf(stderr, "trib-crm: %s\n", why);
	return r;
}

void note_encrypt(const char *text, char ret[NOTE_HEX_BYTES])
{
	uint8_t sealed[NOTE_SEALED_MAX_BYTES];
	size_t len = strlen(text);

	assert(len <= NOTE_MAX_BYTES);
	randombytes_buf(sealed, NONCE_BYTES);
	crypto_secretbox_easy(sealed + NONCE_BYTES, (const uint8_t *)text, len, sealed, key);
	sodium_bin2hex(ret, NOTE_HEX_BYTES, sealed, OVERHEAD_BYTES + len);
}

json_t *note_decrypt(const char *hex)
{
	uint8_t sealed[NOTE_SEALED_MAX_BYTES], text[NOTE_MAX_BYTES];
	size_t len;

	if (sodium_hex2bin(sealed, sizeof(sealed), hex, strlen(hex), NULL, &len, NULL) != 0 ||
	    len < OVERHEAD_BYTES ||
	    crypto_secretbox_open_easy(text, sealed + NONCE_BYTES, len - NONCE_BYTES, sealed,
				       key) != 0)
		return json_null();
	return json_stringn((const char *)text, len - OVERHEAD_BYTES);
}

void note_decrypt_all(json_t *objects, const char *field)
{
	json_t *object;
	size_t i;

	json_array_foreach(objects, i, object)
	{
		const char *hex = json_string_value(json_object_get(object, field));

		if (hex != NULL)
			(void)json_object_set_new(object, field, note_decrypt(hex));
	}
}
