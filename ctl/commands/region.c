/* `tribctl region`: shows and renames regions, and enrolls their relays. With --relay, `region show` asks the
 * relay itself, which also answers while HQ is unreachable. */
#include <string.h>

#include "common/core/money.h"
#include "ctl/client.h"
#include "ctl/commands/enrollment.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

/* Columns of the table. The day's sums get headings of their own (`shown`). A column is left out if
 * it has the usual value in every store. */
static const struct {
	const char *field, *shown;
	bool is_summed;
	json_int_t usual; /* -1: never left out */
} columns[] = {
	{ "store", "store", false, -1 },
	{ "state", "state", false, -1 },
	{ "last_seen", "last_seen", false, -1 },
	{ "trouble", "trouble", false, 0 },
	{ "unsent", "unsent", true, -1 },
	{ "business_day", "today.day", false, -1 },
	{ "top_ups", "today.top_ups", true, -1 },
	{ "sales", "today.sales", true, -1 },
	{ "refunds", "today.refunds", true, -1 },
	{ "liability", "liability", true, -1 },
	{ "from_seq", "from_seq", false, 1 },
	{ "uncounted", "uncounted", true, 0 },
	{ "refused_for_value", "refused_for_value", true, 0 },
	{ "refused_for_pin", "refused_for_pin", true, 0 },
};
#define N_COLUMNS (sizeof(columns) / sizeof(columns[0]))

static bool is_usual(const json_t *stores, size_t column)
{
	const json_t *store;
	size_t i;

	json_array_foreach(stores, i, store)
	{
		const json_t *v = json_object_get(store, columns[column].field);

		if (json_string_length(v) > 0 || json_integer_value(v) != columns[column].usual)
			return false;
	}
	return true;
}

/* The sum of a field over all stores; null: it overflows. */
static json_t *sum(const json_t *stores, const char *field)
{
	const json_t *store;
	int64_t total = 0;
	size_t i;

	json_array_foreach(stores, i, store)
	{
		if (money_add(total, json_integer_value(json_object_get(store, field)), &total) < 0)
			return json_null();
	}
	return json_integer(total);
}

/* The rows of the table, with a line of totals. */
static json_t *table_of(const json_t *stores)
{
	json_t *rows = json_array(), *total = json_object();
	const json_t *store;
	size_t i;

	json_array_foreach(stores, i, store)
	{
		json_t *row = json_object();

		for (size_t c = 0; c < N_COLUMNS; c++) {
			if (!is_usual(stores, c))
				(void)json_object_set(row, columns[c].shown,
						      json_object_get(store, columns[c].field));
		}
		(void)json_array_append_new(rows, row);
	}
	for (size_t c = 0; c < N_COLUMNS; c++) {
		if (!is_usual(stores, c))
			(void)json_object_set_new(
				total, columns[c].shown,
				columns[c].is_summed ? sum(stores, columns[c].field) : json_null());
	}
	(void)json_object_set_new(total, "store", json_string(T("TOTAL", "合计")));
	(void)json_array_append_new(rows, total);
	return rows;
}

static int region_show_stores(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL, *stores, *rows = NULL;
	int r;

	if (args->positions[0] != NULL)
		return say_usage(args->name,
				 T("--relay shows its own region; leave out '%s'",
				   "--relay 只显示自身所在的区域，请去掉“%s”"),
				 args->positions[0]);
	r = client_ask(ctl, TARGET_RELAY, "GET", "/v1/region", NULL, &answer);
	stores = output_items(answer);
	if (r == EXIT_OK && ctl->format == FORMAT_TABLE && json_array_size(stores) > 0)
		rows = table_of(stores);
	ctl->totals = "unsent today.top_ups today.sales today.refunds liability";
	for (size_t c = 0; ctl->format == FORMAT_XLSX && c < N_COLUMNS; c++) {
		if (strcmp(columns[c].field, columns[c].shown) != 0)
			answer_retitle_all(ctl, stores, columns[c].field, columns[c].shown);
	}
	if (r == EXIT_OK)
		r = output_print(ctl, rows != NULL ? rows : answer);
	if (r == EXIT_OK && rows != NULL && json_is_false(json_object_get(answer, "is_hq_reached")))
		puts(T("\nThe relay cannot reach HQ. It keeps the unsent entries.",
		       "\n总部暂时无法连接：未上传的流水保存在本中继。"));
	json_decref(rows);
	json_decref(answer);
	return r;
}

static int region_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/regions", NULL);
}

/* "/v1/regions/N" with the first position as N. */
static int region_path(const struct args *args, const char *rest, char *ret)
{
	int64_t region;
	int r = args_int(args, "N", args->positions[0], 1, REGION_MAX, &region);

	if (r == EXIT_OK)
		snprintf(ret, PATH_BYTES, "/v1/regions/%lld%s", (long long)region, rest);
	return r;
}

static int region_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	if (service_choose(ctl, 1u << TARGET_RELAY) == TARGET_RELAY)
		return region_show_stores(ctl, args);
	if (args->positions[0] == NULL)
		return say_usage(
			args->name,
			T("set TRIB_RELAY or give --relay for the region's own view, or "
			  "name a region",
			  "请设置 TRIB_RELAY 或用 --relay 查看中继所在区域，或给出区域编号"));
	if (region_path(args, "", path) != EXIT_OK)
		return EXIT_USAGE;
	return answer_print(ctl, TARGET_HQ, "GET", path, NULL);
}

static int region_enroll(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	if (region_path(args, "/enroll", path) != EXIT_OK)
		return EXIT_USAGE;
	return enrollment_request(ctl, path,
				  json_pack("{s:s*, s:s}", "name", args_value(args, "name"),
					    "reason", args_value(args, "reason")));
}

static int region_set(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	if (region_path(args, "/settings", path) != EXIT_OK)
		return EXIT_USAGE;
	return answer_print(ctl, TARGET_HQ, "POST", path,
			    json_pack("{s:s, s:s}", "name", args_value(args, "name"), "reason",
				      args_value(args, "reason")));
}

static int region_replace(struct ctl *ctl, const struct args *args)
{
	bool is_stolen = args_has(args, "stolen");
	char path[PATH_BYTES];
	int r;

	if (region_path(args, "/replace", path) != EXIT_OK)
		return EXIT_USAGE;
	r = enrollment_request(ctl, path,
			       json_pack("{s:o*, s:o*, s:s}", "stolen",
					 is_stolen ? json_true() : NULL, "same_machine",
					 args_has(args, "same-machine") ? json_true() : NULL,
					 "reason", args_value(args, "reason")));
	if (is_stolen && (r == EXIT_OK || r == EXIT_PARTLY) && ctl->format == FORMAT_TABLE)
		say(T("HQ refuses the old relay for ever. The region's managers need new passwords: "
		      "tribctl user reset NAME",
		      "总部已永久拒绝旧中继。该区域的区域经理须重新设置密码：tribctl user reset 用户名"));
	return r;
}

const struct command region_commands[] = {
	{ .verb = { "list", region_list }, .en = "List all regions", .zh = "列出全部区域" },
	{ .verb = { "show", region_show },
	  .positions = { { "N", false } },
	  .en = "Show region N at HQ, or (--relay) a region's stores by its relay",
	  .zh = "查看区域 N（总部），或用 --relay 由区域中继查看其门店",
	  .more_en =
		  "With --relay URL, and TRIB_TOKEN from the relay's admin.token, the relay itself shows\n"
		  "what passed through it, even if it cannot reach HQ. For each store:\n"
		  "\n"
		  "  state, last_seen  online or offline; when it was last known to run\n"
		  "  unsent            entries that HQ has not booked yet\n"
		  "  business_day      its latest one, with top_ups, sales and refunds of that day;\n"
		  "                    refunds are of both, without cancelled ones\n"
		  "  liability         principal and bonus held there or on the way to it\n"
		  "  from_seq          the first entry counted: if above 1, the relay was added later, and the\n"
		  "                    store holds at least what is shown\n"
		  "  refused_for_*     sales of the last 7 days whose value or PIN was out of reach\n"
		  "  uncounted         entries in no sum: invalid, or only just received",
	  .more_zh =
		  "使用 --relay URL（TRIB_TOKEN 取中继的 admin.token）时，由中继按经过它的流水直接回答，\n"
		  "总部无法连接时也可使用。每家门店包括：\n"
		  "\n"
		  "  state, last_seen  在线（online）或离线（offline）；确知其运行的最近时间\n"
		  "  unsent            总部尚未入账的流水数\n"
		  "  business_day      最近营业日，及当日充值 top_ups、消费 sales、退款 refunds；\n"
		  "                    退款含消费与充值的退款，已撤销的不计\n"
		  "  liability         该店持有及在途的本金与赠送金\n"
		  "  from_seq          计入的第一条流水：大于 1 表示中继后来才启用，门店实际持有不少于所示\n"
		  "  refused_for_*     近 7 天因余额调取不到或密码无法验证而拒绝的消费笔数\n"
		  "  uncounted         未计入的流水数：内容有误，或刚刚收到" },
	{ .verb = { "enroll", region_enroll },
	  .positions = { { "N", true } },
	  .options = { { "name", "NAME", false, "the region's name", "区域名称" }, REASON },
	  .en = "Make a token with which a region's relay joins the chain",
	  .zh = "生成中继的入网令牌" },
	{ .verb = { "set", region_set },
	  .positions = { { "N", true } },
	  .options = { { "name", "NAME", true, "the region's name", "区域名称" }, REASON },
	  .en = "Change a region's name",
	  .zh = "修改区域名称" },
	{ .verb = { "replace", region_replace },
	  .positions = { { "N", true } },
	  .options = { { "stolen", NULL, false,
			 "refuse the old relay, and end its managers' passwords",
			 "拒绝旧中继，并作废其区域经理的密码" },
		       { "same-machine", NULL, false,
			 "the new relay is on HQ's machine, as hosted stores need",
			 "新中继仍在总部机器上；有云端门店时必须如此" },
		       REASON },
	  .en = "Make a code with which a new relay takes the place of a lost one",
	  .zh = "生成入网码，用新中继接替损坏或丢失的中继",
	  .more_en =
		  "Nothing changes until the code is used. Then the stores find the new relay by themselves.\n"
		  "Only --stolen works at once, without approval, and cannot be undone.",
	  .more_zh = "入网码使用之前一切照旧；使用之后，各门店会自行找到新中继。\n"
		     "只有 --stolen 立即生效，无须审批，且不能撤销。" },
	{ 0 },
};
