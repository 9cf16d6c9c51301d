#include "hq/io/api/api_reports.h"

#include "hq/io/finance/periods.h"

void api_reply_written(void *req, int err, const PGresult *rows, const char *message)
{
	if (!api_check_row(req, err, rows, message))
		return;
	if (PQnfields(rows) == 1 || pg_null(rows, 0, 1))
		http_reply(req, 200, pg_text(rows, 0, 0), (size_t)PQgetlength(rows, 0, 0));
	else
		api_refuse_by_name(req, pg_text(rows, 0, 1));
}

bool api_check_day(struct http_request *req, const char *name, const char *text)
{
	int32_t day;

	if (text == NULL || date_parse(text, &day) == 0)
		return true;
	api_reply_error(req, CODE_BAD_VALUE, name,
			json_pack("{s:s}", "detail", "must be a date such as 2027-01-31"));
	return false;
}

bool api_read_month(struct http_request *req, const char *text, char ret[DATE_TEXT_BYTES])
{
	int32_t first_day, end_day;

	if (period_parse(text, &first_day, &end_day) < 0) {
		api_reply_error(req, CODE_BAD_VALUE, "period",
				json_pack("{s:s}", "detail", "must be a month such as 2026-12"));
		return false;
	}
	date_format(first_day, ret);
	return true;
}
