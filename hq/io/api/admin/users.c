/* Admin API: the administrator adds, resets and disables users, and changes their roles.
 *
 * With dual approval, all of these except disabling need a permit (IC12). The administrator then
 * gets an invitation for the user, and never a token (IC13). In the console that always holds. */
#include <sodium.h>
#include <stdio.h>
#include <string.h>

#include "hq/io/api/admin/user_request.h"
#include "hq/io/approvals/approvals.h"
#include "hq/io/streams.h"

void api_list_users(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	json_t *items = json_array();

	(void)h;
	(void)m;
	for (size_t i = 0; users_at(i) != NULL; i++) {
		if (users_at(i)->role != &role_crm)
			api_items_add(&items, api_user_json(users_at(i)));
	}
	api_reply_items(req, items);
}

static void read_role(struct hqd *h, struct user_request *x, enum body_need need)
{
	struct body_scope *top = &x->body.top, list;
	const char *name = body_text(top, "role", need, &(struct body_text){ 1, 64, BODY_ANY });
	size_t n = body_array(top, "regions", BODY_OPTIONAL, 1, USER_MAX_REGIONS, &list);
	struct sqltext regions = { 0 };

	x->role = role_find(name != NULL ? name : "operations");
	if (x->role == NULL) {
		body_fail(
			top, "role", CODE_BAD_VALUE,
			"must be one of finance, operations, rule_author, support, regional_manager, auditor");
		return;
	}
	if (x->role->has_regions != (n > 0))
		body_fail(top, "regions", CODE_BAD_VALUE,
			  "a regional manager needs them, and no other role has any");
	for (size_t i = 0; i < n; i++) {
		json_int_t region = json_integer_value(json_array_get(list.value, i));

		if (region < 1 || region > INT32_MAX ||
		    streams_find_region(h, (int32_t)region) == NULL)
			body_fail_item(&list, i, CODE_BAD_VALUE, "there is no such region");
		sqltext_addf(&regions, "%s%lld", i > 0 ? "," : "", region);
	}
	snprintf(x->regions, sizeof(x->regions), "%s", n > 0 ? regions.data : "all");
	sqltext_finish(&regions);
}

/* What an approver must know about a role, as a new object. */
static json_t *role_terms(const struct user_request *x)
{
	struct user u = { .role = x->role };
	json_t *terms = json_pack("{s:s}", "role", x->role->name);

	strcpy(u.regions, x->regions);
	if (x->role->has_regions)
		(void)json_object_set_new(terms, "regions", users_regions_json(&u));
	if (x->enables)
		(void)json_object_set_new(terms, "enables", json_true());
	return terms;
}

/* Make the change if it needs no permit or has one, and otherwise propose it. Takes x and terms. */
static void submit_permitted(struct user_request *x, const char *action, json_t *terms,
			     user_edit *edit)
{
	if (api_use_permit(x->req, &user_proposals, action, x->change.name, terms, x->reason))
		user_request_submit(x, edit);
	else
		user_request_destroy(x);
}

/* End all of the user's credentials, and give them an invitation, which the answer will show. */
static void invite(struct user_request *x, struct user *u)
{
	char invitation[USER_TOKEN_BYTES];

	users_clear_credentials(u);
	users_make_invitation(invitation, &u->invitation);
	(void)json_object_set_new(x->secrets, "invitation", json_string(invitation));
	sodium_memzero(invitation, sizeof(invitation));
}

static enum hq_error add_user(struct user_request *x, struct user *u)
{
	users_set_role(u, x->role, x->regions);
	if (api_may_see_credentials(x->req))
		user_request_make_token(x, u);
	else
		invite(x, u);
	return HQ_ERROR_NONE;
}

void api_add_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, "");
	const char *name = body_text(&x->body.top, "name", BODY_REQUIRED,
				     &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });

	(void)m;
	if (name != NULL && strpbrk(name, " ()") != NULL)
		body_fail(&x->body.top, "name", CODE_BAD_VALUE, "must not have spaces or brackets");
	snprintf(x->change.name, sizeof(x->change.name), "%s", name != NULL ? name : "");
	x->is_new = true;
	read_role(h, x, BODY_OPTIONAL);
	user_request_read_days(x);
	if (!user_request_check(x))
		return;
	if (users_named(x->change.name) != NULL)
		user_request_refuse(x, HQ_ERROR_USER_EXISTS);
	else if (!api_may_see_credentials(req) && body_has(&x->body.top, "days"))
		user_request_refuse(x, HQ_ERROR_NOT_OWN_CREDENTIALS);
	else
		submit_permitted(x, "add", role_terms(x), add_user);
}

/* Enabling gives the administrator an invitation, so the permit must name it. Otherwise the
 * administrator could get a harmless role approved, disable the user, and take the account over. */
static enum hq_error set_role(struct user_request *x, struct user *u)
{
	bool has_dual_approval = api_has_dual_approval(api_caller(x->req)->h);

	if (u->is_disabled && !x->enables)
		return HQ_ERROR_USER_DISABLED;
	if (u->is_disabled && !api_may_see_credentials(x->req))
		invite(x, u);
	/* A new approver's token may have been made without TOTP, or by the administrator. */
	if (has_dual_approval && (x->role->rights & ~u->role->rights & RIGHT_APPROVE))
		u->token = (struct user_token){ 0 };
	users_set_role(u, x->role, x->regions);
	u->is_disabled = false;
	return HQ_ERROR_NONE;
}

void api_set_role(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_for(req, m->arg[0]);

	if (x == NULL)
		return;
	read_role(h, x, BODY_REQUIRED);
	x->enables = users_named(x->change.name)->is_disabled;
	if (user_request_check(x))
		submit_permitted(x, "role", role_terms(x), set_role);
}

static enum hq_error reset_user(struct user_request *x, struct user *u)
{
	if (u->is_disabled)
		return HQ_ERROR_USER_DISABLED;
	invite(x, u);
	return HQ_ERROR_NONE;
}

void api_reset_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_for(req, m->arg[0]);
	const struct user *u = users_named(m->arg[0]);

	(void)h;
	if (x == NULL || !user_request_check(x))
		return;
	if (u->is_disabled)
		user_request_refuse(x, HQ_ERROR_USER_DISABLED);
	else
		submit_permitted(x, "reset", json_pack("{s:s}", "role", u->role->name), reset_user);
}

static enum hq_error disable_user(struct user_request *x, struct user *u)
{
	(void)x;
	u->is_disabled = true;
	users_clear_credentials(u);
	return HQ_ERROR_NONE;
}

void api_disable_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_for(req, m->arg[0]);

	(void)h;
	if (x != NULL && user_request_check(x))
		user_request_submit(x, disable_user);
}
