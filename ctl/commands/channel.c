/* `tribctl channel`: matches the payment channels' bills with what the tills have booked. */
#include <sodium.h>
#include <string.h>

#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/finance/bill.h"
#include "ctl/finance/figures.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define PAGE_BYTES (256u * 1024) /* HQ parses a page in its event loop */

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

/* ---- matching a bill ---- */

static int read_bill(const struct args *args, struct bill *b)
{
	const char *channel = args->positions[0], *map = args_value(args, "map");
	const char *day = args_value(args, "day"), *merchant = args_value(args, "merchant");
	bool is_wechat = strcmp(channel, "wechat") == 0;

	if (!options_check_day(args, "--day", day))
		return EXIT_USAGE;
	if (map == NULL && !is_wechat && strcmp(channel, "alipay") != 0)
		return say_usage(args->name, T("channels other than wechat and alipay need --map",
					       "wechat 和 alipay 以外的渠道必须给出 --map"));
	snprintf(b->day, sizeof(b->day), "%s", day != NULL ? day : "");
	snprintf(b->merchant, sizeof(b->merchant), "%s", merchant != NULL ? merchant : "");
	if (!(map != NULL ? bill_read_mapped(b, map) :
	      is_wechat   ? bill_read_wechat(b) :
			    bill_read_alipay(b)))
		return EXIT_FAILED;
	if (b->day[0] == '\0' || b->merchant[0] == '\0')
		return say_usage(
			args->name,
			T("the bill does not name its day or its merchant; give --day and --merchant",
			  "账单中没有日期或商户号，请给出 --day 和 --merchant"));
	return EXIT_OK;
}

/* The hash omits the line numbers, so that additional title rows do not make it a different bill. */
static void digest_of(const struct bill *b, char ret[2 * crypto_generichash_BYTES + 1])
{
	uint8_t hash[crypto_generichash_BYTES];
	crypto_generichash_state s;

	crypto_generichash_init(&s, NULL, 0, sizeof(hash));
	for (const char *p = b->text, *end; p < b->text + b->len; p = end) {
		p = strchr(p, '\t');
		end = strchr(p, '\n') + 1;
		crypto_generichash_update(&s, (const uint8_t *)p, (size_t)(end - p));
	}
	crypto_generichash_final(&s, hash, sizeof(hash));
	sodium_bin2hex(ret, 2 * sizeof(hash) + 1, hash, sizeof(hash));
}

static int send_lines(const struct ctl *ctl, const struct bill *b, long long id)
{
	char path[PATH_BYTES];
	int r = EXIT_OK;

	snprintf(path, sizeof(path), "/v1/bills/%lld/lines", id);
	for (size_t at = 0, n; r == EXIT_OK && at < b->len; at += n) {
		json_t *answer = NULL;

		n = b->len - at < PAGE_BYTES ? b->len - at : PAGE_BYTES;
		while (b->text[at + n - 1] != '\n')
			n--;
		r = post(ctl, path, json_pack("{s:s%}", "lines", b->text + at, n), &answer);
		json_decref(answer);
	}
	return r;
}

static int send_bill(const struct ctl *ctl, const char *channel, const struct bill *b, json_t **ret)
{
	char path[PATH_BYTES], digest[2 * crypto_generichash_BYTES + 1];
	json_t *begun = NULL;
	int r;

	digest_of(b, digest);
	r = post(ctl, "/v1/bills",
		 json_pack("{s:s, s:s, s:s, s:s, s:I, s:I}", "channel", channel, "merchant",
			   b->merchant, "day", b->day, "digest", digest, "count",
			   (json_int_t)b->n_lines, "amount", (json_int_t)b->amount),
		 &begun);
	if (r == EXIT_FAILED && figures_is_name(b->merchant, BILL_NAME_MAX))
		figures_refuse(b->path, 0,
			       T("it is the bill of %s for the merchant %s",
				 "账单日期为 %s，商户号为 %s"),
			       b->day, b->merchant);
	if (r == EXIT_OK && json_is_true(json_object_get(begun, "known")))
		say(T("HQ has this bill already", "这份账单此前已导入"));
	else if (r == EXIT_OK)
		r = send_lines(ctl, b, answer_number(begun, "id"));
	snprintf(path, sizeof(path), "/v1/bills/%lld/match", answer_number(begun, "id"));
	json_decref(begun);
	return r == EXIT_OK ? post(ctl, path, json_object(), ret) : r;
}

static int channel_match(struct ctl *ctl, const struct args *args)
{
	struct bill b = { .path = args->positions[1] };
	json_t *answer = NULL;
	int r = read_bill(args, &b);
	long long n_open;

	if (r == EXIT_OK)
		r = send_bill(ctl, args->positions[0], &b, &answer);
	bill_finish(&b);
	n_open = answer_number(answer, "open");
	answer_retitle(ctl, answer, "id", "bill");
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
		       { "tender", "TENDER", false,
			 "how tills book its payments; default: the channel's name",
			 "收银机记账所用的支付方式，默认与渠道同名" },
		       { "until", "DAY", false, "no bill is expected after this day",
			 "此日之后不再有账单" },
		       REASON },
	  .en = "Say which merchant's number is ours at a payment channel",
	  .zh = "登记本连锁在支付渠道的商户号",
	  .more_en =
		  "CHANNEL is wechat, alipay, or any name for an acquirer. A setting that you leave out stays as\n"
		  "it is; the value none removes it.",
	  .more_zh =
		  "CHANNEL 为 wechat、alipay，或为收单机构自取的名称。未给出的设置保持不变，给出 none 则清除该项。" },
	{ .verb = { "merchants", channel_merchants },
	  .en = "List our merchant's numbers",
	  .zh = "列出已登记的商户号" },
	{ .verb = { "match", channel_match },
	  .positions = { { "CHANNEL", true }, { "FILE", true } },
	  .options = { { "day", "DAY", false, "refuse a bill of another day",
			 "账单不是这一天的则拒绝" },
		       { "merchant", "NUMBER", false, "refuse a bill of another merchant",
			 "账单不是这个商户的则拒绝" },
		       { "map", "FILE", false, "says which column is what, for other channels",
			 "其他渠道账单的映射文件，说明各列的含义" } },
	  .en = "Match a channel's daily bill with the books",
	  .zh = "将支付渠道的日账单与账目核对",
	  .more_en =
		  "FILE is the bill as it was downloaded, packed or not. The same file again changes nothing.\n"
		  "Exit code 5: something is open.",
	  .more_zh = "FILE 为下载的原始账单，无须解压。重复导入同一份账单不会改变任何数据。\n"
		     "有待处理的差异时退出码为 5。" },
	{ .verb = { "bills", channel_bills },
	  .options = { FROM, TO },
	  .en = "List the bills, with their fees and discounts",
	  .zh = "列出已导入的账单及其手续费和优惠" },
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
