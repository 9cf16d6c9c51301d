#include "hq/io/db/backup.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/log.h"
#include "hq/core/receiver.h"
#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"
#include "hq/io/db/backup.sql.h"

#define LOOK_S 1.

static struct {
	struct hqd *h; /* NULL: we do not watch */
	struct db *db;
	struct receiver receiver;
	PGresult *seen; /* at the last look; NULL: it failed */
} backup;

/* The shutdown waits for the last commit, which may wait for a receiver that is gone. */
static void run(void *ctx);
static struct worker worker = { .run = run, .runs_while_stopping = true };

static int64_t patience_ms(const struct hqd *h)
{
	return config_int(h->config, "hq", "backup_wait_s") * 1000;
}

bool backup_is_left_to_operator(const struct hqd *h)
{
	return patience_ms(h) == 0;
}

static void on_set(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (err < 0) /* the next look tries again */
		log_event(LOG_LEVEL_ERROR, "backup_not_switched", "why=%s",
			  log_quote(&(struct log_value){ 0 }, message));
}

static void judge(const PGresult *rows)
{
	const char *awaited = pg_text(rows, 0, LOOK_AWAITED);
	const struct receiver_look l = { .now_ms = hq_mono_ms(),
					 .patience_ms = patience_ms(backup.h),
					 .is_awaited = strcmp(awaited, RECEIVER_IN_SQL) == 0,
					 .written_lsn = pg_int(rows, 0, LOOK_WRITTEN),
					 .received_lsn = pg_int(rows, 0, LOOK_RECEIVED) };
	bool waits = receiver_judge(&backup.receiver, &l);

	if (waits == l.is_awaited || (!l.is_awaited && awaited[0] != '\0'))
		return; /* do not change a standby that an operator has named there */
	log_event(waits ? LOG_LEVEL_NOTICE : LOG_LEVEL_CRITICAL,
		  waits ? "backup_receiver_awaited" : "backup_receiver_gone", NULL);
	db_query(backup.db,
		 waits ? await_receiver_sql : "ALTER SYSTEM SET synchronous_standby_names = ''", 0,
		 NULL, on_set, NULL);
	db_query(backup.db, "SELECT pg_reload_conf()", 0, NULL, on_set, NULL);
}

static void on_look(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)message; /* other findings report an unreachable database */
	if (backup.h == NULL)
		return;
	PQclear(backup.seen);
	backup.seen = err == 0 ? pg_copy(rows) : NULL;
	if (err == 0 && !backup.h->has_failover && patience_ms(backup.h) > 0)
		judge(rows);
	else
		backup.receiver = (struct receiver){ 0 };
	worker_done(&worker, LOOK_S);
}

static void run(void *ctx)
{
	(void)ctx;
	db_query_prepared(backup.db, look_sql, 0, NULL, on_look, NULL);
}

void backup_start(struct hqd *h)
{
	if (db_create(h->loop, h->postgres, &backup.db) < 0)
		abort();
	backup.h = h;
	worker_wake(&worker, &h->workers, 0.);
}

void backup_stop(void)
{
	if (backup.h == NULL)
		return;
	backup.h = NULL;
	db_destroy(backup.db);
	PQclear(backup.seen);
	backup.seen = NULL;
}

bool backup_state(enum backup_tool tool, struct backup_state *ret)
{
	const PGresult *r = backup.seen;
	int row = (int)tool;

	if (r == NULL)
		return false;
	*ret = (struct backup_state){
		.is_received = !pg_null(r, row, LOOK_RECEIVED) &&
			       (backup.h->has_failover || patience_ms(backup.h) == 0 ||
				pg_text(r, row, LOOK_AWAITED)[0] != '\0'),
		.is_saved = !pg_null(r, row, LOOK_HOURS),
		.has_trial = !pg_null(r, row, LOOK_TRIAL_DAYS),
		.is_local = pg_bool(r, row, LOOK_IS_LOCAL),
		.has_books = pg_bool(r, row, LOOK_HAS_BOOKS),
		.hours = pg_int(r, row, LOOK_HOURS),
		.trial_days = pg_int(r, row, LOOK_TRIAL_DAYS),
		.copy_minutes = pg_int(r, row, LOOK_COPY_MINUTES),
		.save_error = pg_text(r, row, LOOK_SAVE_ERROR),
		.trial_error = pg_text(r, row, LOOK_TRIAL_ERROR),
	};
	return true;
}
