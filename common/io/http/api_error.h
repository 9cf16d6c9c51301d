/* Sends JSON answers to HTTP requests, and builds error objects. Every error has the same form:
 *
 *   {"error":{"type","code","param"?,"message":{"zh","en"},"retryable",...facts...,"trace_id"}}
 */
#ifndef TRIB_IO_API_ERROR_H
#define TRIB_IO_API_ERROR_H

#include <jansson.h>
#include <stdbool.h>

#include "common/core/code.h"
#include "common/core/err.h"

struct http_request;

/* The message for the cashier, in Chinese or English; static. */
const char *api_error_zh(enum code c);
const char *api_error_en(enum code c);

/* invalid_request_error, authentication_error, not_found_error, conflict_error, refused,
 * rate_limit_error, unavailable_error or api_error; static. */
const char *api_error_type(enum code c);

/* The error object, a new reference. param and facts may be NULL; facts' members are copied in
 * (shallow) and cannot replace the fixed members. The fact "detail" is for what the code's fixed
 * sentence cannot say. NULL only when memory ran out. */
json_t *api_error_json(enum code c, const char *param, json_t *facts, const char *trace_id);

/* New facts that say what exactly is wrong: {"detail": en, "detail_zh": zh}. */
json_t *api_detail(const char *zh, const char *en);

/* Answer a request with the code's status and error; facts may be NULL, its reference is taken.
 * Adds WWW-Authenticate to a 401 and Retry-After to a 429. */
void api_reply_error(struct http_request *req, enum code c, const char *param, json_t *facts);

/* An error whose code is not in the list of the tills' API; a new reference. The texts say what to do. */
json_t *api_own_error(struct http_request *req, const char *type, const char *code, const char *zh,
		      const char *en, bool is_retryable);

/* Answer with such an error: 403; 401; and 429, which says how long the user must wait. */
void api_reply_forbidden(struct http_request *req, const char *code, const char *zh,
			 const char *en);
void api_reply_unknown(struct http_request *req, const char *code, const char *zh, const char *en);
void api_reply_wait(struct http_request *req, int64_t wait_ms);

/* Answer a request with a JSON value, whose reference is taken. */
void api_reply(struct http_request *req, int status, json_t *body);

/* Milliseconds since 1970 as RFC 3339 in UTC; null for 0, which is no known time. */
json_t *api_time(int64_t ms);

#endif
