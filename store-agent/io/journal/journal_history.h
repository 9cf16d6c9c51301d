/* Stores the store's history in the journal: the index and the entries of earlier incarnations.
 *
 * store-agent/core/history.h describes the backfill that fetches them. All writes may be repeated, and
 * return ERR_FULL if the disk is full. */
#ifndef TRIB_STORE_JOURNAL_HISTORY_H
#define TRIB_STORE_JOURNAL_HISTORY_H

#include "store-agent/io/journal/journal.h"

/* Whether the host has ever received the whole index (P1 of history.h). */
bool journal_history_is_indexed(struct journal *j);

/* Set ret[incarnation - 1] to how far the index of each earlier incarnation goes. */
void journal_history_indexed(struct journal *j, uint64_t ret[INCARNATION_MAX]);

int MUST_CHECK journal_history_put_index(struct journal *j, const Trib__V1__HistoryIndex *page);

/* Keep a page of what earlier incarnations have used of budgets. A sum never falls, even if a
 * restored HQ reports less. is_last: the host now has all pages, and may apply rules with budgets. */
int MUST_CHECK journal_history_put_budgets(struct journal *j, const Trib__V1__HistoryBudgets *page,
					   bool is_last);

/* The position from which the proof of the history continues backwards; seq 0: the proof is
 * complete. fence: the position that our certificate names. */
struct position journal_history_unproven(struct journal *j, const struct position *fence);

/* Store the entries, and advance the proof if they are the next ones. ERR_CHAIN: they contradict
 * the certificate's hash chain, and nothing was written. */
int MUST_CHECK journal_history_put_entries(struct journal *j, const struct position *fence,
					   const Trib__V1__HistoryEntries *page);

/* Late entries that are in the index, but not here. */
struct history_span journal_history_late(struct journal *j);

/* The entry, until the next load. NULL: it is not here, or HQ could not read it either. */
const Trib__V1__Entry *journal_history_entry(struct journal *j, uint64_t ref);

/* Where the day's entries of earlier incarnations lie, until the next load. *ret_is_here: the host has all
 * of them. */
const struct history_day *journal_history_day(struct journal *j, int32_t day, bool *ret_is_here);

/* The last business day before this one of which an earlier incarnation has entries; INT32_MIN:
 * none. */
int32_t journal_history_day_before(struct journal *j, int32_t day);

#endif
