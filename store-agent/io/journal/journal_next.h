/* Makes the journal of a box's next life from the one that it cannot go on with. */
#ifndef TRIB_STORE_JOURNAL_NEXT_H
#define TRIB_STORE_JOURNAL_NEXT_H

#include "store-agent/io/journal/journal.h"

/* Whether an entry after common_seq would be written again (branch.h). */
bool journal_has_branch(struct journal *j, uint64_t common_seq);

/* Fill the empty journal `next` of that life, and commit it. It gets what only this box knows: lanes,
 * members, and the branch after common_seq. ERR_FULL. ERR_INVALID: an entry is damaged. */
int MUST_CHECK journal_fill_next(struct journal *j, uint64_t common_seq, struct journal *next,
				 uint32_t life);

#endif
