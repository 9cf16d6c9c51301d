#include "hq/io/api/admin/user_request.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/clock.h"

#define TOKEN_DAYS 90
#define TOKEN_MAX_DAYS 366
#define DAY_MS INT64_C(86400000)

json_t *api_user_json(const struct user *u)
{
	return json_pack("{s:s, s:s, s:o, s:s, s:b, s:b, s:o, s:o}", "name", u->name, "role",
			 u->role->name, "regions", users_regions_json(u), "state",
			 u->is_disabled ? "disabled" : "enabled", "has_password",
			 u->verifier[0] != '\0', "has_totp", users_has_totp(u), "token_ends",
			 api_time(u->token.ends_ms), "invitation_ends",
			 api_time(u->invitation.ends_ms));
}

struct user_request *user_request_create(struct http_request *req, const char *name)
{
	struct user_request *x = xcalloc(1, sizeof(*x));

	x->req = req;
	x->secrets = json_object();
	snprintf(x->change.name, sizeof(x->change.name), "%s", name);
	api_open_body(req, &x->body);
	if (body_has(&x->body.top, "reason"))
		x->reason = api_body_reason(&x->body);
	return x;
}

void user_request_destroy(struct user_request *x)
{
	body_finish(&x->body);
	json_decref(x->secrets);
	sodium_memzero(x, sizeof(*x));
	free(x);
}

struct user_request *user_request_for(struct http_request *req, const char *name)
{
	const struct user *u = users_named(name);

	if (u != NULL && u->role != &role_crm)
		return user_request_create(req, u->name);
	api_reply_error(req, CODE_NOT_FOUND, "user", NULL);
	return NULL;
}

void user_request_refuse(struct user_request *x, enum hq_error error)
{
	api_refuse(x->req, error);
	user_request_destroy(x);
}

bool user_request_check(struct user_request *x)
{
	if (api_check_body(x->req, &x->body))
		return true;
	user_request_destroy(x);
	return false;
}

static bool on_turn(void *ctx, struct user *u)
{
	struct user_request *x = ctx;

	x->refusal = x->is_new && u->role != NULL ? HQ_ERROR_USER_EXISTS : x->edit(x, u);
	return x->refusal == HQ_ERROR_NONE;
}

static void on_changed(void *ctx, int err, const char *message)
{
	struct user_request *x = ctx;

	if (err == 0) {
		const struct user *u = users_named(x->change.name);
		json_t *answer = u->role == &role_crm ? json_object() : api_user_json(u);

		(void)json_object_update(answer, x->secrets);
		if (x->is_unlogged)
			action_log_note(x->req, x->change.name, 200);
		api_reply(x->req, x->is_new ? 201 : 200, answer);
	} else if (x->refusal != HQ_ERROR_NONE) {
		api_refuse(x->req, x->refusal);
	} else if (err == ERR_INVALID &&
		   x->is_new) { /* the database folds more letters than we do */
		api_refuse(x->req, HQ_ERROR_USER_EXISTS);
	} else {
		api_reply_failed(x->req, err, message);
	}
	user_request_destroy(x);
}

void user_request_submit(struct user_request *x, user_edit *edit)
{
	x->edit = edit;
	x->change.edit = on_turn;
	x->change.done = on_changed;
	x->change.ctx = x;
	user_store_change(&x->change);
}

void user_request_read_days(struct user_request *x)
{
	x->token_days =
		body_int(&x->body.top, "days", BODY_OPTIONAL, 1, TOKEN_MAX_DAYS, TOKEN_DAYS);
}

void user_request_make_token(struct user_request *x, struct user *u)
{
	char token[USER_TOKEN_BYTES];

	users_make_token(token, u->token.hash);
	u->token.ends_ms = hq_wall_ms() + x->token_days * DAY_MS;
	(void)json_object_set_new(x->secrets, "token", json_string(token));
	sodium_memzero(token, sizeof(token));
}
