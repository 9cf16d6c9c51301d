/* Admin API: the report on each legal entity's result, and the rates of output VAT. Called by
 * gate.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/xalloc.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/gate.h"
#include "hq/io/books/book.h"
#include "hq/io/finance/periods.h"
#include "hq/io/api/reports/result.sql.h"

#define ENTITY_MAX_BYTES 256
#define MONTH_DETAIL "must be a month such as 2026-12"

/* Read a month, or a day of it, as its first day; "" if it is absent. False: the request has been
 * answered. */
static bool read_bound(struct http_request *req, const char *name, char ret[DATE_TEXT_BYTES])
{
	const char *text = http_query(req, name);
	char month[8];
	int32_t day, end_day;

	ret[0] = '\0';
	if (text == NULL)
		return true;
	if (date_parse(text, &day) == 0) {
		memcpy(month, text, 7);
		month[7] = '\0';
		text = month;
	}
	if (period_parse(text, &day, &end_day) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, name,
				json_pack("{s:s}", "detail", MONTH_DETAIL));
		return false;
	}
	date_format(day, ret);
	return true;
}

void api_show_result(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "from", "to", "entity", NULL };
	const char *unknown = http_query_unknown(req, names), *entity = http_query(req, "entity");
	char from[DATE_TEXT_BYTES], to[DATE_TEXT_BYTES];

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (entity != NULL && !text_is_valid(entity, ENTITY_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "entity", NULL);
	else if (read_bound(req, "from", from) && read_bound(req, "to", to))
		db_query(api_reader(h, req), result_sql, 3,
			 (const char *const[]){ from[0] != '\0' ? from : NULL,
						to[0] != '\0' ? to : NULL, entity },
			 api_reply_written, req);
}

void api_list_vat_rates(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	db_query(api_reader(h, req), vat_rates_sql, 0, NULL, api_reply_written, req);
}

struct change {
	struct book_op op;
	struct hqd *h;
	struct http_request *req;
	struct json_body body; /* has the texts */
	const char *entity;
	char month[DATE_TEXT_BYTES], percent[16];
};

static void change_free(struct change *x)
{
	body_finish(&x->body);
	free(x);
}

static void on_changed(struct book_op *op, int err, const char *message)
{
	struct change *x = op->ctx;

	if (err == 0)
		api_list_vat_rates(x->h, x->req, NULL);
	else if (err == ERR_STATE)
		db_query(api_reader(x->h, x->req), vat_rate_refusal_sql, 1, &x->entity,
			 api_reply_written, x->req);
	else
		api_reply_failed(x->req, err, message);
	change_free(x);
}

static void read_month(struct body_scope *s, char ret[DATE_TEXT_BYTES])
{
	const char *text =
		body_text(s, "period", BODY_REQUIRED, &(struct body_text){ 1, 32, BODY_ANY });
	int32_t first_day, end_day;

	if (text != NULL && period_parse(text, &first_day, &end_day) == 0)
		date_format(first_day, ret);
	else if (text != NULL)
		body_fail(s, "period", CODE_BAD_VALUE, MONTH_DETAIL);
}

/* No rate is below 1 %, so 0.13 is a mistake for 13. */
static void read_percent(struct body_scope *s, char ret[16])
{
	const json_t *value = body_raw(s, "vat_percent", BODY_REQUIRED);
	double exact = json_number_value(value) * 100;
	int n = exact >= 0 && exact <= 9999 ? (int)(exact + 0.5) : -1;

	if (json_is_number(value) && (n == 0 || n >= 100) && exact - n < 1e-6 && n - exact < 1e-6)
		snprintf(ret, 16, "%d.%02d", n / 100, n % 100);
	else if (value != NULL)
		body_fail(s, "vat_percent", CODE_BAD_VALUE,
			  "must be a percentage from 1 to 99.99, such as 13, or 0 for none");
}

void api_set_vat_rate(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const struct body_text name = { 1, ENTITY_MAX_BYTES, BODY_ANY };
	struct change *x = xcalloc(1, sizeof(*x));
	const char *reason;

	(void)m;
	x->h = h;
	x->req = req;
	api_open_body(req, &x->body);
	reason = api_body_reason(&x->body);
	x->entity = body_text(&x->body.top, "entity", BODY_REQUIRED, &name);
	read_month(&x->body.top, x->month);
	read_percent(&x->body.top, x->percent);
	if (!api_check_body(req, &x->body)) {
		change_free(x);
		return;
	}
	x->op = (struct book_op){ .done = on_changed, .ctx = x, .n_statements = 1 };
	x->op.statements[0] = (struct book_statement){ .sql = set_vat_rate_sql,
						       .n_params = 5,
						       .values = { x->entity, x->month, x->percent,
								   api_who(req), reason },
						       .want_rows = 1 };
	book_submit(h->book, &x->op);
}
