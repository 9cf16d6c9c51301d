/* Writes a command's entry, with its account, slices and answer, for api/requests.c. */
#include "common/core/ledger/fold.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "store-agent/io/journal/journal_counter.h"
#include "store-agent/io/journal/journal_internal.h"

static int put_card(struct journal *j, const struct agent_append *x)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_PUT);

	journal_bind_text(st, 1, x->command->card_no);
	journal_bind_blob(st, 2, x->account->id, ACCOUNT_ID_BYTES);
	return journal_write(j, st);
}

static int put_account(struct journal *j, const struct agent_append *x)
{
	const struct account *a = x->account;
	sqlite3_stmt *st;
	int r;

	if (x->is_new_account) {
		st = journal_statement(j, JOURNAL_ACCOUNT_PUT);
		journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
		journal_bind_text(st, 2, a->type);
		journal_bind_text(st, 3, a->tier);
		journal_bind_int(st, 4, a->status);
		journal_bind_int(st, 5, a->points_owed);
		journal_bind_int(st, 6, a->member);
		journal_bind_int(st, 7, a->has_bought);
		r = journal_write(j, st);
		return r < 0 ? r : put_card(j, x);
	}
	if (j->is_card_new && x->command->card_no != NULL) {
		r = put_card(j, x);
		if (r < 0)
			return r;
	}
	if (x->is_new_tier_status) {
		r = journal_put_tier_status(j, a);
		if (r < 0)
			return r;
	}
	if (x->sets_pin) {
		st = journal_statement(j, JOURNAL_ACCOUNT_PIN);
		journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
		journal_bind_int(st, 2, x->pin.failures);
		journal_bind_int(st, 3, x->pin.locked_until_ms);
		journal_bind_int(st, 4, (int64_t)x->at.seq);
		r = journal_write(j, st);
		if (r < 0)
			return r;
	}
	if (x->entry->points_owed == 0)
		return 0;
	st = journal_statement(j, JOURNAL_ACCOUNT_OWED);
	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, a->points_owed);
	return journal_write(j, st);
}

/* Bind the account and JOURNAL_SLICE_COLUMNS. */
static void slice_bind(sqlite3_stmt *st, const struct account *a, const struct slice *s)
{
	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, s->unit);
	journal_bind_int(st, 3, s->lot);
	journal_bind_int(st, 4, s->issuer);
	journal_bind_int(st, 5, s->expires);
	journal_bind_int(st, 6, s->issued_ms);
	journal_bind_int(st, 7, s->issued_principal);
	journal_bind_int(st, 8, s->issued_bonus);
	journal_bind_int(st, 9, s->principal);
	journal_bind_int(st, 10, s->bonus);
	journal_bind_int(st, 11, s->moved);
	journal_bind_int(st, 12, s->principal_expires);
	journal_bind_int(st, 13, s->bearers.hq);
	journal_bind_int(st, 14, s->bearers.issuer);
	if (!slice_has_item(s))
		return;
	journal_bind_text(st, 15, s->item.id);
	journal_bind_int(st, 16, s->item.per_use);
	journal_bind_int(st, 17, s->item.last_day);
}

int journal_put_slice(struct journal *j, const struct account *a, const struct slice *s)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SLICE_PUT);

	slice_bind(st, a, s);
	return journal_write(j, st);
}

int journal_put_item_lots(struct journal *j, const struct account *a)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ITEM_LOT_DROP);
	int r;

	journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
	r = journal_write(j, st);
	for (uint32_t i = 0; i < a->n_item_lots && r == 0; i++) {
		const struct item_lot *x = &a->item_lots[i];

		st = journal_statement(j, JOURNAL_ITEM_LOT_PUT);
		slice_bind(st, a, &x->away);
		journal_bind_int(st, 18, x->out_of_reach);
		journal_bind_text(st, 19, x->issuer_store);
		journal_bind_text(st, 20, x->holder);
		journal_bind_int(st, 21, x->holder_since_ms);
		r = journal_write(j, st);
	}
	return r;
}

int journal_put_slices(struct journal *j, const struct account *a,
		       Trib__V1__SliceEffect *const *effects, size_t n)
{
	int r = 0;

	for (size_t i = 0; i < n && r == 0; i++) {
		const Trib__V1__SliceEffect *f = effects[i];
		const struct slice *s = account_find(a, (int32_t)f->unit, f->lot);
		sqlite3_stmt *st;

		if (s != NULL) {
			r = journal_put_slice(j, a, s);
			continue;
		}
		st = journal_statement(j, JOURNAL_SLICE_DROP);
		journal_bind_blob(st, 1, a->id, ACCOUNT_ID_BYTES);
		journal_bind_int(st, 2, f->unit);
		journal_bind_int(st, 3, f->lot);
		r = journal_write(j, st);
	}
	return r;
}

static int put_order(struct journal *j, const struct agent_append *x, const char *answer,
		     size_t len)
{
	const struct agent_command *c = x->command;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ORDER_PUT);

	journal_bind_int(st, 1, c->verb);
	journal_bind_text(st, 2, c->order_no);
	journal_bind_blob(st, 3,
			  agent_is_from_queue(c) ? x->entry->fingerprint.data : c->fingerprint,
			  AGENT_FINGERPRINT_BYTES);
	journal_bind_int(st, 4, (int64_t)x->at.seq);
	journal_bind_int(st, 5, 201);
	(void)sqlite3_bind_text64(st, 6, answer, len, SQLITE_STATIC, SQLITE_UTF8);
	return journal_write(j, st);
}

static int put_cancel(struct journal *j, const struct agent_append *x, const char *answer,
		      size_t len)
{
	const struct agent_command *c = x->command;
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ORDER_CANCEL);

	journal_bind_int(st, 1, c->cancel);
	journal_bind_text(st, 2, c->order_no);
	journal_bind_int(st, 3, (int64_t)x->at.seq);
	journal_bind_int(st, 4, x->is_reversing);
	(void)sqlite3_bind_text64(st, 5, answer, len, SQLITE_STATIC, SQLITE_UTF8);
	return journal_write(j, st);
}

int journal_set_pin(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES], const char *verifier)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_SET_PIN);

	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	journal_bind_text(st, 2, verifier);
	return journal_write(j, st);
}

int journal_keep_key(struct journal *j, const struct agent_command *c, int status, uint64_t seq,
		     const char *answer, size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_KEY_PUT);

	journal_bind_text(st, 1, c->key);
	journal_bind_int(st, 2, c->verb);
	if (c->verb == AGENT_VERB_CLOSE_DAY)
		journal_bind_int(st, 3, c->close.day);
	else
		journal_bind_text(st, 3, c->order_no);
	journal_bind_blob(st, 4, c->fingerprint, AGENT_FINGERPRINT_BYTES);
	journal_bind_int(st, 5, (int64_t)seq);
	journal_bind_int(st, 6, status);
	if (seq == 0 || (c->verb != AGENT_VERB_CLOSE_DAY &&
			 (c->order_no == NULL || !agent_verb_has_orders(c->verb))))
		/* else order_record or day_seal has it */
		(void)sqlite3_bind_text64(st, 7, answer, len, SQLITE_STATIC, SQLITE_UTF8);
	journal_bind_int(st, 8, c->wall_ms);
	return journal_write(j, st);
}

/* Write what follows from the entry itself: the account's history, the day, the receipt. */
static int put_marks(struct journal *j, const struct agent_append *x)
{
	sqlite3_stmt *st;
	int r = 0;

	if (x->account != NULL && !agent_verb_is_own(x->command->verb)) {
		st = journal_statement(j, JOURNAL_ACCOUNT_ENTRY_PUT);
		journal_bind_blob(st, 1, x->account->id, ACCOUNT_ID_BYTES);
		journal_bind_int(st, 2, (int64_t)x->at.seq);
		r = journal_write(j, st);
	}
	if (x->account != NULL && x->entry->body_case == TRIB__V1__ENTRY__BODY_SLICES_RETURNED) {
		st = journal_statement(j, JOURNAL_RETURNED_PUT);
		journal_bind_blob(st, 1, x->account->id, ACCOUNT_ID_BYTES);
		journal_bind_int(st, 2, (int64_t)x->at.seq);
		r = journal_write(j, st);
	}
	if (x->entry->body_case == TRIB__V1__ENTRY__BODY_CARD_BLOCKED)
		r = journal_put_block(j, x->entry);
	if (r == 0 && x->is_new_day) {
		st = journal_statement(j, JOURNAL_DAY_PUT);
		journal_bind_int(st, 1, x->entry->business_day);
		journal_bind_int(st, 2, (int64_t)x->at.seq);
		r = journal_write(j, st);
	}
	if (r == 0 && x->receipt.no != 0)
		r = journal_put_receipt(j, x);
	if (r == 0 && entry_queued(x->entry) != NULL)
		r = journal_end_queued(j, x->entry);
	if (r == 0 && x->shift != NULL)
		r = journal_put_shift(j, x);
	if (r == 0 &&
	    ((x->command != NULL && x->command->is_counter) || entry_queued(x->entry) != NULL))
		r = journal_add_tenders(j, x->entry);
	if (r == 0 && x->entry->body_case == TRIB__V1__ENTRY__BODY_SALE)
		r = journal_count_budgets(j, x->entry);
	if (r == 0)
		r = journal_put_off_sale(j, x->entry);
	if (r == 0)
		r = journal_put_lots(j, x->entry);
	if (r == 0)
		r = journal_put_membership_entry(j, x->entry);
	return r == 0 ? journal_settle(j, x) : r;
}

/* Keep the answer by order and by Idempotency-Key, for requests that come again. */
static int put_records(struct journal *j, const struct agent_append *x, const char *answer,
		       size_t len)
{
	const struct agent_command *c = x->command;
	int r = 0;

	if (x->keeps == AGENT_KEEPS_NOTHING)
		return 0;
	if (x->keeps == AGENT_KEEPS_CANCEL)
		r = put_cancel(j, x, answer, len);
	else if (x->keeps == AGENT_KEEPS_SEAL)
		r = journal_put_seal(j, x, answer, len);
	else if (c->order_no != NULL)
		r = put_order(j, x, answer, len);
	if (r == 0 && c->key != NULL)
		r = journal_keep_key(j, c, x->keeps == AGENT_KEEPS_CANCEL ? 200 : 201, x->at.seq,
				     answer, len);
	return r;
}

int journal_append(struct journal *j, const struct agent_append *x, const char *answer, size_t len)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ENTRY_PUT);
	int r;

	FAULT_POINT("store.before_append");
	journal_bind_int(st, 1, (int64_t)x->at.seq);
	journal_bind_blob(st, 2, x->bytes, x->len);
	journal_bind_blob(st, 3, x->at.head, HEAD_BYTES);
	r = journal_write(j, st);
	if (r == 0 && x->account != NULL)
		r = put_account(j, x);
	if (r == 0 && x->account != NULL)
		r = journal_put_slices(j, x->account, x->entry->effects, x->entry->n_effects);
	if (r == 0 && x->is_by_code)
		r = journal_put_code_use(j, x->command, x->account->id, x->entry->wall_ms,
					 x->code_amount);
	FAULT_POINT("store.mid_append");
	if (r == 0)
		r = put_records(j, x, answer, len);
	if (r == 0)
		r = put_marks(j, x);
	if (r == 0)
		j->end = x->at;
	FAULT_POINT("store.after_append");
	return r;
}
