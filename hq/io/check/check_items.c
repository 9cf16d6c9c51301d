/* Compares trib.lot_terms with what entries say of their lots' items (EN1). Called by check.c, and for each
 * entry by check_journal.c and check_repairs.c.
 *
 * Any entry may name any lot, so each proof reads the whole table. A row counts for the table's digest when
 * the entry that issues its lot is folded. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/items.h"
#include "hq/io/check/check_items.sql.h"
#include "hq/io/check/check_run.h"

#define ITEM_TEXT_BYTES 160

struct terms_row {
	int64_t lot; /* the key */
	uint8_t account[ACCOUNT_ID_BYTES];
	struct lot_item item;
	uint64_t hash;
	bool is_issued; /* by an entry of this proof */
};

void check_items_load(struct check_run *c)
{
	struct pgcursor rows;
	size_t len;

	growing_init(&c->items, c->refold.grower, sizeof(struct terms_row), sizeof(int64_t));
	check_daily_limit(c, &c->items);
	c->has_items = true;
	pgcursor_open(&rows, c->conn, "lot_terms", terms_sql);
	while (pgcursor_next(&rows)) {
		int64_t lot = pgc_int(&rows, TERMS_LOT);
		struct terms_row *x = growing_at(&c->items, &lot);

		memcpy(x->account, pgc_bytes(&rows, TERMS_ACCOUNT, &len), ACCOUNT_ID_BYTES);
		snprintf(x->item.id, sizeof(x->item.id), "%s", pgc_text(&rows, TERMS_ITEM));
		x->item.per_use = pgc_int(&rows, TERMS_PER_USE);
		x->item.last_day = pgc_null(&rows, TERMS_LAST_DAY) ?
					   LOT_NEVER :
					   pgc_date(&rows, TERMS_LAST_DAY);
		x->hash = (uint64_t)pgc_int(&rows, TERMS_HASH);
	}
	pgcursor_close(&rows);
	check_transfers_load(c);
}

static const char *item_text(const struct lot_item *item, char ret[ITEM_TEXT_BYTES])
{
	char day[16];

	if (item->per_use == 0)
		return "no package";
	snprintf(ret, ITEM_TEXT_BYTES, "%s, %" PRId64 " a use, until %s", item->id, item->per_use,
		 item->last_day == LOT_NEVER ? "never" : check_day_text(item->last_day, day));
	return ret;
}

static void differ(struct check_run *c, int64_t lot, const struct lot_item *expected,
		   const struct lot_item *found)
{
	char x[ITEM_TEXT_BYTES], y[ITEM_TEXT_BYTES];

	check_differ(c, "holding_terms", item_text(expected, x), item_text(found, y),
		     "lot %" PRId64, lot);
}

static bool issues(const Trib__V1__Entry *e, const Trib__V1__SliceEffect *f)
{
	return f->lot == lot_id(e->node, e->incarnation, e->seq) ||
	       e->body_case == TRIB__V1__ENTRY__BODY_ISSUED ||
	       e->body_case == TRIB__V1__ENTRY__BODY_COUPON_ISSUED;
}

void check_items(struct check_run *c, const Trib__V1__Entry *e)
{
	static const struct lot_item none;

	if (c->has_items)
		check_transfer(c, e);
	for (size_t i = 0; c->has_items && i < e->n_effects; i++) {
		const Trib__V1__SliceEffect *f = e->effects[i];
		struct terms_row *x = f->lot > 0 ? growing_find(&c->items, &f->lot) : NULL;
		struct lot_item said;

		/* Most entries of HQ have no terms. */
		if (!effect_has_item(f) && (x == NULL || e->node == 0))
			continue;
		said = effect_has_item(f) ? item_of_terms(f->terms) : none;
		if (x != NULL && issues(e, f)) {
			x->is_issued = true;
			c->proof.digests[TABLE_TERMS] ^= x->hash;
			if (memcmp(x->account, e->account.data, ACCOUNT_ID_BYTES) != 0)
				x = NULL;
		}
		if (x == NULL || !item_is_same(&said, &x->item))
			differ(c, f->lot, &said, x != NULL ? &x->item : &none);
	}
}

void check_items_end(struct check_run *c)
{
	static const struct lot_item none;

	check_transfers_end(c);
	for (struct growing_scan scan = { 0 };
	     check_folds_all(c) && growing_next(&c->items, &scan);) {
		const struct terms_row *x = scan.row;

		if (!x->is_issued)
			differ(c, x->lot, &none, &x->item);
	}
}
