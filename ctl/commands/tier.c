/* `tribctl tier`: lists the members' tiers, and sets an account's tier manually. */
#include "ctl/client.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/text.h"

static int tier_list(struct ctl *ctl, const struct args *args)
{
	char query[PATH_BYTES], segment[PATH_BYTES / 2];

	if (args->positions[0] == NULL && args_has(args, "after"))
		return say_usage(args->name,
				 T("--after needs TIER", "使用 --after 时必须给出 TIER"));
	if (args->positions[0] == NULL)
		return print_pages(ctl, args, "/v1/tiers");
	snprintf(query, sizeof(query), "/v1/tiers/accounts?tier=%s",
		 client_segment(args->positions[0], segment));
	return print_pages(ctl, args, query);
}

static int tier_set(struct ctl *ctl, const struct args *args)
{
	const char *tier = args->positions[1], *until = args_value(args, "until");
	struct args named = *args;

	if (tier == NULL && args_has(args, "card-file")) { /* it stands for ACCOUNT */
		tier = named.positions[0];
		named.positions[0] = NULL;
	}
	if (args_has(args, "revoke") ? tier != NULL || until != NULL :
				       tier == NULL || until == NULL)
		return say_usage(args->name, T("give either TIER and --until, or --revoke",
					       "请给出 TIER 和 --until，或者只给出 --revoke"));
	if (!options_check_day(args, "--until", until))
		return EXIT_USAGE;
	return post_to_account(ctl, &named, "tier",
			       json_pack("{s:s, s:s*, s:s, s:o*}", "tier", tier != NULL ? tier : "",
					 "until", until, "reason", args_value(args, "reason"),
					 "ends_imported",
					 args_has(args, "end-imported") ? json_true() : NULL));
}

const struct command tier_commands[] = {
	{ .verb = { "list", tier_list },
	  .positions = { { "TIER", false } },
	  .options = { AFTER },
	  .en = "List the tiers, or the accounts that have one",
	  .zh = "列出会员等级，或某个等级的账户",
	  .more_en =
		  "`until` is the tier's last day, unless the member keeps it then. `reason` is there if a\n"
		  "user gave it. Long lists end as those of account list do.",
	  .more_zh =
		  "until 是等级的最后一天，届时满足保级条件则顺延。人工授予的等级会显示原因（reason）。\n"
		  "列表很长时，继续的方法与 account list 相同。" },
	{ .verb = { "set", tier_set },
	  .positions = { { "ACCOUNT", false }, { "TIER", false } },
	  .options = { { "until", "DAY", false, "its last day, such as 2027-01-31",
			 "截止日期（含当天），例如 2027-01-31" },
		       { "revoke", NULL, false, "take back the tier that was given by hand",
			 "撤回人工授予的等级" },
		       { "end-imported", NULL, false, "also end the imported memberships",
			 "同时终止从旧系统导入的付费会员" },
		       CARD_FILE,
		       REASON },
	  .en = "Give an account a tier by hand, up to a last day",
	  .zh = "人工授予账户等级，直到截止日期",
	  .more_en =
		  "It replaces a tier that was given before. A higher one that the member has earned, or\n"
		  "earns later, still counts. The answer is the tier that the account has now.",
	  .more_zh = "此前人工授予的等级会被替换。会员已经达到或以后达到的更高等级仍然有效。\n"
		     "命令输出账户现在的等级。" },
	{ 0 },
};
