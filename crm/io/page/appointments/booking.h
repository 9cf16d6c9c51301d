/* The forms that book an appointment, for the member's page and the reception page. schema/service/crm_appointments.sql
 * describes a wish and an offer. */
#ifndef TRIB_CRM_BOOKING_H
#define TRIB_CRM_BOOKING_H

#include "crm/io/page/common/request.h"

/* The wish in the request's form or query, as a new object. A malformed day is left out. */
json_t *booking_read_wish(const struct page_request *r);

/* Whether the statement's second column is null. Otherwise set the page's error to that code's text. */
bool booking_check(struct page_request *r, const PGresult *rows);

/* Parts of a form, from an offer: a hidden field, the field `service`, and the options of the field `resource`. */
void booking_add_hidden(struct page_request *r, const json_t *offer, const char *name);
void booking_add_services(struct page_request *r, const json_t *offer);
void booking_add_resources(struct page_request *r, const json_t *offer);

/* Write the form that chooses a service, a resource and a day, and is sent to `path` by GET. Returns whether the offer
 * has free times; then the caller begins a form that is posted, and calls booking_end_form(). */
bool booking_add_choices(struct page_request *r, const json_t *offer, const char *path);

/* End a form with the offer's wish as hidden fields, and a button for each free time. */
void booking_end_form(struct page_request *r, const json_t *offer);

bool booking_is_time_off(const json_t *appointment);

/* Of a row of crm.appointment_view(), in the page's language. Borrowed. */
const char *booking_service(const struct page_request *r, const json_t *appointment);
const char *booking_state(const struct page_request *r, const json_t *appointment);

#endif
