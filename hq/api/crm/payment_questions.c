#include "hq/api/crm/payment_questions.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/core/money.h"
#include "common/core/till/store_payment.h"
#include "common/io/fault.h"
#include "common/io/log.h"
#include "common/io/member/member_post.h"
#include "common/io/xalloc.h"
#include "hq/api/crm_client.h"
#include "hq/io/wants/hq_wants_private.h"

/* Of one host. A charge has more room, so that the repeats of many voids cannot delay it. */
#define OPEN_MAX 32
#define OPEN_WITH_CHARGES_MAX 64

#define RESULT(name) TRIB__V1__PAYMENT_RESULT__PAYMENT_RESULT_##name

struct question {
	struct hqd *h;
	struct hq_stream *from;
	uint64_t want;
	Trib__V1__PaymentAsk *ask; /* owned; or NULL */
};

static void destroy(struct question *q)
{
	if (q->ask != NULL && q->ask->code != NULL)
		sodium_memzero(q->ask->code, strlen(q->ask->code));
	trib__v1__payment_ask__free_unpacked(q->ask, NULL);
	q->from->n_payment_asks--;
	free(q);
}

/* The host may have been fenced while its question waited. */
static bool is_served(const struct question *q)
{
	return !q->h->is_stopping && q->from->is_active;
}

static void answer(const struct question *q, Trib__V1__PaymentResult result, const char *reason)
{
	Trib__V1__PaymentAnswer a = TRIB__V1__PAYMENT_ANSWER__INIT;
	Trib__V1__Verdict v = TRIB__V1__VERDICT__INIT;

	a.payment_ref = q->ask->payment_ref;
	a.result = result;
	a.reason = (char *)(uintptr_t)reason;
	v.want = q->want;
	v.code = TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED;
	v.payment = &a;
	if (is_served(q))
		hq_wants_send_verdict(q->from, &v);
}

static void on_crm_answered(void *ctx, const struct http_result *r)
{
	static const char *const states[] = {
		[RESULT(PENDING)] = "pending", [RESULT(PAID)] = "paid", [RESULT(FAILED)] = "failed",
		[RESULT(ENDED)] = "ended",     [RESULT(USED)] = "used",
	};
	json_t *body = r->status == 200 ? json_loadb(r->body, r->len, 0, NULL) : NULL;
	const char *state = json_string_value(json_object_get(body, "state"));
	struct question *q = ctx;

	FAULT_POINT("hq.payment_answered");
	if (r->outcome == HTTP_NOT_SENT)
		answer(q, RESULT(NOT_SENT), NULL);
	else if (state == NULL && q->ask->code != NULL)
		log_event(LOG_LEVEL_WARNING, "payment_unanswered", "store=%s status=%ld",
			  q->from->code, r->status);
	for (size_t i = 0; state != NULL && i < sizeof(states) / sizeof(states[0]); i++) {
		if (strcmp(state, states[i]) == 0)
			answer(q, (Trib__V1__PaymentResult)i,
			       json_string_value(json_object_get(body, "reason")));
	}
	json_decref(body);
	destroy(q);
}

/* A question goes on without a merchant too: an earlier payment must still be queried and voided. */
static void pass_on(struct question *q, const char *merchant)
{
	const Trib__V1__PaymentAsk *a = q->ask;
	json_t *body = xcheck(json_pack(
		"{s:s, s:i, s:i, s:s, s:s, s:I, s:s, s:s*, s:s*, s:o*}", "number", a->payment_ref,
		"node", q->from->node, "incarnation", (int)q->from->incarnation, "store",
		q->from->code, "order_no", a->order_no, "amount", (json_int_t)a->amount, "gateway",
		a->tender, "merchant", merchant, "code", a->code, "void_seq",
		a->has_void_seq ? json_integer((json_int_t)a->void_seq) : NULL));
	char *text = xcheck(json_dumps(body, JSON_COMPACT));

	FAULT_POINT("hq.payment_asked");
	crm_call(q->h, "POST", "/v1/store-payments", text, on_crm_answered, q);
	sodium_memzero(text, strlen(text));
	free(text);
	json_decref(body);
}

static void on_merchant_read(void *ctx, int err, const PGresult *rows, const char *message)
{
	struct question *q = ctx;

	(void)message;
	if (err == 0 && is_served(q) && crm_is_enrolled()) {
		pass_on(q, pg_null(rows, 0, 0) ? NULL : pg_text(rows, 0, 0));
		return;
	}
	answer(q, RESULT(NOT_SENT), NULL);
	destroy(q);
}

static bool is_order_name(const char *text)
{
	size_t n = 0;

	while (text[n] >= ' ' && text[n] <= '~')
		n++;
	return text[n] == '\0' && n > 0 && n <= ORDER_NO_MAX;
}

/* The number must have the host's own node. Otherwise a stolen host could void other stores' payments. */
static bool is_sound(const Trib__V1__PaymentAsk *a, int32_t node)
{
	const char *tender = store_payment_tender_of_code(a->code);

	if (store_payment_node(a->payment_ref) != node || !is_order_name(a->order_no) ||
	    !money_is_amount(a->amount, 1) || a->void_seq > LOT_SEQ_MAX)
		return false;
	if (a->code != NULL)
		return !a->has_void_seq && tender != NULL && strcmp(tender, a->tender) == 0;
	return strcmp(a->tender, "wechat") == 0 || strcmp(a->tender, "alipay") == 0;
}

void payment_questions_on_want(struct hqd *h, struct hq_stream *s, const Trib__V1__Want *w)
{
	struct question *q = xmalloc(sizeof(*q));
	struct member_post_keys keys;
	char node[16];

	*q = (struct question){ .h = h, .from = s, .want = w->id };
	member_post_keys_of_hq(&h->keys, &keys);
	if (++s->n_payment_asks <= OPEN_WITH_CHARGES_MAX)
		q->ask =
			member_post_open(&keys, &trib__v1__payment_ask__descriptor, w->payment_ask);
	sodium_memzero(&keys, sizeof(keys));
	if (q->ask == NULL || !is_sound(q->ask, s->node) ||
	    (q->ask->code == NULL && s->n_payment_asks > OPEN_MAX)) {
		destroy(q);
		return;
	}
	snprintf(node, sizeof(node), "%d", s->node);
	db_query(h->live, "SELECT trib.store_merchant($1, $2)", 2,
		 (const char *const[]){ node, q->ask->tender }, on_merchant_read, q);
}
