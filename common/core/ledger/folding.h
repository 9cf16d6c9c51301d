/* Declares the internal state of fold_entry(), and helpers for writing postings.
 *
 * Each kind of entry has its own `fold` function (kinds.h). It uses these helpers to post the
 * entry, or to reject it.
 */
#ifndef TRIB_CORE_FOLDING_H
#define TRIB_CORE_FOLDING_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/ledger/fold.h"

/* One entry that is being folded. Each of the header's effects has been checked before: its unit
 * and lot are valid, no lot appears twice, and no amount is above AMOUNT_MAX, so that sums fit. */
struct folding {
	const Trib__V1__Entry *e;
	struct fold *out;
	const char *why; /* reason of a refusal */
	size_t n_value, n_points, n_coupons; /* numbers of effects */
	int64_t value_in, value_out; /* principal + bonus that the effects give, and take; >= 0 */
	int64_t points_in, points_out;
	bool is_mixed; /* an effect's principal and bonus have different signs */

	/* The entry is a reversal, and the body at hand is the undone one. Its effects have the
	 * opposite sign, and debits become credits. */
	bool is_undo;
	uint32_t at_incarnation; /* these name the entry that first had the body: e or the undone */
	uint64_t at_seq;
};

/* Refuse the entry for a static reason: ERR_INVALID. */
static inline int fold_refuse(struct folding *f, const char *why)
{
	f->why = why;
	return ERR_INVALID;
}

/* Post a debit or a credit of money, bonus or points; 0 posts nothing. With is_undo, each does the
 * opposite. ERR_FULL. */
int MUST_CHECK fold_debit(struct folding *f, enum ledger_account account, enum ledger_unit unit,
			  int32_t party1, int32_t party2, int64_t amount);
int MUST_CHECK fold_credit(struct folding *f, enum ledger_account account, enum ledger_unit unit,
			   int32_t party1, int32_t party2, int64_t amount);

/* Credit what a refund pays out to the clearing account of the store that received the payment. The
 * caller has checked the tender's type and amount. */
int MUST_CHECK fold_tender_out(struct folding *f, const Trib__V1__Tender *paid_out);

/* Post the slices that pay, which are the value effects from number `first` on. The entry's store bears what nobody
 * else does of their bonus, whose sum is *ret_bonus. */
int MUST_CHECK fold_taken(struct folding *f, size_t first, int64_t *ret_bonus);

/* Check and post entry_slices_back(), of what the store `seller` has sold. The caller compares them with the
 * effects. *ret_bonus includes what expires at once. */
int MUST_CHECK fold_slices_back(struct folding *f, int32_t seller, int64_t *ret_principal,
				int64_t *ret_bonus);

/* Give a sale back what a refund of `refunded` fen that counts on no receipt has taken. The account `bearer` of `node`
 * bears that amount. `s` is NULL if there is no such refund. */
int MUST_CHECK fold_sale_stands(struct folding *f, const Trib__V1__SaleStands *s, int64_t refunded,
				enum ledger_account bearer, int32_t node);

/* Count the entry in a day total and add `amount`; 0 bonus or points are not counted. ERR_FULL. */
int MUST_CHECK fold_total(struct folding *f, enum total_kind kind, enum tender_kind tender,
			  enum ledger_unit unit, int64_t amount);

/* True if this store wrote the entry (incarnation, seq) before the entry whose body is being
 * folded. */
bool fold_is_earlier(const struct folding *f, uint32_t incarnation, uint64_t seq);

/* Check the header's points effects, and post their balance. They must add up to `given` less `taken`, apart from
 * what pays debt or becomes debt. They may also move points between lots, up to the smaller of the two. With is_undo
 * the signs are reversed. */
int MUST_CHECK fold_points(struct folding *f, int64_t given, int64_t taken);

/* The same for an entry that only gives or only takes, with their day total. */
int MUST_CHECK fold_points_given(struct folding *f, enum total_kind kind, int64_t given);
int MUST_CHECK fold_points_taken(struct folding *f, enum total_kind kind, int64_t taken);

/* Check and post the header's effects on coupons, for every kind of entry (EN6, EN7). */
int MUST_CHECK fold_coupons(struct folding *f);

/* Post that members have `gain` coupons more, or fewer if it is below 0, by what `party` did. */
int MUST_CHECK fold_coupons_gained(struct folding *f, int32_t party, int64_t gain);

#endif
