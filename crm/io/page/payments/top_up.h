/* The steps of an online top-up that the purchase of a membership shares. */
#ifndef TRIB_CRM_PAGE_TOP_UP_H
#define TRIB_CRM_PAGE_TOP_UP_H

#include "crm/io/page/common/request.h"

/* Create the payment of r->kept, which has `paid`, `tender`, and perhaps `package` or `plan`. It records the quote's
 * `terms`. Then call wallet_open(). */
void top_up_start_payment(struct page_request *r, json_t *quote);

/* Add a quote's `terms` to the open form, and read them from the form that was sent: a new object, or NULL. */
void top_up_add_terms(struct page_request *r, const json_t *quote);
json_t *top_up_read_terms(const struct page_request *r);

#endif
