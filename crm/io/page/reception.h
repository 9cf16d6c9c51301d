/* A store's reception page (CR22). reception.c admits a paired device, and then calls its route's handler.
 *
 * The request's `kept` is the device: {"store", "name", "who"}, with the store's code and names, and the device as
 * marks and notes name it. */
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

/* Respond with the menu, and with `html`, under the store's name and this title. */
void reception_reply(struct page_request *r, const char *title);

#endif
