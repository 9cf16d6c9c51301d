/* Compares the tables behind book.stock and book.stock_movement with the entries. Called by check.c, and
 * for each entry by check_journal.c and check_repairs.c. Only a full proof does this, as in check_shifts.c.
 *
 * A store may have millions of movements. So each article has one sum: a row adds its hash times its
 * quantity, and an entry's movement subtracts that again. The hashes have a new key in each run, so nobody
 * can choose rows that cancel each other. SQL then checks what follows from the movements (B190). */
#include <inttypes.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/stock.h"
#include "hq/io/check/check_run.h"
#include "hq/io/check/check_stock.sql.h"

#define TEXT_BYTES 512
#define NOTES "" /* in place of an SKU: the sum of trib.stock_note */

struct article_key {
	char sku[STOCK_SKU_MAX + 2]; /* a text that was cut is still longer than any SKU */
};

struct article {
	struct article_key key;
	uint64_t sum;
};

/* `rows` counts a row also if its quantity is 0. It is 0 for an order's lines, since those of one
 * article share a row. */
static void add(struct check_run *c, const char *sku, const char *text, int64_t qty, int64_t rows)
{
	struct article_key key = { "" };
	uint64_t hash[2];

	memcpy(key.sku, sku, strnlen(sku, sizeof(key.sku) - 1));
	crypto_shorthash_siphashx24((uint8_t *)hash, (const uint8_t *)text, strlen(text),
				    c->stock.hash_key);
	((struct article *)growing_at(&c->stock.articles, &key))->sum +=
		(hash[0] | 1) * (uint64_t)qty + hash[1] * (uint64_t)rows;
}

void check_stock_begin_store(struct check_run *c, const struct check_store *s)
{
	struct pgcursor rows;

	if (c->goes_on)
		return;
	c->stock.is_checked = true;
	growing_init(&c->stock.articles, c->refold.grower, sizeof(struct article),
		     sizeof(struct article_key));
	crypto_shorthash_keygen(c->stock.hash_key);
	if (!s->has_stock_rows)
		return;
	if (c->skips_proven) {
		add(c, NOTES, "", 0, 0); /* for read_sale() */
		return;
	}
	pgcursor_open(&rows, c->conn, "stock", stock_rows_sql, s->store);
	while (pgcursor_next(&rows))
		add(c, pgc_text(&rows, STOCK_ROWS_SKU), pgc_text(&rows, STOCK_ROWS_TEXT),
		    pgc_int(&rows, STOCK_ROWS_QTY), pgc_int(&rows, STOCK_ROWS_IS_RECORD));
	pgcursor_close(&rows);
}

/* The sale whose lines e brings back, for trib__v1__entry__free_unpacked(); or NULL. It costs a query, which
 * a store without stock is spared. */
static Trib__V1__Entry *read_sale(struct check_run *c, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *r = stock_refund_of(e);

	if (r == NULL || growing_n(&c->stock.articles) == 0)
		return NULL;
	return check_read_entry(c, (struct report_ref){ e->node, r->of_incarnation, r->of_seq });
}

static const char *or_empty(const char *text)
{
	return text != NULL ? text : "";
}

void check_stock(struct check_run *c, const Trib__V1__Entry *e)
{
	bool is_record = e->body_case == TRIB__V1__ENTRY__BODY_STOCK && !stock_is_of_prices(e);
	uint64_t position = (uint64_t)e->incarnation << 32 | e->seq;
	char text[TEXT_BYTES];
	struct stock_movement m;
	Trib__V1__Entry *sale;
	size_t next = 0;

	if (!c->stock.is_checked || !check_is_summed(c, e))
		return;
	sale = read_sale(c, e);
	while (stock_next_movement(e, sale, &next, &m)) {
		snprintf(text, sizeof(text), "%" PRIu64 " %s %d %" PRId64 " %" PRId64, position,
			 stock_cause_name(m.cause), e->business_day, e->wall_ms, m.queued_milli);
		add(c, m.sku, text, -m.qty_milli, is_record ? -1 : 0);
	}
	trib__v1__entry__free_unpacked(sale, NULL);
	if (!is_record ||
	    (e->operator_ == NULL && e->approved_by == NULL && e->stock->reason == NULL))
		return;
	snprintf(text, sizeof(text), "%" PRIu64 "\n%s\n%s\n%s", position, or_empty(e->operator_),
		 or_empty(e->approved_by), or_empty(e->stock->reason));
	add(c, NOTES, text, 0, -1);
}

void check_stock_of_store(struct check_run *c, const struct check_store *s)
{
	struct growing *articles = &c->stock.articles;
	struct pgcursor rows;

	if (!c->stock.is_checked)
		return;
	c->stock.is_checked = false;
	for (size_t i = 0; i < growing_n(articles); i++) {
		const struct article *x = growing_row(articles, i);

		if (x->sum != 0 && c->skips_proven) /* DP7 */
			c->full_proof_reason = "rows_changed";
		else if (x->sum != 0 && strcmp(x->key.sku, NOTES) == 0)
			check_differ(c, "stock_note", "the entries' texts", "others", "store %s",
				     s->code);
		else if (x->sum != 0)
			check_differ(c, "stock_movement", "the entries' movements", "others",
				     "store %s, article %s", s->code, x->key.sku);
	}
	growing_finish(articles);
	if (!s->has_stock_rows)
		return;
	pgcursor_open(&rows, c->conn, "levels", wrong_levels_sql, s->store);
	while (pgcursor_next(&rows))
		check_differ(c, "stock_level", pgc_text(&rows, WRONG_LEVELS_EXPECTED),
			     pgc_text(&rows, WRONG_LEVELS_FOUND), "store %s, article %s", s->code,
			     pgc_text(&rows, WRONG_LEVELS_SKU));
	pgcursor_close(&rows);
}
