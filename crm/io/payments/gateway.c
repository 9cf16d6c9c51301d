#include "crm/io/payments/gateway.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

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

bool gateway_has(const json_t *object, const char *field, const char *value)
{
	return strcmp(provider_text(object, field), value) == 0;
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
		return (struct gateway_result){ GATEWAY_FAILED, "malformed" };
	return r;
}

const char *gateway_fill_notice(const char *number, const char *attachment, int64_t amount,
				bool is_paid, struct gateway_notice *ret)
{
	*ret = (struct gateway_notice){ .amount = amount, .is_paid = is_paid };
	if (amount < 1 || !copy_printable(number, ret->number, sizeof(ret->number)) ||
	    strlen(attachment) >= sizeof(ret->attachment))
		return "malformed";
	strcpy(ret->attachment, attachment);
	return NULL;
}
