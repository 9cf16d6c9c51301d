#include "crm/io/messages/template.h"

#include <ctype.h>
#include <string.h>

#include "crm/io/providers/provider.h"

#define PARAMETERS_MAX 16
#define PARAMETER_MAX 200 /* characters */
#define SMS_PARAMETER_MAX 35 /* Aliyun's limit */
#define MAIL_TEXT_MAX 16384 /* bytes */
#define OPT_OUT_TEXT "拒收请回复R"

static const struct body_text provider_id = { 1, 128, BODY_NAME };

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
			body_fail(s, field, CODE_BAD_VALUE,
				  "has a '{' that begins no parameter, such as {name}");
		else if (rest > text && rest[-1] == '$')
			body_fail(s, field, CODE_BAD_VALUE,
				  "has ${name}; write {name}, also for Aliyun");
		else if (json_object_get(parameters, name) == NULL)
			body_fail(s, field, CODE_BAD_VALUE,
				  "uses a parameter that `parameters` lacks");
		else if (json_integer_value(json_object_get(parameters, name)) > max)
			body_fail(
				s, field, CODE_BAD_VALUE,
				"uses a parameter of more than 35 characters, which an SMS cannot have");
		else if (is_in_link(text, end) || has_suffix(name, "url") ||
			 has_suffix(name, "link"))
			body_fail(
				s, field, CODE_BAD_VALUE,
				"has a parameter as a link or in a link; a link must be fixed text");
		rest = end;
	}
}

static json_t *read_parameters(struct body_scope *top)
{
	json_t *parameters = body_raw(top, "parameters", BODY_OPTIONAL), *max;
	bool is_valid = parameters == NULL || (json_is_object(parameters) &&
					       json_object_size(parameters) <= PARAMETERS_MAX);
	const char *name;

	json_object_foreach(parameters, name, max) is_valid &=
		json_integer_value(max) >= 1 && json_integer_value(max) <= PARAMETER_MAX;
	if (!is_valid)
		body_fail(
			top, "parameters", CODE_BAD_VALUE,
			"must give at most 16 names, each with its most characters, from 1 to 200");
	return parameters;
}

static void read_sms(struct body_scope *s, const json_t *parameters, bool is_marketing)
{
	const char *text =
		body_text(s, "text", BODY_REQUIRED, &(struct body_text){ 1, 1500, BODY_ANY });

	(void)body_text(s, "template", BODY_REQUIRED, &provider_id);
	check_text(s, "text", text, parameters, SMS_PARAMETER_MAX);
	if (is_marketing && text != NULL && !has_suffix(text, OPT_OUT_TEXT))
		body_fail(s, "text", CODE_BAD_VALUE, "must end with " OPT_OUT_TEXT " in marketing");
	body_end(s);
}

static void read_mail(struct body_scope *s, const json_t *parameters)
{
	const char *subject =
		body_text(s, "subject", BODY_REQUIRED, &(struct body_text){ 1, 300, BODY_ANY });
	const json_t *text = body_raw(s, "text", BODY_REQUIRED); /* it may have several lines */

	if (json_string_length(text) == 0 || json_string_length(text) > MAIL_TEXT_MAX)
		body_fail(s, "text", CODE_BAD_VALUE, "must be a text of at most 16384 bytes");
	check_text(s, "subject", subject, parameters, PARAMETER_MAX);
	check_text(s, "text", json_string_value(text), parameters, PARAMETER_MAX);
	body_end(s);
}

static void read_wechat(struct body_scope *s, const json_t *parameters, bool is_marketing)
{
	json_t *data = body_raw(s, "data", BODY_REQUIRED), *text;
	bool is_valid = json_object_size(data) >= 1 && json_object_size(data) <= PARAMETERS_MAX;
	const char *field;

	if (is_marketing)
		body_fail(s, NULL, CODE_BAD_VALUE,
			  "must be left out, because WeChat forbids marketing");
	(void)body_text(s, "template", BODY_REQUIRED, &provider_id);
	(void)body_bool(s, "subscription", BODY_OPTIONAL, false);
	json_object_foreach(data, field, text)
	{
		is_valid &= json_string_length(text) >= 1 && json_string_length(text) <= 600;
		check_text(s, "data", json_string_value(text), parameters, PARAMETER_MAX);
	}
	if (!is_valid)
		body_fail(s, "data", CODE_BAD_VALUE,
			  "must give a text of at most 600 bytes for 1 to 16 fields");
	body_end(s);
}

void template_read(struct body_scope *s)
{
	static const char *const classes[] = { "marketing", "service", "required", NULL };
	bool is_marketing = body_word(s, "class", BODY_REQUIRED, classes) == 0, has_channel = false;
	const json_t *parameters = read_parameters(s);
	struct body_scope part;

	(void)body_text(s, "id", BODY_REQUIRED, &(struct body_text){ 1, 64, BODY_NAME });
	if (body_object(s, "sms", BODY_OPTIONAL, &part)) {
		read_sms(&part, parameters, is_marketing);
		has_channel = true;
	}
	if (body_object(s, "mail", BODY_OPTIONAL, &part)) {
		read_mail(&part, parameters);
		has_channel = true;
	}
	if (body_object(s, "wechat", BODY_OPTIONAL, &part)) {
		read_wechat(&part, parameters, is_marketing);
		has_channel = true;
	}
	if (!has_channel)
		body_fail(s, "sms", CODE_MISSING_FIELD, "one of sms, mail and wechat is required");
}
