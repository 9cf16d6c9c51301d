/* Declares the spool's SQLite connection and its prepared statements.
 *
 * Only the files of this folder include this header. Other files use spool.h. */
#ifndef TRIB_RELAY_SPOOL_SQL_H
#define TRIB_RELAY_SPOOL_SQL_H

#include <sqlite3.h>

#include "relay/io/spool/spool.h"

enum spool_statement {
	SQL_BEGIN,
	SQL_COMMIT,
	SQL_ROLLBACK,
	SQL_TOUCH,
	SQL_STORES,
	SQL_ADD_STORE,
	SQL_KEEP_BOOKED,
	SQL_BOOKED,
	SQL_KEEP_ROSTER,
	SQL_ROSTER,
	SQL_STREAM,
	SQL_ADD_STREAM,
	SQL_MOVE_STREAM,
	SQL_FORK_STREAM,
	SQL_APPEND,
	SQL_HEAD,
	SQL_READ,
	SQL_SET_ASIDE,
	SQL_DROP_ABOVE,
	SQL_PRUNE,
	SQL_EVIDENCE,
	SQL_EVIDENCE_COUNT,
	SQL_ITEMS,
	SQL_VIEW,
	SQL_ADD_VIEW,
	SQL_KEEP_VIEW,
	SQL_DAY,
	SQL_KEEP_DAY,
	SQL_DAY_BEFORE,
	SQL_SEAL,
	SQL_KEEP_SEAL,
	SQL_HOLDING,
	SQL_KEEP_HOLDING,
	SQL_HOLDERS,
	SQL_CERTIFICATES,
	SQL_ALL_BOOKED,
	SQL_ROSTER_ROW,
	SQL_STREAMS,
	SQL_COUNT,
};

struct spool {
	sqlite3 *db;
	sqlite3_stmt *statements[SQL_COUNT];
	bool is_dirty; /* a transaction is open */
	bool is_full; /* the disk was full: the transaction takes nothing more */
};

/* The prepared statement, reset. */
sqlite3_stmt *spool_statement(struct spool *sp, enum spool_statement q);

/* The same for a write; opens the turn's transaction if none is open. NULL: see is_full. */
sqlite3_stmt *spool_write(struct spool *sp, enum spool_statement q);

/* Run a write to its end and reset it. */
void spool_run_write(struct spool *sp, sqlite3_stmt *q);

/* Mark the stream as forked. */
void spool_mark_forked(struct spool *sp, struct spool_stream *st);

/* Step to the next row. False: there is none. Ends the process on an error. Reset q when done. */
bool spool_has_row(struct spool *sp, sqlite3_stmt *q);

#endif
