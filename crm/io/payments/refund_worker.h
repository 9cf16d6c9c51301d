/* Takes each gateway refund through its steps. schema/payments/crm_refunds.sql has the states, and decides what comes
 * next.
 *
 * A step is one call to a gateway, or the line by which finance's decision survives a restore. */
#ifndef TRIB_CRM_REFUND_WORKER_H
#define TRIB_CRM_REFUND_WORKER_H

#include "crm/io/crmd.h"

/* Look for due refunds now. After the first call, the worker also does that each second. */
void refund_worker_wake(struct crmd *d);

void refund_worker_measure(struct metrics *m);

#endif
