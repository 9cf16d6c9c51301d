#include "store-agent/io/journal/journal_slips.h"

#include <stdio.h>

#include "store-agent/io/journal/journal_internal.h"

#define WAITING_MAX 200
#define WAITING_MAX_BYTES (32 << 20)
#define DONE_KEPT 3000

static const char *text_at(sqlite3_stmt *st, int column)
{
	return (const char *)sqlite3_column_text(st, column);
}

void journal_printer(struct journal *j, int32_t place, char ret[PRINTER_CHOICE_MAX + 1])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PRINTER_GET);

	journal_bind_int(st, 1, place);
	snprintf(ret, PRINTER_CHOICE_MAX + 1, "%s", journal_row(j, st) ? text_at(st, 0) : "");
	journal_reset(st);
}

int journal_put_printer(struct journal *j, int32_t place, const char *address)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PRINTER_PUT);

	journal_bind_int(st, 1, place);
	journal_bind_text(st, 2, address);
	return journal_write(j, st);
}

void journal_each_printer(struct journal *j, void (*each)(void *ctx, int32_t place), void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_PRINTER_ALL);

	while (journal_row(j, st))
		each(ctx, sqlite3_column_int(st, 0));
}

/* Read JOURNAL_SLIP_COLUMNS. */
static struct journal_slip slip_read(sqlite3_stmt *st)
{
	return (struct journal_slip){ .name = text_at(st, 0),
				      .at_ms = sqlite3_column_int64(st, 1),
				      .lane = (uint32_t)sqlite3_column_int64(st, 2),
				      .is_for_bar = sqlite3_column_int(st, 3) != 0,
				      .title = text_at(st, 4) };
}

bool journal_read_slip(struct journal *j, const char *name, journal_slip_fn *found, void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLIP_GET);
	struct journal_slip slip;

	journal_bind_text(st, 1, name);
	if (!journal_row(j, st))
		return false;
	slip = slip_read(st);
	slip.data = text_at(st, 5);
	slip.paper.row_bytes = (size_t)sqlite3_column_int(st, 6);
	if (slip.paper.row_bytes > 0) {
		slip.paper.image = sqlite3_column_blob(st, 7);
		slip.paper.rows = (size_t)sqlite3_column_bytes(st, 7) / slip.paper.row_bytes;
	} else { /* the column has a text instead */
		slip.paper.text = sqlite3_column_blob(st, 7);
		slip.paper.text_bytes = (size_t)sqlite3_column_bytes(st, 7);
	}
	if (found != NULL)
		found(ctx, &slip);
	journal_reset(st);
	return true;
}

void journal_each_waiting_slip(struct journal *j, journal_slip_fn *each, void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLIP_WAITING);

	while (journal_row(j, st)) {
		const struct journal_slip slip = slip_read(st);

		each(ctx, &slip);
	}
}

bool journal_has_room_for_slip(struct journal *j)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLIP_ROOM);
	bool has_room;

	journal_bind_int(st, 1, WAITING_MAX);
	journal_bind_int(st, 2, WAITING_MAX_BYTES);
	has_room = journal_row(j, st) && sqlite3_column_int(st, 0) != 0;
	journal_reset(st);
	return has_room;
}

int journal_forget_slips(struct journal *j, int64_t now_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLIP_FORGET);

	journal_bind_int(st, 1, now_ms - SLIP_KEPT_MS);
	journal_bind_int(st, 2, DONE_KEPT);
	return journal_write(j, st);
}

int journal_put_slip(struct journal *j, const struct journal_slip *slip)
{
	const struct escpos_receipt *paper = &slip->paper;
	sqlite3_stmt *st;

	if (journal_forget_slips(j, slip->at_ms) < 0)
		return ERR_FULL;
	st = journal_statement(j, JOURNAL_SLIP_PUT);
	journal_bind_text(st, 1, slip->name);
	journal_bind_int(st, 2, slip->at_ms);
	journal_bind_int(st, 3, slip->lane);
	journal_bind_int(st, 4, slip->is_for_bar);
	journal_bind_text(st, 5, slip->title);
	journal_bind_text(st, 6, slip->data);
	journal_bind_int(st, 7, (int64_t)paper->row_bytes);
	if (paper->rows > 0)
		journal_bind_blob(st, 8, paper->image, paper->rows * paper->row_bytes);
	else
		journal_bind_blob(st, 8, paper->text, paper->text_bytes);
	return journal_write(j, st);
}

int journal_end_slip(struct journal *j, const char *name)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLIP_END);

	journal_bind_text(st, 1, name);
	return journal_write(j, st);
}
