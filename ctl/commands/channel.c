/* `tribctl channel`: matches the payment channels' bills with what the tills have booked. */
#include <stdlib.h>
#include <string.h>

#include "common/io/formats/bill.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

/* Takes the body, which is NULL if one of its texts was no UTF-8. */
static int post(const struct ctl *ctl, const char *path, json_t *body, json_t **ret)
{
	if (body == NULL)
		return say_usage("", T("the arguments must be UTF-8", "参数必须是 UTF-8 文本"));
	return client_ask(ctl, TARGET_HQ, "POST", path, body, ret);
}

static int list(struct ctl *ctl, const char *path)
{
	json_t *all = json_array();
	int r = answer_gather(ctl, path, all);

	answer_retitle_all(ctl, all, "id", "bill");
	return answer_finish(ctl, r, all);
}

/* HQ removes a setting whose value is empty. */
static const char *setting(const struct args *args, const char *name)
{
	const char *text = args_value(args, name);

	return text != NULL && strcmp(text, "none") == 0 ? "" : text;
}

static int channel_set(struct ctl *ctl, const struct args *args)
{
	const char *until = setting(args, "until");
	json_t *answer = NULL;
	int r;

	if (until != NULL && *until != '\0' && !options_check_day(args, "--until", until))
		return EXIT_USAGE;
	r = post(ctl, "/v1/merchants",
		 json_pack("{s:s, s:s, s:s*, s:s*, s:s*, s:s*, s:s}", "channel", args->positions[0],
			   "merchant", args->positions[1], "tender", args_value(args, "tender"),
			   "entity", setting(args, "entity"), "top_up_numbers",
			   setting(args, "top-ups"), "until", until, "reason",
			   args_value(args, "reason")),
		 &answer);
	return answer_finish(ctl, r, answer);
}

static int channel_merchants(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return list(ctl, "/v1/merchants?limit=1000");
}

static int channel_bills(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/bills?limit=1000";

	ctl->totals = "count amount discount fee paid";
	return options_add_range(args, path) ? list(ctl, path) : EXIT_USAGE;
}

static int channel_fetch(struct ctl *ctl, const struct args *args)
{
	const char *day = args_value(args, "from");
	json_t *answer = NULL;
	int r;

	if (day != NULL && !options_check_day(args, "--from", day))
		return EXIT_USAGE;
	r = post(ctl, "/v1/crm/bill-fetches", json_pack("{s:s*}", "day", day), &answer);
	return answer_finish(ctl, r, answer);
}

static int channel_fees(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/bill-fees?limit=1000";

	ctl->totals = "count amount discount fee paid";
	return options_add_range(args, path) ? list(ctl, path) : EXIT_USAGE;
}

/* Tables leave out what most lines lack. */
static void tidy_items(const struct ctl *ctl, json_t *items)
{
	json_t *item, *value;
	const char *name;
	void *next;
	size_t i;

	json_array_foreach(items, i, item)
	{
		answer_retitle(ctl, item, "merchant", NULL);
		answer_retitle(ctl, item, "at", "order_at");
		answer_retitle(ctl, item, "by", "explanation.by");
		json_object_foreach_safe(item, next, name, value)
		{
			if (json_is_null(value))
				answer_retitle(ctl, item, name, NULL);
		}
	}
}

static int channel_list(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *all;
	int r;

	snprintf(path, sizeof(path), "/v1/bill-items?state=%s",
		 args_has(args, "all") ? "all" : "open");
	if (!options_add_range(args, path))
		return EXIT_USAGE;
	all = json_array();
	r = answer_gather(ctl, path, all);
	tidy_items(ctl, all);
	return answer_finish(ctl, r, all);
}

/* Post the reason to the item of the list that the first position names. */
static int give_reason(struct ctl *ctl, const struct args *args, const char *of, const char *rest)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = post(ctl, client_path(of, args->positions[0], rest, path),
		     json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	answer_retitle(ctl, answer, "id", "bill");
	answer_retitle(ctl, answer, "by", "explanation.by");
	return answer_finish(ctl, r, answer);
}

static int channel_explain(struct ctl *ctl, const struct args *args)
{
	return give_reason(ctl, args, "/v1/bill-items", "/explanation");
}

static int channel_withdraw(struct ctl *ctl, const struct args *args)
{
	return give_reason(ctl, args, "/v1/bills", "/withdrawal");
}

/* ---- matching a file's bills ---- */

static int read_file(const struct args *args, struct bill_file *f)
{
	const char *channel = args->positions[0], *map = args_value(args, "map");
	bool is_wechat = strcmp(channel, "wechat") == 0, is_read;
	char *mapping = NULL;
	size_t len = 0;

	if (!options_check_day(args, "--day", f->day))
		return EXIT_USAGE;
	if (map == NULL && !is_wechat && strcmp(channel, "alipay") != 0)
		return say_usage(args->name, T("channels other than wechat and alipay need --map",
					       "wechat 和 alipay 以外的渠道必须给出 --map"));
	if (map != NULL && (mapping = input_read(map, BILL_MAPPING_MAX_BYTES, &len)) == NULL)
		return EXIT_FAILED;
	is_read = map != NULL ? bill_read_mapped(f, mapping, len) :
		  is_wechat   ? bill_read_wechat(f) :
				bill_read_alipay(f);
	free(mapping);
	if (!is_read)
		return say_refused(f->is_mapping_wrong ? map : f->path, f->refusal.line,
				   f->refusal.why);
	if (f->n_bills == 0 || f->bills[0].merchant[0] == '\0')
		return say_usage(
			args->name,
			T("the bill does not name its day or its merchant; give --day and --merchant",
			  "账单中没有日期或商户号，请给出 --day 和 --merchant"));
	return EXIT_OK;
}

static int send_lines(const struct ctl *ctl, const struct bill *b, long long id)
{
	char path[PATH_BYTES];
	int r = EXIT_OK;

	snprintf(path, sizeof(path), "/v1/bills/%lld/lines", id);
	for (size_t at = 0, n; r == EXIT_OK && at < b->len; at += n) {
		json_t *answer = NULL;

		n = bill_page_bytes(b, at);
		r = post(ctl, path, json_pack("{s:s%}", "lines", b->text + at, n), &answer);
		json_decref(answer);
	}
	return r;
}

/* Append HQ's answer to `begun`. */
static int begin_bill(const struct ctl *ctl, const char *channel, const struct bill_file *f,
		      const struct bill *b, json_t *begun)
{
	json_t *answer = NULL;
	int r = post(ctl, "/v1/bills", bill_announcement(f, b, channel), &answer);

	if (r == EXIT_FAILED)
		say(T("%s: it has the bill of %s for the merchant %s. Nothing was changed",
		      "%s：其中账单的日期为 %s，商户号为 %s。未做任何更改"),
		    f->path, b->day, b->merchant);
	if (r == EXIT_OK && json_array_append_new(begun, answer) != 0)
		r = say_failed(T("there is not enough memory", "内存不足"));
	return r;
}

/* HQ takes all bills in the last call, or none. They are all announced first, so that a refusal comes early. */
static int send_file(const struct ctl *ctl, const char *channel, const struct bill_file *f,
		     json_t **ret)
{
	json_t *begun = json_array(), *others = json_array();
	char path[PATH_BYTES];
	size_t n_known = 0;
	int r = EXIT_OK;

	for (size_t i = 0; r == EXIT_OK && i < f->n_bills; i++)
		r = begin_bill(ctl, channel, f, &f->bills[i], begun);
	for (size_t i = 0; r == EXIT_OK && i < f->n_bills; i++) {
		json_t *bill = json_array_get(begun, i);

		if (json_is_true(json_object_get(bill, "known")))
			n_known++;
		else
			r = send_lines(ctl, &f->bills[i], answer_number(bill, "id"));
		if (i > 0 && json_array_append(others, json_object_get(bill, "id")) != 0)
			r = say_failed(T("there is not enough memory", "内存不足"));
	}
	if (n_known > 0 && f->n_bills == 1)
		say(T("HQ has this bill already", "这份账单此前已导入"));
	else if (n_known > 0)
		say(T("HQ has %zu of the file's %zu bills already",
		      "已有 %zu 份账单此前导入过（文件中共 %zu 份）"),
		    n_known, f->n_bills);
	snprintf(path, sizeof(path), "/v1/bills/%lld/match",
		 answer_number(json_array_get(begun, 0), "id"));
	if (r == EXIT_OK)
		r = post(ctl, path, json_pack("{s:O}", "with", others), ret);
	json_decref(begun);
	json_decref(others);
	return r;
}

static int channel_match(struct ctl *ctl, const struct args *args)
{
	struct bill_file f = { .path = args->positions[1],
			       .merchant = args_value(args, "merchant"),
			       .day = args_value(args, "day") };
	json_t *answer = NULL;
	int r = read_file(args, &f);
	long long n_open;

	if (r == EXIT_OK)
		r = send_file(ctl, args->positions[0], &f, &answer);
	bill_file_finish(&f);
	n_open = answer_number(answer, "open");
	answer_retitle(ctl, answer, "id", "bill");
	answer_retitle_all(ctl, json_object_get(answer, "bills"), "id", "bill");
	r = answer_finish(ctl, r, answer);
	if (r != EXIT_OK || n_open == 0)
		return r;
	say(T("tribctl channel list names what is open", "待处理的差异见 tribctl channel list"));
	return EXIT_DIFFERENCE;
}

#define FROM { "from", "DAY", false, "the first day of bills", "账单起始日期" }
#define TO { "to", "DAY", false, "the last day", "截止日期" }

const struct command channel_commands[] = {
	{ .verb = { "set", channel_set },
	  .positions = { { "CHANNEL", true }, { "MERCHANT", true } },
	  .options = { { "top-ups", "PATTERN", false, "the order numbers of top-ups, such as 'CZ*'",
			 "充值订单号的格式，如 'CZ*'" },
		       { "entity", "NAME", false, "only this legal entity's stores use the number",
			 "只有该法人的门店使用此商户号" },
		       { "tender", "TENDERS", false,
			 "how tills book its payments; default: the channel's name",
			 "收银机记账所用的支付方式，默认与渠道同名" },
		       { "until", "DAY", false, "no bill is expected after this day",
			 "此日之后不再有账单" },
		       REASON },
	  .en = "Say which merchant's number is ours at a payment channel",
	  .zh = "登记本连锁在支付渠道的商户号",
	  .more_en =
		  "CHANNEL is wechat, alipay, or any name for an acquirer. A setting that you leave out stays as\n"
		  "it is; the value none removes it. An aggregator has several tenders: wechat,alipay,unionpay.",
	  .more_zh =
		  "CHANNEL 为 wechat、alipay，或为收单机构自取的名称。未给出的设置保持不变，给出 none 则清除该项。\n"
		  "聚合支付的商户号有多种支付方式，写作 wechat,alipay,unionpay。" },
	{ .verb = { "merchants", channel_merchants },
	  .en = "List our merchant's numbers",
	  .zh = "列出已登记的商户号" },
	{ .verb = { "match", channel_match },
	  .positions = { { "CHANNEL", true }, { "FILE", true } },
	  .options = { { "day", "DAY", false, "refuse a file with any other day",
			 "文件含有其他日期则拒绝" },
		       { "merchant", "NUMBER", false, "refuse a file with any other merchant",
			 "文件含有其他商户则拒绝" },
		       { "map", "FILE", false, "says which column is what, for other channels",
			 "其他渠道账单的映射文件，说明各列的含义" } },
	  .en = "Match a channel's bills with the books",
	  .zh = "将支付渠道的账单与账目核对",
	  .more_en =
		  "FILE is the bill as it was downloaded, packed or not. The same file again changes nothing.\n"
		  "It becomes one bill for each merchant and day. HQ takes all of them, or none.\n"
		  "Exit code 5: something is open.",
	  .more_zh = "FILE 为下载的原始账单，无须解压。重复导入同一份账单不会改变任何数据。\n"
		     "文件按商户和日期拆成多份账单，要么全部导入，要么都不导入。\n"
		     "有待处理的差异时退出码为 5。" },
	{ .verb = { "fetch", channel_fetch },
	  .options = { { "from", "DAY", false, "also earlier bills, from this day on",
			 "同时获取自该日起的历史账单" } },
	  .en = "Have the missing bills fetched from WeChat Pay and Alipay now",
	  .zh = "立即从微信支付和支付宝获取缺少的账单" },
	{ .verb = { "bills", channel_bills },
	  .options = { FROM, TO },
	  .en = "List the bills, with their fees and discounts",
	  .zh = "列出已导入的账单及其手续费和优惠" },
	{ .verb = { "fees", channel_fees },
	  .options = { FROM, TO },
	  .en = "Sum the fees and discounts for each merchant and store",
	  .zh = "按商户号和门店汇总手续费和优惠" },
	{ .verb = { "withdraw", channel_withdraw },
	  .positions = { { "BILL", true } },
	  .options = { REASON },
	  .en = "Take back a bill that was not whole, or was read wrongly",
	  .zh = "撤回不完整或读取有误的账单",
	  .more_en =
		  "BILL is its number in channel bills. The explanations of its lines go with it.",
	  .more_zh = "BILL 为 channel bills 中的账单编号。对其明细所作的说明随之失效。" },
	{ .verb = { "list", channel_list },
	  .options = { { "all", NULL, false, "also what is explained", "包括已说明的" }, FROM, TO },
	  .en = "List what is open between bills and books",
	  .zh = "列出账单与账目之间待处理的差异" },
	{ .verb = { "explain", channel_explain },
	  .positions = { { "ITEM", true } },
	  .options = { REASON },
	  .en = "Say why an item of channel list is as it is",
	  .zh = "说明 channel list 中某项差异的原因" },
	{ 0 },
};
