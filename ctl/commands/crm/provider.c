/* `tribctl provider`: the settings of SMS, mail, WeChat and the payment gateways. */
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "ctl/client.h"
#include "ctl/commands/options.h"
#include "ctl/input.h"
#include "ctl/output/answer.h"
#include "ctl/text.h"

#define SETTINGS "/v1/crm/settings"
#define FILE_MAX_BYTES 65536

static int provider_list(struct ctl *ctl, const struct args *args)
{
	json_t *answer = NULL, *rows = json_array(), *item;
	int r = client_ask(ctl, TARGET_HQ, "GET", SETTINGS, NULL, &answer);
	size_t i;

	(void)args;
	json_array_foreach(json_object_get(answer, "items"), i, item)(void)
		json_array_append_new(rows, json_pack("{s:O, s:O, s:O?, s:O?, s:O?}", "name",
						      json_object_get(item, "name"), "is_on",
						      json_object_get(item, "is_on"), "merchant",
						      json_object_get(item, "merchant"), "entities",
						      json_object_get(item, "entities"), "failure",
						      json_object_get(item, "failure")));
	json_decref(answer);
	return answer_finish(ctl, r, json_pack("{s:o}", "items", rows));
}

static json_t *field_row(const json_t *field, const json_t *item)
{
	const json_t *secrets = json_object_get(item, "secrets");
	const char *name = json_text(field, "setting"),
		   *value = json_text(json_object_get(item, "values"), name);

	for (size_t i = 0; i < json_array_size(secrets); i++) {
		if (json_equal(json_array_get(secrets, i), json_object_get(field, "setting")))
			value = "********";
	}
	return json_pack("{s:s, s:s, s:s}", "setting", name, "setting_value", value, "hint",
			 json_text(json_object_get(field, "hint"), T("en", "zh")));
}

static int provider_show(struct ctl *ctl, const struct args *args)
{
	const char *name = args->positions[0];
	json_t *answer = NULL, *rows = json_array(), *fields, *found = NULL, *one;
	int r = client_ask(ctl, TARGET_HQ, "GET", SETTINGS, NULL, &answer);
	size_t i, len = strcspn(name, "-");

	fields = json_object_getn(json_object_get(answer, "forms"), name, len);
	if (r == EXIT_OK && fields == NULL) {
		say(T("there is no such form; see tribctl provider list",
		      "没有这个表单，请查看 tribctl provider list"));
		r = EXIT_FAILED;
	}
	json_array_foreach(json_object_get(answer, "items"), i, one)
	{
		if (strcmp(json_text(one, "name"), name) == 0)
			found = one;
	}
	json_array_foreach(fields, i, one)
	{
		if (json_is_true(
			    json_object_get(one, name[len] ? "is_for_further" : "is_for_chain")))
			(void)json_array_append_new(rows, field_row(one, found));
	}
	json_decref(answer);
	return answer_finish(ctl, r, json_pack("{s:o}", "items", rows));
}

/* Other users of a machine can read a command line, so the values come from a file. The parser's message would quote
 * them. NULL after an error message. */
static json_t *read_values(const struct args *args)
{
	size_t len = 0;
	json_t *values;
	char *text;

	if (!args_has(args, "file"))
		return json_object();
	text = input_read(args_value(args, "file"), FILE_MAX_BYTES, &len);
	if (text == NULL)
		return NULL;
	values = json_loadb(text, len, JSON_REJECT_DUPLICATES, NULL);
	if (values == NULL)
		say(T("the file must be JSON, such as {\"sms_sign_name\": \"Qinghe\"}",
		      "文件须为 JSON，如 {\"sms_sign_name\": \"青禾\"}"));
	free(text);
	return values;
}

static json_t *split(const char *text)
{
	json_t *list = json_array();

	while (*(text += strspn(text, ",")) != '\0') {
		(void)json_array_append_new(list, json_stringn(text, strcspn(text, ",")));
		text += strcspn(text, ",");
	}
	return list;
}

/* Takes body. */
static int propose(struct ctl *ctl, const struct args *args, json_t *body)
{
	char path[PATH_BYTES];
	json_t *answer = NULL;
	int r;

	(void)json_object_set_new(body, "reason", json_string(args_value(args, "reason")));
	r = client_ask(ctl, TARGET_HQ, "POST", client_path(SETTINGS, args->positions[0], "", path),
		       body, &answer);
	return answer_finish_proposal(ctl, r, answer);
}

static int provider_set(struct ctl *ctl, const struct args *args)
{
	const char *entities = args_value(args, "entities");
	json_t *values = read_values(args);

	if (values == NULL)
		return EXIT_FAILED;
	return propose(ctl, args,
		       json_pack("{s:o, s:o*}", "values", values, "entities",
				 entities != NULL ? split(entities) : NULL));
}

static int provider_remove(struct ctl *ctl, const struct args *args)
{
	return propose(ctl, args, json_pack("{s:b}", "remove", true));
}

static int provider_test(struct ctl *ctl, const struct args *args)
{
	json_t *values = read_values(args), *answer = NULL;
	char path[PATH_BYTES];
	bool has_failed;
	int r;

	if (values == NULL)
		return EXIT_FAILED;
	r = client_ask(ctl, TARGET_HQ, "POST",
		       client_path(SETTINGS, args->positions[0], "/test", path),
		       json_pack("{s:o, s:s*}", "values", values, "to", args_value(args, "to")),
		       &answer);
	has_failed = json_is_false(json_object_get(answer, "is_ok"));
	r = answer_finish(ctl, r, answer);
	return has_failed ? EXIT_FAILED : r;
}

static int provider_stop(struct ctl *ctl, const struct args *args)
{
	char gateway[PATH_BYTES], path[PATH_BYTES];
	json_t *answer = NULL;
	int r;

	client_path("/v1/merchants", args->positions[0], "", gateway);
	r = client_ask(ctl, TARGET_HQ, "POST",
		       client_path(gateway, args->positions[1], "/stop", path),
		       json_pack("{s:s}", "reason", args_value(args, "reason")), &answer);
	json_decref(answer);
	return answer_finish(ctl, r,
			     json_pack("{s:s, s:[]}", "merchant", args->positions[1], "entities"));
}

#define VALUES                                                                             \
	{ "file", "FILE", false, "a JSON object of settings and their values; - is stdin", \
	  "存有设置项及其值的 JSON 文件，- 为标准输入" }

const struct command provider_commands[] = {
	{ .verb = { "list", provider_list },
	  .en = "List the providers and merchants",
	  .zh = "列出各服务商和商户" },
	{ .verb = { "show", provider_show },
	  .positions = { { "NAME", true } },
	  .en = "Show a form's settings, and where the provider shows each",
	  .zh = "查看表单的设置项，以及各项在服务商后台的位置" },
	{ .verb = { "set", provider_set },
	  .positions = { { "NAME", true } },
	  .options = { VALUES,
		       { "entities", "LIST", false,
			 "the legal entities that collect with a merchant",
			 "用该商户在门店收款的法人主体，以逗号分隔" },
		       REASON },
	  .en = "Change settings; another user must approve",
	  .zh = "更改设置（须经另一人批准）",
	  .more_en = "A further merchant's NAME is wechat_pay-NUMBER or alipay-NUMBER.\n"
		     "A setting that the file lacks stays as it is, and \"\" removes one.",
	  .more_zh = "其他商户的 NAME 为 wechat_pay-商户号 或 alipay-商户号。\n"
		     "文件中没有的设置项保持不变，值为 \"\" 则清除该项。" },
	{ .verb = { "test", provider_test },
	  .positions = { { "NAME", true } },
	  .options = { VALUES,
		       { "to", "ADDRESS", false,
			 "the mobile number or mail address that gets the test",
			 "接收测试消息的手机号或邮箱" } },
	  .en = "Try settings, and show the provider's answer",
	  .zh = "测试设置，并显示服务商的答复" },
	{ .verb = { "remove", provider_remove },
	  .positions = { { "NAME", true } },
	  .options = { REASON },
	  .en = "Remove a form's settings; another user must approve",
	  .zh = "删除表单的设置（须经另一人批准）" },
	{ .verb = { "stop", provider_stop },
	  .positions = { { "GATEWAY", true }, { "MERCHANT", true } },
	  .options = { REASON },
	  .en = "Stop the store payments of a merchant of wechat or alipay",
	  .zh = "立即停止 wechat 或 alipay 某个商户的门店扫码收款" },
	{ 0 },
};
