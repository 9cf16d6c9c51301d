#include "ctl/rule_text.h"

#include <stdio.h>

#include "ctl/text.h"

const char *rule_text(const char *english, char ret[RULE_TEXT_BYTES])
{
	return text_lang() == LANG_ZH ? rule_words_zh(english, ret) : english;
}

const char *rule_gives_text(const struct rule_def *def, char ret[RULE_TEXT_BYTES])
{
	int64_t value = def->n_steps == 1 ? def->steps[0].value : def->value;

	ret[0] = '\0';
	if (def->type != RULE_PERCENTAGE || def->n_steps > 1)
		return ret;
	if (text_lang() != LANG_ZH)
		snprintf(ret, RULE_TEXT_BYTES, "%.7g %% off", (double)value / 10000);
	else if (value < PRICING_WHOLE) /* what is paid, in tenths */
		snprintf(ret, RULE_TEXT_BYTES, "%.7g折", (double)(PRICING_WHOLE - value) / 100000);
	else
		snprintf(ret, RULE_TEXT_BYTES, "免费");
	return ret;
}

const char *rule_why_text(const struct price_note *note, char ret[RULE_TEXT_BYTES])
{
	char yuan[TEXT_YUAN_BYTES];
	const char *text = "";

	switch ((enum price_why)note->why) {
	case WHY_NONE:
	case N_WHYS:
		break;
	case WHY_TIME:
		text = T("not at this time", "不在活动时间");
		break;
	case WHY_LOCATION:
		text = T("not in this store", "本店不适用");
		break;
	case WHY_CUSTOMER:
		text = T("not for this customer", "不适用于该顾客");
		break;
	case WHY_TENDER:
		text = T("not with this payment", "不适用于该支付方式");
		break;
	case WHY_COUPON:
		text = T("without its coupon", "没有对应的优惠券");
		break;
	case WHY_NO_LINE:
		text = T("covers none of the articles", "没有适用的商品");
		break;
	case WHY_BELOW_MIN:
		snprintf(ret, RULE_TEXT_BYTES, T("%s yuan short", "还差 %s 元"),
			 text_yuan(note->lacks, yuan));
		return ret;
	case WHY_BELOW_QTY:
		snprintf(ret, RULE_TEXT_BYTES, T("%lld pieces short", "还差 %lld 件"),
			 (long long)note->lacks);
		return ret;
	case WHY_NO_GAIN:
		text = T("takes nothing off", "没有可减的金额");
		break;
	case WHY_BEATEN:
		text = T("another rule takes off more", "其他规则更优惠");
		break;
	case WHY_BUDGET_USED_UP:
		text = T("its budget is used up", "活动预算已用完");
		break;
	}
	snprintf(ret, RULE_TEXT_BYTES, "%s", text);
	return ret;
}
