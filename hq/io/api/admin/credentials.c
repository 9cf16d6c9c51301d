/* Admin API: users accept their invitation, choose their password, set up TOTP and make their
 * token. With `dual_approval = no`, the administrator's token may set passwords and make tokens too. */
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/encode.h"
#include "hq/io/api/admin/user_request.h"
#include "hq/io/clock.h"
#include "hq/io/users/second_factor.h"
#include "hq/io/users/weak_passwords.h"

static bool is_own(const struct http_request *req, const char *name)
{
	const struct caller *c = api_caller(req);

	return c->kind == CALLER_USER && users_named(name) == users_named(c->name);
}

/* The caller's session, if it may change the credentials of this user. NULL: the request has been
 * answered.
 *
 * The user must have signed in for this just now. Otherwise a stolen token could renew itself for
 * ever, and anybody at an open browser could take the account over. */
static struct user_token *own_session(struct http_request *req, const char *name)
{
	struct user_token *session;

	if (!is_own(req, name))
		api_refuse(req, HQ_ERROR_NOT_OWN_CREDENTIALS);
	else if (api_find_user(req, &session) == NULL || hq_mono_ms() >= session->may_change_ms)
		api_refuse(req, HQ_ERROR_NEEDS_SIGN_IN);
	else
		return session;
	return NULL;
}

/* Begin a request about the user of this name. NULL: the caller may not make it, and has been
 * answered. */
static struct user_request *request_for(struct http_request *req, const char *name)
{
	if (api_may_see_credentials(req))
		return user_request_for(req, name);
	return own_session(req, name) != NULL ? user_request_for(req, name) : NULL;
}

/* For an edit(): the last check of a change. In the console, one sign-in allows one change. */
static enum hq_error use_sign_in(struct user_request *x, const struct user *u)
{
	struct user_token *session;

	if (api_caller(x->req)->kind == CALLER_ADMIN)
		return u->is_disabled ? HQ_ERROR_USER_DISABLED : HQ_ERROR_NONE;
	if (api_find_user(x->req, &session) == NULL) /* the user was reset or disabled meanwhile */
		return HQ_ERROR_TOKEN_ENDED;
	if (session->may_change_ms == 0) /* another request was quicker */
		return HQ_ERROR_NEEDS_SIGN_IN;
	if (session->idle_ms != 0)
		session->may_change_ms = 0;
	return HQ_ERROR_NONE;
}

/* ---- tokens ---- */

static enum hq_error renew_token(struct user_request *x, struct user *u)
{
	/* The user may have become an approver since the gate's check. */
	if (api_needs_totp(api_caller(x->req)->h, u))
		return HQ_ERROR_NEEDS_TOTP;
	user_request_make_token(x, u);
	return use_sign_in(x, u);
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

static const char *read_password(struct user_request *x)
{
	return body_text(&x->body.top, "password", BODY_REQUIRED,
			 &(struct body_text){ PASSWORD_MIN, PASSWORD_MAX, BODY_ANY });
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
	user_request_submit(x, x->edit);
}

/* Refuse a weak password. Otherwise compute its verifier, and then make the change. Takes x. */
static void submit_password(struct user_request *x, const char *password, user_edit *edit)
{
	const struct caller *c = api_caller(x->req);
	int r = weak_passwords_check(password, x->change.name, c->h->chain_name);

	x->edit = edit;
	if (r < 0)
		user_request_refuse(x, r == ERR_NOT_FOUND ? HQ_ERROR_NO_DICTIONARY :
							    HQ_ERROR_WEAK_PASSWORD);
	else if (passwords_run(c->h->loop, c->address, password, NULL, on_hashed, x) < 0)
		on_hashed(x, NULL);
}

static enum hq_error set_password(struct user_request *x, struct user *u)
{
	if (u->verifier[0] != '\0') /* whoever knew the old password may have made the token */
		u->token.ends_ms = 0;
	strcpy(u->verifier, x->verifier);
	u->invitation = (struct user_invitation){ 0 };
	return use_sign_in(x, u);
}

void api_set_password(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = request_for(req, m->arg[0]);
	const char *password;

	(void)h;
	if (x == NULL)
		return;
	password = read_password(x);
	if (user_request_check(x))
		submit_password(x, password, set_password);
}

/* ---- invitations ---- */

static enum hq_error accept_invitation(struct user_request *x, struct user *u)
{
	if (!users_is_invited(u, x->code)) /* another request was quicker */
		return HQ_ERROR_INVITATION_INVALID;
	strcpy(u->verifier, x->verifier);
	u->invitation = (struct user_invitation){ 0 };
	return HQ_ERROR_NONE;
}

/* The gate does not log this call, because anybody could fill the log that way. */
void api_accept_invitation(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, "");
	const char *password = read_password(x);
	size_t i = 0;

	(void)m;
	x->code = body_text(&x->body.top, "invitation", BODY_REQUIRED,
			    &(struct body_text){ 1, 2 * USER_TOKEN_BYTES, BODY_ANY });
	if (!user_request_check(x))
		return;
	while (users_at(i) != NULL && !users_is_invited(users_at(i), x->code))
		i++;
	if (users_at(i) == NULL || users_at(i)->role == &role_crm) {
		user_request_refuse(x, HQ_ERROR_INVITATION_INVALID);
	} else if (!book_is_open(h->book)) {
		user_request_refuse(x, HQ_ERROR_DATABASE_UNAVAILABLE);
	} else {
		strcpy(x->change.name, users_at(i)->name);
		x->is_unlogged = true;
		submit_password(x, password, accept_invitation);
	}
}

/* ---- TOTP ---- */

static void add_escaped(struct sqltext *t, const char *text)
{
	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
		sqltext_addf(t, isalnum(*p) ? "%c" : "%%%02X", *p);
}

/* The secret stays in the session until a code shows that the user's app has it. */
void api_begin_totp(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_token *session = own_session(req, m->arg[0]);
	char secret[BASE32_TEXT_BYTES(TOTP_SECRET_BYTES)];
	struct sqltext uri = { 0 };
	struct json_body b;

	if (session == NULL)
		return;
	api_open_body(req, &b);
	if (api_check_body(req, &b)) {
		randombytes_buf(session->new_totp_secret, TOTP_SECRET_BYTES);
		base32_encode(session->new_totp_secret, TOTP_SECRET_BYTES, secret);
		sqltext_add(&uri, "otpauth://totp/");
		add_escaped(&uri, h->chain_name);
		sqltext_add(&uri, ":");
		add_escaped(&uri, api_who(req));
		sqltext_addf(&uri, "?secret=%s&issuer=", secret);
		add_escaped(&uri, h->chain_name);
		api_reply(req, 200, json_pack("{s:s, s:s}", "secret", secret, "uri", uri.data));
		sqltext_wipe(&uri);
		sodium_memzero(secret, sizeof(secret));
	}
	body_finish(&b);
}

static enum hq_error set_totp(struct user_request *x, struct user *u)
{
	struct user_token *session;
	json_t *codes;

	if (api_find_user(x->req, &session) == NULL)
		return HQ_ERROR_TOKEN_ENDED;
	if (sodium_is_zero(session->new_totp_secret, TOTP_SECRET_BYTES))
		return HQ_ERROR_TOTP_NOT_BEGUN;
	codes = second_factor_set_up(&api_caller(x->req)->h->keys, u, session->new_totp_secret,
				     x->code);
	if (codes == NULL)
		return HQ_ERROR_TOTP_MISMATCH;
	(void)json_object_set_new(x->secrets, "recovery_codes", codes);
	memcpy(u->totp_session, session->hash, USER_HASH_BYTES);
	sodium_memzero(session->new_totp_secret, TOTP_SECRET_BYTES);
	return use_sign_in(x, u);
}

void api_confirm_totp(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x;

	(void)h;
	if (own_session(req, m->arg[0]) == NULL)
		return;
	x = user_request_create(req, api_who(req));
	x->code = body_text(&x->body.top, "code", BODY_REQUIRED,
			    &(struct body_text){ 1, SECOND_FACTOR_CODE_MAX, BODY_ANY });
	if (user_request_check(x))
		user_request_submit(x, set_totp);
}
