#include "store-agent/io/journal/journal_salvage.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/file.h"
#include "common/io/sqlite/schema.h"
#include "common/io/sqlite/wal_check.h"
#include "store-agent/io/journal/journal_internal.h"
#include "store-agent/io/journal/journal_next.h"
#include "wire.pb-c.h"
#include "wire.pb-c.h"

#define FOLDER "salvage"
#define PATH_BYTES 4200
#define RELAYED_KEPT 100000 /* so many relayed entries are saved too, in case HQ lacks them */

struct salvage {
	const char *dir;
	struct end_file end_file;
	bool is_wal_damaged;
	sqlite3 *from;
	struct journal *to;
	struct journal_loss loss;
};

static const char *join(char ret[PATH_BYTES], const char *dir, const char *name)
{
	snprintf(ret, PATH_BYTES, "%.4095s/%.100s", dir, name);
	return ret;
}

static int put_entry(struct journal *j, uint64_t seq, const void *bytes, int len, const void *head)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ENTRY_PUT);

	journal_bind_int(st, 1, (int64_t)seq);
	journal_bind_blob(st, 2, bytes, (size_t)len);
	journal_bind_blob(st, 3, head, HEAD_BYTES);
	return journal_write(j, st);
}

/* Each entry is looked up by itself, because a scan would end at the first damaged page. */
static int save_entries(struct salvage *s)
{
	const struct end_record *known = &s->end_file.record;
	int64_t found = sqlite_read_int(s->from, "SELECT coalesce(max(seq), 0) FROM entry");
	uint64_t end = found > (int64_t)known->end.seq ? (uint64_t)found : known->end.seq;
	uint64_t relayed = (uint64_t)journal_get_int(s->to, "relayed", 0);
	sqlite3_stmt *get = NULL;
	int r = 0;

	if (!known->is_final && (s->is_wal_damaged || found < (int64_t)known->end.seq))
		s->loss.is_end_unknown = true;
	/* With a lost commit, any table may be readable but old. */
	if (s->is_wal_damaged || (found >= 0 && found < (int64_t)known->end.seq))
		s->loss.unread = 2 * TRIB__V1__UNREAD__UNREAD_OTHER - 1;
	s->loss.last_seq = relayed > RELAYED_KEPT ? relayed - RELAYED_KEPT : 0;
	(void)sqlite3_prepare_v2(s->from,
				 "SELECT bytes, head FROM entry "
				 "WHERE seq = ?1 AND length(bytes) > 0 AND length(head) = 32",
				 -1, &get, NULL);
	for (uint64_t seq = s->loss.last_seq + 1; r == 0; seq++) {
		sqlite3_reset(get);
		if (get != NULL && sqlite3_bind_int64(get, 1, (int64_t)seq) == SQLITE_OK &&
		    sqlite3_step(get) == SQLITE_ROW) {
			r = put_entry(s->to, seq, sqlite3_column_blob(get, 0),
				      sqlite3_column_bytes(get, 0), sqlite3_column_blob(get, 1));
			continue;
		}
		if (seq > end)
			break;
		if (s->loss.first_seq == 0)
			s->loss.first_seq = seq;
		s->loss.last_seq = seq;
		if (seq == known->end.seq)
			r = put_entry(s->to, seq, "", 0, known->end.head);
	}
	sqlite3_finalize(get);
	return r;
}

/* After a write has failed, all later ones and the commit fail too. */
static int save_rows(struct salvage *s)
{
	const struct end_record *known = &s->end_file.record;
	struct journal *j = s->to;

	/* A row is saved even if the row that it refers to is lost. */
	if (sqlite3_exec(j->db, "PRAGMA foreign_keys = OFF", NULL, NULL, NULL) != SQLITE_OK)
		return ERR_IO;
	s->loss.unread = journal_save_tables(s->from, j);
	journal_read_loss(j); /* of an earlier salvage */
	s->loss.unread |= j->loss.unread;
	s->loss.is_end_unknown = j->loss.is_end_unknown;
	(void)save_entries(s);
	if ((int64_t)known->run_counter > journal_get_int(j, "run_counter", 0)) {
		(void)!journal_put_int(j, "run_counter", (int64_t)known->run_counter);
		(void)!journal_put_int(j, "run_id", (int64_t)known->run_id);
		(void)!journal_put_int(j, "run_last_id", (int64_t)known->run_last_id);
	}
	(void)!journal_put_int(j, "loss_first_seq", (int64_t)s->loss.first_seq);
	(void)!journal_put_int(j, "loss_last_seq", (int64_t)s->loss.last_seq);
	(void)!journal_put_int(j, "loss_unread", s->loss.unread);
	(void)!journal_put_int(j, "loss_is_end_unknown", s->loss.is_end_unknown);
	return journal_commit(j);
}

void journal_read_loss(struct journal *j)
{
	j->is_salvaged = journal_get_int(j, "loss_last_seq", -1) >= 0;
	j->loss.first_seq = (uint64_t)journal_get_int(j, "loss_first_seq", 0);
	j->loss.last_seq = (uint64_t)journal_get_int(j, "loss_last_seq", 0);
	j->loss.unread = (uint32_t)journal_get_int(j, "loss_unread", 0);
	j->loss.is_end_unknown = journal_get_int(j, "loss_is_end_unknown", 0) != 0;
}

/* Give the damaged file its second name, unless an earlier attempt has, and open it by that name. */
static int open_damaged(struct salvage *s)
{
	char path[PATH_BYTES], kept[PATH_BYTES], wal[PATH_BYTES], kept_wal[PATH_BYTES];
	struct stat own, other;
	unsigned n = 0;

	if (stat(join(path, s->dir, JOURNAL_FILE), &own) != 0)
		return ERR_IO;
	do
		snprintf(kept, sizeof(kept), "%.4095s/journal.damaged-%u.db", s->dir, ++n);
	while (stat(kept, &other) == 0 && other.st_ino != own.st_ino);
	snprintf(kept_wal, sizeof(kept_wal), "%.4095s/journal.damaged-%u.original-wal", s->dir, n);
	if (link(join(wal, s->dir, JOURNAL_FILE "-wal"), kept_wal) != 0 && errno != EEXIST &&
	    errno != ENOENT)
		return ERR_IO;
	s->is_wal_damaged = wal_check(path, s->end_file.record.wal) < 0;
	if ((link(path, kept) != 0 && errno != EEXIST) ||
	    wal_copy_readable(path, s->end_file.record.wal, kept) < 0 ||
	    wal_vfs_open(kept, SQLITE_OPEN_READWRITE, &s->from) != SQLITE_OK)
		return ERR_IO;
	sqlite3_db_config(s->from, SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, 1, NULL);
	/* With this, SQLite accepts a truncated file, and uses the part of the schema that it can read. */
	sqlite3_db_config(s->from, SQLITE_DBCONFIG_WRITABLE_SCHEMA, 1, NULL);
	return 0;
}

static void remove_folder(const char *folder)
{
	char path[PATH_BYTES];

	(void)unlink(join(path, folder, JOURNAL_FILE "-wal"));
	(void)unlink(join(path, folder, JOURNAL_FILE));
	(void)unlink(join(path, folder, JOURNAL_END_FILE));
	(void)rmdir(folder);
}

/* Write JOURNAL_SALVAGED_FILE, which exists only when it is complete. */
static int write_salvaged(struct salvage *s, const void *certificate, size_t len, char *err)
{
	char folder[PATH_BYTES], from[PATH_BYTES], to[PATH_BYTES];
	int r;

	remove_folder(join(folder, s->dir, FOLDER));
	r = mkdir(folder, 0700) == 0 ? open_damaged(s) : ERR_IO;
	if (r == 0)
		r = journal_create(folder, certificate, len, err);
	if (r == 0)
		r = journal_open(folder, certificate, len, &s->to, err);
	if (r == 0)
		r = save_rows(s);
	journal_close(s->to);
	sqlite3_close(s->from);
	FAULT_POINT("store.mid_salvage");
	if (r == 0 && access(join(from, folder, JOURNAL_FILE "-wal"), F_OK) == 0)
		r = ERR_FULL; /* closing could not move it into the file */
	if (r == 0 &&
	    rename(join(from, folder, JOURNAL_FILE), join(to, s->dir, JOURNAL_SALVAGED_FILE)) != 0)
		r = ERR_IO;
	remove_folder(folder);
	return r;
}

static int replace_journal(const char *dir, const char *salvaged)
{
	char path[PATH_BYTES];

	if (file_sync_dir(dir) < 0 ||
	    (unlink(join(path, dir, JOURNAL_FILE "-wal")) != 0 && errno != ENOENT))
		return ERR_IO;
	FAULT_POINT("store.mid_salvage");
	if (file_sync_dir(dir) < 0 || rename(salvaged, join(path, dir, JOURNAL_FILE)) != 0)
		return ERR_IO;
	return file_sync_dir(dir);
}

int journal_salvage(const char *dir, const void *certificate, size_t certificate_len, char *err)
{
	char salvaged[PATH_BYTES], why[JOURNAL_ERROR_BYTES] = "the disk is full or failing";
	struct salvage s = { .dir = dir };
	uint8_t seed[HEAD_BYTES];
	int r;

	chain_seed(TRIB__V1__DIRECTION__UP, certificate, certificate_len, seed);
	r = end_file_open(&s.end_file, dir, seed, why);
	if (r == 0 && access(join(salvaged, dir, JOURNAL_SALVAGED_FILE), F_OK) != 0)
		r = write_salvaged(&s, certificate, certificate_len, why);
	if (r == 0)
		r = replace_journal(dir, salvaged);
	end_file_close(&s.end_file);
	if (r < 0)
		snprintf(err, JOURNAL_ERROR_BYTES,
			 "%.150s/" JOURNAL_FILE " is damaged; do not remove it, since it has sales "
			 "that nobody else may have. They cannot be saved here: %.150s. Copy the "
			 "folder to another disk",
			 dir, why);
	return r;
}

const struct journal_loss *journal_loss(const struct journal *j)
{
	return j->is_salvaged ? &j->loss : NULL;
}

int journal_put_lost_head(struct journal *j, const struct position *at)
{
	(void)put_entry(j, at->seq, "", 0, at->head);
	return journal_commit(j); /* it fails if the write has */
}

static bool advance(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct position *p = ctx;

	if (len == 0)
		return false;
	chain_next(p->head, bytes, len, p->head);
	if (head_equal(p->head, at->head))
		p->seq++;
	return false;
}

bool journal_continues(struct journal *j, const struct position *at)
{
	struct position next = *at;

	journal_each_entry(j, at->seq + 1, at->seq + 1, advance, &next);
	return next.seq > at->seq;
}
