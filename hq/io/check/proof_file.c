#include "hq/io/check/proof_file.h"

#include <assert.h>
#include <endian.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sqlite3.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#define NEW_FILE PROOF_FILE ".new"
#define STEPS_EXPIRE_S (3 * 86400)
#define PLAIN_MAX 1024
#define PACKED_MAX (5 + 2 * PLAIN_MAX)

struct proof_file {
	int dir; /* is locked; -1: the file is temporary */
	bool is_new, has_journal;
	sqlite3 *db;
	sqlite3_stmt *get, *put, *scan, *delete;
	uint8_t scanned[PACKED_MAX]; /* the last key of `scan` */
	size_t scanned_len;
	char failure[200];
};

/* A new file is worth nothing before its first step, so it needs no rollback journal until then. Most
 * of a full proof's memory is this cache. */
#define FULL_CACHE "PRAGMA cache_size = -49152;"
static const char new_sql[] =
	"PRAGMA page_size = 4096; PRAGMA journal_mode = OFF;" FULL_CACHE "BEGIN;"
	"CREATE TABLE kept (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID";
static const char steps_sql[] = FULL_CACHE "BEGIN IMMEDIATE";
static const char old_sql[] = "PRAGMA cache_size = -131072; BEGIN IMMEDIATE";

static bool has_failed(struct proof_file *f, bool fails, const char *why)
{
	if (fails && f->failure[0] == '\0')
		snprintf(f->failure, sizeof(f->failure), "%s",
			 why != NULL ? why : sqlite3_errmsg(f->db));
	return f->failure[0] != '\0';
}

static void run(struct proof_file *f, const char *sql)
{
	if (f->failure[0] == '\0')
		(void)has_failed(f, sqlite3_exec(f->db, sql, NULL, NULL, NULL) != SQLITE_OK, NULL);
}

static void prepare(struct proof_file *f, const char *sql, sqlite3_stmt **ret)
{
	if (f->failure[0] == '\0')
		(void)has_failed(f, sqlite3_prepare_v2(f->db, sql, -1, ret, NULL) != SQLITE_OK,
				 NULL);
}

static void delete_new(const struct proof_file *f)
{
	(void)unlinkat(f->dir, NEW_FILE, 0);
	(void)unlinkat(f->dir, NEW_FILE "-journal", 0);
}

/* Next month's full proof must read all entries again, because a disk may have damaged them. */
static void expire_steps(const struct proof_file *f)
{
	struct stat file;

	if (fstatat(f->dir, NEW_FILE, &file, 0) == 0 && time(NULL) - file.st_mtime > STEPS_EXPIRE_S)
		delete_new(f);
}

/* It has card numbers, so only its owner may read it. */
static bool make_new(const struct proof_file *f)
{
	int fd;

	delete_new(f);
	fd = openat(f->dir, NEW_FILE, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
	return fd >= 0 && close(fd) == 0;
}

int proof_file_open(const char *data_dir, enum proof_kind kind, struct proof_file **ret)
{
	struct proof_file *f = calloc(1, sizeof(*f));
	char path[PATH_MAX] = "";

	if (f == NULL)
		return ERR_IO;
	f->dir = -1;
	if (kind != PROOF_TEMPORARY) {
		f->dir = open(data_dir, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
		if (f->dir < 0 || flock(f->dir, LOCK_EX | LOCK_NB) < 0) {
			proof_file_close(f);
			return ERR_EXISTS;
		}
		expire_steps(f);
		f->is_new = kind != PROOF_LAST;
		snprintf(path, sizeof(path), "%s/%s", data_dir, f->is_new ? NEW_FILE : PROOF_FILE);
	}
	f->has_journal = kind == PROOF_LAST || kind == PROOF_STEPS;
	if (!has_failed(f, kind == PROOF_NEW && !make_new(f), "it cannot be made"))
		(void)has_failed(f,
				 sqlite3_open_v2(path, &f->db,
						 SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX,
						 NULL) != SQLITE_OK,
				 NULL);
	if (f->has_journal)
		run(f, f->is_new ? steps_sql : old_sql);
	else
		run(f, new_sql);
	/* Debian's SQLite would overwrite all deleted rows. */
	run(f, "PRAGMA secure_delete = FAST");
	prepare(f, "SELECT value FROM kept WHERE key = ?", &f->get);
	prepare(f, "REPLACE INTO kept VALUES (?, ?)", &f->put);
	prepare(f, "SELECT key, value FROM kept WHERE key >= ? AND key < ? ORDER BY key", &f->scan);
	prepare(f, "DELETE FROM kept WHERE key >= ? AND key < ?", &f->delete);
	if (f->failure[0] != '\0') {
		proof_file_close(f);
		return ERR_IO;
	}
	*ret = f;
	return 0;
}

void proof_file_close(struct proof_file *f)
{
	if (f == NULL)
		return;
	sqlite3_finalize(f->get);
	sqlite3_finalize(f->put);
	sqlite3_finalize(f->scan);
	sqlite3_finalize(f->delete);
	sqlite3_close(f->db);
	if (f->is_new)
		delete_new(f);
	if (f->dir >= 0)
		close(f->dir);
	free(f);
}

/* ---- rows ---- */

/* Most bytes of a row are zero. A run of them is written as one zero and their number. */
static int pack(const uint8_t *from, size_t len, uint8_t *to)
{
	int n = 0;

	assert(len <= PLAIN_MAX);
	for (size_t i = 0; i < len;) {
		uint8_t zeros = 0;

		to[n++] = from[i];
		for (; i < len && from[i] == 0 && zeros < UINT8_MAX; i++)
			zeros++;
		if (zeros > 0)
			to[n++] = zeros;
		else
			i++;
	}
	return n;
}

static bool unpack(const uint8_t *from, int n, uint8_t *to, size_t len)
{
	size_t at = 0;

	memset(to, 0, len);
	for (int i = 0; i < n; i++) {
		if (at >= len || (from[i] == 0 && i + 1 == n))
			return false;
		if (from[i] != 0)
			to[at++] = from[i];
		else
			at += from[++i];
	}
	return at == len;
}

static void bind_key(sqlite3_stmt *s, const struct proof_key *k, uint8_t room[PACKED_MAX])
{
	room[0] = k->table;
	for (int i = 0; i < 4; i++)
		room[1 + i] = (uint8_t)((uint32_t)k->part >> (24 - 8 * i));
	sqlite3_bind_blob(s, 1, room, 5 + pack(k->key, k->len, room + 5), SQLITE_STATIC);
}

bool proof_file_get(struct proof_file *f, const struct proof_key *k, void *ret_value, size_t len)
{
	uint8_t key[PACKED_MAX];
	int r;

	if (f->failure[0] != '\0')
		return false;
	bind_key(f->get, k, key);
	r = sqlite3_step(f->get);
	if (!has_failed(f, r != SQLITE_ROW && r != SQLITE_DONE, NULL) && r == SQLITE_ROW) {
		const uint8_t *packed = sqlite3_column_blob(f->get, 0);

		(void)has_failed(f,
				 !unpack(packed, sqlite3_column_bytes(f->get, 0), ret_value, len),
				 "a row is damaged");
	}
	sqlite3_reset(f->get);
	return r == SQLITE_ROW && f->failure[0] == '\0';
}

void proof_file_put(struct proof_file *f, const struct proof_key *k, const void *value, size_t len)
{
	uint8_t key[PACKED_MAX], packed[PACKED_MAX];

	if (f->failure[0] != '\0')
		return;
	bind_key(f->put, k, key);
	sqlite3_bind_blob(f->put, 2, packed, pack(value, len, packed), SQLITE_STATIC);
	(void)has_failed(f, sqlite3_step(f->put) != SQLITE_DONE, NULL);
	sqlite3_reset(f->put);
}

/* The length and the pieces of the bytes are rows of their own, with their offsets as keys. */
#define PIECE(k, at) (&(struct proof_key){ (k)->table, (k)->part, &(size_t){ at }, sizeof(size_t) })

void proof_file_put_bytes(struct proof_file *f, const struct proof_key *k, const void *value,
			  size_t len, const uint8_t *bytes, size_t n)
{
	proof_file_put(f, k, value, len);
	proof_file_put(f, PIECE(k, SIZE_MAX), &n, sizeof(n));
	for (size_t at = 0; at < n; at += PLAIN_MAX)
		proof_file_put(f, PIECE(k, at), bytes + at, MIN(n - at, PLAIN_MAX));
}

bool proof_file_get_bytes(struct proof_file *f, const struct proof_key *k, void *ret_value,
			  size_t len, uint8_t **ret_bytes, size_t *ret_n)
{
	uint8_t *bytes;
	size_t n = 0, at = 0;

	if (!proof_file_get(f, k, ret_value, len))
		return false;
	bytes = proof_file_get(f, PIECE(k, SIZE_MAX), &n, sizeof(n)) ? malloc(n) : NULL;
	while (bytes != NULL && at < n &&
	       proof_file_get(f, PIECE(k, at), bytes + at, MIN(n - at, PLAIN_MAX)))
		at += PLAIN_MAX;
	if (has_failed(f, bytes == NULL || at < n, "a row is damaged")) {
		free(bytes);
		return false;
	}
	*ret_bytes = bytes;
	*ret_n = n;
	return true;
}

/* ---- ranges ---- */

static void bind_range(sqlite3_stmt *s, struct proof_range range)
{
	uint64_t table = (uint64_t)range.table << 32;
	uint64_t first = htobe64((table + range.first_part) << 24),
		 end = htobe64((table + range.last_part + 1) << 24);

	sqlite3_reset(s);
	sqlite3_bind_blob(s, 1, &first, 5, SQLITE_TRANSIENT);
	sqlite3_bind_blob(s, 2, &end, 5, SQLITE_TRANSIENT);
}

void proof_file_scan(struct proof_file *f, struct proof_range range)
{
	bind_range(f->scan, range);
	f->scanned_len = 0;
}

/* SQLite may return a row again that was written during the scan. */
static bool is_scanned(struct proof_file *f)
{
	const void *key = sqlite3_column_blob(f->scan, 0);
	size_t len = (size_t)sqlite3_column_bytes(f->scan, 0);
	int order;

	if (has_failed(f, len < 5 || len > PACKED_MAX, "a row is damaged"))
		return false;
	order = memcmp(key, f->scanned, MIN(len, f->scanned_len));
	if (order < 0 || (order == 0 && len <= f->scanned_len))
		return true;
	memcpy(f->scanned, key, len);
	f->scanned_len = len;
	return false;
}

bool proof_file_next(struct proof_file *f, void *ret_row, size_t key_bytes, size_t row_bytes)
{
	const uint8_t *value;
	bool is_intact;
	int r;

	if (f->failure[0] != '\0')
		return false;
	do
		r = sqlite3_step(f->scan);
	while (r == SQLITE_ROW && is_scanned(f));
	if (has_failed(f, r != SQLITE_ROW && r != SQLITE_DONE, NULL) || r == SQLITE_DONE)
		return false;
	value = sqlite3_column_blob(f->scan, 1);
	is_intact = (key_bytes == 0 ||
		     unpack(f->scanned + 5, (int)f->scanned_len - 5, ret_row, key_bytes)) &&
		    unpack(value, sqlite3_column_bytes(f->scan, 1), (uint8_t *)ret_row + key_bytes,
			   row_bytes - key_bytes);
	return !has_failed(f, !is_intact, "a row is damaged");
}

void proof_file_delete(struct proof_file *f, struct proof_range range)
{
	if (f->failure[0] != '\0')
		return;
	bind_range(f->delete, range);
	(void)has_failed(f, sqlite3_step(f->delete) != SQLITE_DONE, NULL);
}

void proof_file_clear(struct proof_file *f, uint8_t table)
{
	proof_file_delete(f, (struct proof_range){ table, 0, UINT32_MAX });
}

/* ---- the whole file ---- */

/* A rollback journal that a crash has left must not meet another file. */
void proof_file_forget(struct proof_file *f)
{
	if (f->dir < 0)
		return;
	(void)unlinkat(f->dir, PROOF_FILE, 0);
	(void)unlinkat(f->dir, PROOF_FILE "-journal", 0);
}

void proof_file_commit_step(struct proof_file *f, const struct proof_key *k, const void *value,
			    size_t len)
{
	if (!f->has_journal)
		run(f, "COMMIT; PRAGMA journal_mode = DELETE; BEGIN");
	f->has_journal = true;
	proof_file_put(f, k, value, len);
	run(f, "COMMIT; BEGIN");
}

void proof_file_commit(struct proof_file *f)
{
	run(f, "COMMIT");
	if (!f->is_new || f->failure[0] != '\0')
		return;
	proof_file_forget(f);
	if (renameat(f->dir, NEW_FILE, f->dir, PROOF_FILE) < 0)
		(void)has_failed(f, true, strerror(errno));
}

const char *proof_file_failure(const struct proof_file *f)
{
	return f->failure[0] != '\0' ? f->failure : NULL;
}
