#include "store-agent/io/journal/journal_staff_events.h"

#include <stdio.h>

#include "store-agent/io/journal/journal_internal.h"

/* A flood begins at either of these. */
#define ALIKE_IN_AN_HOUR 60
#define ROWS_MAX 50000

#define SENT_ROWS_KEPT 5000

static sqlite3_stmt *about(struct journal *j, enum journal_statement which,
			   const struct staff_event *e)
{
	sqlite3_stmt *st = journal_statement(j, which);

	journal_bind_int(st, 1, e->id);
	journal_bind_int(st, 2, e->at_ms);
	journal_bind_int(st, 3, e->times);
	journal_bind_text(st, 4, e->kind);
	journal_bind_text(st, 5, e->staff);
	journal_bind_text(st, 6, e->approved_by);
	journal_bind_text(st, 7, e->colleague);
	return st;
}

int journal_put_staff_event(struct journal *j, const struct staff_event *e)
{
	sqlite3_stmt *st = about(j, JOURNAL_EVENT_REPEAT, e);
	int r;

	journal_bind_int(st, 8, ALIKE_IN_AN_HOUR);
	journal_bind_int(st, 9, ROWS_MAX);
	r = journal_write(j, st);
	if (r < 0 || sqlite3_changes(j->db) > 0)
		return r;
	st = about(j, JOURNAL_EVENT_PUT, e);
	journal_bind_int(st, 8, e->lane);
	journal_bind_text(st, 9, e->detail);
	journal_bind_text(st, 10, e->address);
	return journal_write(j, st);
}

static void copy_text(sqlite3_stmt *st, int column, char *ret, size_t size)
{
	snprintf(ret, size, "%s", (const char *)sqlite3_column_text(st, column));
}

size_t journal_unsent_staff_events(struct journal *j, struct staff_event *ret, size_t max)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_EVENT_UNSENT);
	size_t n = 0;

	while (n < max && journal_row(j, st)) {
		struct staff_event *e = &ret[n++];

		e->id = sqlite3_column_int64(st, 0);
		e->at_ms = sqlite3_column_int64(st, 1);
		e->times = (uint32_t)sqlite3_column_int64(st, 2);
		copy_text(st, 3, e->kind, sizeof(e->kind));
		copy_text(st, 4, e->staff, sizeof(e->staff));
		copy_text(st, 5, e->approved_by, sizeof(e->approved_by));
		copy_text(st, 6, e->colleague, sizeof(e->colleague));
		e->lane = (uint32_t)sqlite3_column_int64(st, 7);
		copy_text(st, 8, e->detail, sizeof(e->detail));
		copy_text(st, 9, e->address, sizeof(e->address));
	}
	journal_reset(st);
	return n;
}

int journal_staff_event_is_sent(struct journal *j, const struct staff_event *e)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_EVENT_SENT);

	journal_bind_int(st, 1, e->id);
	journal_bind_int(st, 2, e->times);
	if (journal_write(j, st) < 0)
		return ERR_FULL;
	st = journal_statement(j, JOURNAL_EVENT_FORGET);
	journal_bind_int(st, 1, SENT_ROWS_KEPT);
	return journal_write(j, st);
}

int journal_send_staff_events_again(struct journal *j)
{
	return journal_write(j, journal_statement(j, JOURNAL_EVENT_AGAIN));
}
