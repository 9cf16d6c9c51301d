/* `tribctl period`: shows months, their open items and their balances, and proposes to close a month. */
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

static int period_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print_months(ctl, "/v1/periods");
}

static int ask_period(const struct ctl *ctl, const struct args *args, json_t **ret)
{
	char path[PATH_BYTES];
	int r = options_check_month(args);

	snprintf(path, sizeof(path), "/v1/periods/%s", args->positions[0]);
	return r != EXIT_OK ? r : client_ask(ctl, TARGET_HQ, "GET", path, NULL, ret);
}

static json_t *row_of(const json_t *x, const char *what, const char *text, json_t *kind)
{
	return json_pack("{s:s, s:O?, s:O?, s:O?, s:O?, s:O?, s:s}", "what", what, "store",
			 json_object_get(x, "store"), "business_day",
			 json_object_get(x, "business_day"), "kind", kind, "count",
			 json_object_get(x, "count"), "amount", json_object_get(x, "amount"),
			 "note", text);
}

static void add_lacks(const json_t *period, json_t *rows)
{
	json_t *x;
	size_t i;

	json_array_foreach(json_object_get(period, "blockers"), i, x)(void) json_array_append_new(
		rows, row_of(x, json_text(x, "kind"),
			     json_text(json_object_get(x, "text"), T("en", "zh")), NULL));
}

static void add_carried(const json_t *period, json_t *rows)
{
	json_t *x;
	size_t i;

	json_array_foreach(json_object_get(period, "carried"), i, x)(void) json_array_append_new(
		rows, row_of(x, "carried",
			     T("It came after its month was closed", "所属月份月结后才到达"),
			     json_object_get(x, "kind")));
}

/* A table shows the note, so it omits the code, which means the same. Takes the rows. */
static int print_rows(const struct ctl *ctl, json_t *rows)
{
	answer_retitle_all(ctl, rows, "what", NULL);
	return answer_finish(ctl, EXIT_OK, rows);
}

static int print_head(const struct ctl *ctl, const json_t *period)
{
	const json_t *closed = json_object_get(period, "closed");

	return answer_finish(ctl, EXIT_OK,
			     json_pack("{s:O, s:O, s:O*, s:O*, s:O*, s:O*, s:O*}", "period",
				       json_object_get(period, "period"), "period_state",
				       json_object_get(period, "state"), "period_closed_at",
				       json_object_get(closed, "at"), "by",
				       json_object_get(closed, "by"), "approved_by",
				       json_object_get(closed, "approved_by"), "reason",
				       json_object_get(closed, "reason"), "hash",
				       json_object_get(closed, "hash")));
}

static int period_show(struct ctl *ctl, const struct args *args)
{
	json_t *period = NULL, *rows;
	int r = ask_period(ctl, args, &period);

	if (r == EXIT_OK && ctl->format == FORMAT_TABLE) {
		r = print_head(ctl, period);
		putchar('\n');
	}
	rows = json_array();
	add_carried(period, rows);
	add_lacks(period, rows);
	json_decref(period);
	if (r != EXIT_OK)
		return answer_finish(ctl, r, rows);
	if (json_array_size(rows) > 0 || ctl->format != FORMAT_TABLE)
		return print_rows(ctl, rows);
	puts(T("Nothing is missing, and nothing came from a closed month.",
	       "没有待处理事项，也没有跨期补记的流水。"));
	json_decref(rows);
	return EXIT_OK;
}

static int period_balances(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = options_check_month(args);

	snprintf(path, sizeof(path), "/v1/periods/%s/balances", args->positions[0]);
	options_add_filter(path, "entity", args->positions[1]);
	if (r == EXIT_OK)
		r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	if (r == EXIT_OK)
		r = answer_print_entities(ctl, answer);
	if (r == EXIT_OK && strcmp(json_text(answer, "state"), "open") == 0)
		answer_warn_of_gaps(answer);
	json_decref(answer);
	return r;
}

static int propose(const struct ctl *ctl, const struct args *args, const char *action,
		   const char *reason, json_t **ret)
{
	return client_ask(ctl, TARGET_HQ, "POST", "/v1/proposals",
			  json_pack("{s:{s:s, s:s}, s:s, s:s}", "subject", "kind", "period", "id",
				    args->positions[0], "action", action, "reason", reason),
			  ret);
}

static int period_close(struct ctl *ctl, const struct args *args)
{
	json_t *period = NULL, *proposal = NULL, *lacks;
	int r = ask_period(ctl, args, &period);

	if (r == EXIT_OK)
		r = propose(ctl, args, "close", args_value(args, "reason"), &proposal);
	lacks = json_array();
	add_lacks(period, lacks);
	json_decref(period);
	if (r == EXIT_OK && ctl->format != FORMAT_TABLE) {
		(void)json_object_set(proposal, "lacks", lacks);
	} else if (r == EXIT_OK && json_array_size(lacks) > 0) {
		puts(T("The month is incomplete. Closing it anyway needs dual approval:\n",
		       "该月还有以下待处理事项，两人同意后仍可月结：\n"));
		r = print_rows(ctl, json_incref(lacks));
		putchar('\n');
	}
	json_decref(lacks);
	return answer_finish_proposal(ctl, r, proposal);
}

/* HQ always rejects this proposal, and its error message explains what to do instead. */
static int period_reopen(struct ctl *ctl, const struct args *args)
{
	json_t *proposal = NULL;
	int r = options_check_month(args);

	if (r == EXIT_OK)
		r = propose(ctl, args, "reopen", "period reopen", &proposal);
	return answer_finish_proposal(ctl, r, proposal);
}

const struct command period_commands[] = {
	{ .verb = { "list", period_list },
	  .en = "List the months, and who has closed them",
	  .zh = "列出各月及其月结经办人" },
	{ .verb = { "show", period_show },
	  .positions = { { "MONTH", true } },
	  .en = "Show what came into a month from closed ones, and what is missing in it",
	  .zh = "查看某月的跨期补记流水和待处理事项",
	  .more_en =
		  "MONTH is written as 2026-12. A closed month shows what lacked when it was closed.",
	  .more_zh = "MONTH 的写法如 2026-12。已月结的月份显示月结当时的待处理事项。" },
	{ .verb = { "balances", period_balances },
	  .positions = { { "MONTH", true }, { "ENTITY", false } },
	  .en = "Show each legal entity's assets and liabilities at the end of a month",
	  .zh = "查看各法人主体某月末的资产负债" },
	{ .verb = { "close", period_close },
	  .positions = { { "MONTH", true } },
	  .options = { REASON },
	  .en = "List what is missing in a month, and propose to close it for ever",
	  .zh = "列出某月的待处理事项，并申请月结（不可撤销）",
	  .more_en = "Another user approves it. Later entries post into the open month.",
	  .more_zh = "须由另一人批准。此后到达的流水记入未月结的月份。" },
	{ .verb = { "reopen", period_reopen },
	  .positions = { { "MONTH", true } },
	  .en = "Say how to correct a closed month, which is never reopened",
	  .zh = "说明如何更正已月结的月份（不支持反月结）" },
	{ 0 },
};
