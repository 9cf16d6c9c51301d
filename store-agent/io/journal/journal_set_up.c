/* Opens the journal's database, and makes or upgrades its tables; journal.c calls it.
 *
 * After a rollback, the program runs on a journal of the next version, and leaves that version's
 * additions alone. It notes in `meta` where it began, so that the next release can catch up:
 *
 *   older_version    the version of the program's own schema
 *   older_seq        the last entry that it did not write
 *   older_down_seq   the last down message that it did not apply
 *
 * See "Changing the journal or the spool" in docs/internals/operation/upgrades.md.
 */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/sqlite/schema.h"
#include "common/io/sqlite/wal_vfs.h"
#include "store-agent/io/journal/journal_internal.h"
#include "store-agent/io/journal/journal_schema.h"

static const struct sqlite_schema schema = { .name = "a journal of trib-store",
					     .application_id = 0x54524942, /* "TRIB" */
					     .versions = journal_versions };

static int exec(struct journal *j, const char *sql, char *err)
{
	if (sqlite3_exec(j->db, sql, NULL, NULL, NULL) == SQLITE_OK)
		return 0;
	snprintf(err, JOURNAL_ERROR_BYTES, "%s", sqlite3_errmsg(j->db));
	return ERR_IO;
}

static int each_entry(sqlite3_stmt *entries, const struct journal_derived_row *row,
		      sqlite3_stmt *put)
{
	int r = 0, step = SQLITE_DONE;

	while (r == 0 && (step = sqlite3_step(entries)) == SQLITE_ROW) {
		Trib__V1__Entry *e =
			trib__v1__entry__unpack(NULL, (size_t)sqlite3_column_bytes(entries, 0),
						sqlite3_column_blob(entries, 0));

		if (e == NULL)
			return ERR_INVALID;
		if (row->bind(put, e) && sqlite3_step(put) != SQLITE_DONE)
			r = ERR_IO;
		sqlite3_reset(put);
		trib__v1__entry__free_unpacked(e, NULL);
	}
	return r == 0 && step != SQLITE_DONE ? ERR_IO : r;
}

static int fill_table(struct journal *j, const struct journal_derived_row *row, int64_t seq,
		      char *err)
{
	sqlite3_stmt *entries = NULL, *put = NULL;
	int r = ERR_IO;

	if (sqlite3_prepare_v2(j->db, "SELECT bytes FROM entry WHERE seq > ?1 ORDER BY seq", -1,
			       &entries, NULL) == SQLITE_OK &&
	    sqlite3_prepare_v2(j->db, row->sql, -1, &put, NULL) == SQLITE_OK) {
		journal_bind_int(entries, 1, seq);
		r = each_entry(entries, row, put);
	}
	if (r < 0)
		snprintf(err, JOURNAL_ERROR_BYTES, "the journal's entries cannot be listed: %s",
			 r == ERR_INVALID ? "an entry is damaged" : sqlite3_errmsg(j->db));
	sqlite3_finalize(entries);
	sqlite3_finalize(put);
	return r;
}

/* For the entries after `seq`, write the rows that version `to` has and version `from` lacks. */
static int fill_tables(struct journal *j, int64_t from, int64_t to, int64_t seq, char *err)
{
	const struct journal_derived_row *row = journal_derived_rows;
	int r = 0;

	for (; row->sql != NULL && r == 0; row++) {
		if (row->since > from && row->since <= to)
			r = fill_table(j, row, seq, err);
	}
	return r;
}

/* Note that an older program writes from here on. The note of an earlier start stays. */
static int note_older_program(struct journal *j, char *err)
{
	char sql[320];

	snprintf(sql, sizeof(sql),
		 "INSERT OR IGNORE INTO meta (name, value) VALUES ('older_version', %d), "
		 "('older_seq', (SELECT coalesce(max(seq), 0) FROM entry)), "
		 "('older_down_seq', (SELECT coalesce(max(seq), 0) FROM down))",
		 sqlite_schema_version(&schema));
	return exec(j, sql, err);
}

/* Write the rows that a program of version `older` left out of a journal of `version`. */
static int catch_up(struct journal *j, int64_t older, int64_t version, char *err)
{
	int64_t seq = sqlite_read_int(j->db, "SELECT value FROM meta WHERE name = 'older_seq'");
	int r = fill_tables(j, older, version, seq, err);

	return r < 0 ? r : exec(j, "DELETE FROM meta WHERE name GLOB 'older_*'", err);
}

/* Bring the journal from `version` (0: empty) to the present one, in one transaction. last_run is
 * the version of the program that last ran on it. */
static int upgrade(struct journal *j, int64_t version, int64_t last_run, char *err)
{
	int r = exec(j, "BEGIN IMMEDIATE;", err);

	if (r == 0 && last_run < version)
		r = catch_up(j, last_run, version, err);
	for (int64_t next = version + 1; r == 0 && next <= sqlite_schema_version(&schema); next++) {
		r = sqlite_schema_apply(&schema, j->db, next);
		if (r < 0)
			snprintf(err, JOURNAL_ERROR_BYTES, "%s", sqlite3_errmsg(j->db));
		else
			r = fill_tables(j, next - 1, next, 0, err);
	}
	FAULT_POINT("store.mid_upgrade");
	return r < 0 ? r : exec(j, "COMMIT", err);
}

/* Make a journal that is not empty usable for this program. */
static int adopt(struct journal *j, const char *path, int64_t version, bool is_on_trial, char *err)
{
	const int own = sqlite_schema_version(&schema);
	int64_t older =
		sqlite_read_int(j->db, "SELECT value FROM meta WHERE name = 'older_version'");
	int64_t last_run = older > 0 ? older : version;

	if (version > own + 1) {
		snprintf(
			err, JOURNAL_ERROR_BYTES,
			"%.200s is two or more releases ahead of this program (version %lld, not %d): "
			"install the release that wrote it. Never restore a copy of the journal",
			path, (long long)version, own);
		return ERR_VERSION;
	}
	if (version > own)
		return note_older_program(j, err);
	if (is_on_trial && last_run < own - 1) {
		snprintf(
			err, JOURNAL_ERROR_BYTES,
			"%.200s is two or more releases behind this program (version %lld, not %d), so "
			"the upgrade could not be rolled back: install the releases in between first",
			path, (long long)last_run, own);
		return ERR_VERSION;
	}
	return last_run < own ? upgrade(j, version, last_run, err) : 0;
}

int journal_gone(char *err)
{
	snprintf(err, JOURNAL_ERROR_BYTES,
		 "the journal is gone: %s is missing or empty. Put the original file or disk "
		 "back: the journal cannot be created again; ask HQ to replace the host",
		 JOURNAL_FILE);
	return ERR_NOT_FOUND;
}

int journal_set_up(struct journal *j, const char *dir, enum journal_opening how, char *err)
{
	const bool creates = how == JOURNAL_CREATES;
	char path[4096];
	int64_t version = 0;
	int r;

	if (snprintf(path, sizeof(path), "%s/%s", dir, JOURNAL_FILE) >= (int)sizeof(path)) {
		snprintf(err, JOURNAL_ERROR_BYTES, "the data directory's name is too long");
		return ERR_INVALID;
	}
	if (!creates && access(path, F_OK) != 0 && errno == ENOENT)
		return journal_gone(err);
	r = wal_vfs_open(path,
			 SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX |
				 (creates ? SQLITE_OPEN_CREATE : 0),
			 &j->db);
	if (r != SQLITE_OK) {
		snprintf(err, JOURNAL_ERROR_BYTES, "cannot open %.400s: %s", path,
			 sqlite3_errmsg(j->db));
		return ERR_IO;
	}
	sqlite3_extended_result_codes(j->db, 1);
	r = sqlite_schema_check(&schema, j->db, &version, err, JOURNAL_ERROR_BYTES);
	if (r == ERR_VERSION)
		return r;
	if (r < 0)
		r = sqlite3_errcode(j->db);
	else
		r = sqlite3_exec(j->db,
				 "PRAGMA journal_mode=WAL;"
				 "PRAGMA synchronous=FULL;"
				 "PRAGMA foreign_keys=ON;"
				 "PRAGMA secure_delete=ON;"
				 "PRAGMA temp_store=MEMORY;"
				 "PRAGMA trusted_schema=OFF;"
				 "BEGIN IMMEDIATE;"
				 "COMMIT;",
				 NULL, NULL, NULL);
	if (r != SQLITE_OK && ((r & 0xff) == SQLITE_BUSY || (r & 0xff) == SQLITE_LOCKED)) {
		snprintf(err, JOURNAL_ERROR_BYTES, "another trib-store uses %.400s", dir);
		return ERR_EXISTS;
	}
	if (r != SQLITE_OK) {
		snprintf(err, JOURNAL_ERROR_BYTES, "cannot use %.300s: %s", path,
			 sqlite3_errmsg(j->db));
		return ERR_IO;
	}
	if (version == 0)
		return creates ? upgrade(j, 0, 0, err) : journal_gone(err);
	return adopt(j, path, version, how == JOURNAL_OPENS_ON_TRIAL, err);
}
