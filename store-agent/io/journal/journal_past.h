/* What the journal keeps of the shop's earlier lives: see store-agent/core/past.h. All writes may be
 * repeated, and return ERR_FULL if the disk is full. */
#ifndef TRIB_STORE_JOURNAL_PAST_H
#define TRIB_STORE_JOURNAL_PAST_H

#include "store-agent/io/journal/journal.h"

/* Whether the index was whole once. */
bool journal_past_is_indexed(struct journal *j);

/* Set ret[life - 1] to how far the index of each earlier life goes. */
void journal_past_indexed(struct journal *j, uint64_t ret[INCARNATION_MAX]);

int MUST_CHECK journal_past_put_index(struct journal *j, const Trib__V1__PastIndex *page);

/* Where the proof goes on backwards; seq 0: it is complete. fence: that of our certificate. */
struct position journal_past_unproven(struct journal *j, const struct position *fence);

/* Keep the entries, and go on with the proof if they are the next ones. ERR_CHAIN: they disprove it,
 * and nothing was written. */
int MUST_CHECK journal_past_put_entries(struct journal *j, const struct position *fence,
					const Trib__V1__PastEntries *page);

/* Late entries that are in the index, but not here. */
struct past_span journal_past_late(struct journal *j);

/* The entry, until the next load. NULL: it is not here, or HQ could not read it either. */
const Trib__V1__Entry *journal_past_entry(struct journal *j, uint64_t ref);

/* The last business day before this one of which an earlier life has entries; INT32_MIN: none. */
int32_t journal_past_day_before(struct journal *j, int32_t day);

#endif
