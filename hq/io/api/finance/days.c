/* Admin API: the stores' business days. Called by gate.c. schema/60_days.sql defines their
 * states. */
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/io/order_name.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/routes.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/api/finance/days.sql.h"

#define ORDERS_MAX 20000
#define LANES_MAX 9999

void api_list_days(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *from = http_query(req, "from"), *to = http_query(req, "to");
	const char *state = http_query(req, "state"), *store = http_query(req, "store");
	struct api_page page;

	(void)m;
	if (state != NULL && strcmp(state, "open") != 0 && strcmp(state, "all") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "state", NULL);
	else if (store != NULL && !text_is_valid(store, STORE_CODE_MAX))
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	else if (api_check_day(req, "from", from) && api_check_day(req, "to", to) &&
		 api_check_store_filters(req) && api_read_page(req, &page))
		db_query(api_reader(h, req), list_days_sql, 8,
			 (const char *const[]){ page.cursor, page.limit, from, to, store,
						state != NULL && state[0] == 'o' ? "t" : "f",
						http_query(req, "search"),
						http_query(req, "attention") },
			 api_reply_written, req);
}

/* ---- one day ---- */

/* Whether the path may name a day. Else the request has been answered. */
static bool check_path(struct http_request *req, const struct http_match *m)
{
	if (text_is_valid(m->arg[0], STORE_CODE_MAX))
		return api_check_day(req, "day", m->arg[1]);
	api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	return false;
}

static void on_shown(void *req, int err, const PGresult *rows, const char *message)
{
	if (err == 0 && PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "store/day", NULL);
	else
		api_reply_written(req, err, rows, message);
}

void api_show_day(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	if (check_path(req, m))
		db_query(api_reader(h, req), show_day_sql, 2,
			 (const char *const[]){ m->arg[0], m->arg[1] }, on_shown, req);
}

struct change {
	struct hqd *h;
	struct http_request *req;
	struct http_match match;
};

static void on_changed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct change *c = ctx;

	if (err == 0 && PQntuples(rows) == 1 && pg_null(rows, 0, 1))
		api_show_day(c->h, c->req, &c->match);
	else
		on_shown(c->req, err, rows, message);
	free(c);
}

/* Run a statement on store, day, user and a text; then answer with the day. */
static void change(struct hqd *h, struct http_request *req, const struct http_match *m,
		   const char *sql, const char *text)
{
	struct change *c = xmalloc(sizeof(*c));

	*c = (struct change){ h, req, *m };
	db_query(h->finance, sql, 4,
		 (const char *const[]){ m->arg[0], m->arg[1], api_who(req), text }, on_changed, c);
}

void api_explain_day(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *reason;

	api_open_body(req, &b);
	reason = api_body_reason(&b);
	if (api_check_body(req, &b) && check_path(req, m))
		change(h, req, m, explain_day_sql, reason);
	body_finish(&b);
}

/* ---- a till's list ---- */

/* Add the order to `all`, under its verb and name. */
static void read_order(struct body_scope *s, int32_t day, json_t *all)
{
	static const char *const verbs[] = { "top_up", "sale", "refund", "redemption", NULL };
	static const struct body_text bounds = { 1, ORDER_NO_MAX, BODY_PRINTABLE };
	int verb = body_word(s, "verb", BODY_REQUIRED, verbs);
	const char *number = body_text(s, "order_no", BODY_REQUIRED, &bounds);
	const char *date = body_text(s, "day", BODY_OPTIONAL, &bounds);
	int64_t lane = body_int(s, "lane", BODY_OPTIONAL, 1, LANES_MAX, 0);
	int64_t amount = body_int(s, "amount", BODY_REQUIRED, 0, AMOUNT_MAX, 0);
	char name[ORDER_NAME_BYTES], key[ORDER_NAME_BYTES + 16];

	body_end(s);
	if (s->body->code != CODE_OK)
		return;
	snprintf(name, sizeof(name), "%s", number);
	if (date != NULL && (lane == 0 || date_parse(date, &day) < 0))
		body_fail(s, "day", CODE_BAD_VALUE,
			  "must be a date such as 2027-01-31, and needs a lane");
	else if (lane != 0 && order_name_make(number, (uint32_t)lane, day, name) < 0)
		body_fail(s, "order_no", CODE_BAD_VALUE,
			  "is too long for a number that starts anew each day");
	snprintf(key, sizeof(key), "%d %s", verb, name);
	if (json_object_get(all, key) != NULL)
		body_fail(s, "order_no", CODE_BAD_VALUE, "is in the list twice");
	sqljson_set(all, json_pack("{s:{s:i, s:s, s:I}}", key, "verb", ORDER_TOP_UP + verb, "name",
				   name, "amount", (json_int_t)amount));
}

void api_compare_day(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct body_scope orders, order;
	struct json_body b;
	json_t *all;
	int32_t day;
	char *text;
	size_t n;

	if (!check_path(req, m) || date_parse(m->arg[1], &day) < 0)
		return;
	all = json_object();
	api_open_body(req, &b);
	n = body_array(&b.top, "orders", BODY_REQUIRED, 0, ORDERS_MAX, &orders);
	for (size_t i = 0; i < n && body_item(&orders, i, &order); i++)
		read_order(&order, day, all);
	text = sqljson_finish(all);
	if (api_check_body(req, &b))
		change(h, req, m, compare_day_sql, text);
	free(text);
	body_finish(&b);
}
