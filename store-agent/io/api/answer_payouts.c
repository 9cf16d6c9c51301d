/* Says in words why a payout was refused, and what the cashier can do instead; called by answer.c. */
#include "store-agent/io/api/answer_internal.h"

static const struct payout_text {
	const char *zh, *en;
} texts[] = {
	[AGENT_PAYOUT_TOP_UP] = { "充值款和退到卡上的钱只能在店长收银机上退还。请顾客带卡到店长收银机办理。",
				  "Only a manager's till pays back a top-up or store credit. Refund "
				  "it there, with the customer's card." },
	[AGENT_PAYOUT_GESTURE] = { "按此金额退款不会终止付费会员，属于补偿，须在店长收银机上办理。"
				   "如需终止，请不填金额，按应退金额退款。",
				   "The membership would go on after this amount, so only a manager's "
				   "till may refund it. To end the membership, refund what is due." },
	[AGENT_PAYOUT_USED_DAYS] = { "该金额包含付费会员已经过去的天数或已享受的优惠，须在店长收银机上办理。"
				     "本机可以不填金额，按应退金额退款。",
				     "This would pay back days of the membership that are over, or what it has saved "
				     "the member, so it needs a manager's till. This till may refund what is due." },
	[AGENT_PAYOUT_OTHER_STORE] = { "这是其他门店的小票，本机不能退出款项。请在店长收银机上退款，或退到卡上。",
				       "This till may not pay out money for another store's sale. "
				       "Refund it at the manager's till, or onto the card." },
	[AGENT_PAYOUT_CANCELLED_CREDIT] = { "这笔消费曾退到卡上，后来又取消了，本机不能退出款项。"
					    "请在店长收银机上办理，或重新退到卡上。",
					    "This sale was refunded onto the card before, so this till "
					    "may not pay out money for it. Use the manager's till, or "
					    "refund it onto the card again." },
	[AGENT_PAYOUT_CANCEL] = { "这笔充值已成功，仍然有效。本机只能取消自己十分钟内的充值，请在店长收银机上取消。",
				  "This top-up succeeded, and stands. A till can cancel only its own "
				  "top-ups of the last ten minutes. Cancel it at the manager's till." },
	[AGENT_PAYOUT_WITHOUT_CARD] = { "退还充值款或退到卡上的钱须出示卡片。请读卡；卡有密码的，请顾客输入密码。",
					"Paying back a top-up or store credit needs the card. Read the "
					"card, and ask for its PIN if it has one." },
	[AGENT_PAYOUT_OTHER_CARD] = { "这笔钱不在这张卡上。请顾客出示当时入账的那张卡。",
				      "This money was not put onto this card. Ask for the card that "
				      "received it." },
	[AGENT_PAYOUT_UNPROVEN] = { "此账户近 7 天内未经核验就重设过密码或补过卡，此后入账的钱须由总部客服退还。",
				    "This account got a new PIN or card without proof in the last 7 days. Only "
				    "support at HQ can pay back what it has received since." },
	[AGENT_PAYOUT_TO_PAYER] = { "这笔退款仍然有效，不能取消：其"
				    "中扫付款码收的款会原路退回，请勿另付；现金等其余部分照常退给顾客。",
				    "This refund stands. What a payment code has paid goes back to the payer: "
				    "do not pay that too. Hand over any other tenders as usual." },
};

static const struct payout_text blocked_refund = {
	"这张卡已停用，不能退还卡内的钱。请先在店长收银机上解除挂失或补卡。",
	"This card is blocked, so its money is not paid out. First unblock or replace it at the "
	"manager's till."
};

static const struct payout_text blocked_cancel = {
	"这张卡已停用，不能取消，原订单仍然有效。请先在店长收银机上解除挂失或补卡。",
	"This card is blocked, so the order cannot be cancelled, and stands. First unblock or replace "
	"the card at the manager's till."
};

static const struct payout_text cancel_without_card = {
	"这一单已成功，仍然有效。取消须出示卡片：请读卡；卡有密码的，请顾客输入密码。",
	"This order succeeded, and stands. To cancel it, read the customer's card, and ask for its "
	"PIN if it has one."
};

void answer_explain_payout(const struct agent_answer *x, json_t *error)
{
	const struct payout_text *text = &texts[x->payout];

	if (x->code == CODE_CARD_BLOCKED && x->command->verb == AGENT_VERB_REFUND)
		text = &blocked_refund;
	if (x->code == CODE_CARD_BLOCKED && x->command->verb == AGENT_VERB_CANCEL)
		text = &blocked_cancel;
	if (x->payout == AGENT_PAYOUT_WITHOUT_CARD && x->command->verb == AGENT_VERB_CANCEL)
		text = &cancel_without_card;
	if (text->zh != NULL)
		json_object_set_new(error, "message",
				    json_pack("{s:s, s:s}", "zh", text->zh, "en", text->en));
}
