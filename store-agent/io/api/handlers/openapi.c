/* GET /v1/openapi.json: the API's contract; routes.c calls it. */
#include "common/io/http/http_server.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/routes.h"

/* The contract that the build has merged from api/till/. */
static const unsigned char contract[] = {
#include "openapi.json.h"
};

void handle_openapi(struct call *call)
{
	answer_headers(call->store, call->http);
	http_reply(call->http, 200, (const char *)contract, sizeof(contract));
}
