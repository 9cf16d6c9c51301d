/* `tribctl card`: changes cards at HQ, and generates numbers for new cards. */
#include <sodium.h>
#include <stdlib.h>

#include "common/core/ledger/pause.h"
#include "common/io/card_number.h"
#include "ctl/client.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define MAKE_MAX 1000000

/* Add the line of the file that the option names, if it is given. */
static int add_line(const struct args *args, const char *option, const char *field, json_t *body)
{
	const char *path = args_value(args, option);
	char line[CARD_BYTES];
	int r = path != NULL ? read_card(path, line) : EXIT_OK;

	if (path != NULL && r == EXIT_OK &&
	    json_object_set_new(body, field, json_string(line)) != 0)
		r = say_failed(T("%s: the line is not UTF-8", "%s：该行不是 UTF-8 文本"), path);
	sodium_memzero(line, sizeof(line));
	return r;
}

/* Post the body, which is taken, and print the account's cards or the proposal. */
static int post(const struct ctl *ctl, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);

	if (answer_is_waiting(answer) || answer_is_stored(answer))
		return answer_finish_change(ctl, r, answer);
	answer_retitle_all(ctl, json_object_get(answer, "cards"), "card_id", NULL);
	if (r == EXIT_OK)
		r = output_print(ctl, ctl->format == FORMAT_JSON ?
					      answer :
					      json_object_get(answer, "cards"));
	json_decref(answer);
	return r;
}

/* `option` names the file for one more field; or NULL. */
static int change(const struct ctl *ctl, const struct args *args, const char *last4,
		  const char *option, const char *field)
{
	char text[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	const char *id = given_account(args, text);
	json_t *body = json_pack("{s:s*, s:s*, s:s}", "account", id, "card_last4", last4, "reason",
				 args_value(args, "reason"));
	int r = check_named(args, id);

	if (r == EXIT_OK)
		r = add_line(args, "card-file", "card_no", body);
	if (r == EXIT_OK && option != NULL)
		r = add_line(args, option, field, body);
	snprintf(path, sizeof(path), "/v1/cards/%s", args->command->verb.name);
	if (r == EXIT_OK)
		r = post(ctl, path, json_incref(body));
	json_decref(body);
	return r;
}

static int card_block(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, args_value(args, "last4"), NULL, NULL);
}

static int card_replace(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, args_value(args, "last4"), "new-card-file", "new_card_no");
}

static int card_link(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, NULL, "new-card-file", "new_card_no");
}

static int card_pin(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, NULL, "pin-file", "new_pin");
}

static int card_merge(struct ctl *ctl, const struct args *args)
{
	const struct args other = { .positions = { args_value(args, "into") } };
	char text[2][ACCOUNT_TEXT_BYTES], path[PATH_BYTES];

	client_path("/v1/accounts", given_account(args, text[0]), "/merge", path);
	return post(ctl, path,
		    json_pack("{s:s, s:s}", "into", given_account(&other, text[1]), "reason",
			      args_value(args, "reason")));
}

/* The part of an account that a pause changes. */
static json_t *days_of(const struct ctl *ctl, const json_t *account)
{
	json_t *part = json_pack("{s:O*, s:O*, s:O*}", "pauses", json_object_get(account, "pauses"),
				 "memberships", json_object_get(account, "memberships"), "packages",
				 json_object_get(account, "packages"));

	retitle_entitlements(ctl, part);
	answer_retitle_all(ctl, json_object_get(part, "packages"), "available_here", NULL);
	return part;
}

/* Pause, resume or extend. Takes the body, and adds account and reason to it. */
static int change_days(const struct ctl *ctl, const struct args *args, json_t *body)
{
	char text[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	json_t *answer = NULL;
	int r;

	(void)json_object_update_new(body,
				     json_pack("{s:s, s:s}", "account", given_account(args, text),
					       "reason", args_value(args, "reason")));
	snprintf(path, sizeof(path), "/v1/cards/%s", args->command->verb.name);
	r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);
	r = answer_finish(ctl, r, days_of(ctl, answer));
	json_decref(answer);
	return r;
}

static int card_pause(struct ctl *ctl, const struct args *args)
{
	return change_days(ctl, args,
			   json_pack("{s:s*, s:s*, s:s*, s:s*}", "first_day",
				     args_value(args, "from"), "last_day",
				     args_value(args, "until"), "tier", args_value(args, "tier"),
				     "lot", args_value(args, "lot")));
}

static int card_resume(struct ctl *ctl, const struct args *args)
{
	int64_t days = 0;

	if (args_option_int(args, "days", 1, PAUSE_MAX_DAYS, &days) != EXIT_OK)
		return EXIT_USAGE;
	return change_days(ctl, args,
			   json_pack("{s:s*, s:s*, s:o*}", "first_day", args_value(args, "from"),
				     "last_day", args_value(args, "until"), "days",
				     days != 0 ? json_integer(days) : NULL));
}

static int card_extend(struct ctl *ctl, const struct args *args)
{
	int64_t days = 0;

	if (args_option_int(args, "days", 1, PAUSE_MAX_DAYS, &days) != EXIT_OK)
		return EXIT_USAGE;
	return change_days(ctl, args,
			   json_pack("{s:I, s:s*, s:s*}", "days", (json_int_t)days, "tier",
				     args_value(args, "tier"), "lot", args_value(args, "lot")));
}

static int card_transfer(struct ctl *ctl, const struct args *args)
{
	const struct args other = { .positions = { args_value(args, "into") } };
	char text[2][ACCOUNT_TEXT_BYTES], path[PATH_BYTES];

	client_path("/v1/accounts", given_account(args, text[0]), "/transfer", path);
	return post(ctl, path,
		    json_pack("{s:s, s:s, s:s}", "into", given_account(&other, text[1]), "of_txn",
			      args->positions[1], "reason", args_value(args, "reason")));
}

static int card_changes(struct ctl *ctl, const struct args *args)
{
	json_t *all = json_array();
	int r = gather_history(ctl, args, "/v1/card-changes", all);

	answer_retitle_all(ctl, all, "users", "user");
	return answer_finish(ctl, r, all);
}

static int card_export(struct ctl *ctl, const struct args *args)
{
	json_t *proposal = NULL;
	int r;

	if (ctl->format != FORMAT_XLSX)
		return say_usage(args->name,
				 T("add  -o xlsx > FILE.xlsx", "请加上 -o xlsx > 文件名.xlsx"));
	r = client_ask_or_download(
		ctl, "POST",
		T("/v1/card-numbers/export?lang=en", "/v1/card-numbers/export?lang=zh"),
		json_pack("{s:s}", "reason", args_value(args, "reason")), &proposal);
	return proposal != NULL ? answer_finish_change(ctl, r, proposal) : r;
}

static int card_make(struct ctl *ctl, const struct args *args)
{
	char number[CARD_MADE_DIGITS + 1];
	json_t *made; /* as a set */
	int64_t count = 0;

	if (args_option_int(args, "count", 1, MAKE_MAX, &count) != EXIT_OK)
		return EXIT_USAGE;
	if (ctl->format == FORMAT_XLSX)
		return say_usage(args->name,
				 T("card numbers for the printer come as table, csv or json",
				   "制卡用的卡号只能输出为 table、csv 或 json"));
	made = json_object();
	fputs(ctl->format == FORMAT_JSON ? "[\n" :
	      ctl->format == FORMAT_CSV  ? "card_no\n" :
					   "",
	      stdout);
	while (count > 0) {
		card_number_make(number);
		if (json_object_get(made, number) != NULL)
			continue;
		if (json_object_set_new(made, number, json_true()) != 0)
			abort();
		count--;
		if (ctl->format == FORMAT_JSON)
			printf("  {\"card_no\": \"%s\"}%s\n", number, count > 0 ? "," : "\n]");
		else
			puts(number);
	}
	json_decref(made);
	return EXIT_OK;
}

#define NEW_CARD_FILE                                                                        \
	{ "new-card-file", "FILE", true, "read the new card's number from FILE; - is stdin", \
	  "从文件读取新卡号，- 为标准输入" }
#define LAST4                                                                 \
	{ "last4", "DIGITS", false, "which card, if the account has several", \
	  "账户有多张卡时，指定卡号后四位" }
#define ONLY_TIER \
	{ "tier", "TIER", false, "only the memberships of this tier", "仅限该等级的付费会员" }
#define ONLY_LOT { "lot", "LOT", false, "only this package", "仅限该批次的次卡" }

const struct command card_commands[] = {
	{ .verb = { "block", card_block },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, REASON },
	  .en = "Block a lost card in all stores",
	  .zh = "挂失：该卡在所有门店停用" },
	{ .verb = { "unblock", card_block },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, REASON },
	  .en = "Let a blocked card pay again",
	  .zh = "解除挂失" },
	{ .verb = { "replace", card_replace },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, NEW_CARD_FILE, REASON },
	  .en = "Give the account a new card; the old one never pays again",
	  .zh = "补卡或换卡，旧卡永久作废" },
	{ .verb = { "link", card_link },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, NEW_CARD_FILE, REASON },
	  .en = "Give the account one more card",
	  .zh = "为账户加绑一张副卡" },
	{ .verb = { "merge", card_merge },
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "into", "ACCOUNT", true, "the account that stays", "保留的账户" },
		       REASON },
	  .en = "Merge an account into another one; this cannot be undone",
	  .zh = "把一个账户并入另一个账户，不可撤销" },
	{ .verb = { "transfer", card_transfer },
	  .positions = { { "ACCOUNT", true }, { "TXN", true } },
	  .options = { { "into", "ACCOUNT", true, "the receiver", "转入方的账户" }, REASON },
	  .en = "Give what is left of a package or membership to another member",
	  .zh = "转卡：把次卡或付费会员的剩余部分转给另一位会员",
	  .more_en = "`tribctl account show` lists the TXN of each package and membership.",
	  .more_zh = "TXN 是次卡或付费会员的交易号，见 tribctl account show。" },
	{ .verb = { "pin", card_pin },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "pin-file", "FILE", true, "read the new PIN from FILE; - is stdin",
			 "从文件读取新密码，- 为标准输入" },
		       REASON },
	  .en = "Give the account a new PIN",
	  .zh = "重置账户的支付密码" },
	{ .verb = { "pause", card_pause },
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "from", "DAY", false, "its first day (default: today)",
			 "开始日期（默认今天）" },
		       { "until", "DAY", true, "its last day", "最后一天" },
		       ONLY_TIER,
		       ONLY_LOT,
		       REASON },
	  .en = "Pause memberships and packages, or let them start later",
	  .zh = "暂停付费会员和次卡（请假），或延后开卡" },
	{ .verb = { "resume", card_resume },
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "from", "DAY", false, "which pause: its first day", "指定暂停的开始日期" },
		       { "until", "DAY", false, "which pause: its last day", "指定暂停的最后一天" },
		       { "days", "N", false, "take back an extension of so many days",
			 "撤回这个天数的延期" },
		       REASON },
	  .en = "End the running pause, or withdraw the next one",
	  .zh = "提前结束暂停（销假），或撤销尚未开始的暂停" },
	{ .verb = { "extend", card_extend },
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "days", "N", true, "how many days are free", "赠送的天数" },
		       ONLY_TIER,
		       ONLY_LOT,
		       REASON },
	  .en = "Extend memberships and packages by free days",
	  .zh = "为付费会员和次卡免费延期" },
	{ .verb = { "changes", card_changes },
	  .options = { HISTORY_FILTERS },
	  .en = "List who has changed cards, at tills and at HQ",
	  .zh = "查看在收银台和总部办理的卡片变更及经办人",
	  .more_en = "--user also takes the name of a till's operator, and --store also takes HQ.",
	  .more_zh = "--user 也可以是收银台的操作员，--store 也可以是 HQ（总部）。" },
	{ .verb = { "export", card_export },
	  .options = { REASON },
	  .en = "Export all card numbers with their balances",
	  .zh = "导出全部完整卡号及余额",
	  .more_en = "It needs -o xlsx, and approval. Guard the file: a number is enough to pay.",
	  .more_zh = "须加 -o xlsx，并经审批。凭卡号即可付款，请妥善保管文件。" },
	{ .verb = { "make", card_make },
	  .options = { { "count", "N", true, "how many", "数量" } },
	  .en = "Print numbers for new cards, which nobody can guess",
	  .zh = "生成无法猜测的新卡号",
	  .more_en =
		  "A number has 19 digits: 9907, 14 random ones, and a check digit by Luhn's rule.\n"
		  "Nothing is recorded. Excel keeps only 15 digits of a number, so open the list as text.",
	  .more_zh = "卡号共 19 位：9907、14 位随机数和 1 位 Luhn 校验位。系统不作登记。\n"
		     "Excel 的数字只保留 15 位，请按文本格式打开。" },
	{ 0 },
};
