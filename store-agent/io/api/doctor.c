/* GET /v1/doctor: the agent examines itself. common/io/doctor/finding_texts_*.c explain its
 * findings; routes.c calls it. */
#include "common/io/doctor/doctor.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "common/io/date.h"
#include "common/io/doctor/daemons.h"
#include "common/io/doctor/doctor_clocks.h"
#include "common/io/doctor/examination.h"
#include "common/io/http/api_error.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"
#include "store-agent/io/uplink/uplink.h"

#define EXPIRY_NEAR_MS (INT64_C(30) * 24 * 3600 * 1000)
#define LAG_MS (10 * 60 * 1000) /* an entry may take this long to be booked */

/* What the levels of trouble stop; see agent_gate.c. */
static const char *const stops[] = { "sales", "sales", "top_ups", "all" };

static void check_disk(const struct store *s, json_t *f)
{
	const struct agent_disk *d = &s->agent->disk;
	const char *code = "disk_low";
	struct stat st;

	if (d->level == 0) {
		doctor_check_room(f, s->data_dir, d->reserve_bytes, stops[0]);
		return;
	}
	if (d->free_bytes > d->reserve_bytes + d->reserve_bytes / 4)
		code = "disk_used_up"; /* U5 or U6 of agent_disk.h */
	doctor_add(f, DOCTOR_PROBLEM, "disk", code, "{s:I, s:I, s:s, s:s, s:o*}", "free_bytes",
		   (json_int_t)d->free_bytes, "reserve_bytes", (json_int_t)d->reserve_bytes,
		   "stops", stops[d->level], "dir", s->data_dir, "device",
		   stat(s->data_dir, &st) == 0 ? json_integer((json_int_t)st.st_dev) : NULL);
}

static size_t add_clock(struct doctor_clock *list, size_t n, enum doctor_clock_of of,
			const char *name, int64_t shown_ms, const struct uplink *u)
{
	int64_t since_ms = (int64_t)(clock_monotonic_ms() - u->clocks_at_ms);

	if (shown_ms == 0)
		return n;
	list[n] = (struct doctor_clock){ of, name, shown_ms + since_ms - clock_wall_ms() };
	return n + 1;
}

/* Compare our clock with those above us. */
static void check_clocks(const struct store *s, json_t *f, bool is_own_reported)
{
	const struct uplink *u = s->uplink;
	struct doctor_clock list[4] = { { DOCTOR_CLOCK_OF_STORE, s->identity.agent.store, 0 } };
	char region[16];
	size_t n = 1;

	snprintf(region, sizeof(region), "%d", s->agent->region);
	n = add_clock(list, n, DOCTOR_CLOCK_OF_RELAY, region, u->relay_ms, u);
	n = add_clock(list, n, DOCTOR_CLOCK_OF_HQ, "", u->hq_ms, u);
	n = add_clock(list, n, DOCTOR_CLOCK_OF_DATABASE, "", u->database_ms, u);
	doctor_check_clocks(f, list, n, is_own_reported);
}

/* For how many business days nothing was written, by the clock of the host; *ret_last: the last day
 * before them. 0: there is no such gap. After a gap that never was, the clock is ahead. */
static int32_t days_without_entries(const struct store *s, int64_t now, int32_t *ret_last)
{
	const struct agent *a = s->agent;
	int32_t today = agent_business_day(now, time_zone_offset_min(now), a->cutoff_min);
	int32_t last = a->days.last < today ? a->days.last : journal_day_before(s->journal, today);

	*ret_last = last;
	return last != INT32_MIN ? today - last - 1 : 0;
}

static void check_clock(const struct store *s, json_t *f)
{
	static const char *const codes[] = {
		[AGENT_CLOCK_OFF_RELAY] = "clock_off_relay",
		[AGENT_CLOCK_BEFORE_CERTIFICATE] = "clock_before_certificate",
		[AGENT_CLOCK_BEFORE_MESSAGE] = "clock_before_message",
		[AGENT_CLOCK_BEFORE_ENTRY] = "clock_before_entry",
		[AGENT_CLOCK_AFTER_ENTRY] = "clock_after_entry",
	};
	const struct agent_clock *c = &s->agent->clock;
	int64_t off_ms = c->off_ms, now = clock_wall_ms();
	bool is_reported = c->why != AGENT_CLOCK_BELIEVED;
	char last[DATE_TEXT_BYTES];
	int32_t last_day;

	if (is_reported) {
		if (c->why == AGENT_CLOCK_AFTER_ENTRY) /* report how long ago the last entry was */
			off_ms += AGENT_CLOCK_OFFLINE_MS;
		doctor_add(f, c->level > 0 ? DOCTOR_PROBLEM : DOCTOR_WARNING, "clock",
			   codes[c->why], "{s:I, s:o, s:i, s:s}", "off_ms", (json_int_t)off_ms,
			   "clock_at", api_time(now), "utc_offset_min",
			   (int)time_zone_offset_min(now), "stops", stops[c->level]);
	} else if (!store_clock_offset(s, &off_ms) && days_without_entries(s, now, &last_day) > 0) {
		is_reported = true;
		date_format(last_day, last);
		doctor_add(f, DOCTOR_WARNING, "clock", "clock_gap", "{s:o, s:s}", "clock_at",
			   api_time(now), "day", last);
	}
	check_clocks(s, f, is_reported);
	if (s->unknown_zone[0] != '\0')
		doctor_add(f, DOCTOR_WARNING, "clock", "zone_unknown", "{s:s}", "zone",
			   s->unknown_zone);
}

static void check_link(const struct store *s, json_t *f)
{
	const struct agent *a = s->agent;

	if (a->link == AGENT_LINK_HALTED) { /* check_journal() reports why */
		doctor_add(f, DOCTOR_PROBLEM, "link", "link_halted", "{s:s, s:s}", "above", "relay",
			   "endpoint", link_client_endpoint(s->uplink->client));
		return;
	}
	doctor_check_link(f, &(struct doctor_uplink){
				     .above = "relay",
				     .client = s->uplink->client,
				     .is_open = agent_is_linked(a, clock_monotonic_ms()),
				     .is_stalled = a->is_stalled && a->relayed_seq <= a->booked_seq,
				     .since_ms = store_since_ms(s, &a->uplink_since),
				     .refused = s->uplink->refused });
}

static bool read_time(void *ctx, const struct position *at, const uint8_t *bytes, size_t len)
{
	Trib__V1__Entry *e = trib__v1__entry__unpack(NULL, len, bytes);
	(void)at;

	if (e == NULL)
		return false;
	*(int64_t *)ctx = e->wall_ms;
	trib__v1__entry__free_unpacked(e, NULL);
	return false;
}

/* How much HQ has not booked yet, and how long the oldest of it has waited. */
static void check_lag(struct store *s, json_t *f)
{
	const struct agent *a = s->agent;
	uint64_t n = a->durable.seq - a->booked_seq, first = a->booked_seq + 1;
	enum doctor_state state = DOCTOR_OK;
	const char *code = n > 0 ? "lag_under_way" : "lag_none";
	int64_t since_ms = 0, waits_ms;

	if (n > 0)
		journal_each_entry(s->journal, first, first, read_time, &since_ms);
	waits_ms = since_ms > 0 ? store_time_ms(s) - since_ms : 0;
	if (a->is_stalled) {
		state = DOCTOR_PROBLEM;
		code = "lag_stalled";
	} else if (waits_ms > LAG_MS) {
		state = DOCTOR_WARNING;
		code = "lag_waits";
	}
	doctor_add(f, state, "lag", code, "{s:I, s:I, s:I, s:I}", "stored",
		   (json_int_t)a->durable.seq, "unbooked", (json_int_t)n, "unsent",
		   (json_int_t)(a->durable.seq - a->relayed_seq), "waits_ms",
		   (json_int_t)(waits_ms > 0 ? waits_ms : 0));
	if (s->uplink->quarantined > 0)
		doctor_add(f, DOCTOR_PROBLEM, "lag", "lag_quarantined", "{s:I, s:I}", "quarantined",
			   (json_int_t)s->uplink->quarantined, "stored",
			   (json_int_t)a->durable.seq);
}

/* Whether a start would succeed with what is on the disk now. */
static void check_keys(const struct store *s, json_t *f)
{
	char path[sizeof(s->data_dir) + sizeof(MEMBER_KEY_FILE) + 1], err[IDENTITY_ERROR_BYTES];
	struct identity id;

	if (doctor_check_secrets(f, s->data_dir, daemon_store.secrets)) {
		if (identity_load(s->data_dir, &id, err) == 0)
			doctor_add(f, DOCTOR_OK, "keys", "keys_ok", "{s:s}", "dir", s->data_dir);
		else
			doctor_add(f, DOCTOR_PROBLEM, "keys", "keys_unsound", "{s:s, s:s}", "dir",
				   s->data_dir, "detail", err);
		identity_wipe(&id);
	}
	snprintf(path, sizeof(path), "%s/%s", s->data_dir, MEMBER_KEY_FILE);
	if (s->members->keys.state == MEMBER_KEY_LOST)
		doctor_add(f, DOCTOR_PROBLEM, "keys", "member_key_lost", "{s:s}", "file", path);
	else if (s->members->keys.state == MEMBER_KEY_READY)
		doctor_add(f, DOCTOR_OK, "keys", "member_key_copy", "{s:s}", "file", path);
}

static void check_journal(const struct store *s, json_t *f)
{
	const struct agent *a = s->agent;
	enum doctor_state state = DOCTOR_PROBLEM;
	const char *code = "journal_ok";
	bool needs_operator = s->uplink->next.state ==
			      TRIB__V1__INCARNATION_STATE__INCARNATION_NEEDS_OPERATOR;

	if (a->is_salvaged)
		code = needs_operator ? "journal_salvage_needs_operator" : "journal_salvaged";
	else if (needs_operator)
		code = "journal_needs_operator";
	else if (agent_needs_next_incarnation(a))
		code = "journal_rolled_back";
	else if (a->is_fenced)
		code = "journal_fenced";
	else if (s->scan.damaged_page != 0)
		code = "journal_page_damaged";
	else if (a->down.is_forked)
		code = "journal_down_fork";
	else if (a->is_degraded)
		code = "journal_relay_disagrees";
	else if (a->is_history_awaited)
		code = "journal_history_awaited";
	else
		state = DOCTOR_OK;
	doctor_add(f, state, "journal", code, "{s:s, s:I, s:i}", "host", s->uplink->run.name,
		   "stored", (json_int_t)a->durable.seq, "incarnation", (int)a->id.incarnation);
}

static void check_lanes(const struct store *s, json_t *f)
{
	const struct lanes *l = &s->api->lanes;
	int called = 0;

	for (size_t i = 0; i < l->n; i++)
		called += l->list[i].has_called;
	doctor_add(f, l->n > 0 ? DOCTOR_OK : DOCTOR_WARNING, "lanes",
		   l->n == 0   ? "lanes_none" :
		   called == 0 ? "lanes_idle" :
				 "lanes_ok",
		   "{s:i, s:i, s:i}", "lanes", (int)l->n, "called", called, "idle",
		   (int)l->n - called);
}

static void check_ca(const struct store *s, const struct tls_listener *l, json_t *f)
{
	switch (l->ca_state) {
	case TLS_CA_UNUSED:
		break;
	case TLS_CA_NOT_PRIVATE:
		doctor_add(f, DOCTOR_WARNING, "lan", "lan_ca_not_private", "{s:s}", "url", l->url);
		break;
	case TLS_CA_FAILED:
		doctor_add(f, DOCTOR_PROBLEM, "lan", "lan_ca_failed", "{s:s, s:s, s:s}", "url",
			   l->url, "detail", l->ca_failure, "dir", s->data_dir);
		break;
	case TLS_CA_OK:
		doctor_add(f, DOCTOR_OK, "lan", "lan_ca_ok", "{s:s, s:s}", "url", l->url,
			   "fingerprint", l->ca.fingerprint);
		break;
	}
}

/* A listener on the store's network. */
static void check_lan(const struct store *s, const struct tls_listener *l, json_t *f)
{
	int64_t now = store_time_ms(s), left_ms = l->certificate.expires_ms - now;
	enum doctor_state state = DOCTOR_WARNING;
	const char *code = "lan_ok";

	if (l->url[0] == '\0')
		return;
	if (tls_listener_lacks_address(l)) {
		state = DOCTOR_PROBLEM;
		code = "lan_address_missing";
	} else if (l->certificate.begins_ms > now && s->agent->clock.level == 0) {
		state = DOCTOR_PROBLEM;
		code = "lan_not_begun";
	} else if (left_ms <= 0) {
		state = DOCTOR_PROBLEM;
		code = l->certificate.is_ours ? "lan_expired" : "lan_expired_own";
	} else if (left_ms < EXPIRY_NEAR_MS) {
		code = l->certificate.is_ours ? "lan_expires" : "lan_expires_own";
	} else if (l->lacks_name) {
		code = "lan_lacks_name";
	} else {
		state = DOCTOR_OK;
	}
	doctor_add(f, state, "lan", code, "{s:s, s:o, s:o, s:s, s:s}", "url", l->url, "begins_at",
		   api_time(l->certificate.begins_ms), "expires_at",
		   api_time(l->certificate.expires_ms), "dir", s->data_dir, "address",
		   l->address != NULL ? l->address : "*");
	check_ca(s, l, f);
}

/* The host cannot know how a till checks the certificate. It only sees that the till has not got through. */
static void check_tills_with_ca(const struct store *s, json_t *f)
{
	const struct tls_listener *lan = &s->api->listeners.lan;
	const struct lanes *l = &s->api->lanes;
	int unused = 0;

	for (size_t i = 0; i < l->n; i++)
		unused += !l->list[i].is_counter && !l->list[i].has_called;
	if (lan->ca.certificate != NULL && unused > 0)
		doctor_add(f, DOCTOR_WARNING, "lan", "lan_ca_tills", "{s:s, s:i}", "url", lan->url,
			   "tills", unused);
}

struct printer_list {
	struct store *store;
	size_t n;
	struct printer *list[PRINTERS_MAX];
};

static void add_printer(void *ctx, int32_t place)
{
	struct printer_list *l = ctx;
	struct printer *p = printers_find(l->store, place);

	for (size_t i = 0; i < l->n; i++) {
		if (l->list[i] == p)
			return;
	}
	if (p != NULL)
		l->list[l->n++] = p;
}

/* The printers of all places, each once. */
static struct printer_list list_printers(struct store *s)
{
	struct printer_list l = { .store = s };

	add_printer(&l, PLACE_STORE);
	journal_each_printer(s->journal, add_printer, &l);
	return l;
}

/* How the printer's last job ended. */
static void check_printer(const struct store *s, const struct printer *p, json_t *f)
{
	const char *code = "printer_off";

	if (!s->api->counter.is_on)
		code = "printer_unused";
	else if (p->error == 0)
		code = "printer_ok";
	else if (p->at.socket_len == 0 &&
		 (p->error == ENOENT || p->error == EACCES || p->error == EPERM))
		code = "printer_hidden";
	doctor_add(f, s->api->counter.is_on && p->error == 0 ? DOCTOR_OK : DOCTOR_WARNING,
		   "printer", code, "{s:s, s:s}", "printer", p->at.name, "detail",
		   p->error != 0 ? strerror(p->error) : "");
}

static void check_rules(const struct store *s, json_t *f)
{
	const Trib__V1__RuleSet *rules = agent_rules_at(s->agent, store_time_ms(s));
	bool has_some = rules != NULL && rules->version > 0;

	if (s->rules.refused != 0) {
		doctor_add(f, DOCTOR_WARNING, "rules", "rules_refused", "{s:I, s:I}",
			   "rules_version", (json_int_t)(has_some ? rules->version : 0), "refused",
			   (json_int_t)s->rules.refused);
		return;
	}
	doctor_add(f, has_some ? DOCTOR_OK : DOCTOR_WARNING, "rules",
		   has_some ? "rules_ok" : "rules_none", "{s:I}", "rules_version",
		   (json_int_t)(rules != NULL ? rules->version : 0));
}

static void check(struct examination *e)
{
	struct store *s = e->daemon;
	const struct printer_list printers = list_printers(s);
	json_t *f = e->findings;

	turn_end(s); /* so that "stored" is up to date */
	check_disk(s, f);
	doctor_check_sync(f, s->data_dir, &e->sync);
	daemon_check_damage(f, &daemon_store, s->data_dir);
	check_clock(s, f);
	check_keys(s, f);
	check_link(s, f);
	check_lag(s, f);
	check_journal(s, f);
	check_rules(s, f);
	check_lanes(s, f);
	check_lan(s, &s->api->listeners.lan, f);
	check_lan(s, &s->api->listeners.counter, f);
	check_tills_with_ca(s, f);
	for (size_t i = 0; i < printers.n; i++)
		check_printer(s, printers.list[i], f);
	answer_headers(s, e->http);
	examination_end(e, "store", s->identity.agent.store);
}

/* `ctx` counts the calls that are still to come. */
static void on_printer_tried(const struct printer_client *client, int error)
{
	struct store *s = client->store;
	size_t *n_left = client->ctx;

	(void)error;
	if (--*n_left > 0)
		return;
	free(n_left);
	examination_begin(s->loop, s->data_dir, client->http, check, s);
}

/* Printers that are idle are tried first. A busy one could keep the doctor waiting. */
void handle_doctor(struct call *call)
{
	const struct printer_list l = list_printers(call->store);
	size_t *n_left = xmalloc(sizeof(*n_left));
	const struct printer_client client = {
		.done = on_printer_tried, .store = call->store, .http = call->http, .ctx = n_left
	};

	*n_left = l.n + 1;
	for (size_t i = 0; i < l.n; i++) {
		if (l.list[i]->n_jobs > 0 || printer_submit(l.list[i], NULL, &client) < 0)
			--*n_left;
	}
	on_printer_tried(&client, 0);
}
