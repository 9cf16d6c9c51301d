/* Charges payment codes, and queries and reverses these payments. schema/payments/crm_store_payments.sql decides each
 * step.
 *
 *   question ──> the row commits ──> charge ──> its outcome commits ──> answer
 *   worker ──> due rows ──> query ──> its outcome commits ──> if it has failed: reverse ──> its outcome commits
 *
 * A cashier waits for all of this, so it has its own connection and jobs. A payment has one job at a time. */
#ifndef TRIB_CRM_STORE_PAYMENTS_H
#define TRIB_CRM_STORE_PAYMENTS_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* `answer` has `state` and `reason`; `message` has the gateway's own words about the charge, or is empty. Both are
 * borrowed. If err is not 0, the question was not committed: `answer` is NULL, and `message` says why. */
typedef void store_payment_reply(void *ctx, int err, json_t *answer, const char *message);

/* Commit a question, which has columns of crm.payment, and charge the code if the payment is new (SP1). Takes the
 * question. `code` may be NULL, and is borrowed until reply(). That runs once, at the latest `wait_s` after the commit,
 * and may run before this function returns. */
void store_payments_ask(struct crmd *d, json_t *question, const char *code, double wait_s,
			store_payment_reply *reply, void *ctx);

/* Look for due payments now, and from then on periodically. */
void store_payments_wake(struct crmd *d);

#endif
