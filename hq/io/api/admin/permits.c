/* Admin API: the calls that need a permit (hq/io/approvals/permits.h). Without one, they make a proposal. */
#include "hq/io/approvals/permits.h"

#include "common/core/money.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approvals.h"

#define MAX_PACKAGE_SUMS 5000 /* one for each store and package */

bool api_use_permit(struct http_request *req, const struct proposal_kind *kind, const char *action,
		    const char *subject, json_t *terms, const char *reason)
{
	struct caller *c = api_caller(req);
	int r = 0;

	if (c->permit != NULL) /* the request had to wait, and was routed again */
		permits_give_back(c->permit);
	c->permit = NULL;
	if (api_needs_permit(req, kind))
		r = permits_take(&(struct permit_name){ c->name, kind, subject }, action, terms,
				 &c->permit);
	if (r == ERR_NOT_FOUND)
		api_propose_action(req, kind, action, subject, json_incref(terms),
				   reason != NULL ? reason : "");
	else if (r < 0)
		api_refuse(req, HQ_ERROR_APPROVALS_NOT_SAVED);
	json_decref(terms);
	return r == 0;
}

bool api_check_permit(struct http_request *req, const struct proposal_kind *kind,
		      const char *subject, json_t *needs, const char *reason)
{
	bool is_permitted =
		!api_needs_permit(req, kind) ||
		permits_cover(&(struct permit_name){ api_who(req), kind, subject }, needs);

	if (!is_permitted)
		api_propose_instead(req, kind, subject, json_incref(needs), reason);
	json_decref(needs);
	return is_permitted;
}

static void read_package_sums(struct body_scope *top, json_t *needs)
{
	static const char *const bounds[] = { "count", "uses", "principal", "largest" };
	struct body_scope list, s;
	size_t n = body_array(top, "packages", BODY_OPTIONAL, 0, MAX_PACKAGE_SUMS, &list);

	for (size_t i = 0; i < n && body_item(&list, i, &s); i++) {
		(void)body_text(&s, "store", BODY_REQUIRED,
				&(struct body_text){ 1, STORE_CODE_MAX - 1, BODY_PRINTABLE });
		(void)body_text(&s, "package", BODY_REQUIRED,
				&(struct body_text){ 1, LOT_ITEM_MAX, BODY_ANY });
		for (size_t k = 0; k < sizeof(bounds) / sizeof(bounds[0]); k++)
			(void)body_int(&s, bounds[k], BODY_REQUIRED, 0, HELD_MAX, 0);
		body_end(&s);
	}
	if (n > 0)
		(void)json_object_set(needs, "packages", list.value);
}

void api_permit_import(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const bounds[] = { "amount", "points", "cards", "largest" };
	/* These are 0 if they are absent. */
	static const char *const rare_bounds[] = { "blocked", "unblocked", "new_phones" };
	json_t *needs = json_object();
	const char *reason, *store;
	struct json_body b;

	(void)h;
	(void)m;
	api_open_body(req, &b);
	reason = api_body_reason(&b);
	store = body_text(&b.top, "store", BODY_OPTIONAL,
			  &(struct body_text){ 1, STORE_CODE_MAX - 1, BODY_PRINTABLE });
	for (size_t i = 0; i < sizeof(bounds) / sizeof(bounds[0]); i++)
		(void)json_object_set_new(
			needs, bounds[i],
			json_integer(body_int(&b.top, bounds[i], BODY_REQUIRED, 0, HELD_MAX, 0)));
	for (size_t i = 0; i < sizeof(rare_bounds) / sizeof(rare_bounds[0]); i++) {
		int64_t most = body_int(&b.top, rare_bounds[i], BODY_OPTIONAL, 0, HELD_MAX, 0);

		if (most > 0)
			(void)json_object_set_new(needs, rare_bounds[i], json_integer(most));
	}
	read_package_sums(&b.top, needs);
	if (api_check_body(req, &b) &&
	    api_check_permit(req, &import_proposals, store != NULL ? store : "", json_incref(needs),
			     reason))
		api_reply(req, 200, json_object());
	json_decref(needs);
	body_finish(&b);
}
