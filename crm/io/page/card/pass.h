/* Keeps the pass with which a browser gets member codes that pay without the PIN. Only its cookie has the pass. */
#ifndef TRIB_CRM_PAGE_PASS_H
#define TRIB_CRM_PAGE_PASS_H

#include "crm/io/page/common/request.h"

#define PASS_CODES_PATH "/v1/crm/member-codes"

/* The `code_limit` of the member's account type; 0 if codes do not pay. Needs offers_load(). */
int64_t pass_limit_minor(const struct page_request *r);

/* Add the registration's question about a pass, unless codes do not pay. Needs offers_load(). */
void pass_add_checkbox(struct page_request *r);

/* Get a pass for the new account r->account, with the PIN of the registration's form. Then redirect to the first page,
 * or to the page that turns the pass on if HQ has given none. */
void pass_get_first(struct page_request *r);

/* Whether the browser has a pass of the session's account. Only HQ knows whether the pass has ended (MC5). */
bool pass_is_in_cookie(const struct page_request *r);

/* Return a new body for PASS_CODES_PATH. The browser must have a pass. */
json_t *pass_code_request(const struct page_request *r, const char *purpose);

/* Return whether HQ's answer to that says that the pass has ended, and remove the pass if so. */
bool pass_drop_if_ended(struct page_request *r, const json_t *answer);

/* A step that posts `body` to this static path at HQ, with the member's account, and with the form's `pin` or, if
 * that is
 * empty, the browser's pass. It takes body, and uses `text`. `next` gets HQ's answer; its `result` is "pin_locked" also
 * after too many wrong PINs on the page (CR17). False: there is no such PIN or pass, and the request goes on. */
bool pass_prove(struct page_request *r, const char *path, json_t *body, page_answer_handler *next);

/* Remove the browser's pass, if it has one. */
void pass_drop(struct page_request *r);

#endif
