#include "hq/io/approvals/approval_copy.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/sealing.h"

#define PURPOSE "trib.approval-file.v1"

struct copy {
	struct book_op op;
	char version[24];
	uint8_t *sealed; /* owned */
};

static struct {
	struct hqd *h;
	bool is_queued; /* a copy waits for its turn, and will then read the file's contents */
	bool was_unreadable;
} copies; /* a process has one HQ */

static int prepare(struct book_op *op)
{
	struct copy *c = op->ctx;
	char *text = approval_file_dump();
	size_t len = strlen(text);

	copies.is_queued = false;
	c->sealed = xmalloc(len + SEALING_EXTRA_BYTES);
	sealing_seal(&copies.h->keys, PURPOSE, text, len, c->sealed);
	free(text);
	snprintf(c->version, sizeof(c->version), "%lld", approval_file()->version);
	op->n_statements = 1;
	op->statements[0] = (struct book_statement){
		.sql = "UPDATE trib.failover SET approvals_version = $1::int8, approvals = $2::bytea",
		.n_params = 2,
		.values = { c->version, (const char *)c->sealed },
		.lengths = { 0, (int)(len + SEALING_EXTRA_BYTES) },
		.want_rows = 1,
	};
	return 0;
}

static void on_written(struct book_op *op, int err, const char *message)
{
	struct copy *c = op->ctx;
	struct log_value v;

	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "approvals_not_copied", "why=%s",
			  log_quote(&v, message));
	free(c->sealed);
	free(c);
}

void approval_copy_write(void)
{
	struct copy *c;

	if (copies.is_queued)
		return;
	c = xcalloc(1, sizeof(*c));
	c->op = (struct book_op){ .prepare = prepare, .done = on_written, .ctx = c };
	copies.is_queued = true;
	book_submit(copies.h->book, &c->op);
}

void approval_copy_start(struct hqd *h)
{
	if (!h->has_failover)
		return;
	copies.h = h;
	approval_file()->on_saved = approval_copy_write;
	approval_copy_write();
}

void approval_copy_take(const struct hqd *h, const PGresult *rows, int column)
{
	uint8_t *sealed;
	bool is_read;
	size_t len;
	char *text;

	if (pg_null(rows, 0, column) || pg_bytes_dup(rows, 0, column, &sealed, &len) < 0)
		return;
	text = xcalloc(1, len + 1);
	is_read = len >= SEALING_EXTRA_BYTES &&
		  sealing_open(&h->keys, PURPOSE, sealed, len - SEALING_EXTRA_BYTES, text) &&
		  approval_file_take(text) == 0;
	if (!is_read && !copies.was_unreadable)
		log_event(LOG_LEVEL_ERROR, "approvals_copy_damaged", NULL);
	copies.was_unreadable = !is_read;
	free(text);
	free(sealed);
}
