#include "store-agent/daemon.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>

#include "common/io/log.h"
#include "common/io/sqlite/damage.h"
#include "common/io/time_zone.h"
#include "store-agent/effects.h"
#include "store-agent/io/members/members.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/journal/journal_orders.h"
#include "store-agent/io/journal/journal_salvage.h"
#include "store-agent/io/turn/next_dir.h"

#define MAINTAIN_MS (10 * 60 * 1000)
#define ZONE_MS (60 * 1000)
#define DAY_MIN INT64_C(1440)
#define KEEP_S 1.0
#define LOOK_S 0.05 /* between looks at accounts, while there are more */

static void arm_tick(struct daemon *d)
{
	const struct store *s = &d->store;
	uint64_t now = clock_monotonic_ms();
	uint64_t core_at = agent_deadline_ms(s->agent), batch_at = uplink_deadline_ms(s, now);
	uint64_t at = batch_at < core_at ? batch_at : core_at;
	double after = at == AGENT_NEVER ? 60. : at > now ? (double)(at - now) / 1000. : 0.;

	if (after > KEEP_S && acks_has_to_write(s))
		after = KEEP_S;
	if (after > LOOK_S && d->is_looking)
		after = LOOK_S;
	ev_timer_stop(s->loop, &d->tick);
	ev_timer_set(&d->tick, after, 0.);
	ev_timer_start(s->loop, &d->tick);
}

/* Write the acks that no transaction has taken along yet, in one of their own. */
static void keep_acks(struct store *s)
{
	acks_write(s);
	(void)!turn_commit(s); /* if the disk is full, a later tick tries again */
}

/* Take in new rules for the store's time zone, or a zone that this machine has learnt to know. */
static void refresh_zone(struct daemon *d)
{
	uint64_t now = clock_monotonic_ms();

	if (now < d->zone_ms + ZONE_MS)
		return;
	d->zone_ms = now;
	if (time_zone_refresh()) {
		log_event(LOG_LEVEL_NOTICE, "time_zone_changed", "utc_offset_min=%d",
			  (int)time_zone_offset_min(store_time_ms(&d->store)));
		store_load_rules(&d->store); /* they begin by the local time */
	}
	if (d->store.unknown_zone[0] != '\0' && time_zone_set(d->store.unknown_zone) == 0) {
		store_load_settings(&d->store);
		store_load_rules(&d->store);
	}
}

/* A target is due from the first cut-off after its arrival. */
static void check_upgrade(struct store *s)
{
	uint64_t now = clock_monotonic_ms();
	int32_t offset_min, today;
	int64_t wall_ms;

	if (now < s->upgrade.next_check_ms)
		return;
	s->upgrade.next_check_ms = now + UPGRADE_CHECK_MS;
	wall_ms = store_time_ms(s);
	offset_min = time_zone_offset_min(wall_ms);
	today = agent_business_day(wall_ms, offset_min, s->agent->cutoff_min);
	upgrade_request_update(&s->upgrade, wall_ms,
			       (today * DAY_MIN + s->agent->cutoff_min - offset_min) * 60000);
}

static struct listeners_site site_of(const struct daemon *d)
{
	const struct store *s = &d->store;

	return (struct listeners_site){
		.data_dir = s->data_dir,
		.store = s->identity.agent.store,
		.wall_ms = s->agent->clock.level == 0 ? store_time_ms(s) : 0,
		.has_lanes = d->api.lanes.n > 0,
	};
}

static void renew_certificate(struct daemon *d)
{
	const struct listeners_site site = site_of(d);

	if (site.wall_ms >= d->certificate_ms && site.wall_ms < d->certificate_ms + MAINTAIN_MS)
		return;
	d->certificate_ms = site.wall_ms;
	listeners_renew(&d->api.listeners, &site);
}

/* Refusals are kept for 90 days. A clock that is ahead must not make them older, so we forget some only
 * while the relay confirms the time. */
static int maintain(struct daemon *d, int64_t now)
{
	struct store *s = &d->store;

	return journal_maintain(s->journal, agent_clock_is_confirmed(&s->agent->clock) ? now : 0);
}

static void on_tick(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct daemon *d = w->data;
	struct store *s = &d->store;
	struct agent_event ev = { .kind = AGENT_EV_TICK };
	int64_t now = store_time_ms(s);
	int r;
	(void)loop;
	(void)revents;

	(void)store_step(s, &ev);
	if (!journal_has_writes(s->journal) && acks_has_to_write(s))
		keep_acks(s);
	d->is_looking = holdings_run_look(s);
	if (now - d->maintained_ms > MAINTAIN_MS || now < d->maintained_ms) {
		r = maintain(d, now);
		if (r == 0) /* otherwise the next tick tries again */
			d->maintained_ms = now;
		else if (r == ERR_FULL)
			disk_saw_full(s, "maintain");
		store_load_rules(s);
	}
	arm_tick(d);
}

static void stop_when_done(struct daemon *d)
{
	if (listeners_pending(&d->api.listeners) == 0)
		ev_break(d->store.loop, EVBREAK_ALL);
}

/* True: the daemon is to reopen, and then salvages the journal. */
static bool begin_repair(struct store *s)
{
	char note[64];

	if (s->scan.damaged_page == 0 ||
	    !agent_can_repair(s->agent, s->uplink->hq_offline_ms == 0,
			      store_time_ms(s) -
				      store_entry_date(s->journal, s->agent->durable.seq).wall_ms) ||
	    !disk_fits_salvage(s))
		return false;
	damage_note_page(s->scan.db, s->scan.damaged_page);
	return damage_read(s->data_dir, JOURNAL_FILE, note, sizeof(note));
}

/* End the turn before the loop sleeps: commit once, send the answers, then batches to the relay. */
static void on_prepare(struct ev_loop *loop, ev_prepare *w, int revents)
{
	struct daemon *d = w->data;
	struct store *s = &d->store;
	bool has_more;

	(void)loop;
	(void)revents;

	/* A busy store that is offline has no ticks, since each turn postpones the next tick. */
	renew_certificate(d);
	refresh_zone(d);
	check_upgrade(s);
	has_more = holdings_run_step(s);
	has_more |= !d->is_stopping && queue_sender_step(s);
	has_more |= !d->is_stopping && order_runner_step(s);
	turn_end(s);
	if (s->acks.is_proof_new) /* if the disk is full, on_tick() tries again */
		keep_acks(s);
	if (d->is_stopping)
		uplink_expedite(s);
	has_more |= uplink_pump(s);
	availability_measure(s);
	if (has_more || s->agent->n_pending > 0) { /* more to do: do not sleep */
		ev_timer_stop(s->loop, &d->tick);
		ev_timer_set(&d->tick, 0., 0.);
		ev_timer_start(s->loop, &d->tick);
	} else {
		arm_tick(d);
	}
	if (!d->is_stopping && (d->uplink.next.is_complete || begin_repair(s))) {
		d->is_stopping = d->is_to_reopen = true;
		listeners_drain(&d->api.listeners);
	}
	if (d->is_stopping)
		stop_when_done(d);
}

static void on_signal(struct ev_loop *loop, ev_signal *w, int revents)
{
	struct daemon *d = w->data;
	(void)loop;
	(void)revents;

	log_event(LOG_LEVEL_NOTICE, "stopping", "signal=%d", w->signum);
	d->is_stopping = true;
	d->is_to_reopen = false;
	listeners_drain(&d->api.listeners);
}

static void watch(struct daemon *d)
{
	struct ev_loop *loop = d->store.loop;

	ev_prepare_init(&d->prepare, on_prepare);
	d->prepare.data = d;
	ev_prepare_start(loop, &d->prepare);
	ev_timer_init(&d->tick, on_tick, 1., 0.);
	d->tick.data = d;
	ev_timer_start(loop, &d->tick);
	ev_signal_init(&d->sigterm, on_signal, SIGTERM);
	ev_signal_init(&d->sigint, on_signal, SIGINT);
	d->sigterm.data = d;
	d->sigint.data = d;
	ev_signal_start(loop, &d->sigterm);
	ev_signal_start(loop, &d->sigint);
}

/* CR1: a restart must not renew ONLINE's daily limit. */
static void count_payments(struct store *s, int32_t day)
{
	struct agent_day range;

	journal_day(s->journal, day, &range);
	for (uint64_t seq = range.first_seq; seq <= range.last.seq; seq++) {
		const Trib__V1__Entry *e =
			journal_own_entry(s->journal, s->agent->id.incarnation, seq);

		if (e != NULL && e->business_day == day)
			agent_online_count(s->agent, e);
	}
}

static int open_agent(struct store *s, const struct settings *settings, char *err)
{
	struct agent_resume resume = { .wall_ms = clock_wall_ms(),
				       .now_ms = clock_monotonic_ms(),
				       .disk_reserve_bytes = settings->disk_reserve_bytes,
				       .online_wait_ms = settings->online_wait_ms,
				       .online_top_ups_max = settings->online_top_ups_max };
	struct entry_date last;
	uint8_t booked_head[HEAD_BYTES], proof_head[HEAD_BYTES];

	s->agent = malloc(sizeof(*s->agent));
	if (s->agent == NULL) {
		snprintf(err, STORE_ERROR_BYTES, "out of memory");
		return ERR_IO;
	}
	randombytes_buf(&resume.entropy, sizeof(resume.entropy));
	journal_know(s->journal, &s->identity.agent);
	journal_end(s->journal, &resume.journal);
	journal_down_end(s->journal, &resume.down);
	last = store_entry_date(s->journal, resume.journal.seq);
	resume.business_day = last.business_day;
	journal_sealed_days(s->journal, &resume.sealed);
	resume.entry_wall_ms = last.wall_ms;
	resume.certificate_ms = journal_get_int(s->journal, STORE_SIGNED_MS, s->identity.issued_ms);
	resume.verified_ms = journal_get_int(s->journal, STORE_VERIFIED_MS, 0);
	resume.booked = uplink_kept(s, ACKS_BOOKED, booked_head);
	resume.proof = uplink_kept(s, ACKS_PROOF, proof_head);
	resume.relayed_seq = (uint64_t)journal_get_int(s->journal, "relayed", 0);
	resume.is_salvaged = journal_loss(s->journal) != NULL;
	agent_init(s->agent, &s->identity.agent, &resume);
	if (agent_is_online_store(s->agent) && last.business_day != INT32_MIN &&
	    !resume.is_salvaged)
		count_payments(s, last.business_day);
	if (s->agent->is_rolled_back && !resume.is_salvaged)
		log_event(LOG_LEVEL_CRITICAL, "journal_rolled_back",
			  "own_seq=%llu booked=%llu proof=%llu",
			  (unsigned long long)resume.journal.seq,
			  (unsigned long long)resume.booked.at.seq,
			  (unsigned long long)resume.proof.at.seq);
	s->acks.relayed_written = (int64_t)s->agent->relayed_seq;
	formats_start(s);
	store_load_settings(s);
	store_load_rules(s);
	return 0;
}

static int open_listeners(struct daemon *d, const struct settings *settings, char *err)
{
	struct store *s = &d->store;
	const struct http_handler handler = { .on_request = routes_on_request,
					      .ctx = s,
					      .may_be_large = routes_may_be_large };
	char why[LISTENERS_ERROR_BYTES];
	const struct listeners_site site = site_of(d);
	int r = listeners_open(&d->api.listeners, s->loop, &settings->listen, &site, &handler, why);

	if (r < 0)
		snprintf(err, STORE_ERROR_BYTES, "%s", why);
	return r;
}

static int open_members(struct daemon *d, char *err)
{
	struct store *s = &d->store;
	uint8_t sealed[MEMBER_SEALED_BYTES];
	bool has_any = journal_any_member(s->journal, sealed);

	return member_keys_load(&d->members.keys, s->data_dir, has_any ? sealed : NULL, err);
}

static int open_journal(struct store *s, char *err)
{
	const struct identity *id = &s->identity;
	struct log_value v;
	int r = (s->formats.is_on_trial ? journal_open_on_trial : journal_open)(
		s->data_dir, id->payload, id->payload_len, &s->journal, err);

	if (r != ERR_DAMAGED)
		return r;
	log_event(LOG_LEVEL_CRITICAL, "journal_damaged", "why=%s", log_quote(&v, err));
	disk_init(s, 0); /* removes the ballast, whose space the salvage may need */
	r = journal_salvage(s->data_dir, id->payload, id->payload_len, err);
	return r < 0 ? r :
		       journal_open(s->data_dir, id->payload, id->payload_len, &s->journal, err);
}

int daemon_open(struct daemon *d, struct ev_loop *loop, const struct settings *settings, char *err)
{
	struct store *s = &d->store;
	int r;

	s->loop = loop;
	s->run_effect = effects_run;
	s->uplink = &d->uplink;
	s->members = &d->members;
	s->api = &d->api;
	snprintf(s->data_dir, sizeof(s->data_dir), "%s", settings->data_dir);
	requests_init(&d->api.requests);
	envelope_reader_init(&d->uplink.reader);
	verify_init(s);
	day_close_init(s);
	unanswered_init(s);
	holdings_run_init(&s->holdings);
	formats_init(&s->formats, settings->upgrade_status);
	r = next_dir_enter(s->data_dir, err);
	upgrade_request_init(&s->upgrade, s->data_dir, settings->upgrade_status);
	if (r == 0)
		r = identity_load(s->data_dir, &s->identity, err);
	if (r == 0)
		r = open_journal(s, err);
	if (r == 0) /* the journal is locked, so the ballast file is ours too */
		disk_init(s, settings->disk_reserve_bytes);
	if (r == 0)
		r = lanes_init(&d->api.lanes, s->data_dir, s->journal, settings->lane_rate, err);
	if (r == 0)
		r = open_members(d, err);
	if (r == 0)
		r = open_agent(s, settings, err);
	if (r == 0)
		r = uplink_open(s, settings->relay, err);
	if (r == 0 && (r = pin_worker_create(loop, &d->api.pins)) < 0)
		snprintf(err, STORE_ERROR_BYTES, "cannot start a thread");
	if (r == 0 && (r = counter_init(s, settings)) < 0)
		snprintf(err, STORE_ERROR_BYTES, "cannot start a thread");
	if (r == 0) {
		daemon_metrics_init(d);
		r = open_listeners(d, settings, err);
	}
	if (r < 0) {
		daemon_close(d);
		return r;
	}
	if (!agent_needs_next_incarnation(s->agent))
		next_dir_drop(s->data_dir);
	d->maintained_ms = store_time_ms(s);
	watch(d);
	disk_start(s);
	page_scan_start(&s->scan, loop, journal_database(s->journal), false);
	member_sync_start(s);
	payment_sender_start(s);
	order_runner_start(s);
	printers_start(s, &settings->printer);
	log_event(LOG_LEVEL_NOTICE, "started", "store=%s incarnation=%u seq=%llu port=%u",
		  s->identity.agent.store, s->identity.agent.incarnation,
		  (unsigned long long)s->agent->durable.seq,
		  (unsigned)listeners_port(&d->api.listeners));
	return 0;
}

void daemon_close(struct daemon *d)
{
	struct store *s = &d->store;

	if (s->journal != NULL && s->agent != NULL) {
		turn_end(s);
		if (acks_has_to_write(s))
			keep_acks(s);
	}
	member_sync_stop(s);
	payment_sender_stop(s);
	verify_finish(s);
	ev_timer_stop(s->loop, &d->api.stock.timer);
	day_close_finish(s);
	unanswered_finish(s);
	pin_worker_destroy(d->api.pins);
	counter_finish(&d->api.counter);
	printers_stop(s);
	ev_prepare_stop(s->loop, &d->prepare);
	ev_timer_stop(s->loop, &d->tick);
	disk_stop(s);
	page_scan_stop(&s->scan, s->loop);
	formats_stop(s);
	ev_signal_stop(s->loop, &d->sigterm);
	ev_signal_stop(s->loop, &d->sigint);
	listeners_close(&d->api.listeners);
	uplink_close(s);
	queue_sender_finish(&d->api.sender);
	order_runner_finish(s);
	journal_close(s->journal);
	rule_cache_finish(&s->rules);
	quotes_finish(&d->api.quotes);
	writer_finish(&d->api.text);
	writer_finish(&d->api.today);
	identity_wipe(&s->identity);
	member_keys_wipe(&d->members.keys);
	free(s->agent);
}
