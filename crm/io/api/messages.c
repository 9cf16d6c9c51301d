/* Channels, templates, messages and opt-outs; routes.h has the paths. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/member/member_record.h"
#include "common/io/http/crm_headers.h"
#include "crm/io/api/routes.h"
#include "crm/io/clock.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/messages/sender.h"
#include "crm/io/messages/template.h"
#include "crm/io/api/messages.sql.h"

#define UUID_HEX_BYTES (2 * ACCOUNT_ID_BYTES + 1)
#define PAGE_MAX 1000

/* Write an account as the text of a uuid. False: the text is no account. */
static bool parse_account(const char *text, char ret[UUID_HEX_BYTES])
{
	uint8_t id[ACCOUNT_ID_BYTES];

	return account_parse(text, id) == 0 &&
	       sodium_bin2hex(ret, UUID_HEX_BYTES, id, sizeof(id)) != NULL;
}

/* The database refuses text that is not UTF-8, and no id has other characters than these. */
static bool is_ascii(const char *text)
{
	while (*text >= ' ' && *text <= '~')
		text++;
	return *text == '\0';
}

void api_list_channels(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *origin = config_string(d->config, "crm", "public_url");
	json_t *url = NULL;

	(void)m;
	/* Whoever knows this address can opt any number out. */
	if (origin != NULL && contact_key_is_known() &&
	    http_header(req, CRM_APPROVER_HEADER) != NULL)
		url = json_sprintf("%s/replies/%s", origin, contact_key_reply_secret().hex);
	api_reply(req, 200, json_pack("{s:o, s:o?}", "items", channels_list(), "replies_url", url));
}

void api_list_templates(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, list_templates_sql, 0, NULL);
}

void api_show_template(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	api_answer(d, req, "SELECT definition FROM crm.template WHERE id = $1", 1,
		   (const char *const[]){ is_ascii(m->arg[0]) ? m->arg[0] : "" });
}

void api_add_template(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;

	(void)m;
	api_open_body(req, &b);
	template_read(&b.top);
	if (api_check_body(req, &b)) {
		char *definition = provider_dump(json_incref(b.root));

		api_answer(d, req, add_template_sql, 2,
			   (const char *const[]){ definition, api_who(req) });
		free(definition);
	}
	body_finish(&b);
}

static bool is_state(const char *text)
{
	static const char *const states[] = { "queued", "sending", "sent",
					      "failed", "unknown", "skipped" };

	for (size_t i = 0; i < sizeof(states) / sizeof(states[0]); i++) {
		if (strcmp(text, states[i]) == 0)
			return true;
	}
	return false;
}

void api_list_messages(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const names[] = {
		"account", "campaign", "state", "cursor", "limit", NULL
	};
	const char *account = http_query(req, "account"), *campaign = http_query(req, "campaign");
	const char *state = http_query(req, "state"), *wrong = NULL;
	int64_t before = api_query_number(req, "cursor", 1, INT64_MAX, INT64_MAX);
	int64_t limit = api_query_number(req, "limit", 1, PAGE_MAX, 100);
	char uuid[UUID_HEX_BYTES], before_text[24], limit_text[24], now[CRM_TIME_BYTES];

	(void)m;
	if (http_query_unknown(req, names) != NULL) {
		api_reply_error(req, CODE_UNKNOWN_FIELD, http_query_unknown(req, names), NULL);
		return;
	}
	if (account != NULL && !parse_account(account, uuid))
		wrong = "account";
	else if (campaign != NULL && !is_ascii(campaign))
		wrong = "campaign";
	else if (state != NULL && !is_state(state))
		wrong = "state";
	else if (before < 0 || limit < 0)
		wrong = before < 0 ? "cursor" : "limit";
	if (wrong != NULL) {
		api_reply_error(req, CODE_BAD_VALUE, wrong, NULL);
		return;
	}
	snprintf(before_text, sizeof(before_text), "%lld", (long long)before);
	snprintf(limit_text, sizeof(limit_text), "%lld", (long long)limit);
	api_answer(d, req, list_messages_sql, 7,
		   (const char *const[]){ account != NULL ? uuid : NULL, campaign, state,
					  before_text, limit_text, crm_now(now),
					  sender_policy(d) });
}

void api_send_test(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	static const char *const channels[] = { "sms", "mail", "wechat", NULL };
	static const struct body_text id = { 1, 64, BODY_NAME };
	char uuid[UUID_HEX_BYTES], now[CRM_TIME_BYTES];
	const char *template, *account;
	struct json_body b;
	json_t *parameters;
	int channel;

	(void)m;
	api_open_body(req, &b);
	template = body_text(&b.top, "template", BODY_REQUIRED, &id);
	account = body_text(&b.top, "account", BODY_REQUIRED, &id);
	channel = body_word(&b.top, "channel", BODY_REQUIRED, channels);
	parameters = body_raw(&b.top, "parameters", BODY_OPTIONAL);
	if (account != NULL && !parse_account(account, uuid))
		body_fail(&b.top, "account", CODE_BAD_VALUE, "must be an account");
	if (parameters != NULL && !json_is_object(parameters))
		body_fail(&b.top, "parameters", CODE_BAD_VALUE, "must be an object");
	if (api_check_body(req, &b)) {
		char *given =
			provider_dump(parameters != NULL ? json_incref(parameters) : json_object());

		api_answer(d, req, queue_test_sql, 6,
			   (const char *const[]){ api_who(req), uuid, template, channels[channel],
						  given, crm_now(now) });
		free(given);
	}
	body_finish(&b);
}

static bool record_opt_out(const char *contact, bool with_service)
{
	return contact_key_is_known() &&
	       send_records_note_opt_out(contact_hash(contact), "marketing", "user") == 0 &&
	       (!with_service ||
		send_records_note_opt_out(contact_hash(contact), "service", "user") == 0);
}

void api_record_opt_out(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char phone[MEMBER_PHONE_MAX + 1];
	struct json_body b;
	const char *email;
	bool with_service;

	(void)d, (void)m;
	api_open_body(req, &b);
	member_read_phone(&b.top, phone);
	if (phone[0] != '\0' && !recipient_is_whole_phone(phone))
		body_fail(
			&b.top, "phone", CODE_BAD_VALUE,
			"must be a mobile number of 11 digits, or have its area code or country code");
	email = member_read_email(&b.top);
	with_service = body_bool(&b.top, "service", BODY_OPTIONAL, false);
	if ((phone[0] != '\0') == (email != NULL))
		body_fail(&b.top, "phone", email != NULL ? CODE_BAD_VALUE : CODE_MISSING_FIELD,
			  "exactly one of phone and email is required");
	if (api_check_body(req, &b)) {
		if (record_opt_out(email != NULL ? email : phone, with_service))
			api_reply(req, 200, json_pack("{s:s}", "state", "opted_out"));
		else
			api_refuse(req, "crm_unavailable");
	}
	body_finish(&b);
}
