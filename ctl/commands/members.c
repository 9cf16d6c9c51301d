/* The commands for members. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

#define PHONE_FILE                                                                    \
	{ "phone-file", "FILE", false, "read the phone number from FILE; - is stdin", \
	  "从文件读取手机号，- 为标准输入" }

const struct command commands_for_members[] = {
	{ .noun = "member",
	  .verb = "search",
	  .options = { PHONE_FILE,
		       { "last4", "DIGITS", false, "the phone number's last four digits",
			 "手机号后四位" },
		       { "card-file", "FILE", false, "read the card number from FILE; - is stdin",
			 "从文件读取卡号，- 为标准输入" } },
	  .en = "Find members' accounts by phone or card number",
	  .zh = "按手机号或卡号查找会员账户",
	  .run = member_search },
	{ .noun = "member",
	  .verb = "show",
	  .positions = { { "ACCOUNT", true } },
	  .en = "Show whose an account is",
	  .zh = "查看账户的会员资料",
	  .run = member_show },
	{ .noun = "member",
	  .verb = "edit",
	  .positions = { { "ACCOUNT", true } },
	  .options = { { "name", "TEXT", false, "the name", "姓名" },
		       PHONE_FILE,
		       { "birthday", "DAY", false, "as 1990-02-28", "生日，如 1990-02-28" },
		       { "consent", "TEXT", false,
			 "the words by which the member agrees to messages",
			 "会员同意接收消息的原文" },
		       { "consent-on", "DAY", false, "when that was; default: today",
			 "同意日期，默认今天" },
		       { "consent-until", "DAY", false, "its last day; default: none",
			 "同意的截止日期，默认长期有效" },
		       { "clear", "FIELD", false, "take away name, phone, birthday or consent",
			 "清除一项：name、phone、birthday 或 consent" },
		       REASON },
	  .en = "Change a member's record; what is not named stays",
	  .zh = "修改会员资料，未指明的项目保持不变",
	  .run = member_edit },
	{ .noun = "member",
	  .verb = "export",
	  .positions = { { "ACCOUNT", true } },
	  .options = { REASON },
	  .en = "Print all that the chain knows of a member, as JSON",
	  .zh = "以 JSON 导出一位会员的全部资料",
	  .run = member_export },
	{ .noun = "member",
	  .verb = "forget",
	  .positions = { { "ACCOUNT", true } },
	  .options = { REASON },
	  .en = "Delete a member's record in the whole chain",
	  .zh = "在全连锁删除一位会员的个人信息",
	  .more_en =
		  "It cannot be undone. Card and money stay, but only the card finds them from then on.",
	  .more_zh = "删除后无法恢复。卡和余额不受影响，但此后只能凭卡使用。",
	  .run = member_forget },
	{ 0 }
};
