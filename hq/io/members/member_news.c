#include "hq/io/members/member_news.h"

#include "hq/io/down/down.h"
#include "hq/io/down/tier_review.h"
#include "hq/io/streams.h"
#include "hq/io/members/member_news.sql.h"

#define GATHER_S 0.2
#define AGAIN_S 5.0

static struct {
	struct hqd *h;
	PGresult *due; /* owned */
} news; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

static int notify(struct down_op *op, int row)
{
	struct hq_stream *s = streams_find(news.h, (int32_t)pg_int(news.due, row, DUE_STORE),
					   (uint32_t)pg_int(news.due, row, DUE_INCARNATION));
	Trib__V1__DownMessage m = TRIB__V1__DOWN_MESSAGE__INIT;
	Trib__V1__MemberNews body = TRIB__V1__MEMBER_NEWS__INIT;
	uint8_t account[ACCOUNT_ID_BYTES], outdated[ACCOUNT_ID_BYTES];

	body.has_forgotten = pg_uuid(news.due, row, DUE_FORGOTTEN, account) == 0;
	body.forgotten = (ProtobufCBinaryData){ sizeof(account), account };
	body.has_outdated = pg_uuid(news.due, row, DUE_OUTDATED, outdated) == 0;
	body.outdated = (ProtobufCBinaryData){ sizeof(outdated), outdated };
	m.body_case = TRIB__V1__DOWN_MESSAGE__BODY_MEMBER_NEWS;
	m.member_news = &body;
	return s != NULL && s->is_active ? down_op_add(op, s, &m) : ERR_STATE;
}

static int fill(void *ctx, struct down_op *op)
{
	struct book_statement drop = { .sql = "SELECT trib.news_sent($1::int8[])",
				       .n_params = 1,
				       .want_rows = -1 };
	struct sqltext reported = { 0 };

	(void)ctx;
	for (int i = 0; i < PQntuples(news.due); i++) {
		if (notify(op, i) == 0)
			sqltext_item_int(&reported, pg_int(news.due, i, DUE_NO));
	}
	if (reported.len > 0)
		member_news_send(news.h); /* more may be due than one run handles */
	sqltext_array_end(&reported);
	drop.values[0] = reported.data;
	down_op_statement(op, &drop);
	sqltext_finish(&reported);
	return 0;
}

static void on_done(void *ctx, int err, const char *message)
{
	(void)ctx;
	(void)message;
	PQclear(news.due);
	news.due = NULL;
	if (err != 0)
		worker_fail(&worker, AGAIN_S);
	else
		worker_done(&worker, AGAIN_S);
}

static void on_due(void *ctx, int err, const PGresult *rows, const char *message)
{
	if (err != 0 || PQntuples(rows) == 0) {
		on_done(ctx, err, message);
		return;
	}
	news.due = pg_copy(rows);
	down_append(news.h, fill, on_done, NULL);
}

static void run(void *ctx)
{
	struct sqltext closed = { 0 };

	news.h = ctx;
	down_list_closed(news.h, &closed);
	db_query_prepared(news.h->db, due_sql, 1, (const char *const[]){ closed.data }, on_due,
			  NULL);
	sqltext_finish(&closed);
}

void member_news_send(struct hqd *h)
{
	worker_wake(&worker, &h->workers, GATHER_S);
	if (tier_review_wants_purchases(h)) /* see trib.notify_same_phone() */
		facts_send_due(h);
}
