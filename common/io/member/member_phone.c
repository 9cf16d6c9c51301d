/* Normalises the different ways in which users type a phone number; see member_record.h. */
#include <stdbool.h>
#include <string.h>

#include "common/io/member/member_record.h"

#define MOBILE_DIGITS 11 /* of a Chinese mobile number, which begins with 1 */

/* Read a character, and go on to the next one. Those of full width, which Chinese keyboards type, count
 * as the usual ones. */
static char next_char(const char **text)
{
	const uint8_t *c = (const uint8_t *)*text;

	if (c[0] == 0xef && c[1] == 0xbc && c[2] > 0x80 && c[2] < 0xc0) { /* U+FF01 to U+FF3F */
		*text += 3;
		return (char)(c[2] - 0x60);
	}
	*text += 1;
	return (char)c[0];
}

/* Take the digits out of a typed number. Returns how many there are; 0: the text is no number. */
static size_t read_digits(const char *text, char ret[MEMBER_PHONE_MAX + 1], bool *ret_has_plus)
{
	size_t n = 0;

	*ret_has_plus = false;
	while (*text != '\0') {
		char c = next_char(&text);

		if (c >= '0' && c <= '9' && n < MEMBER_PHONE_MAX)
			ret[n++] = c;
		else if (c == '+' && n == 0 && !*ret_has_plus)
			*ret_has_plus = true;
		else if (strchr(" -().", c) == NULL)
			return 0;
	}
	ret[n] = '\0';
	return n;
}

/* The prefix that is dialled within China before these digits, which followed the country code 86.
 * NULL: they are not a Chinese number. */
static const char *chinese_prefix(const char *digits)
{
	size_t n = strlen(digits);
	bool is_mobile = n == MOBILE_DIGITS && digits[0] == '1';
	bool is_service = strncmp(digits, "400", 3) == 0 || strncmp(digits, "800", 3) == 0;

	if (is_mobile || digits[0] == '0' || (n == 10 && is_service))
		return "";
	return n >= 9 && n <= 11 ? "0" : NULL; /* area codes begin with 0 inside the country */
}

int member_phone_parse(const char *text, char *ret)
{
	const char *digits, *prefix = "";
	char typed[MEMBER_PHONE_MAX + 1];
	size_t n, prefix_len;
	bool has_plus;

	if (read_digits(text, typed, &has_plus) == 0)
		return ERR_INVALID;
	digits = typed;
	if (!has_plus && strncmp(digits, "00", 2) == 0) {
		has_plus = true;
		digits += 2;
	} else if (strlen(digits) == 2 + MOBILE_DIGITS && strncmp(digits, "861", 3) == 0) {
		has_plus = true; /* it was left out */
	}
	if (!has_plus && strlen(digits) == 1 + MOBILE_DIGITS && strncmp(digits, "01", 2) == 0)
		digits++; /* once dialled before mobile numbers of another city */
	if (has_plus) {
		bool is_chinese = strncmp(digits, "86", 2) == 0 &&
				  chinese_prefix(digits + 2) != NULL;

		prefix = is_chinese ? chinese_prefix(digits + 2) : "+";
		digits += is_chinese ? 2 : 0;
	}
	prefix_len = strlen(prefix);
	n = strlen(digits);
	if (prefix_len + n < MEMBER_PHONE_MIN || prefix_len + n > MEMBER_PHONE_MAX)
		return ERR_INVALID;
	memcpy(ret, prefix, prefix_len);
	memcpy(ret + prefix_len, digits, n + 1);
	return 0;
}
