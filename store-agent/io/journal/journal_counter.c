#include "store-agent/io/journal/journal_counter.h"

#include <stdio.h>
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

static const char *text_at(sqlite3_stmt *st, int column)
{
	return (const char *)sqlite3_column_text(st, column);
}

void journal_staff_pin(struct journal *j, const char *staff, struct journal_staff_pin *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_STAFF_PIN_GET);

	memset(ret, 0, sizeof(*ret));
	journal_bind_text(st, 1, staff);
	if (!journal_row(j, st))
		return;
	ret->pin_no = sqlite3_column_int64(st, 0);
	snprintf(ret->verifier, sizeof(ret->verifier), "%s", text_at(st, 1));
	ret->failures = (uint32_t)sqlite3_column_int64(st, 2);
	ret->locked_until_ms = sqlite3_column_int64(st, 3);
	if (sqlite3_column_bytes(st, 4) == STAFF_CODE_HASH_BYTES)
		memcpy(ret->used_code, sqlite3_column_blob(st, 4), STAFF_CODE_HASH_BYTES);
	journal_reset(st);
}

int journal_put_staff_pin(struct journal *j, const char *staff, const struct journal_staff_pin *pin)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_STAFF_PIN_PUT);

	journal_bind_text(st, 1, staff);
	journal_bind_int(st, 2, pin->pin_no);
	journal_bind_text(st, 3, pin->verifier);
	journal_bind_int(st, 4, pin->failures);
	journal_bind_int(st, 5, pin->locked_until_ms);
	journal_bind_blob(st, 6, pin->used_code, STAFF_CODE_HASH_BYTES);
	return journal_write(j, st);
}

void journal_each_draft(struct journal *j, const char *order_no,
			void (*each)(void *ctx, const struct journal_draft *d), void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DRAFT_GET);

	journal_bind_text(st, 1, order_no);
	while (journal_row(j, st)) {
		const struct journal_draft d = {
			.order_no = text_at(st, 0),
			.rev = sqlite3_column_int64(st, 1),
			.verb = (enum agent_verb)sqlite3_column_int(st, 2),
			.lane = (uint32_t)sqlite3_column_int64(st, 3),
			.staff = text_at(st, 4),
			.is_sent = sqlite3_column_int(st, 5) != 0,
			.is_held = sqlite3_column_int(st, 6) != 0,
			.saved_ms = sqlite3_column_int64(st, 7),
			.data = text_at(st, 8),
		};

		each(ctx, &d);
	}
}

int64_t journal_count_drafts(struct journal *j)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DRAFT_COUNT);
	int64_t n = journal_row(j, st) ? sqlite3_column_int64(st, 0) : 0;

	journal_reset(st);
	return n;
}

int journal_put_draft(struct journal *j, const struct journal_draft *d)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DRAFT_PUT);

	journal_bind_text(st, 1, d->order_no);
	journal_bind_int(st, 2, d->rev);
	journal_bind_int(st, 3, d->verb);
	journal_bind_int(st, 4, d->lane);
	journal_bind_text(st, 5, d->staff);
	journal_bind_int(st, 6, d->is_sent);
	journal_bind_int(st, 7, d->is_held);
	journal_bind_int(st, 8, d->saved_ms);
	journal_bind_text(st, 9, d->data);
	return journal_write(j, st);
}

int journal_drop_draft(struct journal *j, const char *order_no)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_DRAFT_DROP);

	journal_bind_text(st, 1, order_no);
	return journal_write(j, st);
}

#define INHERITED (INT64_C(1) << 62)

/* The key of a seq or a ref (history.h). Keys sort by age, so those of refs are below 0. */
static int64_t key_of(uint64_t ref)
{
	return (int64_t)ref - (history_incarnation(ref) != 0 ? INHERITED : 0);
}

int journal_inherit_shifts(struct journal *j, uint32_t incarnation)
{
	static const enum journal_statement updates[] = { JOURNAL_SHIFT_INHERIT,
							  JOURNAL_SHIFT_ENTRY_INHERIT,
							  JOURNAL_SHIFT_TENDER_INHERIT };
	int r = 0;

	for (size_t i = 0; i < sizeof(updates) / sizeof(updates[0]) && r == 0; i++) {
		sqlite3_stmt *st = journal_statement(j, updates[i]);

		journal_bind_int(st, 1, key_of(history_ref(incarnation, 0)));
		r = journal_write(j, st);
	}
	return r;
}

/* Read JOURNAL_SHIFT_COLUMNS. */
static struct shift shift_read(sqlite3_stmt *st)
{
	int64_t key = sqlite3_column_int64(st, 0);

	return (struct shift){
		.seq = (uint64_t)(key < 0 ? key + INHERITED : key),
		.lane = (uint32_t)sqlite3_column_int64(st, 1),
		.is_open = sqlite3_column_int(st, 2) != 0,
		.opening_float = sqlite3_column_int64(st, 3),
		.cash_in = sqlite3_column_int64(st, 4),
		.cash_out = sqlite3_column_int64(st, 5),
		.cash.exact[PAYMENT_SALE] = sqlite3_column_int64(st, 6),
		.cash.exact[PAYMENT_TOP_UP] = sqlite3_column_int64(st, 7),
		.cash.exact[PAYMENT_REFUND] = sqlite3_column_int64(st, 8),
	};
}

void journal_last_shift(struct journal *j, uint32_t lane, struct shift *ret)
{
	journal_shift_until(j, lane, INT64_MAX, ret);
}

void journal_shift_until(struct journal *j, uint32_t lane, uint64_t seq, struct shift *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SHIFT_LAST);

	journal_bind_int(st, 1, lane);
	journal_bind_int(st, 2, seq < INT64_MAX ? key_of(seq) : INT64_MAX);
	*ret = journal_row(j, st) ? shift_read(st) : (struct shift){ .seq = 0 };
	journal_reset(st);
}

void journal_each_open_shift(struct journal *j, void (*each)(void *ctx, const struct shift *s),
			     void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SHIFT_OPEN);

	while (journal_row(j, st)) {
		const struct shift s = shift_read(st);

		each(ctx, &s);
	}
}

void journal_each_shift_entry(struct journal *j, uint64_t shift_seq,
			      void (*each)(void *ctx, const Trib__V1__Entry *e), void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SHIFT_ENTRIES);

	journal_bind_int(st, 1, key_of(shift_seq));
	while (journal_row(j, st)) {
		Trib__V1__Entry *e = trib__v1__entry__unpack(
			NULL, (size_t)sqlite3_column_bytes(st, 0), sqlite3_column_blob(st, 0));
		const char *why;

		if (e == NULL || e->body_case != TRIB__V1__ENTRY__BODY_SHIFT ||
		    entry_check(e, &why) < 0) /* we wrote it, so it is damaged */
			journal_die(j, "shift_read");
		each(ctx, e);
		trib__v1__entry__free_unpacked(e, NULL);
	}
}

int journal_add_tenders(struct journal *j, const Trib__V1__Entry *e)
{
	struct tender_sums sums = { 0 };
	int r = 0;

	tender_sums_add(&sums, e);
	for (int tender = 0; tender < N_TENDER_ROWS; tender++) {
		for (int kind = 0; r == 0 && kind < N_PAYMENT_KINDS; kind++) {
			sqlite3_stmt *st;

			if (sums.amounts[tender][kind] == 0)
				continue;
			st = journal_statement(j, JOURNAL_SHIFT_TENDER_ADD);
			journal_bind_int(st, 1, e->lane);
			journal_bind_int(st, 2, tender);
			journal_bind_int(st, 3, kind);
			journal_bind_int(st, 4, sums.amounts[tender][kind]);
			r = journal_write(j, st);
		}
	}
	return r;
}

void journal_shift_tenders(struct journal *j, const struct shift *s, struct tender_sums *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SHIFT_TENDERS);

	*ret = (struct tender_sums){ 0 };
	journal_bind_int(st, 1, s->lane);
	journal_bind_int(st, 2, key_of(s->seq));
	while (journal_row(j, st)) {
		int tender = sqlite3_column_int(st, 0), kind = sqlite3_column_int(st, 1);

		if (tender >= 0 && tender < N_TENDER_ROWS && kind >= 0 && kind < N_PAYMENT_KINDS)
			ret->amounts[tender][kind] = sqlite3_column_int64(st, 2);
	}
}

int journal_put_shift(struct journal *j, const struct agent_append *x)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SHIFT_PUT);
	const struct shift *s = x->shift;
	int r;

	journal_bind_int(st, 1, key_of(s->seq));
	journal_bind_int(st, 2, s->lane);
	journal_bind_int(st, 3, s->is_open);
	journal_bind_int(st, 4, s->opening_float);
	journal_bind_int(st, 5, s->cash_in);
	journal_bind_int(st, 6, s->cash_out);
	journal_bind_int(st, 7, s->cash.exact[PAYMENT_SALE]);
	journal_bind_int(st, 8, s->cash.exact[PAYMENT_TOP_UP]);
	journal_bind_int(st, 9, s->cash.exact[PAYMENT_REFUND]);
	r = journal_write(j, st);
	if (r < 0 || x->entry->body_case != TRIB__V1__ENTRY__BODY_SHIFT)
		return r;
	st = journal_statement(j, JOURNAL_SHIFT_ENTRY_PUT);
	journal_bind_int(st, 1, key_of(s->seq));
	journal_bind_int(st, 2, (int64_t)x->at.seq);
	journal_bind_int(st, 3, !s->is_open);
	journal_bind_blob(st, 4, x->bytes, x->len);
	return journal_write(j, st);
}
