/* The worker that adds booked entries to the sums behind the reports. It follows ingest on a
 * connection of its own. docs/internals/reports/reports.md has the design.
 *
 *   read the next entries ──> read the orders that they undo ──> add their rows, move the cursors
 *
 * Each run is one such step, of a bounded size. While ingest has a backlog, runs are rare. */
#ifndef TRIB_HQ_REPORT_SUMS_H
#define TRIB_HQ_REPORT_SUMS_H

#include "hq/io/hqd.h"

/* Prepare the worker's connection. ERR_FULL. */
int MUST_CHECK report_sums_create(struct hqd *h);

/* Ask for a run soon. Call this after each group. g is NULL if there is another cause. */
void report_sums_wake(const struct ingest_group *g);

/* If the sums may lack the newest entries, and can have them in a moment, sum these first. Then
 * return true, and call resume(ctx) once, from the loop, within two seconds. Otherwise return
 * false. */
bool report_sums_wait(void (*resume)(void *ctx), void *ctx);

/* Resumes all that wait. */
void report_sums_destroy(void);

#endif
