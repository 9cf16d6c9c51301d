/* Collects the rows of one transaction that makes grants, and builds its statements.
 *
 * The rows are HQ's own entries, the slices that leave the pool, and the receipts that get a new
 * holder. */
#ifndef TRIB_HQ_WANTS_ROWS_H
#define TRIB_HQ_WANTS_ROWS_H

#include "hq/io/down/own_entries.h"
#include "hq/io/wants/hq_wants_private.h"

enum wants_column {
	SLICE_STORE, /* in the order of trib.transit */
	SLICE_INCARNATION,
	SLICE_DOWN_SEQ,
	SLICE_ACCOUNT,
	SLICE_LOT,
	SLICE_UNIT,
	SLICE_PRINCIPAL,
	SLICE_BONUS,
	SLICE_WANT,
	RECEIPT_HOLDER,
	RECEIPT_STORE,
	RECEIPT_INCARNATION,
	RECEIPT_SEQ,
	RECEIPT_REFUNDED,
	N_WANTS_COLUMNS
};

struct wants_rows {
	struct own_entries own; /* one for each grant */
	size_t n_slices, n_receipts;
	bool is_again; /* they were granted before a restore, so the pool may lack them */
	struct sqltext columns[N_WANTS_COLUMNS]; /* arrays */
};

/* Begin without rows. HQ's new entries follow the journal's end that ingest knows. */
void wants_rows_init(struct wants_rows *t, const struct hqd *h);
void wants_rows_finish(struct wants_rows *t);

/* Add what x grants. Its message must have its number in the down log. Recalls add nothing. */
void wants_rows_add(struct wants_rows *t, const struct wants_write *x);

/* Add the statements to op; none if nothing is granted. They all fail if the pool has less than we
 * grant, HQ does not hold a receipt, or HQ's journal ends elsewhere. */
void wants_rows_state(struct wants_rows *t, struct down_op *op);

#endif
