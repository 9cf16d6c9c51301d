/* Makes trib-crm's calls to HQ's API, over loopback. */
#ifndef TRIB_CRM_HQ_CLIENT_H
#define TRIB_CRM_HQ_CLIENT_H

#include <jansson.h>

#include "crm/io/crmd.h"

/* Call HQ with the daemon's token, as http_client_call() does. `path` begins with "/v1/". Takes body, which may be
 * NULL. A call may arrive twice, so HQ must treat it as idempotent. */
void hq_client_call(struct crmd *d, const char *method, const char *path, json_t *body,
		    http_done *done, void *ctx);

/* The same with another time limit. */
void hq_client_call_within(struct crmd *d, const char *method, const char *path, json_t *body,
			   long timeout_ms, http_done *done, void *ctx);

/* Ask HQ's /readyz, with a short time limit. */
void hq_client_probe(struct crmd *d, http_done *done, void *ctx);

/* Write why a call has not succeeded, in English: the message of the answer's error, or the client's error.
 * Returns ret. */
const char *hq_client_why(const struct http_result *r, char *ret, size_t cap);

#endif
