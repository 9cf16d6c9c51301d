/* The checkout of an online order, and what its files share with the order's own pages.
 *
 *   GET /checkout ──> for later: choose the time ──> the host's quote ──> the form
 *   POST /checkout ──> the quote again ──> HQ's authorisation ──> the order ──> the wallet, or GET /order
 *
 * `r->kept` has the customer's choices and what the steps have found:
 *   gift, at, coupon, points, tender, use_balance, note   as the form or the query has them
 *   days       of crm.pickup_days()            member   of book.member_page(), or absent for a guest
 *   cart       as the host gets it             quote    the host's result, or absent */
#ifndef TRIB_CRM_PAGE_CHECKOUT_H
#define TRIB_CRM_PAGE_CHECKOUT_H

#include "common/core/pickup.h"
#include "crm/io/page/ordering/cart.h"

/* ---- checkout.c ---- */

/* Whether this store's merchant and the browser allow the wallet "wechat" or "alipay". Needs menu_load(). */
bool checkout_has_wallet(const struct page_request *r, const char *wallet);

/* The fen of value and points that the quoted order takes from the account; below 0: it needs no authorisation. */
int64_t checkout_authorized_amount(const struct page_request *r);

/* Changes with each line of the cart. */
struct page_hash checkout_cart_hash(const struct page_request *r);

/* ---- checkout_page.c ---- */

/* Respond with the form. */
void checkout_show(struct page_request *r);

/* Write the address of the checkout with the present choices, except that `name` has this value. Either may be NULL. */
void checkout_add_path(struct page_request *r, const char *name, const char *value);

/* ---- pickup_page.c; all of these need `days` ---- */

/* Respond with the times at which the cart can be collected. */
void pickup_show_times(struct page_request *r);

/* Whether the time lies in the store's present business day. */
bool pickup_is_today(const struct page_request *r, int64_t at_ms);

/* "08:42", "Tomorrow 15:00" or "Sat 1/9 15:00". */
struct html_number pickup_time_text(const struct page_request *r, int64_t at_ms);

/* ---- order_words.c ---- */

/* Why an order was refused or has ended, and what the customer can do: static text in their language. `why` is the
 * host's word, or any other text. */
const char *order_reason_text(const struct page_request *r, const char *why);

/* "Balance", "WeChat Pay" or "Alipay"; static. */
const char *order_tender_text(const struct page_request *r, const char *tender);

/* ---- order_page.c ---- */

/* "/order?id=NUMBER&key=KEY". Whoever has the key may see and cancel the order. */
struct order_path {
	char text[80];
};
struct order_path order_path_of(const char *number);

/* Read an order. `next` gets crm.shown_order(), or no row. */
void order_read(struct page_request *r, const char *number, page_rows_handler *next);

/* Open the wallet for that order, if its payment can still be made and this browser can make it. False: the request
 * goes on. */
bool order_open_wallet(struct page_request *r, const json_t *order);

/* Add the order to the guest's cookie, from which Orders lists it. */
void order_remember(struct page_request *r, const char *number);

/* The numbers of that cookie, as an array of SQL. The caller ends it with sqltext_finish(). */
struct sqltext order_list_remembered(const struct page_request *r);

/* A form whose button, of these CSS classes, puts the order's lines into the cart and leads to the checkout. */
void order_add_again_button(struct page_request *r, const char *number, const char *class);

/* The first few articles of an order's `lines`, as in "Latte, Croissant × 2". */
void order_add_summary(struct page_request *r, const json_t *lines);

/* The row with the store's name, address and hours, without its end. Needs a menu. */
void order_begin_store_row(struct page_request *r);

#endif
