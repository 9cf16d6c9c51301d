/* `tribctl package`: cancels a package at HQ. */
#include <string.h>

#include "common/core/money.h"
#include "common/io/json_text.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static void say_destination(const struct args *args, const char *store)
{
	const char *to = args_value(args, "to");

	if (store[0] != '\0')
		say(T("the money goes onto the card. The member can spend it, or have store %s pay it out",
		      "退款转入卡内余额，会员可以继续消费，也可以到门店 %s 领取"),
		    store);
	else if (to != NULL && strcmp(to, "stored_value") != 0)
		say(T("HQ pays the money by %s. This needs approval",
		      "退款由总部以 %s 支付，须经审批"),
		    to);
	else
		say(T("the money goes onto the card. No store can pay this package out, so with --to HQ can pay it",
		      "退款转入卡内余额。这张次卡没有可领取退款的门店，因此也可以用 --to 改由总部支付"));
	say(T("what the balance paid returns to it, as the principal and bonus that it was",
	      "用余额支付的部分，按原来的本金和赠送金退回余额"));
	say(T("after a transfer it returns as bonus first, up to the bonus of the buyer's top-up",
	      "他人转来的次卡，这部分先退为赠送金，以购买人那笔充值的赠送金为限"));
	say(T("the member keeps all points", "会员已获得的积分全部保留"));
}

static json_t *preview_of(const json_t *p)
{
	return json_pack("{s:s, s:s, s:I, s:I, s:O}", "package", json_text(p, "name"), "lot",
			 json_text(p, "lot"), "uses_taken",
			 (json_int_t)(answer_number(p, "uses") - answer_number(p, "uses_left")),
			 "uses_left", (json_int_t)answer_number(p, "uses_left"), "refund",
			 json_object_get(p, "refund"));
}

/* Show what the cancellation of each package would do, or of the one that --lot names. It fails, because
 * a script that has forgotten the amount must not take this for a cancellation. */
static int preview(const struct ctl *ctl, const struct args *args, const char *id)
{
	const char *lot = args_value(args, "lot");
	json_t *account = NULL, *rows = json_array(), *p, *shown = NULL;
	int r = ask_remaining(ctl, id, &account);
	size_t i;

	json_array_foreach(json_object_get(account, "packages"), i, p)
	{
		if (lot != NULL && strcmp(lot, json_text(p, "lot")) != 0)
			continue;
		(void)json_array_append_new(rows, preview_of(p));
		shown = p;
	}
	if (r == EXIT_OK && shown == NULL)
		r = say_failed(T("the account has no such package with uses left",
				 "该账户没有这样一张还有剩余次数的次卡"));
	if (r == EXIT_OK)
		r = output_print(ctl, rows);
	(void)fflush(stdout);
	if (r == EXIT_OK && json_array_size(rows) > 1) {
		r = say_failed(T("nothing was changed: choose a package with --lot",
				 "未做更改：请用 --lot 选择一张次卡"));
	} else if (r == EXIT_OK) {
		say_destination(args, json_text(shown, "payout_store"));
		r = say_failed(
			T("nothing was changed: to cancel it, give --lot %s, --cause, its refund as "
			  "--expected-amount, and --reason",
			  "未做更改：确认退卡，请给出 --lot %s、--cause、--reason，"
			  "并用 --expected-amount 给出相应的可退金额"),
			json_text(shown, "lot"));
	}
	json_decref(rows);
	json_decref(account);
	return r;
}

static int package_cancel(struct ctl *ctl, const struct args *args)
{
	char id[ACCOUNT_TEXT_BYTES], what[64];
	bool is_confirmed = args_has(args, "expected-amount");
	int64_t lot = 0, amount = 0;
	int r = args_option_int(args, "lot", 1, INT64_MAX, &lot);

	if (r == EXIT_OK)
		r = args_option_money(args, "expected-amount", 0, AMOUNT_MAX, &amount);
	if (r == EXIT_OK && is_confirmed &&
	    (lot == 0 || !args_has(args, "cause") || !args_has(args, "reason")))
		r = say_usage(args->name,
			      T("--expected-amount needs --lot, --cause and --reason",
				"给出 --expected-amount 时，还须给出 --lot、--cause 和 --reason"));
	if (r == EXIT_OK)
		r = find_account(ctl, args, id);
	if (r != EXIT_OK)
		return r;
	if (!is_confirmed)
		return preview(ctl, args, id);
	snprintf(what, sizeof(what), "packages/%lld/cancel", (long long)lot);
	return post_to_account_id(ctl, id, what,
				  json_pack("{s:s, s:I, s:s*, s:s}", "cause",
					    args_value(args, "cause"), "expected_amount",
					    (json_int_t)amount, "to", args_value(args, "to"),
					    "reason", args_value(args, "reason")));
}

const struct command package_commands[] = {
	{ .verb = { "cancel", package_cancel },
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "lot", "LOT", false, "the package's lot", "次卡的批次号" },
		       { "cause", "CAUSE", false, "customer or merchant",
			 "退卡原因：customer（顾客）或 merchant（商家）" },
		       { "expected-amount", "AMOUNT", false,
			 "the refund that was shown; this confirms it",
			 "此前显示的可退金额，给出即为确认" },
		       { "to", "TENDER", false, "HQ pays by this tender, if no store can",
			 "没有门店可以退款时，总部以此方式支付" },
		       CARD_FILE,
		       ANY_REASON },
	  .en = "Cancel a package, and put its refund onto the card",
	  .zh = "退次卡，退款转入卡内余额",
	  .more_en =
		  "Without --expected-amount it only shows the uses that were taken, the refund\n"
		  "for each cause and where the money goes, and exits with 1. All stores that\n"
		  "hold uses must be online. Repeating the command changes nothing.",
	  .more_zh = "不带 --expected-amount 时只显示已用次数、两种原因的可退金额和退款去向，\n"
		     "退出码为 1。持有次数的门店都须在线。重复执行不会重复退款。" },
	{ 0 },
};
