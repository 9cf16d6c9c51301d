/* Makes the calls about agreements with trib-crm's protocols, for test_agreement_calls.py.
 *
 * Each line of the input is a JSON object with a gateway's settings and keys, and a call. Each line of the output has
 * its result, and the request's URL and body. A call named "callback" reads `body` as a callback. */
#include <assert.h>
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "crm/io/payments/gateway.h"

static const char *const calls[] = {
	[GATEWAY_CREATE] = "create",
	[GATEWAY_QUERY] = "query",
	[GATEWAY_CLOSE] = "close",
	[GATEWAY_REFUND] = "refund",
	[GATEWAY_PAY] = "pay",
	[GATEWAY_REVERSE] = "reverse",
	[GATEWAY_QUERY_REFUND] = "query_refund",
	[GATEWAY_SIGN] = "sign",
	[GATEWAY_CHECK] = "check",
	[GATEWAY_TERMINATE] = "terminate",
	[GATEWAY_ANNOUNCE] = "announce",
	[GATEWAY_MOVE] = "move",
	[GATEWAY_CHARGE] = "charge",
};
static const char *const outcomes[] = { [GATEWAY_DONE] = "done",
					[GATEWAY_OPEN] = "open",
					[GATEWAY_REFUSED] = "refused",
					[GATEWAY_FAILED] = "failed",
					[GATEWAY_UNKNOWN] = "unknown" };

static json_t *input;

static const char *text(const char *field)
{
	return json_string_value(json_object_get(input, field));
}

static json_int_t number(const char *field)
{
	return json_integer_value(json_object_get(input, field));
}

static char *header_of(CURL *easy, const char *name)
{
	struct curl_header *h;

	return provider_format(
		"%s",
		curl_easy_header(easy, name, 0, CURLH_HEADER, -1, &h) == CURLHE_OK ? h->value : "");
}

static struct gateway_result send_request(const struct gateway *g, enum gateway_call call,
					  const struct gateway_order *o,
					  const struct provider_request *r)
{
	struct gateway_result result = gateway_result(GATEWAY_FAILED, "gateway_unreachable");
	struct gateway_message m = { .now_s = number("now_s") };
	struct curl_slist *headers = NULL;
	char *body, *timestamp, *nonce, *signature;
	FILE *f = open_memstream(&body, &m.len);
	CURL *easy = curl_easy_init();
	CURLcode code;

	for (char *const *h = r->headers; *h != NULL; h++)
		headers = curl_slist_append(headers, *h);
	(void)curl_easy_setopt(easy, CURLOPT_URL, r->url);
	(void)curl_easy_setopt(easy, CURLOPT_PROXY, "");
	(void)curl_easy_setopt(easy, CURLOPT_HTTPHEADER, headers);
	(void)curl_easy_setopt(easy, CURLOPT_WRITEDATA, f);
	if (r->body != NULL)
		(void)curl_easy_setopt(easy, CURLOPT_POSTFIELDS, r->body);
	code = curl_easy_perform(easy);
	fclose(f);
	(void)curl_easy_getinfo(easy, CURLINFO_RESPONSE_CODE, &m.status);
	m.body = body;
	m.timestamp = timestamp = header_of(easy, "Wechatpay-Timestamp");
	m.nonce = nonce = header_of(easy, "Wechatpay-Nonce");
	m.signature = signature = header_of(easy, "Wechatpay-Signature");
	if (code == CURLE_OK)
		result = g->protocol->read(g, call, o, &m);
	free(timestamp);
	free(nonce);
	free(signature);
	free(body);
	curl_slist_free_all(headers);
	curl_easy_cleanup(easy);
	return result;
}

static json_t *make_call(const struct gateway *g)
{
	const struct gateway_agreement agreement = { .code = text("code"),
						     .id = text("id"),
						     .plan = text("plan"),
						     .display_name = text("display_name"),
						     .months = (int)number("months"),
						     .day = (int32_t)number("day") };
	const struct gateway_order order = { .number = text("number"),
					     .amount = number("amount"),
					     .agreement = &agreement,
					     .store = text("store"),
					     .code = text("payment_code"),
					     .subject = "金卡 <月卡> & 续费",
					     .notify_url = text("notify_url"),
					     .address = "127.0.0.1",
					     .openid = text("openid"),
					     .refund_number = "RF1",
					     .refund_amount = number("amount") };
	const struct gateway_stamp stamp = { .now_s = number("now_s"),
					     .nonce = "0123456789abcdef" };
	enum gateway_call call = GATEWAY_CREATE;
	struct gateway_result result;
	struct provider_request r;
	json_t *output;

	while (call < GATEWAY_CHARGE && !gateway_has(input, "call", calls[call]))
		call++;
	assert(gateway_has(input, "call", calls[call]));
	r = g->protocol->build(g, call, &order, &stamp);
	result = call == GATEWAY_SIGN && (g->protocol == &alipay_protocol || order.openid != NULL) ?
			 gateway_result(GATEWAY_DONE, "for_the_browser") :
			 send_request(g, call, &order, &r);
	output = json_pack("{s:s, s:s, s:i, s:s, s:s*, s:s*}", "outcome", outcomes[result.outcome],
			   "text", result.text, "next_day", result.next_day, "url", r.url, "body",
			   r.body, "header", r.headers[0]);
	provider_request_finish(&r);
	return output;
}

static json_t *read_callback(const struct gateway *g)
{
	const struct gateway_message m = { .body = text("body"),
					   .len = strlen(text("body")),
					   .now_s = number("now_s") };
	struct gateway_notice n;
	const char *why = g->protocol->read_callback(g, &m, &n);

	return why != NULL ? json_pack("[s]", why) :
			     json_pack("[s, s, I]", n.agreement, n.number, (json_int_t)n.amount);
}

int main(void)
{
	char *line = NULL, *output;
	size_t cap;

	while (getline(&line, &cap, stdin) > 0 && (input = json_loads(line, 0, NULL)) != NULL) {
		struct gateway g = {
			.protocol = gateway_has(input, "gateway", "wechat") ? &wechat_pay_protocol :
									      &alipay_protocol,
			.url = text("url"),
			.merchant = text("merchant"),
			.partner = text("partner"),
			.auth_token = text("auth_token"),
			.app_id = text("app_id"),
			.serial = text("serial"),
			.key_id = text("key_id"),
			.templates = text("templates"),
			.product_code = text("product_code"),
			.sign_scene = text("sign_scene"),
			.own_key = signature_read_private_key(text("key")),
			.their_key = signature_read_public_key(text("pub")),
		};

		snprintf(g.v2_key, sizeof(g.v2_key), "%s", json_text(input, "v2_key"));
		output = provider_dump(gateway_has(input, "call", "callback") ? read_callback(&g) :
										make_call(&g));
		puts(output);
		fflush(stdout);
		free(output);
		gnutls_privkey_deinit(g.own_key);
		gnutls_pubkey_deinit(g.their_key);
		json_decref(input);
	}
	free(line);
	return 0;
}
