#include "common/io/sqlite/schema.h"

#include <sodium.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

#define HASH_TEXT_BYTES (2 * crypto_hash_sha256_BYTES + 1)

int64_t sqlite_read_int(sqlite3 *db, const char *sql)
{
	sqlite3_stmt *st;
	int64_t v = -1;

	if (sqlite3_prepare_v2(db, sql, -1, &st, NULL) != SQLITE_OK)
		return -1;
	if (sqlite3_step(st) == SQLITE_ROW)
		v = sqlite3_column_int64(st, 0);
	sqlite3_finalize(st);
	return v;
}

int sqlite_schema_version(const struct sqlite_schema *s)
{
	int n = 0;

	while (s->versions[n] != NULL)
		n++;
	return n;
}

/* White space does not count, so that the comments of a released baseline can still be edited. */
static const char *hash_baseline(const struct sqlite_schema *s, char ret[HASH_TEXT_BYTES])
{
	uint8_t hash[crypto_hash_sha256_BYTES];
	crypto_hash_sha256_state state;

	crypto_hash_sha256_init(&state);
	for (const char *c = s->versions[0]; *c != '\0'; c++) {
		if (*c != ' ' && *c != '\t')
			crypto_hash_sha256_update(&state, (const uint8_t *)c, 1);
	}
	crypto_hash_sha256_final(&state, hash);
	return sodium_bin2hex(ret, HASH_TEXT_BYTES, hash, sizeof(hash));
}

/* Returns 1 if the file records our baseline, 0 if not, and -1 if it cannot be read. */
static int64_t find_baseline(const struct sqlite_schema *s, sqlite3 *db)
{
	int64_t n =
		sqlite_read_int(db, "SELECT count(*) FROM sqlite_schema WHERE name = 'baseline'");
	char sql[160], hash[HASH_TEXT_BYTES];

	snprintf(sql, sizeof(sql), "SELECT count(*) > 0 FROM baseline WHERE hash = '%s'",
		 hash_baseline(s, hash));
	return n > 0 ? sqlite_read_int(db, sql) : n;
}

int sqlite_schema_check(const struct sqlite_schema *s, sqlite3 *db, int64_t *ret_version, char *why,
			size_t why_bytes)
{
	const char *path = sqlite3_db_filename(db, "main");
	bool has_wal = access(sqlite3_filename_wal(path), F_OK) == 0;
	int64_t objects = sqlite_read_int(db, "SELECT count(*) FROM sqlite_schema");
	int64_t found = objects > 0 ? find_baseline(s, db) : objects, id, version;

	if (found < 0)
		return ERR_IO;
	id = sqlite_read_int(db, "PRAGMA application_id");
	version = sqlite_read_int(db, "PRAGMA user_version");
	if ((objects == 0 && id == 0 && version == 0) ||
	    (found == 1 && id == s->application_id && version > 0)) {
		*ret_version = version;
		return 0;
	}
	if (id != s->application_id || version < 1)
		snprintf(why, why_bytes, "%.200s is not %s", path, s->name);
	else
		snprintf(why, why_bytes,
			 "%.200s is from another checkout, and was not changed: use that one, "
			 "or set up a new chain. 文件来自其他开发版本：请用原版本或新建连锁",
			 path);
	/* If there was no WAL, closing only removes the empty one that reading has made. */
	sqlite3_db_config(db, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, (int)has_wal, NULL);
	return ERR_VERSION;
}

int sqlite_schema_apply(const struct sqlite_schema *s, sqlite3 *db, int64_t version)
{
	char sql[256], hash[HASH_TEXT_BYTES];

	if (version == 1)
		snprintf(sql, sizeof(sql),
			 "CREATE TABLE baseline (hash TEXT NOT NULL) STRICT;"
			 "INSERT INTO baseline (hash) VALUES ('%s');"
			 "PRAGMA application_id = %d; PRAGMA user_version = 1",
			 hash_baseline(s, hash), s->application_id);
	else
		snprintf(sql, sizeof(sql), "PRAGMA user_version = %lld", (long long)version);
	if (sqlite3_exec(db, s->versions[version - 1], NULL, NULL, NULL) != SQLITE_OK)
		return ERR_IO;
	return sqlite3_exec(db, sql, NULL, NULL, NULL) == SQLITE_OK ? 0 : ERR_IO;
}
