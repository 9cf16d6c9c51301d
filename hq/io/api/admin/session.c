/* Admin API: users sign in with their password and, if they have set up TOTP, a code; and they sign
 * out. In the console, the administrator signs in with the administrator's token. */
#include <ctype.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/console/console.h"
#include "common/core/guesses.h"
#include "common/io/log.h"
#include "common/io/time_zone.h"
#include "hq/io/api/crm_client.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "common/io/console/passwords.h"
#include "common/io/xalloc.h"
#include "hq/io/users/second_factor.h"
#include "hq/io/users/user_store.h"

#define MAY_CHANGE_MS (10 * 60 * 1000) /* after a sign-in, to change one's credentials */

/* A process has one HQ. Codes have a table of their own. Otherwise wrong passwords from many
 * addresses could evict the count of wrong codes. */
static struct guesses password_guesses, code_guesses;

struct attempt {
	struct hqd *h;
	struct http_request *req;
	struct user_change change; /* has the name; uses up the code */
	char code[SECOND_FACTOR_CODE_MAX + 1]; /* "": none was given */
	char verifier[USER_VERIFIER_BYTES]; /* that the password has matched */
	bool is_for_change;
};

/* `region` is the first of `regions`. */
static json_t *session_json(const struct hqd *h, const struct user *u, bool is_signed_in)
{
	bool has_approver = users_named(u->name) != NULL && users_has_approver_for(u->name);
	bool is_admin = u == users_admin();
	json_t *regions = users_regions_json(u);

	return json_pack(
		"{s:s, s:{s:s, s:s}, s:O?, s:o, s:o, s:b, s:b, s:b, s:s, s:s, s:b, s:b, s:i, s:o, s:b}",
		"name", u->name, "role", "zh", u->role->zh, "en", u->role->en, "region",
		json_array_get(regions, 0), "regions", regions, "rights",
		rights_json(is_admin ? api_admin_rights(h) : u->role->rights), "has_approver",
		has_approver, "rules_need_approval", has_approver && api_has_dual_approval(h),
		"users_need_approval",
		is_admin && api_has_dual_approval(h) && users_has_approver_for(u->name), "chain",
		h->chain_name, "time_zone", time_zone_name(), "has_totp", users_has_totp(u),
		"needs_totp", is_signed_in && api_needs_totp(h, u), "recovery_codes_left",
		second_factor_count_recovery_codes(u), "token_ends", api_time(u->token.ends_ms),
		"has_crm", crm_is_enrolled());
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

static void attempt_destroy(struct attempt *x)
{
	sodium_memzero(x, sizeof(*x));
	free(x);
}

static void begin_session(struct hqd *h, struct http_request *req, struct user *u,
			  bool is_for_change)
{
	bool is_console = console_is_caller(req);
	json_t *answer = session_json(h, u, true);
	char token[USER_TOKEN_BYTES];
	struct user_token *session;

	if (is_console && api_find_user(req, &session) != NULL && session->idle_ms != 0)
		*session = (struct user_token){ 0 }; /* the new cookie replaces it */
	session = users_sign_in(u, token);
	if (!is_console || is_for_change || api_needs_totp(h, u))
		session->may_change_ms = hq_mono_ms() + MAY_CHANGE_MS;
	if (is_console) {
		api_keep_alive(h, session);
		console_set_token(req, token);
	} else {
		(void)json_object_set_new(answer, "token", json_string(token));
	}
	action_log_note(req, u->name, 201);
	api_reply(req, 201, answer);
}

/* Takes x. */
static void admit(struct attempt *x, struct user *u)
{
	begin_session(x->h, x->req, u, x->is_for_change);
	attempt_destroy(x);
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

/* Takes x. */
static void refuse(struct attempt *x, enum hq_error error)
{
	const struct user *u = users_named(x->change.name);

	if (u != NULL) /* an unknown name may be a password in the wrong field */
		action_log_note(x->req, u->name, 401);
	if (u != NULL && error != HQ_ERROR_CODE_NEEDED)
		count_failure(x->h, u);
	api_refuse(x->req, error);
	attempt_destroy(x);
}

/* Takes x. */
static void put_off(struct attempt *x, int64_t wait_ms)
{
	api_reply_wait(x->req, wait_ms);
	attempt_destroy(x);
}

/* ---- the code ---- */

/* Wrong codes are counted for all addresses together, because a code is short. Only somebody who
 * knows the password can lock a user out that way. The count belongs to the password's verifier,
 * which has a random salt, so a reset ends the wait. */
static uint64_t code_pair(const struct attempt *x)
{
	uint64_t pair;

	crypto_shorthash((uint8_t *)&pair, (const uint8_t *)x->verifier, strlen(x->verifier),
			 x->h->admin_token_hash);
	return pair;
}

static bool use_code(void *ctx, struct user *u)
{
	struct attempt *x = ctx;

	return strcmp(u->verifier, x->verifier) == 0 && second_factor_use(&x->h->keys, u, x->code);
}

static void on_code_used(void *ctx, int err, const char *message)
{
	struct attempt *x = ctx;

	if (x->change.is_refused) {
		refuse(x, HQ_ERROR_WRONG_CODE);
		return;
	}
	guesses_forget(&code_guesses, code_pair(x));
	if (err == 0) {
		admit(x, users_named(x->change.name));
		return;
	}
	api_reply_failed(x->req, err, message);
	attempt_destroy(x);
}

/* Takes x. */
static void try_code(struct attempt *x)
{
	int64_t wait_ms;

	if (!book_is_open(x->h->book)) {
		api_reply_failed(x->req, ERR_IO, "the books are not connected");
		attempt_destroy(x);
		return;
	}
	wait_ms = guesses_try(&code_guesses, code_pair(x), true, hq_mono_ms());
	if (wait_ms > 0) {
		put_off(x, wait_ms);
		return;
	}
	x->change.edit = use_code;
	x->change.done = on_code_used;
	x->change.ctx = x;
	user_store_change(&x->change);
}

/* ---- the password ---- */

static void on_checked(void *ctx, const char *verifier)
{
	struct attempt *x = ctx;
	struct user *u = users_named(x->change.name);

	/* The password may have been changed meanwhile. */
	if (u == NULL || u->is_disabled || verifier == NULL || strcmp(verifier, u->verifier) != 0) {
		refuse(x, HQ_ERROR_WRONG_PASSWORD);
		return;
	}
	guesses_forget(&password_guesses, password_pair(x->req, x->change.name));
	strcpy(x->verifier, u->verifier);
	if (!users_has_totp(u))
		admit(x, u);
	else if (x->code[0] == '\0')
		refuse(x, HQ_ERROR_CODE_NEEDED);
	else
		try_code(x);
}

/* A name that has no password is refused after the same delay as any other, but takes no thread
 * from real users. */
static void on_pretended(int revents, void *ctx)
{
	(void)revents;
	on_checked(ctx, NULL);
}

/* Takes x. */
static void try_password(struct attempt *x, const char *password)
{
	const char *address = api_caller(x->req)->address;
	const struct user *u = users_named(x->change.name);
	int64_t wait_ms = PASSWORD_RETRY_MS;

	if (passwords_have_room(address))
		wait_ms = guesses_try(&password_guesses, password_pair(x->req, x->change.name),
				      u != NULL, hq_mono_ms());
	if (wait_ms > 0)
		put_off(x, wait_ms);
	else if (u == NULL || u->verifier[0] == '\0')
		ev_once(x->h->loop, -1, 0, passwords_usual_s(), on_pretended, x);
	else if (passwords_run(x->h->loop, address, password, u->verifier, on_checked, x) < 0)
		put_off(x, PASSWORD_RETRY_MS);
}

static void sign_in_user(struct hqd *h, struct http_request *req, struct json_body *b)
{
	const char *name, *password, *code;
	bool is_for_change;

	name = body_text(&b->top, "user", BODY_REQUIRED,
			 &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });
	password = body_text(&b->top, "password", BODY_REQUIRED,
			     &(struct body_text){ 1, PASSWORD_MAX, BODY_ANY });
	code = body_text(&b->top, "code", BODY_OPTIONAL,
			 &(struct body_text){ 1, SECOND_FACTOR_CODE_MAX, BODY_ANY });
	is_for_change = body_bool(&b->top, "for_change", BODY_OPTIONAL, false);
	if (api_check_body(req, b)) {
		struct attempt *x = xmalloc(sizeof(*x));

		*x = (struct attempt){ .h = h, .req = req, .is_for_change = is_for_change };
		snprintf(x->change.name, sizeof(x->change.name), "%s", name);
		snprintf(x->code, sizeof(x->code), "%s", code != NULL ? code : "");
		try_password(x, password);
	}
}

/* The page exchanges the token for a cookie, so that it need not keep the token. Nobody can guess
 * 256 bits, but an auditor must see that somebody tries. The wait keeps them from flooding the log. */
static void sign_in_admin(struct hqd *h, struct http_request *req, struct json_body *b)
{
	const char *token = body_text(&b->top, "admin_token", BODY_REQUIRED,
				      &(struct body_text){ 1, PASSWORD_MAX, BODY_ANY });
	struct user *admin = users_admin();
	uint64_t pair = password_pair(req, admin->name);
	int64_t wait_ms;

	if (!api_check_body(req, b))
		return;
	wait_ms = guesses_try(&password_guesses, pair, true, hq_mono_ms());
	if (wait_ms > 0) {
		api_reply_wait(req, wait_ms);
	} else if (api_is_admin_token(h, token)) {
		guesses_forget(&password_guesses, pair);
		begin_session(h, req, admin, false);
	} else {
		action_log_note(req, admin->name, 401);
		count_failure(h, admin);
		api_refuse(req, HQ_ERROR_WRONG_ADMIN_TOKEN);
	}
}

void api_sign_in(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	if (console_is_caller(req) && body_has(&b.top, "admin_token"))
		sign_in_admin(h, req, &b);
	else
		sign_in_user(h, req, &b);
	body_finish(&b);
}

static struct user *record_of(const struct caller *c)
{
	return c->kind == CALLER_ADMIN ? users_admin() : users_named(c->name);
}

void api_show_session(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const struct caller *c = api_caller(req);

	(void)m;
	api_reply(req, 200, session_json(h, record_of(c), c->is_signed_in));
}

static void reply_signed_out(struct http_request *req)
{
	if (console_is_caller(req))
		console_set_token(req, NULL);
	action_log_note(req, api_who(req), 200);
	api_reply(req, 200, json_object());
}

void api_sign_out(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_token *token;

	(void)h;
	(void)m;
	if (!api_caller(req)->is_signed_in || api_find_user(req, &token) == NULL) {
		api_refuse(req, HQ_ERROR_NO_SESSION);
		return;
	}
	*token = (struct user_token){ 0 };
	reply_signed_out(req);
}

void api_sign_out_everywhere(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user *u = record_of(api_caller(req));

	(void)h;
	(void)m;
	memset(u->sessions, 0, sizeof(u->sessions));
	reply_signed_out(req);
}
