#include "hq/io/api/api_reports.h"

#include <stdlib.h>

#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/reports/replica.h"
#include "hq/io/finance/periods.h"

struct report {
	struct http_request *req;
	db_callback cb;
	void *ctx;
};

void api_set_as_of(struct http_request *req, int64_t as_of_ms)
{
	json_t *time = api_time(as_of_ms);

	api_caller(req)->as_of_ms = as_of_ms;
	if (json_is_string(time))
		http_reply_header(req, AS_OF_HEADER, json_string_value(time));
	json_decref(time);
}

json_t *api_as_of(const struct http_request *req)
{
	int64_t as_of_ms = api_caller(req)->as_of_ms;

	return api_time(as_of_ms != 0 ? as_of_ms : hq_wall_ms());
}

static bool has_left(const void *req)
{
	return http_has_hung_up(req);
}

static struct db *primary_for(void *ctx)
{
	const struct report *r = ctx;

	return api_reader(api_caller(r->req)->h, r->req);
}

static void on_replica(void *ctx, int64_t as_of_ms)
{
	api_set_as_of(((struct report *)ctx)->req, as_of_ms);
}

static void on_report(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct report *r = ctx;

	r->cb(r->ctx, err, rows, message);
	free(r);
}

void api_query_report(struct http_request *req, const char *sql, int n_params,
		      const char *const *values, db_callback cb, void *ctx)
{
	struct report *r = xmalloc(sizeof(*r));

	*r = (struct report){ req, cb, ctx };
	replica_query(&(struct replica_read){ .queue = REPLICA_PAGES,
					      .user = { api_caller(req)->regions, has_left, req },
					      .primary = primary_for,
					      .on_replica = on_replica,
					      .done = on_report,
					      .ctx = r },
		      sql, n_params, values);
}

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
