/* `tribctl rules`: checks rule sets with HQ's own code, and publishes and shows them. The modules in
 * ctl/rules do the work of `rules price`, `rules diff` and `rules try`. */
#include <stdlib.h>
#include <string.h>

#include "common/core/till/catalog.h"
#include "common/io/date.h"
#include "common/io/json_text.h"
#include "common/io/rules/rule_findings.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/rule_text.h"
#include "ctl/rules/diff.h"
#include "ctl/rules/price.h"
#include "ctl/rules/published.h"
#include "ctl/rules/trial.h"
#include "ctl/text.h"

#define FINDINGS_SHOWN 50 /* the rest is only counted */

/* Warn if a rule set gives no points or no bonus, because the author may have forgotten them. */
static void warn_of_nothing(const char *path, const json_t *counts)
{
	if (counts == NULL)
		return;
	if (answer_number(counts, "points") == 0)
		say(T("%s: gives no points", "%s：不赠送积分"), path);
	if (answer_number(counts, "top_ups") == 0)
		say(T("%s: no bonuses for top-ups", "%s：充值不赠送"), path);
}

/* What a file has. Kinds that it lacks are left out, except for the three that all files had before. */
static json_t *counts_of(const char *path, const struct rule_file *f)
{
	const struct {
		const char *name;
		size_t n;
		bool is_new;
	} kinds[] = {
		{ "tiers", f->n_tiers, true },
		{ "prices", f->n_prices, true },
		{ "promotions", f->n_promotions, true },
		{ "packages", f->set->n_packages, true },
		{ "memberships", f->set->n_memberships, true },
		{ "articles", f->catalog != NULL ? f->catalog->n : 0, true },
		{ "points", f->n_points, false },
		{ "top_ups", f->set->n_top_ups, false },
		{ "account_types", f->set->n_account_types, false },
	};
	json_t *counts = json_pack("{s:s, s:s}", "file", path, "name", f->set->name);

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (kinds[i].n > 0 || !kinds[i].is_new)
			json_object_set_new(counts, kinds[i].name,
					    json_integer((json_int_t)kinds[i].n));
	return counts;
}

/* Where findings go: to stderr, with line and column. */
struct report {
	const char *path, *text;
	size_t len, n_problems, n_findings;
};

static void on_finding(void *data, const struct rule_finding *finding)
{
	char line[2 * RULES_ERROR_BYTES], words[RULE_TEXT_BYTES];
	struct report *r = data;
	int at_line = 1, column = 1;

	r->n_problems += finding->is_problem;
	if (r->n_findings++ >= FINDINGS_SHOWN)
		return;
	(void)json_position(r->text, r->len, finding->position, &at_line, &column);
	snprintf(line, sizeof(line), "%s: %s (line %d, column %d)", finding->position,
		 finding->text, at_line, column);
	say(T("%s: %s", "%s：%s"), r->path, rule_text(line, words));
}

static int rules_check(struct ctl *ctl, const struct args *args)
{
	const char *path = args->positions[0];
	struct report report = { .path = path };
	struct rule_file *file;
	json_t *counts;
	char *text;
	int64_t percent = 100;
	int r;

	if (args_option_int(args, "max-share", 0, 100, &percent) != EXIT_OK)
		return EXIT_USAGE;
	file = input_rules(path, &text, &report.len);
	if (file == NULL)
		return EXIT_FAILED;
	report.text = text;
	counts = counts_of(path, file);
	r = output_print(ctl, counts);
	warn_of_nothing(path, counts);
	if (rule_findings(file, percent * PRICING_WHOLE / 100, on_finding, &report) < 0)
		r = say_failed(T("out of memory", "内存不足"));
	if (report.n_findings > FINDINGS_SHOWN)
		say(T("%s: %zu more like these", "%s：还有 %zu 处类似问题"), path,
		    report.n_findings - FINDINGS_SHOWN);
	json_decref(counts);
	rule_file_destroy(file);
	free(text);
	return r == EXIT_OK && report.n_problems > 0 ? EXIT_FAILED : r;
}

/* Put the rules into a request. A short file without prices, promotions and counter goes as it is: it
 * may be a plain set. */
static int add_rules(const struct ctl *ctl, const struct rule_file *file,
		     const struct rule_bytes *source, json_t *request)
{
	json_t *top = NULL;
	int r;

	if (file->n_prices + file->n_promotions == 0 && file->catalog == NULL &&
	    source->len <= RULES_TEXT_MAX_BYTES) {
		json_object_set_new(request, "rules",
				    json_loadb((const char *)source->data, source->len, 0, NULL));
		return EXIT_OK;
	}
	r = published_send_parts(ctl, source, &top);
	json_object_set_new(request, "parts", top);
	return r;
}

static int rules_publish(struct ctl *ctl, const struct args *args)
{
	const char *path = args->positions[0];
	json_t *counts, *request, *answer = NULL;
	struct rule_bytes source = { 0 };
	struct rule_file *file;
	int64_t version = 0;
	int r;

	if (args_option_int(args, "as", 1, INT64_MAX, &version) != EXIT_OK)
		return EXIT_USAGE;
	file = input_rule_source(path, &source);
	if (file == NULL) {
		free(source.data);
		return EXIT_FAILED;
	}
	counts = counts_of(path, file);
	warn_of_nothing(path, counts);
	request = json_pack("{s:s, s:s*, s:o*}", "reason", args_value(args, "reason"), "at",
			    args_value(args, "at"), "version",
			    version != 0 ? json_integer(version) : NULL);
	if (args_has(args, "dry-run"))
		json_object_set_new(request, "dry_run", json_true());
	r = add_rules(ctl, file, &source, request);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "POST", "/v1/rules", json_incref(request), &answer);
	if (r == EXIT_OK && !answer_is_waiting(answer))
		answer_say_warnings(ctl, answer);
	r = answer_finish_change(ctl, r, json_incref(answer));
	if (r == EXIT_OK && args_has(args, "dry-run"))
		say(T("this was a dry run: nothing is published", "仅为预演，并未发布"));
	if (json_array_size(json_object_get(answer, "too_old")) > 0)
		say(T("the stores named keep their rules until trib-store is upgraded there",
		      "所列门店在升级 trib-store 之前仍使用原有规则"));
	json_decref(answer);
	json_decref(request);
	json_decref(counts);
	rule_file_destroy(file);
	free(source.data);
	return r;
}

/* The ids or names of a list's rules, as "silver, gold". */
static json_t *names_of(const json_t *list)
{
	char *text = NULL;
	size_t len = 0;
	FILE *f = open_memstream(&text, &len);
	json_t *names;

	if (f == NULL)
		return NULL;
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *rule = json_array_get(list, i);

		fprintf(f, "%s%s", i > 0 ? T(", ", "、") : "",
			json_text(rule, json_object_get(rule, "id") != NULL ? "id" : "name"));
	}
	names = fclose(f) == 0 ? json_string(text) : NULL;
	free(text);
	return names;
}

/* A table only names the rules, because their definitions are JSON with English keys and fen. */
static void abridge_rules(json_t *file)
{
	const char *key;
	json_t *v;

	json_object_foreach(file, key, v)
	{
		if (json_array_size(v) > 0)
			(void)json_object_set_new(file, key, names_of(v));
		else if (json_is_object(v))
			(void)json_object_set_new(file, key, json_true());
	}
}

static int rules_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int64_t version;
	int r;

	if (args->positions[0] == NULL)
		return answer_print(ctl, TARGET_HQ, "GET", "/v1/rules", NULL);
	if (args_int(args, "VERSION", args->positions[0], 1, INT64_MAX, &version) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/rules/%lld", (long long)version);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	r = answer_complete(ctl, r, path, "rollout", &answer);
	(void)json_object_del(answer, "stores_received"); /* the complete list shows it */
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		abridge_rules(json_object_get(answer, "rules"));
	if (r == EXIT_OK)
		r = output_print(ctl, answer);
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("-o json shows the rules in full", "加上 -o json 可查看规则全文"));
	json_decref(answer);
	return r;
}

static int rules_catalog(struct ctl *ctl, const struct args *args)
{
	int64_t version = 0;
	int r = args->positions[0] == NULL ?
			published_newest(ctl, &version) :
			args_int(args, "VERSION", args->positions[0], 1, INT64_MAX, &version);

	return r == EXIT_OK ? published_print_catalog(ctl, version) : r;
}

static int rules_price(struct ctl *ctl, const struct args *args)
{
	ctl->totals = "shelf selling net off";
	return price_receipts(ctl, args->positions[0], args->positions[1]);
}

static int rules_diff(struct ctl *ctl, const struct args *args)
{
	bool has_both = args->positions[1] != NULL;

	return diff_rules(ctl, has_both ? args->positions[0] : NULL, args->positions[has_both]);
}

/* If the option is absent, *ret stays. False: an error was printed. */
static bool read_day(const struct args *args, const char *flag, int32_t *ret)
{
	const char *text = args_value(args, flag + 2);

	return text == NULL || (options_check_day(args, flag, text) && date_parse(text, ret) == 0);
}

static int rules_try(struct ctl *ctl, const struct args *args)
{
	int32_t since = 0, until = INT32_MAX;

	if (!read_day(args, "--since", &since) || !read_day(args, "--until", &until))
		return EXIT_USAGE;
	if (until < since)
		return say_usage(args->name,
				 T("--until is before --since", "--until 早于 --since"));
	ctl->totals =
		"cost_was cost by_hq by_store:receipts"; /* a receipt may have several rules */
	return trial_run(ctl, args->positions[0], since, until);
}

static int rules_budgets(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/budgets";
	json_t *answer = NULL;
	int r;

	options_add_filter(path, "rule", args->positions[0]);
	options_add_filter(path, "store", args_value(args, "store"));
	r = answer_gather_all(ctl, path, &answer);
	return answer_finish(ctl, r, answer);
}

const struct command rules_commands[] = {
	{ .verb = { "check", rules_check },
	  .positions = { { "FILE", true } },
	  .options = { { "max-share", "PERCENT", false,
			 "the most that one rule may take off a receipt",
			 "单条规则最多可减去小票金额的百分比" } },
	  .en = "Check a rule file, its price lists and its catalog, offline",
	  .zh = "离线检查规则文件及其价目表和商品目录",
	  .more_en =
		  "Names each mistake with its line and column: first what makes the file useless, then rules\n"
		  "that can never apply, that give less to who buys more, or that give away too much.\n"
		  "Exit code 1: there is such a mistake.",
	  .more_zh =
		  "逐项指出错误所在的行与列：先是使文件无法使用的错误，再是永远不会生效、买得越多反而优惠越少、\n"
		  "或让利过多的规则。有此类错误时退出码为 1。" },
	{ .verb = { "price", rules_price },
	  .positions = { { "RULES", true }, { "RECEIPT", true } },
	  .en = "Show what a receipt costs by a rule file, and why, offline",
	  .zh = "离线计算小票按规则应付多少，并说明原因",
	  .more_en =
		  "RECEIPT is a JSON file, or - for standard input:\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "Its amounts are fen, qty is in thousandths, and at is the store's own time. Also known:\n"
		  "min_price and option of a line, account_type, birthday, first_purchase, walk_in, store, region,\n"
		  "coupons, use_points, tenders, and returns: [{\"line\": 1, \"qty\": 1000}]. A list of receipts\n"
		  "gets a list of answers. With -o json, not_applied says of each rule why it did nothing.",
	  .more_zh =
		  "RECEIPT 是 JSON 文件，- 表示标准输入：\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "小票的金额单位为分，qty 以千分之一件计，at 按门店当地时间理解。还可以给出：各行的 min_price 和 option，以及\n"
		  "account_type、birthday、first_purchase、walk_in、store、region、coupons、use_points、\n"
		  "tenders 和 returns: [{\"line\": 1, \"qty\": 1000}]。给出多张小票的列表时，逐张作答。使用 -o json 时，\n"
		  "not_applied 说明各规则未生效的原因。" },
	{ .verb = { "diff", rules_diff },
	  .positions = { { "RULES", true }, { "NEWER", false } },
	  .en = "List what differs between two rule sets",
	  .zh = "列出两套规则的差异",
	  .more_en =
		  "Each is a rule file, or the number of a published version. If only one is named, it is\n"
		  "compared with the version that was published last. Exit code 5: they differ.\n"
		  "Values are shown as a rule file has them, so amounts are in fen.",
	  .more_zh =
		  "参数可以是规则文件，也可以是已发布的版本号。只给一个时，与最近发布的版本比较。\n"
		  "有差异时退出码为 5。各项数值按规则文件的写法显示，金额单位为分。" },
	{ .verb = { "try", rules_try },
	  .positions = { { "FILE", true } },
	  .options = { { "since", "DAY", true, "the first business day", "起始营业日" },
		       { "until", "DAY", false, "the last one; default: up to now",
			 "截止营业日，默认到现在" } },
	  .en = "Show what a rule file would have cost on past days",
	  .zh = "用过去的小票试算规则文件的成本",
	  .more_en =
		  "Prices the booked sales and top-ups anew, and changes nothing. Each keeps its time, tier and\n"
		  "coupons, so a rule that begins later costs nothing here. Refunds and cancels are not taken\n"
		  "off, and budgets are ignored. -o csv has one row for each store and rule.",
	  .more_zh =
		  "将已入账的消费和充值重新计价，不改动任何数据。小票的时间、等级和优惠券保持原样，\n"
		  "因此尚未开始的规则不产生成本；退款和撤销不扣除，也不考虑活动预算。\n"
		  "-o csv 按门店和规则逐行列出。" },
	{ .verb = { "publish", rules_publish },
	  .positions = { { "FILE", true } },
	  .options = { REASON,
		       { "at", "TIME", false,
			 "when it takes effect, in each store's own time: 2026-12-01T09:00",
			 "生效时间，按各门店当地时间，如 2026-12-01T09:00" },
		       { "as", "VERSION", false,
			 "publish only as this version; needed after the console's changes",
			 "仅当恰为此版本号时才发布；控制台修改过规则后必填" },
		       { "dry-run", NULL, false,
			 "publish nothing; only name the stores that are too old",
			 "不发布，只列出程序过旧的门店" } },
	  .en = "Check a rule set and publish it to all stores",
	  .zh = "检查规则并发布到全部门店" },
	{ .verb = { "show", rules_show },
	  .positions = { { "VERSION", false } },
	  .en = "List the published rule sets, or show one",
	  .zh = "列出已发布的规则，或查看某一版本" },
	{ .verb = { "catalog", rules_catalog },
	  .positions = { { "VERSION", false } },
	  .en = "Print the catalog of the newest rules, or of a version",
	  .zh = "导出最新规则或某一版本的商品目录",
	  .more_en =
		  "To edit it in Excel, add -o xlsx > catalog.xlsx. A rule file can name that file as its catalog.",
	  .more_zh =
		  "如需用 Excel 编辑，请加上 -o xlsx > catalog.xlsx。规则文件可以直接把该文件用作商品目录。" },
	{ .verb = { "budgets", rules_budgets },
	  .positions = { { "RULE", false } },
	  .options = { { "store", "CODE", false, "only this store", "只看这家门店" } },
	  .en = "Show what each store has used of its promotions' budgets",
	  .zh = "查看各门店的活动预算用了多少",
	  .more_en = "Counts the booked discounts of the present day or month, or of all time.\n"
		     "An offline store may have used more. Refunds do not refill a budget.",
	  .more_zh = "按已入账的优惠统计当日、当月或累计的用量，离线门店的实际用量可能更多。\n"
		     "退款不会退回预算。" },
	{ 0 },
};
