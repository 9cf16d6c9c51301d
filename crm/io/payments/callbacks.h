/* Takes the gateways' callbacks on the public listener. A callback only makes the worker query its payment (CR18). */
#ifndef TRIB_CRM_CALLBACKS_H
#define TRIB_CRM_CALLBACKS_H

#include "crm/io/crmd.h"

#define CALLBACK_PATH \
	"/callbacks/" /* followed by the gateway's name, and for a store's payment by /MERCHANT */

/* Answer a request if it is a callback of a usable gateway, and return whether it is. */
bool callbacks_serve(struct crmd *d, struct http_request *req);

void callbacks_measure(struct metrics *m);

#endif
