/* Binds a call's arguments to a statement, runs the statement, and answers with its rows. */
#include <assert.h>
#include <sodium.h>
#include <string.h>

#include "common/io/call/call.h"
#include "common/io/date.h"
#include "common/io/pg/sqltext.h"

#define NOT_FOUND "not_found "

/* ---- binding ---- */

static const struct schema_property *find_argument(const struct route *r, const char *name)
{
	const struct schema_property *p = schema_find(r->path, name);

	if (p == NULL)
		p = schema_find(r->query, name);
	return p != NULL ? p : schema_find(r->body, name);
}

static const char *text_of(struct call *c, const json_t *value)
{
	size_t len;
	char *text;

	if (value == NULL || json_is_null(value) || json_is_string(value))
		return json_string_value(value);
	len = json_dumpb(value, NULL, 0, JSON_COMPACT | JSON_ENCODE_ANY);
	text = call_alloc(c, len + 1);
	(void)json_dumpb(value, text, len, JSON_COMPACT | JSON_ENCODE_ANY);
	return text;
}

static const char *value_of(struct call *c, const char *name, enum schema_format format)
{
	const uint8_t *account = format == SCHEMA_ACCOUNT ? call_account(c, name) : NULL;
	const size_t hex_bytes = 2 * ACCOUNT_ID_BYTES + 1;

	if (account != NULL)
		return sodium_bin2hex(call_alloc(c, hex_bytes), hex_bytes, account,
				      ACCOUNT_ID_BYTES);
	if (format == SCHEMA_MONTH && call_text(c, name) != NULL) {
		char *day = call_alloc(c, DATE_TEXT_BYTES);

		date_format(call_day(c, name, 0), day);
		return day;
	}
	return text_of(c, call_json(c, name));
}

bool call_bind(struct call *c, struct statement s, struct bound_statement *ret)
{
	struct bound_statement bound = { .sql = s.sql };

	for (const char *const *name = s.parameters; *name != NULL; name++) {
		const struct schema_property *p = find_argument(c->route, *name);

		assert(bound.n_values < CALL_MAX_PARAMETERS);
		if (strcmp(*name, "request_body") == 0) {
			bound.values[bound.n_values++] = text_of(c, c->body);
		} else if (p != NULL || call_has(c, *name)) {
			bound.values[bound.n_values++] =
				value_of(c, *name, p != NULL ? p->schema->format : SCHEMA_PLAIN);
		} else {
			char message[BODY_DETAIL_BYTES];

			body_format(message, "nothing supplies the parameter @%s", *name);
			c->errors->failed(c->req, ERR_INVALID, message);
			return false;
		}
	}
	*ret = bound;
	return true;
}

/* ---- running ---- */

static const char *last_of_path(const struct route *r)
{
	const char *name = NULL;

	for (const struct schema_property *p = r->path->properties; p->name != NULL; p++)
		name = p->name;
	return name;
}

static const char *error_of(const PGresult *rows)
{
	int column = PQfnumber(rows, "error");

	return column >= 0 && PQntuples(rows) > 0 && !pg_null(rows, 0, column) ?
		       pg_text(rows, 0, column) :
		       NULL;
}

static void on_result(void *call, int err, const PGresult *rows, const char *message)
{
	struct call *c = call;
	call_step *next = c->next;
	const char *error = err == 0 ? error_of(rows) : NULL;

	c->next = NULL;
	if (c->after_query != NULL)
		c->after_query(c);
	if (err != 0)
		c->errors->failed(c->req, err, message);
	else if (c->needs_row && PQntuples(rows) == 0)
		api_reply_error(c->req, CODE_NOT_FOUND, last_of_path(c->route), NULL);
	else if (error == NULL)
		next(c, rows);
	else if (strncmp(error, NOT_FOUND, strlen(NOT_FOUND)) == 0)
		api_reply_error(c->req, CODE_NOT_FOUND, error + strlen(NOT_FOUND), NULL);
	else
		c->errors->refused(c->req, error);
}

static void run(struct call *c, call_connection *via, struct statement s, bool needs_row,
		call_step *next)
{
	struct bound_statement bound;

	assert(c->next == NULL);
	if (!call_bind(c, s, &bound))
		return;
	c->next = next;
	c->needs_row = needs_row;
	via(c, &bound, on_result);
}

void call_query(struct call *c, call_connection *via, struct statement s, call_step *next)
{
	run(c, via, s, false, next);
}

void call_query_row(struct call *c, call_connection *via, struct statement s, call_step *next)
{
	run(c, via, s, true, next);
}

void call_run_for_row(struct call *c)
{
	call_query_row(c, c->route->connection, c->route->statement, call_reply_row);
}

void call_run_for_page(struct call *c)
{
	call_query(c, c->route->connection, c->route->statement, call_reply_page);
}

/* ---- answering ---- */

void call_reply_row(struct call *c, const PGresult *rows)
{
	/* Under another name, a refusal would be answered as a success. */
	if (PQnfields(rows) > 1 && PQfnumber(rows, "error") != 1)
		c->errors->failed(c->req, ERR_INVALID, "the second column is not named error");
	else
		http_reply(c->req, c->route->status, pg_text(rows, 0, 0),
			   (size_t)PQgetlength(rows, 0, 0));
}

json_t *call_list_of(struct call *c, const PGresult *rows, call_item *item)
{
	json_t *items = json_array();

	for (int i = 0; i < PQntuples(rows); i++) {
		if (json_array_append_new(items, item(c, rows, i)) < 0) {
			json_decref(items);
			return NULL;
		}
	}
	return json_pack("{s:o, s:o}", "items", items, "as_of", api_time(call_int(c, "now_ms")));
}

json_t *call_page_of(struct call *c, const PGresult *rows, call_item *item)
{
	int n = PQntuples(rows);
	bool is_full = n > 0 && n == call_int(c, "limit");
	json_t *page = call_list_of(c, rows, item);

	(void)json_object_set_new(page, "next",
				  is_full ? json_string(pg_text(rows, n - 1, 0)) : json_null());
	return page;
}

static json_t *written_item(struct call *c, const PGresult *rows, int row)
{
	(void)c;
	return json_loads(pg_text(rows, row, 1), 0, NULL);
}

void call_reply_page(struct call *c, const PGresult *rows)
{
	call_reply(c, call_page_of(c, rows, written_item));
}
