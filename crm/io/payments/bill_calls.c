#include "crm/io/payments/bill_calls.h"

#include <stdio.h>
#include <string.h>

#include "common/io/json_text.h"

struct provider_request bill_calls_ask(const struct gateway *g, const char *day,
				       const struct gateway_stamp *s)
{
	bool is_sub = g->partner != NULL;

	if (g->protocol == &alipay_protocol)
		return alipay_request(g, "data.dataservice.bill.downloadurl.query",
				      json_pack("{s:s, s:s}", "bill_type", "trade", "bill_date",
						day),
				      &(struct gateway_order){ 0 }, false, s->now_s);
	return wechat_pay_sign(
		g,
		provider_format("/v3/bill/tradebill?bill_date=%s&bill_type=ALL&tar_type=GZIP%s%s",
				day, is_sub ? "&sub_mchid=" : "", is_sub ? g->merchant : ""),
		NULL, s);
}

/* NULL if the text is no URL with a path. */
static const char *path_of(const char *url)
{
	const char *host = strstr(url, "://");

	return host != NULL ? strchr(host + strlen("://"), '/') : NULL;
}

static struct gateway_result read_link(bool is_signed, const char *url, const char *sha1,
				       struct bill_link *ret)
{
	if (!is_signed)
		return gateway_result(GATEWAY_FAILED, "bad_signature");
	if (path_of(url) == NULL || strlen(url) >= sizeof(ret->url) ||
	    (sha1 != NULL && strlen(sha1) != sizeof(ret->sha1) - 1))
		return gateway_result(GATEWAY_FAILED, "malformed");
	strcpy(ret->url, url);
	strcpy(ret->sha1, sha1 != NULL ? sha1 : "");
	return gateway_result(GATEWAY_DONE, "SUCCESS");
}

static struct gateway_result read_error(const char *code)
{
	static const char *const none[] = { "NO_STATEMENT_EXIST",
					    "NO_BILL_DATA",
					    "BILL_NOT_EXIST",
					    "isp.bill_not_exist",
					    "BILL_DATE_BEFORE_REGISTRATION",
					    NULL };

	if (strcmp(code, "STATEMENT_CREATING") == 0)
		return gateway_result(GATEWAY_OPEN, code);
	return gateway_result(gateway_is_among(code, none) ? GATEWAY_UNKNOWN : GATEWAY_FAILED,
			      code);
}

struct gateway_result bill_calls_read(const struct gateway *g, const struct gateway_message *m,
				      struct bill_link *ret)
{
	struct gateway_result r;
	bool is_signed;
	json_t *body;

	if (g->protocol == &alipay_protocol) {
		body = alipay_open_response(g, m, &is_signed);
		if (gateway_has(body, "bill_file_code", "EMPTY_DATA_WITH_BILL_FILE"))
			r = read_error("NO_BILL_DATA");
		else if (gateway_has(body, "code", "10000"))
			r = read_link(is_signed, json_text(body, "bill_download_url"), NULL, ret);
		else
			r = read_error(json_text(body, "sub_code"));
		if (r.outcome == GATEWAY_UNKNOWN && !is_signed)
			r = gateway_result(GATEWAY_FAILED, "bad_signature");
	} else {
		body = json_loadb(m->body, m->len, 0, NULL);
		if (m->status == 200)
			r = read_link(wechat_pay_is_signed(g, m), json_text(body, "download_url"),
				      json_text(body, "hash_value"), ret);
		else
			r = read_error(json_text(body, "code"));
	}
	json_decref(body);
	gateway_explain(g, m, &r);
	return r;
}

/* Alipay names an address with http:, and no hash. So only TLS protects its file, and we use the gateway's scheme. */
struct provider_request bill_calls_download(const struct gateway *g, const struct bill_link *link,
					    const struct gateway_stamp *s)
{
	if (g->protocol != &alipay_protocol)
		return wechat_pay_sign(g, provider_format("%s", path_of(link->url)), NULL, s);
	return (struct provider_request){ .url = provider_format("%.*s%s",
								 (int)strcspn(g->url, ":"), g->url,
								 strstr(link->url, "://")) };
}
