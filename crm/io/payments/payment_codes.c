/* The calls about a store payment at both gateways: charge, query and reverse; see gateway.h. */
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/payments/gateway.h"

/* The beginnings of the error codes that say nothing against the merchant. A NULL word: a query must show more. */
static const struct {
	const char *prefix, *word;
} refusals[] = {
	{ "USERPAYING", NULL },
	{ "NOTPAY", NULL },
	{ "SYSTEM", NULL },
	{ "BANK", NULL },
	{ "ORDERPAID", NULL },
	{ "ORDER_PAID", NULL },
	{ "OUT_TRADE_NO_USED", NULL },
	{ "10003", NULL },
	{ "20000", NULL },
	{ "ACQ.SYSTEM_ERROR", NULL },
	{ "ACQ.TRADE_HAS_SUCCESS", NULL },
	{ "AUTH_CODE", "code_invalid" },
	{ "AUTHCODE", "code_invalid" },
	{ "ORDER", "code_invalid" }, /* closed or reversed */
	{ "ACQ.PAYMENT_AUTH_CODE", "code_invalid" },
	{ "ACQ.TRADE_HAS_CLOSE", "code_invalid" },
	{ "NOT_ENOUGH", "insufficient_funds" },
	{ "NOTENOUGH", "insufficient_funds" },
	{ "ACQ.BUYER_BALANCE", "insufficient_funds" },
	{ "ACQ.BUYER_BANKCARD_BALANCE", "insufficient_funds" },
	{ "PAYERROR", "declined" },
	{ "RULE", "declined" },
	{ "ACCOUNT", "declined" },
	{ "BUYER", "declined" },
	{ "NOTSUPORTCARD", "declined" },
	{ "ACQ.PULL_MOBILE_CASHIER", "declined" },
};

const char *payment_code_refusal(const char *code)
{
	for (size_t i = 0; i < sizeof(refusals) / sizeof(refusals[0]); i++) {
		if (strncmp(code, refusals[i].prefix, strlen(refusals[i].prefix)) == 0)
			return refusals[i].word;
	}
	if (gateway_is_decline(code))
		return "declined";
	/* Our own codes, such as `bad_signature`, have only these characters. */
	return code[strspn(code, "abcdefghijklmnopqrstuvwxyz_")] == '\0' ? NULL :
									   "merchant_refused";
}

/* An error needs no signature, because it makes no payment paid. */
static struct gateway_result read_error(enum gateway_call call, const char *code)
{
	static const char *const missing[] = { "ORDER_NOT_EXIST", "ORDERNOTEXIST",
					       "ACQ.TRADE_NOT_EXIST", NULL };
	static const char *const confirming[] = { "USERPAYING", "10003", NULL };
	const char *word = payment_code_refusal(code);

	if (gateway_is_among(code, missing))
		return gateway_result(GATEWAY_UNKNOWN, code);
	if (gateway_is_among(code, confirming))
		return gateway_result(GATEWAY_OPEN, code);
	if (call == GATEWAY_PAY && word != NULL && strcmp(word, "merchant_refused") != 0)
		return gateway_result(GATEWAY_REFUSED, code);
	return gateway_result(GATEWAY_FAILED, code);
}

static struct gateway_result read_paid(const struct gateway_order *o, int64_t amount,
				       const char *transaction, bool has_refunds)
{
	struct gateway_result r = amount == o->amount ?
					  gateway_result(GATEWAY_DONE, transaction) :
					  gateway_result(GATEWAY_FAILED, "other_amount");

	r.has_refunds = r.outcome == GATEWAY_DONE && has_refunds;
	return r;
}

/* ---- WeChat Pay ---- */

/* The device's name makes the bill name the store. */
static struct provider_request build_wechat(const struct gateway *g, enum gateway_call call,
					    const struct gateway_order *o,
					    const struct gateway_stamp *s)
{
	const char *base = g->partner != NULL ? "/v3/pay/partner/transactions" :
						"/v3/pay/transactions";
	json_t *body;

	if (call == GATEWAY_QUERY)
		return wechat_pay_query(g, o->number, s);
	body = g->partner != NULL ?
		       json_pack("{s:s, s:s, s:s}", "sp_appid", g->app_id, "sp_mchid", g->partner,
				 "sub_mchid", g->merchant) :
		       json_pack("{s:s, s:s}", "appid", g->app_id, "mchid", g->merchant);
	if (call == GATEWAY_REVERSE)
		return wechat_pay_sign(
			g, provider_format("%s/out-trade-no/%s/reverse", base, o->number), body, s);
	(void)json_object_update_new(
		body,
		json_pack("{s:s, s:s, s:{s:s}, s:{s:I, s:s}, s:{s:s, s:{s:s}}}", "description",
			  o->subject, "out_trade_no", o->number, "payer", "auth_code", o->code,
			  "amount", "total", (json_int_t)o->amount, "currency", "CNY", "scene_info",
			  "device_id", o->store, "store_info", "out_id", o->store));
	return wechat_pay_sign(g, provider_format("%s/codepay", base), body, s);
}

/* An order in the state PAYERROR is open, since WeChat Pay wants it reversed. */
static struct gateway_result read_transaction(const struct gateway *g,
					      const struct gateway_order *o, const json_t *t)
{
	static const char *const ended[] = { "CLOSED", "REVOKED", NULL };
	const char *state = json_text(t, "trade_state");
	const json_t *total = json_object_get(json_object_get(t, "amount"), "total");
	bool has_refunds = strcmp(state, "REFUND") == 0;

	if (!gateway_has(t, g->partner != NULL ? "sub_mchid" : "mchid", g->merchant) ||
	    !gateway_has(t, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_merchant");
	if (strcmp(state, "SUCCESS") == 0 || has_refunds)
		return read_paid(o, json_integer_value(total), json_text(t, "transaction_id"),
				 has_refunds);
	return gateway_result(gateway_is_among(state, ended) ? GATEWAY_REFUSED : GATEWAY_OPEN,
			      state);
}

static struct gateway_result read_wechat(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o,
					 const struct gateway_message *m)
{
	json_t *body = json_loadb(m->body, m->len, 0, NULL);
	struct gateway_result r;

	if (m->status == 202)
		r = gateway_result(GATEWAY_OPEN, "USERPAYING");
	else if (m->status / 100 != 2)
		r = read_error(call, json_text(body, "code"));
	else if (!wechat_pay_is_signed(g, m))
		r = gateway_result(GATEWAY_FAILED, wechat_pay_why_unsigned(m));
	else if (call == GATEWAY_REVERSE)
		r = gateway_result(GATEWAY_DONE, "REVOKED");
	else
		r = read_transaction(g, o, body);
	json_decref(body);
	return r;
}

const struct gateway_protocol wechat_code_protocol = { .build = build_wechat, .read = read_wechat };

/* ---- Alipay ---- */

static struct provider_request build_alipay(const struct gateway *g, enum gateway_call call,
					    const struct gateway_order *o,
					    const struct gateway_stamp *s)
{
	const char *method = call == GATEWAY_QUERY ? "trade.query" : "trade.cancel";
	json_t *content = json_pack("{s:s}", "out_trade_no", o->number);

	if (call == GATEWAY_PAY) {
		method = "trade.pay";
		(void)json_object_update_new(
			content, json_pack("{s:s, s:s, s:s, s:o, s:s, s:s}", "scene", "bar_code",
					   "auth_code", o->code, "subject", o->subject,
					   "total_amount", alipay_yuan(o->amount), "seller_id",
					   g->merchant, "store_id", o->store));
	}
	return alipay_request(g, method, content, o, false, s->now_s);
}

/* A charge's answer has no status. Alipay closes a trade that is wholly refunded, but keeps its time of payment. */
static struct gateway_result read_trade(enum gateway_call call, const struct gateway_order *o,
					const json_t *t)
{
	static const char *const paid[] = { "TRADE_SUCCESS", "TRADE_FINISHED", NULL };
	const char *status = json_text(t, "trade_status");
	bool is_closed = strcmp(status, "TRADE_CLOSED") == 0;

	if (!gateway_has(t, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_order");
	if (call == GATEWAY_REVERSE)
		return gateway_has(t, "retry_flag", "N") ? gateway_result(GATEWAY_DONE, "10000") :
							   gateway_result(GATEWAY_OPEN, "retry");
	if ((call == GATEWAY_PAY && status[0] == '\0') || gateway_is_among(status, paid) ||
	    (is_closed && !gateway_has(t, "send_pay_date", "")))
		return read_paid(o, gateway_read_yuan(json_text(t, "total_amount")),
				 json_text(t, "trade_no"), is_closed);
	return gateway_result(is_closed ? GATEWAY_REFUSED : GATEWAY_OPEN, status);
}

static struct gateway_result read_alipay(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o,
					 const struct gateway_message *m)
{
	bool is_signed;
	json_t *content = alipay_open_response(g, m, &is_signed);
	const char *code = json_text(content, "code");
	struct gateway_result r;

	if (strcmp(code, "10003") == 0 || strcmp(code, "20000") == 0)
		r = read_error(call, code);
	else if (strcmp(code, "10000") != 0)
		r = read_error(call, json_text(content, "sub_code"));
	else if (!is_signed)
		r = gateway_result(GATEWAY_FAILED, "bad_signature");
	else
		r = read_trade(call, o, content);
	json_decref(content);
	return r;
}

const struct gateway_protocol alipay_code_protocol = { .build = build_alipay, .read = read_alipay };
