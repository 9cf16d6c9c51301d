/* WeChat Pay's 委托代扣: agreements and their charges; see gateway.h. Only the notice is a call of API v3. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/payments/gateway.h"

#define DIGITS "0123456789"

static const char *const no_agreement[] = { "-25", "RESULT NULL", "RESULT_NULL",
					    "CONTRACT_NOT_EXIST", NULL };

/* Answers to a charge. Any other code, except a decline, says nothing about the order. */
static const char *const order_exists[] = { "ORDER_ACCEPTED", "ORDERPAID", "ORDERCLOSED", NULL };
static const char *const not_accepted[] = { "CONTRACTERROR", "RULELIMIT", "RULE_LIMIT",
					    "INVALID_REQUEST", NULL };

int wechat_find_template(const char *templates, const char *plan, char ret[WECHAT_TEMPLATE_BYTES])
{
	for (const char *at = templates; at != NULL;) {
		const char *name = at + strspn(at, " "), *id;
		size_t name_len = strcspn(name, "=,"), id_len;

		if (name_len == 0 || name[name_len] != '=' || name[name_len - 1] == ' ')
			return -1;
		id = name + name_len + 1;
		id_len = strspn(id, DIGITS);
		if (id_len == 0 || id_len >= WECHAT_TEMPLATE_BYTES ||
		    (id[id_len] != ',' && id[id_len] != '\0'))
			return -1;
		if (strlen(plan) == name_len && strncmp(name, plan, name_len) == 0) {
			snprintf(ret, WECHAT_TEMPLATE_BYTES, "%.*s", (int)id_len, id);
			return 1;
		}
		at = id[id_len] == ',' ? id + id_len + 1 : NULL;
	}
	return 0;
}

/* A value of NULL or "" adds nothing. */
static void add(json_t *fields, const char *name, const char *value)
{
	if (value != NULL && value[0] != '\0')
		(void)json_object_set_new(fields, name, json_string(value));
}

static void add_number(json_t *fields, const char *name, int64_t value)
{
	(void)json_object_set_new(fields, name, json_sprintf("%lld", (long long)value));
}

/* The id stays valid when the plan gets another template, so it is used as soon as we have it. */
static void name_agreement(const struct gateway *g, const struct gateway_agreement *a, bool is_new,
			   json_t *fields)
{
	char template[WECHAT_TEMPLATE_BYTES];

	add(fields, "version", "1.0");
	if (!is_new && a->id[0] != '\0') {
		add(fields, "contract_id", a->id);
		return;
	}
	add(fields, "contract_code", a->code);
	if (wechat_find_template(g->templates, a->plan, template) == 1)
		add(fields, "plan_id", template);
}

/* Takes fields. Each request needs a serial number of its own. */
static struct provider_request build_signing(const struct gateway *g, const struct gateway_order *o,
					     const struct gateway_stamp *s, json_t *fields)
{
	char signature[SHA256_HEX_BYTES], random[5], *query;
	struct provider_request r = { 0 };
	bool is_h5 = o->openid == NULL;

	snprintf(random, sizeof(random), "%.4s", s->nonce);
	name_agreement(g, o->agreement, true, fields);
	add(fields, "contract_display_account", o->agreement->display_name);
	add(fields, "notify_url", o->notify_url);
	add_number(fields, "request_serial", s->now_s * 100000 + strtol(random, NULL, 16));
	add_number(fields, "timestamp", s->now_s);
	add(fields, is_h5 ? "clientip" : "return_web", is_h5 ? o->address : "1");
	wechat_v2_sign(g->v2_key, fields, is_h5, signature);
	add(fields, "sign", signature);
	query = gateway_join(fields, true);
	r.url = provider_format("%s/papay/%sentrustweb?%s", g->url, is_h5 ? "h5" : "", query);
	free(query);
	json_decref(fields);
	return r;
}

static struct provider_request build(const struct gateway *g, enum gateway_call call,
				     const struct gateway_order *o, const struct gateway_stamp *s)
{
	json_t *fields;

	assert(call != GATEWAY_MOVE);
	if (call == GATEWAY_ANNOUNCE)
		return wechat_pay_sign(
			g, provider_format("/v3/papay/contracts/%s/notify", o->agreement->id),
			json_pack("{s:s, s:s, s:{s:I, s:s}}", "mchid", g->merchant, "appid",
				  g->app_id, "estimated_amount", "amount", (json_int_t)o->amount,
				  "currency", "CNY"),
			s);
	fields = json_pack("{s:s, s:s}", "appid", g->app_id, "mch_id", g->merchant);
	if (call == GATEWAY_SIGN)
		return build_signing(g, o, s, fields);
	if (call == GATEWAY_CHECK || call == GATEWAY_TERMINATE) {
		name_agreement(g, o->agreement, false, fields);
		if (call == GATEWAY_CHECK)
			return wechat_v2_post(g, "/papay/querycontract", fields);
		add(fields, "contract_termination_remark", "自动续费已结束");
		return wechat_v2_post(g, "/papay/deletecontract", fields);
	}
	add(fields, "nonce_str", s->nonce);
	add(fields, "out_trade_no", o->number);
	if (call != GATEWAY_CHARGE)
		return wechat_v2_post(
			g, call == GATEWAY_QUERY ? "/pay/orderquery" : "/pay/closeorder", fields);
	add(fields, "body", o->subject);
	add_number(fields, "total_fee", o->amount);
	add(fields, "notify_url", o->notify_url);
	add(fields, "trade_type", "PAP");
	add(fields, "contract_id", o->agreement->id);
	add(fields, "device_info", "ONLINE"); /* for the bill */
	return wechat_v2_post(g, "/pay/pappayapply", fields);
}

/* The order's amount in fen, with what a coupon has paid; 0 if the field is missing, -1 if it is no number. */
static int64_t total_of(const json_t *fields)
{
	const char *text = json_text(fields, "total_fee");

	return strlen(text) <= 12 && text[strspn(text, DIGITS)] == '\0' ? strtoll(text, NULL, 10) :
									  -1;
}

static struct gateway_result read_query(const struct gateway_order *o, const json_t *fields)
{
	static const char *const paid[] = { "SUCCESS", "REFUND", NULL };
	static const char *const failed[] = { "PAYERROR", "PAY_FAIL", "CLOSED", NULL };
	const char *state = json_text(fields, "trade_state");

	if (!gateway_has(fields, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_order");
	if (!gateway_is_among(state, paid))
		return gateway_result(
			gateway_is_among(state, failed) ? GATEWAY_REFUSED : GATEWAY_OPEN, state);
	if (total_of(fields) != o->amount)
		return gateway_result(GATEWAY_FAILED, "other_amount");
	return gateway_result(GATEWAY_DONE, json_text(fields, "transaction_id"));
}

/* The state 9 means that the member is still signing. */
static struct gateway_result read_check(const struct gateway_agreement *a, const json_t *fields)
{
	if (!gateway_has(fields, "contract_code", a->code))
		return gateway_result(GATEWAY_FAILED, "other_agreement");
	if (gateway_has(fields, "contract_state", "0"))
		return gateway_result(GATEWAY_DONE, json_text(fields, "contract_id"));
	if (gateway_has(fields, "contract_state", "1"))
		return gateway_result(GATEWAY_REFUSED, "TERMINATED");
	return gateway_has(fields, "contract_state", "9") ?
		       gateway_result(GATEWAY_UNKNOWN, "SIGNING") :
		       gateway_result(GATEWAY_FAILED, "malformed");
}

static struct gateway_result read_error(enum gateway_call call, const struct gateway_order *o,
					const char *code)
{
	enum gateway_outcome outcome = GATEWAY_FAILED;

	if (call == GATEWAY_CHECK || call == GATEWAY_TERMINATE) {
		if (gateway_is_among(code, no_agreement))
			return gateway_missing_agreement(call, o->agreement, "CONTRACT_NOT_EXIST");
	} else if (call == GATEWAY_CHARGE) {
		if (gateway_is_among(code, order_exists))
			outcome = GATEWAY_OPEN;
		else if (gateway_is_decline(code) || gateway_is_among(code, not_accepted))
			outcome = GATEWAY_REFUSED;
	} else if (strcmp(code, "ORDERNOTEXIST") == 0) {
		outcome = GATEWAY_UNKNOWN;
	} else if (call == GATEWAY_CLOSE && strcmp(code, "ORDERCLOSED") == 0) {
		outcome = GATEWAY_DONE;
	}
	return gateway_result(outcome, code);
}

/* WeChat Pay does not sign this answer. The member will follow the link, so it must lead to a web page. */
static struct gateway_result read_signing(const struct gateway *g, const json_t *fields)
{
	const char *url = json_text(fields, "redirect_url");

	if (strncmp(url, "https://", 8) == 0 || strncmp(url, g->url, strlen(g->url)) == 0)
		return gateway_result(GATEWAY_DONE, url);
	return gateway_result(GATEWAY_FAILED, "no_redirect_url");
}

/* Without a `return_code` of SUCCESS, WeChat Pay has not understood the request, and signs nothing. */
static struct gateway_result read_fields(const struct gateway *g, enum gateway_call call,
					 const struct gateway_order *o, json_t *fields)
{
	if (!gateway_has(fields, "return_code", "SUCCESS"))
		return gateway_result(GATEWAY_FAILED,
				      fields != NULL ? "request_rejected" : "malformed");
	if (call == GATEWAY_SIGN)
		return read_signing(g, fields);
	if (!wechat_v2_is_signed(g, fields))
		return gateway_result(GATEWAY_FAILED, "bad_signature");
	if (!gateway_has(fields, "result_code", "SUCCESS"))
		return read_error(call, o, json_text(fields, "err_code"));
	if (!gateway_has(fields, "mch_id", g->merchant))
		return gateway_result(GATEWAY_FAILED, "other_merchant");
	if (call == GATEWAY_QUERY)
		return read_query(o, fields);
	if (call == GATEWAY_CHECK)
		return read_check(o->agreement, fields);
	return gateway_result(call == GATEWAY_CHARGE ? GATEWAY_OPEN : GATEWAY_DONE, "SUCCESS");
}

static struct gateway_result read_announcement(const struct gateway *g,
					       const struct gateway_message *m, const json_t *body)
{
	const char *code = json_text(body, "code");

	if (m->status / 100 == 2)
		return wechat_pay_is_signed(g, m) ? gateway_result(GATEWAY_DONE, "SUCCESS") :
						    gateway_result(GATEWAY_FAILED, "bad_signature");
	if (strcmp(code, "RESOURCE_ALREADY_EXISTS") == 0)
		return gateway_result(GATEWAY_DONE, code);
	return gateway_result(
		gateway_is_among(code, no_agreement) ? GATEWAY_REFUSED : GATEWAY_FAILED, code);
}

static struct gateway_result read_response(const struct gateway *g, enum gateway_call call,
					   const struct gateway_order *o,
					   const struct gateway_message *m)
{
	json_t *body = call == GATEWAY_ANNOUNCE ? json_loadb(m->body, m->len, 0, NULL) :
						  wechat_v2_parse(m);
	struct gateway_result r = call == GATEWAY_ANNOUNCE ? read_announcement(g, m, body) :
							     read_fields(g, call, o, body);

	json_decref(body);
	return r;
}

/* These callbacks have no time of sending. A replay only causes a query. */
static const char *read_callback(const struct gateway *g, const struct gateway_message *m,
				 struct gateway_notice *ret)
{
	json_t *fields = wechat_v2_parse(m);
	const char *why = memmem(m->body, m->len, "<!DOCTYPE", 9) != NULL ? "doctype" : "malformed";

	if (fields == NULL)
		return why;
	if (!wechat_v2_is_signed(g, fields))
		why = "bad_signature";
	else if (!gateway_has(fields, "mch_id", g->merchant))
		why = "other_merchant";
	else if (gateway_has(fields, "change_type", "ADD") ||
		 gateway_has(fields, "change_type", "DELETE"))
		why = gateway_fill_agreement_notice(json_text(fields, "contract_code"), ret);
	else if (!gateway_has(fields, "out_trade_no", ""))
		why = gateway_fill_notice(json_text(fields, "out_trade_no"), "", total_of(fields),
					  gateway_has(fields, "trade_state", "SUCCESS"), ret);
	json_decref(fields);
	return why;
}

const struct gateway_protocol wechat_agreement_protocol = { build, read_response, read_callback };
