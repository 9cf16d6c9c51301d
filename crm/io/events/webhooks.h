/* Delivers events to webhook endpoints, signed as Standard Webhooks 1.0 describes (standardwebhooks.com).
 *
 * schema/marketing/crm_webhooks.sql decides what is due. This module makes the attempts, and reports their outcomes
 * with its next step. */
#ifndef TRIB_CRM_WEBHOOKS_H
#define TRIB_CRM_WEBHOOKS_H

#include "crm/io/crmd.h"

#define WEBHOOK_SECRET_TEXT_BYTES 52 /* "whsec_", 32 bytes in Base64, and NUL */

/* Start to deliver. Call it again after a change of the endpoints. */
void webhooks_wake(struct crmd *d);

/* Write the secret of an endpoint that has this salt, as its receiver must configure it. */
void webhook_secret(const char *salt, char ret[WEBHOOK_SECRET_TEXT_BYTES]);

/* The names of the endpoints that are failing, and of those that are disabled: "a, b", or "". Borrowed until the loop's
 * next turn. */
const char *webhooks_failing(void);
const char *webhooks_disabled(void);

/* Add the metrics of deliveries. */
void webhooks_measure(struct metrics *m);

#endif
