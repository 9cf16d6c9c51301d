/* The worker that books the expiry of slices in HQ's pool. Called by run.c.
 *
 *   rows of pool_expiry whose day is over ──query──> slices ──one op──> an entry `expired` for each
 *                                                               account, and what it changes
 *
 * A grant or a return may change a slice after it was read. Then the op fails, and we read
 * again. */
#include <string.h>

#include "common/core/ledger/expired.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/expiry.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/streams.h"
#include "hq/io/down/expiry.sql.h"

#define SLICES_AT_ONCE 200
#define LOOK_S 60.0
#define AGAIN_S 0.5
#define ARENA_BYTES (256u * 1024) /* for one account's entry */

static struct {
	struct hqd *h;
	PGresult *due; /* a copy; owned while the op is on */
	int32_t today; /* days before it are over at HQ and in every store */
	size_t n_written; /* entries of the op */
	int n_refused; /* rows that the op leaves where they are */
	int n_passed; /* such rows of this pass's earlier ops; the next pass tries them again */
} expiry; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

enum {
	TAKE_ACCOUNT,
	TAKE_LOT,
	TAKE_HAD_PRINCIPAL,
	TAKE_HAD_BONUS,
	TAKE_PRINCIPAL,
	TAKE_BONUS,
	DROP_DUE,
	DROP_ACCOUNT,
	DROP_LOT,
	N_COLUMNS
};

struct taking {
	struct sqltext columns[N_COLUMNS]; /* arrays */
	size_t n_slices;
};

static int32_t last_day(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? LOT_NEVER : (int32_t)pg_int(r, row, col);
}

static struct slice slice_at(const PGresult *r, int row)
{
	return (struct slice){ .lot = pg_int(r, row, DUE_LOT),
			       .unit = TRIB__V1__UNIT__UNIT_VALUE,
			       .issuer = (int32_t)pg_int(r, row, DUE_ISSUER),
			       .expires = last_day(r, row, DUE_EXPIRES),
			       .principal_expires = last_day(r, row, DUE_PRINCIPAL_EXPIRES),
			       .issued_ms = pg_int(r, row, DUE_ISSUED_MS),
			       .issued_principal = pg_int(r, row, DUE_ISSUED_PRINCIPAL),
			       .issued_bonus = pg_int(r, row, DUE_ISSUED_BONUS),
			       .principal = pg_int(r, row, DUE_PRINCIPAL),
			       .bonus = pg_int(r, row, DUE_BONUS) };
}

/* Add what changes in the account's rows [from, end). A slice may have two of them, since its bonus
 * and its principal expire on different days. */
static void add_rows(struct taking *t, const PGresult *r, int from, int end,
		     const uint8_t id[ACCOUNT_ID_BYTES])
{
	for (int i = from; i < end; i++) {
		struct slice s = slice_at(r, i);
		struct slice_live live = slice_live(&s, expiry.today);

		sqltext_item_int(&t->columns[DROP_DUE], pg_int(r, i, DUE_DAY));
		sqltext_item_uuid(&t->columns[DROP_ACCOUNT], id);
		sqltext_item_int(&t->columns[DROP_LOT], s.lot);
		if (i > from && pg_int(r, i - 1, DUE_LOT) == s.lot)
			continue;
		sqltext_item_uuid(&t->columns[TAKE_ACCOUNT], id);
		sqltext_item_int(&t->columns[TAKE_LOT], s.lot);
		sqltext_item_int(&t->columns[TAKE_HAD_PRINCIPAL], s.principal);
		sqltext_item_int(&t->columns[TAKE_HAD_BONUS], s.bonus);
		sqltext_item_int(&t->columns[TAKE_PRINCIPAL], live.principal);
		sqltext_item_int(&t->columns[TAKE_BONUS], live.bonus);
		t->n_slices++;
	}
}

/* Add the entry by which the slices in rows [from, end) expire. Nothing may be left of them, since
 * they were granted in time: then there is no entry. */
static int add_entry(struct own_entries *own, const PGresult *r, int from, int end,
		     const uint8_t id[ACCOUNT_ID_BYTES], const char **ret_why)
{
	static _Alignas(16) uint8_t memory[ARENA_BYTES];
	static struct account acc;
	struct till_context at = { .today = expiry.today };
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	struct arena a;
	int err = 0;

	account_init(&acc, id, "default");
	for (int i = from; i < end && err == 0; i++) {
		struct slice s = slice_at(r, i);

		err = account_put(&acc, &s);
	}
	arena_init(&a, memory, sizeof(memory));
	if (err == 0)
		err = expired_decide(&at, &acc, &a, &e);
	if (err < 0)
		return err == ERR_NOT_FOUND ? 0 : err;
	e.has_utc_offset_min = 1;
	e.utc_offset_min = (int32_t)pg_int(r, from, DUE_UTC_OFFSET_MIN); /* see due_sql */
	err = own_entries_post(own, &e, ret_why);
	expiry.n_written += err == 0;
	return err;
}

static void state(struct taking *t, struct down_op *op)
{
	struct book_statement drop = { .sql = drop_sql, .n_params = 3, .want_rows = -1 };
	struct book_statement take = { .sql = take_sql,
				       .n_params = DROP_DUE,
				       .want_rows = (int)t->n_slices };

	for (int i = 0; i < N_COLUMNS; i++) {
		sqltext_array_end(&t->columns[i]);
		*(i < DROP_DUE ? &take.values[i] : &drop.values[i - DROP_DUE]) = t->columns[i].data;
	}
	down_op_statement(op, &drop);
	down_op_statement(op, &take);
}

static int fill(void *ctx, struct down_op *op)
{
	const PGresult *r = expiry.due;
	struct taking t = { .n_slices = 0 };
	struct own_entries own;

	(void)ctx;
	expiry.n_written = 0;
	expiry.n_refused = 0;
	own_entries_init(&own, expiry.h);
	for (int from = 0, end; from < PQntuples(r); from = end) {
		const char *why = "the slices are unsound";
		char account[ACCOUNT_TEXT_BYTES];
		uint8_t id[ACCOUNT_ID_BYTES] = { 0 };
		struct log_value v;

		end = from + 1;
		while (end < PQntuples(r) &&
		       strcmp(pg_text(r, end, DUE_ACCOUNT), pg_text(r, from, DUE_ACCOUNT)) == 0)
			end++;
		if (pg_uuid(r, from, DUE_ACCOUNT, id) == 0 &&
		    add_entry(&own, r, from, end, id, &why) == 0) {
			add_rows(&t, r, from, end, id);
			continue;
		}
		/* The others must not wait for it. Nobody can spend what has expired. */
		expiry.n_refused += end - from;
		account_format(id, account);
		log_event(LOG_LEVEL_ERROR, "expiry_refused", "account=%s why=%s", account,
			  log_quote(&v, why));
	}
	own_entries_state(&own, op);
	state(&t, op);
	own_entries_finish(&own);
	for (size_t i = 0; i < N_COLUMNS; i++)
		sqltext_finish(&t.columns[i]);
	return 0;
}

/* ---- runs ---- */

/* A pass over all slices that are due takes one run for each SLICES_AT_ONCE of them. */
static void end_pass(int err)
{
	expiry.n_passed = 0;
	if (err != 0)
		worker_fail(&worker, LOOK_S);
	else
		worker_done(&worker, LOOK_S);
}

static void on_written(void *ctx, int err, const char *message)
{
	bool is_more = PQntuples(expiry.due) == SLICES_AT_ONCE;

	(void)ctx;
	(void)message; /* logged by the op */
	PQclear(expiry.due);
	expiry.due = NULL;
	if (err == 0) {
		expiry.n_passed += expiry.n_refused;
		if (expiry.n_written > 0) {
			log_event(LOG_LEVEL_INFO, "pool_expired", "accounts=%zu", expiry.n_written);
			facts_send_due(expiry.h);
		}
	}
	if (err == ERR_INVALID || (err == 0 && !is_more))
		end_pass(err);
	else if (err != 0)
		worker_fail(&worker, AGAIN_S);
	else
		worker_done(&worker, 0.);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "expiry_unread", "why=%s", log_quote(&v, message));
	if (err != 0 || PQntuples(rows) == 0 || expiry.h->is_stopping) {
		end_pass(err);
		return;
	}
	expiry.due = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	expiry.today = (int32_t)pg_int(rows, 0, DUE_TODAY);
	down_append(expiry.h, fill, on_written, NULL);
}

static void run(void *ctx)
{
	struct sqltext now = { 0 }, limit = { 0 }, passed = { 0 };

	expiry.h = ctx;
	if (!streams_is_clock_agreed(expiry.h) ||
	    expiry.h->recovery->state != RECOVERY_VERIFIED) { /* an expiry is for good */
		worker_done(&worker, AGAIN_S);
		return;
	}
	sqltext_addf(&now, "%lld", (long long)hq_wall_ms());
	sqltext_addf(&limit, "%d", SLICES_AT_ONCE);
	sqltext_addf(&passed, "%d", expiry.n_passed);
	db_query(expiry.h->db, due_sql, 3,
		 (const char *const[]){ now.data, limit.data, passed.data }, on_due, NULL);
	sqltext_finish(&now);
	sqltext_finish(&limit);
	sqltext_finish(&passed);
}

void expiry_start(struct hqd *h)
{
	worker_wake(&worker, &h->workers, 0.);
}
