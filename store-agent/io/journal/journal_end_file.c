#include "store-agent/io/journal/journal_end_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

static uint64_t checksum_of(const struct end_record *r)
{
	return page_checksum(r, offsetof(struct end_record, checksum));
}

int end_file_open(struct end_file *f, const char *dir, const uint8_t seed[HEAD_BYTES], char *err)
{
	struct end_record *r = &f->record;
	char path[4200];

	snprintf(path, sizeof(path), "%s/" JOURNAL_END_FILE, dir);
	*f = (struct end_file){ .fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600) };
	if (f->fd < 0) {
		snprintf(err, JOURNAL_ERROR_BYTES, "cannot open %.400s: %s", path, strerror(errno));
		return ERR_IO;
	}
	if (flock(f->fd, LOCK_EX | LOCK_NB) != 0) {
		snprintf(err, JOURNAL_ERROR_BYTES, "another trib-store uses %.400s", dir);
		end_file_close(f);
		return ERR_EXISTS;
	}
	if (read(f->fd, r, sizeof(*r)) != sizeof(*r) || r->checksum != checksum_of(r) ||
	    !head_equal(r->seed, seed))
		memset(r, 0, sizeof(*r));
	memcpy(r->seed, seed, HEAD_BYTES);
	return 0;
}

/* A full disk must not stop the agent, but neither may an old record stay, since it may be final. */
static void write_record(struct end_file *f)
{
	f->record.checksum = checksum_of(&f->record);
	if (pwrite(f->fd, &f->record, sizeof(f->record), 0) != sizeof(f->record))
		(void)!ftruncate(f->fd, 0);
}

static void sync_record(struct end_file *f, bool is_final)
{
	f->record.is_final = is_final;
	write_record(f);
	(void)fdatasync(f->fd);
}

void end_file_start(struct end_file *f, const struct position *end)
{
	f->is_started = true;
	f->record.end = *end;
	sync_record(f, false);
}

void end_file_write(struct end_file *f, const struct position *end, struct wal_position wal)
{
	if (!f->is_started)
		return;
	f->record.end = *end;
	f->record.wal = wal;
	write_record(f);
}

void end_file_close(struct end_file *f)
{
	if (f->is_started)
		sync_record(f, true);
	if (f->fd >= 0)
		close(f->fd);
	f->fd = -1;
	f->is_started = false;
}
