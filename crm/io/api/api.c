#include "crm/io/api/api.h"

#include <sodium.h>
#include <string.h>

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

json_t *api_written(const PGresult *rows)
{
	return json_loads(pg_text(rows, 0, 0), 0, NULL);
}

static const char *header_or_empty(const struct http_request *req, const char *name)
{
	return http_header(req, name) != NULL ? http_header(req, name) : "";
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

void via_reader(struct call *c, const struct bound_statement *s, db_callback done)
{
	db_query(c->d->reader, s->sql, s->n_values, s->values, done, c);
}

static void on_reply(struct http_request *req, int status, const char *body, size_t len)
{
	struct call *c = http_data(req);

	(void)status;
	(void)body;
	(void)len;
	call_release(c, c->d->loop);
}

static void start_call(struct crmd *d, struct http_request *req, const struct route *r)
{
	static const struct call_errors own_errors = { api_reply_failed, api_refuse };
	struct call *c = call_create(req, r, &own_errors, header_or_empty(req, CRM_USER_HEADER),
				     header_or_empty(req, CRM_REGIONS_HEADER));

	c->d = d;
	http_set_data(req, c);
	http_watch_reply(req, on_reply);
	if (call_check(c))
		r->handler(c);
}

void api_on_request(void *ctx, struct http_request *req)
{
	struct crmd *d = ctx;
	enum code why_not;
	const struct route *r = route_find(d->routes, req, &why_not);

	if (monitor_on_request(&d->monitor, req))
		return;
	http_set_known(req, is_from_hq(d, req));
	if (!is_from_hq(d, req))
		api_reply_error(req, CODE_UNAUTHORIZED, NULL, NULL);
	else if (r == NULL)
		api_reply_error(req, CODE_NOT_FOUND, NULL, NULL);
	else if (instance_trouble() != NULL && strcmp(r->pattern, "/v1/doctor") != 0)
		api_refuse(req, "crm_unavailable");
	else
		start_call(d, req, r);
}
