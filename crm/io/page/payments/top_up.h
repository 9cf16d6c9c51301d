/* The steps of an online top-up that the purchase of a membership shares. */
#ifndef TRIB_CRM_PAGE_TOP_UP_H
#define TRIB_CRM_PAGE_TOP_UP_H

#include "crm/io/page/common/request.h"

/* Whether the request's browser can pay at the gateway "wechat" or "alipay". */
bool top_up_has_gateway(const struct page_request *r, const char *name);

/* Whether this gateway is set up, but only for phones, and the browser is a desktop's. */
bool top_up_needs_phone(const struct page_request *r, const char *name);

/* Say so, if that holds for WeChat Pay. */
void top_up_add_phone_hint(struct page_request *r);

/* Inside WeChat, a payment needs the payer's openid. If that can be asked for, take the request, let the browser return
 * to `path` afterwards, and return true. */
bool top_up_asks_for_payer(struct page_request *r, const char *path);

/* Create the payment of r->kept, which has `paid`, `tender`, and perhaps `package` or `plan`. It records the quote's
 * `terms`. Then show the way to its gateway, which the browser must be able to use. */
void top_up_start_payment(struct page_request *r, json_t *quote);

/* Add a quote's `terms` to the open form, and read them from the form that was sent: a new object, or NULL. */
void top_up_add_terms(struct page_request *r, const json_t *quote);
json_t *top_up_read_terms(const struct page_request *r);

#endif
