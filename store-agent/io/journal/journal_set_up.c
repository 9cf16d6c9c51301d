/* Opens the journal's database, and makes or upgrades its tables; journal.c calls it.
 *
 * After a rollback, the program runs on a journal of the next version, and leaves that version's
 * additions alone. It notes in `meta` where it began, so that the next release can catch up:
 *
 *   older_version    the version of the program's own schema
 *   older_seq        the last entry that it did not write
 *   older_down_seq   the last down message that it did not apply
 *
 * See "Changing the journal or the spool" in docs/internals/release/upgrades.md.
 */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/sqlite/wal_vfs.h"
#include "store-agent/io/journal/journal_internal.h"

#define APPLICATION_ID 0x54524942 /* "TRIB" */
#define SCHEMA_VERSION 14
#define FILLED_VERSION 5 /* later schemas read the tables that fill_tables() fills up to this one */

/* What each version added to the one before. */
static const char *const schemas[SCHEMA_VERSION] = {
#include "schema.sql.h"
	,
#include "schema_2.sql.h"
	,
#include "schema_3.sql.h"
	,
#include "schema_4.sql.h"
	,
#include "schema_5.sql.h"
	,
#include "schema_6.sql.h"
	,
#include "schema_7.sql.h"
	,
#include "schema_8.sql.h"
	,
#include "schema_9.sql.h"
	,
#include "schema_10.sql.h"
	,
#include "schema_11.sql.h"
	,
#include "schema_12.sql.h"
	,
#include "schema_13.sql.h"
	,
#include "schema_14.sql.h"
	,
};

static int exec(struct journal *j, const char *sql, char *err)
{
	if (sqlite3_exec(j->db, sql, NULL, NULL, NULL) == SQLITE_OK)
		return 0;
	snprintf(err, JOURNAL_ERROR_BYTES, "%s", sqlite3_errmsg(j->db));
	return ERR_IO;
}

static int64_t pragma_int(struct journal *j, const char *sql)
{
	sqlite3_stmt *st;
	int64_t v = -1;

	if (sqlite3_prepare_v2(j->db, sql, -1, &st, NULL) != SQLITE_OK)
		return -1;
	if (sqlite3_step(st) == SQLITE_ROW)
		v = sqlite3_column_int64(st, 0);
	sqlite3_finalize(st);
	return v;
}

/* Rows that are kept beside the entries, and can be made from the entries. */
enum row {
	ROW_ACCOUNT_ENTRY,
	ROW_REFUND,
	ROW_DAY_RUN,
	ROW_RETURNED,
	ROW_LOT_CHANGE
};

static const struct {
	int64_t since; /* the first version whose program writes the row with its entry */
	const char *sql;
} rows[] = {
	[ROW_ACCOUNT_ENTRY] = { 2, "INSERT INTO account_entry (account, seq) VALUES (?1, ?2)" },
	[ROW_REFUND] = { 2, "INSERT INTO refund (of_seq, seq) VALUES (?1, ?2)" },
	[ROW_DAY_RUN] = { 2, "INSERT INTO day_run (day, first_seq) VALUES (?1, ?2)" },
	[ROW_RETURNED] = { 4, "INSERT INTO returned (account, seq) VALUES (?1, ?2)" },
	[ROW_LOT_CHANGE] = { 5, "INSERT INTO lot_change (account, seq) VALUES (?1, ?2)" },
};
#define N_ROWS (sizeof(rows) / sizeof(rows[0]))

/* Whether put_marks() would note that the entry gave value back. A refused grant was never here. */
static bool is_returned(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED && e->has_account &&
	       !e->slices_returned->is_refused;
}

/* Bind the values of rows[i] for an entry. False: the entry has no such row. day: that of the entry
 * before. */
static bool bind_row(sqlite3_stmt *put, enum row i, const Trib__V1__Entry *e, int32_t day)
{
	journal_bind_blob(put, 1, e->account.data, e->account.len);
	journal_bind_int(put, 2, (int64_t)e->seq);
	switch (i) {
	case ROW_ACCOUNT_ENTRY:
		return e->has_account;
	case ROW_REFUND:
		if (e->body_case != TRIB__V1__ENTRY__BODY_REFUND)
			return false;
		journal_bind_int(put, 1, (int64_t)e->refund->of_seq);
		return true;
	case ROW_DAY_RUN:
		journal_bind_int(put, 1, e->business_day);
		return e->business_day != day;
	case ROW_RETURNED:
		return is_returned(e);
	case ROW_LOT_CHANGE:
		return e->has_account && lot_records_differ(e);
	}
	return false;
}

/* Write the rows of each entry, except those whose statement is NULL. */
static int each_entry(sqlite3_stmt *entries, sqlite3_stmt *const put[N_ROWS])
{
	int32_t day = INT32_MIN;
	int r = 0, step = SQLITE_DONE;

	while (r == 0 && (step = sqlite3_step(entries)) == SQLITE_ROW) {
		Trib__V1__Entry *e =
			trib__v1__entry__unpack(NULL, (size_t)sqlite3_column_bytes(entries, 0),
						sqlite3_column_blob(entries, 0));

		if (e == NULL)
			return ERR_INVALID;
		for (enum row i = 0; i < N_ROWS && r == 0; i++) {
			if (put[i] != NULL && bind_row(put[i], i, e, day) &&
			    sqlite3_step(put[i]) != SQLITE_DONE)
				r = ERR_IO;
			sqlite3_reset(put[i]);
		}
		day = e->business_day;
		trib__v1__entry__free_unpacked(e, NULL);
	}
	return r == 0 && step != SQLITE_DONE ? ERR_IO : r;
}

/* For the entries after `seq`, write the rows that version `to` has and version `from` lacks. */
static int fill_tables(struct journal *j, int64_t from, int64_t to, int64_t seq, char *err)
{
	sqlite3_stmt *entries = NULL, *put[N_ROWS] = { NULL };
	bool is_needed = false;
	int r = 0;

	if (sqlite3_prepare_v2(j->db, "SELECT bytes FROM entry WHERE seq > ?1 ORDER BY seq", -1,
			       &entries, NULL) != SQLITE_OK)
		r = ERR_IO;
	for (size_t i = 0; i < N_ROWS && r == 0; i++) {
		if (rows[i].since <= from || rows[i].since > to)
			continue;
		is_needed = true;
		if (sqlite3_prepare_v2(j->db, rows[i].sql, -1, &put[i], NULL) != SQLITE_OK)
			r = ERR_IO;
	}
	if (r == 0 && is_needed) {
		journal_bind_int(entries, 1, seq);
		r = each_entry(entries, put);
	}
	if (r < 0)
		snprintf(err, JOURNAL_ERROR_BYTES, "the journal's entries cannot be listed: %s",
			 r == ERR_INVALID ? "an entry is damaged" : sqlite3_errmsg(j->db));
	sqlite3_finalize(entries);
	for (size_t i = 0; i < N_ROWS; i++)
		sqlite3_finalize(put[i]);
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
		 SCHEMA_VERSION);
	return exec(j, sql, err);
}

/* Write the rows that a program of version `older` left out of a journal of `version`. */
static int catch_up(struct journal *j, int64_t older, int64_t version, char *err)
{
	int64_t seq = pragma_int(j, "SELECT value FROM meta WHERE name = 'older_seq'");
	int r = fill_tables(j, older, version, seq, err);

	return r < 0 ? r : exec(j, "DELETE FROM meta WHERE name GLOB 'older_*'", err);
}

/* Bring the journal from `version` (0: empty) to the present one, in one transaction. last_run is
 * the version of the program that last ran on it. */
static int upgrade(struct journal *j, int64_t version, int64_t last_run, char *err)
{
	char sql[160];
	int r = exec(j, "BEGIN IMMEDIATE;", err);

	snprintf(sql, sizeof(sql), "PRAGMA application_id=%d; PRAGMA user_version=%d; COMMIT;",
		 APPLICATION_ID, SCHEMA_VERSION);
	if (r == 0 && last_run < version)
		r = catch_up(j, last_run, version, err);
	for (int64_t next = version + 1; r == 0 && next <= SCHEMA_VERSION; next++) {
		r = exec(j, schemas[next - 1], err);
		if (r == 0 && next >= FILLED_VERSION)
			r = fill_tables(j, next == FILLED_VERSION ? version : next - 1, next, 0,
					err);
	}
	FAULT_POINT("store.mid_upgrade");
	if (r == 0)
		r = exec(j, sql, err);
	if (r == 0 && version > 0) /* so that no old page with a verifier is left */
		(void)journal_empty_wal(j);
	return r;
}

/* Make a journal that is not empty usable for this program. */
static int adopt(struct journal *j, const char *path, bool is_on_trial, char *err)
{
	int64_t version = pragma_int(j, "PRAGMA user_version");
	int64_t older = pragma_int(j, "SELECT value FROM meta WHERE name = 'older_version'");
	int64_t last_run = older > 0 ? older : version;

	if (pragma_int(j, "PRAGMA application_id") != APPLICATION_ID || version < 1) {
		snprintf(err, JOURNAL_ERROR_BYTES, "%.300s is not a journal of trib-store", path);
		return ERR_VERSION;
	}
	if (version > SCHEMA_VERSION + 1) {
		snprintf(
			err, JOURNAL_ERROR_BYTES,
			"%.200s is two or more releases ahead of this program (version %lld, not %d): "
			"install the release that wrote it. Never restore a copy of the journal",
			path, (long long)version, SCHEMA_VERSION);
		return ERR_VERSION;
	}
	if (version > SCHEMA_VERSION)
		return note_older_program(j, err);
	if (is_on_trial && last_run < SCHEMA_VERSION - 1) {
		snprintf(
			err, JOURNAL_ERROR_BYTES,
			"%.200s is two or more releases behind this program (version %lld, not %d), so "
			"the upgrade could not be rolled back: install the releases in between first",
			path, (long long)last_run, SCHEMA_VERSION);
		return ERR_VERSION;
	}
	return last_run < SCHEMA_VERSION ? upgrade(j, version, last_run, err) : 0;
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
	if (r == SQLITE_OK)
		r = journal_add_pin_function(j->db);
	if (r != SQLITE_OK) {
		snprintf(err, JOURNAL_ERROR_BYTES, "cannot open %.400s: %s", path,
			 sqlite3_errmsg(j->db));
		return ERR_IO;
	}
	sqlite3_extended_result_codes(j->db, 1);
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
	if (pragma_int(j, "PRAGMA application_id") == 0 &&
	    pragma_int(j, "PRAGMA user_version") == 0 &&
	    pragma_int(j, "SELECT count(*) FROM sqlite_schema") == 0)
		return creates ? upgrade(j, 0, 0, err) : journal_gone(err);
	return adopt(j, path, how == JOURNAL_OPENS_ON_TRIAL, err);
}
