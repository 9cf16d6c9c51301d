#include "crm/io/payments/gateway.h"

#include <assert.h>
#include <curl/curl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/io/json_text.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"

#define DIGITS "0123456789"
#define CHINA_OFFSET_S (8 * 3600)

int64_t gateway_read_yuan(const char *text)
{
	size_t whole = strspn(text, DIGITS);
	const char *decimals = text + whole + (text[whole] == '.');
	size_t n = strspn(decimals, DIGITS);

	if (whole < 1 || whole > 9 || n > 2 || decimals[n] != '\0')
		return -1;
	return strtoll(text, NULL, 10) * 100 + strtoll(decimals, NULL, 10) * (n == 1 ? 10 : 1);
}

const char *gateway_format_time(int64_t at_s, bool is_rfc3339, char ret[32])
{
	time_t local = (time_t)(at_s + CHINA_OFFSET_S);
	struct tm tm;

	if (strftime(ret, 32, is_rfc3339 ? "%FT%T+08:00" : "%F %T", gmtime_r(&local, &tm)) == 0)
		abort();
	return ret;
}

static int compare(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

char *gateway_join(json_t *fields, bool is_encoded)
{
	const char *names[GATEWAY_FIELDS_MAX], *name;
	char *text = provider_format("%s", "");
	json_t *value;
	size_t n = 0;

	assert(json_object_size(fields) <= GATEWAY_FIELDS_MAX);
	json_object_foreach(fields, name, value)
	{
		names[n++] = name;
	}
	qsort(names, n, sizeof(names[0]), compare);
	for (size_t i = 0; i < n; i++) {
		const char *plain = json_text(fields, names[i]);
		char *encoded = xcheck(curl_easy_escape(NULL, plain, 0)), *before = text;

		text = provider_format("%s%s%s=%s", before, i > 0 ? "&" : "", names[i],
				       is_encoded ? encoded : plain);
		curl_free(encoded);
		free(before);
	}
	return text;
}

bool gateway_is_recurring(enum gateway_call call, const struct gateway_order *o)
{
	bool has_agreement = o != NULL && o->agreement != NULL;

	assert(has_agreement || call <= GATEWAY_REFUND);
	return has_agreement && call != GATEWAY_CREATE && !gateway_is_refund(call);
}

bool gateway_is_among(const char *code, const char *const *codes)
{
	while (*codes != NULL && strcmp(*codes, code) != 0)
		codes++;
	return *codes != NULL;
}

bool gateway_is_decline(const char *code)
{
	static const char *const beginnings[] = {
		"ACQ.BUYER_",
		"ACQ.PAYMENT_FAIL",
		"ACQ.PAYMENT_REQUEST_HAS_RISK",
		"ACQ.PAYMENT_AUTH_CODE_",
		"ACQ.NO_PAYMENT_INSTRUMENTS_",
		"ACQ.ERROR_BALANCE_PAYMENT_",
		"ACQ.ERROR_BUYER_",
		"ACQ.USER_FACE_PAYMENT_",
		"ACQ.MOBILE_PAYMENT_",
		"ACQ.AGREEMENT_NOT_EXIST",
		"CONTRACT_NOT_EXIST",
		"NOTENOUGH",
		"TRADE_ERROR",
		"USER_ACCOUNT_ABNORMAL",
	};

	for (size_t i = 0; i < sizeof(beginnings) / sizeof(beginnings[0]); i++) {
		if (strncmp(code, beginnings[i], strlen(beginnings[i])) == 0)
			return true;
	}
	return false;
}

void gateway_explain(const struct gateway *g, const struct gateway_message *m,
		     struct gateway_result *result)
{
	static const char *const names[] = { "sub_msg", "message", "err_code_des", "return_msg" };
	const char *text = "";
	bool is_signed;
	json_t *body;
	size_t len;

	if (g->protocol == &alipay_protocol)
		body = alipay_open_response(g, m, &is_signed);
	else
		body = wechat_v2_is_xml(m) ? wechat_v2_parse(m) :
					     json_loadb(m->body, m->len, 0, NULL);
	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]) && text[0] == '\0'; i++)
		text = json_text(body, names[i]);
	len = utf8_cut(text, strnlen(text, sizeof(result->message) - 1));
	memcpy(result->message, text, len);
	result->message[len] = '\0';
	json_decref(body);
}

struct gateway_result gateway_missing_agreement(enum gateway_call call,
						const struct gateway_agreement *a, const char *code)
{
	if (call == GATEWAY_TERMINATE)
		return gateway_result(GATEWAY_DONE, code);
	return gateway_result(call == GATEWAY_CHECK && a->id[0] == '\0' ? GATEWAY_UNKNOWN :
									  GATEWAY_REFUSED,
			      code);
}

const char *gateway_outcome_name(enum gateway_outcome outcome)
{
	static const char *const names[] = { [GATEWAY_DONE] = "done",
					     [GATEWAY_OPEN] = "open",
					     [GATEWAY_REFUSED] = "refused",
					     [GATEWAY_FAILED] = "failed",
					     [GATEWAY_UNKNOWN] = "unknown" };

	return names[outcome];
}

bool gateway_has(const json_t *object, const char *field, const char *value)
{
	return strcmp(json_text(object, field), value) == 0;
}

static bool copy_printable(const char *text, char *ret, size_t cap)
{
	for (const char *c = text; *c != '\0'; c++) {
		if (*c < '!' || *c > '~')
			return false;
	}
	return (size_t)snprintf(ret, cap, "%s", text) < cap;
}

struct gateway_result gateway_result(enum gateway_outcome outcome, const char *text)
{
	struct gateway_result r = { .outcome = outcome };

	if (text[0] == '\0' || !copy_printable(text, r.text, sizeof(r.text)))
		return (struct gateway_result){ .outcome = GATEWAY_FAILED, .text = "malformed" };
	return r;
}

const char *gateway_fill_agreement_notice(const char *code, struct gateway_notice *ret)
{
	*ret = (struct gateway_notice){ 0 };
	return code[0] != '\0' && copy_printable(code, ret->agreement, sizeof(ret->agreement)) ?
		       NULL :
		       "malformed";
}

const char *gateway_fill_notice(const char *number, const char *attachment, int64_t amount,
				bool is_paid, struct gateway_notice *ret)
{
	*ret = (struct gateway_notice){ .amount = amount, .is_paid = is_paid };
	if (amount < (is_paid ? 1 : 0) ||
	    !copy_printable(number, ret->number, sizeof(ret->number)) ||
	    strlen(attachment) >= sizeof(ret->attachment))
		return "malformed";
	strcpy(ret->attachment, attachment);
	return NULL;
}
