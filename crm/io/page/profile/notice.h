/* Shows the privacy notice, and records which version a member has accepted. */
#ifndef TRIB_CRM_PAGE_NOTICE_H
#define TRIB_CRM_PAGE_NOTICE_H

#include "crm/io/page/common/request.h"

/* A step: set the request's `notice_version` to the newest one. If its form has shown another version, the request
 * gets an error. */
void notice_load(struct page_request *r, page_handler *next);

/* The hidden field with that version. */
void notice_add_field(struct page_request *r);

#endif
