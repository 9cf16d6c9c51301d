/* API: the event feed with its readers, and webhook endpoints. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/kinds.h"
#include "common/io/client/public_address.h"
#include "common/io/http/crm_headers.h"
#include "common/io/rules/rule_file.h"
#include "common/io/xalloc.h"
#include "crm/io/api/routes.h"
#include "crm/io/events/revoked.h"
#include "crm/io/events/webhooks.h"
#include "crm/io/api/integrations.sql.h"

#define PAGE_MAX 1000
#define TYPES_MAX 64
#define TOKEN_BYTES 32
#define NUMBER_BYTES 24

static const struct body_text name_text = { 1, 40, BODY_NAME };

#define X(NUMBER, name) "entry." #name,
static const char *const event_types[] = { KINDS(X) "member.stage_changed",
					   "member.forgotten",
					   "feedback.received",
					   "appointment.changed",
					   "renewal.due",
					   "entry.*",
					   "member.*",
					   "appointment.*",
					   "*",
					   NULL };
#undef X

/* A request that waits for the database. */
struct call {
	struct crmd *d;
	struct http_request *req;
	char token[2 * TOKEN_BYTES + 1]; /* of a new reader */
};

static struct call *call_create(struct crmd *d, struct http_request *req)
{
	struct call *c = xcalloc(1, sizeof(*c));

	c->d = d;
	c->req = req;
	return c;
}

static bool is_among(const char *word, const char *const *words)
{
	while (*words != NULL && strcmp(*words, word) != 0)
		words++;
	return *words != NULL;
}

/* Write a query argument for a statement. False: it is invalid, and the request has been answered. */
static bool read_number(struct http_request *req, const char *name, int64_t min, int64_t max,
			int64_t fallback, char ret[NUMBER_BYTES])
{
	int64_t n = api_query_number(req, name, min, max, fallback);

	snprintf(ret, NUMBER_BYTES, "%lld", (long long)n);
	if (n < 0)
		api_reply_error(req, CODE_BAD_VALUE, name, NULL);
	return n >= 0;
}

/* Answer with what the statement has written, and with the token, or the secret whose salt is the third column. */
static void on_changed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;
	char secret[WEBHOOK_SECRET_TEXT_BYTES];

	if (api_check_written(c->req, err, rows, message)) {
		json_t *answer = json_loads(pg_text(rows, 0, 0), 0, NULL);

		if (c->token[0] != '\0')
			(void)json_object_set_new(answer, "token", json_string(c->token));
		if (PQnfields(rows) > 2) {
			webhook_secret(pg_text(rows, 0, 2), secret);
			(void)json_object_set_new(answer, "secret", json_string(secret));
		}
		api_reply(c->req, 200, answer);
	}
	webhooks_wake(c->d);
	free(c);
}

/* The id is noted in the data folder before its row goes, so a crash in between leaves it revoked. */
static void on_found(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct call *c = ctx;

	if (!api_check_written(c->req, err, rows, message)) {
		free(c);
	} else if (revoked_add(c->d, pg_text(rows, 0, 0)) < 0) {
		api_reply_failed(c->req, ERR_IO, "the data folder cannot be written");
		free(c);
	} else {
		db_query(c->d->reader, remove_integration_sql, 1,
			 (const char *const[]){ pg_text(rows, 0, 0) }, on_changed, c);
	}
}

static void remove_named(struct crmd *d, struct http_request *req, const char *sql,
			 const char *name)
{
	struct json_body b;

	api_open_body(req, &b);
	if (api_check_body(req, &b))
		db_query(d->reader, sql, 1, &name, on_found, call_create(d, req));
	body_finish(&b);
}

/* ---- the feed ---- */

void api_read_events(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *unknown =
		http_query_unknown(req, (const char *const[]){ "after", "limit", NULL });
	char after[NUMBER_BYTES], limit[NUMBER_BYTES];

	(void)m;
	if (unknown != NULL)
		api_reply_error(req, CODE_UNKNOWN_FIELD, unknown, NULL);
	else if (read_number(req, "after", 0, INT64_MAX, 0, after) &&
		 read_number(req, "limit", 1, PAGE_MAX, PAGE_MAX, limit))
		db_query(d->feed, read_events_sql, 4,
			 (const char *const[]){ http_header(req, CRM_READER_HEADER), revoked_ids(),
						strcmp(after, "0") != 0 ? after : NULL, limit },
			 api_reply_written, req);
}

void api_list_readers(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, list_readers_sql, 1, (const char *const[]){ revoked_ids() });
}

void api_add_reader(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	uint8_t token[TOKEN_BYTES], hash[crypto_hash_sha256_BYTES];
	char hex[2 * sizeof(hash) + 1];
	struct json_body b;
	const char *name;

	(void)m;
	api_open_body(req, &b);
	name = body_text(&b.top, "name", BODY_REQUIRED, &name_text);
	if (api_check_body(req, &b)) {
		struct call *c = call_create(d, req);

		randombytes_buf(token, sizeof(token));
		sodium_bin2hex(c->token, sizeof(c->token), token, sizeof(token));
		crypto_hash_sha256(hash, (const uint8_t *)c->token, strlen(c->token));
		sodium_bin2hex(hex, sizeof(hex), hash, sizeof(hash));
		db_query(d->reader, add_reader_sql, 3,
			 (const char *const[]){ name, hex, api_who(req) }, on_changed, c);
	}
	body_finish(&b);
}

void api_remove_reader(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	remove_named(d, req, find_reader_sql, m->arg[0]);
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

/* What a name resolves to is checked at each delivery (HC3). */
static const char *read_url(const struct crmd *d, struct body_scope *s)
{
	const char *text =
		body_text(s, "url", BODY_REQUIRED, &(struct body_text){ 1, 500, BODY_PRINTABLE });
	bool may_be_private = config_bool(d->config, "crm", "private_webhooks");
	CURLU *url = curl_url();
	char *host = NULL;

	if (text != NULL && (curl_url_set(url, CURLUPART_URL, text, 0) != CURLUE_OK ||
			     !(has_part(url, CURLUPART_SCHEME, "https") ||
			       (may_be_private && has_part(url, CURLUPART_SCHEME, "http")))))
		body_fail(s, "url", CODE_BAD_VALUE,
			  "must be an address that begins with https://; "
			  "http:// needs private_webhooks = yes in crm.conf");
	else if (text != NULL && has_part(url, CURLUPART_USER, NULL))
		body_fail(s, "url", CODE_BAD_VALUE,
			  "must not have a user or a password; verify the signature instead");
	else if (!may_be_private && curl_url_get(url, CURLUPART_HOST, &host, 0) == CURLUE_OK &&
		 host_is_private(host))
		body_fail(s, "url", CODE_BAD_VALUE,
			  "must be on the public internet; "
			  "a private address needs private_webhooks = yes in crm.conf");
	curl_free(host);
	curl_url_cleanup(url);
	return text;
}

/* Returns the list as JSON, which the caller frees. */
static char *read_types(struct body_scope *s)
{
	struct body_scope list;
	size_t n = body_array(s, "types", BODY_REQUIRED, 1, TYPES_MAX, &list);

	for (size_t i = 0; i < n; i++) {
		const char *type =
			body_item_text(&list, i, &(struct body_text){ 1, 64, BODY_PRINTABLE });

		if (type != NULL && !is_among(type, event_types))
			body_fail_item(
				&list, i, CODE_BAD_VALUE,
				"must be a type of event such as entry.sale, or entry.*, member.* or *");
	}
	return n > 0 ? json_dumps(list.value, 0) : NULL;
}

void api_list_webhooks(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_answer(d, req, list_webhooks_sql, 1, (const char *const[]){ revoked_ids() });
}

void api_add_webhook(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *name, *url;
	char *types;

	(void)m;
	api_open_body(req, &b);
	name = body_text(&b.top, "name", BODY_REQUIRED, &name_text);
	url = read_url(d, &b.top);
	types = read_types(&b.top);
	if (api_check_body(req, &b))
		db_query(d->reader, add_webhook_sql, 4,
			 (const char *const[]){ name, url, types, api_who(req) }, on_changed,
			 call_create(d, req));
	free(types);
	body_finish(&b);
}

void api_remove_webhook(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	remove_named(d, req, find_webhook_sql, m->arg[0]);
}

void api_rotate_secret(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	char hours[NUMBER_BYTES];
	struct json_body b;

	api_open_body(req, &b);
	snprintf(hours, sizeof(hours), "%d",
		 (int)body_int(&b.top, "overlap_hours", BODY_OPTIONAL, 0, 168, 24));
	if (api_check_body(req, &b))
		db_query(d->reader, rotate_secret_sql, 2, (const char *const[]){ m->arg[0], hours },
			 on_changed, call_create(d, req));
	body_finish(&b);
}

void api_replay_webhook(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	struct json_body b;
	const char *from;

	api_open_body(req, &b);
	from = body_text(&b.top, "from", BODY_REQUIRED, &(struct body_text){ 1, 32, BODY_ANY });
	if (from != NULL && rule_time_parse(from) < 0)
		body_fail(&b.top, "from", CODE_BAD_VALUE,
			  "must be a date such as 2026-12-01 or a time such as 2026-12-01T09:00");
	if (api_check_body(req, &b))
		db_query(d->reader, replay_webhook_sql, 2, (const char *const[]){ m->arg[0], from },
			 on_changed, call_create(d, req));
	body_finish(&b);
}

void api_list_deliveries(struct crmd *d, struct http_request *req, const struct http_match *m)
{
	const char *state = http_query(req, "state");
	char limit[NUMBER_BYTES];

	if (state != NULL &&
	    !is_among(state, (const char *const[]){ "queued", "sending", "sent", "failed", NULL }))
		api_reply_error(req, CODE_BAD_VALUE, "state",
				json_pack("{s:s}", "detail",
					  "must be queued, sending, sent or failed"));
	else if (read_number(req, "limit", 1, PAGE_MAX, 50, limit))
		api_answer(d, req, list_deliveries_sql, 3,
			   (const char *const[]){ m->arg[0], state, limit });
}
