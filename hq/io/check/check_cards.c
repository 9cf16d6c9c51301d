/* Compares cards, merges and what was taken over with HQ's decisions. Called by check.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/check/check_run.h"
#include "hq/io/check/check_cards.sql.h"

#define TEXT_BYTES 448

static const char *describe(struct check_run *c, const struct refold_decided *d,
			    const uint8_t *root, char ret[TEXT_BYTES])
{
	char of[ACCOUNT_TEXT_BYTES], into[ACCOUNT_TEXT_BYTES];
	uint8_t named[ACCOUNT_ID_BYTES];
	int n = snprintf(
		ret, TEXT_BYTES,
		"state %d by decision %" PRIu64 ", names %s, part of %s, PIN by %" PRIu64 "%s",
		(int)d->state, d->no,
		check_account_text(d->no != 0 ? refold_root(&c->refold, d->account, named) : root,
				   of),
		check_account_text(root, into), d->pin_no, d->is_closed ? ", closed" : "");

	if (d->is_taken_over || d->is_card_taken || d->is_waiting || d->is_sent_back)
		n += snprintf(ret + n, TEXT_BYTES - (size_t)n,
			      ", taken over %d/%d, back %d, old system %d, in %" PRId64 "/%" PRId64
			      "/%" PRId64 ", out %" PRId64 "/%" PRId64 "/%" PRId64,
			      d->is_taken_over, d->is_card_taken, d->is_sent_back,
			      d->is_waiting || d->is_sent_back ? d->store : -1, d->taken[0],
			      d->taken[1], d->taken[2], d->returned[0], d->returned[1],
			      d->returned[2]);
	if (d->is_card_taken && n < TEXT_BYTES)
		snprintf(ret + n, TEXT_BYTES - (size_t)n,
			 ", by decision %" PRIu64 " for %s at %d/%d", d->taken_no,
			 check_account_text(d->takeover.account, of), d->takeover.store,
			 d->takeover.is_waiting);
	return ret;
}

static void compare(struct check_run *c, const uint8_t *id, const struct refold_decided *found,
		    const uint8_t *found_root)
{
	const struct refold_decided d =
		*(struct refold_decided *)growing_at(&c->refold.decided, id);
	uint8_t root[ACCOUNT_ID_BYTES];
	char want[TEXT_BYTES], have[TEXT_BYTES], name[ACCOUNT_TEXT_BYTES];

	if (strcmp(describe(c, &d, refold_root(&c->refold, id, root), want),
		   describe(c, found, found_root, have)) != 0)
		check_differ(c, "card", want, have, "card %s", check_account_text(id, name));
}

static void compare_row(struct check_run *c, const struct pgcursor *row)
{
	struct refold_decided found = {
		.no = (uint64_t)pgc_int(row, DECIDED_NO),
		.state = (enum card_state)pgc_int(row, DECIDED_STATE),
		.pin_no = (uint64_t)pgc_int(row, DECIDED_PIN_NO),
		.is_taken_over = pgc_int(row, DECIDED_IS_TAKEN_OVER),
		.store = (int32_t)pgc_int(row, DECIDED_OLD_SYSTEM),
		.is_waiting = pgc_int(row, DECIDED_OLD_SYSTEM) >= 0,
		.is_sent_back = pgc_int(row, DECIDED_IS_SENT_BACK),
		.is_closed = pgc_int(row, DECIDED_IS_CLOSED),
		.is_card_taken = !pgc_null(row, DECIDED_PRINCIPAL),
	};
	size_t len;
	struct refold_decided *d = growing_at(&c->refold.decided, pgc_bytes(row, DECIDED_ID, &len));

	d->is_seen = true;
	check_note_row(c, TABLE_DECIDED, &d->row_hash, row, DECIDED_HASH);
	if (found.no != 0)
		memcpy(found.account, pgc_bytes(row, DECIDED_ACCOUNT, &len), ACCOUNT_ID_BYTES);
	for (int i = 0; i < 3 && found.is_card_taken; i++) {
		found.taken[i] = pgc_int(row, DECIDED_PRINCIPAL + i);
		found.returned[i] = pgc_int(row, DECIDED_BACK_PRINCIPAL + i);
	}
	if (found.is_card_taken) {
		found.taken_no = (uint64_t)pgc_int(row, DECIDED_TAKEN_NO);
		memcpy(found.takeover.account, pgc_bytes(row, DECIDED_TAKEN_ACCOUNT, &len),
		       ACCOUNT_ID_BYTES);
		found.takeover.store = (int32_t)pgc_int(row, DECIDED_TAKEN_STORE);
		found.takeover.is_waiting = pgc_int(row, DECIDED_TAKEN_IS_WAITING);
	}
	compare(c, pgc_bytes(row, DECIDED_ID, &len), &found, pgc_bytes(row, DECIDED_ROOT, &len));
}

/* B83. One of these rows is compared with the entry that issued the lot. */
static void check_inherited_terms(struct check_run *c)
{
	struct pgcursor rows;

	pgcursor_open(&rows, c->conn, "inherited", inherited_sql);
	while (pgcursor_next(&rows))
		check_differ(c, "holding_terms", "the same in merged accounts", "others",
			     "lot %" PRId64, pgc_int(&rows, INHERITED_LOT));
	pgcursor_close(&rows);
}

/* Read the rows that have changed in the books, and those that entries have named. */
static void open_changed(struct check_run *c, struct pgcursor *ret)
{
	struct sqltext ids = { 0 };

	for (size_t i = 0; i < growing_n(&c->refold.decided); i++)
		sqltext_item_uuid(&ids, growing_row(&c->refold.decided, i));
	sqltext_array_end(&ids);
	pgcursor_open(ret, c->conn, "decided", decided_changed_sql, ids.data, c->changed,
		      c->changed);
	sqltext_finish(&ids);
}

void check_cards(struct check_run *c)
{
	size_t n = growing_n(
		&c->refold.decided); /* those that are added from now on are only looked up */
	struct pgcursor rows;

	if (c->goes_on)
		open_changed(c, &rows);
	else
		pgcursor_open(&rows, c->conn, "decided", decided_sql);
	while (pgcursor_next(&rows))
		compare_row(c, &rows);
	pgcursor_close(&rows);
	for (struct growing_scan scan = { 0 };
	     (!c->goes_on || scan.n < n) && growing_next(&c->refold.decided, &scan);) {
		const struct refold_decided d = *(const struct refold_decided *)scan.row;

		if (!d.is_seen)
			compare(c, d.id, &(struct refold_decided){ 0 }, d.id);
	}
	check_inherited_terms(c);
}
