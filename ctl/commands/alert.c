/* `tribctl alert`: manages who gets a message when something fails. */
#include <string.h>

#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define RECIPIENTS "/v1/alert-recipients"

static int alert_list(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "GET", RECIPIENTS, NULL, &answer);

	(void)args;
	if (r == EXIT_OK && json_is_false(json_object_get(answer, "is_running")))
		say(T("nothing is sent, because trib-alerts does not run. On HQ's machine: "
		      "systemctl enable --now trib-alerts.timer",
		      "trib-alerts 没有运行，告警无法发出。请在总部机器上执行 "
		      "systemctl enable --now trib-alerts.timer"));
	return answer_finish(ctl, r, answer);
}

/* Add the line in the option's file, if it is given. Other users of a machine can read a command line, so no secret
 * stands there. False after an error message. */
static bool add_secret(json_t *body, const char *field, const struct args *args, const char *option)
{
	return !args_has(args, option) ||
	       json_object_set_new(body, field, input_read_line(args_value(args, option))) == 0;
}

static int change(struct ctl *ctl, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);

	return answer_finish_change(ctl, r, answer);
}

static int alert_set(struct ctl *ctl, const struct args *args)
{
	const char *language = args_value(args, "language");
	int64_t region = 0;
	int r = args_option_int(args, "region", 1, INT32_MAX, &region);
	json_t *body;

	if (r != EXIT_OK)
		return r;
	body = json_pack("{s:s, s:s, s:s, s:o*, s:s*, s:s*, s:s*, s:s}", "name", args->positions[0],
			 "via", args_value(args, "via"), "language",
			 language != NULL ? language : T("en", "zh"), "region",
			 region != 0 ? json_integer(region) : NULL, "mail_to",
			 args_value(args, "mail-to"), "mail_from", args_value(args, "mail-from"),
			 "mail_user", args_value(args, "mail-user"), "reason",
			 args_value(args, "reason"));
	if (add_secret(body, "url", args, "url-file") &&
	    add_secret(body, "secret", args, "secret-file"))
		return change(ctl, RECIPIENTS, body);
	json_decref(body);
	return EXIT_FAILED;
}

static int alert_remove(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return change(ctl, client_path(RECIPIENTS, args->positions[0], "/remove", path),
		      json_pack("{s:s}", "reason", args_value(args, "reason")));
}

static int alert_test(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	int r = change(ctl, client_path(RECIPIENTS, args->positions[0], "/test", path),
		       json_object());

	if (r == EXIT_OK && ctl->format == FORMAT_TABLE)
		say(T("the message is sent within a minute; tribctl alert list then shows the result",
		      "测试消息将在一分钟内发出，结果见 tribctl alert list"));
	return r;
}

const struct command alert_commands[] = {
	{ .verb = { "list", alert_list },
	  .en = "List the recipients, and whether their last message arrived",
	  .zh = "列出接收方及最近一条消息是否送达" },
	{ .verb = { "set", alert_set },
	  .positions = { { "NAME", true } },
	  .options = { { "via", "WAY", true, "wecom, dingtalk, feishu, webhook, mail or heartbeat",
			 "wecom（企业微信）、dingtalk（钉钉）、feishu（飞书）、webhook、mail 或 heartbeat（心跳监控）" },
		       { "url-file", "FILE", true,
			 "the address of the robot, webhook, mail server or monitor; - is stdin",
			 "存有机器人、Webhook、邮件服务器或心跳监控地址的文件，- 为标准输入" },
		       { "secret-file", "FILE", false,
			 "the robot's signing secret, or the mail password",
			 "存有机器人加签密钥或邮箱密码的文件" },
		       { "mail-to", "ADDRESS", false, "who gets the mails", "收件邮箱" },
		       { "mail-from", "ADDRESS", false, "their sender", "发件邮箱" },
		       { "mail-user", "NAME", false, "the login; default: the sender",
			 "邮箱登录名，默认为发件邮箱" },
		       { "language", "LANGUAGE", false, "of the messages: zh or en; default: yours",
			 "消息的语言：zh 或 en，默认为当前语言" },
		       { "region", "N", false, "only this region's alerts", "只接收该区域的告警" },
		       REASON },
	  .en = "Add or replace a recipient; another user must approve",
	  .zh = "添加或更改接收方（须经另一人批准）",
	  .more_en =
		  "A mail server is smtps://HOST, or smtp://HOST:587 with STARTTLS. If the name has an\n"
		  "address already, that address gets a message about the change.\n"
		  "\n"
		  "A heartbeat monitor gets no messages. Its address is called each minute while HQ and its\n"
		  "database answer, so that the monitor can report when the calls stop.",
	  .more_zh = "邮件服务器写作 smtps://主机，或使用 STARTTLS 的 smtp://主机:587。\n"
		     "如果该名称已有地址，原地址会收到变更通知。\n"
		     "\n"
		     "心跳监控不接收消息。总部及其数据库正常时，每分钟访问一次该地址；\n"
		     "访问中断后，由监控服务发出通知。" },
	{ .verb = { "remove", alert_remove },
	  .positions = { { "NAME", true } },
	  .options = { REASON },
	  .en = "Remove a recipient; another user must approve",
	  .zh = "删除接收方（须经另一人批准）" },
	{ .verb = { "test", alert_test },
	  .positions = { { "NAME", true } },
	  .en = "Send a test message to a recipient",
	  .zh = "向接收方发送测试消息" },
	{ 0 },
};
