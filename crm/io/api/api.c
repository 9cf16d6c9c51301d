#include "crm/io/api/api.h"

#include <sodium.h>
#include <string.h>

#include "common/core/ids.h"
#include "common/io/http/crm_headers.h"
#include "common/io/log.h"
#include "crm/io/api/errors.h"
#include "crm/io/api/routes.h"
#include "crm/io/instance.h"

#define X(code, status, zh, en) { code, status, zh, en },
static const struct error_row {
	const char *code;
	int status;
	const char *zh, *en;
} errors[] = { CRM_ERRORS(X){ 0 } };
#undef X

static const char *type_of(int status)
{
	if (status == 400)
		return "invalid_request_error";
	if (status == 401)
		return "authentication_error";
	if (status == 404 || status == 410)
		return "not_found_error";
	return status == 503 ? "unavailable_error" : "conflict_error";
}

void api_refuse(struct http_request *req, const char *error)
{
	size_t len = strcspn(error, " ");
	const char *subject = error[len] == ' ' ? error + len + 1 : NULL;
	const struct error_row *e = errors;
	json_t *zh, *en;

	while (e->code != NULL && (strlen(e->code) != len || strncmp(e->code, error, len) != 0))
		e++;
	if (e->code == NULL) {
		api_reply_failed(req, ERR_INVALID, error);
		return;
	}
	zh = subject != NULL ? json_sprintf("%s：%s", subject, e->zh) : json_string(e->zh);
	en = subject != NULL ? json_sprintf("%s: %s", subject, e->en) : json_string(e->en);
	api_reply(req, e->status,
		  api_own_error(req, type_of(e->status), e->code, json_string_value(zh),
				json_string_value(en), e->status == 503));
	json_decref(zh);
	json_decref(en);
}

bool api_check_account(struct http_request *req, const char *text, char ret[ACCOUNT_HEX_BYTES])
{
	uint8_t id[ACCOUNT_ID_BYTES];

	if (account_parse(text, id) < 0) {
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
		return false;
	}
	sodium_bin2hex(ret, ACCOUNT_HEX_BYTES, id, sizeof(id));
	return true;
}

void api_reply_failed(struct http_request *req, int err, const char *message)
{
	char first_line[LOG_VALUE_BYTES]; /* PostgreSQL's further lines may quote a row */
	struct log_value v;

	snprintf(first_line, sizeof(first_line), "%.*s", (int)strcspn(message, "\n"), message);
	log_event(LOG_LEVEL_ERROR, "api_failed", "path=%s err=%d why=%s", http_path(req), err,
		  log_quote(&v, first_line));
	if (err == ERR_IO)
		api_refuse(req, "crm_unavailable");
	else
		api_reply_error(req, CODE_INTERNAL, NULL, NULL);
}

bool api_check_written(struct http_request *req, int err, const PGresult *rows, const char *message)
{
	if (err != 0)
		api_reply_failed(req, err, message);
	else if (PQntuples(rows) == 0)
		api_reply_error(req, CODE_NOT_FOUND, "id", NULL);
	else if (PQnfields(rows) > 1 && !pg_null(rows, 0, 1))
		api_refuse(req, pg_text(rows, 0, 1));
	else
		return true;
	return false;
}

void api_reply_written(void *req, int err, const PGresult *rows, const char *message)
{
	if (api_check_written(req, err, rows, message))
		http_reply(req, 200, pg_text(rows, 0, 0), (size_t)PQgetlength(rows, 0, 0));
}

void api_answer(struct crmd *d, struct http_request *req, const char *sql, int n_params,
		const char *const *values)
{
	db_query(d->reader, sql, n_params, values, api_reply_written, req);
}

static const char *header_or_empty(const struct http_request *req, const char *name)
{
	return http_header(req, name) != NULL ? http_header(req, name) : "";
}

const char *api_who(const struct http_request *req)
{
	return header_or_empty(req, CRM_USER_HEADER);
}

const char *api_regions(const struct http_request *req)
{
	return header_or_empty(req, CRM_REGIONS_HEADER);
}

static bool is_from_hq(const struct crmd *d, const struct http_request *req)
{
	const char *text = http_bearer(req);
	uint8_t key[CRM_SECRET_BYTES];
	size_t len = 0;

	return text != NULL &&
	       sodium_hex2bin(key, sizeof(key), text, strlen(text), NULL, &len, NULL) == 0 &&
	       len == sizeof(key) && sodium_memcmp(key, d->credentials.key, sizeof(key)) == 0;
}

/* PostgreSQL would raise an error for an argument that is not UTF-8. */
static bool is_match(const struct route *r, const struct http_request *req, struct http_match *ret)
{
	bool matches;

	memset(ret, 0, sizeof(*ret));
	matches = strcmp(r->method, http_method(req)) == 0 &&
		  http_path_match(http_path(req), r->pattern, ret);
	for (size_t i = 0; matches && i < HTTP_MATCH_MAX; i++) {
		json_t *text = json_string(ret->arg[i]);

		matches = text != NULL;
		json_decref(text);
	}
	return matches;
}

void api_on_request(void *ctx, struct http_request *req)
{
	struct crmd *d = ctx;
	const struct route *r = d->routes;
	struct http_match m;

	if (monitor_on_request(&d->monitor, req))
		return;
	while (r->method != NULL && !is_match(r, req, &m))
		r++;
	http_set_known(req, is_from_hq(d, req));
	if (!is_from_hq(d, req))
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	else if (r->method == NULL)
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
	else if (instance_trouble() != NULL && r->handler != api_examine)
		api_refuse(req, "crm_unavailable");
	else
		r->handler(d, req, &m);
}
