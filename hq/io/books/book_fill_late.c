/* Fills the parameters of the statements that late entries need. Called through book_sqls. */
#include <stdio.h>
#include <string.h>

#include "hq/io/books/book_fill.h"

bool book_fill_excess(const struct ingest_group *g, struct pg_params *p)
{
	size_t n = g->late != NULL ? g->late->n_effects : 0;
	struct pg_buffer *accounts = pg_array(p, PG_UUID, n), *lots = pg_array(p, PG_INT8, n);
	struct pg_buffer *fen = pg_array(p, PG_INT8, n);

	for (size_t i = 0; i < n; i++) {
		pg_field(accounts, g->late->account.data, ACCOUNT_ID_BYTES);
		pg_field_i64(lots, g->late->effects[i]->lot);
		pg_field_i64(fen, late_excess(g->late, g->verdict, i));
	}
	return n > 0;
}

/* Points debt has the lot 0. */
bool book_fill_lacked(const struct ingest_group *g, struct pg_params *p)
{
	const Trib__V1__Entry *v = g->verdict;
	struct pg_buffer *lots, *principals, *bonuses;

	if (g->late == NULL || (v->n_effects == 0 && v->points_owed == 0))
		return false;
	lots = pg_array(p, PG_INT8, v->n_effects + 1);
	principals = pg_array(p, PG_INT8, v->n_effects + 1);
	bonuses = pg_array(p, PG_INT8, v->n_effects + 1);
	for (size_t i = 0; i < v->n_effects; i++) {
		pg_field_i64(lots, v->effects[i]->lot);
		pg_field_i64(principals, v->effects[i]->principal);
		pg_field_i64(bonuses, v->effects[i]->bonus);
	}
	pg_field_i64(lots, 0);
	pg_field_i64(principals, v->points_owed);
	pg_field_i64(bonuses, 0);
	pg_field(pg_array(p, PG_UUID, 1), v->account.data, ACCOUNT_ID_BYTES);
	pg_value_i64(p, entry_holder(g->late));
	pg_value_i64(p, v->booked_late->missing == TRIB__V1__MISSING__MISSING_LOST);
	return true;
}

bool book_fill_receipt_left(const struct ingest_group *g, struct pg_params *p)
{
	struct receipt_change c;

	if (g->late == NULL || !g->verdict->booked_late->is_receipt_gone ||
	    !receipt_change_of(g->late, &c))
		return false;
	pg_value_i64(p, c.key.store);
	pg_value_i64(p, c.key.incarnation);
	pg_value_i64(p, c.key.seq);
	pg_value_i64(p, holder_of(g->late->node, g->late->incarnation));
	pg_value_i64(p, c.amount);
	pg_value_i64(p, late_points_back(g->late));
	pg_value_i64(p, g->late->body_case == TRIB__V1__ENTRY__BODY_RECEIPT_HANDED_OVER);
	return true;
}

/* The verb of the order that e takes or, below 0, that it cancels without having seen it; else 0. */
static int order_of(const Trib__V1__Entry *e)
{
	if (e->order_no == NULL)
		return 0;
	if (e->body_case == TRIB__V1__ENTRY__BODY_ORDER_CANCELLED &&
	    !e->order_cancelled->has_of_seq && order_verb_is_known(e->cancels))
		return -(int)e->cancels;
	return entry_order_verb(e);
}

bool book_fill_late(const struct ingest_group *g, struct pg_params *p)
{
	const Trib__V1__Entry *e = g->late, *v = g->verdict;
	int64_t value = 0, points = 0;

	if (e == NULL)
		return false;
	for (size_t i = 0;
	     i < v->n_effects && v->booked_late->missing == TRIB__V1__MISSING__MISSING_LOST; i++) {
		if (v->effects[i]->unit != TRIB__V1__UNIT__UNIT_USES)
			*(v->effects[i]->unit == TRIB__V1__UNIT__UNIT_POINTS ? &points : &value) +=
				v->effects[i]->principal + v->effects[i]->bonus;
	}
	pg_value_i64(p, e->node);
	pg_value_i64(p, e->incarnation);
	pg_value_i64(p, (int64_t)e->seq);
	pg_value_i64(p, entry_holder(e));
	pg_value_i64(p, order_of(e));
	pg_value_i64(p, value);
	pg_value_i64(p, points);
	pg_value_i64(p, v->booked_late->refunded_twice);
	pg_value_i64(p, v->points_owed);
	return true;
}

/* Only a later incarnation can take again, or cancel, an order that a late entry has. */
static bool may_be_double(const struct journal_row *row)
{
	return row->incarnation > 1 && row->entry != NULL && order_of(row->entry) != 0;
}

bool book_fill_later_orders(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *stores, *incarnations, *seqs, *verbs, *orders;
	size_t n = 0;

	for (size_t i = 0; i < g->n_rows && g->late == NULL; i++)
		n += may_be_double(&g->rows[i]);
	if (n == 0)
		return false;
	stores = pg_array(p, PG_INT4, n);
	incarnations = pg_array(p, PG_INT4, n);
	seqs = pg_array(p, PG_INT8, n);
	verbs = pg_array(p, PG_INT2, n);
	orders = pg_array(p, PG_TEXT, n);
	for (const struct journal_row *row = g->rows; row < g->rows + g->n_rows; row++) {
		if (!may_be_double(row))
			continue;
		pg_field_i32(stores, row->store);
		pg_field_i32(incarnations, (int32_t)row->incarnation);
		pg_field_i64(seqs, (int64_t)row->seq);
		pg_field_i16(verbs, (int16_t)order_of(row->entry));
		pg_field(orders, row->entry->order_no, strlen(row->entry->order_no));
	}
	return true;
}
