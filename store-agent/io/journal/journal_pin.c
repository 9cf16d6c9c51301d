/* Keeps HQ's facts about PINs, but no verifier that this host did not make. Called by
 * journal_holdings.c and journal_set_up.c. */
#include <string.h>

#include "common/io/pin_seal.h"
#include "store-agent/io/journal/journal_internal.h"

/* HQ's count lacks our entries that it has not booked. HQ reports again if these lead to another
 * count. */
static int put_count(struct journal *j, const Trib__V1__AccountFacts *f)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_ACCOUNT_PIN_REPORTED);
	bool is_locked = f->pin_lock_ms > 0 && f->pin_lock_ms <= 2 * AGENT_PIN_LOCK_MS &&
			 f->as_of_ms < INT64_MAX / 2;

	journal_bind_blob(st, 1, f->account.data, f->account.len);
	journal_bind_int(st, 2, f->pin_failures);
	journal_bind_int(st, 3, is_locked ? f->as_of_ms + f->pin_lock_ms : 0);
	journal_bind_int(st, 4, (int64_t)f->booked_seq);
	return journal_write(j, st);
}

/* Only if this store is the account's home is its own verifier certain to be that of the account's
 * first PIN. */
int journal_put_pin_facts(struct journal *j, const Trib__V1__AccountFacts *f)
{
	const char *now = j->loaded.pin_verifier;
	int r = 0;

	if (f->has_pin && (now == NULL || (now[0] != '\0' && strcmp(f->home_store, j->store) != 0)))
		r = journal_set_pin(j, f->account.data, "");
	return r == 0 && f->has_pin_failures ? put_count(j, f) : r;
}

static Trib__V1__AccountFacts *facts_of(const Trib__V1__DownMessage *m)
{
	switch ((int)m->body_case) {
	case TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS:
		return m->account_facts;
	case TRIB__V1__DOWN_MESSAGE__BODY_GRANT:
		return m->grant->facts;
	case TRIB__V1__DOWN_MESSAGE__BODY_RECEIPT_GRANT:
		return m->receipt_grant->facts;
	}
	return NULL;
}

/* An older HQ sent verifiers that our account key opens. We leave the field empty, which marks the message
 * as changed. The log's heads are kept beside its messages, so it goes on all the same. */
static void without_pin(sqlite3_context *ctx, int n, sqlite3_value **args)
{
	static const uint8_t field[] = { 12 << 3 | 2, PIN_OLD_BYTES, 1 }; /* its key and length */
	const uint8_t *bytes = sqlite3_value_blob(args[0]);
	size_t len = (size_t)sqlite3_value_bytes(args[0]);
	Trib__V1__DownMessage *m = NULL;
	uint8_t *packed;

	(void)n;
	sqlite3_result_value(ctx, args[0]);
	if (len > 0 && memmem(bytes, len, field, sizeof(field)) != NULL)
		m = trib__v1__down_message__unpack(NULL, len, bytes);
	if (m != NULL && facts_of(m) != NULL && facts_of(m)->has_pin_sealed) {
		facts_of(m)->pin_sealed.len = 0;
		packed = sqlite3_malloc64(trib__v1__down_message__get_packed_size(m));
		if (packed != NULL)
			sqlite3_result_blob(ctx, packed,
					    (int)trib__v1__down_message__pack(m, packed),
					    sqlite3_free);
		else
			sqlite3_result_error_nomem(ctx);
	}
	trib__v1__down_message__free_unpacked(m, NULL);
}

bool journal_is_pin_erased(const void *message, size_t len)
{
	Trib__V1__DownMessage *m = trib__v1__down_message__unpack(NULL, len, message);
	const Trib__V1__AccountFacts *f = m != NULL ? facts_of(m) : NULL;
	bool is_erased = f != NULL && f->has_pin_sealed && f->pin_sealed.len == 0;

	trib__v1__down_message__free_unpacked(m, NULL);
	return is_erased;
}

int journal_add_pin_function(sqlite3 *db)
{
	return sqlite3_create_function(db, "without_pin", 1, SQLITE_UTF8 | SQLITE_DIRECTONLY, NULL,
				       without_pin, NULL, NULL);
}
