/* API: the event feed with its readers, and webhook endpoints. */
#include <sodium.h>
#include <string.h>

#include "common/core/ledger/kinds.h"
#include "common/io/client/public_address.h"
#include "common/io/http/body_member.h"
#include "common/io/http/crm_headers.h"
#include "common/io/rules/rule_file.h"
#include "crm/io/api/routes.h"
#include "crm/io/events/revoked.h"
#include "crm/io/events/webhooks.h"
#include "crm/io/api/integrations.sql.h"

#define TOKEN_BYTES 32

#define X(NUMBER, name) "entry." #name,
static const char *const event_types[] = { KINDS(X) "member.stage_changed",
					   "member.forgotten",
					   "feedback.received",
					   "appointment.changed",
					   "order.changed",
					   "renewal.due",
					   "entry.*",
					   "member.*",
					   "appointment.*",
					   "*",
					   NULL };
#undef X

static bool is_among(const char *word, const char *const *words)
{
	while (*words != NULL && strcmp(*words, word) != 0)
		words++;
	return *words != NULL;
}

/* Answer with what the statement has written, and with a new reader's token, or the secret of the column `salt`. */
static void on_changed(struct call *c, const PGresult *rows)
{
	json_t *answer = api_written(rows);
	int salt = PQfnumber(rows, "salt");
	char secret[WEBHOOK_SECRET_TEXT_BYTES];

	if (call_has(c, "token"))
		(void)json_object_set(answer, "token", call_json(c, "token"));
	if (salt >= 0) {
		webhook_secret(pg_text(rows, 0, salt), secret);
		(void)json_object_set_new(answer, "secret", json_string(secret));
	}
	call_reply(c, answer);
}

static void wake_webhooks(struct call *c)
{
	webhooks_wake(c->d);
}

static void change(struct call *c, struct statement s)
{
	c->after_query = wake_webhooks;
	call_query_row(c, via_reader, s, on_changed);
}

/* The id is noted in the data folder before its row goes, so a crash in between leaves it revoked. */
static void on_found(struct call *c, const PGresult *rows)
{
	call_set_text(c, "id", pg_text(rows, 0, 0));
	if (revoked_add(c->d, call_text(c, "id")) < 0)
		api_reply_failed(c->req, ERR_IO, "the data folder cannot be written");
	else
		change(c, STATEMENT(remove_integration));
}

/* ---- the feed ---- */

static void via_feed(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->d->feed, s->sql, s->n_values, s->values, done, c);
}

void call_read_events(struct call *c)
{
	call_set_text(c, "token", http_header(c->req, CRM_READER_HEADER));
	call_set_text(c, "revoked", revoked_ids());
	call_query_row(c, via_feed, STATEMENT(read_events), call_reply_row);
}

void call_list_readers(struct call *c)
{
	call_set_text(c, "revoked", revoked_ids());
	call_query_row(c, via_reader, STATEMENT(list_readers), call_reply_row);
}

void call_add_reader(struct call *c)
{
	uint8_t token[TOKEN_BYTES], hash[crypto_hash_sha256_BYTES];

	randombytes_buf(token, sizeof(token));
	call_set_hex(c, "token", token, sizeof(token));
	crypto_hash_sha256(hash, (const uint8_t *)call_text(c, "token"), 2 * sizeof(token));
	call_set_hex(c, "token_hash", hash, sizeof(hash));
	change(c, STATEMENT(add_reader));
}

void call_remove_reader(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(find_reader), on_found);
}

/* ---- webhooks ---- */

static bool has_part(CURLU *url, CURLUPart part, const char *value)
{
	char *text = NULL;
	bool has = curl_url_get(url, part, &text, 0) == CURLUE_OK &&
		   (value == NULL || strcmp(text, value) == 0);

	curl_free(text);
	return has;
}

/* What a name resolves to is checked at each delivery (HC3). False: the request has been answered. */
static bool check_url(struct call *c)
{
	bool may_be_private = config_bool(c->d->config, "crm", "private_webhooks"),
	     is_valid = false;
	CURLU *url = curl_url();
	char *host = NULL;

	if (curl_url_set(url, CURLUPART_URL, call_text(c, "url"), 0) != CURLUE_OK ||
	    !(has_part(url, CURLUPART_SCHEME, "https") ||
	      (may_be_private && has_part(url, CURLUPART_SCHEME, "http"))))
		call_refuse(
			c, CODE_BAD_VALUE, "url",
			"须以 https:// 开头；使用 http:// 须在 crm.conf 中设置 private_webhooks = yes",
			"must be an address that begins with https://; "
			"http:// needs private_webhooks = yes in crm.conf");
	else if (has_part(url, CURLUPART_USER, NULL))
		call_refuse(c, CODE_BAD_VALUE, "url", "不能含有用户名或密码，请改为验证签名",
			    "must not have a user or a password; verify the signature instead");
	else if (!may_be_private && curl_url_get(url, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
		 host_is_private(host))
		call_refuse(c, CODE_BAD_VALUE, "url",
			    "须为公网地址；使用内网地址须在 crm.conf 中设置 private_webhooks = yes",
			    "must be on the public internet; "
			    "a private address needs private_webhooks = yes in crm.conf");
	else
		is_valid = true;
	curl_free(host);
	curl_url_cleanup(url);
	return is_valid;
}

static void check_types(struct body_scope *body)
{
	struct body_scope list = body_member(body, "types");

	for (size_t i = 0; i < json_array_size(list.value); i++) {
		if (!is_among(json_string_value(json_array_get(list.value, i)), event_types))
			body_refuse_item(
				&list, i, CODE_BAD_VALUE,
				"须为事件类型（如 entry.sale），或 entry.*、member.*、*",
				"must be a type of event such as entry.sale, or entry.*, member.* or *");
	}
}

void call_list_webhooks(struct call *c)
{
	call_set_text(c, "revoked", revoked_ids());
	call_query_row(c, via_reader, STATEMENT(list_webhooks), call_reply_row);
}

void call_add_webhook(struct call *c)
{
	if (check_url(c) && call_check_with(c, check_types))
		change(c, STATEMENT(add_webhook));
}

void call_remove_webhook(struct call *c)
{
	call_query_row(c, via_reader, STATEMENT(find_webhook), on_found);
}

void call_rotate_secret(struct call *c)
{
	change(c, STATEMENT(rotate_secret));
}

void call_replay_webhook(struct call *c)
{
	if (rule_time_parse(call_text(c, "from")) < 0)
		call_refuse(c, CODE_BAD_VALUE, "from",
			    "须为日期（如 2026-12-01）或时间（如 2026-12-01T09:00）",
			    "must be a date such as 2026-12-01 or a time such as 2026-12-01T09:00");
	else
		change(c, STATEMENT(replay_webhook));
}
