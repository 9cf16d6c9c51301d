#include "crm/io/messages/send_records.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "crm/io/instance.h"

#define RECENT_MAX 1024

static struct {
	struct crmd *d;
	int last_send_fd, opt_outs_fd;
	int64_t last_send_us, opt_out_bytes;
	/* A link can be used again and again, which must not fill the disk. */
	char recent[RECENT_MAX][OPT_OUT_LINE_BYTES];
	size_t n_noted;
	void (*on_copied)(int err);
} records; /* a process has one trib-crm */

static int open_file(const char *name)
{
	char path[4200];

	snprintf(path, sizeof(path), "%s/%s", records.d->data_dir, name);
	return open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
}

int send_records_open(struct crmd *d)
{
	char text[24] = "";
	off_t size;

	records.d = d;
	if ((records.last_send_fd = open_file("last-send")) < 0 ||
	    (records.opt_outs_fd = open_file("opt-outs")) < 0 ||
	    read(records.last_send_fd, text, sizeof(text) - 1) < 0 ||
	    (size = lseek(records.opt_outs_fd, 0, SEEK_END)) < 0)
		return ERR_IO;
	records.last_send_us = atoll(text);
	records.opt_out_bytes =
		size - size % OPT_OUT_LINE_BYTES; /* the next line overwrites a torn one */
	return file_sync_dir(d->data_dir);
}

int64_t send_records_last_send_us(void)
{
	return records.last_send_us;
}

int64_t send_records_opt_out_bytes(void)
{
	return records.opt_out_bytes;
}

static int write_durably(int fd, const char *name, const char *text, int64_t offset)
{
	if (pwrite(fd, text, strlen(text), offset) == (ssize_t)strlen(text) && fdatasync(fd) == 0)
		return 0;
	log_event(LOG_LEVEL_ERROR, "not_written", "file=%s errno=%d", name, errno);
	return ERR_IO;
}

int send_records_note_send(int64_t at_us)
{
	char text[24];
	int r;

	if (at_us <= records.last_send_us)
		return 0;
	snprintf(text, sizeof(text), "%019lld\n", (long long)at_us);
	r = write_durably(records.last_send_fd, "last-send", text, 0);
	if (r == 0)
		records.last_send_us = at_us;
	return r;
}

static void copy(int64_t from_bytes, const char *lines, db_callback done)
{
	char from[24];

	snprintf(from, sizeof(from), "%lld", (long long)from_bytes);
	db_query(records.d->db, "SELECT crm.copy_opt_outs($1, $2)", 2,
		 (const char *const[]){ from, lines }, done, NULL);
}

/* If the copy has failed, the sender's next run repeats it. */
static void on_line_copied(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)err, (void)rows, (void)message;
}

int send_records_note_opt_out(struct contact_hash contact, const char *class, const char *source)
{
	bool is_lift = strcmp(source, "lift") == 0;
	char line[OPT_OUT_LINE_BYTES + 1];
	int r;

	snprintf(line, sizeof(line), "%s %-9.9s %-5.5s %-10u %03x\n", contact.hex, class, source,
		 (unsigned)time(NULL),
		 (unsigned)(records.opt_out_bytes / OPT_OUT_LINE_BYTES) & 0xfff);
	for (size_t i = 0; i < RECENT_MAX; i++) {
		const size_t n = strlen(contact.hex);

		if (memcmp(records.recent[i] + n, line + n, strlen(" marketing")) != 0)
			continue;
		if (is_lift) /* one for an account concerns contacts that we do not know here */
			records.recent[i][0] = '\0';
		else if (memcmp(records.recent[i], line, n) == 0)
			return 0;
	}
	r = write_durably(records.opt_outs_fd, "opt-outs", line, records.opt_out_bytes);
	if (r < 0)
		return r;
	if (!is_lift)
		memcpy(records.recent[records.n_noted++ % RECENT_MAX], line, OPT_OUT_LINE_BYTES);
	if (instance_trouble() == NULL)
		copy(records.opt_out_bytes, line, on_line_copied);
	records.opt_out_bytes += OPT_OUT_LINE_BYTES;
	return 0;
}

int send_records_append_opt_outs(const char *lines)
{
	int r = write_durably(records.opt_outs_fd, "opt-outs", lines, records.opt_out_bytes);

	if (r < 0)
		return r;
	memset(records.recent, 0, sizeof(records.recent)); /* a line may have lifted one of these */
	records.opt_out_bytes += (int64_t)strlen(lines);
	return 0;
}

static void copy_from(int64_t from_bytes);

static void on_part_copied(void *ctx, int err, const PGresult *rows, const char *message)
{
	int64_t copied_bytes = err == 0 ? pg_int(rows, 0, 0) : 0;

	(void)ctx, (void)message;
	if (err == 0 && copied_bytes < records.opt_out_bytes)
		copy_from(copied_bytes);
	else
		records.on_copied(err);
}

const char *send_records_read_opt_outs(int64_t from_bytes)
{
	static char lines[OPT_OUT_PART_BYTES + 1];
	int64_t left = records.opt_out_bytes - from_bytes;
	size_t len = left < OPT_OUT_PART_BYTES ? (size_t)left : OPT_OUT_PART_BYTES;

	if (pread(records.opt_outs_fd, lines, len, from_bytes) != (ssize_t)len) {
		log_event(LOG_LEVEL_ERROR, "opt_outs_unreadable", "errno=%d", errno);
		return NULL;
	}
	/* A damaged line must still be text, so that the lines after it count. */
	for (size_t i = 0; i < len; i++) {
		if (i % OPT_OUT_LINE_BYTES == OPT_OUT_LINE_BYTES - 1)
			lines[i] = '\n';
		else if (lines[i] < ' ' || lines[i] > '~')
			lines[i] = '?';
	}
	lines[len] = '\0';
	return lines;
}

static void copy_from(int64_t from_bytes)
{
	const char *lines = send_records_read_opt_outs(from_bytes);

	if (lines != NULL)
		copy(from_bytes, lines, on_part_copied);
	else
		records.on_copied(ERR_IO);
}

void send_records_copy_opt_outs(void (*done)(int err))
{
	records.on_copied = done;
	copy_from(0);
}
