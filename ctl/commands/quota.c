/* `tribctl quota`: lists and changes the limits on what one store or user may do. */
#include <stdio.h>
#include <string.h>

#include "common/core/ledger/account.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static int quota_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/quotas";
	json_t *answer = NULL, *rows;
	int r;

	options_add_filter(path, "quota", args->positions[0]);
	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "user", args_value(args, "user"));
	r = answer_gather_all(ctl, path, &answer);
	rows = output_items(answer);
	for (size_t i = 0; ctl->format == FORMAT_TABLE && i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i);

		if (json_is_null(json_object_get(row, "limit")))
			(void)json_object_set_new(row, "limit", json_string("none"));
	}
	answer_retitle_all(ctl, rows, "used", "quota_used");
	answer_retitle_all(ctl, rows, "period", "quota_period");
	return answer_finish(ctl, r, answer);
}

/* Ask HQ whether a quota counts money. Results as of client_ask(). */
static int ask_if_money(const struct ctl *ctl, const char *quota, bool *ret)
{
	char path[PATH_BYTES] = "/v1/quotas";
	json_t *answer = NULL;
	int r;

	options_add_filter(path, "quota", quota);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		*ret = strcmp(json_text(json_array_get(output_items(answer), 0), "unit"), "fen") ==
		       0;
	json_decref(answer);
	return r;
}

/* Read VALUE, in the unit of its quota. EXIT_OK with a new reference, or another exit code after an
 * error message. */
static int read_value(const struct ctl *ctl, const struct args *args, json_t **ret,
		      bool *ret_is_money)
{
	const char *text = args->positions[args_has(args, "all") ? 0 : 1];
	int64_t number = 0;
	int r;

	if (strcmp(text, "none") == 0 || strcmp(text, "default") == 0) {
		*ret = json_string(text);
		return EXIT_OK;
	}
	if (args_has(args, "all"))
		return say_usage(args->name,
				 T("--all takes none or default, since the units differ",
				   "各项限额的单位不同，--all 只能设为 none 或 default"));
	r = ask_if_money(ctl, args->positions[0], ret_is_money);
	if (r == EXIT_OK)
		r = *ret_is_money ? args_money(args, "VALUE", text, 0, HELD_MAX, &number) :
				    args_int(args, "VALUE", text, 0, HELD_MAX, &number);
	if (r == EXIT_OK)
		*ret = json_integer(number);
	return r;
}

static int quota_set(struct ctl *ctl, const struct args *args)
{
	bool is_all = args_has(args, "all"), is_money = false;
	const char *until = args_value(args, "until");
	json_t *limit = NULL, *answer = NULL;
	int r;

	if (args->positions[0] == NULL || is_all != (args->positions[1] == NULL))
		return say_usage(args->name, T("give QUOTA and VALUE, or --all and VALUE",
					       "请给出 QUOTA 和 VALUE，或者 --all 和 VALUE"));
	if (args_has(args, "store") + args_has(args, "user") + args_has(args, "each") > 1)
		return say_usage(args->name, T("give only one of --store, --user and --each",
					       "--store、--user 和 --each 只能给出一个"));
	if (!options_check_day(args, "--until", until))
		return EXIT_USAGE;
	r = read_value(ctl, args, &limit, &is_money);
	if (r != EXIT_OK)
		return r;
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/quotas",
		       json_pack("{s:o, s:o, s:s*, s:s*, s:s*, s:s*, s:s}",
				 is_all ? "all" : "quota",
				 is_all ? json_true() : json_string(args->positions[0]), "limit",
				 limit, "store", args_value(args, "store"), "user",
				 args_value(args, "user"), "scope", args_value(args, "each"),
				 "until", until, "reason", args_value(args, "reason")),
		       &answer);
	if (is_money && (ctl->format == FORMAT_TABLE || ctl->format == FORMAT_XLSX))
		(void)json_object_set_new(answer, "unit", json_string("fen"));
	return answer_finish_change(ctl, r, answer);
}

const struct command quota_commands[] = {
	{ .verb = { "list", quota_list },
	  .positions = { { "QUOTA", false } },
	  .options = { { "store", "CODE", false, "the quotas of this store", "只看这家门店的限额" },
		       { "user", "NAME", false, "the quotas of this user", "只看这个用户的限额" } },
	  .en = "List the limits for stores and users, with today's use",
	  .zh = "列出门店和用户的各项限额及当天用量",
	  .more_en = "A row without a store or user is the chain's limit, with the highest use.\n"
		     "With QUOTA, each store or user gets a row.",
	  .more_zh = "没有门店和用户的行是连锁的统一限额，用量取最高者。\n"
		     "给出 QUOTA 时，每家门店或每个用户各列一行。" },
	{ .verb = { "set", quota_set },
	  .positions = { { "QUOTA", false }, { "VALUE", false } },
	  .options = { { "store", "CODE", false, "only for this store", "只修改这家门店的" },
		       { "user", "NAME", false, "only for this user", "只修改这个用户的" },
		       { "each", "SCOPE", false, "store or user, for a quota that has both",
			 "门店和用户都有的限额，须指明是门店（store）还是用户（user）" },
		       { "all", NULL, false, "all quotas, in place of QUOTA",
			 "所有限额，此时不给 QUOTA" },
		       { "until", "DAY", false, "the last day; then the earlier limit applies again",
			 "有效期的最后一天，之后恢复原限额" },
		       REASON },
	  .en = "Raise, lower or lift a limit; another user must approve",
	  .zh = "提高、降低或取消限额（须经另一人批准）",
	  .more_en =
		  "VALUE is money, as in 50.00 or 5000fen; a whole number of points or times; none, for\n"
		  "no limit; or default, which removes an earlier setting. Without --store or --user it\n"
		  "applies to the chain.",
	  .more_zh = "VALUE 可以是金额（如 50.00 或 5000fen）、整数（积分或次数）、\n"
		     "none（不限）或 default（撤销此前的设置）。\n"
		     "不给 --store 和 --user 时，修改的是连锁的统一限额。" },
	{ 0 },
};
