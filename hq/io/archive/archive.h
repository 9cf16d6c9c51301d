/* HQ's part of the archive: it archives old months, watches the archive, and keeps the archive away
 * from everything that a till waits for. schema/ledger/archive.sql does the work, and has the invariants.
 *
 *   the worker:  is there an archive? ──> probe ──> one step ──> another, while more is due
 *                   ^                       │          │
 *                   └─── in some seconds <──┴──────────┘
 *
 *   the writer ──TB012──> archive_fetch() ──the entry is live──> book_resume()
 *   a query on hqd.live, hqd.patient or hqd.db ──TB012──> runs again on a connection that may wait */
#ifndef TRIB_HQ_ARCHIVE_H
#define TRIB_HQ_ARCHIVE_H

#include "hq/io/hqd.h"

#define ARCHIVE_FAILED "cannot read the archive: " /* begins the messages of TB012 to TB014 */

enum archive_state {
	ARCHIVE_NONE, /* there is none, or HQ has not looked yet */
	ARCHIVE_USABLE,
	ARCHIVE_DOWN, /* it does not answer */
	ARCHIVE_INCOMPLETE, /* it lacks rows that the books no longer have */
	ARCHIVE_REFUSING, /* it can be read, but a step has failed; its disk may be full */
};

struct archive_status {
	enum archive_state state;
	char detail[240]; /* PostgreSQL's message, in the states DOWN and REFUSING */
	int64_t waiting_days; /* for how long copied rows have waited for a backup */
};

/* Prepare the connections, and redirect those of h. Call it before their first query. ERR_FULL. */
int MUST_CHECK archive_create(struct hqd *h);

/* Start the worker. Called whenever the books can be written again. */
void archive_start(void);

/* Make an entry live again, and then let the stores go on that have waited. `entry` is the detail
 * of TB012. A failure is only logged, because the writer asks again. */
void archive_fetch(const char *entry);

/* What the worker has last seen; static. */
const struct archive_status *archive_status(void);

/* Queries that wait fail with ERR_IO. Call it before the connections of hqd are destroyed. */
void archive_destroy(void);

#endif
