/* Builds the entry by which support refunds a sale onto the receipt's own account.
 *
 *   what stored value paid ──> back into its lots     ┐
 *   what other tenders paid ─> a new lot of the seller ├──> HQ's pool
 *   points, uses and coupons ─> as at a till          ┘
 *   a store payment ──────────> its payer, from the seller's merchant
 *
 * The store that sold loses the revenue, and gets no goods back. It has kept the other tenders' money, so it
 * issues the new lot. The pool collects no points debt, so HQ waives the points that it cannot take back. */
#ifndef TRIB_HQ_SALE_REFUND_H
#define TRIB_HQ_SALE_REFUND_H

#include "hq/core/payout.h"

struct sale_refund {
	struct receipt of; /* its entry must name the account of the pool */
	const struct buyer *buyer; /* if there is one, the entry must have no points */
	int64_t amount; /* in fen. 0: what a till would refund without an amount */
	size_t n_lines; /* in place of the amount: these pieces are refunded, but the customer keeps them */
	const struct refund_line *lines;
	int32_t day;
	uint64_t decision_no; /* this and the time are those of the entry's decision */
	int64_t wall_ms;
};

/* What the refund does. */
struct sale_refund_sums {
	int64_t refundable, amount; /* fen that were left of the receipt, and that it refunds */
	int64_t to_balance; /* fen; less than the amount if bonus has expired, or a package gets the value */
	int64_t credited; /* the part of that which other tenders had paid */
	int64_t to_payer; /* fen of store payments */
	int64_t uses, coupons;
	int64_t points; /* their change */
	int64_t points_waived;
	int64_t saved; /* fen, if the sale is of a membership */
};

/* Give *ret_entry the refund, without its decision. `pool` has all slices of the account's value, and the points
 * that the refund may take. The entry is in arena memory, and borrows from the receipt.
 *
 * CODE_REFUND_EXCEEDS_SALE: the amount is more than is left, or no money is left. CODE_BAD_VALUE: it is a part of
 * a package's use, or the lines do not fit the sale. Any other refusal: the pool does not fit the sale.
 * ret_sums->refundable is set in all cases. Without an amount, a membership's savings may leave a refund of 0. It
 * serves only as a preview. */
enum code sale_refund_decide(const struct account *pool, const struct sale_refund *how,
			     struct arena *a, Trib__V1__Entry *ret_entry,
			     struct sale_refund_sums *ret_sums);

#endif
