/* Makes and verifies passes, and HQ's tags of member codes.
 *
 * HQ stores neither. Both are MACs over the account's credential stamp, which trib.credential_stamp()
 * returns. So whatever changes the stamp ends them (MC5). `stamp` is that value in hex. */
#ifndef TRIB_HQ_MEMBER_PASS_H
#define TRIB_HQ_MEMBER_PASS_H

#include "common/core/member_code.h"
#include "common/io/keys.h"

#define MEMBER_PASS_MAX_AGE_S (180 * 86400)
#define MEMBER_PASS_DIGITS 80 /* hex: 16 of the time when it was made, and 64 of the MAC */

void member_pass_make(const struct node_keys *hq, const char *stamp, int64_t now_s,
		      char ret[MEMBER_PASS_DIGITS + 1]);

bool member_pass_is_valid(const struct node_keys *hq, const char *stamp, int64_t now_s,
			  const char *pass);

/* HQ's tag for the code's prefix and account at its full time. */
uint32_t member_pass_tag(const struct node_keys *hq, const char *stamp,
			 const struct member_code *code, int64_t time_s);

#endif
