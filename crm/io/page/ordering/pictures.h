/* Serves the articles' pictures from the database, and keeps the recent ones in memory. */
#ifndef TRIB_CRM_PAGE_PICTURES_H
#define TRIB_CRM_PAGE_PICTURES_H

#include "common/io/http/http_server.h"
#include "crm/io/crmd.h"

/* Answer GET /picture?small=HASH or /picture?large=HASH. A menu loads more pictures at once than admission.h allows a
 * browser, so these requests have a limit of their own. */
void pictures_serve(struct crmd *d, struct http_request *req);

#endif
