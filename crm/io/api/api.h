/* Declares the entry point of trib-crm's API, and the helpers that its handlers share.
 *
 * HQ has identified the user, checked their rights and logged the call before it arrives here. A handler must answer
 * its request exactly once: at once, or later from a callback. */
#ifndef TRIB_CRM_API_H
#define TRIB_CRM_API_H

#include "common/io/call/call.h"
#include "crm/io/crmd.h"

/* The HTTP server's handler; ctx is the struct crmd. It admits only HQ, and only while this process is active. */
void api_on_request(void *ctx, struct http_request *req);

/* The connection for users' calls, for call_query(). */
call_connection via_reader;

/* Answer with an error of errors.h. `error` is its code. A blank and a name may follow, as in "no_such_tier gold"; the
 * texts then begin with that name. An unknown code is logged, and answered as an internal error. */
void api_refuse(struct http_request *req, const char *error);

/* Log the failure of a db_query(), and answer the request: 503 for ERR_IO, otherwise 500. */
void api_reply_failed(struct http_request *req, int err, const char *message);

/* The answer that a statement has written in its first column, as a new value for a handler to complete. */
json_t *api_written(const PGresult *rows);

/* Start to answer /livez, /readyz and /metrics. */
void api_monitor_init(struct crmd *d);

#endif
