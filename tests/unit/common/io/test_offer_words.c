/* The words of each kind of rule and condition, and which offers a member is shown. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "common/io/rules/offer_words.h"

#define FIVE "'type': 'fixed', 'value': 500"
#define LADDER "'steps': [{'paid': 50000, 'bonus': 6000}]"

static struct offer_rules *rules;
static struct offer_reader member;

static int finish(void **state)
{
	(void)state;
	offer_rules_destroy(rules);
	json_decref(member.stores);
	return 0;
}

/* A gold member who has bought before, on 1 June 2030. The rules' JSON has single quotes. */
static void load(const char *before, const char *middle, const char *after)
{
	char text[1024], err[RULES_ERROR_BYTES];

	finish(NULL);
	snprintf(text, sizeof(text),
		 "{'name': 't', 'account_types': [{'name': 'default'}, {'name': 'staff'}], "
		 "'tiers': [{'name': 'gold'}, {'name': 'vip'}], %s%s%s}",
		 before, middle, after);
	for (char *quote; (quote = strchr(text, '\'')) != NULL;)
		*quote = '"';
	rules = offer_rules_create((const uint8_t *)text, strlen(text), err);
	member = (struct offer_reader){
		.rules = rules,
		.stores = json_pack("{s:{ssssss}, s:{ssssss}, s:{sssb}}", "0101", "zh", "西湖店",
				    "en", "Lake", "region", "1", "0201", "zh", "滨江店", "en",
				    "River", "region", "2", "ONLINE", "region", "2",
				    "allows_top_ups", 1),
		.account_type = "default",
		.store = "0101",
		.tiers = { "gold" },
		.n_tiers = 1,
		.has_bought = true,
		.now_s = rule_time_parse("2030-06-01T12:00"),
	};
	if (rules == NULL)
		fail_msg("%s: %s", text, err);
}

/* All benefits, each as "phrase|terms". */
static const char *benefits(bool is_english)
{
	static char text[16384];
	const struct rule_def *found[OFFER_BENEFITS_MAX];
	struct offer_words w;
	size_t len = 0, n = offer_benefits(&member, NULL, found);

	member.is_english = is_english;
	text[0] = '\0';
	for (size_t i = 0; i < n; i++) {
		offer_describe(&member, found[i], &w);
		len += (size_t)snprintf(text + len, sizeof(text) - len, "%s|%s", w.phrase, w.terms);
	}
	return text;
}

static void each_condition_and_limit_is_named(void **state)
{
	static const char *const cases[][3] = {
		{ "'type': 'percentage', 'value': '10.5', 'tiers': ['gold'], 'max_value': 123450",
		  "8.95 折|最多减 ¥1,234.50 · 全部商品",
		  "10.5% off|At most ¥1,234.50 off · All articles" },
		{ "'type': 'fixed', 'steps': [{'min': 15000, 'value': 2000}, {'min': 30000, 'value': 5000}]",
		  "满 ¥150 减 ¥20|满 ¥300 减 ¥50 · 全部商品",
		  "¥20 off from ¥150|¥50 off from ¥300 · All articles" },
		{ "'type': 'fixed', 'repeat': true, 'steps': [{'min': 10000, 'value': 2000}], 'min_on': 'paid'",
		  "每满 ¥100 减 ¥20|门槛按优惠后金额计 · 全部商品",
		  "¥20 off for every ¥100|The minimum counts after other discounts · All articles" },
		{ "'type': 'percentage', 'value': 100, 'buy': 2, 'get': 1, 'categories': ['tea']",
		  "第 3 件 免费|按价低者计 · 限tea",
		  "Free for 1 of every 3 items|On the cheapest items · Only tea" },
		{ "'type': 'price', 'value': 990, 'buy': 1, 'max_times': 2, 'sku': ['X']",
		  "每件 特价 ¥9.90|每单限 2 次 · 限指定商品",
		  "Pay ¥9.90 for each item|At most 2× in a purchase · Only selected articles" },
		{ FIVE ", 'min_qty': 4, 'categories_except': ['tea'], 'regions': [2]",
		  "满 4 件 减 ¥5|不含tea · 仅滨江店",
		  "¥5 off with 4 or more items|Except tea · Only at River" },
		{ FIVE ", 'stores': ['0101', '0201', '0999'], 'tenders': ['cash']",
		  "减 ¥5|全部商品 · 仅西湖店、滨江店 · 整单支付方式限现金",
		  "¥5 off|All articles · Only at Lake, River · Paid in full by Cash" },
		{ FIVE
		  ", 'when': {'weekdays': [1, 7], 'hours': ['22:00', '02:00']}, 'ends_at': '2030-06-01'",
		  "减 ¥5|全部商品 · 限周一、周日 · 22:00–次日 02:00 · 活动至 2030-06-01",
		  "¥5 off|All articles · Only on Mon, Sun · 22:00–next day 02:00 · Offer ends 2030-06-01" },
		{ FIVE ", 'when': {'month_days': [8, 31], 'birthday': true}",
		  "减 ¥5|全部商品 · 限每月 8、31 日 · 限生日当天",
		  "¥5 off|All articles · Only on day 8, 31 of a month · On your birthday" },
		{ FIVE ", 'on': 'shelf', 'budget': {'amount': 41000, 'every': 'day'}",
		  "减 ¥5|按原价计，不与其他优惠同享 · 名额有限，先到先得 · 全部商品",
		  "¥5 off|On shelf prices, instead of other offers · "
		  "Limited: first come, first served · All articles" },
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		load("'promotions': [{'id': 'p', ", cases[i][0], "}]");
		assert_string_equal(benefits(false), cases[i][1]);
		assert_string_equal(benefits(true), cases[i][2]);
	}
}

static void an_offer_that_the_member_cannot_get_is_not_shown(void **state)
{
	static const char *const conditions[] = {
		"'tiers': ['vip']",
		"'account_types': ['staff']",
		"'starts_at': '2030-06-01T12:01'",
		"'ends_at': '2030-06-01T12:00'",
		"'when': {'first_purchase': true}",
		"'stores': ['0999']",
		"'stores': ['0101'], 'regions': [2]",
	};

	(void)state;
	for (size_t i = 0; i < sizeof(conditions) / sizeof(conditions[0]); i++) {
		load("'promotions': [{'id': 'p', " FIVE ", ", conditions[i], "}]");
		assert_string_equal(benefits(true), "");
		load("'top_ups': [{'id': 't', " LADDER ", ", conditions[i], "}]");
		assert_string_equal(benefits(true), "");
	}
}

static void the_own_store_comes_first_and_a_gain_is_what_the_member_lacks(void **state)
{
	const struct rule_def *found[OFFER_BENEFITS_MAX];
	struct offer_reader vip;

	(void)state;
	load("'prices': [{'id': 'far', " FIVE ", 'tiers': ['gold'], 'stores': ['0201']}, ",
	     "{'id': 'both', " FIVE ", 'tiers': ['gold', 'vip']}, ",
	     "{'id': 'new', " FIVE ", 'tiers': ['vip']}], 'top_ups': [{'id': 't', " LADDER "}]");
	vip = member;
	vip.tiers[0] = "vip";
	assert_int_equal(offer_benefits(&member, NULL, found), 3);
	assert_string_equal(found[2]->id, "far");
	assert_int_equal(offer_benefits(&vip, &member, found), 1);
	assert_string_equal(found[0]->id, "new");
}

static void a_coupon_names_what_its_owner_still_lacks(void **state)
{
	struct offer_words w;

	(void)state;
	load("'promotions': [{'id': 'c', 'group': 'coupon', 'issue': {'days': 9}, " FIVE,
	     ", 'tiers': ['vip'], 'account_types': ['staff'], 'starts_at': '2030-07-01T09:00'",
	     "}]");
	offer_describe(&member, offer_find_coupon(&member, "c"), &w);
	assert_string_equal(w.name, "优惠券");
	assert_string_equal(w.threshold, "无门槛");
	assert_string_equal(w.terms,
			    "全部商品 · 全部门店 · 2030-07-01 09:00 起可用 · 限vip · 限staff");
}

static void an_earlier_rate_of_points_hides_or_limits_a_later_one(void **state)
{
	static const char first[] = "'points': [{'id': 'a', 'per': 100, ",
			  second[] = "}, {'id': 'b', 'points': 2, 'per': 100}]";

	(void)state;
	load(first, "'points': 1, 'tiers': ['gold']", second);
	assert_string_equal(benefits(true), "Points|¥1 earns 1 point");
	load(first, "'points': 0, 'categories': ['tobacco']", second);
	assert_string_equal(benefits(true), "Points|¥1 earns 2 points · Some purchases earn less");
	load(first, "'points': 1, 'tiers': ['vip']", "}, {'id': 'b', 'multiplier': '2'}]");
	assert_string_equal(benefits(true), "");
}

static void the_banner_has_only_a_bonus_that_each_online_top_up_gets(void **state)
{
	static const char *const conditions[] = {
		"'stores': ['0101']",          "'regions': [1]",
		"'tenders': ['wechat']",       "'tiers': ['vip']",
		"'when': {'birthday': false}", "'when': {'hours': ['13:00', '14:00']}",
	};
	int64_t paid, bonus;

	(void)state;
	for (size_t i = 0; i < sizeof(conditions) / sizeof(conditions[0]); i++) {
		load("'top_ups': [{'id': 't', " LADDER ", ", conditions[i], "}]");
		assert_false(offer_find_online_bonus(&member, &paid, &bonus));
	}
	load("'top_ups': [{'id': 't', " LADDER, ", 'tiers': ['gold']", "}]");
	assert_true(offer_find_online_bonus(&member, &paid, &bonus));
	assert_int_equal(paid, 50000);
	assert_int_equal(bonus, 6000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(each_condition_and_limit_is_named),
		cmocka_unit_test(an_offer_that_the_member_cannot_get_is_not_shown),
		cmocka_unit_test(the_own_store_comes_first_and_a_gain_is_what_the_member_lacks),
		cmocka_unit_test(a_coupon_names_what_its_owner_still_lacks),
		cmocka_unit_test(an_earlier_rate_of_points_hides_or_limits_a_later_one),
		cmocka_unit_test(the_banner_has_only_a_bonus_that_each_online_top_up_gets),
	};

	return cmocka_run_group_tests(tests, NULL, finish);
}
