/* Admin API: users sign in with their password and, if they have set up TOTP, a code; and they sign
 * out. In the console, the administrator signs in with the administrator's token. */
#include <ctype.h>
#include <sodium.h>
#include <string.h>

#include "common/core/guesses.h"
#include "common/io/config/config.h"
#include "common/io/console/console.h"
#include "common/io/console/passwords.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "common/io/words.h"
#include "hq/api/crm_client.h"
#include "hq/api/gate.h"
#include "hq/io/clock.h"
#include "hq/io/users/second_factor.h"
#include "hq/io/users/user_store.h"

#define MAY_CHANGE_MS (10 * 60 * 1000) /* after a sign-in, to change one's credentials */

/* A process has one HQ. Codes have a table of their own. Otherwise wrong passwords from many
 * addresses could evict the count of wrong codes. */
static struct guesses password_guesses, code_guesses;

struct attempt { /* the state of a call that tries a code */
	struct user_change change; /* uses up the code */
	char verifier[USER_VERIFIER_BYTES]; /* that the password has matched */
};

/* `region` is the first of `regions`. */
static json_t *session_json(const struct hqd *h, const struct user *u, bool is_signed_in)
{
	bool has_approver = users_named(u->name) != NULL && users_has_approver_for(u->name);
	bool is_admin = u == users_admin();
	json_t *scope = scope_to_json(u->scope);
	json_t *session = json_pack(
		"{s:s, s:{s:s, s:s}, s:O?, s:o, s:b, s:b, s:b, s:s, s:s, s:b, s:b, s:i, s:o, s:b, s:s*}",
		"name", u->name, "role", "zh", word("role", u->role->name, true), "en",
		word("role", u->role->name, false), "region",
		json_array_get(json_object_get(scope, "regions"), 0), "rights",
		rights_json(is_admin ? api_admin_rights(h) : u->role->rights), "has_approver",
		has_approver, "rules_need_approval", has_approver && api_has_dual_approval(h),
		"users_need_approval",
		(u->role->rights & RIGHT_USERS) && api_has_dual_approval(h) &&
			users_has_approver_for(u->name),
		"chain", h->chain_name, "time_zone", time_zone_name(), "has_totp",
		users_has_totp(u), "needs_totp", is_signed_in && api_needs_totp(h, u),
		"recovery_codes_left", second_factor_count_recovery_codes(u), "token_ends",
		api_time(u->token.ends_ms), "has_crm", crm_is_enrolled(), "console_domain",
		config_has(h->config, "hq", "console_domain") ?
			config_string(h->config, "hq", "console_domain") :
			NULL);

	json_decref(scope);
	return scope_add_to(session, u->scope);
}

static uint64_t password_pair(const struct http_request *req, const char *name)
{
	const struct caller *c = api_caller(req);
	char text[sizeof(c->address) + USER_NAME_MAX + 1];
	uint64_t pair;

	snprintf(text, sizeof(text), "%s %s", c->address, name);
	for (char *p = text; *p != '\0'; p++)
		*p = (char)tolower((unsigned char)*p);
	crypto_shorthash((uint8_t *)&pair, (uint8_t *)text, strlen(text), c->h->admin_token_hash);
	return pair;
}

static void begin_session(struct call *c, struct user *u)
{
	bool is_console = console_is_caller(c->req);
	json_t *answer = session_json(c->h, u, true);
	char token[USER_TOKEN_BYTES];
	struct user_token *session;

	if (is_console && api_find_user(c->req, &session) != NULL && session->idle_ms != 0)
		*session = (struct user_token){ 0 }; /* the new cookie replaces it */
	session = users_sign_in(u, token);
	if (!is_console || call_bool(c, "for_change") || api_needs_totp(c->h, u))
		session->may_change_ms = hq_mono_ms() + MAY_CHANGE_MS;
	if (is_console) {
		api_keep_alive(c->h, session);
		console_set_token(c->req, token);
	} else {
		(void)json_object_set_new(answer, "token", json_string(token));
	}
	action_log_note(c->req, u->name, 201);
	call_reply(c, answer);
}

static void on_counted(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	(void)rows;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "sign_in_not_counted", "why=%s",
			  log_quote(&v, message));
}

static void count_failure(struct hqd *h, const struct user *u)
{
	db_query(h->db, "SELECT trib.quota_take('failed_sign_ins', 'user', $1, 1)", 1,
		 (const char *const[]){ u->name }, on_counted, NULL);
}

static void refuse(struct call *c, enum hq_error error)
{
	const struct user *u = users_named(call_text(c, "user"));

	if (u != NULL) /* an unknown name may be a password in the wrong field */
		action_log_note(c->req, u->name, 401);
	if (u != NULL && error != HQ_ERROR_CODE_NEEDED)
		count_failure(c->h, u);
	api_refuse(c->req, error);
}

/* ---- the code ---- */

/* Wrong codes are counted for all addresses together, because a code is short. Only somebody who
 * knows the password can lock a user out that way. The count belongs to the password's verifier,
 * which has a random salt, so a reset ends the wait. */
static uint64_t code_pair(const struct call *c)
{
	const struct attempt *x = c->state;
	uint64_t pair;

	crypto_shorthash((uint8_t *)&pair, (const uint8_t *)x->verifier, strlen(x->verifier),
			 c->h->admin_token_hash);
	return pair;
}

static bool use_code(void *ctx, struct user *u)
{
	struct call *c = ctx;
	const struct attempt *x = c->state;

	return strcmp(u->verifier, x->verifier) == 0 &&
	       second_factor_use(&c->h->keys, u, call_text(c, "code"));
}

static void on_code_used(void *ctx, int err, const char *message)
{
	struct call *c = ctx;
	const struct attempt *x = c->state;

	if (x->change.is_refused) {
		refuse(c, HQ_ERROR_WRONG_CODE);
		return;
	}
	guesses_forget(&code_guesses, code_pair(c));
	if (err == 0)
		begin_session(c, users_named(call_text(c, "user")));
	else
		api_reply_failed(c->req, err, message);
}

static void try_code(struct call *c, const struct user *u)
{
	struct attempt *x = call_alloc(c, sizeof(*x));
	int64_t wait_ms;

	c->state = x;
	strcpy(x->verifier, u->verifier);
	if (!book_is_open(c->h->book)) {
		api_reply_failed(c->req, ERR_IO, "the books are not connected");
		return;
	}
	wait_ms = guesses_try(&code_guesses, code_pair(c), true, hq_mono_ms());
	if (wait_ms > 0) {
		api_reply_wait(c->req, wait_ms);
		return;
	}
	strcpy(x->change.name, u->name);
	x->change.edit = use_code;
	x->change.done = on_code_used;
	x->change.ctx = c;
	user_store_change(&x->change);
}

/* ---- the password ---- */

static void on_checked(void *ctx, const char *verifier)
{
	struct call *c = ctx;
	struct user *u = users_named(call_text(c, "user"));

	/* The password may have been changed meanwhile. */
	if (u == NULL || u->is_disabled || verifier == NULL || strcmp(verifier, u->verifier) != 0) {
		refuse(c, HQ_ERROR_WRONG_PASSWORD);
		return;
	}
	guesses_forget(&password_guesses, password_pair(c->req, call_text(c, "user")));
	if (!users_has_totp(u))
		begin_session(c, u);
	else if (!call_has(c, "code"))
		refuse(c, HQ_ERROR_CODE_NEEDED);
	else
		try_code(c, u);
}

/* A name that has no password is refused after the same delay as any other, but takes no thread
 * from real users. */
static void on_pretended(int revents, void *ctx)
{
	(void)revents;
	on_checked(ctx, NULL);
}

static void try_password(struct call *c, const char *name, const char *password)
{
	const char *address = api_caller(c->req)->address;
	const struct user *u = users_named(name);
	int64_t wait_ms = PASSWORD_RETRY_MS;

	if (passwords_have_room(address))
		wait_ms = guesses_try(&password_guesses, password_pair(c->req, name), u != NULL,
				      hq_mono_ms());
	if (wait_ms > 0)
		api_reply_wait(c->req, wait_ms);
	else if (u == NULL || u->verifier[0] == '\0')
		ev_once(c->h->loop, -1, 0, passwords_usual_s(), on_pretended, c);
	else if (passwords_run(c->h->loop, address, password, u->verifier, on_checked, c) < 0)
		api_reply_wait(c->req, PASSWORD_RETRY_MS);
}

/* The page exchanges the token for a cookie, so that it need not keep the token. Nobody can guess
 * 256 bits, but an auditor must see that somebody tries. The wait keeps them from flooding the log. */
static void sign_in_admin(struct call *c)
{
	struct user *admin = users_admin();
	uint64_t pair = password_pair(c->req, admin->name);
	int64_t wait_ms = guesses_try(&password_guesses, pair, true, hq_mono_ms());

	if (wait_ms > 0) {
		api_reply_wait(c->req, wait_ms);
	} else if (api_is_admin_token(c->h, call_text(c, "admin_token"))) {
		guesses_forget(&password_guesses, pair);
		begin_session(c, admin);
	} else {
		action_log_note(c->req, admin->name, 401);
		count_failure(c->h, admin);
		api_refuse(c->req, HQ_ERROR_WRONG_ADMIN_TOKEN);
	}
}

void call_sign_in(struct call *c)
{
	const char *name = call_text(c, "user"), *password = call_text(c, "password");
	bool is_admin = call_has(c, "admin_token");

	if (is_admin && (!console_is_caller(c->req) || json_object_size(c->body) > 1))
		call_refuse(c, CODE_UNKNOWN_FIELD, "admin_token",
			    "仅用于管理后台，且不能与其他字段同时使用",
			    "is only for the console, and without other fields");
	else if (is_admin && api_is_from_outside(c->h, c->req))
		api_refuse(c->req, HQ_ERROR_ROOT_TOKEN_FROM_OUTSIDE);
	else if (is_admin)
		sign_in_admin(c);
	else if (name == NULL || password == NULL)
		call_refuse(c, CODE_MISSING_FIELD, name == NULL ? "user" : "password", NULL, NULL);
	else
		try_password(c, name, password);
}

static struct user *record_of(const struct caller *c)
{
	return c->kind == CALLER_ADMIN ? users_admin() : users_named(c->name);
}

void call_show_session(struct call *c)
{
	const struct caller *who = api_caller(c->req);

	call_reply(c, session_json(c->h, record_of(who), who->is_signed_in));
}

static void reply_signed_out(struct http_request *req)
{
	if (console_is_caller(req))
		console_set_token(req, NULL);
	action_log_note(req, api_who(req), 200);
	api_reply(req, 200, json_object());
}

void call_sign_out(struct call *c)
{
	struct user_token *token;

	if (!api_caller(c->req)->is_signed_in || api_find_user(c->req, &token) == NULL) {
		api_refuse(c->req, HQ_ERROR_NO_SESSION);
		return;
	}
	*token = (struct user_token){ 0 };
	reply_signed_out(c->req);
}

void call_sign_out_everywhere(struct call *c)
{
	struct user *u = record_of(api_caller(c->req));

	memset(u->sessions, 0, sizeof(u->sessions));
	reply_signed_out(c->req);
}
