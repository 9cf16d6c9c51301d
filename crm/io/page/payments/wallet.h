/* Creates a payment's order at a gateway, and sends the browser to the wallet. */
#ifndef TRIB_CRM_PAGE_WALLET_H
#define TRIB_CRM_PAGE_WALLET_H

#include "crm/io/page/common/request.h"

/* All texts are borrowed for the call. */
struct wallet_order {
	const char *number;
	int64_t amount;
	const char *subject; /* the wallet shows it */
	const char *attachment; /* callbacks return it */
	const char *
		result_path; /* of our page to which the browser returns, whether it has paid or not */
	const char *store; /* the code of the store whose payment it is; NULL: the chain's own */
	int open_s; /* how long the order can be paid */
};

/* Whether the request's browser can open the wallet "wechat" or "alipay", whoever the merchant is. */
bool wallet_suits_browser(const struct page_request *r, const char *gateway);

/* Whether the request's browser can pay the chain's own merchant at that gateway. */
bool wallet_is_usable(const struct page_request *r, const char *gateway);

/* The name of the first gateway that it can use, or else "alipay". */
const char *wallet_first(const struct page_request *r);

/* Whether this gateway is set up, but only for phones, and the browser is a desktop's. */
bool wallet_needs_phone(const struct page_request *r, const char *gateway);

/* Say so, if that holds for WeChat Pay. */
void wallet_add_phone_hint(struct page_request *r);

/* Add a button to the open form for each gateway that the browser can use. It sends the field `gateway`. */
void wallet_add_buttons(struct page_request *r);

/* The gateway that the form has chosen. */
const char *wallet_chosen(const struct page_request *r);

/* Respond why the browser cannot pay. */
void wallet_refuse(struct page_request *r);

/* Inside WeChat, a payment needs the payer's openid. If that can be asked for, take the request, let the browser return
 * to `path` afterwards, and return true. */
bool wallet_asks_for_payer(struct page_request *r, const char *path);

/* Create the order, and respond with a page that opens the wallet. The browser must be able to use the gateway, and the
 * payment must be recorded already. What the handler has written into `html` stands below the amount. */
void wallet_open(struct page_request *r, const struct gateway *g, const struct wallet_order *order);

#endif
