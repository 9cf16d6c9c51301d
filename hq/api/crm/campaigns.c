/* Admin API: proposes, lists and pauses campaigns (CR9), and gives trib-crm the approved ones. Called by gate.c.
 *
 *   read the terms ──> trib-crm's preview ──> the maximum cost ──> a proposal */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "hq/api/crm/campaign_terms.h"
#include "hq/api/crm_client.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/campaigns.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define PREVIEW_MAX_BYTES 65536
#define PREVIEW_MAX_DEPTH 8

static json_int_t number_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

/* ---- lists ---- */

static json_t *campaign_json(const struct hqd *h, const json_t *kept)
{
	static const char *const states[] = { [CAMPAIGN_SCHEDULED] = "scheduled",
					      [CAMPAIGN_RUNNING] = "running",
					      [CAMPAIGN_PAUSED] = "paused",
					      [CAMPAIGN_ENDED] = "ended" };
	bool lacks_coupon = campaign_lacks_coupon(h, json_object_get(kept, "campaign"));
	const char *paused_by = json_text_or_null(kept, "paused_by");

	return json_pack("{s:O, s:O, s:s, s:I, s:O, s:o, s:I, s:s?, s:o?, s:o*}", "campaign",
			 json_object_get(kept, "campaign"), "template",
			 json_object_get(kept, "template"), "state", states[campaigns_state(kept)],
			 "proposal", (json_int_t)atoll(json_text_or_null(kept, "proposal")), "by",
			 json_object_get(kept, "by"), "started_at",
			 api_time(number_of(kept, "started_ms")), "reward_count",
			 number_of(kept, "rewards"), "paused_by", paused_by, "paused_at",
			 paused_by != NULL ? api_time(number_of(kept, "paused_ms")) : NULL,
			 "lacks_coupon", lacks_coupon ? json_true() : NULL);
}

static json_t *all_json(const struct hqd *h)
{
	json_t *items = json_array(), *kept;
	const char *id;

	json_object_foreach(campaigns_all(), id, kept)
	{
		if (json_array_append_new(items, campaign_json(h, kept)) < 0) {
			json_decref(items);
			return NULL;
		}
	}
	return items;
}

void call_list_campaigns(struct call *c)
{
	call_reply(c, json_pack("{s:o, s:o}", "items", all_json(c->h), "as_of",
				api_time(hq_wall_ms())));
}

void call_list_approved_campaigns(struct call *c)
{
	call_reply(c, json_pack("{s:o, s:o, s:b, s:b}", "items", all_json(c->h), "now",
				api_time(hq_wall_ms()), "is_clock_agreed",
				streams_is_clock_agreed(c->h), "are_books_verified",
				streams_may_decide(c->h) && !recovery_is_restored(c->h->recovery)));
}

/* ---- pausing ---- */

/* If the file cannot be written, the pause holds until HQ restarts. */
static bool check_saved(struct http_request *req)
{
	if (approval_file_save())
		return true;
	api_refuse(req, HQ_ERROR_APPROVALS_NOT_SAVED);
	return false;
}

void call_pause_campaign(struct call *c)
{
	json_t *kept = campaigns_find(call_text(c, "id"));

	if (kept == NULL) {
		call_refuse(c, CODE_NOT_FOUND, "id", NULL, NULL);
		return;
	}
	campaigns_pause(kept, call_text(c, "caller"));
	if (check_saved(c->req))
		call_reply(c, campaign_json(c->h, kept));
}

void call_pause_all_campaigns(struct call *c)
{
	const char *id;
	json_t *kept;

	json_object_foreach(campaigns_all(), id, kept)
	{
		campaigns_pause(kept, call_text(c, "caller"));
	}
	if (check_saved(c->req))
		call_list_campaigns(c);
}

/* ---- proposing ---- */

/* What the campaign can still give. HQ computes this itself, so trib-crm cannot make it look smaller. */
static json_t *max_cost(const json_t *campaign, const json_t *kept)
{
	const json_t *reward = json_object_get(campaign, "reward");
	json_int_t left = number_of(campaign, "limit") - number_of(kept, "rewards");

	if (left < 0)
		left = 0;
	return json_pack("{s:I, s:I, s:I}", "bonus", left * number_of(reward, "bonus"), "points",
			 left * number_of(reward, "points"), "coupon_count",
			 json_text_or_null(reward, "coupon") != NULL ? left : 0);
}

static void propose(struct call *c, json_t *preview)
{
	json_t *campaign = call_json(c, "campaign");
	const char *id = json_text_or_null(campaign, "id");
	const json_t *kept = campaigns_find(id);
	json_t *terms = json_pack("{s:O, s:O, s:o}", "campaign", campaign, "preview", preview,
				  "max_cost", max_cost(campaign, kept));

	if (call_bool(c, "dry_run")) {
		call_reply(c, terms);
		return;
	}
	(void)json_object_set_new(terms, "pause_count", json_integer(number_of(kept, "pauses")));
	api_propose_instead(c->req, &campaign_proposals, id, terms, call_text(c, "reason"));
}

/* Whether HQ can store a part of a preview with the proposal and read it again. trib-crm may lie (CR1). PostgreSQL
 * would write a large real number as an integer that HQ cannot parse. */
static bool is_storable(json_t *value, unsigned depth_left)
{
	const char *name;
	json_t *part;
	size_t i;

	if (depth_left == 0 || json_real_value(value) < 0 || json_real_value(value) > 1e6)
		return false;
	json_object_foreach(value, name, part)
	{
		if (!is_storable(part, depth_left - 1))
			return false;
	}
	json_array_foreach(value, i, part)
	{
		if (!is_storable(part, depth_left - 1))
			return false;
	}
	return true;
}

static void on_preview(void *ctx, const struct http_result *r)
{
	json_t *answer = r->outcome == HTTP_ANSWERED && r->len <= PREVIEW_MAX_BYTES ?
				 json_loadb(r->body, r->len, 0, NULL) :
				 NULL;
	struct call *c = ctx;

	if (!json_is_object(answer) || !is_storable(answer, PREVIEW_MAX_DEPTH) || c->h->is_stopping)
		api_refuse(c->req, HQ_ERROR_CRM_UNAVAILABLE);
	else if (r->status == 200)
		propose(c, answer);
	else if (r->status == 400 || r->status == 404 || r->status == 409)
		api_reply(c->req, (int)r->status, json_incref(answer));
	else
		api_refuse(c->req, HQ_ERROR_CRM_UNAVAILABLE);
	json_decref(answer);
}

/* Continue with the argument `campaign`, which has been checked. */
static void preview(struct call *c, bool awaits_coupon)
{
	const json_t *campaign = call_json(c, "campaign");
	enum hq_error refusal = campaign_check_coupon(c->h, campaign);

	if (refusal == HQ_ERROR_UNKNOWN_COUPON_RULE && awaits_coupon &&
	    campaign_is_promised(campaign))
		refusal = HQ_ERROR_NONE;
	if (!call_bool(c, "dry_run") && !call_has(c, "reason"))
		call_refuse(c, CODE_MISSING_FIELD, "reason", "必须填写", "is required");
	else if (refusal != HQ_ERROR_NONE)
		api_refuse(c->req, refusal);
	else if (!crm_is_enrolled())
		api_refuse(c->req, HQ_ERROR_CRM_NOT_ENROLLED);
	else
		crm_call(c->h, "POST", "/v1/crm/campaign-preview",
			 call_own(c, xcheck(json_dumps(campaign, JSON_COMPACT)), free), on_preview,
			 c);
}

void call_propose_campaign(struct call *c)
{
	if (call_check_with(c, campaign_check))
		preview(c, call_bool(c, "awaits_coupon"));
}

void call_resume_campaign(struct call *c)
{
	const json_t *kept = campaigns_find(call_text(c, "id"));

	call_set(c, "campaign", json_incref(json_object_get(kept, "campaign")));
	if (kept == NULL)
		call_refuse(c, CODE_NOT_FOUND, "id", NULL, NULL);
	else if (campaigns_state(kept) == CAMPAIGN_ENDED)
		api_refuse(c->req, HQ_ERROR_CAMPAIGN_NOT_RUNNING);
	else
		preview(c, false);
}
