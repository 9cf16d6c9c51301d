/* `tribctl ticket`: members' feedback and complaints, and their answers to surveys. */
#include "common/io/json_text.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static void retitle(const struct ctl *ctl, json_t *ticket)
{
	answer_retitle(ctl, ticket, "kind", "ticket.kind");
	answer_retitle(ctl, ticket, "state", "ticket.state");
}

/* A table has only each ticket's first message. */
static int ticket_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/tickets?limit=100";
	json_t *items = json_array(), *ticket;
	size_t i;
	int r;

	options_add_filter(path, "state", args_value(args, "state"));
	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "account", args_value(args, "account"));
	r = answer_gather(ctl, path, items);
	json_array_foreach(items, i, ticket)
	{
		json_t *first = json_array_get(json_object_get(ticket, "messages"), 0);

		if (ctl->format != FORMAT_JSON)
			(void)json_object_set_new(ticket, "ticket.text",
						  json_string(json_text(first, "text")));
		answer_retitle(ctl, ticket, "messages", NULL);
		answer_retitle(ctl, ticket, "waits_since", NULL);
		retitle(ctl, ticket);
	}
	return answer_finish(ctl, r, items);
}

static int ticket_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET",
			   client_path("/v1/crm/tickets", args->positions[0], "", path), NULL,
			   &answer);

	retitle(ctl, answer);
	answer_retitle_all(ctl, json_object_get(answer, "messages"), "text", "ticket.text");
	return answer_finish(ctl, r, answer);
}

/* Takes body. */
static int change(const struct ctl *ctl, const struct args *args, const char *verb, json_t *body)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path("/v1/crm/tickets", args->positions[0], verb, path), body);
}

static int ticket_reply(struct ctl *ctl, const struct args *args)
{
	json_t *text = input_read_line(args_value(args, "text-file"));

	return text == NULL ? EXIT_FAILED :
			      change(ctl, args, "/replies", json_pack("{s:o}", "text", text));
}

static int ticket_take(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, "/take", json_object());
}

static int ticket_close(struct ctl *ctl, const struct args *args)
{
	return change(ctl, args, "/close", json_object());
}

static int ticket_scores(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/survey-scores";

	options_add_filter(path, "days", args_value(args, "days"));
	return answer_print(ctl, TARGET_HQ, "GET", path, NULL);
}

const struct command ticket_commands[] = {
	{ .verb = { "list", ticket_list },
	  .options = { { "state", "STATE", false, "only open, answered or closed ones",
			 "只列出 open（待回复）、answered（已回复）或 closed（已关闭）的" },
		       { "store", "CODE", false, "only about this store", "只列出该门店的" },
		       { "account", "ACCOUNT", false, "only of this account", "只列出该账户的" } },
	  .en = "List members' feedback and complaints, the newest first",
	  .zh = "列出会员的意见和投诉，最新的在前" },
	{ .verb = { "show", ticket_show },
	  .positions = { { "ID", true } },
	  .en = "Show a ticket with all its messages",
	  .zh = "查看工单及全部往来内容" },
	{ .verb = { "reply", ticket_reply },
	  .positions = { { "ID", true } },
	  .options = { { "text-file", "FILE", true, "read the reply from FILE; - is stdin",
			 "从文件读取回复，- 为标准输入" } },
	  .en = "Reply to a ticket; the member reads it on the member's page",
	  .zh = "回复工单，会员可在会员中心查看" },
	{ .verb = { "take", ticket_take },
	  .positions = { { "ID", true } },
	  .en = "Become a ticket's owner",
	  .zh = "认领工单" },
	{ .verb = { "close", ticket_close },
	  .positions = { { "ID", true } },
	  .en = "Close a ticket for good",
	  .zh = "关闭工单，此后不能再回复" },
	{ .verb = { "scores", ticket_scores },
	  .options = { { "days", "N", false, "about the sales of the last N days; default 30",
			 "统计最近 N 天的消费，默认 30" } },
	  .en = "Show each store's share of satisfied members in surveys",
	  .zh = "查看各门店的满意率" },
	{ 0 },
};
