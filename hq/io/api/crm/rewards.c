/* Admin API: gives trib-crm the rewards of an approved campaign (CR10). Called by gate.c. */
#include <stdlib.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/fault.h"
#include "common/io/xalloc.h"
#include "hq/io/api/gate.h"
#include "hq/io/approvals/campaigns.h"
#include "hq/io/cards/rewards.h"
#include "hq/io/streams.h"

struct reward_call {
	struct reward_page page; /* first; it borrows from the body and from `approved` */
	struct http_request *req;
	struct json_body body;
	json_t *approved; /* owned: a shallow copy of the campaign's object, when the call began */
	enum hq_error refusal; /* found just before HQ decided */
};

static void destroy(struct reward_call *c)
{
	body_finish(&c->body);
	json_decref(c->approved);
	free(c);
}

static enum hq_error refusal_of(const struct hqd *h, const json_t *kept)
{
	if (json_object_get(json_object_get(kept, "campaign"), "reward") == NULL)
		return HQ_ERROR_CAMPAIGN_WITHOUT_REWARD;
	if (campaigns_state(kept) != CAMPAIGN_RUNNING)
		return HQ_ERROR_CAMPAIGN_NOT_RUNNING;
	/* A clock that is ahead would end each member's `repeat_days`. */
	return streams_is_clock_agreed(h) ? HQ_ERROR_NONE : HQ_ERROR_CLOCK_NOT_AGREED;
}

/* The job may have waited, and the campaign may have been paused or changed meanwhile. */
static bool may_give(struct reward_page *p)
{
	struct reward_call *c = (struct reward_call *)p;
	const json_t *kept = campaigns_find(p->campaign);

	c->refusal = json_object_get(kept, "campaign") != json_object_get(c->approved, "campaign") ?
			     HQ_ERROR_CAMPAIGN_NOT_RUNNING :
			     refusal_of(api_caller(c->req)->h, kept);
	p->n_given = json_integer_value(json_object_get(kept, "rewards"));
	return c->refusal == HQ_ERROR_NONE;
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

static void reply(const struct reward_call *c)
{
	char account[ACCOUNT_TEXT_BYTES];
	json_t *items = json_array();

	for (const struct reward_request *x = c->page.items; x < c->page.items + c->page.n; x++) {
		account_format(x->id, account);
		api_items_add(&items, item_json(x, account));
		if (x->is_new)
			sqltext_addf(&api_caller(c->req)->found, "%s ", account);
	}
	api_reply_items(c->req, items);
}

static void on_given(struct reward_page *p, int err, const char *message)
{
	struct reward_call *c = (struct reward_call *)p;

	if (c->refusal != HQ_ERROR_NONE) {
		api_refuse(c->req, c->refusal);
	} else if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else {
		campaigns_count(campaigns_find(p->campaign), p->n_given);
		FAULT_POINT("hq.after_rewards");
		reply(c);
	}
	destroy(c);
}

static void read_accounts(struct json_body *b, struct reward_page *p)
{
	struct body_scope accounts;

	p->key = body_text(&b->top, "key", BODY_OPTIONAL,
			   &(struct body_text){ 1, REWARD_KEY_MAX, BODY_PRINTABLE });
	p->n = body_array(&b->top, "accounts", BODY_REQUIRED, 1, REWARD_PAGE, &accounts);
	for (size_t i = 0; i < p->n; i++) {
		const char *text =
			body_item_text(&accounts, i, &(struct body_text){ 1, 64, BODY_ANY });

		if (text != NULL && account_parse(text, p->items[i].id) < 0)
			body_fail_item(&accounts, i, CODE_BAD_VALUE,
				       "an account is named by 26 characters of base32");
	}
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

/* False: the request has been answered, or will be routed again. */
static bool check_call(struct hqd *h, struct reward_call *c)
{
	enum hq_error refusal;

	if (!api_check_body(c->req, &c->body))
		return false;
	refusal = refusal_of(h, c->approved);
	if (c->approved == NULL)
		api_reply_error(c->req, CODE_NOT_FOUND, NULL, NULL);
	else if (recovery_is_restored(h->recovery))
		api_put_off(h, c->req);
	else if (refusal != HQ_ERROR_NONE)
		api_refuse(c->req, refusal);
	else if (!read_terms(c->approved, &c->page))
		api_refuse(c->req, HQ_ERROR_CAMPAIGN_WITHOUT_REWARD);
	else
		return true;
	return false;
}

void api_give_rewards(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	struct reward_call *c = xcalloc(1, sizeof(*c));

	c->req = req;
	c->approved = json_copy(campaigns_find(m->arg[0]));
	c->page.may_give = may_give;
	c->page.done = on_given;
	api_open_body(req, &c->body);
	read_accounts(&c->body, &c->page);
	if (check_call(h, c))
		rewards_give(h, &c->page);
	else
		destroy(c);
}
