#include "common/io/pg/db.h"

#include <assert.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/background.h"
#include "common/io/log.h"
#include "common/io/metrics.h"
#include "common/io/pg/connect.h"
#include "common/io/pg/db.sql.h"
#include "common/io/pg/db_private.h"
#include "common/io/xalloc.h"

#define PATIENCE_MS 5000 /* how long a query waits for a connection */
#define REPEAT_MS 60000 /* how long a redirector can have a query repeated on the same connection */
#define BACKOFF_MIN_S 0.1
#define BACKOFF_MAX_S 5.0
#define QUEUE_MAX 4096
#define RESULT_HAS_CHANGED "0A000" /* SQLSTATE; it has other causes too */
#define HQ_NAME "trib-hq reads"
/* Where a plan has no index to use, or a table has no statistics yet, PostgreSQL reckons with a huge cost,
 * which would start JIT compilation: so jit is off. */
#define SESSION "-c statement_timeout=60s -c synchronous_commit=off -c jit=off"
#define PLANNED_SESSION                                                        \
	SESSION " -c plan_cache_mode=force_generic_plan -c enable_seqscan=off" \
		" -c enable_hashjoin=off -c enable_mergejoin=off"

static void pump(struct db *d);
static void enqueue(struct db *d, struct query *q);

int64_t db_mono_ms(void)
{
	return (int64_t)(metrics_now_us() / 1000);
}

static void query_fail(struct query *q, int err, const char *message)
{
	q->cb(q->ctx, err, NULL, message);
	free(q);
}

static struct query *queue_take(struct db *d)
{
	struct query *q = d->head;

	d->head = q->next;
	if (d->head == NULL)
		d->tail = &d->head;
	d->n_queued--;
	return q;
}

static void watch(struct db *d, int events)
{
	int fd = PQsocket(d->conn);

	if (ev_is_active(&d->io) && d->io.fd == fd &&
	    (d->io.events & (EV_READ | EV_WRITE)) == events)
		return;
	ev_io_stop(d->loop, &d->io);
	if (fd < 0)
		return;
	ev_io_set(&d->io, fd, events);
	ev_io_start(d->loop, &d->io);
}

static void arm_patience(struct db *d)
{
	int64_t left_ms;

	ev_timer_stop(d->loop, &d->patience);
	if (d->head == NULL || d->state == DB_READY || d->state == DB_BUSY)
		return;
	left_ms = d->head->due_ms - db_mono_ms();
	ev_timer_set(&d->patience, left_ms > 0 ? (double)left_ms / 1000 : 0, 0);
	ev_timer_start(d->loop, &d->patience);
}

void db_kick(struct db *d)
{
	if (!ev_is_active(&d->kick)) {
		ev_timer_set(&d->kick, 0, 0);
		ev_timer_start(d->loop, &d->kick);
	}
}

void db_forget_plans(struct db *d)
{
	while (d->n_plans > 0)
		free(d->plans[--d->n_plans].sql);
	d->is_planning = d->is_naming = false;
}

static bool is_in_pipeline(const struct db *d)
{
	return PQpipelineStatus(d->conn) != PQ_PIPELINE_OFF;
}

/* The connection is lost: fail the query that ran on it, and connect again later. A pipeline's queries run again. */
static void disconnect(struct db *d, const char *why)
{
	struct query *running = d->state == DB_BUSY && !is_in_pipeline(d) ? queue_take(d) : NULL;
	struct log_value v;

	log_event(LOG_LEVEL_WARNING, "db_lost", "why=%s", log_quote(&v, why));
	snprintf(d->last_error, sizeof(d->last_error), "%.*s", (int)strcspn(why, "\n"), why);
	ev_io_stop(d->loop, &d->io);
	for (struct query *q = d->head; q != NULL; q = q->next)
		q->is_pipelined = false; /* one of them may be the cause */
	if (running != NULL)
		query_fail(running, ERR_IO, "the connection to the database was lost");
	PQclear(d->result);
	d->result = NULL;
	PQfinish(d->conn);
	d->conn = NULL;
	db_forget_plans(d);
	d->state = DB_CLOSED;
	if (connect_is_failover_expected(d->conninfo)) {
		if (ev_now(d->loop) - d->tried_at > CONNECT_FAILOVER_RETRY_S)
			d->backoff = BACKOFF_MIN_S; /* the attempt itself has waited */
		else if (d->backoff > CONNECT_FAILOVER_RETRY_S)
			d->backoff = CONNECT_FAILOVER_RETRY_S;
	}
	ev_timer_stop(d->loop, &d->retry);
	ev_timer_set(&d->retry, d->backoff, 0);
	ev_timer_start(d->loop, &d->retry);
	d->backoff = d->backoff * 2 < BACKOFF_MAX_S ? d->backoff * 2 : BACKOFF_MAX_S;
	arm_patience(d);
}

static void on_connected(void *ctx, PGconn *conn)
{
	struct db *d = ctx;

	d->connecting = NULL;
	d->conn = conn;
	if (PQstatus(conn) != CONNECTION_OK) {
		disconnect(d, PQerrorMessage(conn));
		return;
	}
	d->state = DB_READY;
	d->backoff = BACKOFF_MIN_S;
	ev_timer_stop(d->loop, &d->patience);
	watch(d, EV_READ);
	db_kick(d);
}

static void start_connect(struct db *d)
{
	d->state = DB_CONNECTING;
	d->tried_at = ev_now(d->loop);
	d->connecting = connect_start(d->loop, d->conninfo, d->name, d->session, on_connected, d);
	if (d->connecting == NULL)
		disconnect(d, "no thread to connect in");
}

static void flush(struct db *d)
{
	int r = PQflush(d->conn);

	if (r < 0)
		disconnect(d, PQerrorMessage(d->conn));
	else
		watch(d, r > 0 ? EV_READ | EV_WRITE : EV_READ);
}

size_t db_find_plan(const struct db *d, const struct query *q)
{
	size_t i = 0;

	while (i < d->n_plans && strcmp(d->plans[i].sql, q->sql) != 0)
		i++;
	return i;
}

bool db_send_query(struct db *d, const struct query *q)
{
	size_t i = q->keeps_plan ? db_find_plan(d, q) : PLANS_MAX;

	if (i == PLANS_MAX)
		return PQsendQueryParams(d->conn, q->sql, q->n_params, NULL, q->values, NULL, NULL,
					 0) == 1;
	if (i < d->n_plans)
		return PQsendQueryPrepared(d->conn, d->plans[i].name, q->n_params, q->values, NULL,
					   NULL, 0) == 1;
	d->is_planning = true;
	snprintf(d->plans[i].name, sizeof(d->plans[i].name), "q%zu", d->n_names++);
	return PQsendPrepare(d->conn, d->plans[i].name, q->sql, 0, NULL) == 1;
}

/* All is set anew before each query, so none inherits anything from the one before. */
static bool send_regions(struct db *d, const struct query *q)
{
	d->is_naming = true;
	return PQsendQueryParams(d->conn, restrict_to_user_sql, 1, NULL, &q->user.regions, NULL,
				 NULL, 0) == 1;
}

/* The first query is prepared: now run it. False: the connection is lost. */
static bool run_planned(struct db *d)
{
	d->plans[d->n_plans++].sql = xstrdup(d->head->sql);
	d->head->has_new_plan = true;
	PQclear(d->result);
	d->result = NULL;
	return db_send_query(d, d->head);
}

/* PostgreSQL plans a prepared statement again after a migration, but refuses it if its columns have changed. */
bool db_is_plan_outdated(const struct db *d)
{
	const char *state = PQresultErrorField(d->result, PG_DIAG_SQLSTATE);

	return d->head->keeps_plan && !d->head->has_new_plan && state != NULL &&
	       strcmp(state, RESULT_HAS_CHANGED) == 0;
}

void db_end_query(struct db *d)
{
	struct query *q = queue_take(d);
	PGresult *r = d->result;
	ExecStatusType status = PQresultStatus(r);
	struct db *other = NULL;

	d->result = NULL;
	q->is_pipelined = false;
	if (status == PGRES_FATAL_ERROR && r != NULL && d->redirector != NULL)
		other = d->redirector(r);
	if (other != NULL && (other != d || db_mono_ms() - q->created_ms < REPEAT_MS)) {
		enqueue(other, q);
	} else if (status == PGRES_TUPLES_OK || status == PGRES_COMMAND_OK) {
		q->cb(q->ctx, 0, r, NULL);
		free(q);
	} else {
		query_fail(q, PQstatus(d->conn) == CONNECTION_BAD ? ERR_IO : ERR_INVALID,
			   r != NULL ? PQresultErrorMessage(r) : "no answer");
	}
	PQclear(r);
}

/* The query that runs has all its results. False: the connection is lost. */
static bool deliver(struct db *d)
{
	bool was_planning = d->is_planning, was_naming = d->is_naming;
	ExecStatusType status = PQresultStatus(d->result);

	d->is_planning = d->is_naming = false;
	if (was_naming && status == PGRES_TUPLES_OK)
		return db_send_query(d, d->head);
	if (was_planning && status == PGRES_COMMAND_OK)
		return run_planned(d);
	if (!was_planning && db_is_plan_outdated(d)) {
		db_forget_plans(d);
		return db_send_query(d, d->head);
	}
	d->state = DB_READY;
	db_kick(d);
	db_end_query(d);
	return true;
}

/* Takes r. False: the connection is lost. */
static bool take_result(struct db *d, PGresult *r)
{
	if (is_in_pipeline(d))
		return db_pipeline_take(d, r);
	if (r == NULL)
		return deliver(d);
	PQclear(d->result);
	d->result = r;
	return true;
}

static void on_io(struct ev_loop *loop, ev_io *w, int revents)
{
	struct db *d = w->data;

	(void)loop;
	if ((revents & EV_READ) && PQconsumeInput(d->conn) == 0) {
		disconnect(d, PQerrorMessage(d->conn));
		return;
	}
	while (d->state == DB_BUSY && !PQisBusy(d->conn)) {
		if (!take_result(d, PQgetResult(d->conn))) {
			disconnect(d, PQerrorMessage(d->conn));
			return;
		}
	}
	if (PQstatus(d->conn) == CONNECTION_BAD)
		disconnect(d, PQerrorMessage(d->conn));
	else
		flush(d);
}

static void fail_rejected(struct db *d, const char *why)
{
	struct query *q = d->rejected;

	d->rejected = NULL;
	d->rejected_tail = &d->rejected;
	while (q != NULL) {
		struct query *next = q->next;

		query_fail(q, ERR_IO, why);
		q = next;
	}
}

static bool is_abandoned(const struct query *q)
{
	return q != NULL && q->user.has_left != NULL && q->user.has_left(q->user.ctx);
}

static void send_or_gather(struct db *d)
{
	const struct query *q = d->head;
	unsigned n = db_pipeline_count(d);
	bool is_sent;

	if (db_pipeline_gather(d, n))
		return;
	d->state = DB_BUSY;
	if (n > 1)
		is_sent = db_pipeline_send(d, n);
	else
		is_sent = d->is_for_users ? send_regions(d, q) : db_send_query(d, q);
	if (is_sent)
		flush(d);
	else
		disconnect(d, PQerrorMessage(d->conn));
}

static void pump(struct db *d)
{
	fail_rejected(d, "too many queries wait for the database");
	while (d->state == DB_READY && is_abandoned(d->head))
		query_fail(queue_take(d), ERR_AGAIN,
			   "the caller left before the query's turn came");
	if (d->head == NULL)
		return;
	if (d->state == DB_CLOSED && !ev_is_active(&d->retry))
		start_connect(d);
	if (d->state == DB_READY)
		send_or_gather(d);
	arm_patience(d);
}

static void on_kick(struct ev_loop *loop, ev_timer *w, int revents)
{
	(void)loop;
	(void)revents;
	pump(w->data);
}

/* Fail the queries that have waited too long. If we are still trying to connect, that goes on. */
static void on_patience(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct db *d = w->data;
	bool is_late = false;

	(void)loop;
	(void)revents;
	for (; d->head != NULL && d->state != DB_BUSY && d->head->due_ms <= db_mono_ms();
	     is_late = true)
		query_fail(queue_take(d), ERR_IO, "no connection to the database");
	if (d->state == DB_CONNECTING && is_late)
		snprintf(d->last_error, sizeof(d->last_error),
			 "the name server or PostgreSQL does not answer");
	arm_patience(d);
}

int db_create_with(struct ev_loop *loop, const char *conninfo, const char *name,
		   const char *session, struct db **ret)
{
	struct db *d = calloc(1, sizeof(*d));

	if (d == NULL)
		return ERR_FULL;
	d->conninfo = strdup(conninfo);
	d->session = strdup(session);
	if (d->conninfo == NULL || d->session == NULL) {
		free(d->conninfo);
		free(d->session);
		free(d);
		return ERR_FULL;
	}
	d->loop = loop;
	d->name = name;
	d->tail = &d->head;
	d->rejected_tail = &d->rejected;
	d->backoff = BACKOFF_MIN_S;
	ev_init(&d->io, on_io);
	ev_init(&d->kick, on_kick);
	ev_init(&d->retry, on_kick);
	ev_init(&d->patience, on_patience);
	ev_init(&d->gather, on_kick);
	d->io.data = d->gather.data = d->kick.data = d->retry.data = d->patience.data = d;
	*ret = d;
	return 0;
}

int db_create(struct ev_loop *loop, const char *conninfo, struct db **ret)
{
	return db_create_with(loop, conninfo, HQ_NAME, SESSION, ret);
}

int db_create_planned(struct ev_loop *loop, const char *conninfo, struct db **ret)
{
	int r = db_create_with(loop, conninfo, HQ_NAME, PLANNED_SESSION, ret);

	if (r == 0)
		(*ret)->is_planned = true;
	return r;
}

void db_redirect(struct db *d, const char *settings, db_redirector *choose)
{
	char *session;

	assert(d->state == DB_CLOSED);
	if (asprintf(&session, "%s %s", d->session, settings) < 0)
		abort();
	free(d->session);
	d->session = session;
	d->redirector = choose;
}

struct db *db_for_user(struct db *d, const struct db_user *user)
{
	d->is_for_users = true;
	d->next_user = *user;
	return d;
}

unsigned db_queued(const struct db *d)
{
	return d->n_queued;
}

void db_destroy(struct db *d)
{
	if (d == NULL)
		return;
	ev_io_stop(d->loop, &d->io);
	ev_timer_stop(d->loop, &d->retry);
	ev_timer_stop(d->loop, &d->patience);
	ev_timer_stop(d->loop, &d->gather);
	while (d->head != NULL || d->rejected != NULL) { /* callbacks may queue more */
		if (d->head != NULL)
			query_fail(queue_take(d), ERR_IO, "shutting down");
		else
			fail_rejected(d, "shutting down");
	}
	ev_timer_stop(d->loop, &d->kick);
	background_abandon(d->connecting);
	PQclear(d->result);
	PQfinish(d->conn);
	db_forget_plans(d);
	free(d->conninfo);
	free(d->session);
	free(d);
}

const char *db_last_error(const struct db *d)
{
	return d->last_error;
}

/* The query with its texts behind it, in one allocation. */
static struct query *query_create(const char *sql, int n_params, const char *const *values)
{
	size_t size = sizeof(struct query) + (size_t)n_params * sizeof(char *) + strlen(sql) + 1;
	struct query *q;
	char *p;

	for (int i = 0; i < n_params; i++)
		size += values[i] != NULL ? strlen(values[i]) + 1 : 0;
	q = xcalloc(1, size);
	q->values = (const char **)(void *)(q + 1);
	q->n_params = n_params;
	p = (char *)(q->values + n_params);
	q->sql = p;
	p = stpcpy(p, sql) + 1;
	for (int i = 0; i < n_params; i++) {
		if (values[i] == NULL)
			continue;
		q->values[i] = p;
		p = stpcpy(p, values[i]) + 1;
	}
	return q;
}

static void enqueue(struct db *d, struct query *q)
{
	q->next = NULL;
	q->due_ms = db_mono_ms() + PATIENCE_MS;
	if (d->n_queued >= QUEUE_MAX) {
		*d->rejected_tail = q;
		d->rejected_tail = &q->next;
	} else {
		*d->tail = q;
		d->tail = &q->next;
		d->n_queued++;
	}
	db_kick(d);
}

struct query *db_add_query(struct db *d, const char *sql, int n_params, const char *const *values,
			   db_callback cb, void *ctx)
{
	struct query *q = query_create(sql, n_params, values);

	q->created_ms = db_mono_ms();
	q->cb = cb;
	q->ctx = ctx;
	q->user = d->next_user;
	d->next_user = (struct db_user){ 0 };
	enqueue(d, q);
	return q;
}

void db_query(struct db *d, const char *sql, int n_params, const char *const *values,
	      db_callback cb, void *ctx)
{
	db_add_query(d, sql, n_params, values, cb, ctx)->keeps_plan = d->is_planned;
}

void db_query_prepared(struct db *d, const char *sql, int n_params, const char *const *values,
		       db_callback cb, void *ctx)
{
	assert(!d->is_for_users);
	db_add_query(d, sql, n_params, values, cb, ctx)->keeps_plan = true;
}

static void ignore(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)err;
	(void)rows;
	(void)message;
}

/* If the connection is made anew in between, the query has the usual limit this once. */
void db_query_long(struct db *d, const char *sql, int n_params, const char *const *values,
		   db_callback cb, void *ctx)
{
	db_query(d, "SET statement_timeout = '1h'", 0, NULL, ignore, NULL);
	db_query(d, sql, n_params, values, cb, ctx);
	db_query(d, "RESET statement_timeout", 0, NULL, ignore, NULL);
}
