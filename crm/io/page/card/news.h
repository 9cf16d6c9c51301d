/* Confirms on the first page what the member has just paid. */
#ifndef TRIB_CRM_PAGE_NEWS_H
#define TRIB_CRM_PAGE_NEWS_H

#include "crm/io/page/common/request.h"

/* A step: ask HQ for the account's newest sale or top-up of the last minutes. Without an answer there is none. */
void news_fetch(struct page_request *r, page_handler *next);

/* Write that, if there is one. `page` is the result of book.member_page(). */
void news_add(struct page_request *r, const json_t *page);

#endif
