#include "hq/api/counter_calls.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/client/http_client.h"
#include "common/io/counter_call.h"
#include "common/io/http/json_body.h"
#include "common/io/xalloc.h"
#include "hq/io/clock.h"
#include "hq/api/counter_calls.sql.h"

#define PER_MINUTE_MAX 120 /* of one host */
#define MINUTE_MS 60000
#define ALL_OPEN_MAX 256 /* of all hosts; each takes one of the listener's 1,024 connections */
#define ANSWER_MAX_BYTES (64 << 10)
#define TICKET_HEADER "Trib-Counter-Ticket"
#define TICKET_BYTES 32

struct counter_call {
	LIST_ENTRY(counter_call) in_open;
	struct hqd *h;
	struct hq_stream *from;
	const Trib__V1__CounterCall *m; /* borrowed until done() */
	counter_answered *done;
	void *ctx;
	PGresult *rights; /* owned; a row for each right of the employee */
	char ticket[2 * TICKET_BYTES + 1];
};

static LIST_HEAD(, counter_call) open_calls;

/* ---- for the gate ---- */

bool counter_calls_has_ticket(const struct http_request *req)
{
	return http_header(req, TICKET_HEADER) != NULL;
}

static const struct counter_call *find(const struct http_request *req)
{
	const char *ticket = http_header(req, TICKET_HEADER);
	const struct counter_call *c;

	if (ticket == NULL || strlen(ticket) != 2 * TICKET_BYTES)
		return NULL;
	LIST_FOREACH(c, &open_calls, in_open)
	{
		if (sodium_memcmp(ticket, c->ticket, 2 * TICKET_BYTES) == 0)
			return c->from->is_active ? c : NULL;
	}
	return NULL;
}

bool counter_calls_identify(const struct http_request *req, char ret_store[STORE_CODE_MAX],
			    char ret_staff[STAFF_NO_MAX + 1])
{
	const struct counter_call *c = find(req);

	if (c == NULL)
		return false;
	strcpy(ret_store, c->from->code);
	strcpy(ret_staff, c->m->staff);
	return true;
}

bool counter_calls_has_right(const struct http_request *req, const char *right)
{
	const struct counter_call *c = find(req);

	for (int i = 0; c != NULL && i < PQntuples(c->rights); i++) {
		if (strcmp(pg_text(c->rights, i, 0), right) == 0)
			return true;
	}
	return false;
}

/* ---- one call ---- */

/* Frees c. */
static void end(struct counter_call *c, int status, const char *body)
{
	LIST_REMOVE(c, in_open);
	c->done(c->ctx, status, body);
	PQclear(c->rights);
	free(c);
}

static void on_answered(void *call, const struct http_result *r)
{
	if (r->is_cut)
		end(call, code_status(CODE_TOO_LARGE), NULL);
	else
		end(call, r->outcome == HTTP_ANSWERED ? (int)r->status : 0, r->body);
}

static void on_rights(void *call, int err, const PGresult *rows, const char *message)
{
	struct counter_call *c = call;
	const Trib__V1__CounterCall *m = c->m;
	char origin[96], url[sizeof(origin) + COUNTER_CALL_PATH_MAX], ticket[128], key[128];

	(void)message;
	if (err != 0 || c->h->is_stopping) {
		end(c, 0, NULL);
		return;
	}
	c->rights = pg_copy(rows);
	http_format_url(origin, sizeof(origin), "http", c->h->http_listen,
			http_server_port(c->h->http));
	snprintf(url, sizeof(url), "%s%s", origin, m->path);
	snprintf(ticket, sizeof(ticket), TICKET_HEADER ": %s", c->ticket);
	snprintf(key, sizeof(key), "Idempotency-Key: %s", m->key != NULL ? m->key : "");
	http_client_call(
		c->h->client,
		&(struct http_call){
			.method = m->method,
			.url = url,
			.headers = (const char *const[]){ "Content-Type: application/json", ticket,
							  m->key != NULL ? key : NULL, NULL },
			.body = m->body,
			.body_len = m->body != NULL ? strlen(m->body) : 0,
			.timeout_ms = COUNTER_CALL_WAIT_MS,
			.max_bytes = ANSWER_MAX_BYTES,
			.is_local = true,
			.is_once = true },
		on_answered, c);
}

static bool is_text(const char *text, size_t max, enum body_charset charset)
{
	size_t len = strlen(text);

	return len > 0 && len <= max && body_is_in_charset(text, len, charset);
}

static bool is_method(const char *text)
{
	const char *const *method = counter_call_methods();

	while (*method != NULL && strcmp(*method, text) != 0)
		method++;
	return *method != NULL;
}

/* A modified host may send any bytes, and these texts go into a request's first line and headers. The path's prefix
 * also ends the URL's host, and excludes the pages that a local caller may read without a token, such as /metrics. */
static bool is_sound(const Trib__V1__CounterCall *m)
{
	return is_method(m->method) && strncmp(m->path, "/v1/", 4) == 0 &&
	       is_text(m->path, COUNTER_CALL_PATH_MAX, BODY_PRINTABLE) &&
	       is_text(m->staff, STAFF_NO_MAX, BODY_DIGITS) &&
	       (m->key == NULL || is_text(m->key, COUNTER_CALL_KEY_MAX, BODY_PRINTABLE)) &&
	       (m->body == NULL || strlen(m->body) <= COUNTER_CALL_BODY_MAX_BYTES);
}

/* CC4 Whether the host may start another call, which then counts in its minute. */
static bool take_turn(struct hq_stream *from)
{
	const struct counter_call *c;
	unsigned n_own = 0, n_all = 0;

	LIST_FOREACH(c, &open_calls, in_open)
	{
		n_own += c->from == from;
		n_all++;
	}
	if (hq_mono_ms() >= from->counter_calls_until_ms) {
		from->counter_calls_until_ms = hq_mono_ms() + MINUTE_MS;
		from->n_counter_calls = 0;
	}
	if (n_own >= COUNTER_CALLS_OPEN_MAX || n_all >= ALL_OPEN_MAX ||
	    from->n_counter_calls >= PER_MINUTE_MAX)
		return false;
	from->n_counter_calls++;
	return true;
}

void counter_calls_run(struct hqd *h, struct hq_stream *from, const Trib__V1__CounterCall *m,
		       counter_answered *done, void *ctx)
{
	uint8_t ticket[TICKET_BYTES];
	struct counter_call *c;
	char node[16];

	if (!is_sound(m)) {
		done(ctx, code_status(CODE_BAD_VALUE), NULL);
		return;
	}
	if (!take_turn(from)) {
		done(ctx, code_status(CODE_RATE_LIMITED), NULL);
		return;
	}
	c = xmalloc(sizeof(*c));
	*c = (struct counter_call){ .h = h, .from = from, .m = m, .done = done, .ctx = ctx };
	randombytes_buf(ticket, sizeof(ticket));
	sodium_bin2hex(c->ticket, sizeof(c->ticket), ticket, sizeof(ticket));
	LIST_INSERT_HEAD(&open_calls, c, in_open);
	snprintf(node, sizeof(node), "%d", from->node);
	db_query(h->members, staff_rights_sql, 2, (const char *const[]){ node, m->staff },
		 on_rights, c);
}
