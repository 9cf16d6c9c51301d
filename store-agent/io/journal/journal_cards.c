/* Keeps which account a card names, and whether it is blocked. Called by journal_append.c, api/,
 * journal_command.c and journal_holdings.c.
 *
 * A card of which nothing is known is active, and its hash is the id of its account. */
#include <stdio.h>
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

/* ---- reading ---- */

static void copy_id(struct journal *j, sqlite3_stmt *st, uint8_t ret[ACCOUNT_ID_BYTES])
{
	if (sqlite3_column_bytes(st, 0) != ACCOUNT_ID_BYTES)
		journal_die(j, "card_read");
	memcpy(ret, sqlite3_column_blob(st, 0), ACCOUNT_ID_BYTES);
}

/* Also sets j->named. */
static struct agent_card read_hashed(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_STATE_GET);
	struct agent_card card = { .n = 1 };

	memcpy(card.id, id, ACCOUNT_ID_BYTES);
	memcpy(j->named, card.id, ACCOUNT_ID_BYTES);
	journal_bind_blob(st, 1, card.id, ACCOUNT_ID_BYTES);
	if (journal_row(j, st)) {
		copy_id(j, st, j->named);
		card.state = (enum card_state)sqlite3_column_int(st, 1);
		journal_reset(st);
	}
	return card;
}

static struct agent_card read_card(struct journal *j, const char *card_no)
{
	uint8_t id[ACCOUNT_ID_BYTES];

	account_id(j->account_key, card_no, strlen(card_no), id);
	return read_hashed(j, id);
}

void journal_remaining(struct journal *j, const uint8_t *id, uint8_t ret[ACCOUNT_ID_BYTES])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_MERGED_INTO);

	memmove(ret, id, ACCOUNT_ID_BYTES);
	for (int i = 0; i < CARDS_MAX; i++) {
		journal_bind_blob(st, 1, ret, ACCOUNT_ID_BYTES);
		if (!journal_row(j, st))
			return;
		copy_id(j, st, ret);
		journal_reset(st);
	}
}

/* Read the account j->named, or the one that it was merged into. */
static bool read_merged(struct journal *j)
{
	if (!journal_account_read(j, j->named))
		return false;
	if (!j->account.cards.is_merged)
		return true;
	journal_remaining(j, j->named, j->named);
	return journal_account_read(j, j->named);
}

const struct account *journal_read_named(struct journal *j, const char *card_no, const uint8_t *id)
{
	arena_reset(&j->arena);
	if (card_no != NULL)
		(void)read_card(j, card_no);
	else
		memcpy(j->named, id, ACCOUNT_ID_BYTES);
	return read_merged(j) ? &j->account : NULL;
}

/* The masked number of an account's only card; "" if it was never used here. */
static void mask_first(struct journal *j, const uint8_t *id, char ret[CARD_NO_MAX + 1])
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_ALL);

	ret[0] = '\0';
	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st))
		card_mask((const char *)sqlite3_column_text(st, 0), ret);
}

void journal_each_card(struct journal *j, const uint8_t id[ACCOUNT_ID_BYTES],
		       journal_card_visitor *each, void *ctx)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_STATE_ALL);
	char first[CARD_NO_MAX + 1];
	uint8_t card[ACCOUNT_ID_BYTES];
	bool is_any = false;

	mask_first(j, id, first);
	journal_bind_blob(st, 1, id, ACCOUNT_ID_BYTES);
	while (journal_row(j, st)) {
		const char *masked = (const char *)sqlite3_column_text(st, 2);

		copy_id(j, st, card);
		each(ctx, card, masked != NULL && masked[0] != '\0' ? masked : first,
		     (enum card_state)sqlite3_column_int(st, 1));
		is_any = true;
	}
	if (!is_any)
		each(ctx, id, first, CARD_ACTIVE);
}

struct choice {
	const char *last4; /* or NULL */
	struct agent_card *card;
};

/* The mask of a short number shows fewer than four characters. */
static bool can_end_with(const char *masked, const char *last)
{
	size_t len = strlen(masked), n = strlen(last);

	for (size_t i = 1; i <= n && n <= len; i++) {
		if (masked[len - i] != '*' && masked[len - i] != last[n - i])
			return false;
	}
	return true;
}

static void choose(void *ctx, const uint8_t *card, const char *masked, enum card_state state)
{
	const struct choice *x = ctx;

	if (state == CARD_REPLACED || (x->last4 != NULL && !can_end_with(masked, x->last4)))
		return;
	x->card->n++;
	x->card->state = state;
	memcpy(x->card->id, card, ACCOUNT_ID_BYTES);
}

static void note_best(void *ctx, const uint8_t *card, const char *masked, enum card_state state)
{
	struct agent_card *best = ctx;

	(void)card;
	(void)masked;
	best->state = state < best->state ? state : best->state;
}

/* Whoever has found a card can look up its account. So that is blocked too while all its cards are. */
static void load_by_account(struct journal *j, const struct agent_command *c,
			    struct agent_card *ret)
{
	ret->state = CARD_BLOCKED;
	if (c->verb == AGENT_VERB_CHANGE_CARD)
		journal_each_card(j, j->named, choose, &(struct choice){ c->card.last4, ret });
	else
		journal_each_card(j, j->named, note_best, ret);
}

void journal_load_named(struct journal *j, const struct agent_command *c)
{
	struct agent_loaded *l = &j->loaded.core;
	uint8_t stored[1][ACCOUNT_ID_BYTES];

	l->named = j->named;
	if (agent_is_from_queue(c) && l->queued.masked != NULL) {
		struct agent_card successor = { .state = CARD_ACTIVE };

		l->card = read_hashed(j, l->queued.card);
		l->has_account = read_merged(j);
		/* SF7 A card that was replaced still pays, but only while its account can. */
		if (l->has_account && l->card.state == CARD_REPLACED)
			load_by_account(j, c, &successor);
		if (successor.state != CARD_ACTIVE)
			l->card.state = CARD_BLOCKED;
		return;
	}
	if (c->card_no == NULL) {
		memcpy(j->named, agent_is_from_queue(c) ? l->queued.card : c->account,
		       ACCOUNT_ID_BYTES);
		l->has_account = read_merged(j);
		if (l->has_account)
			load_by_account(j, c, &l->card);
		return;
	}
	l->card = read_card(j, c->card_no);
	l->has_account = read_merged(j);
	l->has_card = l->has_account || memcmp(j->named, l->card.id, ACCOUNT_ID_BYTES) != 0;
	j->is_card_new = l->has_account &&
			 journal_find_accounts(j, JOURNAL_BY_CARD, c->card_no, 0, stored, 1) == 0;
}

void journal_load_payee(struct journal *j, const struct agent_command *c)
{
	struct agent_loaded *l = &j->loaded.core;
	uint8_t own[ACCOUNT_ID_BYTES], owner[ACCOUNT_ID_BYTES];

	memcpy(own, j->account.id, ACCOUNT_ID_BYTES);
	memcpy(j->named, own, ACCOUNT_ID_BYTES);
	(void)read_merged(j);
	memcpy(owner, j->named, ACCOUNT_ID_BYTES);
	if (c->card_no != NULL)
		l->card = read_card(j, c->card_no);
	else
		load_by_account(j, c, &l->card);
	if (c->account != NULL)
		memcpy(j->named, c->account, ACCOUNT_ID_BYTES);
	(void)read_merged(j);
	l->is_other_account = memcmp(j->named, owner, ACCOUNT_ID_BYTES) != 0;
	memcpy(j->named, owner, ACCOUNT_ID_BYTES);
	l->has_account = journal_account_read(j, own);
}

/* ---- writing ---- */

int journal_put_block(struct journal *j, const Trib__V1__Entry *e)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_STATE_BLOCK);

	journal_bind_blob(st, 1, e->card.data, e->card.len);
	journal_bind_int(st, 2, (int64_t)e->seq);
	return journal_write(j, st);
}

int journal_put_account_cards(struct journal *j)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_CARDS_PUT);
	const struct account_cards *x = &j->account.cards;

	journal_bind_blob(st, 1, j->account.id, ACCOUNT_ID_BYTES);
	if (x->is_merged)
		journal_bind_blob(st, 2, x->merged_into, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 3, (int64_t)x->pin_no);
	journal_bind_int(st, 4, x->needs_pin);
	journal_bind_text(st, 5, x->old_system);
	journal_bind_int(st, 6, x->is_sent_back);
	journal_bind_int(st, 7, x->refilled_ms);
	journal_bind_int(st, 8, x->unproven_ms);
	return journal_write(j, st);
}

static int put_card(struct journal *j, const Trib__V1__AccountFacts *f, const Trib__V1__CardFact *c,
		    const uint8_t *account)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_CARD_STATE_REPORTED);

	if (c->card.len != ACCOUNT_ID_BYTES || !text_is_valid(c->masked, CARD_NO_MAX))
		return 0;
	journal_bind_blob(st, 1, c->card.data, c->card.len);
	journal_bind_blob(st, 2, account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 3, c->state <= CARD_REPLACED ? c->state : CARD_BLOCKED);
	journal_bind_int(st, 4, (int64_t)c->no);
	journal_bind_text(st, 5, c->masked);
	journal_bind_int(st, 6, (int64_t)f->booked_seq);
	return journal_write(j, st);
}

int journal_put_card_facts(struct journal *j, const Trib__V1__AccountFacts *f, bool is_new)
{
	struct account_cards *x = &j->account.cards;
	const Trib__V1__CardFacts *reported = f->cards;
	uint8_t remaining[ACCOUNT_ID_BYTES];
	int r = 0;

	if (reported == NULL)
		return 0;
	if (reported->merged_into.len == ACCOUNT_ID_BYTES) {
		x->is_merged = true;
		memcpy(x->merged_into, reported->merged_into.data, ACCOUNT_ID_BYTES);
	}
	/* The facts of each merged account list the cards of all, in whatever order they arrive. */
	journal_remaining(j, x->is_merged ? x->merged_into : j->account.id, remaining);
	for (size_t i = 0; i < reported->n_cards && r == 0; i++)
		r = put_card(j, f, reported->cards[i], remaining);
	if (r == 0 && reported->pin_no > x->pin_no) {
		x->pin_no = reported->pin_no;
		x->needs_pin = reported->needs_pin;
		r = journal_set_pin(j, j->account.id, "");
	}
	if (reported->unproven_ms > x->unproven_ms)
		x->unproven_ms = reported->unproven_ms;
	if (is_new) {
		x->is_sent_back = reported->is_sent_back;
		snprintf(x->old_system, sizeof(x->old_system), "%s",
			 reported->old_system != NULL && store_code_is_valid(reported->old_system) ?
				 reported->old_system :
				 "");
	}
	return r < 0 ? r : journal_put_account_cards(j);
}
