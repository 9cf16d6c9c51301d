/* Reads an account's memberships and awards from the JSON that trib.memberships_of() returns. */
#ifndef TRIB_HQ_MEMBERSHIP_ROWS_H
#define TRIB_HQ_MEMBERSHIP_ROWS_H

#include "common/core/ledger/membership.h"

/* The queued facts; empty ones for an empty text. They are valid until the next call. Only the loop's
 * thread may call this. */
Trib__V1__MembershipFacts *membership_rows_read(const char *text);

#endif
