#include "store-agent/io/turn/next_dir.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "common/io/fault.h"
#include "common/io/file.h"
#include "store-agent/io/journal/journal_end_file.h"

#define NEXT "next"
#define WAL_FILE JOURNAL_FILE "-wal"
#define PATH_BYTES 4200

static const char *join(char ret[PATH_BYTES], const char *dir, const char *name)
{
	snprintf(ret, PATH_BYTES, "%.4095s/%.100s", dir, name);
	return ret;
}

static bool has(const char *dir, const char *name)
{
	char path[PATH_BYTES];

	return access(join(path, dir, name), F_OK) == 0;
}

static int failed(const char *dir, char *err)
{
	snprintf(err, STORE_ERROR_BYTES, "cannot write the next incarnation's files in %.300s: %s",
		 dir, strerror(errno));
	return ERR_IO;
}

int next_dir_keys(const char *dir, struct node_keys *ret, char *err)
{
	char next[PATH_BYTES];

	if ((mkdir(join(next, dir, NEXT), 0700) != 0 && errno != EEXIST) || file_sync_dir(dir) < 0)
		return failed(dir, err);
	return node_keys_load_or_create(next, ret, err);
}

static void drop_journal(const char *dir)
{
	char path[PATH_BYTES];

	(void)unlink(join(path, dir, NEXT "/" WAL_FILE));
	(void)unlink(join(path, dir, NEXT "/" JOURNAL_FILE));
	(void)unlink(join(path, dir, NEXT "/" JOURNAL_END_FILE));
}

void next_dir_drop(const char *dir)
{
	char path[PATH_BYTES];

	drop_journal(dir);
	(void)unlink(join(path, dir, NEXT "/" KEYS_FILE));
	(void)rmdir(join(path, dir, NEXT));
}

int next_dir_complete(struct store *s, const Trib__V1__Signed *certificate, uint32_t incarnation,
		      enum journal_state state, uint64_t common_seq, char *err)
{
	const ProtobufCBinaryData *payload = &certificate->payload;
	uint8_t bytes[IDENTITY_CERTIFICATE_MAX];
	char next[PATH_BYTES];
	struct journal *j;
	int r;

	drop_journal(s->data_dir);
	r = journal_create(join(next, s->data_dir, NEXT), payload->data, payload->len, err);
	if (r < 0 || (r = journal_open(next, payload->data, payload->len, &j, err)) < 0)
		return r;
	r = journal_fill_next(s->journal, state, common_seq, j, incarnation);
	journal_close(j);
	FAULT_POINT("store.next_journal_written");
	if (r == 0 && (has(next, WAL_FILE) || /* closing could not move it into the file */
		       trib__v1__signed__get_packed_size(certificate) > sizeof(bytes)))
		r = ERR_FULL;
	if (r < 0) {
		snprintf(err, STORE_ERROR_BYTES, "%s",
			 r == ERR_FULL ? "the disk is full" : "an entry of the journal is damaged");
		return r;
	}
	if (file_sync_dir(next) < 0 ||
	    file_write(next, CERTIFICATE_FILE, bytes, trib__v1__signed__pack(certificate, bytes),
		       0600) < 0)
		return failed(next, err);
	return 0;
}

/* Rename a file durably, unless an earlier start has done it. */
static bool move(const char *dir, const char *from, const char *to)
{
	char a[PATH_BYTES], b[PATH_BYTES];

	FAULT_POINT("store.mid_next_incarnation");
	return (rename(join(a, dir, from), join(b, dir, to)) == 0 || errno == ENOENT) &&
	       file_sync_dir(dir) == 0 && file_sync_dir(join(a, dir, NEXT)) == 0;
}

static bool change_journal(const char *dir)
{
	char old[40], old_wal[48];
	unsigned n = 0;

	if (!has(dir, NEXT "/" JOURNAL_FILE))
		return true;
	do
		snprintf(old, sizeof(old), "journal.old-%u.db", ++n);
	while (has(dir, old));
	snprintf(old_wal, sizeof(old_wal), "%s-wal", old);
	return move(dir, WAL_FILE, old_wal) && move(dir, JOURNAL_FILE, old) &&
	       move(dir, NEXT "/" JOURNAL_FILE, JOURNAL_FILE);
}

int next_dir_enter(const char *dir, char *err)
{
	if (!has(dir, NEXT "/" CERTIFICATE_FILE))
		return 0;
	if (!change_journal(dir) || !move(dir, NEXT "/" KEYS_FILE, KEYS_FILE) ||
	    !move(dir, NEXT "/" CERTIFICATE_FILE, CERTIFICATE_FILE))
		return failed(dir, err);
	return 0;
}
