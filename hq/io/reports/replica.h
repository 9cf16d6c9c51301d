/* Monitors the replica of `postgres_reports`, and runs queries there or else on the primary.
 *
 *   HQ ──a heartbeat each second──> primary ──WAL──> replica <──a look each second── HQ
 *
 * docs/internals/reports/replica.md has the design.
 *
 * Invariants
 *   RP1 Before each query, its own session shows a recent heartbeat of the present primary. The
 *       monitor's last look is not enough: the session may be on another server.
 *   RP2 What fails on the replica runs again on the primary, from its beginning. No answer has parts
 *       of both.
 *   RP3 The time that an answer names is never later than the books that it has read. */
#ifndef TRIB_HQ_REPLICA_H
#define TRIB_HQ_REPLICA_H

#include "common/io/metrics.h"
#include "common/io/pg/db.h"
#include "hq/io/db/replica_session.h"

/* The session of a query that may take very long. PostgreSQL ends the query if HQ stops. */
#define REPLICA_BACKGROUND_SESSION                                     \
	"-c statement_timeout=6h -c synchronous_commit=off -c jit=off" \
	" -c max_parallel_workers_per_gather=0 -c client_connection_check_interval=1s"

struct hqd;

/* Start to monitor the replica, if one is configured. */
void replica_start(struct hqd *h);

/* Queries on the replica fail with ERR_IO. Later ones go to the primary. */
void replica_stop(void);

enum replica_queue { /* each has a connection */
	REPLICA_PAGES, /* a user waits; the limit is a minute */
	REPLICA_BACKGROUND,
	REPLICA_QUEUES,
};

struct replica_read {
	enum replica_queue queue;
	struct db_user user; /* for whom the replica is read */
	struct db *(*primary)(void *ctx); /* returns the connection for the query, if it is needed */
	/* Called just before `done`, if the rows are the replica's. May be NULL. */
	void (*on_replica)(void *ctx, int64_t as_of_ms);
	db_callback done;
	void *ctx;
};

/* As db_query(), for a query that only reads and whose result may be some seconds old. sql must be
 * static. A query that reaches its time limit on the replica is not repeated. */
void replica_query(const struct replica_read *read, const char *sql, int n_params,
		   const char *const *values);

/* For work with a connection of its own. True: it may try the replica, with replica_await(). */
bool replica_is_usable(struct replica_reference *ret);

/* Whether the replica has not answered for so long that such work must give it up. */
bool replica_is_unresponsive(void);

/* Count such work: the replica has served it, or the primary must. */
void replica_count(bool is_served);

/* The result of the last look, and why it has failed, or "". The text is static. */
struct replica_look replica_status(const char **ret_why);

void replica_measure(struct metrics *m);

#endif
