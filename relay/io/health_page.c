/* The relay's API: checks the token or the session, finds the page, and answers GET /v1/health. Called by
 * the HTTP server. */
#include <jansson.h>
#include <sodium.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/http/api_error.h"
#include "common/io/time_zone.h"
#include "relay/io/holders.h"
#include "relay/io/relayd.h"

static const char *uplink_name(enum relay_hq_link l)
{
	switch (l) {
	case RELAY_HQ_DOWN:
		return "down";
	case RELAY_HQ_GREETING:
		return "greeting";
	case RELAY_HQ_OPEN:
		return "open";
	}
	return "down";
}

static json_t *store_json(const struct relay_store_view *v, const struct peer *p)
{
	json_t *o = json_pack("{s:s, s:i, s:I, s:b, s:b, s:I, s:I, s:I, s:I, s:b}", "store",
			      p->store, "node", v->node, "incarnation", (json_int_t)v->incarnation,
			      "online", v->link == RELAY_STORE_ONLINE, "listed", v->is_listed,
			      "spooled_seq", (json_int_t)v->spooled_seq, "booked_seq",
			      (json_int_t)v->booked_seq, "down_seq", (json_int_t)v->down_seq,
			      "applied_seq", (json_int_t)v->applied_seq, "forked", v->is_forked);

	json_object_set_new(o, "pruned_seq", json_integer((json_int_t)p->up.base.seq));
	json_object_set_new(o, "pruned_down_seq", json_integer((json_int_t)p->down.base.seq));
	json_object_set_new(o, "last_seen",
			    p->heard_ms != 0 ? json_integer(peer_heard_ms(p)) : json_null());
	(void)!store_health_put(&p->said, o); /* without memory the whole answer fails anyway */
	return o;
}

static json_t *alarm_json(const struct alarm *a)
{
	return json_pack("{s:s, s:i, s:I, s:I, s:I, s:I}", "kind", relay_alarm_name(a->kind),
			 "node", a->node, "incarnation", (json_int_t)a->incarnation, "count",
			 (json_int_t)a->count, "first_ms", (json_int_t)a->first_ms, "last_ms",
			 (json_int_t)a->last_ms);
}

static json_t *health_json(struct relayd *d)
{
	json_t *stores = json_array(), *alarms = json_array();
	struct relay_store_view v;

	for (uint32_t i = 0; i < relay_n_stores(d->core); i++) {
		const struct peer *p;

		relay_view(d->core, i, &v);
		p = peers_find(&d->peers, v.node, v.incarnation);
		if (p != NULL)
			json_array_append_new(stores, store_json(&v, p));
	}
	for (size_t i = 0; i < ALARMS_MAX; i++) {
		if (d->alarms.list[i].is_used)
			json_array_append_new(alarms, alarm_json(&d->alarms.list[i]));
	}
	return json_pack("{s:i, s:s, s:o, s:o, s:I, s:s}", "region", d->id.region, "uplink",
			 uplink_name(relay_hq(d->core)), "stores", stores, "alarms", alarms,
			 "roster_version", (json_int_t)d->roster_version, "version", TRIB_VERSION);
}

static bool is_authorized(const struct relayd *d, const struct http_request *req)
{
	const char *token = http_bearer(req);

	return token != NULL && !http_is_proxied(req) && strlen(token) == strlen(d->admin_token) &&
	       sodium_memcmp(token, d->admin_token, strlen(token)) == 0;
}

static void on_health(struct relayd *d, struct http_request *req, const char *arg)
{
	(void)arg;
	api_reply(req, 200, health_json(d));
}

static void on_doctor(struct relayd *d, struct http_request *req, const char *arg)
{
	(void)arg;
	relayd_on_doctor(d, req);
}

static void on_region(struct relayd *d, struct http_request *req, const char *arg)
{
	(void)arg;
	relayd_on_region(d, req);
}

/* Each may do what those before it may. */
enum caller {
	CALLER_UNAUTHENTICATED,
	CALLER_MANAGER,
	CALLER_ADMIN
};

static const struct page {
	const char *method, *path;
	enum caller least;
	void (*answer)(struct relayd *d, struct http_request *req, const char *arg);
} pages[] = {
	{ "POST", "/v1/session", CALLER_UNAUTHENTICATED, sessions_on_sign_in },
	{ "GET", "/v1/session", CALLER_MANAGER, sessions_on_session },
	{ "DELETE", "/v1/session", CALLER_MANAGER, sessions_on_session },
	{ "DELETE", "/v1/sessions", CALLER_MANAGER, sessions_on_session },
	{ "GET", "/v1/today", CALLER_MANAGER, relayd_on_today },
	{ "GET", "/v1/stores", CALLER_MANAGER, relayd_on_stores },
	{ "GET", "/v1/health", CALLER_ADMIN, on_health },
	{ "GET", "/v1/doctor", CALLER_ADMIN, on_doctor },
	{ "GET", "/v1/region", CALLER_ADMIN, on_region },
	{ "GET", "/v1/days", CALLER_ADMIN, relayd_on_days },
	{ "GET", "/v1/accounts/{}", CALLER_ADMIN, relayd_on_account },
	{ "POST", "/v1/spool-copy", CALLER_ADMIN, copier_on_request },
};

static const struct page *find_page(const struct http_request *req, struct http_match *ret,
				    enum code *ret_why_not)
{
	*ret_why_not = CODE_NOT_FOUND;
	for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
		if (!http_path_match(http_path(req), pages[i].path, ret))
			continue;
		if (strcmp(http_method(req), pages[i].method) == 0)
			return &pages[i];
		*ret_why_not = CODE_METHOD_NOT_ALLOWED;
	}
	return NULL;
}

void relayd_on_http(void *ctx, struct http_request *req)
{
	struct relayd *d = ctx;
	const struct page *page;
	struct http_match m;
	enum caller caller;
	enum code why_not;

	if (monitor_on_request(&d->metrics.monitor, req) ||
	    console_serve(d->settings->console_dir, NULL, req))
		return;
	caller = is_authorized(d, req)  ? CALLER_ADMIN :
		 sessions_admit(d, req) ? CALLER_MANAGER :
					  CALLER_UNAUTHENTICATED;
	http_set_known(req, caller != CALLER_UNAUTHENTICATED);
	if (d->directory.said != NULL)
		http_reply_header(req, TIME_ZONE_HEADER, d->directory.said->time_zone);
	page = find_page(req, &m, &why_not);
	if (page != NULL && caller >= page->least)
		page->answer(d, req, m.arg[0]);
	else if (caller == CALLER_UNAUTHENTICATED)
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	else if (page == NULL)
		api_reply_error(req, why_not, NULL, NULL);
	else
		api_reply_forbidden(req, "forbidden", "此操作需要中继的管理员令牌。",
				    "This needs the relay's own token.");
}
