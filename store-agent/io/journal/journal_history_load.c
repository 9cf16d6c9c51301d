/* Loads what a command needs of earlier incarnations; called by journal_command.c and
 * journal_receipt.c. */
#include <string.h>

#include "store-agent/io/journal/journal_internal.h"

const Trib__V1__Entry *journal_history_entry(struct journal *j, uint64_t ref)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_BYTES);
	const Trib__V1__Entry *e;

	journal_bind_int(st, 1, (int64_t)ref);
	if (!journal_row(j, st))
		return NULL;
	e = journal_entry_unpack(j, sqlite3_column_blob(st, 0),
				 (size_t)sqlite3_column_bytes(st, 0));
	journal_reset(st);
	return e != NULL && e->node == j->node && history_ref(e->incarnation, e->seq) == ref ? e :
											       NULL;
}

/* Whether some of these entries are not here. If so, the command has to ask for them. */
static bool note_lack(struct journal *j, struct history_span span)
{
	span = journal_history_lacking(j, span);
	if (span.last != 0)
		j->loaded.core.lacks = span;
	return span.last != 0;
}

/* ---- orders ---- */

struct finding {
	enum agent_verb verb;
	const char *order_no;
	struct agent_record record;
};

/* If two incarnations have used the name, the later one counts: it has answered the till last. */
static bool add_entry(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	struct finding *f = ctx;
	struct agent_record *r = &f->record;
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	bool is_named = e != NULL && e->order_no != NULL && strcmp(e->order_no, f->order_no) == 0;
	const struct agent_record found = {
		.is_found = true, .verb = f->verb, .seq = at->seq, .status = 409
	};

	if (is_named && !e->has_cancels && entry_record_verb(e) == (int)f->verb) {
		*r = found;
		r->status = 201;
		if (e->fingerprint.len == AGENT_FINGERPRINT_BYTES)
			memcpy(r->fingerprint, e->fingerprint.data, AGENT_FINGERPRINT_BYTES);
	} else if (is_named && e->has_cancels && e->cancels == (uint32_t)f->verb) {
		if (!r->is_found)
			*r = found;
		r->cancel_seq = at->seq;
		r->is_reversed = e->body_case != TRIB__V1__ENTRY__BODY_ORDER_CANCELLED;
	}
	trib__v1__entry__free_unpacked(e, NULL);
	return true;
}

void journal_history_order(struct journal *j, enum agent_verb verb, const char *order_no,
			   struct agent_record *r)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_NAME_GET);
	struct finding f = { .verb = verb, .order_no = order_no };
	uint8_t name[HISTORY_NAME_BYTES];

	if (j->incarnation <= 1 || r->status == 201)
		return;
	history_name((int)verb, order_no, strlen(order_no), name);
	journal_bind_blob(st, 1, name, sizeof(name));
	while (journal_row(j, st)) {
		uint64_t ref = (uint64_t)sqlite3_column_int64(st, 0);

		if (!note_lack(j, (struct history_span){ ref, ref }))
			journal_each_entry(j, ref, ref, add_entry, &f);
	}
	if (r->is_found) { /* this incarnation has cancelled it */
		f.record.cancel_seq = r->cancel_seq;
		f.record.is_reversed = r->is_reversed;
	}
	if (f.record.is_found)
		*r = f.record;
}

/* The answer to an old order includes its account's balance, and a cancel changes that. */
static void load_account(struct journal *j, const struct agent_record *r)
{
	struct agent_loaded *l = &j->loaded.core;
	const Trib__V1__Entry *e =
		history_incarnation(r->seq) != 0 ? journal_history_entry(j, r->seq) : NULL;

	if (e == NULL || !e->has_account || (l->history_account != NULL && !l->has_account))
		return;
	l->history_account = e->account.data;
	l->has_account = journal_account_read(j, e->account.data);
}

static void load_orders(struct journal *j, const char *order_no)
{
	struct agent_record r;

	for (int v = 0; v < AGENT_VERBS; v++) {
		if (agent_verb_has_orders((enum agent_verb)v) &&
		    journal_find_order(j, (enum agent_verb)v, order_no, &r))
			load_account(j, &r);
	}
}

/* ---- cards and days ---- */

static bool was_opened(struct journal *j, const char *card_no)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_NAME_GET);
	uint8_t id[ACCOUNT_ID_BYTES], name[HISTORY_NAME_BYTES];
	bool was;

	account_id(j->account_key, card_no, strlen(card_no), id);
	history_name(HISTORY_OPENING, id, sizeof(id), name);
	journal_bind_blob(st, 1, name, sizeof(name));
	was = journal_row(j, st);
	journal_reset(st);
	return was;
}

static bool copy_head(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	(void)bytes;
	(void)len;
	memcpy(ctx, at->head, HEAD_BYTES);
	return false;
}

static void load_day(struct journal *j, int32_t day)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_DAY_GET);
	struct history_day *d = &j->history_day;

	d->n = 0;
	j->loaded.history_day = d;
	journal_bind_int(st, 1, day);
	while (d->n < SEAL_MAX_RANGES - 1 && journal_row(j, st)) {
		uint32_t incarnation = (uint32_t)sqlite3_column_int(st, 0);
		struct history_day_part *x = &d->parts[d->n++];

		x->span.first = history_ref(incarnation, (uint64_t)sqlite3_column_int64(st, 1));
		x->span.last = history_ref(incarnation, (uint64_t)sqlite3_column_int64(st, 2));
		if (!note_lack(j, x->span))
			journal_each_entry(j, x->span.last, x->span.last, copy_head, x->head);
	}
	journal_reset(st);
}

const struct history_day *journal_history_day(struct journal *j, int32_t day, bool *ret_is_here)
{
	j->loaded.core.lacks = (struct history_span){ 0 };
	load_day(j, day);
	*ret_is_here = j->loaded.core.lacks.last == 0;
	return &j->history_day;
}

/* The record of an earlier incarnation's seal has no verb, so no request counts as its repeat. */
static void load_close(struct journal *j, const struct agent_command *c)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_SEAL_GET);
	struct agent_loaded *l = &j->loaded.core;

	if (l->by_key.is_found || l->by_order.is_found)
		return;
	journal_bind_int(st, 1, c->close.day);
	l->by_order.is_found = journal_row(j, st);
	if (l->by_order.is_found)
		l->by_order.seq = (uint64_t)sqlite3_column_int64(st, 0);
	else if (c->close.sum == NULL) /* late entries that come during the sum are left out */
		load_day(j, c->close.day);
	journal_reset(st);
}

void journal_load_history(struct journal *j, const struct agent_command *c)
{
	struct agent_loaded *l = &j->loaded.core;

	if (j->incarnation <= 1 || (c->verb == AGENT_VERB_SALE && c->is_quote))
		return;
	if (c->verb == AGENT_VERB_OPEN_CARD)
		l->has_card |= was_opened(j, c->card_no);
	else if (c->verb == AGENT_VERB_CLOSE_DAY)
		load_close(j, c);
	else if (c->verb == AGENT_VERB_LOOK_UP && c->order_no != NULL)
		load_orders(j, c->order_no);
	else
		load_account(j, &l->by_order);
}
