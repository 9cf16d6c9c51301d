/* Opens SQLite databases whose write-ahead log (WAL) is written in large pieces, and whose pages
 * have checksums (page.h). Reading a damaged page fails with SQLITE_CORRUPT.
 *
 * SQLite writes each page of a transaction to the WAL in two calls: the frame's header, and the
 * page. This module buffers those bytes and writes them together, so a commit costs one write and
 * one sync. wal_vfs.c lists the invariants.
 */
#ifndef TRIB_IO_WAL_VFS_H
#define TRIB_IO_WAL_VFS_H

#include <sqlite3.h>
#include <stdbool.h>

#include "common/core/err.h"
#include "common/io/sqlite/page.h"

#define WAL_HEADER_BYTES 32
#define WAL_FRAME_HEADER_BYTES 24
#define WAL_FRAME_BYTES (WAL_FRAME_HEADER_BYTES + PAGE_BYTES)

struct wal_position {
	uint8_t salt[8]; /* changes whenever the WAL begins anew */
	uint64_t n_frames;
};

/* As sqlite3_open_v2(), with its result codes. The database is locked for this connection alone
 * (PRAGMA locking_mode = EXCLUSIVE) as soon as it is used; it must stay so, since another
 * connection would not see the bytes that are held back. Call this from one thread only. */
int MUST_CHECK wal_vfs_open(const char *path, int flags, sqlite3 **ret);

/* Whether this is the first page of a database without checksums. It may correct a bit. */
bool wal_vfs_is_foreign(uint8_t first[PAGE_BYTES]);

/* Where this connection's last successful commit ends; zeroes if it has made none. */
struct wal_position wal_vfs_position(sqlite3 *db);

/* Check at most n pages of the database's file, from *page on, and advance *page. The first page is
 * 1. Returns 0 at the end of the file, and ERR_AGAIN before. ERR_DAMAGED: *page is damaged. */
int MUST_CHECK wal_vfs_check_pages(sqlite3 *db, uint32_t *page, uint32_t n);

#endif
