/* The commands for rules. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

const struct command commands_for_rules[] = {
	{ .noun = "rules",
	  .verb = "check",
	  .positions = { { "FILE", true } },
	  .options = { { "max-share", "PERCENT", false,
			 "the most that one rule may take off a receipt",
			 "单条规则最多可减去小票金额的百分比" } },
	  .en = "Check a rule file and its price lists, offline",
	  .zh = "离线检查规则文件及其价目表",
	  .more_en =
		  "Names each mistake with its line and column: first what makes the file useless, then rules\n"
		  "that can never apply, that give less to who buys more, or that give away too much.\n"
		  "Exit code 1: there is such a mistake.",
	  .more_zh =
		  "逐项指出错误所在的行与列：先是使文件无法使用的错误，再是永远不会生效、买得越多反而优惠越少、\n"
		  "或让利过多的规则。有此类错误时退出码为 1。",
	  .run = rules_check },
	{ .noun = "rules",
	  .verb = "price",
	  .positions = { { "RULES", true }, { "RECEIPT", true } },
	  .en = "Tell what a receipt costs by a rule file, and why, offline",
	  .zh = "离线计算小票按规则应付多少，并说明原因",
	  .more_en =
		  "RECEIPT is a JSON file, or - for standard input:\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "Amounts are fen, qty is in thousandths, and at is read as the shop's own time. Also known:\n"
		  "min_price of a line, account_type, birthday, first_purchase, store, region, coupons,\n"
		  "use_points, tenders, and returns: [{\"line\": 1, \"qty\": 1000}]. A list of receipts gets a\n"
		  "list of answers. With -o json, not_applied says of each rule why it did nothing.",
	  .more_zh =
		  "RECEIPT 是 JSON 文件，- 表示标准输入：\n"
		  "\n"
		  "  {\"at\": \"2026-12-16T18:30:00+08:00\", \"tier\": \"vip\",\n"
		  "   \"lines\": [{\"sku\": \"TEA-1\", \"category\": \"tea\", \"qty\": 1000, \"amount\": 1200}]}\n"
		  "\n"
		  "金额单位为分，qty 以千分之一件计，at 按门店当地时间理解。还可以给出：各行的 min_price，以及\n"
		  "account_type、birthday、first_purchase、store、region、coupons、use_points、tenders 和\n"
		  "returns: [{\"line\": 1, \"qty\": 1000}]。给出多张小票的列表时，逐张作答。使用 -o json 时，\n"
		  "not_applied 说明各规则未生效的原因。",
	  .run = rules_price },
	{ .noun = "rules",
	  .verb = "diff",
	  .positions = { { "RULES", true }, { "NEWER", false } },
	  .en = "List what differs between two rule sets",
	  .zh = "列出两套规则的差异",
	  .more_en =
		  "Each is a rule file, or the number of a published version. If only one is named, it is\n"
		  "compared with the version that was published last. Exit code 5: they differ.",
	  .more_zh =
		  "参数可以是规则文件，也可以是已发布的版本号。只给一个时，与最近发布的版本比较。\n"
		  "有差异时退出码为 5。",
	  .run = rules_diff },
	{ .noun = "rules",
	  .verb = "try",
	  .positions = { { "FILE", true } },
	  .options = { { "since", "DATE", true, "the first business day, or yesterday",
			 "起始营业日，也可写 yesterday" },
		       { "until", "DATE", false, "the last one; default: up to now",
			 "截止营业日，默认到现在" } },
	  .en = "Tell what a rule file would have cost on past days",
	  .zh = "用过去的小票试算规则文件的成本",
	  .more_en =
		  "Prices the booked sales and top-ups anew, and changes nothing. Each keeps its time, tier and\n"
		  "coupons, so a rule that begins later costs nothing here. Refunds and cancels are not taken\n"
		  "off. Amounts are fen. -o csv has one row for each shop and rule.",
	  .more_zh =
		  "将已入账的消费和充值重新计价，不改动任何数据。小票的时间、等级和优惠券保持原样，\n"
		  "因此尚未开始的规则不产生成本；退款和撤销不扣除。金额单位为分。-o csv 按门店和规则逐行列出。",
	  .run = rules_try },
	{ .noun = "rules",
	  .verb = "publish",
	  .positions = { { "FILE", true } },
	  .options = { REASON,
		       { "at", "TIME", false,
			 "when it takes effect, in each store's own time: 2026-12-01T09:00",
			 "生效时间，按各门店当地时间，如 2026-12-01T09:00" },
		       { "as", "VERSION", false, "publish only if it becomes this version",
			 "仅当发布后恰为此版本号时才发布" },
		       { "dry-run", NULL, false,
			 "publish nothing; only name the stores that are too old",
			 "不发布，只列出程序过旧的门店" } },
	  .en = "Check a rule set and publish it to all stores",
	  .zh = "检查规则并发布到全部门店",
	  .run = rules_publish },
	{ .noun = "rules",
	  .verb = "show",
	  .positions = { { "VERSION", false } },
	  .en = "List the published rule sets, or show one",
	  .zh = "列出已发布的规则，或查看某一版本",
	  .run = rules_show },
	{ .noun = NULL },
};
