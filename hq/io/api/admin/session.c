/* Admin API: users sign in with their password, and sign out. */
#include <ctype.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/config/config.h"
#include "common/io/console/console.h"
#include "common/core/guesses.h"
#include "hq/io/api/gate.h"
#include "hq/io/clock.h"
#include "common/io/console/passwords.h"

static struct guesses guesses; /* a process has one HQ */

/* `region` is the first of `regions`. */
static json_t *session_json(const struct hqd *h, const struct user *u)
{
	bool has_approver = users_named(u->name) != NULL && users_has_approver_for(u->name);
	json_t *regions = users_regions_json(u);

	return json_pack("{s:s, s:{s:s, s:s}, s:O?, s:o, s:o, s:b, s:b, s:s, s:s}", "name", u->name,
			 "role", "zh", u->role->zh, "en", u->role->en, "region",
			 json_array_get(regions, 0), "regions", regions, "rights",
			 rights_json(u->role->rights), "has_approver", has_approver,
			 "rules_need_approval",
			 has_approver && config_bool(h->config, "hq", "two_people"), "chain",
			 h->chain_name, "time_zone",
			 config_string(h->config, "hq", "console_time_zone"));
}

static uint64_t pair_of(const struct caller *c, const char *name)
{
	char text[sizeof(c->address) + USER_NAME_MAX + 1];
	uint64_t pair;

	snprintf(text, sizeof(text), "%s %.*s", c->address, USER_NAME_MAX, name);
	for (char *p = text; *p != '\0'; p++)
		*p = (char)tolower((unsigned char)*p);
	crypto_shorthash((uint8_t *)&pair, (uint8_t *)text, strlen(text), c->h->admin_token_hash);
	return pair;
}

static void on_checked(void *ctx, const char *verifier)
{
	struct api_call *c = ctx;
	struct user *u = users_named(c->text);
	/* The password may have been changed meanwhile. */
	bool is_right = u != NULL && !u->is_disabled && verifier != NULL &&
			strcmp(verifier, u->verifier) == 0;
	char token[USER_TOKEN_BYTES];

	if (u != NULL) /* an unknown name may be a password in the wrong field */
		action_log_note(c->req, u->name, is_right ? 201 : 401);
	if (is_right) {
		json_t *answer = session_json(c->h, u);
		struct user_token *session = users_sign_in(u, token);

		guesses_forget(&guesses, pair_of(api_caller(c->req), c->text));
		if (console_is_caller(c->req)) {
			api_keep_alive(c->h, session);
			console_set_token(c->req, token);
		} else {
			(void)json_object_set_new(answer, "token", json_string(token));
		}
		api_reply(c->req, 201, answer);
	} else {
		api_refuse(c->req, HQ_ERROR_WRONG_PASSWORD);
	}
	free(c);
}

/* A name that has no password is refused after the same delay as any other, but takes no thread
 * from real users. */
static void on_pretended(int revents, void *ctx)
{
	(void)revents;
	on_checked(ctx, NULL);
}

static void try_password(struct hqd *h, struct http_request *req, const char *name,
			 const char *password)
{
	const struct caller *who = api_caller(req);
	const struct user *u = users_named(name);
	struct api_call *c = api_call_create(h, req);
	int64_t wait_ms = PASSWORD_RETRY_MS;

	snprintf(c->text, sizeof(c->text), "%s", name);
	if (passwords_have_room(who->address))
		wait_ms = guesses_try(&guesses, pair_of(who, name), u != NULL, hq_mono_ms());
	if (wait_ms == 0 && (u == NULL || u->verifier[0] == '\0'))
		ev_once(h->loop, -1, 0, passwords_usual_s(), on_pretended, c);
	else if (wait_ms == 0 &&
		 passwords_run(h->loop, who->address, password, u->verifier, on_checked, c) < 0)
		wait_ms = PASSWORD_RETRY_MS;
	if (wait_ms > 0) {
		api_reply_wait(req, wait_ms);
		free(c);
	}
}

void api_sign_in(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *name, *password;
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	name = body_text(&b.top, "user", BODY_REQUIRED,
			 &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });
	password = body_text(&b.top, "password", BODY_REQUIRED,
			     &(struct body_text){ 1, PASSWORD_MAX, BODY_ANY });
	if (api_check_body(req, &b))
		try_password(h, req, name, password);
	body_finish(&b);
}

void api_show_session(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const struct caller *c = api_caller(req);
	struct role role = role_admin;
	struct user admin = { .role = &role };

	(void)m;
	role.rights = c->rights;
	strcpy(admin.name, c->name);
	api_reply(req, 200,
		  session_json(h, c->kind == CALLER_ADMIN ? &admin : users_named(c->name)));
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
	struct user *u = api_caller(req)->kind == CALLER_USER ? users_named(api_who(req)) : NULL;

	(void)h;
	(void)m;
	if (u != NULL)
		memset(u->sessions, 0, sizeof(u->sessions));
	reply_signed_out(req);
}
