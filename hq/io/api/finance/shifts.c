/* Admin API: the counters' shifts, and the cash that was put into or taken out of their drawers. Called
 * by gate.c. */
#include "hq/io/api/api_reports.h"
#include "hq/io/api/routes.h"
#include "hq/io/api/finance/shifts.sql.h"

static void list(struct hqd *h, struct http_request *req, const char *sql)
{
	static const char *const names[] = { "from", "to", "store", "limit", "cursor", NULL };
	const char *from = http_query(req, "from"), *to = http_query(req, "to");
	const char *store = http_query(req, "store"), *unknown = http_query_unknown(req, names);
	struct api_page page;

	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (store != NULL && !store_code_is_valid(store))
		api_reply_error(req, CODE_NOT_FOUND, "store", NULL);
	else if (api_check_day(req, "from", from) && api_check_day(req, "to", to) &&
		 api_read_page(req, &page))
		db_query(api_reader(h, req), sql, 5,
			 (const char *const[]){ page.cursor, page.limit, from, to, store },
			 api_reply_page, req);
}

void api_list_shifts(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	list(h, req, list_shifts_sql);
}

void api_list_cash_movements(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	list(h, req, list_cash_movements_sql);
}
