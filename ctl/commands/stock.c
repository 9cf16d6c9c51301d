/* `tribctl stock`: lists and exports the stores' stock, and its movements. */
#include <stdio.h>
#include <string.h>

#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define LIST_DEFAULT 1000
#define PAGE_MAX 1000

/* A table shows pieces, where the answer has thousandths. */
static void show_pieces(json_t *row, const char *field)
{
	const json_t *qty = json_object_get(row, field);
	char text[32];
	size_t len;

	if (!json_is_integer(qty))
		return;
	snprintf(text, sizeof(text), "%.3f", (double)json_integer_value(qty) / 1000);
	for (len = strlen(text); text[len - 1] == '0';)
		len--;
	(void)json_object_set_new(row, field, json_stringn(text, len - (text[len - 1] == '.')));
}

static void fit_to_table(const struct ctl *ctl, json_t *row)
{
	static const char *const titles[][2] = {
		{ "cost", "stock.cost" },     { "value", "stock.value" },
		{ "change", "stock.change" }, { "action", "stock.action" },
		{ "name", "stock.name" },     { "reason", "stock.reason" },
		{ "name_en", NULL },          { "category", NULL },
		{ "business_day", NULL },     { "txn", NULL },
		{ "approved_by", NULL },      { "operator_name", NULL },
	};
	json_t *name = json_object_get(row, T("name_en", "name"));

	if (json_is_string(name))
		(void)json_object_set(row, "name", name);
	answer_localize(row);
	if (json_is_null(json_object_get(row, "qty_unit")))
		(void)json_object_del(row, "qty_unit");
	show_pieces(row, "level");
	show_pieces(row, "min_level");
	show_pieces(row, "change");
	show_pieces(row, "counted");
	for (size_t i = 0; i < sizeof(titles) / sizeof(titles[0]); i++)
		answer_retitle(ctl, row, titles[i][0], titles[i][1]);
}

static void warn_of_gaps(const json_t *answer)
{
	answer_warn_of_gaps(answer);
	if (answer_number(answer, "doubtful_count") > 0)
		say(T("%lld levels may lack entries of a lost host, or quarantined ones; count these articles",
		      "有 %lld 项库存可能缺少丢失主机的流水或被隔离的流水，请盘点这些商品"),
		    answer_number(answer, "doubtful_count"));
}

/* filters: the options that go into the query under their own names; NULL-ended. */
static int list(struct ctl *ctl, const struct args *args, const char *call,
		const char *const *filters)
{
	bool is_all = args_has(args, "limit") && strcmp(args_value(args, "limit"), "all") == 0;
	int64_t n = is_all ? INT32_MAX : LIST_DEFAULT;
	json_t *answer = NULL, *rows;
	char path[PATH_BYTES];
	int r = is_all ? EXIT_OK : args_option_int(args, "limit", 1, INT32_MAX, &n);

	if (ctl->format == FORMAT_XLSX)
		snprintf(path, sizeof(path), "%s/export?", call);
	else
		snprintf(path, sizeof(path), "%s?limit=%d", call,
			 n < PAGE_MAX ? (int)n + 1 : PAGE_MAX);
	if (r != EXIT_OK)
		return r;
	for (size_t i = 0; filters[i] != NULL; i++)
		options_add_filter(path, filters[i], args_value(args, filters[i]));
	if (ctl->format == FORMAT_XLSX)
		return client_download(ctl, TARGET_HQ, path);
	r = answer_gather_first(ctl, path, (size_t)n, &answer);
	if (r != EXIT_OK)
		return r;
	warn_of_gaps(answer);
	if (!json_is_null(json_object_get(answer, "next")))
		say(T("only the first %lld rows are listed; --limit all or -o xlsx gives all",
		      "只列出了前 %lld 行，可用 --limit all 或 -o xlsx 导出全部"),
		    (long long)n);
	rows = output_items(answer);
	for (size_t i = 0; ctl->format == FORMAT_TABLE && i < json_array_size(rows); i++)
		fit_to_table(ctl, json_array_get(rows, i));
	return answer_finish(ctl, r, answer);
}

static int stock_list(struct ctl *ctl, const struct args *args)
{
	return list(ctl, args, "/v1/stock",
		    (const char *const[]){ "store", "region", "search", "show", NULL });
}

static int stock_movements(struct ctl *ctl, const struct args *args)
{
	static const char *const filters[] = { "from", "to",     "store", "region",
					       "sku",  "action", NULL };

	if (!options_check_day(args, "--from", args_value(args, "from")) ||
	    !options_check_day(args, "--to", args_value(args, "to")))
		return EXIT_USAGE;
	return list(ctl, args, "/v1/stock/movements", filters);
}

#define STORE { "store", "CODE", false, "only this store", "只列出这家门店" }
#define REGION { "region", "N", false, "only this region", "只列出这个区域" }
#define LIMIT                                                           \
	{ "limit", "N", false, "so many rows, or all; by default 1000", \
	  "列出多少行，all 为全部，默认 1000" }

const struct command stock_commands[] = {
	{ .verb = { "list", stock_list },
	  .options = { STORE,
		       REGION,
		       { "search", "TEXT", false, "a part of the name or the SKU",
			 "商品名称或编码的一部分" },
		       { "show", "WHAT", false, "low: only what is at or below its minimum",
			 "low：只列出不高于最低库存的商品" },
		       LIMIT },
	  .en = "List each store's stock, with its value at cost",
	  .zh = "列出各门店的库存数量和库存金额",
	  .more_en = "JSON and CSV have quantities in thousandths. With -o xlsx, HQ writes the\n"
		     "whole result, whatever --limit says.",
	  .more_zh = "JSON 和 CSV 中的数量以千分之一件计。\n"
		     "使用 -o xlsx 时由总部导出全部结果，不受 --limit 限制。" },
	{ .verb = { "movements", stock_movements },
	  .options = { { "from", "DAY", false, "the first business day", "起始营业日" },
		       { "to", "DAY", false, "the last business day", "结束营业日" },
		       STORE,
		       REGION,
		       { "sku", "SKU", false, "only this article, with its sales and returns",
			 "只列出这件商品，包括销售和退货" },
		       { "action", "ACTION", false, "only this action, such as write_off or count",
			 "变动类型，如 write_off、count" },
		       LIMIT },
	  .en = "List deliveries, counts and write-offs, newest first",
	  .zh = "库存变动：从新到旧列出入库、盘点和报损",
	  .more_en = "Without days, the list has the last 30. A count's change is its difference.\n"
		     "The actions are delivery, count, write_off, off_sale and on_sale; with\n"
		     "--sku also sale, redemption and return.",
	  .more_zh = "不指定日期时列出最近 30 天。盘点的变动数量即盈亏。\n"
		     "类型有 delivery、count、write_off、off_sale、on_sale；\n"
		     "给出 --sku 时还有 sale、redemption 和 return。" },
	{ 0 },
};
