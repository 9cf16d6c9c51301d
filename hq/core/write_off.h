/* Computes the write-off for a quarantined entry: the part of its effects that the books cannot
 * apply.
 *
 * The store's host has already counted the entry, so HQ books it with all its postings. But no
 * holding may fall below zero, and no lot may grow beyond what was issued. So the entry's
 * effects are limited to these bounds, and HQ's entry `repaired` posts the difference. */
#ifndef TRIB_HQ_WRITE_OFF_H
#define TRIB_HQ_WRITE_OFF_H

#include <stdbool.h>

#include "common/core/arena.h"
#include "common/core/ledger/fold.h"

struct write_off_lot { /* [0] is principal or points, [1] is bonus */
	int64_t lot;
	int64_t here[2]; /* what the entry's incarnation holds */
	int64_t all[2]; /* what all nodes hold, with what is in transit */
	int64_t issued[2];
};

/* What the books say of the entry's account. */
struct write_off_books {
	const struct write_off_lot *lots;
	size_t n_lots;
	int64_t points_owed;
	bool may_inherit_debt; /* an earlier incarnation may still pass points debt on to this one */
	bool is_receipt_refused; /* the receipt that the entry names cannot bear it */
};

/* Make *ret what e takes from a sale beside its amount, or NULL unless e is or undoes the refund of a sale.
 * fold_entry() must have accepted e. *ret lies in the arena. ERR_FULL. */
int MUST_CHECK write_off_sale(const Trib__V1__Entry *e, struct arena *a,
			      Trib__V1__SaleStands **ret);

/* Fill in *ret what e lacks; fold_entry() must have accepted e. ERR_FULL. */
int MUST_CHECK write_off_decide(const Trib__V1__Entry *e, const struct write_off_books *books,
				struct arena *a, Trib__V1__WriteOff *ret);

/* Make e what holdings get of it. Its postings must have been computed before. What it claims of the
 * terms of older lots goes too, so that nobody compares them any more. */
void write_off_apply(const Trib__V1__WriteOff *w, Trib__V1__Entry *e);

/* The money that its ledger account bears, in fen. */
int64_t write_off_amount(const Trib__V1__WriteOff *w);

#endif
