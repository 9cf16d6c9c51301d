/* `tribctl lane`: lists, pairs and revokes a store's lanes. It calls the store, not HQ. */
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/output/output.h"
#include "ctl/text.h"

#define LANE_MAX 9999

#define CURL_JSON "curl -H 'Content-Type: application/json' -d '{\"code\":\"%s\"}' "

/* Add the commands that the till's installer types: one for a till on the store's own host, and one
 * for a till elsewhere on the store's network, which identifies the store by its pinned key. */
static void add_commands(json_t *answer, const struct service *s)
{
	const char *code = json_string_value(json_object_get(answer, "code"));
	const char *https = json_string_value(json_object_get(answer, "https"));
	const char *pin = json_string_value(json_object_get(answer, "tls_pin"));

	if (code == NULL ||
	    strcmp(json_text(answer, "for"), "counter") == 0) /* typed into its page */
		return;
	(void)json_object_set_new(answer, "command",
				  json_sprintf(CURL_JSON "%s/v1/pair", code, s->url));
	if (https != NULL && pin != NULL)
		(void)json_object_set_new(answer, "lan_command",
					  json_sprintf(CURL_JSON
						       "-k --pinnedpubkey '%s' %s/v1/pair",
						       code, pin, https));
}

static int lane_pair(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	struct service s;
	int64_t lane = 0;
	int r;

	if (args_option_int(args, "lane", 1, LANE_MAX, &lane) != EXIT_OK)
		return EXIT_USAGE;
	r = service_find(ctl, TARGET_STORE, &s);
	if (r == EXIT_OK)
		r = client_call(&s, "POST", "/v1/lanes/pair",
				json_pack("{s:I, s:s*, s:s*, s:s*, s:s*, s:o*}", "lane",
					  (json_int_t)lane, "for", args_value(args, "for"), "label",
					  args_value(args, "label"), "numbers",
					  args_value(args, "numbers"), "prices",
					  args_value(args, "prices"), "manager",
					  args_has(args, "manager") ? json_true() : NULL),
				&answer);
	add_commands(answer, &s);
	if (ctl->format == FORMAT_TABLE)
		answer_retitle(ctl, answer, "code", "pairing_code");
	return answer_finish(ctl, r, answer);
}

static int lane_list(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	const json_t *lanes;
	int r = client_ask(ctl, TARGET_STORE, "GET", "/v1/lanes", NULL, &answer);

	(void)args;
	if (r == EXIT_OK) {
		lanes = json_object_get(answer, "lanes");
		r = output_print(ctl, lanes != NULL ? lanes : answer);
	}
	json_decref(answer);
	return r;
}

static int lane_revoke(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	int64_t lane = 0;

	if (args_option_int(args, "lane", 1, LANE_MAX, &lane) != EXIT_OK)
		return EXIT_USAGE;
	snprintf(path, sizeof(path), "/v1/lanes/%lld", (long long)lane);
	return answer_print(ctl, TARGET_STORE, "DELETE", path,
			    json_pack("{s:s}", "reason", args_value(args, "reason")));
}

const struct command lane_commands[] = {
	{ .verb = { "list", lane_list },
	  .en = "List the lanes that a store has paired (--store URL)",
	  .zh = "列出门店已配对的收银台（用 --store 指定门店）" },
	{ .verb = { "pair", lane_pair },
	  .options = { { "lane", "N", true, "the lane's number", "收银台编号" },
		       { "label", "TEXT", false, "a name for it", "收银台名称" },
		       { "for", "till|counter|online", false,
			 "counter: a browser, whose rights are its employee's; online: trib-crm, at the store ONLINE",
			 "设为 counter 时配对的是浏览器，权限取决于登录的员工；online 供 trib-crm 在门店 ONLINE 使用" },
		       { "numbers", "unique|daily", false,
			 "daily: the till's order numbers start anew each business day",
			 "设为 daily 时，该收银台的订单号每个营业日重新开始" },
		       { "prices", "till|chain", false,
			 "chain: promotions apply to a sale that has only an amount, too",
			 "设为 chain 时，只传金额、不传商品的消费也按总部规则计价" },
		       { "manager", NULL, false,
			 "it may pay back top-ups, change cards, and close a business day early",
			 "店长收银台：可退还充值款、办理挂失补卡，并可提前日结" } },
	  .en = "Make a code with which a till pairs with its store (--store URL)",
	  .zh = "生成收银台配对码（用 --store 指定门店）",
	  .more_en =
		  "Asks the store itself: --store URL, and TRIB_TOKEN from the store's admin.token.\n"
		  "The till sends the code to URL/v1/pair before it expires, and gets a token; the lane's\n"
		  "old token then becomes invalid. If the store listens on the store's network, the answer\n"
		  "also has its address there and the fingerprint of its certificate: a till there must\n"
		  "compare the fingerprint, or pin the key, before it sends anything.",
	  .more_zh =
		  "直接访问门店：--store URL，TRIB_TOKEN 取门店的 admin.token。\n"
		  "收银台在有效期内将配对码发送到 URL/v1/pair，即得到令牌，该收银台原有的令牌随之失效。\n"
		  "若门店在店内网络上监听，结果中还有地址与证书指纹：网络上的收银台须先核对指纹\n"
		  "或固定公钥，再发送任何内容。" },
	{ .verb = { "revoke", lane_revoke },
	  .options = { { "lane", "N", true, "the lane's number", "收银台编号" }, REASON },
	  .en = "Revoke a lane's token and its pairing code at once (--store URL)",
	  .zh = "立即吊销收银台的令牌与配对码（用 --store 指定门店）" },
	{ 0 },
};
