#include "common/core/member_code.h"

#include <string.h>

#define ACCOUNT_AT 2
#define TIME_AT 41
#define HQ_TAG_AT 48
#define STORE_TAG_AT 56

static bool is_digit(char c)
{
	return c >= '0' && c <= '9';
}

static void put_number(char *text, size_t from, size_t end, uint32_t n)
{
	for (size_t i = end; i-- > from; n /= 10)
		text[i] = (char)('0' + n % 10);
}

static uint32_t get_number(const char *text, size_t from, size_t end)
{
	uint32_t n = 0;

	for (size_t i = from; i < end; i++)
		n = n * 10 + (uint32_t)(text[i] - '0');
	return n;
}

/* Divide a big-endian number by ten, and return the remainder's digit. */
static char pop_digit(uint8_t number[ACCOUNT_ID_BYTES])
{
	unsigned rest = 0;

	for (size_t i = 0; i < ACCOUNT_ID_BYTES; i++) {
		rest = rest << 8 | number[i];
		number[i] = (uint8_t)(rest / 10);
		rest %= 10;
	}
	return (char)('0' + rest);
}

/* The reverse of pop_digit(). False: the number overflows. */
static bool push_digit(uint8_t number[ACCOUNT_ID_BYTES], char digit)
{
	unsigned carry = (unsigned)(digit - '0');

	for (size_t i = ACCOUNT_ID_BYTES; i-- > 0; carry >>= 8) {
		carry += number[i] * 10u;
		number[i] = (uint8_t)carry;
	}
	return carry == 0;
}

struct member_code member_code_of(enum member_code_prefix prefix,
				  const uint8_t account[ACCOUNT_ID_BYTES], int64_t time_s)
{
	struct member_code code = { .prefix = prefix,
				    .time = (uint32_t)(time_s % MEMBER_CODE_TIME_MODULUS) };

	memcpy(code.account, account, ACCOUNT_ID_BYTES);
	return code;
}

void member_code_format(const struct member_code *code, char ret_text[MEMBER_CODE_DIGITS + 1])
{
	uint8_t number[ACCOUNT_ID_BYTES];

	memcpy(number, code->account, sizeof(number));
	put_number(ret_text, 0, ACCOUNT_AT, code->prefix);
	for (size_t i = TIME_AT; i-- > ACCOUNT_AT;)
		ret_text[i] = pop_digit(number);
	put_number(ret_text, TIME_AT, HQ_TAG_AT, code->time);
	put_number(ret_text, HQ_TAG_AT, STORE_TAG_AT, code->hq_tag);
	put_number(ret_text, STORE_TAG_AT, MEMBER_CODE_DIGITS, code->store_tag);
	ret_text[MEMBER_CODE_DIGITS] = '\0';
}

int member_code_parse(const char *text, struct member_code *ret)
{
	struct member_code code = { 0 };
	uint32_t prefix;

	for (size_t i = 0; i < MEMBER_CODE_DIGITS; i++) {
		if (!is_digit(text[i]))
			return ERR_INVALID;
	}
	prefix = get_number(text, 0, ACCOUNT_AT);
	if (text[MEMBER_CODE_DIGITS] != '\0' ||
	    (prefix != MEMBER_CODE_PAY && prefix != MEMBER_CODE_NEW_PIN))
		return ERR_INVALID;
	for (size_t i = ACCOUNT_AT; i < TIME_AT; i++) {
		if (!push_digit(code.account, text[i]))
			return ERR_INVALID;
	}
	code.prefix = (enum member_code_prefix)prefix;
	code.time = get_number(text, TIME_AT, HQ_TAG_AT);
	code.hq_tag = get_number(text, HQ_TAG_AT, STORE_TAG_AT);
	code.store_tag = get_number(text, STORE_TAG_AT, MEMBER_CODE_DIGITS);
	*ret = code;
	return 0;
}

bool member_code_is_within(const char *text)
{
	char part[MEMBER_CODE_DIGITS + 1] = "";
	struct member_code code;

	for (size_t n_digits = 0; *text != '\0'; text++) {
		n_digits = is_digit(*text) ? n_digits + 1 : 0;
		if (n_digits < MEMBER_CODE_DIGITS)
			continue;
		memcpy(part, text + 1 - MEMBER_CODE_DIGITS, MEMBER_CODE_DIGITS);
		if (member_code_parse(part, &code) == 0)
			return true;
	}
	return false;
}

bool member_code_is_fresh(const struct member_code *code, int64_t now_s, int64_t *ret_time_s)
{
	int64_t earliest_s = now_s - MEMBER_CODE_FRESH_S;
	int64_t later_s = (code->time - earliest_s) % MEMBER_CODE_TIME_MODULUS;

	if (later_s < 0)
		later_s += MEMBER_CODE_TIME_MODULUS;
	if (later_s > 2 * MEMBER_CODE_FRESH_S)
		return false;
	*ret_time_s = earliest_s + later_s;
	return true;
}

bool card_no_has_too_many_digits(const char *text)
{
	size_t n = 0;

	for (; *text != '\0'; text++)
		n += is_digit(*text);
	return n > CARD_NO_MAX_DIGITS;
}
