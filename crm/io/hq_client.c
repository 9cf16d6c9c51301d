#include "crm/io/hq_client.h"

#include <sodium.h>
#include <stdlib.h>
#include <string.h>

#define TIMEOUT_MS 60000
#define PROBE_TIMEOUT_MS 5000
#define ANSWER_MAX_BYTES (4 << 20)

void hq_client_call_within(struct crmd *d, const char *method, const char *path, json_t *body,
			   long timeout_ms, http_done *done, void *ctx)
{
	char token[2 * CRM_SECRET_BYTES + 1], authorization[128], origin[96], url[512];
	char *text = body != NULL ? json_dumps(body, JSON_COMPACT) : NULL;
	const char *const headers[] = { authorization, "Content-Type: application/json", NULL };
	struct endpoint hq;

	config_endpoint(d->config, "crm", "hq", &hq);
	http_format_url(origin, sizeof(origin), "http", hq.host, hq.port);
	snprintf(url, sizeof(url), "%s%s", origin, path);
	sodium_bin2hex(token, sizeof(token), d->credentials.token, CRM_SECRET_BYTES);
	snprintf(authorization, sizeof(authorization), "Authorization: Bearer %s", token);
	http_client_call(d->client,
			 &(struct http_call){ .method = method,
					      .url = url,
					      .headers = headers,
					      .body = text,
					      .body_len = text != NULL ? strlen(text) : 0,
					      .timeout_ms = timeout_ms,
					      .max_bytes = ANSWER_MAX_BYTES,
					      .is_local = true },
			 done, ctx);
	free(text);
	json_decref(body);
}

void hq_client_call(struct crmd *d, const char *method, const char *path, json_t *body,
		    http_done *done, void *ctx)
{
	hq_client_call_within(d, method, path, body, TIMEOUT_MS, done, ctx);
}

void hq_client_probe(struct crmd *d, http_done *done, void *ctx)
{
	hq_client_call_within(d, "GET", "/readyz", NULL, PROBE_TIMEOUT_MS, done, ctx);
}

const char *hq_client_why(const struct http_result *r, char *ret, size_t cap)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);
	const char *message;

	if (json_unpack(answer, "{s:{s:{s:s}}}", "error", "message", "en", &message) != 0)
		message = r->outcome == HTTP_ANSWERED ? "Another program has answered" : r->error;
	snprintf(ret, cap, "%s", message);
	json_decref(answer);
	return ret;
}
