#include "crm/io/payments/callbacks.h"

#include <string.h>

#include "common/core/ids.h"
#include "common/core/ledger/entry.h"
#include "common/core/till/rules.h"
#include "common/core/till/store_payment.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "crm/io/clock.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/payments/payment_worker.h"
#include "crm/io/payments/store_payments.h"

#define REJECTION_LOG_US UINT64_C(10000000)
#define ACCOUNT_DIGITS (2 * ACCOUNT_ID_BYTES)

static uint64_t n_accepted, n_rejected;

/* Alipay repeats a callback until the body is `success`, WeChat Pay v3 until the status is 200, and v2 until the
 * `return_code` is SUCCESS. */
static void reply(struct http_request *req, int status, const char *word)
{
	struct gateway_message m = { 0 };
	char xml[160];

	m.body = http_body(req, &m.len);
	if (wechat_v2_is_xml(&m)) {
		snprintf(
			xml, sizeof(xml),
			"<xml><return_code><![CDATA[%s]]></return_code><return_msg><![CDATA[%s]]></return_msg></xml>",
			status == 200 ? "SUCCESS" : "FAIL", status == 200 ? "OK" : word);
		http_reply_header(req, "Content-Type", "text/xml");
		http_reply(req, status, xml, strlen(xml));
		return;
	}
	http_reply_header(req, "Content-Type", "text/plain");
	http_reply(req, status, word, strlen(word));
}

static void accept_callback(struct http_request *req)
{
	n_accepted++;
	reply(req, 200, "success");
}

/* Anybody can cause this line, so it is written at most every ten seconds. */
static void reject(struct http_request *req, const char *why)
{
	static uint64_t next_us;

	n_rejected++;
	if (metrics_now_us() >= next_us) {
		next_us = metrics_now_us() + REJECTION_LOG_US;
		log_event(LOG_LEVEL_WARNING, "callback_rejected", "path=%s why=%s", http_path(req),
			  why);
	}
	reply(req, 400, why);
}

static void on_noted(void *req, int err, const PGresult *rows, const char *message)
{
	(void)message;
	FAULT_POINT("crm.payment_after_callback");
	payment_worker_wake(http_data(req));
	if (err != 0)
		reply(req, 503, "unavailable");
	else if (!pg_bool(rows, 0, 0))
		reject(req, "other_amount");
	else
		accept_callback(req);
}

/* The attachment is the account in hex, followed by the package's id if there is one. A membership's is `M`, the
 * account, and the plan's id. */
static void note(struct crmd *d, struct http_request *req, const struct gateway *g,
		 const struct gateway_notice *n)
{
	char now[CRM_TIME_BYTES], amount[24], account[ACCOUNT_DIGITS + 1];
	bool is_plan = n->attachment[0] == 'M';
	const char *hex = n->attachment + is_plan, *id = hex + ACCOUNT_DIGITS;

	if (!payment_is_number(n->number) || strspn(hex, "0123456789abcdef") < ACCOUNT_DIGITS ||
	    ((is_plan || id[0] != '\0') && !text_is_valid(id, RULE_ID_MAX))) {
		reject(req, "other_order");
		return;
	}
	snprintf(account, sizeof(account), "%.*s", ACCOUNT_DIGITS, hex);
	snprintf(amount, sizeof(amount), "%lld", (long long)n->amount);
	http_set_known(req, true);
	http_set_data(req, d);
	db_query(d->callbacks,
		 "SELECT crm.note_callback($1, $2, $3, $4, nullif($5, ''), $6, $7, $8)", 8,
		 (const char *const[]){ n->number, g->name, account, amount, is_plan ? "" : id,
					crm_now(now), is_plan ? id : NULL, g->merchant },
		 on_noted, req);
}

/* An agreement has changed, or a renewal's charge has ended. */
static void note_renewal(struct crmd *d, struct http_request *req, const struct gateway *g,
			 const struct gateway_notice *n)
{
	char now[CRM_TIME_BYTES], amount[24];

	snprintf(amount, sizeof(amount), "%lld", (long long)n->amount);
	http_set_known(req, true);
	http_set_data(req, d);
	db_query(d->callbacks, "SELECT crm.note_renewal_callback($1, $2, $3, $4, $5)", 5,
		 (const char *const[]){ g->name, n->agreement, n->number, amount, crm_now(now) },
		 on_noted, req);
}

static void on_link_noted(void *req, int err, const PGresult *rows, const char *message)
{
	store_payments_wake(http_data(req));
	on_noted(req, err, rows, message);
}

/* The query compares the amount. A host brings back a payment that a restore has lost (SP9). */
static void note_link(struct crmd *d, struct http_request *req, const struct gateway_notice *n)
{
	char now[CRM_TIME_BYTES];

	http_set_known(req, true);
	http_set_data(req, d);
	db_query(d->callbacks, "SELECT crm.hurry_link_payment($1, true, $2)", 2,
		 (const char *const[]){ n->number, crm_now(now) }, on_link_noted, req);
}

static const char *header_of(const struct http_request *req, const char *name)
{
	return http_header(req, name) != NULL ? http_header(req, name) : "";
}

bool callbacks_serve(struct crmd *d, struct http_request *req)
{
	struct gateway_message m = { .now_s = crm_wall_ms() / 1000 };
	const struct gateway *g = NULL;
	struct gateway_notice notice;
	struct http_match match;
	bool is_of_store = false;
	const char *why;

	if (strcmp(http_method(req), "POST") != 0)
		return false;
	if (http_path_match(http_path(req), CALLBACK_PATH "{}", &match))
		g = gateway_client_find(d, match.arg[0]);
	else if ((is_of_store = http_path_match(http_path(req), CALLBACK_PATH "{}/{}", &match)))
		g = gateway_client_of(d, match.arg[0], match.arg[1]);
	if (g == NULL)
		return false;
	m.body = http_body(req, &m.len);
	m.timestamp = header_of(req, "Wechatpay-Timestamp");
	m.nonce = header_of(req, "Wechatpay-Nonce");
	m.signature = header_of(req, "Wechatpay-Signature");
	why = g->protocol->read_callback(g, &m, &notice);
	if (why != NULL)
		reject(req, why);
	else if (store_payment_is_ref(notice.number))
		note_link(d, req, &notice);
	else if (is_of_store) /* a store's merchant must not create top-ups */
		reject(req, "other_order");
	else if (notice.agreement[0] != '\0' || notice.number[0] == 'R')
		note_renewal(d, req, g, &notice);
	else if (notice.is_paid)
		note(d, req, g, &notice);
	else
		accept_callback(req);
	return true;
}

void callbacks_measure(struct metrics *m)
{
	metrics_counter(m, "tributary_crm_callbacks_accepted_total",
			"Callbacks of the payment gateways that were accepted.", n_accepted);
	metrics_counter(m, "tributary_crm_callbacks_rejected_total",
			"Callbacks that were forged, stale, or for another merchant or amount.",
			n_rejected);
}
