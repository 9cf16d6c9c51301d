/* Compares what book.budget shows with the entries and the rule files. Called by check.c, and for each
 * entry by check_journal.c and check_repairs.c.
 *
 * Only a full proof does this. The sums follow the books with a delay, and so a daily proof would
 * have to read old entries again. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/core/till/budget.h"
#include "hq/io/check/check_budgets.sql.h"
#include "hq/io/check/check_run.h"

#define ITEM_BYTES 96 /* 24 digits and a rule's id, as in report_rows.h */

struct unsummed {
	struct refold_position key; /* of a repaired entry; with seq 0, of a journal */
	uint64_t from_seq;
};

struct use_key {
	int32_t is_month, day;
	char item[ITEM_BYTES];
};

struct use {
	struct use_key key;
	int64_t count, amount;
	uint64_t counted_seq; /* of the last entry that was added */
	bool is_seen;
};

void check_budgets_load(struct check_run *c)
{
	struct check_budgets *b = &c->budgets;
	struct pgcursor rows;

	if (c->goes_on)
		return;
	b->is_checked = true;
	growing_init(&b->uses, c->refold.grower, sizeof(struct use), sizeof(struct use_key));
	growing_init(&b->unsummed, c->refold.grower, sizeof(struct unsummed),
		     sizeof(struct refold_position));
	pgcursor_open(&rows, c->conn, "unsummed", unsummed_sql);
	while (pgcursor_next(&rows)) {
		uint64_t from = (uint64_t)pgc_int(&rows, UNSUMMED_FROM_SEQ);
		const struct refold_position key = {
			(int32_t)pgc_int(&rows, UNSUMMED_STORE),
			(uint32_t)pgc_int(&rows, UNSUMMED_INCARNATION),
			pgc_int(&rows, UNSUMMED_IS_REPAIRED) != 0 ? from : 0,
		};

		((struct unsummed *)growing_at(&b->unsummed, &key))->from_seq = from;
	}
	pgcursor_close(&rows);
}

bool check_is_summed(struct check_run *c, const Trib__V1__Entry *e)
{
	struct check_budgets *b = &c->budgets;
	struct refold_position key = { e->node, e->incarnation, 0 };
	const struct unsummed *rest = growing_find(&b->unsummed, &key);

	key.seq = e->seq;
	return (rest == NULL || e->seq < rest->from_seq) &&
	       growing_find(&b->unsummed, &key) == NULL;
}

static void add_use(struct check_budgets *b, const Trib__V1__Entry *e, const Trib__V1__Discount *d,
		    enum budget_every every)
{
	struct use_key key = { .is_month = every == BUDGET_MONTH,
			       .day = budget_first_day(every, e->business_day) };
	struct use *x;

	snprintf(key.item, sizeof(key.item), "%04u%020" PRIu64 "%s", e->incarnation,
		 e->rules_version, d->rule);
	x = growing_at(&b->uses, &key);
	x->count += x->counted_seq != e->seq;
	x->counted_seq = e->seq;
	x->amount += d->amount;
}

void check_budgets(struct check_run *c, const Trib__V1__Entry *e)
{
	if (!c->budgets.is_checked || e->body_case != TRIB__V1__ENTRY__BODY_SALE)
		return;
	for (size_t i = 0; i < e->sale->n_discounts; i++) {
		const Trib__V1__Discount *d = e->sale->discounts[i];

		if (!d->is_budgeted || !text_is_valid(d->rule, RULE_ID_MAX) ||
		    !check_is_summed(c, e))
			continue;
		add_use(&c->budgets, e, d, BUDGET_DAY);
		add_use(&c->budgets, e, d, BUDGET_MONTH);
	}
}

static void compare_use(struct check_run *c, const struct check_store *s, const struct use *x,
			int64_t count, int64_t amount)
{
	char expected[64], found[64], day[16];

	if (x->count == count && x->amount == amount)
		return;
	snprintf(expected, sizeof(expected), "%" PRId64 " in %" PRId64, x->amount, x->count);
	snprintf(found, sizeof(found), "%" PRId64 " in %" PRId64, amount, count);
	check_differ(c, "budget_use", expected, found, "store %s, %s %s, item %s", s->code,
		     x->key.is_month ? "month from" : "day", check_day_text(x->key.day, day),
		     x->key.item);
}

void check_budgets_of_store(struct check_run *c, const struct check_store *s)
{
	struct growing *uses = &c->budgets.uses;
	struct pgcursor rows;

	if (c->is_continued && c->skips_proven && growing_n(uses) > 0) /* DP7 */
		c->full_proof_reason = "rows_changed";
	if (c->skips_proven)
		return;
	pgcursor_open(&rows, c->conn, "uses", uses_sql, s->store);
	while (pgcursor_next(&rows)) {
		struct use_key key = { .is_month = pgc_int(&rows, USES_IS_MONTH) != 0,
				       .day = pgc_date(&rows, USES_DAY) };
		struct use *x;

		snprintf(key.item, sizeof(key.item), "%s", pgc_text(&rows, USES_ITEM));
		x = growing_at(uses, &key);
		x->is_seen = true;
		compare_use(c, s, x, pgc_int(&rows, USES_COUNT), pgc_int(&rows, USES_AMOUNT));
	}
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(uses); i++) {
		const struct use *x = growing_row(uses, i);

		if (!x->is_seen)
			compare_use(c, s, x, 0, 0);
	}
	growing_clear(uses);
}

void check_budgets_end(struct check_run *c)
{
	struct pgcursor rows;

	if (!c->budgets.is_checked)
		return;
	pgcursor_open(&rows, c->conn, "budgets", wrong_budgets_sql);
	while (pgcursor_next(&rows))
		check_differ(c, "budget", pgc_text(&rows, WRONG_BUDGETS_EXPECTED),
			     pgc_text(&rows, WRONG_BUDGETS_FOUND), "version %" PRId64 ", rule %s",
			     pgc_int(&rows, WRONG_BUDGETS_VERSION),
			     pgc_text(&rows, WRONG_BUDGETS_RULE));
	pgcursor_close(&rows);
}

void check_budgets_finish(struct check_run *c)
{
	if (!c->budgets.is_checked)
		return;
	growing_finish(&c->budgets.uses);
	growing_finish(&c->budgets.unsummed);
}
