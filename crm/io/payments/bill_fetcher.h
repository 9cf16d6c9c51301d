/* Fetches the merchants' daily bills, one at a time, and gives them to HQ. schema/payments/crm_bills.sql says which.
 *
 *   take ──> ask ──> download ──> read, in a thread ──> begin ──> lines ──> … ──> match
 *             └── a day without trade ───────────────────^
 *
 * A bill counts at HQ only after the last step, so a failure or a crash just leaves it missing. */
#ifndef TRIB_CRM_BILL_FETCHER_H
#define TRIB_CRM_BILL_FETCHER_H

#include "crm/io/crmd.h"

/* Look for missing bills now. After the first call, the worker also does that each minute. */
void bill_fetcher_wake(struct crmd *d);

/* The numbers of merchants that have keys, but whose bills HQ would refuse, as of the last run; or "". */
const char *bill_fetcher_unknown(void);

/* Return the argument `merchants` of the SQL functions. The caller frees it. */
char *bill_fetcher_merchants(const struct crmd *d);

#endif
