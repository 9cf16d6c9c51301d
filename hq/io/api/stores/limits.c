/* Admin API: shows and changes how much stores may be granted. Without a store's code it shows all
 * stores, and changes the chain's default. Called by gate.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "hq/io/api/gate.h"
#include "hq/io/books/book.h"
#include "hq/io/db/db.h"
#include "hq/io/db/sqltext.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/api/stores/limits.sql.h"

static json_t *most_json(const PGresult *r, int row, int column)
{
	return pg_null(r, row, column) ? json_null() : json_integer(pg_int(r, row, column));
}

static json_t *limit_json(struct hqd *h, const PGresult *r, int row)
{
	(void)h;
	return json_pack("{s:s, s:o, s:b, s:I, s:I, s:I, s:o, s:I, s:o, s:I}", "store",
			 pg_text(r, row, LIMITS_STORE_CODE), "away_limit",
			 most_json(r, row, LIMITS_MOST), "by_default",
			 pg_bool(r, row, LIMITS_IS_DEFAULT), "needed",
			 (json_int_t)pg_int(r, row, LIMITS_NEEDED), "last_day",
			 (json_int_t)pg_int(r, row, LIMITS_IN_DAY), "last_hour",
			 (json_int_t)pg_int(r, row, LIMITS_IN_HOUR), "own_limit",
			 most_json(r, row, LIMITS_OWN_MOST), "own_last_day",
			 (json_int_t)pg_int(r, row, LIMITS_OWN_IN_DAY), "points_limit",
			 most_json(r, row, LIMITS_POINTS_MOST), "points_last_day",
			 (json_int_t)pg_int(r, row, LIMITS_POINTS_IN_DAY));
}

static void on_limits(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0 || c->text[0] == '\0') {
		api_reply_list(c, err, rows, message, limit_json);
		return;
	}
	if (PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	else
		api_reply(c->req, 200, limit_json(c->h, rows, 0));
	free(c);
}

static struct api_call *call_for(struct hqd *h, struct http_request *req,
				 const struct http_match *m)
{
	struct api_call *c = api_call_create(h, req);

	snprintf(c->text, sizeof(c->text), "%.*s", STORE_CODE_MAX,
		 strcmp(http_path(req), "/v1/limits") != 0 ? m->arg[0] : "");
	return c;
}

static void show(struct api_call *c)
{
	db_query(api_reader(c->h, c->req), limits_sql, 1, (const char *const[]){ c->text },
		 on_limits, c);
}

void api_show_limits(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	show(call_for(h, req, m));
}

struct change {
	struct book_op op;
	struct api_call *call; /* owned */
	struct sqltext limit, reason;
};

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct change *x = op->ctx;

	if (err == 0)
		show(x->call);
	else
		on_limits(x->call, err, NULL, message);
	sqltext_finish(&x->limit);
	sqltext_finish(&x->reason);
	free(x);
}

/* Takes the call. A limit below 0 is the default. */
static void change(struct api_call *c, int64_t limit, const char *reason)
{
	struct change *x = calloc(1, sizeof(*x));

	if (x == NULL)
		abort();
	if (limit >= 0)
		sqltext_addf(&x->limit, "%lld", (long long)limit);
	sqltext_add(&x->reason, reason);
	x->call = c;
	x->op = (struct book_op){ .done = on_changed, .ctx = x, .n_statements = 1 };
	x->op.statements[0] =
		(struct book_statement){ .sql = set_limit_sql,
					 .n_params = 3,
					 .values = { c->text, x->limit.data, x->reason.data },
					 .want_rows = -1 };
	book_submit(c->h->book, &x->op);
}

void api_set_limit(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct api_call *c = call_for(h, req, m);
	struct json_body b;
	const char *reason;
	int64_t limit = -1;

	api_open_body(req, &b);
	reason = api_body_reason(&b);
	if (!body_bool(&b.top, "by_default", BODY_OPTIONAL, false))
		limit = body_int(&b.top, "away_limit", BODY_REQUIRED, 0, HELD_MAX, 0);
	if (!api_check_body(req, &b)) {
		free(c);
	} else if (api_needs_approval(req)) {
		api_propose_instead(req, &limit_proposals, c->text,
				    json_pack("{s:o?}", "away_limit",
					      limit >= 0 ? json_integer(limit) : NULL),
				    reason);
		free(c);
	} else {
		change(c, limit, reason);
	}
	body_finish(&b);
}
