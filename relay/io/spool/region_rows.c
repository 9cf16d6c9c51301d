#include "relay/io/spool/region_rows.h"

#include <string.h>

#include "relay/io/spool/spool_sql.h"

static void column_value(sqlite3_stmt *q, int i, struct region_holding *ret)
{
	ret->value.principal = sqlite3_column_int64(q, i);
	ret->value.bonus = sqlite3_column_int64(q, i + 1);
	ret->value.points = sqlite3_column_int64(q, i + 2);
	ret->is_home = sqlite3_column_int(q, i + 3) != 0;
	ret->value.packages = sqlite3_column_int64(q, i + 4);
}

static void column_sum(sqlite3_stmt *q, int i, struct region_sum *ret)
{
	ret->count = sqlite3_column_int64(q, i);
	ret->amount = sqlite3_column_int64(q, i + 1);
}

static void bind_sum(sqlite3_stmt *q, int i, const struct region_sum *s)
{
	sqlite3_bind_int64(q, i, s->count);
	sqlite3_bind_int64(q, i + 1, s->amount);
}

/* ---- views ---- */

int region_row_load(struct spool *sp, int32_t node, uint32_t incarnation, struct region_row *ret)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_VIEW);
	struct region_row row = { 0 };
	struct region_view *v = &row.view;

	sqlite3_bind_int(q, 1, node);
	sqlite3_bind_int64(q, 2, incarnation);
	if (!spool_has_row(sp, q)) {
		sqlite3_reset(q);
		return ERR_NOT_FOUND;
	}
	row.no = sqlite3_column_int64(q, 0);
	v->base_seq = (uint64_t)sqlite3_column_int64(q, 1);
	v->up.seq = (uint64_t)sqlite3_column_int64(q, 2);
	if (sqlite3_column_bytes(q, 3) == HEAD_BYTES)
		memcpy(v->up.head, sqlite3_column_blob(q, 3), HEAD_BYTES);
	v->down_seq = (uint64_t)sqlite3_column_int64(q, 4);
	v->is_down_open = sqlite3_column_type(q, 5) != SQLITE_NULL;
	v->covered_seq = (uint64_t)sqlite3_column_int64(q, 5);
	v->liability = sqlite3_column_int64(q, 6);
	v->skipped = (uint64_t)sqlite3_column_int64(q, 7);
	v->has_day = sqlite3_column_type(q, 8) != SQLITE_NULL;
	v->day.day = sqlite3_column_int(q, 8);
	row.seen_ms = sqlite3_column_int64(q, 9);
	sqlite3_reset(q);
	if (v->has_day)
		region_day_load(sp, row.no, v->day.day, &v->day);
	*ret = row;
	return 0;
}

void region_row_add(struct spool *sp, int32_t node, uint32_t incarnation, struct region_row *row)
{
	sqlite3_stmt *q = spool_write(sp, SQL_ADD_VIEW);

	if (q == NULL)
		return;
	sqlite3_bind_int(q, 1, node);
	sqlite3_bind_int64(q, 2, incarnation);
	sqlite3_bind_int64(q, 3, (int64_t)row->view.base_seq);
	sqlite3_bind_blob(q, 4, row->view.up.head, HEAD_BYTES, SQLITE_STATIC);
	spool_run_write(sp, q);
	row->no = sqlite3_last_insert_rowid(sp->db);
}

void region_row_save(struct spool *sp, const struct region_row *row)
{
	const struct region_view *v = &row->view;
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_VIEW);

	if (q == NULL)
		return;
	sqlite3_bind_int64(q, 1, row->no);
	sqlite3_bind_int64(q, 2, (int64_t)v->up.seq);
	sqlite3_bind_blob(q, 3, v->up.head, HEAD_BYTES, SQLITE_STATIC);
	sqlite3_bind_int64(q, 4, (int64_t)v->down_seq);
	if (v->is_down_open)
		sqlite3_bind_int64(q, 5, (int64_t)v->covered_seq);
	sqlite3_bind_int64(q, 6, v->liability);
	sqlite3_bind_int64(q, 7, (int64_t)v->skipped);
	if (v->has_day)
		sqlite3_bind_int(q, 8, v->day.day);
	sqlite3_bind_int64(q, 9, row->seen_ms);
	spool_run_write(sp, q);
	if (v->has_day)
		region_day_save(sp, row->no, &v->day);
}

/* ---- days ---- */

bool region_day_load(struct spool *sp, int64_t view, int32_t day, struct region_day *ret)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_DAY);
	bool is_found;

	*ret = (struct region_day){ .day = day };
	sqlite3_bind_int64(q, 1, view);
	sqlite3_bind_int(q, 2, day);
	is_found = spool_has_row(sp, q);
	if (is_found) {
		column_sum(q, 0, &ret->top_ups);
		column_sum(q, 2, &ret->sales);
		column_sum(q, 4, &ret->refunds);
	}
	sqlite3_reset(q);
	return is_found;
}

void region_day_save(struct spool *sp, int64_t view, const struct region_day *day)
{
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_DAY);

	if (q == NULL)
		return;
	sqlite3_bind_int64(q, 1, view);
	sqlite3_bind_int(q, 2, day->day);
	bind_sum(q, 3, &day->top_ups);
	bind_sum(q, 5, &day->sales);
	bind_sum(q, 7, &day->refunds);
	spool_run_write(sp, q);
}

/* The number that the statement finds for a day of the view, or 0. */
static int read_number(struct spool *sp, sqlite3_stmt *q, int64_t view, int32_t day)
{
	int n;

	sqlite3_bind_int64(q, 1, view);
	sqlite3_bind_int(q, 2, day);
	n = spool_has_row(sp, q) ? sqlite3_column_int(q, 0) : 0;
	sqlite3_reset(q);
	return n;
}

bool region_has_day_before(struct spool *sp, int64_t view, int32_t day)
{
	return read_number(sp, spool_statement(sp, SQL_DAY_BEFORE), view, day) != 0;
}

enum region_seal region_seal_load(struct spool *sp, int64_t view, int32_t day)
{
	int n = read_number(sp, spool_statement(sp, SQL_SEAL), view, day);

	return n >= 0 && n <= REGION_SEAL_DIFFERS ? (enum region_seal)n : REGION_SEAL_UNKNOWN;
}

void region_seal_save(struct spool *sp, int64_t view, int32_t day, enum region_seal seal)
{
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_SEAL);

	if (q == NULL)
		return;
	sqlite3_bind_int64(q, 1, view);
	sqlite3_bind_int(q, 2, day);
	sqlite3_bind_int(q, 3, (int)seal);
	spool_run_write(sp, q);
}

/* ---- holdings ---- */

void region_holding_load(struct spool *sp, int64_t view, const uint8_t account[ACCOUNT_ID_BYTES],
			 struct region_holding *ret)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_HOLDING);

	*ret = (struct region_holding){ 0 };
	sqlite3_bind_blob(q, 1, account, ACCOUNT_ID_BYTES, SQLITE_STATIC);
	sqlite3_bind_int64(q, 2, view);
	if (spool_has_row(sp, q))
		column_value(q, 0, ret);
	sqlite3_reset(q);
}

void region_holding_save(struct spool *sp, int64_t view, const uint8_t account[ACCOUNT_ID_BYTES],
			 const struct region_holding *h)
{
	sqlite3_stmt *q = spool_write(sp, SQL_KEEP_HOLDING);

	if (q == NULL)
		return;
	sqlite3_bind_blob(q, 1, account, ACCOUNT_ID_BYTES, SQLITE_STATIC);
	sqlite3_bind_int64(q, 2, view);
	sqlite3_bind_int64(q, 3, h->value.principal);
	sqlite3_bind_int64(q, 4, h->value.bonus);
	sqlite3_bind_int64(q, 5, h->value.points);
	sqlite3_bind_int(q, 6, h->is_home);
	sqlite3_bind_int64(q, 7, h->value.packages);
	spool_run_write(sp, q);
}

void region_each_holding(struct spool *sp, const uint8_t account[ACCOUNT_ID_BYTES],
			 void (*fn)(void *ctx, int32_t node, uint32_t incarnation, int64_t view,
				    const struct region_holding *h),
			 void *ctx)
{
	sqlite3_stmt *q = spool_statement(sp, SQL_HOLDERS);

	sqlite3_bind_blob(q, 1, account, ACCOUNT_ID_BYTES, SQLITE_STATIC);
	while (spool_has_row(sp, q)) {
		struct region_holding h;

		column_value(q, 3, &h);
		fn(ctx, sqlite3_column_int(q, 0), (uint32_t)sqlite3_column_int(q, 1),
		   sqlite3_column_int64(q, 2), &h);
	}
	sqlite3_reset(q);
}
