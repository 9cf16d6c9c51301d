/* Reads an account's memberships and awards from the JSON that trib.memberships_of() returns, and writes
 * their queue for trib.membership_period. */
#ifndef TRIB_HQ_MEMBERSHIP_ROWS_H
#define TRIB_HQ_MEMBERSHIP_ROWS_H

#include "common/core/ledger/membership.h"
#include "common/io/pg/sqltext.h"

/* The queued facts; empty ones for an empty text. They are valid until the next call. Only the loop's
 * thread may call this. */
Trib__V1__MembershipFacts *membership_rows_read(const char *text);

/* Append the columns of trib.membership_period to an array, for each range of a period's paid days. */
void membership_rows_write(const Trib__V1__MembershipFacts *f, int32_t today,
			   struct sqltext *numbers);

#endif
