/* Checks a write-ahead log (WAL) before SQLite recovers it.
 *
 * SQLite takes the first frame with a wrong checksum for the end of the WAL, and drops all later
 * commits without an error. That is right only for a commit that a power cut has interrupted.
 * This process must not have the database open during these calls. */
#ifndef TRIB_IO_WAL_CHECK_H
#define TRIB_IO_WAL_CHECK_H

#include "common/io/sqlite/wal_vfs.h"

/* Correct single bits in the WAL of the database at `path`, if it has one, and make it durable.
 * `synced` is a commit that is known to have been durable, or zeroes. ERR_DAMAGED: SQLite would
 * drop a commit that was durable. ERR_IO. It skips a database that is in use, or has no checksums. */
int MUST_CHECK wal_check(const char *path, struct wal_position synced);

/* Give the database at `to` a copy of that WAL, in which SQLite also finds the commits behind
 * damaged frames. Pages may then be unreadable or old, so it serves only to save rows. ERR_IO. */
int MUST_CHECK wal_copy_readable(const char *path, struct wal_position synced, const char *to);

#endif
