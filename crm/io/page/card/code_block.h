/* Shows the member code on the first page. docs/internals/members/member-codes.md has the design. */
#ifndef TRIB_CRM_PAGE_CODE_BLOCK_H
#define TRIB_CRM_PAGE_CODE_BLOCK_H

#include "crm/io/page/common/request.h"

/* A step that never fails. If the browser has a pass, ask HQ for a code, and wait at most `member_code_wait_ms`. */
void code_block_fetch(struct page_request *r, page_handler *next);

/* Write that code, or else one without tags, and say what it can do. Let the page reload itself if that may give a new
 * one. Needs offers_load(). `page` is the result of book.member_page(). */
void code_block_add(struct page_request *r, const json_t *page);

#endif
