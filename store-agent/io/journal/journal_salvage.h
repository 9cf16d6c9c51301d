/* Replaces a damaged journal by a salvaged one: a new file with the rows that can be read.
 *
 *   journal.db ──link──> journal.damaged-N.db ──rows──> salvage/journal.db ──> journal.db
 *
 * A salvaged journal has the newest entries, and what only this host knows (journal_next.h). It has
 * no slices, so the agent sells nothing with it, and asks for the next incarnation. Its entries may
 * have gaps. A row without bytes stands for a lost entry whose head is known.
 *
 * See "Damage on a host" in docs/internals/stores/incarnations.md. */
#ifndef TRIB_STORE_JOURNAL_SALVAGE_H
#define TRIB_STORE_JOURNAL_SALVAGE_H

#include "store-agent/io/journal/journal.h"

/* What could not be read; as the message Damage. */
struct journal_loss {
	uint64_t first_seq, last_seq;
	uint32_t unread;
	bool is_end_unknown;
};

/* Salvage the journal for which journal_open() has returned ERR_DAMAGED. If this fails or the process
 * dies, that function returns the same again. Errors of journal_create(). */
int MUST_CHECK journal_salvage(const char *dir, const void *certificate, size_t certificate_len,
			       char *err);

/* NULL: the journal was not salvaged. */
const struct journal_loss *journal_loss(const struct journal *j);

/* Commit the head that HQ has booked for a lost entry. ERR_FULL. */
int MUST_CHECK journal_put_lost_head(struct journal *j, const struct position *at);

/* Whether the entry after `at` is there, and continues its hash chain. */
bool journal_continues(struct journal *j, const struct position *at);

#endif
