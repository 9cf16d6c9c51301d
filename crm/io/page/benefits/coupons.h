/* "Coupons": the member's coupons with their terms, packages and memberships. */
#ifndef TRIB_CRM_PAGE_COUPONS_H
#define TRIB_CRM_PAGE_COUPONS_H

#include "crm/io/page/common/request.h"

/* The first page's row for the coupon that ends first, if there is one. `page` is the result of book.member_page().
 * Needs offers_load(). */
void coupons_add_reminder(struct page_request *r, const json_t *page);

/* Whether one of that result's `items` is a coupon whose offer is over. Needs offers_load(). */
bool coupons_has_ended(const struct page_request *r, const json_t *item);

#endif
