/* The calls that request and query a refund, at both gateways; see gateway.h. */
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/payments/gateway.h"

#define WECHAT_PATH "/v3/refund/domestic/refunds"

bool gateway_is_refund(enum gateway_call call)
{
	return call == GATEWAY_REFUND || call == GATEWAY_QUERY_REFUND;
}

/* An error needs no signature. It can cause only another request under the same number, or a task for finance. */
static struct gateway_result read_error(enum gateway_call call, const char *code)
{
	static const char *const missing[] = { "RESOURCE_NOT_EXISTS", "ACQ.TRADE_NOT_EXIST", NULL };
	static const char *const passing[] = { "SYSTEM_ERROR",
					       "FREQUENCY_LIMITED",
					       "ACQ.SYSTEM_ERROR",
					       "aop.ACQ.SYSTEM_ERROR",
					       "isp.unknow-error",
					       "aop.unknow-error",
					       NULL };

	if (call == GATEWAY_QUERY_REFUND)
		return gateway_result(
			gateway_is_among(code, missing) ? GATEWAY_UNKNOWN : GATEWAY_FAILED, code);
	return gateway_result(gateway_is_among(code, passing) ? GATEWAY_FAILED : GATEWAY_REFUSED,
			      code);
}

/* ---- WeChat Pay ---- */

static struct provider_request build_wechat(const struct gateway *g, enum gateway_call call,
					    const struct gateway_order *o,
					    const struct gateway_stamp *s)
{
	const char *sub = g->partner != NULL ? g->merchant : NULL;

	if (call == GATEWAY_QUERY_REFUND)
		return wechat_pay_sign(g,
				       provider_format(WECHAT_PATH "/%s%s%s", o->refund_number,
						       sub != NULL ? "?sub_mchid=" : "",
						       sub != NULL ? sub : ""),
				       NULL, s);
	return wechat_pay_sign(g, provider_format(WECHAT_PATH),
			       json_pack("{s:s*, s:s, s:s, s:{s:I, s:I, s:s}}", "sub_mchid", sub,
					 "out_trade_no", o->number, "out_refund_no",
					 o->refund_number, "amount", "refund",
					 (json_int_t)o->refund_amount, "total",
					 (json_int_t)o->amount, "currency", "CNY"),
			       s);
}

static struct gateway_result read_wechat_refund(const struct gateway_order *o, const json_t *refund)
{
	const char *status = json_text(refund, "status");
	const json_t *amount = json_object_get(json_object_get(refund, "amount"), "refund");

	if (!gateway_has(refund, "out_refund_no", o->refund_number) ||
	    !gateway_has(refund, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_refund");
	if (strcmp(status, "CLOSED") == 0)
		return gateway_result(GATEWAY_REFUSED, status);
	if (json_integer_value(amount) != o->refund_amount)
		return gateway_result(GATEWAY_FAILED, "other_amount");
	if (strcmp(status, "PROCESSING") == 0 || strcmp(status, "ABNORMAL") == 0)
		return gateway_result(GATEWAY_OPEN, status);
	return gateway_result(strcmp(status, "SUCCESS") == 0 ? GATEWAY_DONE : GATEWAY_FAILED,
			      status);
}

static struct gateway_result read_wechat(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o,
					 const struct gateway_message *m)
{
	json_t *body = json_loadb(m->body, m->len, 0, NULL);
	struct gateway_result r = gateway_result(GATEWAY_FAILED, wechat_pay_why_unsigned(m));

	if (m->status / 100 != 2)
		r = read_error(call, json_text(body, "code"));
	else if (wechat_pay_is_signed(g, m))
		r = read_wechat_refund(o, body);
	json_decref(body);
	return r;
}

const struct gateway_protocol wechat_refund_protocol = { .build = build_wechat,
							 .read = read_wechat };

/* ---- Alipay ---- */

static struct provider_request build_alipay(const struct gateway *g, enum gateway_call call,
					    const struct gateway_order *o,
					    const struct gateway_stamp *s)
{
	bool is_query = call == GATEWAY_QUERY_REFUND;

	return alipay_request(g, is_query ? "trade.fastpay.refund.query" : "trade.refund",
			      json_pack("{s:s, s:s, s:o*}", "out_trade_no", o->number,
					"out_request_no", o->refund_number, "refund_amount",
					is_query ? NULL : alipay_yuan(o->refund_amount)),
			      o, false, s->now_s);
}

/* A query succeeds also if there is no such refund. A request's `refund_fee` is the sum of all refunds of the order. */
static struct gateway_result read_alipay_refund(enum gateway_call call,
						const struct gateway_order *o, const json_t *refund)
{
	if (call == GATEWAY_QUERY_REFUND && json_text(refund, "refund_status")[0] == '\0')
		return gateway_result(GATEWAY_UNKNOWN, "no_refund");
	if (!gateway_has(refund, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_refund");
	if (call == GATEWAY_REFUND) {
		if (gateway_read_yuan(json_text(refund, "refund_fee")) < o->refund_amount ||
		    !gateway_has(refund, "fund_change", "Y"))
			return gateway_result(GATEWAY_FAILED, "no_fund_change");
		return gateway_result(GATEWAY_DONE, "10000");
	}
	if (!gateway_has(refund, "out_request_no", o->refund_number))
		return gateway_result(GATEWAY_FAILED, "other_refund");
	if (gateway_read_yuan(json_text(refund, "refund_amount")) != o->refund_amount)
		return gateway_result(GATEWAY_FAILED, "other_amount");
	return gateway_result(gateway_has(refund, "refund_status", "REFUND_SUCCESS") ?
				      GATEWAY_DONE :
				      GATEWAY_FAILED,
			      json_text(refund, "refund_status"));
}

static struct gateway_result read_alipay(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o,
					 const struct gateway_message *m)
{
	bool is_signed;
	json_t *content = alipay_open_response(g, m, &is_signed);
	struct gateway_result r = gateway_result(GATEWAY_FAILED, "bad_signature");

	if (!gateway_has(content, "code", "10000"))
		r = read_error(call, json_text(content, "sub_code"));
	else if (is_signed)
		r = read_alipay_refund(call, o, content);
	json_decref(content);
	return r;
}

const struct gateway_protocol alipay_refund_protocol = { .build = build_alipay,
							 .read = read_alipay };
