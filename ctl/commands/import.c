/* `tribctl import`: takes cards and packages over from an old system, and gives them back. The modules in
 * ctl/import do the work. */
#include "ctl/commands/options.h"
#include "ctl/import/back.h"
#include "ctl/import/take.h"
#include "ctl/text.h"

#define STORES_PATIENCE_S 20

static struct import import_of(struct ctl *ctl, const struct args *args)
{
	ctl->totals = "by_store:rows by_store:principal by_store:bonus by_store:points "
		      "by_package:count by_package:uses by_package:principal by_package:bonus "
		      "change.principal change.bonus change.points change.uses";
	return (struct import){ .ctl = ctl,
				.path = args->positions[0],
				.packages_path = args_value(args, "packages"),
				.map = args_value(args, "map"),
				.store = args_value(args, "store") };
}

static int check_files(const struct args *args)
{
	if (args->positions[0] != NULL || args_has(args, "packages"))
		return EXIT_OK;
	return say_usage(args->name,
			 T("FILE or --packages FILE is missing", "缺少 FILE 或 --packages FILE"));
}

static int import_plan(struct ctl *ctl, const struct args *args)
{
	struct import x = import_of(ctl, args);

	x.is_plan = true;
	x.is_again = args_has(args, "again");
	return check_files(args) == EXIT_OK ? take_plan(&x) : EXIT_USAGE;
}

static int import_run(struct ctl *ctl, const struct args *args)
{
	struct import x = import_of(ctl, args);

	x.is_again = args_has(args, "again");
	if (check_files(args) != EXIT_OK)
		return EXIT_USAGE;
	return take_run(&x, args_value(args, "reason"), args_has(args, "skip-changed"));
}

static int import_check(struct ctl *ctl, const struct args *args)
{
	struct import x = import_of(ctl, args);

	return check_files(args) == EXIT_OK ? take_check(&x) : EXIT_USAGE;
}

static int import_back(struct ctl *ctl, const struct args *args)
{
	struct import x = { .ctl = ctl,
			    .store = args->positions[0],
			    .path = args->positions[1],
			    .map = args_value(args, "map") };
	int64_t patience_s = STORES_PATIENCE_S;

	if (args_option_int(args, "wait", 0, 86400, &patience_s) != EXIT_OK)
		return EXIT_USAGE;
	return back_run(&x, args_value(args, "out"), args_value(args, "reason"), patience_s);
}

#define MAP                                                                         \
	{ "map", "FILE", false, "says which column is what; import plan writes it", \
	  "说明各列含义的映射文件，由 import plan 生成" }
#define PACKAGES                                                                         \
	{ "packages", "FILE", false, "an export of packages; with or after their cards", \
	  "次卡的导出文件，与会员卡同时或在其后导入" }
#define ONE_STORE { "store", "CODE", false, "only this store's money", "只处理这家门店的余额" }
#define AGAIN                                                                        \
	{ "again", NULL, false, "also cards that went back; only with a new export", \
	  "包括已退回的卡，须使用新导出的文件" }

const struct command import_commands[] = {
	{ .verb = { "plan", import_plan },
	  .positions = { { "FILE", false } },
	  .options = { PACKAGES, MAP, ONE_STORE, AGAIN },
	  .en = "Read an old system's export (CSV or XLSX), and change nothing",
	  .zh = "试读旧系统导出的文件（CSV 或 XLSX），不做任何更改",
	  .more_en =
		  "Shows which column is what, sums by store, the first 10,000 problems, and members with the\n"
		  "same phone number. If the file of --map is not there, it is written for you to correct.\n"
		  "Exit code 1: a row cannot be taken over.",
	  .more_zh =
		  "列出各列的含义、各门店的合计、前 10,000 处问题，以及手机号相同的会员。\n"
		  "--map 指定的文件不存在时会自动生成，供人工修改。有无法导入的行时退出码为 1。" },
	{ .verb = { "run", import_run },
	  .positions = { { "FILE", false } },
	  .options = { PACKAGES,
		       MAP,
		       ONE_STORE,
		       AGAIN,
		       { "skip-changed", NULL, false,
			 "go on though cards differ from what was taken over",
			 "跳过与已导入数据不一致的卡，继续导入" },
		       REASON },
	  .en = "Take over cards, members, balances and packages from an old system",
	  .zh = "从旧系统导入会员卡、会员、余额和次卡",
	  .more_en =
		  "Nothing is taken over while any row has a problem. After a break, run it again: no card is\n"
		  "taken twice. With --store, cards of other stores get account and member, but no money.",
	  .more_zh = "只要有一行存在问题，就不会导入任何数据。中断后重新执行即可，不会重复导入。\n"
		     "使用 --store 时，其他门店的卡只建立账户和会员，不转入余额。" },
	{ .verb = { "check", import_check },
	  .positions = { { "FILE", false } },
	  .options = { PACKAGES, MAP, ONE_STORE },
	  .en = "Name the cards that were still used in the old system; then exit code 5",
	  .zh = "找出导入后仍在旧系统中使用过的卡；有则退出码为 5" },
	{ .verb = { "back", import_back },
	  .positions = { { "CODE", true }, { "FILE", true } },
	  .options = { { "out", "FILE", true, "a new CSV file, for the old system",
			 "为旧系统生成的 CSV 文件" },
		       MAP,
		       { "wait", "SECONDS", false,
			 "how long to wait for stores that are offline; default: 20",
			 "等待离线门店的秒数，默认 20" },
		       REASON },
	  .en = "Give a store's cards back to the old system, also after sales",
	  .zh = "将门店的卡退回旧系统，发生过消费也可以",
	  .more_en =
		  "FILE is an export with all cards of that store. Exit code 6: an offline store "
		  "still holds some.\nWith --out back.csv, the cards' packages go to back-packages.csv.",
	  .more_zh = "FILE 是含有该门店全部卡的导出文件。仍有余额在离线门店时退出码为 6。\n"
		     "指定 --out back.csv 时，这些卡的次卡写入 back-packages.csv。" },
	{ 0 },
};
