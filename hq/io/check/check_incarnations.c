/* Checks the states of incarnations, and the points debt that each collects. Called by check.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"

static void check_states(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "incarnations",
		      "SELECT store, incarnation, state FROM trib.incarnation WHERE store > 0");
	while (pgcursor_next(&rows)) {
		const struct refold_stream *incarnation = refold_stream_at(
			&c->refold, (int32_t)pgc_int(&rows, 0), (uint32_t)pgc_int(&rows, 1));
		const char *code = check_code(c, incarnation->key.store);

		if (strcmp(incarnation_state_name(incarnation->state), pgc_text(&rows, 2)) != 0)
			check_differ(c, "incarnation", incarnation_state_name(incarnation->state),
				     pgc_text(&rows, 2), "store %s, incarnation %u", code,
				     incarnation->key.incarnation);
		if (incarnation->released_no != 0 &&
		    (incarnation->ended_no == 0 ||
		     incarnation->released_no < incarnation->ended_no))
			check_differ(c, "incarnation", "stranded",
				     "released, though nobody decided it",
				     "store %s, incarnation %u", code,
				     incarnation->key.incarnation);
	}
	pgcursor_close(&rows);
}

static void check_debts(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	pgcursor_open(&rows, c->conn, "debts", "SELECT node, account, owed FROM trib.points_debt");
	while (pgcursor_next(&rows))
		refold_debt_at(&c->refold, (int32_t)pgc_int(&rows, 0), pgc_bytes(&rows, 1, &len))
			->found = pgc_int(&rows, 2);
	pgcursor_close(&rows);
	for (size_t i = 0; i < growing_n(&c->refold.debts); i++) {
		const struct refold_debt *d = growing_row(&c->refold.debts, i);
		char expected[24], found[24], account[ACCOUNT_TEXT_BYTES];

		if (d->owed == d->found)
			continue;
		snprintf(expected, sizeof(expected), "%" PRId64, d->owed);
		snprintf(found, sizeof(found), "%" PRId64, d->found);
		check_differ(c, "points_debt", expected, found,
			     "store %s, incarnation %u, account %s",
			     check_code(c, holder_node(d->key.holder)),
			     holder_incarnation(d->key.holder),
			     check_account_text(d->key.account, account));
	}
}

void check_incarnations(struct check_run *c)
{
	check_states(c);
	check_debts(c);
}
