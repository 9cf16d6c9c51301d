#include "hq/io/members/member_pass.h"

#include <sodium.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "common/io/member/code_tag.h"
#include "hq/io/sealing.h"

#define TIME_DIGITS (MEMBER_PASS_DIGITS - 2 * SEALING_MAC_BYTES)
#define AHEAD_S 86400 /* a pass from further in the future was made by a wrong clock */

_Static_assert(CODE_TAG_KEY_BYTES == SEALING_MAC_BYTES, "a MAC serves as the key");

void member_pass_make(const struct node_keys *hq, const char *stamp, int64_t now_s,
		      char ret[MEMBER_PASS_DIGITS + 1])
{
	uint8_t mac[SEALING_MAC_BYTES];

	snprintf(ret, TIME_DIGITS + 1, "%0*llx", TIME_DIGITS, (unsigned long long)now_s);
	sealing_mac(hq, "trib.pass.v1", (const char *const[]){ stamp, ret }, 2, mac);
	sodium_bin2hex(ret + TIME_DIGITS, 2 * sizeof(mac) + 1, mac, sizeof(mac));
}

bool member_pass_is_valid(const struct node_keys *hq, const char *stamp, int64_t now_s,
			  const char *pass)
{
	char made[TIME_DIGITS + 1] = "", expected[MEMBER_PASS_DIGITS + 1];
	int64_t made_s;

	if (strlen(pass) != MEMBER_PASS_DIGITS)
		return false;
	memcpy(made, pass, TIME_DIGITS);
	made_s = strtoll(made, NULL, 16);
	member_pass_make(hq, stamp, made_s, expected);
	return sodium_memcmp(pass, expected, MEMBER_PASS_DIGITS) == 0 &&
	       made_s > now_s - MEMBER_PASS_MAX_AGE_S && made_s <= now_s + AHEAD_S;
}

uint32_t member_pass_tag(const struct node_keys *hq, const char *stamp,
			 const struct member_code *code, int64_t time_s)
{
	uint8_t key[CODE_TAG_KEY_BYTES];
	uint32_t tag;

	sealing_mac(hq, "trib.code-key.v1", &stamp, 1, key);
	tag = code_tag(key, code, time_s);
	sodium_memzero(key, sizeof(key));
	return tag;
}
