#include "crm/io/payments/payment_records.h"

#include <errno.h>
#include <fcntl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "common/io/file.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/providers/provider.h"

#define PAYMENTS_FILE "payments"
#define PART_BYTES 65536 /* the most that one statement takes */
#define MARKED_BYTES 1024 /* more than a line, so they include a payment's random number */
#define MARK_BYTES 16

static struct {
	struct crmd *d;
	int fd;
	int64_t bytes;
	int64_t needed_bytes; /* no needed line ends behind these */
	bool is_torn; /* the file may end inside a line */
	bool is_copying;
} records; /* a process has one trib-crm */

int payment_records_open(struct crmd *d)
{
	char path[4200], last = '\n';

	snprintf(path, sizeof(path), "%s/" PAYMENTS_FILE, d->data_dir);
	records.d = d;
	records.fd = open(path, O_RDWR | O_CREAT | O_CLOEXEC, 0600);
	if (records.fd < 0 || (records.bytes = lseek(records.fd, 0, SEEK_END)) < 0 ||
	    (records.bytes > 0 && pread(records.fd, &last, 1, records.bytes - 1) != 1) ||
	    file_sync_dir(d->data_dir) < 0) {
		fprintf(stderr, "trib-crm: cannot open %s: %s\n", path, strerror(errno));
		return ERR_IO;
	}
	records.is_torn = last != '\n';
	records.needed_bytes = records.bytes;
	return 0;
}

int payment_records_note(json_t *columns)
{
	char *text = provider_dump(columns);
	char *line = provider_format("%s%s\n", records.is_torn ? "\n" : "", text);
	ssize_t len = (ssize_t)strlen(line);
	bool is_written = pwrite(records.fd, line, (size_t)len, records.bytes) == len &&
			  fdatasync(records.fd) == 0;

	if (is_written) {
		records.bytes += len;
		records.is_torn = false;
	} else {
		log_event(LOG_LEVEL_ERROR, "not_written", "file=%s errno=%d", PAYMENTS_FILE, errno);
	}
	free(line);
	free(text);
	return is_written ? 0 : ERR_IO;
}

int payment_records_note_needed(json_t *columns)
{
	int r = payment_records_note(columns);

	records.needed_bytes = records.bytes;
	return r;
}

int64_t payment_records_needed_bytes(void)
{
	return records.needed_bytes;
}

/* Write a hash of the bytes before a position; "" if the file is shorter. It shows whether the database's position is
 * one of this file, and not of another machine's or a longer one. */
static const char *mark_of(int64_t position, char ret[2 * MARK_BYTES + 1])
{
	size_t len = position < MARKED_BYTES ? (size_t)position : MARKED_BYTES;
	uint8_t marked[MARKED_BYTES], hash[MARK_BYTES];

	if (position > records.bytes ||
	    pread(records.fd, marked, len, position - (int64_t)len) != (ssize_t)len)
		return "";
	crypto_generichash(hash, sizeof(hash), marked, len, NULL, 0);
	return sodium_bin2hex(ret, 2 * MARK_BYTES + 1, hash, sizeof(hash));
}

/* Return the objects of the lines from *position on, as a new array, and move *position behind them. A damaged line is
 * logged and skipped, so that the lines after it count. NULL: the file cannot be read. */
static json_t *read_part(int64_t *position)
{
	static char part[PART_BYTES];
	int64_t left = records.bytes - *position;
	size_t len = left < PART_BYTES ? (size_t)left : PART_BYTES, done = 0;
	json_t *lines;

	if (pread(records.fd, part, len, *position) != (ssize_t)len)
		return NULL;
	lines = json_array();
	while (done < len) {
		const char *end = memchr(part + done, '\n', len - done);
		size_t n = end != NULL ? (size_t)(end - part) + 1 - done : len - done;

		if (end == NULL && done > 0)
			break; /* the next part begins with this line */
		if (json_array_append_new(lines, json_loadb(part + done, n, 0, NULL)) < 0 && n > 1)
			log_event(LOG_LEVEL_ERROR, "payment_line_damaged", "offset=%lld",
				  (long long)*position + (long long)done);
		done += n;
	}
	*position += (int64_t)done;
	return lines;
}

static void on_copied(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	records.is_copying = false;
	if (err != 0) {
		log_event(LOG_LEVEL_WARNING, "payments_not_copied", "why=%s",
			  log_quote(&(struct log_value){ 0 }, message));
		return;
	}
	if (pg_int(rows, 0, 0) > 0)
		log_event(LOG_LEVEL_NOTICE, "payments_restored", "n=%s", pg_text(rows, 0, 0));
	payment_records_copy();
}

static void on_position(void *ctx, int err, const PGresult *rows, const char *message)
{
	char mark[2 * MARK_BYTES + 1], bytes[24], now[CRM_TIME_BYTES], *text;
	int64_t position;
	json_t *lines;

	(void)ctx, (void)message;
	records.is_copying = false;
	if (err != 0 || PQntuples(rows) == 0 || records.d->workers.is_stopped)
		return;
	position = pg_int(rows, 0, 0);
	if (strcmp(mark_of(position, mark), pg_text(rows, 0, 1)) != 0)
		position = 0;
	if (position >= records.bytes)
		return;
	lines = read_part(&position);
	if (lines == NULL) {
		log_event(LOG_LEVEL_ERROR, "payments_unreadable", "errno=%d", errno);
		return;
	}
	text = provider_dump(lines);
	snprintf(bytes, sizeof(bytes), "%lld", (long long)position);
	records.is_copying = true;
	db_query(records.d->db, "SELECT crm.copy_payments($1, $2, $3, $4, $5)", 5,
		 (const char *const[]){ pg_text(rows, 0, 1), text, bytes, mark_of(position, mark),
					crm_now(now) },
		 on_copied, NULL);
	free(text);
}

void payment_records_copy(void)
{
	if (records.is_copying || records.bytes == 0 || records.d->workers.is_stopped)
		return;
	records.is_copying = true;
	db_query(records.d->db, "SELECT bytes, mark FROM crm.payment_file", 0, NULL, on_position,
		 NULL);
}
