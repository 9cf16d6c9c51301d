/* Opens the journal's database, and makes or upgrades its tables; journal.c calls it. */
#include <errno.h>
#include <stdbool.h>
#include <stdio.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/sqlite/wal_vfs.h"
#include "store-agent/io/journal/journal_internal.h"

#define APPLICATION_ID 0x54524942 /* "TRIB" */
#define SCHEMA_VERSION 14

static const char schema_sql[] =
#include "schema.sql.h"
	;
static const char schema_2_sql[] =
#include "schema_2.sql.h"
	;

static const char schema_3_sql[] =
#include "schema_3.sql.h"
	;
static const char schema_4_sql[] =
#include "schema_4.sql.h"
	;
static const char schema_5_sql[] =
#include "schema_5.sql.h"
	;
static const char schema_6_sql[] =
#include "schema_6.sql.h"
	;
static const char schema_7_sql[] =
#include "schema_7.sql.h"
	;
static const char schema_8_sql[] =
#include "schema_8.sql.h"
	;
static const char schema_9_sql[] =
#include "schema_9.sql.h"
	;
static const char schema_10_sql[] =
#include "schema_10.sql.h"
	;
static const char schema_11_sql[] =
#include "schema_11.sql.h"
	;
static const char schema_12_sql[] =
#include "schema_12.sql.h"
	;
static const char schema_13_sql[] =
#include "schema_13.sql.h"
	;
static const char schema_14_sql[] =
#include "schema_14.sql.h"
	;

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

/* Rows that later versions keep beside the entries, to be made from the entries. */
static const char *const rows_sql[] = {
	"INSERT INTO account_entry (account, seq) VALUES (?1, ?2)",
	"INSERT INTO refund (seq, of_seq) VALUES (?1, ?2)",
	"INSERT INTO day_run (day, first_seq) VALUES (?1, ?2)",
	"INSERT INTO returned (account, seq) VALUES (?1, ?2)",
	"INSERT INTO lot_change (account, seq) VALUES (?1, ?2)",
};
#define N_ROWS (sizeof(rows_sql) / sizeof(rows_sql[0]))

/* Whether put_marks() would note that the entry gave value back. A refused grant was never here. */
static bool is_returned(const Trib__V1__Entry *e)
{
	return e->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED && e->has_account &&
	       !e->slices_returned->is_refused;
}

/* Write an entry's rows that the journal's old version lacks. day: that of the entry before. */
static int put_rows(sqlite3_stmt *const put[N_ROWS], int64_t version, const Trib__V1__Entry *e,
		    int32_t day)
{
	int64_t seq = (int64_t)e->seq;
	bool wants[N_ROWS] = { version < 2 && e->has_account,
			       version < 2 && e->body_case == TRIB__V1__ENTRY__BODY_REFUND,
			       version < 2 && e->business_day != day, version < 4 && is_returned(e),
			       version < 5 && e->has_account && lot_records_differ(e) };

	if (wants[0])
		journal_bind_blob(put[0], 1, e->account.data, e->account.len);
	journal_bind_int(put[0], 2, seq);
	journal_bind_int(put[1], 1, seq);
	if (wants[1])
		journal_bind_int(put[1], 2, (int64_t)e->refund->of_seq);
	journal_bind_int(put[2], 1, e->business_day);
	journal_bind_int(put[2], 2, seq);
	if (wants[3])
		journal_bind_blob(put[3], 1, e->account.data, e->account.len);
	journal_bind_int(put[3], 2, seq);
	if (wants[4])
		journal_bind_blob(put[4], 1, e->account.data, e->account.len);
	journal_bind_int(put[4], 2, seq);
	for (size_t i = 0; i < N_ROWS; i++) {
		if (wants[i] && sqlite3_step(put[i]) != SQLITE_DONE)
			return ERR_IO;
		sqlite3_reset(put[i]);
	}
	return 0;
}

static int each_entry(sqlite3_stmt *entries, sqlite3_stmt *const put[N_ROWS], int64_t version)
{
	int32_t day = INT32_MIN;
	int r = 0, step = SQLITE_DONE;

	while (r == 0 && (step = sqlite3_step(entries)) == SQLITE_ROW) {
		Trib__V1__Entry *e =
			trib__v1__entry__unpack(NULL, (size_t)sqlite3_column_bytes(entries, 0),
						sqlite3_column_blob(entries, 0));

		if (e == NULL)
			return ERR_INVALID;
		r = put_rows(put, version, e, day);
		day = e->business_day;
		trib__v1__entry__free_unpacked(e, NULL);
	}
	return r == 0 && step != SQLITE_DONE ? ERR_IO : r;
}

/* Fill the tables that came after `version` from the entries that are there. */
static int fill_tables(struct journal *j, int64_t version, char *err)
{
	sqlite3_stmt *entries = NULL, *put[N_ROWS] = { NULL };
	int r = 0;

	if (sqlite3_prepare_v2(j->db, "SELECT bytes FROM entry ORDER BY seq", -1, &entries, NULL) !=
	    SQLITE_OK)
		r = ERR_IO;
	for (size_t i = 0; i < N_ROWS && r == 0; i++) {
		if (sqlite3_prepare_v2(j->db, rows_sql[i], -1, &put[i], NULL) != SQLITE_OK)
			r = ERR_IO;
	}
	if (r == 0)
		r = each_entry(entries, put, version);
	if (r < 0)
		snprintf(err, JOURNAL_ERROR_BYTES, "the journal's entries cannot be listed: %s",
			 r == ERR_INVALID ? "an entry is damaged" : sqlite3_errmsg(j->db));
	sqlite3_finalize(entries);
	for (size_t i = 0; i < N_ROWS; i++)
		sqlite3_finalize(put[i]);
	return r;
}

/* Bring the journal from `version` (0: empty) to the present one, in one transaction. */
static int upgrade(struct journal *j, int64_t version, char *err)
{
	char sql[160];
	int r = exec(j, "BEGIN IMMEDIATE;", err);

	snprintf(sql, sizeof(sql), "PRAGMA application_id=%d; PRAGMA user_version=%d; COMMIT;",
		 APPLICATION_ID, SCHEMA_VERSION);
	if (r == 0 && version < 1)
		r = exec(j, schema_sql, err);
	if (r == 0 && version < 2)
		r = exec(j, schema_2_sql, err);
	if (r == 0 && version < 3)
		r = exec(j, schema_3_sql, err);
	if (r == 0 && version < 4)
		r = exec(j, schema_4_sql, err);
	if (r == 0 && version < 5)
		r = exec(j, schema_5_sql, err);
	if (r == 0 && version < 5)
		r = fill_tables(j, version, err);
	if (r == 0 && version < 6) /* it reads these tables */
		r = exec(j, schema_6_sql, err);
	if (r == 0 && version < 7)
		r = exec(j, schema_7_sql, err);
	if (r == 0 && version < 8)
		r = exec(j, schema_8_sql, err);
	if (r == 0 && version < 9)
		r = exec(j, schema_9_sql, err);
	if (r == 0 && version < 10)
		r = exec(j, schema_10_sql, err);
	if (r == 0 && version < 11)
		r = exec(j, schema_11_sql, err);
	if (r == 0 && version < 12)
		r = exec(j, schema_12_sql, err);
	if (r == 0 && version < 13)
		r = exec(j, schema_13_sql, err);
	if (r == 0 && version < 14)
		r = exec(j, schema_14_sql, err);
	FAULT_POINT("store.mid_upgrade");
	if (r == 0)
		r = exec(j, sql, err);
	if (r == 0 && version > 0) /* so that no old page with a verifier is left */
		(void)journal_empty_wal(j);
	return r;
}

int journal_gone(char *err)
{
	snprintf(err, JOURNAL_ERROR_BYTES,
		 "the journal is gone: %s is missing or empty. Put the original file or disk "
		 "back: the journal cannot be created again; ask HQ to replace the host",
		 JOURNAL_FILE);
	return ERR_NOT_FOUND;
}

int journal_set_up(struct journal *j, const char *dir, bool creates, char *err)
{
	char path[4096];
	int64_t version;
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
		return creates ? upgrade(j, 0, err) : journal_gone(err);
	version = pragma_int(j, "PRAGMA user_version");
	if (pragma_int(j, "PRAGMA application_id") != APPLICATION_ID || version < 1 ||
	    version > SCHEMA_VERSION) {
		snprintf(err, JOURNAL_ERROR_BYTES,
			 "%.300s is not a journal that this version of trib-store can read", path);
		return ERR_VERSION;
	}
	return version < SCHEMA_VERSION ? upgrade(j, version, err) : 0;
}
