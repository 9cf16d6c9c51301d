/* Erases the members who have been idle for the chain's retention period. trib.is_idle() says who they are.
 *
 *   off ──approval──> announced by an exception ──retention_wait_s──> a pass over all members, once a day
 *                         ^──────────── another period, or a restore ────────────┘
 *
 * The period is in the approval file, so neither a restore nor the database's owner can set it. Its
 * end advances with the monotonic clock, so no wall clock can make a member idle. */
#ifndef TRIB_HQ_RETENTION_H
#define TRIB_HQ_RETENTION_H

#include "hq/io/approvals/proposals.h"

/* The terms have `years`, and the preview that was made at `counted_ms`. */
extern const struct proposal_kind retention_proposals;

/* Set the period; 0 switches erasure off. False: the approval file was not saved, and nothing has changed. */
bool retention_set(struct hqd *h, int64_t years);

/* A new object with `years`, `retention_state`, `starts_on`, and the active ones of `awaited_stores`. */
json_t *retention_describe(const struct hqd *h);

/* Call this whenever the books are opened. It does nothing while erasure is off. */
void retention_start(struct hqd *h);

#endif
