/* `tribctl custody`: shows and records what each legal entity must keep in a custody account. */
#include <string.h>

#include "common/core/ledger/account.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

static const char *custody_path(const struct args *args, const char *more, char ret[PATH_BYTES])
{
	char segment[PATH_BYTES / 2];

	snprintf(ret, PATH_BYTES, "/v1/custody/%.64s%s",
		 client_segment(args->positions[0], segment), more);
	return ret;
}

/* Say what an entity must do. True if it breaks a rule. */
static bool judge(const json_t *row)
{
	const char *entity = json_text(row, "entity");
	char yuan[TEXT_YUAN_BYTES];

	if (json_is_null(json_object_get(row, "percent")) && answer_number(row, "basis") > 0)
		say(T("%s has no percent yet: see tribctl custody set --help",
		      "%s 尚未设置存管比例，请查看 tribctl custody set --help"),
		    entity);
	if (answer_number(row, "short") > 0)
		say(T("%s has %s yuan too little in custody", "%s 的存管资金还差 %s 元"), entity,
		    text_yuan(answer_number(row, "short"), yuan));
	if (answer_number(row, "above_cap") > 0)
		say(T("%s owes %s yuan more than its cap", "%s 的预收资金余额超出上限 %s 元"),
		    entity, text_yuan(answer_number(row, "above_cap"), yuan));
	return answer_number(row, "short") > 0 || answer_number(row, "above_cap") > 0;
}

static int custody_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL, *row;
	bool is_broken = false;
	size_t i;
	int r = client_ask(ctl, TARGET_HQ, "GET", custody_path(args, "", path), NULL, &answer);

	if (r != EXIT_OK)
		return r;
	ctl->totals =
		"opening expired principal basis required deposited guaranteed short balance_cap above_cap";
	r = answer_print_entities(ctl, answer);
	if (!json_is_true(json_object_get(answer, "is_final"))) {
		say(T("the quarter's last month is not closed, so the basis may still change",
		      "该季度最后一个月尚未月结，存管基数仍可能变动"));
		answer_warn_of_gaps(answer);
	}
	json_array_foreach(output_items(answer), i, row) is_broken |= judge(row);
	json_decref(answer);
	return r == EXIT_OK && is_broken ? EXIT_DIFFERENCE : r;
}

static long long sum_of(const json_t *accounts, const char *entity)
{
	const json_t *row;
	long long sum = 0;
	size_t i;

	json_array_foreach(accounts, i, row) sum +=
		strcmp(json_text(row, "entity"), entity) == 0 ? answer_number(row, "basis") : 0;
	return sum;
}

/* The report's basis comes from the sums of postings, and the accounts come from the journals. */
static int compare(const json_t *report, const json_t *accounts, const char *entity)
{
	const json_t *row;
	int r = EXIT_OK;
	size_t i;

	json_array_foreach(output_items(report), i, row)
	{
		long long traced = sum_of(accounts, json_text(row, "entity"));
		char sum[TEXT_YUAN_BYTES], basis[TEXT_YUAN_BYTES];

		if ((entity != NULL && strcmp(entity, json_text(row, "entity")) != 0) ||
		    answer_number(row, "basis") == traced)
			continue;
		say(T("the accounts of %s sum to %s yuan, but its basis is %s. If the quarter's last "
		      "month is open, an entry may just have come; else run tribctl books check --full",
		      "%s 的账户合计为 %s 元，存管基数却是 %s 元。若季末月份尚未月结，可能是刚有流水入账；"
		      "否则请运行 tribctl books check --full"),
		    json_text(row, "entity"), text_yuan(traced, sum),
		    text_yuan(answer_number(row, "basis"), basis));
		r = EXIT_DIFFERENCE;
	}
	return r;
}

static int custody_accounts(struct ctl *ctl, const struct args *args)
{
	const char *entity = args->positions[1];
	char path[PATH_BYTES], more[PATH_BYTES / 2 + 32], segment[PATH_BYTES / 2];
	json_t *traced = NULL, *report = NULL, *all = json_array();
	int r = client_ask(ctl, TARGET_HQ, "POST", custody_path(args, "/trace", path),
			   json_object(), &traced);

	ctl->totals = "expired principal basis";
	snprintf(more, sizeof(more), "/accounts?limit=1000%s%s", entity != NULL ? "&entity=" : "",
		 client_segment(entity != NULL ? entity : "", segment));
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "GET", custody_path(args, "", path), NULL, &report);
	if (r == EXIT_OK)
		r = answer_gather(ctl, custody_path(args, more, path), all);
	if (r == EXIT_OK)
		r = output_print(ctl, all);
	if (r == EXIT_OK)
		r = compare(report, all, entity);
	json_decref(all);
	json_decref(traced);
	json_decref(report);
	return r;
}

/* Add an option to the body, under the name that the API has for it. */
static int add_setting(const struct args *args, const struct option_spec *o, json_t *body)
{
	const char *text = args_value(args, o->name);
	bool is_number = strcmp(o->metavar, "N") == 0, is_money = strcmp(o->metavar, "AMOUNT") == 0;
	char flag[32], name[32];
	int64_t n = 0;

	if (text == NULL)
		return EXIT_OK;
	snprintf(flag, sizeof(flag), "--%s", o->name);
	snprintf(name, sizeof(name), "%s", o->name);
	for (char *c = name; (c = strchr(c, '-')) != NULL;)
		*c = '_';
	if (is_money && args_money(args, flag, text, 0, HELD_MAX, &n) != EXIT_OK)
		return EXIT_USAGE;
	if (is_number && strchr(text, '%') != NULL)
		return say_usage("custody",
				 T("write %s without the sign %%", "%s 请只写数字，不要带 %%"),
				 flag);
	if (is_number && args_int(args, flag, text, 0, HELD_MAX, &n) != EXIT_OK)
		return EXIT_USAGE;
	if (strcmp(name, "percent") == 0 && n != 20 && n != 30 && n != 40)
		say(T("the law names 20, 30 or 40 percent; make sure that you mean %lld",
		      "法规规定的比例为 20%%、30%% 或 40%%，请确认 %lld%% 无误"),
		    (long long)n);
	(void)json_object_set_new(body, name,
				  is_number || is_money ? json_integer(n) : json_string(text));
	return EXIT_OK;
}

/* Send each option of the command as the setting of that name. */
static int custody_set(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "entity", args->positions[1]), *answer = NULL;
	char path[PATH_BYTES];
	int r = EXIT_OK;

	for (const struct option_spec *o = args->command->options; o->name != NULL && r == EXIT_OK;
	     o++)
		r = add_setting(args, o, body);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "POST", custody_path(args, "/settings", path),
			       json_incref(body), &answer);
	if (r == EXIT_OK)
		r = answer_print_entities(ctl, answer);
	json_decref(body);
	json_decref(answer);
	return r;
}

#define QUARTER_EN "QUARTER is written as 2026-Q4."
#define QUARTER_ZH "QUARTER 的写法如 2026-Q4。"

const struct command custody_commands[] = {
	{ .verb = { "show", custody_show },
	  .positions = { { "QUARTER", true } },
	  .en = "Show what each legal entity must keep in custody for a quarter",
	  .zh = "查看各法人主体某季度的资金存管报告",
	  .more_en = QUARTER_EN " The status is 5 if a deposit is short, or a cap is passed.",
	  .more_zh = QUARTER_ZH "存管不足或余额超限时，退出码为 5。" },
	{ .verb = { "accounts", custody_accounts },
	  .positions = { { "QUARTER", true }, { "ENTITY", false } },
	  .en = "List the accounts that make up the basis of custody",
	  .zh = "列出构成存管基数的各个账户",
	  .more_en = "HQ reads all journals for this, so it may take minutes.",
	  .more_zh = "总部需要重读全部流水，可能耗时数分钟。" },
	{ .verb = { "set", custody_set },
	  .positions = { { "QUARTER", true }, { "ENTITY", true } },
	  .options = { { "percent", "N", false,
			 "so much of the basis must be kept: 20, 30 or 40 by law",
			 "存管比例，法定为 20、30 或 40" },
		       { "balance-cap", "AMOUNT", false,
			 "the most that the entity may owe; 0.00: no cap",
			 "预收资金余额上限，0.00 表示不限" },
		       { "named-cap", "AMOUNT", false,
			 "the most on a member's card; default 5000.00",
			 "单张记名卡限额，默认 5000.00" },
		       { "anonymous-cap", "AMOUNT", false,
			 "the most on another card; default 1000.00",
			 "单张不记名卡限额，默认 1000.00" },
		       { "report-days", "N", false,
			 "working days until the report is due; default 20",
			 "季后多少个工作日内报送，默认 20" },
		       REASON },
	  .en = "Set a legal entity's rules of custody, from a quarter on",
	  .zh = "设置某法人主体自某季度起适用的存管规则",
	  .more_en = QUARTER_EN,
	  .more_zh = QUARTER_ZH },
	{ .verb = { "deposit", custody_set },
	  .positions = { { "QUARTER", true }, { "ENTITY", true } },
	  .options = { { "deposited", "AMOUNT", true, "the whole balance of the custody account",
			 "存管账户的全部余额" },
		       { "guaranteed", "AMOUNT", false, "what a guarantee or an insurance covers",
			 "保函或保证保险冲抵的金额" },
		       { "statement-day", "DAY", true, "the day of the bank's statement",
			 "银行对账单的日期" },
		       REASON },
	  .en = "Note what a legal entity has in custody for a quarter",
	  .zh = "登记某法人主体某季度的实际存管金额",
	  .more_en = QUARTER_EN,
	  .more_zh = QUARTER_ZH },
	{ 0 },
};
