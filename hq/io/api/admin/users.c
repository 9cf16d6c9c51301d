/* Admin API: the administrator adds and disables users, and changes their roles. */
#include <stdio.h>
#include <string.h>

#include "hq/io/api/admin/user_request.h"
#include "hq/io/streams.h"

void api_list_users(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	json_t *items = json_array();

	(void)h;
	(void)m;
	for (size_t i = 0; users_at(i) != NULL; i++)
		api_items_add(&items, api_user_json(users_at(i)));
	api_reply_items(req, items);
}

/* NULL: there is no such user, and the request has been answered. */
static struct user_request *request_for(struct http_request *req, const char *name)
{
	if (users_named(name) != NULL)
		return user_request_create(req, users_named(name));
	api_reply_error(req, CODE_NOT_FOUND, "user", NULL);
	return NULL;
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

static enum hq_error add_user(struct user_request *x, struct user *u)
{
	users_set_role(u, x->role, x->regions);
	user_request_make_token(x, u);
	return HQ_ERROR_NONE;
}

void api_add_user(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = user_request_create(req, NULL);
	const char *name = body_text(&x->body.top, "name", BODY_REQUIRED,
				     &(struct body_text){ 1, USER_NAME_MAX, BODY_ANY });

	(void)m;
	if (name != NULL && strpbrk(name, " ()") != NULL)
		body_fail(&x->body.top, "name", CODE_BAD_VALUE, "must not have spaces or brackets");
	snprintf(x->change.name, sizeof(x->change.name), "%s", name != NULL ? name : "");
	read_role(h, x, BODY_OPTIONAL);
	user_request_read_days(x);
	if (user_request_check(x))
		user_request_submit(x, add_user);
}

static enum hq_error set_role(struct user_request *x, struct user *u)
{
	users_set_role(u, x->role, x->regions);
	u->is_disabled = false;
	return HQ_ERROR_NONE;
}

void api_set_role(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct user_request *x = request_for(req, m->arg[0]);

	if (x == NULL)
		return;
	read_role(h, x, BODY_REQUIRED);
	if (user_request_check(x))
		user_request_submit(x, set_role);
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
	struct user_request *x = request_for(req, m->arg[0]);

	(void)h;
	if (x != NULL && user_request_check(x))
		user_request_submit(x, disable_user);
}
