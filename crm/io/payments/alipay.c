/* Alipay's open platform with RSA2 signatures; see gateway.h. */
#include <curl/curl.h>
#include <iconv.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/payments/gateway.h"

#define GBK "GB18030" /* its superset */
#define FRESH_S (26 * 3600) /* Alipay repeats a callback for 25 hours */

char *alipay_sign(const struct gateway *g, json_t *fields, int64_t now_s)
{
	char now[32], *text, *signature;

	(void)json_object_update_new(fields, json_pack("{s:s, s:s, s:s, s:s, s:s}", "app_id",
						       g->app_id, "charset", "utf-8", "sign_type",
						       "RSA2", "version", "1.0", "timestamp",
						       gateway_format_time(now_s, false, now)));
	text = gateway_join(fields, false);
	signature = signature_create(g->own_key, text);
	(void)json_object_set_new(fields, "sign", json_string(signature));
	free(signature);
	free(text);
	text = gateway_join(fields, true);
	json_decref(fields);
	return text;
}

/* Return bytes in another encoding, or NULL if they are not valid. The caller frees the result. */
static char *recode(const char *bytes, size_t len, const char *from, const char *to)
{
	char *in = (char *)(uintptr_t)bytes, *text, *out;
	iconv_t code = iconv_open(to, from);
	size_t room = 4 * len;

	if (code == (iconv_t)-1)
		return NULL;
	out = text = xmalloc(room + 1);
	if (iconv(code, &in, &len, &out, &room) == (size_t)-1) {
		free(text);
		text = NULL;
	} else {
		*out = '\0';
	}
	iconv_close(code);
	return text;
}

/* The signature covers the bytes of the content, so we parse exactly these bytes. In GBK, the second byte of a
 * character may look like a brace. So the content's end is found in UTF-8, and the content is encoded again. */
json_t *alipay_open_response(const struct gateway *g, const struct gateway_message *m,
			     bool *ret_is_signed)
{
	json_t *whole = json_loadb(m->body, m->len, 0, NULL);
	char *decoded = whole == NULL ? recode(m->body, m->len, GBK, "UTF-8") : NULL, *sent = NULL;
	const char *name = strstr(decoded != NULL ? decoded : m->body, "_response\""),
		   *start = name != NULL ? strchr(name, '{') : NULL;
	json_error_t end;
	json_t *content = start != NULL ? json_loads(start, JSON_DISABLE_EOF_CHECK, &end) : NULL;

	if (decoded != NULL)
		whole = json_loads(decoded, 0, NULL);
	if (content != NULL)
		sent = decoded != NULL ? recode(start, (size_t)end.position, "UTF-8", GBK) :
					 strndup(start, (size_t)end.position);
	*ret_is_signed = sent != NULL && signature_is_valid(g->their_key, sent, strlen(sent),
							    json_text(whole, "sign"));
	free(sent);
	free(decoded);
	json_decref(whole);
	return content;
}

/* Decode "name=value" in place, and add the value's bytes. False: it is no new field. */
static bool add_field(json_t *fields, char *name)
{
	char *equals = strchr(name, '='), *value;
	bool is_added;
	int len;

	if (equals == NULL || json_object_size(fields) == GATEWAY_FIELDS_MAX)
		return false;
	*equals = '\0';
	for (char *plus = equals + 1; (plus = strchr(plus, '+')) != NULL;)
		*plus = ' ';
	value = curl_easy_unescape(NULL, equals + 1, 0, &len);
	is_added = value != NULL && strlen(value) == (size_t)len &&
		   json_object_get(fields, name) == NULL &&
		   json_object_set_new(fields, name, json_string_nocheck(value)) == 0;
	curl_free(value);
	return is_added;
}

/* Turn the fields' bytes into UTF-8. False: they are not in the charset that they name. */
static bool decode_fields(json_t *fields)
{
	const char *from = strncasecmp(json_text(fields, "charset"), "GB", 2) == 0 ? GBK : "UTF-8";
	bool is_valid = true;
	const char *name;
	json_t *value;

	json_object_foreach(fields, name, value)
	{
		char *text =
			recode(json_string_value(value), json_string_length(value), from, "UTF-8");

		is_valid = is_valid && json_string_set(value, text) == 0;
		free(text);
	}
	return is_valid;
}

json_t *alipay_open_callback(const struct gateway *g, const struct gateway_message *m)
{
	char *copy = provider_format("%s", m->body), *rest = copy, *signature, *text;
	json_t *fields = json_object();
	bool is_valid = strlen(copy) == m->len;

	while (is_valid && rest != NULL)
		is_valid = add_field(fields, strsep(&rest, "&"));
	signature = provider_format("%s", json_text(fields, "sign"));
	(void)json_object_del(fields, "sign");
	(void)json_object_del(fields, "sign_type");
	text = gateway_join(fields, false);
	is_valid = is_valid && signature_is_valid(g->their_key, text, strlen(text), signature);
	free(text);
	free(signature);
	free(copy);
	if (is_valid && decode_fields(fields))
		return fields;
	json_decref(fields);
	return NULL;
}

json_t *alipay_yuan(int64_t fen)
{
	return json_sprintf("%lld.%02lld", (long long)(fen / 100), (long long)(fen % 100));
}

/* Alipay wants the attachment encoded once more. The store's name goes into the bill. */
static json_t *describe(const struct gateway_order *o)
{
	char ends[32], *attachment = curl_easy_escape(NULL, o->attachment, 0);
	json_t *content = json_pack("{s:o, s:s, s:s, s:s, s:s, s:s, s:s}", "total_amount",
				    alipay_yuan(o->amount), "subject", o->subject, "product_code",
				    "QUICK_WAP_WAY", "time_expire",
				    gateway_format_time(o->ends_s, false, ends), "passback_params",
				    attachment, "store_id", o->store != NULL ? o->store : "ONLINE",
				    "quit_url", o->return_url);

	curl_free(attachment);
	return content;
}

struct provider_request alipay_request(const struct gateway *g, const char *method, json_t *content,
				       const struct gateway_order *o, bool is_for_browser,
				       int64_t now_s)
{
	char *text = provider_dump(content);
	struct provider_request r = { 0 };

	r.body =
		alipay_sign(g,
			    json_pack("{s:s+, s:s, s:s*, s:s*, s:s*}", "method", "alipay.", method,
				      "biz_content", text, "notify_url", o->notify_url,
				      "return_url", o->return_url, "app_auth_token", g->auth_token),
			    now_s);
	r.url = provider_format("%s/gateway.do?%s", g->url,
				is_for_browser ? r.body : "charset=utf-8");
	r.headers[0] =
		provider_format("Content-Type: application/x-www-form-urlencoded;charset=utf-8");
	free(text);
	return r;
}

static struct provider_request build(const struct gateway *g, enum gateway_call call,
				     const struct gateway_order *o, const struct gateway_stamp *s)
{
	static const char *const methods[] = { [GATEWAY_CREATE] = "trade.wap.pay",
					       [GATEWAY_QUERY] = "trade.query",
					       [GATEWAY_CLOSE] = "trade.close" };
	json_t *content;

	if (gateway_is_of_code(call, o))
		return alipay_code_protocol.build(g, call, o, s);
	if (gateway_is_refund(call))
		return alipay_refund_protocol.build(g, call, o, s);
	if (gateway_is_recurring(call, o))
		return alipay_agreement_protocol.build(g, call, o, s);
	content = call == GATEWAY_CREATE ? describe(o) : json_object();
	(void)json_object_set_new(content, "out_trade_no", json_string(o->number));
	return alipay_request(g, methods[call], content, o, call == GATEWAY_CREATE, s->now_s);
}

static bool is_paid(const json_t *trade)
{
	return gateway_has(trade, "trade_status", "TRADE_SUCCESS") ||
	       gateway_has(trade, "trade_status", "TRADE_FINISHED");
}

/* A response names no merchant. Alipay finds the order by the application that has signed the request. */
static struct gateway_result read_success(enum gateway_call call, const struct gateway_order *o,
					  const json_t *trade)
{
	if (!gateway_has(trade, "out_trade_no", o->number))
		return gateway_result(GATEWAY_FAILED, "other_order");
	if (call != GATEWAY_QUERY)
		return gateway_result(GATEWAY_DONE, "10000");
	if (!is_paid(trade))
		return gateway_result(gateway_has(trade, "trade_status", "TRADE_CLOSED") ?
					      GATEWAY_REFUSED :
					      GATEWAY_OPEN,
				      json_text(trade, "trade_status"));
	if (gateway_read_yuan(json_text(trade, "total_amount")) != o->amount)
		return gateway_result(GATEWAY_FAILED, "other_amount");
	return gateway_result(GATEWAY_DONE, json_text(trade, "trade_no"));
}

/* An order exists only once the payer has opened it. Its `time_expire` keeps them from doing that later. */
static struct gateway_result read_response(const struct gateway *g, enum gateway_call call,
					   const struct gateway_order *o,
					   const struct gateway_message *m)
{
	bool is_signed;
	json_t *content = alipay_open_response(g, m, &is_signed);
	bool is_missing = gateway_has(content, "sub_code", "ACQ.TRADE_NOT_EXIST");
	struct gateway_result r = gateway_result(GATEWAY_FAILED, json_text(content, "sub_code"));

	if (gateway_has(content, "code", "10000"))
		r = is_signed ? read_success(call, o, content) :
				gateway_result(GATEWAY_FAILED, "bad_signature");
	else if (is_missing && call == GATEWAY_QUERY)
		r.outcome = GATEWAY_OPEN;
	else if (is_missing && call == GATEWAY_CLOSE)
		r.outcome = GATEWAY_DONE;
	json_decref(content);
	return r;
}

/* Such a callback names the application, but no seller. */
static bool is_about_agreement(const json_t *fields)
{
	return gateway_has(fields, "notify_type", "dut_user_sign") ||
	       gateway_has(fields, "notify_type", "dut_user_unsign");
}

static struct gateway_result read_any(const struct gateway *g, enum gateway_call call,
				      const struct gateway_order *o,
				      const struct gateway_message *m)
{
	if (gateway_is_of_code(call, o))
		return alipay_code_protocol.read(g, call, o, m);
	if (gateway_is_refund(call))
		return alipay_refund_protocol.read(g, call, o, m);
	return gateway_is_recurring(call, o) ? alipay_agreement_protocol.read(g, call, o, m) :
					       read_response(g, call, o, m);
}

static const char *read_callback(const struct gateway *g, const struct gateway_message *m,
				 struct gateway_notice *ret)
{
	json_t *fields = alipay_open_callback(g, m);
	char oldest[32];
	char *attachment =
		xcheck(curl_easy_unescape(NULL, json_text(fields, "passback_params"), 0, NULL));
	const char *why;

	if (fields == NULL)
		why = "bad_signature";
	else if (strcmp(json_text(fields, "notify_time"),
			gateway_format_time(m->now_s - FRESH_S, false, oldest)) < 0)
		why = "stale";
	else if (!gateway_has(fields, "app_id", g->app_id) ||
		 (!is_about_agreement(fields) && !gateway_has(fields, "seller_id", g->merchant)))
		why = "other_merchant";
	else if (is_about_agreement(fields))
		why = gateway_fill_agreement_notice(json_text(fields, "external_agreement_no"),
						    ret);
	else
		why = gateway_fill_notice(json_text(fields, "out_trade_no"), attachment,
					  gateway_read_yuan(json_text(fields, "total_amount")),
					  is_paid(fields), ret);
	curl_free(attachment);
	json_decref(fields);
	return why;
}

const struct gateway_protocol alipay_protocol = { build, read_any, read_callback };
