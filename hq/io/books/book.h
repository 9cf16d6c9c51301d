/* The writer: commits all changes of the books, one transaction at a time, without blocking the
 * event loop.
 *
 * A transaction is either a group (entries that ingest books together) or an op (any other change).
 * Every change of a cursor, of HQ's own journal or of a down log goes through the writer, so no two
 * transactions can assign the same seq.
 *
 *   IDLE ──group or op──> COPYING ──> PIPELINE ──commit seen──> IDLE
 *     ^                      │            │
 *     │                      └─ refused ──┴──> ROLLING BACK ──> failed(data | retry)
 *     └── RELOADING <── CONNECTING <── connection lost (commit outcome unknown: read the cursors)
 *
 * A group of one entry skips COPYING: its pipeline inserts the row, and is the whole transaction.
 * Under a backlog, a second connection copies the next group's rows at the same time (see
 * `struct book_prefetch` in book_private.h). Transactions still commit one after the other. */
#ifndef TRIB_HQ_BOOK_H
#define TRIB_HQ_BOOK_H

#include <ev.h>
#include <libpq-fe.h>
#include <stdbool.h>

#include "hq/core/ingest.h"
#include "common/io/pg/sqltext.h"

struct hqd;
struct book;

#define ARCHIVED_SQLSTATE "TB012" /* see trib.read_archive() */
#define BOOK_OP_STATEMENTS 12
#define BOOK_OP_PARAMS 24

struct book_statement {
	const char *sql; /* static; $1.. */
	int n_params;
	const char *values[BOOK_OP_PARAMS]; /* NULL is NULL */
	int lengths[BOOK_OP_PARAMS]; /* of binary values; 0: the value is text */
	/* How many rows it must return or change, else the whole op is rolled back; -1: any. */
	int want_rows;
};

/* A transaction of HQ's own, which runs between two groups.
 *
 * prepare() runs when the op's turn has come. It fills the statements from the state of that moment
 * (the ends of down logs, say). done() runs once, with err
 *
 *   0            after the commit
 *   ERR_STATE    prepare() refused, or a statement did not have its want_rows
 *   ERR_INVALID  the database refused the values
 *   ERR_AGAIN    prepare() or the database refused for a passing reason (a deadlock, a shutdown)
 *   ERR_IO       the connection was lost: the outcome is unknown, and the state was read again
 *
 * Both may submit further ops. */
struct book_op {
	struct book_op *next;
	int (*prepare)(struct book_op *op);
	void (*on_rows)(struct book_op *op, const PGresult *rows); /* of each statement; or NULL */
	void (*done)(struct book_op *op, int err, const char *message);
	void *ctx;
	int n_statements;
	struct book_statement statements[BOOK_OP_STATEMENTS];
	const struct ingest_group *sums; /* are booked after the statements; or NULL */
	/* Its statements find all rows by keys, so one plan serves all values. Otherwise PostgreSQL chooses. */
	bool keeps_plans;
	/* No till waits for it. At most one such op runs between two groups, and other ops overtake the rest. */
	bool is_background;
};

/* True if an op is running or waiting. */
bool book_has_ops(const struct book *b);

/* Queue an op. The struct must stay valid until its done(). */
void book_submit(struct book *b, struct book_op *op);

#define BOOK_LATE_PARAMS 9

struct book_late {
	struct book_op op;
	struct sqltext values[BOOK_LATE_PARAMS];
	struct late_facts facts;
	void (*done)(void *ctx, int err, const char *message);
	void *ctx;
};

/* Read the facts of a late entry into x, which must stay valid until done() is called, as
 * book_op.done is. The writer books no group between this read and whatever done() starts. */
void book_late_read(struct book *b, const Trib__V1__Entry *e, struct book_late *x,
		    void (*done)(void *ctx, int err, const char *message), void *ctx);

/* Start the worker that packs the logs of days that are over. Called whenever the books can be
 * written again. */
void book_pack_start(struct hqd *h);

/* Connect to h->postgres, and again whenever the connection is lost. After each connect the state
 * is read (hq_up.books_loaded) before anything is written. ERR_FULL. */
int MUST_CHECK book_create(struct hqd *h, struct book **ret);

/* With failover, the writer makes no first connection by itself. This makes one attempt, unless one
 * is under way. */
void book_take_over(struct book *b);

/* Close the connections. What was not committed is lost, and queued ops get no done(). */
void book_destroy(struct book *b);

/* Read the state again before anything else is written, as after a connect. For an op's done(). */
void book_reload(struct book *b);

/* Try the entries of stopped stores again. */
void book_resume(struct book *b);

/* Start the next transaction, if something waits and the connection is idle. */
void book_kick(struct book *b);

/* True if the state was read on this connection, so that the books can be written. */
bool book_is_connected(const struct book *b);

/* True also while book_reload() reads the state again: an op then only waits for its turn. This
 * decides whether a user's call is taken. */
bool book_is_open(const struct book *b);

/* True if nothing is being written and nothing waits; also while there is no connection. */
bool book_is_idle(const struct book *b);

/* True if work is waiting, but no server answer and no timer is pending that would continue it.
 * This must never last longer than one turn of the loop, even while the database is unreachable. */
bool book_is_stuck(const struct book *b);

/* The server's message if it has refused all writes for some seconds although the books are
 * open, for example because its disk is full; or a text saying that it does not answer.
 * Otherwise NULL. */
const char *book_refusal(const struct book *b);

/* NULL while the books are open; else the server's last message, or "" if there was none yet. */
const char *book_trouble(const struct book *b);

/* Pass the current time to ingest, before a group is built. */
void book_set_clock(struct book *b);

#endif
