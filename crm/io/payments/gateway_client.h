/* The merchants that the settings name: their keys, and the calls to them. */
#ifndef TRIB_CRM_GATEWAY_CLIENT_H
#define TRIB_CRM_GATEWAY_CLIENT_H

#include "crm/io/crmd.h"
#include "crm/io/payments/gateway.h"

/* Check the configuration's keys about gateways. ERR_INVALID, with a text in err. */
int MUST_CHECK gateway_client_check(const struct config *c, char *err);

/* Whether ONLINE and a gateway are configured. */
bool gateway_client_is_on(const struct crmd *d);

/* Return the chain's merchant at "wechat" or "alipay", for the member's page; NULL if it or ONLINE is not configured,
 * or its keys cannot be read. A gateway stays valid until the process ends, and new settings make a new one. */
const struct gateway *gateway_client_find(const struct crmd *d, const char *name);

/* Return any merchant that has keys, also one that no longer collects; else NULL. A `merchant` of NULL is the chain's
 * present one. This needs no ONLINE. */
const struct gateway *gateway_client_of(const struct crmd *d, const char *name,
					const char *merchant);

/* Return the first merchant that has keys if `after` is NULL, or else the next one; NULL after the last. */
const struct gateway *gateway_client_next(const struct crmd *d, const struct gateway *after);

/* Make a gateway of a form's values, which need not be saved, and which it borrows. NULL: a key is missing or
 * malformed. */
struct gateway *gateway_client_create(const struct crmd *d, const char *name, const json_t *values);
void gateway_client_destroy(struct gateway *g);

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

struct gateway_headers {
	char timestamp[24], nonce[128], signature[1024];
};

/* Return an answer as the protocols read it. It borrows `r`, and `h`, which this fills in. */
struct gateway_message gateway_client_message(const struct http_result *r,
					      struct gateway_headers *h);

/* Verify and read the result of gateway_client_call(), and pass it to gateway_probe_note(). */
struct gateway_result gateway_client_read(const struct gateway *g, enum gateway_call call,
					  const struct gateway_order *o,
					  const struct http_result *r);

/* Whether a gateway has lately answered this process that a payment is paid. `payment` is a row of crm.payment. The
 * row's own state only says what to do next: the database's owner could have written it (CR18, SP3). */
bool gateway_client_has_confirmed(const json_t *payment);

#endif
