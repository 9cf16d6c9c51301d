/* Admin API: shows stores, and issues codes for their hosts. Called by gate.c. */
#include "hq/api/stores/stores.h"

#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "common/io/encode.h"
#include "common/io/enroll/enroll_token.h"
#include "common/io/json_text.h"
#include "hq/api/repository.h"
#include "hq/api/hosted.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/clock.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/api/stores/stores.sql.h"

#define RELAY_WAIT_S 10.
#define RELAY_POLL_S 0.1

json_t *api_terms_of(const struct call *c)
{
	json_t *terms = json_copy(c->body);

	(void)json_object_del(terms, "reason");
	return terms;
}

bool api_add_statement(struct book_op *op, struct statement s, int want_rows)
{
	struct book_statement *to = &op->statements[op->n_statements++];
	struct bound_statement bound;

	assert(op->n_statements <= BOOK_OP_STATEMENTS);
	if (!call_bind(op->ctx, s, &bound))
		return false;
	*to = (struct book_statement){ s.sql, bound.n_values, .want_rows = want_rows };
	memcpy(to->values, bound.values, sizeof(bound.values));
	return true;
}

void api_refuse_time_zone(struct call *c)
{
	call_refuse(c, CODE_BAD_VALUE, "time_zone",
		    "须为时区数据库中的名称，大小写一致，如 Asia/Shanghai",
		    "must be a name of the time zone database, spelled exactly so: Asia/Shanghai");
}

/* ---- showing ---- */

static int64_t max64(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* One store as JSON: the database's row, updated by what this process has received since. */
static json_t *store_json(struct call *c, const PGresult *r, int row)
{
	const struct hq_stream *s = streams_find_active(c->h, pg_text(r, row, STORES_CODE));
	int64_t booked = pg_int(r, row, STORES_BOOKED_SEQ),
		stored = max64(pg_int(r, row, STORES_STORED_SEQ), booked);
	int64_t relayed = max64(pg_int(r, row, STORES_RELAYED_SEQ), booked),
		down = pg_int(r, row, STORES_DOWN_SEQ);
	int64_t applied = pg_int(r, row, STORES_DOWN_APPLIED),
		rules = pg_int(r, row, STORES_RULES_VERSION);
	int64_t seen = api_ago(r, row, STORES_SEEN);
	const char *state = pg_text(r, row, STORES_STATE),
		   *software = pg_text(r, row, STORES_SOFTWARE);
	const struct store_health unheard = { 0 };
	json_t *o;

	if (s != NULL) {
		booked = max64(booked, (int64_t)s->up.durable.seq);
		stored = max64(max64(stored, (int64_t)s->stored_seq), booked);
		relayed = max64(max64(relayed, (int64_t)s->relayed_seq), booked);
		down = max64(down, (int64_t)s->down_end.seq);
		applied = max64(applied, (int64_t)s->down_applied);
		seen = s->last_seen_ms != 0 ? s->last_seen_ms : seen;
		if (s->rules_version != 0)
			rules = (int64_t)s->rules_version;
		if (s->software[0] != '\0')
			software = s->software;
	}
	if (strcmp(state, "enrolled") == 0)
		state = streams_is_online(s, seen) ? "online" : "offline";
	o = json_pack("{s:s, s:o, s:o, s:s, s:s, s:o, s:I, s:I, s:I, s:I, s:I, s:I, s:I, s:s, s:o,"
		      " s:s, s:I, s:b, s:o, s:o, s:o, s:o}",
		      "store", pg_text(r, row, STORES_CODE), "node", api_int(r, row, STORES_STORE),
		      "region", api_int(r, row, STORES_REGION), "entity",
		      pg_text(r, row, STORES_ENTITY), "state", state, "incarnation",
		      api_int(r, row, STORES_INCARNATION), "stored_seq", (json_int_t)stored,
		      "relayed_seq", (json_int_t)relayed, "booked_seq", (json_int_t)booked, "lag",
		      (json_int_t)(stored - booked), "down_seq", (json_int_t)down, "down_applied",
		      (json_int_t)applied, "rules_version", (json_int_t)rules, "software", software,
		      "last_seen", api_time(seen), "time_zone", pg_text(r, row, STORES_TIME_ZONE),
		      "cutoff_min", (json_int_t)pg_int(r, row, STORES_CUTOFF_MIN), "allows_top_ups",
		      (int)pg_bool(r, row, STORES_ALLOWS_TOP_UPS), "phone",
		      api_text(r, row, STORES_PHONE), "queued_count",
		      api_int(r, row, STORES_QUEUED_COUNT), "queued_amount",
		      api_int(r, row, STORES_QUEUED_AMOUNT), "queued_refused_count",
		      api_int(r, row, STORES_QUEUED_REFUSED));
	if (o != NULL &&
	    (json_object_set_new(o, "address", api_text(r, row, STORES_ADDRESS)) < 0 ||
	     json_object_set_new(o, "city", api_text(r, row, STORES_CITY)) < 0 ||
	     json_object_set_new(o, "hours",
				 pg_null(r, row, STORES_HOURS) ?
					 json_null() :
					 json_loads(pg_text(r, row, STORES_HOURS), 0, NULL)) < 0 ||
	     store_health_put(s != NULL ? &s->health : &unheard, o) < 0 ||
	     (!pg_null(r, row, STORES_MORE) &&
	      json_object_update_new(o, json_loads(pg_text(r, row, STORES_MORE), 0, NULL)) < 0))) {
		json_decref(o);
		return NULL;
	}
	return o;
}

/* `hosted` is what hosted_read() has returned. */
static void add_hosted(json_t *store, const json_t *hosted)
{
	json_t *facts =
		json_object_get(json_object_get(hosted, "stores"), json_text(store, "store"));

	if (facts != NULL)
		(void)json_object_update(store, facts);
}

static void on_listed(struct call *c, const PGresult *rows)
{
	const json_t *hosted = call_own_json(c, hosted_read(c->h));
	json_t *page;

	if (pg_null(rows, 0, STORES_STORE))
		page = json_pack("{s:[], s:n, s:o}", "items", "next", "as_of",
				 api_time(hq_wall_ms()));
	else
		page = call_page_of(c, rows, store_json);
	if (!pg_null(rows, 0, STORES_SUMMARY))
		(void)json_object_update_new(page,
					     json_loads(pg_text(rows, 0, STORES_SUMMARY), 0, NULL));
	if (!pg_null(rows, 0, STORES_SUMMARY))
		(void)json_object_set(page, "hosting", json_object_get(hosted, "hosting"));
	for (size_t i = 0; i < json_array_size(json_object_get(page, "items")); i++)
		add_hosted(json_array_get(json_object_get(page, "items"), i), hosted);
	call_reply(c, page);
}

/* The stores whose hosts report a trouble, which only this process knows. */
static void list_troubled(const struct hqd *h, struct sqltext *ret)
{
	for (uint32_t i = 0; i < h->n_streams; i++) {
		if (h->streams[i]->is_active && h->streams[i]->health.whys != 0)
			sqltext_item_int(ret, h->streams[i]->node);
	}
	sqltext_array_end(ret);
}

void call_list_stores(struct call *c)
{
	bool is_today = call_is(c, "with", "today"), needs_attention = call_has(c, "attention");
	struct sqltext troubled = { 0 };

	if (needs_attention)
		list_troubled(c->h, &troubled);
	call_set_text(c, "troubled", troubled.data);
	sqltext_finish(&troubled);
	call_query_row(c, is_today || needs_attention ? via_reader : via_quick_reader,
		       is_today ? STATEMENT(list_stores_today) : STATEMENT(list_stores), on_listed);
}

static void on_found(struct call *c, const PGresult *rows)
{
	json_t *store = store_json(c, rows, 0);

	add_hosted(store, call_own_json(c, hosted_read(c->h)));
	call_reply(c, store);
}

void call_show_store(struct call *c)
{
	call_query_row(c, via_quick_reader, STATEMENT(stores), on_found);
}

/* ---- enrolment ---- */

static json_t *token_json(const struct hqd *h, const struct hq_region *region, const char *store,
			  const char *code, int64_t expires_ms)
{
	char key[Z85_TEXT_BYTES], command[512], token[ENROLL_TOKEN_TEXT_BYTES];
	json_t *o;

	z85_format_key(region->curve_key, key);
	snprintf(command, sizeof(command),
		 "trib-store enroll --config /etc/tributary/store.conf --code %s --relay %s"
		 " --relay-key '%s'",
		 code, region->enroll_endpoint, key);
	enroll_token_format(true, code, region->enroll_endpoint, region->curve_key, token);
	o = json_pack("{s:s, s:s, s:s, s:o, s:s, s:s, s:s}", "store", store, "token", token, "code",
		      code, "expires_at", api_time(expires_ms), "relay_endpoint",
		      region->enroll_endpoint, "relay_key", key, "command", command);
	repository_add_command(h, "tributary-store", o);
	sodium_memzero(command, sizeof(command));
	sodium_memzero(token, sizeof(token));
	return o;
}

void api_reply_next_host(struct call *c, json_t *answer, int32_t region, const char *code,
			 int64_t expires_ms, bool had_host)
{
	bool is_hosted = call_bool(c, "hosted");
	bool is_restore = api_caller(c->req)->command == ROUTE_RESTORE;
	const char *store = call_text(c, "store");

	call_own_json(c, answer);
	if (is_hosted)
		call_set_text(c, "request", code);
	if (!is_hosted && !is_restore) /* a restore enrols this machine's stores again itself */
		hosted_withdraw(c->h, store);
	if (!is_hosted)
		(void)json_object_update_new(answer,
					     token_json(c->h, streams_find_region(c->h, region),
							store, code, expires_ms));
	if (is_hosted || had_host)
		api_reply_with_manager(c, json_incref(answer));
	else
		call_reply(c, json_incref(answer));
}

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct call *c = ctx;
	struct hq_region *region = streams_find_region(c->h, (int32_t)call_int(c, "region"));

	if (err == 0 && region != NULL) {
		relays_directory_changed(c->h);
		api_reply_next_host(c, json_pack("{s:s}", "store", call_text(c, "store")),
				    region->region, code, expires_ms, false);
	} else if (err == ERR_STATE) {
		api_refuse(c->req, HQ_ERROR_STORE_ENROLLED);
	} else if (err == ERR_INVALID) {
		api_refuse_time_zone(c);
	} else {
		api_reply_failed(c->req, err, message);
	}
}

static bool relay_is_known(const struct hq_region *r)
{
	return r != NULL && r->is_enrolled && r->listen_endpoint[0] != '\0' &&
	       r->enroll_endpoint[0] != '\0';
}

bool api_check_relay(struct call *c, int32_t region)
{
	const struct hq_region *r = streams_find_region(c->h, region);
	char number[12];

	if (relay_is_known(r))
		return true;
	snprintf(number, sizeof(number), "%d", region);
	if (r == NULL || !r->is_enrolled)
		api_refuse_with(c->req, HQ_ERROR_REGION_HAS_NO_RELAY, number);
	else
		api_refuse_with(c->req, HQ_ERROR_RELAY_NEVER_CONNECTED, number);
	return false;
}

/* A request that waits until a relay that was just enrolled has connected. */
struct relay_wait {
	ev_timer timer;
	ev_tstamp until;
};

static void on_wait(struct ev_loop *loop, ev_timer *t, int revents)
{
	struct call *c = t->data;
	const struct relay_wait *w = c->state;
	int32_t region = (int32_t)call_int(c, "region");

	(void)revents;
	if (!relay_is_known(streams_find_region(c->h, region)) && ev_now(loop) < w->until)
		return;
	ev_timer_stop(loop, t);
	if (api_check_relay(c, region))
		call_enroll_store(c);
}

static void wait_for_relay(struct call *c)
{
	struct relay_wait *w = c->state = call_alloc(c, sizeof(*w));

	w->until = ev_now(c->h->loop) + RELAY_WAIT_S;
	ev_timer_init(&w->timer, on_wait, RELAY_POLL_S, RELAY_POLL_S);
	w->timer.data = c;
	ev_timer_start(c->h->loop, &w->timer);
}

/* True if the store's region has an enrolled relay whose addresses we know: the store's host talks
 * to HQ through it. False: the request was answered, or will be. */
static bool relay_is_ready(struct call *c, int32_t region)
{
	struct hq_region *r = streams_find_region(c->h, region);

	if (r == NULL || !r->is_enrolled || relay_is_known(r))
		return api_check_relay(c, region);
	wait_for_relay(c);
	return false;
}

void call_enroll_store(struct call *c)
{
	const struct enroll_issue_store store = {
		.code = call_text(c, "store"),
		.entity = call_text(c, "entity"),
		.time_zone = call_text(c, "time_zone"),
		.cutoff_min = call_has(c, "cutoff_min") ? (int)call_int(c, "cutoff_min") : -1,
		.contact = { call_text(c, "name"), call_text(c, "name_en"), call_text(c, "phone") },
	};
	const char *reason = call_text(c, "reason");
	int32_t region = (int32_t)call_int(c, "region");

	if (!roster_has_room(c->h, region, ENROLL_CERTIFICATE_MAX))
		api_refuse(c->req, HQ_ERROR_REGION_FULL);
	else if (streams_find_active(c->h, store.code) != NULL)
		api_refuse(c->req, HQ_ERROR_STORE_ENROLLED);
	else if (!streams_has_room(c->h, 1))
		api_refuse(c->req, HQ_ERROR_CHAIN_FULL);
	else if ((!call_bool(c, "hosted") || hosted_check_one(c, store.code, region)) &&
		 relay_is_ready(c, region) &&
		 api_use_permit(c->req, &host_proposals, "enroll_store", store.code,
				api_terms_of(c), reason))
		enroll_issue(c->h, region, NULL, &store, reason, on_issued, c);
}
