/* `tribctl coupon`: gives a member a coupon, makes single-use codes, and lists the rules' counts. */
#include <sodium.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define SERIAL_MAX 16777215
#define CODES_MAX 100000

static int coupon_list(struct ctl *ctl, const struct args *args)
{
	static const char *const renamed[][2] = { { "issued", "coupon.issued" },
						  { "used", "coupon.used" },
						  { "limit", "coupon.limit" },
						  { "every", "coupon.every" },
						  { "code", "coupon.code" } };
	char path[PATH_BYTES] = "/v1/coupons";
	json_t *answer = NULL;
	int r;

	options_add_filter(path, "rule", args->positions[0]);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	for (size_t i = 0; i < sizeof(renamed) / sizeof(renamed[0]); i++)
		answer_retitle_all(ctl, json_object_get(answer, "items"), renamed[i][0],
				   renamed[i][1]);
	return answer_finish(ctl, r, answer);
}

static const char *refusal_text(const char *why)
{
	if (strcmp(why, "limit_reached") == 0)
		return T("all coupons of this rule are gone; raise its limit to give more",
			 "这种券已经发完；如需继续发放，请调高规则中的 limit");
	if (strcmp(why, "per_member_reached") == 0)
		return T("the member has had as many as the rule allows; give another coupon",
			 "该会员已达到每人可领的张数，请改发其他券");
	if (strcmp(why, "rule_ended") == 0)
		return T("the rule has ended; tribctl coupon list shows the others",
			 "该规则已结束，可用 tribctl coupon list 查看其他券");
	if (strcmp(why, "key_reused") == 0)
		return T("this key was used for another member or rule; choose a new one",
			 "这个 key 已用于其他会员或其他券，请换一个");
	return T("there is no such account; check its id", "没有这个账户，请核对账户号");
}

static int coupon_give(struct ctl *ctl, const struct args *args)
{
	const char *key = args_value(args, "key");
	char account[ACCOUNT_TEXT_BYTES], random_key[33];
	json_t *answer = NULL, *item;
	struct args named = *args;
	uint8_t random[16];
	int r;

	named.positions[0] = args->positions[1];
	r = find_account(ctl, &named, account);
	if (r != EXIT_OK)
		return r;
	randombytes_buf(random, sizeof(random));
	sodium_bin2hex(random_key, sizeof(random_key), random, sizeof(random));
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/coupons",
		       json_pack("{s:s, s:s, s:[{s:s, s:s}]}", "rule", args->positions[0], "reason",
				 args_value(args, "reason"), "items", "account", account, "key",
				 key != NULL ? key : random_key),
		       &answer);
	item = json_incref(json_array_get(json_object_get(answer, "items"), 0));
	if (item == NULL)
		return answer_finish_change(ctl, r, answer);
	json_decref(answer);
	if (json_object_get(item, "why") != NULL) {
		r = say_failed("%s (%s)", refusal_text(json_text(item, "why")),
			       json_text(item, "why"));
		json_decref(item);
		return r;
	}
	answer_retitle(ctl, item, "last_day", "package.last_day");
	answer_retitle(ctl, item, "result", "coupon.result");
	return answer_finish(ctl, r, item);
}

static int coupon_codes(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL, *rows, *codes;
	int64_t from = 1, count = 1;
	int r;

	if (args_option_int(args, "from", 1, SERIAL_MAX, &from) != EXIT_OK ||
	    args_option_int(args, "count", 1, CODES_MAX, &count) != EXIT_OK)
		return EXIT_USAGE;
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/coupons/codes",
		       json_pack("{s:s, s:I, s:I, s:s*}", "rule", args->positions[0], "from",
				 (json_int_t)from, "count", (json_int_t)count, "reason",
				 args_value(args, "reason")),
		       &answer);
	codes = json_object_get(answer, "codes");
	if (r != EXIT_OK || codes == NULL)
		return answer_finish_change(ctl, r, answer);
	rows = json_array();
	for (size_t i = 0; i < json_array_size(codes); i++)
		(void)json_array_append_new(rows, json_pack("{s:I, s:O}", "serial",
							    (json_int_t)from + (json_int_t)i,
							    "code", json_array_get(codes, i)));
	json_decref(answer);
	answer_retitle_all(ctl, rows, "code", "coupon.code");
	answer_retitle_all(ctl, rows, "serial", "coupon.serial");
	return answer_finish(ctl, r, rows);
}

const struct command coupon_commands[] = {
	{ .verb = { "list", coupon_list },
	  .positions = { { "RULE", false } },
	  .en = "List how many coupons of each rule were issued and used",
	  .zh = "列出每种优惠券已发放和已使用的张数",
	  .more_en = "A member's own coupons are in tribctl account show.",
	  .more_zh = "某个会员持有的券请用 tribctl account show 查看。" },
	{ .verb = { "give", coupon_give },
	  .positions = { { "RULE", true }, { "ACCOUNT", false } },
	  .options = { { "key", "KEY", false, "with the same key, a repeat gives no second coupon",
			 "用同一个 key 重复执行，不会多发" },
		       CARD_FILE,
		       REASON },
	  .en = "Give a member a coupon",
	  .zh = "给会员发一张优惠券",
	  .more_en =
		  "Beyond your quota `coupons`, a second user must approve. Then run the command again.",
	  .more_zh = "超出您的 coupons 限额后，须经另一人批准，批准后请再执行一次。" },
	{ .verb = { "codes", coupon_codes },
	  .positions = { { "RULE", true } },
	  .options = { { "from", "N", true, "the first serial number, from 1",
			 "起始序号，从 1 开始" },
		       { "count", "N", true, "how many codes, at most 100000",
			 "券码个数，最多 100000" },
		       ANY_REASON },
	  .en = "Print single-use codes, which members claim at a till",
	  .zh = "生成一次性券码，供会员在收银台领券",
	  .more_en =
		  "A second user must approve. Then run the command again. A serial number always has the\n"
		  "same code, so begin a new batch after the last one. Whoever has a code can claim it.",
	  .more_zh =
		  "须经另一人批准，批准后请再执行一次。同一序号的券码永远相同，新的一批请接着上一批的序号。\n"
		  "任何人拿到券码都可以领券，请妥善保管。" },
	{ 0 },
};
