/* Opens exceptions: rows of trib.exception, each with a problem that a user must resolve. */
#ifndef TRIB_HQ_EXCEPTION_H
#define TRIB_HQ_EXCEPTION_H

#include "hq/io/hqd.h"

/* Open an exception of that kind for the store, unless one is open already. evidence is JSON. A
 * failure is only logged. */
void exception_open(struct hqd *h, const char *kind, int32_t store, const char *evidence);

/* The db_query() callback for another statement that opens an exception. It only logs a failure. */
void exception_on_written(void *ctx, int err, const PGresult *rows, const char *message);

#endif
