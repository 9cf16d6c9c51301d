#include "crm/io/instance.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/pg/schema_check.h"
#include "common/io/time_zone.h"
#include "crm/io/data_keys.h"
#include "crm/io/hq_client.h"
#include "schema_known.h"
#include "crm/io/instance.sql.h"

#define POLL_S 1.
#define RETRY_S 0.25
#define GRACE_POLLS 3 /* after a promotion, trib-hq may need a moment longer than we to continue */
/* The server ends the session of a machine that has vanished, so that a standby can take over. TCP sends no
 * keepalives while an answer is unacknowledged, and would retransmit that for 15 minutes. */
#define SESSION                                                                                                     \
	"-c statement_timeout=10s -c tcp_keepalives_idle=10 -c tcp_keepalives_interval=5 -c tcp_keepalives_count=3" \
	" -c tcp_user_timeout=25s"

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct instance instance;
static struct db *db;
static void (*on_first_active)(struct crmd *d); /* NULL once it has run */
static bool has_chain; /* HQ has named the time zone */
static unsigned n_polls_without_hq; /* in a row, at which the database has answered */

const struct instance *instance_get(void)
{
	return &instance;
}

const char *instance_trouble(void)
{
	static const char *const troubles[] = {
		[INSTANCE_NO_HQ] = "waits for HQ",
		[INSTANCE_HQ_STANDBY] = "standby",
		[INSTANCE_NO_DATABASE] = "waits for PostgreSQL",
		[INSTANCE_OLD_SCHEMA] = "waits for tribctl db migrate",
		[INSTANCE_STANDBY] = "waits for the active trib-crm to stop",
		[INSTANCE_KEY_LOST] = "waits for a lost key",
		[INSTANCE_ACTIVE] = NULL,
	};

	return troubles[instance.state];
}

static void move(enum instance_state state, const char *detail)
{
	int len = (int)strcspn(detail, "\n");
	char before[sizeof(instance.detail)];
	bool is_same = state == instance.state;
	struct log_value v, w;

	strcpy(before, instance.detail);
	instance.state = state;
	snprintf(instance.detail, sizeof(instance.detail), "%.*s", len, detail);
	if (is_same && strcmp(before, instance.detail) == 0)
		return;
	if (state == INSTANCE_ACTIVE)
		log_event(LOG_LEVEL_NOTICE, "active", NULL);
	else if (state == INSTANCE_HQ_STANDBY)
		log_event(LOG_LEVEL_NOTICE, "standby", NULL);
	else
		log_event(LOG_LEVEL_WARNING, "waiting", "why=%s detail=%s",
			  log_quote(&v, instance_trouble()), log_quote(&w, instance.detail));
}

static void on_turn(void *ctx, int err, const PGresult *rows, const char *message)
{
	void (*on_ready)(struct crmd *d) = on_first_active;
	struct crmd *d = ctx;

	worker_done(&worker, POLL_S);
	if (d->workers.is_stopped)
		return;
	if (err != 0) {
		move(INSTANCE_NO_DATABASE,
		     err == ERR_IO && *db_last_error(db) != '\0' ? db_last_error(db) : message);
		return;
	}
	if (pg_bool(rows, 0, TAKE_TURN_IS_ACTIVE) && pg_null(rows, 0, TAKE_TURN_LOST_KEY) &&
	    data_keys_save() < 0) {
		d->has_failed = true;
		ev_break(d->loop, EVBREAK_ALL);
		return;
	}
	if (pg_bool(rows, 0, TAKE_TURN_HAS_CLOCK_JUMPED) && !instance.has_clock_jumped)
		log_event(LOG_LEVEL_WARNING, "clock_jumped", NULL);
	instance.has_clock_jumped = pg_bool(rows, 0, TAKE_TURN_HAS_CLOCK_JUMPED);
	instance.can_read_cards = pg_bool(rows, 0, TAKE_TURN_CAN_READ_CARDS);
	if (pg_null(rows, 0, TAKE_TURN_IS_ACTIVE))
		move(INSTANCE_OLD_SCHEMA, "");
	else if (!pg_null(rows, 0, TAKE_TURN_LOST_KEY))
		move(INSTANCE_KEY_LOST, pg_text(rows, 0, TAKE_TURN_LOST_KEY));
	else
		move(pg_bool(rows, 0, TAKE_TURN_IS_ACTIVE) ? INSTANCE_ACTIVE : INSTANCE_STANDBY,
		     "");
	if (instance.state == INSTANCE_ACTIVE && on_ready != NULL) {
		on_first_active = NULL;
		on_ready(d);
	} else if (instance.state == INSTANCE_STANDBY && on_ready == NULL) {
		log_event(LOG_LEVEL_ERROR, "taken_over", NULL);
		d->has_failed = true;
		ev_break(d->loop, EVBREAK_ALL);
	}
}

/* `agreed` is HQ's time if most relays agree with it, or NULL. */
static void take_turn(struct crmd *d, const char *agreed)
{
	char migrations[12];

	snprintf(migrations, sizeof(migrations), "%d", HQ_SCHEMA_KNOWN);
	db_query_prepared(db, take_turn_sql, 3,
			  (const char *const[]){ migrations, agreed, data_keys_claim() }, on_turn,
			  d);
}

static void on_agreed_time(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);

	take_turn(ctx, json_string_value(json_object_get(answer, "agreed_time")));
	json_decref(answer);
}

static void on_chain(void *ctx, const struct http_result *r)
{
	struct crmd *d = ctx;
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	char why[sizeof(instance.detail)];
	const char *name, *zone;

	if (r->status != 200 ||
	    json_unpack(answer, "{s:s, s:s}", "chain", &name, "time_zone", &zone) != 0) {
		move(INSTANCE_NO_HQ, hq_client_why(r, why, sizeof(why)));
	} else if (time_zone_set(zone) < 0 || setenv("PGTZ", zone, 1) != 0) {
		move(INSTANCE_NO_HQ, "This machine does not know HQ's time zone");
	} else {
		snprintf(d->chain_name, sizeof(d->chain_name), "%s", name);
		instance.state = INSTANCE_NO_DATABASE;
		has_chain = true;
	}
	json_decref(answer);
	worker_done(&worker, has_chain ? 0. : RETRY_S);
}

static void on_schema_checked(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	if (err == 0 && !d->workers.is_stopped) {
		take_turn(d, NULL);
		return;
	}
	on_turn(d, err, rows, message);
	if (err != 0 && schema_check_has_refused(message)) {
		d->has_failed = true;
		ev_break(d->loop, EVBREAK_ALL);
	}
}

static void ask(void *ctx)
{
	if (!has_chain)
		hq_client_call(ctx, "GET", "/v1/crm/chain", NULL, on_chain, ctx);
	else if (instance.has_clock_jumped)
		hq_client_call(ctx, "GET", "/v1/crm/chain", NULL, on_agreed_time, ctx);
	else if (instance.state != INSTANCE_ACTIVE)
		db_query(db, schema_check_sql, 0, NULL, on_schema_checked, ctx);
	else
		take_turn(ctx, NULL);
}

static void on_database_probed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	(void)message;
	worker_done(&worker, POLL_S);
	n_polls_without_hq = err == 0 && !pg_bool(rows, 0, 0) ? n_polls_without_hq + 1 : 0;
	if (n_polls_without_hq >= GRACE_POLLS && !d->workers.is_stopped) {
		log_event(LOG_LEVEL_NOTICE, "stopping", "why=\"our trib-hq is no longer active\"");
		ev_break(d->loop, EVBREAK_ALL);
	}
}

static void on_hq_probed(void *ctx, const struct http_result *r)
{
	char why[sizeof(instance.detail)];
	struct crmd *d = ctx;

	if (d->workers.is_stopped) {
		worker_done(&worker, POLL_S);
		return;
	}
	if (r->status == 200) {
		n_polls_without_hq = 0;
		ask(d);
		return;
	}
	if (r->status == 503)
		move(INSTANCE_HQ_STANDBY, "");
	else
		move(INSTANCE_NO_HQ, hq_client_why(r, why, sizeof(why)));
	if (on_first_active == NULL)
		db_query(db, "SELECT pg_is_in_recovery()", 0, NULL, on_database_probed, d);
	else
		worker_done(&worker, POLL_S);
}

static void run(void *ctx)
{
	struct crmd *d = ctx;

	if (d->has_failover)
		hq_client_probe(d, on_hq_probed, d);
	else
		ask(d);
}

int instance_start(struct crmd *d, void (*on_ready)(struct crmd *d))
{
	int r = db_create_with(d->loop, config_string(d->config, "crm", "postgres"),
			       "trib-crm instance", SESSION, &db);

	if (r < 0)
		return r;
	on_first_active = on_ready;
	worker_wake(&worker, &d->workers, 0.);
	return 0;
}

void instance_stop(void)
{
	db_destroy(db);
	db = NULL;
}
