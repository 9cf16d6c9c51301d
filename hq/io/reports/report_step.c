#include "hq/io/reports/report_step.h"

#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/reports/report_sums.sql.h"

/* Both limits end a step early, so that large receipts cannot block the loop or fill the memory. */
#define REFS_MAX 256
#define ROWS_MAX 32768
#define ARENA_BYTES (16u << 20) /* for three entries; one unpacks to at most 72 times 64 KiB */

/* What one call of report_step_sum() does; each takes about a millisecond. */
#define BURST_ENTRIES 128
#define BURST_ROWS 1024

enum { /* the parameters of add_to_reports_sql */
	POSITIONS,
	TOPICS,
	STORES,
	DAYS,
	ITEMS,
	ACCOUNTS,
	NUMBERS
};

static void *alloc_zeroed(size_t bytes)
{
	return xcalloc(1, bytes);
}

static void arena_create(struct arena *ret)
{
	arena_init(ret, xmalloc(ARENA_BYTES), ARENA_BYTES);
}

/* Unpack and fold the entry in a row of either statement. NULL: it has none, or no valid one. */
static const Trib__V1__Entry *entry_of(const PGresult *rows, int row, struct arena *a,
				       struct fold *ret_fold)
{
	Trib__V1__Entry *e;
	const char *why;
	uint8_t *bytes;
	size_t len;
	int r;

	if (pg_null(rows, row, NEXT_ENTRIES_BYTES) ||
	    pg_bytes_dup(rows, row, NEXT_ENTRIES_BYTES, &bytes, &len) < 0)
		return NULL;
	r = entry_unpack(bytes, len, (int32_t)pg_int(rows, row, NEXT_ENTRIES_STORE),
			 (uint32_t)pg_int(rows, row, NEXT_ENTRIES_INCARNATION),
			 (uint64_t)pg_int(rows, row, NEXT_ENTRIES_SEQ), a, &e, &why);
	free(bytes);
	return r == 0 && fold_entry(e, ret_fold, &why) == 0 ? e : NULL;
}

static struct fold fold; /* too large for the stack */

void report_step_init(struct report_step *s, const PGresult *entries)
{
	struct arena arena;

	*s = (struct report_step){ .entries = pg_copy(entries) };
	arena_create(&arena);
	for (; s->n_entries < PQntuples(entries) && s->n_refs < REFS_MAX; s->n_entries++) {
		struct report_ref refs[REPORT_RELATIONS];
		const Trib__V1__Entry *e;

		if (!pg_bool(entries, s->n_entries, NEXT_ENTRIES_UNDOES))
			continue;
		arena_reset(&arena);
		e = entry_of(entries, s->n_entries, &arena, &fold);
		if (e == NULL)
			continue;
		report_refs(e, refs);
		for (size_t i = 0; i < REPORT_RELATIONS && refs[i].seq != 0; i++, s->n_refs++) {
			sqltext_item_int(&s->refs[0], refs[i].node);
			sqltext_item_int(&s->refs[1], refs[i].incarnation);
			sqltext_item_int(&s->refs[2], (int64_t)(refs[i].seq & INT64_MAX));
		}
	}
	for (size_t i = 0; i < REPORT_REF_PARAMS; i++)
		sqltext_array_end(&s->refs[i]);
	free(arena.base);
}

struct summing {
	struct report_step *step;
	PGresult *related; /* owned; a row for each reference, in their order */
	int n_related; /* that were used */
	struct rule_sets *rules;
	struct arena arena;
	struct growing rows;
	int n_summed; /* entries that are in `rows` */
	size_t n_put; /* rows that are in the step's `sums` */
};

/* Add the entry in this row of the step. False: its rules must be loaded first. */
static bool add_entry(struct summing *m, int row)
{
	static struct fold related_fold;
	const PGresult *entries = m->step->entries;
	struct report_entry x = { .fold = &fold,
				  .is_online = pg_bool(entries, row, NEXT_ENTRIES_IS_ONLINE),
				  .day = (int32_t)pg_int(entries, row, NEXT_ENTRIES_DAY),
				  .posting_day =
					  (int32_t)pg_int(entries, row, NEXT_ENTRIES_POSTING_DAY) };
	struct report_ref refs[REPORT_RELATIONS];
	struct published_rules *p;

	arena_reset(&m->arena);
	x.e = entry_of(entries, row, &m->arena, &fold);
	if (x.e == NULL) { /* ingest has accepted it, so somebody has changed the journal */
		log_event(LOG_LEVEL_WARNING, "entry_not_summed", "node=%s incarnation=%s seq=%s",
			  pg_text(entries, row, NEXT_ENTRIES_STORE),
			  pg_text(entries, row, NEXT_ENTRIES_INCARNATION),
			  pg_text(entries, row, NEXT_ENTRIES_SEQ));
		return true;
	}
	report_refs(x.e, refs);
	if (!pg_bool(entries, row, NEXT_ENTRIES_UNDOES))
		refs[0].seq = 0;
	for (size_t i = 0; i < REPORT_RELATIONS && refs[i].seq != 0; i++)
		x.related[i] = entry_of(m->related, m->n_related++, &m->arena, &related_fold);
	p = rule_sets_find(m->rules, report_rules_version(&x));
	if (p != NULL && !p->is_lost) {
		x.rules = p->compiled.set;
		if (x.rules == NULL) {
			m->step->lacking_rules = p->version;
			return false;
		}
		p->used = ++m->rules->uses;
	}
	report_rows_add(&m->rows, &x);
	return true;
}

static bool is_same(const PGresult *entries, int row, int column)
{
	return strcmp(pg_text(entries, row, column), pg_text(entries, row + 1, column)) == 0;
}

/* Write which entries the step has taken. Of each journal's booked ones, only the last is named. */
static void put_positions(struct report_step *s)
{
	struct sqltext *t = &s->sums[POSITIONS];

	sqltext_add(t, "[");
	for (int i = 0; i < s->n_entries; i++) {
		if (strcmp(pg_text(s->entries, i, NEXT_ENTRIES_STATE), "booked") == 0 &&
		    i + 1 < s->n_entries && is_same(s->entries, i, NEXT_ENTRIES_STORE) &&
		    is_same(s->entries, i, NEXT_ENTRIES_INCARNATION) &&
		    is_same(s->entries, i, NEXT_ENTRIES_STATE))
			continue;
		sqltext_addf(
			t,
			"%s{\"store\":%s,\"incarnation\":%s,\"seq\":%s,\"after\":%s,\"state\":\"%s\"}",
			t->len > 1 ? "," : "", pg_text(s->entries, i, NEXT_ENTRIES_STORE),
			pg_text(s->entries, i, NEXT_ENTRIES_INCARNATION),
			pg_text(s->entries, i, NEXT_ENTRIES_SEQ),
			pg_text(s->entries, i, NEXT_ENTRIES_AFTER),
			pg_text(s->entries, i, NEXT_ENTRIES_STATE));
	}
	sqltext_add(t, "]");
}

static void put_word(struct sqltext *t, const char *word)
{
	sqltext_add(t, t->len == 0 ? "{" : ",");
	sqltext_add(t, word);
}

static void put_rows(struct report_step *s, struct summing *m)
{
	for (size_t i = 0; i < BURST_ROWS && m->n_put < growing_n(&m->rows); i++) {
		const struct report_row *row = growing_row(&m->rows, m->n_put++);

		put_word(&s->sums[TOPICS], row->key.topic);
		sqltext_item_int(&s->sums[STORES], row->key.store);
		sqltext_item_int(&s->sums[DAYS], row->key.day);
		sqltext_item_bytes(&s->sums[ITEMS], row->key.item, strlen(row->key.item));
		if (row->key.has_account)
			sqltext_item_uuid(&s->sums[ACCOUNTS], row->key.account);
		else
			put_word(&s->sums[ACCOUNTS], "NULL");
		for (size_t k = 0; k < REPORT_NUMBERS; k++) {
			if (row->numbers[k] == 0) /* most are, and printing is slow */
				put_word(&s->sums[NUMBERS + k], "0");
			else
				sqltext_item_int(&s->sums[NUMBERS + k], row->numbers[k]);
		}
	}
}

void report_step_begin_sum(struct report_step *s, const PGresult *related, struct rule_sets *rules)
{
	static const struct grower grower = { alloc_zeroed, free };
	struct summing *m = xmalloc(sizeof(*m));

	*m = (struct summing){ .step = s,
			       .related = related != NULL ? pg_copy(related) : NULL,
			       .rules = rules };
	arena_create(&m->arena);
	report_rows_init(&m->rows, &grower);
	s->summing = m;
}

bool report_step_sum(struct report_step *s)
{
	struct summing *m = s->summing;

	for (int i = 0; i < BURST_ENTRIES && m->n_summed < s->n_entries; i++) {
		if (growing_n(&m->rows) < ROWS_MAX &&
		    (pg_null(s->entries, m->n_summed, NEXT_ENTRIES_BYTES) ||
		     add_entry(m, m->n_summed)))
			m->n_summed++;
		else
			s->n_entries = m->n_summed;
	}
	if (m->n_summed < s->n_entries)
		return false;
	put_rows(s, m);
	if (m->n_put < growing_n(&m->rows))
		return false;
	for (size_t i = TOPICS; i < REPORT_SUM_PARAMS; i++)
		sqltext_array_end(&s->sums[i]);
	put_positions(s);
	return true;
}

void report_step_finish(struct report_step *s)
{
	if (s->summing != NULL) {
		growing_finish(&s->summing->rows);
		free(s->summing->arena.base);
		PQclear(s->summing->related);
		free(s->summing);
	}
	PQclear(s->entries);
	for (size_t i = 0; i < REPORT_REF_PARAMS; i++)
		sqltext_finish(&s->refs[i]);
	for (size_t i = 0; i < REPORT_SUM_PARAMS; i++)
		sqltext_finish(&s->sums[i]);
	*s = (struct report_step){ 0 };
}
