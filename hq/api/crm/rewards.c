/* Admin API: gives trib-crm the rewards of an approved campaign (CR10). Called by gate.c. */
#include <assert.h>

#include "common/io/date.h"
#include "common/io/fault.h"
#include "hq/api/crm/campaign_terms.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/campaigns.h"
#include "hq/io/cards/rewards.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

struct reward_call {
	struct reward_page page; /* first; it borrows from the call and from `approved` */
	struct call *call; /* owns this struct */
	json_t *approved; /* a shallow copy of the campaign's object, when the call began */
	enum hq_error refusal; /* found just before HQ decided */
};

/* What the member's page has promised is also given after the last day. */
static bool is_giving(const json_t *kept)
{
	enum campaign_state state = campaigns_state(kept);

	if (state == CAMPAIGN_ENDED && campaign_is_promised(json_object_get(kept, "campaign")))
		return json_object_get(kept, "paused_by") == NULL;
	return state == CAMPAIGN_RUNNING;
}

static enum hq_error refusal_of(const struct hqd *h, const json_t *kept)
{
	const json_t *campaign = json_object_get(kept, "campaign");

	if (json_object_get(campaign, "reward") == NULL)
		return HQ_ERROR_CAMPAIGN_WITHOUT_REWARD;
	if (!is_giving(kept))
		return HQ_ERROR_CAMPAIGN_NOT_RUNNING;
	if (campaign_lacks_coupon(h, campaign))
		return campaign_check_coupon(h, campaign);
	/* A clock that is ahead would end each member's `repeat_days`. */
	return streams_is_clock_agreed(h) ? HQ_ERROR_NONE : HQ_ERROR_CLOCK_NOT_AGREED;
}

/* The job may have waited, and the campaign may have been paused or changed meanwhile. */
static bool may_give(struct reward_page *p)
{
	struct reward_call *r = (struct reward_call *)p;
	const json_t *kept = campaigns_find(p->campaign);

	r->refusal = json_object_get(kept, "campaign") != json_object_get(r->approved, "campaign") ?
			     HQ_ERROR_CAMPAIGN_NOT_RUNNING :
			     refusal_of(r->call->h, kept);
	p->n_given = json_integer_value(json_object_get(kept, "rewards"));
	return r->refusal == HQ_ERROR_NONE;
}

static json_t *day_json(int32_t day)
{
	char text[DATE_TEXT_BYTES];

	date_format(day, text);
	return day != LOT_NEVER ? json_string(text) : json_null();
}

static json_t *item_json(const struct reward_request *x, const char *account)
{
	if (x->refusal != NULL)
		return json_pack("{s:s, s:s, s:s}", "account", account, "result", "refused", "why",
				 x->refusal);
	return json_pack("{s:s, s:s, s:o, s:o, s:o*, s:o*, s:s*, s:s*}", "account", account,
			 "result", reward_outcome_name(x->is_new ? REWARD_GIVEN : REWARD_REPLAYED),
			 "given_on", day_json(x->given_on), "last_day", day_json(x->last_day),
			 "bonus", x->bonus > 0 ? json_integer(x->bonus) : NULL, "points",
			 x->points > 0 ? json_integer(x->points) : NULL, "coupon",
			 x->coupon[0] != '\0' ? x->coupon : NULL, "key",
			 x->key[0] != '\0' ? x->key : NULL);
}

static void reply(const struct reward_call *r)
{
	char account[ACCOUNT_TEXT_BYTES];
	json_t *items = json_array();

	for (const struct reward_request *x = r->page.items; x < r->page.items + r->page.n; x++) {
		account_format(x->id, account);
		if (json_array_append_new(items, item_json(x, account)) < 0) {
			json_decref(items);
			items = NULL;
		}
		if (x->is_new)
			sqltext_addf(&api_caller(r->call->req)->found, "%s ", account);
	}
	call_reply(r->call,
		   json_pack("{s:o, s:o}", "items", items, "as_of", api_time(hq_wall_ms())));
}

static void on_given(struct reward_page *p, int err, const char *message)
{
	struct reward_call *r = (struct reward_call *)p;

	if (r->refusal != HQ_ERROR_NONE) {
		api_refuse(r->call->req, r->refusal);
	} else if (err != 0) {
		api_reply_failed(r->call->req, err, message);
	} else {
		campaigns_count(campaigns_find(p->campaign), p->n_given);
		FAULT_POINT("hq.after_rewards");
		reply(r);
	}
}

static void read_accounts(const struct call *c, struct reward_page *p)
{
	const json_t *accounts = call_json(c, "accounts");

	p->key = call_text(c, "key");
	p->n = json_array_size(accounts);
	assert(p->n <= REWARD_PAGE);
	for (size_t i = 0; i < p->n; i++)
		(void)!account_parse(json_string_value(json_array_get(accounts, i)),
				     p->items[i].id);
}

/* False: only a newer version knows this reward. */
static bool read_terms(json_t *approved, struct reward_page *p)
{
	json_int_t bonus = 0, points = 0, limit;

	if (json_unpack(approved, "{s:s, s:{s:s, s:I, s?i, s:{s?I, s?I, s?s, s?i !}}}", "by",
			&p->by, "campaign", "id", &p->campaign, "limit", &limit, "repeat_days",
			&p->terms.repeat_days, "reward", "bonus", &bonus, "points", &points,
			"coupon", &p->coupon, "days", &p->terms.days) != 0)
		return false;
	p->terms.bonus = bonus;
	p->terms.points = points;
	p->terms.limit = limit;
	return true;
}

void call_give_rewards(struct call *c)
{
	struct reward_call *r = call_alloc(c, sizeof(*r));
	enum hq_error refusal;

	r->call = c;
	r->approved = call_own_json(c, json_copy(campaigns_find(call_text(c, "id"))));
	r->page.may_give = may_give;
	r->page.done = on_given;
	read_accounts(c, &r->page);
	refusal = refusal_of(c->h, r->approved);
	if (r->approved == NULL)
		call_refuse(c, CODE_NOT_FOUND, "id", NULL, NULL);
	else if (recovery_is_restored(c->h->recovery))
		api_put_off(c->h, c->req);
	else if (refusal != HQ_ERROR_NONE)
		api_refuse(c->req, refusal);
	else if (!read_terms(r->approved, &r->page))
		api_refuse(c->req, HQ_ERROR_CAMPAIGN_WITHOUT_REWARD);
	else
		rewards_give(c->h, &r->page);
}
