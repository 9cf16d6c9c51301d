/* Reads and writes member codes, which a member's phone shows in place of a card.
 *
 *   99 | account | time | HQ's tag | the usual store's tag
 *    2     39       7        8                8               digits
 *
 * A code names an account. A right tag also makes it a one-time PIN; common/io/member/code_tag.h
 * computes the tags. docs/internals/members/member-codes.md has the design, and its invariants. */
#ifndef TRIB_CORE_MEMBER_CODE_H
#define TRIB_CORE_MEMBER_CODE_H

#include <stdbool.h>

#include "common/core/ids.h"

#define MEMBER_CODE_DIGITS 64
#define MEMBER_CODE_TIME_MODULUS 10000000
#define MEMBER_CODE_TAG_MODULUS 100000000
#define MEMBER_CODE_FRESH_S 300 /* MC2 */
#define CARD_NO_MAX_DIGITS 40 /* MC1 */

enum member_code_prefix {
	MEMBER_CODE_NEW_PIN = 98, /* MC6 */
	MEMBER_CODE_PAY = 99,
};

struct member_code {
	enum member_code_prefix prefix;
	uint8_t account[ACCOUNT_ID_BYTES];
	uint32_t time; /* HQ's Unix seconds, modulo MEMBER_CODE_TIME_MODULUS */
	uint32_t hq_tag, store_tag; /* 0: there is none */
};

/* Make a code without tags. time_s is not negative. */
struct member_code member_code_of(enum member_code_prefix prefix,
				  const uint8_t account[ACCOUNT_ID_BYTES], int64_t time_s);

void member_code_format(const struct member_code *code, char ret_text[MEMBER_CODE_DIGITS + 1]);

/* The reverse of member_code_format(). ERR_INVALID: the text is no member code. */
int MUST_CHECK member_code_parse(const char *text, struct member_code *ret);

/* Whether some part of the text is a member code. */
bool member_code_is_within(const char *text);

/* Whether the code's time is within MEMBER_CODE_FRESH_S of now_s. Then *ret_time_s is its full time.
 * A code looks fresh again every 116 days, but its tags are then wrong. */
bool member_code_is_fresh(const struct member_code *code, int64_t now_s, int64_t *ret_time_s);

/* Whether a text has too many digits for a card number. Otherwise a code, or what a scanner has
 * read of it, could become a card. */
bool card_no_has_too_many_digits(const char *text);

#endif
