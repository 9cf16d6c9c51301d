#include "hq/io/api/api.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/ledger/entry.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "hq/io/archive/archive.h"
#include "hq/io/api/routes.h"
#include "hq/io/clock.h"
#include "hq/io/streams.h"

#define SEARCH_MAX_BYTES 256

struct api_call *api_call_create(struct hqd *h, struct http_request *req)
{
	struct api_call *c = xcalloc(1, sizeof(*c));

	c->h = h;
	c->req = req;
	return c;
}

void api_reply_failed(struct http_request *req, int err, const char *message)
{
	struct log_value v;

	log_event(LOG_LEVEL_ERROR, "api_failed", "path=%s err=%d why=%s", http_path(req), err,
		  log_quote(&v, message));
	if (message != NULL && strstr(message, ARCHIVE_FAILED) != NULL)
		api_refuse(req, HQ_ERROR_ARCHIVE_UNAVAILABLE);
	else if (err == ERR_AGAIN)
		api_refuse(req, HQ_ERROR_DATABASE_BUSY);
	else if (err == ERR_IO)
		api_refuse(req, HQ_ERROR_DATABASE_UNAVAILABLE);
	else
		api_reply_error(req, CODE_INTERNAL, NULL, NULL);
}

bool api_check_row(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
	return err == 0 && PQntuples(rows) > 0;
}

const char *api_body_reason(struct json_body *b)
{
	return body_text(&b->top, "reason", BODY_REQUIRED, &(struct body_text){ 1, 200, BODY_ANY });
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
		api_reply(req, 200,
			  json_pack("{s:o, s:o}", "items", items, "as_of", api_time(hq_wall_ms())));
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

static bool read_limit(struct http_request *req, bool is_cursor_valid, struct api_page *ret)
{
	int64_t limit = api_query_number(req, "limit", 1, API_PAGE_MAX, API_PAGE_MAX);

	if (!is_cursor_valid || limit < 0) {
		api_reply_error(req, CODE_BAD_VALUE, is_cursor_valid ? "limit" : "cursor", NULL);
		return false;
	}
	snprintf(ret->limit, sizeof(ret->limit), "%lld", (long long)limit);
	return true;
}

bool api_read_page(struct http_request *req, struct api_page *ret)
{
	int64_t cursor = api_query_number(req, "cursor", 0, INT64_MAX, 0);

	if (!read_limit(req, cursor >= 0, ret))
		return false;
	snprintf(ret->cursor, sizeof(ret->cursor), "%lld", (long long)cursor);
	return true;
}

bool api_read_store_page(struct http_request *req, struct api_page *ret)
{
	const char *cursor = http_query(req, "cursor");

	if (!read_limit(req, cursor == NULL || store_code_is_valid(cursor), ret))
		return false;
	snprintf(ret->cursor, sizeof(ret->cursor), "%s", cursor != NULL ? cursor : "");
	return true;
}

bool api_check_store_filters(struct http_request *req)
{
	const char *search = http_query(req, "search"), *attention = http_query(req, "attention");

	if (search != NULL && !text_is_valid(search, SEARCH_MAX_BYTES))
		api_reply_error(req, CODE_BAD_VALUE, "search", NULL);
	else if (attention != NULL && strcmp(attention, "true") != 0)
		api_reply_error(req, CODE_BAD_VALUE, "attention", NULL);
	else
		return true;
	return false;
}

static json_t *written_item(const PGresult *rows, int row)
{
	return json_loads(pg_text(rows, row, 1), 0, NULL);
}

void api_reply_page(void *req, int err, const PGresult *rows, const char *message)
{
	api_reply_page_of(req, err, rows, message, written_item);
}

json_t *api_page_of(struct http_request *req, const PGresult *rows,
		    json_t *(*item)(const PGresult *rows, int row))
{
	int n = PQntuples(rows);
	bool is_full = n == api_query_number(req, "limit", 1, API_PAGE_MAX, API_PAGE_MAX);
	json_t *items = json_array();

	for (int i = 0; i < n; i++)
		api_items_add(&items, item(rows, i));
	return json_pack("{s:o, s:s?, s:o}", "items", items, "next",
			 is_full ? pg_text(rows, n - 1, 0) : NULL, "as_of", api_time(hq_wall_ms()));
}

void api_reply_page_of(struct http_request *req, int err, const PGresult *rows, const char *message,
		       json_t *(*item)(const PGresult *rows, int row))
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else
		api_reply(req, 200, api_page_of(req, rows, item));
}

/* ---- calls that need no token ---- */

void api_show_version(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	(void)m;
	api_reply(req, 200,
		  json_pack("{s:s, s:s}", "version", TRIB_VERSION, "chain", h->chain_name));
}

void api_show_health(struct hqd *h, struct http_request *req, const struct http_match *m)
{
	static const char *const books[] = { "verified", "asking", "recovering", "going_on" };
	const char *unready = h->is_standby ? "standby" : "degraded";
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
			    h->is_ready ? "normal" : unready, "ready", (int)h->is_ready, "books",
			    books[h->recovery->state], "regions", regions, "regions_up", regions_up,
			    "stores", stores, "backlog",
			    (json_int_t)(h->is_ready ? ingest_backlog(h->ingest) : 0),
			    "rules_version",
			    (json_int_t)rule_sets_due_version(&h->rule_sets, hq_wall_ms()),
			    "hq_epoch", (json_int_t)h->hq_epoch, "version", TRIB_VERSION));
}
