/* Signs in a member who has linked WeChat (MC9). */
#ifndef TRIB_CRM_PAGE_WECHAT_H
#define TRIB_CRM_PAGE_WECHAT_H

#include "crm/io/page/common/request.h"

/* The keyed hash by which the database knows a WeChat user. */
struct page_hash wechat_openid_hash(const char *openid);

/* For the first page of a browser without a session. Inside WeChat, try to sign it in. Otherwise, or if that fails,
 * call `by_sms`. */
void wechat_sign_in(struct page_request *r, page_handler *by_sms);

/* Send the browser to the first page. Use this after a form, if the browser may have no session: the page's policy lets
 * no form lead to WeChat. */
void wechat_redirect_home(struct page_request *r);

/* Respond that a session which WeChat has opened cannot do this. */
void wechat_refuse_session(struct page_request *r);

/* Let this openid sign in to the session's account, and end the earlier links of both. "" only ends the account's. */
void wechat_link(struct page_request *r, const char *openid, page_handler *next);

/* Write a row that offers the link, if this browser is WeChat's and the account has none. */
void wechat_add_offer(struct page_request *r);

#endif
