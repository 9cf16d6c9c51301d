/* Computes what an order credits to each employee, and what a refund takes back.
 *
 * A share is rounded on what is left of the line, not on each refund. So several refunds take back
 * exactly what the order has credited. fold_entry() must have accepted all entries. */
#ifndef TRIB_CORE_STAFF_CREDIT_H
#define TRIB_CORE_STAFF_CREDIT_H

#include "common/core/staff.h"
#include "entry.pb-c.h"

#define STAFF_WHOLE_ORDER SIZE_MAX

/* Whom a line of a sale credits, counted from 0; or the sale or top-up itself. Other entries credit nobody.
 * No fold checks these fields, so a text or a percentage that is not valid counts as absent. */
struct staff_credit staff_credit_of(const Trib__V1__Entry *e, size_t line);

struct staff_share {
	const char *staff;
	int64_t amount; /* in fen; negative if it goes back */
	/* Of uses: their part of the package's price. Of a package: what the balance has paid. Otherwise 0. */
	int64_t paid;
};

typedef void staff_share_visitor(void *ctx, const struct staff_share *share);

/* Visit each employee's share of each line of e. `of` is a sale or a top-up. e is that same entry, a refund of
 * it, or the reversal of such a refund. */
void staff_credit_visit(const Trib__V1__Entry *e, const Trib__V1__Entry *of,
			staff_share_visitor *visit, void *ctx);

#endif
