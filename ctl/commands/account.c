/* `tribctl account`: shows accounts, corrects their balances, and closes them. */
#include <string.h>

#include "common/core/money.h"
#include "ctl/client.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define ACTIVITIES_MAX 200
#define ADJUST_MAX (AMOUNT_MAX / 2)

/* Print the accounts found: a single one as an object, several as a list. HQ returns an account's
 * sums in two forms, for different clients. A table shows them only once. */
static int print_found(const struct ctl *ctl, const json_t *answer)
{
	const json_t *items = output_items(answer);
	json_t *one = items != NULL && json_array_size(items) == 1 ? json_array_get(items, 0) :
								     NULL;

	one = one != NULL ? json_copy(one) : json_copy((json_t *)answer);
	if (ctl->format == FORMAT_TABLE && json_object_get(one, "principal") != NULL) {
		(void)json_object_del(one, "balance");
		/* HQ serves no uses. */
		answer_retitle_all(ctl, json_object_get(one, "packages"), "available_here", NULL);
	}
	/* A balance has no packages or coupons (EN1), so its 0 uses would contradict their lists. */
	answer_retitle(ctl, one, "uses", NULL);
	answer_retitle(ctl, json_object_get(one, "balance"), "uses", NULL);
	answer_retitle(ctl, json_object_get(one, "available_here"), "uses", NULL);
	answer_retitle(ctl, one, "held", NULL); /* the holdings say it lot by lot */
	answer_retitle_all(ctl, json_object_get(one, "cards"), "card_id", NULL);
	answer_retitle_all(ctl, json_object_get(one, "changes"), "by", "operator");
	answer_retitle_all(ctl, json_object_get(one, "changes"), "action", "change.action");
	retitle_entitlements(ctl, one);
	return answer_finish(ctl, EXIT_OK, one);
}

/* What happened to an account at a store: the newest n. */
static int show_activities(const struct ctl *ctl, const char *id, int64_t n)
{
	char path[PATH_BYTES], segment[PATH_BYTES / 2];
	json_t *answer = NULL;
	int r;

	snprintf(path, sizeof(path), "/v1/accounts/%s/activities?limit=%lld",
		 client_segment(id, segment), (long long)n);
	r = client_ask(ctl, TARGET_STORE, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		r = output_print(ctl, json_object_get(answer, "activities"));
	json_decref(answer);
	return r;
}

/* The same at HQ, which has those of all stores, and the running balance. */
static int show_history(const struct ctl *ctl, const char *id, int64_t n)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = answer_gather_first(ctl,
				    client_path("/v1/accounts", id, "/activities?limit=100", path),
				    (size_t)n, &answer);

	return answer_finish(ctl, r, answer);
}

static int check_account_args(const struct args *args, const char *id, enum target t,
			      int64_t *ret_n)
{
	int r = check_named(args, id);

	if (r != EXIT_OK)
		return r;
	if (id == NULL && t == TARGET_RELAY)
		return say_usage(args->name,
				 T("a relay knows accounts by their ids only: give ACCOUNT",
				   "中继只识别账户号：请给出 ACCOUNT"));
	if (args_has(args, "activities") && t == TARGET_RELAY)
		return say_usage(args->name, T("--activities works only at HQ or at a store",
					       "--activities 只能用于总部或门店"));
	return args_option_int(args, "activities", 1, ACTIVITIES_MAX, ret_n);
}

static int account_show(struct ctl *ctl, const struct args *args)
{
	char text[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	const char *id = given_account(args, text);
	enum target t = service_choose(ctl, 1u << TARGET_STORE | 1u << TARGET_RELAY);
	json_t *answer = NULL;
	int64_t n = 0;
	int r = check_account_args(args, id, t, &n);

	if (r != EXIT_OK)
		return r;
	if (id == NULL) {
		r = ask_card(ctl, t, args_value(args, "card-file"), &answer);
		id = json_string_value(
			json_object_get(json_array_get(output_items(answer), 0), "account"));
	} else if (n == 0) {
		r = client_ask(ctl, t, "GET", client_path("/v1/accounts", id, "", path), NULL,
			       &answer);
	}
	if (r == EXIT_OK && n > 0 && id != NULL && t == TARGET_HQ)
		r = show_history(ctl, id, n);
	else if (r == EXIT_OK)
		r = n > 0 && id != NULL ? show_activities(ctl, id, n) : print_found(ctl, answer);
	if (r == EXIT_OK && t == TARGET_RELAY && ctl->format == FORMAT_TABLE)
		puts(T("\nThat is what this region's stores hold: HQ and other regions may have "
		       "more.",
		       "\n以上为本区域门店所持有的部分：总部和其他区域可能另有余额。"));
	json_decref(answer);
	return r;
}

static int account_list(struct ctl *ctl, const struct args *args)
{
	char query[64];
	int64_t days = 0;
	int r = args_option_int(args, "expiring", 0, 3650, &days);

	if (r != EXIT_OK)
		return r;
	snprintf(query, sizeof(query), "/v1/accounts?expiring=%lld", (long long)days);
	ctl->totals = "principal bonus";
	return print_pages(ctl, args, query);
}

/* Without a second approver, an adjustment takes effect at once, and HQ's warning would come too
 * late. So refuse to add `fen` then, if that takes the balance above its maximum. */
static int check_balance_max(const struct ctl *ctl, const char *id, long long fen)
{
	char after[TEXT_YUAN_BYTES], max[TEXT_YUAN_BYTES];
	json_t *account = NULL, *session = NULL;
	int r = ask_remaining(ctl, id, &account);
	const json_t *held = json_object_get(account, "held");

	for (size_t i = 0; i < json_array_size(held); i++)
		fen += answer_number(json_array_get(held, i), "amount");
	if (json_object_get(account, "balance_max") != NULL &&
	    fen > answer_number(account, "balance_max"))
		r = client_ask(ctl, TARGET_HQ, "GET", "/v1/session", NULL, &session);
	if (json_is_false(json_object_get(session, "has_approver")))
		r = say_failed(
			T("nothing was changed: the new balance, %s yuan, would be above this card's "
			  "maximum of %s yuan. If the amount is right, add --yes",
			  "未做调整：调整后余额为 %s 元，超过该卡的余额上限 %s 元。确认金额无误，请加上 --yes"),
			text_yuan(fen, after),
			text_yuan(answer_number(account, "balance_max"), max));
	json_decref(session);
	json_decref(account);
	return r;
}

static int account_adjust(struct ctl *ctl, const struct args *args)
{
	static const char *const amounts[] = { "principal", "bonus", "points" };
	json_t *body = json_pack("{s:s, s:s*}", "reason", args_value(args, "reason"),
				 "ledger_account", args_value(args, "to"));
	char id[ACCOUNT_TEXT_BYTES];
	long long fen;
	int r;

	for (size_t i = 0; i < sizeof(amounts) / sizeof(amounts[0]); i++) {
		const char *name = amounts[i];
		int64_t n = 0;

		r = strcmp(name, "points") == 0 ?
			    args_option_int(args, name, -ADJUST_MAX, ADJUST_MAX, &n) :
			    args_option_money(args, name, -ADJUST_MAX, ADJUST_MAX, &n);
		if (r != EXIT_OK)
			return answer_finish(ctl, r, body);
		if (args_has(args, name))
			(void)json_object_set_new(body, name, json_integer(n));
	}
	fen = answer_number(body, "principal") + answer_number(body, "bonus");
	r = find_account(ctl, args, id);
	if (r == EXIT_OK && fen > 0 && !args_has(args, "yes"))
		r = check_balance_max(ctl, id, fen);
	return r == EXIT_OK ? post_to_account_id(ctl, id, "adjust", body) :
			      answer_finish(ctl, r, body);
}

static int account_revive(struct ctl *ctl, const struct args *args)
{
	return post_to_account(ctl, args, "revive",
			       json_pack("{s:s}", "reason", args_value(args, "reason")));
}

/* It fails, because a script that has forgotten the amount must not take this for a closing. */
static int preview_closing(const struct ctl *ctl, const char *id, const char *cause)
{
	char path[PATH_BYTES], tail[PATH_BYTES], segment[PATH_BYTES / 2];
	json_t *answer = NULL;
	int r;

	snprintf(tail, sizeof(tail), "/closing?cause=%s", client_segment(cause, segment));
	r = client_ask(ctl, TARGET_HQ, "GET", client_path("/v1/accounts", id, tail, path), NULL,
		       &answer);
	r = answer_finish(ctl, r, answer);
	if (r != EXIT_OK)
		return r;
	(void)fflush(stdout);
	return say_failed(T(
		"nothing was changed: to close it, give the amount as --expected-amount, --to and --reason",
		"未做更改：确认销户，请用 --expected-amount 给出上述金额，并给出 --to 和 --reason"));
}

static int account_close(struct ctl *ctl, const struct args *args)
{
	const char *cause = args_has(args, "cause") ? args_value(args, "cause") : "customer";
	bool is_confirmed = args_has(args, "expected-amount");
	char id[ACCOUNT_TEXT_BYTES];
	int64_t amount = 0;
	int r = args_option_money(args, "expected-amount", 0, AMOUNT_MAX, &amount);

	if (r == EXIT_OK && is_confirmed && (!args_has(args, "to") || !args_has(args, "reason")))
		r = say_usage(args->name,
			      T("--expected-amount needs --to and --reason",
				"给出 --expected-amount 时，还须给出 --to 和 --reason"));
	if (r == EXIT_OK)
		r = find_account(ctl, args, id);
	if (r != EXIT_OK)
		return r;
	if (!is_confirmed)
		return preview_closing(ctl, id, cause);
	return post_to_account_id(ctl, id, "close",
				  json_pack("{s:s, s:I, s:s, s:s}", "cause", cause,
					    "expected_amount", (json_int_t)amount, "to",
					    args_value(args, "to"), "reason",
					    args_value(args, "reason")));
}

const struct command account_commands[] = {
	{ .verb = { "list", account_list },
	  .options = { { "expiring", "DAYS", true, "what expires within so many days; 0: today",
			 "列出多少天之内到期的，0 为今天" },
		       AFTER },
	  .en = "List the accounts of which value expires soon",
	  .zh = "列出余额即将到期的账户",
	  .more_en =
		  "There is a row for each account and day: `expires` is the last day on which that bonus\n"
		  "and principal can be spent, counted from today at the account's home store. One call\n"
		  "lists at most 100,000 rows or a little more; if there are others, it says how to go on, and\n"
		  "its exit code is 6.",
	  .more_zh = "每个账户每个到期日一行：expires 是该笔赠送金与本金可以使用的最后一天，\n"
		     "“今天”以开卡门店的日期为准。一次最多列出约 100,000 行；若还有更多，会提示\n"
		     "如何继续，退出码为 6。" },
	{ .verb = { "adjust", account_adjust },
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "principal", "AMOUNT", false, "paid money to add; with a minus, to take",
			 "增加的本金，负数为扣减" },
		       { "bonus", "AMOUNT", false, "the same for bonuses", "增减的赠送金" },
		       { "points", "N", false, "the same for points", "增减的积分" },
		       { "to", "LEDGER", false,
			 "what bears it: chain_loss (default) or opening_balance",
			 "对方科目：chain_loss（默认）或 opening_balance" },
		       { "yes", NULL, false, "even above the card's maximum, without an approver",
			 "没有其他审批人时，确认超过余额上限也照常调整" },
		       CARD_FILE,
		       REASON },
	  .en = "Correct a balance; a second user approves",
	  .zh = "调整余额，须经另一人批准",
	  .more_en =
		  "What is added never expires. What is taken must be there, and its stores connected;\n"
		  "otherwise nothing changes.",
	  .more_zh =
		  "增加的部分永不过期。扣减时余额须足够，且持有余额的门店须在线，否则不做任何更改。" },
	{ .verb = { "close", account_close },
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "cause", "CAUSE", false, "customer (default) or merchant",
			 "退卡原因：customer（顾客，默认）或 merchant（商家）" },
		       { "expected-amount", "AMOUNT", false,
			 "the amount that was shown; this confirms it",
			 "此前显示的应退金额，给出即为确认" },
		       { "to", "TENDER", false, "how HQ pays, such as bank_card or cash",
			 "总部的支付方式，如 bank_card 或 cash" },
		       CARD_FILE,
		       ANY_REASON },
	  .en = "Pay an account out and close it; a second user approves",
	  .zh = "退卡销户，须经另一人批准",
	  .more_en =
		  "Without --expected-amount it only shows what HQ would pay and what would be voided,\n"
		  "and exits with 1. All stores that hold a part of the account must be online.\n"
		  "If value reaches a closed account later, close it again.",
	  .more_zh = "不带 --expected-amount 时只显示应退金额和将作废的权益，退出码为 1。\n"
		     "持有该账户余额或权益的门店都须在线。销户后如又有款项入账，再办理一次即可。" },
	{ .verb = { "revive", account_revive },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, REASON },
	  .en = "Bring back money that was paid in and has expired",
	  .zh = "恢复已到期作废的本金",
	  .more_en =
		  "All principal of the account that expired and was not brought back yet can be spent\n"
		  "again, and never expires. Bonuses stay expired.",
	  .more_zh =
		  "该账户已到期作废且尚未恢复的本金可以重新使用，并且不再到期。赠送金不予恢复。" },
	{ .verb = { "show", account_show },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "activities", "N", false,
			 "the account's newest N operations, at HQ with its balance",
			 "该账户最近 N 笔业务，总部还给出每笔之后的余额" } },
	  .en = "Show an account, by its id or a card",
	  .zh = "按账户号或卡号查看账户",
	  .more_en =
		  "A card number is read from a file or stdin, so that no list of\n"
		  "processes shows it: tribctl account show --card-file - <card.txt\n"
		  "\n"
		  "ACCOUNT may also be a UUID, as in the reporting views.\n"
		  "With --relay URL a region's relay shows which of its stores hold the account.",
	  .more_zh = "卡号从文件或标准输入读取，不会出现在进程列表中：\n"
		     "tribctl account show --card-file - <card.txt\n"
		     "\n"
		     "ACCOUNT 也可以是报表视图中的 UUID。\n"
		     "使用 --relay URL 时由区域中继说明该区域内哪些门店持有此账户。" },
	{ 0 },
};
