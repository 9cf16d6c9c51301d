/* The listener that the internet may reach, by TLS or through a proxy. Besides the member's page, it has these paths,
 * by which a caller can only opt out (CR7):
 *
 *   POST /replies/SECRET       an SMS provider reports what members have replied
 *   POST /unsubscribe/TOKEN    a mail's link, also with one click (RFC 8058)
 *   GET  /unsubscribe/TOKEN    a page with a button. It changes nothing, because scanners follow links. */
#ifndef TRIB_CRM_PUBLIC_LISTENER_H
#define TRIB_CRM_PUBLIC_LISTENER_H

#include "common/io/http/http_server.h"
#include "crm/io/crmd.h"

#define PUBLIC_CONNECTIONS_MAX 1500

/* Answer a request, now or later, and return true; or return false for an unknown path. */
typedef bool public_handler(struct crmd *d, struct http_request *req);

/* Listen at `public_listen`, and offer all other paths to `serve`. *ret is NULL if that key is not set. Errors as of
 * http_server_create(). */
int MUST_CHECK public_listener_create(struct crmd *d, public_handler *serve,
				      struct http_server **ret, char *err);

#endif
