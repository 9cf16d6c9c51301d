/* The background job of the quotas. Each `quota_check_s` seconds it
 *
 *   - counts the stores' new totals, and opens the alerts (IC5, schema/access/quota_totals.sql);
 *   - has new settings sent to each store whose quota `misses` has changed.
 *
 * Its first run also makes the limits of the configuration the defaults of their quotas. The job
 * has a connection of its own, so that no report can delay an alert. */
#ifndef TRIB_HQ_QUOTA_WATCH_H
#define TRIB_HQ_QUOTA_WATCH_H

#include "hq/io/hqd.h"

/* Prepare the job's connection. ERR_FULL. */
int MUST_CHECK quota_watch_create(struct hqd *h);

/* Ask for a run now. Call this when the books have opened, and after a quota was changed. */
void quota_watch_wake(struct hqd *h);

void quota_watch_destroy(void);

#endif
