/* Appends rows to the audit log, one at a time, since each row's MAC covers the one before it.
 * hq/io/action_chain.h describes the chain and its invariants.
 *
 *   queue ──> read the log's end ──> log the row, and insert it ──> note it ──> done
 *               ^   │                   │
 *               │   │                   └── the end has moved meanwhile ──┐
 *               │   ├── the chain is empty: insert row 0 ─────────────────┤
 *               │   └── the noted row is gone: insert a row about that ───┤
 *               └─────────────────────────────────────────────────────────┘
 *
 * The end is read from the database for each row. So a lost connection, a commit with an unknown
 * outcome and a change to a standby need no handling of their own. */
#ifndef TRIB_HQ_ACTION_WRITER_H
#define TRIB_HQ_ACTION_WRITER_H

#include "hq/io/hqd.h"

/* The beginning of a call, its end, or both. A beginning needs `who`, `address` and `call`; other texts
 * may be NULL. */
struct action {
	const char *id; /* of a call that has begun; NULL: it begins now */
	const char *who, *address, *call, *reason;
	const char *named; /* JSON for trib.touched_by() */
	const char *key, *fingerprint; /* of the Idempotency-Key */
	const char *status; /* NULL: the call does not end yet */
	const char *request,
		*answer; /* its other fields, and the sealed answer to keep for its key */
	const char *route; /* the system log gets this in place of `call`, which may have free text */
};

struct action_result {
	int err; /* as of db_query(); ERR_AGAIN: too many rows wait */
	const char *message;
	const char *id; /* NULL: the key is known. Nothing was written, and the rest is set */
	bool is_same; /* the earlier call with this key had the same fingerprint */
	int status; /* of that call; 0: it has not ended */
	const char *answer; /* of that call: sealed, in hex; or "" */
};

typedef void action_written(void *ctx, const struct action_result *r);

/* Queue the rows, and copy their texts. done runs once, maybe at once; it may be NULL. Rows that
 * cannot be written still go to the system log. */
void action_writer_add(struct hqd *h, const struct action *a, action_written *done, void *ctx);

/* Compare the log's end with the noted row, without waiting for the next call. Call this whenever
 * the books are opened. */
void action_writer_start(struct hqd *h);

/* For a standby: note the log's end, if the log has the row that was noted before. This writes
 * nothing to the database, and does nothing while other rows wait. */
void action_writer_follow(struct hqd *h);

/* True if no row waits to be written. */
bool action_writer_is_idle(void);

#endif
