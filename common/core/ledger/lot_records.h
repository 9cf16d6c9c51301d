/* Computes what happened to a lot apart from sales: expiry, removal by HQ, and its top-up's refund.
 *
 * A refund needs these figures to compute what the member gets. No node maintains the records as
 * state: they can be computed from the account's entries at any time. Each node adds up its own
 * entries, and HQ sends it the sums of all other nodes.
 */
#ifndef TRIB_CORE_LOT_RECORDS_H
#define TRIB_CORE_LOT_RECORDS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/err.h"
#include "common/core/ids.h"
#include "entry.pb-c.h"

/* The terms of an issued lot: see lot_is_issued(). No store has a receipt of
 * such a lot, so a refund takes what was paid from here. */
struct lot_issue {
	int64_t principal, bonus;
	int64_t at_ms;
};

struct lot_record {
	int64_t lot;
	struct lot_issue issue; /* only at HQ, and only of an issued lot; else 0 */
	/* Principal and bonus that nobody spent in time, less what HQ brought back. */
	int64_t expired;
	int32_t expired_on; /* the last business day on which some of it did; 0: none */
	int64_t refunds; /* of its top-up, less those that were undone; above 0: the lot is closed */
	int64_t by_merchant; /* how many of these were for a cause of the merchant's */
	int64_t expired_bonus; /* the bonus's part of it */
	/* What HQ took from the lot by an adjustment, or sent back to the old system. */
	int64_t removed_principal, removed_bonus;
	/* Of a closed lot: all that its refunds did not take, less what came back later. Without
	 * the bonus that expired or was removed, this is what was used. */
	int64_t gone;
	int64_t given; /* for a closed lot: paid out, or put onto the card since */
	int64_t to_balance; /* the part of that which returned to the lots that paid (EN20) */
	/* If the lot has paid for a purchase that HQ has refunded to a receiver. These are from the receivers'
	 * entries, so lot_records_add() leaves them alone. */
	int64_t above_share; /* money beyond the lot's share of principal; the merchant's cause deducts it */
	int64_t final_refunds; /* so many of `refunds` cannot be cancelled any more */
};

/* The total, in fen, that refunds of a top-up pay out if `used` fen of the lot were spent. If the
 * customer asks for the refund, that is `paid` minus `used`. If the merchant is the cause, the
 * unused part is paid back at the ratio paid : (paid + bonus), rounded up. The result is never
 * negative. All arguments are amounts, and paid is above 0. */
int64_t lot_due(int64_t paid, int64_t bonus, int64_t used, bool is_by_merchant);

/* The same, as if what HQ removed from the lot had never been issued. `used` includes the removed
 * principal, but not the removed bonus. It also deducts `above_share`. The result is at most that of
 * lot_due(). */
int64_t lot_due_after_removal(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t used,
			      bool is_by_merchant);

/* The record's `gone`, for a lot that was issued with `value` fen, of which at least `least` are
 * known to be gone. Several stores may refund an issued lot without knowing of each other. The sum in
 * the record is then off by a multiple of `value`, and this function corrects that. */
int64_t lot_gone(const struct lot_record *r, int64_t value, int64_t least);

/* The fen that the member gets if goods worth `back` fen, bought with a closed lot, are returned
 * now. Between 0 and `back`. */
int64_t lot_due_again(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t back);

/* What a refund of the lot's top-up would pay out now, if it could take the `left` fen that the lot still
 * has. r is NULL if the lot has no record. */
int64_t lot_due_now(const struct lot_record *r, int64_t paid, int64_t bonus, int64_t left,
		    bool is_by_merchant);

/* Add the entry's changes to the list, which has *n records and space for cap. ERR_FULL: there was
 * no space for lots that were not in the list yet. The records already in the list were still
 * updated, so a full list is correct for the lots that it contains. */
int MUST_CHECK lot_records_add(struct lot_record *list, size_t cap, size_t *n,
			       const Trib__V1__Entry *e);

/* Add a record to that of its lot, if there is one. ERR_FULL. */
int MUST_CHECK lot_records_merge(struct lot_record *list, size_t cap, size_t *n,
				 const struct lot_record *more);

/* True if the entry changes a record. */
bool lot_records_differ(const Trib__V1__Entry *e);

/* True if nothing came back to the lot since the refund of its top-up, whose entry this is. */
bool lot_records_are_as_after(const struct lot_record *list, size_t n,
			      const Trib__V1__Entry *refund);

/* True if a receiver's refund has relied on this refund of a top-up, which therefore cannot be cancelled. */
bool lot_records_is_refund_final(const struct lot_record *list, size_t n,
				 const Trib__V1__Entry *refund);

/* The record of the lot, or NULL. */
const struct lot_record *lot_records_find(const struct lot_record *list, size_t n, int64_t lot);

/* The store whose top-up e refunds: its own, unless HQ does it for that store. If e refunds an issued
 * lot, this is the lot's issuer. */
static inline int32_t top_up_store(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b)
{
	return b->has_of_node && (e->node == 0 || b->of_incarnation == 0) ? b->of_node : e->node;
}

/* The lot that e refunds; 0: its number is out of bounds. */
static inline int64_t top_up_lot(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b)
{
	return lot_id(top_up_store(e, b), b->of_incarnation, b->of_seq);
}

/* The effect by which a refund of HQ issues a new lot, with the number of its decision; or NULL. */
const Trib__V1__SliceEffect *refund_new_lot(const Trib__V1__Entry *e);

/* True if HQ pays nothing out by e, but puts the amount into the lot's credit lot. */
bool top_up_is_credited(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b);

/* The node that bears the difference between the principal that e takes and its amount. That is e's
 * own node if it pays out, and else the lot's issuer, which still has the money. */
static inline int32_t top_up_payer(const Trib__V1__Entry *e, const Trib__V1__RefundTopUp *b)
{
	return top_up_is_credited(e, b) ? top_up_store(e, b) : e->node;
}

#endif
