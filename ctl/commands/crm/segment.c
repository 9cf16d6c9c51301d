/* `tribctl segment`: members' stages, risks and tags, and the segments that select by them. */
#include <stdlib.h>
#include <string.h>

#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"
#include "installed_docs.h"

/* Print a list that may be incomplete while trib-crm loads. */
static int print_counts(const struct ctl *ctl, const char *path)
{
	json_t *answer = NULL, *row;
	int r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	size_t i;

	if (json_is_true(json_object_get(answer, "is_loading")))
		fputs(T("trib-crm is still reading the books, so these counts may be incomplete.\n",
			"trib-crm 仍在读取账目，以下人数可能不完整。\n"),
		      stderr);
	if (ctl->format == FORMAT_JSON || r != EXIT_OK)
		return answer_finish(ctl, r, answer);
	json_array_foreach(json_object_get(answer, "items"), i, row)
	{
		char *text = json_dumps(json_object_get(row, "conditions"),
					JSON_COMPACT | JSON_REAL_PRECISION(15));

		if (text != NULL)
			(void)json_object_set_new(row, "conditions", json_string(text));
		free(text);
	}
	r = answer_finish(ctl, r, json_incref(json_object_get(answer, "items")));
	json_decref(answer);
	return r;
}

static int segment_stages(struct ctl *ctl, const struct args *args)
{
	(void)args;
	ctl->totals = "member_count big_count dormant_count";
	return print_counts(ctl, "/v1/crm/stages");
}

static int segment_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return print_counts(ctl, "/v1/crm/segments");
}

static int segment_predictions(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/crm/predictions", NULL);
}

/* Post the body with the conditions that `text` has. Takes body. */
static int post_conditions(const struct ctl *ctl, const struct args *args, const char *path,
			   const char *text, json_t *body)
{
	json_t *conditions = json_loads(text, JSON_REJECT_DUPLICATES, NULL), *answer = NULL;
	int r;

	if (json_object_set_new(body, "conditions", conditions) != 0) {
		json_decref(body);
		return say_usage(
			args->name,
			T("CONDITIONS must be a JSON object, as in '{\"stage\": [\"at_risk\"]}'",
			  "CONDITIONS 须为 JSON 对象，如 '{\"stage\": [\"at_risk\"]}'"));
	}
	r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);
	if (ctl->format != FORMAT_JSON)
		(void)json_object_del(answer, "conditions");
	return answer_finish(ctl, r, answer);
}

static int segment_count(struct ctl *ctl, const struct args *args)
{
	return post_conditions(ctl, args, "/v1/crm/segment-counts", args->positions[0],
			       json_object());
}

static int segment_save(struct ctl *ctl, const struct args *args)
{
	return post_conditions(ctl, args, "/v1/crm/segments", args->positions[1],
			       json_pack("{s:s}", "name", args->positions[0]));
}

static int segment_remove(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path("/v1/crm/segments", args->positions[0], "/remove", path),
			    json_object());
}

static int segment_member(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	int r = find_account(ctl, args, account);

	if (r != EXIT_OK)
		return r;
	return answer_print(ctl, TARGET_HQ, "GET",
			    client_path("/v1/crm/accounts", account, "", path), NULL);
}

static int segment_tag(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	bool is_added = args_has(args, "add");
	const char *verb = is_added ? "add" : "remove";
	int r;

	if (is_added == args_has(args, "remove"))
		return say_usage(args->name, T("give either --add or --remove",
					       "--add 和 --remove 须给出且只能给出一个"));
	r = find_account(ctl, args, account);
	if (r != EXIT_OK)
		return r;
	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path("/v1/crm/accounts", account, "/tags", path),
			    json_pack("{s:[s]}", verb, args_value(args, verb)));
}

#define CONDITIONS_EN                                                                                       \
	"CONDITIONS is a JSON object, such as '{\"stage\": [\"at_risk\"], \"spend\": {\"min\": 20000}}'.\n" \
	"Its money is in fen. All conditions are in\n" DOCS "guides/owner/segments.md"
#define CONDITIONS_ZH                                                                               \
	"CONDITIONS 是 JSON 对象，如 '{\"stage\": [\"at_risk\"], \"spend\": {\"min\": 20000}}'。\n" \
	"其中金额的单位是分。全部条件见\n" DOCS "guides/owner/segments.zh-CN.md"

const struct command segment_commands[] = {
	{ .verb = { "stages", segment_stages },
	  .en = "Count the members in each stage",
	  .zh = "统计各阶段的会员人数" },
	{ .verb = { "count", segment_count },
	  .positions = { { "CONDITIONS", true } },
	  .en = "Count the members who meet some conditions",
	  .zh = "统计符合条件的会员人数",
	  .more_en = CONDITIONS_EN,
	  .more_zh = CONDITIONS_ZH },
	{ .verb = { "save", segment_save },
	  .positions = { { "NAME", true }, { "CONDITIONS", true } },
	  .en = "Save a segment, or replace the one with this name",
	  .zh = "保存一个分群，同名的会被替换",
	  .more_en = CONDITIONS_EN,
	  .more_zh = CONDITIONS_ZH },
	{ .verb = { "list", segment_list },
	  .en = "List the saved segments, with their present counts",
	  .zh = "列出已保存的分群及当前人数" },
	{ .verb = { "remove", segment_remove },
	  .positions = { { "ID", true } },
	  .en = "Remove a saved segment",
	  .zh = "删除已保存的分群" },
	{ .verb = { "member", segment_member },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE },
	  .en = "Show a member's stage, risk and tags",
	  .zh = "查看会员的阶段、流失风险和标签" },
	{ .verb = { "tag", segment_tag },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "add", "TAG", false, "add this tag", "添加此标签" },
		       { "remove", "TAG", false, "remove this tag", "移除此标签" } },
	  .en = "Add or remove a member's tag",
	  .zh = "为会员添加或移除标签" },
	{ .verb = { "predictions", segment_predictions },
	  .en = "Compare each month's risks with what happened",
	  .zh = "对比每月预测的流失风险与实际情况" },
	{ 0 },
};
