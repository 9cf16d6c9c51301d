/* Opens SQLite databases whose write-ahead log (WAL) is written in large pieces.
 *
 * SQLite writes each page of a transaction to the WAL in two calls: the frame's header, and the
 * page. This module buffers those bytes and writes them together, so a commit costs one write and
 * one sync. wal_vfs.c lists the invariants.
 */
#ifndef TRIB_IO_WAL_VFS_H
#define TRIB_IO_WAL_VFS_H

#include <sqlite3.h>

#include "common/core/err.h"

/* As sqlite3_open_v2(), with its result codes. The database is locked for this connection alone
 * (PRAGMA locking_mode = EXCLUSIVE) as soon as it is used; it must stay so, since another
 * connection would not see the bytes that are held back. Call this from one thread only. */
int MUST_CHECK wal_vfs_open(const char *path, int flags, sqlite3 **ret);

#endif
