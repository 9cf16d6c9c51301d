/* The commands for cards. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

#define CARD_FILE                                                                   \
	{ "card-file", "FILE", false, "read the card number from FILE; - is stdin", \
	  "从文件读取卡号，- 为标准输入" }
#define NEW_CARD_FILE                                                                        \
	{ "new-card-file", "FILE", true, "read the new card's number from FILE; - is stdin", \
	  "从文件读取新卡号，- 为标准输入" }
#define LAST4                                                                 \
	{ "last4", "DIGITS", false, "which card, if the account has several", \
	  "账户有多张卡时，指定卡号后四位" }

const struct command commands_for_cards[] = {
	{ .noun = "card",
	  .verb = "block",
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, REASON },
	  .en = "Block a lost card in all shops",
	  .zh = "挂失：该卡在所有门店停用",
	  .run = card_block },
	{ .noun = "card",
	  .verb = "unblock",
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, REASON },
	  .en = "Let a blocked card pay again",
	  .zh = "解除挂失",
	  .run = card_block },
	{ .noun = "card",
	  .verb = "replace",
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, LAST4, NEW_CARD_FILE, REASON },
	  .en = "Give the account a new card; the old one never pays again",
	  .zh = "补卡或换卡，旧卡永久作废",
	  .run = card_replace },
	{ .noun = "card",
	  .verb = "link",
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE, NEW_CARD_FILE, REASON },
	  .en = "Give the account one more card",
	  .zh = "为账户加绑一张副卡",
	  .run = card_link },
	{ .noun = "card",
	  .verb = "merge",
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "into", "ACCOUNT", true, "the account that stays", "保留的账户" },
		       REASON },
	  .en = "Merge an account into another one; this cannot be undone",
	  .zh = "把一个账户并入另一个账户，不可撤销",
	  .run = card_merge },
	{ .noun = "card",
	  .verb = "pin",
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "pin-file", "FILE", true, "read the new PIN from FILE; - is stdin",
			 "从文件读取新密码，- 为标准输入" },
		       REASON },
	  .en = "Give the account a new PIN",
	  .zh = "重置账户的支付密码",
	  .run = card_pin },
	{ .noun = "card",
	  .verb = "make",
	  .options = { { "count", "N", true, "how many", "数量" } },
	  .en = "Print numbers for new cards, which nobody can guess",
	  .zh = "生成无法猜测的新卡号",
	  .more_en =
		  "A number has 19 digits: 9907, 14 random ones, and a check digit by Luhn's rule.\n"
		  "Nothing is recorded. Excel keeps only 15 digits of a number, so open the list as text.",
	  .more_zh = "卡号共 19 位：9907、14 位随机数和 1 位 Luhn 校验位。系统不作登记。\n"
		     "Excel 的数字只保留 15 位，请按文本格式打开。",
	  .run = card_make },
	{ 0 },
};
