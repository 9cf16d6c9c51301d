/* POST /v1/pair: a till turns its pairing code into a token; routes.c calls it. */
#include <stdio.h>

#include "common/io/log.h"
#include "store-agent/io/api/answer.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/turn/store.h"

static void answer_failed(struct call *call, int r)
{
	journal_rollback(call->store->journal);
	if (r == ERR_NOT_FOUND)
		answer_error_detail(call->store, call->http, CODE_UNAUTHORIZED, "code",
				    "the pairing code is unknown, used or expired");
	else if (r == ERR_AGAIN)
		answer_error(call->store, call->http, CODE_RATE_LIMITED, NULL, NULL);
	else
		answer_error(call->store, call->http, CODE_DISK_LOW, NULL, NULL);
}

void handle_pair(struct call *call)
{
	static const struct body_text bounds = { 1, PAIRING_CODE_BYTES - 1, BODY_PRINTABLE };
	struct store *s = call->store;
	struct json_writer *w = &s->api->text;
	char token[LANE_TOKEN_BYTES], code[PAIRING_CODE_BYTES] = "";
	const char *text;
	struct json_body b;
	uint32_t lane;
	size_t len;
	int r;

	text = http_body(call->http, &len);
	body_init(&b, text, len);
	text = body_text(&b.top, "code", BODY_REQUIRED, &bounds);
	if (text != NULL)
		snprintf(code, sizeof(code), "%s", text);
	if (call_body_failed(call, &b)) {
		body_finish(&b);
		return;
	}
	body_finish(&b);
	turn_end(s);
	r = lanes_pair(&s->api->lanes, s->journal, code, http_peer(call->http), store_time_ms(s),
		       clock_monotonic_ms(), &lane, token);
	if (r < 0) {
		answer_failed(call, r);
		return;
	}
	if (!call_commit(call))
		return;
	lanes_load(&s->api->lanes, s->journal);
	log_event(LOG_LEVEL_NOTICE, "lane_paired", "lane=%u peer=%s", (unsigned)lane,
		  http_peer(call->http));
	writer_clear(w);
	writer_raw(w, "{");
	writer_key_int(w, "lane", lane);
	writer_key_string(w, "token", token);
	writer_raw(w, "}");
	answer_text(s, call->http, 201, w);
}
