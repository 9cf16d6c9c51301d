/* Admin API: proposes, lists and pauses campaigns (CR9), and gives trib-crm the approved ones. Called by gate.c.
 *
 *   read the terms ──> trib-crm's preview ──> the maximum cost ──> a proposal */
#include <stdlib.h>
#include <string.h>

#include "common/io/xalloc.h"
#include "hq/io/api/crm/campaign_terms.h"
#include "hq/io/api/crm_client.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/campaigns.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define PREVIEW_MAX_BYTES 65536
#define PREVIEW_MAX_DEPTH 8

static const char *text_of(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

static json_int_t number_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

/* ---- lists ---- */

static json_t *campaign_json(const json_t *kept)
{
	static const char *const states[] = {
		[CAMPAIGN_RUNNING] = "running", [CAMPAIGN_PAUSED] = "paused", [CAMPAIGN_ENDED] = "ended"
	};
	const char *paused_by = text_of(kept, "paused_by");

	return json_pack("{s:O, s:O, s:s, s:I, s:O, s:o, s:I, s:s?, s:o?}", "campaign",
			 json_object_get(kept, "campaign"), "template",
			 json_object_get(kept, "template"), "state", states[campaigns_state(kept)],
			 "proposal", (json_int_t)atoll(text_of(kept, "proposal")), "by",
			 json_object_get(kept, "by"), "started_at",
			 api_time(number_of(kept, "started_ms")), "reward_count",
			 number_of(kept, "rewards"), "paused_by", paused_by, "paused_at",
			 paused_by != NULL ? api_time(number_of(kept, "paused_ms")) : NULL);
}

static json_t *all_json(void)
{
	json_t *items = json_array(), *kept;
	const char *id;

	json_object_foreach(campaigns_all(), id, kept)
	{
		api_items_add(&items, campaign_json(kept));
	}
	return items;
}

void api_list_campaigns(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)h;
	(void)m;
	api_reply_items(req, all_json());
}

void api_list_approved_campaigns(struct hqd *h, struct http_request *req,
				 const struct http_match *m)
{
	(void)m;
	api_reply(req, 200,
		  json_pack("{s:o, s:o, s:b, s:b}", "items", all_json(), "now",
			    api_time(hq_wall_ms()), "is_clock_agreed", streams_is_clock_agreed(h),
			    "are_books_verified",
			    streams_may_decide(h) && !recovery_is_restored(h->recovery)));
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

void api_pause_campaign(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	json_t *kept = campaigns_find(m->arg[0]);
	struct json_body b;

	(void)h;
	api_open_body(req, &b);
	if (body_has(&b.top, "reason"))
		(void)api_body_reason(&b);
	if (!api_check_body(req, &b)) {
		;
	} else if (kept == NULL) {
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
	} else {
		campaigns_pause(kept, api_who(req));
		if (check_saved(req))
			api_reply(req, 200, campaign_json(kept));
	}
	body_finish(&b);
}

void api_pause_all_campaigns(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *id;
	json_t *kept;

	(void)h;
	(void)m;
	json_object_foreach(campaigns_all(), id, kept)
	{
		campaigns_pause(kept, api_who(req));
	}
	if (check_saved(req))
		api_reply_items(req, all_json());
}

/* ---- proposing ---- */

struct proposing {
	struct http_request *req;
	struct json_body body; /* owns the reason */
	json_t *campaign; /* owned */
	const char *reason;
	bool is_dry_run;
};

static void destroy(struct proposing *x)
{
	body_finish(&x->body);
	json_decref(x->campaign);
	free(x);
}

/* What the campaign can still give. HQ computes this itself, so trib-crm cannot make it look smaller. */
static json_t *max_cost(const json_t *campaign, const json_t *kept)
{
	const json_t *reward = json_object_get(campaign, "reward");
	json_int_t left = number_of(campaign, "limit") - number_of(kept, "rewards");

	if (left < 0)
		left = 0;
	return json_pack("{s:I, s:I, s:I}", "bonus", left * number_of(reward, "bonus"), "points",
			 left * number_of(reward, "points"), "coupon_count",
			 text_of(reward, "coupon") != NULL ? left : 0);
}

static void propose(struct proposing *x, json_t *preview)
{
	const char *id = text_of(x->campaign, "id");
	const json_t *kept = campaigns_find(id);
	json_t *terms = json_pack("{s:O, s:O, s:o}", "campaign", x->campaign, "preview", preview,
				  "max_cost", max_cost(x->campaign, kept));

	if (x->is_dry_run) {
		api_reply(x->req, 200, terms);
		return;
	}
	(void)json_object_set_new(terms, "pause_count", json_integer(number_of(kept, "pauses")));
	api_propose_instead(x->req, &campaign_proposals, id, terms, x->reason);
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
	struct proposing *x = ctx;

	if (!json_is_object(answer) || !is_storable(answer, PREVIEW_MAX_DEPTH) ||
	    api_caller(x->req)->h->is_stopping)
		api_refuse(x->req, HQ_ERROR_CRM_UNAVAILABLE);
	else if (r->status == 200)
		propose(x, answer);
	else if (r->status == 400 || r->status == 404 || r->status == 409)
		api_reply(x->req, (int)r->status, json_incref(answer));
	else
		api_refuse(x->req, HQ_ERROR_CRM_UNAVAILABLE);
	json_decref(answer);
	destroy(x);
}

/* Takes x, whose body has been read. */
static void preview(struct hqd *h, struct proposing *x)
{
	const char *coupon = text_of(json_object_get(x->campaign, "reward"), "coupon");
	char *terms;

	if (!api_check_body(x->req, &x->body)) {
		;
	} else if (x->campaign == NULL) {
		api_reply_error(x->req, CODE_NOT_FOUND, "id", NULL);
	} else if (coupon != NULL && coupon_rule(coupons_book(h), coupon) == NULL) {
		api_refuse(x->req, HQ_ERROR_UNKNOWN_COUPON_RULE);
	} else if (!crm_is_enrolled()) {
		api_refuse(x->req, HQ_ERROR_CRM_NOT_ENROLLED);
	} else {
		terms = json_dumps(x->campaign, JSON_COMPACT);
		crm_call(h, "POST", "/v1/crm/campaign-preview", terms, on_preview, x);
		free(terms);
		return;
	}
	destroy(x);
}

static struct proposing *begin(struct http_request *req)
{
	struct proposing *x = xcalloc(1, sizeof(*x));

	x->req = req;
	api_open_body(req, &x->body);
	x->is_dry_run = body_bool(&x->body.top, "dry_run", BODY_OPTIONAL, false);
	if (!x->is_dry_run || body_has(&x->body.top, "reason"))
		x->reason = api_body_reason(&x->body);
	return x;
}

void api_propose_campaign(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct proposing *x = begin(req);
	struct body_scope campaign;

	(void)m;
	if (body_object(&x->body.top, "campaign", BODY_REQUIRED, &campaign)) {
		campaign_read(&campaign);
		x->campaign = json_incref(campaign.value);
	}
	preview(h, x);
}

void api_resume_campaign(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const json_t *kept = campaigns_find(m->arg[0]);
	struct proposing *x;

	if (kept != NULL && campaigns_state(kept) == CAMPAIGN_ENDED) {
		api_refuse(req, HQ_ERROR_CAMPAIGN_NOT_RUNNING);
		return;
	}
	x = begin(req);
	x->campaign = json_incref(json_object_get(kept, "campaign"));
	preview(h, x);
}
