/* Compares trib.transfer with HQ's entries, because a changed row would send refunds to another member. Called
 * by check_items.c.
 *
 * Each proof reads the whole table. A row counts for the digest when its entry is folded. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "hq/core/card_change.h"
#include "hq/io/check/check_run.h"
#include "hq/io/check/check_transfers.sql.h"

#define TEXT_BYTES 256

struct transfer_row {
	uint64_t no; /* the key */
	char text[TEXT_BYTES];
	uint64_t hash;
	bool is_decided; /* by an entry of this proof */
};

void check_transfers_load(struct check_run *c)
{
	struct pgcursor rows;

	growing_init(&c->transfers, c->refold.grower, sizeof(struct transfer_row),
		     sizeof(uint64_t));
	check_daily_limit(c, &c->transfers);
	pgcursor_open(&rows, c->conn, "transfer", transfers_sql);
	while (pgcursor_next(&rows)) {
		uint64_t no = (uint64_t)pgc_int(&rows, TRANSFERS_NO);
		struct transfer_row *x = growing_at(&c->transfers, &no);

		snprintf(x->text, sizeof(x->text), "%s", pgc_text(&rows, TRANSFERS_TEXT));
		x->hash = (uint64_t)pgc_int(&rows, TRANSFERS_HASH);
	}
	pgcursor_close(&rows);
}

void check_transfer(struct check_run *c, const Trib__V1__Entry *e)
{
	const Trib__V1__Transfer *t = transfer_of(e);
	char text[TEXT_BYTES], giver[ACCOUNT_TEXT_BYTES], receiver[ACCOUNT_TEXT_BYTES];
	struct transfer_row *x;

	if (t == NULL)
		return;
	snprintf(text, sizeof(text),
		 "%s %s %d %s %" PRId64 " %" PRId64 " %" PRId64 " %d %u %" PRIu64 " %d",
		 check_account_text(e->account.data, giver),
		 check_account_text(t->receiver.data, receiver), t->day, t->item, t->quantity,
		 t->amount, t->lot, t->of_node, t->of_incarnation, t->of_seq, t->days_used);
	x = growing_find(&c->transfers, &e->decision->no);
	if (x != NULL) {
		x->is_decided = true;
		c->proof.digests[TABLE_TERMS] ^= x->hash;
	}
	if (x == NULL || strcmp(text, x->text) != 0)
		check_differ(c, "transfer", text, x != NULL ? x->text : "nothing",
			     "decision %" PRIu64, e->decision->no);
}

void check_transfers_end(struct check_run *c)
{
	for (struct growing_scan scan = { 0 };
	     check_folds_all(c) && growing_next(&c->transfers, &scan);) {
		const struct transfer_row *x = scan.row;

		if (!x->is_decided)
			check_differ(c, "transfer", "nothing", x->text, "decision %" PRIu64, x->no);
	}
}
