#include "store-agent/io/journal/journal_history.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

/* ---- the index ---- */

bool journal_history_is_indexed(struct journal *j)
{
	return journal_get_int(j, "history_indexed", 0) != 0;
}

void journal_history_indexed(struct journal *j, uint64_t ret[INCARNATION_MAX])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_INCARNATIONS);

	memset(ret, 0, INCARNATION_MAX * sizeof(*ret));
	while (journal_row(j, st)) {
		int incarnation = sqlite3_column_int(st, 0);

		if (incarnation >= 1 && incarnation <= (int)INCARNATION_MAX)
			ret[incarnation - 1] = (uint64_t)sqlite3_column_int64(st, 1);
	}
}

static int by_name(const void *x, const void *y)
{
	return memcmp(*(const uint8_t *const *)x, *(const uint8_t *const *)y, HISTORY_NAME_BYTES);
}

/* Sorted, so that each page of the table is read and written only once. */
static int put_names(struct journal *j, const Trib__V1__HistoryIndex *page)
{
	static const uint8_t none[HISTORY_NAME_BYTES];
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_NAME_PUT);
	const uint8_t **names = xcalloc(page->names.len / HISTORY_NAME_BYTES + 1, sizeof(*names));
	int64_t first = (int64_t)history_ref(page->incarnation, page->first_seq);
	size_t n = 0;
	int r = 0;

	for (size_t at = 0; at < page->names.len; at += HISTORY_NAME_BYTES) {
		if (memcmp(page->names.data + at, none, HISTORY_NAME_BYTES) != 0)
			names[n++] = page->names.data + at;
	}
	qsort(names, n, sizeof(*names), by_name);
	for (size_t i = 0; i < n && r == 0; i++) {
		journal_bind_blob(st, 1, names[i], HISTORY_NAME_BYTES);
		journal_bind_int(st, 2, first + (names[i] - page->names.data) / HISTORY_NAME_BYTES);
		r = journal_write(j, st);
	}
	free(names);
	return r;
}

static int put_days(struct journal *j, enum journal_statement how, uint32_t incarnation,
		    Trib__V1__HistoryDay *const *days, size_t n)
{
	sqlite3_stmt *st = journal_statement(j, how);
	int r = 0;

	for (size_t i = 0; i < n && r == 0; i++) {
		journal_bind_int(st, 1, days[i]->day);
		journal_bind_int(st, 2, incarnation);
		journal_bind_int(st, 3, (int64_t)history_seq(days[i]->first_seq));
		journal_bind_int(st, 4, (int64_t)history_seq(days[i]->last_seq));
		r = journal_write(j, st);
	}
	return r;
}

int journal_history_put_index(struct journal *j, const Trib__V1__HistoryIndex *page)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_INDEXED);

	if (page->incarnation == 0)
		return journal_history_is_indexed(j) ? 0 : journal_put_int(j, "history_indexed", 1);
	if (put_names(j, page) < 0 ||
	    put_days(j, JOURNAL_HISTORY_DAY_PUT, page->incarnation, page->runs, page->n_runs) < 0 ||
	    put_days(j, JOURNAL_HISTORY_SEAL_PUT, page->incarnation, page->seals, page->n_seals) <
		    0) /* P3 */
		return ERR_FULL;
	journal_bind_int(st, 1, page->incarnation);
	journal_bind_int(st, 2,
			 (int64_t)(page->first_seq - 1 + page->names.len / HISTORY_NAME_BYTES));
	return journal_write(j, st);
}

/* ---- entries ---- */

struct position journal_history_unproven(struct journal *j, const struct position *fence)
{
	struct position at = *fence;
	size_t len;

	if (journal_get(j, "history_head", at.head, HEAD_BYTES, &len))
		at.seq = (uint64_t)journal_get_int(j, "history_unproven", 0);
	return at;
}

static int put_fence(struct journal *j, const struct position *at)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_FENCE);

	journal_bind_int(st, 1, history_incarnation(at->seq));
	journal_bind_int(st, 2, (int64_t)history_seq(at->seq));
	journal_bind_blob(st, 3, at->head, HEAD_BYTES);
	return journal_write(j, st);
}

int journal_history_put_entries(struct journal *j, const struct position *fence,
				const Trib__V1__HistoryEntries *page)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_PUT);
	struct position was = journal_history_unproven(j, fence), now = was;
	uint8_t heads[HISTORY_PAGE_MAX_ENTRIES][HEAD_BYTES];
	int r;

	arena_reset(&j->arena);
	r = history_prove(page, &j->arena, &now, heads);
	for (size_t i = page->n_items; i-- > 0 && r == 0;) {
		journal_bind_int(st, 1,
				 (int64_t)history_ref(page->incarnation, page->first_seq + i));
		journal_bind_blob(st, 2, page->items[i].len > 0 ? page->items[i].data : heads[i],
				  page->items[i].len); /* never NULL */
		journal_bind_blob(st, 3, heads[i], HEAD_BYTES);
		journal_bind_int(st, 4,
				 now.seq != was.seq); /* only a proven one replaces another */
		r = journal_write(j, st);
		if (r == 0)
			r = journal_put_earlier_off_sale(
				j, history_ref(page->incarnation, page->first_seq + i),
				page->items[i], now.seq != was.seq);
	}
	if (r < 0 || now.seq == was.seq)
		return r;
	if (was.seq == fence->seq)
		r = put_fence(j, fence);
	if (r == 0 && now.seq != 0 && history_incarnation(now.seq) != page->incarnation)
		r = put_fence(j, &now);
	if (r == 0)
		r = journal_put(j, "history_head", now.head, HEAD_BYTES);
	return r < 0 ? r : journal_put_int(j, "history_unproven", (int64_t)now.seq);
}

struct history_span journal_history_lacking(struct journal *j, struct history_span span)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_REFS);

	journal_bind_int(st, 1, (int64_t)span.first);
	journal_bind_int(st, 2, (int64_t)span.last);
	while (journal_row(j, st)) {
		uint64_t ref = (uint64_t)sqlite3_column_int64(st, 0);

		if (ref != span.last) {
			span.first = ref + 1;
			journal_reset(st);
			break;
		}
		span.last--;
	}
	return span.last >= span.first ? span : (struct history_span){ 0 };
}

struct history_span journal_history_late(struct journal *j)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_INCARNATIONS);
	struct history_span span = { 0 };

	while (span.last == 0 && journal_row(j, st)) {
		uint32_t incarnation = (uint32_t)sqlite3_column_int(st, 0);

		span.first = history_ref(incarnation, (uint64_t)sqlite3_column_int64(st, 2)) + 1;
		span.last = history_ref(incarnation, (uint64_t)sqlite3_column_int64(st, 1));
		span = journal_history_lacking(j, span);
	}
	journal_reset(st);
	return span;
}

bool journal_history_has_head(struct journal *j, uint64_t ref, const uint8_t head[HEAD_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_HEAD);
	bool has;

	journal_bind_int(st, 1, (int64_t)ref);
	has = journal_row(j, st) && head_equal(sqlite3_column_blob(st, 0), head);
	journal_reset(st);
	return has;
}
