/* The commands for people, and what two of them decide. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

#define ANY_REASON \
	{ "reason", "TEXT", false, "the reason, which is recorded", "操作原因，会被记录" }
#define REGIONS \
	{ "region", "N,…", false, "the regions of a regional manager", "区域经理负责的区域" }
#define DAYS                                                                    \
	{ "days", "N", false, "the token ends after so many days; default: 90", \
	  "令牌的有效天数，默认 90" }
#define SIGN_IN                                                                               \
	{ "sign-in", NULL, false, "for yourself: asks for your password, and needs no token", \
	  "本人操作：输入当前密码，无需令牌" }

const struct command commands_for_people[] = {
	{ .noun = "user",
	  .verb = "list",
	  .en = "List the people of head office",
	  .zh = "列出总部用户",
	  .run = user_list },
	{ .noun = "user",
	  .verb = "add",
	  .positions = { { "NAME", true } },
	  .options = { { "role", "ROLE", false, "as in user role; default: operations",
			 "角色（见 user role），默认为 operations" },
		       REGIONS,
		       DAYS,
		       ANY_REASON },
	  .en = "Add a person, with a role and a token",
	  .zh = "添加用户，指定角色并生成个人令牌",
	  .more_en =
		  "As soon as one person may approve what another proposes, the administrator's token only\n"
		  "manages people.",
	  .more_zh = "一旦有人可以批准另一人的提议，管理员令牌就只能用于管理用户。",
	  .run = user_add },
	{ .noun = "user",
	  .verb = "role",
	  .positions = { { "NAME", true }, { "ROLE", true } },
	  .options = { REGIONS, ANY_REASON },
	  .en = "Give a person another role, or let a disabled one in again",
	  .zh = "更改用户的角色，或重新启用已停用的用户",
	  .more_en = "ROLE is one of these:\n"
		     "\n"
		     "  finance           books, shops, exceptions and cards; proposes\n"
		     "  operations        all but managing people; the only role that approves\n"
		     "  rule_author       rules; proposes\n"
		     "  support           cards and members; proposes\n"
		     "  regional_manager  looks at the shops of the own regions\n"
		     "  auditor           reads all, changes nothing",
	  .more_zh = "ROLE 可以是：\n"
		     "\n"
		     "  finance           财务：账目、门店、异常和会员卡，可提议\n"
		     "  operations        运营：除用户管理外的全部权限，唯一可审批的角色\n"
		     "  rule_author       规则编辑：优惠规则，可提议\n"
		     "  support           客服：会员与卡，可提议\n"
		     "  regional_manager  区域经理：查看本区域的门店\n"
		     "  auditor           审计：可查看全部，不能更改",
	  .run = user_role },
	{ .noun = "user",
	  .verb = "disable",
	  .positions = { { "NAME", true } },
	  .options = { ANY_REASON },
	  .en = "End a person's token, password and sessions at once",
	  .zh = "停用用户，其令牌、密码和登录立即失效",
	  .run = user_disable },
	{ .noun = "user",
	  .verb = "password",
	  .positions = { { "NAME", true } },
	  .options = { SIGN_IN, ANY_REASON },
	  .en = "Set a person's password, which is read from standard input",
	  .zh = "设置用户的密码（从标准输入读取）",
	  .run = user_password },
	{ .noun = "user",
	  .verb = "token",
	  .positions = { { "NAME", true } },
	  .options = { DAYS, SIGN_IN, ANY_REASON },
	  .en = "Give a person a new token; the old one ends",
	  .zh = "换发个人令牌，旧令牌随即失效",
	  .run = user_token },
	{ .noun = "proposal",
	  .verb = "list",
	  .options = { { "all", NULL, false, "the decided ones too", "包括已有结论的" } },
	  .en = "List what waits for a second person",
	  .zh = "列出待审批的提议",
	  .run = proposal_list },
	{ .noun = "proposal",
	  .verb = "show",
	  .positions = { { "ID", true } },
	  .en = "Show a proposal: who, when, from where and why",
	  .zh = "查看提议：何人、何时、何处、为何",
	  .more_en = "To see what proposed rules would change: tribctl rules diff proposal:ID",
	  .more_zh = "查看提议的规则有何改动：tribctl rules diff proposal:ID",
	  .run = proposal_show },
	{ .noun = "proposal",
	  .verb = "approve",
	  .positions = { { "ID", true } },
	  .options = { ANY_REASON },
	  .en = "Approve another person's proposal; exit code 6 if not all is done",
	  .zh = "批准他人的提议；未能全部执行时退出码为 6",
	  .run = proposal_approve },
	{ .noun = "proposal",
	  .verb = "reject",
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Reject a proposal, or take back your own",
	  .zh = "驳回提议，或撤回自己的提议",
	  .run = proposal_reject },
	{ .noun = "log",
	  .verb = "list",
	  .options = { { "user", "NAME", false, "only of this person", "只列出该用户的" },
		       { "days", "N", false, "of the last N days; default: 7",
			 "最近多少天，默认 7" } },
	  .en = "List what people have done, or were refused",
	  .zh = "查看操作日志，包括被拒绝的操作",
	  .more_en =
		  "STATUS is that of HTTP: 200 and 201 done, 202 proposed, 4xx refused. Without one the call\n"
		  "was broken off. -o json also shows what was asked for.",
	  .more_zh =
		  "状态即 HTTP 状态码：200、201 为已执行，202 为已提议，4xx 为被拒绝；为空表示请求曾被中断。\n"
		  "使用 -o json 还可查看请求的内容。",
	  .run = log_list },
	{ .noun = "exception",
	  .verb = "list",
	  .options = { { "all", NULL, false, "the closed ones too", "包括已处理的" } },
	  .en = "List what a person has to decide",
	  .zh = "列出待人工处理的异常",
	  .run = exception_list },
	{ .noun = "exception",
	  .verb = "show",
	  .positions = { { "ID", true } },
	  .en = "Show an exception, what its entry lacks, and what was proposed",
	  .zh = "查看异常的详情、差额与处理提议",
	  .run = exception_show },
	{ .noun = "exception",
	  .verb = "propose",
	  .positions = { { "ID", true }, { "ACTION", true } },
	  .options = { { "to", "LEDGER", false, "the ledger account that bears a write-off",
			 "承担核销金额的科目" },
		       { "through", "ID", false, "all of this box's entries up to that exception",
			 "一并处理这台主机的流水，直到该异常编号为止" },
		       REASON },
	  .en = "Propose how an exception ends, with your own token",
	  .zh = "提议异常的处理办法（须用个人令牌）",
	  .more_en =
		  "ACTION is one of these:\n"
		  "\n"
		  "  judge_anew  book the account's entries in order, up to the first that still fails\n"
		  "  write_off   book this entry as the shop made it, then judge the others anew. What it\n"
		  "              lacks goes --to chain_loss, receivable, promotion_cost or rounding\n"
		  "  refund      pay back what store refund has noted\n"
		  "  discard     leave out an entry of a revoked box\n"
		  "  close       for an exception that holds no entry",
	  .more_zh =
		  "ACTION 可以是：\n"
		  "\n"
		  "  judge_anew  重新审核：该账户的流水按顺序入账，遇到仍不通过的即停止\n"
		  "  write_off   核销：本条按门店所记入账，其余重新审核。差额计入 --to 指定的科目：\n"
		  "              chain_loss、receivable、promotion_cost 或 rounding\n"
		  "  refund      退还 store refund 登记的充值\n"
		  "  discard     作废已吊销主机的流水\n"
		  "  close       关闭：用于没有待入账流水的异常",
	  .run = exception_propose },
	{ .noun = "exception",
	  .verb = "approve",
	  .positions = { { "ID", true } },
	  .options = { { "proposal", "N", false, "only if this is the one that waits",
			 "仅当待批的是该编号的提议时才批准" } },
	  .en = "Approve another person's proposal; exit code 6 if entries stay unbooked",
	  .zh = "批准他人的提议；仍有流水未入账时退出码为 6",
	  .run = exception_approve },
	{ .noun = "exception",
	  .verb = "reject",
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Reject the proposal for an exception, or take back your own",
	  .zh = "驳回异常的处理提议，或撤回自己的提议",
	  .run = exception_reject },
	{ .noun = NULL },
};
