/* Tencent Cloud's SMS service; see provider.h. */
#include <sodium.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "crm/io/providers/provider.h"

#define CONTENT_TYPE "content-type:application/json; charset=utf-8"

char *tencent_sign(const struct provider *p, const char *service, const char *body, int64_t now_s)
{
	char day[16], hex[SHA256_HEX_BYTES], *text;
	uint8_t key[32];

	strftime(day, sizeof(day), "%F", gmtime_r(&(time_t){ now_s }, &(struct tm){ 0 }));
	text = provider_format("TC3%s", p->secret);
	provider_hmac(text, strlen(text), day, key);
	free(text);
	provider_hmac(key, sizeof(key), service, key);
	provider_hmac(key, sizeof(key), "tc3_request", key);

	provider_sha256(body, hex);
	text = provider_format("POST\n/\n\n" CONTENT_TYPE "\nhost:%s\n\ncontent-type;host\n%s",
			       provider_host(p), hex);
	provider_sha256(text, hex);
	free(text);
	text = provider_format("TC3-HMAC-SHA256\n%lld\n%s/%s/tc3_request\n%s", (long long)now_s,
			       day, service, hex);
	provider_hmac(key, sizeof(key), text, key);
	free(text);

	return provider_format("Authorization: TC3-HMAC-SHA256 Credential=%s/%s/%s/tc3_request, "
			       "SignedHeaders=content-type;host, Signature=%s",
			       p->key_id, day, service,
			       sodium_bin2hex(hex, sizeof(hex), key, sizeof(key)));
}

/* Tencent Cloud numbers a template's parameters in the order of its text. */
static json_t *positional_values(const struct message *m)
{
	const char *text = json_text(m->form, "text");
	char name[PARAMETER_NAME_BYTES];
	json_t *values = json_array();

	while ((text = text_next_parameter(text, name)) != NULL)
		json_array_append(values, json_object_get(m->values, name));
	return values;
}

struct provider_request tencent_build(const struct provider *p, const struct message *m)
{
	char *body = provider_dump(json_pack(
		"{s:[s+], s:s, s:s, s:s, s:o, s:s}", "PhoneNumberSet", "+86", m->to, "SmsSdkAppId",
		p->app_id, "SignName", p->sign_name, "TemplateId", json_text(m->form, "template"),
		"TemplateParamSet", positional_values(m), "SessionContext", m->reference));

	return (struct provider_request){
		.url = provider_format("%s/", p->url),
		.body = body,
		.headers = { tencent_sign(p, "sms", body, m->now_s), provider_format(CONTENT_TYPE),
			     provider_format("host:%s", provider_host(p)),
			     provider_format("X-TC-Action: SendSms"),
			     provider_format("X-TC-Version: 2021-01-11"),
			     provider_format("X-TC-Region: %s", p->region),
			     provider_format("X-TC-Timestamp: %lld", (long long)m->now_s) },
	};
}

struct provider_response tencent_classify(const json_t *body)
{
	static const struct provider_code codes[] = {
		{ "Ok", OUTCOME_ACCEPTED },
		{ "LimitExceeded.PhoneNumber", OUTCOME_DEFERRED },
		{ "LimitExceeded.DeliveryFrequencyLimit", OUTCOME_DEFERRED },
		{ "FailedOperation.MarketingSendTimeConstraint", OUTCOME_DEFERRED },
		{ "LimitExceeded", OUTCOME_BLOCKED },
		{ "RequestLimitExceeded", OUTCOME_BLOCKED },
		{ "AuthFailure", OUTCOME_BLOCKED },
		{ "UnauthorizedOperation", OUTCOME_BLOCKED },
		{ "FailedOperation.InsufficientBalance", OUTCOME_BLOCKED },
		{ "FailedOperation.Signature", OUTCOME_BLOCKED },
		{ "InvalidParameterValue.SdkAppId", OUTCOME_BLOCKED },
		{ "InternalError.RequestTimeException", OUTCOME_BLOCKED }, /* our clock is wrong */
		{ "FailedOperation", OUTCOME_REFUSED },
		{ "InvalidParameter", OUTCOME_REFUSED },
		{ "MissingParameter", OUTCOME_REFUSED },
		{ "UnsupportedOperation", OUTCOME_REFUSED },
		{ NULL, OUTCOME_UNKNOWN }, /* such as InternalError.Timeout */
	};
	const json_t *response = json_object_get(body, "Response");
	const json_t *status = json_object_get(response, "Error");
	struct provider_response r;

	/* A response without an error may still refuse the number. */
	if (status == NULL)
		status = json_array_get(json_object_get(response, "SendStatusSet"), 0);
	r = provider_classify(json_text(status, "Code"), json_text(status, "Message"), codes);
	/* A delivery report has this number. It has our reference only if the account has applied for that. */
	if (r.outcome == OUTCOME_ACCEPTED)
		strcpy(r.code, provider_classify(json_text(status, "SerialNo"), "", codes).code);
	return r;
}
