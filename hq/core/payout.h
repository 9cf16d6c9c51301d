/* Builds the entries by which HQ pays an account's value out: all of it when the account is closed, or one
 * lot that no store can refund.
 *
 *   memberships ──refund──┬──> what other tenders paid ────────────────┐
 *                         └──> what stored value paid: into its lots   ├──> the amount
 *   packages ──refund_top_up──> the same two parts (EN20) ─────────────┤
 *   other lots ──refund_top_up─────────────────────────────────────────┘
 *   lots without principal, points, coupons ──adjusted──> they are voided
 *
 * The amounts are those of a till's refunds. They are computed as if the pool held all slices and receipts,
 * so the same calls give the preview. The caller writes the entries only when that is true. */
#ifndef TRIB_HQ_PAYOUT_H
#define TRIB_HQ_PAYOUT_H

#include "common/core/ledger/lots.h"
#include "common/core/till/till.h"

#define PAYOUT_MAX_ENTRIES 500 /* they must fit into one row of HQ's journal */

struct paying_lot {
	struct lot_record record; /* by the buyer's entries */
	bool is_held; /* the buyer has a rest of it */
};

/* The other member who has bought what an account has received. A pointer to it is NULL if the purchase is the
 * account's own, or that of an account which was merged with it. */
struct buyer {
	bool has_doubtful_credit; /* a credit lot has paid, whose value may once have been bonus */
	size_t n_lots;
	struct paying_lot lots[];
};

/* What one payout has refunded to a receiver so far, of one lot that paid. */
struct received_sum {
	struct received_sum *next;
	int64_t lot, value;
	int64_t principal; /* the part of that value which paid as principal */
	int64_t money; /* the part which the receiver has got as principal */
};

/* HQ's refund of a transferred package or membership.
 *
 * Such a refund would return what the buyer's balance has paid into the buyer's lots. It goes into one new lot of
 * the receiver instead. The seller has been paid for it, so the seller issues that lot and bears its bonus.
 *
 * Its principal is the money that the buyer would get for that value, after spending all the rest of the lot that
 * paid. It is never more than the principal that paid. The rest is bonus. */
struct received {
	const struct buyer *buyer;
	bool is_by_merchant;
	const Trib__V1__Entry *purchase;
	uint64_t decision_no; /* this and the time are those of the refund's decision */
	int64_t wall_ms;
	/* A list in the arena, or NULL. Refunds that share it count as one, so they are charged for a lot's bonus
	 * once. The receiver must not be able to spend their bonus. */
	struct received_sum **sums;
};

/* Change `e`, a refund of the purchase, unless that is the account's own. What `e` credits for a sale's other
 * tenders joins the new lot, because an entry issues only one. ERR_FULL: the arena is. */
int MUST_CHECK received_redirect(const struct received *r, struct arena *a, Trib__V1__Entry *e);

struct payout_sums {
	int64_t for_balance, for_packages, for_memberships; /* in fen */
	int64_t voided_value; /* fen that leave the account, but are not paid */
	int64_t voided_points, voided_coupons;
	int64_t voided_days; /* of imported memberships, whose price is not known */
	int64_t expired_principal; /* not paid, unless a user revives it first */
};

/* The savings that the refund of a lot will take back. They are in the arena. */
struct savings_back {
	int64_t lot;
	size_t n;
	Trib__V1__Saving **list;
};

struct payout {
	struct account pool; /* loses what the entries take */
	/* Borrowed: one for each lot of value, with its `issue`, and space for one for each received purchase. */
	struct lot_record *records;
	size_t n_records;
	/* The top-ups of packages that the balance has paid for; borrowed. payout_add_lots() empties the list. */
	const Trib__V1__Entry *top_ups[PAYOUT_MAX_ENTRIES];
	const struct buyer *buyers[PAYOUT_MAX_ENTRIES]; /* of these */
	size_t n_top_ups;
	struct savings_back savings_back[PAYOUT_MAX_ENTRIES];
	size_t n_savings_back;
	int64_t only_lot; /* 0: all lots are refunded */
	int32_t day; /* the last one of the memberships; bonus that returns may have expired by then */
	uint64_t decision_no; /* this and the time are those of the first entry's decision */
	int64_t wall_ms;
	bool is_by_merchant;
	Trib__V1__Tender tender; /* by which HQ pays; its amount is not used */
	struct arena arena;

	/* These begin as zero. The entries have no decision yet. */
	struct payout_sums sums;
	struct received_sum *received;
	size_t n_entries;
	Trib__V1__Entry entries[PAYOUT_MAX_ENTRIES];
};

static inline int64_t payout_amount(const struct payout_sums *s)
{
	return s->for_balance + s->for_packages + s->for_memberships;
}

/* Call the next four in this order. Each returns ERR_FULL if there are too many lots, or ERR_INVALID if the
 * books do not fit together. */

/* Note a top-up that has savings. If its lot is refunded, the bonus that is voided no longer lowers a
 * membership's refund. */
int MUST_CHECK payout_note_savings(struct payout *p, const Trib__V1__Entry *top_up);

/* Refund what is due for a membership's sale, which this changes. ERR_NOT_FOUND: nothing is due. */
int MUST_CHECK payout_add_membership(struct payout *p, Trib__V1__Entry *sale,
				     const struct buyer *buyer, int64_t refunded);

/* Refund each lot that has something left, together with its credit lot. */
int MUST_CHECK payout_add_lots(struct payout *p);

/* Remove the bonus, points and coupons that are left. It never removes principal. It also counts the
 * days of imported memberships, which end with the account. */
int MUST_CHECK payout_void_rest(struct payout *p);

/* What the refund of a package needs to return value to the lots that paid (EN20). */
struct paid_by_balance {
	const Trib__V1__Entry *top_up; /* NULL: the balance has paid nothing */
	struct lots_known lots; /* with the package's own record */
};

/* Give *ret_entry the refund of the record's lot, as its issuer would decide it if it held `pool`. The
 * record must have its `issue`. The member keeps the top-up's points. ERR_FULL, ERR_INVALID. */
int MUST_CHECK payout_refund_lot(const struct account *pool, const struct lot_record *record,
				 const struct paid_by_balance *paid, bool is_by_merchant,
				 const Trib__V1__Tender *tender, struct arena *a,
				 Trib__V1__Entry *ret_entry);

/* An empty slice of the credit lot that belongs to the slice's lot. */
struct slice payout_credit_terms(const struct slice *s);

#endif
