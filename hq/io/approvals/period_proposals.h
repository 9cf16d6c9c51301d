/* Defines the kind of proposal that closes a month. hq/io/finance/periods.h does the closing. */
#ifndef TRIB_HQ_PERIOD_PROPOSALS_H
#define TRIB_HQ_PERIOD_PROPOSALS_H

#include "hq/io/approvals/proposals.h"

/* The subject is a month such as "2026-12". The action "reopen" exists only so that HQ can refuse
 * it with a reason. */
extern const struct proposal_kind period_proposals;

#endif
