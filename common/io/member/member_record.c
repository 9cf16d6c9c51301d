#include "common/io/member/member_record.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "common/core/ids.h"
#include "common/io/json_text.h"
#include "common/io/xalloc.h"

#define ALPHANUMERIC "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789"

/* ---- forms ---- */

static bool is_digits(const char *s, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		if (s[i] < '0' || s[i] > '9')
			return false;
	}
	return true;
}

bool member_birthday_is_valid(const char *text)
{
	static const int days[] = { 31, 28, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31 };
	int year, month, day;
	bool is_leap;

	if (strlen(text) != MEMBER_BIRTHDAY_BYTES || !is_digits(text, 4) || text[4] != '-' ||
	    !is_digits(text + 5, 2) || text[7] != '-' || !is_digits(text + 8, 2))
		return false;
	year = atoi(text);
	month = atoi(text + 5);
	day = atoi(text + 8);
	if (year < 1900 || month < 1 || month > 12 || day < 1)
		return false;
	is_leap = year % 4 == 0 && (year % 100 != 0 || year % 400 == 0);
	return day <= days[month - 1] + (month == 2 && is_leap);
}

bool member_email_is_valid(const char *text)
{
	size_t local = strspn(text, ALPHANUMERIC "._+-'=");
	const char *domain = text + local + 1;

	return local > 0 && text[local] == '@' &&
	       domain[strspn(domain, ALPHANUMERIC ".-")] == '\0' && domain[0] != '.' &&
	       strchr(domain, '.') != NULL && text[strlen(text) - 1] != '.';
}

void member_phone_mask(const char *phone, char *ret)
{
	size_t n = strnlen(phone, MEMBER_PHONE_MAX);
	size_t shown = n >= 11 ? 7 : n * 7 / 11;
	size_t first = shown / 2, last = shown - first;

	for (size_t i = 0; i < n; i++)
		ret[i] = i < first || i + last >= n ? phone[i] : '*';
	ret[n] = '\0';
}

static const char *or_null(const char *text)
{
	return text[0] != '\0' ? text : NULL;
}

json_t *member_masked(const json_t *record)
{
	const char *name = json_text(record, "name");
	char phone[MEMBER_PHONE_MAX + 1], first[8] = "";
	int n = 1;

	member_phone_mask(json_text(record, "phone"), phone);
	if (name[0] != '\0') {
		while (n < 4 && (name[n] & 0xc0) == 0x80) /* the rest of a character in UTF-8 */
			n++;
		snprintf(first, sizeof(first), "%.*s**", n, name);
	}
	return xcheck(json_pack("{s:s?, s:s?}", "name", or_null(first), "phone", or_null(phone)));
}

/* ---- requests ---- */

void member_read_phone(struct body_scope *s, char *ret)
{
	static const struct body_text bounds = { MEMBER_PHONE_MIN, MEMBER_PHONE_TYPED_MAX,
						 BODY_ANY };
	const char *phone = body_text(s, "phone", BODY_OPTIONAL, &bounds);

	ret[0] = '\0';
	if (phone != NULL && member_phone_parse(phone, ret) < 0)
		body_refuse(s, "phone", CODE_BAD_VALUE,
			    "应为 5 到 20 位数字，可带 + 号、空格和短横线", MEMBER_PHONE_FORM);
}

static const char *read_day(struct body_scope *s, const char *name)
{
	static const struct body_text bounds = { 1, 64, BODY_ANY };
	const char *day = body_text(s, name, BODY_OPTIONAL, &bounds);

	if (day != NULL && !member_birthday_is_valid(day))
		body_refuse(s, name, CODE_BAD_VALUE, "应为 1900 年以后的日期，如 1990-02-28",
			    "must be a day, yyyy-mm-dd, from 1900 on");
	return day;
}

/* NULL: there is none. */
static json_t *read_consent(struct body_scope *within)
{
	static const struct body_text bounds = { 1, MEMBER_CONSENT_MAX, BODY_ANY };
	const char *text, *given_on, *until;
	char today[MEMBER_BIRTHDAY_BYTES + 1] = "";
	time_t now = time(NULL);
	struct body_scope s;
	struct tm tm;

	if (!body_object(within, "consent", BODY_OPTIONAL, &s))
		return NULL;
	text = body_text(&s, "text", BODY_REQUIRED, &bounds);
	given_on = read_day(&s, "given_on");
	until = read_day(&s, "until");
	if (given_on == NULL) {
		strftime(today, sizeof(today), "%F", localtime_r(&now, &tm));
		given_on = today;
	}
	if (until != NULL && strcmp(until, given_on) < 0)
		body_refuse(&s, "until", CODE_BAD_VALUE, "不能早于同意日期",
			    "must not be before the consent was given");
	body_end(&s);
	return xcheck(
		json_pack("{s:s*, s:s, s:s*}", "text", text, "given_on", given_on, "until", until));
}

json_t *member_read(struct body_scope *s)
{
	static const struct body_text bounds = { 1, MEMBER_NAME_MAX, BODY_ANY };
	const char *birthday, *name = body_text(s, "name", BODY_OPTIONAL, &bounds);
	const char *guardian = body_text(s, "guardian", BODY_OPTIONAL, &bounds);
	int64_t notice = body_int(s, "notice_version", BODY_OPTIONAL, 1, INT32_MAX, 0);
	char phone[MEMBER_PHONE_MAX + 1];

	member_read_phone(s, phone);
	birthday = read_day(s, "birthday");
	if (guardian != NULL && guardian[strspn(guardian, " ")] == '\0')
		body_refuse(s, "guardian", CODE_BAD_VALUE, "须为监护人的姓名",
			    "must be the guardian's name");
	return xcheck(json_pack("{s:s*, s:s*, s:s*, s:o*, s:s*, s:o*}", "name", name, "phone",
				or_null(phone), "birthday", birthday, "consent", read_consent(s),
				"guardian", guardian, "notice_version",
				notice > 0 ? json_integer(notice) : NULL));
}

/* Check that the request has exactly one of the three fields. */
static void check_one(struct json_body *b, const struct member_search *x)
{
	int n = (x->card_no != NULL) + (x->phone[0] != '\0') + (x->last4 != NULL);

	if (body_result(b) != CODE_OK || n == 1)
		return;
	body_refuse(&b->top,
		    n == 0           ? "card_no" :
		    x->last4 != NULL ? "phone_last4" :
				       "phone",
		    n == 0 ? CODE_MISSING_FIELD : CODE_BAD_VALUE,
		    "card_no、phone 和 phone_last4 须填写且只能填写一项",
		    "exactly one of card_no, phone and phone_last4 is required");
}

void member_read_search(struct json_body *b, struct member_search *ret)
{
	static const struct body_text card_no = { 1, CARD_NO_MAX, BODY_PRINTABLE };
	static const struct body_text last4 = { MEMBER_LAST4, MEMBER_LAST4, BODY_DIGITS };

	ret->card_no = body_text(&b->top, "card_no", BODY_OPTIONAL, &card_no);
	member_read_phone(&b->top, ret->phone);
	ret->last4 = body_text(&b->top, "phone_last4", BODY_OPTIONAL, &last4);
	ret->is_code = ret->card_no != NULL && member_code_parse(ret->card_no, &ret->code) == 0;
	if (!ret->is_code)
		body_check_card(&b->top, "card_no", ret->card_no);
	check_one(b, ret);
}
