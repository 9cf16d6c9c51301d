/* Identifies the schema of a journal or spool.
 *
 * Version 1 is the baseline, and each later release may add one version. A file records its version
 * in `user_version`, and a hash of its baseline in the table `baseline`. Until the first release the
 * baseline is edited in place, so only the hash shows whether a program can use a file.
 */
#ifndef TRIB_IO_SQLITE_SCHEMA_H
#define TRIB_IO_SQLITE_SCHEMA_H

#include <sqlite3.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"

struct sqlite_schema {
	const char *name; /* for messages: "a spool of trib-relay" */
	int application_id;
	const char *const *versions; /* each version's statements, without comments; then NULL */
};

/* The highest version. */
int sqlite_schema_version(const struct sqlite_schema *s);

/* Read the version of a file that was just opened; 0 if it is empty. Call this before any other
 * statement. ERR_VERSION, with a message in `why`: the file has another baseline, or none; closing
 * `db` then changes neither the file nor its WAL. ERR_IO: `db` has the error. */
int MUST_CHECK sqlite_schema_check(const struct sqlite_schema *s, sqlite3 *db, int64_t *ret_version,
				   char *why, size_t why_bytes);

/* Bring the file from the version before to `version`, within the caller's transaction. So a crash
 * never leaves tables without their hash. ERR_IO: `db` has the error. */
int MUST_CHECK sqlite_schema_apply(const struct sqlite_schema *s, sqlite3 *db, int64_t version);

/* The first column of a statement's first row, or -1 if it has none or fails. */
int64_t sqlite_read_int(sqlite3 *db, const char *sql);

#endif
