/* Admin API: what the chain owes its customers, the custody of that money, and vouchers. Called by
 * gate.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/core/money.h"
#include "common/io/date.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/finance/files.h"
#include "hq/io/api/gate.h"
#include "hq/io/books/book.h"
#include "hq/io/clock.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/finance/periods.h"
#include "hq/io/api/finance/liability.sql.h"

#define ENTITY_MAX_BYTES 256
#define REPORT_DAYS_MAX 250
#define QUARTER_MAX_DAYS 92

/* Ask with the first day of ?period=, or with null. These are figures for a month's end, so they are
 * always computed now, and on the primary. */
static void ask_of_period(struct hqd *h, struct http_request *req, const char *sql)
{
	const char *text = http_query(req, "period");
	char month[DATE_TEXT_BYTES];

	if (text == NULL || api_read_month(req, text, month))
		db_query(api_reader(h, req), sql, 1,
			 (const char *const[]){ text != NULL ? month : NULL }, api_reply_written,
			 req);
}

void api_list_liability_months(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	ask_of_period(h, req, liability_months_sql);
}

void api_list_unearned(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	ask_of_period(h, req, unearned_sql);
}

/* ---- custody ---- */

/* Read "2026-Q4" as its last day. False: the request has been answered. */
static bool read_quarter(struct http_request *req, const char *text, int32_t *ret_day)
{
	int32_t first_day, end_day;
	char month[16] = "";

	if (strlen(text) == 7 && strncmp(text + 4, "-Q", 2) == 0 && text[6] >= '1' &&
	    text[6] <= '4')
		snprintf(month, sizeof(month), "%.5s%02d", text, 3 * (text[6] - '0'));
	if (period_parse(month, &first_day, &end_day) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "quarter",
				json_pack("{s:s}", "detail", "must be a quarter such as 2026-Q4"));
		return false;
	}
	*ret_day = end_day - 1;
	return true;
}

static void show_custody(struct hqd *h, struct http_request *req, const char *basis_day)
{
	db_query(api_reader(h, req), custody_sql, 1, &basis_day, api_reply_written, req);
}

static void ask_of_quarter(struct hqd *h, struct http_request *req, const char *quarter,
			   const char *sql)
{
	char text[DATE_TEXT_BYTES];
	int32_t day;

	if (!read_quarter(req, quarter, &day))
		return;
	date_format(day, text);
	db_query(api_reader(h, req), sql, 1, (const char *const[]){ text }, api_reply_written, req);
}

void api_show_custody(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_of_quarter(h, req, m->arg[0], custody_sql);
}

void api_list_custody_settings(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_of_quarter(h, req, m->arg[0], custody_settings_sql);
}

void api_trace_custody(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	int32_t day;

	if (!read_quarter(req, m->arg[0], &day))
		return;
	if (day - QUARTER_MAX_DAYS > hq_today()) /* each trace keeps a row for each account */
		api_refuse(req, HQ_ERROR_QUARTER_AHEAD);
	else
		api_start_trace(h, req, day);
}

static json_t *account_json(const PGresult *rows, int row)
{
	json_t *item = json_loads(pg_text(rows, row, CUSTODY_LINES_ITEM), 0, NULL);

	(void)json_object_set_new(item, "account", api_account(rows, row, CUSTODY_LINES_ACCOUNT));
	return item;
}

static void on_accounts(void *req, int err, const PGresult *rows, const char *message)
{
	api_reply_page_of(req, err, rows, message, account_json);
}

void api_list_custody_accounts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *entity = http_query(req, "entity");
	char text[DATE_TEXT_BYTES];
	struct api_page page;
	int32_t day;

	if (!read_quarter(req, m->arg[0], &day) || !api_read_page(req, &page))
		return;
	date_format(day, text);
	if (entity != NULL && !text_is_valid(entity, ENTITY_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "entity", NULL);
	else
		db_query(api_reader(h, req), custody_lines_sql, 4,
			 (const char *const[]){ text, page.cursor, page.limit, entity },
			 on_accounts, req);
}

/* ---- its settings ---- */

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct json_body body; /* has the texts */
	char basis_day[DATE_TEXT_BYTES];
	char *settings; /* owned */
};

static void change_free(struct change *x)
{
	body_finish(&x->body);
	free(x->settings);
	free(x);
}

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct change *x = op->ctx;

	if (err == 0)
		show_custody(x->h, x->req, x->basis_day);
	else if (err == ERR_STATE)
		api_refuse(x->req, HQ_ERROR_NO_SUCH_ENTITY);
	else
		api_reply_failed(x->req, err, message);
	change_free(x);
}

/* The settings that the body has, as a new object. */
static json_t *read_settings(struct body_scope *s, int32_t basis_day)
{
	static const struct {
		const char *name;
		int64_t min, max;
	} numbers[] = { { "percent", 0, 100 },        { "balance_cap", 0, HELD_MAX },
			{ "named_cap", 0, HELD_MAX }, { "anonymous_cap", 0, HELD_MAX },
			{ "deposited", 0, HELD_MAX }, { "report_days", 1, REPORT_DAYS_MAX },
			{ "guaranteed", 0, HELD_MAX } };
	static const struct body_text date = { 10, 10, BODY_PRINTABLE };
	const char *text = body_text(s, "statement_day", BODY_OPTIONAL, &date);
	json_t *settings = json_pack("{s:s*}", "statement_day", text);
	int32_t day;

	if (text != NULL && date_parse(text, &day) < 0)
		body_fail(s, "statement_day", CODE_BAD_VALUE, "must be a date such as 2027-01-31");
	else if (text != NULL && day < basis_day - QUARTER_MAX_DAYS)
		body_fail(s, "statement_day", CODE_BAD_VALUE, "is before that quarter");
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++) {
		int64_t n = body_int(s, numbers[i].name, BODY_OPTIONAL, numbers[i].min,
				     numbers[i].max, -1);

		if (n >= 0)
			sqljson_set(settings, json_pack("{s:I}", numbers[i].name, (json_int_t)n));
	}
	if (json_object_size(settings) == 0)
		body_fail(s, "percent", CODE_MISSING_FIELD, "name at least one setting");
	return settings;
}

void api_set_custody(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const struct body_text name = { 1, ENTITY_MAX_BYTES, BODY_ANY };
	const char *entity, *reason;
	struct change *x;
	int32_t day;

	if (!read_quarter(req, m->arg[0], &day))
		return;
	x = xcalloc(1, sizeof(*x));
	x->h = h;
	x->req = req;
	date_format(day, x->basis_day);
	api_open_body(req, &x->body);
	reason = api_body_reason(&x->body);
	entity = body_text(&x->body.top, "entity", BODY_REQUIRED, &name);
	x->settings = sqljson_finish(read_settings(&x->body.top, day));
	if (!api_check_body(req, &x->body)) {
		change_free(x);
		return;
	}
	x->op = (struct book_op){ .done = on_changed, .ctx = x, .n_statements = 1 };
	x->op.statements[0] = (struct book_statement){
		.sql = set_custody_sql,
		.n_params = 5,
		.values = { x->basis_day, entity, x->settings, api_who(req), reason },
		.want_rows = 1
	};
	book_submit(h->book, &x->op);
}

/* ---- vouchers ---- */

/* Query the vouchers that the request names. `done` gets the request as its context. */
static void ask_vouchers(struct hqd *h, struct http_request *req, const struct http_match *m,
			 db_callback done)
{
	const char *entity = http_query(req, "entity"), *per = http_query(req, "per");
	bool is_daily = per != NULL && strcmp(per, "day") == 0;
	char month[DATE_TEXT_BYTES];

	if (!api_read_month(req, m->arg[0], month))
		return;
	if (entity == NULL || !text_is_valid(entity, ENTITY_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "entity", NULL);
	else if (per != NULL && !is_daily && strcmp(per, "month") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "per", NULL);
	else
		db_query(api_reader(h, req), vouchers_sql, 3,
			 (const char *const[]){ month, entity, is_daily ? "t" : "f" }, done, req);
}

void api_list_vouchers(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_vouchers(h, req, m, api_reply_written);
}

static void on_vouchers(void *req, int err, const PGresult *rows, const char *message)
{
	if (err == 0 && PQntuples(rows) == 1 && pg_null(rows, 0, 1))
		api_convert(api_caller(req)->h, req, "vouchers", pg_text(rows, 0, 0));
	else
		api_reply_written(req, err, rows, message);
}

void api_write_voucher_file(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_vouchers(h, req, m, on_vouchers);
}
