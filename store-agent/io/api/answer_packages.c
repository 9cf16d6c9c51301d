/* Writes what the tills' answers say of packages, coupons and included articles; called by
 * the other answer*.c. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/till/included.h"
#include "common/core/till/membership_plan.h"
#include "common/io/date.h"
#include "common/io/package_json.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/turn/store.h"

/* Takes the value. */
static void put_json(struct json_writer *w, const char *name, json_t *value)
{
	char *text = xcheck(json_dumps(value, JSON_COMPACT));

	writer_key(w, name);
	writer_raw(w, text);
	free(text);
	json_decref(value);
}

void answer_put_packages(struct store *s, const struct account *a, const struct lot_record *records,
			 size_t n_records, const Trib__V1__MembershipFacts *paused, int32_t today,
			 struct json_writer *w)
{
	const struct package_reader by = { .node = s->agent->id.node,
					   .store = s->agent->id.store,
					   .rules = agent_rules_at(s->agent, store_time_ms(s)),
					   .n_records = n_records,
					   .records = records,
					   .paused = paused,
					   .today = today };

	put_json(w, "packages", packages_json(a, &by));
}

void answer_put_coupons(const struct account *a, const struct rule_book *book, int32_t today,
			struct json_writer *w)
{
	put_json(w, "coupons", coupons_json(a, book, today));
}

void answer_put_coupon(const struct slice *lot, struct json_writer *w)
{
	put_json(w, "coupon", coupon_json(lot->lot, lot->item.id, lot->item.last_day));
}

void answer_put_uses(struct json_writer *w, const struct slice *lot, int32_t last_day, int64_t uses,
		     int64_t left)
{
	char number[24];

	snprintf(number, sizeof(number), "%lld", (long long)lot->lot);
	writer_key_string(w, "package", lot->item.id);
	writer_key_string(w, "lot", number);
	writer_key_int(w, "uses", uses);
	writer_key_int(w, "uses_left", left / lot->item.per_use);
	writer_key_day(w, "last_day", last_day);
}

void answer_put_package(const struct agent_append *x, struct json_writer *w)
{
	const Trib__V1__SliceEffect *f = entry_package(x->entry);
	struct item_sum sum = { 0 };
	struct slice lot;

	if (f == NULL || slice_from_effect(f, &lot) < 0)
		return;
	(void)items_find(x->account, lot.unit, lot.lot, &sum);
	answer_put_uses(w, &lot, pauses_package_last_day(x->account->memberships, &lot),
			llabs(effect_uses(f)), sum.left);
}

void answer_put_terms(const struct till_facts *f, struct json_writer *w)
{
	const Trib__V1__MembershipPlan *plan = f->bought_plan;
	const Trib__V1__Package *p = f->bought_package;

	if (plan != NULL)
		put_json(w, "terms",
			 json_pack("{s:s, s:i}", "tier", plan->tier,
				   plan->days > 0 ? "days" : "months",
				   plan->days > 0 ? plan->days : plan->months));
	else if (p != NULL)
		put_json(w, "terms",
			 json_pack("{s:I, s:I, s:o*}", "uses", (json_int_t)p->uses, "list",
				   (json_int_t)p->list, "valid_days",
				   p->has_valid_days ? json_integer(p->valid_days) : NULL));
}

void answer_set_package(const struct agent_answer *x, json_t *error)
{
	const struct item_sum *lot = &x->facts.package;

	if (x->command->verb != AGENT_VERB_SALE || x->command->sale.package.id == NULL)
		return;
	json_object_set_new(error, "package", json_string(x->command->sale.package.id));
	json_object_set_new(error, "uses_left",
			    json_integer(lot->terms != NULL ? lot->left / lot->terms->item.per_use :
							      0));
}

static void set_message(json_t *error, const char *zh, const char *en)
{
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

json_t *answer_package_mistake(const char *param, const char *detail)
{
	if (param != NULL && strcmp(param, "uses") == 0)
		return json_pack(
			"{s:s, s:s}", "zh",
			"核销次数 uses 须为不小于 1 的整数，且不能超过次卡的次数。请改正后重试。",
			"en",
			"The number of uses must be a whole number from 1 to the uses of the package. "
			"Correct it, and try again.");
	if (detail != NULL && strcmp(detail, ANSWER_NOT_WITH_PACKAGE) == 0)
		return json_pack(
			"{s:s, s:s}", "zh",
			"次卡核销须单独开单，不能同时带商品、金额、支付方式、优惠券或积分。商品请另开一单。",
			"en",
			"An order that uses a package has no goods, amount, tenders, coupons or points. "
			"Sell goods in another order.");
	return NULL;
}

void answer_explain_package(const struct agent_answer *x, json_t *error)
{
	switch (x->facts.package_refusal) {
	case PACKAGE_NOT_ON_SALE:
		set_message(error, "本店目前不销售这种次卡，请从在售目录中选择。",
			    "This package is not on sale here now. Choose one from the catalog.");
		break;
	case PACKAGE_OTHER_LOT:
		set_message(
			error,
			"该卡没有这个批次的次卡，或次数已用完。请去掉 lot，或查询该卡的次卡。",
			"The card has no uses of this package in that lot. Leave out lot, or look up the "
			"card's packages.");
		break;
	case PACKAGE_PRICE:
		set_message(
			error, "实付金额不在该次卡的最低价与售价之间，请按在售目录中的价格收款。",
			"This is not what the package costs. Take an amount from its min_price to "
			"its price in the catalog.");
		break;
	case PACKAGE_PART:
		set_message(error, "次卡消费只能按整次退，退款金额须为单次原价的整数倍。",
			    "Uses of a package come back only whole. Refund a multiple of the list "
			    "price of one use.");
		break;
	case PACKAGE_NOT_REFUSED:
		if (x->code == CODE_INSUFFICIENT_HERE && x->facts.package.terms != NULL)
			set_message(
				error,
				"次卡的剩余次数在其他门店，目前联系不上。请等网络恢复后再试，或到该门店使用。",
				"The package's uses are in another store, which cannot be reached now. Try "
				"again when the connection is back, or use them there.");
		break;
	}
}

void answer_explain_coupon(const struct agent_answer *x, json_t *error)
{
	if (x->command->verb == AGENT_VERB_CANCEL)
		set_message(
			error,
			"这笔退款退回的优惠券已再次使用，或目前不在本店，因此不能撤销退款。请重新收款。",
			"The coupon that this refund returned has been used again, or cannot be fetched "
			"now. So the refund stands: ring up a new sale instead.");
	else if (x->facts.coupon.lot.left > 0)
		set_message(
			error, "这张券在总部或其他门店，目前取不到。请稍后再试，或去掉这张券结账。",
			"The coupon is at HQ or in another store, and cannot be fetched now. Try again "
			"later, or ring up the sale without it.");
}

/* ---- included articles ---- */

static const char *state_word(const struct included_article *x)
{
	static const char *const words[] = { [INCLUDED_ENDED] = "ended",
					     [INCLUDED_NOT_BEGUN] = "not_begun",
					     [INCLUDED_PAUSED] = "paused",
					     [INCLUDED_VALID] = "used_up" };

	return included_left(x) > 0 ? "valid" : words[x->state];
}

void answer_put_included(struct store *s, const uint8_t account[ACCOUNT_ID_BYTES],
			 const Trib__V1__MembershipFacts *f, int32_t day, struct json_writer *w)
{
	const Trib__V1__RuleSet *rules = agent_rules_at(s->agent, store_time_ms(s));
	struct included_list list;

	if (!included_is_in_rules(rules))
		return;
	included_list_init(&list, rules, f, day);
	journal_count_included(s->journal, account, day, &list);
	writer_key(w, "included");
	writer_raw(w, "[");
	for (const struct included_article *x = list.articles; x < list.articles + list.n; x++) {
		writer_comma(w);
		writer_raw(w, "{");
		writer_key_string(w, "sku", x->sku);
		writer_key_string(w, "membership", x->plan->id);
		writer_key_string(w, "name", x->plan->name);
		writer_key_int(w, "per_day", x->per_day);
		writer_key_int(w, "left", included_left(x));
		writer_key_string(w, "state", state_word(x));
		writer_key_day(w, "day", x->day);
		writer_raw(w, "}");
	}
	writer_raw(w, "]");
}

void answer_put_included_pieces(const Trib__V1__Included *x, struct json_writer *w)
{
	writer_key(w, "included");
	writer_raw(w, "{");
	writer_key_string(w, "membership", x->plan);
	writer_key_int(w, "pieces", x->pieces);
	writer_key_int(w, "amount", x->amount);
	writer_raw(w, "}");
}

void answer_put_check_in(struct store *s, const Trib__V1__SaleLine *l, struct json_writer *w)
{
	const Trib__V1__MembershipPlan *plan = membership_plan_named(
		agent_rules_at(s->agent, store_time_ms(s)), l->included->plan);

	writer_key(w, "check_in");
	writer_raw(w, "{");
	writer_key_string(w, "sku", l->sku);
	writer_key_string(w, "membership", l->included->plan);
	writer_key_string(w, "name", plan != NULL ? plan->name : l->included->plan);
	writer_key_day(w, "last_day", l->included->last_day);
	writer_raw(w, "}");
}

static json_t *message_of(const struct included_article *x, const char *day)
{
	json_t *zh = NULL, *en = NULL;

	switch (x->state) {
	case INCLUDED_ENDED:
		zh = json_sprintf("付费会员已于 %s 到期，不能签到。请续费，或按单次收费。", day);
		en = json_sprintf("The membership ended on %s. Renew it, or charge for the visit.",
				  day);
		break;
	case INCLUDED_NOT_BEGUN:
		zh = json_sprintf("付费会员 %s 才生效，今天不能签到。请按单次收费。", day);
		en = json_sprintf("The membership begins on %s. Charge for this visit.", day);
		break;
	case INCLUDED_PAUSED:
		zh = json_sprintf("付费会员暂停至 %s，不能签到。请先结束暂停，或按单次收费。", day);
		en = json_sprintf(
			"The membership is paused until %s. End the pause, or charge for the visit.",
			day);
		break;
	case INCLUDED_VALID:
		zh = json_string("今天已经签到过，次数已用完。再次使用请按单次收费。");
		en = json_string(
			"The member has checked in today, and has none left. Charge for another visit.");
		break;
	}
	return json_pack("{s:o, s:o}", "zh", zh, "en", en);
}

void answer_explain_check_in(const struct included_article *x, json_t *error)
{
	char day[DATE_TEXT_BYTES];

	json_object_set_new(error, "reason",
			    json_string(x != NULL ? state_word(x) : "not_included"));
	if (x == NULL)
		return;
	date_format(x->day, day);
	json_object_set_new(error, "message", message_of(x, day));
}
