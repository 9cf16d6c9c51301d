/* Admin API: the calls that need a permit (hq/io/approvals/permits.h). Without one, they make a proposal. */
#include "hq/io/approvals/permits.h"

#include "hq/api/gate.h"
#include "hq/io/approvals/approvals.h"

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

void call_permit_import(struct call *c)
{
	/* These are 0 if they are absent. */
	static const char *const rare_bounds[] = { "blocked", "unblocked", "new_phones" };
	const char *store = call_text(c, "store");
	json_t *needs = json_copy(c->body);

	(void)json_object_del(needs, "reason");
	(void)json_object_del(needs, "store");
	for (size_t i = 0; i < sizeof(rare_bounds) / sizeof(rare_bounds[0]); i++) {
		if (call_int(c, rare_bounds[i]) == 0)
			(void)json_object_del(needs, rare_bounds[i]);
	}
	if (json_array_size(call_json(c, "packages")) == 0)
		(void)json_object_del(needs, "packages");
	if (api_check_permit(c->req, &import_proposals, store != NULL ? store : "", needs,
			     call_text(c, "reason")))
		call_reply(c, json_object());
}
