/* Reads the subscriptions that are due, has crm/core/renewal.h decide, and commits the decisions. The sender and the
 * payment worker then carry them out, so each state is committed before its effect leaves. */
#ifndef TRIB_CRM_RENEWAL_WORKER_H
#define TRIB_CRM_RENEWAL_WORKER_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Look for due subscriptions now, and from then on each second. Does nothing unless ONLINE is configured. */
void renewal_worker_wake(struct crmd *d);

/* Cancel a subscription, first in the data folder and then in the database (RN5). Borrows `ids`, the result of
 * crm.ids_to_cancel(). `who` is a user, or NULL for the member. done() runs as for db_query(). ERR_IO: the subscription
 * is not cancelled, and done() does not run. */
int MUST_CHECK renewal_cancel(struct crmd *d, const json_t *ids, const char *who, db_callback done,
			      void *ctx);

#endif
