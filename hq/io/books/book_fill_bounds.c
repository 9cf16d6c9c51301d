/* Fills the parameters of the statements that limit what a dishonest host can book. Called through
 * book_sqls. */
#include "hq/io/books/book_fill.h"

#include <string.h>

#include "hq/core/put_back.h"

bool book_fill_returned(const struct ingest_group *g, struct pg_params *p)
{
	const struct holding_delta *all = (const void *)g->holdings.rows;
	struct pg_buffer *holders, *accounts, *lots, *fen;
	size_t n = 0;

	for (size_t i = 0; i < g->holdings.n; i++)
		n += all[i].returned != 0;
	if (n == 0)
		return false;
	holders = pg_array(p, PG_INT4, n);
	accounts = pg_array(p, PG_UUID, n);
	lots = pg_array(p, PG_INT8, n);
	fen = pg_array(p, PG_INT8, n);
	for (const struct holding_delta *d = all; d < all + g->holdings.n; d++) {
		if (d->returned == 0)
			continue;
		pg_field_i32(holders, d->key.node);
		pg_field(accounts, d->key.account, ACCOUNT_ID_BYTES);
		pg_field_i64(lots, d->key.lot);
		pg_field_i64(fen, d->returned);
	}
	return true;
}

static void begin_numbers(struct pg_params *p, struct pg_buffer **columns, size_t n_columns,
			  size_t n_rows)
{
	for (size_t i = 0; i < n_columns; i++)
		columns[i] = pg_array(p, PG_INT8, n_rows);
}

static void put_numbers(struct pg_buffer **columns, size_t n_columns, const int64_t *row)
{
	for (size_t i = 0; i < n_columns; i++)
		pg_field_i64(columns[i], row[i]);
}

static void put_row_back(void *columns, struct put_back x)
{
	put_numbers(columns, 6,
		    (const int64_t[]){ x.receipt.store, x.receipt.incarnation, x.receipt.seq, x.lot,
				       x.fen, x.principal });
}

bool book_fill_put_back(const struct ingest_group *g, struct pg_params *p)
{
	bool is_apart = g->late != NULL && late_refunds_twice(g->late, g->verdict);
	struct pg_buffer *columns[6];
	size_t n = 0;

	for (size_t i = 0; i < g->n_refunds; i++)
		n += put_back_visit(g->refunds[i], NULL, NULL);
	begin_numbers(p, columns, 6, n);
	for (size_t i = 0; i < g->n_refunds; i++)
		(void)put_back_visit(g->refunds[i], put_row_back, columns);
	pg_value_i64(p, is_apart ? entry_holder(g->late) : 0);
	return n > 0;
}

/* The refund of a top-up that e is or undoes, if its tender names another store; else NULL. */
static const Trib__V1__RefundTopUp *paid_by_other(const Trib__V1__Entry *e)
{
	const Trib__V1__RefundTopUp *b = entry_refund_top_up(e);

	return b != NULL && b->paid_out->has_received_by ? b : NULL;
}

bool book_fill_received_by(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *columns[4];
	size_t n = 0;

	for (size_t i = 0; i < g->n_of_accounts; i++)
		n += paid_by_other(g->of_accounts[i]) != NULL;
	if (n == 0)
		return false;
	begin_numbers(p, columns, 4, n);
	for (size_t i = 0; i < g->n_of_accounts; i++) {
		const Trib__V1__RefundTopUp *b = paid_by_other(g->of_accounts[i]);

		if (b != NULL)
			put_numbers(columns, 4,
				    (const int64_t[]){ g->of_accounts[i]->node, b->of_incarnation,
						       (int64_t)b->of_seq,
						       b->paid_out->received_by });
	}
	return true;
}

bool book_fill_typed(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *holders, *seqs, *accounts, *types;

	if (g->n_typed == 0)
		return false;
	holders = pg_array(p, PG_INT4, g->n_typed);
	seqs = pg_array(p, PG_INT8, g->n_typed);
	accounts = pg_array(p, PG_UUID, g->n_typed);
	types = pg_array(p, PG_TEXT, g->n_typed);
	for (size_t i = 0; i < g->n_typed; i++) {
		const Trib__V1__Entry *e = g->typed[i];

		pg_field_i32(holders, holder_of(e->node, e->incarnation));
		pg_field_i64(seqs, (int64_t)e->seq);
		pg_field(accounts, e->account.data, ACCOUNT_ID_BYTES);
		pg_field(types, top_up_account_type(e), strlen(top_up_account_type(e)));
	}
	return true;
}

bool book_fill_old(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *columns[4];

	begin_numbers(p, columns, 4, g->n_old);
	for (const struct old_run *r = g->old; r < g->old + g->n_old; r++)
		put_numbers(columns, 4,
			    (const int64_t[]){ r->of->store, r->of->incarnation,
					       (int64_t)r->down_seq, r->earliest_ms });
	return g->n_old > 0;
}

bool book_fill_redated(const struct ingest_group *g, struct pg_params *p)
{
	struct pg_buffer *columns[3];
	size_t n = 0;

	for (size_t i = 0; i < g->n_redated; i++)
		n += !g->redated[i].is_carried;
	begin_numbers(p, columns, 3, n);
	for (const Trib__V1__Redated *r = g->redated; r < g->redated + g->n_redated; r++) {
		if (!r->is_carried)
			put_numbers(columns, 3,
				    (const int64_t[]){ r->node, r->incarnation,
						       (int64_t)r->first_seq });
	}
	return n > 0;
}

bool book_fill_runs(const struct ingest_group *g, struct pg_params *p)
{
	bool is_by_verdict = g->n_redated == 0 && g->late != NULL && late_needs_verdict(g->late);
	struct pg_buffer *columns[6];

	begin_numbers(p, columns, 6, g->n_redated + is_by_verdict);
	for (const Trib__V1__Redated *r = g->redated; r < g->redated + g->n_redated; r++)
		put_numbers(columns, 6,
			    (const int64_t[]){ r->node, r->incarnation, (int64_t)r->first_seq,
					       (int64_t)r->last_seq, r->posting_day,
					       r->is_carried });
	if (is_by_verdict) {
		const Trib__V1__BookedLate *b = g->verdict->booked_late;

		put_numbers(columns, 6,
			    (const int64_t[]){ b->node, b->incarnation, (int64_t)b->seq,
					       (int64_t)b->seq, b->posting_day, 0 });
	}
	return g->n_redated > 0 || is_by_verdict;
}
