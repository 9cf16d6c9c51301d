#include "relay/io/spool/spool.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/sqlite/damage.h"
#include "common/io/sqlite/schema.h"
#include "common/io/sqlite/wal_check.h"
#include "common/io/xalloc.h"
#include "relay/io/spool/spool_sql.h"

#define SPOOL_APPLICATION_ID 0x5452524c /* "TRRL" */
#define CURE \
	"stop trib-relay, move spool.db* away and start it: the stores send again what HQ lacks"
#define TEXT_OF_(x) #x
#define TEXT_OF(x) TEXT_OF_(x)

static const char *const versions[] = {
#include "relay_schema.inc"
	,
	NULL,
};
static const struct sqlite_schema schema = { .name = "a spool of trib-relay",
					     .application_id = SPOOL_APPLICATION_ID,
					     .versions = versions };

static const char *const texts[SQL_COUNT] = {
	[SQL_BEGIN] = "BEGIN IMMEDIATE",
	[SQL_COMMIT] = "COMMIT",
	[SQL_ROLLBACK] = "ROLLBACK",
	[SQL_TOUCH] = "PRAGMA application_id = " TEXT_OF(
		SPOOL_APPLICATION_ID), /* writes the first page */
	[SQL_STORES] = "SELECT node, incarnation, booked_seq, certificate FROM store "
		       "ORDER BY node, incarnation",
	[SQL_ADD_STORE] = "INSERT INTO store(node, incarnation, certificate) VALUES(?1, ?2, ?3) "
			  "ON CONFLICT DO NOTHING",
	[SQL_KEEP_BOOKED] = "UPDATE store SET booked_seq = ?3, booked = ?4 "
			    "WHERE node = ?1 AND incarnation = ?2",
	[SQL_BOOKED] = "SELECT booked FROM store WHERE node = ?1 AND incarnation = ?2",
	[SQL_KEEP_ROSTER] = "INSERT INTO roster(id, version, roster) VALUES(1, ?1, ?2) "
			    "ON CONFLICT(id) DO UPDATE SET version = ?1, roster = ?2",
	[SQL_ROSTER] = "SELECT roster FROM roster",
	[SQL_STREAM] = "SELECT base_seq, base_head, end_seq, end_head, is_forked FROM stream "
		       "WHERE no = ?1",
	[SQL_ADD_STREAM] = "INSERT INTO stream(no, base_seq, base_head, end_seq, end_head) "
			   "VALUES(?1, ?2, ?3, ?4, ?5)",
	[SQL_MOVE_STREAM] = "UPDATE stream SET base_seq = ?2, base_head = ?3, end_seq = ?4, "
			    "end_head = ?5 WHERE no = ?1",
	[SQL_FORK_STREAM] = "UPDATE stream SET is_forked = 1 WHERE no = ?1",
	[SQL_APPEND] = "INSERT INTO item(stream, seq, head, item, signed) "
		       "VALUES(?1, ?2, ?3, ?4, ?5)",
	[SQL_HEAD] = "SELECT head FROM item WHERE stream = ?1 AND seq = ?2",
	[SQL_READ] = "SELECT seq, item, signed FROM item WHERE stream = ?1 AND seq >= ?2 "
		     "ORDER BY seq",
	[SQL_SET_ASIDE] = "INSERT INTO left_item(stream, at_ms, seq, head, item, signed) "
			  "SELECT stream, ?3, seq, head, item, signed "
			  "FROM item WHERE stream = ?1 AND seq > ?2",
	[SQL_DROP_ABOVE] = "DELETE FROM item WHERE stream = ?1 AND seq > ?2",
	[SQL_PRUNE] = "DELETE FROM item WHERE stream = ?1 AND seq > ?2 AND seq <= ?3",
	[SQL_EVIDENCE] = "INSERT INTO evidence(stream, at_ms, batch) VALUES(?1, ?2, ?3)",
	[SQL_EVIDENCE_COUNT] = "SELECT count(*) FROM evidence WHERE stream = ?1",
	[SQL_ITEMS] = "SELECT seq, head, item FROM item WHERE stream = ?1 AND seq > ?2 "
		      "ORDER BY seq LIMIT ?3",
	[SQL_VIEW] = "SELECT no, base_seq, up_seq, up_head, down_seq, covered_seq, liability, "
		     "skipped, business_day, seen_ms FROM region_view "
		     "WHERE node = ?1 AND incarnation = ?2 ORDER BY no DESC LIMIT 1",
	[SQL_ADD_VIEW] = "INSERT INTO region_view(node, incarnation, base_seq, up_seq, up_head, "
			 "down_seq, liability, skipped, seen_ms) "
			 "VALUES(?1, ?2, ?3, ?3, ?4, 0, 0, 0, 0)",
	[SQL_KEEP_VIEW] = "UPDATE region_view SET up_seq = ?2, up_head = ?3, down_seq = ?4, "
			  "covered_seq = ?5, liability = ?6, skipped = ?7, business_day = ?8, "
			  "seen_ms = ?9 WHERE no = ?1",
	[SQL_DAY] = "SELECT top_up_count, top_ups, sale_count, sales, refund_count, refunds "
		    "FROM region_day WHERE view = ?1 AND business_day = ?2",
	[SQL_KEEP_DAY] = "REPLACE INTO region_day(view, business_day, top_up_count, top_ups, "
			 "sale_count, sales, refund_count, refunds) "
			 "VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7, ?8)",
	[SQL_DAY_BEFORE] = "SELECT 1 FROM region_day WHERE view = ?1 AND business_day < ?2 LIMIT 1",
	[SQL_SEAL] = "SELECT state FROM region_seal WHERE view = ?1 AND business_day = ?2",
	[SQL_KEEP_SEAL] = "REPLACE INTO region_seal(view, business_day, state) VALUES(?1, ?2, ?3)",
	[SQL_HOLDING] = "SELECT principal, bonus, points, is_home, packages FROM region_holding "
			"WHERE account = ?1 AND view = ?2",
	[SQL_KEEP_HOLDING] = "REPLACE INTO region_holding(account, view, principal, bonus, "
			     "points, is_home, packages) VALUES(?1, ?2, ?3, ?4, ?5, ?6, ?7)",
	[SQL_HOLDERS] = "SELECT node, incarnation, no, principal, bonus, points, is_home, packages "
			"FROM region_holding JOIN region_view ON no = view WHERE account = ?1 "
			"ORDER BY principal + bonus DESC, no",
	[SQL_CERTIFICATES] = "SELECT node, incarnation, certificate FROM store",
	[SQL_ALL_BOOKED] = "SELECT node, incarnation, booked_seq, booked FROM store",
	[SQL_ROSTER_ROW] = "SELECT version, roster FROM roster",
	[SQL_STREAMS] = "SELECT no >> 11, no >> 1 & 1023, no & 1 FROM stream",
};

__attribute__((noreturn)) static void die(struct spool *sp, const char *where)
{
	struct log_value v;

	log_event(LOG_LEVEL_CRITICAL, "spool_failed", "where=%s code=%d why=%s", where,
		  sqlite3_extended_errcode(sp->db), log_quote(&v, sqlite3_errmsg(sp->db)));
	if (damage_note(sp->db))
		log_event(LOG_LEVEL_CRITICAL, "spool_damaged", "file=%s hint=\"" CURE "\"",
			  sqlite3_db_filename(sp->db, "main"));
	_exit(1);
}

sqlite3_stmt *spool_statement(struct spool *sp, enum spool_statement q)
{
	sqlite3_reset(sp->statements[q]);
	return sp->statements[q];
}

static bool is_full(struct spool *sp)
{
	return sqlite3_errcode(sp->db) == SQLITE_FULL;
}

sqlite3_stmt *spool_write(struct spool *sp, enum spool_statement q)
{
	if (sp->is_full)
		return NULL;
	if (!sp->is_dirty) {
		if (sqlite3_step(spool_statement(sp, SQL_BEGIN)) != SQLITE_DONE)
			die(sp, "begin");
		sqlite3_reset(sp->statements[SQL_BEGIN]);
		sp->is_dirty = true;
	}
	return spool_statement(sp, q);
}

void spool_run_write(struct spool *sp, sqlite3_stmt *q)
{
	if (sqlite3_step(q) != SQLITE_DONE) {
		if (!is_full(sp))
			die(sp, sqlite3_sql(q));
		sp->is_full = true;
	}
	sqlite3_reset(q);
	sqlite3_clear_bindings(q);
}

bool spool_has_row(struct spool *sp, sqlite3_stmt *q)
{
	int r = sqlite3_step(q);

	if (r != SQLITE_ROW && r != SQLITE_DONE)
		die(sp, sqlite3_sql(q));
	return r == SQLITE_ROW;
}

bool spool_is_dirty(const struct spool *sp)
{
	return sp->is_dirty;
}

void spool_touch(struct spool *sp)
{
	sqlite3_stmt *q = spool_write(sp, SQL_TOUCH);

	if (q != NULL)
		spool_run_write(sp, q);
}

static void roll_back(struct spool *sp)
{
	if (!sqlite3_get_autocommit(sp->db)) { /* else SQLite has rolled back by itself */
		if (sqlite3_step(spool_statement(sp, SQL_ROLLBACK)) != SQLITE_DONE)
			die(sp, "rollback");
		sqlite3_reset(sp->statements[SQL_ROLLBACK]);
	}
	sp->is_dirty = false;
	sp->is_full = false;
}

int spool_commit(struct spool *sp)
{
	int r;

	if (!sp->is_dirty)
		return 0;
	if (sp->is_full) {
		roll_back(sp);
		return ERR_FULL;
	}
	r = sqlite3_step(spool_statement(sp, SQL_COMMIT));
	if (r != SQLITE_DONE && !is_full(sp))
		die(sp, "commit");
	sqlite3_reset(sp->statements[SQL_COMMIT]);
	if (r != SQLITE_DONE) {
		roll_back(sp);
		return ERR_FULL;
	}
	sp->is_dirty = false;
	return 0;
}

/* ---- opening ---- */

/* Bring the file from `version` (0: empty) to the present one, in one transaction. */
static int upgrade(struct spool *sp, int64_t version)
{
	if (sqlite3_exec(sp->db, "BEGIN IMMEDIATE", NULL, NULL, NULL) != SQLITE_OK)
		return ERR_IO;
	for (; version < sqlite_schema_version(&schema); version++) {
		if (sqlite_schema_apply(&schema, sp->db, version + 1) < 0)
			return ERR_IO;
	}
	FAULT_POINT("relay.mid_upgrade");
	return sqlite3_exec(sp->db, "COMMIT", NULL, NULL, NULL) == SQLITE_OK ? 0 : ERR_IO;
}

static int set_up(struct spool *sp, const char *path, bool is_on_trial, char *why)
{
	const int own = sqlite_schema_version(&schema);
	int64_t version = 0;
	int r = sqlite_schema_check(&schema, sp->db, &version, why, SPOOL_WHY_BYTES);

	if (r == ERR_VERSION)
		return ERR_INVALID;
	/* The lock is exclusive, so a second process fails here. */
	if (r < 0 || sqlite3_exec(sp->db,
				  "PRAGMA journal_mode = WAL; "
				  "PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY; "
				  "BEGIN IMMEDIATE; COMMIT",
				  NULL, NULL, NULL) != SQLITE_OK) {
		if (sqlite3_errcode(sp->db) == SQLITE_BUSY) {
			snprintf(why, SPOOL_WHY_BYTES, "%s: another trib-relay uses this folder",
				 path);
			return ERR_EXISTS;
		}
		return sqlite3_errcode(sp->db) == SQLITE_NOTADB ? ERR_INVALID : ERR_IO;
	}
	if (version == 0)
		return upgrade(sp, 0);
	/* After a rollback, the spool is one version ahead, and stays so. */
	if (version > own + 1) {
		snprintf(
			why, SPOOL_WHY_BYTES,
			"%s is two or more releases ahead of this program: install the release that wrote it",
			path);
		return ERR_INVALID;
	}
	if (is_on_trial && version < own - 1) {
		snprintf(
			why, SPOOL_WHY_BYTES,
			"%s is two or more releases behind this program, so the upgrade could not be "
			"rolled back: install the releases in between first",
			path);
		return ERR_INVALID;
	}
	return version < own ? upgrade(sp, version) : 0;
}

int spool_open(const char *dir, bool is_on_trial, struct spool **ret, char *why)
{
	struct spool *sp = xcalloc(1, sizeof(*sp));
	char path[4096];
	int err = ERR_IO;

	why[0] = '\0';
	snprintf(path, sizeof(path), "%s/%s", dir, SPOOL_FILE);
	(void)!wal_check(path, (struct wal_position){ 0 }); /* the stores send lost entries again */
	if (wal_vfs_open(path, SQLITE_OPEN_READWRITE | SQLITE_OPEN_CREATE | SQLITE_OPEN_NOMUTEX,
			 &sp->db) != SQLITE_OK)
		goto fail;
	sqlite3_busy_timeout(sp->db, 500);
	err = set_up(sp, path, is_on_trial, why);
	if (err != 0)
		goto fail;
	err = ERR_IO;
	for (int q = 0; q < SQL_COUNT; q++) {
		if (sqlite3_prepare_v3(sp->db, texts[q], -1, SQLITE_PREPARE_PERSISTENT,
				       &sp->statements[q], NULL) != SQLITE_OK)
			goto fail;
	}
	(void)damage_review(sp->db); /* the relay works until it needs the damaged page */
	*ret = sp;
	return 0;
fail:
	if (sp->db != NULL && damage_note(sp->db))
		snprintf(why, SPOOL_WHY_BYTES, "%s is damaged; " CURE, path);
	if (why[0] == '\0')
		snprintf(why, SPOOL_WHY_BYTES, "%s: %s", path,
			 sp->db != NULL ? sqlite3_errmsg(sp->db) : strerror(errno));
	spool_close(sp);
	return err;
}

void spool_close(struct spool *sp)
{
	if (sp == NULL)
		return;
	for (int q = 0; q < SQL_COUNT; q++)
		sqlite3_finalize(sp->statements[q]);
	sqlite3_close(sp->db);
	free(sp);
}

int spool_compact(const char *dir, char *why)
{
	struct spool *sp;
	int r = spool_open(dir, false, &sp, why);

	if (r < 0)
		return r;
	if (sqlite3_exec(sp->db, "PRAGMA temp_store = FILE; VACUUM", NULL, NULL, NULL) !=
	    SQLITE_OK) {
		snprintf(why, SPOOL_WHY_BYTES, "%s: %s", SPOOL_FILE, sqlite3_errmsg(sp->db));
		r = ERR_IO;
	}
	spool_close(sp);
	return r;
}

sqlite3 *spool_database(struct spool *sp)
{
	return sp->db;
}

/* ---- stores ---- */

void spool_each_store(struct spool *sp, void (*fn)(void *ctx, const struct spool_store *s),
		      void *ctx)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_STORES);

	while (spool_has_row(sp, q)) {
		const struct spool_store s = {
			.node = sqlite3_column_int(q, 0),
			.incarnation = (uint32_t)sqlite3_column_int(q, 1),
			.booked_seq = (uint64_t)sqlite3_column_int64(q, 2),
			.certificate = sqlite3_column_blob(q, 3),
			.certificate_len = (size_t)sqlite3_column_bytes(q, 3),
		};

		fn(ctx, &s);
	}
	sqlite3_reset(q);
}

void spool_add_store(struct spool *sp, int32_t node, uint32_t incarnation, const void *certificate,
		     size_t len)
{
	sqlite3_stmt *q = spool_write(sp, SQL_ADD_STORE);

	if (q == NULL)
		return;
	sqlite3_bind_int(q, 1, node);
	sqlite3_bind_int64(q, 2, incarnation);
	sqlite3_bind_blob64(q, 3, certificate, len, SQLITE_STATIC);
	spool_run_write(sp, q);
}

void spool_keep_booked(struct spool *sp, int32_t node, uint32_t incarnation, uint64_t seq,
		       const void *booked, size_t len)
{
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_BOOKED);

	if (q == NULL)
		return;
	sqlite3_bind_int(q, 1, node);
	sqlite3_bind_int64(q, 2, incarnation);
	sqlite3_bind_int64(q, 3, (int64_t)seq);
	sqlite3_bind_blob64(q, 4, booked, len, SQLITE_STATIC);
	spool_run_write(sp, q);
}

/* Copy the first column of the one row; resets q. */
static int copy_blob(struct spool *sp, sqlite3_stmt *q, struct arena *a, ProtobufCBinaryData *ret)
{
	int err = ERR_NOT_FOUND;

	if (spool_has_row(sp, q) && sqlite3_column_type(q, 0) != SQLITE_NULL) {
		size_t len = (size_t)sqlite3_column_bytes(q, 0);
		uint8_t *p = arena_memdup(a, sqlite3_column_blob(q, 0), len);

		err = p == NULL ? ERR_FULL : 0;
		if (err == 0)
			*ret = (ProtobufCBinaryData){ .len = len, .data = p };
	}
	sqlite3_reset(q);
	return err;
}

int spool_booked(struct spool *sp, int32_t node, uint32_t incarnation, struct arena *a,
		 ProtobufCBinaryData *ret)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_BOOKED);

	sqlite3_bind_int(q, 1, node);
	sqlite3_bind_int64(q, 2, incarnation);
	return copy_blob(sp, q, a, ret);
}

void spool_keep_roster(struct spool *sp, uint64_t version, const void *roster, size_t len)
{
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_ROSTER);

	if (q == NULL)
		return;
	sqlite3_bind_int64(q, 1, (int64_t)version);
	sqlite3_bind_blob64(q, 2, roster, len, SQLITE_STATIC);
	spool_run_write(sp, q);
}

int spool_roster(struct spool *sp, struct arena *a, ProtobufCBinaryData *ret)
{
	return copy_blob(sp, spool_statement(sp, SQL_ROSTER), a, ret);
}
