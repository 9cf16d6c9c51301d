/* `tribctl transaction`: finds and exports orders, shows their receipts, and refunds sales. */
#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define LIST_DEFAULT 100
#define PAGE_MAX 1000
#define AMOUNT_MAX INT64_C(500000000000)

/* Append "&name=value" to a path of PATH_BYTES. False: it does not fit. */
static bool add_argument(char *path, const char *name, const char *value)
{
	size_t len = strlen(path);

	return (size_t)snprintf(path + len, PATH_BYTES - len, "&%s=%s", name, value) <
	       PATH_BYTES - len;
}

static int add_filters(const struct args *args, char *path)
{
	static const char *const texts[] = { "store",  "region", "kind",   "cashier",
					     "tender", "number", "account" };
	static const char *const amounts[][2] = { { "min", "min_amount" },
						  { "max", "max_amount" } };
	char value[PATH_BYTES / 2];
	bool fits = true;

	if (!options_add_range(args, path))
		return EXIT_USAGE;
	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++) {
		if (args_has(args, texts[i]))
			fits &= add_argument(path, texts[i],
					     client_segment(args_value(args, texts[i]), value));
	}
	for (size_t i = 0; i < 2; i++) {
		int64_t fen = 0;

		if (args_option_money(args, amounts[i][0], 0, AMOUNT_MAX, &fen) != EXIT_OK)
			return EXIT_USAGE;
		snprintf(value, sizeof(value), "%lld", (long long)fen);
		if (args_has(args, amounts[i][0]))
			fits &= add_argument(path, amounts[i][1], value);
	}
	return fits ? EXIT_OK : say_usage(args->name, T("a filter is too long", "筛选条件太长"));
}

/* The texts that the objects of a list have in this field, separated by commas. */
static json_t *joined(const json_t *list, const char *field)
{
	json_t *all = json_string("");

	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *text = json_text(json_array_get(list, i), field);
		json_t *longer = json_pack("s++", json_string_value(all),
					   json_string_length(all) > 0 && *text != '\0' ? "," : "",
					   text);

		json_decref(all);
		all = longer;
	}
	return all;
}

/* A row of a table or of CSV has no space for a list of tenders. */
static void flatten(const struct ctl *ctl, json_t *rows)
{
	for (size_t i = 0; ctl->format != FORMAT_JSON && i < json_array_size(rows); i++) {
		json_t *row = json_array_get(rows, i), *tenders = json_object_get(row, "tenders");

		(void)json_object_set_new(row, "tender", joined(tenders, "tender"));
		(void)json_object_set_new(row, "payment_ref", joined(tenders, "payment_ref"));
		(void)json_object_del(row, "tenders");
		answer_retitle(ctl, row, "account", NULL);
		answer_retitle(ctl, row, "lane", NULL);
	}
}

static int transaction_list(struct ctl *ctl, const struct args *args)
{
	bool is_all = args_has(args, "limit") && strcmp(args_value(args, "limit"), "all") == 0;
	int64_t n = is_all ? INT32_MAX : LIST_DEFAULT;
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = is_all ? EXIT_OK : args_option_int(args, "limit", 1, INT32_MAX, &n);

	if (ctl->format == FORMAT_XLSX)
		snprintf(path, sizeof(path), "/v1/transactions/export?");
	else
		snprintf(path, sizeof(path), "/v1/transactions?limit=%d",
			 n < PAGE_MAX ? (int)n + 1 : PAGE_MAX);
	if (r == EXIT_OK)
		r = add_filters(args, path);
	if (r != EXIT_OK)
		return r;
	if (ctl->format == FORMAT_XLSX)
		return client_download(ctl, TARGET_HQ, path);
	r = answer_gather_first(ctl, path, (size_t)n, &answer);
	if (r != EXIT_OK)
		return r;
	answer_warn_of_gaps(answer);
	if (!json_is_null(json_object_get(answer, "next")))
		say(T("only the newest %lld are listed; --limit all or -o xlsx gives all",
		      "只列出了最新的 %lld 笔，可用 --limit all 或 -o xlsx 导出全部"),
		    (long long)n);
	flatten(ctl, output_items(answer));
	return answer_finish(ctl, r, answer);
}

static int transaction_show(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET",
			   client_path("/v1/transactions", args->positions[0], "", path), NULL,
			   &answer);

	flatten(ctl, json_object_get(answer, "related"));
	if (answer_number(answer, "unseen_count") == 0)
		answer_retitle(ctl, answer, "unseen_count", NULL);
	return answer_finish(ctl, r, answer);
}

static int transaction_refund(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES], tail[48] = "/refund";
	json_t *answer = NULL;
	int64_t amount = 0;
	int r = args_option_money(args, "amount", 1, AMOUNT_MAX, &amount);

	if (r != EXIT_OK)
		return r;
	if (args_has(args, "reason") && amount == 0)
		return say_usage(args->name, T("--reason needs --amount",
					       "给出 --reason 时，还须给出 --amount"));
	if (args_has(args, "reason")) {
		r = client_ask(ctl, TARGET_HQ, "POST",
			       client_path("/v1/transactions", args->positions[0], tail, path),
			       json_pack("{s:I, s:s}", "amount", (json_int_t)amount, "reason",
					 args_value(args, "reason")),
			       &answer);
		return answer_finish_proposal(ctl, r, answer);
	}
	if (amount > 0)
		snprintf(tail, sizeof(tail), "/refund?amount=%lld", (long long)amount);
	r = answer_print(ctl, TARGET_HQ, "GET",
			 client_path("/v1/transactions", args->positions[0], tail, path), NULL);
	if (r != EXIT_OK)
		return r;
	(void)fflush(stdout);
	return say_failed(
		T("nothing was changed: to propose the refund, give --amount and --reason",
		  "未做更改：申请退款，请给出 --amount 和 --reason"));
}

const struct command transaction_commands[] = {
	{ .verb = { "list", transaction_list },
	  .options = { { "from", "DAY", false, "the first business day", "起始营业日" },
		       { "to", "DAY", false, "the last business day", "结束营业日" },
		       { "store", "CODE", false, "only this store", "只列出这家门店" },
		       { "region", "N", false, "only this region", "只列出这个区域" },
		       { "kind", "KINDS", false, "only these kinds, with commas between them",
			 "交易类型，多个用逗号分隔" },
		       { "cashier", "NAME", false, "only this cashier", "收银员" },
		       { "tender", "TENDER", false, "only this tender, such as cash or wechat",
			 "支付方式，如 cash、wechat" },
		       { "min", "AMOUNT", false, "the least amount", "最低金额" },
		       { "max", "AMOUNT", false, "the largest amount", "最高金额" },
		       { "number", "TEXT", false,
			 "a receipt's number, an order number or a payment reference",
			 "小票号、订单号或支付流水号" },
		       { "account", "ACCOUNT", false, "only this account", "只列出这个账户" },
		       { "limit", "N", false, "so many rows, or all; by default 100",
			 "列出多少笔，all 为全部，默认 100" } },
	  .en = "List sales, top-ups, refunds and cancellations, newest first",
	  .zh = "交易明细：从新到旧列出消费、充值、退款和撤销",
	  .more_en =
		  "Without days, the list has the last 30; with --number or --account, all days.\n"
		  "The kinds are sale, refund, top_up, refund_top_up, points_redeemed,\n"
		  "cancellation and walk_in.\n"
		  "With -o xlsx, HQ writes the whole result, whatever --limit says.",
	  .more_zh = "不指定日期时列出最近 30 天；\n"
		     "给出 --number 或 --account 时不限日期。\n"
		     "类型有 sale、refund、top_up、refund_top_up、\n"
		     "points_redeemed、cancellation 和 walk_in。\n"
		     "使用 -o xlsx 时由总部导出全部结果，不受 --limit 限制。" },
	{ .verb = { "show", transaction_show },
	  .positions = { { "TXN", true } },
	  .en = "Show a receipt, with its lines, discounts, tenders and refunds",
	  .zh = "查看小票：商品、优惠、支付方式和退款" },
	{ .verb = { "refund", transaction_refund },
	  .positions = { { "TXN", true } },
	  .options = { { "amount", "AMOUNT", false, "how much of the sale", "退款金额" },
		       { "reason", "TEXT", false, "why; without it, nothing is proposed",
			 "退款原因；不给出则只试算" } },
	  .en = "Propose to refund a sale onto its card, or to its payer",
	  .zh = "申请把一笔消费退款到原卡或原路退回" },
	{ 0 },
};
