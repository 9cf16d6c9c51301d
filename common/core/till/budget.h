/* Decides whether a sale's discounts fit into the store's budgets.
 *
 * The store counts each discount that a rule gives while it has a budget. It counts by the rule's id,
 * for the business day, for its month, and for ever. So a later version may change the budget's size
 * or its period, and still finds what was used.
 *
 * Invariants
 *   EN8 If a discount does not fit whole, the store prices the receipt again without that rule, and
 *       records the rule in Sale.exhausted. HQ takes that list as an input, and counts nothing when
 *       it books the sale. Refunds do not refill a budget.
 */
#ifndef TRIB_CORE_BUDGET_H
#define TRIB_CORE_BUDGET_H

#include "common/core/pricing/pricing.h"

/* What a rule has given in one period: fen, and receipts. */
struct budget_use {
	const struct budget_use *next;
	const char *rule;
	int64_t amount, count;
};

/* What the store has used of its budgets in the periods that contain `day`. */
struct budget_uses {
	bool is_known; /* otherwise no discount fits any budget */
	int32_t day;
	const struct budget_use *of[N_BUDGET_EVERYS]; /* a rule that is missing has given nothing */
};

/* The first day of the period that contains `day`; 0 for BUDGET_FOR_EVER. Days count from 1970. */
int32_t budget_first_day(enum budget_every every, int32_t day);

/* The id of the first rule whose discount on this receipt does not fit its budget on the business day
 * `day`, borrowed from the book. NULL: all discounts fit. */
const char *budget_find_exceeded(const struct budget_uses *uses, int32_t day,
				 const struct rule_book *book, const struct priced *priced);

#endif
