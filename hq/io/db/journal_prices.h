/* Builds the journal's column `prices`, which has a receipt's lines and discounts as JSON.
 *
 * SQL cannot read these from an entry's bytes, so the views book.discount and book.receipt_line
 * read this column.
 *
 *   {"points": [points that paid, fen that they paid],
 *    "discounts": [[rule, amount, what HQ bears], ...],
 *    "lines": [[line, qty, net, sku, category, list amount, selling, discount], ...]}
 *
 * A sale's line may continue with its catalog amount, its staff, its second staff and that one's percent.
 * The sale may have "staff".
 * A refund's numbers are negative. Its lines end after the net, and "of" names its sale as [node,
 * incarnation, seq]. An entry that was approved at a counter also has "approved_by". */
#ifndef TRIB_HQ_JOURNAL_PRICES_H
#define TRIB_HQ_JOURNAL_PRICES_H

#include "entry.pb-c.h"
#include "hq/io/db/pg_array.h"

/* Add the entry's value as a field. It is null if the entry has no lines, or is NULL. The entry may be
 * one that is quarantined. */
void journal_prices_put(struct pg_buffer *b, const Trib__V1__Entry *e);

#endif
