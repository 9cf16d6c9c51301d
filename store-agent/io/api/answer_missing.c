/* Says in words what an order lacks in this store: money, a receipt, or its card. Called by answer.c. */
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/holdings.h"
#include "store-agent/io/api/answer_internal.h"

static void set_message(json_t *error, const char *zh, const char *en)
{
	json_object_set_new(error, "message", json_pack("{s:s, s:s}", "zh", zh, "en", en));
}

/* Name the store that has the receipt, since the cashier must send the customer there, or wait for
 * its connection. */
static void explain_receipt(const struct agent_answer *x, json_t *error)
{
	char zh[256], en[256];

	if (x->is_held_for_good && strcmp(x->held_store, AGENT_ONLINE_STORE) == 0) {
		set_message(
			error,
			"线上收取的款项不能在门店退。请会员在会员中心的“支付记录”中申请退款，或联系客服。",
			"No store can refund what was paid online. The member asks for the refund "
			"under \"My payments\" on the member's page, or writes to support.");
		return;
	}
	if (x->is_held_for_good) {
		snprintf(zh, sizeof(zh), "请到门店 %s 退款：充值和散客消费只能由收款的门店退。",
			 x->held_store);
		snprintf(en, sizeof(en),
			 "Refund this in store %s: only the store that took the money can refund "
			 "a top-up or a walk-in sale.",
			 x->held_store);
	} else {
		snprintf(zh, sizeof(zh), "小票在门店 %s，目前联系不上，请等网络恢复后再试。",
			 x->held_store);
		snprintf(en, sizeof(en),
			 "The receipt is in store %s, which cannot be reached now. Try again when "
			 "the connection is back.",
			 x->held_store);
	}
	set_message(error, zh, en);
}

/* A top-up is cancelled whole or not at all. More money on the card would not help. */
static void explain_top_up(const struct agent_answer *x, json_t *error)
{
	if (x->code == CODE_INSUFFICIENT_HERE)
		set_message(error,
			    "这笔充值有一部分已用掉或在其他门店，现在不能取消。请改为退款，"
			    "或等网络恢复后再试。",
			    "A part of this top-up was spent or is in another store, so it cannot "
			    "be cancelled now. Refund it instead, or try again when the connection "
			    "is back.");
	else if (x->facts.rest > 0)
		set_message(error, "这笔充值已用掉一部分，不能取消，请改为退款。",
			    "A part of this top-up was spent, so it cannot be cancelled. Refund it "
			    "instead.");
	else
		set_message(error, "这笔充值已没有可退的金额，不能取消。",
			    "Nothing of this top-up is left to pay back, so it cannot be "
			    "cancelled.");
}

void answer_explain_missing(const struct agent_answer *x, json_t *error)
{
	const struct agent_command *c = x->command;

	if (x->could_code_pay)
		json_object_set_new(error, "could_code_pay", json_true());
	if (x->lacks_history)
		set_message(
			error, "新主机还在从总部取回本店以前的订单，请确认网络正常后重试。",
			"The new host is still getting this store's earlier orders from HQ. Make "
			"sure that it is online, and try again.");
	else if (x->could_code_pay)
		set_message(
			error,
			"暂时无法验证支付密码。会员可在会员页开启“免密支付”，再出示会员码付款。",
			"The PIN cannot be checked now. The member can turn on \"Pay without PIN\" on the member's "
			"page, and pay by the member code.");
	else if (x->is_unconfirmed)
		set_message(error, "本店没有这张卡的记录，暂时无法向总部核实。",
			    "This store does not know the card; HQ cannot be asked now.");
	else if (x->held_store != NULL && x->detail.en != NULL &&
		 strcmp(x->held_store, HOLDINGS_HQ) == 0)
		set_message(
			error, "这是旧主机的小票，需要向总部调取，请等网络恢复后再试。",
			"This receipt is from the earlier host, and HQ has to hand it over. Try "
			"again when the connection is back.");
	else if (x->held_store != NULL && x->detail.en != NULL)
		explain_receipt(x, error);
	else if (c->verb == AGENT_VERB_CANCEL && c->cancel == AGENT_VERB_TOP_UP)
		explain_top_up(x, error);
	else if (c->verb == AGENT_VERB_REFUND && x->code == CODE_INSUFFICIENT_HERE &&
		 x->facts.need.lot != 0)
		set_message(
			error,
			"这笔充值或次卡可能有一部分在别处，暂时无法调取，未办理退款。"
			"请等网络恢复后再试。",
			"A part of this top-up or package may be elsewhere, and cannot be fetched "
			"now. Nothing was refunded. Try again when the connection is back.");
	else if (x->code == CODE_INSUFFICIENT_HERE && x->detail.en == NULL &&
		 json_array_size(json_object_get(error, "held_elsewhere")) == 0 &&
		 x->facts.total <= x->facts.available_here)
		/* We know of nobody who holds more, so nobody must go and look for it. */
		set_message(error, "本机所知余额不足，暂时无法向总部核实。",
			    "The balance known here is too small; HQ cannot be asked now.");
}
