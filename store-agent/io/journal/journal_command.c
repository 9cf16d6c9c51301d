/* Loads what a command is judged by, for api/requests.c. */
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/fold.h"
#include "common/io/log.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/journal/journal_internal.h"

const char *journal_text_keep(struct journal *j, sqlite3_stmt *st, int column, size_t *ret_len)
{
	const char *copy;

	*ret_len = (size_t)sqlite3_column_bytes(st, column);
	if (sqlite3_column_type(st, column) == SQLITE_NULL)
		return NULL;
	copy = arena_memdup(&j->arena, sqlite3_column_text(st, column), *ret_len + 1);
	if (copy == NULL)
		journal_die(j, "record_size");
	return copy;
}

/* Read a record from the columns that all statements for records have. */
static void record_read(sqlite3_stmt *st, struct agent_record *ret)
{
	ret->is_found = true;
	ret->verb = (enum agent_verb)sqlite3_column_int(st, 0);
	if (sqlite3_column_bytes(st, 1) == AGENT_FINGERPRINT_BYTES)
		memcpy(ret->fingerprint, sqlite3_column_blob(st, 1), AGENT_FINGERPRINT_BYTES);
	ret->seq = (uint64_t)sqlite3_column_int64(st, 2);
	ret->status = sqlite3_column_int(st, 3);
	ret->cancel_seq = (uint64_t)sqlite3_column_int64(st, 5);
	ret->is_reversed = sqlite3_column_int(st, 6) != 0;
	ret->is_other_order = sqlite3_column_int(st, 8) != 0;
}

static bool find_order(struct journal *j, enum journal_statement how, enum agent_verb verb,
		       const char *order_no, struct agent_record *ret)
{
	sqlite3_stmt *st = journal_statement(j, how);

	*ret = (struct agent_record){ 0 };
	journal_bind_int(st, 1, verb);
	journal_bind_text(st, 2, order_no);
	if (!journal_row(j, st))
		return false;
	record_read(st, ret);
	journal_reset(st);
	return true;
}

bool journal_find_order(struct journal *j, enum agent_verb verb, const char *order_no,
			struct agent_record *ret)
{
	(void)find_order(j, JOURNAL_ORDER_GET, verb, order_no, ret);
	journal_history_order(j, verb, order_no, ret);
	return ret->is_found;
}

bool journal_find_order_before(struct journal *j, enum agent_verb verb, const char *order_no,
			       struct agent_record *ret)
{
	return find_order(j, JOURNAL_ORDER_BEFORE, verb, order_no, ret);
}

bool journal_find_key(struct journal *j, const struct agent_command *c,
		      char ret_order[ORDER_NO_MAX + 1])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_KEY_ORDER);
	const char *order;

	journal_bind_text(st, 1, c->key);
	journal_bind_int(st, 2, c->verb);
	journal_bind_blob(st, 3, c->fingerprint, AGENT_FINGERPRINT_BYTES);
	if (!journal_row(j, st))
		return false;
	order = (const char *)sqlite3_column_text(st, 0);
	snprintf(ret_order, ORDER_NO_MAX + 1, "%s", order != NULL ? order : "");
	journal_reset(st);
	return true;
}

void journal_record_read(struct journal *j, sqlite3_stmt *st, struct agent_record *ret,
			 const char **ret_answer, size_t *ret_len)
{
	struct journal_loaded *l = &j->loaded;

	if (!journal_row(j, st))
		return;
	record_read(st, ret);
	*ret_answer = journal_text_keep(j, st, 4, ret_len);
	if (ret->cancel_seq != 0)
		l->cancel_answer = journal_text_keep(j, st, 7, &l->cancel_answer_len);
	journal_reset(st);
}

static void text_copy(char *to, size_t cap, sqlite3_stmt *st, int column)
{
	const char *s = (const char *)sqlite3_column_text(st, column);
	size_t len = s != NULL ? strnlen(s, cap - 1) : 0;

	if (len > 0)
		memcpy(to, s, len);
	to[len] = '\0';
}

/* Read JOURNAL_SLICE_COLUMNS. */
static struct slice slice_read(sqlite3_stmt *st)
{
	struct slice s = {
		.unit = sqlite3_column_int(st, 0),
		.lot = sqlite3_column_int64(st, 1),
		.issuer = sqlite3_column_int(st, 2),
		.expires = sqlite3_column_int(st, 3),
		.issued_ms = sqlite3_column_int64(st, 4),
		.issued_principal = sqlite3_column_int64(st, 5),
		.issued_bonus = sqlite3_column_int64(st, 6),
		.principal = sqlite3_column_int64(st, 7),
		.bonus = sqlite3_column_int64(st, 8),
		.moved = sqlite3_column_int64(st, 9),
		.principal_expires = sqlite3_column_int(st, 10),
		.bearers = { sqlite3_column_int64(st, 11), sqlite3_column_int64(st, 12) },
		.item.per_use = sqlite3_column_int64(st, 14),
	};

	if (s.item.per_use > 0) {
		text_copy(s.item.id, LOT_ITEM_MAX + 1, st, 13);
		s.item.last_day = sqlite3_column_int(st, 15);
	}
	return s;
}

static void slices_read(struct journal *j, struct account *a)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLICE_ALL);

	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		const struct slice s = slice_read(st);

		if (account_put(a, &s) < 0) /* we wrote it, so it is damaged */
			journal_die(j, "slice_read");
	}
}

static void item_lots_read(struct journal *j, struct account *a)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ITEM_LOT_ALL);

	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		struct item_lot x = { .away = slice_read(st),
				      .out_of_reach = sqlite3_column_int64(st, 16),
				      .holder_since_ms = sqlite3_column_int64(st, 19) };

		text_copy(x.issuer_store, sizeof(x.issuer_store), st, 17);
		text_copy(x.holder, sizeof(x.holder), st, 18);
		if (a->n_item_lots < ACCOUNT_MAX_ITEM_LOTS)
			a->item_lots[a->n_item_lots++] = x;
	}
}

static void cards_read(sqlite3_stmt *st, int first, struct account_cards *ret)
{
	ret->is_merged = sqlite3_column_bytes(st, first) == ACCOUNT_ID_BYTES;
	if (ret->is_merged)
		memcpy(ret->merged_into, sqlite3_column_blob(st, first), ACCOUNT_ID_BYTES);
	ret->pin_no = (uint64_t)sqlite3_column_int64(st, first + 1);
	ret->needs_pin = sqlite3_column_int(st, first + 2) != 0;
	text_copy(ret->old_system, sizeof(ret->old_system), st, first + 3);
	ret->is_sent_back = sqlite3_column_int(st, first + 4) != 0;
	ret->refilled_ms = sqlite3_column_int64(st, first + 5);
	ret->unproven_ms = sqlite3_column_int64(st, first + 6);
}

bool journal_account_read(struct journal *j, const void *id)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_GET);
	struct account *a = &j->account;
	char type[ACCOUNT_TYPE_MAX], paid_tiers[TIER_LIST_TEXT_BYTES];
	bool has_item_lots;
	size_t len;

	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return false;
	text_copy(type, sizeof(type), st, 1);
	account_init(a, sqlite3_column_blob(st, 0), type);
	text_copy(a->tier, sizeof(a->tier), st, 2);
	a->status = sqlite3_column_int(st, 3);
	a->points_owed = sqlite3_column_int64(st, 4);
	text_copy(a->home_store, sizeof(a->home_store), st, 5);
	a->facts_as_of_ms = sqlite3_column_int64(st, 6);
	a->elsewhere.principal = sqlite3_column_int64(st, 7);
	a->elsewhere.bonus = sqlite3_column_int64(st, 8);
	a->elsewhere.points = sqlite3_column_int64(st, 9);
	j->loaded.pin_verifier = journal_text_keep(j, st, 10, &len);
	j->loaded.core.pin.is_set = j->loaded.pin_verifier != NULL;
	j->loaded.core.pin.is_elsewhere = j->loaded.pin_verifier != NULL &&
					  j->loaded.pin_verifier[0] == '\0';
	j->loaded.core.pin.failures = (uint32_t)sqlite3_column_int64(st, 11);
	j->loaded.core.pin.locked_until_ms = sqlite3_column_int64(st, 12);
	a->facts_down_seq = (uint64_t)sqlite3_column_int64(st, 13);
	a->member = sqlite3_column_int(st, 14);
	a->tier_no = (uint64_t)sqlite3_column_int64(st, 15);
	a->tier_seq = (uint64_t)sqlite3_column_int64(st, 16);
	if (sqlite3_column_type(st, 17) != SQLITE_NULL) {
		a->has_bought = sqlite3_column_int(st, 17) != 0;
		a->is_first_purchase = !a->has_bought;
	}
	cards_read(st, 18, &a->cards);
	has_item_lots = sqlite3_column_int(st, 25) != 0;
	a->usual_store = sqlite3_column_int(st, 26);
	text_copy(paid_tiers, sizeof(paid_tiers), st, 27);
	tier_list_parse(paid_tiers, &a->paid_tiers);
	journal_reset(st);
	slices_read(j, a);
	if (has_item_lots)
		item_lots_read(j, a);
	return true;
}

const struct account *journal_read_account(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES])
{
	arena_reset(&j->arena);
	return journal_account_read(j, id) ? &j->account : NULL;
}

/* Load the account or the receipt that HQ recalls. */
static void load_question(struct journal *j, const Trib__V1__DownMessage *m)
{
	const Trib__V1__ReceiptName *n;

	if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECALL) {
		j->loaded.core.has_account = journal_account_read(j, m->recall->account.data);
	} else if (m->body_case == TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_RECALL) {
		n = m->receipt_recall->receipt;
		journal_load_refund(j, n->store, n->incarnation, n->has_seq ? n->seq : 0,
				    n->order_no);
	}
}

static bool has_other_tenders(const Trib__V1__Sale *sale)
{
	for (size_t i = 0; i < sale->n_tenders; i++) {
		if (tender_parse(sale->tenders[i]->type) != TENDER_KIND_STORED_VALUE)
			return true;
	}
	return false;
}

/* Load what the core needs to judge who may refund or cancel the loaded receipt. */
static void load_payout(struct journal *j, const struct agent_command *c)
{
	struct agent_loaded *l = &j->loaded.core;

	if (l->receipt == NULL || !l->has_account)
		return;
	if (l->receipt->body_case != TRIB__V1__ENTRY__BODY_SALE)
		journal_load_payee(j, c);
	else if (!c->is_manager && has_other_tenders(l->receipt->sale))
		l->is_credit_cancelled = journal_is_credit_cancelled(j, l->receipt);
}

static bool names_account(const struct agent_command *c, const struct agent_loaded *l)
{
	if (agent_is_from_queue(c))
		return l->queued.order_no != NULL && !c->sale.is_walk_in;
	return c->verb != AGENT_VERB_CANCEL && (c->card_no != NULL || c->account != NULL);
}

/* A plain sale or top-up reads none. A queued order may have the price of a tier that has ended since (EN31). */
static bool needs_memberships(const struct agent_command *c, const struct account *a)
{
	if (c->verb == AGENT_VERB_SALE &&
	    (c->sale.membership != NULL || c->sale.package.id != NULL || agent_is_from_queue(c)))
		return true;
	return (c->verb == AGENT_VERB_SALE || c->verb == AGENT_VERB_TOP_UP) && a->paid_tiers.n > 0;
}

struct journal_loaded *journal_load(struct journal *j, const struct agent_command *c)
{
	struct journal_loaded *l = &j->loaded;
	sqlite3_stmt *st;

	memset(l, 0, sizeof(*l));
	arena_reset(&j->arena);
	j->is_card_new = false;
	l->core.account = &j->account;
	if (c->key != NULL) {
		st = journal_statement(j, JOURNAL_KEY_GET);
		journal_bind_text(st, 1, c->key);
		journal_bind_text(st, 2, c->order_no);
		journal_record_read(j, st, &l->core.by_key, &l->key_answer, &l->key_answer_len);
	}
	if (c->order_no != NULL) {
		enum agent_verb verb = c->verb == AGENT_VERB_CANCEL ? c->cancel : c->verb;

		st = journal_statement(j, JOURNAL_ORDER_GET);
		journal_bind_int(st, 1, verb);
		journal_bind_text(st, 2, c->order_no);
		journal_record_read(j, st, &l->core.by_order, &l->order_answer,
				    &l->order_answer_len);
		journal_history_order(j, verb, c->order_no, &l->core.by_order);
		if (verb == AGENT_VERB_SALE)
			(void)journal_load_queued(j, c->order_no, &l->core.queued);
		journal_load_payments(j, verb, c->order_no);
		if (c->is_for_online && !c->is_quote && !l->core.by_order.is_found)
			l->core.is_payment_used = journal_is_payment_used(j, c);
	}
	if (c->verb == AGENT_VERB_CLOSE_DAY)
		journal_load_day(j, c);
	else if (c->verb == AGENT_VERB_REFUND)
		journal_load_refund(j, c->refund.store, c->refund.incarnation, c->refund.seq,
				    c->refund.order_no);
	else if (c->verb == AGENT_VERB_ANSWER_HQ)
		load_question(j, c->own.down);
	else if (agent_verb_is_own(c->verb))
		l->core.has_account = journal_account_read(j, c->account);
	else if (names_account(c, &l->core))
		journal_load_named(j, c);
	else if (l->core.by_order.is_found && l->core.by_order.status == 201 &&
		 l->core.by_order.verb != AGENT_VERB_STOCK)
		journal_load_receipt(j, l->core.by_order.seq);
	journal_load_history(j, c);
	journal_load_online_order(j, c);
	if (c->queue != QUEUE_ROLE_NONE || c->verb == AGENT_VERB_RETURN)
		journal_load_queue(j, c);
	if (l->core.has_account && needs_memberships(c, &j->account))
		j->account.memberships = journal_read_memberships(j, j->account.id);
	if (c->verb == AGENT_VERB_REFUND || c->verb == AGENT_VERB_CANCEL) {
		journal_follow_merges(j);
		load_payout(j, c);
		if (l->core.has_account && l->core.receipt != NULL &&
		    (entry_membership(l->core.receipt) != NULL ||
		     entry_package(l->core.receipt) != NULL))
			j->account.memberships = journal_read_memberships(j, j->account.id);
	}
	if (c->verb == AGENT_VERB_STOCK && c->stock->action == TRIB__V1__STOCK_ACTION__STOCK_COUNT)
		journal_load_queued_goods(j, c->stock);
	if (c->verb == AGENT_VERB_SHIFT && c->shift.is_recount && c->shift.seq != 0)
		journal_shift_until(j, c->shift.lane, c->shift.seq, &l->core.shift);
	else if (c->is_counter)
		journal_last_shift(j, c->verb == AGENT_VERB_SHIFT ? c->shift.lane : c->lane,
				   &l->core.shift);
	if (c->witness.present && journal_head_at(j, c->witness.seq, j->witness_head))
		l->core.witness_head = j->witness_head;
	return l;
}
