/* Handles refunds that credit the card with the money that other tenders paid.
 *
 *   sale 12000: cash 7000, stored value 5000
 *     refunded to its tenders   7000 are paid out in cash, 5000 go back to their lots
 *     refunded to the card      7000 become paid money in a new lot, without a bonus
 *                               and without a last day; 5000 go back to their lots
 *
 * The new lot can later be refunded like the lot of a top-up. For that, refund_as_top_up() presents
 * the refund's entry as a top-up.
 */
#ifndef TRIB_CORE_REFUND_TO_CARD_H
#define TRIB_CORE_REFUND_TO_CARD_H

#include "common/core/ledger/draft.h"

/* If the refund would pay money out to other tenders, credit that money to the card instead. With
 * `spares_payers`, what goes back to a payer stays a payout. ERR_FULL. */
int MUST_CHECK refund_to_card(const struct till_context *t, const struct receipt *of,
			      bool spares_payers, struct draft *d, Trib__V1__Refund *body);

/* How much of other tenders' money the refund put onto the card. */
int64_t refund_credited(const Trib__V1__Refund *b);

/* If the receipt is a refund that has `credited`, replace its entry by the top-up that would have
 * issued the same lot, and set `received_by` and `paid_on`. Any other receipt stays as it is. The top-up's tender
 * is the one that was credited. If several were, it is cash, because no single payment could take
 * the whole amount back. The new entry is in arena memory, but borrows from the refund. ERR_FULL. */
int MUST_CHECK refund_as_top_up(struct receipt *of, struct arena *a);

#endif
