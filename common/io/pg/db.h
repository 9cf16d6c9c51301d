/* An asynchronous PostgreSQL connection, on which each query is one transaction. HQ uses it for
 * everything outside the writer's transactions, mostly reads.
 *
 * Queries wait in a queue, and callbacks get their results, so the event loop never blocks.
 *
 * Commits on a connection of db_create() do not wait for the disk. So write there only what may be
 * lost if PostgreSQL crashes within a second. The reason is that a commit keeps its locks until it
 * is done: a status report that waited for a slow disk or a failed standby would delay the grants
 * that need the same rows. */
#ifndef TRIB_IO_DB_H
#define TRIB_IO_DB_H

#include <ev.h>
#include <libpq-fe.h>
#include <stdbool.h>

#include "common/core/err.h"

struct db;

/* Gets a query's result; rows is borrowed. When the query failed, rows is NULL, message says why,
 * and err is ERR_IO (no connection, or it was lost) or ERR_INVALID (the database refused). */
typedef void (*db_callback)(void *ctx, int err, const PGresult *rows, const char *message);

/* Prepare a connection, which is made when a query needs it, and made again with backoff after it
 * was lost. Copies conninfo. ERR_FULL. */
int MUST_CHECK db_create(struct ev_loop *loop, const char *conninfo, struct db **ret);

/* As db_create(), for few different queries that run often and find their rows by keys. Each is
 * planned once for a connection, since that takes longer than running it; the plan uses indexes,
 * however small the tables were at that time. */
int MUST_CHECK db_create_planned(struct ev_loop *loop, const char *conninfo, struct db **ret);

/* As db_create(), with the connection's name in pg_stat_activity, and the session's settings as in
 * libpq's `options`. The name must be static. */
int MUST_CHECK db_create_with(struct ev_loop *loop, const char *conninfo, const char *name,
			      const char *session, struct db **ret);

/* Gets the result of a query that the database refused. Returns the connection on which the query
 * is to run instead (the same one only in its first minute), or NULL if its callback is to get the error. */
typedef struct db *db_redirector(const PGresult *refusal);

/* Add settings to the sessions of a connection that has had no query, and let `choose` move the
 * queries that are refused. A query that moves is overtaken by later ones. */
void db_redirect(struct db *d, const char *settings, db_redirector *choose);

/* The user for whom a query reads. Its pointers are borrowed until the query's callback. */
struct db_user {
	const char *regions; /* that the user may see: "1,2", or "all" */
	/* If the user has disconnected, the query is not started, and fails with ERR_AGAIN. */
	bool (*has_left)(const void *ctx);
	const void *ctx;
};

/* Let the next db_query() read for this user. From now on the connection can only read, and a query
 * without this call sees no region. Returns d. */
struct db *db_for_user(struct db *d, const struct db_user *user);

/* How many queries run or wait. */
unsigned db_queued(const struct db *d);

/* Waiting queries fail with ERR_IO, so whatever their callbacks use must still exist. */
void db_destroy(struct db *d);

/* What PostgreSQL or libpq said when we last lost a connection or failed to make one; "" before. */
const char *db_last_error(const struct db *d);

/* Queue one query; parameters and results are in text format. Copies sql and values. The callback
 * runs exactly once, from the loop. If there is no connection for 5 s, it gets ERR_IO. */
void db_query(struct db *d, const char *sql, int n_params, const char *const *values,
	      db_callback cb, void *ctx);

/* The same for a fixed text that runs often. It is parsed once for a connection, and PostgreSQL may keep its plan until
 * the tables are next analysed. So it must not join large arrays, or tables that can grow by much within a minute.
 * Not after db_for_user(), because a plan depends on what the user may see. */
void db_query_prepared(struct db *d, const char *sql, int n_params, const char *const *values,
		       db_callback cb, void *ctx);

/* As db_query(), for work that must be done however large the books are: it may take an hour, not a minute. */
void db_query_long(struct db *d, const char *sql, int n_params, const char *const *values,
		   db_callback cb, void *ctx);

#endif
