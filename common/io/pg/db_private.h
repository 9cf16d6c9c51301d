/* What db.c and db_pipeline.c share. */
#ifndef TRIB_IO_DB_PRIVATE_H
#define TRIB_IO_DB_PRIVATE_H

#include <stdbool.h>
#include <stdint.h>

#include "common/io/pg/db.h"

#define PLANS_MAX 256

/* One query; freed after its callback. */
struct query {
	struct query *next;
	db_callback cb;
	void *ctx;
	int64_t due_ms; /* by db_mono_ms(): it fails then if there is no connection */
	int64_t created_ms; /* by db_mono_ms() */
	int n_params;
	const char **values; /* point into this allocation */
	char *sql;
	struct db_user user; /* all 0: none */
	int gather_ms;
	bool is_pipelined;
	bool keeps_plan;
	bool has_new_plan; /* it was prepared for this query */
};

/* A prepared statement. */
struct plan {
	char *sql; /* owned */
	char name[24];
};

/*   CLOSED ──query──> CONNECTING ──> READY <──> BUSY
 *      ^                  │            │          │ lost: the query fails with ERR_IO
 *      └──── backoff ─────┴────────────┴──────────┘ */
enum db_state {
	DB_CLOSED,
	DB_CONNECTING,
	DB_READY,
	DB_BUSY
};

struct db {
	struct ev_loop *loop;
	char *conninfo;
	const char *name; /* static */
	char *session; /* owned */
	db_redirector *redirector; /* or NULL */
	struct background *connecting; /* DB_CONNECTING; else NULL */
	PGconn *conn; /* DB_READY, DB_BUSY; else NULL */
	enum db_state state;
	ev_io io;
	ev_timer kick; /* runs pump() from the loop */
	ev_timer retry;
	ev_timer patience;
	ev_timer gather;
	int64_t gathers_until_ms; /* by db_mono_ms() */
	ev_tstamp backoff;
	ev_tstamp tried_at; /* when the last attempt to connect began */
	struct query *head, **tail; /* head is the one that runs, in DB_BUSY */
	unsigned n_queued;
	unsigned n_unanswered; /* in a pipeline: the first queries, whose results will come */
	struct query *rejected, **rejected_tail; /* the queue was full */
	PGresult *result; /* the last result of the query that runs */
	bool is_planned; /* see db_create_planned() */
	bool is_planning; /* the result will be that of preparing the query, not yet its own */
	bool is_for_users;
	bool is_naming; /* the result will be that of naming the query's regions */
	struct db_user next_user;
	size_t n_plans;
	struct plan plans[PLANS_MAX];
	size_t n_names; /* none is used twice, since a failed or forgotten statement may still exist */
	char last_error[256];
};

/* ---- db.c ---- */

int64_t db_mono_ms(void);
void db_kick(struct db *d);
void db_forget_plans(struct db *d);
bool db_is_plan_outdated(const struct db *d);
struct query *db_add_query(struct db *d, const char *sql, int n_params, const char *const *values,
			   db_callback cb, void *ctx);

/* Returns n_plans if it is not prepared. */
size_t db_find_plan(const struct db *d, const struct query *q);

/* Send the query, or first prepare it. False: the connection is lost. */
bool db_send_query(struct db *d, const struct query *q);

/* Give the result to the first query, or redirect that. */
void db_end_query(struct db *d);

/* ---- db_pipeline.c ---- */

/* How many of the first queries can be in one pipeline. */
unsigned db_pipeline_count(const struct db *d);

/* True if these n queries wait for more. The timer `gather` then runs. */
bool db_pipeline_gather(struct db *d, unsigned n);

/* False: the connection is lost. */
bool db_pipeline_send(struct db *d, unsigned n);

/* Takes r. The queries that were aborted stay in the queue. False: the connection is lost. */
bool db_pipeline_take(struct db *d, PGresult *r);

#endif
