/* Prices the body of a sale's entry by a rule set.
 *
 * The store calls it when it sells. HQ calls it again with the same inputs, to verify the entry
 * (reprice.h).
 *
 *   inputs   list_amount, each line's article, quantity, amount, min_price and included pieces, and whether
 *            it is an option; coupons, the tenders' types, tier, paid_tiers, account_type, is_birthday,
 *            is_first_purchase, is_amount_priced, is_priced, is_for_later, exhausted, manual_off, rounding
 *   outputs  each line's selling price, net, points and rate; discounts, points_used,
 *            paid_by_points, points_rate, payable, points_earned
 */
#ifndef TRIB_CORE_SALE_PRICE_H
#define TRIB_CORE_SALE_PRICE_H

#include "common/core/till/till.h"

#define REGION_TEXT_BYTES 12

/* A cart without lines or customer, which has only the location and time of `t`. It borrows
 * `region`. */
struct cart cart_of_context(const struct till_context *t, char region[REGION_TEXT_BYTES]);

/* Fill in the outputs of b, which must be unset. At most use_points pay. If `notes` is not NULL, it
 * has an element for each rule of t->book, which receives the reason why the rule did not apply.
 * With t->budgets, `exhausted` is an output too, and must be empty (EN8).
 * Rules' ids are borrowed from the rule set; all else is in the arena.
 * ERR_INVALID: an input is out of bounds. ERR_FULL: there are more discounts than a sale may have,
 * or the arena is full. ERR_OVERFLOW: it earns more points than an entry may give. */
int MUST_CHECK sale_price(const struct till_context *t, int64_t use_points,
			  struct price_note *notes, struct arena *a, Trib__V1__Sale *b);

/* True if the priced sale would cost the same if an unknown tender paid some of it. Only then may
 * the card pay a part, and leave the rest to the till. */
bool sale_may_be_partial(const struct till_context *t, const Trib__V1__Sale *b);

/* Find a line of the priced sale whose quantity seems to count pieces, not thousandths: it is below
 * one piece, and a price per piece takes more than 90 % off. Returns the first such line's index, or
 * b->n_lines if there is none. Only a store calls this; HQ books what a store has sold. */
size_t sale_find_qty_in_pieces(const struct till_context *t, const Trib__V1__Sale *b);

#endif
