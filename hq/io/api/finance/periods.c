/* Admin API: months, and who owes whom for them. Called by gate.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "hq/io/api/api_reports.h"
#include "hq/io/api/routes.h"
#include "hq/io/finance/statement.h"
#include "hq/io/api/finance/periods.sql.h"

static void ask_of_month(struct hqd *h, struct http_request *req, const char *text, const char *sql)
{
	char month[DATE_TEXT_BYTES];

	if (api_read_month(req, text, month))
		db_query(api_reader(h, req), sql, 1, (const char *const[]){ month },
			 api_reply_written, req);
}

void api_list_periods(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	db_query(api_reader(h, req), list_periods_sql, 0, NULL, api_reply_written, req);
}

void api_show_period(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_of_month(h, req, m->arg[0], period_sql);
}

void api_show_settlement(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	ask_of_month(h, req, m->arg[0], settlement_sql);
}

/* Whether an argument is the second of two words; the first is the default. -1: the request is answered. */
static int read_choice(struct http_request *req, const char *name, const char *first,
		       const char *second)
{
	const char *text = http_query(req, name);

	if (text == NULL || strcmp(text, first) == 0 || strcmp(text, second) == 0)
		return text != NULL && strcmp(text, second) == 0;
	api_reply_error(req, CODE_BAD_VALUE, name, NULL);
	return -1;
}

void api_list_debts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char month[DATE_TEXT_BYTES];
	int of_stores, is_pooled;

	if (!api_read_month(req, m->arg[0], month) ||
	    (of_stores = read_choice(req, "by", "entity", "store")) < 0 ||
	    (is_pooled = read_choice(req, "method", "netted", "pool")) < 0)
		return;
	db_query(api_reader(h, req), is_pooled ? pooled_debts_sql : netted_debts_sql, 2,
		 (const char *const[]){ month, of_stores ? "f" : "t" }, api_reply_written, req);
}

/* ---- statements ---- */

static bool is_first_page(const struct http_request *req)
{
	return http_query(req, "cursor") == NULL || strcmp(http_query(req, "cursor"), "0") == 0;
}

static void on_lines(void *req, int err, const PGresult *rows, const char *message)
{
	char last[STATEMENT_CURSOR_BYTES];
	json_t *lines;

	if (err != 0) {
		api_reply_failed(req, err, message);
	} else if (PQntuples(rows) == 0) {
		api_reply_error(req, CODE_NOT_FOUND,
				http_query(req, "store") != NULL ? "store" : "entity", NULL);
	} else if ((lines = statement_lines(rows, last)) == NULL) {
		api_reply_failed(req, ERR_INVALID,
				 "a booked entry cannot be read: run books check --full");
	} else {
		api_reply(req, 200,
			  json_pack("{s:o, s:s?}", "items", lines, "next",
				    is_first_page(req) ? "0.0.0" :
				    last[0] != '\0'    ? last :
							 NULL));
	}
}

static bool is_text(const char *s)
{
	return s == NULL || text_is_valid(s, 256);
}

void api_list_statement(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *store = http_query(req, "store"), *entity = http_query(req, "entity");
	char month[DATE_TEXT_BYTES], node[8], incarnation[5], seq[16], rest;
	const char *const values[] = { month, store, entity, node, incarnation, seq };

	if (!api_read_month(req, m->arg[0], month))
		return;
	if ((store == NULL) == (entity == NULL) || !is_text(store) || !is_text(entity))
		api_reply_error(req, CODE_BAD_VALUE, "entity", NULL);
	else if (is_first_page(req))
		db_query(api_reader(h, req), statement_charges_sql, 3, values, on_lines, req);
	else if (sscanf(http_query(req, "cursor"), "%7[0-9].%4[0-9].%15[0-9]%c", node, incarnation,
			seq, &rest) == 3)
		db_query(api_reader(h, req), statement_entries_sql, 6, values, on_lines, req);
	else
		api_reply_error(req, CODE_BAD_VALUE, "cursor", NULL);
}
