/* The worker that sends a store facts about an account, such as what others hold of it. Called by
 * run.c.
 *
 * Facts become due for a store that opened an account which already had a home elsewhere; for the
 * home and the usual store, after another store was granted some of the account or has topped it up; and for all stores
 * that know the account, after its tier status has changed.
 *
 *   rows of facts_due ──query──> the accounts ──query──> down messages, rows deleted, in one op */
#include <string.h>

#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/down/account_view.h"
#include "hq/io/down/down.h"
#include "hq/io/streams.h"
#include "hq/io/down/facts.sql.h"

#define RETRY_S 2.0
#define GATHER_S 0.2 /* the delay lets one run send the facts of many accounts */
#define PAUSE_S 0.02 /* between runs while facts are left */
/* Entries and grants wait while the loop signs a run's messages, and the writer saves them. */
#define RUN_MAX 48

struct facts {
	struct hqd *h;
	PGresult *due, *views; /* copies; owned during a run */
};

static struct facts facts; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run, .rescheduling = WORKER_OLD_TIME };

/* Add the message that sends s the facts of the account. */
static int add_message(struct down_op *op, struct hq_stream *s, const struct account_view *view)
{
	static struct account_facts body;
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;

	account_view_facts(view, s, NULL, 0, &body);
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_ACCOUNT_FACTS;
	m.account_facts = &body.m;
	return down_op_add(op, s, &m);
}

/* The same, but skip an account whose facts fit into no message: it would hold up all others. */
static int notify(struct down_op *op, struct hq_stream *s, const struct account_view *view,
		  const uint8_t id[ACCOUNT_ID_BYTES])
{
	char account[ACCOUNT_TEXT_BYTES];
	int r = add_message(op, s, view);

	if (r != ERR_FULL)
		return r;
	account_format(id, account);
	log_event(LOG_LEVEL_ERROR, "facts_too_large", "store=%s account=%s", s->code, account);
	return 0;
}

static int fill(void *ctx, struct down_op *op)
{
	struct facts *f = ctx;
	const PGresult *r = f->due;
	struct sqltext stores = { 0 }, accounts = { 0 }, turns = { 0 };
	struct book_statement drop = {
		.sql = drop_sql,
		.n_params = 3,
		.want_rows = -1,
	};
	int ret = 0, at = 0;

	for (int i = 0; i < PQntuples(r) && ret == 0; i++) {
		struct hq_stream *s = streams_find(f->h, (int32_t)pg_int(r, i, DUE_STORE),
						   (uint32_t)pg_int(r, i, DUE_INCARNATION));
		struct account_view view;
		uint8_t id[ACCOUNT_ID_BYTES];

		ret = pg_uuid(r, i, DUE_ACCOUNT, id);
		if (ret == 0 &&
		    account_view_at(f->h, f->views, (size_t)i, account_view_day(f->h, 0), &at,
				    &view) &&
		    s != NULL && s->is_active) {
			ret = notify(op, s, &view, id);
			/* The store prefers the grant's facts, which may lack something. So the row stays due. */
			if (account_view_is_overtaken(&view, s, id)) {
				facts_send_due(f->h);
				continue;
			}
		}
		sqltext_item_int(&stores, pg_int(r, i, DUE_STORE));
		sqltext_item_uuid(&accounts, id);
		sqltext_item_int(&turns, pg_int(r, i, DUE_TURN));
	}
	sqltext_array_end(&stores);
	sqltext_array_end(&accounts);
	sqltext_array_end(&turns);
	drop.values[0] = stores.data;
	drop.values[1] = accounts.data;
	drop.values[2] = turns.data;
	down_op_keep_plans(op);
	down_op_statement(op, &drop);
	sqltext_finish(&stores);
	sqltext_finish(&accounts);
	sqltext_finish(&turns);
	return ret;
}

static void end_run(struct facts *f, bool is_failed)
{
	PQclear(f->due);
	PQclear(f->views);
	f->due = f->views = NULL;
	if (is_failed)
		worker_fail(&worker, RETRY_S);
	else
		worker_done(&worker, WORKER_UNTIL_WOKEN);
}

static void on_appended(void *ctx, int err, const char *message)
{
	struct facts *f = ctx;
	bool has_more = PQntuples(f->due) == RUN_MAX;

	(void)message;
	if (err == 0 && has_more)
		worker_wake(&worker, &f->h->workers, PAUSE_S);
	end_run(f, err != 0);
}

/* Keep a copy of a query's rows. False if it failed or found nothing: the run has ended then. */
static bool keep(struct facts *f, int err, const PGresult *rows, const char *message,
		 PGresult **ret)
{
	struct log_value v;

	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "facts_unread", "why=%s", log_quote(&v, message));
	if (err != 0 || PQntuples(rows) == 0) {
		end_run(f, err != 0);
		return false;
	}
	*ret = xcheck(PQcopyResult(rows, PG_COPYRES_ATTRS | PG_COPYRES_TUPLES));
	return true;
}

static void on_views(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct facts *f = ctx;

	if (keep(f, err, rows, message, &f->views))
		down_background(f->h, fill, on_appended, f);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct facts *f = ctx;
	uint8_t ids[RUN_MAX][ACCOUNT_ID_BYTES] = { 0 };
	struct account_reader readers[RUN_MAX];

	if (!keep(f, err, rows, message, &f->due))
		return;
	for (int i = 0; i < PQntuples(f->due); i++) {
		(void)!pg_uuid(f->due, i, DUE_ACCOUNT, ids[i]); /* fill() checks it again */
		readers[i] =
			(struct account_reader){ .store = (int32_t)pg_int(f->due, i, DUE_STORE),
						 .needs_lots = true,
						 .today = account_view_day(f->h, 0) };
	}
	account_views_read(f->h, (const uint8_t(*)[ACCOUNT_ID_BYTES])ids, readers,
			   (size_t)PQntuples(f->due), true, on_views, f);
}

static void run(void *ctx)
{
	struct facts *f = &facts;
	struct sqltext limit = { 0 }, closed = { 0 };

	f->h = ctx;
	if (!streams_may_decide(f->h)) {
		worker_done(&worker, WORKER_UNTIL_WOKEN);
		return;
	}
	sqltext_addf(&limit, "%d", RUN_MAX);
	down_list_closed(f->h, &closed);
	db_query(f->h->views, due_sql, 2, (const char *const[]){ limit.data, closed.data }, on_due,
		 f);
	sqltext_finish(&closed);
	sqltext_finish(&limit);
}

void facts_send_due(struct hqd *h)
{
	h->up->cards_due(h);
	worker_wake(&worker, &h->workers, GATHER_S);
}
