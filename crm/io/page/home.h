/* The member's name on the first page. Only HQ can decrypt it, so a session asks once, and keeps it in a cookie. */
#ifndef TRIB_CRM_HOME_H
#define TRIB_CRM_HOME_H

#include "crm/io/page/request.h"

/* Set the request's `name` and the cookie from a member's record. Does nothing if the record is NULL. */
void home_keep_name(struct page_request *r, const json_t *record);

#endif
