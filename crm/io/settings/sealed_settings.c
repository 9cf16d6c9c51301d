#include "crm/io/settings/sealed_settings.h"

#include <sodium.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/brand/brand.h"
#include "crm/io/data_keys.h"
#include "crm/io/saved_settings.h"
#include "crm/io/settings/settings.h"
#include "crm/io/settings/sealed_settings.sql.h"

#define POLL_S 60.
#define RETRY_S 1.
#define KEY_BYTES crypto_aead_xchacha20poly1305_ietf_KEYBYTES
#define NONCE_BYTES crypto_aead_xchacha20poly1305_ietf_NPUBBYTES
#define EXTRA_BYTES (NONCE_BYTES + crypto_aead_xchacha20poly1305_ietf_ABYTES)
#define PADDING_BYTES 256 /* hides the length of a password */

static void compare(void *ctx);

static struct worker worker = { .run = compare };
static json_t *copied; /* owned: the version of each copy, as last read */

static const uint8_t *derive_key(enum seal_purpose purpose, uint8_t ret[KEY_BYTES])
{
	crypto_kdf_derive_from_key(ret, KEY_BYTES, purpose, "settings", data_key(DATA_KEY_NOTES));
	return ret;
}

json_t *sealed_settings_seal(enum seal_purpose purpose, const char *name, const json_t *record)
{
	size_t len = (json_dumpb(record, NULL, 0, JSON_COMPACT) / PADDING_BYTES + 1) *
		     PADDING_BYTES,
	       sealed_len = len + EXTRA_BYTES;
	uint8_t key[KEY_BYTES], *sealed = xmalloc(sealed_len), *text = sealed + NONCE_BYTES;
	char *hex = xmalloc(2 * sealed_len + 1);
	json_t *result;

	randombytes_buf(sealed, NONCE_BYTES);
	memset(text, ' ', len);
	(void)json_dumpb(record, (char *)text, len, JSON_COMPACT);
	crypto_aead_xchacha20poly1305_ietf_encrypt(text, NULL, text, len, (const uint8_t *)name,
						   strlen(name), NULL, sealed,
						   derive_key(purpose, key));
	result = xcheck(json_string(sodium_bin2hex(hex, 2 * sealed_len + 1, sealed, sealed_len)));
	sodium_memzero(key, sizeof(key));
	free(hex);
	free(sealed);
	return result;
}

json_t *sealed_settings_open(enum seal_purpose purpose, const char *name, const char *hex)
{
	size_t len = strlen(hex) / 2;
	uint8_t key[KEY_BYTES], *sealed = xmalloc(len + EXTRA_BYTES), *text = sealed + NONCE_BYTES;
	json_t *record = NULL;

	if (len > EXTRA_BYTES && sodium_hex2bin(sealed, len, hex, 2 * len, NULL, NULL, NULL) == 0 &&
	    crypto_aead_xchacha20poly1305_ietf_decrypt(text, NULL, NULL, text, len - NONCE_BYTES,
						       (const uint8_t *)name, strlen(name), sealed,
						       derive_key(purpose, key)) == 0)
		record = json_loadb((const char *)text, len - EXTRA_BYTES, 0, NULL);
	sodium_memzero(key, sizeof(key));
	sodium_memzero(sealed, len);
	free(sealed);
	return record;
}

void sealed_settings_copy(struct crmd *d, db_callback done, void *ctx)
{
	json_t *copies = xcheck(json_object()), *record;
	const char *name;
	char *text;

	json_object_foreach(saved_settings_all(), name, record)
	{
		if (settings_version(name) > json_integer_value(json_object_get(copied, name)))
			(void)json_object_set_new(copies, name,
						  sealed_settings_seal(SEAL_COPY, name, record));
	}
	text = xcheck(json_dumps(copies, JSON_COMPACT));
	db_query(d->db, write_copies_sql, 1, (const char *const[]){ text }, done, ctx);
	free(text);
	json_decref(copies);
}

static void on_copied(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)rows, (void)message;
	worker_done(&worker, err == 0 ? POLL_S : RETRY_S);
}

static int save_copy(struct crmd *d, const char *name, json_t *record)
{
	if (strcmp(name, BRAND_RECORD) == 0)
		return saved_settings_put(d->data_dir, name, json_incref(record));
	return form_find(name) != NULL ? settings_save(d, name, record) : ERR_INVALID;
}

static void take_copy(struct crmd *d, const char *name, const char *sealed)
{
	json_t *record = sealed_settings_open(SEAL_COPY, name, sealed);
	json_int_t version = json_integer_value(json_object_get(record, "version"));

	if (record == NULL || (version > settings_version(name) && save_copy(d, name, record) < 0))
		log_event(LOG_LEVEL_WARNING, "settings_copy_not_used", "file=%s",
			  log_quote(&(struct log_value){ 0 }, name));
	(void)json_object_set_new(copied, name, json_integer(version));
	json_decref(record);
}

static void on_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	(void)message;
	if (err != 0 || d->workers.is_stopped) {
		worker_fail(&worker, RETRY_S);
		return;
	}
	(void)json_object_clear(copied);
	for (int i = 0; i < PQntuples(rows); i++)
		take_copy(d, pg_text(rows, i, READ_COPIES_NAME),
			  pg_text(rows, i, READ_COPIES_SEALED));
	sealed_settings_copy(d, on_copied, NULL);
}

static void compare(void *ctx)
{
	struct crmd *d = ctx;

	db_query(d->db, read_copies_sql, 0, NULL, on_read, d);
}

void sealed_settings_start(struct crmd *d)
{
	copied = xcheck(json_object());
	worker_run_now(&worker, &d->workers);
}
