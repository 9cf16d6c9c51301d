/* Helpers that the handlers of the finance calls share.
 *
 * PostgreSQL builds the whole JSON answer of these calls. HQ only copies it, so even a long answer
 * does not delay the event loop. */
#ifndef TRIB_HQ_API_REPORTS_H
#define TRIB_HQ_API_REPORTS_H

#include "common/io/date.h"
#include "hq/io/api/api.h"

/* The callback of a query that has at most one row, and whose context is the request. Its first column is
 * the answer, unless a second one has the name of an error of errors.h. Without a row the answer is
 * "not found". */
void api_reply_written(void *req, int err, const PGresult *rows, const char *message);

/* Whether the text is a date or NULL. Else the request has been answered. */
bool api_check_day(struct http_request *req, const char *name, const char *text);

/* Read a month as its first day. False: the request has been answered. */
bool api_read_month(struct http_request *req, const char *text, char ret[DATE_TEXT_BYTES]);

#endif
