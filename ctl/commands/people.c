/* The commands for people, and what two of them decide. */
#include "ctl/commands.h"
#include "ctl/commands/groups.h"

const struct command commands_for_people[] = {
	{ .noun = "user",
	  .verb = "add",
	  .positions = { { "NAME", true } },
	  .en = "Give a person a token with which to read, propose and approve",
	  .zh = "添加用户并生成个人令牌，用于查看、提议和批准",
	  .run = user_add },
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
