/* `tribctl day`: shows whether each store's business day is complete, and which orders differ. */
#include <string.h>

#include "common/io/formats/till_list.h"
#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

/* HQ calls a closed day without a difference `matched`, also if the tills gave no figures. */
static bool is_not_compared(const json_t *day)
{
	return strcmp(json_text(day, "state"), "matched") == 0 &&
	       strcmp(json_text(day, "till"), "nothing") == 0;
}

/* Other commands use these field names with other meanings, so tables need different headings. */
static void tidy_day(const struct ctl *ctl, json_t *day)
{
	if ((ctl->format == FORMAT_TABLE || ctl->format == FORMAT_XLSX) && is_not_compared(day))
		(void)json_object_set_new(day, "state", json_string("not_compared"));
	answer_retitle(ctl, day, "state", "day_state");
	answer_retitle(ctl, day, "difference", "day_difference");
	answer_retitle(ctl, day, "sales", "today.sales");
	answer_retitle(ctl, day, "top_ups", "today.top_ups");
	answer_retitle(ctl, day, "refunds", "day.refunds");
	if (json_is_false(json_object_get(day, "partial")))
		answer_retitle(ctl, day, "partial", NULL);
	if (json_is_null(json_object_get(day, "offline_since")))
		answer_retitle(ctl, day, "offline_since", NULL);
}

/* One row for each day of each store. Takes the stores. */
static json_t *flatten(const struct ctl *ctl, json_t *stores)
{
	json_t *rows = json_array(), *store, *day;
	size_t i, k;

	json_array_foreach(stores, i, store)
	{
		json_array_foreach(json_object_get(store, "days"), k, day)
		{
			(void)json_object_set(day, "store", json_object_get(store, "store"));
			tidy_day(ctl, day);
			answer_retitle(ctl, day, "closed_at", NULL);
			answer_retitle(ctl, day, "operator", NULL);
			answer_retitle(ctl, day, "operator_name", NULL);
			(void)json_array_append(rows, day);
		}
	}
	json_decref(stores);
	return rows;
}

/* The relay returns all stores and days, so we filter them here. */
static int list_at_relay(struct ctl *ctl, const struct args *args, const char *path)
{
	const char *only_store = args_value(args, "store");
	json_t *answer = NULL, *stores, *store;
	int r = client_ask(ctl, TARGET_RELAY, "GET", path, NULL, &answer);
	size_t i;

	if (r != EXIT_OK)
		return r;
	stores = json_array();
	json_array_foreach(output_items(answer), i, store)
	{
		json_t *days = json_object_get(store, "days");

		if (only_store != NULL && strcmp(only_store, json_text(store, "store")) != 0)
			continue;
		for (size_t k = json_array_size(days); k-- > 0;) {
			if (args_has(args, "open") &&
			    strcmp(json_text(json_array_get(days, k), "state"), "closed") == 0)
				(void)json_array_remove(days, k);
		}
		if (json_is_string(json_object_get(store, "offline_since")))
			say(T("%s is offline: it may have sold more, and closed more days",
			      "%s 已离线，可能还有未上传的业务和日结"),
			    json_text(store, "store"));
		(void)json_array_append(stores, store);
	}
	json_decref(answer);
	r = answer_finish(ctl, r, flatten(ctl, stores));
	say(T("this is what the relay has seen; only HQ knows what is in quarantine, compared or explained",
	      "以上是中继收到的数据；隔离、逐笔核对和差异说明只有总部知道"));
	return r;
}

static int day_list(struct ctl *ctl, const struct args *args)
{
	const char *only_store = args_value(args, "store");
	char path[PATH_BYTES], code[PATH_BYTES / 2];
	json_t *stores;
	int r;

	snprintf(path, sizeof(path), "/v1/days?limit=100&state=%s%s%s",
		 args_has(args, "open") ? "open" : "all", only_store != NULL ? "&store=" : "",
		 only_store != NULL ? client_segment(only_store, code) : "");
	if (!options_add_range(args, path))
		return EXIT_USAGE;
	ctl->totals = "books tills day_difference today.top_ups today.sales day.refunds";
	if (service_choose(ctl, 1u << TARGET_RELAY) == TARGET_RELAY)
		return list_at_relay(ctl, args, path);
	stores = json_array();
	r = answer_gather(ctl, path, stores);
	return answer_finish(ctl, r, flatten(ctl, stores));
}

static void tidy_orders(const struct ctl *ctl, json_t *orders)
{
	json_t *order;
	size_t i;

	json_array_foreach(orders, i, order)
	{
		if (ctl->format != FORMAT_JSON)
			(void)json_object_set(order, "why",
					      json_object_get(json_object_get(order, "why"),
							      T("en", "zh")));
		answer_retitle(ctl, order, "finding", NULL);
		answer_retitle(ctl, order, "at", "order_at");
		answer_retitle(ctl, order, "difference", "day_difference");
		if (json_is_null(json_object_get(order, "lane")))
			answer_retitle(ctl, order, "lane", NULL);
	}
}

static void report_gaps(const json_t *day)
{
	if (answer_number(day, "quarantined") > 0)
		say(T("entries of this day are in quarantine; see tribctl exception list",
		      "当日有流水在隔离中，请查看 tribctl exception list"));
	if (json_is_true(json_object_get(day, "lacks_host")))
		say(T("a host that was replaced may still have entries of this day",
		      "已停用的旧主机上可能还有当日的流水"));
	if (answer_number(day, "left_out") > 0)
		say(T("%lld more orders differ; tribctl day compare names all",
		      "另有 %lld 笔订单不一致，可用 tribctl day compare 全部列出"),
		    answer_number(day, "left_out"));
	if (is_not_compared(day))
		say(T("the till gave no figures, so nothing was compared",
		      "收银系统没有提供数字，因此未作核对"));
}

/* Make a call about the day in the arguments, and print that day; a sheet gets its orders. Takes the body. */
static int ask(struct ctl *ctl, const struct args *args, const char *tail, json_t *body,
	       size_t *ret_orders)
{
	static const char *const reported[] = { "as_of", "quarantined", "lacks_host", "left_out" };
	char path[PATH_BYTES], code[PATH_BYTES / 2];
	json_t *day = NULL, *orders;
	int r;

	if (!options_check_day(args, "DAY", args->positions[1])) {
		json_decref(body);
		return EXIT_USAGE;
	}
	snprintf(path, sizeof(path), "/v1/days/%s/%s%s", client_segment(args->positions[0], code),
		 args->positions[1], tail);
	r = client_ask(ctl, TARGET_HQ, body != NULL ? "POST" : "GET", path, body, &day);
	if (r != EXIT_OK)
		return r;
	orders = json_object_get(day, "orders");
	*ret_orders = json_array_size(orders);
	report_gaps(day);
	tidy_orders(ctl, orders);
	tidy_day(ctl, day);
	for (size_t i = 0; i < sizeof(reported) / sizeof(reported[0]); i++)
		answer_retitle(ctl, day, reported[i], NULL);
	if (json_is_null(json_object_get(day, "explanation")))
		answer_retitle(ctl, day, "explanation", NULL);
	r = output_print(ctl,
			 ctl->format == FORMAT_TABLE || ctl->format == FORMAT_JSON ? day : orders);
	json_decref(day);
	return r;
}

static int day_show(struct ctl *ctl, const struct args *args)
{
	size_t n;

	return ask(ctl, args, "", NULL, &n);
}

static int day_explain(struct ctl *ctl, const struct args *args)
{
	json_t *body = json_pack("{s:s}", "reason", args_value(args, "reason"));
	size_t n;

	if (body == NULL)
		return say_usage(args->name,
				 T("--reason must be UTF-8", "--reason 必须是 UTF-8 文本"));
	return ask(ctl, args, "/explanation", body, &n);
}

static int day_compare(struct ctl *ctl, const struct args *args)
{
	struct file_refusal refusal;
	json_t *orders;
	size_t n = 0;
	int r;

	if (!options_check_day(args, "DAY", args->positions[1]))
		return EXIT_USAGE;
	orders = till_list_read(args->positions[2], &refusal);
	if (orders == NULL)
		return say_refused(args->positions[2], refusal.line, refusal.why);
	r = ask(ctl, args, "/comparison", json_pack("{s:o}", "orders", orders), &n);
	return r == EXIT_OK && n > 0 ? EXIT_DIFFERENCE : r;
}

const struct command day_commands[] = {
	{ .verb = { "list", day_list },
	  .options = { { "open", NULL, false, "only days that are late, incomplete or differ",
			 "只列出未日结、不完整或有差异的营业日" },
		       { "store", "CODE", false, "only this store", "只列出这家门店" },
		       { "from", "DAY", false,
			 "the first day; default: two weeks ago, with --open a year",
			 "起始日期，默认两周前；带 --open 时为一年前" },
		       { "to", "DAY", false, "the last day", "截止日期" } },
	  .en = "List the stores' days, with their states, sales and top-ups",
	  .zh = "列出各门店营业日的状态、消费和充值",
	  .more_en = "With --relay, a relay answers for its region, also when HQ is out of reach.",
	  .more_zh = "带 --relay 时由中继提供本区域的数据，总部无法连接时也可以。" },
	{ .verb = { "show", day_show },
	  .positions = { { "CODE", true }, { "DAY", true } },
	  .en = "Show a store's day, and the orders that differ",
	  .zh = "查看门店的某个营业日，以及有差异的订单",
	  .more_en =
		  "If the till gave only totals, the orders are suspects. -o csv has only the orders.",
	  .more_zh = "收银系统只提供合计时，列出的是疑似订单。-o csv 只输出订单。" },
	{ .verb = { "compare", day_compare },
	  .positions = { { "CODE", true }, { "DAY", true }, { "FILE", true } },
	  .en = "Compare a day with the till system's list of orders",
	  .zh = "用收银系统的订单清单逐笔核对某个营业日",
	  .more_en =
		  "FILE is CSV or XLSX, with the columns verb, order_no, and amount (in fen) or yuan; where\n"
		  "numbers start anew each day, also lane. Exit code 5: orders differ.",
	  .more_zh = "FILE 为 CSV 或 XLSX，须有“类型”“订单号”，以及“金额（元）”或“金额（分）”列；\n"
		     "单号每天重新编号时还须有“收银台”列。有差异时退出码为 5。" },
	{ .verb = { "explain", day_explain },
	  .positions = { { "CODE", true }, { "DAY", true } },
	  .options = { REASON },
	  .en = "Say why a day differs, is incomplete or late",
	  .zh = "说明某个营业日有差异、不完整或未日结的原因",
	  .more_en =
		  "No figure changes. If the day's figures change later, it must be explained again.",
	  .more_zh = "不会改动任何数字。此后当日的数字如有变化，须重新说明。" },
	{ 0 },
};
