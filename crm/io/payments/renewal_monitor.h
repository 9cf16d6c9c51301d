/* Counts what holds renewals up, for the doctor and the metrics. It does not depend on the workers that it watches. */
#ifndef TRIB_CRM_RENEWAL_MONITOR_H
#define TRIB_CRM_RENEWAL_MONITOR_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Count now, and from then on every 3 to 60 seconds: the longer a count takes, the less often. */
void renewal_monitor_start(struct crmd *d);

/* Append the findings of the last count to a JSON array. */
void renewal_monitor_examine(json_t *findings);

void renewal_monitor_measure(struct metrics *m);

#endif
