/* Checks the audit log's chain of MACs (IC17): see action_chain.h. Called by check.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"
#include "hq/io/check/check_actions.sql.h"

#define CHECK "audit_log"

_Static_assert((int)CHAIN_SEQ == (int)ACTION_COLUMNS, "the statement has the columns of a MAC");

/* Row 0 must stand for exactly those rows that have no MAC of their own. */
static void check_first(struct check_run *c, const struct pgcursor *row)
{
	char mac[ACTION_MAC_TEXT_BYTES], expected[64], found[64];
	struct pgcursor older;
	const char *n;
	bool has_as_many;

	pgcursor_open(&older, c->conn, "older_actions", "%s", older_rows_sql);
	if (!pgcursor_next(&older))
		pg_die(c->conn, "older_actions");
	n = pgc_text(&older, OLDER_ROWS_N);
	has_as_many = strcmp(n, pgc_text(row, CHAIN_N_OLDER)) == 0;
	action_chain_first_mac(&c->keys, n, pgc_text(&older, OLDER_ROWS_DIGEST), mac);
	snprintf(expected, sizeof(expected), "%.20s from before the upgrade",
		 pgc_text(row, CHAIN_N_OLDER));
	snprintf(found, sizeof(found), "%.20s%s", n, has_as_many ? ", but changed" : "");
	if (!has_as_many || !pgc_null(row, CHAIN_ID) ||
	    (c->has_secret_keys && strcmp(mac, pgc_text(row, CHAIN_MAC)) != 0))
		check_differ(c, CHECK, expected, found, "rows without a MAC");
	pgcursor_close(&older);
}

/* mac_before is NULL if that row is missing. The MAC cannot be computed then. */
static void check_row(struct check_run *c, const struct pgcursor *row, const char *mac_before)
{
	const char *columns[ACTION_COLUMNS], *fault = NULL;
	char mac[ACTION_MAC_TEXT_BYTES];

	for (int i = 0; i < ACTION_COLUMNS; i++)
		columns[i] = pgc_null(row, i) ? NULL : pgc_text(row, i);
	columns[ACTION_MAC_BEFORE] = mac_before;
	action_chain_mac(&c->keys, columns, mac);
	if (pgc_int(row, CHAIN_HAS_ROW) == 0)
		fault = "missing";
	else if (mac_before != NULL && c->has_secret_keys &&
		 strcmp(mac, pgc_text(row, CHAIN_MAC)) != 0)
		fault = "changed";
	if (fault != NULL)
		check_differ(c, CHECK, "as HQ wrote it", fault, "row %s, of call %s",
			     pgc_text(row, CHAIN_SEQ_TEXT), pgc_text(row, CHAIN_ID));
}

/* Check the rows from first_seq on. The row before it only supplies its MAC. */
static void check_chain(struct check_run *c, int64_t first_seq)
{
	char mac_before[ACTION_MAC_TEXT_BYTES] = "";
	int64_t last_seq = first_seq > 0 ? first_seq - 2 : -1;
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "actions", chain_sql,
		      first_seq > 0 ? (long long)first_seq - 1 : -(long long)INT64_MAX);
	while (pgcursor_next(&rows)) {
		int64_t seq = pgc_int(&rows, CHAIN_SEQ);

		if (seq <= last_seq) {
			check_differ(c, CHECK, "nothing", "a row that HQ did not write",
				     "row %" PRId64, seq);
			continue;
		}
		if (seq - 1 > last_seq)
			check_differ(c, CHECK, "as HQ wrote them", "missing",
				     "rows %" PRId64 " to %" PRId64, last_seq + 1, seq - 1);
		if (seq == 0 && first_seq == 0)
			check_first(c, &rows);
		else if (seq >= first_seq)
			check_row(c, &rows, seq - 1 == last_seq ? mac_before : NULL);
		snprintf(mac_before, sizeof(mac_before), "%s", pgc_text(&rows, CHAIN_MAC));
		last_seq = seq;
	}
	pgcursor_close(&rows);
}

static void check_noted(struct check_run *c)
{
	struct pgcursor row;
	char found[64];

	pgcursor_open(&row, c->conn, "noted_action", noted_sql, (long long)c->last_action.seq);
	if (pgcursor_next(&row) && strcmp(pgc_text(&row, NOTED_MAC), c->last_action.mac) != 0) {
		snprintf(found, sizeof(found), "the log ends at row %" PRId64,
			 pgc_int(&row, NOTED_LAST_SEQ));
		check_differ(c, CHECK, "as noted in " ACTION_LAST_FILE,
			     pgc_null(&row, NOTED_MAC) ? found : "another row", "row %" PRId64,
			     c->last_action.seq);
	}
	pgcursor_close(&row);
}

void check_actions(struct check_run *c)
{
	int64_t first_seq = 0;
	struct pgcursor row;

	if (c->goes_on) {
		pgcursor_open(&row, c->conn, "changed_actions", first_changed_sql, c->changed,
			      c->changed, c->changed, c->changed, c->changed);
		first_seq = pgcursor_next(&row) ? pgc_int(&row, 0) : 0;
		pgcursor_close(&row);
	}
	check_chain(c, first_seq);
	if (c->last_action.seq >= 0)
		check_noted(c);
}
