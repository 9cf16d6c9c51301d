/* Explains why a walk-in sale or its refund is refused (CT8); answer.c calls it. */
#include "store-agent/io/api/answer_internal.h"

static const struct {
	const char *param, *zh, *en;
} texts[] = {
	[WALK_IN_STORED_VALUE] = { "tenders",
				   "散客消费不能用储值支付。请先扫会员卡，或改用其他支付方式。",
				   "Stored value cannot pay for a walk-in sale. "
				   "Scan the member's card, or choose another tender." },
	[WALK_IN_POINTS] = { "use_points", "散客消费不能用积分抵扣。请先扫会员卡，或不使用积分。",
			     "Points cannot pay for a walk-in sale. Scan the member's card, or use no points." },
	[WALK_IN_COUPONS] = { "coupons", "散客消费不能使用优惠券。请先扫会员卡，或去掉优惠券。",
			      "A walk-in sale takes no coupons. Scan the member's card, or remove the coupon." },
	[WALK_IN_PACKAGE] = { "package", "次卡只能由会员核销，请先扫会员卡。",
			      "Only a member can use a package. Scan the member's card." },
	[WALK_IN_MEMBERSHIP] = { "membership", "购买付费会员须有会员卡，请先扫卡或开卡。",
				 "A membership needs a card. Scan the member's card, or open a new one." },
	[WALK_IN_TO_CARD] = { "to", "散客消费没有会员卡，不能退到卡上。请按原支付方式退款。",
			      "A walk-in sale has no card to refund onto. Refund it by its own tenders." },
};

void answer_explain_walk_in(const struct agent_answer *x, json_t *error)
{
	enum walk_in_refusal why = x->facts.walk_in;

	if (why != WALK_IN_NOT_REFUSED)
		json_object_update_new(error, json_pack("{s:s*, s:{s:s, s:s}}", "param",
							texts[why].param, "message", "zh",
							texts[why].zh, "en", texts[why].en));
}
