/* Revives expired principal. Called by hq/api.
 *
 *   the account's entries ──revival_decide()──> HQ's entry `revived` ──one op──> the pool
 *
 * The op also checks that the account got no such entry since, so that nothing is revived twice.
 * The user's quota is counted before the op, so a failure in between can only count too much. */
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/xalloc.h"
#include "hq/core/revival.h"
#include "hq/io/down/expiry.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/down/revive.sql.h"

#define ARENA_BYTES (512u * 1024) /* for an entry with HOLDINGS_MAX_MOVES effects */

struct revive {
	struct hqd *h;
	revive_done done;
	void *ctx;
	const char *user; /* borrowed; NULL: there is no quota */
	uint8_t account[ACCOUNT_ID_BYTES];
	char account_hex[2 * ACCOUNT_ID_BYTES + 1];
	char reason[DECISION_REASON_MAX + 1];
	int n_entries; /* from which the decision follows */
	Trib__V1__Entry entry; /* in the arena */
	const char *why;
	struct arena arena;
	_Alignas(16) uint8_t memory[ARENA_BYTES];
};

static void end(struct revive *x, int err, const char *message)
{
	x->done(x->ctx, err, message, err == 0 ? entry_amount(&x->entry) : 0);
	free(x);
}

static int fill(void *ctx, struct down_op *op)
{
	struct revive *x = ctx;
	struct sqltext n = { 0 }, lots = { 0 }, principals = { 0 };
	struct book_statement same = { .sql = same_sql, .n_params = 2, .want_rows = 1 };
	struct book_statement terms = { .sql = terms_sql, .n_params = 2, .want_rows = -1 };
	struct book_statement put = { .sql = put_sql,
				      .n_params = 3,
				      .want_rows = (int)x->entry.n_effects };
	struct own_entries own;
	int r;

	own_entries_init(&own, x->h);
	r = own_entries_post(&own, &x->entry, &x->why);
	if (r == 0) {
		for (size_t i = 0; i < x->entry.n_effects; i++) {
			sqltext_item_int(&lots, x->entry.effects[i]->lot);
			sqltext_item_int(&principals, x->entry.effects[i]->principal);
		}
		sqltext_array_end(&lots);
		sqltext_array_end(&principals);
		sqltext_addf(&n, "%d", x->n_entries);
		same.values[0] = terms.values[0] = put.values[0] = x->account_hex;
		same.values[1] = n.data;
		terms.values[1] = put.values[1] = lots.data;
		put.values[2] = principals.data;
		down_op_statement(op, &same);
		own_entries_state(&own, op);
		down_op_statement(op, &terms);
		down_op_statement(op, &put);
	}
	own_entries_finish(&own);
	sqltext_finish(&n);
	sqltext_finish(&lots);
	sqltext_finish(&principals);
	return r;
}

static void on_written(void *ctx, int err, const char *message)
{
	struct revive *x = ctx;

	if (err == 0)
		facts_send_due(x->h);
	if (err == ERR_STATE && x->why != NULL)
		end(x, ERR_INVALID, x->why);
	else /* another entry came at the same time: the same call may work now */
		end(x, err == ERR_STATE ? ERR_AGAIN : err, message);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct revive *x = ctx;

	if (err == 0 && pg_bool(rows, 0, 0))
		down_append(x->h, fill, on_written, x);
	else
		end(x, err != 0 ? err : ERR_DENIED, message);
}

/* The item names this revival, so that a retry counts once and a later revival counts again. */
static void count(struct revive *x)
{
	char amount[24], item[sizeof(x->account_hex) + 16];

	snprintf(amount, sizeof(amount), "%lld", (long long)entry_amount(&x->entry));
	snprintf(item, sizeof(item), "%s %d", x->account_hex, x->n_entries);
	db_query(x->h->actions, "SELECT trib.quota_take('revived', 'user', $1, $2::int8, $3)", 3,
		 (const char *const[]){ x->user, amount, item }, on_counted, x);
}

static int decide(struct revive *x, const PGresult *rows)
{
	static struct revival all;
	int r = 0;

	all.n = 0;
	for (int i = 0; i < PQntuples(rows) && r == 0 && !pg_null(rows, i, ENTRIES_BYTES); i++) {
		Trib__V1__Entry *e;
		uint8_t *bytes;
		size_t len;

		r = pg_bytes_dup(rows, i, ENTRIES_BYTES, &bytes, &len);
		if (r < 0)
			return r;
		e = trib__v1__entry__unpack(NULL, len, bytes);
		r = e != NULL ? revival_add(&all, e) : ERR_INVALID;
		if (e != NULL)
			trib__v1__entry__free_unpacked(e, NULL);
		free(bytes);
		x->n_entries++;
	}
	return r < 0 ? r : revival_decide(&all, x->account, x->reason, &x->arena, &x->entry);
}

static void on_entries(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct revive *x = ctx;
	int r;

	if (err != 0 || PQntuples(rows) == 0) {
		end(x, err != 0 ? err : ERR_NOT_FOUND, message);
		return;
	}
	r = decide(x, rows);
	if (r == 0 && x->user != NULL)
		count(x);
	else if (r == 0)
		down_append(x->h, fill, on_written, x);
	else if (r == ERR_NOT_FOUND)
		end(x, 0, NULL); /* the entry is still empty */
	else
		end(x, ERR_INVALID, "the account's entries cannot be added up");
}

void revive_account(struct hqd *h, const uint8_t id[ACCOUNT_ID_BYTES], const char *user,
		    const char *reason, revive_done done, void *ctx)
{
	struct revive *x = xcalloc(1, sizeof(*x));

	x->h = h;
	x->done = done;
	x->ctx = ctx;
	x->user = user;
	trib__v1__entry__init(&x->entry);
	memcpy(x->account, id, ACCOUNT_ID_BYTES);
	sodium_bin2hex(x->account_hex, sizeof(x->account_hex), id, ACCOUNT_ID_BYTES);
	snprintf(x->reason, sizeof(x->reason), "%s", reason);
	arena_init(&x->arena, x->memory, sizeof(x->memory));
	db_query(h->db, entries_sql, 1, (const char *const[]){ x->account_hex }, on_entries, x);
}
