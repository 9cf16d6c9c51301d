/* Builds the body of a sale's entry from the till's command. Only sale.c uses it. */
#ifndef TRIB_CORE_SALE_BODY_H
#define TRIB_CORE_SALE_BODY_H

#include "common/core/till/till.h"

/* The command's tenders, borrowed. If it has none, one tender pays all: cash for a walk-in sale,
 * and otherwise stored value. */
const struct tender *sale_body_tenders(const struct sale_command *cmd, size_t *ret_n);

/* Make the sale's body in the arena, with its price, order discount and rounding. The caller has
 * checked the command's lines and tenders. The body borrows from the command and the rules, and a
 * tender's TENDER_REST is not replaced yet. `notes` and the errors are those of sale_price();
 * ERR_OVERFLOW may also mean that the arena cannot hold the inputs of the price. */
int MUST_CHECK sale_body_make_priced(const struct till_context *t, const struct account *acc,
				     const struct sale_command *cmd, struct price_note *notes,
				     struct arena *a, Trib__V1__Sale **ret);

#endif
