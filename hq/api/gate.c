#include "hq/api/gate.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <unistd.h>

#include "common/io/config/config.h"
#include "common/io/config/daemon_paths.h"
#include "common/io/console/console.h"
#include "common/io/http/http_proxies.h"
#include "common/io/time_zone.h"
#include "common/io/xalloc.h"
#include "hq/api/action_subject.h"
#include "hq/api/counter_calls.h"
#include "hq/io/approvals/permits.h"
#include "hq/io/clock.h"
#include "hq/io/db/exception.h"
#include "hq/io/reports/report_sums.h"
#include "hq/io/streams.h"
#include "hq/api/gate.sql.h"

#define READS_MAX 64 /* that wait on each connection for users */
#define COMMAND_TOKEN_BYTES 64
#define LOOK_S 0.05
#define LIST_MAX_BYTES (4 << 20) /* 20,000 orders with all fields at their longest */

/* ---- who calls ---- */

bool api_is_admin_token(const struct hqd *h, const char *token)
{
	uint8_t hash[sizeof(h->admin_token_hash)];

	if (token == NULL)
		return false;
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)token, strlen(token), NULL, 0);
	return sodium_memcmp(hash, h->admin_token_hash, sizeof(hash)) == 0;
}

static bool is_public(const struct hqd *h)
{
	return config_has(h->config, "hq", "console_domain");
}

bool api_is_from_outside(const struct hqd *h, const struct http_request *req)
{
	return is_public(h) ? !http_is_local(req) : http_is_proxied(req);
}

/* The command holds a lock on the file, so a token that a killed command or a copy of the folder has left is void. */
static bool is_token_in(const struct hqd *h, const char *file, const char *token)
{
	char path[PATH_MAX], text[COMMAND_TOKEN_BYTES];
	bool is_in;
	int fd;

	snprintf(path, sizeof(path), "%s/%s", h->data_dir, file);
	fd = open(path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	is_in = flock(fd, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK &&
		read(fd, text, sizeof(text)) == sizeof(text) &&
		sodium_memcmp(text, token, sizeof(text)) == 0;
	close(fd);
	return is_in;
}

/* Two commands of root need more than the administrator's rights. Each leaves a token in the data folder while it
 * runs, so that a copy of admin.token never gives these rights. Returns the command's route flag, or 0. */
static unsigned find_command(const struct hqd *h, const struct http_request *req)
{
	const char *token = http_bearer(req);

	if (token == NULL || strlen(token) != COMMAND_TOKEN_BYTES || !http_is_local(req))
		return 0;
	if (is_token_in(h, SETUP_TOKEN_FILE, token))
		return ROUTE_SETUP;
	return is_token_in(h, RESTORE_TOKEN_FILE, token) ? ROUTE_RESTORE : 0;
}

bool api_has_dual_approval(const struct hqd *h)
{
	return config_bool(h->config, "hq", "dual_approval");
}

unsigned api_admin_rights(const struct hqd *h)
{
	return api_has_dual_approval(h) && users_are_two() ? RIGHT_USERS : RIGHTS_ALL;
}

/* Whether the request has the administrator's token itself, and not a session of the console. */
static bool has_admin_token(const struct caller *c)
{
	return c->kind == CALLER_ADMIN && !c->is_signed_in;
}

bool api_may_see_credentials(const struct http_request *req)
{
	const struct caller *c = api_caller(req);

	return has_admin_token(c) && !api_has_dual_approval(c->h);
}

bool api_needs_totp(const struct hqd *h, const struct user *u)
{
	if (u == users_admin() || users_has_totp(u))
		return false;
	return config_bool(h->config, "hq", "totp_for_all") ||
	       (api_has_dual_approval(h) && (u->role->rights & RIGHT_APPROVE));
}

struct user *api_find_user(const struct http_request *req, struct user_token **ret)
{
	char text[CONSOLE_TOKEN_BYTES];
	bool is_cookie = http_bearer(req) == NULL;
	struct user *u = users_find(is_cookie ? console_token(req, text) : http_bearer(req), ret);

	/* A cookie holds only a session of the console, and such a session is no bearer token.
	 * Otherwise somebody at an open browser could copy the cookie, and make a token with it. */
	return u != NULL && ((*ret)->idle_ms != 0) == is_cookie ? u : NULL;
}

void api_keep_alive(const struct hqd *h, struct user_token *session)
{
	session->idle_ms = hq_mono_ms() + 1000 * config_int(h->config, "hq", "console_idle_s");
}

/* The name has the store, so each employee of each store has Idempotency-Keys of their own. */
static void identify_counter(struct caller *c, const struct http_request *req)
{
	char staff[STAFF_NO_MAX + 1];

	c->kind = CALLER_UNAUTHENTICATED;
	if (!counter_calls_identify(req, c->store, staff))
		return;
	c->kind = CALLER_COUNTER;
	snprintf(c->name, sizeof(c->name), CALL_COUNTER_NAME, c->store, staff);
	snprintf(c->scope, sizeof(c->scope), "store:%s", c->store);
	c->address[0] = '\0'; /* it would be HQ's own */
}

static void identify(struct caller *c, const struct http_request *req)
{
	struct user_token *token;
	const struct user *u = api_find_user(req, &token);

	c->rights = c->command = 0;
	c->is_signed_in = false;
	if (counter_calls_has_ticket(req)) {
		identify_counter(c, req);
		return;
	}
	if (u != NULL && !users_has_ended(token)) {
		if (token->idle_ms != 0 && console_is_active(req))
			api_keep_alive(c->h, token);
		c->is_signed_in = token != &u->token;
	} else if (api_is_admin_token(c->h, http_bearer(req)) ||
		   (c->command = find_command(c->h, req)) != 0) {
		u = users_admin();
	} else {
		c->kind = u != NULL ? CALLER_LATE : CALLER_UNAUTHENTICATED;
		return;
	}
	if ((u == users_admin() || (u->role->rights & RIGHT_CRM)) &&
	    api_is_from_outside(c->h, req)) {
		c->kind = CALLER_OUTSIDE;
		c->is_signed_in = false;
		return;
	}
	c->kind = u == users_admin() ? CALLER_ADMIN : CALLER_USER;
	c->rights = u == users_admin() ? api_admin_rights(c->h) : u->role->rights;
	strcpy(c->name, u->name);
	strcpy(c->scope, u->scope);
}

static void on_reply(struct http_request *req, int status, const char *body, size_t len)
{
	struct caller *c = api_caller(req);

	if (c->permit != NULL && status / 100 != 2)
		permits_give_back(c->permit);
	else
		json_decref(c->permit);
	if (c->action[0] != '\0')
		action_log_end(req, status, body, len);
	else if (status == 403)
		action_log_note(req, c->name, status);
	sqltext_finish(&c->found);
	json_decref(c->details);
	call_release(c->call, c->h->loop);
	free(c);
}

static struct caller *caller_create(struct hqd *h, struct http_request *req)
{
	struct caller *c = xcalloc(1, sizeof(*c));

	c->h = h;
	http_client_address(req, config_string(h->config, "hq", "trusted_proxies"), c->address);
	http_set_data(req, c);
	http_watch_reply(req, on_reply);
	http_reply_header(req, TIME_ZONE_HEADER, time_zone_name());
	return c;
}

struct caller *api_caller(const struct http_request *req)
{
	return http_data(req);
}

const char *api_who(const struct http_request *req)
{
	return api_caller(req)->name;
}

/* Costly reports have the last connection to themselves. So no card's page waits behind them. */
static struct db *reader_for(const struct caller *c)
{
	struct db *const *readers = c->h->user_readers, *freest = readers[0];

	if (c->kind == CALLER_COUNTER)
		return c->h->counter_reader;
	if (c->is_costly)
		return readers[HQ_READERS - 1];
	for (size_t i = 1; i < HQ_READERS - 1; i++) {
		if (db_queued(readers[i]) < db_queued(freest))
			freest = readers[i];
	}
	return freest;
}

static bool has_left(const void *req)
{
	return http_has_hung_up(req);
}

struct db *api_reader(struct hqd *h, const struct http_request *req)
{
	const struct caller *c = api_caller(req);

	if (has_admin_token(c))
		return h->patient;
	return db_for_user(reader_for(c), &(struct db_user){ c->scope, has_left, req });
}

struct db *api_quick_reader(struct hqd *h, const struct http_request *req)
{
	return has_admin_token(api_caller(req)) ? h->db : api_reader(h, req);
}

/* ---- what the caller may do ---- */

bool api_is_for_crm(const struct http_request *req)
{
	return api_caller(req)->route->rights == RIGHT_CRM;
}

bool api_needs_approval(const struct http_request *req)
{
	const struct caller *c = api_caller(req);

	return c->kind == CALLER_USER && api_has_dual_approval(c->h) &&
	       users_has_approver_for(c->name);
}

bool api_admin_decides_alone(const struct caller *c, const struct proposal_kind *kind)
{
	return c->kind == CALLER_ADMIN && !kind->is_about_user &&
	       (c->command != ROUTE_SETUP || api_admin_rights(c->h) == RIGHTS_ALL);
}

bool api_needs_permit(const struct http_request *req, const struct proposal_kind *kind)
{
	const struct caller *c = api_caller(req);

	return !api_admin_decides_alone(c, kind) && api_has_dual_approval(c->h) &&
	       users_has_approver_for(c->name);
}

bool api_check_rights(struct http_request *req, unsigned rights)
{
	const struct caller *c = api_caller(req);

	if ((rights & ~c->rights) == 0)
		return true;
	if (c->kind == CALLER_ADMIN && !(rights & RIGHT_CRM))
		api_refuse(req, HQ_ERROR_ADMIN_ONLY_MANAGES_USERS);
	else if (rights & RIGHT_USERS)
		api_refuse(req, HQ_ERROR_NEEDS_ADMIN);
	else
		api_refuse(req, HQ_ERROR_ROLE_LACKS_RIGHT);
	return false;
}

/* Whether this is a session that must set up TOTP first. */
static bool waits_for_totp(const struct caller *c)
{
	return c->kind == CALLER_USER && c->is_signed_in &&
	       api_needs_totp(c->h, users_named(c->name));
}

/* Whoever manages users gets invitations. So neither a script's token, nor a password alone, nor a browser that was
 * left open may do that. False: the request has been answered. */
static bool check_recent_sign_in(struct http_request *req)
{
	const struct caller *c = api_caller(req);
	int64_t recent_ms = 1000 * config_int(c->h->config, "hq", "recent_sign_in_s");
	struct user_token *session;
	const struct user *u = api_find_user(req, &session);

	if (!c->is_signed_in)
		api_refuse(req, HQ_ERROR_USERS_NEED_SESSION);
	else if (!users_has_totp(u))
		api_refuse(req, HQ_ERROR_NEEDS_TOTP);
	else if (hq_mono_ms() >= session->signed_in_ms + recent_ms)
		api_refuse(req, HQ_ERROR_SIGN_IN_TOO_OLD);
	else
		return true;
	return false;
}

/* CC1 and CC3. False: the request has been answered. */
static bool check_counter_route(struct http_request *req, const struct route *r)
{
	if (r->counter_right == NULL)
		api_refuse(req, HQ_ERROR_NOT_FOR_COUNTERS);
	else if (!counter_calls_has_right(req, r->counter_right))
		api_refuse(req, HQ_ERROR_STAFF_LACKS_RIGHT);
	else if (route_changes(r) && http_header(req, "Idempotency-Key") == NULL)
		api_reply_error(req, CODE_MISSING_FIELD, "key", NULL);
	else
		return true;
	return false;
}

/* False: the request has been answered. */
static bool check_route(struct http_request *req, const struct route *r)
{
	struct caller *c = api_caller(req);

	if (c->kind == CALLER_COUNTER)
		return check_counter_route(req, r);
	if (r->flags & c->command)
		c->rights |= r->rights;
	if (r->flags & c->command & ROUTE_RESTORE) /* usually the restore has opened it already */
		exception_open(c->h, "machine_restored", 0, "{}");
	if ((r->flags & ROUTE_OPEN) || ((r->flags & ROUTE_ADMIN) && c->kind == CALLER_ADMIN))
		return true;
	if ((c->rights & RIGHT_CRM) && !(r->rights & RIGHT_CRM)) {
		api_refuse(req, HQ_ERROR_ROLE_LACKS_RIGHT);
		return false;
	}
	if (!(r->flags & ROUTE_BEFORE_TOTP) && waits_for_totp(c)) {
		api_refuse(req, HQ_ERROR_NEEDS_TOTP);
		return false;
	}
	if (!api_check_rights(req, r->rights))
		return false;
	if ((r->rights & RIGHT_USERS) && c->kind == CALLER_USER && !check_recent_sign_in(req))
		return false;
	if ((r->flags & ROUTE_REGIONAL) || scope_is_chain(c->scope))
		return true;
	api_refuse(req, HQ_ERROR_NEEDS_ALL_REGIONS);
	return false;
}

/* ---- commands that decide ---- */

struct put_off {
	ev_timer timer;
	struct hqd *h;
	struct http_request *req;
};

static void on_look(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct put_off *p = w->data;

	(void)loop;
	(void)revents;
	api_on_request(p->h, p->req);
	free(p);
}

void api_put_off(struct hqd *h, struct http_request *req)
{
	struct put_off *p;

	if (h->recovery->state != RECOVERY_ASKING || h->is_stopping ||
	    (uint64_t)hq_mono_ms() > h->recovery->news_ms + RECOVERY_GRACE_MS + 1000) {
		api_refuse(req, HQ_ERROR_BOOKS_UNVERIFIED);
		return;
	}
	p = xmalloc(sizeof(*p));
	*p = (struct put_off){ .h = h, .req = req };
	ev_timer_init(&p->timer, on_look, LOOK_S, 0.);
	p->timer.data = p;
	ev_timer_start(h->loop, &p->timer);
}

/* ---- routing ---- */

bool route_changes(const struct route *r)
{
	return strcmp(r->method, "GET") != 0 && !(r->flags & ROUTE_READS);
}

static void on_summed(void *req)
{
	api_caller(req)->has_waited = true;
	api_on_request(api_caller(req)->h, req);
}

/* The server would accept as much as for an upload, which is too much to parse on the event loop. */
static bool fits_list(const struct http_request *req)
{
	const char *length = http_header(req, "Content-Length");

	return length != NULL && http_header(req, "Transfer-Encoding") == NULL &&
	       strtoull(length, NULL, 10) <= LIST_MAX_BYTES;
}

bool api_may_be_large(void *ctx, const struct http_request *req)
{
	struct caller c = { .h = ctx };
	enum code why_not;
	const struct route *r = route_find(c.h->up->routes, req, &why_not);

	if (r == NULL ||
	    !((r->flags & ROUTE_UPLOAD) || ((r->flags & ROUTE_LIST) && fits_list(req))))
		return false;
	identify(&c, req);
	return (r->rights & ~c.rights) == 0 && scope_is_chain(c.scope) && !waits_for_totp(&c);
}

uint64_t api_sender_of(void *ctx, const struct http_request *req)
{
	struct caller c = { .h = ctx };
	uint64_t sender;

	identify(&c, req);
	crypto_shorthash((uint8_t *)&sender, (const uint8_t *)c.name, strlen(c.name),
			 c.h->admin_token_hash);
	return sender;
}

static void on_store_read(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) == 0) {
		call_refuse(c, CODE_NOT_FOUND, c->route->store, "请核对门店编号",
			    "check the store's code");
		return;
	}
	/* Meanwhile the books may have closed, or the user may have lost a right. */
	api_caller(c->req)->is_store_found = true;
	api_on_request(c->h, c->req);
}

static void start_call(struct caller *who, struct http_request *req)
{
	static const struct call_errors errors = { api_reply_failed, api_refuse_by_name };
	const struct route *r = who->route;
	struct call *c;

	call_release(who->call, who->h->loop); /* of a request that had to wait */
	c = who->call = call_create(req, r, &errors, who->name, who->scope);
	c->h = who->h;
	if (!call_check(c))
		return;
	action_subject_mask_reason(c->arguments);
	if (r->store == NULL || call_text(c, r->store) == NULL || who->is_store_found) {
		r->handler(c);
		return;
	}
	call_set_text(c, "named_store", call_text(c, r->store));
	call_query(c, via_quick_reader, STATEMENT(find_store), on_store_read);
}

static bool is_reader_full(const struct caller *c, const struct route *r)
{
	return (r->rights != 0 || c->is_costly) && !has_admin_token(c) &&
	       db_queued(reader_for(c)) >= READS_MAX;
}

static void admit(struct hqd *h, struct http_request *req, const struct route *r)
{
	api_caller(req)->is_costly = (r->flags & ROUTE_COSTLY) != 0;
	if (!(r->flags & ROUTE_WITHOUT_BOOKS) && h->is_standby)
		api_refuse(req, HQ_ERROR_STANDBY);
	else if (!(r->flags & ROUTE_WITHOUT_BOOKS) && !h->is_ready)
		api_reply_failed(req, ERR_IO, "the books are not connected");
	else if ((r->flags & ROUTE_SUMMED) && !api_caller(req)->has_waited &&
		 report_sums_wait(on_summed, req))
		return;
	else if (!route_changes(r) && is_reader_full(api_caller(req), r))
		api_reply_failed(req, ERR_AGAIN, "too many users' reads are waiting");
	else if (route_changes(r) && !(r->flags & ROUTE_UNVERIFIED) && !streams_may_decide(h))
		api_put_off(h, req);
	else if ((route_changes(r) || (r->flags & ROUTE_LOGGED)) &&
		 api_caller(req)->action[0] == '\0')
		action_log_begin(req, r);
	else
		start_call(api_caller(req), req);
}

/* A request that had to wait comes here again, and is judged anew. */
void api_on_request(void *ctx, struct http_request *req)
{
	struct hqd *h = ctx;
	struct caller *c = api_caller(req);
	enum code why_not;
	const struct route *r = route_find(h->up->routes, req, &why_not);
	/* A counter's call that has ended meanwhile must not continue as an anonymous one. */
	bool is_open = r != NULL && (r->flags & ROUTE_OPEN) && !counter_calls_has_ticket(req);
	/* metrics.token is root's too. Other machines read a public HQ's figures at `metrics_listen`. */
	bool hides_metrics = strcmp(http_path(req), "/metrics") == 0 && is_public(h) &&
			     !http_is_local(req);

	if (hides_metrics) {
		api_refuse(req, HQ_ERROR_ROOT_TOKEN_FROM_OUTSIDE);
		return;
	}
	if (monitor_on_request(&h->monitor, req))
		return;
	if (c == NULL &&
	    console_serve(config_string(h->config, "hq", "console_dir"), h->console, req))
		return;
	if (c == NULL)
		c = caller_create(h, req);
	c->route = r;
	identify(c, req);
	http_set_known(req, c->kind == CALLER_ADMIN || c->kind == CALLER_USER);
	if (!is_open && c->kind == CALLER_UNAUTHENTICATED)
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	else if (!is_open && c->kind == CALLER_LATE)
		api_refuse(req, HQ_ERROR_TOKEN_ENDED);
	else if (!is_open && c->kind == CALLER_OUTSIDE)
		api_refuse(req, HQ_ERROR_ROOT_TOKEN_FROM_OUTSIDE);
	else if (r == NULL)
		api_reply_error(req, why_not, NULL, NULL);
	else if (check_route(req, r))
		admit(h, req, r);
}
