/* Appends entries to HQ's own journal.
 *
 * This module gives each entry its seq and hash, and builds the statements that write the entries
 * and their postings. The caller adds the statements for the entries' other changes to the same
 * down_op (down.h), so everything is committed in one transaction. */
#ifndef TRIB_HQ_OWN_ENTRIES_H
#define TRIB_HQ_OWN_ENTRIES_H

#include "hq/io/db/journal.h"
#include "hq/io/down/down.h"

#define OWN_POSTING_COLUMNS 6
#define OWN_TOTAL_COLUMNS 5

struct own_entries {
	const struct hqd *h;
	int64_t wall_ms; /* of all of them */
	uint64_t from_seq; /* end of HQ's journal before them */
	struct position at; /* and after them */
	struct journal_row *entries; /* owned, with all that they point to */
	size_t n_entries;
	struct sqltext postings[OWN_POSTING_COLUMNS], totals[OWN_TOTAL_COLUMNS];
	size_t n_postings, n_totals;
};

/* Begin without entries, at the end of the journal that ingest knows; so only call it in a fill() of
 * down_append(). */
void own_entries_init(struct own_entries *t, const struct hqd *h);
void own_entries_finish(struct own_entries *t);

/* Add an entry that posts nothing. Sets its incarnation, seq, time and business day. It must fit
 * into ENTRY_MAX_BYTES, and there may be at most JOURNAL_ROW_MAX. */
void own_entries_add(struct own_entries *t, Trib__V1__Entry *e);

/* The same for an entry that posts. ERR_INVALID: fold_entry() refuses it, with a static reason, and
 * nothing was added. */
int MUST_CHECK own_entries_post(struct own_entries *t, Trib__V1__Entry *e, const char **ret_why);

/* Add the statements to op, up to four; none if there are no entries. They all fail if HQ's journal
 * ends elsewhere. After the commit, op passes the journal's new end to ingest. */
void own_entries_state(struct own_entries *t, struct down_op *op);

#endif
