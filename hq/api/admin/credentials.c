/* Admin API: users accept their invitation, choose their password, set up TOTP and make their
 * token. With `dual_approval = no`, the administrator's token may set passwords and make tokens too. */
#include <ctype.h>
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "common/io/encode.h"
#include "hq/api/admin/user_request.h"
#include "hq/io/clock.h"
#include "hq/io/users/second_factor.h"
#include "hq/io/users/weak_passwords.h"

static bool is_own(const struct http_request *req, const char *name)
{
	const struct caller *c = api_caller(req);

	return c->kind == CALLER_USER && users_named(name) == users_named(c->name);
}

/* The caller's session, if it may change the credentials of the path's user. NULL: the request has
 * been answered.
 *
 * The user must have signed in for this just now. Otherwise a stolen token could renew itself for
 * ever, and anybody at an open browser could take the account over. */
static struct user_token *own_session(struct call *c)
{
	struct user_token *session;

	if (!is_own(c->req, call_text(c, "user")))
		api_refuse(c->req, HQ_ERROR_NOT_OWN_CREDENTIALS);
	else if (api_find_user(c->req, &session) == NULL || hq_mono_ms() >= session->may_change_ms)
		api_refuse(c->req, HQ_ERROR_NEEDS_SIGN_IN);
	else
		return session;
	return NULL;
}

/* Begin a request about the path's user. NULL: the caller may not make it, and has been answered. */
static struct user_request *request_for(struct call *c)
{
	if (api_may_see_credentials(c->req) || own_session(c) != NULL)
		return user_request_for(c);
	return NULL;
}

/* For an edit(): the last check of a change. In the console, one sign-in allows one change. */
static enum hq_error use_sign_in(struct user_request *x, const struct user *u)
{
	struct user_token *session;

	if (api_caller(x->call->req)->kind == CALLER_ADMIN)
		return u->is_disabled ? HQ_ERROR_USER_DISABLED : HQ_ERROR_NONE;
	if (api_find_user(x->call->req, &session) ==
	    NULL) /* the user was reset or disabled meanwhile */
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
	if (api_needs_totp(x->call->h, u))
		return HQ_ERROR_NEEDS_TOTP;
	user_request_make_token(x, u);
	return use_sign_in(x, u);
}

void call_renew_token(struct call *c)
{
	struct user_request *x = request_for(c);

	if (x != NULL)
		user_request_submit(x, renew_token);
}

/* ---- passwords ---- */

static void on_hashed(void *ctx, const char *verifier)
{
	struct user_request *x = ctx;

	if (verifier == NULL) {
		api_reply_wait(x->call->req, PASSWORD_RETRY_MS);
		return;
	}
	snprintf(x->verifier, sizeof(x->verifier), "%s", verifier);
	user_request_submit(x, x->edit);
}

/* Refuse a weak password. Otherwise compute its verifier, and then make the change. */
static void submit_password(struct user_request *x, user_edit *edit)
{
	struct call *c = x->call;
	const char *password = call_text(c, "password"), *address = api_caller(c->req)->address;
	int r = weak_passwords_check(password, x->change.name, c->h->chain_name);

	x->edit = edit;
	if (strlen(password) < PASSWORD_MIN) /* the contract's minLength cannot count bytes */
		call_refuse(c, CODE_BAD_VALUE, "password", "至少须有 10 字节",
			    "must have at least 10 bytes");
	else if (r < 0)
		api_refuse(c->req,
			   r == ERR_NOT_FOUND ? HQ_ERROR_NO_DICTIONARY : HQ_ERROR_WEAK_PASSWORD);
	else if (passwords_run(c->h->loop, address, password, NULL, on_hashed, x) < 0)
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

void call_set_password(struct call *c)
{
	struct user_request *x = request_for(c);

	if (x != NULL)
		submit_password(x, set_password);
}

/* ---- invitations ---- */

static enum hq_error accept_invitation(struct user_request *x, struct user *u)
{
	if (!users_is_invited(u,
			      call_text(x->call, "invitation"))) /* another request was quicker */
		return HQ_ERROR_INVITATION_INVALID;
	strcpy(u->verifier, x->verifier);
	u->invitation = (struct user_invitation){ 0 };
	return HQ_ERROR_NONE;
}

/* The gate does not log this call, because anybody could fill the log that way. */
void call_accept_invitation(struct call *c)
{
	size_t i = 0;

	while (users_at(i) != NULL && !users_is_invited(users_at(i), call_text(c, "invitation")))
		i++;
	if (users_at(i) == NULL || users_at(i)->role == &role_crm) {
		api_refuse(c->req, HQ_ERROR_INVITATION_INVALID);
	} else if (!book_is_open(c->h->book)) {
		api_refuse(c->req, HQ_ERROR_DATABASE_UNAVAILABLE);
	} else {
		struct user_request *x = user_request_create(c, users_at(i)->name);

		x->is_unlogged = true;
		submit_password(x, accept_invitation);
	}
}

/* ---- TOTP ---- */

static void add_escaped(struct sqltext *t, const char *text)
{
	for (const unsigned char *p = (const unsigned char *)text; *p != '\0'; p++)
		sqltext_addf(t, isalnum(*p) ? "%c" : "%%%02X", *p);
}

/* The secret stays in the session until a code shows that the user's app has it. */
void call_begin_totp(struct call *c)
{
	struct user_token *session = own_session(c);
	char secret[BASE32_TEXT_BYTES(TOTP_SECRET_BYTES)];
	struct sqltext uri = { 0 };

	if (session == NULL)
		return;
	randombytes_buf(session->new_totp_secret, TOTP_SECRET_BYTES);
	base32_encode(session->new_totp_secret, TOTP_SECRET_BYTES, secret);
	sqltext_add(&uri, "otpauth://totp/");
	add_escaped(&uri, c->h->chain_name);
	sqltext_add(&uri, ":");
	add_escaped(&uri, api_who(c->req));
	sqltext_addf(&uri, "?secret=%s&issuer=", secret);
	add_escaped(&uri, c->h->chain_name);
	call_reply(c, json_pack("{s:s, s:s}", "secret", secret, "uri", uri.data));
	sqltext_wipe(&uri);
	sodium_memzero(secret, sizeof(secret));
}

static enum hq_error set_totp(struct user_request *x, struct user *u)
{
	struct user_token *session;
	json_t *codes;

	if (api_find_user(x->call->req, &session) == NULL)
		return HQ_ERROR_TOKEN_ENDED;
	if (sodium_is_zero(session->new_totp_secret, TOTP_SECRET_BYTES))
		return HQ_ERROR_TOTP_NOT_BEGUN;
	codes = second_factor_set_up(&x->call->h->keys, u, session->new_totp_secret,
				     call_text(x->call, "code"));
	if (codes == NULL)
		return HQ_ERROR_TOTP_MISMATCH;
	(void)json_object_set_new(x->secrets, "recovery_codes", codes);
	memcpy(u->totp_session, session->hash, USER_HASH_BYTES);
	sodium_memzero(session->new_totp_secret, TOTP_SECRET_BYTES);
	return use_sign_in(x, u);
}

void call_confirm_totp(struct call *c)
{
	if (own_session(c) != NULL)
		user_request_submit(user_request_create(c, api_who(c->req)), set_totp);
}
