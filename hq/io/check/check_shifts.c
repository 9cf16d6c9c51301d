/* Compares the tables behind book.shift and book.cash_movement with the entries. Called by check.c, and
 * for each entry by check_journal.c and check_repairs.c.
 *
 * The reports' worker fills these tables. So only a full proof does this, as in check_budgets.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/shift.h"
#include "hq/io/check/check_run.h"
#include "hq/io/check/check_shifts.sql.h"

#define TEXT_BYTES 640

struct shift_key {
	uint32_t is_cash; /* it is the cash of a shift's orders; else an entry of the kind `shift` */
	uint32_t incarnation;
	uint64_t seq;
};

struct shift_row {
	struct shift_key key;
	struct shift_cash cash;
	char text[TEXT_BYTES]; /* as in shift_rows_sql */
	bool is_seen;
};

void check_shifts_load(struct check_run *c)
{
	c->has_shifts = !c->goes_on;
	if (c->has_shifts)
		growing_init(&c->shifts, c->refold.grower, sizeof(struct shift_row),
			     sizeof(struct shift_key));
}

static const char *or_empty(const char *text)
{
	return text != NULL ? text : "";
}

static void add_entry(struct check_run *c, const Trib__V1__Entry *e)
{
	static const char *const actions[] = { "open", "cash_in", "cash_out", "close" };
	const Trib__V1__Shift *b = e->shift;
	const Trib__V1__ShiftRef *r = e->in_shift;
	const struct shift_key key = { false, e->incarnation, e->seq };
	struct shift_row *x = growing_at(&c->shifts, &key);
	char expected[24] = "";

	if (b->has_expected)
		snprintf(expected, sizeof(expected), "%" PRId64, b->expected);
	snprintf(x->text, sizeof(x->text),
		 "%s %" PRId64 ", shift %u-%" PRIu64 ", lane %u, day %d, at %" PRId64
		 ", by %s/%s, expected %s: %s",
		 actions[b->action - 1], b->amount, r->incarnation, r->seq, b->lane,
		 e->business_day, e->wall_ms, or_empty(e->operator_), or_empty(e->approved_by),
		 expected, or_empty(b->reason));
}

static void add_cash(struct check_run *c, const Trib__V1__Entry *e)
{
	const struct shift_key key = { true, e->in_shift->incarnation, e->in_shift->seq };
	struct shift_row *x = growing_find(&c->shifts, &key);
	struct shift_cash cash = x != NULL ? x->cash : (struct shift_cash){ 0 };

	if (!shift_add_cash(&cash, e))
		return;
	x = growing_at(&c->shifts, &key);
	x->cash = cash;
	snprintf(x->text, sizeof(x->text),
		 "sales %" PRId64 ", top-ups %" PRId64 ", refunds %" PRId64,
		 cash.exact[PAYMENT_SALE], cash.exact[PAYMENT_TOP_UP], cash.exact[PAYMENT_REFUND]);
}

void check_shifts(struct check_run *c, const Trib__V1__Entry *e)
{
	if (!c->has_shifts || e->in_shift == NULL || !check_is_summed(c, e))
		return;
	if (e->body_case == TRIB__V1__ENTRY__BODY_SHIFT)
		add_entry(c, e);
	else
		add_cash(c, e);
}

static void compare(struct check_run *c, const struct check_store *s, const struct shift_row *x,
		    const char *found)
{
	const char *expected = x->text[0] != '\0' ? x->text : "nothing";

	if (strcmp(expected, found) != 0)
		check_differ(c, x->key.is_cash ? "shift_cash" : "shift", expected, found,
			     "store %s, incarnation %u, seq %" PRIu64, s->code, x->key.incarnation,
			     x->key.seq);
}

static void compare_rows(struct check_run *c, const struct check_store *s)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "shifts", shift_rows_sql, s->store);
	while (pgcursor_next(&rows)) {
		const struct shift_key key = { pgc_int(&rows, SHIFT_ROWS_IS_CASH) != 0,
					       (uint32_t)pgc_int(&rows, SHIFT_ROWS_INCARNATION),
					       (uint64_t)pgc_int(&rows, SHIFT_ROWS_SEQ) };
		struct shift_row *x = growing_at(&c->shifts, &key);

		compare(c, s, x, pgc_text(&rows, SHIFT_ROWS_TEXT));
		x->is_seen = true;
	}
	pgcursor_close(&rows);
}

void check_shifts_of_store(struct check_run *c, const struct check_store *s)
{
	if (c->is_continued && c->skips_proven && growing_n(&c->shifts) > 0) /* DP7 */
		c->full_proof_reason = "rows_changed";
	if (c->skips_proven)
		return;
	if (s->has_shift_rows)
		compare_rows(c, s);
	for (size_t i = 0; i < growing_n(&c->shifts); i++) {
		const struct shift_row *x = growing_row(&c->shifts, i);

		if (!x->is_seen)
			compare(c, s, x, "nothing");
	}
	growing_clear(&c->shifts);
}

void check_shifts_finish(struct check_run *c)
{
	if (c->has_shifts)
		growing_finish(&c->shifts);
	c->has_shifts = false;
}
