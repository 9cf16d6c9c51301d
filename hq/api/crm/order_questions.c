#include "hq/api/crm/order_questions.h"

#include <stdlib.h>

#include "common/io/fault.h"
#include "common/io/xalloc.h"
#include "hq/api/crm_client.h"
#include "hq/api/gate.h"
#include "hq/io/db/exception.h"
#include "hq/io/streams.h"
#include "hq/io/wants/hq_wants_private.h"

#define ANSWER_MAX_BYTES 65536

struct question {
	counter_answered *done;
	void *ctx;
};

static void on_crm_answered(void *ctx, const struct http_result *r)
{
	struct question *q = ctx;
	bool is_answered = r->status == 200 && r->len <= ANSWER_MAX_BYTES;

	FAULT_POINT("hq.orders_answered");
	q->done(q->ctx, is_answered ? 200 : 0, is_answered ? r->body : NULL);
	free(q);
}

void order_questions_on_ask(struct hqd *h, struct hq_stream *from, const Trib__V1__MemberAsk *ask,
			    counter_answered *done, void *ctx)
{
	json_t *body = json_loads(ask->orders, JSON_REJECT_DUPLICATES, NULL);
	struct question *q;
	char *text;

	if (ask->is_at_order_limit)
		exception_open(h, "order_limit_reached", from->node, "{}");
	if (!crm_is_enrolled() ||
	    json_object_update_new(body, json_pack("{s:i, s:i}", "node", from->node, "incarnation",
						   (int)from->incarnation)) != 0) {
		json_decref(body);
		done(ctx, 0, NULL);
		return;
	}
	q = xmalloc(sizeof(*q));
	*q = (struct question){ done, ctx };
	text = xcheck(json_dumps(body, JSON_COMPACT));
	crm_call(h, "POST", "/v1/order-questions", text, on_crm_answered, q);
	free(text);
	json_decref(body);
}

static struct hq_stream *find_active(const struct hqd *h, int32_t node)
{
	struct hq_stream *s;

	for (uint32_t i = 1; (s = streams_find(h, node, i)) != NULL && !s->is_active; i++)
		;
	return s;
}

/* A notice takes the way of a verdict, which relays forward and do not store. */
void call_send_order_notices(struct call *c)
{
	const json_t *node;
	size_t i;

	json_array_foreach(call_json(c, "nodes"), i, node)
	{
		struct hq_stream *s = find_active(c->h, (int32_t)json_integer_value(node));
		Trib__V1__Verdict v = TRIB__V1__VERDICT__INIT;

		v.code = TRIB__V1__VERDICT_CODE__VERDICT_ANSWERED;
		v.has_is_order_notice = v.is_order_notice = 1;
		if (s != NULL && !c->h->is_stopping)
			hq_wants_send_verdict(s, &v);
	}
	call_reply(c, json_object());
}
