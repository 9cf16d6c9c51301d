#include "common/io/http/api_error.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/http/http_server.h"

#define INVALID_REQUEST "invalid_request_error"
#define AUTHENTICATION "authentication_error"
#define NOT_FOUND "not_found_error"
#define CONFLICT "conflict_error"
#define REFUSED "refused"
#define RATE_LIMIT "rate_limit_error"
#define UNAVAILABLE "unavailable_error"
#define API "api_error"

struct text {
	const char *type, *zh, *en;
	bool retryable;
};

static struct text text_of(enum code c)
{
	switch (c) {
	case CODE_OK:
		break;
	case CODE_BAD_JSON:
		return (struct text){ INVALID_REQUEST, "请求内容不是有效的 JSON 对象。",
				      "The request body is not a valid JSON object.", false };
	case CODE_UNKNOWN_FIELD:
		return (struct text){ INVALID_REQUEST, "请求中有未知的字段。",
				      "The request has a field that is not known here.", false };
	case CODE_MISSING_FIELD:
		return (struct text){ INVALID_REQUEST, "请求缺少必填字段。",
				      "The request lacks a required field.", false };
	case CODE_BAD_VALUE:
		return (struct text){ INVALID_REQUEST, "字段的类型或取值不正确。",
				      "A field has the wrong type or is out of range.", false };
	case CODE_UNAUTHORIZED:
		return (struct text){ AUTHENTICATION, "未授权：访问令牌缺失、无效或权限不足。",
				      "Not authorized: the token is missing, not valid or not "
				      "allowed to do this.",
				      false };
	case CODE_FORBIDDEN:
		return (struct text){ AUTHENTICATION, "当前令牌无权执行此操作。",
				      "This token may not do this.", false };
	case CODE_SIGN_IN_REQUIRED:
		return (struct text){ AUTHENTICATION, "请先用工号和密码登录。",
				      "Sign in with your staff number and PIN.", false };
	case CODE_CODE_USED:
		return (struct text){ AUTHENTICATION, "这个店长码已经用过。请总部重新生成。",
				      "This manager's code has been used. Ask HQ for a new one.",
				      false };
	case CODE_CODE_EXPIRED:
		return (struct text){ AUTHENTICATION, "这个店长码已过期。请总部重新生成。",
				      "This manager's code has expired. Ask HQ for a new one.",
				      false };
	case CODE_APPROVAL_REQUIRED:
		return (struct text){
			AUTHENTICATION, "此操作须经授权。请有权限的同事输入工号和密码。",
			"This needs approval. "
			"Ask a colleague who has the right to enter their number and PIN.",
			false
		};
	case CODE_STAFF_DISABLED:
		return (struct text){
			AUTHENTICATION,
			"本店没有这个工号，或该员工已停用。请核对工号，或联系总部。",
			"This employee is disabled, or not on the staff of this store. "
			"Check the number, or ask HQ.",
			false
		};
	case CODE_STAFF_PIN_NOT_SET:
		return (struct text){
			AUTHENTICATION,
			"该员工还没有密码。请店长协助设置；店长本人请向总部索取店长码。",
			"This employee has no PIN yet. "
			"A manager lets them choose one; a manager needs a code from HQ.",
			false
		};
	case CODE_STAFF_PIN_WRONG:
		return (struct text){ AUTHENTICATION, "员工密码不正确，请重新输入。",
				      "The employee's PIN is wrong. Enter it again.", false };
	case CODE_STAFF_PIN_LOCKED:
		return (struct text){ AUTHENTICATION,
				      "员工密码输错次数过多，已锁定。请 30 分钟后再试，或重设密码。",
				      "The employee's PIN is locked after too many wrong tries. "
				      "Wait 30 minutes, or have a new PIN set.",
				      false };
	case CODE_UNKNOWN_CARD:
		return (struct text){ NOT_FOUND, "没有找到这张卡。", "There is no such card.",
				      false };
	case CODE_UNKNOWN_ACCOUNT:
		return (struct text){ NOT_FOUND, "没有找到这个账户。", "There is no such account.",
				      false };
	case CODE_UNKNOWN_ORDER:
		return (struct text){ NOT_FOUND, "没有找到这张订单。", "There is no such order.",
				      false };
	case CODE_NOT_FOUND:
		return (struct text){ NOT_FOUND, "没有找到请求的内容。",
				      "What was asked for does not exist.", false };
	case CODE_METHOD_NOT_ALLOWED:
		return (struct text){ INVALID_REQUEST, "此地址不支持该请求方法。",
				      "This address does not support the request's method.",
				      false };
	case CODE_CARD_EXISTS:
		return (struct text){
			CONFLICT, "这张卡已经开过户，不能作为新卡出售，请换一张。",
			"This card has been issued already. Do not sell it as new: take another one.",
			false
		};
	case CODE_KEY_REUSED:
		return (struct text){ CONFLICT, "该 Idempotency-Key 已用于另一个请求。",
				      "This Idempotency-Key was used for another request.", false };
	case CODE_ORDER_CONFLICT:
		return (struct text){ CONFLICT, "同一订单号已用于内容不同的请求。",
				      "This order number was used with other contents.", false };
	case CODE_ORDER_IN_PROGRESS:
		return (struct text){ CONFLICT, "该订单正在处理，请稍后重试。",
				      "This order is being processed; try again in a moment.",
				      true };
	case CODE_ORDER_CANCELLED:
		return (struct text){ CONFLICT, "该订单已取消。", "This order was cancelled.",
				      false };
	case CODE_DRAFT_CHANGED:
		return (struct text){ CONFLICT, "这张单已在别处修改或删除，请重新载入。",
				      "This draft was changed or deleted elsewhere. Load it again.",
				      false };
	case CODE_DRAFT_PAID:
		return (struct text){
			CONFLICT, "这张单已经成交，不能放弃。请查看结果。",
			"This order has succeeded, so it cannot be discarded. Look at its result.",
			false
		};
	case CODE_TOO_MANY_DRAFTS:
		return (struct text){
			CONFLICT, "本店未完成的单已达 200 张。请先结清或放弃一些挂单。",
			"The store has 200 drafts. Finish or discard some held orders first.", false
		};
	case CODE_PAYMENT_UNUSED:
		return (struct text){
			CONFLICT, "这张单已有一笔扫码收款。请先使用或撤销那一笔，以免重复收款。",
			"This order already has a payment. "
			"Use it or void it first, so that the customer does not pay twice.",
			false
		};
	case CODE_PAYMENT_PENDING:
		return (struct text){
			CONFLICT, "这笔扫码收款还没有结果。请稍候，或撤销后改用其他方式。",
			"This payment has no result yet. Wait, or void it and take another tender.",
			true
		};
	case CODE_PAYMENT_VOIDED:
		return (struct text){ CONFLICT, "这笔扫码收款已撤销，请重新收款。",
				      "This payment was voided. Collect the amount again.", false };
	case CODE_PAYMENT_USED:
		return (struct text){
			CONFLICT, "这笔扫码收款已用于订单，不能撤销。请办理退款。",
			"An order has used this payment, so it cannot be voided. Refund the order.",
			false
		};
	case CODE_NO_MERCHANT:
		return (struct text){
			REFUSED, "本店尚未开通这种付款码的收款。请用收款码牌收款，再登记支付方式。",
			"This store has no merchant for this wallet. "
			"Use the QR stand, and record the tender.",
			false
		};
	case CODE_PAYMENTS_UNAVAILABLE:
		return (struct text){
			UNAVAILABLE,
			"暂时连不上总部，无法扫码收款。请用收款码牌收款，再登记支付方式。",
			"HQ is out of reach, so no payment code can be charged. "
			"Use the QR stand, and record the tender.",
			true
		};
	case CODE_TOO_LARGE:
		return (struct text){ INVALID_REQUEST, "请求内容过大。",
				      "The request is too large.", false };
	case CODE_CARD_BLOCKED:
		return (struct text){ REFUSED, "这张卡已停用。", "This card is blocked.", false };
	case CODE_IN_OLD_SYSTEM:
		return (struct text){ REFUSED, "此卡的余额在旧系统中。",
				      "This card's money is in the old system.", false };
	case CODE_TRANSFER_REFUSED:
		return (struct text){ REFUSED, "无法转卡，双方账户均未变动。",
				      "It cannot be transferred. Neither account has changed.",
				      false };
	case CODE_SUPPORT_NEEDED:
		return (struct text){ REFUSED, "此项业务须由总部客服办理。",
				      "Support at HQ must do this.", false };
	case CODE_PIN_NOT_SET:
		return (struct text){ REFUSED, "此卡须先请店长设置新密码。",
				      "A manager must first set a new PIN for this card.", false };
	case CODE_HQ_UNREACHABLE:
		return (struct text){ UNAVAILABLE, "总部没有应答，请用同一单号重试。",
				      "HQ has not answered. Try again with the same order number.",
				      true };
	case CODE_NO_PRINTER:
		return (struct text){
			REFUSED, "主机没有设置打印机。请店长在“设置”中添加。",
			"The host has no printer. A manager can set one under Settings.", false
		};
	case CODE_PRINTER_UNAVAILABLE:
		return (struct text){
			UNAVAILABLE, "打印机没有响应，订单不受影响。请检查电源、纸卷和连线后补打。",
			"The printer does not answer. No order is affected. "
			"Check its power, paper and cable, and print again.",
			true
		};
	case CODE_INSUFFICIENT_BALANCE:
		return (struct text){ REFUSED, "余额不足。", "The balance is too small.", false };
	case CODE_INSUFFICIENT_HERE:
		return (struct text){ REFUSED, "本店可用余额不足，其余金额在总部或其他门店。",
				      "The balance available in this store is too small; the rest "
				      "is held by HQ or other stores.",
				      false };
	case CODE_NO_RULE:
		return (struct text){ REFUSED, "现行规则不允许此操作。",
				      "The rules in force do not allow this.", false };
	case CODE_PAYABLE_CHANGED:
		return (struct text){ REFUSED, "应付金额已变化，请重新确认。",
				      "The amount to pay has changed; please confirm it again.",
				      false };
	case CODE_LIMIT_EXCEEDED:
		return (struct text){ REFUSED, "充值超过限额。", "The top-up is above the limit.",
				      false };
	case CODE_REFUND_EXCEEDS_SALE:
		return (struct text){ REFUSED, "退款金额超过可退金额。",
				      "The refund is more than what is left to refund.", false };
	case CODE_POINTS_SHORT:
		return (struct text){ REFUSED, "积分不足。", "There are not enough points.",
				      false };
	case CODE_CHECK_IN_REFUSED:
		return (struct text){
			REFUSED, "该会员没有包含此项目的付费会员，不能签到。请办卡，或按单次收费。",
			"No membership of this member includes this article. Sell a membership, or "
			"charge for the visit.",
			false
		};
	case CODE_USES_SHORT:
		return (struct text){
			REFUSED, "次卡剩余次数不足。请减少次数、续购次卡，或改用其他方式付款。",
			"The package does not have so many uses left. Take fewer uses, sell another "
			"package, or take another payment.",
			false
		};
	case CODE_COUPON_UNAVAILABLE:
		return (struct text){
			REFUSED, "该会员没有这张券，或券已使用、已过期。请去掉这张券，重新结账。",
			"The member does not have this coupon, or it is used or has expired. Ring up the "
			"sale without it.",
			false
		};
	case CODE_COUPON_UNKNOWN:
		return (struct text){
			REFUSED, "券码不存在，或活动已结束。请核对券码后重新输入。",
			"There is no such code, or its offer has ended. Check the code, "
			"and enter it again.",
			false
		};
	case CODE_COUPON_CLAIMED:
		return (struct text){
			REFUSED,
			"该券码已被他人使用，或该会员已经领过这张券。请查询该卡已有的优惠券。",
			"Somebody else has used this code, or the member has had this coupon already. Look "
			"up the card's coupons.",
			false
		};
	case CODE_COUPON_LIMIT_REACHED:
		return (struct text){
			REFUSED, "这张券已经领完，请告知顾客，按原价结账。",
			"All coupons of this offer are gone. Tell the customer, and sell "
			"without it.",
			false
		};
	case CODE_PACKAGE_EXPIRED:
		return (struct text){
			REFUSED, "次卡已过有效期。可在店长收银机上继续使用，或办理退款。",
			"The package's last day is over. Use it at the manager's till, or refund it.",
			false
		};
	case CODE_PAUSED:
		return (struct text){
			REFUSED, "该付费会员或次卡正在暂停。如顾客提前回来，请店长先结束暂停。",
			"The membership or package is paused. "
			"If the member is back early, a manager ends the pause first.",
			false
		};
	case CODE_PAUSE_OVERLAPS:
		return (struct text){
			REFUSED, "这些日期与已有的暂停重叠。请另选日期，或先结束原来的那一次。",
			"These days overlap with another pause. "
			"Choose other days, or end that one first.",
			false
		};
	case CODE_PAUSE_BACKDATED:
		return (struct text){
			REFUSED,
			"会员今天已签到的，请从明天起暂停。过去的日期不能补办暂停；如需补偿，请办理延期。",
			"If the member has checked in today, let the pause begin tomorrow. "
			"It cannot begin in the past: give an extension instead.",
			false
		};
	case CODE_NOTHING_TO_PAUSE:
		return (struct text){
			REFUSED,
			"该会员在开始当天没有有效的付费会员或有期限的次卡。请核对会员和日期。"
			"如刚在别处购买，请稍后再试。",
			"On the first day, the member has no membership and no package with a last day. "
			"Check member and day. If it was just bought elsewhere, try again later.",
			false
		};
	case CODE_NOT_PAUSED:
		return (struct text){ REFUSED, "没有可以结束的暂停。请重新查询该会员。",
				      "There is no such pause to end. "
				      "Look the member up again.",
				      false };
	case CODE_NOT_QUEUED:
		return (struct text){ REFUSED, "这笔订单不能离线收单。请改用其他支付方式。",
				      "This order cannot be queued. Take another tender.", false };
	case CODE_STORE_LIMIT_REACHED:
		return (struct text){
			REFUSED,
			"本店调取余额或积分的额度已用完。请改用其他方式收款，并致电总部提高限额。",
			"This store has reached its limit for fetching value or points. "
			"Take other payment, and ask HQ to raise the limit.",
			false
		};
	case CODE_PIN_REQUIRED:
		return (struct text){ REFUSED, "此卡须输入密码。", "This card needs its PIN.",
				      false };
	case CODE_PIN_WRONG:
		return (struct text){ REFUSED, "密码错误。", "The PIN is wrong.", false };
	case CODE_PIN_LOCKED:
		return (struct text){ REFUSED, "密码错误次数过多，已暂时锁定。",
				      "Too many wrong PINs: the PIN is locked for a while.",
				      false };
	case CODE_PIN_UNAVAILABLE:
		return (struct text){ REFUSED, "此卡的密码须由总部验证，目前无法验证。",
				      "HQ must check this card's PIN, and cannot do so now.",
				      false };
	case CODE_SHIFT_REQUIRED:
		return (struct text){ REFUSED, "本收银台尚未开班，不能收付现金。请先开班。",
				      "Cash needs an open shift at this lane. Open one first.",
				      false };
	case CODE_SHIFT_OPEN:
		return (struct text){
			REFUSED, "本收银台已经开班。请继续使用，或先交班。",
			"This lane has an open shift already. Go on with it, or close it first.",
			false
		};
	case CODE_SHIFT_CLOSED:
		return (struct text){
			REFUSED,
			"这个班次已经交班，只有店长可以重新清点。如需收现金，请开始下一班。",
			"This shift is closed already, and only a manager can count again. "
			"Open the next one to take cash.",
			false
		};
	case CODE_DAY_CLOSED:
		return (struct text){ REFUSED, "该营业日已日结。",
				      "This business day is closed already.", false };
	case CODE_RATE_LIMITED:
		return (struct text){ RATE_LIMIT, "请求过于频繁，请稍后重试。",
				      "Too many requests; try again in a moment.", true };
	case CODE_INTERNAL:
		return (struct text){ API, "系统内部错误，请稍后重试。",
				      "An internal error occurred; try again.", true };
	case CODE_CLOCK_UNTRUSTED:
		return (struct text){ UNAVAILABLE, "本机时钟不可信，暂停交易。",
				      "This machine's clock cannot be trusted; trading is paused.",
				      true };
	case CODE_DISK_LOW:
		return (struct text){ UNAVAILABLE, "磁盘空间不足，暂停交易。",
				      "The disk is almost full; trading is paused.", true };
	case CODE_JOURNAL_ROLLED_BACK:
		return (struct text){
			UNAVAILABLE, "本店流水已损坏或曾被回退，须由总部处理后才能交易。",
			"This store's journal is damaged or was rolled back; HQ must clear it first.",
			true
		};
	case CODE_STORE_FENCED:
		return (struct text){ UNAVAILABLE, "本店已被总部停止交易。",
				      "HQ has stopped this store from trading.", false };
	case CODE_NOT_ENROLLED:
		return (struct text){ UNAVAILABLE, "本店尚未入网。",
				      "This store is not enrolled yet.", false };
	}
	return (struct text){ API, "系统内部错误。", "An internal error occurred.", false };
}

const char *api_error_zh(enum code c)
{
	return text_of(c).zh;
}

const char *api_error_en(enum code c)
{
	return text_of(c).en;
}

const char *api_error_type(enum code c)
{
	return text_of(c).type;
}

json_t *api_error_json(enum code c, const char *param, json_t *facts, const char *trace_id)
{
	struct text text = text_of(c);
	json_t *error = json_pack("{s:s, s:s, s:s*, s:{s:s, s:s}, s:b}", "type", text.type, "code",
				  code_name(c), "param", param, "message", "zh", text.zh, "en",
				  text.en, "retryable", (int)text.retryable);

	if (error == NULL)
		return NULL;
	if (facts != NULL && json_object_update_missing(error, facts) != 0)
		goto fail;
	if (json_object_set_new(error, "trace_id", json_string(trace_id)) != 0)
		goto fail;
	return json_pack("{s:o}", "error", error);
fail:
	json_decref(error);
	return NULL;
}

void api_reply(struct http_request *req, int status, json_t *body)
{
	char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;

	json_decref(body);
	if (text == NULL)
		status = 500;
	http_reply_take(req, status, text, text != NULL ? strlen(text) : 0);
}

json_t *api_detail(const char *zh, const char *en)
{
	return json_pack("{s:s, s:s}", "detail", en, "detail_zh", zh);
}

void api_reply_error(struct http_request *req, enum code c, const char *param, json_t *facts)
{
	json_t *error = api_error_json(c, param, facts, http_trace_id(req));

	json_decref(facts);
	if (code_status(c) == 401)
		http_reply_header(req, "WWW-Authenticate", "Bearer");
	if (c == CODE_RATE_LIMITED)
		http_reply_header(req, "Retry-After", "1");
	api_reply(req, code_status(c), error);
}

json_t *api_time(int64_t ms)
{
	time_t seconds = (time_t)(ms / 1000);
	char text[48], date[32];
	struct tm tm;

	if (ms <= 0)
		return json_null();
	gmtime_r(&seconds, &tm);
	strftime(date, sizeof(date), "%Y-%m-%dT%H:%M:%S", &tm);
	snprintf(text, sizeof(text), "%s.%03dZ", date, (int)(ms % 1000));
	return json_string(text);
}

json_t *api_own_error(struct http_request *req, const char *type, const char *code, const char *zh,
		      const char *en, bool is_retryable)
{
	return json_pack("{s:{s:s, s:s, s:{s:s, s:s}, s:b, s:s}}", "error", "type", type, "code",
			 code, "message", "zh", zh, "en", en, "retryable", (int)is_retryable,
			 "trace_id", http_trace_id(req));
}

void api_reply_forbidden(struct http_request *req, const char *code, const char *zh, const char *en)
{
	api_reply(req, 403, api_own_error(req, "authentication_error", code, zh, en, false));
}

void api_reply_unknown(struct http_request *req, const char *code, const char *zh, const char *en)
{
	http_reply_header(req, "WWW-Authenticate", "Bearer");
	api_reply(req, 401, api_own_error(req, "authentication_error", code, zh, en, false));
}

void api_reply_wait(struct http_request *req, int64_t wait_ms)
{
	char seconds[24], zh[96], en[96];

	snprintf(seconds, sizeof(seconds), "%lld", (long long)(wait_ms + 999) / 1000);
	snprintf(zh, sizeof(zh), "尝试次数过多，请 %s 秒后再试。", seconds);
	snprintf(en, sizeof(en), "There were too many tries. Try again in %s s.", seconds);
	http_reply_header(req, "Retry-After", seconds);
	api_reply(req, 429, api_own_error(req, "rate_limit_error", "rate_limited", zh, en, true));
}
