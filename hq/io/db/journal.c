#include "hq/io/db/journal.h"

#include <assert.h>
#include <endian.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/utf8.h"
#include "hq/io/db/journal_prices.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/db/journal.sql.h"

#define ROW_BYTES (1u << 20) /* of entries, but for the first */
#define LOOSE_MAX (JOURNAL_ROW_MAX / 2) /* smaller rows are joined when their day is over */
#define FETCH_ROWS 4 /* a reader's memory: one may have a megabyte */

/* ---- columns ---- */

/* Columns that have an array in the table: name and type. Each needs a function put_NAME(), which adds the
 * entry's value as a field in binary format. The entry is NULL if its bytes are none. */
#define COLUMNS(X)            \
	X(kind, PG_INT2)      \
	X(at, PG_TIMESTAMPTZ) \
	X(account, PG_UUID)   \
	X(amount, PG_INT8)    \
	X(order_no, PG_TEXT)  \
	X(operator, PG_TEXT)  \
	X(cancels, PG_INT2)   \
	X(prices, PG_BYTEA)

static void put_kind(struct pg_buffer *b, const struct journal_row *x)
{
	pg_field_i16(b, x->entry != NULL ? (int16_t)entry_kind(x->entry) : 0);
}

static void put_at(struct pg_buffer *b, const struct journal_row *x)
{
	if (x->entry != NULL)
		pg_field_i64(b, pg_timestamp(x->entry->wall_ms));
	else
		pg_field_null(b);
}

static void put_account(struct pg_buffer *b, const struct journal_row *x)
{
	if (x->entry != NULL && x->entry->has_account)
		pg_field(b, x->entry->account.data, x->entry->account.len);
	else
		pg_field_null(b);
}

static void put_amount(struct pg_buffer *b, const struct journal_row *x)
{
	pg_field_i64(b, x->amount);
}

static void put_text(struct pg_buffer *b, const char *s)
{
	if (s != NULL)
		pg_field(b, s, strlen(s));
	else
		pg_field_null(b);
}

static void put_order_no(struct pg_buffer *b, const struct journal_row *x)
{
	put_text(b, x->entry != NULL ? x->entry->order_no : NULL);
}

static void put_operator(struct pg_buffer *b, const struct journal_row *x)
{
	put_text(b, x->entry != NULL ? x->entry->operator_ : NULL);
}

static void put_cancels(struct pg_buffer *b, const struct journal_row *x)
{
	if (x->entry != NULL && x->entry->has_cancels)
		pg_field_i16(b, (int16_t)x->entry->cancels);
	else
		pg_field_null(b);
}

static void put_prices(struct pg_buffer *b, const struct journal_row *x)
{
	journal_prices_put(b, x->entry);
}

static const struct column {
	const char *name;
	uint32_t type;
	void (*put)(struct pg_buffer *b, const struct journal_row *x);
} columns[] = {
#define COLUMN(name, type) { #name, type, put_##name },
	COLUMNS(COLUMN)
#undef COLUMN
};

#define N_COLUMNS (sizeof(columns) / sizeof(columns[0]))
#define N_ROW_FIELDS 7 /* before the arrays */
#define N_FIELDS (N_ROW_FIELDS + 1 + N_COLUMNS) /* the bytes are an array, too */

_Static_assert(N_FIELDS <= JOURNAL_FIELDS_MAX, "each field has its place");

#define NAME(name, type) ", " #name
#define FIELDS \
	"store, incarnation, first_seq, last_seq, business_day, is_loose, head, bytes" COLUMNS(NAME)

/* ---- writing ---- */

/* This statement is not in journal.sql, because its list of columns comes from COLUMNS above. */
const char journal_copy_sql[] = "BEGIN; COPY trib.journal (" FIELDS ") FROM STDIN (FORMAT binary)";

static void put_bytes(struct pg_buffer *b, const struct journal_row *x)
{
	pg_field(b, x->bytes, x->len);
}

/* Add a field with an array of the entries' values, or null if all of them are. */
static void put_array(struct pg_buffer *b, const struct journal_row *entries, size_t n,
		      uint32_t type, void (*put)(struct pg_buffer *b, const struct journal_row *x))
{
	const uint32_t null = UINT32_MAX;
	size_t from = b->len;
	bool has_value = false;
	uint32_t len;

	pg_put_i32(b, 0); /* the field's length, which is known at the end */
	pg_put_i32(b, 1); /* dimension */
	pg_put_i32(b, 1); /* there may be nulls */
	pg_put_i32(b, (int32_t)type);
	pg_put_i32(b, (int32_t)n);
	pg_put_i32(b, 1); /* lower bound */
	for (size_t i = 0; i < n; i++) {
		size_t at = b->len;

		put(b, &entries[i]);
		has_value = has_value || memcmp(b->data + at, &null, sizeof(null)) != 0;
	}
	if (!has_value) {
		b->len = from;
		pg_field_null(b);
		return;
	}
	len = htobe32((uint32_t)(b->len - from - sizeof(len)));
	memcpy(b->data + from, &len, sizeof(len));
}

void journal_put_row(const struct journal_row *entries, size_t n, struct pg_buffer *ret)
{
	const struct journal_row *first = &entries[0], *last = &entries[n - 1];

	assert(n > 0 && n <= JOURNAL_ROW_MAX && last->seq - first->seq == n - 1);
	pg_put_i16(ret, N_FIELDS);
	pg_field_i32(ret, first->store);
	pg_field_i32(ret, (int32_t)first->incarnation);
	pg_field_i64(ret, (int64_t)first->seq);
	pg_field_i64(ret, (int64_t)last->seq);
	if (first->entry != NULL)
		pg_field_i32(ret, pg_date(first->entry->business_day));
	else
		pg_field_null(ret);
	pg_field_bool(ret, n < LOOSE_MAX && first->entry != NULL);
	pg_field(ret, last->head, HEAD_BYTES);
	put_array(ret, entries, n, PG_BYTEA, put_bytes);
	for (size_t i = 0; i < N_COLUMNS; i++)
		put_array(ret, entries, n, columns[i].type, columns[i].put);
}

/* True if b may follow a in the same row. */
static bool is_neighbour(const struct journal_row *a, const struct journal_row *b)
{
	return a->store == b->store && a->incarnation == b->incarnation && a->seq + 1 == b->seq &&
	       (a->entry == NULL) == (b->entry == NULL) &&
	       (a->entry == NULL || a->entry->business_day == b->entry->business_day);
}

void journal_copy_data(const struct journal_row *entries, size_t n, struct pg_buffer *ret)
{
	pg_copy_begin(ret);
	for (size_t from = 0, end; from < n; from = end) {
		size_t bytes = entries[from].len;

		for (end = from + 1; end < n && end - from < JOURNAL_ROW_MAX &&
				     bytes + entries[end].len <= ROW_BYTES &&
				     is_neighbour(&entries[end - 1], &entries[end]);
		     end++)
			bytes += entries[end].len;
		journal_put_row(entries + from, end - from, ret);
	}
	pg_put_i16(ret, -1);
}

const char *journal_insert_sql(void)
{
	static char sql[1024]; /* one fixed address, as prepared statements need */
	int len;

	if (sql[0] != '\0')
		return sql;
	len = snprintf(sql, sizeof(sql), "INSERT INTO trib.journal (%s) VALUES ($1", FIELDS);
	for (size_t i = 1; i < N_FIELDS; i++)
		len += snprintf(sql + len, sizeof(sql) - (size_t)len, ", $%zu", i + 1);
	len += snprintf(sql + len, sizeof(sql) - (size_t)len, ")");
	assert((size_t)len < sizeof(sql));
	return sql;
}

int journal_params(const struct pg_buffer *row, const char *ret_values[JOURNAL_FIELDS_MAX],
		   int ret_lengths[JOURNAL_FIELDS_MAX])
{
	const uint8_t *p = row->data + sizeof(uint16_t);

	for (size_t i = 0; i < N_FIELDS; i++) {
		uint32_t len;

		memcpy(&len, p, sizeof(len));
		len = be32toh(len);
		p += sizeof(len);
		ret_values[i] = len == UINT32_MAX ? NULL : (const char *)p;
		ret_lengths[i] = len == UINT32_MAX ? 0 : (int)len;
		p += ret_lengths[i];
	}
	return (int)N_FIELDS;
}

/* ---- one entry's head ---- */

int journal_head(const PGresult *rows, const uint8_t seed[HEAD_BYTES], uint8_t ret[HEAD_BYTES])
{
	int r = 0;

	if (PQntuples(rows) == 0)
		return ERR_NOT_FOUND;
	if (pg_null(rows, 0, 0))
		memcpy(ret, seed, HEAD_BYTES);
	else
		r = pg_bytes(rows, 0, 0, ret, HEAD_BYTES);
	for (int i = 0; r == 0 && i < PQntuples(rows) && !pg_null(rows, i, 1); i++) {
		uint8_t *bytes;
		size_t len;

		r = pg_bytes_dup(rows, i, 1, &bytes, &len);
		if (r < 0)
			break;
		chain_next(ret, bytes, len, ret);
		free(bytes);
	}
	return r;
}

/* ---- reading ---- */

enum {
	INCARNATION,
	FIRST_SEQ,
	LAST_SEQ,
	BUSINESS_DAY,
	HEAD,
	ARRAYS
};

void journal_open(struct journal_reader *r, PGconn *conn, int32_t store, const char *condition)
{
	*r = (struct journal_reader){ .seq = 0 };
	pgcursor_open(&r->rows, conn, "journal", journal_rows_sql, COLUMNS(NAME), store, condition,
		      store);
	r->rows.fetch = FETCH_ROWS;
}

void journal_close(struct journal_reader *r)
{
	pgcursor_close(&r->rows);
}

static uint32_t take_u32(struct journal_array *a)
{
	uint32_t v = 0;

	if (a->bytes < sizeof(v)) {
		a->n = a->bytes = 0;
		return 0;
	}
	memcpy(&v, a->at, sizeof(v));
	a->at += sizeof(v);
	a->bytes -= sizeof(v);
	return be32toh(v);
}

static void open_array(const struct pgcursor *rows, int col, struct journal_array *ret)
{
	*ret = (struct journal_array){ .n = 0 };
	if (pgc_null(rows, col))
		return;
	ret->at = pgc_bytes(rows, col, &ret->bytes);
	if (take_u32(ret) != 1) /* dimensions */
		return;
	(void)take_u32(ret); /* whether there are nulls */
	(void)take_u32(ret); /* type */
	ret->n = take_u32(ret);
	if (take_u32(ret) != 1) /* lower bound: SQL would find each element at another index */
		ret->n = 0;
}

/* Null after the last element. */
static struct journal_value take_value(struct journal_array *a)
{
	struct journal_value v = { .data = NULL };
	uint32_t len;

	if (a->n == 0)
		return v;
	len = take_u32(a);
	if (a->n == 0) /* truncated */
		return v;
	a->n--;
	if (len == UINT32_MAX || len > a->bytes)
		return v;
	v = (struct journal_value){ a->at, len };
	a->at += len;
	a->bytes -= len;
	return v;
}

bool journal_next(struct journal_reader *r)
{
	if (r->rows.rows == NULL || r->seq >= r->last_seq) {
		if (!pgcursor_next(&r->rows))
			return false;
		r->incarnation = (uint32_t)pgc_int(&r->rows, INCARNATION);
		r->seq = (uint64_t)pgc_int(&r->rows, FIRST_SEQ);
		r->last_seq = (uint64_t)pgc_int(&r->rows, LAST_SEQ);
		for (int i = 0; i < (int)N_COLUMNS + 1; i++)
			open_array(&r->rows, ARRAYS + i, &r->arrays[i]);
	} else {
		r->seq++;
	}
	for (size_t i = 0; i < N_COLUMNS + 1; i++)
		r->values[i] = take_value(&r->arrays[i]);
	r->head = r->seq == r->last_seq ? pgc_bytes(&r->rows, HEAD, &r->head_len) : NULL;
	return true;
}

static const char *value_text(uint32_t type, const struct journal_value *v,
			      char ret[JOURNAL_TEXT_BYTES])
{
	uint64_t number = 0;

	if (v->data == NULL)
		return "nothing";
	if (type == PG_TEXT || type == PG_BYTEA) {
		size_t len = v->len < JOURNAL_TEXT_BYTES ? v->len : JOURNAL_TEXT_BYTES - 1;

		snprintf(ret, JOURNAL_TEXT_BYTES, "%.*s", (int)utf8_cut((const char *)v->data, len),
			 (const char *)v->data);
	} else if (type == PG_UUID && v->len == ACCOUNT_ID_BYTES) {
		account_format(v->data, ret);
	} else {
		for (size_t i = 0; i < v->len; i++)
			number = number << 8 | v->data[i];
		if (type == PG_TIMESTAMPTZ)
			number -= (uint64_t)pg_timestamp(0); /* microseconds since 1970 */
		else if (type == PG_DATE)
			number = (uint64_t)((int32_t)number - pg_date(0));
		else if (v->len == sizeof(int16_t))
			number = (uint64_t)(int16_t)number;
		snprintf(ret, JOURNAL_TEXT_BYTES, "%" PRId64, (int64_t)number);
	}
	return ret;
}

static void compare(const char *name, uint32_t type, const struct pg_buffer *field,
		    const struct journal_value *found, journal_differs *differs, void *ctx)
{
	char texts[2][JOURNAL_TEXT_BYTES];
	struct journal_value want = { .len = field->len - sizeof(uint32_t) };
	uint32_t len;

	memcpy(&len, field->data, sizeof(len));
	want.data = len != UINT32_MAX ? field->data + sizeof(len) : NULL;
	if (want.data == NULL ? found->data == NULL :
				found->data != NULL && found->len == want.len &&
					memcmp(found->data, want.data, want.len) == 0)
		return;
	differs(ctx, name, value_text(type, &want, texts[0]), value_text(type, found, texts[1]));
}

void journal_compare(const struct journal_reader *r, const struct journal_row *want,
		     journal_differs *differs, void *ctx)
{
	static struct pg_buffer field;
	struct journal_value day = { .data = NULL };

	if (!pgc_null(&r->rows, BUSINESS_DAY))
		day.data = pgc_bytes(&r->rows, BUSINESS_DAY, &day.len);
	field.len = 0;
	if (want->entry != NULL)
		pg_field_i32(&field, pg_date(want->entry->business_day));
	else
		pg_field_null(&field);
	compare("business_day", PG_DATE, &field, &day, differs, ctx);
	for (size_t i = 0; i < N_COLUMNS; i++) {
		field.len = 0;
		columns[i].put(&field, want);
		compare(columns[i].name, columns[i].type, &field, &r->values[1 + i], differs, ctx);
		/* Reports would show the rest as entries of their own. */
		if (r->seq == r->last_seq && r->arrays[1 + i].n > 0)
			differs(ctx, columns[i].name, "no element behind the last entry", "some");
	}
}
