/* `tribctl appointment`: stores' calendars, and members' appointments. */
#include <stdlib.h>

#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define CALENDAR_MAX_BYTES 60000

/* Time off has no service, so a table shows that word there. */
static void name_time_off(const struct ctl *ctl, json_t *item)
{
	if (ctl->format == FORMAT_TABLE && json_is_null(json_object_get(item, "service")))
		(void)json_object_set_new(item, "service",
					  json_string(T("(time off)", "（休假）")));
}

/* Print an appointment, or the list that the answer has under this name. Takes the answer. */
static int finish(const struct ctl *ctl, int r, json_t *answer, const char *list)
{
	static const char *const titles[][2] = { { "id", "appointment" },
						 { "starts_at", "appointment.starts_at" },
						 { "ends_at", "appointment.ends_at" },
						 { "state", "appointment_state" } };
	json_t *shown = json_incref(list != NULL ? json_object_get(answer, list) : answer);

	name_time_off(ctl, shown);
	for (size_t i = 0; i < json_array_size(shown); i++)
		name_time_off(ctl, json_array_get(shown, i));
	for (size_t i = 0; i < sizeof(titles) / sizeof(titles[0]); i++) {
		if (list != NULL)
			answer_retitle_all(ctl, shown, titles[i][0], titles[i][1]);
		else
			answer_retitle(ctl, shown, titles[i][0], titles[i][1]);
	}
	json_decref(answer);
	return answer_finish(ctl, r, shown);
}

static int ask_calendar(const struct ctl *ctl, const struct args *args, json_t *body, json_t **ret)
{
	char path[PATH_BYTES];

	return client_ask(ctl, TARGET_HQ, body != NULL ? "POST" : "GET",
			  client_path("/v1/crm/calendars", args->positions[0], "", path), body,
			  ret);
}

static int appointment_calendar(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask_calendar(ctl, args, NULL, &answer);

	ctl->format = FORMAT_JSON;
	return finish(ctl, r, answer, "calendar");
}

static int appointment_conflicts(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = ask_calendar(ctl, args, NULL, &answer);

	return finish(ctl, r, answer, "conflicts");
}

static int appointment_save_calendar(struct ctl *ctl, const struct args *args)
{
	json_t *calendar, *answer = NULL;
	json_error_t error;
	size_t len;
	char *text = input_read(args->positions[1], CALENDAR_MAX_BYTES, &len);
	int r;

	if (text == NULL)
		return EXIT_FAILED;
	calendar = json_loadb(text, len, JSON_REJECT_DUPLICATES, &error);
	free(text);
	if (calendar == NULL)
		return say_failed(T("%s:%d: this is no valid JSON: %s",
				    "%s:%d：不是有效的 JSON：%s"),
				  args->positions[1], error.line, error.text);
	r = ask_calendar(ctl, args, calendar, &answer);
	if (r == EXIT_OK)
		say(T("saved; appointments that no longer fit, and stay booked: %zu",
		      "已保存。%zu 个预约与新设置冲突，均未取消"),
		    json_array_size(json_object_get(answer, "conflicts")));
	if (ctl->format == FORMAT_TABLE &&
	    json_array_size(json_object_get(answer, "conflicts")) == 0) {
		json_decref(answer);
		return r;
	}
	return finish(ctl, r, answer, "conflicts");
}

static int appointment_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/appointments";
	json_t *answer = NULL;
	int r;

	if (args_has(args, "store") == args_has(args, "account"))
		return say_usage(args->name, T("give one of --store and --account",
					       "请在 --store 和 --account 中选用一个"));
	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "day", args_value(args, "day"));
	options_add_filter(path, "account", args_value(args, "account"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	return finish(ctl, r, answer, "items");
}

static int appointment_book(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES] = "/v1/crm/walk-in-bookings";
	json_t *answer = NULL;
	int r;

	if (!args_has(args, "walk-in")) {
		r = find_account(ctl, args, account);
		if (r != EXIT_OK)
			return r;
		client_path("/v1/crm/accounts", account, "/bookings", path);
	} else if (args->positions[0] != NULL || args_has(args, "card-file")) {
		return say_usage(args->name, T("give a member or --walk-in, not both",
					       "会员和 --walk-in 只能选用一个"));
	}
	r = client_ask(ctl, TARGET_HQ, "POST", path,
		       json_pack("{s:s, s:s, s:s, s:s, s:s*, s:s*}", "store",
				 args_value(args, "store"), "service", args_value(args, "service"),
				 "day", args_value(args, "day"), "time", args_value(args, "time"),
				 "resource", args_value(args, "resource"), "note",
				 args_value(args, "walk-in")),
		       &answer);
	return finish(ctl, r, answer, NULL);
}

static int appointment_time_off(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/crm/time-off",
			   json_pack("{s:s, s:s, s:s, s:s*, s:s*, s:s*, s:s*}", "store",
				     args_value(args, "store"), "resource",
				     args_value(args, "resource"), "day", args_value(args, "day"),
				     "time", args_value(args, "time"), "last_day",
				     args_value(args, "last-day"), "until",
				     args_value(args, "until"), "note", args_value(args, "note")),
			   &answer);

	return finish(ctl, r, answer, NULL);
}

static int appointment_mark(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST",
			   client_path("/v1/crm/appointments", args->positions[0], "/mark", path),
			   json_pack("{s:s}", "state", args->positions[1]), &answer);

	return finish(ctl, r, answer, NULL);
}

static int appointment_lift_flag(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	int r = find_account(ctl, args, account);

	if (r != EXIT_OK)
		return r;
	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path("/v1/crm/accounts", account, "/lift-flag", path),
			    json_object());
}

const struct command appointment_commands[] = {
	{ .verb = { "calendar", appointment_calendar },
	  .positions = { { "CODE", true } },
	  .en = "Print a store's services, resources and hours as JSON",
	  .zh = "以 JSON 显示门店的预约设置" },
	{ .verb = { "save-calendar", appointment_save_calendar },
	  .positions = { { "CODE", true }, { "FILE", true } },
	  .en = "Replace a store's calendar by a JSON file",
	  .zh = "用 JSON 文件替换门店的预约设置",
	  .more_en = "It lists the appointments that no longer fit, and cancels none.",
	  .more_zh = "与新设置冲突的预约会被列出，但不会被取消。" },
	{ .verb = { "conflicts", appointment_conflicts },
	  .positions = { { "CODE", true } },
	  .en = "List the appointments that do not fit a store's calendar",
	  .zh = "列出与门店预约设置冲突的预约" },
	{ .verb = { "list", appointment_list },
	  .options = { { "store", "CODE", false, "those of this store", "列出该门店的" },
		       { "day", "DAY", false, "with --store; default: today",
			 "与 --store 连用，默认今天" },
		       { "account", "ACCOUNT", false, "those of this member", "列出该会员的" } },
	  .en = "List the appointments of a store's day, or of a member",
	  .zh = "列出门店某一天或某位会员的预约" },
	{ .verb = { "book", appointment_book },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "store", "CODE", true, "in this store", "预约的门店" },
		       { "service", "NAME", true, "this service", "预约的项目" },
		       { "day", "DAY", true, "on this day", "预约的日期" },
		       { "time", "HH:MM", true, "at this time", "开始时间" },
		       { "resource", "NAME", false, "with this employee or room; default: any",
			 "指定员工或房间，默认不指定" },
		       { "walk-in", "NAME", false, "for this customer, who is no member",
			 "为这位散客预约" } },
	  .en = "Book an appointment for a member or a walk-in",
	  .zh = "为会员或散客预约" },
	{ .verb = { "time-off", appointment_time_off },
	  .options = { { "store", "CODE", true, "in this store", "所在门店" },
		       { "resource", "NAME", true, "of this employee or room", "员工或房间" },
		       { "day", "DAY", true, "from this day", "开始日期" },
		       { "time", "HH:MM", false, "from this time; default: 00:00",
			 "开始时间，默认 00:00" },
		       { "last-day", "DAY", false, "to this day; default: the first",
			 "结束日期，默认当天" },
		       { "until", "HH:MM", false, "to this time; default: 24:00",
			 "结束时间，默认 24:00" },
		       { "note", "TEXT", false, "what the store's staff read",
			 "给门店员工看的备注" } },
	  .en = "Keep an employee or room from being booked",
	  .zh = "登记休假，期间不接受预约",
	  .more_en = "If appointments are in the way, it lists them and changes nothing.\n"
		     "To take time off back, mark it as cancelled.",
	  .more_zh =
		  "与已有预约冲突时只列出预约，不做任何修改。\n撤销休假：将其登记为 cancelled。" },
	{ .verb = { "mark", appointment_mark },
	  .positions = { { "ID", true }, { "STATE", true } },
	  .en = "Mark an appointment as arrived, no_show, cancelled or booked",
	  .zh = "登记预约状态：arrived、no_show、cancelled 或 booked" },
	{ .verb = { "lift-flag", appointment_lift_flag },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE },
	  .en = "Let a member book online again after three no-shows",
	  .zh = "解除会员的爽约标记，恢复在线预约" },
	{ 0 },
};
