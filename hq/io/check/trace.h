/* Computes how much each account contributes to the basis of custody on a given day.
 *
 * The books keep only the present balance of an account. Its balance at the end of a quarter is the
 * sum of its entries' postings up to that posting day, so the trace folds all journals again. Like
 * the books check, it runs in a process of its own. */
#ifndef TRIB_HQ_TRACE_H
#define TRIB_HQ_TRACE_H

#include <stdint.h>

/* Write the rows of trib.custody_account for a day (since 1970) anew, from one snapshot, and print their
 * number as JSON. Returns the exit status. If something fails it exits with 1, and the old rows stay. */
int trace_main(const char *postgres, int32_t basis_day);

#endif
