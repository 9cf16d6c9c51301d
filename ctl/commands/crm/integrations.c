/* `tribctl reader` and `tribctl webhook`: let other systems follow the chain's events. */
#include <string.h>

#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define READERS "/v1/crm/readers"
#define WEBHOOKS "/v1/crm/webhooks"

/* Make a change, and say that its token or secret cannot be shown again. Takes body. */
static int change(const struct ctl *ctl, const char *path, json_t *body)
{
	json_t *answer = NULL;
	int r = client_ask(ctl, TARGET_HQ, "POST", path, body, &answer);

	if (ctl->format == FORMAT_TABLE && json_object_get(answer, "token") != NULL)
		say(T("the token is shown only now", "令牌只显示这一次"));
	if (ctl->format == FORMAT_TABLE && json_object_get(answer, "secret") != NULL)
		say(T("the secret is shown only now", "签名密钥只显示这一次"));
	return answer_finish_change(ctl, r, answer);
}

static int reader_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", READERS, NULL);
}

static int reader_add(struct ctl *ctl, const struct args *args)
{
	return change(ctl, READERS,
		      json_pack("{s:s, s:s*}", "name", args->positions[0], "reason",
				args_value(args, "reason")));
}

static int reader_remove(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return change(ctl, client_path(READERS, args->positions[0], "/remove", path),
		      json_object());
}

static int webhook_list(struct ctl *ctl, const struct args *args)
{
	(void)args;
	return answer_print(ctl, TARGET_HQ, "GET", WEBHOOKS, NULL);
}

static int webhook_add(struct ctl *ctl, const struct args *args)
{
	const char *rest = args_has(args, "types") ? args_value(args, "types") : "*";
	json_t *types = json_array();

	while (*rest != '\0') {
		size_t len = strcspn(rest, ",");

		(void)json_array_append_new(types, json_stringn(rest, len));
		rest += len + (rest[len] == ',');
	}
	return change(ctl, WEBHOOKS,
		      json_pack("{s:s, s:s, s:o, s:s*}", "name", args->positions[0], "url",
				args->positions[1], "types", types, "reason",
				args_value(args, "reason")));
}

static int webhook_remove(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return change(ctl, client_path(WEBHOOKS, args->positions[0], "/remove", path),
		      json_object());
}

static int webhook_rotate(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];
	int64_t hours = 24;
	int r = args_option_int(args, "overlap", 0, 168, &hours);

	if (r != EXIT_OK)
		return r;
	return change(ctl, client_path(WEBHOOKS, args->positions[0], "/rotate", path),
		      json_pack("{s:i}", "overlap_hours", (int)hours));
}

static int webhook_replay(struct ctl *ctl, const struct args *args)
{
	char path[PATH_BYTES];

	return change(ctl, client_path(WEBHOOKS, args->positions[0], "/replay", path),
		      json_pack("{s:s}", "from", args_value(args, "from")));
}

static int webhook_deliveries(struct ctl *ctl, const struct args *args)
{
	const char *rest = args_has(args, "failed") ? "/deliveries?state=failed" : "/deliveries";
	char path[PATH_BYTES];

	return answer_print(ctl, TARGET_HQ, "GET",
			    client_path(WEBHOOKS, args->positions[0], rest, path), NULL);
}

const struct command reader_commands[] = {
	{ .verb = { "list", reader_list },
	  .en = "List the readers of the event feed",
	  .zh = "列出事件订阅方" },
	{ .verb = { "add", reader_add },
	  .positions = { { "NAME", true } },
	  .options = { ANY_REASON },
	  .en = "Let another system read the event feed, and print its token",
	  .zh = "添加事件订阅方，并生成其令牌",
	  .more_en =
		  "The system calls GET /v1/events at HQ with this token, which works for no other call.",
	  .more_zh = "对方系统凭此令牌调用总部的 GET /v1/events；该令牌不能用于其他接口。" },
	{ .verb = { "remove", reader_remove },
	  .positions = { { "NAME", true } },
	  .en = "Revoke a reader's token",
	  .zh = "删除事件订阅方，其令牌立即失效" },
	{ 0 },
};

const struct command webhook_commands[] = {
	{ .verb = { "list", webhook_list },
	  .en = "List the webhook endpoints with their states",
	  .zh = "列出 Webhook 地址及其状态" },
	{ .verb = { "add", webhook_add },
	  .positions = { { "NAME", true }, { "URL", true } },
	  .options = { { "types", "TYPE,…", false, "such as entry.sale,member.*; default: all",
			 "事件类型，如 entry.sale,member.*，默认为全部" },
		       ANY_REASON },
	  .en = "Send events to an endpoint from now on, and print its secret",
	  .zh = "添加 Webhook 地址，从现在起推送事件，并生成签名密钥" },
	{ .verb = { "deliveries", webhook_deliveries },
	  .positions = { { "NAME", true } },
	  .options = { { "failed", NULL, false, "only those that were given up",
			 "只显示已放弃的推送" } },
	  .en = "List an endpoint's 50 latest deliveries",
	  .zh = "列出某个地址最近的 50 次推送" },
	{ .verb = { "rotate", webhook_rotate },
	  .positions = { { "NAME", true } },
	  .options = { { "overlap", "HOURS", false,
			 "for so long, also sign with the old secret; default: 24",
			 "旧密钥继续用于签名的小时数，默认 24" } },
	  .en = "Give an endpoint a new secret",
	  .zh = "更换某个地址的签名密钥" },
	{ .verb = { "replay", webhook_replay },
	  .positions = { { "NAME", true } },
	  .options = { { "from", "TIME", true, "such as 2026-12-01T09:00, within the last 30 days",
			 "起始时间，如 2026-12-01T09:00，须在最近 30 天内" } },
	  .en = "Send the events since a time again, and enable the endpoint",
	  .zh = "从某个时间起重发事件，并重新启用该地址" },
	{ .verb = { "remove", webhook_remove },
	  .positions = { { "NAME", true } },
	  .en = "Stop sending to an endpoint, and remove it",
	  .zh = "删除 Webhook 地址，并停止推送" },
	{ 0 },
};
