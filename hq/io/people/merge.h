/* Two people merge an account into another one. */
#ifndef TRIB_HQ_MERGE_H
#define TRIB_HQ_MERGE_H

#include "hq/io/people/proposals.h"

/* The subject is the account that ends. Terms: `into`. */
extern const struct proposal_kind merge_proposals;

#endif
