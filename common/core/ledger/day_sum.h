/* Sums the entries of one business day, for the day's seal.
 *
 * The results are the day totals, split by operator, and two figures that are compared with the
 * till's own records: stored value and orders. A cell is the total for one key.
 *
 *   entry ──fold_entry──> day totals ──┬──> cells (kind, tender, unit, operator)
 *                                      └──> stored value, orders
 *
 *   stored value   stored-value tenders of sales, less what refunds of sales put onto cards
 *                  (including bonus that expired on its way), plus what undone refunds took again
 *   orders         successful top-ups, sales, refunds and redemptions, less those that an entry of
 *                  the same day cancelled. A cancel is not an order itself, and a cancel of an
 *                  order that never arrived changes nothing
 *
 * An entry counts only in the figures of its own day. If yesterday's sale is cancelled today, the
 * sale stays in yesterday's figures, and its amount is subtracted from today's stored value.
 *
 * Invariants
 *   D1  For each kind, tender and unit, the cells of all operators add up to the sum of the
 *       entries' day totals.
 *   D2  Either all cells of an operator are listed under the operator's name, or none is. Operators
 *       that do not fit are added up under the name "".
 *   D3  Cells are sorted by kind, tender, unit and operator. Cells without an operator and those of
 *       "" come before the named operators.
 *   D4  The totals fit into one entry: there are at most DAY_SUM_MAX_CELLS cells, and they take at
 *       most DAY_SUM_MAX_BYTES after day_sum_fill().
 *   D5  The result depends only on the entries and their order. Never change how it is computed:
 *       old seals are verified against this computation, and would no longer match.
 */
#ifndef TRIB_CORE_DAY_SUM_H
#define TRIB_CORE_DAY_SUM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/ledger/entry.h"
#include "common/core/ledger/fold.h"

#define DAY_SUM_MAX_CELLS SEAL_MAX_TOTALS
#define DAY_SUM_MAX_OPERATORS 512
#define DAY_SUM_MAX_BYTES (ENTRY_MAX_BYTES - 4096)
#define DAY_SUM_MAX_GAPS 64

enum { /* values of day_sum_cell.who, which are indexes of day_sum.names */
	DAY_SUM_NOBODY, /* entries without an operator */
	DAY_SUM_OTHERS, /* "" of D2 */
	DAY_SUM_LISTED /* the first listed operator */
};

struct day_sum_cell {
	int16_t kind, tender, unit; /* as in struct day_total */
	uint16_t who;
	int64_t count, amount;
};

struct day_sum {
	/* of the entries added, with their incarnations; 0: none yet */
	uint64_t first_seq, last_seq;
	size_t n_gaps; /* between them, where the entries of other days are */
	struct {
		uint64_t first_seq, last_seq;
	} gaps[DAY_SUM_MAX_GAPS];
	/* To compare with the tills' figures. No till knows online orders, so these lack them. */
	int64_t stored_value, orders;
	size_t n_cells;
	struct day_sum_cell cells[DAY_SUM_MAX_CELLS];
	bool is_closed; /* new operators go to "" */
	size_t n_names;
	char names[DAY_SUM_LISTED + DAY_SUM_MAX_OPERATORS]
		  [OPERATOR_MAX + 1]; /* in the order in which they appeared */
	struct fold fold; /* scratch */
};

void day_sum_init(struct day_sum *s);

/* Add the next entry of the day; those of earlier incarnations come first. *ret_stored_value is its
 * share of the stored value. ERR_INVALID: fold_entry() refuses it, and nothing has changed. After
 * ERR_OVERFLOW the sum must not be used any more. */
int MUST_CHECK day_sum_add(struct day_sum *s, const Trib__V1__Entry *e, int64_t *ret_stored_value);

/* Fill in the totals of a seal, in memory of `a`; the names stay in s, which must outlive the
 * result. If the entry has no space for all operators, the last ones to appear are added to ""
 * first. ERR_FULL: the arena is full. */
int MUST_CHECK day_sum_fill(struct day_sum *s, struct arena *a, Trib__V1__DaySealed *ret);

#endif
