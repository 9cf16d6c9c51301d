#include "crm/io/events/webhooks.h"

#include <jansson.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <sys/queue.h>

#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/xalloc.h"
#include "crm/io/clock.h"
#include "crm/io/data_keys.h"
#include "crm/io/events/revoked.h"
#include "crm/io/events/webhooks.sql.h"

#define POLL_S 0.2
#define GATHER_S 0.005 /* so that one step records the outcomes of many attempts */
#define RETRY_S 1.
#define TEND_S 60.
#define ANSWER_MAX_BYTES 4096
#define BASE64 sodium_base64_VARIANT_ORIGINAL
#define SIGNATURE_BYTES sodium_base64_ENCODED_LEN(crypto_auth_hmacsha256_BYTES, BASE64)

struct attempt {
	LIST_ENTRY(attempt) link;
	struct crmd *d;
	int64_t id; /* in crm.outbox */
};

static void deliver(void *ctx);
static void tend(void *ctx);

static struct worker deliverer = { .run = deliver }, tender = { .run = tend };
static LIST_HEAD(, attempt) under_way;
static json_t *ended; /* outcomes that the database lacks, as crm.attempt */
static size_t n_reported; /* how many of them the present step has */
static uint64_t n_delivered, n_failed;
static PGresult *sums; /* the last result of sum_webhooks; or NULL */

/* ---- secrets and signatures ---- */

static void derive(const char *salt, uint8_t ret[crypto_auth_hmacsha256_KEYBYTES])
{
	crypto_generichash(ret, crypto_auth_hmacsha256_KEYBYTES, (const uint8_t *)salt,
			   strlen(salt), data_key(DATA_KEY_WEBHOOKS), DATA_KEY_BYTES);
}

void webhook_secret(const char *salt, char ret[WEBHOOK_SECRET_TEXT_BYTES])
{
	uint8_t secret[crypto_auth_hmacsha256_KEYBYTES];
	char *rest = stpcpy(ret, "whsec_");

	derive(salt, secret);
	sodium_bin2base64(rest, WEBHOOK_SECRET_TEXT_BYTES - (size_t)(rest - ret), secret,
			  sizeof(secret), BASE64);
}

static void add_signature(struct sqltext *header, const char *salt, const struct sqltext *content)
{
	uint8_t secret[crypto_auth_hmacsha256_KEYBYTES], mac[crypto_auth_hmacsha256_BYTES];
	char text[SIGNATURE_BYTES];

	derive(salt, secret);
	crypto_auth_hmacsha256(mac, (const uint8_t *)content->data, content->len, secret);
	sqltext_addf(header, " v1,%s",
		     sodium_bin2base64(text, sizeof(text), mac, sizeof(mac), BASE64));
}

/* ---- attempts ---- */

/* A status of 2xx counts even if the rest of the answer never came. */
static void on_answer(void *ctx, const struct http_result *r)
{
	struct attempt *a = ctx;
	bool is_delivered = r->status / 100 == 2;
	char error[128];

	FAULT_POINT("crm.webhook_answered");
	if (r->status != 0)
		snprintf(error, sizeof(error), "HTTP %ld%s", r->status,
			 r->status / 100 == 3 ? ": redirects are not followed" : "");
	else
		snprintf(error, sizeof(error), "%s", r->error);
	n_delivered += is_delivered;
	n_failed += !is_delivered;
	(void)json_array_append_new(ended, json_pack("{s:I, s:i, s:s?}", "id", (json_int_t)a->id,
						     "status", (int)r->status, "error",
						     is_delivered ? NULL : error));
	worker_wake(&deliverer, &a->d->workers, GATHER_S);
	if (!is_delivered || (sums != NULL && !pg_null(sums, 0, SUM_WEBHOOKS_FAILING)))
		worker_wake(&tender, &a->d->workers, 1.);
	LIST_REMOVE(a, link);
	free(a);
}

static void begin_attempt(struct crmd *d, const PGresult *rows, int i)
{
	const char *event = pg_text(rows, i, CLAIM_DELIVERIES_EVENT),
		   *body = pg_text(rows, i, CLAIM_DELIVERIES_BODY);
	struct sqltext content = { 0 }, signature = { 0 };
	long long now_s = crm_wall_ms() / 1000;
	struct attempt *a = xcalloc(1, sizeof(*a));
	char id[96], timestamp[48];
	struct http_call call = { .method = "POST",
				  .url = pg_text(rows, i, CLAIM_DELIVERIES_URL),
				  .body = body,
				  .body_len = strlen(body),
				  .timeout_ms = config_int(d->config, "crm", "webhook_timeout_ms"),
				  .max_bytes = ANSWER_MAX_BYTES,
				  .needs_public_address =
					  !config_bool(d->config, "crm", "private_webhooks") };

	a->d = d;
	a->id = pg_int(rows, i, CLAIM_DELIVERIES_ID);
	LIST_INSERT_HEAD(&under_way, a, link);

	snprintf(id, sizeof(id), "webhook-id: %s", event);
	snprintf(timestamp, sizeof(timestamp), "webhook-timestamp: %lld", now_s);
	sqltext_addf(&content, "%s.%lld.%s", event, now_s, body);
	sqltext_add(&signature, "webhook-signature:");
	add_signature(&signature, pg_text(rows, i, CLAIM_DELIVERIES_SALT), &content);
	if (!pg_null(rows, i, CLAIM_DELIVERIES_OLD_SALT))
		add_signature(&signature, pg_text(rows, i, CLAIM_DELIVERIES_OLD_SALT), &content);
	call.headers = (const char *const[]){ "Content-Type: application/json", id, timestamp,
					      signature.data, NULL };
	http_client_call(d->client, &call, on_answer, a);
	sqltext_finish(&content);
	sqltext_finish(&signature);
}

static bool has_failed(struct worker *w, int err, const char *message)
{
	struct log_value v;

	if (err == 0)
		return false;
	log_event(LOG_LEVEL_WARNING, "webhooks_failed", "why=%s", log_quote(&v, message));
	worker_fail(w, RETRY_S);
	return true;
}

static void on_claimed(void *d, int err, const PGresult *rows, const char *message)
{
	bool has_endpoints = sums == NULL || pg_int(sums, 0, SUM_WEBHOOKS_ENABLED) > 0;

	if (has_failed(&deliverer, err, message))
		return;
	while (n_reported > 0)
		(void)json_array_remove(ended, --n_reported);
	for (int i = 0; i < PQntuples(rows); i++) {
		FAULT_POINT("crm.webhook_claimed");
		begin_attempt(d, rows, i);
	}
	worker_done(&deliverer, has_endpoints ? POLL_S : WORKER_UNTIL_WOKEN);
}

static void deliver(void *ctx)
{
	struct crmd *d = ctx;
	char *outcomes = json_dumps(ended, JSON_COMPACT);
	struct sqltext ids = { 0 };

	for (const struct attempt *a = LIST_FIRST(&under_way); a != NULL; a = LIST_NEXT(a, link))
		sqltext_item_int(&ids, a->id);
	sqltext_array_end(&ids);
	n_reported = json_array_size(ended);
	db_query_prepared(d->db, claim_deliveries_sql, 3,
			  (const char *const[]){ outcomes, ids.data, revoked_ids() }, on_claimed,
			  d);
	sqltext_finish(&ids);
	free(outcomes);
}

/* ---- deadlines, and what the doctor sees ---- */

static void on_summed(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	if (has_failed(&tender, err, message))
		return;
	PQclear(sums);
	sums = pg_copy(rows);
	worker_wake(&deliverer, &d->workers, 0.);
	worker_done(&tender, TEND_S);
}

static void on_tended(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct crmd *d = ctx;

	(void)rows;
	if (!has_failed(&tender, err, message))
		db_query(d->db, sum_webhooks_sql, 0, NULL, on_summed, d);
}

static void tend(void *ctx)
{
	struct crmd *d = ctx;

	db_query(d->db, tend_webhooks_sql, 1, (const char *const[]){ revoked_ids() }, on_tended, d);
}

void webhooks_wake(struct crmd *d)
{
	if (ended == NULL)
		ended = json_array();
	worker_wake(&tender, &d->workers, 0.);
}

const char *webhooks_failing(void)
{
	return sums != NULL ? pg_text(sums, 0, SUM_WEBHOOKS_FAILING) : "";
}

const char *webhooks_disabled(void)
{
	return sums != NULL ? pg_text(sums, 0, SUM_WEBHOOKS_DISABLED) : "";
}

void webhooks_measure(struct metrics *m)
{
	static const char name[] = "tributary_crm_webhook_attempts_total";

	metrics_family(m, name, METRICS_COUNTER,
		       "Attempts to deliver an event to a webhook endpoint, by outcome.");
	metrics_sample(m, name, METRICS_LABELS({ "outcome", "delivered" }), (int64_t)n_delivered,
		       0);
	metrics_sample(m, name, METRICS_LABELS({ "outcome", "failed" }), (int64_t)n_failed, 0);
	metrics_gauge(m, "tributary_crm_webhooks_failing",
		      "Webhook endpoints that are failing or disabled.",
		      sums == NULL ? 0 :
				     pg_int(sums, 0, SUM_WEBHOOKS_N_FAILING) +
					     pg_int(sums, 0, SUM_WEBHOOKS_N_DISABLED),
		      0);
}
