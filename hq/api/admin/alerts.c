/* Admin API: lists, sets, removes and tests the recipients of alerts. trib-alerts sends the messages. */
#include "hq/api/admin/alerts.h"

#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/client/public_address.h"
#include "common/io/config/config.h"
#include "hq/api/gate.h"
#include "hq/io/approvals/approval_file.h"
#include "hq/io/approvals/recipients.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define RECIPIENTS_MAX 100
#define RUN_MAX_AGE_MS (10 * 60 * 1000)
#define SHOWN_CHARACTERS 4 /* of an address's secret part, if that has at least SECRET_LEAST */
#define SECRET_LEAST 24

static int64_t number_of(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

json_t *alerts_read_status(const struct hqd *h)
{
	char path[4200];

	snprintf(path, sizeof(path), "%s/alerts.status", h->data_dir);
	return json_load_file(path, 0, NULL);
}

const json_t *alerts_delivery(const json_t *status, const char *name, const json_t *recipient)
{
	const json_t *delivery = json_object_get(json_object_get(status, "deliveries"), name);

	return number_of(delivery, "set_ms") == number_of(recipient, "set_ms") ? delivery : NULL;
}

bool alerts_are_running(const json_t *status)
{
	return llabs(hq_wall_ms() - number_of(status, "ran_ms")) < RUN_MAX_AGE_MS;
}

/* What users may see of a recipient, as a new object. */
static json_t *describe(const char *name, const json_t *recipient)
{
	return json_pack("{s:s, s:O, s:O, s:O, s:O*}", "name", name, "via",
			 json_object_get(recipient, "via"), "destination",
			 json_object_get(recipient, "destination"), "language",
			 json_object_get(recipient, "language"), "region",
			 json_object_get(recipient, "region"));
}

static json_t *recipient_json(const json_t *status, const char *name, const json_t *recipient)
{
	const json_t *delivery = alerts_delivery(status, name, recipient);
	json_t *item = describe(name, recipient), *failure = json_object_get(delivery, "failure");
	const char *state = number_of(delivery, "sent_ms") != 0 ? "sent" : "untried";

	if (number_of(recipient, "test_ms") != number_of(delivery, "test_ms"))
		state = "testing";
	else if (json_is_string(failure))
		state = "failed";
	(void)json_object_update_new(
		item, json_pack("{s:s, s:o, s:O?}", "delivery", state, "last_sent_at",
				api_time(number_of(delivery, "sent_ms")), "failure", failure));
	return item;
}

void call_list_recipients(struct call *c)
{
	const json_t *status = call_own_json(c, alerts_read_status(c->h)), *recipient;
	json_t *items = json_array();
	const char *name;

	json_object_foreach(approval_file()->recipients, name, recipient)
	{
		(void)json_array_append_new(items, recipient_json(status, name, recipient));
	}
	call_reply(c, json_pack("{s:o, s:b, s:o}", "items", items, "is_running",
				alerts_are_running(status), "as_of", api_time(hq_wall_ms())));
}

/* ---- checking a new recipient. Each check returns false after it has answered the request. ---- */

static bool refuse(struct call *c, const char *name, const char *zh, const char *en)
{
	call_refuse(c, call_has(c, name) ? CODE_BAD_VALUE : CODE_MISSING_FIELD, name, zh, en);
	return false;
}

static bool check_fields(struct call *c)
{
	static const char *const of_mail[] = { "mail_to", "mail_from" };
	bool is_mail = call_is(c, "via", "mail"), is_heartbeat = call_is(c, "via", "heartbeat");

	for (size_t i = 0; i < sizeof(of_mail) / sizeof(of_mail[0]); i++) {
		if (call_has(c, of_mail[i]) != is_mail)
			return refuse(c, of_mail[i], "邮件必须填写，其他方式不能填写",
				      "mail needs it, and no other way has it");
	}
	if (call_has(c, "mail_user") && !(is_mail && call_has(c, "secret")))
		return refuse(c, "mail_user", "只用于邮件，且须同时填写密码",
			      "is only for mail, together with a password");
	if (call_has(c, "secret") &&
	    (call_is(c, "via", "wecom") || call_is(c, "via", "webhook") || is_heartbeat))
		return refuse(c, "secret", "只用于钉钉、飞书和邮件",
			      "is only for DingTalk, Feishu and mail");
	if (call_has(c, "region") && is_heartbeat)
		return refuse(c, "region", "心跳监控不区分区域", "is not for a heartbeat monitor");
	if (call_has(c, "region") &&
	    streams_find_region(c->h, (int32_t)call_int(c, "region")) == NULL)
		return refuse(c, "region", "没有这个区域", "there is no such region");
	return true;
}

/* A part of an address, which the call owns; or NULL. */
static const char *part_of(struct call *c, CURLU *url, CURLUPart part)
{
	char *text = NULL;

	return curl_url_get(url, part, &text, 0) == CURLUE_OK ? call_own(c, text, curl_free) : NULL;
}

static bool begins_with(const char *text, const char *start)
{
	return strncmp(text, start, strlen(start)) == 0;
}

/* trib-alerts checks at each delivery what a name resolves to. It must find the same host in the address as the
 * approver was shown, so characters that parsers treat differently are refused. */
static bool check_url(struct call *c, CURLU *url)
{
	bool may_be_private = config_bool(c->h->config, "hq", "private_alerts");
	const char *text = call_text(c, "url");

	if (call_is(c, "via", "mail")) {
		if (!begins_with(text, "smtps://") && !begins_with(text, "smtp://"))
			return refuse(c, "url", "须为 smtps://主机 或 smtp://主机:587",
				      "must be smtps://HOST or smtp://HOST:587");
	} else if (!begins_with(text, "https://") &&
		   !(may_be_private && begins_with(text, "http://"))) {
		return refuse(
			c, "url",
			"须以 https:// 开头；使用 http:// 须在 hq.conf 中设置 private_alerts = yes",
			"must begin with https://; http:// needs private_alerts = yes in hq.conf");
	}
	if (strpbrk(text, "\\#") != NULL ||
	    curl_url_set(url, CURLUPART_URL, text, CURLU_NON_SUPPORT_SCHEME) != CURLUE_OK ||
	    part_of(c, url, CURLUPART_HOST) == NULL || part_of(c, url, CURLUPART_USER) != NULL)
		return refuse(c, "url", "须为有效的地址，且不含用户名和密码",
			      "must be a valid address without a user and a password");
	if (!may_be_private && host_is_private(part_of(c, url, CURLUPART_HOST)))
		return refuse(c, "url",
			      "须为公网地址；使用内网地址须在 hq.conf 中设置 private_alerts = yes",
			      "must be on the public internet; "
			      "a private address needs private_alerts = yes in hq.conf");
	return true;
}

/* The address without its secret: whoever knows a robot's whole address can post to the group. */
static json_t *destination_of(struct call *c, CURLU *url)
{
	const char *host = part_of(c, url, CURLUPART_HOST);
	const char *rest = strpbrk(strstr(call_text(c, "url"), "//") + 2, "/?");
	size_t len = rest != NULL ? strlen(rest) : 0;

	if (call_is(c, "via", "mail"))
		return json_sprintf("%s (%s)", call_text(c, "mail_to"), host);
	return json_sprintf("%s/…%s", host,
			    len >= SECRET_LEAST ? rest + len - SHOWN_CHARACTERS : "");
}

/* ---- changing ---- */

static json_t *find(const struct call *c)
{
	return json_object_get(approval_file()->recipients, call_text(c, "name"));
}

/* The same, but NULL answers the request. */
static json_t *need(struct call *c)
{
	if (find(c) == NULL)
		call_refuse(c, CODE_NOT_FOUND, "name", NULL, NULL);
	return find(c);
}

/* Takes recipient and answer. */
static void save(struct call *c, json_t *recipient, json_t *answer)
{
	call_own_json(c, answer);
	if (recipients_save(call_text(c, "name"), recipient))
		call_reply(c, json_incref(answer));
	else
		api_refuse(c->req, HQ_ERROR_APPROVALS_NOT_SAVED);
}

static void destroy_url(void *url)
{
	curl_url_cleanup(url);
}

void call_set_recipient(struct call *c)
{
	CURLU *url = call_own(c, curl_url(), destroy_url);
	const char *name = call_text(c, "name");
	json_t *recipient, *terms;

	if (!check_fields(c) || !check_url(c, url))
		return;
	if (find(c) == NULL && json_object_size(approval_file()->recipients) >= RECIPIENTS_MAX) {
		(void)refuse(c, "name", "接收方最多 100 个，请先删除一个",
			     "there are 100 recipients already; remove one first");
		return;
	}
	recipient = call_own_json(
		c, json_pack("{s:O, s:O, s:O, s:O*, s:O*, s:O*, s:O*, s:O*, s:o, s:I}", "via",
			     call_json(c, "via"), "url", call_json(c, "url"), "language",
			     call_json(c, "language"), "region", call_json(c, "region"), "secret",
			     call_json(c, "secret"), "mail_to", call_json(c, "mail_to"),
			     "mail_from", call_json(c, "mail_from"), "mail_user",
			     call_json(c, "mail_user"), "destination", destination_of(c, url),
			     "set_ms", (json_int_t)hq_wall_ms()));
	api_caller(c->req)->details = describe(name, recipient);
	if (!api_needs_approval(c->req)) {
		save(c, json_incref(recipient), recipient_json(NULL, name, recipient));
		return;
	}
	terms = describe(name, recipient);
	(void)json_object_update_new(terms, json_pack("{s:o, s:O*}", "sealed",
						      recipients_seal(c->h, recipient), "replaces",
						      json_object_get(find(c), "destination")));
	api_propose_instead(c->req, &recipient_proposals, name, terms, call_text(c, "reason"));
}

/* Unlike other commands that stop something, this needs approval, because it stops a control. */
void call_remove_recipient(struct call *c)
{
	const char *name = call_text(c, "name");

	if (need(c) == NULL)
		return;
	if (api_needs_approval(c->req))
		api_propose_action(c->req, &recipient_proposals, "remove_recipient", name,
				   describe(name, find(c)), call_text(c, "reason"));
	else
		save(c, NULL, json_pack("{s:s}", "state", "removed"));
}

void call_test_recipient(struct call *c)
{
	json_t *recipient = json_copy(need(c));
	int64_t last_ms = number_of(recipient, "test_ms"), now_ms = hq_wall_ms();

	if (recipient == NULL)
		return;
	(void)json_object_set_new(recipient, "test_ms",
				  json_integer(now_ms > last_ms ? now_ms : last_ms + 1));
	save(c, recipient,
	     recipient_json(call_own_json(c, alerts_read_status(c->h)), call_text(c, "name"),
			    recipient));
}
