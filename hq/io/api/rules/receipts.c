/* Admin API: returns the booked sales and top-ups of some business days. `tribctl rules try` prices
 * them again itself, so that this work does not load HQ. Called by gate.c. */
#include <stdlib.h>

#include "common/io/date.h"
#include "hq/io/api/rules/rules.h"
#include "hq/io/api/routes.h"
#include "hq/io/api/rules/receipts.sql.h"

static json_t *run_json(struct hqd *h, const PGresult *r, int row)
{
	(void)h;
	return json_pack("{s:o, s:o, s:o, s:o, s:o}", "store",
			 api_text(r, row, RECEIPT_RUNS_STORE_CODE), "region",
			 api_int(r, row, RECEIPT_RUNS_REGION), "incarnation",
			 api_int(r, row, RECEIPT_RUNS_INCARNATION), "from",
			 api_int(r, row, RECEIPT_RUNS_FIRST), "to",
			 api_int(r, row, RECEIPT_RUNS_LAST));
}

static void on_runs(void *ctx, int err, const PGresult *rows, const char *message)
{
	api_reply_list(ctx, err, rows, message, run_json);
}

/* For each journal: from which entry to which it has those days. Other days may lie between. */
void api_list_receipt_runs(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "since", "until", NULL };
	const char *days[] = { http_query(req, "since"), http_query(req, "until") };
	const char *unknown = http_query_unknown(req, names);
	int32_t day;

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (days[0] == NULL || date_parse(days[0], &day) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "since", NULL);
	else if (days[1] != NULL && date_parse(days[1], &day) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "until", NULL);
	else
		db_query(api_quick_reader(h, req), receipt_runs_sql, 2, days, on_runs,
			 api_call_create(h, req));
}

static json_t *entry_json(struct hqd *h, const PGresult *r, int row)
{
	(void)h;
	return api_text(r, row, 0);
}

static void on_page(void *ctx, int err, const PGresult *rows, const char *message)
{
	api_reply_list(ctx, err, rows, message, entry_json);
}

/* The sales and top-ups among at most RECEIPT_PAGE_SEQS entries of a journal, as their bytes in base64. */
void api_list_receipts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = { "incarnation", "from", "to", NULL };
	int64_t from = api_query_number(req, "from", 1, UINT32_MAX, -1);
	const char *unknown = http_query_unknown(req, names);

	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (api_query_number(req, "incarnation", 1, INCARNATION_MAX, -1) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "incarnation", NULL);
	else if (from < 0 ||
		 api_query_number(req, "to", from, from + RECEIPT_PAGE_SEQS - 1, -1) < 0)
		api_reply_error(req, CODE_BAD_VALUE, from < 0 ? "from" : "to", NULL);
	else
		db_query(api_quick_reader(h, req), receipt_page_sql, 4,
			 (const char *const[]){ m->arg[0], http_query(req, "incarnation"),
						http_query(req, "from"), http_query(req, "to") },
			 on_page, api_call_create(h, req));
}
