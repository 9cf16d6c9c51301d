/* The worker that detects whether the books were restored from an older backup, and then runs the
 * recovery.
 *
 * hq/core/recovery.h decides each step, and hq/io/relays/relays_ask.c asks the relays for the lost
 * data. One transaction runs at a time. The progress is recorded in the database, so a restart
 * continues the recovery. */
#ifndef TRIB_HQ_RECOVERY_JOB_H
#define TRIB_HQ_RECOVERY_JOB_H

#include "hq/io/hqd.h"

#define RECOVERY_SKIPPED_RULES 100u /* versions that offline nodes may have received */

/* Take over a row of trib.chain with the columns of `books` in hq/load.sql, and
 * the rows of trib.recovery_incarnation. The streams must be loaded. */
void recovery_job_load(struct hqd *h, const PGresult *chain, const PGresult *incarnations);

/* Called whenever the books were opened. */
void recovery_job_start(struct hqd *h);

/* Wake the worker, because something has happened that may let the recovery continue. */
void recovery_job_wake(void);

/* These four as in struct hq_up. */
bool recovery_job_on_certificate(const Trib__V1__Signed *certificate);
void recovery_job_on_back(struct hq_region *r, struct hq_stream *s, const Trib__V1__Back *m,
			  struct arena *a);
void recovery_job_on_abandoned(const struct hq_stream *s, uint64_t last_seq);
void recovery_job_on_watermark(const Trib__V1__Watermark *w);

#endif
