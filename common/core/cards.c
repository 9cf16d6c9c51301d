#include "common/core/cards.h"

#include <string.h>

struct card_refusal card_refusal_of(uint32_t outcome)
{
	static const struct card_refusal refusals[] = {
		[CARD_UNDECIDED] = { .code = CODE_HQ_UNREACHABLE },
		[CARD_DONE] = { .code = CODE_OK },
		[CARD_DONE_BEFORE] = { .code = CODE_OK },
		[CARD_ORDER_CONFLICT] = { .code = CODE_ORDER_CONFLICT },
		[CARD_UNKNOWN] = { .code = CODE_UNKNOWN_CARD },
		[CARD_AMBIGUOUS] = { CODE_MISSING_FIELD, "card_last4",
				     "该账户有多张卡，请指定卡号后四位",
				     "the account has several such cards: say which one" },
		[CARD_IS_BLOCKED] = { .code = CODE_CARD_BLOCKED },
		[CARD_IS_REPLACED] = { CODE_CARD_BLOCKED, NULL, "这张卡已补办新卡",
				       "the card was replaced by another one" },
		[CARD_INTO_UNKNOWN] = { CODE_UNKNOWN_CARD, "into_card_no", NULL, NULL },
		[CARD_INTO_BLOCKED] = { CODE_CARD_BLOCKED, "into_card_no", NULL, NULL },
		[CARD_NEW_EXISTS] = { CODE_CARD_EXISTS, "new_card_no", NULL, NULL },
		[CARD_TOO_MANY] = { CODE_BAD_VALUE, "card_no", "一个账户最多有 100 张卡",
				    "an account has at most 100 cards" },
		[CARD_IN_OLD_SYSTEM] = { .code = CODE_IN_OLD_SYSTEM },
		[CARD_NEEDS_PIN] = { .code = CODE_PIN_REQUIRED },
		[CARD_PIN_NOT_SET] = { .code = CODE_PIN_NOT_SET },
		[CARD_NEEDS_INTO_PIN] = { CODE_PIN_REQUIRED, "into_pin", NULL, NULL },
		[CARD_NEEDS_SUPPORT] = { CODE_SUPPORT_NEEDED, NULL,
					 "余额超过了 replace_limit，或仍在旧系统中",
					 "the balance is above replace_limit, or in the old system" },
		[CARD_TOO_OFTEN] = { CODE_SUPPORT_NEEDED, NULL,
				     "本店已达到限额 card_changes 或 small_changes",
				     "this store has used its quota card_changes or small_changes" },
		[CARD_COUPON_UNKNOWN] = { CODE_COUPON_UNKNOWN, "code", NULL, NULL },
		[CARD_COUPON_ENDED] = { CODE_COUPON_UNKNOWN, "code", "活动已结束",
					"the offer has ended" },
		[CARD_COUPON_CLAIMED] = { CODE_COUPON_CLAIMED, "code", "该券码已被其他会员使用",
					  "another member has used the code" },
		[CARD_COUPON_PER_MEMBER] = { CODE_COUPON_CLAIMED, NULL, "该会员领取此券已达上限",
					     "the member has had as many of these coupons as the rule allows" },
		[CARD_COUPON_LIMIT] = { .code = CODE_COUPON_LIMIT_REACHED },
		[CARD_ACCOUNT_CLOSED] = { CODE_CARD_BLOCKED, NULL, "该账户已销户",
					  "the account is closed" },
		[CARD_RECEIVER_IS_GIVER] = { CODE_TRANSFER_REFUSED, NULL,
					     "转出和转入的是同一个账户",
					     "the giver and the receiver are the same account" },
		[CARD_RECEIVER_BLOCKED] = { CODE_TRANSFER_REFUSED, NULL,
					    "转入方的卡已挂失或作废，请先解挂或换卡",
					    "the receiver's card is blocked: unblock or replace it first" },
		[CARD_RECEIVER_CLOSED] = { CODE_TRANSFER_REFUSED, NULL, "转入方已销户",
					   "the receiver's account is closed" },
		[CARD_NOTHING_TO_TRANSFER] = { CODE_TRANSFER_REFUSED, NULL,
					       "该会员没有这张次卡或付费会员，或已没有剩余。如刚在别处购买，请稍后再试",
					       "the member has no such package or membership, or nothing is left. "
					       "If it was just bought elsewhere, try again later" },
		[CARD_PACKAGE_PAUSED] = { CODE_TRANSFER_REFUSED, NULL,
					  "这张次卡的暂停尚未结束，请先结束暂停",
					  "the package has a pause: end that first" },
		[CARD_HOLDER_OFFLINE] = { CODE_TRANSFER_REFUSED, NULL,
					  "持有剩余次数或小票的门店离线或没有回应，请稍后再办",
					  "the store with the uses or the receipt is offline: try again later" },
		[CARD_HOLDER_FENCED] = { CODE_TRANSFER_REFUSED, NULL,
					 "部分次数冻结在已停用的主机中，请先由总部释放",
					 "some uses are stranded in an old host: HQ must release them first" },
		[CARD_HQ_RECOVERING] = { CODE_TRANSFER_REFUSED, NULL,
					 "总部正在恢复数据，请稍后再办",
					 "HQ is recovering from a restore: try again later" },
		[CARD_WAS_TRANSFERRED] = { CODE_BAD_VALUE, "of", "已转卡，只能由总部客服退给转入方",
					   "it was transferred: only support at HQ refunds it, to the receiver" },
		[CARD_MERGE_ABOVE_LIMIT] = { CODE_BAD_VALUE, "into_card_no",
					     "合并后将超过不记名卡的限额，请先登记会员",
					     "a card without a member may not have that much: "
					     "register the member first" },
		[CARD_RECEIVER_ABOVE_LIMIT] = { CODE_TRANSFER_REFUSED, NULL,
						"转入方将超过不记名卡的限额，请先为其登记会员",
						"a card without a member may not have that much: "
						"register the receiver as a member first" },
		[CARD_PAUSE_OVERLAPS] = { .code = CODE_PAUSE_OVERLAPS },
		[CARD_PAUSE_BACKDATED] = { CODE_PAUSE_BACKDATED, "first_day", NULL, NULL },
		[CARD_PAUSE_NO_END] = { CODE_BAD_VALUE, "last_day",
					"最后一天和天数须填写一个，且只能填写一个",
					"give either the last day or the number of days" },
		[CARD_PAUSE_LENGTH] = { CODE_BAD_VALUE, "last_day",
					"最后一天不能早于开始日期，且一次最多 366 天",
					"must not be before the first day; a pause has at most 366 days" },
		[CARD_PAUSE_TOO_OFTEN] = { CODE_BAD_VALUE, "first_day",
					   "该会员暂停和延期的次数过多，一年最多 12 次",
					   "the member has had too many pauses and extensions: at most 12 a year" },
		[CARD_NOTHING_TO_PAUSE] = { .code = CODE_NOTHING_TO_PAUSE },
		[CARD_NOT_PAUSED] = { .code = CODE_NOT_PAUSED },
		[CARD_EXTENDS_TOO_OFTEN] = { CODE_SUPPORT_NEEDED, NULL,
					     "这些天数的价值超过了本店延期限额 awards 的剩余额度",
					     "these days are worth more than is left of this store's quota awards" },
		[CARD_NO_MEMBER] = { CODE_SUPPORT_NEEDED, NULL,
				     "该账户在总部没有手机号，或 30 天内已更换过",
				     "HQ has no phone number for this account, or it was changed within 30 days" },
		[CARD_NOT_SHOWN] = { CODE_MISSING_FIELD, "card_no", "该账户未设密码，须出示会员卡",
				     "the account has no PIN, so the customer must show the card" },
	};

	return refusals[outcome < sizeof(refusals) / sizeof(refusals[0]) ? outcome : CARD_UNDECIDED];
}

const char *card_action_name(Trib__V1__CardAction action)
{
	static const char *const names[] = { "unknown",      "block",  "unblock", "replace",
					     "link",         "merge",  "pin",     "send_back",
					     "claim_coupon", "close",  "phone",   "transfer",
					     "pause",        "resume", "extend",  "receive" };

	return names[(size_t)action < sizeof(names) / sizeof(names[0]) ? action : 0];
}

char card_check_digit(const char *digits, size_t n)
{
	int sum = 0;

	for (size_t i = 0; i < n; i++) {
		int d = (digits[n - 1 - i] - '0') * (i % 2 == 0 ? 2 : 1);

		sum += d / 10 + d % 10;
	}
	return (char)('0' + (10 - sum % 10) % 10);
}

bool card_is_mistyped(const char *card_no)
{
	size_t n = 0;

	while (card_no[n] >= '0' && card_no[n] <= '9')
		n++;
	return n == CARD_MADE_DIGITS && card_no[n] == '\0' &&
	       memcmp(card_no, CARD_PREFIX, strlen(CARD_PREFIX)) == 0 &&
	       card_no[n - 1] != card_check_digit(card_no, n - 1);
}

/* Whether each digit is the one before it, or that plus `step`, modulo 10. */
static bool is_run(const char *digits, size_t n, int step)
{
	for (size_t i = 1; i < n; i++) {
		if (digits[i] != digits[i - 1] && (digits[i] - digits[i - 1] - step) % 10 != 0)
			return false;
	}
	return true;
}

bool pin_is_weak(const char *digits)
{
	size_t n = strlen(digits);

	for (size_t period = 2; period <= 3 && 2 * period <= n; period++) {
		if (memcmp(digits, digits + period, n - period) == 0)
			return true;
	}
	return n > 0 && (is_run(digits, n, 1) || is_run(digits, n, -1));
}
