#include "hq/io/down/own_entries.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/own_entries.sql.h"

void own_entries_init(struct own_entries *t, const struct hqd *h)
{
	*t = (struct own_entries){ .h = h,
				   .wall_ms = hq_wall_ms(),
				   .at = *ingest_hq_journal(h->ingest) };
	t->from_seq = t->at.seq;
	ingest_set_utc_offset(h->ingest, time_zone_offset_min(t->wall_ms));
}

static void finish_all(struct sqltext *columns, size_t n)
{
	for (size_t i = 0; i < n; i++)
		sqltext_finish(&columns[i]);
}

void own_entries_finish(struct own_entries *t)
{
	for (size_t i = 0; i < t->n_entries; i++) {
		trib__v1__entry__free_unpacked((Trib__V1__Entry *)(uintptr_t)t->entries[i].entry,
					       NULL);
		free((void *)(uintptr_t)t->entries[i].bytes);
	}
	free(t->entries);
	finish_all(t->postings, OWN_POSTING_COLUMNS);
	finish_all(t->totals, OWN_TOTAL_COLUMNS);
}

static void set_header(const struct own_entries *t, Trib__V1__Entry *e)
{
	e->incarnation = HQ_INCARNATION;
	e->seq = t->at.seq + 1;
	e->wall_ms = t->wall_ms;
	e->business_day = ingest_own_day(t->h->ingest, t->wall_ms);
}

void own_entries_add(struct own_entries *t, Trib__V1__Entry *e)
{
	static uint8_t packed[ENTRY_MAX_BYTES];
	struct journal_row *row;
	uint8_t *bytes;
	size_t len;
	int r;

	set_header(t, e);
	r = entry_pack(e, packed, sizeof(packed), &len);
	assert(r == 0 && t->n_entries < JOURNAL_ROW_MAX);
	(void)r;
	t->at.seq++;
	chain_next(t->at.head, packed, len, t->at.head);
	if (t->entries == NULL)
		t->entries = xcalloc(JOURNAL_ROW_MAX, sizeof(*t->entries));
	bytes = xmalloc(len);
	memcpy(bytes, packed, len);
	row = &t->entries[t->n_entries++];
	*row = (struct journal_row){ .store = 0,
				     .incarnation = e->incarnation,
				     .seq = e->seq,
				     .entry = xcheck(trib__v1__entry__unpack(NULL, len, bytes)),
				     .amount = entry_amount(e),
				     .head = t->at.head, /* only that of the last one is written */
				     .bytes = bytes,
				     .len = len };
}

int own_entries_post(struct own_entries *t, Trib__V1__Entry *e, const char **ret_why)
{
	static struct fold fold;

	set_header(t, e);
	if (fold_entry(e, &fold, ret_why) < 0)
		return ERR_INVALID;
	for (size_t i = 0; i < fold.n_postings; i++) {
		const struct posting *p = &fold.postings[i];

		sqltext_item_int(&t->postings[0], p->account);
		sqltext_item_int(&t->postings[1], p->party1);
		sqltext_item_int(&t->postings[2], p->party2);
		sqltext_item_int(&t->postings[3], p->unit);
		sqltext_item_int(&t->postings[4], p->debit);
		sqltext_item_int(&t->postings[5], p->credit);
	}
	for (size_t i = 0; i < fold.n_totals; i++) {
		const struct day_total *x = &fold.totals[i];

		sqltext_item_int(&t->totals[0], x->kind);
		sqltext_item_int(&t->totals[1], x->tender);
		sqltext_item_int(&t->totals[2], x->unit);
		sqltext_item_int(&t->totals[3], x->count);
		sqltext_item_int(&t->totals[4], x->amount);
	}
	t->n_postings += fold.n_postings;
	t->n_totals += fold.n_totals;
	own_entries_add(t, e);
	return 0;
}

/* ---- statements ---- */

static void state_entries(const struct own_entries *t, struct down_op *op)
{
	struct pg_buffer row = { 0 };
	struct sqltext epoch = { 0 }, from = { 0 }, to = { 0 }, head = { 0 };
	struct book_statement cursor = {
		.sql = cursor_sql,
		.n_params = 4,
		.want_rows = 1,
	};
	struct book_statement entries = {
		.sql = journal_insert_sql(),
		.want_rows = 1,
	};

	sqltext_addf(&epoch, "%u", HQ_INCARNATION);
	sqltext_addf(&from, "%llu", (unsigned long long)t->from_seq);
	sqltext_addf(&to, "%llu", (unsigned long long)t->at.seq);
	sqltext_add_hex(&head, t->at.head, HEAD_BYTES);
	cursor.values[0] = epoch.data;
	cursor.values[1] = from.data;
	cursor.values[2] = to.data;
	cursor.values[3] = head.data;
	journal_put_row(t->entries, t->n_entries, &row);
	entries.n_params = journal_params(&row, entries.values, entries.lengths);
	down_op_statement(op, &cursor);
	down_op_statement(op, &entries);
	sqltext_finish(&epoch);
	sqltext_finish(&from);
	sqltext_finish(&to);
	sqltext_finish(&head);
	pg_buffer_free(&row);
}

/* Add the statement that adds arrays to cells of store 0 and of the entries' day. */
static void state_cells(const char *sql, const char *day, struct sqltext *columns, int n,
			struct down_op *op)
{
	struct book_statement s = { .sql = sql, .n_params = 1 + n, .want_rows = -1 };

	s.values[0] = day;
	for (int i = 0; i < n; i++) {
		sqltext_array_end(&columns[i]);
		s.values[1 + i] = columns[i].data;
	}
	down_op_statement(op, &s);
}

void own_entries_state(struct own_entries *t, struct down_op *op)
{
	struct sqltext day = { 0 };

	if (t->at.seq == t->from_seq)
		return;
	sqltext_addf(&day, "%d", ingest_own_day(t->h->ingest, t->wall_ms));
	down_op_set_hq_end(op, &t->at);
	state_entries(t, op);
	if (t->n_postings > 0)
		state_cells(posting_sql, day.data, t->postings, OWN_POSTING_COLUMNS, op);
	if (t->n_totals > 0)
		state_cells(total_sql, day.data, t->totals, OWN_TOTAL_COLUMNS, op);
	sqltext_finish(&day);
}
