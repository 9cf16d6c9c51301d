/* Checks the entries' posting days, and that closed months are as they were. Called by check.c. */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"
#include "hq/io/check/check_periods.sql.h"

/* ---- posting days (B120) ---- */

static const char *run_text(int32_t day, bool is_carried, char ret[32])
{
	char text[16];

	snprintf(ret, 32, "%s%s", check_day_text(day, text), is_carried ? ", carried" : "");
	return ret;
}

static void differ_day(struct check_run *c, const struct refold_position *k, const char *expected,
		       const char *found)
{
	check_differ(c, "posting_day", expected, found, "store %s, incarnation %u, entry %" PRIu64,
		     check_code(c, k->store), k->incarnation, k->seq);
}

static void compare_run(struct check_run *c, const struct pgcursor *row)
{
	struct refold_position k = { (int32_t)pgc_int(row, RUNS_STORE),
				     (uint32_t)pgc_int(row, RUNS_INCARNATION),
				     (uint64_t)pgc_int(row, RUNS_FIRST_SEQ) };
	char expected[32], found[32];

	if (c->goes_on && growing_find(&c->refold.redated, &k) == NULL)
		return; /* an older one: the table's digest shows whether it has changed */
	check_note_row(c, TABLE_RUN, &(uint64_t){ 0 }, row, RUNS_HASH);
	run_text(pgc_date(row, RUNS_POSTING_DAY), pgc_int(row, RUNS_IS_CARRIED) != 0, found);
	do {
		struct refold_redated *x = growing_find(&c->refold.redated, &k);

		if (x == NULL || x->is_seen) {
			differ_day(c, &k, "nothing", found);
			return;
		}
		x->is_seen = true;
		if (strcmp(run_text(x->posting_day, x->is_carried, expected), found) != 0)
			differ_day(c, &k, expected, found);
	} while (++k.seq <= (uint64_t)pgc_int(row, RUNS_LAST_SEQ));
}

static void check_runs(struct check_run *c)
{
	struct pgcursor rows;
	char expected[32];

	pgcursor_open(&rows, c->conn, "runs", runs_sql, c->changed);
	while (pgcursor_next(&rows))
		compare_run(c, &rows);
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->refold.redated); i++) {
		const struct refold_redated *x = growing_row(&c->refold.redated, i);

		if (!x->is_seen)
			differ_day(c, &x->key, run_text(x->posting_day, x->is_carried, expected),
				   "nothing");
	}
}

/* ---- closed months (B123) ---- */

void check_period_note(struct check_run *c, const Trib__V1__PeriodClosed *p)
{
	struct check_period *x = growing_at(&c->periods, &p->first_day);

	x->is_proven = false;
	if (p->hash.len == sizeof(x->hash))
		memcpy(x->hash, p->hash.data, sizeof(x->hash));
}

static void differ_period(struct check_run *c, int32_t first_day, const char *expected,
			  const char *found)
{
	char day[16];

	check_differ(c, "period", expected, found, "month %.7s", check_day_text(first_day, day));
}

static void compare_hash(struct check_run *c, const struct check_period *x,
			 const struct pgcursor *row, int col)
{
	char expected[2 * sizeof(x->hash) + 1];

	sodium_bin2hex(expected, sizeof(expected), x->hash, sizeof(x->hash));
	if (strcmp(expected, pgc_text(row, col)) != 0)
		differ_period(c, x->first_day, expected, pgc_text(row, col));
}

static void hash_again(struct check_run *c, const struct check_period *x)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "period_hash",
		      "SELECT encode(trib.period_hash(date '1970-01-01' + %d), 'hex')",
		      x->first_day);
	if (pgcursor_next(&rows))
		compare_hash(c, x, &rows, 0);
	pgcursor_close(&rows);
}

/* A month's hash takes long. So it is computed again only if the month is new, or something of it has changed. */
static void compare_period(struct check_run *c, const struct pgcursor *row)
{
	int32_t first_day = pgc_date(row, PERIODS_MONTH);
	struct check_period *x = growing_find(&c->periods, &first_day);

	if (x == NULL) {
		differ_period(c, first_day, "open", "closed");
		return;
	}
	compare_hash(c, x, row, PERIODS_HASH);
	if (!x->is_proven || c->first_posted_day < pgc_date(row, PERIODS_NEXT_MONTH) ||
	    x->rows_hash != (uint64_t)pgc_int(row, PERIODS_ROWS_HASH))
		hash_again(c, x);
	x->rows_hash = (uint64_t)pgc_int(row, PERIODS_ROWS_HASH);
	x->is_proven = x->is_seen = true;
}

void check_periods(struct check_run *c)
{
	struct pgcursor rows;

	check_runs(c);
	pgcursor_open(&rows, c->conn, "periods", periods_sql);
	while (pgcursor_next(&rows))
		compare_period(c, &rows);
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->periods); i++) {
		const struct check_period *x = growing_row(&c->periods, i);

		if (!x->is_seen)
			differ_period(c, x->first_day, "closed", "open");
	}
}
