#include "crm/io/payments/gateway_probe.h"

#include <stdlib.h>
#include <string.h>

#include "common/io/doctor/daemons.h"
#include "common/io/json_text.h"
#include "common/io/log.h"
#include "common/io/words.h"
#include "common/io/xalloc.h"
#include "crm/io/payments/gateway_client.h"
#include "crm/io/refusals.h"

#define POLL_S 2.
#define SECOND_US UINT64_C(1000000)
#define INTERVAL_US (300 * SECOND_US)
#define RETRY_MAX_US (30 * SECOND_US)
#define STARTS_MAX 16 /* in one run; each costs a signature */

/* What is known about one set of keys. */
struct health {
	const struct gateway *gateway;
	struct gateway_result failure; /* its text is "" if there is none */
	bool is_probing;
	bool is_unsigned; /* the last probe's answer was, so other answers count in its place */
	uint64_t due_us, pause_us;
	struct health *next;
};

struct probe {
	const struct gateway *gateway;
	gateway_probe_done *done;
	void *ctx;
};

static void run(void *ctx);

static struct worker worker = { .run = run };
static struct health *healths; /* owned until the process ends, like their gateways */

/* ---- one probe ---- */

/* What an answer shows about WeChat Pay's public key. WeChat Pay does not sign every error, and now and then it signs
 * wrongly, to see whether merchants check. The answer's age says nothing about the key. */
static struct gateway_result judge_signature(const struct gateway *g, struct gateway_message m)
{
	if (m.signature[0] == '\0' || wechat_pay_is_signature_test(&m))
		return gateway_result(GATEWAY_DONE, "unsigned");
	m.now_s = (uint32_t)strtoul(m.timestamp, NULL, 10);
	return wechat_pay_is_signed(g, &m) ? gateway_result(GATEWAY_DONE, "ORDER_NOT_EXIST") :
					     gateway_result(GATEWAY_REFUSED, "bad_signature");
}

static struct gateway_result judge_wechat(const struct gateway *g, struct gateway_message m)
{
	json_t *body = json_loadb(m.body, m.len, 0, NULL);
	bool is_refused = m.status == 400 || m.status == 401 || m.status == 403;
	struct gateway_result r = gateway_result(is_refused ? GATEWAY_REFUSED : GATEWAY_FAILED,
						 json_text(body, "code"));

	json_decref(body);
	if (strcmp(r.text, "ORDER_NOT_EXIST") != 0 && strcmp(r.text, "ORDERNOTEXIST") != 0)
		return r;
	return judge_signature(g, m);
}

static struct gateway_result judge_alipay(const struct gateway *g, const struct gateway_message *m)
{
	/* A bad token; a missing or an invalid parameter, such as the signature; a missing condition or permission. */
	static const char *const refusals[] = { "20001", "40001", "40002", "40003", "40006", NULL };
	bool is_signed;
	json_t *content = alipay_open_response(g, m, &is_signed);
	bool is_refused = gateway_is_among(json_text(content, "code"), refusals) ||
			  gateway_has(content, "sub_code", "ACQ.ACCESS_FORBIDDEN");
	struct gateway_result r = gateway_result(is_refused ? GATEWAY_REFUSED : GATEWAY_FAILED,
						 json_text(content, "sub_code"));

	json_decref(content);
	if (strcmp(r.text, "ACQ.TRADE_NOT_EXIST") != 0)
		return r;
	return is_signed ? gateway_result(GATEWAY_DONE, r.text) :
			   gateway_result(GATEWAY_REFUSED, "bad_signature");
}

static void on_answer(void *ctx, const struct http_result *answer)
{
	struct probe p = *(struct probe *)ctx;
	struct gateway_headers headers;
	struct gateway_message m = gateway_client_message(answer, &headers);
	struct gateway_result r;

	free(ctx);
	if (answer->outcome != HTTP_ANSWERED) {
		r = gateway_result(GATEWAY_FAILED, http_result_cause(answer));
		snprintf(r.message, sizeof(r.message), "%s", answer->error);
	} else {
		r = p.gateway->protocol == &alipay_protocol ? judge_alipay(p.gateway, &m) :
							      judge_wechat(p.gateway, m);
		if (strcmp(r.text, "bad_signature") != 0)
			gateway_explain(p.gateway, &m, &r);
	}
	p.done(p.ctx, &r);
}

void gateway_probe(struct crmd *d, const struct gateway *g, gateway_probe_done *done, void *ctx)
{
	struct probe *p = xmalloc(sizeof(*p));
	char number[32];

	*p = (struct probe){ g, done, ctx };
	snprintf(number, sizeof(number), "PROBE%.24s", gateway_client_stamp().nonce);
	gateway_client_call(d, g, GATEWAY_QUERY, &(struct gateway_order){ .number = number },
			    on_answer, p);
}

/* ---- all merchants ---- */

/* Alipay's page shows the application's public key beside Alipay's. That mistake needs no answer to be found. */
static struct health *health_of(const struct gateway *g)
{
	struct health *h = healths;

	while (h != NULL && h->gateway != g)
		h = h->next;
	if (h != NULL)
		return h;
	h = xmalloc(sizeof(*h));
	*h = (struct health){ .gateway = g, .next = healths };
	if (g->partner == NULL && signature_is_pair(g->own_key, g->their_key))
		h->failure = gateway_result(GATEWAY_REFUSED, "bad_signature");
	healths = h;
	return h;
}

const char *gateway_probe_failure(const struct gateway *g)
{
	const struct health *h = health_of(g);

	return h->failure.text[0] != '\0' ? h->failure.text : NULL;
}

/* With a refusal of NULL, end the series. */
static void count(const struct gateway *g, const char *call, const struct gateway_result *refusal)
{
	const char *service = g->protocol == &alipay_protocol ? "alipay" : "wechat_pay";
	char subject[128], message[sizeof(refusal->message) + 32];
	size_t len = strlen(g->merchant);

	snprintf(subject, sizeof(subject), "%s %s", call, g->merchant);
	if (refusal == NULL) {
		refusals_clear(service, subject);
		return;
	}
	/* A longer number would be masked. */
	snprintf(message, sizeof(message), "(%s%.10s) %s", len > 10 ? "…" : "",
		 g->merchant + (len > 10 ? len - 10 : 0), refusal->message);
	refusals_count(service, subject, refusal->text, message);
	refusals_name(service, subject, call);
}

/* An unsigned answer cannot show that the public key is right after all. */
static void record(struct health *h, const struct gateway_result *r)
{
	bool is_signed = strcmp(r->text, "unsigned") != 0;

	if (r->outcome == GATEWAY_REFUSED && strcmp(r->text, h->failure.text) != 0)
		log_event(LOG_LEVEL_WARNING, "gateway_probe_failed", "gateway=%s why=%s",
			  h->gateway->name, r->text);
	if (r->outcome == GATEWAY_REFUSED)
		h->failure = *r;
	if (r->outcome == GATEWAY_DONE &&
	    (is_signed || strcmp(h->failure.text, "bad_signature") != 0))
		h->failure.text[0] = '\0';
}

static void on_probed(void *ctx, const struct gateway_result *r)
{
	struct health *h = ctx;

	record(h, r);
	if (r->outcome == GATEWAY_DONE) {
		h->is_unsigned = strcmp(r->text, "unsigned") == 0;
		h->pause_us = 0;
	} else if (h->pause_us < RETRY_MAX_US) {
		h->pause_us += SECOND_US;
	}
	count(h->gateway, "gateway_probe", r->outcome == GATEWAY_DONE ? NULL : r);
	h->due_us = metrics_now_us() + (h->pause_us > 0 ? h->pause_us : INTERVAL_US);
	h->is_probing = false;
}

static void run(void *ctx)
{
	const struct gateway *g = NULL;
	int n_started = 0;

	while (n_started < STARTS_MAX && (g = gateway_client_next(ctx, g)) != NULL) {
		struct health *h = health_of(g);

		if (h->is_probing || metrics_now_us() < h->due_us)
			continue;
		h->is_probing = true;
		n_started++;
		gateway_probe(ctx, g, on_probed, h);
	}
	worker_done(&worker, POLL_S);
}

void gateway_probe_start(struct crmd *d)
{
	worker_wake(&worker, &d->workers, 0.);
}

/* ---- other calls ---- */

/* A code of the words `refusal_subject`. */
static const char *name_of(enum gateway_call call)
{
	static const char *const names[] = {
		[GATEWAY_CREATE] = "gateway_create",
		[GATEWAY_QUERY] = "gateway_query",
		[GATEWAY_CLOSE] = "gateway_close",
		[GATEWAY_REFUND] = "gateway_refund",
		[GATEWAY_QUERY_REFUND] = "gateway_query_refund",
		[GATEWAY_SIGN] = "gateway_sign",
		[GATEWAY_CHECK] = "gateway_check",
		[GATEWAY_TERMINATE] = "gateway_terminate",
		[GATEWAY_ANNOUNCE] = "gateway_announce",
		[GATEWAY_MOVE] = "gateway_move",
		[GATEWAY_CHARGE] = "gateway_charge",
		[GATEWAY_PAY] = "gateway_pay",
		[GATEWAY_REVERSE] = "gateway_reverse",
	};

	return (size_t)call < sizeof(names) / sizeof(names[0]) && names[call] != NULL ?
		       names[call] :
		       "gateway_query";
}

/* Declines come in rows too, on the day on which failed renewals are repeated. */
static bool is_refusal(enum gateway_call call, const struct gateway_result *r)
{
	return r->outcome == GATEWAY_FAILED ||
	       (r->outcome == GATEWAY_REFUSED && call == GATEWAY_CHARGE &&
		!gateway_is_decline(r->text));
}

void gateway_probe_note(const struct gateway *g, enum gateway_call call,
			const struct gateway_message *m, const struct gateway_result *r)
{
	struct health *h = health_of(g);

	count(g, name_of(call), is_refusal(call, r) ? r : NULL);
	if (is_refusal(call, r) && h->pause_us == 0)
		h->due_us = 0;
	if (h->is_unsigned && m->status / 100 == 2) {
		struct gateway_result verdict = judge_signature(g, *m);

		record(h, &verdict);
	}
}

void gateway_probe_examine(const struct crmd *d, json_t *findings)
{
	for (const struct gateway *g = NULL; (g = gateway_client_next(d, g)) != NULL;) {
		const struct word *name = word_find("tender", g->name);
		const char *code = gateway_probe_failure(g);

		if (code != NULL)
			doctor_add(findings, DOCTOR_PROBLEM, "crm",
				   strcmp(code, "bad_signature") == 0 ? "crm_gateway_signature" :
									"crm_gateway_refuses",
				   "{s:{s:s, s:s}, s:s, s:s, s:s}", "provider", "zh", name->zh,
				   "en", name->en, "merchant", g->merchant, "reason", code,
				   "detail", health_of(g)->failure.message);
	}
}
