/* What the calls for quotas and the older calls for a store's limit share. */
#ifndef TRIB_HQ_API_QUOTAS_H
#define TRIB_HQ_API_QUOTAS_H

#include "hq/io/api/api.h"

/* Make the change that `terms` describe (see quota_proposals), and then call done(), which answers
 * the request. A change that needs approval or is refused is answered here instead. Takes terms. */
void api_change_quota(struct http_request *req, json_t *terms, const char *reason,
		      void (*done)(struct http_request *req, const json_t *terms));

#endif
