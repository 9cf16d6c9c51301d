/* The worker that moves an incarnation's stranded value into the pool. A transaction moves only
 * some hundred slices, so that no till waits for long. Called by run.c and hq/api.
 *
 *   a due incarnation ──query──> its next slices ──one op──> an entry `released` for each account
 *                                  └── none: it is no longer due
 *
 * The database records what is due, so a release continues after a restart. */
#include <stdlib.h>
#include <string.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/down/own_entries.h"
#include "hq/io/incarnations/incarnations.h"
#include "hq/io/streams.h"
#include "hq/io/incarnations/release.sql.h"

#define ROWS_AT_ONCE ROWS_AT_ONCE_IN_SQL
#define N_COLUMNS (ROWS_BONUS + 1) /* of rows_sql */
#define AGAIN_S 1.0
#define FIRST_ACCOUNT "00000000-0000-0000-0000-000000000000"

static struct {
	struct hqd *h;
	PGresult *incarnation, *rows; /* copies; owned while they are released */
	char from[sizeof(FIRST_ACCOUNT)]; /* the accounts before it are done */
} release; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run, .rescheduling = WORKER_OLD_TIME };

_Static_assert(ROWS_AT_ONCE <= JOURNAL_ROW_MAX, "each row may get an entry");

static const char move_sql[] =
	"SELECT trib.release($6::int4, $7::int4, account, lot, unit, p, b) FROM unnest($1::uuid[],"
	" $2::int8[], $3::int2[], $4::int8[], $5::int8[]) AS d(account, lot, unit, p, b)";

/* A release that a user has ordered ends here. What late entries bring afterwards stays stranded,
 * because their host may still spend it. */
static const char done_sql[] =
	"UPDATE trib.incarnation SET release_reason = NULL, is_stranded = stranded_no <> $2::int8"
	" WHERE store = trib.store_of($1::int4) AND incarnation = ($1::int4 >> 20) + 1";

/* Add the entry for the account whose rows begin at `row`. Returns the row behind them. */
static int add_entry(struct own_entries *own, const PGresult *r, int row, struct sqltext *columns)
{
	static Trib__V1__SliceEffect effects[ROWS_AT_ONCE], *list[ROWS_AT_ONCE];
	int32_t holder = (int32_t)pg_int(release.incarnation, 0, INCARNATION_HOLDER);
	const char *account = pg_text(r, row, ROWS_ACCOUNT);
	Trib__V1__Released body = TRIB__V1__RELEASED__INIT;
	Trib__V1__Entry e = TRIB__V1__ENTRY__INIT;
	uint8_t id[ACCOUNT_ID_BYTES];

	if (pg_uuid(r, row, ROWS_ACCOUNT, id) < 0)
		abort(); /* the column is a uuid */
	for (; row < PQntuples(r) && strcmp(pg_text(r, row, ROWS_ACCOUNT), account) == 0; row++) {
		Trib__V1__SliceEffect *s = &effects[e.n_effects];

		sqltext_item_uuid(&columns[ROWS_ACCOUNT], id);
		for (int i = ROWS_LOT; i < N_COLUMNS; i++)
			sqltext_item_int(&columns[i], pg_int(r, row, i));
		if (pg_int(r, row, ROWS_LOT) == 0) {
			body.has_points_owed = body.has_successor_store = 1;
			body.points_owed = pg_int(r, row, ROWS_PRINCIPAL);
			body.successor_store =
				(int32_t)pg_int(release.incarnation, 0, INCARNATION_COLLECTOR);
			continue;
		}
		trib__v1__slice_effect__init(s);
		s->lot = pg_int(r, row, ROWS_LOT);
		s->unit = (Trib__V1__Unit)pg_int(r, row, ROWS_UNIT);
		s->principal = pg_int(r, row, ROWS_PRINCIPAL);
		s->bonus = pg_int(r, row, ROWS_BONUS);
		s->has_bonus = s->bonus != 0;
		list[e.n_effects++] = s;
	}
	body.node = holder_node(holder);
	body.incarnation = holder_incarnation(holder);
	body.reason = pg_null(release.incarnation, 0, INCARNATION_RELEASE_REASON) ?
			      NULL :
			      PQgetvalue(release.incarnation, 0, INCARNATION_RELEASE_REASON);
	e.has_account = 1;
	e.account = (ProtobufCBinaryData){ sizeof(id), id };
	e.effects = list;
	e.body_case = TRIB__V1__ENTRY__BODY_RELEASED;
	e.released = &body;
	own_entries_add(own, &e);
	return row;
}

static int fill(void *ctx, struct down_op *op)
{
	struct book_statement move = { .sql = move_sql,
				       .n_params = N_COLUMNS + 2,
				       .want_rows = -1 };
	struct sqltext columns[N_COLUMNS] = { 0 };
	struct own_entries own;

	(void)ctx;
	own_entries_init(&own, release.h);
	for (int row = 0; row < PQntuples(release.rows);)
		row = add_entry(&own, release.rows, row, columns);
	own_entries_state(&own, op);
	own_entries_finish(&own);
	for (int i = 0; i < N_COLUMNS; i++) {
		sqltext_array_end(&columns[i]);
		move.values[i] = columns[i].data;
	}
	move.values[N_COLUMNS] = pg_text(release.incarnation, 0, INCARNATION_HOLDER);
	move.values[N_COLUMNS + 1] = pg_text(release.incarnation, 0, INCARNATION_COLLECTOR);
	down_op_statement(op, &move);
	for (int i = 0; i < N_COLUMNS; i++)
		sqltext_finish(&columns[i]);
	if (PQntuples(release.rows) == 0)
		down_op_numbers(op, done_sql, 2,
				(const int64_t[]){
					pg_int(release.incarnation, 0, INCARNATION_HOLDER),
					pg_int(release.incarnation, 0, INCARNATION_STRANDED_NO) });
	return 0;
}

/* ---- runs ---- */

static void end_run(int err, double next_s)
{
	PQclear(release.incarnation);
	release.incarnation = NULL;
	if (err != 0)
		worker_fail(&worker, AGAIN_S);
	else
		worker_done(&worker, next_s);
}

/* A copy of the rows; NULL if they were not read, and then the run has ended. */
static PGresult *keep(int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	if (err == 0 && !release.h->is_stopping)
		return pg_copy(rows);
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "release_unread", "why=%s", log_quote(&v, message));
	end_run(err, WORKER_UNTIL_WOKEN);
	return NULL;
}

static void read_rows(void);

static void on_written(void *ctx, int err, const char *message)
{
	int n = PQntuples(release.rows);

	(void)ctx;
	(void)message; /* logged by the op */
	if (n > 0)
		memcpy(release.from, pg_text(release.rows, n - 1, ROWS_ACCOUNT),
		       sizeof(release.from));
	PQclear(release.rows);
	if (err != 0 || n == 0) {
		end_run(err, 0.);
		return;
	}
	FAULT_POINT("hq.after_release_step");
	facts_send_due(release.h);
	release.h->up->pool_grew();
	read_rows();
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	release.rows = keep(err, rows, message);
	if (release.rows != NULL)
		down_append(release.h, fill, on_written, ctx);
}

static void read_rows(void)
{
	db_query(release.h->patient, rows_sql, 2,
		 (const char *const[]){ pg_text(release.incarnation, 0, INCARNATION_HOLDER),
					release.from },
		 on_rows, NULL);
}

static void on_incarnation(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	release.incarnation = keep(err, rows, message);
	memcpy(release.from, FIRST_ACCOUNT, sizeof(release.from));
	if (release.incarnation != NULL && PQntuples(release.incarnation) == 0)
		end_run(0, WORKER_UNTIL_WOKEN);
	else if (release.incarnation != NULL)
		read_rows();
}

static void run(void *ctx)
{
	release.h = ctx;
	if (streams_may_decide(release.h))
		db_query(release.h->db, incarnation_sql, 0, NULL, on_incarnation, NULL);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

void incarnations_release_due(struct hqd *h)
{
	worker_wake(&worker, &h->workers, 0.);
}

/* ---- a user's decision ---- */

struct decision {
	struct book_op op;
	struct hqd *h;
	struct sqltext node, incarnation, reason;
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;
};

static void on_decided(struct book_op *op, int err, const char *message)
{
	struct decision *d = op->ctx;

	incarnations_release_due(d->h);
	d->done(d->ctx, err, message);
	sqltext_finish(&d->node);
	sqltext_finish(&d->incarnation);
	sqltext_finish(&d->reason);
	free(d);
}

void incarnations_release(struct hqd *h, int32_t node, uint32_t incarnation, const char *reason,
			  void (*done)(void *ctx, int err, const char *message), void *ctx)
{
	struct decision *d = xmalloc(sizeof(*d));

	*d = (struct decision){ .op = { .done = on_decided, .ctx = d, .n_statements = 1 },
				.h = h,
				.done = done,
				.ctx = ctx };
	sqltext_addf(&d->node, "%d", node);
	sqltext_addf(&d->incarnation, "%u", incarnation);
	sqltext_add(&d->reason, reason);
	d->op.statements[0] = (struct book_statement){
		.sql = "UPDATE trib.incarnation SET release_reason = $3 WHERE store = $1::int4"
		       " AND $2::int4 IN (0, incarnation) AND state <> 'active'",
		.n_params = 3,
		.values = { d->node.data, d->incarnation.data, d->reason.data },
		.want_rows = -1,
	};
	book_submit(h->book, &d->op);
}
