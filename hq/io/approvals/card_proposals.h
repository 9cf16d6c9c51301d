/* Defines the kinds of proposal that change cards: to merge an account into another one, and to
 * give an account a second card or a new PIN.
 *
 * A proposal waits in the database for its approval, so a card number or PIN in its terms is
 * encrypted. */
#ifndef TRIB_HQ_CARD_PROPOSALS_H
#define TRIB_HQ_CARD_PROPOSALS_H

#include "hq/io/approvals/proposals.h"
#include "hq/io/cards/cards.h"

/* The subject is the account that ends. Terms: `into`. */
extern const struct proposal_kind merge_proposals;

/* The subject is the account. */
extern const struct proposal_kind link_proposals, pin_proposals;

/* Build the terms of a link or PIN proposal, with the request's card number or PIN encrypted.
 * Returns a new reference. */
json_t *card_proposal_terms(const struct hqd *h, const struct card_request *r);

#endif
