#include "hq/io/reports/replica.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/io/hqd.h"
#include "hq/io/reports/replica.sql.h"

#define INTERVAL_S 1.
#define LATE_MS 2000 /* while a look takes longer, new work goes to the primary */
#define UNRESPONSIVE_MS 10000 /* or the allowed lag, if that is shorter */
#define QUEUED_MAX 128 /* two for each read */

static const struct {
	const char *session;
	int64_t limit_ms; /* a little less than its statement_timeout */
} queues[REPLICA_QUEUES] = {
	[REPLICA_PAGES] = { "-c statement_timeout=60s -c jit=off"
			    " -c client_connection_check_interval=1s" REPLICA_SESSION,
			    59000 },
	[REPLICA_BACKGROUND] = { REPLICA_BACKGROUND_SESSION REPLICA_SESSION, 6 * 3599000 },
};

static struct {
	struct hqd *h; /* NULL: there is no replica, or HQ stops */
	char *conninfo; /* owned */
	struct db *writer; /* on the primary */
	struct db *looker, *readers[REPLICA_QUEUES];
	struct replica_reference ref; /* its source is 0 before the first heartbeat */
	struct replica_look last;
	char why[256];
	int64_t beat_ms, look_ms; /* when the last ones began, by hq_mono_ms() */
	int64_t unanswered_ms; /* when the first look without an answer began; 0: there is none */
	uint64_t n_served, n_passed;
} replica; /* a process has one HQ */

static void beat(void *ctx);
static void look(void *ctx);
static struct worker writing = { .run = beat }, looking = { .run = look };

static int64_t unanswered_for_ms(void)
{
	return replica.unanswered_ms != 0 ? hq_mono_ms() - replica.unanswered_ms : 0;
}

bool replica_is_unresponsive(void)
{
	return unanswered_for_ms() > UNRESPONSIVE_MS ||
	       unanswered_for_ms() > replica.ref.lag_max_ms;
}

bool replica_is_usable(struct replica_reference *ret)
{
	if (replica.h == NULL || replica.last.state != REPLICA_USABLE ||
	    unanswered_for_ms() > LATE_MS)
		return false;
	*ret = replica.ref;
	return true;
}

void replica_count(bool is_served)
{
	replica.n_served += is_served;
	replica.n_passed += !is_served;
}

/* ---- the monitor ---- */

static void take_look(struct replica_look l, const char *why)
{
	static const char *const names[] = {
		[REPLICA_UNKNOWN] = "unknown", [REPLICA_USABLE] = "usable",
		[REPLICA_DOWN] = "down",       [REPLICA_LAGS] = "lags",
		[REPLICA_FOREIGN] = "foreign", [REPLICA_NO_STANDBY] = "no_standby",
	};

	if (l.state != replica.last.state)
		log_event(l.state == REPLICA_USABLE ? LOG_LEVEL_NOTICE : LOG_LEVEL_WARNING,
			  "replica_changed", "state=%s", names[l.state]);
	replica.last = l;
	snprintf(replica.why, sizeof(replica.why), "%.*s", (int)strcspn(why, "\n"), why);
}

static void on_look(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (replica.h == NULL)
		return;
	if (err != ERR_IO)
		replica.unanswered_ms = 0;
	if (err == 0)
		take_look(replica_judge(&replica.ref, rows), "");
	else if (err == ERR_INVALID) /* it lacks the table */
		take_look((struct replica_look){ .state = REPLICA_FOREIGN }, message);
	else if (replica.looker != NULL)
		take_look((struct replica_look){ .state = REPLICA_DOWN },
			  db_last_error(replica.looker));
	worker_done(&looking, INTERVAL_S);
}

/* Does nothing if it exists. */
static void open_connection(struct db **d, const char *name, const char *session)
{
	if (*d == NULL && db_create_with(replica.h->loop, replica.conninfo, name, session, d) < 0)
		abort();
}

static void close_connection(struct db **d)
{
	struct db *closed = *d;

	*d = NULL;
	db_destroy(closed);
}

static void look(void *ctx)
{
	(void)ctx;
	replica.look_ms = hq_mono_ms();
	if (replica.unanswered_ms == 0)
		replica.unanswered_ms = replica.look_ms;
	open_connection(&replica.looker, "trib-hq monitor", queues[REPLICA_PAGES].session);
	db_query(db_for_user(replica.looker, &(struct db_user){ 0 }), replica_look_sql, 0, NULL,
		 on_look, NULL);
}

/* TCP notices a machine that drops packets only after half a minute, and a server that hangs never.
 * Closing the connections moves their queries to the primary. */
static void give_up_if_unresponsive(void)
{
	if (!replica_is_unresponsive())
		return;
	if (replica.last.state != REPLICA_DOWN)
		take_look((struct replica_look){ .state = REPLICA_DOWN }, "it does not answer");
	if (worker_is_running(&looking) && hq_mono_ms() - replica.look_ms > UNRESPONSIVE_MS)
		close_connection(&replica.looker);
	for (size_t i = 0; i < REPLICA_QUEUES; i++)
		close_connection(&replica.readers[i]);
}

static void on_beat(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)message; /* other code reports an unreachable primary */
	if (replica.h == NULL)
		return;
	if (err == 0) {
		if (replica.ref.source == 0) /* the first heartbeat needs a moment to arrive */
			worker_wake(&looking, &replica.h->workers, INTERVAL_S / 2);
		replica.ref.source = pg_int(rows, 0, WRITE_HEARTBEAT_SOURCE);
		replica.ref.clock_offset_ms =
			pg_int(rows, 0, WRITE_HEARTBEAT_AT_MS) - replica.beat_ms;
	}
	worker_done(&writing, INTERVAL_S);
}

static void beat(void *ctx)
{
	(void)ctx;
	give_up_if_unresponsive();
	replica.beat_ms = hq_mono_ms();
	if (book_is_open(replica.h->book))
		db_query(replica.writer, write_heartbeat_sql, 0, NULL, on_beat, NULL);
	else
		worker_done(&writing, INTERVAL_S / 4);
}

void replica_start(struct hqd *h)
{
	replica.conninfo = replica_conninfo(h->config, true);
	if (replica.conninfo == NULL)
		return;
	if (db_create(h->loop, h->postgres, &replica.writer) < 0)
		abort();
	replica.h = h;
	replica.ref.lag_max_ms = 1000 * config_int(h->config, "hq", "reports_lag_s");
	worker_wake(&writing, &h->workers, 0.);
}

void replica_stop(void)
{
	replica.h = NULL;
	close_connection(&replica.writer);
	close_connection(&replica.looker);
	for (size_t i = 0; i < REPLICA_QUEUES; i++)
		close_connection(&replica.readers[i]);
	free(replica.conninfo);
	replica.conninfo = NULL;
}

struct replica_look replica_status(const char **ret_why)
{
	*ret_why = replica.why;
	return replica.last;
}

void replica_measure(struct metrics *m)
{
	static const char usable[] = "tributary_hq_replica_usable",
			  reads[] = "tributary_hq_report_reads_total";
	enum replica_state state = replica.last.state;

	metrics_family(m, usable, METRICS_GAUGE,
		       "1 while reports can read the replica, if there is one.");
	if (replica.h == NULL)
		return;
	metrics_sample(m, usable, NULL, state == REPLICA_USABLE, 0);
	if (state == REPLICA_USABLE || state == REPLICA_LAGS)
		metrics_gauge(m, "tributary_hq_replica_lag_seconds",
			      "Age of the newest heartbeat on the replica.", replica.last.lag_ms,
			      3);
	metrics_family(m, reads, METRICS_COUNTER,
		       "Reports, exports and checks that are meant for the replica, by server.");
	metrics_sample(m, reads, METRICS_LABELS({ "server", "replica" }), (int64_t)replica.n_served,
		       0);
	metrics_sample(m, reads, METRICS_LABELS({ "server", "primary" }), (int64_t)replica.n_passed,
		       0);
}

/* ---- queries ---- */

struct query {
	struct replica_read read;
	const char *sql;
	struct replica_look look;
	unsigned iteration; /* of the loop, in which that look ended */
	int64_t began_ms; /* by hq_mono_ms() */
	int n_params;
	char *values[]; /* owned */
};

static void ask_primary(const struct replica_read *read, const char *sql, int n_params,
			const char *const *values)
{
	replica_count(false);
	db_query(read->primary(read->ctx), sql, n_params, values, read->done, read->ctx);
}

static void on_own_look(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct query *q = ctx;

	(void)message;
	q->began_ms = hq_mono_ms();
	if (err != 0)
		return;
	q->look = replica_judge(&replica.ref, rows);
	q->iteration = ev_iteration(replica.h->loop);
}

static bool has_user_left(const void *ctx)
{
	const struct db_user *user = &((const struct query *)ctx)->read.user;

	return user->has_left != NULL && user->has_left(user->ctx);
}

/* RP1 The query follows its look in the next iteration of the loop. If it comes later, the connection
 * was lost in between, and this is another session. */
static bool must_skip(const void *ctx)
{
	const struct query *q = ctx;

	return q->look.state != REPLICA_USABLE ||
	       ev_iteration(replica.h->loop) - q->iteration > 1 || has_user_left(q);
}

static void on_rows(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct query *q = ctx;
	const struct replica_read *read = &q->read;
	bool has_timed_out = err == ERR_INVALID &&
			     hq_mono_ms() - q->began_ms >= queues[read->queue].limit_ms;

	if (err == 0) {
		replica_count(true);
		if (read->on_replica != NULL)
			read->on_replica(read->ctx, q->look.as_of_ms);
	}
	if (err == 0 || has_timed_out || replica.h == NULL || has_user_left(q)) {
		read->done(read->ctx, err, rows, message);
	} else {
		log_event(LOG_LEVEL_WARNING, "replica_read_failed", "why=%s",
			  log_quote(&(struct log_value){ 0 },
				    err == ERR_AGAIN ? "the replica is not usable" : message));
		ask_primary(read, q->sql, q->n_params, (const char *const *)q->values);
	}
	for (int i = 0; i < q->n_params; i++)
		free(q->values[i]);
	free(q);
}

void replica_query(const struct replica_read *read, const char *sql, int n_params,
		   const char *const *values)
{
	struct db **d = &replica.readers[read->queue];
	struct replica_reference ref;
	struct query *q;

	if (!replica_is_usable(&ref) || (*d != NULL && db_queued(*d) >= QUEUED_MAX)) {
		ask_primary(read, sql, n_params, values);
		return;
	}
	q = xcalloc(1, sizeof(*q) + (size_t)n_params * sizeof(q->values[0]));
	q->read = *read;
	q->sql = sql;
	for (; q->n_params < n_params; q->n_params++)
		q->values[q->n_params] = xstrdup_or_null(values[q->n_params]);
	open_connection(d, "trib-hq reports", queues[read->queue].session);
	db_query(db_for_user(*d, &(struct db_user){ read->user.regions, has_user_left, q }),
		 replica_look_sql, 0, NULL, on_own_look, q);
	db_query(db_for_user(*d, &(struct db_user){ read->user.regions, must_skip, q }), sql,
		 n_params, values, on_rows, q);
}
