/* Runs a report's query on the replica, and says how old an answer's figures are. */
#ifndef TRIB_HQ_API_REPORTS_H
#define TRIB_HQ_API_REPORTS_H

#include "common/io/date.h"
#include "hq/api/api.h"

/* As db_query() on api_reader(), for a costly query whose result may be some seconds old. It runs on
 * the replica if that is usable, unless a counter calls. sql must be static, and takes its time from
 * trib.as_of(). Figures for a month's end, and whatever shows a user's own change, must not be read
 * in this way. */
void api_query_report(struct http_request *req, const char *sql, int n_params,
		      const char *const *values, db_callback cb, void *ctx);

/* Note that a replica or an earlier run has computed the answer's figures, as of this time. It is sent
 * as the header Trib-As-Of. Call this at most once. */
void api_set_as_of(struct http_request *req, int64_t as_of_ms);

/* Returns that time, or else the present one, as JSON. */
json_t *api_as_of(const struct http_request *req);

#endif
