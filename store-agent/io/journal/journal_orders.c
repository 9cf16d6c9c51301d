#include "store-agent/io/journal/journal_orders.h"

#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

size_t journal_day_parts(struct journal *j, int32_t day,
			 struct journal_day_part ret[SEAL_MAX_RANGES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_DAY_GET);
	struct agent_day own;
	size_t n = 0;

	journal_bind_int(st, 1, day);
	while (n < SEAL_MAX_RANGES - 1 && journal_row(j, st))
		ret[n++] = (struct journal_day_part){ (uint32_t)sqlite3_column_int(st, 0),
						      (uint64_t)sqlite3_column_int64(st, 1),
						      (uint64_t)sqlite3_column_int64(st, 2) };
	journal_reset(st);
	journal_day(j, day, &own);
	ret[n++] = (struct journal_day_part){ j->incarnation, own.first_seq, own.last.seq };
	return n;
}

static const Trib__V1__Entry *read_own(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ENTRY_BYTES);
	const Trib__V1__Entry *e;

	if (incarnation != j->incarnation)
		return journal_history_entry(j, history_ref(incarnation, seq));
	journal_bind_int(st, 1, (int64_t)seq);
	if (!journal_row(j, st))
		return NULL;
	e = journal_entry_unpack(j, sqlite3_column_blob(st, 0),
				 (size_t)sqlite3_column_bytes(st, 0));
	journal_reset(st);
	return e;
}

const Trib__V1__Entry *journal_own_entry(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	arena_reset(&j->arena);
	return read_own(j, incarnation, seq);
}

int64_t journal_refunded(struct journal *j, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_RECEIPT_GET);
	int64_t refunded;

	journal_bind_int(st, 1, (int64_t)seq);
	if (!journal_row(j, st))
		return 0;
	refunded = sqlite3_column_int64(st, 0);
	journal_reset(st);
	return refunded;
}

static void name_foreign(struct journal *j, const Trib__V1__Refund *b, char ret[TXN_TEXT_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_FOREIGN_BY_NODE);

	journal_bind_int(st, 1, b->of_node);
	journal_bind_int(st, 2, b->of_incarnation);
	journal_bind_int(st, 3, (int64_t)b->of_seq);
	if (!journal_row(j, st))
		return;
	txn_format((const char *)sqlite3_column_text(st, 1), b->of_incarnation, b->of_seq, ret);
	journal_reset(st);
}

static void name_undone(struct journal *j, const Trib__V1__Entry *e, char ret[TXN_TEXT_BYTES])
{
	const Trib__V1__Refund *sale = entry_refund(e);
	const Trib__V1__RefundTopUp *top_up = entry_refund_top_up(e);

	if (e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL)
		txn_format(j->store, e->reversal->of_incarnation, e->reversal->of_seq, ret);
	else if (sale != NULL && sale->has_of_node)
		name_foreign(j, sale, ret);
	else if (sale != NULL)
		txn_format(j->store, sale->of_incarnation, sale->of_seq, ret);
	else if (top_up != NULL && top_up->of_incarnation == 0)
		issued_lot_txn(lot_id(top_up->of_node, 0, top_up->of_seq), ret);
	else if (top_up != NULL)
		txn_format(j->store, top_up->of_incarnation, top_up->of_seq, ret);
}

void journal_read_receipt(struct journal *j, const char *store, uint32_t incarnation, uint64_t seq,
			  struct journal_receipt *ret)
{
	const struct agent_loaded *l = &j->loaded.core;
	bool is_own = strcmp(store, j->store) == 0;

	*ret = (struct journal_receipt){ 0 };
	ret->is_ambiguous = journal_is_txn_ambiguous(j, store, incarnation, seq, ret->other);
	if (is_own && journal_own_entry(j, incarnation, seq) == NULL)
		return;
	memset(&j->loaded, 0, sizeof(j->loaded));
	arena_reset(&j->arena);
	journal_load_refund(j, store, incarnation, seq, NULL);
	/* What HQ has granted of an earlier incarnation lacks the SKUs, which the history has. */
	ret->receipt =
		(struct receipt){ .entry = is_own ? read_own(j, incarnation, seq) : l->receipt,
				  .refunded = l->receipt_refunded,
				  .returned = l->receipt_returned };
	ret->is_elsewhere = l->is_receipt_away;
	if (ret->receipt.entry != NULL)
		name_undone(j, ret->receipt.entry, ret->of);
}
