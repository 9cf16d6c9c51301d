#include "store-agent/io/api/routes.h"

#include <stdio.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

static const struct route {
	const char *method, *pattern;
	enum who who;
	void (*handle)(struct call *call);
} routes[] = {
#define X(method, pattern, who, handle) { method, pattern, who, handle },
	ROUTES(X)
#undef X
};

#define N_ROUTES (sizeof(routes) / sizeof(routes[0]))
#define ALLOW_BYTES 64 /* more than a list of all methods needs */

/* The route of method and path, or NULL. */
static const struct route *find_route(const char *method, const char *path,
				      struct http_match *ret_match)
{
	for (size_t i = 0; i < N_ROUTES; i++)
		if (strcmp(method, routes[i].method) == 0 &&
		    http_path_match(path, routes[i].pattern, ret_match))
			return &routes[i];
	return NULL;
}

/* Answer a request that has no route: with the methods that its path allows, or "not found". */
static void answer_no_route(struct store *s, struct http_request *req)
{
	char allow[ALLOW_BYTES] = "";
	struct http_match match;
	size_t len = 0;

	for (size_t i = 0; i < N_ROUTES && len < sizeof(allow); i++)
		if (http_path_match(http_path(req), routes[i].pattern, &match))
			len += (size_t)snprintf(allow + len, sizeof(allow) - len, "%s%s",
						len > 0 ? ", " : "", routes[i].method);
	if (len > 0)
		http_reply_header(req, "Allow", allow);
	answer_error(s, req, len > 0 ? CODE_METHOD_NOT_ALLOWED : CODE_NOT_FOUND, NULL, NULL);
}

enum caller_kind {
	BY_ADMIN = 1 << 0,
	BY_TILL = 1 << 1,
	BY_COUNTER = 1 << 2, /* with or without an employee */
	BY_EMPLOYEE = 1 << 3,
	BY_ONLINE = 1 << 4,
};

/* For each `enum who`, the callers that may make the call, and the right that an employee needs. */
static const struct {
	unsigned callers, right;
} admitted[] = {
	[WHO_ANY] = { BY_ADMIN | BY_TILL | BY_COUNTER, 0 },
	[WHO_LANE] = { BY_TILL | BY_EMPLOYEE, STAFF_SELL },
	[WHO_SELL] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, STAFF_SELL },
	[WHO_TOP_UP] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, STAFF_TOP_UP },
	[WHO_REFUND] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, STAFF_REFUND },
	[WHO_PAYMENT] = { BY_TILL | BY_EMPLOYEE, 0 },
	[WHO_STOCK] = { BY_TILL | BY_EMPLOYEE, STAFF_STOCK },
	[WHO_CANCEL] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, 0 },
	[WHO_CLOSE] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, STAFF_MANAGE },
	[WHO_MANAGER] = { BY_TILL | BY_EMPLOYEE, STAFF_MANAGE },
	[WHO_ADMIN] = { BY_ADMIN, 0 },
	[WHO_PAIRER] = { BY_ADMIN | BY_EMPLOYEE, STAFF_MANAGE },
	[WHO_READER] = { BY_ADMIN | BY_TILL | BY_EMPLOYEE, COUNTER_SERVING },
	[WHO_REFUND_QUOTE] = { BY_TILL | BY_EMPLOYEE | BY_ONLINE, COUNTER_SERVING },
	[WHO_ORDER] = { BY_ADMIN | BY_TILL | BY_EMPLOYEE | BY_ONLINE, 0 },
	[WHO_OFFERS] = { BY_ADMIN | BY_TILL | BY_EMPLOYEE | BY_ONLINE, 0 },
	[WHO_PAIRED] = { BY_ADMIN | BY_TILL | BY_COUNTER | BY_ONLINE, 0 },
	[WHO_COUNTER] = { BY_COUNTER, 0 },
	[WHO_EMPLOYEE] = { BY_EMPLOYEE, 0 },
	[WHO_TOTALS] = { BY_EMPLOYEE, STAFF_MANAGE },
};

static bool may_call(const struct route *r, bool has_token, const struct caller *who)
{
	unsigned callers = admitted[r->who].callers;

	if (!has_token)
		return r->who == WHO_ANY;
	if (who->is_counter)
		return (callers & (BY_COUNTER | BY_EMPLOYEE)) != 0;
	if (who->is_for_online)
		return (callers & BY_ONLINE) != 0;
	return (callers & (who->is_admin ? BY_ADMIN : BY_TILL)) != 0;
}

/* CT11. False: the request has no valid token, and *ret is unchanged. */
static bool find_caller(struct store *s, const struct http_request *req, struct caller *ret)
{
	const char *bearer = http_bearer(req);
	char token[LANE_TOKEN_BYTES];
	struct caller who;

	if (bearer == NULL && s->api->counter.is_on)
		return counter_find_caller(s, req, ret, token);
	if (!lanes_find(&s->api->lanes, bearer, &who) || who.is_counter ||
	    (who.is_admin && http_is_proxied(req)))
		return false;
	*ret = who;
	return true;
}

/* Answer a request for the certificate of the host's CA, and return true. By this type, Android and iOS offer to
 * install it. */
static bool serve_ca(struct store *s, struct http_request *req)
{
	const char *pem = listeners_for_counter(&s->api->listeners)->ca.certificate;

	if (pem == NULL || strcmp(http_path(req), "/ca.crt") != 0 || http_is_public(req) ||
	    strcmp(http_method(req), "GET") != 0)
		return false;
	http_reply_header(req, "Content-Type", "application/x-x509-ca-cert");
	http_reply_header(req, "Cache-Control", "no-cache");
	http_reply(req, 200, pem, strlen(pem));
	return true;
}

/* Answer a browser's request for one of the counter's files, and return true. The answers to a till's
 * requests get no further headers. Neither does the catalog, which a browser may store: `no-store`
 * would make it fetch all articles each time. */
static bool serve_file(struct store *s, struct http_request *req)
{
	const struct counter *c = &s->api->counter;

	return c->is_on && http_bearer(req) == NULL && strcmp(http_path(req), "/v1/catalog") != 0 &&
	       (serve_ca(s, req) || console_serve_counter(c->console_dir, req));
}

/* Only a day's close, which lists orders, and a receipt's image may have a large body. They need a
 * valid token, so that unauthenticated clients cannot use more memory. */
bool routes_may_be_large(void *ctx, const struct http_request *req)
{
	struct store *s = ctx;
	struct http_match match;
	const struct route *r = find_route(http_method(req), http_path(req), &match);
	struct caller who;

	return r != NULL &&
	       (r->handle == handle_close_day || r->handle == handle_print ||
		r->handle == handle_slip_save) &&
	       find_caller(s, req, &who);
}

/* A salvaged journal has no orders and no balances. A till must not conclude from it that an order
 * was never made. */
static bool needs_sound_journal(const struct route *r)
{
	return r->who != WHO_ANY && r->who != WHO_ADMIN && r->who != WHO_PAIRER &&
	       r->who != WHO_PAIRED;
}

/* HS1 A stranger from the Internet gets the counter's files, and may only try to pair. */
static bool is_stranger(const struct call *call, const struct route *r, bool has_token)
{
	return !has_token && http_is_public(call->http) && (r == NULL || r->handle != handle_pair);
}

static void note_caller(struct call *call)
{
	struct lane *l = &call->store->api->lanes.list[call->who.index];

	counter_client_address(call, l->address);
	l->called_ms = store_time_ms(call->store);
}

void routes_on_request(void *ctx, struct http_request *req)
{
	struct call call = { .store = ctx, .http = req };
	const struct route *r;
	bool has_token;

	if ((!http_is_public(req) && monitor_on_request(&call.store->api->monitor, req)) ||
	    serve_file(call.store, req))
		return;
	r = find_route(http_method(req), http_path(req), &call.match);
	has_token = find_caller(call.store, req, &call.who);
	http_set_known(req, has_token);
	if (is_stranger(&call, r, has_token)) {
		answer_error(call.store, req, CODE_UNAUTHORIZED, NULL, NULL);
		return;
	}
	if (has_token && !call.who.is_admin)
		note_caller(&call);
	if (time_zone_name() != NULL)
		http_reply_header(req, TIME_ZONE_HEADER, time_zone_name());
	if (has_token && !lanes_take(&call.store->api->lanes, &call.who, clock_monotonic_ms())) {
		answer_error(call.store, req, CODE_RATE_LIMITED, NULL, NULL);
		return;
	}
	if (r == NULL) {
		answer_no_route(call.store, req);
		return;
	}
	if (!may_call(r, has_token, &call.who)) {
		answer_error(call.store, req, CODE_UNAUTHORIZED, NULL, NULL);
		return;
	}
	if (call.store->agent->is_salvaged && needs_sound_journal(r))
		answer_error_detail(call.store, req, CODE_JOURNAL_ROLLED_BACK, NULL,
				    "主机的流水已损坏，请在主机上运行 tribctl doctor",
				    "the host's journal is damaged; run tribctl doctor there");
	else if (call.who.is_counter && (admitted[r->who].callers & BY_EMPLOYEE) != 0)
		counter_admit(&call, admitted[r->who].right, r->handle);
	else if (r->who == WHO_MANAGER && !call.who.is_manager)
		answer_error_detail(call.store, req, CODE_FORBIDDEN, NULL, "只有店长收银台可以办理",
				    "only a manager's lane may do this");
	else
		r->handle(&call);
}
