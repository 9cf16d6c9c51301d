/* Admin API: proposes the settings of providers and gateways, and stops a merchant's store payments.
 *
 *   trib-crm checks and seals the values ──> a merchant's legal entities ──> a proposal */
#include "common/io/xalloc.h"
#include "hq/api/crm_client.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/provider_settings.h"
#include "hq/io/quotas/quota_watch.h"
#include "hq/api/crm/settings.sql.h"

#define SEALED_MAX_BYTES 131072

static void propose(struct call *c, const PGresult *rows)
{
	json_t *terms = json_incref(c->state);

	if (rows != NULL)
		(void)json_object_update_new(terms, json_loads(pg_text(rows, 0, 0), 0, NULL));
	api_propose_action(c->req, &settings_proposals,
			   call_bool(c, "remove") ? "remove_settings" : "save_settings",
			   call_text(c, "name"), terms, call_text(c, "reason"));
}

static bool is_number(const char *text)
{
	return text == NULL || (strlen(text) <= 32 && text[strspn(text, "0123456789")] == '\0');
}

/* Whether trib-crm's answer has only what a proposal may have. It may lie (CR1). */
static bool read_terms(struct call *c, json_t *answer)
{
	const char *gateway = NULL, *merchant = NULL, *former = NULL, *text;
	json_t *changes, *change;
	size_t i;

	if (json_unpack(answer, "{s:s, s:o, s?s, s?s, s?s !}", "sealed", &text, "changes", &changes,
			"gateway", &gateway, "merchant", &merchant, "former_merchant",
			&former) != 0 ||
	    !json_is_array(changes) || !is_number(merchant) || !is_number(former))
		return false;
	json_array_foreach(changes, i, change)
	{
		if (json_unpack(change, "{s:s, s?s, s?s, s?s !}", "setting", &text, "from", &text,
				"to", &text, "secret", &text) != 0)
			return false;
	}
	c->state = answer;
	call_set_text(c, "gateway", gateway);
	call_set_text(c, "merchant", merchant);
	call_set_text(c, "former_merchant", former);
	return call_is(c, "gateway", "wechat") || call_is(c, "gateway", "alipay") ||
	       json_object_size(answer) == 2;
}

static void on_sealed(void *ctx, const struct http_result *r)
{
	struct call *c = ctx;
	json_t *answer = r->outcome == HTTP_ANSWERED && r->len <= SEALED_MAX_BYTES ?
				 call_own_json(c, json_loadb(r->body, r->len, 0, NULL)) :
				 NULL;

	if (answer != NULL && (r->status == 400 || r->status == 404 || r->status == 409))
		api_reply(c->req, (int)r->status, json_incref(answer));
	else if (r->status != 200 || c->h->is_stopping || !read_terms(c, answer))
		api_refuse(c->req, HQ_ERROR_CRM_UNAVAILABLE);
	else if (call_text(c, "gateway") != NULL)
		call_query_row(c, via_decisions, STATEMENT(plan_collecting), propose);
	else if (call_has(c, "entities"))
		call_refuse(c, CODE_UNKNOWN_FIELD, "entities", "只有商户才有此项",
			    "only a merchant has them");
	else
		propose(c, NULL);
}

void call_propose_settings(struct call *c)
{
	json_t *body = call_own_json(c, json_pack("{s:s, s:O, s:b}", "name", call_text(c, "name"),
						  "values", call_json(c, "values"), "remove",
						  call_bool(c, "remove")));
	size_t len = json_dumpb(body, NULL, 0, JSON_COMPACT);
	char *text = call_alloc(c, len + 1); /* which is wiped */

	(void)json_dumpb(body, text, len, JSON_COMPACT);
	if (crm_is_enrolled())
		crm_call(c->h, "POST", "/v1/crm/sealed-settings", text, on_sealed, c);
	else
		api_refuse(c->req, HQ_ERROR_CRM_NOT_ENROLLED);
}

static void on_stopped(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;

	quota_watch_wake(c->h); /* which sends the hosts their wallets */
	if (err != 0)
		api_reply_failed(c->req, err, message);
	else
		call_reply_row(c, rows);
}

static void on_merchant_found(struct call *c, const PGresult *rows)
{
	(void)rows;
	if (provider_settings_stop(call_text(c, "gateway"), call_text(c, "merchant")))
		provider_settings_follow(c->h, on_stopped, c);
	else
		api_refuse(c->req, HQ_ERROR_APPROVALS_NOT_SAVED);
}

void call_stop_merchant(struct call *c)
{
	call_query_row(c, via_decisions, STATEMENT(find_merchant), on_merchant_found);
}
