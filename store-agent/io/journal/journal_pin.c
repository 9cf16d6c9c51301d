/* Keeps HQ's facts about PINs, but no verifier that this host did not make. Called by
 * journal_holdings.c. */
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

/* AV8 Only the home and the usual store keep a verifier. The home's is that of the account's first PIN.
 *     Another store may have one from opening the card a second time, so it begins without any when it
 *     becomes the usual store. Later ones are made only from a PIN that HQ has confirmed. */
int journal_put_pin_facts(struct journal *j, const Trib__V1__AccountFacts *f, bool was_usual)
{
	const char *now = j->loaded.pin_verifier;
	bool may_keep = j->account.home_store[0] == '\0' ||
			(was_usual && j->account.usual_store == ACCOUNT_USUAL_HERE);
	int r = 0;

	if (f->has_pin && (now == NULL || (now[0] != '\0' && !may_keep)))
		r = journal_set_pin(j, f->account.data, "");
	return r == 0 && f->has_pin_failures ? put_count(j, f) : r;
}
