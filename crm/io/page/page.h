/* The member's page: admits each request, and passes it to its handler. docs/internals/service/page.md has the design.
 *
 *   language ──> cookie ──> CSRF token of a POST ──> admission.h ──> session ──> access ──> handler */
#ifndef TRIB_CRM_PAGE_H
#define TRIB_CRM_PAGE_H

#include "crm/io/crmd.h"

/* Check the page's keys in the configuration. ERR_INVALID, with a line in err (CONFIG_ERROR_BYTES). */
int MUST_CHECK page_check(const struct config *c, char *err);

/* Answer a request of the public listener, now or later, and return true. False: the page is off, or has no such
 * path. The contact key must be known. */
bool page_serve(struct crmd *d, struct http_request *req);

/* Start to delete the codes and sessions that have expired. */
void page_start(struct crmd *d);

#endif
