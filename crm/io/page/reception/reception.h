/* A store's reception page (CR22). reception.c admits a paired device, and then calls its route's handler.
 *
 * The request's `kept` is the device: {"id", "store", "name", "who", "counter"}, with the store's code and names, the
 * device as marks and notes name it, and the counter's address. */
#ifndef TRIB_CRM_RECEPTION_H
#define TRIB_CRM_RECEPTION_H

#include "crm/io/page/routes.h"

/* A field of the device. Borrowed. */
const char *reception_get(const struct page_request *r, const char *field);

/* Ask HQ for the masked names of the `items` in a statement's JSON. Then call `next` with that JSON, in which each item
 * has a `name` and its `text` decrypted. While HQ is down, the items have no names. */
void reception_add_names(struct page_request *r, const PGresult *rows, page_answer_handler *next);

/* Write an item's masked name as a link to its member, with stage and tags. */
void reception_add_member(struct page_request *r, const json_t *item);

/* The query's `day`, or NULL if that is no date; and an argument that is a number, or NULL. Borrowed. */
const char *reception_query_day(const struct page_request *r);
const char *reception_query_number(const struct page_request *r, const char *name);

/* The following write a part of a row of crm.appointment_view(). */

/* Its masked name, or the beginning of its note without any phone number. */
void reception_add_short_name(struct page_request *r, const json_t *item);

/* Its next step, if it has one: the button for an arrival, or then the link to the counter. */
void reception_add_next_step(struct page_request *r, const json_t *item);

/* The form that those buttons send. `back` is "table", the id that the list is about, or "". */
void reception_add_arrival_form(struct page_request *r, const char *back);

/* A page's `items`, which are of crm.reception_item(), with all of their actions. */
void reception_add_appointments(struct page_request *r, const json_t *page);

/* Respond with the menu, and with `html`, under the store's name and this title. */
void reception_reply(struct page_request *r, const char *title);

#endif
