#include "hq/io/api/crm/campaign_terms.h"

#include <stdio.h>
#include <string.h>

#include "common/io/date.h"
#include "common/io/http/segment.h"
#include "hq/io/cards/coupons.h"
#include "hq/io/clock.h"

#define ID_MAX 32
#define BONUS_MAX 1000000 /* fen */
#define POINTS_MAX 1000000
#define LIMIT_MAX 10000000
#define DAYS_MAX 36500

enum trigger {
	ONCE,
	DAILY,
	BIRTHDAY,
	ANNIVERSARY,
	EXPIRY,
	SALE,
	TOP_UP,
	NO_SHOW
};
static const char *const triggers[] = { "once", "daily",  "birthday", "anniversary", "expiry",
					"sale", "top_up", "no_show",  NULL };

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

/* Returns whether the campaign has a reward. */
static bool read_reward(struct body_scope *campaign)
{
	struct body_scope s;
	bool has_bonus, has_points, has_coupon;

	if (!body_object(campaign, "reward", BODY_OPTIONAL, &s))
		return false;
	has_bonus = body_int(&s, "bonus", BODY_OPTIONAL, 1, BONUS_MAX, 0) > 0;
	has_points = body_int(&s, "points", BODY_OPTIONAL, 1, POINTS_MAX, 0) > 0;
	has_coupon = body_text(&s, "coupon", BODY_OPTIONAL,
			       &(struct body_text){ 1, RULE_ID_MAX, BODY_ANY }) != NULL;
	if (body_int(&s, "days", BODY_OPTIONAL, 1, DAYS_MAX, 0) > 0 && has_coupon)
		body_fail(&s, "days", CODE_BAD_VALUE, "a coupon lasts as long as its rule says");
	body_end(&s);
	if (has_bonus + has_points + has_coupon != 1)
		body_fail(campaign, "reward", CODE_BAD_VALUE,
			  "give exactly one of bonus, points and coupon");
	remove_nulls(s.value);
	return true;
}

/* Read a list of different words. Returns whether it is there. */
static bool read_words(struct body_scope *s, const char *name, enum body_need need,
		       const char *const *words, const char *detail)
{
	struct body_scope list;
	size_t n = body_array(s, name, need, 1, 8, &list);
	unsigned seen = 0;

	for (size_t i = 0; i < n; i++) {
		const char *word =
			body_item_text(&list, i, &(struct body_text){ 1, 16, BODY_NAME });
		unsigned k = 0;

		while (word != NULL && words[k] != NULL && strcmp(words[k], word) != 0)
			k++;
		if (words[k] == NULL || (seen & 1u << k))
			body_fail_item(&list, i, CODE_BAD_VALUE, detail);
		seen |= 1u << k;
	}
	return n > 0;
}

/* Returns whether the campaign has a message. */
static bool read_message(struct body_scope *s)
{
	static const char *const channels[] = { "sms", "mail", "wechat", NULL };
	const char *template =
		body_text(s, "template", BODY_OPTIONAL, &(struct body_text){ 1, 64, BODY_NAME });

	if (read_words(s, "channels", template != NULL ? BODY_REQUIRED : BODY_OPTIONAL, channels,
		       "must be sms, mail or wechat, each at most once") &&
	    template == NULL)
		body_fail(s, "template", CODE_MISSING_FIELD, "channels need a template");
	return template != NULL;
}

static void read_expiry(struct body_scope *s)
{
	static const char *const things[] = { "bonus", "points", "coupon", "package", NULL };

	(void)body_int(s, "days_before", BODY_REQUIRED, 1, 90, 0);
	(void)read_words(s, "expiring", BODY_REQUIRED, things,
			 "must be bonus, points, coupon or package, each at most once");
}

static void read_times(struct body_scope *s, enum trigger trigger)
{
	const char *at = body_text(s, "at", BODY_OPTIONAL, &(struct body_text){ 5, 5, BODY_ANY });
	const char *ends =
		body_text(s, "ends", BODY_OPTIONAL, &(struct body_text){ 10, 10, BODY_ANY });
	int32_t last_day;

	if (at != NULL &&
	    (strspn(at, "0123456789") != 2 || at[2] != ':' || strspn(at + 3, "0123456789") != 2 ||
	     strcmp(at, "24") > 0 || at[3] > '5'))
		body_fail(s, "at", CODE_BAD_VALUE, "must be a time of day, such as 10:00");
	if (at != NULL && (trigger == SALE || trigger == TOP_UP || trigger == NO_SHOW))
		body_fail(s, "at", CODE_BAD_VALUE, "this trigger acts at once");
	if (ends != NULL && (date_parse(ends, &last_day) < 0 || last_day < hq_today()))
		body_fail(s, "ends", CODE_BAD_VALUE, "must be a date, today or later");
}

void campaign_read(struct body_scope *s)
{
	int trigger = body_word(s, "trigger", BODY_REQUIRED, triggers);
	const char *id =
		body_text(s, "id", BODY_REQUIRED, &(struct body_text){ 1, ID_MAX, BODY_NAME });
	bool has_reward = read_reward(s), has_message = read_message(s);
	bool has_task = body_bool(s, "follow_up", BODY_OPTIONAL, false);
	bool has_limit = body_int(s, "limit", BODY_OPTIONAL, 1, LIMIT_MAX, 0) > 0;
	bool repeats = body_int(s, "repeat_days", BODY_OPTIONAL, 1, DAYS_MAX, 0) > 0;
	struct body_scope segment;

	/* The id is a part of paths, and a campaign that no path names could not be paused. */
	if (id != NULL && strchr(id, '.') != NULL)
		body_fail(s, "id", CODE_BAD_VALUE, "may have only letters, digits, - and _");
	if (body_object(s, "segment", BODY_OPTIONAL, &segment)) {
		segment_read(&segment);
		remove_nulls(segment.value);
	}
	(void)body_int(s, "control_percent", BODY_OPTIONAL, 0, 50, 0);
	if (trigger == EXPIRY)
		read_expiry(s);
	if (body_bool(s, "survey", BODY_OPTIONAL, false) && (trigger != SALE || !has_message))
		body_fail(s, "survey", CODE_BAD_VALUE,
			  "a survey needs the trigger sale, and a template");
	read_times(s, (enum trigger)trigger);
	if (has_reward && !has_limit)
		body_fail(s, "limit", CODE_MISSING_FIELD,
			  "a reward needs a limit: the most members who get it");
	if (has_reward && trigger != ONCE && !repeats)
		body_fail(s, "repeat_days", CODE_MISSING_FIELD,
			  "a reward on a recurring trigger needs repeat_days");
	if (!has_reward && !has_message && !has_task)
		body_fail(s, "template", CODE_MISSING_FIELD,
			  "a campaign needs a template, a reward or follow_up");
	body_end(s);
	remove_nulls(s->value);
}
