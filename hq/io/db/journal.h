/* Writes and reads the table trib.journal, which holds the entries of all nodes.
 *
 * One row packs up to JOURNAL_ROW_MAX entries of one incarnation and one business day. No other C
 * code of trib-hq depends on this layout. SQL reads entries through the views and functions of
 * schema/ledger/journal.sql:
 *
 *   trib.entry              one row for each entry. Ask for a store, a day, or a range of first_seq:
 *                           a condition on another column reads the whole journal
 *   trib.account_entry      the live entries of the account `of`; only some kinds are sure to be (B213)
 *   trib.entries_of_account(…)  all entries of an account
 *   trib.entry_at(…)        the entry of a store, incarnation and seq
 *   trib.entries_of(…)      those of a store and incarnation from one seq to another, and all before them in
 *                           the same row
 *   trib.chain_to(…)        what journal_head() needs
 *
 * To add a column to all entries, add its line to COLUMNS in journal.c, and add the array to the
 * table in migrations/. trib.shape_journal() then generates the views again. */
#ifndef TRIB_HQ_JOURNAL_H
#define TRIB_HQ_JOURNAL_H

#include "hq/core/ingest.h"
#include "hq/io/db/pg_array.h"
#include "hq/io/db/pgcursor.h"

#define JOURNAL_ROW_MAX 512u /* entries; the table has the same bound */
#define JOURNAL_FIELDS_MAX 24

/* ---- writing ---- */

/* Begins a transaction, and copies rows into the journal. */
extern const char journal_copy_sql[];

/* Make the rows for it, in binary format with header and trailer. Entries that follow each other share a
 * row where they may. */
void journal_copy_data(const struct journal_row *entries, size_t n, struct pg_buffer *ret);

/* Inserts one row. Its parameters are binary. */
const char *journal_insert_sql(void);

/* Make one row of 1 to JOURNAL_ROW_MAX entries that follow each other on one business day. */
void journal_put_row(const struct journal_row *entries, size_t n, struct pg_buffer *ret);

/* Find the parameters of journal_insert_sql() in such a row, and return how many they are. */
int journal_params(const struct pg_buffer *row, const char *ret_values[JOURNAL_FIELDS_MAX],
		   int ret_lengths[JOURNAL_FIELDS_MAX]);

/* ---- one entry's head ---- */

/* Compute a head from the rows of journal_head_sql: the first column's head, and the second column's items
 * that follow it. seed is that of the journal. ERR_NOT_FOUND: there are no rows. */
int MUST_CHECK journal_head(const PGresult *rows, const uint8_t seed[HEAD_BYTES],
			    uint8_t ret[HEAD_BYTES]);

/* ---- reading one store's journal, for the check of the books ---- */

struct journal_array { /* what is left of one */
	const uint8_t *at;
	size_t n, bytes;
};

struct journal_value {
	const uint8_t *data; /* NULL: SQL's null */
	size_t len;
};

struct journal_reader {
	struct pgcursor rows;
	struct journal_array arrays[JOURNAL_FIELDS_MAX];
	uint64_t last_seq; /* of the row */
	/* The entry at hand; its values are in the order of the table's arrays, its bytes the first. */
	uint32_t incarnation;
	uint64_t seq;
	const uint8_t *head; /* only the last of a row has one; else NULL */
	size_t head_len;
	struct journal_value values[JOURNAL_FIELDS_MAX];
};

/* Read the rows for which `condition` holds, which is SQL of the table's columns. */
void journal_open(struct journal_reader *r, PGconn *conn, int32_t store, const char *condition);

/* Go to the next entry, in the order of incarnation and seq; false after the last. Rows that overlap yield
 * the same seq again. */
bool journal_next(struct journal_reader *r);
void journal_close(struct journal_reader *r);

#define JOURNAL_TEXT_BYTES 160

typedef void journal_differs(void *ctx, const char *column, const char *expected,
			     const char *found);

/* Compare the columns of the entry at hand with those that `want` would be written with. */
void journal_compare(const struct journal_reader *r, const struct journal_row *want,
		     journal_differs *differs, void *ctx);

#endif
