/* `tribctl staff`: keeps each store's employees for its counter, and issues managers' codes. */
#include <stdlib.h>
#include <string.h>

#include "common/io/staff.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define EMPLOYEE                       \
	{                              \
		{ "STORE", true },     \
		{                      \
			"NUMBER", true \
		}                      \
	}
#define NAME_OPTION(is_required) { "name", "NAME", is_required, "the employee's name", "员工姓名" }
#define RIGHTS_OPTION(is_required)                                                      \
	{ "rights", "LIST", is_required, "rights separated by commas, or all, or none", \
	  "权限，以逗号分隔；也可写 all 或 none" }

static const char *staff_path(const struct args *args, const char *verb, char ret[PATH_BYTES])
{
	char rest[PATH_BYTES], segment[PATH_BYTES / 2];

	if (verb == NULL)
		return client_path("/v1/stores", args->positions[0], "/staff", ret);
	snprintf(rest, sizeof(rest), "/staff/%s/%s", client_segment(args->positions[1], segment),
		 verb);
	return client_path("/v1/stores", args->positions[0], rest, ret);
}

/* Read --rights as a new array into *ret, or NULL if the option is absent. */
static int read_rights(const struct args *args, json_t **ret)
{
	const char *at = args_value(args, "rights");
	unsigned rights = 0;

	*ret = NULL;
	if (at == NULL)
		return EXIT_OK;
	do {
		size_t len = strcspn(at, ",");
		char word[32];

		snprintf(word, sizeof(word), "%.*s", (int)len, at);
		if (strcmp(word, "all") == 0)
			rights = ~0u;
		else if (staff_right_parse(word) != 0)
			rights |= staff_right_parse(word);
		else if (strcmp(word, "none") != 0)
			return say_usage(
				args->name,
				T("'%s' is no right; choose from sell, top_up, refund, "
				  "change_price, stock and manage",
				  "没有“%s”这项权限；可选 sell、top_up、refund、change_price、stock、manage"),
				word);
		at += len;
	} while (*at++ == ',');
	*ret = staff_rights_json(rights);
	return EXIT_OK;
}

static int staff_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "GET", staff_path(args, NULL, path), NULL);
}

static int staff_log(struct ctl *ctl, const struct args *args)
{
	/* Other commands use these fields with other meanings. Tables leave out those without a title. */
	static const char *const titles[][2] = {
		{ "kind", "staff.kind" },
		{ "detail", "staff.detail" },
		{ "approved_by_name", "staff.approver" },
		{ "approved_by", NULL },
		{ "colleague", NULL },
		{ "received_at", NULL },
	};
	char path[PATH_BYTES] = "/v1/staff-events?limit=1000";
	json_t *rows;
	int r;

	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "staff", args_value(args, "staff"));
	options_add_filter(path, "kind", args_value(args, "kind"));
	if (!options_add_range(args, path))
		return EXIT_USAGE;
	rows = json_array();
	r = answer_gather(ctl, path, rows);
	for (size_t i = 0; i < sizeof(titles) / sizeof(titles[0]); i++)
		answer_retitle_all(ctl, rows, titles[i][0], titles[i][1]);
	return answer_finish(ctl, r, rows);
}

/* Add the employee if verb is NULL, and otherwise call that verb of theirs. */
static int send_change(struct ctl *ctl, const struct args *args, const char *verb)
{
	char path[PATH_BYTES];
	json_t *rights;
	int r = read_rights(args, &rights);

	if (r != EXIT_OK)
		return r;
	return answer_print(ctl, TARGET_HQ, "POST", staff_path(args, verb, path),
			    json_pack("{s:s*, s:s*, s:o*, s:s}", "staff",
				      verb == NULL ? args->positions[1] : NULL, "name",
				      args_value(args, "name"), "rights", rights, "reason",
				      args_value(args, "reason")));
}

static int staff_add(struct ctl *ctl, const struct args *args)
{
	return send_change(ctl, args, NULL);
}

static int staff_set(struct ctl *ctl, const struct args *args)
{
	if (!args_has(args, "name") && !args_has(args, "rights"))
		return say_usage(args->name,
				 T("give --name or --rights", "请给出 --name 或 --rights"));
	return send_change(ctl, args, "settings");
}

static int staff_disable(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "POST", staff_path(args, "disable", path),
			    json_pack("{s:s}", "reason", args_value(args, "reason")));
}

static int staff_code(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", staff_path(args, "code", path),
			   json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	if (ctl->format == FORMAT_TABLE)
		answer_retitle(ctl, answer, "code", "staff_code");
	return answer_finish_change(ctl, r, answer);
}

const struct command staff_commands[] = {
	{ .verb = { "list", staff_list },
	  .positions = { { "STORE", true } },
	  .en = "List a store's employees, with their rights at the counter",
	  .zh = "列出门店的员工及其在收银端的权限" },
	{ .verb = { "log", staff_log },
	  .options = { { "store", "CODE", false, "only this store", "只列出这家门店" },
		       { "staff", "NUMBER", false, "only this employee", "只列出这名员工" },
		       { "kind", "KIND", false, "only this kind, such as pin_wrong",
			 "只列出这类操作，如 pin_wrong" },
		       { "from", "DAY", false, "the first business day; default: two weeks ago",
			 "起始营业日，默认两周前" },
		       { "to", "DAY", false, "the last business day", "截止营业日" } },
	  .en = "List sign-ins and sensitive acts at counters and reception pages",
	  .zh = "列出收银端和门店前台的登录及敏感操作" },
	{ .verb = { "add", staff_add },
	  .positions = EMPLOYEE,
	  .options = { NAME_OPTION(true), RIGHTS_OPTION(true), REASON },
	  .en = "Add an employee to a store, or enable a disabled one again",
	  .zh = "为门店添加员工，或重新启用已停用的员工",
	  .more_en =
		  "The rights are sell, top_up, refund, change_price, stock and manage; none includes another.\n"
		  "The employee has no PIN yet. A manager gets one by staff code, and lets the others choose\n"
		  "theirs at the counter.",
	  .more_zh =
		  "权限有 sell（收银）、top_up（充值）、refund（退款）、change_price（改价）、stock（库存）\n"
		  "和 manage（店长），互不包含。新员工还没有密码：店长凭 staff code 生成的店长码设置，\n"
		  "其他员工由店长在收银端协助设置。" },
	{ .verb = { "set", staff_set },
	  .positions = EMPLOYEE,
	  .options = { NAME_OPTION(false), RIGHTS_OPTION(false), REASON },
	  .en = "Change an employee's name, or replace their rights",
	  .zh = "修改员工的姓名或权限",
	  .more_en =
		  "An employee who gains the right manage loses their PIN, and needs a staff code.",
	  .more_zh = "员工获得 manage 权限后，原密码失效，须凭店长码重新设置。" },
	{ .verb = { "disable", staff_disable },
	  .positions = EMPLOYEE,
	  .options = { REASON },
	  .en = "Disable an employee, which also ends their session",
	  .zh = "停用员工，其登录随即失效",
	  .more_en = "A store that is offline learns of it when it is online again.",
	  .more_zh = "离线门店在恢复联网后生效。" },
	{ .verb = { "code", staff_code },
	  .positions = EMPLOYEE,
	  .options = { REASON },
	  .en = "Make a code with which a manager pairs a browser and sets a PIN",
	  .zh = "生成店长码，供店长配对浏览器并设置密码",
	  .more_en =
		  "The code works once, within 7 days, and replaces the manager's earlier code. With dual\n"
		  "approval the command first makes a proposal; repeat it within a day of the approval.",
	  .more_zh =
		  "店长码 7 天内有效，只能使用一次，此前的店长码随之失效。启用双人审批时，命令先提交申请；\n"
		  "批准后请在一天内再执行一次。" },
	{ 0 },
};
