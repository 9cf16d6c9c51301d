/* POST /v1/hq-calls: sends a counter's call to HQ's API, with the number of the employee who is signed in, and returns
 * HQ's answer. HQ decides which calls and rights there are: see hq/api/counter_calls.h. */
#include <stdlib.h>
#include <string.h>

#include "common/io/console/console.h"
#include "common/io/counter_call.h"
#include "common/io/xalloc.h"
#include "store-agent/io/api/routes.h"
#include "store-agent/io/clock.h"
#include "store-agent/io/members/member_call.h"

struct hq_call {
	struct member_call call; /* first, so that on_answer() can cast it */
	struct http_request *http;
};

#define POLL_PAUSE_MS 1000

static unsigned n_open;
static uint64_t next_poll_ms;

/* HQ sends a status without a body if the call has not reached its gate, or if the answer is too long. */
static void answer_without_body(struct store *s, struct http_request *http, int status)
{
	if (status == code_status(CODE_RATE_LIMITED))
		answer_error(s, http, CODE_RATE_LIMITED, NULL, NULL);
	else if (status == code_status(CODE_TOO_LARGE))
		answer_error_detail(s, http, CODE_TOO_LARGE, NULL, "总部的应答超过 64 KiB",
				    "HQ's answer has more than 64 KiB");
	else
		answer_error(s, http, CODE_HQ_UNREACHABLE, NULL, NULL);
}

static void on_answer(struct member_call *call, const Trib__V1__MemberAnswer *a)
{
	struct hq_call *c = (struct hq_call *)call;

	if (a != NULL && a->body != NULL && a->status >= 200 && a->status <= 599) {
		answer_headers(call->store, c->http);
		http_reply(c->http, (int)a->status, a->body, strlen(a->body));
	} else {
		answer_without_body(call->store, c->http, a != NULL ? (int)a->status : 0);
	}
	n_open--;
	free(c);
}

/* What idle lanes fetch, such as pictures, must leave most of the store's calls to its cashiers. */
static bool take_turn(const struct call *call)
{
	if (console_is_active(call->http))
		return n_open < COUNTER_CALLS_OPEN_MAX;
	if (n_open > 0 || clock_monotonic_ms() < next_poll_ms)
		return false;
	next_poll_ms = clock_monotonic_ms() + POLL_PAUSE_MS;
	return true;
}

static void send_call(struct call *call, Trib__V1__CounterCall *m)
{
	Trib__V1__MemberAsk ask = TRIB__V1__MEMBER_ASK__INIT;
	struct hq_call *c;

	/* HQ would refuse a fifth one too. But until then it would take the place of a search for a member. */
	if (!take_turn(call)) {
		answer_error(call->store, call->http, CODE_RATE_LIMITED, NULL, NULL);
		return;
	}
	n_open++;
	c = xmalloc(sizeof(*c));
	*c = (struct hq_call){ { .done = on_answer, .store = call->store }, call->http };
	ask.call = m;
	if (!member_call_start(&c->call, &ask, COUNTER_CALL_WAIT_MS))
		on_answer(&c->call, NULL);
}

/* Returns the field as JSON text, which the caller frees. NULL: it is absent, or no object. */
static char *read_body(struct body_scope *top)
{
	const json_t *body = body_raw(top, "body", BODY_OPTIONAL);
	char *text = json_is_object(body) ? xcheck(json_dumps(body, JSON_COMPACT)) : NULL;

	if (body != NULL && (text == NULL || strlen(text) > COUNTER_CALL_BODY_MAX_BYTES))
		BODY_REFUSEF(top, "body", CODE_BAD_VALUE, "须为不超过 %d 字节的对象",
			     "must be an object of at most %d bytes", COUNTER_CALL_BODY_MAX_BYTES);
	return text;
}

static char *read_text(struct body_scope *top, const char *name, enum body_need need, size_t max)
{
	return (char *)(uintptr_t)body_text(top, name, need,
					    &(struct body_text){ 1, max, BODY_PRINTABLE });
}

void handle_hq_call(struct call *call)
{
	Trib__V1__CounterCall m = TRIB__V1__COUNTER_CALL__INIT;
	struct json_body b;
	int method;

	call_open_body(call, &b);
	method = body_word(&b.top, "method", BODY_REQUIRED, counter_call_methods());
	m.path = read_text(&b.top, "path", BODY_REQUIRED, COUNTER_CALL_PATH_MAX);
	if (m.path != NULL && strncmp(m.path, "/v1/", 4) != 0)
		body_refuse(&b.top, "path", CODE_BAD_VALUE, "须以 /v1/ 开头",
			    "must begin with /v1/");
	m.key = read_text(&b.top, "key", BODY_OPTIONAL, COUNTER_CALL_KEY_MAX);
	m.body = read_body(&b.top);
	if (!call_body_failed(call, &b)) {
		m.method = (char *)(uintptr_t)counter_call_methods()[method];
		m.staff = call->who.staff;
		send_call(call, &m);
	}
	free(m.body);
	body_finish(&b);
}
