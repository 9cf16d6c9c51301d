/* Builds the entries by which HQ pays an account's value out: all of it when the account is closed, or one
 * lot that no store can refund.
 *
 *   memberships ──refund──┬──> what other tenders paid ────────────────┐
 *                         └──> what stored value paid: into its lots   ├──> the amount
 *   lots and packages ──refund_top_up──────────────────────────────────┘
 *   lots without principal, points, coupons ──adjusted──> they are voided
 *
 * The amounts are those of a till's refunds. They are computed as if the pool held all slices and receipts,
 * so the same calls give the preview. The caller writes the entries only when that is true. */
#ifndef TRIB_HQ_PAYOUT_H
#define TRIB_HQ_PAYOUT_H

#include "common/core/till/till.h"

#define PAYOUT_MAX_ENTRIES 500 /* they must fit into one row of HQ's journal */

struct payout_sums {
	int64_t for_balance, for_packages, for_memberships; /* in fen */
	int64_t voided_value; /* fen that leave the account, but are not paid */
	int64_t voided_points, voided_coupons;
	int64_t voided_days; /* of imported memberships, whose price is not known */
	int64_t expired_principal; /* not paid, unless a user revives it first */
};

struct payout {
	struct account pool; /* loses what the entries take */
	struct lot_record *records; /* borrowed: one for each lot of value, with its `issue` */
	size_t n_records;
	int32_t day; /* the last one of the memberships */
	bool is_by_merchant;
	Trib__V1__Tender tender; /* by which HQ pays; its amount is not used */
	struct arena arena;

	/* These begin as zero. The entries have no decision yet. */
	struct payout_sums sums;
	size_t n_entries;
	Trib__V1__Entry entries[PAYOUT_MAX_ENTRIES];
};

static inline int64_t payout_amount(const struct payout_sums *s)
{
	return s->for_balance + s->for_packages + s->for_memberships;
}

/* Call the next three in this order. Each returns ERR_FULL if there are too many lots, or ERR_INVALID if the
 * books do not fit together. */

/* Refund the unused days of a membership's sale, which this changes. ERR_NOT_FOUND: nothing is due. */
int MUST_CHECK payout_add_membership(struct payout *p, Trib__V1__Entry *sale, int64_t refunded);

/* Refund each lot that has something left, together with its credit lot. */
int MUST_CHECK payout_add_lots(struct payout *p);

/* Remove the bonus, points and coupons that are left. It never removes principal. It also counts the
 * days of imported memberships, which end with the account. */
int MUST_CHECK payout_void_rest(struct payout *p);

/* Give *ret_entry the refund of the record's lot, as its issuer would decide it if it held `pool`. The
 * record must have its `issue`. The member keeps the top-up's points. ERR_FULL, ERR_INVALID. */
int MUST_CHECK payout_refund_lot(const struct account *pool, const struct lot_record *record,
				 bool is_by_merchant, const Trib__V1__Tender *tender,
				 struct arena *a, Trib__V1__Entry *ret_entry);

/* An empty slice of the credit lot that belongs to the slice's lot. */
struct slice payout_credit_terms(const struct slice *s);

#endif
