/* Writes the audit log of users' requests, and keeps the answers for an Idempotency-Key. Called by
 * gate.c.
 *
 * Its commits do not wait for the disk. But a change is committed after its row in the log, and
 * PostgreSQL keeps that order, so no change survives a crash without its row. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/api/gate.h"
#include "hq/io/sealing.h"
#include "hq/io/api/action_log.sql.h"

#define CALL_BYTES 512
#define KEY_MAX 64
#define ID_MAX_DIGITS 8
#define REQUEST_MAX_BYTES 1024
#define ANSWER_PURPOSE "trib.answer.v1"

static bool is_printable(char c)
{
	return c >= ' ' && c <= '~';
}

/* Somebody may have put a phone or card number where an account belongs. */
static void mask_number(char *segment, bool is_for_account)
{
	size_t len = strcspn(segment, "/"), n_digits = 0;
	char text[ACCOUNT_TEXT_BYTES];
	uint8_t id[ACCOUNT_ID_BYTES];

	snprintf(text, sizeof(text), "%.*s", (int)len, segment);
	if (len < sizeof(text) && account_parse(text, id) == 0)
		return;
	for (size_t i = 0; i < len; i++) {
		n_digits += segment[i] >= '0' && segment[i] <= '9';
		i += segment[i] == '%' ? 2 : 0;
	}
	if (n_digits > (is_for_account ? 0 : ID_MAX_DIGITS))
		memset(segment, '*', len);
}

static const char *name_call(const struct http_request *req, char ret[CALL_BYTES])
{
	const char *accounts;

	snprintf(ret, CALL_BYTES, "%s %s", http_method(req), http_path(req));
	accounts = strstr(ret, " /v1/accounts/");
	if (accounts != NULL)
		accounts += strlen(" /v1/accounts");
	for (char *p = ret; *p != '\0'; p++) {
		if (!is_printable(*p))
			*p = '?';
		if (*p == '/')
			mask_number(p + 1, p == accounts);
	}
	return ret;
}

/* ---- kept answers ---- */

static void add_fingerprint(const struct http_request *req, const char *call, struct sqltext *t)
{
	uint8_t key[32], hash[32];
	crypto_generichash_state s;
	size_t len;
	const char *body = http_body(req, &len);

	sealing_key(&api_caller(req)->h->keys, "trib.request.v1", key);
	crypto_generichash_init(&s, key, sizeof(key), sizeof(hash));
	crypto_generichash_update(&s, (const uint8_t *)call, strlen(call) + 1);
	crypto_generichash_update(&s, (const uint8_t *)body, api_caller(req)->is_private ? 0 : len);
	crypto_generichash_final(&s, hash, sizeof(hash));
	sqltext_add_hex(t, hash, sizeof(hash));
}

static void add_sealed(const struct hqd *h, const char *answer, size_t len, struct sqltext *t)
{
	uint8_t *sealed = malloc(SEALING_EXTRA_BYTES + len);

	if (sealed == NULL)
		abort();
	sealing_seal(&h->keys, ANSWER_PURPOSE, answer, len, sealed);
	sqltext_add_hex(t, sealed, SEALING_EXTRA_BYTES + len);
	free(sealed);
}

static void replay(struct http_request *req, const PGresult *rows)
{
	uint8_t *sealed = NULL;
	size_t len;

	if (pg_int(rows, 0, BEGIN_ACTION_STATUS) / 100 == 2 &&
	    pg_bytes_dup(rows, 0, BEGIN_ACTION_ANSWER, &sealed, &len) == 0 &&
	    len > SEALING_EXTRA_BYTES &&
	    sealing_open(&api_caller(req)->h->keys, ANSWER_PURPOSE, sealed,
			 len - SEALING_EXTRA_BYTES, sealed + SEALING_EXTRA_BYTES)) {
		http_reply_header(req, "Idempotent-Replayed", "true");
		http_reply(req, (int)pg_int(rows, 0, BEGIN_ACTION_STATUS),
			   (char *)sealed + SEALING_EXTRA_BYTES, len - SEALING_EXTRA_BYTES);
	} else if (pg_int(rows, 0, BEGIN_ACTION_STATUS) / 100 == 2 && api_caller(req)->is_private) {
		api_refuse(req, HQ_ERROR_ANSWER_NOT_KEPT);
	} else {
		api_refuse(req, HQ_ERROR_OUTCOME_UNKNOWN);
	}
	free(sealed);
}

static bool is_key(const char *key)
{
	size_t n = 0;

	while (is_printable(key[n]))
		n++;
	return key[n] == '\0' && n <= KEY_MAX;
}

/* ---- writing ---- */

static void on_begun(void *req, int err, const PGresult *rows, const char *message)
{
	struct caller *c = api_caller(req);

	if (err != 0) {
		api_reply_failed(req, ERR_IO, message);
	} else if (!pg_null(rows, 0, BEGIN_ACTION_ACTION)) {
		snprintf(c->action, sizeof(c->action), "%s", pg_text(rows, 0, BEGIN_ACTION_ACTION));
		api_on_request(c->h, req);
	} else if (pg_bool(rows, 0, BEGIN_ACTION_IS_SAME)) {
		replay(req, rows);
	} else {
		api_reply_error(req, CODE_KEY_REUSED, "Idempotency-Key", NULL);
	}
}

/* Write the fields besides the reason; of a private request only its flags. NULL: none, or too many. */
static const char *other_fields(const struct http_request *req, char ret[REQUEST_MAX_BYTES + 1])
{
	size_t len;
	json_t *rest = json_loads(http_body(req, &len), 0, NULL), *value;
	const char *name;
	void *next;

	json_object_foreach_safe(rest, next, name, value)
	{
		if (api_caller(req)->is_private && !json_is_boolean(value))
			(void)json_object_del(rest, name);
	}
	len = 0;
	(void)json_object_del(rest, "reason");
	if (api_caller(req)->shown[0] != '\0')
		(void)json_object_set_new(rest, "account", json_string(api_caller(req)->shown));
	if (json_object_size(rest) > 0)
		len = json_dumpb(rest, ret, REQUEST_MAX_BYTES, JSON_COMPACT);
	json_decref(rest);
	if (len == 0 || len > REQUEST_MAX_BYTES)
		return NULL;
	ret[len] = '\0';
	return ret;
}

void action_log_begin(struct http_request *req, const struct route *route)
{
	const char *key = http_header(req, "Idempotency-Key");
	char call[CALL_BYTES];
	struct caller *c = api_caller(req);
	struct sqltext fingerprint = { 0 };
	struct json_body b;

	if (key != NULL && !is_key(key)) {
		api_reply_error(req, CODE_BAD_VALUE, "Idempotency-Key", NULL);
		return;
	}
	name_call(req, call);
	c->is_private = !route_changes(route) || (route->flags & ROUTE_PRIVATE);
	if (route_changes(route) && key != NULL && key[0] != '\0') {
		c->key = key;
		add_fingerprint(req, call, &fingerprint);
	}
	api_open_body(req, &b);
	db_query(c->h->actions, begin_action_sql, 6,
		 (const char *const[]){ c->name, c->address, call, api_body_reason(&b), c->key,
					fingerprint.data },
		 on_begun, req);
	body_finish(&b);
	sqltext_finish(&fingerprint);
}

static void on_ended(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct log_value v;

	(void)ctx;
	(void)rows;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "answer_not_logged", "why=%s", log_quote(&v, message));
}

void action_log_end(const struct http_request *req, int status, const char *answer, size_t len)
{
	struct sqltext sealed = { 0 };
	const struct caller *c = api_caller(req);
	char number[12], fields[REQUEST_MAX_BYTES + 1];

	snprintf(number, sizeof(number), "%d", status);
	if (c->key != NULL && !c->is_private && status / 100 == 2)
		add_sealed(c->h, answer, len, &sealed);
	db_query(c->h->actions, "SELECT trib.end_action($1, $2, $3, $4)", 4,
		 (const char *const[]){ c->action, number, sealed.data,
					status / 100 == 2 ? other_fields(req, fields) : NULL },
		 on_ended, NULL);
	sqltext_finish(&sealed);
}

void action_log_note(struct http_request *req, const char *who, int status)
{
	const struct caller *c = api_caller(req);
	char call[CALL_BYTES], number[12];

	snprintf(number, sizeof(number), "%d", status);
	db_query(c->h->actions,
		 "SELECT trib.end_action(action, $4, NULL, NULL)"
		 " FROM trib.begin_action($1, $2, $3, NULL, NULL, NULL)",
		 4, (const char *const[]){ who, c->address, name_call(req, call), number },
		 on_ended, NULL);
}

/* ---- reading ---- */

void api_list_actions(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	const char *name = http_query(req, "user"), *days = http_query(req, "days");
	const struct user *u = name != NULL ? users_named(name) : NULL;
	struct api_page page;

	(void)m;
	if (name != NULL && u == NULL)
		api_reply_error(req, CODE_NOT_FOUND, "user", NULL);
	else if (api_query_number(req, "days", 1, 36500, 1) < 0)
		api_reply_error(req, CODE_BAD_VALUE, "days", NULL);
	else if (api_read_page(req, &page))
		db_query(api_reader(h, req), list_actions_sql, 4,
			 (const char *const[]){ page.cursor, page.limit, u != NULL ? u->name : NULL,
						days != NULL ? days : "36500" },
			 api_reply_page, req);
}
