/* Counts the included articles that an account has got on a business day, from its entries; called by
 * api/requests.c and api/answer_packages.c. */
#include "common/core/till/included.h"
#include "store-agent/io/journal/journal_internal.h"

#define REFUNDS_MAX 64 /* of a day; earlier ones free no piece */

/* Entries are read from the newest, so a sale's last refund comes first. */
struct counting {
	struct included_list *list;
	int32_t day;
	size_t n_refunds;
	Trib__V1__Entry *refunds[REFUNDS_MAX]; /* owned */
};

static bool on_entry(void *ctx, uint64_t seq, const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	struct counting *x = ctx;
	bool is_earlier;

	(void)seq;
	if (e == NULL)
		return true;
	is_earlier = e->business_day < x->day;
	if (e->business_day == x->day && e->body_case == TRIB__V1__ENTRY__BODY_SALE)
		included_count(x->list, e->sale, included_returned(e, x->refunds, x->n_refunds));
	if (entry_refund(e) != NULL && x->n_refunds < REFUNDS_MAX)
		x->refunds[x->n_refunds++] = e;
	else
		trib__v1__entry__free_unpacked(e, NULL);
	return !is_earlier;
}

/* Count the day's entries of earlier incarnations, as far as the backfill has brought them. They have no index by
 * account, because only a new host's first day would use it. So the statement searches their bytes for the account
 * and its kin. A new host may know a merged account only by its first card, whose hash is its id. */
static void count_history(struct journal *j, const uint8_t *account, struct counting *x)
{
	sqlite3_stmt *st = journal_statement(j, JOURNAL_HISTORY_OF_ACCOUNT);
	uint8_t remaining[ACCOUNT_ID_BYTES];

	journal_remaining(j, account, remaining);
	journal_bind_blob(st, 1, remaining, ACCOUNT_ID_BYTES);
	journal_bind_int(st, 2, x->day);
	while (journal_row(j, st))
		(void)on_entry(x, (uint64_t)sqlite3_column_int64(st, 0), sqlite3_column_blob(st, 1),
			       (size_t)sqlite3_column_bytes(st, 1));
}

void journal_count_included(struct journal *j, const uint8_t account[ACCOUNT_ID_BYTES], int32_t day,
			    struct included_list *list)
{
	struct counting x = { .list = list, .day = day };

	if (list->n == 0)
		return;
	journal_each_activity(j, account, INT64_MAX, INT32_MAX, on_entry, &x);
	if (j->incarnation > 1)
		count_history(j, account, &x);
	for (size_t i = 0; i < x.n_refunds; i++)
		trib__v1__entry__free_unpacked(x.refunds[i], NULL);
}
