/* Declares the entry point of trib-crm's API, and the helpers that its handlers share.
 *
 * HQ has identified the user, checked their rights and logged the call before it arrives here. A handler must answer
 * its request exactly once: at once, or later from a callback. */
#ifndef TRIB_CRM_API_H
#define TRIB_CRM_API_H

#include "common/io/http/api_error.h"
#include "common/io/http/api_request.h"
#include "crm/io/crmd.h"

/* The HTTP server's handler; ctx is the struct crmd. It admits only HQ, and only while this process is active. */
void api_on_request(void *ctx, struct http_request *req);

/* The name of the user, and the regions that they may see: "1,2", or "all". Borrowed from the request. */
const char *api_who(const struct http_request *req);
const char *api_regions(const struct http_request *req);

/* Answer with an error of errors.h. `error` is its code. A blank and a name may follow, as in "no_such_tier gold"; the
 * texts then begin with that name. An unknown code is logged, and answered as an internal error. */
void api_refuse(struct http_request *req, const char *error);

#define ACCOUNT_HEX_BYTES 33

/* Write the account of a path as PostgreSQL reads a uuid. False: the request has been answered. */
bool api_check_account(struct http_request *req, const char *text, char ret[ACCOUNT_HEX_BYTES]);

/* Log the failure of a db_query(), and answer the request: 503 for ERR_IO, otherwise 500. */
void api_reply_failed(struct http_request *req, int err, const char *message);

/* Check the result of a statement that writes a whole answer. Its first column is the answer as JSON. A second column,
 * if it is not null, is an error for api_refuse(). No row means 404. False: the request has been answered. */
bool api_check_written(struct http_request *req, int err, const PGresult *rows,
		       const char *message);

/* Answer with the result of such a statement, as the callback of its query. */
void api_reply_written(void *req, int err, const PGresult *rows, const char *message);

/* Run such a statement on the users' connection, and answer with its result. */
void api_answer(struct crmd *d, struct http_request *req, const char *sql, int n_params,
		const char *const *values);

/* Start to answer /livez, /readyz and /metrics. */
void api_monitor_init(struct crmd *d);

#endif
