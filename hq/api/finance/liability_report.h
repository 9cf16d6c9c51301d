/* Admin API: the liability report, which reads all holdings. A worker computes it, and a request
 * waits for that only so long as `liability_wait_s` says.
 *
 *   request ──> is a report saved? ── yes ──> answer with it; renew it if it is old
 *                  └── no ──> start a run ──┬── it ends in time ──> answer with its result
 *                                           └── otherwise ──> 503 report_computing; the run saves its result
 *
 * docs/internals/reports/replica.md has the design. */
#ifndef TRIB_HQ_LIABILITY_REPORT_H
#define TRIB_HQ_LIABILITY_REPORT_H

struct hqd;

/* Start the worker. Call it whenever the books have opened. */
void liability_report_start(struct hqd *h);

/* Answers the requests that wait. Call it after replica_stop(). */
void liability_report_stop(void);

#endif
