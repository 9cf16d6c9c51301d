/* Admin API: shows stores, and issues codes for their hosts. Called by gate.c. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/encode.h"
#include "common/io/enroll/enroll_token.h"
#include "common/io/rules/rule_file.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/api/stores/store_set.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/clock.h"
#include "hq/io/down/down.h"
#include "hq/io/down/settings.h"
#include "hq/io/relays/enrolment.h"
#include "hq/io/relays/relays.h"
#include "hq/io/relays/roster.h"
#include "hq/io/streams.h"
#include "hq/io/api/stores/stores.sql.h"

#define RELAY_WAIT_S 10.
#define RELAY_POLL_S 0.1

static int64_t max64(int64_t a, int64_t b)
{
	return a > b ? a : b;
}

/* One store as JSON: the database's row, updated by what this process has received since. */
static json_t *store_json(const struct hq_stream *s, const PGresult *r, int row)
{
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
		      " s:s, s:I, s:b, s:o}",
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
		      api_text(r, row, STORES_PHONE));
	if (o != NULL &&
	    (store_health_put(s != NULL ? &s->health : &unheard, o) < 0 ||
	     (!pg_null(r, row, STORES_MORE) &&
	      json_object_update_new(o, json_loads(pg_text(r, row, STORES_MORE), 0, NULL)) < 0))) {
		json_decref(o);
		return NULL;
	}
	return o;
}

static void on_list(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;
	int n = err == 0 && !pg_null(rows, 0, STORES_STORE) ? PQntuples(rows) : 0;
	json_t *items = json_array(), *page;

	for (int i = 0; i < n; i++)
		api_items_add(&items,
			      store_json(streams_find_active(c->h, pg_text(rows, i, STORES_CODE)),
					 rows, i));
	page = json_pack("{s:o, s:s?, s:o}", "items", items, "next",
			 n == c->number ? pg_text(rows, n - 1, STORES_CODE) : NULL, "as_of",
			 api_time(hq_wall_ms()));
	if (err == 0 && page != NULL && !pg_null(rows, 0, STORES_SUMMARY))
		(void)json_object_update_new(page,
					     json_loads(pg_text(rows, 0, STORES_SUMMARY), 0, NULL));
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (page == NULL)
		api_reply_failed(c->req, ERR_INVALID, "an item cannot be written as JSON");
	else
		api_reply(c->req, 200, json_incref(page));
	json_decref(page);
	free(c);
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

static void ask_for_page(struct hqd *h, struct http_request *req, const struct api_page *page)
{
	bool is_today = http_query(req, "with") != NULL;
	struct api_call *c = api_call_create(h, req);
	struct sqltext troubled = { 0 };

	c->number = strtoll(page->limit, NULL, 10);
	if (http_query(req, "attention") != NULL)
		list_troubled(h, &troubled);
	db_query(is_today || troubled.data != NULL ? api_reader(h, req) : api_quick_reader(h, req),
		 is_today ? list_stores_today_sql : list_stores_sql, 6,
		 (const char *const[]){ page->cursor, page->limit, http_query(req, "search"),
					http_query(req, "region"), http_query(req, "store"),
					troubled.data },
		 on_list, c);
	sqltext_finish(&troubled);
}

void api_list_stores(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *with = http_query(req, "with"), *store = http_query(req, "store");
	struct api_page page;

	(void)m;
	if (with != NULL && strcmp(with, "today") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "with", NULL);
	else if (store != NULL && !store_code_is_valid(store))
		api_reply_error(req, CODE_BAD_VALUE, "store", NULL);
	else if (api_query_number(req, "region", 1, INT32_MAX, 1) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "region", NULL);
	else if (api_check_store_filters(req) && api_read_store_page(req, &page))
		ask_for_page(h, req, &page);
}

static void on_show(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct api_call *c = ctx;

	if (err != 0)
		api_reply_failed(c->req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_NOT_FOUND, "store", NULL);
	else
		api_reply(c->req, 200,
			  store_json(streams_find_active(c->h, pg_text(rows, 0, STORES_CODE)), rows,
				     0));
	free(c);
}

void api_show_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	db_query(api_quick_reader(h, req), stores_sql, 1, (const char *const[]){ m->arg[0] },
		 on_show, api_call_create(h, req));
}

/* ---- enrolment ---- */

json_t *api_store_code(const struct hq_region *region, const char *store, const char *code,
		       int64_t expires_ms)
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
	sodium_memzero(command, sizeof(command));
	sodium_memzero(token, sizeof(token));
	return o;
}

static void on_issued(void *ctx, int err, const char *message, const char *code, int64_t expires_ms)
{
	struct api_call *c = ctx;
	struct hq_region *region = streams_find_region(c->h, (int32_t)c->number);

	if (err == 0 && region != NULL) {
		relays_directory_changed(c->h);
		api_reply(c->req, 201, api_store_code(region, c->text, code, expires_ms));
	} else if (err == ERR_STATE) {
		api_refuse(c->req, HQ_ERROR_STORE_ENROLLED);
	} else if (err == ERR_INVALID) {
		api_reply_error(c->req, CODE_BAD_VALUE, "time_zone",
				json_pack("{s:s}", "detail", SETTINGS_ZONE_WRONG));
	} else {
		api_reply_failed(c->req, err, message);
	}
	free(c);
}

static bool relay_is_known(const struct hq_region *r)
{
	return r != NULL && r->is_enrolled && r->listen_endpoint[0] != '\0' &&
	       r->enroll_endpoint[0] != '\0';
}

bool api_check_relay(struct hqd *h, struct http_request *req, int32_t region)
{
	const struct hq_region *r = streams_find_region(h, region);
	char number[12];

	if (relay_is_known(r))
		return true;
	snprintf(number, sizeof(number), "%d", region);
	if (r == NULL || !r->is_enrolled)
		api_refuse_with(req, HQ_ERROR_REGION_HAS_NO_RELAY, number);
	else
		api_refuse_with(req, HQ_ERROR_RELAY_NEVER_CONNECTED, number);
	return false;
}

/* A request that waits until a relay that was just enrolled has connected. */
struct relay_wait {
	struct hqd *h;
	struct http_request *req;
	struct http_match match;
	int32_t region;
	ev_timer timer;
	ev_tstamp until;
};

static void on_wait(struct ev_loop *loop, ev_timer *t, int revents)
{
	struct relay_wait *w = t->data;
	const struct hq_region *r = streams_find_region(w->h, w->region);

	(void)revents;
	if (!relay_is_known(r) && ev_now(loop) < w->until)
		return;
	ev_timer_stop(loop, t);
	if (api_check_relay(w->h, w->req, w->region))
		api_enroll_store(w->h, w->req, &w->match);
	free(w);
}

static void wait_for_relay(struct hqd *h, struct http_request *req, const struct http_match *m,
			   int32_t region)
{
	struct relay_wait *w = xcalloc(1, sizeof(*w));

	w->h = h;
	w->req = req;
	w->match = *m;
	w->region = region;
	w->until = ev_now(h->loop) + RELAY_WAIT_S;
	ev_timer_init(&w->timer, on_wait, RELAY_POLL_S, RELAY_POLL_S);
	w->timer.data = w;
	ev_timer_start(h->loop, &w->timer);
}

/* True if the store's region has an enrolled relay whose addresses we know: the store's host talks
 * to HQ through it. False: the request was answered, or will be. */
static bool relay_is_ready(struct hqd *h, struct http_request *req, const struct http_match *m,
			   int32_t region)
{
	struct hq_region *r = streams_find_region(h, region);

	if (r == NULL || !r->is_enrolled || relay_is_known(r))
		return api_check_relay(h, req, region);
	wait_for_relay(h, req, m, region);
	return false;
}

static json_t *terms_of(const struct enroll_issue_store *store, int32_t region)
{
	return json_pack("{s:i, s:s*, s:s*, s:o*, s:s*, s:s*, s:s*}", "region", region, "entity",
			 store->entity, "time_zone", store->time_zone, "cutoff_min",
			 store->cutoff_min >= 0 ? json_integer(store->cutoff_min) : NULL, "name",
			 store->contact.name, "name_en", store->contact.name_en, "phone",
			 store->contact.phone);
}

void api_enroll_store(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct enroll_issue_store store = { .code = m->arg[0] };
	const struct body_text name = { 1, 64, BODY_ANY }, zone = { 1, 64, BODY_PRINTABLE };
	struct json_body b;
	const char *text, *reason;
	int32_t region;
	size_t len;

	text = http_body(req, &len);
	body_init(&b, text, len);
	region = (int32_t)body_int(&b.top, "region", BODY_REQUIRED, 1, INT32_MAX, 0);
	store.entity = body_text(&b.top, "entity", BODY_OPTIONAL, &name);
	store.time_zone = body_text(&b.top, "time_zone", BODY_OPTIONAL, &zone);
	store.cutoff_min = (int)body_int(&b.top, "cutoff_min", BODY_OPTIONAL, 0, 1439, -1);
	store.contact = api_body_contact(&b.top);
	reason = api_body_reason(&b);
	if (body_result(&b) != CODE_OK) {
		api_reply_error(req, b.code, b.param, body_facts(&b));
	} else if (!store_code_is_valid(store.code)) {
		api_reply_error(req, CODE_BAD_VALUE, "store",
				json_pack("{s:s}", "detail",
					  "a store code is 1 to 15 letters, digits or '_'"));
	} else if (!roster_has_room(h, region, ENROLL_CERTIFICATE_MAX)) {
		api_refuse(req, HQ_ERROR_REGION_FULL);
	} else if (streams_find_active(h, store.code) != NULL) {
		api_refuse(req, HQ_ERROR_STORE_ENROLLED);
	} else if (!streams_has_room(h, 1)) {
		api_refuse(req, HQ_ERROR_CHAIN_FULL);
	} else if (h->next_node > NODE_MAX && streams_find_newest(h, store.code) == NULL) {
		api_refuse(req, HQ_ERROR_NO_STORE_NUMBERS);
	} else if (relay_is_ready(h, req, m, region) &&
		   api_use_permit(req, &host_proposals, "enroll_store", store.code,
				  terms_of(&store, region), reason)) {
		struct api_call *c = api_call_create(h, req);

		c->number = region;
		strncpy(c->text, store.code, sizeof(c->text) - 1);
		enroll_issue(h, region, NULL, &store, reason, on_issued, c);
	}
	body_finish(&b);
}
