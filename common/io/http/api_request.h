/* Reads the body, the path's arguments and the query of a request to a JSON API. */
#ifndef TRIB_IO_API_REQUEST_H
#define TRIB_IO_API_REQUEST_H

#include "common/io/http/http_server.h"
#include "common/io/http/json_body.h"

/* True if an argument from the path is a valid row id. Otherwise the request has been answered. */
bool api_check_id(struct http_request *req, const char *text);

/* Begin to read the request's JSON; body_finish() ends that. */
void api_open_body(struct http_request *req, struct json_body *ret);

/* Check that the body was valid. False: the request has been answered with an error. */
bool api_check_body(struct http_request *req, struct json_body *b);

/* Read a query argument as a number in [min, max]. Returns `fallback` if it is absent, and -1 if it
 * is invalid. */
int64_t api_query_number(struct http_request *req, const char *name, int64_t min, int64_t max,
			 int64_t fallback);

#endif
