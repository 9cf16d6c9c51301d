/* Writes store payments into the answers to tills; declared in answer.h. */
#include <string.h>

#include "common/io/order_name.h"
#include "common/io/time_zone.h"
#include "store-agent/io/api/answer_internal.h"
#include "store-agent/io/api/api.h"
#include "store-agent/io/journal/journal_payments.h"

#define LISTED_MAX 500

static const char *const state_words[] = {
	[PAYMENT_PENDING] = "pending", [PAYMENT_PAID] = "paid", [PAYMENT_VOIDED] = "voided",
	[PAYMENT_ENDED] = "voided",    [PAYMENT_USED] = "used",
};

/* The last row of each table is for all other reasons. */
static const struct reason {
	const char *word, *zh, *en;
} pending_reasons[] = {
	{ "confirming", "请顾客在手机上确认付款。", "Ask the customer to confirm on their phone." },
	{ NULL, "正在查询付款结果，请稍候。", "The payment's result is being checked. Please wait." },
}, voided_reasons[] = {
	{ "insufficient_funds", "顾客余额不足，请换一种付款方式。",
	  "The customer's funds are too low. Ask for another way to pay." },
	{ "code_invalid", "付款码已过期或已使用，请顾客刷新后重新扫码。",
	  "The code has expired or was used. Ask the customer to refresh it, and scan again." },
	{ "not_confirmed", "顾客未及时确认，收款已撤销。如已扣款，将原路退回。",
	  "The customer did not confirm in time. If they were charged, the money goes back." },
	{ "merchant_refused", "支付网关拒绝了本店的商户号。请用收款码牌收款，并告知总部。",
	  "The gateway refuses this store's merchant. Use the QR stand, and inform HQ." },
	{ "no_merchant", "本店尚未开通这种付款码的收款，请用收款码牌收款。",
	  "This store has no merchant for this wallet. Use the QR stand." },
	{ "unavailable", "总部的收款服务暂时不可用，请用收款码牌收款。",
	  "HQ cannot charge codes at the moment. Use the QR stand." },
	{ "voided", "收款已撤销。如已扣款，将原路退回。",
	  "The payment was voided. If the customer was charged, the money goes back." },
	{ "order_cancelled", "订单已取消。如已扣款，将原路退回。",
	  "The order was cancelled. If the customer was charged, the money goes back." },
	{ NULL, "付款未成功。请重新扫码，或换一种付款方式。",
	  "The payment was declined. Scan a new code, or ask for another way to pay." },
};

static void put_reason(const struct store_payment *p, struct json_writer *w)
{
	const struct reason *r = p->state == PAYMENT_PENDING ? pending_reasons : voided_reasons;

	writer_key_string(w, "reason", p->reason[0] != '\0' ? p->reason : NULL);
	if (p->reason[0] == '\0')
		return;
	while (r->word != NULL && strcmp(r->word, p->reason) != 0)
		r++;
	writer_key(w, "message");
	writer_raw(w, "{");
	writer_key_string(w, "zh", r->zh);
	writer_key_string(w, "en", r->en);
	writer_raw(w, "}");
}

static void put_payment(struct store *s, const struct store_payment *p, struct json_writer *w)
{
	struct agent_record order;
	struct order_name name;
	char txn[TXN_TEXT_BYTES];

	order_name_split(p->order_no, &name);
	writer_comma(w);
	writer_raw(w, "{");
	writer_key_string(w, "payment_ref", p->ref);
	writer_key_string(w, "order_no", name.number);
	if (name.lane != 0)
		writer_key_string(w, "day", name.day);
	writer_key_string(w, "verb", agent_verb_name(p->verb));
	writer_key_int(w, "amount", p->amount);
	writer_key_string(w, "tender", p->tender);
	writer_key_string(w, "state", state_words[p->state]);
	put_reason(p, w);
	if (p->voided_lane != 0)
		writer_key_int(w, "voided_lane", p->voided_lane);
	if (p->voided_by[0] != '\0')
		writer_key_string(w, "voided_by", p->voided_by);
	writer_key_bool(w, "ended", p->state == PAYMENT_ENDED);
	writer_key_int(w, "lane", p->lane);
	writer_key_string(w, "operator", p->operator_name[0] != '\0' ? p->operator_name : NULL);
	writer_key_time(w, "created_at", p->at_ms, time_zone_offset_min(p->at_ms));
	if (p->state == PAYMENT_USED &&
	    journal_find_order(s->journal, p->verb, p->order_no, &order)) {
		answer_txn(s, order.seq, txn);
		writer_key_string(w, "txn", txn);
	}
	writer_raw(w, "}");
}

void answer_payment(struct store *s, struct http_request *http, const struct store_payment *p)
{
	writer_clear(&s->api->text);
	put_payment(s, p, &s->api->text);
	answer_text(s, http, 200, &s->api->text);
}

struct listing {
	struct store *store;
	struct json_writer *w;
	bool has_all_states;
	size_t n;
};

static void put_listed(void *ctx, const struct store_payment *p)
{
	struct listing *x = ctx;

	if (p->lane == ONLINE_ORDER_LANE && !x->has_all_states) /* the board shows its order */
		return;
	if ((x->has_all_states || payment_is_unused(p)) && x->n++ < LISTED_MAX)
		put_payment(x->store, p, x->w);
}

void answer_put_payments(struct store *s, const char *key, const char *order_no,
			 struct json_writer *w)
{
	struct listing x = { .store = s, .w = w, .has_all_states = order_no != NULL };

	writer_key(w, key);
	writer_raw(w, "[");
	journal_each_payment(s->journal, order_no, put_listed, &x);
	writer_raw(w, "]");
}

void answer_put_voided_payments(struct store *s, uint32_t lane, struct json_writer *w)
{
	struct listing x = { .store = s, .w = w, .has_all_states = true };

	writer_key(w, "voided_payments");
	writer_raw(w, "[");
	journal_each_voided_payment(s->journal, lane, put_listed, &x);
	writer_raw(w, "]");
}

void answer_set_payments(struct store *s, const char *order_no, json_t *facts)
{
	struct json_writer w = { 0 };

	writer_raw(&w, "{");
	answer_put_payments(s, "payments", order_no, &w);
	writer_raw(&w, "}");
	json_object_update_new(facts, json_loads(w.data, 0, NULL));
	writer_finish(&w);
}
