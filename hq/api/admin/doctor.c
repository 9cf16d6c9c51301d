/* GET /v1/doctor: HQ examines its own disk, its database (doctor_books.c), then what it knows in
 * memory. common/io/doctor/finding_texts_*.c explain the findings. Called by gate.c. */
#include "common/io/doctor/doctor.h"

#include <arpa/inet.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/doctor/daemons.h"
#include "common/io/doctor/doctor_clocks.h"
#include "common/io/doctor/examination.h"
#include "common/io/doctor/finding_text.h"
#include "common/io/http/tls_ca.h"
#include "common/io/xalloc.h"
#include "hq/api/admin/doctor_alerts.h"
#include "hq/api/admin/doctor_disk.h"
#include "hq/api/gate.h"
#include "hq/api/hosted.h"
#include "hq/io/clock.h"
#include "hq/io/db/db_clock.h"
#include "hq/io/down/down.h"
#include "hq/io/failover/standby.h"
#include "hq/io/relays/fleet.h"
#include "hq/io/relays/relays.h"
#include "hq/io/streams.h"
#include "hq/io/users/weak_passwords.h"

#define UNDER_WAY_MS 15000 /* a Health waits in the store, then in the relay */
#define ROLL_OUT_MS (5 * 60 * 1000) /* how long rules may take to reach every linked store */
#define NAMES_BYTES 200
#define MISSING_MAX 20 /* findings that name what one host must deliver */

/* ---- what is known in memory ---- */

static void check_regions(const struct hqd *h, json_t *f)
{
	int regions = 0, up = 0;

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		const struct hq_region *r = &h->regions[i];

		if (r->region == 0 || !r->is_enrolled)
			continue;
		regions++;
		up += r->is_up;
		if (!r->is_up)
			doctor_add(f, DOCTOR_PROBLEM, "regions",
				   r->last_seen_ms != 0 ? "region_offline" : "region_never_seen",
				   "{s:i, s:o}", "region", r->region, "since_at",
				   api_time(r->last_seen_ms));
	}
	if (regions == 0)
		doctor_add(f, DOCTOR_WARNING, "regions", "regions_none", NULL);
	else if (up == regions)
		doctor_add(f, DOCTOR_OK, "regions", "regions_ok", "{s:i}", "regions", regions);
}

/* Set *ret to the store's clock minus HQ's. The store compares its clock with its relay's, which is
 * exact. Its Health has the time too, but was under way for some seconds. If the two differ, the
 * relay's clock was set since then, and this returns false until the next Health. */
static bool store_clock_off(const struct hqd *h, const struct hq_stream *s, int64_t *ret)
{
	const struct hq_region *r = streams_find_region((struct hqd *)(uintptr_t)h, s->region);

	if (s->health_ms == 0 || !s->health.has_clock_offset)
		return false;
	*ret = streams_relay_clock_off(r) - s->health.clock_offset_ms;
	return llabs(streams_clock_ms(s) - hq_wall_ms() - *ret) < UNDER_WAY_MS;
}

/* Compare our clock with PostgreSQL's, and with those of the linked relays and stores. */
static void check_clocks(const struct hqd *h, json_t *f)
{
	struct doctor_clock *list = xcalloc(HQ_MAX_REGIONS + h->n_streams + 2, sizeof(*list));
	char names[HQ_MAX_REGIONS][16];
	size_t n = 0;
	int64_t ms;

	list[n++] = (struct doctor_clock){ DOCTOR_CLOCK_OF_HQ, "", 0 };
	if (db_clock_ms(&ms))
		list[n++] =
			(struct doctor_clock){ DOCTOR_CLOCK_OF_DATABASE, "", ms - hq_wall_ms() };
	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		const struct hq_region *r = &h->regions[i];

		snprintf(names[i], sizeof(names[i]), "%d", r->region);
		if (r->region != 0 && r->is_up)
			list[n++] = (struct doctor_clock){ DOCTOR_CLOCK_OF_RELAY, names[i],
							   streams_relay_clock_off(r) };
	}
	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		if (s->is_active && s->node != 0 && streams_is_reachable(h, s) &&
		    store_clock_off(h, s, &ms))
			list[n++] = (struct doctor_clock){ DOCTOR_CLOCK_OF_STORE, s->code, ms };
	}
	doctor_check_clocks(f, list, n, false);
	free(list);
}

/* When a relay connects, all its stores count as reachable for a while, also the offline ones. So
 * the store must have been seen lately too, unless its very first Health is still on its way. */
static bool is_connected(const struct hqd *h, const struct hq_stream *s)
{
	return streams_is_reachable(h, s) &&
	       (s->last_seen_ms == 0 || streams_is_online(s, s->last_seen_ms));
}

static void check_stores(const struct hqd *h, json_t *f)
{
	struct doctor_store *list = xcalloc(h->n_streams + 1, sizeof(*list));
	size_t n = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		const struct hq_region *r;

		if (!s->is_active || s->node == 0)
			continue;
		r = streams_find_region((struct hqd *)(uintptr_t)h, s->region);
		list[n++] = (struct doctor_store){
			.store = s->code,
			.health = &s->health,
			.is_online = is_connected(h, s),
			.is_relay_offline = r != NULL && r->is_enrolled && !r->is_up,
			.seen_ms = s->last_seen_ms,
			.unbooked = s->stored_seq > s->up.durable.seq ?
					    s->stored_seq - s->up.durable.seq :
					    0,
		};
	}
	doctor_check_stores(f, list, n);
	free(list);
}

/* Nodes that share one finding: how many they are, and the first ones' names. */
struct names {
	int n;
	size_t len;
	char text[NAMES_BYTES];
};

static void names_add(struct names *to, const char *name)
{
	if (to->len + strlen(name) + 3 < sizeof(to->text))
		to->len += (size_t)snprintf(to->text + to->len, sizeof(to->text) - to->len, "%s%s",
					    to->n > 0 ? ", " : "", name);
	to->n++;
}

static void check_rules(const struct hqd *h, json_t *f)
{
	int64_t now_ms = (int64_t)(ev_now(h->loop) * 1000);
	const struct published_rules *due = rule_sets_due(&h->rule_sets, now_ms);
	struct names late = { .n = 0 };
	int64_t since_ms;

	if (due == NULL)
		return;
	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		if (s->is_active && s->node != 0 && streams_is_reachable(h, s) &&
		    s->rules_version != 0 && s->rules_version < due->version)
			names_add(&late, s->code);
	}
	since_ms = now_ms - due->effective_ms; /* below 0: our clock was ahead at that time */
	if (since_ms >= 0 && since_ms < ROLL_OUT_MS)
		late.n = 0;
	doctor_add(f, late.n > 0 ? DOCTOR_WARNING : DOCTOR_OK, "rules",
		   late.n > 0 ? "rules_late" : "rules_ok", "{s:I, s:i, s:s}", "rules_version",
		   (json_int_t)due->version, "stores", late.n, "names", late.text);
}

/* False for our own version, as in "trib-store 0.1.0" or "trib-relay/0.1.0". */
static bool is_other_version(const char *software)
{
	size_t n = strlen(software), own = strlen(TRIB_VERSION);

	return n > 0 && (n < own || strcmp(software + n - own, TRIB_VERSION) != 0);
}

static void add_stores(json_t *f, bool is_problem, const char *code, const struct names *stores)
{
	if (stores->n > 0)
		doctor_add(f, is_problem ? DOCTOR_PROBLEM : DOCTOR_WARNING, "stores", code,
			   "{s:i, s:s}", "stores", stores->n, "names", stores->text);
}

/* Name the relays that have not reported since the start, and say why HQ waits for them, if it does. */
static void check_awaited(const struct hqd *h, json_t *f)
{
	static const char *const obstacles[] = {
		[RECOVERY_OBSTACLE_OTHER_DATABASE] = "books_other_database",
		[RECOVERY_OBSTACLE_MESSAGE_MISSING] = "books_message_missing",
		[RECOVERY_OBSTACLE_LATER_WATERMARK] = "books_later_watermark",
		[RECOVERY_OBSTACLE_LOSS_REPORTED] = "books_loss_reported",
		[RECOVERY_OBSTACLE_FEW_RELAYS] = "books_few_relays",
		[RECOVERY_OBSTACLE_LONG_OUTAGE] = "books_long_outage",
		[RECOVERY_OBSTACLE_NO_WATERMARK] = "books_no_watermark",
	};
	const struct recovery *m = h->recovery;
	unsigned n_awaited = relays_count_awaited(h);
	enum recovery_obstacle why = recovery_find_obstacle(m, n_awaited);
	/* In the first seconds of each start, few relays have reported. Nobody should override that wait. */
	const char *obstacle =
		why == RECOVERY_OBSTACLE_FEW_RELAYS && m->is_gathering ? NULL : obstacles[why];

	if (m->state == RECOVERY_ASKING && (n_awaited > 0 || recovery_needs_hosts(m)) &&
	    obstacle != NULL)
		doctor_add(f, DOCTOR_PROBLEM, "database", obstacle, "{s:i, s:i, s:I}", "unreported",
			   (int)n_awaited, "regions", (int)m->start.n_relays, "outage_ms",
			   (json_int_t)m->start.outage_ms);
	for (const struct hq_region *r = h->relays; r != NULL; r = r->next) {
		if (r->is_awaited && !streams_may_decide(h))
			doctor_add(f, DOCTOR_PROBLEM, "regions", "region_awaited", "{s:i}",
				   "region", r->region);
		else if (r->is_awaited && !r->is_up && m->state == RECOVERY_VERIFIED)
			doctor_add(f, DOCTOR_WARNING, "regions", "region_unreported", "{s:i}",
				   "region", r->region);
	}
}

/* Name what only hosts can deliver. After a recovery, exceptions name what the former hosts had. */
static void check_missing(const struct hqd *h, json_t *f)
{
	char entries[RELAYS_RANGE_BYTES], messages[RELAYS_RANGE_BYTES];

	for (uint32_t i = 0, n = 0; i < h->n_streams && n < MISSING_MAX; i++) {
		const struct hq_stream *s = h->streams[i];

		if ((!s->is_active && !recovery_is_restored(h->recovery)) ||
		    !relays_find_missing(h, s, entries, messages))
			continue;
		doctor_add(f, DOCTOR_PROBLEM, "stores", "store_history_missing",
			   "{s:s, s:i, s:s, s:s}", "store", s->code, "incarnation",
			   (int)s->incarnation, "entry_range", entries, "message_range", messages);
		n++;
	}
}

static void check_restored(const struct hqd *h, json_t *f)
{
	static const char *const codes[] = { NULL, "books_asking", "books_recovering",
					     "books_going_on" };
	struct names lacking = { .n = 0 }, unreported = { .n = 0 }, waiting = { .n = 0 };
	const struct recovery *m = h->recovery;
	json_int_t entries = 0, messages = 0;

	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];
		bool is_lacking = m->incarnations[i].is_unreported &&
				  s->asking.down_seq > s->down_end.seq &&
				  s->asking.pruned_seq <= s->down_end.seq;

		entries += (json_int_t)recovery_unbooked(m, i);
		messages += is_lacking ? (json_int_t)(s->asking.down_seq - s->down_end.seq) : 0;
		if (is_lacking)
			names_add(&lacking, s->code);
		else if (recovery_is_offline(m, i))
			names_add(&unreported, s->code);
		else if (m->incarnations[i].is_revocation_stored)
			continue; /* its entries wait on purpose, and `commands_stored` says so */
		else if (m->incarnations[i].redo_seq != 0 ||
			 ingest_stream_at(h->ingest, i)->wait.why != WAIT_NONE ||
			 (recovery_is_restored(m) && recovery_unbooked(m, i) > 0))
			names_add(&waiting, s->code);
	}
	if (m->state != RECOVERY_VERIFIED)
		doctor_add(f, DOCTOR_PROBLEM, "database", codes[m->state], "{s:I, s:I}", "entries",
			   entries, "messages", messages);
	check_awaited(h, f);
	check_missing(h, f);
	add_stores(f, true, "store_restored", &lacking);
	add_stores(f, recovery_needs_hosts(m), "store_unreported", &unreported);
	add_stores(f, true, "store_waits", &waiting);
}

static void check_versions(const struct hqd *h, json_t *f)
{
	struct names others = { .n = 0 };
	char name[32];

	for (size_t i = 0; i < HQ_MAX_REGIONS; i++) {
		const struct hq_region *r = &h->regions[i];

		snprintf(name, sizeof(name), "relay-%d", r->region);
		if (r->region != 0 && is_other_version(r->software))
			names_add(&others, name);
	}
	for (uint32_t i = 0; i < h->n_streams; i++) {
		const struct hq_stream *s = h->streams[i];

		if (s->is_active && s->node != 0 && is_other_version(s->software))
			names_add(&others, s->code);
	}
	doctor_add(f, others.n > 0 ? DOCTOR_WARNING : DOCTOR_OK, "versions",
		   others.n > 0 ? "versions_differ" : "versions_ok", "{s:s, s:i, s:s}", "version",
		   TRIB_VERSION, "nodes", others.n, "names", others.text);
}

/* A stop after a failure is reported until another upgrade is approved, or no host shows a failure. */
static void check_upgrade(json_t *f)
{
	const json_t *stop = json_object_get(fleet_summary(), "stop");
	const json_t *retrying = json_object_get(fleet_summary(), "retrying");

	if (json_object_get(stop, "failure") != NULL && fleet_count("failed") > 0)
		doctor_add(f, DOCTOR_WARNING, "versions", "upgrade_stopped", "{s:O, s:O, s:O}",
			   "version", json_object_get(stop, "version"), "host",
			   json_object_get(stop, "host"), "failure",
			   json_object_get(stop, "failure"));
	for (size_t i = 0; i < json_array_size(retrying); i++) {
		const json_t *row = json_array_get(retrying, i);

		doctor_add(f, DOCTOR_WARNING, "versions", "upgrade_retrying",
			   "{s:O, s:O, s:O, s:O}", "version", json_object_get(row, "target"),
			   "nodes", json_object_get(row, "hosts"), "names",
			   json_object_get(row, "names"), "failure",
			   json_object_get(row, "failure"));
	}
}

/* Find addresses such as 0.0.0.0 among those that HQ gives to relays: nobody can connect to
 * them. */
static void check_advertised(const struct hqd *h, json_t *f)
{
	const char *const reported[] = { h->advertise, h->advertise_enroll };
	static const char *const keys[] = { "advertise", "advertise_enroll" };

	for (size_t i = 0; i < 2; i++)
		if (reported[i] != NULL &&
		    (strstr(reported[i], "0.0.0.0") != NULL ||
		     strstr(reported[i], "[::]") != NULL || strchr(reported[i], '*') != NULL))
			doctor_add(f, DOCTOR_WARNING, "regions", "advertise_missing", "{s:s, s:s}",
				   "key", keys[i], "endpoint", reported[i]);
}

/* A public address may lead here through a router, but a private one that this machine lacks is an old one. With
 * failover, the address moves between the machines. */
static void check_own_address(const struct hqd *h, json_t *f)
{
	char why[HTTP_ERROR_BYTES];
	struct in6_addr numeric;
	struct endpoint e;

	if (h->has_failover || h->advertise == NULL || endpoint_parse(h->advertise, &e) < 0 ||
	    (inet_pton(AF_INET, e.host, &numeric) != 1 &&
	     inet_pton(AF_INET6, e.host, &numeric) != 1))
		return;
	if (tls_ca_permits(e.host) && http_server_try(e.host, 0, why) < 0 && errno == EADDRNOTAVAIL)
		doctor_add(f, DOCTOR_WARNING, "regions", "address_changed", "{s:s}", "host",
			   e.host);
}

static void check_booking(const struct hqd *h, json_t *f)
{
	const char *refusal = book_refusal(h->book);
	struct names stopped = { .n = 0 };

	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (ingest_stream_at(h->ingest, i)->stop == STOP_REFUSED)
			names_add(&stopped, h->streams[i]->code);
	}
	if (refusal != NULL)
		doctor_add(f, DOCTOR_PROBLEM, "database", "booking_refused", "{s:s}", "detail",
			   refusal);
	if (stopped.n > 0)
		doctor_add(f, DOCTOR_PROBLEM, "stores", "booking_stopped", "{s:i, s:s}", "stores",
			   stopped.n, "names", stopped.text);
}

static void finish(struct examination *e)
{
	const struct hqd *h = e->daemon;
	bool has_texts = call_is(api_caller(e->http)->call, "with", "texts");

	doctor_disk_examine(h, e->findings);
	standby_examine(e->findings);
	if (h->is_ready) {
		check_booking(h, e->findings);
		(void)api_examine_proof(h, e->findings);
		api_examine_backup(h, e->findings);
		api_examine_replica(e->findings);
		api_examine_archive(h, e->findings);
		check_advertised(h, e->findings);
		check_own_address(h, e->findings);
		check_clocks(h, e->findings);
		check_regions(h, e->findings);
		check_stores(h, e->findings);
		hosted_examine(h, e->findings);
		check_restored(h, e->findings);
		check_rules(h, e->findings);
		check_versions(h, e->findings);
		check_upgrade(e->findings);
		api_examine_limits(h, e->findings);
		doctor_alerts_examine(h, e->findings);
	}
	for (size_t i = 0; has_texts && i < json_array_size(e->findings); i++)
		finding_text_add_both(json_array_get(e->findings, i));
	if (has_texts)
		doctor_alerts_add_others(h, e->findings);
	examination_end(e, "hq", "");
}

static void check_crm(struct examination *e)
{
	api_examine_crm(e, finish);
}

/* ---- this machine ---- */

static void check(struct examination *e)
{
	const struct hqd *h = e->daemon;
	const char *dir = h->data_dir;

	doctor_check_room(e->findings, dir, daemon_hq.reserve_bytes, daemon_hq.stops);
	doctor_check_sync(e->findings, dir, &e->sync);
	if (doctor_check_secrets(e->findings, dir, daemon_hq.secrets))
		doctor_add(e->findings, DOCTOR_OK, "keys", "keys_ok", "{s:s}", "dir", dir);
	doctor_check_listener(e->findings, &h->tls, dir);
	if (!weak_passwords_has_dictionary())
		doctor_add(e->findings, DOCTOR_PROBLEM, "passwords", "dictionary_missing", NULL);
	api_examine_books(e, check_crm);
}

void call_examine(struct call *c)
{
	examination_begin(c->h->loop, c->h->data_dir, c->req, check, c->h);
}
