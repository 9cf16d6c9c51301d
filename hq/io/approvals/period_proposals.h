/* Two people close a month. */
#ifndef TRIB_HQ_PERIOD_PROPOSALS_H
#define TRIB_HQ_PERIOD_PROPOSALS_H

#include "hq/io/approvals/proposals.h"

/* The subject is a month such as "2026-12". The action "reopen" is only there to be refused with a reason. */
extern const struct proposal_kind period_proposals;

#endif
