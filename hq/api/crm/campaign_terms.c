#include "hq/api/crm/campaign_terms.h"

#include <string.h>

#include "common/io/date.h"
#include "common/io/http/body_member.h"
#include "common/io/http/segment.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/clock.h"

#define REFERRALS_PER_MEMBER 10

static bool has(const struct body_scope *s, const char *name)
{
	return json_object_get(s->value, name) != NULL;
}

static bool has_trigger(const struct body_scope *s, const char *trigger)
{
	return strcmp(json_string_value(json_object_get(s->value, "trigger")), trigger) == 0;
}

static bool has_amount(const struct body_scope *s)
{
	return has_trigger(s, "sale") || has_trigger(s, "top_up");
}

bool campaign_is_promised(const json_t *campaign)
{
	const char *trigger = json_string_value(json_object_get(campaign, "trigger"));

	return trigger != NULL &&
	       (strcmp(trigger, "joined") == 0 || strcmp(trigger, "referred") == 0);
}

enum hq_error campaign_check_coupon(const struct hqd *h, const json_t *campaign)
{
	const char *id =
		json_string_value(json_object_get(json_object_get(campaign, "reward"), "coupon"));
	const struct rule_issue *issue = id != NULL ? coupon_rule(coupons_book(h), id) : NULL;

	if (issue == NULL)
		return id != NULL ? HQ_ERROR_UNKNOWN_COUPON_RULE : HQ_ERROR_NONE;
	if (!campaign_is_promised(campaign))
		return HQ_ERROR_NONE;
	if (issue->ends_s <= coupons_now_s())
		return HQ_ERROR_UNKNOWN_COUPON_RULE;
	if (!issue->has_threshold)
		return HQ_ERROR_COUPON_NEEDS_THRESHOLD;
	/* Others could use up a limit of the rule, while the page still promised the coupon. */
	if (issue->limit > 0 ||
	    (issue->per_member > 0 &&
	     issue->per_member < json_integer_value(json_object_get(campaign, "per_member"))))
		return HQ_ERROR_COUPON_TOO_LIMITED;
	return HQ_ERROR_NONE;
}

bool campaign_lacks_coupon(const struct hqd *h, const json_t *campaign)
{
	return campaign_is_promised(campaign) &&
	       campaign_check_coupon(h, campaign) != HQ_ERROR_NONE;
}

static void remove_nulls(json_t *object)
{
	const char *name;
	json_t *value;
	void *next;

	json_object_foreach_safe(object, next, name, value)
	{
		if (json_is_null(value))
			(void)json_object_del(object, name);
	}
}

static void check_reward(const struct body_scope *s)
{
	struct body_scope reward = body_member(s, "reward");

	if (has(&reward, "days") && has(&reward, "coupon"))
		body_refuse(&reward, "days", CODE_BAD_VALUE, "优惠券的有效期由其规则决定",
			    "a coupon lasts as long as its rule says");
	if (has(&reward, "bonus") + has(&reward, "points") + has(&reward, "coupon") != 1)
		body_refuse(s, "reward", CODE_BAD_VALUE, "赠送金、积分和优惠券须选且只能选一项",
			    "give exactly one of bonus, points and coupon");
	if (!has(s, "limit"))
		body_refuse(s, "limit", CODE_MISSING_FIELD, "有奖励时须填写人数上限",
			    "a reward needs a limit: the most members who get it");
	if (!has_trigger(s, "once") && !has_trigger(s, "joined") && !has(s, "repeat_days"))
		body_refuse(s, "repeat_days", CODE_MISSING_FIELD, "有奖励且不止运行一次时必须填写",
			    "a reward on a recurring trigger needs repeat_days");
}

static void check_distinct(const struct body_scope *s, const char *name)
{
	struct body_scope list = body_member(s, name);

	for (size_t i = 0; i < json_array_size(list.value); i++) {
		for (size_t k = 0; k < i; k++) {
			if (json_equal(json_array_get(list.value, i),
				       json_array_get(list.value, k)))
				body_refuse_item(&list, i, CODE_BAD_VALUE, "不能重复",
						 "must be given at most once");
		}
	}
}

static void check_message(const struct body_scope *s)
{
	if (has(s, "template") != has(s, "channels"))
		body_refuse(s, has(s, "template") ? "channels" : "template", CODE_MISSING_FIELD,
			    "消息须同时有模板和渠道",
			    "a message needs both a template and channels");
	check_distinct(s, "channels");
	if (json_is_true(json_object_get(s->value, "survey")) &&
	    (!has_trigger(s, "sale") || !has(s, "template")))
		body_refuse(s, "survey", CODE_BAD_VALUE,
			    "满意度调查须由消费（sale）触发，且须有模板",
			    "a survey needs the trigger sale, and a template");
}

static void check_expiry_field(const struct body_scope *s, const char *name)
{
	if (has(s, name) != has_trigger(s, "expiry"))
		body_refuse(s, name, has(s, name) ? CODE_UNKNOWN_FIELD : CODE_MISSING_FIELD,
			    "到期提醒（expiry）必须填写此项，其他活动不能填写",
			    "the trigger expiry needs this, and no other has it");
}

static void check_times(const struct body_scope *s)
{
	const char *ends = json_string_value(json_object_get(s->value, "ends"));
	const char *starts = json_string_value(json_object_get(s->value, "starts"));
	int32_t last_day;

	if (has(s, "at") &&
	    (has_amount(s) || has_trigger(s, "package_use") || has_trigger(s, "no_show")))
		body_refuse(s, "at", CODE_BAD_VALUE, "该活动触发后立即执行，不能指定时间",
			    "this trigger acts at once");
	if (ends != NULL && (date_parse(ends, &last_day) < 0 || last_day < hq_today()))
		body_refuse(s, "ends", CODE_BAD_VALUE, "不能早于今天",
			    "must be a date, today or later");
	if (ends != NULL && starts != NULL && strcmp(ends, starts) < 0)
		body_refuse(s, "ends", CODE_BAD_VALUE, "不能早于开始日期",
			    "must not be before the first day");
}

static void check_promise(const struct body_scope *s)
{
	static const char *const selecting[] = { "segment", "control_percent", "follow_up", "at" };

	if (json_object_get(json_object_get(s->value, "reward"), "coupon") == NULL)
		body_refuse(s, "reward", CODE_BAD_VALUE, "开卡礼和老带新只能送有使用门槛的优惠券",
			    "this trigger gives only a coupon with a minimum spend");
	for (size_t i = 0; i < sizeof(selecting) / sizeof(selecting[0]); i++) {
		if (has(s, selecting[i]))
			body_refuse(
				s, selecting[i], CODE_UNKNOWN_FIELD,
				"会员中心向所有人承诺这项奖励，不能设置此项",
				"is not for a reward that the member's page promises to everybody");
	}
	if (has_trigger(s, "joined") && has(s, "repeat_days"))
		body_refuse(s, "repeat_days", CODE_UNKNOWN_FIELD, "开卡礼每人只送一次",
			    "a member gets only one welcome coupon");
}

/* The defaults become a part of the terms, so the approver sees them. */
static void check_referral(const struct body_scope *s)
{
	if (!has(s, "min_amount"))
		body_refuse(s, "min_amount", CODE_MISSING_FIELD, "须填写朋友要消费的金额",
			    "a referral needs the amount that the friend must spend");
	(void)json_object_update_missing_new(s->value,
					     json_pack("{s:i, s:i}", "per_member",
						       REFERRALS_PER_MEMBER, "repeat_days", 1));
}

void campaign_check(struct body_scope *body)
{
	struct body_scope s = body_member(body, "campaign"), segment = body_member(&s, "segment");

	segment_read(&segment);
	remove_nulls(segment.value);
	check_message(&s);
	check_expiry_field(&s, "days_before");
	check_expiry_field(&s, "expiring");
	check_distinct(&s, "expiring");
	check_times(&s);
	if (campaign_is_promised(s.value))
		check_promise(&s);
	if (has_trigger(&s, "referred"))
		check_referral(&s);
	else if (has(&s, "per_member"))
		body_refuse(&s, "per_member", CODE_UNKNOWN_FIELD,
			    "只有老带新（referred）可以设置此项",
			    "only the trigger referred has this");
	else if (has(&s, "min_amount") && !has_amount(&s))
		body_refuse(&s, "min_amount", CODE_UNKNOWN_FIELD,
			    "只有消费（sale）、充值（top_up）和老带新（referred）可以设置最低金额",
			    "only the triggers sale, top_up and referred have an amount");
	if (has(&s, "reward"))
		check_reward(&s);
	else if (!has(&s, "template") && !json_is_true(json_object_get(s.value, "follow_up")))
		body_refuse(&s, "template", CODE_MISSING_FIELD, "消息、奖励和回访至少要有一项",
			    "a campaign needs a template, a reward or follow_up");
}
