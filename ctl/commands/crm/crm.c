/* `tribctl crm`: sets trib-crm up, shows its state, and manages messages. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/account_calls.h"
#include "ctl/commands/options.h"
#include "ctl/finance/merchant_check.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/output/campaign.h"
#include "ctl/text.h"

static int crm_enroll(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", "/v1/crm/enroll",
			   json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	return answer_finish_change(ctl, r, answer);
}

static int crm_revoke(struct ctl *ctl, const struct args *args)
{
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/crm/revoke",
			    json_pack("{s:s*}", "reason", args_value(args, "reason")));
}

static int crm_status(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/crm/status", NULL);
}

/* ---- messages ---- */

#define TEMPLATE_MAX_BYTES 60000

/* Other commands have these fields too, for a payment's channel and for a user's own words. */
static void retitle_codes(const struct ctl *ctl, json_t *rows)
{
	answer_retitle_all(ctl, rows, "channel", "crm.channel");
	answer_retitle_all(ctl, rows, "reason", "crm.reason");
}

static int crm_channels(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET", "/v1/crm/channels", NULL, &answer);

	(void)args;
	retitle_codes(ctl, json_object_get(answer, "items"));
	answer_retitle_all(ctl, json_object_get(answer, "items"), "state", "channel_state");
	r = answer_finish(ctl, r, json_incref(answer));
	if (ctl->format != FORMAT_JSON && json_text(answer, "replies_url")[0] != '\0')
		say(T("SMS replies arrive at %s", "上行短信的接收地址：%s"),
		    json_text(answer, "replies_url"));
	json_decref(answer);
	return r;
}

static int crm_templates(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	if (args->positions[0] == NULL)
		return answer_print(ctl, TARGET_HQ, "GET", "/v1/crm/templates", NULL);
	ctl->format = FORMAT_JSON;
	return answer_print(ctl, TARGET_HQ, "GET",
			    client_path("/v1/crm/templates", args->positions[0], "", path), NULL);
}

static int crm_add_template(struct ctl *ctl, const struct args *args)
{
	json_t *template, *answer = NULL;
	json_error_t error;
	size_t len;
	char *text = input_read(args->positions[0], TEMPLATE_MAX_BYTES, &len);
	int r;

	if (text == NULL)
		return EXIT_FAILED;
	template = json_loadb(text, len, JSON_REJECT_DUPLICATES, &error);
	free(text);
	if (template == NULL) {
		say(T("%s:%d: this is no valid JSON: %s", "%s:%d：不是有效的 JSON：%s"),
		    args->positions[0], error.line, error.text);
		return EXIT_FAILED;
	}
	r = client_ask(ctl, TARGET_HQ, "POST", "/v1/crm/templates", template, &answer);
	template = json_pack("{s:s, s:s}", "id", json_text(answer, "id"), "class",
			     json_text(answer, "class"));
	json_decref(answer);
	return answer_finish(ctl, r, template);
}

static int crm_send_test(struct ctl *ctl, const struct args *args)
{
	const char *channel = args_value(args, "channel"), *text = args_value(args, "parameters");
	json_t *body = json_pack("{s:s, s:s, s:s, s:o}", "template", args->positions[0], "account",
				 args->positions[1], "channel", channel != NULL ? channel : "sms",
				 "parameters", json_loads(text != NULL ? text : "{}", 0, NULL));

	if (body == NULL)
		return say_usage(args->name,
				 T("--parameters is JSON, such as '{\"bonus\": \"20\"}'",
				   "--parameters 须为 JSON，如 '{\"bonus\": \"20\"}'"));
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/crm/test-messages", body);
}

static int crm_messages(struct ctl *ctl, const struct args *args)
{
	static const char *const filters[] = { "account", "campaign", "state", "limit" };
	char path[PATH_BYTES] = "/v1/crm/messages";
	json_t *answer = NULL;
	int r;

	for (size_t i = 0; i < sizeof(filters) / sizeof(filters[0]); i++)
		options_add_filter(path, filters[i], args_value(args, filters[i]));
	options_add_filter(path, "cursor", args_value(args, "after"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	retitle_codes(ctl, json_object_get(answer, "items"));
	r = answer_finish(ctl, r, json_incref(answer));
	if (json_text(answer, "next")[0] != '\0')
		say(T("there are more; go on with --after %s", "还有更多，请用 --after %s 继续"),
		    json_text(answer, "next"));
	json_decref(answer);
	return r;
}

static int crm_notes(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	json_t *answer = NULL;
	int r = find_account(ctl, args, account);

	if (r != EXIT_OK)
		return r;
	r = client_ask(ctl, TARGET_HQ, "GET",
		       client_path("/v1/crm/accounts", account, "/notes", path), NULL, &answer);
	answer_retitle_all(ctl, json_object_get(answer, "items"), "closed_by",
			   "follow_up.closed_by");
	return answer_finish(ctl, r, answer);
}

/* The text comes from a file, because other users of the machine could see an argument. */
static int crm_add_note(struct ctl *ctl, const struct args *args)
{
	char account[ACCOUNT_TEXT_BYTES], path[PATH_BYTES];
	json_t *text, *body, *answer = NULL;
	int r;

	if (!options_check_day(args, "--due", args_value(args, "due")))
		return EXIT_USAGE;
	r = find_account(ctl, args, account);
	if (r != EXIT_OK)
		return r;
	text = input_read_line(args_value(args, "text-file"));
	if (text == NULL)
		return EXIT_FAILED;
	body = json_pack("{s:o, s:s*}", "text", text, "due_on", args_value(args, "due"));
	r = client_ask(ctl, TARGET_HQ, "POST",
		       client_path("/v1/crm/accounts", account, "/notes", path), body, &answer);
	answer_retitle(ctl, answer, "closed_by", NULL);
	return answer_finish(ctl, r, answer);
}

static int crm_opt_out(struct ctl *ctl, const struct args *args)
{
	bool is_phone = args_has(args, "phone-file");
	json_t *body;
	size_t len;
	char *text;

	if (is_phone == args_has(args, "email-file"))
		return say_usage(args->name, T("give one of --phone-file and --email-file",
					       "请在 --phone-file 和 --email-file 中选用一个"));
	text = input_read(args_value(args, is_phone ? "phone-file" : "email-file"), 512, &len);
	if (text == NULL)
		return EXIT_FAILED;
	len = strcspn(text, "\r\n");
	if (text[len + strspn(text + len, " \r\n")] != '\0') {
		free(text);
		return say_usage(args->name,
				 T("the file has several lines; record one opt-out at a time",
				   "文件中有多行内容，每次只能登记一条退订"));
	}
	body = json_pack("{s:o?, s:b}", is_phone ? "phone" : "email", json_stringn(text, len),
			 "service", args_has(args, "service"));
	free(text);
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/crm/opt-outs", body);
}

/* ---- statistics ---- */

static int crm_statistics(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", "/v1/crm/statistics", NULL);
}

static int crm_rebuild(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "POST", "/v1/crm/rebuild", json_object());
}

/* ---- campaigns ---- */

#define CAMPAIGN_MAX_BYTES 65536

/* A list has one line for each campaign. JSON has all its terms. */
static json_t *row_of(const json_t *item)
{
	const json_t *terms = json_object_get(item, "campaign");

	return json_pack("{s:O*, s:O*, s:O*, s:O*, s:O*, s:O*, s:O*, s:O*}", "campaign",
			 json_object_get(terms, "id"), "campaign_name",
			 json_object_get(terms, "name"), "trigger",
			 json_object_get(terms, "trigger"), "campaign_state",
			 json_object_get(item, "state"), "reward_count",
			 json_object_get(item, "reward_count"), "campaign.limit",
			 json_object_get(terms, "limit"), "proposal",
			 json_object_get(item, "proposal"), "paused_by",
			 json_object_get(item, "paused_by"));
}

static int crm_campaigns(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL, *items;
	int r = client_ask(ctl, TARGET_HQ, "GET", "/v1/campaigns", NULL, &answer);

	(void)args;
	items = json_object_get(answer, "items");
	for (size_t i = 0; ctl->format != FORMAT_JSON && i < json_array_size(items); i++)
		(void)json_array_set_new(items, i, row_of(json_array_get(items, i)));
	return answer_finish(ctl, r, answer);
}

static int crm_campaign(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET",
			   client_path("/v1/crm/campaigns", args->positions[0], "", path), NULL,
			   &answer);

	campaign_tidy(ctl, answer);
	answer_retitle(ctl, answer, "id", "campaign");
	answer_retitle(ctl, answer, "state", "campaign_state");
	answer_retitle(ctl, answer, "reason", "crm.reason");
	retitle_codes(ctl, json_object_get(answer, "refusals"));
	retitle_codes(ctl, json_object_get(answer, "messages"));
	answer_retitle_all(ctl, json_object_get(answer, "refusals"), "count", "member_count");
	answer_retitle_all(ctl, json_object_get(answer, "messages"), "count", "member_count");
	return answer_finish(ctl, r, answer);
}

/* Takes the body's other fields. */
static int post_file(struct ctl *ctl, const char *path, json_t *body, json_t **ret_answer)
{
	size_t len;
	char *text = input_read(path, CAMPAIGN_MAX_BYTES, &len);
	json_error_t error;
	json_t *terms = text != NULL ? json_loadb(text, len, JSON_REJECT_DUPLICATES, &error) : NULL;

	if (text != NULL && terms == NULL)
		(void)say_failed(T("%s, line %d: it is no JSON: %s",
				   "%s 第 %d 行不是有效的 JSON：%s"),
				 path, error.line, error.text);
	free(text);
	if (json_object_set_new(body, "campaign", terms) == 0)
		return client_ask(ctl, TARGET_HQ, "POST", "/v1/campaigns", body, ret_answer);
	json_decref(body);
	return EXIT_FAILED;
}

static int crm_preview(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = post_file(ctl, args->positions[0], json_pack("{s:b}", "dry_run", true), &answer);

	campaign_tidy(ctl, answer);
	return answer_finish(ctl, r, answer);
}

static int crm_propose(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = post_file(ctl, args->positions[0],
			  json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	return answer_finish_proposal(ctl, r, answer);
}

static int crm_pause(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL, *shown;
	int r = client_ask(ctl, TARGET_HQ, "POST",
			   client_path("/v1/campaigns", args->positions[0], "/pause", path),
			   json_pack("{s:s*}", "reason", args_value(args, "reason")), &answer);

	shown = ctl->format != FORMAT_JSON ? row_of(answer) : json_incref(answer);
	json_decref(answer);
	return answer_finish(ctl, r, shown);
}

static int crm_resume(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST",
			   client_path("/v1/campaigns", args->positions[0], "/resume", path),
			   json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);

	return answer_finish_proposal(ctl, r, answer);
}

static int crm_follow_ups(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/follow-ups?limit=200";
	json_t *items = json_array();
	int r;

	options_add_filter(path, "store", args_value(args, "store"));
	options_add_filter(path, "only", args_has(args, "notes") ? "notes" : NULL);
	r = answer_gather(ctl, path, items);
	answer_retitle_all(ctl, items, "closed_by", NULL);
	return answer_finish(ctl, r, items);
}

static int crm_close_follow_up(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST",
			   client_path("/v1/crm/follow-ups", args->positions[0], "/close", path),
			   json_object(), &answer);

	answer_retitle(ctl, answer, "closed_by", "follow_up.closed_by");
	return answer_finish(ctl, r, answer);
}

static int crm_payments(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/payments?limit=100", account[ACCOUNT_TEXT_BYTES];
	bool has_account = args->positions[0] != NULL || args_has(args, "card-file");
	int r = has_account ? find_account(ctl, args, account) : EXIT_OK;
	json_t *answer = NULL;

	if (r != EXIT_OK)
		return r;
	options_add_filter(path, "account", has_account ? account : NULL);
	options_add_filter(path, "number", args_value(args, "number"));
	options_add_filter(path, "only",
			   args_has(args, "waiting") ? "waiting" : args_value(args, "only"));
	options_add_filter(path, "cursor", args_value(args, "after"));
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	answer_retitle_all(ctl, json_object_get(answer, "items"), "package", "payment.package");
	r = answer_finish(ctl, r, json_incref(json_object_get(answer, "items")));
	if (json_text(answer, "next")[0] != '\0')
		say(T("there are more; go on with --after %s", "还有更多，请用 --after %s 继续"),
		    json_text(answer, "next"));
	json_decref(answer);
	return r;
}

/* The refund's path names the account, so that the audit log does too. */
static int crm_refund(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES] = "/v1/crm/payments?limit=1", payments[PATH_BYTES];
	json_t *answer = NULL, *payment;
	int r;

	options_add_filter(path, "number", args->positions[0]);
	r = client_ask(ctl, TARGET_HQ, "GET", path, NULL, &answer);
	payment = json_array_get(json_object_get(answer, "items"), 0);
	if (r == EXIT_OK && payment == NULL) {
		say(T("there is no such payment; tribctl crm payments lists them",
		      "没有这笔支付，可用 tribctl crm payments 查看"));
		r = EXIT_FAILED;
	} else if (r == EXIT_OK && json_text(payment, "account")[0] == '\0') {
		say(T("this is a store payment; refund its receipt instead",
		      "这是门店的扫码收款，请对它的小票退款"));
		r = EXIT_FAILED;
	} else if (r == EXIT_OK) {
		if (strncmp(json_text(payment, "state"), "refund", 6) == 0)
			say(T("this payment is already refunded, or being refunded",
			      "这笔支付已退款或正在退款，不会重复退款"));
		client_path("/v1/crm/accounts", json_text(payment, "account"), "/payments",
			    payments);
		r = answer_print(ctl, TARGET_HQ, "POST",
				 client_path(payments, json_text(payment, "number"), "/refund",
					     path),
				 json_pack("{s:s, s:s}", "cause", args_value(args, "cause"),
					   "reason", args_value(args, "reason")));
	}
	json_decref(answer);
	return r;
}

static int crm_void_payment(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "POST",
			    client_path("/v1/crm/payments", args->positions[0], "/void", path),
			    json_pack("{s:s}", "reason", args_value(args, "reason")));
}

static int crm_check_merchant(struct ctl *ctl, const struct args *args)
{
	return merchant_check_run(ctl, args_value(args, "merchant"));
}

const struct command crm_commands[] = {
	{ .verb = { "enroll", crm_enroll },
	  .options = { REASON },
	  .en = "Make the code with which trib-crm gets its token",
	  .zh = "为客户关系服务 trib-crm 生成入网码",
	  .more_en =
		  "Run the printed command on HQ's machine within 72 hours. An earlier token works until then.\n"
		  "Once the chain has an approver, this makes a proposal; run it again after the approval.",
	  .more_zh = "请在 72 小时内到总部主机上执行输出的命令，此前原有令牌仍然有效。\n"
		     "有了审批人之后，此命令只是提交申请，批准后须再执行一次。" },
	{ .verb = { "revoke", crm_revoke },
	  .options = { ANY_REASON },
	  .en = "End trib-crm's token at once",
	  .zh = "立即吊销 trib-crm 的令牌" },
	{ .verb = { "status", crm_status },
	  .en = "Show how much work waits in trib-crm",
	  .zh = "查看 trib-crm 的待处理任务" },
	{ .verb = { "channels", crm_channels },
	  .en = "Show the channels for messages, and the address for SMS replies",
	  .zh = "查看消息渠道的状态和上行短信的接收地址" },
	{ .verb = { "templates", crm_templates },
	  .positions = { { "TEMPLATE", false } },
	  .en = "List the templates of messages, or print one as JSON",
	  .zh = "列出消息模板，或以 JSON 显示其中一个" },
	{ .verb = { "add-template", crm_add_template },
	  .positions = { { "FILE", true } },
	  .en = "Add the template in a JSON file, or replace the one with its id",
	  .zh = "从 JSON 文件添加消息模板，或替换同一 id 的模板" },
	{ .verb = { "send-test", crm_send_test },
	  .positions = { { "TEMPLATE", true }, { "ACCOUNT", true } },
	  .options = { { "channel", "CHANNEL", false, "sms (default), mail or wechat",
			 "sms（默认）、mail 或 wechat" },
		       { "parameters", "JSON", false, "the values of the template's parameters",
			 "模板参数的取值" } },
	  .en = "Send a test message to a member, at once",
	  .zh = "立即给一位会员发送测试消息" },
	{ .verb = { "messages", crm_messages },
	  .options = { { "account", "ACCOUNT", false, "only to this account", "只列出发给该账户的" },
		       { "campaign", "ID", false, "only of this campaign", "只列出该营销活动的" },
		       { "state", "STATE", false,
			 "queued, sending, sent, failed, unknown or skipped",
			 "queued、sending、sent、failed、unknown 或 skipped" },
		       { "limit", "N", false, "how many; default: 100, at most 1000",
			 "列出多少条，默认 100，最多 1000" },
		       { "after", "CURSOR", false, "go on where an earlier list ended",
			 "从上一次列表结束的位置继续" } },
	  .en = "List the newest messages, with their states and reasons",
	  .zh = "列出最新的消息及其状态和原因" },
	{ .verb = { "opt-out", crm_opt_out },
	  .options = { { "phone-file", "FILE", false, "read the phone number from FILE; - is stdin",
			 "从文件读取手机号，- 为标准输入" },
		       { "email-file", "FILE", false, "read the mail address from FILE",
			 "从文件读取电子邮箱" },
		       { "service", NULL, false, "stop service messages too", "同时关闭服务消息" } },
	  .en = "Record that a member wants no marketing; no user can undo it",
	  .zh = "登记会员退订营销消息，用户不能撤销" },
	{ .verb = { "statistics", crm_statistics },
	  .en = "Show how far trib-crm has read the books, and its model",
	  .zh = "查看 trib-crm 读取账目的进度和流失模型" },
	{ .verb = { "rebuild", crm_rebuild },
	  .en = "Compute all members' visits, risks and stages again",
	  .zh = "重新计算全部会员的到店记录、流失风险和阶段",
	  .more_en =
		  "It returns at once; crm statistics shows the progress. Tags and segments stay.",
	  .more_zh = "命令立即返回，进度见 crm statistics。标签和分群不受影响。" },
	{ .verb = { "campaigns", crm_campaigns },
	  .en = "List the approved campaigns",
	  .zh = "列出已批准的营销活动",
	  .more_en = "With -o json, the list has each campaign's terms.",
	  .more_zh = "加 -o json 可查看各活动的完整条款。" },
	{ .verb = { "campaign", crm_campaign },
	  .positions = { { "CAMPAIGN", true } },
	  .en = "Show a campaign's progress and its effect",
	  .zh = "查看营销活动的进度和效果" },
	{ .verb = { "preview", crm_preview },
	  .positions = { { "FILE", true } },
	  .en = "Check the campaign in a JSON file; show its audience and cost",
	  .zh = "检查 JSON 文件中的营销活动，显示目标人群和奖励上限" },
	{ .verb = { "propose", crm_propose },
	  .positions = { { "FILE", true } },
	  .options = { REASON },
	  .en = "Propose the campaign in a JSON file, or a change of it",
	  .zh = "申请运行或修改 JSON 文件中的营销活动" },
	{ .verb = { "pause", crm_pause },
	  .positions = { { "CAMPAIGN", true } },
	  .options = { ANY_REASON },
	  .en = "Pause a campaign at once",
	  .zh = "立即暂停营销活动" },
	{ .verb = { "resume", crm_resume },
	  .positions = { { "CAMPAIGN", true } },
	  .options = { REASON },
	  .en = "Propose to run a paused campaign again",
	  .zh = "申请恢复已暂停的营销活动" },
	{ .verb = { "payments", crm_payments },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "number", "NUMBER", false, "only this one: our number, or the gateway's",
			 "只列出这一笔：商户单号或网关的交易单号" },
		       { "waiting", NULL, false,
			 "only those that are neither credited nor refunded yet",
			 "只列出尚未入账也尚未退款的" },
		       { "only", "KIND", false,
			 "online, store, or unused: paid in a store, but in no order",
			 "online（在线支付）、store（扫码收款）或 unused（已收款，未用于订单）" },
		       { "after", "NUMBER", false, "go on after this payment",
			 "从这笔支付之后继续" } },
	  .en = "List the newest online payments and store payments",
	  .zh = "列出最近的在线支付和扫码收款" },
	{ .verb = { "void-payment", crm_void_payment },
	  .positions = { { "NUMBER", true } },
	  .options = { REASON },
	  .en = "Return an unused store payment of a fenced host to its payer",
	  .zh = "撤销已停用主机上未使用的扫码收款，原路退回" },
	{ .verb = { "check-merchant", crm_check_merchant },
	  .options = { { "merchant", "NUMBER", false,
			 "its number at the gateway; default: the chain's",
			 "商户号，默认为连锁自己的商户" } },
	  .en = "Charge 0.01 yuan from the payment code on stdin, query and refund it",
	  .zh = "一分钱测试：从标准输入读取付款码，扣款、查询并退回" },
	{ .verb = { "refund", crm_refund },
	  .positions = { { "NUMBER", true } },
	  .options = { { "cause", "CAUSE", true,
			 "customer or merchant; it decides what the used part costs",
			 "退款原因：customer（顾客）或 merchant（商家），决定已消费部分如何折算" },
		       REASON },
	  .en = "Refund what is left of an online payment, to its payer",
	  .zh = "把一笔在线支付的剩余部分原路退回" },
	{ .verb = { "follow-ups", crm_follow_ups },
	  .options = { { "store", "CODE", false, "only of this store", "只列出该门店的" },
		       { "notes", NULL, false, "only notes, and none that campaigns have opened",
			 "只列出回访记录，不含营销活动生成的任务" } },
	  .en = "List the members whom their stores should call",
	  .zh = "列出待门店回访的会员" },
	{ .verb = { "notes", crm_notes },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE },
	  .en = "List a member's notes and follow-ups",
	  .zh = "列出某位会员的回访记录" },
	{ .verb = { "add-note", crm_add_note },
	  .positions = { { "ACCOUNT", false } },
	  .options = { CARD_FILE,
		       { "text-file", "FILE", true, "read the note from FILE; - is stdin",
			 "从文件读取内容，- 为标准输入" },
		       { "due", "DAY", false, "make it an open follow-up for this day",
			 "下次回访日期；填写后列入待回访" } },
	  .en = "Write a note about a member",
	  .zh = "为某位会员添加回访记录" },
	{ .verb = { "close-follow-up", crm_close_follow_up },
	  .positions = { { "ID", true } },
	  .en = "Record that a follow-up is done",
	  .zh = "登记回访已完成" },
	{ 0 },
};
