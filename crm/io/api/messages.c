/* The calls about channels, templates, messages and opt-outs. */
#include "common/io/member/member_record.h"
#include "common/io/http/crm_headers.h"
#include "crm/io/api/routes.h"
#include "crm/io/messages/channels.h"
#include "crm/io/messages/recipient.h"
#include "crm/io/messages/send_records.h"
#include "crm/io/messages/sender.h"
#include "crm/io/messages/template.h"
#include "crm/io/refusals.h"
#include "crm/io/api/messages.sql.h"

void call_list_channels(struct call *c)
{
	const char *origin = config_string(c->d->config, "crm", "public_url");
	json_t *url = NULL;

	/* Whoever knows this address can opt any number out. */
	if (origin != NULL && contact_key_is_known() &&
	    http_header(c->req, CRM_APPROVER_HEADER) != NULL)
		url = json_sprintf("%s/replies/%s", origin, contact_key_reply_secret().hex);
	call_reply(c,
		   json_pack("{s:o, s:o?, s:s?}", "items", channels_list(), "replies_url", url,
			     "page_url",
			     config_has(c->d->config, "crm", "sign_in_template") ? origin : NULL));
}

/* The new code may end the refusals, so the messages that wait need not wait for the next try. */
static void on_template_saved(struct call *c, const PGresult *rows)
{
	refusals_clear(NULL, call_text(c, "id"));
	call_reply_row(c, rows);
}

void call_add_template(struct call *c)
{
	if (call_check_with(c, template_check))
		call_query_row(c, via_reader, STATEMENT(add_template), on_template_saved);
}

void call_list_messages(struct call *c)
{
	call_set_text(c, "policy", sender_policy(c->d));
	call_query_row(c, via_reader, STATEMENT(list_messages), call_reply_row);
}

static bool record_opt_out(const char *contact, bool with_service)
{
	return contact_key_is_known() &&
	       send_records_note_opt_out(contact_hash(contact), "marketing", "user") == 0 &&
	       (!with_service ||
		send_records_note_opt_out(contact_hash(contact), "service", "user") == 0);
}

void call_record_opt_out(struct call *c)
{
	const char *typed = call_text(c, "phone"), *email = call_text(c, "email");
	char phone[MEMBER_PHONE_MAX + 1];

	if ((typed != NULL) == (email != NULL))
		call_refuse(c, email != NULL ? CODE_BAD_VALUE : CODE_MISSING_FIELD, "phone",
			    "手机号和邮箱须填写且只能填写一项",
			    "exactly one of phone and email is required");
	else if (typed != NULL &&
		 (member_phone_parse(typed, phone) < 0 || !recipient_is_whole_phone(phone)))
		call_refuse(
			c, CODE_BAD_VALUE, "phone", "须为 11 位手机号，或带区号、国家代码的号码",
			"must be a mobile number of 11 digits, or have its area code or country code");
	else if (email != NULL && !member_email_is_valid(email))
		call_refuse(c, CODE_BAD_VALUE, "email", "须为邮箱地址，如 wang@example.com",
			    "must be a mail address, such as wang@example.com");
	else if (record_opt_out(email != NULL ? email : phone, call_bool(c, "service")))
		call_reply(c, json_pack("{s:s}", "state", "opted_out"));
	else
		api_refuse(c->req, "crm_unavailable");
}
