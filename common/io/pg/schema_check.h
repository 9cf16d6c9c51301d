/* Keeps a daemon from using a database that another checkout has created (docs/internals/project/schema.md). */
#ifndef TRIB_IO_SCHEMA_CHECK_H
#define TRIB_IO_SCHEMA_CHECK_H

#include <stdbool.h>

/* A statement that fails in such a database, and writes nothing. It succeeds in an empty database, and
 * in one of an earlier or a later release. */
extern const char schema_check_sql[];

/* Whether `message` is the error with which that statement refuses a database. */
bool schema_check_is_refusal(const char *message);

/* The same for a daemon. If so, logs what the operator can do, and the caller must end the process. */
bool schema_check_has_refused(const char *message);

#endif
