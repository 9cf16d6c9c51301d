#include "hq/io/api/api.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "hq/io/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/people/users.h"
#include "hq/io/streams.h"

struct api_call *api_call_create(struct hqd *h, struct http_request *req)
{
	struct api_call *c = calloc(1, sizeof(*c));

	if (c == NULL)
		abort();
	c->h = h;
	c->req = req;
	return c;
}

static json_t *error_json(struct http_request *req, const char *type, const char *code,
			  const char *zh, const char *en, bool is_retryable)
{
	return json_pack("{s:{s:s, s:s, s:{s:s, s:s}, s:b, s:s}}", "error", "type", type, "code",
			 code, "message", "zh", zh, "en", en, "retryable", (int)is_retryable,
			 "trace_id", http_trace_id(req));
}

void api_reply_conflict(struct http_request *req, const char *code, const char *zh, const char *en)
{
	api_reply(req, 409, error_json(req, "conflict_error", code, zh, en, false));
}

void api_reply_forbidden(struct http_request *req, const char *code, const char *zh, const char *en)
{
	api_reply(req, 403, error_json(req, "authentication_error", code, zh, en, false));
}

bool api_check_id(struct http_request *req, const char *text)
{
	size_t n = strspn(text, "0123456789");

	if (n > 0 && n <= 18 && text[n] == '\0')
		return true;
	api_reply_error(req, CODE_BAD_VALUE, "id", NULL);
	return false;
}

void api_reply_failed(struct http_request *req, int err, const char *message)
{
	struct log_value v;

	log_event(LOG_LEVEL_ERROR, "api_failed", "path=%s err=%d why=%s", http_path(req), err,
		  log_quote(&v, message));
	if (err == ERR_AGAIN)
		api_reply(req, 503,
			  error_json(req, "unavailable_error", "database_busy",
				     "数据库繁忙，请稍后重试。",
				     "The database was busy; try again in a moment.", true));
	else if (err == ERR_IO)
		api_reply(req, 503,
			  error_json(req, "unavailable_error", "database_unavailable",
				     "暂时无法访问数据库，请稍后重试。",
				     "The database cannot be reached; try again in a moment.",
				     true));
	else
		api_reply_error(req, CODE_INTERNAL, NULL, NULL);
}

void api_open_body(struct http_request *req, struct json_body *ret)
{
	size_t len;
	const char *text = http_body(req, &len);

	body_init(ret, text, len);
}

bool api_check_body(struct http_request *req, struct json_body *b)
{
	if (body_result(b) != CODE_OK)
		api_reply_error(req, b->code, b->param, body_facts(b));
	return b->code == CODE_OK;
}

bool api_check_row(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
	return err == 0 && PQntuples(rows) > 0;
}

const char *api_who(const struct http_request *req)
{
	const char *name = users_find(http_bearer(req));

	return name != NULL ? name : "(admin)";
}

struct db *api_reader(struct hqd *h, const struct http_request *req)
{
	(void)req;
	return h->patient;
}

const char *api_body_reason(struct json_body *b)
{
	return body_text(&b->top, "reason", BODY_REQUIRED, &(struct body_text){ 1, 200, BODY_ANY });
}

int64_t api_query_number(struct http_request *req, const char *name, int64_t min, int64_t max,
			 int64_t fallback)
{
	const char *text = http_query(req, name);
	char *end;
	long long n;

	if (text == NULL)
		return fallback;
	n = strtoll(text, &end, 10);
	return text[0] < '0' || text[0] > '9' || *end != '\0' || n < min || n > max ? -1 : n;
}

json_t *api_text(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? json_null() : json_string(pg_text(r, row, col));
}

json_t *api_int(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? json_null() : json_integer(pg_int(r, row, col));
}

int64_t api_ago(const PGresult *r, int row, int col)
{
	return pg_null(r, row, col) ? 0 : hq_wall_ms() - pg_int(r, row, col);
}

json_t *api_account(const PGresult *r, int row, int col)
{
	char hex[2 * ACCOUNT_ID_BYTES + 1], text[ACCOUNT_TEXT_BYTES];
	uint8_t id[ACCOUNT_ID_BYTES];
	size_t n = 0, got;

	if (pg_null(r, row, col))
		return json_null();
	for (const char *p = pg_text(r, row, col); *p != '\0' && n + 1 < sizeof(hex); p++) {
		if (*p != '-')
			hex[n++] = *p;
	}
	hex[n] = '\0';
	if (sodium_hex2bin(id, sizeof(id), hex, n, NULL, &got, NULL) != 0 || got != sizeof(id))
		return json_null();
	account_format(id, text);
	return json_string(text);
}

void api_items_add(json_t **items, json_t *item)
{
	if (*items == NULL) {
		json_decref(item);
	} else if (json_array_append_new(*items, item) < 0) {
		json_decref(*items);
		*items = NULL;
	}
}

void api_reply_items(struct http_request *req, json_t *items)
{
	if (items == NULL)
		api_reply_failed(req, ERR_INVALID, "an item cannot be written as JSON");
	else
		api_reply(req, 200, json_pack("{s:o}", "items", items));
}

void api_reply_list(struct api_call *c, int err, const PGresult *rows, const char *message,
		    json_t *(*item)(struct hqd *h, const PGresult *rows, int row))
{
	if (err != 0) {
		api_reply_failed(c->req, err, message);
	} else {
		json_t *items = json_array();

		for (int i = 0; i < PQntuples(rows); i++)
			api_items_add(&items, item(c->h, rows, i));
		api_reply_items(c->req, items);
	}
	free(c);
}

/* ---- routes ---- */

void api_show_version(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_reply(req, 200,
		  json_pack("{s:s, s:s}", "version", TRIB_VERSION, "chain", h->chain_name));
}

void api_show_health(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const books[] = { "sure", "asking", "mending", "going_on" };
	json_int_t regions_up = 0, regions = 0, stores = 0;

	(void)m;
	for (int i = 0; i < HQ_MAX_REGIONS; i++) {
		regions += h->regions[i].region != 0 && h->regions[i].is_enrolled;
		regions_up += h->regions[i].region != 0 && h->regions[i].is_up;
	}
	for (uint32_t i = 0; i < h->n_streams; i++)
		stores += h->streams[i]->is_active;
	api_reply(req, 200,
		  json_pack("{s:s, s:b, s:s, s:I, s:I, s:I, s:I, s:I, s:I, s:s}", "mode",
			    h->is_ready ? "normal" : "degraded", "ready", (int)h->is_ready, "books",
			    books[h->mend->state], "regions", regions, "regions_up", regions_up,
			    "stores", stores, "backlog",
			    (json_int_t)(h->is_ready ? ingest_backlog(h->ingest) : 0),
			    "rules_version",
			    (json_int_t)rule_sets_due_version(&h->rule_sets, hq_wall_ms()),
			    "hq_epoch", (json_int_t)h->hq_epoch, "version", TRIB_VERSION));
}

static bool is_admin(const struct hqd *h, const struct http_request *req)
{
	const char *token = http_bearer(req);
	uint8_t hash[sizeof(h->admin_token_hash)];

	if (token == NULL)
		return false;
	crypto_generichash(hash, sizeof(hash), (const uint8_t *)token, strlen(token), NULL, 0);
	return sodium_memcmp(hash, h->admin_token_hash, sizeof(hash)) == 0;
}

/* People read, and change things only by proposals. Whoever could add a person could approve alone. */
static bool is_for_people(const struct route *r)
{
	return strcmp(r->method, "GET") == 0 || r->handler == api_check_books ||
	       r->handler == api_propose || r->handler == api_approve || r->handler == api_reject;
}

static bool decides(const struct route *r)
{
	return strcmp(r->method, "GET") != 0 && !(r->flags & (ROUTE_READS | ROUTE_IN_DOUBT));
}

void api_on_request(void *ctx, struct http_request *req)
{
	struct hqd *h = ctx;
	const char *path = http_path(req);
	const struct route *found = NULL;
	struct http_match m;
	bool is_path = false, is_person, is_known;

	if (monitor_on_request(&h->monitor, req))
		return;
	is_person = users_find(http_bearer(req)) != NULL;
	is_known = is_person || is_admin(h, req);
	http_set_known(req, is_known);
	for (size_t i = 0; routes[i].method != NULL && found == NULL; i++) {
		if (!http_path_match(path, routes[i].pattern, &m))
			continue;
		is_path = true;
		if (strcmp(http_method(req), routes[i].method) == 0)
			found = &routes[i];
	}
	if ((found == NULL || !(found->flags & ROUTE_OPEN)) && !is_known)
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	else if (found == NULL)
		api_reply_error(req, is_path ? CODE_METHOD_NOT_ALLOWED : CODE_NOT_FOUND, NULL,
				NULL);
	else if (is_person && !is_for_people(found))
		api_reply_error(req, CODE_FORBIDDEN, NULL, NULL);
	else if (!(found->flags & ROUTE_WITHOUT_BOOKS) && !h->is_ready)
		api_reply_failed(req, ERR_IO, "the books are not connected");
	else if (decides(found) && !streams_may_decide(h))
		api_put_off(h, req);
	else
		found->handler(h, req, &m);
}
