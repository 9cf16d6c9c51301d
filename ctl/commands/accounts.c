/* The commands for accounts and their tiers. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

const struct command commands_for_accounts[] = {
	{ .noun = "account",
	  .verb = "list",
	  .options = { { "expiring", "DAYS", true, "what expires within so many days; 0: today",
			 "列出多少天之内到期的，0 为今天" },
		       { "after", "PLACE", false, "go on where an earlier list ended",
			 "从上一次列表结束的位置继续" } },
	  .en = "List the accounts of which value expires soon",
	  .zh = "列出余额即将到期的账户",
	  .more_en =
		  "There is a row for each account and day: `expires` is the last day on which that bonus\n"
		  "and principal can be spent, counted from today at the account's home store. One call\n"
		  "lists at most 100,000 rows or a little more; if there are others, it says how to go on, and\n"
		  "its exit code is 6.",
	  .more_zh = "每个账户每个到期日一行：expires 是该笔赠送金与本金可以使用的最后一天，\n"
		     "“今天”以账户开户店的日期为准。一次最多列出约 100,000 行；若还有更多，会提示\n"
		     "如何继续，退出码为 6。",
	  .run = account_list },
	{ .noun = "account",
	  .verb = "adjust",
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "principal", "FEN", false, "paid money to add; with a minus, to take",
			 "增加的本金（分），负数为扣减" },
		       { "bonus", "FEN", false, "the same for gifts", "增减的赠送金（分）" },
		       { "points", "N", false, "the same for points", "增减的积分" },
		       { "to", "LEDGER", false,
			 "what bears it: chain_loss (default) or opening_balance",
			 "对方科目：chain_loss（默认）或 opening_balance" },
		       { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       REASON },
	  .en = "Correct a balance; a second person approves",
	  .zh = "调整余额，须经另一人批准",
	  .more_en =
		  "What is added never expires. What is taken must be there, and its shops connected;\n"
		  "otherwise nothing changes.",
	  .more_zh =
		  "增加的部分永不过期。扣减时余额须足够，且持有余额的门店须在线，否则不做任何更改。",
	  .run = account_adjust },
	{ .noun = "account",
	  .verb = "revive",
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       REASON },
	  .en = "Bring back money that was paid in and has expired",
	  .zh = "恢复已到期作废的本金",
	  .more_en =
		  "All principal of the account that expired and was not brought back yet can be spent\n"
		  "again, and never expires. Gifts stay expired.",
	  .more_zh = "该账户已到期作废且尚未恢复的本金可以重新使用，并且不再到期。赠送金不予恢复。",
	  .run = account_revive },
	{ .noun = "account",
	  .verb = "show",
	  .positions = { { "ACCOUNT", false } },
	  .options = { { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       { "activities", "N", false,
			 "at a store: the account's newest N operations there",
			 "用于门店：该账户在该店的最近 N 笔业务" } },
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
		     "使用 --relay URL 时由区域中继说明该区域内哪些门店持有此账户。",
	  .run = account_show },
	{ .noun = "tier",
	  .verb = "list",
	  .positions = { { "TIER", false } },
	  .options = { { "after", "PLACE", false, "go on where an earlier list ended",
			 "从上一次列表结束的位置继续" } },
	  .en = "List the tiers, or the accounts that have one",
	  .zh = "列出会员等级，或某个等级的账户",
	  .more_en =
		  "`until` is the tier's last day, unless the member keeps it then. `reason` is there if a\n"
		  "person gave it. Long lists end as those of account list do.",
	  .more_zh =
		  "until 是等级的最后一天，届时满足保级条件则顺延。人工授予的等级会显示原因（reason）。\n"
		  "列表很长时，继续的方法与 account list 相同。",
	  .run = tier_list },
	{ .noun = "tier",
	  .verb = "set",
	  .positions = { { "ACCOUNT", false }, { "TIER", false } },
	  .options = { { "until", "DATE", false, "its last day, such as 2027-01-31",
			 "截止日期（含当天），例如 2027-01-31" },
		       { "revoke", NULL, false, "take back the tier that was given by hand",
			 "撤回人工授予的等级" },
		       { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" },
		       REASON },
	  .en = "Give an account a tier by hand, up to a last day",
	  .zh = "人工授予账户等级，直到截止日期",
	  .more_en =
		  "It replaces a tier that was given before. A higher one that the member has earned, or\n"
		  "earns later, still counts. The answer is the tier that the account has now.",
	  .more_zh = "此前人工授予的等级会被替换。会员已经达到或以后达到的更高等级仍然有效。\n"
		     "命令输出账户现在的等级。",
	  .run = tier_set },
	{ .noun = NULL },
};
