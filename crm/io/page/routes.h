/* Lists the paths of the member's page, with the handler of each and the access that it needs. */
#ifndef TRIB_CRM_PAGE_ROUTES_H
#define TRIB_CRM_PAGE_ROUTES_H

#include "crm/io/page/common/request.h"

struct page_route {
	const char *method, *path;
	page_handler *handler;
	enum page_access access; /* a browser with less is sent to the first page */
};

/* No member's path or form names an account. A handler looks for any other id only among those of the session's
 * account. The reception page looks only among those of the device's store (CR22). */
/* clang-format off */
#define PAGE_ROUTES(X) \
	X("GET", "/", page_show_first, ACCESS_NONE) \
	X("POST", "/sign-in", page_send_code, ACCESS_NONE) \
	X("GET", "/code", page_show_code, ACCESS_NONE) \
	X("POST", "/code", page_check_code, ACCESS_NONE) \
	X("GET", "/mini", page_enter_from_shell, ACCESS_NONE) \
	X("GET", "/proof", page_show_proof, ACCESS_NUMBER_SHOWN) \
	X("POST", "/proof", page_check_proof, ACCESS_NUMBER_SHOWN) \
	X("GET", "/not-mine", page_show_not_mine, ACCESS_NUMBER_BY_SMS) \
	X("POST", "/not-mine", page_disown, ACCESS_NUMBER_BY_SMS) \
	X("GET", "/help", page_show_help, ACCESS_NONE) \
	X("POST", "/help", page_ask_for_help, ACCESS_NUMBER_SHOWN) \
	X("POST", "/sign-out", page_sign_out, ACCESS_NONE) \
	X("GET", "/pass", page_show_pass, ACCESS_ACCOUNT_UNBLOCKED) \
	X("POST", "/pass", page_get_pass, ACCESS_ACCOUNT_UNBLOCKED) \
	X("POST", "/pass/off", page_drop_pass, ACCESS_ACCOUNT) \
	X("GET", "/forgot-pin", page_show_forgotten_pin, ACCESS_ACCOUNT) \
	X("POST", "/forgot-pin", page_send_pin_sms, ACCESS_ACCOUNT) \
	X("POST", "/forgot-pin/code", page_check_pin_sms, ACCESS_ACCOUNT) \
	X("GET", "/block", page_show_block, ACCESS_ACCOUNT) \
	X("POST", "/block", page_block_card, ACCESS_ACCOUNT) \
	X("GET", "/stores", page_show_stores, ACCESS_NONE) \
	X("GET", "/terms", page_show_terms, ACCESS_NONE) \
	X("GET", "/messages", page_show_messages, ACCESS_NUMBER_BY_SMS_OR_ACCOUNT) \
	X("POST", "/messages", page_switch_messages, ACCESS_NUMBER_BY_SMS_OR_ACCOUNT) \
	X("GET", "/referral", page_show_referral, ACCESS_ACCOUNT) \
	X("GET", "/benefits", page_show_benefits, ACCESS_ACCOUNT) \
	X("GET", "/tiers", page_show_tiers, ACCESS_ACCOUNT) \
	X("GET", "/coupons", page_show_coupons, ACCESS_ACCOUNT) \
	X("GET", "/history", page_show_history, ACCESS_ACCOUNT) \
	X("GET", "/menu", page_show_menu, ACCESS_NONE) \
	X("POST", "/menu/suggestions", page_choose_suggestions, ACCESS_ACCOUNT) \
	X("GET", "/menu/stores", page_show_menu_stores, ACCESS_NONE) \
	X("GET", "/article", page_show_article, ACCESS_NONE) \
	X("POST", "/cart", page_change_cart, ACCESS_NONE) \
	X("GET", "/checkout", page_show_checkout, ACCESS_NONE) \
	X("POST", "/checkout", page_place_order, ACCESS_ACCOUNT) \
	X("POST", "/checkout/guest", page_place_order, ACCESS_NONE) \
	X("GET", "/orders", page_show_orders, ACCESS_NONE) \
	X("GET", "/order", page_show_order, ACCESS_NONE) \
	X("GET", "/order/subscribe", page_subscribe_to_order, ACCESS_NONE) \
	X("POST", "/order/pay", page_pay_order, ACCESS_NONE) \
	X("POST", "/order/cancel", page_cancel_order, ACCESS_NONE) \
	X("POST", "/order/again", page_order_again, ACCESS_NONE) \
	X("GET", "/appointments", page_show_appointments, ACCESS_ACCOUNT) \
	X("POST", "/appointments/cancel", page_cancel_appointment, ACCESS_ACCOUNT) \
	X("GET", "/book", page_show_offer, ACCESS_ACCOUNT) \
	X("POST", "/book", page_book, ACCESS_ACCOUNT) \
	X("GET", "/top-up", page_show_offers, ACCESS_ACCOUNT) \
	X("POST", "/top-up", page_quote_top_up, ACCESS_ACCOUNT) \
	X("POST", "/pay", page_pay, ACCESS_ACCOUNT) \
	X("POST", "/package/buy", page_buy_package, ACCESS_ACCOUNT) \
	X("GET", "/payment", page_show_payments, ACCESS_ACCOUNT) \
	X("GET", "/refund", page_show_refund, ACCESS_ACCOUNT) \
	X("POST", "/refund", page_refund, ACCESS_ACCOUNT) \
	X("POST", "/refund/ticket", page_ask_for_refund, ACCESS_ACCOUNT) \
	X("GET", "/memberships", page_show_plans, ACCESS_ACCOUNT) \
	X("POST", "/membership", page_quote_membership, ACCESS_ACCOUNT) \
	X("POST", "/membership/pay", page_pay_membership, ACCESS_ACCOUNT) \
	X("POST", "/membership/buy", page_buy_membership, ACCESS_ACCOUNT) \
	X("GET", "/coupon", page_show_claim, ACCESS_ACCOUNT) \
	X("POST", "/coupon", page_claim_coupon, ACCESS_ACCOUNT) \
	X("POST", "/reception/pair", page_pair_reception, ACCESS_NONE) \
	X("GET", "/reception", reception_show_day, ACCESS_RECEPTION) \
	X("POST", "/reception/counter", reception_set_counter, ACCESS_RECEPTION) \
	X("GET", "/reception/list", reception_list_day, ACCESS_RECEPTION) \
	X("GET", "/reception/time-off", reception_show_time_off, ACCESS_RECEPTION) \
	X("POST", "/reception/time-off", reception_add_time_off, ACCESS_RECEPTION) \
	X("GET", "/reception/print", reception_print_day, ACCESS_RECEPTION) \
	X("POST", "/reception/mark", reception_mark, ACCESS_RECEPTION) \
	X("GET", "/reception/book", reception_show_offer, ACCESS_RECEPTION) \
	X("POST", "/reception/book", reception_book, ACCESS_RECEPTION) \
	X("GET", "/reception/follow-ups", reception_show_follow_ups, ACCESS_RECEPTION) \
	X("POST", "/reception/close", reception_close_follow_up, ACCESS_RECEPTION) \
	X("GET", "/reception/tickets", reception_show_tickets, ACCESS_RECEPTION) \
	X("GET", "/reception/member", reception_show_member, ACCESS_RECEPTION) \
	X("POST", "/reception/reveal", reception_reveal, ACCESS_RECEPTION) \
	X("POST", "/reception/note", reception_add_note, ACCESS_RECEPTION) \
	X("POST", "/reception/lift", reception_lift_flag, ACCESS_RECEPTION) \
	X("GET", "/register", page_show_registration, ACCESS_NUMBER) \
	X("POST", "/register", page_register, ACCESS_NUMBER) \
	X("GET", "/me", page_show_me, ACCESS_ACCOUNT) \
	X("GET", "/profile", page_show_profile, ACCESS_ACCOUNT) \
	X("POST", "/profile", page_edit_profile, ACCESS_ACCOUNT) \
	X("POST", "/mail", page_send_mail_code, ACCESS_ACCOUNT) \
	X("POST", "/mail-code", page_confirm_mail, ACCESS_ACCOUNT) \
	X("GET", "/wechat", page_link_wechat, ACCESS_ACCOUNT) \
	X("POST", "/remove", page_remove_contact, ACCESS_ACCOUNT) \
	X("GET", "/cancellations", page_list_cancellations, ACCESS_ACCOUNT) \
	X("GET", "/cancel", page_show_cancellation, ACCESS_ACCOUNT_UNBLOCKED) \
	X("POST", "/cancel", page_cancel, ACCESS_ACCOUNT_UNBLOCKED) \
	X("GET", "/renewal", page_serve_renewal, ACCESS_NUMBER_BY_SMS_OR_ACCOUNT) \
	X("POST", "/renewal", page_serve_renewal, ACCESS_ACCOUNT) \
	X("POST", "/renewal/cancel", page_serve_renewal, ACCESS_NUMBER_BY_SMS_OR_ACCOUNT) \
	X("GET", "/tickets", page_show_tickets, ACCESS_ACCOUNT) \
	X("POST", "/tickets", page_open_ticket, ACCESS_ACCOUNT) \
	X("GET", "/ticket", page_show_ticket, ACCESS_ACCOUNT) \
	X("POST", "/ticket", page_add_to_ticket, ACCESS_ACCOUNT) \
	X("GET", "/survey", page_show_survey, ACCESS_ACCOUNT) \
	X("POST", "/survey", page_answer_survey, ACCESS_ACCOUNT) \
	X("GET", "/privacy", page_show_privacy, ACCESS_ACCOUNT) \
	X("GET", "/privacy-notice", page_show_notice, ACCESS_NONE) \
	X("POST", "/privacy-notice", page_accept_notice, ACCESS_ACCOUNT) \
	X("POST", "/download", page_download, ACCESS_ACCOUNT) \
	X("POST", "/forget", page_ask_to_forget, ACCESS_ACCOUNT)
/* clang-format on */

#define X(method, path, handler, access) page_handler handler;
PAGE_ROUTES(X)
#undef X

/* Call the route's handler if the browser is a paired device. Otherwise ask for a pairing code. */
page_handler page_admit_reception;

/* The first page for a browser with ACCESS_ACCOUNT. */
page_handler page_show_account;

/* The same for the script, which gets 204 while that page would show nothing new. */
page_handler page_watch_account;

/* Ask HQ for the accounts of the request's number. `next` gets the row of the statement `accounts` in sign_in.sql. */
void page_find_accounts(struct page_request *r, page_rows_handler *next);

/* Give the browser a session of `phone`, which it has just proved, and send it to the first page. `shell_user` is NULL
 * after an SMS code. Otherwise it is the wechat_openid_hash() of the user whose number it is or was (MP7). */
void page_open_session(struct page_request *r, const char *shell_user);

/* Reply with a button that replaces the session by an SMS code for its number. */
page_handler page_ask_for_sms;

/* Inside the shell, write the button that signs in by WeChat's phone number. */
void page_offer_shell_sign_in(struct page_request *r);

/* Sign the session in to an account, given in hex. */
void page_sign_in(struct page_request *r, const char *account, page_rows_handler *next);

/* Look for the member's payment by a gateway that has bought this top-up or sale. `next` gets its number, or no row. */
void page_find_payment(struct page_request *r, const char *txn, page_rows_handler *next);

/* Open a ticket without a text for each of these accounts, a uuid[]. */
void page_open_requests(struct page_request *r, const char *accounts, const char *kind,
			page_rows_handler *next);

#endif
