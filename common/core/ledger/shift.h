/* Shifts: what each entry does to the cash in one lane's drawer.
 *
 *   open (float) ──> cash in, cash out, and orders with cash, in any order ──> close (count)
 *
 * A manager's recount is a further close. The last count holds.
 *
 * Each of these entries names its shift in `in_shift`. So the store and HQ add up the same cash,
 * whatever business days, restarts or other lanes' entries lie in between.
 *
 * Invariants
 *   CT9  Expected = float + cash in - cash out + the cash tenders - the cash payouts of the shift's
 *        entries.
 */
#ifndef TRIB_CORE_SHIFT_H
#define TRIB_CORE_SHIFT_H

#include "common/core/ledger/fold.h"

#define SHIFT_AMOUNT_MAX 99999999 /* fen; a scanned barcode is more */

enum payment_kind {
	PAYMENT_SALE,
	PAYMENT_TOP_UP,
	PAYMENT_REFUND, /* of a sale or a top-up, also by a cancel */
	N_PAYMENT_KINDS
};

struct payment {
	enum payment_kind kind;
	enum tender_kind tender;
	int64_t amount; /* below 0: the entry undoes a refund, and takes its money back */
	const char *ref; /* borrowed, or NULL */
	bool is_to_payer;
};

/* Read the i-th amount that a store's entry receives or pays out. False: it has no more. What a refund
 * puts onto the card is not among them. fold_entry() must have accepted the entry. */
bool entry_payment(const Trib__V1__Entry *e, size_t i, struct payment *ret);

struct shift_cash {
	int64_t exact[N_PAYMENT_KINDS]; /* as in the books */
};

/* Add the entry's cash to *to. False: it neither receives nor pays out any. */
bool shift_add_cash(struct shift_cash *to, const Trib__V1__Entry *e);

struct shift {
	uint64_t seq; /* of its opening, or a ref if an earlier incarnation has that; 0: there is no shift */
	uint32_t lane;
	bool is_open;
	int64_t opening_float, cash_in, cash_out;
	struct shift_cash cash;
};

/* Apply an entry that has `in_shift`. An opening replaces *s. */
void shift_fold(struct shift *s, const Trib__V1__Entry *e);

/* CT9 */
int64_t shift_expected(const struct shift *s);

/* Why the `in_shift` of an entry is out of bounds, as a static text; NULL: it is not. */
const char *shift_ref_fault(const Trib__V1__Entry *e);

#endif
