#include "hq/io/quotas/quota_watch.h"

#include <stdio.h>

#include "common/io/config/config.h"
#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/down/settings.h"
#include "hq/io/quotas/quota_watch.sql.h"

#define PAUSE_S 0.5 /* between runs while many entries are left */
#define RETRY_S 5.0

static struct {
	struct hqd *h;
	struct db *db;
	bool has_set_defaults;
} watch; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* Whether the query has succeeded. Otherwise the run has ended. */
static bool check(int err, const char *message)
{
	struct log_value v;

	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "quota_watch_failed", "why=%s",
			  log_quote(&v, message));
	if (err != 0)
		worker_fail(&worker, RETRY_S);
	return err == 0;
}

static void on_watched(void *ctx, int err, const PGresult *rows, const char *message)
{
	double interval_s = (double)config_int(watch.h->config, "hq", "quota_check_s");

	(void)ctx;
	if (check(err, message))
		worker_done(&worker, pg_bool(rows, 0, 0) ? PAUSE_S : interval_s);
}

static void on_outdated(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	if (!check(err, message))
		return;
	for (int i = 0; i < PQntuples(rows); i++)
		settings_changed(watch.h, pg_text(rows, i, OUTDATE_SETTINGS_CODE));
	db_query_prepared(watch.db, "SELECT trib.watch_totals()", 0, NULL, on_watched, NULL);
}

static void on_defaults_set(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx;
	(void)rows;
	if (!check(err, message))
		return;
	watch.has_set_defaults = true;
	run(watch.h);
}

static void set_defaults(const struct config *c)
{
	char hour[24], day[24], changes[24];

	snprintf(hour, sizeof(hour), "%lld", (long long)config_int(c, "hq", "phone_searches_hour"));
	snprintf(day, sizeof(day), "%lld", (long long)config_int(c, "hq", "phone_searches_day"));
	snprintf(changes, sizeof(changes), "%lld",
		 (long long)config_int(c, "hq", "card_changes_per_day"));
	db_query(watch.db, set_defaults_sql, 3, (const char *const[]){ hour, day, changes },
		 on_defaults_set, NULL);
}

static void run(void *ctx)
{
	const struct hqd *h = ctx;
	const char *kinds = settings_kinds();

	if (watch.has_set_defaults)
		db_query(watch.db, outdate_settings_sql, 1, &kinds, on_outdated, NULL);
	else
		set_defaults(h->config);
}

int quota_watch_create(struct hqd *h)
{
	watch.h = h;
	return db_create(h->loop, h->postgres, &watch.db);
}

void quota_watch_wake(struct hqd *h)
{
	worker_wake(&worker, &h->workers, 0.);
}

void quota_watch_destroy(void)
{
	db_destroy(watch.db);
}
