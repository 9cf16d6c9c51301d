/* Finds out whether each merchant's keys work, before anybody pays.
 *
 * A probe queries an order that does not exist. The gateway must accept our signature, and its answer must pass our
 * check. Each merchant is probed as soon as it has keys, every five minutes, and after a call has been refused. A probe
 * without an answer changes nothing, so an outage of a gateway does not outlast itself. */
#ifndef TRIB_CRM_GATEWAY_PROBE_H
#define TRIB_CRM_GATEWAY_PROBE_H

#include "crm/io/crmd.h"
#include "crm/io/payments/gateway.h"

/* DONE: the keys work. REFUSED: they do not. FAILED: nothing is known. `r` is borrowed. */
typedef void gateway_probe_done(void *ctx, const struct gateway_result *r);

/* Probe any merchant once, and record nothing. done() runs exactly once, from the loop; `g` must live until then. */
void gateway_probe(struct crmd *d, const struct gateway *g, gateway_probe_done *done, void *ctx);

/* Begin to probe all merchants. */
void gateway_probe_start(struct crmd *d);

/* The code with which a merchant of gateway_client_of() has failed its probe, or NULL. Such a merchant must take no new
 * payment. Its queries and refunds go on. */
const char *gateway_probe_failure(const struct gateway *g);

/* Record the result of another call: count a refusal (refusals.h), and let it cause a probe. */
void gateway_probe_note(const struct gateway *g, enum gateway_call call,
			const struct gateway_message *m, const struct gateway_result *r);

/* Append the doctor's findings to a JSON array. */
void gateway_probe_examine(const struct crmd *d, json_t *findings);

#endif
