/* Writes what stores and relays report of themselves into the database, for reports and for the
 * next start. PostgreSQL judges by its own clock when a node was last seen, so HQ passes only how
 * long ago that was. Called by relays.c.
 *
 * A store's row is written only when it changes. While the store's reports keep coming, its row is
 * marked as reporting, and all such rows share one time: that of the oldest of their last reports.
 * docs/internals/ledger/replication.md has the reasons. */
#include <stdio.h>

#include "common/io/log.h"
#include "common/io/pg/sqltext.h"
#include "hq/io/clock.h"
#include "hq/io/relays/relays_private.h"
#include "hq/io/streams.h"
#include "hq/io/relays/relays_status.sql.h"

#define SEEN_INTERVAL_MS 10000 /* trib.offline_relays() relies on it */

static void on_status_written(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	(void)rows;
	if (err < 0)
		log_event(LOG_LEVEL_WARNING, "status_not_written", "message=%s",
			  log_quote(&v, message));
}

static void write_region(struct hqd *h, struct hq_region *r)
{
	char number[16], seen[24];
	const char *values[5] = { number, r->listen_endpoint, r->enroll_endpoint, r->software,
				  seen };

	snprintf(number, sizeof(number), "%d", r->region);
	snprintf(seen, sizeof(seen), "%lld", (long long)(hq_mono_ms() - r->heard_ms));
	db_query(h->db,
		 "UPDATE trib.region SET listen_endpoint = $2, enroll_endpoint = $3, software = $4,"
		 " is_skipped = false,"
		 " last_seen = now() - $5::int8 * interval '1 millisecond' WHERE region = $1::int4",
		 5, values, on_status_written, NULL);
	r->is_status_dirty = false;
}

void relays_hear(struct hqd *h, struct hq_region *r)
{
	int64_t before_ms = r->heard_ms;
	char number[16];

	r->last_seen_ms = hq_wall_ms();
	r->heard_ms = hq_mono_ms();
	if (!h->is_ready || r->is_replaced ||
	    r->heard_ms / SEEN_INTERVAL_MS == before_ms / SEEN_INTERVAL_MS)
		return;
	snprintf(number, sizeof(number), "%d", r->region);
	db_query_prepared(h->db, write_relay_seen_sql, 1, (const char *const[]){ number },
			  on_status_written, NULL);
}

/* ---- stores ---- */

#define REPORTING_MS 12000 /* store and relay each send every 5 s, so reports may be 10 s apart */
#define RENEW_MS 5000 /* with REPORTING_MS, well below the 30 s after which a store is offline */

enum { /* the parameters of write_status_sql; the first ones are arrays */
	STATUS_COLUMNS = 12,
	ALL_UNSEEN = STATUS_COLUMNS,
	N_REPORTING,
	STATUS_PARAMS
};

static struct {
	bool is_writing;
	bool is_incomplete; /* the database may lack something that we have written */
	int64_t all_seen_ms, renew_ms; /* the shared time, and its next change; by hq_mono_ms() */
} status; /* a process has one HQ */

void relays_rewrite_status(void)
{
	status.is_incomplete = true;
	status.renew_ms = 0;
}

static void on_stores_written(void *ctx, int err, const PGresult *rows, const char *message)
{
	status.is_writing = false;
	if (err < 0 || !pg_bool(rows, 0, 0))
		relays_rewrite_status();
	on_status_written(ctx, err, rows, message);
}

static void send_status(struct hqd *h, struct sqltext params[STATUS_PARAMS])
{
	const char *values[STATUS_PARAMS];

	for (size_t i = 0; i < STATUS_PARAMS; i++) {
		if (i < STATUS_COLUMNS)
			sqltext_array_end(&params[i]);
		values[i] = params[i].data;
	}
	status.is_writing = true;
	db_query_prepared(h->db, write_status_sql, STATUS_PARAMS, values, on_stores_written, NULL);
	for (size_t i = 0; i < STATUS_PARAMS; i++)
		sqltext_finish(&params[i]);
}

static void add_status(struct sqltext *columns, const struct hq_stream *s, int64_t now_ms)
{
	const int64_t row[STATUS_COLUMNS] = {
		s->node,
		s->incarnation,
		(int64_t)s->stored_seq,
		(int64_t)s->relayed_seq,
		(int64_t)s->down_applied,
		(int64_t)s->rules_version,
		s->heard_ms != 0 ? now_ms - s->heard_ms : -1,
		s->rules.has_format ? (int64_t)s->rules.format : -1,
		s->health.said_ms != 0 ? (int64_t)s->health.queued_count : -1,
		s->health.queued_amount,
		s->health.queued_refused,
		s->written == HQ_STATUS_REPORTING,
	};

	for (size_t i = 0; i < STATUS_COLUMNS; i++)
		sqltext_item_int(&columns[i], row[i]);
}

/* Whether the stream's row must be written. If so, it counts as written from now on. */
static bool take_change(struct hq_stream *s, int64_t now_ms)
{
	bool is_reporting = s->heard_ms != 0 && now_ms - s->heard_ms < REPORTING_MS &&
			    s->heard_ms >= status.all_seen_ms;
	bool is_lost = status.is_incomplete && s->written != HQ_STATUS_UNWRITTEN;

	if (!s->is_status_dirty && !is_lost && is_reporting == (s->written == HQ_STATUS_REPORTING))
		return false;
	s->is_status_dirty = false;
	s->written = is_reporting ? HQ_STATUS_REPORTING : HQ_STATUS_OWN_TIME;
	return true;
}

/* One transaction has all changes and the shared time, which therefore never passes a store that
 * has stopped reporting. */
static void write_stores(struct hqd *h)
{
	struct sqltext params[STATUS_PARAMS] = { 0 };
	int64_t now = hq_mono_ms(), oldest_ms = now, all_unseen_ms = -1;
	uint32_t n_reporting = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		struct hq_stream *s = h->streams[i];

		if (take_change(s, now))
			add_status(params, s, now);
		if (s->written == HQ_STATUS_REPORTING) {
			n_reporting++;
			oldest_ms = s->heard_ms < oldest_ms ? s->heard_ms : oldest_ms;
		}
	}
	status.is_incomplete = false;
	if (n_reporting > 0 && now >= status.renew_ms) {
		status.all_seen_ms = oldest_ms;
		status.renew_ms = now + RENEW_MS;
		all_unseen_ms = now - oldest_ms;
	} else if (params[0].len == 0) {
		return;
	}
	sqltext_addf(&params[ALL_UNSEEN], "%lld", (long long)all_unseen_ms);
	sqltext_addf(&params[N_REPORTING], "%u", n_reporting);
	send_status(h, params);
}

void relays_write_status(struct hqd *h)
{
	if (!h->is_ready)
		return;
	streams_correct_region_times(h);
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		if (h->regions[i].region != 0 && h->regions[i].is_status_dirty)
			write_region(h, &h->regions[i]);
	}
	/* A slow database gets only the newest state, not a queue of old ones. */
	if (!status.is_writing)
		write_stores(h);
}
