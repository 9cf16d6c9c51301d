#include "hq/api/api_reports.h"

#include <stdlib.h>

#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/api/gate.h"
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
	struct report *r;

	/* On the replica, counters would share one queue with the users' reports. */
	if (api_caller(req)->kind == CALLER_COUNTER) {
		db_query(api_reader(api_caller(req)->h, req), sql, n_params, values, cb, ctx);
		return;
	}
	r = xmalloc(sizeof(*r));
	*r = (struct report){ req, cb, ctx };
	replica_query(&(struct replica_read){ .queue = REPLICA_PAGES,
					      .user = { api_caller(req)->scope, has_left, req },
					      .primary = primary_for,
					      .on_replica = on_replica,
					      .done = on_report,
					      .ctx = r },
		      sql, n_params, values);
}
