#include "hq/api/finance/files.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sandbox/sandbox.h"
#include "hq/api/routes.h"
#include "hq/io/db/exception.h"
#include "hq/io/finance/conversion.h"
#include "hq/io/db/exception.sql.h"

#define OUTPUT_MAX_BYTES ((size_t)128 << 20)
#define REFUSAL_MAX_BYTES 65536

static void reply_refusal(struct http_request *req, const json_t *why)
{
	const char *zh = json_string_value(json_object_get(why, "zh"));
	const char *en = json_string_value(json_object_get(why, "en"));
	const char *param = json_string_value(json_object_get(why, "param"));
	json_int_t code = json_integer_value(json_object_get(why, "code"));

	if (zh != NULL && en != NULL)
		api_reply(req, 400,
			  api_own_error(req, "invalid_request_error", "file_refused", zh, en,
					false));
	else
		api_reply_error(req,
				code == CODE_BAD_JSON || code == CODE_MISSING_FIELD ||
						code == CODE_UNKNOWN_FIELD ?
					(enum code)code :
					CODE_BAD_VALUE,
				param, json_incref(json_object_get(why, "facts")));
}

static void report_killed(struct call *c)
{
	const char *values[] = { api_who(c->req), conversion_file(c->route->pattern) };

	db_query(c->h->db, report_killed_parser_sql, 2, values, exception_on_written, NULL);
	api_refuse(c->req, HQ_ERROR_FILE_UNSAFE);
}

static void on_converted(void *call, enum sandbox_end end, char *output, size_t len)
{
	char mark = len > 0 ? output[len - 1] : '\0';
	struct call *c = call;

	if (mark == CONVERSION_DONE) {
		http_reply_take(c->req, 200, output, len);
		return;
	}
	if (end != SANDBOX_DONE)
		log_event(LOG_LEVEL_WARNING, "conversion_stopped", "user=%s", api_who(c->req));
	if (mark == CONVERSION_REFUSED && len <= REFUSAL_MAX_BYTES) {
		json_t *why = json_loadb(output, len, 0, NULL);

		reply_refusal(c->req, why);
		json_decref(why);
	} else if (end == SANDBOX_KILLED) {
		report_killed(c);
	} else {
		api_refuse(c->req,
			   end == SANDBOX_FAILED ? HQ_ERROR_NO_SANDBOX : HQ_ERROR_FILE_TOO_LARGE);
	}
	free(output);
}

void api_convert(struct call *call, const char *more)
{
	size_t len;
	const char *body = http_body(call->req, &len);
	const struct sandbox_job job = {
		.task = call->route->pattern,
		.input = { { (void *)(uintptr_t)body, len + 1 },
			   { (void *)(uintptr_t)more, strlen(more) } },
		.output_max_bytes = OUTPUT_MAX_BYTES,
		.done = on_converted,
		.ctx = call,
	};
	int r = sandbox_start(call->h->loop, &job);

	if (r == ERR_AGAIN)
		api_reply_error(call->req, CODE_RATE_LIMITED, NULL, NULL);
	else if (r < 0)
		api_refuse(call->req, HQ_ERROR_NO_SANDBOX);
}

void call_convert_file(struct call *c)
{
	api_convert(c, "");
}
