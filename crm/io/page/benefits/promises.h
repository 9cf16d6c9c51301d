/* What the page promises: the welcome coupon (MC10) and the referral (MC11). schema/marketing/crm_joiners.sql
 * decides. */
#ifndef TRIB_CRM_PAGE_PROMISES_H
#define TRIB_CRM_PAGE_PROMISES_H

#include "crm/io/page/common/request.h"

/* A step, at most once and in place of offers_load(): read what this visitor or member is promised. Without it, the
 * functions that write promise nothing. */
void promises_load(struct page_request *r, page_handler *next);

/* The top of the sign-in and the registration: the welcome coupon, or else html_hero(). */
void promises_add_welcome(struct page_request *r);

/* If the request is for the address in a member's QR code, keep its referral code in a cookie for the registration. */
void promises_remember_referrer(struct page_request *r);

/* The registration's field for a referral code. */
void promises_add_field(struct page_request *r);

/* A step: keep that field's referrer with the session, or give the request its error. */
void promises_read_field(struct page_request *r, page_handler *next);

/* The banner that leads to the member's referral code. */
void promises_add_referral(struct page_request *r);

#endif
