/* Takes each payment through its steps. schema/payments/crm_payments.sql has the states, and decides what comes next.
 *
 * A step is one call to a gateway or to ONLINE. Each may be repeated, so the worker commits only its outcome, and a
 * crash at any point loses nothing (CR19). */
#ifndef TRIB_CRM_PAYMENT_WORKER_H
#define TRIB_CRM_PAYMENT_WORKER_H

#include "crm/io/crmd.h"

#define PAYMENT_NUMBER_BYTES 27 /* "OL" and 24 hex digits */
#define PAYMENT_OPEN_S 900 /* as in crm.end_payment_step() */

/* Whether a text has the form of a payment's number. */
bool payment_is_number(const char *text);

/* Look for due payments now. After the first call, the worker also does that each second. */
void payment_worker_wake(struct crmd *d);

/* How many payments have waited for more than ten minutes, and their sum in fen, as of the last second. */
int64_t payment_worker_overdue(int64_t *ret_amount);

void payment_worker_measure(struct metrics *m);

#endif
