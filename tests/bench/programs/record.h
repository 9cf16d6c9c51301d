/* Defines the format of a recording of one program's writes to its SQLite file.
 *
 * `bench-record` writes the recording, and `bench-loop` reads it. It is a sequence of these
 * records:
 *
 *   RECORD_EXEC       u32 length, text        run by sqlite3_exec(): pragmas
 *   RECORD_STATEMENT  u32 length, text        a writing statement; numbered from 0 as they come
 *   RECORD_RUN        u32 number, u32 n, n times u8 type and
 *                       SQLITE_INTEGER        i64
 *                       SQLITE_TEXT, _BLOB    u32 length, bytes
 *                       SQLITE_NULL           nothing
 *   RECORD_COMMIT
 *
 * Numbers are in the machine's own byte order. */
#ifndef TRIB_BENCH_RECORD_H
#define TRIB_BENCH_RECORD_H

enum record_kind {
	RECORD_EXEC = 'E',
	RECORD_STATEMENT = 'S',
	RECORD_RUN = 'R',
	RECORD_COMMIT = 'C'
};

#endif
