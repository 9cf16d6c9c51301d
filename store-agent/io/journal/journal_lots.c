/* Keeps what became of lots apart from sales (lot_records.h); called by journal_append.c,
 * journal_holdings.c and journal_receipt.c, and by answer_account.c. */
#include <string.h>

#include "common/core/ids.h"
#include "common/core/money.h"
#include "store-agent/io/journal/journal_internal.h"

static int put_issued(struct journal *j, const uint8_t *account, int64_t lot,
		      struct lot_issue issue)
{
	sqlite3_stmt *st;

	if (!lot_is_issued(lot) || !money_is_amount(issue.principal, 0) ||
	    !money_is_amount(issue.bonus, 0) || issue.principal + issue.bonus == 0)
		return 0;
	st = journal_statement(j, JOURNAL_ISSUED_LOT_PUT);
	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, (int64_t)issued_lot_no(lot));
	journal_bind_int(st, 3, lot);
	journal_bind_int(st, 4, issue.principal);
	journal_bind_int(st, 5, issue.bonus);
	journal_bind_int(st, 6, issue.at_ms);
	return journal_write(j, st);
}

int journal_put_granted_lots(struct journal *j, const Trib__V1__Grant *g)
{
	int r = 0;

	for (size_t i = 0; i < g->n_slices && r == 0; i++) {
		const Trib__V1__LotTerms *t = g->slices[i]->terms;

		if (t != NULL && g->slices[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			r = put_issued(j, g->account.data, g->slices[i]->lot,
				       (struct lot_issue){ t->principal, t->bonus, t->issued_ms });
	}
	return r;
}

static struct issued_lot issued_of(sqlite3_stmt *st)
{
	return (struct issued_lot){ .lot = sqlite3_column_int64(st, 0),
				    .issue = { .principal = sqlite3_column_int64(st, 1),
					       .bonus = sqlite3_column_int64(st, 2),
					       .at_ms = sqlite3_column_int64(st, 3) } };
}

bool journal_issued_lot_before(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
			       uint64_t before_no, struct issued_lot *ret)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ISSUED_LOT_BEFORE);
	uint8_t remaining[ACCOUNT_ID_BYTES];

	journal_remaining(j, account, remaining);
	journal_bind_blob(st, 1, remaining, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, (int64_t)before_no);
	if (!journal_row(j, st))
		return false;
	*ret = issued_of(st);
	journal_reset(st);
	return true;
}

const Trib__V1__Entry *journal_issued_top_up(struct journal *j, uint64_t no)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ISSUED_LOT_GET);
	const Trib__V1__Entry *e;
	struct issued_lot x;

	journal_bind_int(st, 1, (int64_t)no);
	if (!journal_row(j, st))
		return NULL;
	if (sqlite3_column_bytes(st, 4) != ACCOUNT_ID_BYTES)
		journal_die(j, "issued_lot_read");
	x = issued_of(st);
	e = issued_lot_as_top_up(&x, sqlite3_column_blob(st, 4), &j->arena);
	journal_reset(st);
	return e;
}

int journal_put_lots(struct journal *j, const Trib__V1__Entry *e)
{
	sqlite3_stmt *st;

	if (!e->has_account || !lot_records_differ(e))
		return 0;
	st = journal_statement(j, JOURNAL_LOT_CHANGE_PUT);
	journal_bind_blob(st, 1, e->account.data, e->account.len);
	journal_bind_int(st, 2, (int64_t)e->seq);
	return journal_write(j, st);
}

/* The facts of each merged account have the sums of all. So they replace the remaining account's. */
int journal_put_lot_facts(struct journal *j, const Trib__V1__AccountFacts *f)
{
	uint8_t remaining[ACCOUNT_ID_BYTES];
	int r = 0;

	journal_remaining(j, f->account.data, remaining);
	for (size_t i = 0; i < f->n_lots && r == 0; i++) {
		const Trib__V1__LotFact *x = f->lots[i];
		sqlite3_stmt *st = journal_statement(j, JOURNAL_LOT_ELSEWHERE_PUT);

		journal_bind_blob(st, 1, f->account.data, f->account.len);
		journal_bind_int(st, 2, x->lot);
		journal_bind_int(st, 3, x->expired);
		journal_bind_int(st, 4, x->refunds);
		journal_bind_int(st, 5, x->by_merchant);
		journal_bind_int(st, 6, x->gone);
		journal_bind_int(st, 7, x->given);
		journal_bind_int(st, 8, x->expired_on);
		journal_bind_int(st, 9, x->expired_bonus);
		journal_bind_blob(st, 10, remaining, ACCOUNT_ID_BYTES);
		journal_bind_int(st, 11, x->removed_principal);
		journal_bind_int(st, 12, x->removed_bonus);
		journal_bind_int(st, 13, x->to_balance);
		journal_bind_int(st, 14, x->above_share);
		journal_bind_int(st, 15, x->final_refunds);
		r = journal_write(j, st);
		if (r == 0)
			r = put_issued(j, f->account.data, x->lot,
				       (struct lot_issue){ x->issued_principal, x->issued_bonus,
							   x->issued_ms });
	}
	return r;
}

/* Begin an empty record for each lot that the receipt names. The refund of a top-up names its lot even
 * if it took all from the credit lot. */
static size_t begin_records(struct journal *j, const Trib__V1__Entry *receipt)
{
	const Trib__V1__RefundTopUp *b = receipt->refund_top_up;
	size_t n = 0;

	if (receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		j->lots[n++] = (struct lot_record){ .lot = top_up_lot(receipt, b) };
	for (size_t i = 0; i < receipt->n_effects && n <= ENTRY_MAX_EFFECTS; i++) {
		if (receipt->effects[i]->unit == TRIB__V1__UNIT__UNIT_VALUE)
			j->lots[n++] = (struct lot_record){ .lot = receipt->effects[i]->lot };
	}
	return n;
}

/* A list of records that is being added up. If it is full, lots that are not in it are left out. */
struct adding {
	struct lot_record *list;
	size_t n, cap;
};

/* Add what this node's own entries changed. */
static void add_own(struct journal *j, const void *account, struct adding *to)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_LOT_CHANGES);

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		Trib__V1__Entry *e = trib__v1__entry__unpack(
			NULL, (size_t)sqlite3_column_bytes(st, 0), sqlite3_column_blob(st, 0));

		if (e == NULL)
			journal_die(j, "lot_change_unpack");
		(void)!lot_records_add(to->list, to->cap, &to->n, e);
		trib__v1__entry__free_unpacked(e, NULL);
	}
}

/* If merged accounts have rows of the same lot, the remaining account's row counts. */
static void add_elsewhere(struct journal *j, const void *account, struct adding *to)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_LOT_ELSEWHERE_ALL);

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		const struct lot_record x = { .lot = sqlite3_column_int64(st, 0),
					      .expired = sqlite3_column_int64(st, 1),
					      .refunds = sqlite3_column_int64(st, 2),
					      .by_merchant = sqlite3_column_int64(st, 3),
					      .gone = sqlite3_column_int64(st, 4),
					      .given = sqlite3_column_int64(st, 5),
					      .expired_on = sqlite3_column_int(st, 6),
					      .expired_bonus = sqlite3_column_int64(st, 7),
					      .removed_principal = sqlite3_column_int64(st, 8),
					      .removed_bonus = sqlite3_column_int64(st, 9),
					      .to_balance = sqlite3_column_int64(st, 10),
					      .above_share = sqlite3_column_int64(st, 11),
					      .final_refunds = sqlite3_column_int64(st, 12) };

		(void)!lot_records_merge(to->list, to->cap, &to->n, &x);
	}
}

void journal_load_lots(struct journal *j, const Trib__V1__Entry *receipt)
{
	struct agent_loaded *l = &j->loaded.core;
	struct adding to = { .list = j->lots };
	uint8_t remaining[ACCOUNT_ID_BYTES];

	to.n = to.cap = receipt->has_account ? begin_records(j, receipt) : 0;
	l->lots = j->lots;
	l->n_lots = to.n;
	if (to.n == 0)
		return;
	journal_remaining(j, receipt->account.data, remaining);
	add_own(j, remaining, &to);
	add_elsewhere(j, remaining, &to);
}

size_t journal_read_lots(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES],
			 struct lot_record *ret, size_t cap)
{
	struct adding to = { .list = ret, .cap = cap };

	add_own(j, account, &to);
	add_elsewhere(j, account, &to);
	return to.n;
}

int64_t journal_returned_to_balance(struct journal *j, const Trib__V1__Entry *e)
{
	struct lot_record record = { .lot = lot_id(e->node, e->incarnation, e->seq) };
	struct adding to = { .list = &record, .n = 1, .cap = 1 };
	uint8_t remaining[ACCOUNT_ID_BYTES];

	if (e->body_case != TRIB__V1__ENTRY__BODY_TOP_UP || entry_by_balance(e) == 0 ||
	    !e->has_account)
		return 0;
	journal_remaining(j, e->account.data, remaining);
	add_own(j, remaining, &to);
	add_elsewhere(j, remaining, &to);
	return record.to_balance;
}
