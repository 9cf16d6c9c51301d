#include "crm/io/payments/bill_fetcher.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/log.h"
#include "common/io/sandbox/sandbox.h"
#include "crm/io/hq_client.h"
#include "crm/io/instance.h"
#include "crm/io/payments/bill_calls.h"
#include "crm/io/payments/bill_reader.h"
#include "crm/io/payments/gateway_client.h"

#define POLL_S 60.
#define RETRY_S 5.
#define PAUSE_S 0.4 /* between bills, because the gateways limit these calls */
#define DOWNLOAD_MS 600000
#define PACKED_MAX_BYTES (128 << 20)
#define ANNOUNCEMENT_MAX_BYTES 16384
#define PAGE_MAX_BYTES (1 << 20)

static void run(void *ctx);

static struct worker worker = { .run = run };
static char unknown[256];

/* The bill at hand (WK1). */
static struct fetch {
	struct crmd *d;
	const struct gateway *gateway;
	struct gateway_result answer;
	struct bill_link link;
	struct bill bill; /* only its merchant and day */
	char *output; /* of bill_reader_main(); owned */
	size_t len, sent_bytes; /* of `output` */
	json_int_t id; /* at HQ */
} fetch;

static void finish(void)
{
	free(fetch.output);
	fetch.output = NULL;
	worker_done(&worker, PAUSE_S);
}

static void on_noted(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)err, (void)rows, (void)message;
	finish();
}

/* `reason` is one of crm.bill_fetch. A detail that is no UTF-8 is left out. */
static void fail(const char *reason, const char *code, const char *message)
{
	json_t *detail = json_sprintf("%s %s", code, message);

	log_event(LOG_LEVEL_NOTICE, "bill_not_fetched", "gateway=%s day=%s reason=%s",
		  fetch.gateway->name, fetch.bill.day, reason);
	db_query(fetch.d->db,
		 "UPDATE crm.bill_fetch SET reason = $4, detail = left(trim($5), 300)"
		 " WHERE gateway = $1 AND merchant = $2 AND day = $3",
		 5,
		 (const char *const[]){ fetch.gateway->name, fetch.bill.merchant, fetch.bill.day,
					reason, json_string_value(detail) },
		 on_noted, NULL);
	json_decref(detail);
}

/* Each callback asks this first, because no call may start during the shutdown. */
static bool has_stopped(void)
{
	if (fetch.d->workers.is_stopped)
		finish();
	return fetch.d->workers.is_stopped;
}

/* ---- to HQ ---- */

/* Ends the run if it returns false. */
static bool has_hq_accepted(const struct http_result *r)
{
	char why[256];

	if (has_stopped())
		return false;
	if (r->status != 200)
		fail("not_fetched", "", hq_client_why(r, why, sizeof(why)));
	return r->status == 200;
}

static void on_matched(void *ctx, const struct http_result *r)
{
	(void)ctx;
	if (has_hq_accepted(r))
		finish();
}

static void on_sent(void *ctx, const struct http_result *r)
{
	size_t at = fetch.sent_bytes,
	       n = at < fetch.len ? strnlen(fetch.output + at, PAGE_MAX_BYTES) : 0;
	char path[64];

	if (!has_hq_accepted(r))
		return;
	fetch.sent_bytes += n + 1;
	snprintf(path, sizeof(path), "/v1/crm/bills/%lld/%s", (long long)fetch.id,
		 n > 0 ? "lines" : "match");
	if (n > 0)
		hq_client_call(fetch.d, "POST", path,
			       json_pack("{s:s%}", "lines", fetch.output + at, n), on_sent, ctx);
	else
		hq_client_call(fetch.d, "POST", path, json_object(), on_matched, ctx);
}

static void on_begun(void *ctx, const struct http_result *r)
{
	json_t *answer = json_loadb(r->body, r->len, 0, NULL);

	fetch.id = json_integer_value(json_object_get(answer, "id"));
	if (json_is_true(json_object_get(answer, "known")))
		finish();
	else
		on_sent(ctx, r);
	json_decref(answer);
}

/* Takes the announcement. We name the bill ourselves, so a hostile file cannot pass for another one. */
static void begin(json_t *announcement)
{
	(void)json_object_update_new(
		announcement, json_pack("{s:s, s:s, s:s}", "channel", fetch.gateway->name,
					"merchant", fetch.bill.merchant, "day", fetch.bill.day));
	hq_client_call(fetch.d, "POST", "/v1/crm/bills", announcement, on_begun, NULL);
}

/* ---- the file ---- */

static void on_reported(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)err, (void)rows, (void)message;
	if (!has_stopped())
		fail("file_damaged", "", "");
}

static void on_read(void *ctx, enum sandbox_end end, char *output, size_t len)
{
	size_t n = strnlen(output, ANNOUNCEMENT_MAX_BYTES);
	const char *why;
	json_t *first;

	fetch.output = output;
	fetch.len = len;
	fetch.sent_bytes = n + 1;
	if (has_stopped())
		return;
	first = json_loadb(output, n, 0, NULL);
	why = json_string_value(json_object_get(first, "why"));
	if (end == SANDBOX_KILLED)
		db_query(fetch.d->db, "SELECT crm.report_killed_parser('fetched_bill', NULL, $1)",
			 1, (const char *const[]){ fetch.bill.day }, on_reported, ctx);
	else if (end == SANDBOX_FAILED)
		fail("not_fetched", "sandbox_failed", "");
	else if (!json_is_object(first) || why != NULL)
		fail("file_damaged", "", why != NULL ? why : "");
	else
		begin(json_incref(first));
	json_decref(first);
}

/* A service provider's bill at WeChat Pay also has its sub-merchants' lines, so that file may name any merchant. */
static void start_reading(const struct http_result *download)
{
	struct bill_request request = { .is_alipay = fetch.gateway->protocol == &alipay_protocol };
	const struct sandbox_job job = {
		.task = BILL_READER_TASK,
		.input = { { &request, sizeof(request) },
			   { (void *)(uintptr_t)download->body, download->len } },
		.output_max_bytes = SHEET_MAX_BYTES,
		.done = on_read,
	};
	int r;

	request.has_other_merchants = !request.is_alipay && fetch.gateway->partner == NULL;
	snprintf(request.merchant, sizeof(request.merchant), "%s", fetch.bill.merchant);
	snprintf(request.day, sizeof(request.day), "%s", fetch.bill.day);
	snprintf(request.sha1, sizeof(request.sha1), "%s", fetch.link.sha1);
	r = sandbox_start(fetch.d->loop, &job);
	if (r < 0)
		fail("not_fetched", r == ERR_AGAIN ? "" : "sandbox_failed", "");
}

/* ---- from the gateway ---- */

/* Takes r. */
static void call_gateway(struct provider_request r, bool is_download, http_done *done)
{
	http_client_call(fetch.d->client,
			 &(struct http_call){ .method = r.body != NULL ? "POST" : "GET",
					      .url = r.url,
					      .headers = (const char *const *)r.headers,
					      .body = r.body,
					      .body_len = r.body != NULL ? strlen(r.body) : 0,
					      .timeout_ms = is_download ? DOWNLOAD_MS : 0,
					      .max_bytes = is_download ? PACKED_MAX_BYTES : 0,
					      .is_local = strncmp(r.url, "http:", 5) == 0 },
			 done, NULL);
	provider_request_finish(&r);
}

static void on_download(void *ctx, const struct http_result *r)
{
	char status[32];

	(void)ctx;
	if (has_stopped())
		return;
	snprintf(status, sizeof(status), "HTTP %ld", r->status);
	if (r->is_cut)
		fail("file_damaged", "", "it is larger than 128 MiB");
	else if (r->outcome != HTTP_ANSWERED)
		fail("gateway_unreachable", "", r->error);
	else if (r->status != 200)
		fail("gateway_refuses", status, "");
	else
		start_reading(r);
}

static void on_trade_known(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)message;
	if (has_stopped())
		return;
	if (err == 0 && PQntuples(rows) > 0)
		begin(bill_announcement(&(struct bill_file){ 0 }, &fetch.bill, ""));
	else
		fail("not_ready", fetch.answer.text, fetch.answer.message);
}

static void on_link(void *ctx, const struct http_result *r)
{
	struct gateway_stamp stamp = gateway_client_stamp();
	struct gateway_headers headers;
	struct gateway_message m = gateway_client_message(r, &headers);

	if (has_stopped())
		return;
	fetch.answer = bill_calls_read(fetch.gateway, &m, &fetch.link);
	if (r->outcome != HTTP_ANSWERED)
		fail("gateway_unreachable", "", r->error);
	else if (fetch.answer.outcome == GATEWAY_DONE)
		call_gateway(bill_calls_download(fetch.gateway, &fetch.link, &stamp), true,
			     on_download);
	else if (fetch.answer.outcome == GATEWAY_UNKNOWN)
		db_query(
			fetch.d->batch,
			"UPDATE crm.bill_fetch SET due_at = now() + interval '8 hours', reason = 'not_ready'"
			" WHERE (gateway, merchant, day) = ($1, $2, $3) AND crm.may_lack_trade($1, $2, $3) RETURNING 1",
			3,
			(const char *const[]){ fetch.gateway->name, fetch.bill.merchant,
					       fetch.bill.day },
			on_trade_known, ctx);
	else
		fail(fetch.answer.outcome == GATEWAY_OPEN ? "not_ready" : "gateway_refuses",
		     fetch.answer.text, fetch.answer.message);
}

static void on_taken(void *d, int err, const PGresult *rows, const char *message)
{
	struct gateway_stamp stamp = gateway_client_stamp();
	struct log_value v;

	fetch = (struct fetch){ .d = d };
	if (has_stopped())
		return;
	if (err != 0)
		log_event(LOG_LEVEL_WARNING, "bill_not_fetched", "why=%s", log_quote(&v, message));
	else if (PQntuples(rows) > 0)
		fetch.gateway = gateway_client_of(d, pg_text(rows, 0, 0), pg_text(rows, 0, 1));
	if (fetch.gateway == NULL) {
		worker_done(&worker, err != 0 ? RETRY_S : POLL_S);
		return;
	}
	snprintf(fetch.bill.merchant, sizeof(fetch.bill.merchant), "%s", pg_text(rows, 0, 1));
	snprintf(fetch.bill.day, sizeof(fetch.bill.day), "%s", pg_text(rows, 0, 2));
	call_gateway(bill_calls_ask(fetch.gateway, fetch.bill.day, &stamp), false, on_link);
}

char *bill_fetcher_merchants(const struct crmd *d)
{
	json_t *names = json_array();

	for (const struct gateway *g = NULL; (g = gateway_client_next(d, g)) != NULL;)
		(void)json_array_append_new(names, json_sprintf("%s %s", g->name, g->merchant));
	return provider_dump(names);
}

static void on_unknown(void *ctx, int err, const PGresult *rows, const char *message)
{
	(void)ctx, (void)message;
	if (err == 0)
		snprintf(unknown, sizeof(unknown), "%s", pg_text(rows, 0, 0));
}

const char *bill_fetcher_unknown(void)
{
	return unknown;
}

static void run(void *ctx)
{
	struct crmd *d = ctx;
	char *merchants;

	if (instance_trouble() != NULL || gateway_client_next(d, NULL) == NULL) {
		worker_done(&worker, RETRY_S);
		return;
	}
	merchants = bill_fetcher_merchants(d);
	db_query(d->batch, "SELECT book.unknown_merchants($1)", 1,
		 (const char *const[]){ merchants }, on_unknown, NULL);
	db_query(d->batch,
		 "SELECT gateway, merchant, to_char(day, 'YYYY-MM-DD') FROM crm.take_bill($1)", 1,
		 (const char *const[]){ merchants }, on_taken, d);
	free(merchants);
}

void bill_fetcher_wake(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}
