/* Loads and writes receipts; called by journal_append.c, journal_command.c, journal_holdings.c and
 * uplink/. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "common/core/ledger/sold.h"
#include "common/core/till/refund_to_card.h"
#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

/* Receipts are of this store's own sales and top-ups, or of other stores' sales that HQ granted.
 * Those of earlier incarnations are foreign too: HQ has to grant them.
 *
 *   own       row in receipt, by the entry's seq; none while nothing was refunded and it never left
 *   foreign   row in foreign_receipt; the core knows it by its number times -1 */

/* Seq of the success of (verb, order_no), or 0. */
static uint64_t order_seq(struct journal *j, enum agent_verb verb, const char *order_no)
{
	struct agent_record r;

	return journal_find_order(j, verb, order_no, &r) && r.status == 201 ? r.seq : 0;
}

/* Whether some till uses this number anew each day. False for an order's whole name. */
static bool is_daily_number(struct journal *j, enum agent_verb verb, const char *order_no)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ORDER_DAILY);

	journal_bind_int(st, 1, verb);
	journal_bind_text(st, 2, order_no);
	if (!journal_row(j, st))
		return false;
	journal_reset(st);
	return true;
}

const Trib__V1__Entry *journal_entry_unpack(struct journal *j, const void *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(&j->arena.allocator, len, bytes);
	const char *why = "";

	if (e == NULL ||
	    entry_unpack(bytes, len, e->node, e->incarnation, e->seq, &j->arena, &e, &why) < 0)
		return NULL;
	return e->body_case != TRIB__V1__ENTRY__BODY_SALE || sold_is_sound(e) ? e : NULL;
}

/* Read an entry from a column. It was checked before it was written, so damage ends the process. */
static const Trib__V1__Entry *entry_of(struct journal *j, sqlite3_stmt *st, int column)
{
	const Trib__V1__Entry *e = journal_entry_unpack(j, sqlite3_column_blob(st, column),
							(size_t)sqlite3_column_bytes(st, column));

	if (e == NULL)
		journal_die(j, "receipt_unpack");
	return e;
}

/* The entry at seq; NULL: there is none. */
static const Trib__V1__Entry *entry_read(struct journal *j, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ENTRY_BYTES);
	const Trib__V1__Entry *e;

	journal_bind_int(st, 1, (int64_t)seq);
	if (!journal_row(j, st))
		return NULL;
	e = entry_of(j, st, 0);
	journal_reset(st);
	return e;
}

/* Read what has come back of a receipt's lines from a column; NULL: it is null. */
static const Trib__V1__Returned *returned_of(struct journal *j, sqlite3_stmt *st, int column)
{
	const void *bytes = sqlite3_column_blob(st, column);
	const Trib__V1__Returned *x;

	if (bytes == NULL)
		return NULL;
	x = trib__v1__returned__unpack(&j->arena.allocator,
				       (size_t)sqlite3_column_bytes(st, column), bytes);
	if (x == NULL || returned_fault(x) != NULL)
		journal_die(j, "returned_unpack");
	return x;
}

/* Load what was refunded of the sale or top-up at seq, and return where its receipt is. */
static enum journal_location load_refunded(struct journal *j, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_RECEIPT_GET);
	struct agent_loaded *l = &j->loaded.core;
	enum journal_location location;

	l->receipt_refunded = 0;
	l->receipt_returned = NULL;
	journal_bind_int(st, 1, (int64_t)seq);
	if (!journal_row(j, st))
		return JOURNAL_LOCATION_HERE;
	l->receipt_refunded = sqlite3_column_int64(st, 0);
	location = (enum journal_location)sqlite3_column_int(st, 1);
	l->receipt_returned = returned_of(j, st, 2);
	journal_reset(st);
	return location;
}

/* Seq of the receipt's last refund after that at `seq`; 0: this store made none. */
static uint64_t later_refund(struct journal *j, int64_t of_no, uint64_t seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_REFUND_LATER);
	uint64_t later;

	journal_bind_int(st, 1, of_no);
	journal_bind_int(st, 2, (int64_t)seq);
	if (!journal_row(j, st))
		return 0;
	later = (uint64_t)sqlite3_column_int64(st, 0);
	journal_reset(st);
	return later;
}

/* Whether the order of that entry was cancelled. */
static bool is_order_cancelled(struct journal *j, const Trib__V1__Entry *e)
{
	struct agent_record r;

	return e != NULL && e->order_no != NULL &&
	       journal_find_order(j, (enum agent_verb)entry_order_verb(e), e->order_no, &r) &&
	       r.cancel_seq != 0 &&
	       r.seq == history_ref(e->incarnation != j->incarnation ? e->incarnation : 0, e->seq);
}

/* Whether r is the receipt's last refund: what came back is still the same as after r. Later
 * refunds of a receipt that was at other stores may be missing in our journal, so we can't look for
 * them. */
static bool is_last_of(const Trib__V1__Refund *r, int64_t payable, const struct agent_loaded *l)
{
	return l->receipt_refunded == payable - r->rest &&
	       (r->returned == NULL || l->receipt_returned == NULL ||
		returned_equal(r->returned, l->receipt_returned));
}

/* ---- other stores' receipts ---- */

/* Read the row that st finds, and its sale; NULL: there is none. */
static const Trib__V1__Entry *foreign_read(struct journal *j, sqlite3_stmt *st)
{
	struct agent_loaded *l = &j->loaded.core;
	const Trib__V1__Entry *e;
	size_t len;

	if (!journal_row(j, st))
		return NULL;
	e = entry_of(j, st, 2);
	l->receipt_no = -sqlite3_column_int64(st, 0);
	l->receipt_name = (struct agent_receipt_name){ .store = journal_text_keep(j, st, 1, &len),
						       .incarnation = e->incarnation,
						       .seq = e->seq };
	l->receipt_refunded = sqlite3_column_int64(st, 3);
	l->is_receipt_away = sqlite3_column_int(st, 4) != 0;
	l->receipt_returned = returned_of(j, st, 5);
	journal_reset(st);
	return e;
}

static void load_foreign(struct journal *j, const char *store, uint32_t incarnation, uint64_t seq,
			 const char *order_no)
{
	struct agent_loaded *l = &j->loaded.core;
	sqlite3_stmt *st =
		journal_statement(j, seq != 0 ? JOURNAL_FOREIGN_BY_SEQ : JOURNAL_FOREIGN_BY_ORDER);

	journal_bind_text(st, 1, store);
	if (seq != 0) {
		journal_bind_int(st, 2, incarnation);
		journal_bind_int(st, 3, (int64_t)seq);
	} else {
		journal_bind_text(st, 2, order_no);
	}
	l->receipt = foreign_read(j, st);
	if (l->receipt == NULL || !l->receipt->has_account)
		return;
	l->has_account = journal_account_read(j, l->receipt->account.data);
	journal_load_lots(j, l->receipt);
}

/* Load a foreign receipt that an entry names. NULL: only an earlier incarnation had it. */
static const Trib__V1__Entry *load_named(struct journal *j, int32_t node, uint32_t incarnation,
					 uint64_t seq)
{
	struct agent_loaded *l = &j->loaded.core;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_FOREIGN_BY_NODE);
	const Trib__V1__Entry *of;

	journal_bind_int(st, 1, node);
	journal_bind_int(st, 2, incarnation);
	journal_bind_int(st, 3, (int64_t)seq);
	of = foreign_read(j, st);
	if (of == NULL) {
		l->is_receipt_left = l->is_receipt_away = true;
		l->receipt_name =
			(struct agent_receipt_name){ j->store, incarnation, seq, NULL, node };
	}
	return of;
}

/* Load the foreign receipt of a refund that this store has made. */
static void load_refund_of_foreign(struct journal *j, const Trib__V1__Entry *e, int32_t node,
				   uint32_t incarnation, uint64_t seq)
{
	struct agent_loaded *l = &j->loaded.core;
	const Trib__V1__Entry *of = load_named(j, node, incarnation, seq);
	int64_t amount;

	if (of == NULL)
		return;
	l->is_receipt_cancelled = node == j->node && is_order_cancelled(j, of);
	l->is_receipt_refund = of->body_case == TRIB__V1__ENTRY__BODY_REFUND;
	l->later_refund_seq =
		later_refund(j, l->receipt_no, e->incarnation == j->incarnation ? e->seq : 0);
	amount = l->is_receipt_refund ? refund_credited(of->refund) : entry_amount(of);
	l->is_last_refund = e->body_case == TRIB__V1__ENTRY__BODY_REFUND ?
				    is_last_of(e->refund, amount, l) :
				    l->later_refund_seq == 0 &&
					    l->receipt_refunded == amount - e->refund_top_up->rest;
}

static void load_history(struct journal *j, uint32_t incarnation, uint64_t seq)
{
	load_foreign(j, j->store, incarnation, seq, NULL);
	if (j->loaded.core.receipt == NULL)
		(void)load_named(j, j->node, incarnation, seq);
	j->loaded.core.is_receipt_cancelled = is_order_cancelled(j, j->loaded.core.receipt);
}

static void load_issued(struct journal *j, uint64_t no)
{
	struct agent_loaded *l = &j->loaded.core;

	l->receipt = journal_issued_top_up(j, no);
	if (l->receipt == NULL)
		return;
	l->has_account = journal_account_read(j, l->receipt->account.data);
	journal_load_lots(j, l->receipt);
}

/* ---- own receipts ---- */

static void load_own(struct journal *j, const Trib__V1__Entry *e, uint64_t of_seq)
{
	struct agent_loaded *l = &j->loaded.core;
	const Trib__V1__Entry *of = of_seq != e->seq ? entry_read(j, of_seq) : e;
	enum journal_location location = load_refunded(j, of_seq);

	l->receipt_no = (int64_t)of_seq;
	l->receipt_name = (struct agent_receipt_name){ .store = j->store,
						       .incarnation = e->incarnation,
						       .seq = of_seq };
	l->is_receipt_away = location == JOURNAL_LOCATION_AWAY;
	l->is_receipt_cancelled = is_order_cancelled(j, of);
	l->is_receipt_refund = of != NULL && of->body_case == TRIB__V1__ENTRY__BODY_REFUND;
	if (of_seq == e->seq)
		return;
	l->later_refund_seq = later_refund(j, (int64_t)of_seq, e->seq);
	l->is_last_refund = l->later_refund_seq == 0;
	if (location != JOURNAL_LOCATION_HERE && e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		l->is_last_refund &= is_last_of(e->refund, entry_amount(of), l);
}

static void load_refund_of(struct journal *j, const Trib__V1__Entry *e, int32_t node,
			   uint32_t incarnation, uint64_t seq)
{
	/* An issued lot has no receipt. Its record shows whether the refund can be cancelled. */
	if (incarnation == 0)
		j->loaded.core.is_last_refund = true;
	else if (node == j->node && incarnation == j->incarnation)
		load_own(j, e, seq);
	else
		load_refund_of_foreign(j, e, node, incarnation, seq);
}

/* Money that came onto a card, and a walk-in sale, are refunded only by the store that took the money. */
static bool can_be_refunded(const Trib__V1__Entry *e, bool is_own)
{
	if (!e->has_account)
		return is_own && e->body_case == TRIB__V1__ENTRY__BODY_SALE;
	return e->body_case == TRIB__V1__ENTRY__BODY_SALE ||
	       (is_own && (e->body_case == TRIB__V1__ENTRY__BODY_TOP_UP ||
			   e->body_case == TRIB__V1__ENTRY__BODY_REFUND));
}

void journal_load_receipt(struct journal *j, uint64_t seq)
{
	struct agent_loaded *l = &j->loaded.core;
	const Trib__V1__Entry *e = history_incarnation(seq) != 0 ? journal_history_entry(j, seq) :
								   entry_read(j, seq);

	l->receipt = e;
	if (e == NULL)
		return;
	if (e->has_account)
		l->has_account = journal_account_read(j, e->account.data);
	if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		load_refund_of(j, e, e->refund->has_of_node ? e->refund->of_node : e->node,
			       e->refund->of_incarnation, e->refund->of_seq);
	else if (e->body_case == TRIB__V1__ENTRY__BODY_REFUND_TOP_UP)
		load_refund_of(j, e, e->node, e->refund_top_up->of_incarnation,
			       e->refund_top_up->of_seq);
	else if (history_incarnation(seq) == 0)
		load_own(j, e, seq);
	else if (can_be_refunded(e, true))
		(void)load_named(j, e->node, e->incarnation, e->seq);
	journal_load_lots(j, e);
}

bool journal_is_txn_ambiguous(struct journal *j, const char *store, uint32_t incarnation,
			      uint64_t seq, char *ret_other)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_AMBIGUOUS_GET);
	const char *booked_store;

	journal_bind_text(st, 1, store);
	journal_bind_int(st, 2, incarnation);
	journal_bind_int(st, 3, (int64_t)seq);
	if (!journal_row(j, st))
		return false;
	booked_store = (const char *)sqlite3_column_text(st, 0);
	if (ret_other != NULL && booked_store != NULL)
		txn_format(booked_store, incarnation, seq, ret_other);
	else if (ret_other != NULL)
		ret_other[0] = '\0';
	journal_reset(st);
	return true;
}

void journal_load_refund(struct journal *j, const char *store, uint32_t incarnation, uint64_t seq,
			 const char *order_no)
{
	struct agent_loaded *l = &j->loaded.core;

	l->is_txn_ambiguous = seq != 0 &&
			      journal_is_txn_ambiguous(j, store, incarnation, seq, NULL);
	if (issued_lot_is_named(store, incarnation, seq)) {
		load_issued(j, seq);
		return;
	}
	if (strcmp(store, j->store) != 0) {
		load_foreign(j, store, incarnation, seq, order_no);
		return;
	}
	if (history_incarnation(seq) != 0) /* no entry has such a seq */
		return;
	if (seq != 0 && incarnation < j->incarnation)
		seq = history_ref(incarnation, seq);
	/* The number alone could mean an order that had it before the till's numbers began to start
	 * anew, and the customer has another one's receipt. */
	if (seq == 0 && order_no != NULL &&
	    (is_daily_number(j, AGENT_VERB_SALE, order_no) ||
	     is_daily_number(j, AGENT_VERB_TOP_UP, order_no))) {
		j->loaded.core.is_receipt_vague = true;
		return;
	}
	if (seq == 0 && order_no != NULL)
		seq = order_seq(j, AGENT_VERB_SALE, order_no);
	if (seq == 0 && order_no != NULL)
		seq = order_seq(j, AGENT_VERB_TOP_UP, order_no);
	if (history_incarnation(seq) != 0) {
		load_history(j, history_incarnation(seq), history_seq(seq));
		return;
	}
	journal_load_receipt(j, seq);
	/* What a refund put onto the card is refunded itself, not the refund's own receipt. */
	if (l->receipt != NULL && l->receipt->body_case == TRIB__V1__ENTRY__BODY_REFUND)
		load_own(j, l->receipt, seq);
}

void journal_follow_merges(struct journal *j)
{
	struct agent_loaded *l = &j->loaded.core;
	Trib__V1__Entry *e = (Trib__V1__Entry *)(uintptr_t)l->receipt; /* our copy, in the arena */

	if (e == NULL || !e->has_account || !l->has_account || !j->account.cards.is_merged)
		return;
	journal_remaining(j, e->account.data, j->named);
	l->named = j->named;
	if (!journal_account_read(j, j->named))
		return;
	memcpy(e->account.data, j->named, ACCOUNT_ID_BYTES);
}

struct credit_search {
	const Trib__V1__Entry *sale;
	uint64_t after_seq; /* no earlier entry can concern the sale */
	bool is_found;
};

static bool find_cancelled_credit(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len)
{
	struct credit_search *x = ctx;
	Trib__V1__Entry *e;

	if (seq <= x->after_seq)
		return false;
	e = trib__v1__entry__unpack(NULL, len, bytes);
	if (e != NULL && e->body_case == TRIB__V1__ENTRY__BODY_REVERSAL &&
	    e->reversal->what_case == TRIB__V1__REVERSAL__WHAT_REFUND) {
		const Trib__V1__Refund *r = e->reversal->refund;

		x->is_found = r->n_credited > 0 && !r->has_of_node &&
			      r->of_incarnation == x->sale->incarnation &&
			      r->of_seq == x->sale->seq;
	}
	trib__v1__entry__free_unpacked(e, NULL);
	return !x->is_found;
}

/* We search the account's entries, because the table `refund` lacks the refunds of earlier
 * incarnations. */
bool journal_is_credit_cancelled(struct journal *j, const Trib__V1__Entry *sale)
{
	struct credit_search x = { sale, sale->incarnation == j->incarnation ? sale->seq : 0,
				   false };

	if (sale->node == j->node)
		journal_each_activity(j, sale->account.data, INT64_MAX, INT32_MAX,
				      find_cancelled_credit, &x);
	return x.is_found;
}

/* ---- writing ---- */

static void bind_returned(sqlite3_stmt *st, int at, const Trib__V1__Returned *x)
{
	uint8_t *bytes;

	if (x == NULL) {
		(void)sqlite3_bind_null(st, at);
		return;
	}
	bytes = xmalloc(trib__v1__returned__get_packed_size(x));
	(void)sqlite3_bind_blob64(st, at, bytes, trib__v1__returned__pack(x, bytes), free);
}

static int put_refunded(struct journal *j, int64_t no, int64_t refunded,
			const Trib__V1__Returned *returned)
{
	sqlite3_stmt *st = journal_statement(j, no > 0 ? JOURNAL_RECEIPT_PUT : JOURNAL_FOREIGN_SET);

	journal_bind_int(st, 1, no > 0 ? no : -no);
	journal_bind_int(st, 2, refunded);
	if (no < 0)
		journal_bind_int(st, 3, 0);
	bind_returned(st, 4, returned);
	return journal_write(j, st);
}

int journal_put_receipt(struct journal *j, const struct agent_append *x)
{
	const struct agent_receipt_change *c = &x->receipt;
	bool undoes = c->undone_seq != 0;
	sqlite3_stmt *st;
	int r = put_refunded(j, c->no, x->receipt_refunded, c->returned);

	if (r < 0)
		return r;
	st = journal_statement(j, undoes ? JOURNAL_REFUND_UNDO : JOURNAL_REFUND_PUT);
	journal_bind_int(st, 1, (int64_t)(undoes ? c->undone_seq : x->at.seq));
	if (!undoes)
		journal_bind_int(st, 2, c->no);
	return journal_write(j, st);
}

int journal_send_receipt(struct journal *j, int64_t no, const Trib__V1__ReceiptHandedOver *b)
{
	sqlite3_stmt *st =
		journal_statement(j, no > 0 ? JOURNAL_RECEIPT_MOVE : JOURNAL_FOREIGN_SET);

	journal_bind_int(st, 1, no > 0 ? no : -no);
	journal_bind_int(st, 2, b->refunded);
	journal_bind_int(st, 3, JOURNAL_LOCATION_AWAY);
	bind_returned(st, 4, b->returned);
	return journal_write(j, st);
}

static int take_own(struct journal *j, const Trib__V1__ReceiptGrant *g)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_RECEIPT_MOVE);
	const Trib__V1__Entry *e = entry_read(j, g->receipt->seq);

	if (e == NULL || e->incarnation != g->receipt->incarnation)
		return ERR_INVALID;
	journal_bind_int(st, 1, (int64_t)g->receipt->seq);
	journal_bind_int(st, 2, g->refunded);
	journal_bind_int(st, 3, JOURNAL_LOCATION_BACK);
	bind_returned(st, 4, g->returned);
	return journal_write(j, st);
}

int journal_take_receipt(struct journal *j, const Trib__V1__ReceiptGrant *g)
{
	const Trib__V1__ReceiptName *n = g->receipt;
	const Trib__V1__Entry *e;
	sqlite3_stmt *st;

	if (returned_fault(g->returned) != NULL)
		return ERR_INVALID;
	arena_reset(&j->arena);
	if (strcmp(n->store, j->store) == 0 && n->incarnation >= j->incarnation)
		return take_own(j, g);
	e = journal_entry_unpack(j, g->entry.data, g->entry.len);
	if (e == NULL || !can_be_refunded(e, e->node == j->node))
		return ERR_INVALID;
	st = journal_statement(j, JOURNAL_FOREIGN_PUT);
	journal_bind_text(st, 1, n->store);
	journal_bind_int(st, 2, e->node);
	journal_bind_int(st, 3, e->incarnation);
	journal_bind_int(st, 4, (int64_t)e->seq);
	journal_bind_text(st, 5, n->order_no);
	journal_bind_blob(st, 6, g->entry.data, g->entry.len);
	journal_bind_int(st, 7, g->refunded);
	bind_returned(st, 8, g->returned);
	return journal_write(j, st);
}

int journal_put_ambiguous(struct journal *j, const Trib__V1__AmbiguousTxns *x)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_AMBIGUOUS_PUT);
	int r;

	journal_bind_int(st, 1, x->holder);
	journal_bind_text(st, 2, x->store);
	journal_bind_int(st, 3, x->incarnation);
	journal_bind_int(st, 4, (int64_t)x->first_seq);
	journal_bind_int(st, 5, (int64_t)x->last_seq);
	journal_bind_text(st, 6, x->booked_store);
	r = journal_write(j, st);
	if (r < 0 || x->booked_store == NULL)
		return r;
	st = journal_statement(j, JOURNAL_FOREIGN_RENAME);
	journal_bind_int(st, 1, holder_node(x->holder));
	journal_bind_text(st, 2, x->booked_store);
	return journal_write(j, st);
}
