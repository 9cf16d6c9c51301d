/* Writes how far a top-up or a refund is above its limits, in figures and in words; called by
 * answer.c. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "store-agent/io/api/answer_internal.h"

#define MONEY_BYTES 32

/* Format an amount for display: 1,234.50. */
static const char *money(int64_t minor, char ret[MONEY_BYTES])
{
	char digits[24];
	int n = snprintf(digits, sizeof(digits), "%" PRId64, minor / 100);
	char *p = ret;

	for (int i = 0; i < n; i++) {
		if (i > 0 && (n - i) % 3 == 0)
			*p++ = ',';
		*p++ = digits[i];
	}
	snprintf(p, MONEY_BYTES - (size_t)(p - ret), ".%02d", (int)(minor % 100));
	return ret;
}

void answer_set_limits(const struct till_facts *f, json_t *error)
{
	json_object_set_new(error, "paid", json_integer(f->payable));
	json_object_set_new(error, "principal", json_integer(f->principal));
	json_object_set_new(error, "top_up_max", json_integer(f->limits.top_up_max));
	json_object_set_new(error, "balance_max", json_integer(f->limits.balance_max));
}

void answer_explain_limits(const struct till_facts *f, json_t *error)
{
	int64_t room = f->limits.balance_max > f->principal ? f->limits.balance_max - f->principal :
							      0;
	char max[MONEY_BYTES], paid[MONEY_BYTES], has[MONEY_BYTES], more[MONEY_BYTES];
	char zh[512], en[512];

	money(f->payable, paid);
	if (f->payable > f->limits.top_up_max) {
		money(f->limits.top_up_max, max);
		snprintf(zh, sizeof(zh), "一次最多充值 %s 元，本次为 %s 元。", max, paid);
		snprintf(en, sizeof(en), "At most %s can be topped up at once, and this is %s.",
			 max, paid);
	} else {
		money(f->limits.balance_max, max);
		money(f->principal, has);
		money(room, more);
		snprintf(zh, sizeof(zh), "这张卡的本金最多 %s 元，现有 %s 元，还可充值 %s 元。",
			 max, has, more);
		snprintf(
			en, sizeof(en),
			"This card may have at most %s of paid money. It has %s, so at most %s can "
			"be topped up.",
			max, has, more);
		if (f->in_packages > 0) {
			money(f->in_packages, has);
			snprintf(zh + strlen(zh), sizeof(zh) - strlen(zh), "其中次卡占 %s 元。",
				 has);
			snprintf(en + strlen(en), sizeof(en) - strlen(en),
				 " Its packages count too (%s).", has);
		}
	}
	if (f->needs_member) {
		snprintf(
			zh + strlen(zh), sizeof(zh) - strlen(zh),
			"这是不记名卡的限额。如需多充，请另开会员卡，或请总部客服为此卡登记会员。");
		snprintf(en + strlen(en), sizeof(en) - strlen(en),
			 " That is the limit without a member. For more, open a member's card, or "
			 "have support at HQ register a member for this one.");
	}
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

void answer_explain_credit_limit(const struct till_facts *f, json_t *error)
{
	char max[MONEY_BYTES], credited[MONEY_BYTES], zh[256], en[256];

	money(f->limits.top_up_max, max);
	money(f->payable, credited);
	snprintf(zh, sizeof(zh),
		 "现金等其他方式支付的款项，本机一次最多可退 %s 元到卡上，本次为 %s 元。"
		 "请在店长收银机上操作。",
		 max, credited);
	snprintf(en, sizeof(en),
		 "This till may put at most %s that was not paid by card onto a card, and this is "
		 "%s. Refund it at the manager's till.",
		 max, credited);
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

void answer_explain_no_top_ups(bool is_refund, json_t *error)
{
	const char *zh = "本店不办理充值，也不销售次卡。请顾客到其他门店办理。";
	const char *en = "This store takes no top-ups, and sells no packages. "
			 "Ask the customer to go to another store.";

	if (is_refund) {
		zh = "本店不办理充值，其他方式支付的款项不能退到卡上。请按原支付方式退款。";
		en = "This store takes no top-ups, so it cannot put other tenders onto a card. "
		     "Refund the sale by its own tenders.";
	}
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

void answer_explain_overfull(json_t *error)
{
	const char *zh =
		"退回后，本店卡内这笔充值的余额将超过充值金额。请到其他门店退款，或在该卡消费后再试。";
	const char *en = "The card would have more of a top-up here than was paid in. Refund it "
			 "in another store, or after the card has been used.";

	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

void answer_explain_membership(enum membership_refusal why, json_t *error)
{
	static const struct {
		const char *zh, *en;
	} texts[] = {
		[MEMBERSHIP_NOT_ON_SALE] = { "本店目前不销售该会员方案，请选择其他方案。",
					     "This membership is not on sale here now. Choose another." },
		[MEMBERSHIP_PRICE] = { "成交价须在该会员方案的最低售价与售价之间。",
				       "The agreed price must be from the plan's lowest price to its price." },
		[MEMBERSHIP_QUEUE_FULL] = { "该等级已付费至十年以后，暂时不能再购买。",
					    "This tier is paid for ten more years. Buy it later." },
		[MEMBERSHIP_GIVES_NOTHING] = { "该会员已长期享有此等级，无须购买。",
					       "The member has this tier for ever, and need not buy it." },
		[MEMBERSHIP_NO_DAY_LEFT] = { "该付费会员已没有可退的天数。如仍需退款，请输入金额。",
					     "No day of this membership is left. To refund it anyway, "
					     "enter an amount." },
	};

	json_object_set_new(error, "message",
			    json_pack("{s:s, s:s}", "zh", texts[why].zh, "en", texts[why].en));
	if (why == MEMBERSHIP_GIVES_NOTHING)
		json_object_set_new(error, "is_tier_earned", json_true());
}

void answer_explain_qty(const struct agent_answer *x, json_t *error)
{
	const char *zh = "数量 qty 以千分之一为单位：两件应传 2000，四分之一件传 250。"
			 "按现在的数量，这行商品几乎不收钱，请改正数量后重试。";
	const char *en =
		"The quantity qty is in thousandths: send 2000 for two pieces, and 250 for a "
		"quarter. This line would cost almost nothing, so correct its quantity.";

	if (x->command->verb == AGENT_VERB_REFUND) {
		zh = "数量 qty 以千分之一为单位：退一件应传 1000。整件售出的商品只能整件退；"
		     "只退部分货款时，请按金额（amount）退款。";
		en = "The quantity qty is in thousandths: send 1000 to return one piece. These goods "
		     "come back only in whole pieces. To give back a part of their price, refund an amount.";
	}
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}
