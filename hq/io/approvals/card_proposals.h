/* Defines the kinds of proposal that change cards: to merge an account into another one, to
 * unblock or replace a card, to give an account a second card or a new PIN, to cancel a package,
 * to close an account, and to refund a sale.
 *
 * A proposal waits in the database for its approval, so a card number or PIN in its terms is
 * encrypted. */
#ifndef TRIB_HQ_CARD_PROPOSALS_H
#define TRIB_HQ_CARD_PROPOSALS_H

#include "hq/io/approvals/proposals.h"
#include "hq/io/cards/cancel.h"
#include "hq/io/cards/cards.h"

/* The subject is the account that ends. Terms: `into`. */
extern const struct proposal_kind merge_proposals;

/* The subject is the giver. The approval transfers what is left by then. */
extern const struct proposal_kind transfer_proposals;

/* The new terms for a transfer that needs approval. */
json_t *transfer_proposal_terms(const struct card_result *r);

/* The subject is the account. Each kind has the name that card_action_name() gives its action. */
extern const struct proposal_kind unblock_proposals, replace_proposals, link_proposals,
	pin_proposals;

/* Build the terms of one of these four kinds. `card` is the hash of the card that is unblocked or
 * replaced. The request's new card number or PIN is encrypted. Returns a new reference. */
json_t *card_proposal_terms(const struct hqd *h, const struct card_request *r, const uint8_t *card);

/* The subject is the account. Terms: as package_proposal_terms() builds them. */
extern const struct proposal_kind package_proposals;

/* Describe a cancellation that is done or needs approval: `package`, `lot`, `uses_cancelled`, `cause`,
 * `amount` and `to`. Returns a new reference. */
json_t *package_proposal_terms(const struct cancel_result *r);

/* The subject is the account. The terms are the preview of its closing, and the tender `to`. */
extern const struct proposal_kind closing_proposals;

/* The subject is the account. The terms are the preview of the refund of its sale `txn`. */
extern const struct proposal_kind refund_proposals;

#endif
