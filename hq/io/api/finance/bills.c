/* Admin API: takes in the bills of payment channels. Called by gate.c. The functions of
 * schema/62_bills.sql match them.
 *
 *   begin ──> lines ──> … ──> match
 *     └── known already ────────^
 *
 * Each call may be repeated. A bill counts nowhere before it is matched, so one that is broken off
 * does no harm. One call matches all bills of a file, in one transaction. */
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/routes.h"
#include "hq/io/api/finance/bills.sql.h"

#define NAME_MAX_BYTES 64
#define BILLS_MAX 10000 /* of one file */
#define SUM_MAX INT64_C(4000000000000000000)

static const struct body_text channel_bounds = { 1, 32, BODY_NAME };
static const struct body_text name_bounds = { 1, NAME_MAX_BYTES, BODY_PRINTABLE };
static const char tenders_detail[] =
	"say how tills book this channel's payments: one or more of unionpay, bank_card, wechat, "
	"alipay and other, with commas between them";

/* ---- merchants ---- */

void api_list_merchants(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct api_page page;

	(void)m;
	if (api_read_page(req, &page))
		db_query(api_reader(h, req), list_merchants_sql, 2,
			 (const char *const[]){ page.cursor, page.limit }, api_reply_page, req);
}

/* Whether the text names tenders of channels, with commas between them. */
static bool are_tenders(const char *text)
{
	static const char *const tenders[] = { "wechat", "alipay", "unionpay", "bank_card",
					       "other" };

	for (;; text++) {
		size_t len = strcspn(text, ",");
		bool is_tender = false;

		for (size_t i = 0; i < sizeof(tenders) / sizeof(tenders[0]); i++)
			is_tender |= strlen(tenders[i]) == len &&
				     memcmp(tenders[i], text, len) == 0;
		text += len;
		if (!is_tender || *text == '\0')
			return is_tender;
	}
}

static void on_merchant_set(void *req, int err, const PGresult *rows, const char *message)
{
	if (err == 0 && PQntuples(rows) == 0)
		api_reply_error(req, CODE_MISSING_FIELD, "tender",
				json_pack("{s:s}", "detail", tenders_detail));
	else
		api_reply_written(req, err, rows, message);
}

void api_set_merchant(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const struct body_text setting = { 0, NAME_MAX_BYTES, BODY_PRINTABLE };
	const char *values[7];
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	values[0] = body_text(&b.top, "channel", BODY_REQUIRED, &channel_bounds);
	values[1] = body_text(&b.top, "merchant", BODY_REQUIRED, &name_bounds);
	values[2] = body_text(&b.top, "tender", BODY_OPTIONAL,
			      &(struct body_text){ 0, NAME_MAX_BYTES, BODY_ANY });
	values[3] =
		body_text(&b.top, "entity", BODY_OPTIONAL, &(struct body_text){ 0, 200, BODY_ANY });
	values[4] = body_text(&b.top, "top_up_numbers", BODY_OPTIONAL, &setting);
	values[5] = body_text(&b.top, "until", BODY_OPTIONAL, &setting);
	values[6] = values[0] != NULL && are_tenders(values[0]) ? values[0] : NULL;
	(void)api_body_reason(&b);
	if (values[2] != NULL && !are_tenders(values[2]))
		body_fail(&b.top, "tender", CODE_BAD_VALUE, tenders_detail);
	if (api_check_body(req, &b) &&
	    (values[5] == NULL || values[5][0] == '\0' || api_check_day(req, "until", values[5])))
		db_query(h->finance, set_merchant_sql, 7, values, on_merchant_set, req);
	body_finish(&b);
}

/* ---- a bill comes ---- */

void api_begin_bill(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char count[24], amount[24];
	const char *values[9] = { [4] = count, amount, api_who(req) };
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	values[0] = body_text(&b.top, "channel", BODY_REQUIRED, &channel_bounds);
	values[1] = body_text(&b.top, "merchant", BODY_REQUIRED, &name_bounds);
	values[2] = body_text(&b.top, "day", BODY_REQUIRED, &name_bounds);
	values[3] = body_text(&b.top, "digest", BODY_REQUIRED, &name_bounds);
	snprintf(count, sizeof(count), "%lld",
		 (long long)body_int(&b.top, "count", BODY_REQUIRED, 0, INT32_MAX, 0));
	snprintf(amount, sizeof(amount), "%lld",
		 (long long)body_int(&b.top, "amount", BODY_REQUIRED, -SUM_MAX, SUM_MAX, 0));
	values[7] = body_text(&b.top, "day_ends", BODY_OPTIONAL, &name_bounds);
	values[8] = body_bool(&b.top, "has_total", BODY_OPTIONAL, false) ? "t" : "f";
	if (values[7] == NULL)
		values[7] = "24:00";
	if (fnmatch("[0-2][0-9]:[0-5][0-9]", values[7], 0) != 0 ||
	    strcmp(values[7], "00:00") == 0 || strcmp(values[7], "24:00") > 0)
		body_fail(&b.top, "day_ends", CODE_BAD_VALUE, "must be a time from 00:01 to 24:00");
	if (api_check_body(req, &b) && api_check_day(req, "day", values[2]))
		db_query(h->finance,
			 "SELECT * FROM trib.begin_bill($1, $2, $3, $4, $5, $6, $7, $8, $9)", 9,
			 values, api_reply_written, req);
	body_finish(&b);
}

/* Step over a number of 1 to max digits, and the character behind it. NULL: there is none, or p is NULL. */
static const char *skip_number(const char *p, size_t max, char end)
{
	size_t n = p != NULL ? strspn(p, "0123456789") : 0;

	return n >= 1 && n <= max && p[n] == end ? p + n + 1 : NULL;
}

static const char *skip_time(const char *p)
{
	const char *end = skip_number(skip_number(skip_number(p, 2, ':'), 2, ':'), 2, '\t');

	return end != NULL && end - p == 9 && strncmp(p, "24", 2) < 0 && p[3] < '6' && p[6] < '6' ?
		       end :
		       NULL;
}

static const char *skip_name(const char *p, char end)
{
	size_t n = 0;

	while (p != NULL && p[n] > ' ' && p[n] <= '~')
		n++;
	return p != NULL && n <= NAME_MAX_BYTES && p[n] == end ? p + n + 1 : NULL;
}

/* Lines are text, as api/hq.json describes it: a month has millions, and an object for each would cost our
 * loop ten times as much. */
static bool are_lines(const char *p)
{
	while (p != NULL && *p != '\0') {
		p = skip_time(skip_number(p, 9, '\t'));
		for (int i = 0; i < 3 && p != NULL; i++)
			p = skip_number(p + (*p == '-'), 13, '\t');
		for (int i = 0; i < 4; i++)
			p = skip_name(p, i < 3 ? '\t' : '\n');
	}
	return p != NULL;
}

void api_add_bill_lines(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *lines;

	api_open_body(req, &b);
	lines = json_string_value(body_raw(&b.top, "lines", BODY_REQUIRED));
	if (!are_lines(lines))
		body_fail(&b.top, "lines", CODE_BAD_VALUE,
			  "must be lines of nine fields with tabs between them");
	if (api_check_body(req, &b) && api_check_id(req, m->arg[0]))
		db_query(
			h->finance,
			"SELECT json_build_object('id', b.id) FROM trib.bill b, trib.add_bill_lines(b, $2)"
			" WHERE b.id = $1::int8",
			2, (const char *const[]){ m->arg[0], lines }, api_reply_written, req);
	body_finish(&b);
}

/* ---- what came of it ---- */

static void on_matched(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err == 0 && PQntuples(rows) == 1 && pg_null(rows, 0, END_BILLS_REFUSAL))
		db_query(api_reader(c->h, c->req), matched_bills_sql, 1,
			 (const char *const[]){ pg_text(rows, 0, END_BILLS_BILLS) },
			 api_reply_written, c->req);
	else
		api_reply_written(c->req, err, rows, message);
	free(c);
}

/* The ids of the file's other bills, as a JSON array for free(). */
static char *read_others(struct body_scope *top)
{
	json_t *others = body_raw(top, "with", BODY_OPTIONAL);
	bool are_ids = json_is_array(others) && json_array_size(others) < BILLS_MAX;
	char *text;

	for (size_t i = 0; are_ids && i < json_array_size(others); i++)
		are_ids = json_integer_value(json_array_get(others, i)) > 0;
	if (others != NULL && !are_ids)
		body_fail(top, "with", CODE_BAD_VALUE, "must be at most 9999 ids of bills");
	text = are_ids ? xcheck(json_dumps(others, JSON_COMPACT)) : xstrdup("[]");
	return text;
}

void api_match_bill(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	char *others;

	api_open_body(req, &b);
	others = read_others(&b.top);
	if (api_check_body(req, &b) && api_check_id(req, m->arg[0]))
		db_query_long(h->finance, end_bills_sql, 2,
			      (const char *const[]){ m->arg[0], others }, on_matched,
			      api_call_create(h, req));
	free(others);
	body_finish(&b);
}

void api_withdraw_bill(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	api_open_body(req, &b);
	(void)api_body_reason(&b); /* the log of actions keeps it */
	if (api_check_body(req, &b) && api_check_id(req, m->arg[0]))
		db_query(h->finance, withdraw_bill_sql, 1, (const char *const[]){ m->arg[0] },
			 api_reply_written, req);
	body_finish(&b);
}

/* Run a query on cursor, limit, first and last day, and whether explained items are wanted too. */
static void list(struct hqd *h, struct http_request *req, const char *sql, int n_params)
{
	const char *from = http_query(req, "from"), *to = http_query(req, "to");
	const char *state = http_query(req, "state");
	struct api_page page;

	if (state != NULL && strcmp(state, "open") != 0 && strcmp(state, "all") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "state", NULL);
	else if (api_check_day(req, "from", from) && api_check_day(req, "to", to) &&
		 api_read_page(req, &page))
		db_query(api_reader(h, req), sql, n_params,
			 (const char *const[]){ page.cursor, page.limit,
						from != NULL ? from : "1970-01-01",
						to != NULL ? to : "9999-12-31",
						state != NULL && state[0] == 'a' ? "t" : "f" },
			 api_reply_page, req);
}

void api_list_bills(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	list(h, req, list_bills_sql, 4);
}

void api_list_bill_fees(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	list(h, req, list_bill_fees_sql, 4);
}

void api_list_bill_items(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	list(h, req, list_bill_items_sql, 5);
}

void api_explain_bill_item(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *reason;

	api_open_body(req, &b);
	reason = api_body_reason(&b);
	if (!text_is_valid(m->arg[0], NAME_MAX_BYTES))
		body_fail(&b.top, "item", CODE_BAD_VALUE, "must be an item as the list names it");
	if (api_check_body(req, &b))
		db_query(h->finance, explain_bill_item_sql, 3,
			 (const char *const[]){ m->arg[0], reason, api_who(req) },
			 api_reply_written, req);
	body_finish(&b);
}
