/* Sums the payments of entries by tender, for a shift's slip and a day's totals. */
#ifndef TRIB_AGENT_TENDER_SUMS_H
#define TRIB_AGENT_TENDER_SUMS_H

#include "common/core/ledger/shift.h"

/* The rows begin with those of enum tender_kind. The journal stores these numbers. */
enum {
	TENDER_ROW_USES =
		TENDER_OTHER +
		1, /* of packages, at list price; they are not in the row of stored value */
	TENDER_ROW_COLLECTED, /* plus a tender: the part of its row that has passed through a gateway */
	N_TENDER_ROWS = TENDER_ROW_COLLECTED + TENDER_OTHER + 1
};

struct tender_sums {
	int64_t amounts[N_TENDER_ROWS][N_PAYMENT_KINDS];
};

static inline int64_t tender_sums_net(const struct tender_sums *s, size_t row)
{
	const int64_t *x = s->amounts[row];

	return x[PAYMENT_SALE] + x[PAYMENT_TOP_UP] - x[PAYMENT_REFUND];
}

/* What the balance pays for the package that e sells, or gets back for the one that e refunds. It may be 0. */
struct payment tender_sums_by_balance(const Trib__V1__Entry *e);

/* Add the entry's payments, also that one. What a refund puts onto the card counts as a refund of stored value. */
void tender_sums_add(struct tender_sums *to, const Trib__V1__Entry *e);

#endif
