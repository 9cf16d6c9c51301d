#include "hq/api/admin/daemon_metrics.h"

#include <stdio.h>

#include "hq/io/clock.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/hqd.h"
#include "hq/api/admin/doctor_disk.h"
#include "hq/api/api.h"
#include "hq/io/archive/archive.h"
#include "hq/io/reports/replica.h"
#include "hq/io/failover/standby.h"
#include "hq/io/relays/fleet.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"

#define EXCEPTIONS_EVERY_MS 5000

#define KINDS_MAX 32 /* of exceptions */
#define KIND_BYTES 48

/* Open exceptions by kind, as last read; a process has one HQ. */
static struct {
	size_t n;
	struct {
		char kind[KIND_BYTES];
		int64_t open;
	} list[KINDS_MAX];
	int64_t asked_ms; /* when they were last asked for, by hq_mono_ms(); 0: never */
	bool is_asking;
} exceptions;

/* ---- exceptions: each look starts a query, and shows the result of the last one (O3) ---- */

static void on_exceptions(void *ctx, int err, const PGresult *rows, const char *message)
{
	size_t n = 0;

	(void)ctx;
	(void)message; /* another figure says that the database is away */
	exceptions.is_asking = false;
	if (err != 0)
		return;
	for (int i = 0; i < PQntuples(rows) && n < KINDS_MAX; i++, n++) {
		snprintf(exceptions.list[n].kind, KIND_BYTES, "%s", pg_text(rows, i, 0));
		exceptions.list[n].open = pg_int(rows, i, 1);
	}
	exceptions.n = n;
}

static void ask_exceptions(struct hqd *h)
{
	int64_t now = hq_mono_ms();

	if (exceptions.is_asking || !book_is_open(h->book) ||
	    (exceptions.asked_ms != 0 && now - exceptions.asked_ms < EXCEPTIONS_EVERY_MS))
		return;
	exceptions.is_asking = true;
	exceptions.asked_ms = now;
	doctor_disk_ask(h->db); /* the same holds for PostgreSQL's folder */
	db_query(h->db,
		 "SELECT kind, count(*) FROM trib.exception WHERE state = 'open' GROUP BY kind"
		 " ORDER BY kind",
		 0, NULL, on_exceptions, NULL);
}

static void measure_exceptions(struct hqd *h, struct metrics *m)
{
	static const char name[] = "tributary_hq_exceptions_open";

	ask_exceptions(h);
	metrics_family(m, name, METRICS_GAUGE, "Open exceptions, by kind.");
	for (size_t i = 0; i < exceptions.n; i++)
		metrics_sample(m, name, METRICS_LABELS({ "kind", exceptions.list[i].kind }),
			       exceptions.list[i].open, 0);
}

/* ---- the rest ---- */

static void measure_books(const struct hqd *h, struct metrics *m)
{
	static const char commits[] = "tributary_hq_commit_duration_seconds",
			  shares[] = "tributary_hq_commit_entries";
	const struct hq_counters *w = &h->counters;
	enum archive_state archive = archive_status()->state;

	metrics_gauge(m, "tributary_hq_database_up", "1 while the books can be written.",
		      book_is_open(h->book), 0);
	metrics_gauge(m, "tributary_hq_books_unverified",
		      "1 while HQ moves no value, because its books may be out of date.",
		      h->is_ready && !streams_may_decide(h), 0);
	metrics_gauge(m, "tributary_hq_backup_failing",
		      "1 while the backups fail, lag, are old, or have failed their trial.",
		      api_is_backup_failing(h), 0);
	metrics_gauge(
		m, "tributary_hq_proof_failing",
		"1 if the last books check found a difference, did not finish, or is overdue.",
		api_examine_proof(h, NULL), 0);
	metrics_gauge(m, "tributary_hq_archive_failing",
		      "1 while the archive does not answer, or lacks rows.",
		      archive == ARCHIVE_DOWN || archive == ARCHIVE_INCOMPLETE, 0);
	metrics_gauge(m, "tributary_hq_backlog_entries", "Entries that wait to be booked.",
		      h->is_ready ? (int64_t)ingest_backlog(h->ingest) : 0, 0);
	metrics_counter(m, "tributary_hq_booked_entries_total", "Entries booked.", w->booked);
	metrics_counter(m, "tributary_hq_quarantined_entries_total",
			"Entries that were put into quarantine.", w->quarantined);
	metrics_counter(m, "tributary_hq_commits_ahead_total",
			"Groups of entries that were copied while the one before was written.",
			w->ahead);
	metrics_family(m, commits, METRICS_HISTOGRAM,
		       "Groups of entries, from their start to their commit, in seconds.");
	metrics_histogram(m, commits, NULL, &w->commits, &histogram_us);
	metrics_family(m, shares, METRICS_HISTOGRAM, "Entries of one commit.");
	metrics_histogram(m, shares, NULL, &w->shares, &histogram_count);
}

static void measure_failover(const struct hqd *h, struct metrics *m)
{
	metrics_gauge(m, "tributary_hq_standby", "1 while this process waits as the standby.",
		      h->is_standby, 0);
	metrics_gauge(m, "tributary_hq_standby_missing",
		      "1 while failover is on, and no standby could take over.",
		      standby_is_missing(), 0);
}

static void measure_wants(const struct hq_counters *w, struct metrics *m)
{
	static const char *const how[COUNTERS_WANTS] = { "granted", "answered", "short", "unknown",
							 "held",    "busy",     "limit" };
	static const char name[] = "tributary_hq_wants_total",
			  waits[] = "tributary_hq_want_duration_seconds";

	metrics_family(m, name, METRICS_COUNTER,
		       "Requests of stores while a till waited, by result.");
	for (unsigned i = 0; i < COUNTERS_WANTS; i++)
		metrics_sample(m, name, METRICS_LABELS({ "result", how[i] }), (int64_t)w->wants[i],
			       0);
	metrics_family(m, waits, METRICS_HISTOGRAM, "How long these requests took, in seconds.");
	metrics_histogram(m, waits, NULL, &w->waits, &histogram_us);
}

static void measure_health_reports(struct metrics *m)
{
	static const char name[] = "tributary_hq_health_reports_total";
	const struct relays_health_counts n = relays_count_health();

	metrics_family(m, name, METRICS_COUNTER,
		       "Health reports of stores, by result. HQ skips some if it lacks CPU time.");
	metrics_sample(m, name, METRICS_LABELS({ "result", "verified" }), (int64_t)n.verified, 0);
	metrics_sample(m, name, METRICS_LABELS({ "result", "refused" }), (int64_t)n.refused, 0);
	metrics_sample(m, name, METRICS_LABELS({ "result", "skipped" }), (int64_t)n.skipped, 0);
}

static void measure_regions(const struct hqd *h, struct metrics *m)
{
	static const char up[] = "tributary_hq_region_up",
			  clock[] = "tributary_hq_region_clock_offset_seconds";
	char number[16];

	metrics_family(m, up, METRICS_GAUGE, "1 while the region's relay is linked.");
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		const struct hq_region *r = &h->regions[i];

		if (r->region == 0 || !r->is_enrolled)
			continue;
		snprintf(number, sizeof(number), "%d", r->region);
		metrics_sample(m, up, METRICS_LABELS({ "region", number }), r->is_up, 0);
	}
	metrics_family(m, clock, METRICS_GAUGE,
		       "The relay's clock minus HQ's, while it is linked.");
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		const struct hq_region *r = &h->regions[i];

		if (r->region == 0 || !r->is_up)
			continue;
		snprintf(number, sizeof(number), "%d", r->region);
		metrics_sample(m, clock, METRICS_LABELS({ "region", number }),
			       streams_relay_clock_off(r), 3);
	}
}

static bool report(void *ctx, size_t i, struct store_report *ret)
{
	const struct hqd *h = ctx;
	const struct hq_stream *s = h->streams[i];

	if (!s->is_active || s->node == 0)
		return false;
	*ret = (struct store_report){ .store = s->code,
				      .region = s->region,
				      .is_up = streams_is_online(s, s->last_seen_ms),
				      .seen_ms = s->last_seen_ms,
				      .rules_version = s->rules_version,
				      .health = &s->health };
	if (s->stored_seq > s->up.durable.seq)
		ret->unbooked = s->stored_seq - s->up.durable.seq;
	return true;
}

/* The share of stores that sell by the newest rules, in thousandths. */
static int64_t rollout(const struct hqd *h)
{
	int64_t n = 0, n_new = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		n += s->is_active && s->node != 0;
		n_new += s->is_active && s->node != 0 &&
			 s->rules_version >= rule_sets_due_version(&h->rule_sets, hq_wall_ms());
	}
	return n > 0 ? n_new * 1000 / n : 1000;
}

static void measure_stores(struct hqd *h, struct metrics *m)
{
	metrics_gauge(m, "tributary_hq_rules_version",
		      "Version of the newest rules whose time has come.",
		      (int64_t)rule_sets_due_version(&h->rule_sets, hq_wall_ms()), 0);
	metrics_gauge(m, "tributary_hq_rules_rollout_ratio",
		      "Share of stores that use the newest rules.", rollout(h), 3);
	store_reports_measure(m, "tributary_hq", h->n_streams, report, h);
}

static void measure_fleet(struct metrics *m)
{
	static const char name[] = "tributary_hq_upgrade_hosts";

	metrics_family(m, name, METRICS_GAUGE, "Stores and relays, by the state of their upgrade.");
	for (size_t i = 0; fleet_states[i] != NULL; i++)
		metrics_sample(m, name, METRICS_LABELS({ "state", fleet_states[i] }),
			       fleet_count(fleet_states[i]), 0);
}

static size_t check(void *ctx, struct monitor_check ret[MONITOR_CHECKS_MAX])
{
	const struct hqd *h = ctx;
	bool has_books = h->is_ready && book_is_open(h->book);
	const char *why_not = h->is_standby ? "standby" : "no database";
	/* The service address follows /readyz, and no standby can take over from open books. */
	bool is_refused = has_books && !h->has_failover && book_refusal(h->book) != NULL;

	ret[0] = (struct monitor_check){ "books", has_books ? NULL : why_not };
	ret[1] = (struct monitor_check){ "booking",
					 is_refused ? "the database refuses what is to be booked" :
						      NULL };
	ret[2] = (struct monitor_check){ "shutdown", h->is_stopping ? "stopping" : NULL };
	return 3;
}

static void measure(void *ctx, struct metrics *m)
{
	struct hqd *h = ctx;

	measure_books(h, m);
	measure_failover(h, m);
	replica_measure(m);
	measure_exceptions(h, m);
	doctor_disk_measure(h, m);
	measure_wants(&h->counters, m);
	measure_health_reports(m);
	measure_regions(h, m);
	measure_stores(h, m);
	measure_fleet(m);
	http_server_measure((struct http_server *const[]){ h->http, h->tls.server }, 2, m);
}

void daemon_metrics_init(struct hqd *h)
{
	const struct monitor_handler handler = {
		.program = "trib-hq", .check = check, .measure = measure, .ctx = h
	};

	monitor_init(&h->monitor, h->data_dir, &handler);
}
