/* The gateways that the configuration names: their keys, and the calls to them. */
#ifndef TRIB_CRM_GATEWAY_CLIENT_H
#define TRIB_CRM_GATEWAY_CLIENT_H

#include "crm/io/crmd.h"
#include "crm/io/payments/gateway.h"

/* Check the configuration's keys about gateways. ERR_INVALID, with a text in err. */
int MUST_CHECK gateway_client_check(const struct config *c, char *err);

/* Whether ONLINE and a gateway are configured. */
bool gateway_client_is_on(const struct crmd *d);

/* Return the gateway "wechat" or "alipay"; NULL if it or ONLINE is not configured, or its keys cannot be read.
 * Keys that were read stay until the process ends. */
const struct gateway *gateway_client_find(const struct crmd *d, const char *name);

/* Why the keys of a configured gateway cannot be read, in English; or NULL. Valid until the next call here. */
const char *gateway_client_trouble(const struct crmd *d);

/* The present time, and a new nonce. */
struct gateway_stamp gateway_client_stamp(void);

/* Send a call, as http_client_call() does. */
void gateway_client_call(struct crmd *d, const struct gateway *g, enum gateway_call call,
			 const struct gateway_order *o, http_done *done, void *ctx);

/* Verify and read the result of that call. */
struct gateway_result gateway_client_read(const struct gateway *g, enum gateway_call call,
					  const struct gateway_order *o,
					  const struct http_result *r);

#endif
