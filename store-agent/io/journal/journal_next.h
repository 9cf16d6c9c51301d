/* Fills the journal of a host's next incarnation from its present journal.
 *
 * A restored or cloned host cannot continue its journal, and starts a new incarnation. The new
 * journal gets the data that only this host has, including the rewritten branch (branch.h). */
#ifndef TRIB_STORE_JOURNAL_NEXT_H
#define TRIB_STORE_JOURNAL_NEXT_H

#include "store-agent/io/journal/journal.h"

/* What is known about the present journal, which decides what the next one may take from it. */
enum journal_state {
	JOURNAL_OUTDATED, /* an image or a clone: another copy may have changed since */
	JOURNAL_LATEST, /* no other copy has gone on */
	JOURNAL_ENDED, /* that, and HQ has booked exactly its entries */
};

/* Whether an entry after common_seq would be written again (branch.h). */
bool journal_has_branch(struct journal *j, uint64_t common_seq);

/* Fill the empty journal `next` of that incarnation, and commit it. It gets what only this host
 * knows: drafts, queued orders, open payments, members, and the branch after common_seq. It gets lanes
 * and staff PINs unless `j` is outdated, and shifts if `j` has ended. ERR_FULL. ERR_INVALID: an entry is
 * damaged. */
int MUST_CHECK journal_fill_next(struct journal *j, enum journal_state state, uint64_t common_seq,
				 struct journal *next, uint32_t incarnation);

/* Write into `to` the rows of those tables that can be read from a damaged database. Returns what
 * could not be read, as a sum of the enum Unread. */
uint32_t journal_save_tables(struct sqlite3 *from, struct journal *to);

#endif
