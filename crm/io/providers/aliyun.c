/* Aliyun's SMS service; see provider.h. */
#include <curl/curl.h>
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/xalloc.h"
#include "crm/io/providers/provider.h"

#define SIGNED_HEADERS \
	"host;x-acs-action;x-acs-content-sha256;x-acs-date;x-acs-signature-nonce;x-acs-version"

struct provider_request aliyun_sign(const struct provider *p, const char *action,
				    const char *version, const char *query, int64_t now_s,
				    const char *nonce)
{
	char date[32], empty[SHA256_HEX_BYTES], hex[SHA256_HEX_BYTES], *text;
	struct provider_request r = { .url = provider_format("%s/?%s", p->url, query),
				      .body = provider_format("%s", "") };
	char **h = r.headers;
	uint8_t mac[32];

	strftime(date, sizeof(date), "%FT%TZ", gmtime_r(&(time_t){ now_s }, &(struct tm){ 0 }));
	provider_sha256("", empty);
	h[0] = provider_format("host:%s", provider_host(p));
	h[1] = provider_format("x-acs-action:%s", action);
	h[2] = provider_format("x-acs-content-sha256:%s", empty);
	h[3] = provider_format("x-acs-date:%s", date);
	h[4] = provider_format("x-acs-signature-nonce:%s", nonce);
	h[5] = provider_format("x-acs-version:%s", version);

	text = provider_format("POST\n/\n%s\n%s\n%s\n%s\n%s\n%s\n%s\n\n" SIGNED_HEADERS "\n%s",
			       query, h[0], h[1], h[2], h[3], h[4], h[5], empty);
	provider_sha256(text, hex);
	free(text);
	text = provider_format("ACS3-HMAC-SHA256\n%s", hex);
	provider_hmac(p->secret, strlen(p->secret), text, mac);
	free(text);

	h[6] = provider_format(
		"Authorization: ACS3-HMAC-SHA256 Credential=%s,SignedHeaders=" SIGNED_HEADERS
		",Signature=%s",
		p->key_id, sodium_bin2hex(hex, sizeof(hex), mac, sizeof(mac)));
	h[7] = provider_format(
		"Content-Type:"); /* libcurl would add one, which must then be signed */
	return r;
}

/* Percent-encode as RFC 3986 says. The caller frees the result with curl_free(). */
static char *encode(const char *text)
{
	return xcheck(curl_easy_escape(NULL, text, 0));
}

struct provider_request aliyun_build(const struct provider *p, const struct message *m)
{
	char name[PARAMETER_NAME_BYTES], *values, *query, *encoded[3];
	const char *text = json_text(m->form, "text");
	json_t *used = json_object();
	struct provider_request r;

	while ((text = text_next_parameter(text, name)) != NULL)
		json_object_set(used, name, json_object_get(m->values, name));
	values = provider_dump(used);
	encoded[0] = encode(p->sign_name);
	encoded[1] = encode(json_text(m->form, "template"));
	encoded[2] = encode(values);
	query = provider_format(
		"OutId=%s&PhoneNumbers=%s&SignName=%s&TemplateCode=%s&TemplateParam=%s",
		m->reference, m->to, encoded[0], encoded[1], encoded[2]);
	r = aliyun_sign(p, "SendSms", "2017-05-25", query, m->now_s, m->nonce);

	for (size_t i = 0; i < 3; i++)
		curl_free(encoded[i]);
	free(query);
	free(values);
	return r;
}

struct provider_response aliyun_classify(const json_t *body)
{
	static const struct provider_code codes[] = {
		{ "OK", OUTCOME_ACCEPTED },
		{ "isv.BUSINESS_LIMIT_CONTROL", OUTCOME_DEFERRED }, /* too many to this number */
		{ "isv.AMOUNT_NOT_ENOUGH", OUTCOME_BLOCKED },
		{ "isv.OUT_OF_SERVICE", OUTCOME_BLOCKED },
		{ "isv.ACCOUNT_", OUTCOME_BLOCKED },
		{ "isv.PRODUCT_", OUTCOME_BLOCKED },
		{ "isv.DAY_LIMIT_CONTROL", OUTCOME_BLOCKED },
		{ "isv.MONTH_LIMIT_CONTROL", OUTCOME_BLOCKED },
		{ "isv.DENY_IP_RANGE", OUTCOME_BLOCKED },
		{ "isv.SMS_SIGN_ILLEGAL", OUTCOME_BLOCKED },
		{ "isv.SMS_SIGNATURE_ILLEGAL", OUTCOME_BLOCKED },
		{ "isv.", OUTCOME_REFUSED },
		{ "isp.RAM_PERMISSION_DENY", OUTCOME_BLOCKED },
		/* The gateway in front of the service refuses these. */
		{ "InvalidAccessKey", OUTCOME_BLOCKED },
		{ "InvalidTimeStamp", OUTCOME_BLOCKED },
		{ "SignatureDoesNotMatch", OUTCOME_BLOCKED },
		{ "IncompleteSignature", OUTCOME_BLOCKED },
		{ "Forbidden", OUTCOME_BLOCKED },
		{ "Throttling", OUTCOME_BLOCKED },
		{ "Missing", OUTCOME_REFUSED },
		{ NULL, OUTCOME_UNKNOWN }, /* such as isp.SYSTEM_ERROR and InternalError */
	};

	return provider_classify(json_text(body, "Code"), json_text(body, "Message"), codes);
}
