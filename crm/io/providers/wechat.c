/* Messages of a WeChat official account; see provider.h. */
#include <stdio.h>
#include <stdlib.h>

#include "common/io/json_text.h"
#include "crm/io/providers/provider.h"

/* Takes both arguments. */
static struct provider_request post(char *url, json_t *body)
{
	return (struct provider_request){ .url = url,
					  .body = provider_dump(body),
					  .headers = { provider_format(
						  "Content-Type: application/json") } };
}

/* Unlike the older call, stable_token does not end the token of another program that uses the account. */
struct provider_request wechat_build_token(const struct provider *p)
{
	return post(provider_format("%s/cgi-bin/stable_token", p->url),
		    json_pack("{s:s, s:s, s:s}", "grant_type", "client_credential", "appid",
			      p->key_id, "secret", p->secret));
}

struct provider_request wechat_build(const struct provider *p, const struct message *m)
{
	bool is_subscription = json_is_true(json_object_get(m->form, "subscription"));
	json_t *data = json_object(), *text;
	const char *field;

	json_object_foreach(json_object_get(m->form, "data"), field, text)
	{
		char *value = text_fill(json_string_value(text), m->values);

		json_object_set_new(data, field, json_pack("{s:s}", "value", value));
		free(value);
	}
	return post(provider_format("%s/cgi-bin/message/%s?access_token=%s", p->url,
				    is_subscription ? "subscribe/bizsend" : "template/send",
				    p->token),
		    json_pack("{s:s, s:s, s:o, s:s*}", "touser", m->to, "template_id",
			      json_text(m->form, "template"), "data", data, "client_msg_id",
			      is_subscription ? NULL : m->reference));
}

struct provider_response wechat_classify(const json_t *body)
{
	static const struct provider_code codes[] = {
		{ "0", OUTCOME_ACCEPTED },    { "-", OUTCOME_UNKNOWN }, /* -1: the system is busy */
		{ "40001", OUTCOME_BLOCKED }, /* the token is not the newest, */
		{ "40014", OUTCOME_BLOCKED }, /* invalid, */
		{ "42001", OUTCOME_BLOCKED }, /* or has expired */
		{ "40164", OUTCOME_BLOCKED }, /* our IP address is not allowed */
		{ "45009", OUTCOME_BLOCKED }, /* the day's quota is used up, */
		{ "45011", OUTCOME_BLOCKED }, /* or the minute's */
		{ "48001", OUTCOME_BLOCKED }, /* the account may not use this call, */
		{ "48004", OUTCOME_BLOCKED }, /* or is banned from it */
		{ "50002", OUTCOME_BLOCKED }, /* the account is frozen */
		{ NULL, OUTCOME_REFUSED }, /* such as 43004, no follower, and 43101, not subscribed */
	};
	const json_t *number = json_object_get(body, "errcode");
	char code[24] = "";

	if (json_is_integer(number))
		snprintf(code, sizeof(code), "%lld", json_integer_value(number));
	return provider_classify(code, json_text(body, "errmsg"), codes);
}
