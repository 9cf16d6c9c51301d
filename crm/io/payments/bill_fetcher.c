#include "crm/io/payments/bill_fetcher.h"

#include <errno.h>
#include <gnutls/crypto.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include "common/io/background.h"
#include "common/io/formats/bill.h"
#include "common/io/formats/unpack.h"
#include "common/io/log.h"
#include "crm/io/hq_client.h"
#include "crm/io/instance.h"
#include "crm/io/payments/bill_calls.h"
#include "crm/io/payments/gateway_client.h"

#define POLL_S 60.
#define RETRY_S 5.
#define PAUSE_S 0.4 /* between bills, because the gateways limit these calls */
#define DOWNLOAD_MS 600000
#define PACKED_MAX_BYTES (128 << 20)
#define SHA1_BYTES 20

static void run(void *ctx);

static struct worker worker = { .run = run };
static char unknown[256];

/* The bill at hand (WK1). While the thread reads its file, the loop does not touch it. */
static struct fetch {
	struct crmd *d;
	const struct gateway *gateway;
	struct gateway_result answer;
	struct bill_link link;
	int fd; /* of the download, in memory; only while it is read */
	char path[32];
	struct bill_file file;
	struct bill bill; /* its text is borrowed from `file` */
	json_int_t id; /* at HQ */
	size_t sent_bytes;
} fetch;

static void finish(void)
{
	bill_file_finish(&fetch.file);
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
	       n = at < fetch.bill.len ? bill_page_bytes(&fetch.bill, at) : 0;
	char path[64];

	if (!has_hq_accepted(r))
		return;
	fetch.sent_bytes += n;
	snprintf(path, sizeof(path), "/v1/crm/bills/%lld/%s", (long long)fetch.id,
		 n > 0 ? "lines" : "match");
	if (n > 0)
		hq_client_call(fetch.d, "POST", path,
			       json_pack("{s:s%}", "lines", fetch.bill.text + at, n), on_sent, ctx);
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

static void begin(void)
{
	hq_client_call(fetch.d, "POST", "/v1/crm/bills",
		       bill_announcement(&fetch.file, &fetch.bill, fetch.gateway->name), on_begun,
		       NULL);
}

/* ---- the file ---- */

static bool has_hash(const char *path, const char *sha1)
{
	char chunk[SHEET_CHUNK_BYTES], hex[2 * SHA1_BYTES + 1];
	const char *why;
	FILE *f = unpack_open(path, &why);
	uint8_t digest[SHA1_BYTES];
	gnutls_hash_hd_t hash;

	if (f == NULL)
		return false;
	if (gnutls_hash_init(&hash, GNUTLS_DIG_SHA1) < 0)
		abort();
	rewind(f);
	for (size_t n; (n = fread(chunk, 1, sizeof(chunk), f)) > 0;)
		(void)gnutls_hash(hash, chunk, n);
	gnutls_hash_deinit(hash, digest);
	fclose(f);
	return strcasecmp(sodium_bin2hex(hex, sizeof(hex), digest, sizeof(digest)), sha1) == 0;
}

/* A service provider's bill at WeChat Pay also has its sub-merchants' lines, so that file may name any merchant. */
static void read_file(void *job)
{
	struct fetch *f = job;

	f->file = (struct bill_file){ .path = f->path, .day = f->bill.day };
	if (f->gateway->protocol == &alipay_protocol || f->gateway->partner != NULL)
		f->file.merchant = f->bill.merchant;
	if (f->gateway->protocol == &alipay_protocol) {
		(void)bill_read_alipay(&f->file);
	} else if (has_hash(f->path, f->link.sha1)) {
		(void)bill_read_wechat(&f->file);
	} else {
		(void)figures_refuse(&f->file.refusal, 0,
				     "its SHA-1 is not the one that WeChat Pay has signed");
	}
}

static void on_read(void *job)
{
	(void)job;
	close(fetch.fd);
	if (has_stopped())
		return;
	if (fetch.file.refusal.why[0] != '\0') {
		fail("file_damaged", "", fetch.file.refusal.why);
		return;
	}
	for (size_t i = 0; i < fetch.file.n_bills; i++) {
		if (strcmp(fetch.file.bills[i].merchant, fetch.bill.merchant) == 0)
			fetch.bill = fetch.file.bills[i];
	}
	begin();
}

static void on_dropped(void *job)
{
	(void)job;
}

static void start_reading(const struct http_result *r)
{
	static const struct background_job how = { read_file, on_read, on_dropped };

	fetch.fd = memfd_create("bill", MFD_CLOEXEC);
	snprintf(fetch.path, sizeof(fetch.path), "/proc/self/fd/%d", fetch.fd);
	if (fetch.fd >= 0 && write(fetch.fd, r->body, r->len) == (ssize_t)r->len &&
	    background_start(fetch.d->loop, &how, &fetch) != NULL)
		return;
	fail("not_fetched", "", strerror(errno));
	if (fetch.fd >= 0)
		close(fetch.fd);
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
		begin();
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
