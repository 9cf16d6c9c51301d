/* Makes, sends and checks the codes by which a member proves a phone number or a mail address (CR16).
 *
 * A code does not pass through the outbox, which would have to store the number of somebody who is no member. */
#ifndef TRIB_CRM_CODES_H
#define TRIB_CRM_CODES_H

#include "crm/io/page/common/request.h"

/* Make a code for a contact, and keep it in r->text. It is valid only in this browser, and with this request's account
 * or with none. `next` must call code_check_added(). */
void code_add(struct page_request *r, const char *contact, page_rows_handler *next);

/* False: a limit forbids the code, and the request has its error. */
bool code_check_added(struct page_request *r, const PGresult *rows);

/* Send r->text to r->phone, if the day's limits allow it. This takes longer for a member, so the response must not wait
 * for it, and the request may end. */
void code_send_sms(const struct page_request *r);

/* Send r->text to a mail address. False: the channel is paused. */
bool code_send_mail(const struct page_request *r, const char *address);

/* Try the form's field `code`. `next` must call code_check_tried(). */
void code_try(struct page_request *r, const char *contact, page_rows_handler *next);

/* False: the code was not right, and the request has its error. */
bool code_check_tried(struct page_request *r, const PGresult *rows);

/* Write the field `code`. */
void code_add_field(struct page_request *r);

void codes_measure(struct metrics *m);

/* Whether `codes_per_day` has held an SMS back in the last hour. */
bool codes_are_capped(void);

#endif
