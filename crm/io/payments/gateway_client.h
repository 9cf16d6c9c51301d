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

enum gateway_offer {
	GATEWAY_OFFERED,
	GATEWAY_NOT_SET_UP, /* the gateway, or its agreements */
	GATEWAY_NO_TEMPLATE, /* WeChat Pay has none for this plan */
	GATEWAY_TOO_DEAR, /* the price is above the gateway's `max_amount` */
};

/* Whether a member can renew this plan by an agreement with the gateway "wechat" or "alipay". */
enum gateway_offer gateway_client_offers(const struct crmd *d, const char *name, const char *plan,
					 int64_t price);

/* The present time, and a new nonce. */
struct gateway_stamp gateway_client_stamp(void);

/* Send a call, as http_client_call() does. With an agreement, `notify_url` and `subject` have defaults. */
void gateway_client_call(struct crmd *d, const struct gateway *g, enum gateway_call call,
			 const struct gateway_order *o, http_done *done, void *ctx);

/* `url` is borrowed; NULL: the gateway has not given one, and the log says why. */
typedef void gateway_url_done(void *ctx, const char *url);

/* Get the address at which the member signs the order's agreement. done() runs exactly once, maybe before this
 * returns. Only WeChat Pay without an openid needs a call for it. `o` is borrowed until this returns. */
void gateway_client_sign_url(struct crmd *d, const struct gateway *g, const struct gateway_order *o,
			     gateway_url_done *done, void *ctx);

/* Verify and read the result of gateway_client_call(). */
struct gateway_result gateway_client_read(const struct gateway *g, enum gateway_call call,
					  const struct gateway_order *o,
					  const struct http_result *r);

#endif
