/* Two people merge an account into another one, or give it a second card or a PIN. */
#ifndef TRIB_HQ_CARD_PROPOSALS_H
#define TRIB_HQ_CARD_PROPOSALS_H

#include "hq/io/approvals/proposals.h"
#include "hq/io/cards/cards.h"

/* The subject is the account that ends. Terms: `into`. */
extern const struct proposal_kind merge_proposals;

/* The subject is the account. */
extern const struct proposal_kind link_proposals, pin_proposals;

/* Their terms, in which the request's card number or PIN is sealed; a new reference. */
json_t *card_proposal_terms(const struct hqd *h, const struct card_request *r);

#endif
