/* `tribctl member`: lists, finds, changes, exports and deletes members' records. Phone and card
 * numbers are read from files, because other users of the machine can see a command line. */
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/core/money.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define PAGE_MAX 1000
#define NOTICE_MAX_BYTES 60000
#define YEARS_MAX 30

/* Nothing is set for NULL. False: an error was printed. */
static bool set_text(json_t *body, const char *field, const char *text)
{
	if (text == NULL || json_object_set_new(body, field, json_string(text)) == 0)
		return true;
	say(T("%s must be text in UTF-8", "%s 必须是 UTF-8 文本"), field);
	return false;
}

static bool set_line(json_t *body, const char *field, const char *path)
{
	size_t len;
	char *text = path != NULL ? input_read(path, 512, &len) : NULL;
	bool is_set;

	if (text == NULL)
		return path == NULL;
	text[strcspn(text, "\r\n")] = '\0';
	is_set = set_text(body, field, text);
	free(text);
	return is_set;
}

/* Give a condition one of its bounds. Takes the value, which is NULL if there is none. */
static void set_bound(json_t *conditions, const char *name, size_t is_max, json_t *value)
{
	if (value == NULL)
		return;
	if (json_object_get(conditions, name) == NULL)
		(void)json_object_set_new(conditions, name, json_object());
	(void)json_object_set_new(json_object_get(conditions, name), is_max ? "max" : "min", value);
}

/* Add the conditions that the options name. EXIT_OK, or EXIT_USAGE after an error message. */
static int add_conditions(const struct args *args, json_t *conditions)
{
	static const char *const days[] = { "--opened-from", "--opened-to", "--last-sale-from",
					    "--last-sale-to" };
	static const char *const amounts[] = { "min-balance", "max-balance" };
	static const char *const lists[][2] = { { "store", "home_store" },
						{ "tier", "tier" },
						{ "status", "status" },
						{ "category", "category" } };

	for (size_t i = 0; i < sizeof(days) / sizeof(days[0]); i++) {
		const char *day = args_value(args, days[i] + 2);

		if (!options_check_day(args, days[i], day))
			return EXIT_USAGE;
		set_bound(conditions, i < 2 ? "opened" : "last_sale", i % 2, json_string(day));
	}
	for (size_t i = 0; i < sizeof(amounts) / sizeof(amounts[0]); i++) {
		int64_t fen = -1;

		if (args_option_money(args, amounts[i], 0, AMOUNT_MAX, &fen) != EXIT_OK)
			return EXIT_USAGE;
		set_bound(conditions, "balance", i, fen >= 0 ? json_integer(fen) : NULL);
	}
	for (size_t i = 0; i < sizeof(lists) / sizeof(lists[0]); i++) {
		if (args_has(args, lists[i][0]) &&
		    json_object_set_new(conditions, lists[i][1],
					json_pack("[s]", args_value(args, lists[i][0]))) < 0)
			return say_usage(args->name, T("a condition must be text in UTF-8",
						       "条件必须是 UTF-8 文本"));
	}
	return EXIT_OK;
}

/* Append the conditions of `member list` to the path. EXIT_OK, or EXIT_USAGE after an error message. */
static int add_member_filters(const struct args *args, char path[PATH_BYTES])
{
	json_t *conditions = json_loads(args_has(args, "where") ? args_value(args, "where") : "{}",
					JSON_REJECT_DUPLICATES, NULL);
	int r = json_is_object(conditions) ?
			add_conditions(args, conditions) :
			say_usage(args->name,
				  T("--where must be a JSON object", "--where 须为 JSON 对象"));
	char *text = r == EXIT_OK ? json_dumps(conditions, JSON_COMPACT | JSON_REAL_PRECISION(15)) :
				    NULL;
	char escaped[PATH_BYTES / 2];

	if (text != NULL && strlen(client_segment(text, escaped)) + 4 >= sizeof(escaped))
		r = say_usage(args->name, T("the conditions are too long", "条件太长"));
	add_filter(path, "conditions", text);
	free(text);
	json_decref(conditions);
	return r;
}

/* Whether the list's order or one of its conditions reads the reports' sums. */
static bool needs_sums(const char *path)
{
	return strstr(path, "balance") != NULL || strstr(path, "last_sale") != NULL ||
	       strstr(path, "category") != NULL;
}

static int print_member_page(const struct ctl *ctl, const struct args *args, char path[PATH_BYTES])
{
	json_t *answer = NULL;
	int r;

	add_filter(path, "cursor", args_value(args, "after"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		r = output_print(ctl, answer);
	if (r == EXIT_OK && needs_sums(path))
		answer_warn_of_gaps(answer);
	if (r == EXIT_OK && json_text(answer, "next")[0] != '\0')
		say(T("there are more; go on with --after %s, or export all with -o xlsx",
		      "还有更多，请用 --after %s 继续，或用 -o xlsx 全部导出"),
		    json_text(answer, "next"));
	json_decref(answer);
	return r;
}

static int member_list(struct ctl *ctl, const struct args *args)
{
	bool is_export = ctl->format == FORMAT_XLSX;
	const char *sort = args_value(args, "sort");
	char path[PATH_BYTES], most[24];
	int64_t limit = 100;

	if (is_export && (args_has(args, "after") || args_has(args, "limit")))
		return say_usage(
			args->name,
			T("-o xlsx exports all members that match: leave out --limit and --after",
			  "-o xlsx 会导出所有符合条件的会员，请去掉 --limit 和 --after"));
	snprintf(path, sizeof(path), "/v1/members%s?sort=%s", is_export ? "/export" : "",
		 client_segment(sort != NULL ? sort : "opened", (char[PATH_BYTES / 2]){ 0 }));
	if (args_option_int(args, "limit", 1, PAGE_MAX, &limit) != EXIT_OK ||
	    add_member_filters(args, path) != EXIT_OK)
		return EXIT_USAGE;
	if (is_export)
		return client_download(ctl, TARGET_HQ, path);
	snprintf(most, sizeof(most), "%d", (int)limit);
	add_filter(path, "limit", most);
	return print_member_page(ctl, args, path);
}

static int member_search(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_object(), *answer = NULL;
	int r;

	if (!set_line(body, "phone", args_value(args, "phone-file")) ||
	    !set_line(body, "card_no", args_value(args, "card-file")) ||
	    !set_text(body, "phone_last4", args_value(args, "last4")))
		r = EXIT_FAILED;
	else if (json_object_size(body) != 1)
		r = say_usage(args->name, T("give one of --phone-file, --last4 and --card-file",
					    "请在 --phone-file、--last4、--card-file 中选用一个"));
	else
		r = client_ask(ctl, TARGET_HQ, "POST", "/v1/cards/search", json_incref(body),
			       &answer);
	json_decref(body);
	return answer_finish(ctl, r, answer);
}

/* Call .../member and `rest`, and print the answer. Takes body, to which the reason is added; NULL is a GET. */
static int call(const struct ctl *ctl, const struct args *args, const char *rest, json_t *body)
{
	uint8_t id[ACCOUNT_ID_BYTES];
	char path[128];
	json_t *answer = NULL;
	int r = EXIT_FAILED;

	snprintf(path, sizeof(path), "/v1/accounts/%.64s/member%s", args->positions[0], rest);
	if (account_parse(args->positions[0], id) < 0)
		r = say_usage(args->name,
			      T("ACCOUNT has 26 letters and digits; tribctl member search finds it",
				"ACCOUNT 是 26 位的账户编号，可用 tribctl member search 查到"));
	else if (body == NULL || set_text(body, "reason", args_value(args, "reason")))
		r = client_ask(ctl, TARGET_HQ, body != NULL ? "POST" : "GET", path,
			       json_incref(body), &answer);
	json_decref(body);
	return answer_finish(ctl, r, answer);
}

static int member_show(struct ctl *ctl, const struct args *args)
{
	return call(ctl, args, "", NULL);
}

static int edit_record(struct ctl *ctl, const struct args *args, int64_t notice)
{
	json_t *body = json_object(), *consent = json_object();
	const char *clear = args_value(args, "clear");
	bool is_read = set_text(body, "name", args_value(args, "name")) &&
		       set_line(body, "phone", args_value(args, "phone-file")) &&
		       set_line(body, "email", args_value(args, "email-file")) &&
		       set_line(body, "wechat", args_value(args, "wechat-file")) &&
		       set_line(body, "address", args_value(args, "address-file")) &&
		       set_text(body, "birthday", args_value(args, "birthday")) &&
		       set_text(body, "guardian", args_value(args, "guardian")) &&
		       set_text(consent, "text", args_value(args, "consent")) &&
		       set_text(consent, "given_on", args_value(args, "consent-on")) &&
		       set_text(consent, "until", args_value(args, "consent-until"));

	if (notice > 0)
		json_object_set_new(body, "notice_version", json_integer(notice));
	if (json_object_size(consent) > 0)
		json_object_set(body, "consent", consent);
	json_decref(consent);
	if (clear != NULL)
		json_object_set_new(body, "clear", json_pack("[o?]", json_string(clear)));
	if (is_read && json_object_size(body) > 0)
		return call(ctl, args, "", body);
	json_decref(body);
	return is_read ? say_usage(args->name, T("say what is to change", "请指明要修改的内容")) :
			 EXIT_FAILED;
}

static int member_sign_ins(struct ctl *ctl, const struct args *args)
{
	return call(ctl, args, "/sign-ins", NULL);
}

static int member_edit(struct ctl *ctl, const struct args *args)
{
	int64_t notice = 0;
	int r = args_option_int(args, "notice", 1, INT32_MAX, &notice);

	return r == EXIT_OK ? edit_record(ctl, args, notice) : r;
}

static int member_export(struct ctl *ctl, const struct args *args)
{
	ctl->format = FORMAT_JSON;
	return call(ctl, args, "/export", json_object());
}

static int member_forget(struct ctl *ctl, const struct args *args)
{
	return call(ctl, args, "/forget", json_object());
}

#define PHONE_FILE                                                                    \
	{ "phone-file", "FILE", false, "read the phone number from FILE; - is stdin", \
	  "从文件读取手机号，- 为标准输入" }

static int member_phone(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES];
	int r = find_account(ctl, args, account);

	return r == EXIT_OK ? post_to_account_id(ctl, account, "member/phone", json_object()) : r;
}

/* ---- the privacy notice and the retention period ---- */

static int member_notice(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/privacy-notice";
	json_t *answer = NULL;
	int64_t version = 0;
	int r = args_option_int(args, "number", 1, INT32_MAX, &version);

	if (version > 0)
		snprintf(path, sizeof(path), "/v1/privacy-notice?version=%d", (int)version);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r != EXIT_OK || ctl->format == FORMAT_JSON)
		return answer_finish(ctl, r, answer);
	say(T("version %d", "第 %d 版"),
	    (int)json_integer_value(json_object_get(answer, "version")));
	for (const char *c = json_text(answer, T("en", "zh")); *c != '\0'; c++) {
		if ((unsigned char)*c >= ' ' || *c == '\n') /* others could control the terminal */
			putchar(*c);
	}
	putchar('\n');
	json_decref(answer);
	return EXIT_OK;
}

static bool set_file(json_t *body, const char *field, const char *path)
{
	size_t len;
	char *text = input_read(path, NOTICE_MAX_BYTES, &len);
	/* Notepad's byte order mark would turn the first heading into a paragraph. */
	size_t mark_bytes = text != NULL && strncmp(text, "\xef\xbb\xbf", 3) == 0 ? 3 : 0;
	bool is_set = text != NULL && set_text(body, field, text + mark_bytes);

	free(text);
	return is_set;
}

/* Takes body, to which the reason is added. */
static int post(const struct ctl *ctl, const struct args *args, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = EXIT_FAILED;

	if (set_text(body, "reason", args_value(args, "reason")))
		r = client_ask(ctl, TARGET_HQ, "POST", path, json_incref(body), &answer);
	json_decref(body);
	(void)json_object_del(answer, "zh"); /* a notice's texts fit into no table */
	(void)json_object_del(answer, "en");
	return answer_finish(ctl, r, answer);
}

static int member_set_notice(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_object();

	if (set_file(body, "zh", args_value(args, "zh-file")) &&
	    set_file(body, "en", args_value(args, "en-file")))
		return post(ctl, args, "/v1/privacy-notice", body);
	json_decref(body);
	return EXIT_FAILED;
}

static int member_retention(struct ctl *ctl, const struct args *args)
{
	bool is_off = args_has(args, "off"), is_set = args_has(args, "yes");
	char path[PATH_BYTES] = "/v1/retention";
	json_t *answer = NULL;
	int64_t years = 0;
	int r = args_option_int(args, "years", 1, YEARS_MAX, &years);

	if (r != EXIT_OK)
		return r;
	if ((is_off && years > 0) || (is_set && years == 0) ||
	    ((is_off || is_set) && !args_has(args, "reason")))
		return say_usage(
			args->name,
			T("a change needs --reason, and either --off or --years with --yes",
			  "修改时须填写 --reason，并选用 --off，或 --years 加 --yes"));
	if (is_off)
		return post(ctl, args, "/v1/retention/stop", json_object());
	if (is_set)
		return post(ctl, args, path, json_pack("{s:i}", "years", (int)years));
	if (years > 0)
		snprintf(path, sizeof(path), "/v1/retention/preview?years=%d", (int)years);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK && years > 0)
		say(T("nothing has changed; to set this period, add --yes and --reason",
		      "尚未做任何修改；如需设置此期限，请加上 --yes 和 --reason"));
	return answer_finish(ctl, r, answer);
}

const struct command member_commands[] = {
	{ .verb = { "list", member_list },
	  .options = { { "store", "CODE", false, "only with this home store",
			 "只列出在该门店开卡的" },
		       { "category", "ID", false, "only who has bought this category",
			 "只列出买过该分类的" },
		       { "where", "JSON", false, "further conditions, as in a segment",
			 "更多条件，写法与分群相同" },
		       { "tier", "ID", false, "only with the tier of this id; '' for no tier",
			 "只列出该等级的，填写等级编号；'' 为无等级" },
		       { "status", "STATUS", false, "only active, blocked or closed",
			 "只列出正常（active）、已挂失（blocked）或已销户（closed）的" },
		       { "min-balance", "AMOUNT", false, "with at least this balance", "余额下限" },
		       { "max-balance", "AMOUNT", false, "with at most this balance", "余额上限" },
		       { "opened-from", "DAY", false, "opened on or after this day",
			 "在这一天或之后开卡" },
		       { "opened-to", "DAY", false, "opened on or before this day",
			 "在这一天或之前开卡" },
		       { "last-sale-from", "DAY", false, "with a sale on or after this day",
			 "在这一天或之后有消费" },
		       { "last-sale-to", "DAY", false, "with no sale after this day",
			 "在这一天之后没有消费" },
		       { "sort", "ORDER", false, "opened (default), balance or last_sale",
			 "排序：opened（默认）、balance 或 last_sale" },
		       { "limit", "N", false, "how many; default: 100, at most 1000",
			 "列出多少位，默认 100，最多 1000" },
		       AFTER },
	  .en = "List or export members, with masked names and numbers",
	  .zh = "列出或导出会员，姓名和号码均已脱敏",
	  .more_en =
		  "The newest, highest or latest come first. Merged accounts are one row. With -o xlsx, HQ\n"
		  "exports all members that match. That is logged, and counts against no quota.\n"
		  "The order last_sale compares business days, not times.",
	  .more_zh =
		  "按从新到旧或从高到低排列，合并过的账户只占一行。使用 -o xlsx 时，总部导出所有符合条件的会员；\n"
		  "导出会记入操作日志，不占用限额。按 last_sale 排序时只比较营业日，不比较具体时间。" },
	{ .verb = { "search", member_search },
	  .options = { PHONE_FILE,
		       { "last4", "DIGITS", false, "the phone number's last four digits",
			 "手机号后四位" },
		       CARD_FILE },
	  .en = "Find members' accounts by phone or card number",
	  .zh = "按手机号或卡号查找会员账户" },
	{ .verb = { "show", member_show },
	  .positions = { { "ACCOUNT", true } },
	  .en = "Show whose an account is",
	  .zh = "查看账户的会员资料" },
	{ .verb = { "edit", member_edit },
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "name", "TEXT", false, "the name", "姓名" },
		       PHONE_FILE,
		       { "email-file", "FILE", false, "read the mail address from FILE",
			 "从文件读取电子邮箱" },
		       { "wechat-file", "FILE", false, "read the WeChat openid from FILE",
			 "从文件读取微信 openid" },
		       { "address-file", "FILE", false, "read the postal address from FILE",
			 "从文件读取通讯地址" },
		       { "birthday", "DAY", false, "as 1990-02-28", "生日，如 1990-02-28" },
		       { "guardian", "NAME", false, "who has consented for a member under 14",
			 "为不满 14 周岁的会员表示同意的监护人" },
		       { "notice", "N", false,
			 "the privacy notice's version that the member has seen",
			 "会员已阅读的隐私政策版本" },
		       { "consent", "TEXT", false,
			 "the words by which the member agrees to messages",
			 "会员同意接收消息的原文" },
		       { "consent-on", "DAY", false, "when that was; default: today",
			 "同意日期，默认今天" },
		       { "consent-until", "DAY", false, "its last day; default: none",
			 "同意的截止日期，默认长期有效" },
		       { "clear", "FIELD", false,
			 "take away a field, such as phone, email or consent",
			 "清除一项，如 phone、email 或 consent" },
		       REASON },
	  .en = "Change a member's record; what is not named stays",
	  .zh = "修改会员资料，未指明的项目保持不变" },
	{ .verb = { "sign-ins", member_sign_ins },
	  .positions = { { "ACCOUNT", true } },
	  .en = "List a member's sign-ins of the last six months",
	  .zh = "列出会员近六个月的登录记录" },
	{ .verb = { "export", member_export },
	  .positions = { { "ACCOUNT", true } },
	  .options = { REASON },
	  .en = "Print all that the chain knows of a member, as JSON",
	  .zh = "以 JSON 导出一位会员的全部资料" },
	{ .verb = { "forget", member_forget },
	  .positions = { { "ACCOUNT", true } },
	  .options = { REASON },
	  .en = "Delete a member's record in the whole chain",
	  .zh = "在全连锁删除一位会员的个人信息",
	  .more_en =
		  "It cannot be undone. Card and money stay, but only the card finds them from then on.",
	  .more_zh = "删除后无法恢复。卡和余额不受影响，但此后只能凭卡使用。" },
	{ .verb = { "phone", member_phone },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE },
	  .en = "Show a member's whole phone number; this is logged and counted",
	  .zh = "查看会员的完整手机号，会记入日志并计入限额" },
	{ .verb = { "notice", member_notice },
	  .options = { { "number", "N", false, "this version; default: the newest",
			 "版本号，默认为最新版" } },
	  .en = "Print the privacy notice, in the language of --lang",
	  .zh = "输出隐私政策，语言由 --lang 决定" },
	{ .verb = { "set-notice", member_set_notice },
	  .options = { { "zh-file", "FILE", true, "the Chinese text", "中文文本" },
		       { "en-file", "FILE", true, "the English text", "英文文本" },
		       REASON },
	  .en = "Publish a new version of the privacy notice",
	  .zh = "发布新版隐私政策" },
	{ .verb = { "retention", member_retention },
	  .options = { { "years", "N", false, "count the members that this period would erase",
			 "统计按此期限将删除多少位会员的资料" },
		       { "yes", NULL, false, "set that period", "确认设置该期限" },
		       { "off", NULL, false, "stop erasing", "停止自动删除" },
		       ANY_REASON },
	  .en = "Show or set after how many years idle members are erased",
	  .zh = "查看或设置会员资料的保存期限" },
	{ 0 },
};
