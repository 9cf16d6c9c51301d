/* The worker that runs the campaigns, and queues the notices.
 *
 *   notices ──> the approved campaigns ──> what is next ──> one call ──> its answer
 *   (SQL)       (HQ)                       (SQL)            (HQ)         (SQL)
 *
 * It remembers nothing between two runs, and HQ gives a reward once however often it is asked (CR10). So a crash at
 * any point only repeats a call. schema/marketing/crm_campaigns.sql makes all decisions. */
#ifndef TRIB_CRM_CAMPAIGNER_H
#define TRIB_CRM_CAMPAIGNER_H

#include "crm/io/crmd.h"

/* Start the worker. It then looks for work as often as the sender does. */
void campaigner_start(struct crmd *d);

#endif
