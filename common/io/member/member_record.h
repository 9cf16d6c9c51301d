/* Reads, validates and masks a member's personal data.
 *
 * A record, or a change of one, is a JSON object. Each field may be absent:
 *
 *   {"name": "王小明", "phone": "13800135678", "birthday": "1990-02-28", "guardian": "王芳", "notice_version": 1,
 *    "consent": {"text": "what the member agreed to", "given_on": "2026-12-01", "until": "2027-11-30"}}
 *
 * Only HQ's record may also have the contacts "email", "wechat" (an openid) and "address".
 */
#ifndef TRIB_IO_MEMBER_RECORD_H
#define TRIB_IO_MEMBER_RECORD_H

#include "common/core/err.h"
#include "common/core/member_code.h"
#include "common/io/http/json_body.h"

#define MEMBER_NAME_MAX 64 /* bytes of UTF-8 */
#define MEMBER_PHONE_MIN 5
#define MEMBER_PHONE_MAX 20
#define MEMBER_PHONE_TYPED_MAX 60 /* bytes: 20 characters, some of 3 bytes */
#define MEMBER_BIRTHDAY_BYTES 10 /* yyyy-mm-dd */
#define MEMBER_LAST4 4
#define MEMBER_CONSENT_MAX 900 /* bytes of UTF-8 */
#define MEMBER_EMAIL_MAX 254
#define MEMBER_RECORD_MAX 6144 /* bytes of its JSON text, also if each character needs an escape */
#define MEMBER_SEARCH_MAX 20 /* accounts that a search shows */
#define MEMBER_PAGE 32 /* records in a message */

/* Read the record's fields from s into a new object, each in its canonical form. A consent without
 * a date gets today's date. Errors are recorded in the body. Aborts when out of memory. */
json_t *member_read(struct body_scope *s);

/* Whether text is a mail address that needs no quoting in SMTP or in a header. */
bool member_email_is_valid(const char *text);

/* Read only "phone" into MEMBER_PHONE_MAX + 1 bytes; "" if it is absent or wrong. */
void member_read_phone(struct body_scope *s, char *ret);

/* A new object {"name": "王**", "phone": "138****5678"}, with null for what the record lacks. */
json_t *member_masked(const json_t *record);

struct member_search { /* exactly one is given; the pointers are the body's */
	const char *card_no, *last4;
	char phone[MEMBER_PHONE_MAX + 1];
	bool is_code; /* card_no is this member code */
	struct member_code code;
};

/* Read what POST /v1/cards/search looks for. */
void member_read_search(struct json_body *b, struct member_search *ret);

/* Read a phone number as a user types it: 5 to 20 digits with an optional '+' in front, and between
 * them blanks, dashes, dots and parentheses. All ways to type a number give the same text: without
 * the country code if it is of China, else with '+' and the code. ret has MEMBER_PHONE_MAX + 1
 * bytes. ERR_INVALID. */
#define MEMBER_PHONE_FORM                                                                 \
	"must be 5 to 20 digits, with an optional '+' in front; blanks and dashes don't " \
	"count"
int MUST_CHECK member_phone_parse(const char *text, char *ret);

/* Whether text is "yyyy-mm-dd" and a date that exists, from 1900 on. */
bool member_birthday_is_valid(const char *text);

/* "138****5678": show at most the first three and the last four characters, and never all of them.
 * ret has MEMBER_PHONE_MAX + 1 bytes. */
void member_phone_mask(const char *phone, char *ret);

#endif
