/* Checks that a gateway refund without a booked payout is due. Its rows cannot show that, because the database's owner
 * could have written them.
 *
 *   a voided store payment ──> the MAC that trib-crm made when it got the void
 *   an online payment ──> its orders at ONLINE ──> its refunds there ──> for some renewals, a query of the gateway
 *
 * Invariants
 *   CR30 The gateway refunds of an online payment what ONLINE has paid out of it, or all of it if no credit stands.
 *   SP15 The gateway refunds a store's payment as voided only if a host or finance has sent that void to trib-crm. */
#ifndef TRIB_CRM_REFUND_CHECK_H
#define TRIB_CRM_REFUND_CHECK_H

#include <jansson.h>

#include "crm/io/crmd.h"
#include "crm/io/payments/gateway.h"

/* Returns the `void_mac` of a store payment that is being voided, as a new reference. */
json_t *refund_check_void_mac(const char *number);

/* `obstacle` is NULL if the refund is due. Otherwise it is "not_due", or says why that is not known; it is borrowed. */
typedef void refund_check_done(void *ctx, const char *obstacle);

/* Check a row of crm.due_refunds(), whose merchant is `g`. This changes nothing. Borrows both until done(), which runs
 * once, maybe before this returns. */
void refund_check_begin(struct crmd *d, const struct gateway *g, const json_t *refund,
			refund_check_done *done, void *ctx);

#endif
