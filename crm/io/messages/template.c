#include "crm/io/messages/template.h"

#include <ctype.h>
#include <string.h>

#include "common/io/http/body_member.h"
#include "common/io/json_text.h"
#include "crm/io/providers/provider.h"

#define PARAMETERS_MAX 16
#define PARAMETER_MAX 200 /* characters */
#define SMS_PARAMETER_MAX 35 /* Aliyun's limit */
#define OPT_OUT_TEXT "拒收请回复R"

static bool has_suffix(const char *text, const char *suffix)
{
	return strlen(text) >= strlen(suffix) &&
	       strcmp(text + strlen(text) - strlen(suffix), suffix) == 0;
}

/* Whether the run of ASCII that ends at `end` begins a link, so that a parameter there would continue it. */
static bool is_in_link(const char *text, const char *end)
{
	for (const char *c = end - 1; c > text && isgraph((unsigned char)c[-1]); c--) {
		if ((c[-1] == '.' && isalpha((unsigned char)c[0])) || strncmp(c - 1, "://", 3) == 0)
			return true;
	}
	return false;
}

/* Check the parameters that a field's text uses. */
static void check_text(struct body_scope *s, const char *field, const char *text,
		       const json_t *parameters, json_int_t max)
{
	char name[PARAMETER_NAME_BYTES];

	for (const char *rest = text; rest != NULL && (rest = strchr(rest, '{')) != NULL;) {
		const char *end = text_next_parameter(rest, name);

		if (end == NULL || end != rest + strlen(name) + strlen("{}"))
			body_refuse(s, field, CODE_BAD_VALUE,
				    "含有不属于参数的“{”，参数应写作 {name}",
				    "has a '{' that begins no parameter, such as {name}");
		else if (rest > text && rest[-1] == '$')
			body_refuse(s, field, CODE_BAD_VALUE,
				    "含有 ${name}，请写作 {name}，阿里云也是如此",
				    "has ${name}; write {name}, also for Aliyun");
		else if (json_object_get(parameters, name) == NULL)
			body_refuse(s, field, CODE_BAD_VALUE, "使用了 parameters 中没有的参数",
				    "uses a parameter that `parameters` lacks");
		else if (json_integer_value(json_object_get(parameters, name)) > max)
			body_refuse(
				s, field, CODE_BAD_VALUE, "短信的参数不能超过 35 个字符",
				"uses a parameter of more than 35 characters, which an SMS cannot have");
		else if (is_in_link(text, end) || has_suffix(name, "url") ||
			 has_suffix(name, "link"))
			body_refuse(
				s, field, CODE_BAD_VALUE,
				"参数不能作为链接或出现在链接中，链接须为固定文字",
				"has a parameter as a link or in a link; a link must be fixed text");
		rest = end;
	}
}

static json_t *read_parameters(struct body_scope *top)
{
	json_t *parameters = json_object_get(top->value, "parameters"), *max;
	bool is_valid = json_object_size(parameters) <= PARAMETERS_MAX;
	const char *name;

	json_object_foreach(parameters, name, max) is_valid &=
		json_integer_value(max) >= 1 && json_integer_value(max) <= PARAMETER_MAX;
	if (!is_valid)
		body_refuse(
			top, "parameters", CODE_BAD_VALUE,
			"最多 16 个参数，每个须注明最大字数（1 至 200）",
			"must give at most 16 names, each with its most characters, from 1 to 200");
	return parameters;
}

static void check_wechat(struct body_scope *s, const json_t *parameters, bool is_marketing)
{
	json_t *data = json_object_get(s->value, "data"), *text;
	bool is_valid = json_object_size(data) >= 1 && json_object_size(data) <= PARAMETERS_MAX;
	const char *field;

	if (is_marketing)
		body_refuse(s, NULL, CODE_BAD_VALUE, "微信不允许发送营销消息，请去掉此项",
			    "must be left out, because WeChat forbids marketing");
	json_object_foreach(data, field, text)
	{
		is_valid &= json_string_length(text) >= 1 && json_string_length(text) <= 600;
		check_text(s, "data", json_string_value(text), parameters, PARAMETER_MAX);
	}
	if (!is_valid)
		body_refuse(s, "data", CODE_BAD_VALUE,
			    "须有 1 至 16 个字段，每个字段的文字最多 600 字节",
			    "must give a text of at most 600 bytes for 1 to 16 fields");
}

void template_check(struct body_scope *s)
{
	bool is_marketing = strcmp(json_text(s->value, "class"), "marketing") == 0;
	const json_t *parameters = read_parameters(s);
	struct body_scope sms = body_member(s, "sms"), mail = body_member(s, "mail");
	struct body_scope wechat = body_member(s, "wechat");
	const char *sms_text = json_text(sms.value, "text");

	check_text(&sms, "text", sms_text, parameters, SMS_PARAMETER_MAX);
	if (is_marketing && sms.value != NULL && !has_suffix(sms_text, OPT_OUT_TEXT))
		body_refuse(&sms, "text", CODE_BAD_VALUE, "营销短信须以“" OPT_OUT_TEXT "”结尾",
			    "must end with " OPT_OUT_TEXT " in marketing");
	check_text(&mail, "subject", json_text(mail.value, "subject"), parameters, PARAMETER_MAX);
	check_text(&mail, "text", json_text(mail.value, "text"), parameters, PARAMETER_MAX);
	if (wechat.value != NULL)
		check_wechat(&wechat, parameters, is_marketing);
	else if (sms.value == NULL && mail.value == NULL)
		body_refuse(s, "sms", CODE_MISSING_FIELD, "短信、邮件和微信至少须有一项",
			    "one of sms, mail and wechat is required");
}
