#include "crm/io/providers/provider.h"

#include <sodium.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/json_text.h"
#include "common/io/utf8.h"
#include "common/io/xalloc.h"

#define NAME_CHARACTERS "abcdefghijklmnopqrstuvwxyz0123456789_"

void provider_request_finish(struct provider_request *r)
{
	free(r->url);
	free(r->body);
	for (char **header = r->headers; *header != NULL; header++)
		free(*header);
}

const char *text_next_parameter(const char *text, char ret_name[PARAMETER_NAME_BYTES])
{
	while ((text = strchr(text, '{')) != NULL) {
		size_t len = strspn(++text, NAME_CHARACTERS);

		if (len > 0 && len < PARAMETER_NAME_BYTES && text[len] == '}') {
			memcpy(ret_name, text, len);
			ret_name[len] = '\0';
			return text + len + 1;
		}
	}
	return NULL;
}

char *text_fill(const char *text, const json_t *values)
{
	char name[PARAMETER_NAME_BYTES], *filled;
	size_t len;
	FILE *f = xcheck(open_memstream(&filled, &len));

	for (const char *rest; (rest = text_next_parameter(text, name)) != NULL; text = rest) {
		fwrite(text, 1, (size_t)(rest - text) - strlen(name) - strlen("{}"), f);
		fputs(json_text(values, name), f);
	}
	fputs(text, f);
	if (fclose(f) != 0)
		abort();
	return filled;
}

struct provider_response provider_response_of(enum outcome outcome, const char *code,
					      const char *message)
{
	struct provider_response r = { .outcome = outcome };
	json_t *valid =
		json_stringn(message, utf8_cut(message, strnlen(message, sizeof(r.message) - 1)));

	snprintf(r.code, sizeof(r.code), "%s", code);
	memcpy(r.message, message, json_string_length(valid));
	json_decref(valid);
	return r;
}

struct provider_response provider_classify(const char *code, const char *message,
					   const struct provider_code *table)
{
	struct provider_response r = provider_response_of(OUTCOME_UNKNOWN, "bad_response", message);
	size_t len = strspn(code, NAME_CHARACTERS "ABCDEFGHIJKLMNOPQRSTUVWXYZ.:-");

	if (len == 0)
		return r;
	while (table->prefix != NULL && strncmp(code, table->prefix, strlen(table->prefix)) != 0)
		table++;
	r.outcome = table->outcome;
	snprintf(r.code, sizeof(r.code), "%.*s", (int)len, code);
	return r;
}

bool provider_blames_recipient(const char *code)
{
	static const char *const codes[] = {
		"isv.MOBILE_NUMBER_ILLEGAL",
		"isv.BUSINESS_LIMIT_CONTROL",
		"LimitExceeded.PhoneNumber",
		"InvalidParameterValue.IncorrectPhoneNumber",
		"FailedOperation.PhoneNumberInBlacklist",
		"43004", /* no follower */
		"43101", /* not subscribed */
	};

	for (size_t i = 0; i < sizeof(codes) / sizeof(codes[0]); i++) {
		if (strncmp(code, codes[i], strlen(codes[i])) == 0)
			return true;
	}
	return false;
}

char *provider_format(const char *format, ...)
{
	va_list args;
	char *text;

	va_start(args, format);
	if (vasprintf(&text, format, args) < 0)
		abort();
	va_end(args);
	return text;
}

char *provider_dump(json_t *value)
{
	char *text = xcheck(json_dumps(value, JSON_COMPACT));

	json_decref(value);
	return text;
}

const char *provider_host(const struct provider *p)
{
	return strrchr(p->url, '/') + 1;
}

void provider_sha256(const char *text, char ret[SHA256_HEX_BYTES])
{
	uint8_t hash[crypto_hash_sha256_BYTES];

	crypto_hash_sha256(hash, (const uint8_t *)text, strlen(text));
	sodium_bin2hex(ret, SHA256_HEX_BYTES, hash, sizeof(hash));
}

void provider_hmac(const void *key, size_t key_bytes, const char *text, uint8_t ret[32])
{
	crypto_auth_hmacsha256_state state;

	crypto_auth_hmacsha256_init(&state, key, key_bytes);
	crypto_auth_hmacsha256_update(&state, (const uint8_t *)text, strlen(text));
	crypto_auth_hmacsha256_final(&state, ret);
}
