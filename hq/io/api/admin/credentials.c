/* Admin API: users choose their passwords, and make their tokens. */
#include <stdio.h>
#include <string.h>

#include "hq/io/api/admin/user_request.h"

/* Begin a request about the user of this name. NULL: the caller may not make it, and has been
 * answered.
 *
 * A user must have signed in: otherwise a stolen token could renew itself for ever. The console's
 * cookie does not count, since anybody may sit down at an open browser. */
static struct user_request *request_for(struct http_request *req, const char *name)
{
	const struct caller *c = api_caller(req);
	const struct user *u = users_named(name);
	bool is_own = c->kind == CALLER_USER && u == users_named(c->name);

	if (!is_own && !api_check_rights(req, RIGHT_USERS))
		return NULL;
	if (u == NULL)
		api_reply_error(req, CODE_NOT_FOUND, "user", NULL);
	else if (is_own && (!c->is_signed_in || http_bearer(req) == NULL))
		api_refuse(req, HQ_ERROR_NEEDS_SIGN_IN);
	else
		return user_request_create(req, u);
	return NULL;
}

/* ---- tokens ---- */

static enum hq_error renew_token(struct user_request *x, struct user *u)
{
	if (u->is_disabled)
		return HQ_ERROR_USER_DISABLED;
	user_request_make_token(x, u);
	return HQ_ERROR_NONE;
}

void api_renew_token(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = request_for(req, m->arg[0]);

	(void)h;
	if (x == NULL)
		return;
	user_request_read_days(x);
	if (user_request_check(x))
		user_request_submit(x, renew_token);
}

/* ---- passwords ---- */

static enum hq_error set_password(struct user_request *x, struct user *u)
{
	if (u->is_disabled)
		return HQ_ERROR_USER_DISABLED;
	if (u->verifier[0] != '\0') /* whoever knew the old password may have made the token */
		u->token.ends_ms = 0;
	strcpy(u->verifier, x->verifier);
	return HQ_ERROR_NONE;
}

static void on_hashed(void *ctx, const char *verifier)
{
	struct user_request *x = ctx;

	if (verifier == NULL) {
		api_reply_wait(x->req, PASSWORD_RETRY_MS);
		user_request_destroy(x);
		return;
	}
	snprintf(x->verifier, sizeof(x->verifier), "%s", verifier);
	user_request_submit(x, set_password);
}

void api_set_password(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = request_for(req, m->arg[0]);
	const char *password;

	if (x == NULL)
		return;
	password = body_text(&x->body.top, "password", BODY_REQUIRED,
			     &(struct body_text){ PASSWORD_MIN, PASSWORD_MAX, BODY_ANY });
	if (user_request_check(x) &&
	    passwords_run(h->loop, api_caller(req)->address, password, NULL, on_hashed, x) < 0)
		on_hashed(x, NULL);
}
