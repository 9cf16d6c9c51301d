/* Target: a till's requests to a whole trib-store. An input is one request after the other:
 *
 *   POST /v1/sales
 *   Idempotency-Key: k1
 *
 *   {"order_no": "s2", "card_no": "6001", "amount": 100}
 *   %%
 *   GET /v1/orders/s2
 *
 * We add the lane's token, or the administrator's if a header line says "admin". For any input,
 * each answer must be JSON, and none may say that the store itself failed. An order that succeeded
 * must not succeed a second time when it is sent again. Afterwards the journal must pass its
 * check. */
#include <jansson.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "tests/fuzz/fuzz.h"
#include "tests/fuzz/fuzz_store.h"

#define TEXT_BYTES 4096
#define HEADERS_MAX 8192
#define MAX_REQUESTS 16

struct request {
	char method[32], target[2048], headers[HEADERS_MAX];
	const char *body;
	size_t len;
};

/* The next line without its newline, cut to fit. False at the end. We drop control characters,
 * since it is the HTTP library, not our code, that must cope with a broken request. */
static bool next_line(const char **at, const char *end, char *ret, size_t cap)
{
	size_t n = 0;

	if (*at == end)
		return false;
	for (; *at < end && **at != '\n'; (*at)++)
		if ((unsigned char)**at >= 0x20 && **at != 0x7f && n + 1 < cap)
			ret[n++] = **at;
	ret[n] = '\0';
	*at += *at < end;
	return true;
}

/* True for headers that fuzz_store_call() or parse() writes, for those that define where a message ends,
 * and for lines that are no header. */
static bool is_framing(const char *line)
{
	static const char *const names[] = { "content-length", "transfer-encoding",
					     "connection",     "expect",
					     "host",           "upgrade",
					     "authorization" };

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		if (strncasecmp(line, names[i], strlen(names[i])) == 0)
			return true;
	return strchr(line, ':') == NULL || line[0] == ' ' || line[0] == ':';
}

static void parse(const char *at, const char *end, struct request *ret)
{
	char line[TEXT_BYTES];
	const char *who = fuzz_store_lane();
	size_t n = 0;

	ret->method[0] = ret->target[0] = ret->headers[0] = '\0';
	if (next_line(&at, end, line, sizeof(line)))
		(void)sscanf(line, "%31[A-Z] %2047[^ ]", ret->method, ret->target);
	while (next_line(&at, end, line, sizeof(line)) && line[0] != '\0') {
		size_t len = strlen(line);

		if (strcmp(line, "admin") == 0)
			who = fuzz_store_admin();
		if (is_framing(line) || n + len + 256 > sizeof(ret->headers))
			continue;
		n += (size_t)snprintf(ret->headers + n, sizeof(ret->headers) - n, "%s\r\n", line);
	}
	snprintf(ret->headers + n, sizeof(ret->headers) - n, "%s", who);
	ret->body = at;
	ret->len = (size_t)(end - at);
}

/* True for the pages of monitor.h: they are plain text, and may say that the store cannot work. */
static bool is_plain(const char *target)
{
	static const char *const pages[] = { "/livez", "/readyz", "/metrics" };

	for (size_t i = 0; i < sizeof(pages) / sizeof(pages[0]); i++) {
		size_t len = strlen(pages[i]);

		if (strncmp(target, pages[i], len) == 0 &&
		    (target[len] == '\0' || target[len] == '?'))
			return true;
	}
	return false;
}

/* True if libmicrohttpd itself refused the request with an HTML page, since it was no valid HTTP.
 * Our code never saw it. */
static bool is_no_http(const struct fuzz_store_answer *a)
{
	static const char page[] = "<html><head><title>";

	return (a->status < 500 || a->status == 505) && a->len >= sizeof(page) - 1 &&
	       memcmp(a->body, page, sizeof(page) - 1) == 0;
}

static void check_answer(const struct request *r, const struct fuzz_store_answer *a)
{
	json_t *json;

	if (a->status == 0 || a->len == 0 || is_plain(r->target) || is_no_http(a))
		return;
	json = json_loadb(a->body, a->len, JSON_REJECT_DUPLICATES, NULL);
	if (json == NULL || a->status >= 500) {
		fprintf(stderr, "%s %s: %d %s\n", r->method, r->target, a->status, a->body);
		abort();
	}
	json_decref(json);
}

/* Send a successful request again, like a till whose network failed. It must write no new entry,
 * and an order must succeed as before. A new card or a closed day has no order number, so the store
 * may refuse it the second time. */
static void ask_again(const struct request *r)
{
	bool is_order = strncmp(r->target, "/v1/cards", strlen("/v1/cards")) != 0 &&
			strncmp(r->target, "/v1/days/", strlen("/v1/days/")) != 0;
	uint64_t entries = fuzz_store_entries();
	struct fuzz_store_answer a;

	fuzz_store_call(r->method, r->target, r->headers, r->body, r->len, &a);
	if (fuzz_store_entries() == entries && (a.status == 201 || (a.status < 500 && !is_order)))
		return;
	fprintf(stderr, "again %s %s: %d %s\n", r->method, r->target, a.status, a.body);
	abort();
}

static void ask(const char *at, const char *end)
{
	struct fuzz_store_answer a;
	struct request r;

	parse(at, end, &r);
	if (r.method[0] == '\0' || r.target[0] == '\0')
		return;
	fuzz_store_call(r.method, r.target, r.headers, r.body, r.len, &a);
	check_answer(&r, &a);
	if (a.status == 201 && strcmp(r.method, "POST") == 0 && strstr(r.target, "pair") == NULL)
		ask_again(&r);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	static bool is_open;
	const char *at = (const char *)data, *end = at + size;
	uint64_t entries;

	if (!is_open)
		fuzz_store_open();
	is_open = true;
	entries = fuzz_store_entries();
	fuzz_store_begin();
	for (int i = 0; i < MAX_REQUESTS && at < end; i++) {
		const char *next = memmem(at, (size_t)(end - at), "\n%%\n", 4);

		ask(at, next != NULL ? next : end);
		at = next != NULL ? next + 4 : end;
	}
	if (fuzz_store_entries() != entries)
		fuzz_store_prove();
	fuzz_store_rewind();
	return 0;
}
