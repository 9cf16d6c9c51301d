/* What the forms that pay from the balance share. */
#ifndef TRIB_CRM_PAGE_PURCHASE_H
#define TRIB_CRM_PAGE_PURCHASE_H

#include "crm/io/page/common/request.h"

/* End the open form with the field for the PIN, and with the nonce by which a repeat buys once. */
void purchase_end_balance_form(struct page_request *r);

#endif
