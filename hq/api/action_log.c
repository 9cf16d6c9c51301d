/* Describes users' requests for the audit log, and keeps the answers for an Idempotency-Key. Called by
 * gate.c. action_writer.c writes the rows. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"
#include "hq/api/action_subject.h"
#include "hq/api/action_writer.h"
#include "hq/api/gate.h"
#include "hq/io/db/sqljson.h"
#include "hq/io/sealing.h"
#include "hq/api/action_log.sql.h"

#define CALL_BYTES 512
#define KEY_MAX 64
#define ID_MAX_DIGITS 8
#define REQUEST_MAX_CHARACTERS 1024
#define REQUEST_MAX_BYTES (4 * REQUEST_MAX_CHARACTERS)
#define PURPOSE_BYTES (USER_NAME_MAX + 32)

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

/* An answer may contain a code, an invitation or a token. So each user's answers have a key of their own. Otherwise the
 * database's owner could copy a colleague's answer into a row of their own, and have HQ replay it. */
static const char *answer_purpose(const struct caller *c, char ret[PURPOSE_BYTES])
{
	snprintf(ret, PURPOSE_BYTES, "trib.answer.v2 %s", c->name);
	return ret;
}

static void add_sealed(const struct caller *c, const char *answer, size_t len, struct sqltext *t)
{
	char purpose[PURPOSE_BYTES];
	uint8_t *sealed = xmalloc(SEALING_EXTRA_BYTES + len);

	sealing_seal(&c->h->keys, answer_purpose(c, purpose), answer, len, sealed);
	sqltext_add_hex(t, sealed, SEALING_EXTRA_BYTES + len);
	free(sealed);
}

static void replay(struct http_request *req, const struct action_result *earlier)
{
	size_t len = strlen(earlier->answer) / 2;
	uint8_t *sealed = xmalloc(len + 1);
	const struct caller *c = api_caller(req);
	char purpose[PURPOSE_BYTES];

	if (earlier->status / 100 == 2 && len > SEALING_EXTRA_BYTES &&
	    sodium_hex2bin(sealed, len, earlier->answer, 2 * len, NULL, NULL, NULL) == 0 &&
	    sealing_open(&c->h->keys, answer_purpose(c, purpose), sealed, len - SEALING_EXTRA_BYTES,
			 sealed + SEALING_EXTRA_BYTES)) {
		http_reply_header(req, "Idempotent-Replayed", "true");
		http_reply(req, earlier->status, (char *)sealed + SEALING_EXTRA_BYTES,
			   len - SEALING_EXTRA_BYTES);
	} else if (earlier->status / 100 == 2 && c->is_private) {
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

static void on_begun(void *req, const struct action_result *r)
{
	struct caller *c = api_caller(req);

	if (r->err != 0) {
		/* The database's own message may quote the row, with its free text. */
		api_reply_failed(req, r->err == ERR_AGAIN ? ERR_AGAIN : ERR_IO,
				 "the audit log cannot be written");
	} else if (r->id != NULL) {
		snprintf(c->action, sizeof(c->action), "%s", r->id);
		api_on_request(c->h, req);
	} else if (r->is_same) {
		replay(req, r);
	} else {
		api_reply_error(req, CODE_KEY_REUSED, "Idempotency-Key", NULL);
	}
}

/* Add what all rows of a request have to `a`, and queue it. */
static void add(const struct http_request *req, struct action a, action_written *done, void *ctx)
{
	const struct caller *c = api_caller(req);
	char call[CALL_BYTES], route[CALL_BYTES];
	char *named = NULL;

	if (a.id == NULL && c->kind == CALLER_COUNTER) /* whichever store its request names */
		named = sqljson_finish(json_pack("{s:s}", "store", c->store));
	else if (a.id == NULL)
		named = action_subject_of(c->h, req, c->route);
	else if (c->found.data != NULL)
		named = sqljson_finish(json_pack("{s:s}", "found", c->found.data));
	snprintf(route, sizeof(route), "%s %s", http_method(req),
		 c->route != NULL ? c->route->pattern : "-");
	a.address = c->address;
	a.call = name_call(req, call);
	a.route = route;
	a.named = named;
	action_writer_add(c->h, &a, done, ctx);
	free(named);
}

/* Write the fields besides the reason; of a private request only its flags. NULL: none, or too many. */
static const char *other_fields(const struct http_request *req, char ret[REQUEST_MAX_BYTES + 1])
{
	size_t len;
	json_t *details = json_incref(api_caller(req)->details), *value;
	json_t *rest = details != NULL ? details : json_loads(http_body(req, &len), 0, NULL);
	const char *name;
	void *next;

	json_object_foreach_safe(rest, next, name, value)
	{
		if (details == NULL && api_caller(req)->is_private && !json_is_boolean(value))
			(void)json_object_del(rest, name);
	}
	len = 0;
	(void)json_object_del(rest, "reason");
	if (json_object_size(rest) > 0)
		len = json_dumpb(rest, ret, REQUEST_MAX_BYTES, JSON_COMPACT);
	json_decref(rest);
	if (len == 0 || len > REQUEST_MAX_BYTES)
		return NULL;
	ret[len] = '\0';
	return utf8_length(ret) <= REQUEST_MAX_CHARACTERS ? ret : NULL;
}

/* The validator has not run yet, because the log has the refused requests too. NULL: the body has no
 * reason that can be kept. Pair with body_finish(). */
static const char *read_reason(const struct http_request *req, struct json_body *b)
{
	size_t len;
	const char *text = http_body(req, &len);

	body_init(b, text, len);
	action_subject_mask_reason(b->root);
	return body_text(&b->top, "reason", BODY_OPTIONAL,
			 &(struct body_text){ 1, DECISION_REASON_MAX, BODY_ANY });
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
	add(req,
	    (struct action){ .who = c->name,
			     .reason = read_reason(req, &b),
			     .key = c->key,
			     .fingerprint = fingerprint.data },
	    on_begun, req);
	body_finish(&b);
	sqltext_finish(&fingerprint);
}

void action_log_found(struct http_request *req, const PGresult *rows, int column)
{
	for (int i = 0; i < PQntuples(rows); i++) {
		json_t *account = api_account(rows, i, column);

		if (json_is_string(account))
			sqltext_addf(&api_caller(req)->found, "%s ", json_string_value(account));
		json_decref(account);
	}
}

void action_log_end(const struct http_request *req, int status, const char *answer, size_t len)
{
	struct sqltext sealed = { 0 };
	const struct caller *c = api_caller(req);
	char number[12], fields[REQUEST_MAX_BYTES + 1];

	snprintf(number, sizeof(number), "%d", status);
	if (c->key != NULL && !c->is_private && status / 100 == 2)
		add_sealed(c, answer, len, &sealed);
	add(req,
	    (struct action){ .id = c->action,
			     .who = c->name,
			     .status = number,
			     .request = status / 100 == 2 ? other_fields(req, fields) : NULL,
			     .answer = sealed.data },
	    NULL, NULL);
	sqltext_finish(&sealed);
}

void action_log_note(struct http_request *req, const char *who, int status)
{
	char number[12];

	snprintf(number, sizeof(number), "%d", status);
	add(req, (struct action){ .who = who, .status = number }, NULL, NULL);
}

/* ---- reading ---- */

static void on_store_checked(struct call *c, const PGresult *rows)
{
	if (PQntuples(rows) > 0)
		call_refuse(c, CODE_NOT_FOUND, "store", "请核对门店编号", "check the store's code");
	else if (call_is(c, "order", "newest"))
		call_query(c, via_reader, STATEMENT(list_newest_actions), call_reply_page);
	else
		call_query(c, via_reader, STATEMENT(list_actions), call_reply_page);
}

void call_list_actions(struct call *c)
{
	/* Names in brackets are no users: the administrator, HQ itself, and employees at counters. */
	if (call_has(c, "user") && call_text(c, "user")[0] != '(') {
		const struct user *u = users_named(call_text(c, "user"));

		if (u == NULL) {
			call_refuse(c, CODE_NOT_FOUND, "user", NULL, NULL);
			return;
		}
		call_set_text(c, "user", u->name); /* as the log spells it */
	}
	call_query(c, via_reader, STATEMENT(check_logged_store), on_store_checked);
}
