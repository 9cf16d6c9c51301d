/* Repairs a quarantined entry: builds a group that books only this entry.
 *
 * Unlike a normal group, this one has only sums. When HQ quarantined the entry, it already wrote
 * the entry into the journal, moved the cursor past it, and let it cover its grants. */
#ifndef TRIB_HQ_INGEST_REPAIR_H
#define TRIB_HQ_INGEST_REPAIR_H

#include "hq/core/ingest.h"
#include "hq/core/write_off.h"

struct ingest_repair {
	uint32_t stream;
	struct journal_row row; /* without `entry` and `amount`, which the verdict sets */
	bool had_wrong_rules; /* that is why it was quarantined */
	Trib__V1__WriteOff *write_off; /* the verdict fills it in; NULL: judge it anew */
	struct write_off_books books; /* for a write-off */
	bool is_discarded; /* the write-off omits it; only for a revoked incarnation */
	const struct late_facts *late; /* borrowed; NULL: not read yet */

	/* The verdict is one of these four. It lasts until the next group is built. */
	const struct ingest_group *group; /* write it; the database may still refuse it */
	uint64_t lacking_rules; /* load this version, and ask again */
	bool lacks_late; /* read the facts of row.entry, and ask again */
	const char *reason, *detail; /* it stays in quarantine */
};

/* Judge the entry, which must be the first quarantined one of its incarnation and account. No
 * group may be out. The new group does not count as out: after its commit, only call
 * ingest_unblock(). If the entry is late, the caller adds the group's verdict to HQ's journal,
 * with its postings. The same goes for the group's `redated`, if it has one. */
void ingest_repair(struct ingest *g, struct ingest_repair *x);

#endif
