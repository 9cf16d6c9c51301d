/* `tribctl exception`: resolves, with dual approval, the cases that HQ cannot decide itself. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/words.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

/* The facts of an exception's evidence that are fen, and those that have the unit of its quota. */
static const char *const money_facts[] = { "amount",    "paid",     "principal",  "bonus",
					   "value",     "refunded", "came_back",  "overpaid",
					   "underpaid", "granted",  "away_limit", "principal_due",
					   "bonus_due", NULL };
static const char *const quota_facts[] = { "limit", "used", "highest_used", NULL };

static bool is_among(const char *name, const char *const *names)
{
	while (*names != NULL && strcmp(*names, name) != 0)
		names++;
	return *names != NULL;
}

/* Write the JSON of the fact `issuers` as "0101: 50.00; 0102: 7.50". Returns a new reference. */
static json_t *issuers_in_yuan(const char *text)
{
	json_t *issuers = json_loads(text, 0, NULL), *issuer;
	char list[512] = "", yuan[TEXT_YUAN_BYTES];
	size_t i;

	json_array_foreach(issuers, i, issuer)
	{
		size_t len = strlen(list);

		snprintf(list + len, sizeof(list) - len, "%s%s: %s", i > 0 ? "; " : "",
			 json_text(issuer, "store"),
			 text_yuan(answer_number(issuer, "granted"), yuan));
	}
	json_decref(issuers);
	return json_string(list);
}

/* HQ sends each fact as a name and a text, so no column can say which of them are money or codes. */
static void tidy_evidence(json_t *evidence)
{
	bool is_quota_money = false;
	json_t *fact;
	size_t i;

	json_array_foreach(evidence, i, fact)
	{
		if (strcmp(json_text(fact, "name"), "unit") != 0 ||
		    strcmp(json_text(fact, "value"), "fen") != 0)
			continue;
		is_quota_money = true;
		(void)json_object_set_new(fact, "value", json_string(T("yuan", "元")));
	}
	json_array_foreach(evidence, i, fact)
	{
		const char *name = json_text(fact, "name"), *text = json_text(fact, "value");
		char yuan[TEXT_YUAN_BYTES], *end;
		long long fen = strtoll(text, &end, 10);

		if (strcmp(name, "issuers") == 0)
			(void)json_object_set_new(fact, "value", issuers_in_yuan(text));
		else if (strcmp(name, "detail") == 0)
			(void)json_object_set_new(
				fact, "value",
				json_string(word("failure", text, text_lang() == LANG_ZH)));
		else if (end > text && *end == '\0' &&
			 (is_among(name, money_facts) ||
			  (is_quota_money && is_among(name, quota_facts))))
			(void)json_object_set_new(fact, "value", json_string(text_yuan(fen, yuan)));
	}
}

static void tidy_exception(const struct ctl *ctl, json_t *e)
{
	const json_t *proposals = json_object_get(e, "proposals");

	if (ctl->format == FORMAT_TABLE || ctl->format == FORMAT_XLSX)
		tidy_evidence(json_object_get(e, "evidence"));
	answer_retitle_all(ctl, json_object_get(e, "evidence"), "name", "fact");
	answer_retitle(ctl, e, "id", "exception");
	answer_retitle(ctl, e, "state", "progress");
	answer_retitle(ctl, e, "opened_at", "at");
	for (size_t i = 0; i < json_array_size(proposals); i++) {
		answer_retitle(ctl, json_array_get(proposals, i), "subject", NULL);
		answer_retitle(ctl, json_array_get(proposals, i), "about", NULL);
		answer_retitle(ctl, json_array_get(proposals, i), "lacks", NULL);
		answer_retitle(ctl, json_array_get(proposals, i), "packages", NULL);
		answer_tidy_proposal(ctl, json_array_get(proposals, i));
	}
}

static int exception_list(struct ctl *ctl, const struct args *args)
{
	json_t *all = json_array();
	int r = answer_gather(ctl,
			      args_has(args, "all") ? "/v1/exceptions?state=all" :
						      "/v1/exceptions?state=open",
			      all);

	for (size_t i = 0; i < json_array_size(all); i++)
		tidy_exception(ctl, json_array_get(all, i));
	answer_retitle_all(ctl, all, "proposals", NULL); /* a cell cannot hold them */
	return answer_finish(ctl, r, all);
}

static int fetch(const struct ctl *ctl, const struct args *args, json_t **ret)
{
	char path[PATH_BYTES];
	int64_t id;

	if (args_int(args, "ID", args->positions[0], 1, INT64_MAX, &id) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/exceptions/%lld", (long long)id);
	return client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
}

static int exception_show(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = fetch(ctl, args, &answer);

	tidy_exception(ctl, answer);
	return answer_finish(ctl, r, answer);
}

static int exception_propose(struct ctl *ctl, const struct args *args)
{
	const char *action = args->positions[1], *to = args_value(args, "to");
	json_t *answer = NULL;
	int64_t id, through = 0;
	int r;

	if (args_int(args, "ID", args->positions[0], 1, INT64_MAX, &id) != EXIT_OK ||
	    args_option_int(args, "through", id, INT64_MAX, &through) != EXIT_OK)
		return EXIT_USAGE;
	if ((strcmp(action, "write_off") == 0) != (to != NULL))
		return say_usage(args->name,
				 T("write_off needs --to, and no other action takes it",
				   "write_off 必须给出 --to，其他处理办法不能使用该选项"));
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/proposals",
		       json_pack("{s:{s:s, s:I}, s:s, s:s*, s:o*, s:s}", "subject", "kind",
				 "exception", "id", (json_int_t)id, "action", action,
				 "ledger_account", to, "through",
				 through != 0 ? json_integer(through) : NULL, "reason",
				 args_value(args, "reason")),
		       &answer);
	if (answer_is_waiting(answer))
		(void)json_object_set_new(
			answer, "command",
			json_sprintf("tribctl exception approve %lld --proposal %lld",
				     (long long)id, answer_number(answer, "id")));
	return answer_finish_proposal(ctl, r, answer);
}

/* Decide the proposal that waits for the exception, which must be `only` unless that is 0. */
static int decide(const struct ctl *ctl, const struct args *args, int64_t only, const char *verb,
		  const char *reason, json_t **ret)
{
	char path[PATH_BYTES] = "";
	json_t *e = NULL;
	int r = fetch(ctl, args, &e);
	const json_t *proposals = json_object_get(e, "proposals");

	for (size_t i = 0; i < json_array_size(proposals); i++) {
		const json_t *p = json_array_get(proposals, i);

		if (strcmp(json_text(p, "state"), "waiting") == 0 &&
		    (only == 0 || only == answer_number(p, "id")))
			snprintf(path, sizeof(path), "/v1/proposals/%lld/%s",
				 answer_number(p, "id"), verb);
	}
	json_decref(e);
	if (r != EXIT_OK)
		return r;
	if (path[0] == '\0')
		return say_failed(T("no such proposal waits; see tribctl exception show %s",
				    "没有这样的待批申请，请查看 tribctl exception show %s"),
				  args->positions[0]);
	return client_ask(ctl, TARGET_HQ, "POST", path, json_pack("{s:s*}", "reason", reason), ret);
}

static int exception_approve(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int64_t only = 0;
	int r = args_option_int(args, "proposal", 1, INT64_MAX, &only);

	if (r == EXIT_OK)
		r = decide(ctl, args, only, "approve", NULL, &answer);
	return answer_finish_proposal(ctl, r, answer);
}

static int exception_reject(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = decide(ctl, args, 0, "reject", args_value(args, "reason"), &answer);

	return answer_finish_proposal(ctl, r, answer);
}

const struct command exception_commands[] = {
	{ .verb = { "list", exception_list },
	  .options = { { "all", NULL, false, "the closed ones too", "包括已处理的" } },
	  .en = "List what a user has to decide",
	  .zh = "列出待人工处理的异常" },
	{ .verb = { "show", exception_show },
	  .positions = { { "ID", true } },
	  .en = "Show an exception, what its entry lacks, and what was proposed",
	  .zh = "查看异常的详情、差额与处理申请" },
	{ .verb = { "propose", exception_propose },
	  .positions = { { "ID", true }, { "ACTION", true } },
	  .options = { { "to", "LEDGER", false, "the ledger account that bears a write-off",
			 "承担核销金额的科目" },
		       { "through", "ID", false, "all of this host's entries up to that exception",
			 "一并处理这台主机的流水，直到该异常编号为止" },
		       REASON },
	  .en = "Propose how an exception ends, with your own token",
	  .zh = "申请异常的处理办法（须用个人令牌）",
	  .more_en =
		  "ACTION is one of these:\n"
		  "\n"
		  "  judge_anew  book the account's entries in order, up to the first that still fails\n"
		  "  write_off   book this entry as the store made it, then judge the others anew. What it\n"
		  "              lacks goes --to chain_loss, receivable, promotion_cost or rounding\n"
		  "  refund      pay back what store refund has noted\n"
		  "  discard     leave out an entry of a revoked host\n"
		  "  close       for an exception that holds no entry",
	  .more_zh =
		  "ACTION 可以是：\n"
		  "\n"
		  "  judge_anew  重新审核：该账户的流水按顺序入账，遇到仍不通过的即停止\n"
		  "  write_off   核销：本条按门店所记入账，其余重新审核。差额计入 --to 指定的科目：\n"
		  "              chain_loss、receivable、promotion_cost 或 rounding\n"
		  "  refund      退还 store refund 登记的充值\n"
		  "  discard     作废已吊销主机的流水\n"
		  "  close       关闭：用于没有待入账流水的异常" },
	{ .verb = { "approve", exception_approve },
	  .positions = { { "ID", true } },
	  .options = { { "proposal", "N", false, "only if this is the one that waits",
			 "仅当待批的是该编号的申请时才批准" } },
	  .en = "Approve another user's proposal; exit code 6 if entries stay unbooked",
	  .zh = "批准他人的申请；仍有流水未入账时退出码为 6" },
	{ .verb = { "reject", exception_reject },
	  .positions = { { "ID", true } },
	  .options = { REASON },
	  .en = "Reject the proposal for an exception, or take back your own",
	  .zh = "驳回异常的处理申请，或撤回自己的申请" },
	{ 0 },
};
