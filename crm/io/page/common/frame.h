/* What surrounds the content of every page: stylesheet, script, header, notices, footer and tabs. */
#ifndef TRIB_CRM_FRAME_H
#define TRIB_CRM_FRAME_H

#include "crm/io/page/common/request.h"

/* Put the frame around the request's `html`, as its `frame` says. */
void frame_add(struct page_request *r, const char *title);

/* The first page of the members or of the reception, whichever the request is for. */
const char *frame_first_path(const struct page_request *r);

void frame_send_style(struct http_request *req);
void frame_send_script(struct http_request *req);

#endif
