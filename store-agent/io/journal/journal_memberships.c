/* Keeps what HQ has reported of an account's memberships, and adds this store's later entries to
 * it; called by journal_append.c, journal_command.c, journal_holdings.c and api/answer_account.c. */
#include <stdlib.h>

#include "common/core/ledger/membership.h"
#include "common/io/xalloc.h"
#include "store-agent/io/journal/journal_internal.h"

#define ARENA_BYTES (1u << 20) /* HQ's facts, and some hundred entries that it has not booked */

int journal_put_membership_facts(struct journal *j, const Trib__V1__AccountFacts *f)
{
	sqlite3_stmt *st;
	uint8_t *bytes;
	int r;

	st = journal_statement(j, f->memberships != NULL ? JOURNAL_MEMBERSHIP_FACTS_PUT :
							   JOURNAL_MEMBERSHIP_FACTS_DROP);
	journal_bind_blob(st, 1, f->account.data, f->account.len);
	if (f->memberships == NULL)
		return journal_write(j, st);
	bytes = xmalloc(trib__v1__membership_facts__get_packed_size(f->memberships) + 1);
	journal_bind_blob(st, 2, bytes, trib__v1__membership_facts__pack(f->memberships, bytes));
	journal_bind_int(st, 3, (int64_t)f->booked_seq);
	r = journal_write(j, st);
	free(bytes);
	return r;
}

static int put_savings(struct journal *j, const Trib__V1__Entry *e)
{
	int r = 0;

	for (size_t i = 0; i < e->n_savings && r == 0; i++) {
		sqlite3_stmt *st = journal_statement(j, JOURNAL_SAVING_PUT);

		journal_bind_blob(st, 1, e->account.data, e->account.len);
		journal_bind_int(st, 2, (int64_t)e->seq);
		journal_bind_int(st, 3, e->savings[i]->node);
		journal_bind_int(st, 4, e->savings[i]->incarnation);
		journal_bind_int(st, 5, (int64_t)e->savings[i]->seq);
		journal_bind_int(st, 6, e->savings[i]->amount);
		r = journal_write(j, st);
	}
	return r;
}

int journal_put_membership_entry(struct journal *j, const Trib__V1__Entry *e)
{
	const Trib__V1__Refund *refund = entry_refund(e);
	sqlite3_stmt *st;

	if (entry_membership(e) == NULL && (refund == NULL || !refund->is_of_membership))
		return put_savings(j, e);
	st = journal_statement(j, JOURNAL_MEMBERSHIP_ENTRY_PUT);
	journal_bind_blob(st, 1, e->account.data, e->account.len);
	journal_bind_int(st, 2, (int64_t)e->seq);
	return journal_write(j, st);
}

/* HQ's facts of the account, and how much of our journal they include. NULL: there are none. */
static Trib__V1__MembershipFacts *read_facts(struct journal *j, const uint8_t *account,
					     struct arena *a, int64_t *ret_booked_seq)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_MEMBERSHIP_FACTS_GET);
	Trib__V1__MembershipFacts *f;

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	if (!journal_row(j, st))
		return NULL;
	f = trib__v1__membership_facts__unpack(&a->allocator, (size_t)sqlite3_column_bytes(st, 0),
					       sqlite3_column_blob(st, 0));
	*ret_booked_seq = sqlite3_column_int64(st, 1);
	journal_reset(st);
	return f;
}

/* A regular may have hundreds of these after HQ's last facts, so SQL sums them. */
static void add_savings(struct journal *j, const uint8_t *account, int64_t booked_seq,
			Trib__V1__MembershipFacts *f)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_SAVINGS);

	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, booked_seq);
	while (journal_row(j, st))
		memberships_add_saved(f, sqlite3_column_int(st, 0),
				      (uint32_t)sqlite3_column_int(st, 1),
				      (uint64_t)sqlite3_column_int64(st, 2),
				      sqlite3_column_int64(st, 3));
}

const Trib__V1__MembershipFacts *journal_read_memberships(struct journal *j,
							  const uint8_t account[ACCOUNT_ID_BYTES])
{
	static _Alignas(16) uint8_t memory[ARENA_BYTES];
	static Trib__V1__MembershipFacts all;
	const Trib__V1__MembershipFacts *reported;
	int64_t booked_seq = 0;
	sqlite3_stmt *st;
	struct arena a;

	arena_init(&a, memory, sizeof(memory));
	trib__v1__membership_facts__init(&all);
	reported = read_facts(j, account, &a, &booked_seq);
	if (reported != NULL)
		all = *reported;
	st = journal_statement(j, JOURNAL_MEMBERSHIP_ENTRIES);
	journal_bind_blob(st, 1, account, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, booked_seq);
	while (journal_row(j, st)) {
		const Trib__V1__Entry *e =
			trib__v1__entry__unpack(&a.allocator, (size_t)sqlite3_column_bytes(st, 0),
						sqlite3_column_blob(st, 0));

		if (e != NULL) /* what does not fit counts when HQ reports it */
			(void)!memberships_fold(&all, e, j->store, &a);
	}
	if (all.n_sold > 0)
		add_savings(j, account, booked_seq, &all);
	memberships_queue(&all);
	return all.n_sold > 0 || all.n_awards > 0 || all.n_packages > 0 ? &all : NULL;
}
