#include "hq/io/books/book_fill.h"

#include <string.h>

#include "common/core/ledger/tier_status.h"

#define EACH_RECEIPT(r)                                                                       \
	for (size_t i_ = 0; i_ < g->receipts.n; i_++)                                         \
		for (const struct receipt_sum *r = cells_sorted(&g->receipts, i_); r != NULL; \
		     r = NULL)

static void put_returned(struct pg_buffer *b, const Trib__V1__Returned *x)
{
	static uint8_t bytes[ENTRY_MAX_BYTES]; /* it was part of an entry */

	if (x != NULL)
		pg_field(b, bytes, trib__v1__returned__pack(x, bytes));
	else
		pg_field_null(b);
}

bool book_fill_receipts(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = g->receipts.n;

	b = pg_array(p, PG_INT4, n);
	EACH_RECEIPT(r)
	pg_field_i32(b, r->key.store);
	b = pg_array(p, PG_INT4, n);
	EACH_RECEIPT(r)
	pg_field_i32(b, (int32_t)r->key.incarnation);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->key.seq);
	b = pg_array(p, PG_INT2, n);
	EACH_RECEIPT(r)
	pg_field_i16(b, r->kind);
	b = pg_array(p, PG_UUID, n);
	EACH_RECEIPT(r)
	{
		if (r->is_walk_in)
			pg_field_null(b);
		else
			pg_field(b, r->account, ACCOUNT_ID_BYTES);
	}
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->refunded);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->min_refunded);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->max_refunded);
	b = pg_array(p, PG_INT4, n);
	EACH_RECEIPT(r)
	pg_field_i32(b, r->by);
	b = pg_array(p, PG_INT8, n); /* null: not handed over */
	EACH_RECEIPT(r)
	{
		if (r->is_handed_over)
			pg_field_i64(b, r->handed);
		else
			pg_field_null(b);
	}
	b = pg_array(p, PG_BYTEA, n);
	EACH_RECEIPT(r)
	put_returned(b, r->returned);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->points);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->min_points);
	b = pg_array(p, PG_INT8, n);
	EACH_RECEIPT(r)
	pg_field_i64(b, r->max_points);
	pg_value_i64(p, (int64_t)n);
	return n > 0;
}

/* Append the row's tiers to the three columns unless these are NULL, and count them. */
static size_t put_tiers(const struct tier_row *row, struct pg_buffer **columns)
{
	char *const *paid = NULL;
	size_t n_paid = row->is_given ? 0 : entry_paid_tiers(row->entry, &paid);
	size_t n = n_paid + (row->tier != NULL);

	for (size_t i = 0; columns != NULL && i < n; i++) {
		const char *tier = i < n_paid ? paid[i] : row->tier;

		pg_field(columns[0], row->entry->account.data, ACCOUNT_ID_BYTES);
		pg_field(columns[1], tier, strlen(tier));
		pg_field_i32(columns[2], row->is_given ? row->entry->node : 0);
	}
	return n;
}

bool book_fill_tiers(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *columns[3];
	size_t n = 0;

	for (size_t i = 0; i < g->n_tiers; i++)
		n += put_tiers(&g->tiers[i], NULL);
	if (n == 0)
		return false;
	columns[0] = pg_array(p, PG_UUID, n);
	columns[1] = pg_array(p, PG_TEXT, n);
	columns[2] = pg_array(p, PG_INT4, n);
	for (size_t i = 0; i < g->n_tiers; i++)
		(void)put_tiers(&g->tiers[i], columns);
	return true;
}

bool book_fill_undone(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = g->n_reversals;
	struct pg_buffer *stores = pg_array(p, PG_INT4, n), *incarnations = pg_array(p, PG_INT4, n);
	struct pg_buffer *seqs = pg_array(p, PG_INT8, n), *accounts = pg_array(p, PG_UUID, n);
	struct pg_buffer *kinds = pg_array(p, PG_INT4, n), *whats = pg_array(p, PG_INT4, n);
	struct pg_buffer *bytes = pg_array(p, PG_BYTEA, n);

	for (size_t i = 0; i < n; i++) {
		const struct journal_row *x = g->reversals[i];
		const Trib__V1__Reversal *r = x->entry->reversal;

		pg_field_i32(stores, x->store);
		pg_field_i32(incarnations, (int32_t)r->of_incarnation);
		pg_field_i64(seqs, (int64_t)r->of_seq);
		if (x->entry->has_account)
			pg_field(accounts, x->entry->account.data, ACCOUNT_ID_BYTES);
		else
			pg_field_null(accounts);
		pg_field_i32(kinds, kind_number(kind_undone(r)));
		pg_field_i32(whats, (int32_t)r->what_case);
		pg_field(bytes, x->bytes, x->len);
	}
	pg_value_i64(p, (int64_t)n);
	return n > 0;
}

/* ---- grants that arrived ---- */

#define EACH_COVERING(c)                                                                  \
	for (const struct cursor_row *c = g->cursors; c < g->cursors + g->n_cursors; c++) \
		if (c->n_covered > 0)

bool book_fill_covered(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = 0, n_slices = 0;
	struct pg_buffer *b;

	EACH_COVERING(c)
	{
		n++;
		n_slices += c->n_covered;
	}
	b = pg_array(p, PG_INT4, n);
	EACH_COVERING(c)
	pg_field_i32(b, c->store);
	b = pg_array(p, PG_INT4, n);
	EACH_COVERING(c)
	pg_field_i32(b, (int32_t)c->incarnation);
	b = pg_array(p, PG_INT8, n);
	EACH_COVERING(c)
	pg_field_i64(b, (int64_t)c->covered_seq);
	pg_value_i64(p, (int64_t)n_slices);
	return n > 0;
}

static void put_note(struct pg_buffer *b, const struct cursor_row *c, const struct rules_note *note)
{
	if (note->seq == 0)
		return;
	pg_field_i64(b, c->store);
	pg_field_i64(b, c->incarnation);
	pg_field_i64(b, (int64_t)note->seq);
	pg_field_i64(b, (int64_t)note->version);
	pg_field_i64(b, note == &c->unpriced);
}

/* One array, with the five arguments of trib.note_rules() for each note. */
bool book_fill_rules_notes(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = 0;

	for (size_t i = 0; i < g->n_cursors; i++)
		n += (size_t)(g->cursors[i].unpriced.seq != 0) + (g->cursors[i].replaced.seq != 0);
	b = pg_array(p, PG_INT8, 5 * n);
	for (size_t i = 0; i < g->n_cursors; i++) {
		put_note(b, &g->cursors[i], &g->cursors[i].unpriced);
		put_note(b, &g->cursors[i], &g->cursors[i].replaced);
	}
	return n > 0;
}

/* ---- sums ---- */

#define EACH_POSTING(s)                                                                       \
	for (size_t i_ = 0; i_ < g->postings.n; i_++)                                         \
		for (const struct posting_sum *s = cells_sorted(&g->postings, i_); s != NULL; \
		     s = NULL)

#define EACH_TOTAL(s)                               \
	for (size_t i_ = 0; i_ < g->totals.n; i_++) \
		for (const struct total_sum *s = cells_sorted(&g->totals, i_); s != NULL; s = NULL)

static bool put_totals(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = g->totals.n;

	b = pg_array(p, PG_INT4, n);
	EACH_TOTAL(s)
	pg_field_i32(b, s->key.store);
	b = pg_array(p, PG_DATE, n);
	EACH_TOTAL(s)
	pg_field_i32(b, pg_date(s->key.business_day));
	b = pg_array(p, PG_INT2, n);
	EACH_TOTAL(s)
	pg_field_i16(b, s->key.kind);
	b = pg_array(p, PG_INT2, n);
	EACH_TOTAL(s)
	pg_field_i16(b, s->key.tender);
	b = pg_array(p, PG_INT2, n);
	EACH_TOTAL(s)
	pg_field_i16(b, s->key.unit);
	b = pg_array(p, PG_INT8, n);
	EACH_TOTAL(s)
	pg_field_i64(b, s->count);
	b = pg_array(p, PG_INT8, n);
	EACH_TOTAL(s)
	pg_field_i64(b, s->amount);
	return n > 0;
}

bool book_fill_postings(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *b;
	size_t n = g->postings.n;

	b = pg_array(p, PG_INT4, n);
	EACH_POSTING(s)
	pg_field_i32(b, s->key.store);
	b = pg_array(p, PG_DATE, n);
	EACH_POSTING(s)
	pg_field_i32(b, pg_date(s->key.business_day));
	b = pg_array(p, PG_INT2, n);
	EACH_POSTING(s)
	pg_field_i16(b, s->key.account);
	b = pg_array(p, PG_INT4, n);
	EACH_POSTING(s)
	pg_field_i32(b, s->key.party1);
	b = pg_array(p, PG_INT4, n);
	EACH_POSTING(s)
	pg_field_i32(b, s->key.party2);
	b = pg_array(p, PG_INT2, n);
	EACH_POSTING(s)
	pg_field_i16(b, s->key.unit);
	b = pg_array(p, PG_INT8, n);
	EACH_POSTING(s)
	pg_field_i64(b, s->debit);
	b = pg_array(p, PG_INT8, n);
	EACH_POSTING(s)
	pg_field_i64(b, s->credit);
	return put_totals(g, p) || n > 0;
}
