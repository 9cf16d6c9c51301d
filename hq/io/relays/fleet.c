#include "hq/io/relays/fleet.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "common/io/fleet/upgrade_request.h"
#include "common/io/xalloc.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/relays/fleet.sql.h"

#define GATHER_S 0.5 /* reports that come together are recorded together */
#define RETRY_S 1.0
#define POLL_S 60.0 /* the summary also changes when stores are added or closed */

const char *const fleet_states[] = { "unknown",   "idle",      "manual", "pending",
				     "scheduled", "requested", "trial",  "upgraded",
				     "retrying",  "failed",    NULL };

static struct {
	json_t *arrived, *writing; /* reports by host; owned, or NULL */
	json_t *summary; /* owned */
	bool is_unsent; /* a store may lack its target in its down log */
} fleet; /* a process has one HQ */

static void run(void *ctx);
static struct worker worker = { .run = run };

/* ---- reports ---- */

/* The version in a text such as "trib-store 1.0.0" or "trib-relay/1.0.0", or NULL. */
static const char *version_in(const char *software)
{
	const char *separator = strpbrk(software, " /");

	return separator != NULL && version_is_valid(separator + 1) ? separator + 1 : NULL;
}

/* A newer host may report a reason that we do not know, so any short word is accepted. */
static const char *failure_of(const Trib__V1__UpgradeReport *m)
{
	size_t n = m->failure != NULL ? strspn(m->failure, "abcdefghijklmnopqrstuvwxyz_") : 0;

	if (m->failure == NULL || !version_is_valid(m->version))
		return NULL;
	return n > 0 && n < UPGRADE_WORD_BYTES && m->failure[n] == '\0' ? m->failure : "other";
}

static uint64_t checksum_of(const char *version, const Trib__V1__UpgradeReport *m)
{
	char text[256];
	uint64_t hash[2];

	if (m == NULL)
		snprintf(text, sizeof(text), "%s", version);
	else
		snprintf(text, sizeof(text), "%s %llu %d %llu %d %.32s %.32s", version,
			 (unsigned long long)m->target, m->is_requested,
			 (unsigned long long)m->attempt, m->is_on_trial,
			 m->version != NULL ? m->version : "",
			 m->failure != NULL ? m->failure : "");
	crypto_generichash((uint8_t *)hash, sizeof(hash), (uint8_t *)text, strlen(text), NULL, 0);
	return hash[0] | 1;
}

/* The host's row of trib.host. */
static json_t *row_of(int32_t host, const char *version, const Trib__V1__UpgradeReport *m)
{
	const char *failure = m != NULL ? failure_of(m) : NULL;

	if (m == NULL)
		return json_pack("{s:i, s:s}", "host", host, "version", version);
	return json_pack("{s:i, s:s, s:I, s:b, s:I, s:b, s:s?, s:s?, s:b}", "host", host, "version",
			 version, "target", (json_int_t)(m->target & INT64_MAX), "is_requested",
			 m->is_requested, "attempt", (json_int_t)(m->attempt & INT64_MAX),
			 "is_on_trial", m->is_on_trial, "tried_version",
			 version_is_valid(m->version) ? m->version : NULL, "failure", failure,
			 "is_final", failure != NULL && upgrade_failure_is_final(failure));
}

static void take_report(struct hqd *h, int32_t host, const char *software,
			const Trib__V1__UpgradeReport *m, uint64_t *last_checksum)
{
	const char *version = version_in(software);
	uint64_t checksum = version != NULL ? checksum_of(version, m) : *last_checksum;
	char key[16];

	if (checksum == *last_checksum)
		return;
	*last_checksum = checksum;
	if (fleet.arrived == NULL)
		fleet.arrived = json_object();
	snprintf(key, sizeof(key), "%d", host);
	if (json_object_set_new(fleet.arrived, key, row_of(host, version, m)) != 0)
		abort(); /* out of memory */
	worker_wake(&worker, &h->workers, GATHER_S);
}

void fleet_take_store_report(struct hqd *h, struct hq_stream *s, const Trib__V1__UpgradeReport *m)
{
	if (s->is_active)
		take_report(h, s->node, s->software, m, &s->upgrade_checksum);
}

void fleet_take_relay_report(struct hqd *h, struct hq_region *r, const Trib__V1__UpgradeReport *m)
{
	if (!r->is_replaced)
		take_report(h, -r->region, r->software, m, &r->upgrade_checksum);
}

/* ---- the job ---- */

/* Whether the run goes on after this query. */
static bool check(const struct hqd *h, int err, const char *message)
{
	struct log_value v;

	if (err == ERR_INVALID) /* other code reports an unreachable database */
		log_event(LOG_LEVEL_WARNING, "fleet_failed", "why=%s", log_quote(&v, message));
	if (err == 0 && !h->is_stopping && !h->has_failed)
		return true;
	worker_fail(&worker, RETRY_S);
	return false;
}

static void on_summary(void *h, int err, const PGresult *rows, const char *message)
{
	if (!check(h, err, message))
		return;
	json_decref(fleet.summary);
	fleet.summary = json_loads(pg_text(rows, 0, 0), 0, NULL);
	worker_done(&worker, fleet.is_unsent ? RETRY_S : POLL_S);
}

static void on_outdated(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;

	if (!check(h, err, message))
		return;
	fleet.is_unsent = PQntuples(rows) > 0;
	for (int i = 0; i < PQntuples(rows); i++) {
		struct hq_stream *s =
			streams_find(h, (int32_t)pg_int(rows, i, OUTDATE_SETTINGS_STORE),
				     (uint32_t)pg_int(rows, i, OUTDATE_SETTINGS_INCARNATION));

		if (s != NULL && pg_bool(rows, i, OUTDATE_SETTINGS_IS_DUE))
			s->has_kinds = false;
	}
	settings_announce_due(h);
	db_query(h->db, summary_sql, 0, NULL, on_summary, h);
}

static void on_recorded(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct hqd *h = ctx;
	struct log_value v;

	if (err != 0) /* the stop may have been committed all the same */
		relays_directory_changed(h);
	if (!check(h, err, message))
		return;
	json_decref(fleet.writing);
	fleet.writing = NULL;
	if (!pg_null(rows, 0, 0)) {
		log_event(LOG_LEVEL_ERROR, "upgrade_stopped", "why=%s",
			  log_quote(&v, pg_text(rows, 0, 0)));
		relays_directory_changed(h);
	}
	db_query(h->db, outdate_settings_sql, 0, NULL, on_outdated, h);
}

static void run(void *ctx)
{
	struct hqd *h = ctx;
	char epoch[16], *reports;

	if (fleet.writing == NULL) /* otherwise it has the reports of a run that failed */
		fleet.writing = json_object();
	if (fleet.arrived != NULL && json_object_update(fleet.writing, fleet.arrived) != 0)
		abort();
	json_decref(fleet.arrived);
	fleet.arrived = NULL;
	reports = xcheck(json_dumps(fleet.writing, JSON_COMPACT));
	snprintf(epoch, sizeof(epoch), "%u", h->hq_epoch);
	db_query_prepared(h->decisions, take_reports_sql, 2,
			  (const char *const[]){ reports, epoch }, on_recorded, h);
	free(reports);
}

void fleet_start(struct hqd *h)
{
	for (uint32_t i = 0; i < h->n_streams; i++)
		h->streams[i]->upgrade_checksum = 0;
	for (struct hq_region *r = h->relays; r != NULL; r = r->next)
		r->upgrade_checksum = 0;
	worker_wake(&worker, &h->workers, 0.);
}

void fleet_changed(struct hqd *h)
{
	relays_directory_changed(h);
	worker_wake(&worker, &h->workers, 0.);
}

const json_t *fleet_summary(void)
{
	return fleet.summary;
}

int64_t fleet_count(const char *state)
{
	return json_integer_value(json_object_get(json_object_get(fleet.summary, "states"), state));
}
