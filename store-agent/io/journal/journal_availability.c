#include "store-agent/io/journal/journal_availability.h"

#include <stdio.h>

#include "store-agent/io/journal/journal_internal.h"

#define HOUR_MS INT64_C(3600000)
#define WEEK_MS (7 * 24 * HOUR_MS)
#define HOLDER_NAMED_MS (3 * 24 * HOUR_MS) /* so that Monday still shows Friday night */
#define REFUSED_MAX 10000 /* each heartbeat reads them all */

static int64_t hour_of(int64_t wall_ms)
{
	return wall_ms - wall_ms % HOUR_MS;
}

int journal_put_refused_sale(struct journal *j, const char *order_no, int64_t wall_ms,
			     bool is_for_pin, const char *holder)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_REFUSED_PUT);

	journal_bind_text(st, 1, order_no);
	journal_bind_int(st, 2, wall_ms);
	journal_bind_int(st, 3, is_for_pin);
	journal_bind_text(st, 4, holder);
	return journal_write(j, st);
}

static int forget(struct journal *j, int64_t before_ms)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_REFUSED_FORGET);

	journal_bind_int(st, 1, before_ms);
	journal_bind_int(st, 2, REFUSED_MAX);
	if (journal_write(j, st) < 0)
		return ERR_FULL;
	st = journal_statement(j, JOURNAL_UPTIME_FORGET);
	journal_bind_int(st, 1, before_ms);
	return journal_write(j, st);
}

int journal_add_uptime(struct journal *j, int64_t wall_ms, bool is_clock_confirmed,
		       struct journal_uptime uptime)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_UPTIME_ADD);

	journal_bind_int(st, 1, hour_of(wall_ms));
	journal_bind_int(st, 2, uptime.running_ms);
	journal_bind_int(st, 3, uptime.offline_ms);
	if (journal_write(j, st) == 0 &&
	    forget(j, is_clock_confirmed ? hour_of(wall_ms) - WEEK_MS : 0) == 0 &&
	    journal_commit(j) == 0)
		return 0;
	journal_rollback(j);
	return ERR_FULL;
}

/* The range ends a little after the present, because the clock may have been corrected. */
static sqlite3_stmt *of_week(struct journal *j, enum journal_statement which, int64_t from_ms)
{
	sqlite3_stmt *st = journal_statement(j, which);

	journal_bind_int(st, 1, from_ms);
	journal_bind_int(st, 2, from_ms + WEEK_MS + 2 * HOUR_MS);
	return st;
}

void journal_read_availability(struct journal *j, int64_t wall_ms, struct journal_availability *ret)
{
	sqlite3_stmt *st;

	*ret = (struct journal_availability){ .from_ms = hour_of(wall_ms) - WEEK_MS };
	st = of_week(j, JOURNAL_REFUSED_SUM, ret->from_ms);
	while (journal_row(j, st)) {
		ret->insufficient_here = (uint32_t)sqlite3_column_int64(st, 0);
		ret->pin_unavailable = (uint32_t)sqlite3_column_int64(st, 1);
	}
	st = of_week(j, JOURNAL_UPTIME_SUM, ret->from_ms);
	while (journal_row(j, st)) {
		ret->uptime.running_ms = sqlite3_column_int64(st, 0);
		ret->uptime.offline_ms = sqlite3_column_int64(st, 1);
	}
	st = of_week(j, JOURNAL_REFUSED_HOLDERS, ret->from_ms);
	journal_bind_int(st, 3, wall_ms - HOLDER_NAMED_MS);
	while (ret->n_holders < JOURNAL_OFFLINE_HOLDERS && journal_row(j, st)) {
		snprintf(ret->holders[ret->n_holders].store, STORE_CODE_MAX, "%s",
			 (const char *)sqlite3_column_text(st, 0));
		ret->holders[ret->n_holders++].refused = (uint32_t)sqlite3_column_int64(st, 1);
	}
	journal_reset(st);
}
