#include "common/io/http/api_request.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/http/api_error.h"

bool api_check_id(struct http_request *req, const char *text)
{
	size_t n = strspn(text, "0123456789");

	if (n > 0 && n <= 18 && text[n] == '\0')
		return true;
	api_reply_error(req, CODE_BAD_VALUE, "id", NULL);
	return false;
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
