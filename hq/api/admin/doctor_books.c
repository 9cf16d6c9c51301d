/* Examines HQ's database, for doctor.c.
 *
 *   settings ─> a commit ─> schema ─> roles ─> quarantine ─> exceptions ─> old hosts ─> stored commands ─> done
 *       └── no database, or the time limit is over ─────────────────────────────────────────────────────────┘
 *
 * It has a connection of its own, because a commit that waits for a standby may never end, and
 * would block everything else on its connection. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/config/config.h"
#include "common/io/doctor/doctor.h"
#include "common/io/doctor/examination.h"
#include "common/io/metrics.h"
#include "common/io/rules/rule_file.h"
#include "common/io/xalloc.h"
#include "hq/api/admin/doctor_alerts.h"
#include "hq/api/admin/doctor_disk.h"
#include "hq/api/gate.h"
#include "schema_known.h"
#include "hq/api/admin/doctor_books.sql.h"

#define LIMIT_S 8.
#define COMMIT_SLOW_US 100000

struct books_check {
	struct examination *e;
	void (*done)(struct examination *e);
	struct db *db;
	ev_timer timer; /* the limit; then, when it is over, the end of the connection */
	bool is_over; /* e is gone */
	bool is_committing;
	uint64_t asked_us;
};

static void end(struct books_check *c)
{
	const struct hqd *h = c->e->daemon;

	c->is_over = true;
	ev_timer_stop(h->loop, &c->timer);
	ev_timer_set(&c->timer, 0., 0.); /* we are in a callback of the connection */
	ev_timer_start(h->loop, &c->timer);
	c->done(c->e);
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct books_check *c = w->data;

	(void)loop;
	(void)revents;
	if (!c->is_over) {
		c->is_over = true;
		doctor_add(c->e->findings, DOCTOR_PROBLEM, "database",
			   c->is_committing ? "db_commit_hangs" : "db_away", "{s:s}", "detail",
			   "query_timeout");
		c->done(c->e);
	}
	db_destroy(c->db); /* this fails the query that is under way */
	free(c);
}

static void ask(struct books_check *c, const char *sql, db_callback cb)
{
	db_query(c->db, sql, 0, NULL, cb, c);
}

static void on_stored(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;
	json_int_t blocks = err == 0 ? pg_int(rows, 0, STORED_BLOCKS) : 0,
		   revocations = err == 0 ? pg_int(rows, 0, STORED_REVOCATIONS) : 0;

	(void)message;
	if (c->is_over)
		return;
	if (blocks + revocations > 0)
		doctor_add(c->e->findings, DOCTOR_PROBLEM, "database", "commands_stored",
			   "{s:I, s:I}", "blocks", blocks, "revocations", revocations);
	end(c);
}

static void on_stores_without_host(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;

	(void)message;
	if (c->is_over)
		return;
	for (int i = 0; err == 0 && i < PQntuples(rows); i++)
		doctor_add(c->e->findings, DOCTOR_WARNING, "stores", "store_without_host", "{s:s}",
			   "store", pg_text(rows, i, 0));
	if (((const struct hqd *)c->e->daemon)->is_ready)
		doctor_alerts_ask(c->db, c->e->findings,
				  call_is(api_caller(c->e->http)->call, "with", "exceptions"));
	ask(c, stored_sql, on_stored);
}

static void on_stranded(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;

	(void)message;
	if (c->is_over)
		return;
	for (int i = 0; err == 0 && i < PQntuples(rows); i++)
		doctor_add(c->e->findings, DOCTOR_WARNING, "stores", "store_stranded",
			   "{s:s, s:I, s:s}", "store", pg_text(rows, i, STRANDED_STORE_CODE),
			   "incarnation", (json_int_t)pg_int(rows, i, STRANDED_INCARNATION),
			   "since_at", pg_text(rows, i, STRANDED_SINCE));
	ask(c, "SELECT code FROM trib.store WHERE state = 'fenced' ORDER BY code LIMIT 5",
	    on_stores_without_host);
}

static void ask_stranded(struct books_check *c)
{
	const struct hqd *h = c->e->daemon;
	char days[24];

	snprintf(days, sizeof(days), "%lld",
		 (long long)config_int(h->config, "hq", "dispute_days"));
	db_query(c->db, stranded_sql, 1, (const char *const[]){ days }, on_stranded, c);
}

static void on_exceptions(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;
	int64_t open = err == 0 ? pg_int(rows, 0, 0) : 0;

	(void)message;
	if (c->is_over)
		return;
	if (err == 0)
		doctor_add(c->e->findings, open > 0 ? DOCTOR_WARNING : DOCTOR_OK, "exceptions",
			   open > 0 ? "exceptions_open" : "exceptions_none", "{s:I, s:s}", "open",
			   (json_int_t)open, "kinds", pg_text(rows, 0, 1));
	ask_stranded(c);
}

static void on_quarantine(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;

	(void)message;
	if (c->is_over)
		return;
	for (int i = 0; err == 0 && i < PQntuples(rows); i++)
		doctor_add(c->e->findings, DOCTOR_PROBLEM, "exceptions", "store_quarantined",
			   "{s:s, s:I, s:s}", "store", pg_text(rows, i, QUARANTINED_STORE_CODE),
			   "entries", (json_int_t)pg_int(rows, i, QUARANTINED_ENTRIES), "since_at",
			   pg_text(rows, i, QUARANTINED_SINCE));
	ask(c,
	    "SELECT count(*), coalesce(string_agg(DISTINCT kind, ', '), '') FROM trib.exception"
	    " WHERE state = 'open' AND kind <> 'quarantined'",
	    on_exceptions);
}

static void on_roles(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;

	(void)message;
	if (c->is_over)
		return;
	if (err == 0)
		doctor_check_roles(c->e->findings, pg_text(rows, 0, 0));
	ask(c, quarantined_sql, on_quarantine);
}

static void on_schema(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;

	(void)message;
	if (c->is_over)
		return;
	if (err != ERR_IO)
		doctor_check_schema(c->e->findings, err == 0 ? (int)pg_int(rows, 0, 0) : 0,
				    HQ_SCHEMA_KNOWN);
	ask(c, DOCTOR_ROLES_SQL, on_roles);
}

static void on_commit(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;
	uint64_t us = metrics_now_us() - c->asked_us;
	bool is_slow = us >= COMMIT_SLOW_US;

	(void)rows;
	(void)message; /* a database role that may not emit messages can still commit */
	if (c->is_over)
		return;
	c->is_committing = false;
	if (err == 0)
		doctor_add(c->e->findings, is_slow ? DOCTOR_WARNING : DOCTOR_OK, "database",
			   is_slow ? "db_commit_slow" : "db_commit_ok", "{s:I}", "commit_us",
			   (json_int_t)us);
	ask(c, DOCTOR_SCHEMA_SQL, on_schema);
}

static void on_database(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct books_check *c = ctx;
	const struct hqd *h;
	const char *row[DOCTOR_DATABASE_COLUMNS];
	const char *trouble;

	if (c->is_over)
		return;
	h = c->e->daemon;
	trouble = book_trouble(h->book);
	if (err != 0) {
		doctor_add(c->e->findings, DOCTOR_PROBLEM, "database", "db_away", "{s:s}", "detail",
			   err == ERR_IO ? db_last_error(c->db) : message);
		end(c);
		return;
	}
	for (int i = 0; i < DOCTOR_DATABASE_COLUMNS; i++)
		row[i] = pg_text(rows, 0, i);
	doctor_disk_ask(c->db);
	if (trouble != NULL && !h->is_standby)
		doctor_add(c->e->findings, DOCTOR_PROBLEM, "database", "books_closed", "{s:s}",
			   "detail", trouble);
	if (!doctor_check_database(c->e->findings, row)) {
		ask(c, DOCTOR_SCHEMA_SQL, on_schema);
		return;
	}
	/* A commit that is as safe as those of the books, and changes nothing. */
	c->is_committing = true;
	c->asked_us = metrics_now_us();
	ask(c,
	    "SELECT set_config('synchronous_commit', 'on', true),"
	    " pg_logical_emit_message(true, 'tributary', 'doctor')",
	    on_commit);
}

void api_examine_books(struct examination *e, void (*done)(struct examination *e))
{
	const struct hqd *h = e->daemon;
	struct books_check *c = xcalloc(1, sizeof(*c));

	if (db_create(h->loop, h->postgres, &c->db) < 0)
		abort();
	c->e = e;
	c->done = done;
	ev_timer_init(&c->timer, on_timer, LIMIT_S, 0.);
	c->timer.data = c;
	ev_timer_start(h->loop, &c->timer);
	ask(c, DOCTOR_DATABASE_SQL, on_database);
}
