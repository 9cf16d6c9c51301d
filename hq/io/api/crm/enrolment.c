/* Admin API: trib-crm gets its token, and loses it; and a device gets the code for a store's reception page.
 *
 * A user makes an enrolment code, with approval (IC12). `trib-crm enroll` exchanges the code for the token, so no user
 * sees the token. Until then, an earlier token stays valid. */
#include <sodium.h>

#include "common/io/time_zone.h"
#include "hq/io/api/admin/user_request.h"
#include "hq/io/api/crm_client.h"
#include "hq/io/api/routes.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define NEVER_MS INT64_C(253402300799000) /* the end of the year 9999 */

static enum hq_error make_code(struct user_request *x, struct user *u)
{
	char code[USER_TOKEN_BYTES];

	users_set_role(u, &role_crm, "all");
	u->is_disabled = false;
	users_make_invitation(code, &u->invitation);
	(void)json_object_update_new(
		x->secrets,
		json_pack("{s:s, s:o, s:s+}", "code", code, "expires_at",
			  api_time(u->invitation.ends_ms), "command",
			  "trib-crm enroll --config /etc/tributary/crm.conf --code ", code));
	sodium_memzero(code, sizeof(code));
	return HQ_ERROR_NONE;
}

void api_enroll_crm(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, USER_CRM);

	(void)h;
	(void)m;
	x->reason = api_body_reason(&x->body);
	if (!user_request_check(x))
		return;
	if (api_use_permit(req, &host_proposals, "enroll_crm", "crm", json_object(), x->reason))
		user_request_submit(x, make_code);
	else
		user_request_destroy(x);
}

static enum hq_error give_token(struct user_request *x, struct user *u)
{
	char key[CRM_KEY_TEXT_BYTES];

	if (!users_is_invited(u, x->code)) /* another request was quicker */
		return HQ_ERROR_CRM_CODE_INVALID;
	users_clear_credentials(u);
	user_request_make_token(x, u);
	u->token.ends_ms = NEVER_MS;
	crm_key(api_caller(x->req)->h, u, key);
	(void)json_object_set_new(x->secrets, "key", json_string(key));
	sodium_memzero(key, sizeof(key));
	return HQ_ERROR_NONE;
}

/* The gate does not log this call, because anybody could fill the log that way. */
void api_give_crm_token(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, USER_CRM);
	const struct user *u = users_named(USER_CRM);

	(void)m;
	x->code = body_text(&x->body.top, "code", BODY_REQUIRED,
			    &(struct body_text){ 1, 2 * USER_TOKEN_BYTES, BODY_ANY });
	x->is_unlogged = true;
	if (!user_request_check(x))
		return;
	if (u == NULL || !users_is_invited(u, x->code) || !http_is_local(req))
		user_request_refuse(x, HQ_ERROR_CRM_CODE_INVALID);
	else if (!book_is_open(h->book))
		user_request_refuse(x, HQ_ERROR_DATABASE_UNAVAILABLE);
	else
		user_request_submit(x, give_token);
}

static enum hq_error revoke_token(struct user_request *x, struct user *u)
{
	if (u->role == NULL)
		return HQ_ERROR_CRM_NOT_ENROLLED;
	u->is_disabled = true;
	users_clear_credentials(u);
	(void)json_object_set_new(x->secrets, "state", json_string("revoked"));
	return HQ_ERROR_NONE;
}

void api_revoke_crm(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, USER_CRM);

	(void)h;
	(void)m;
	if (user_request_check(x))
		user_request_submit(x, revoke_token);
}

void api_permit_reception(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	char subject[STORE_CODE_MAX + 41];
	const char *name, *reason;
	struct json_body b;

	api_open_body(req, &b);
	name = body_text(&b.top, "name", BODY_REQUIRED, &(struct body_text){ 1, 40, BODY_NAME });
	reason = api_body_reason(&b);
	if (name != NULL &&
	    name[0] == '.') /* "." and ".." cannot stand in the path that revokes the device */
		body_fail(&b.top, "name", CODE_BAD_VALUE, "must not begin with a dot");
	if (!store_code_is_valid(m->arg[0]))
		body_fail(&b.top, "store", CODE_BAD_VALUE, "must be the code of a store");
	if (api_check_body(req, &b)) {
		snprintf(subject, sizeof(subject), "%.*s.%s", STORE_CODE_MAX - 1, m->arg[0], name);
		if (api_use_permit(req, &host_proposals, "pair_reception", subject,
				   json_pack("{s:s, s:s}", "store", m->arg[0], "name", name),
				   reason))
			api_forward_to_crm(h, req, m);
	}
	body_finish(&b);
}

void api_show_chain(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_reply(req, 200,
		  json_pack("{s:s, s:s, s:o}", "chain", h->chain_name, "time_zone",
			    time_zone_name(), "agreed_time",
			    api_time(streams_is_clock_agreed(h) ? hq_wall_ms() : 0)));
}
