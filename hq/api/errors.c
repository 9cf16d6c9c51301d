#include "hq/api/errors.h"

#include <assert.h>
#include <string.h>
#include <strings.h>

#include "hq/api/api.h"

#define X(name, status, code, zh, en) [name] = { #name, status, code, zh, en },
static const struct error_row {
	const char *name;
	int status;
	const char *code, *zh, *en;
} errors[] = { HQ_ERRORS(X) };
#undef X

#define X(name, status, code, zh, en)                                                   \
	static_assert(status == 401 || status == 403 || status == 409 || status == 503, \
		      "reply() must know the error type of each status");
HQ_ERRORS(X)
#undef X

/* Takes facts, which may be NULL. */
static void reply(struct http_request *req, const struct error_row *e, const char *zh,
		  const char *en, json_t *facts)
{
	bool is_retryable = e->status == 503;
	const char *type = is_retryable ? "unavailable_error" : "conflict_error";

	assert(e->code != NULL);
	if (e->status == 401) {
		api_reply_unknown(req, e->code, zh, en);
	} else if (e->status == 403) {
		api_reply_forbidden(req, e->code, zh, en);
	} else {
		json_t *body = api_own_error(req, type, e->code, zh, en, is_retryable);

		(void)json_object_update(json_object_get(body, "error"), facts);
		api_reply(req, e->status, body);
	}
	json_decref(facts);
}

void api_refuse(struct http_request *req, enum hq_error error)
{
	reply(req, &errors[error], errors[error].zh, errors[error].en, NULL);
}

static const char *fill(struct sqltext *t, const char *text, const char *argument)
{
	for (const char *slot; (slot = strstr(text, "{}")) != NULL; text = slot + 2)
		sqltext_addf(t, "%.*s%s", (int)(slot - text), text, argument);
	sqltext_add(t, text);
	return t->data;
}

void api_refuse_with(struct http_request *req, enum hq_error error, const char *argument)
{
	api_refuse_with_facts(req, error, argument, NULL);
}

void api_refuse_with_facts(struct http_request *req, enum hq_error error, const char *argument,
			   json_t *facts)
{
	const struct error_row *e = &errors[error];
	struct sqltext zh = { 0 }, en = { 0 };

	reply(req, e, fill(&zh, e->zh, argument), fill(&en, e->en, argument), facts);
	sqltext_finish(&zh);
	sqltext_finish(&en);
}

void api_refuse_by_name(struct http_request *req, const char *name)
{
	for (size_t i = HQ_ERROR_NONE + 1; i < sizeof(errors) / sizeof(errors[0]); i++) {
		if (strcasecmp(errors[i].name + strlen("HQ_ERROR_"), name) == 0) {
			api_refuse(req, (enum hq_error)i);
			return;
		}
	}
	api_reply_failed(req, ERR_INVALID, name);
}
