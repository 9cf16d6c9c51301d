/* Sums the entries of a business day: into HQ's day totals, split by operator, and into the two
 * figures that are compared with the till's own books.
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
 * An entry counts only in the figures of its own day. So if a sale of yesterday is cancelled today,
 * it stays in yesterday's figures, and its money is taken off today's stored value.
 *
 * Invariants
 *   D1  over all operators, a cell is the sum of the entries' day totals
 *   D2  all cells of an operator are listed under the operator's name, or none; operators for whom
 *       there is no room are added up under the name ""
 *   D3  cells are in the order of kind, tender, unit, operator; no operator and "" come first
 *   D4  the totals fit an entry: at most DAY_SUM_MAX_CELLS cells, and DAY_SUM_MAX_BYTES after
 *       day_sum_fill()
 *   D5  the result depends only on the entries and their order. Never change how it is computed:
 *       old seals are checked against it for ever */
#ifndef TRIB_CORE_DAY_SUM_H
#define TRIB_CORE_DAY_SUM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "common/core/arena.h"
#include "common/core/entry.h"
#include "common/core/fold.h"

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
	uint64_t first_seq, last_seq; /* of the entries added, with their lives; 0: none was */
	size_t n_gaps; /* between them, where the entries of other days are */
	struct {
		uint64_t first_seq, last_seq;
	} gaps[DAY_SUM_MAX_GAPS];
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

/* Add the next entry of the day; those of earlier lives come first. *ret_stored_value is its share of
 * the stored value. ERR_INVALID: fold_entry() refuses it, and nothing has changed. After ERR_OVERFLOW
 * the sum must not be used any more. */
int MUST_CHECK day_sum_add(struct day_sum *s, const Trib__V1__Entry *e, int64_t *ret_stored_value);

/* Fill in the totals of a seal, in memory of `a`; the names stay in s, which must live as long. If
 * the entry has no room for all operators, the last ones to appear are added to "" first.
 * ERR_FULL: the arena is full. */
int MUST_CHECK day_sum_fill(struct day_sum *s, struct arena *a, Trib__V1__DaySealed *ret);

#endif
