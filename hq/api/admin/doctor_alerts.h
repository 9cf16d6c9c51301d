/* The parts of HQ's doctor that serve the alerts. docs/internals/operation/alerts.md has the design. */
#ifndef TRIB_HQ_DOCTOR_ALERTS_H
#define TRIB_HQ_DOCTOR_ALERTS_H

#include "common/io/doctor/examination.h"
#include "hq/io/hqd.h"

/* Queue the queries for the stores that are offline in their usual hours and, with `has_exceptions`, for new
 * exceptions. They append to findings, which they keep alive, before a later query on db ends. */
void doctor_alerts_ask(struct db *db, json_t *findings, bool has_exceptions);

/* Add the findings about the recipients, the timer and the stores' disks. Then give each finding about a store its
 * `region`, so that it reaches that region's recipients. */
void doctor_alerts_examine(const struct hqd *h, json_t *findings);

/* Append what trib-alerts has lately found in the other services of this machine. These findings have their `texts`. */
void doctor_alerts_add_others(const struct hqd *h, json_t *findings);

#endif
