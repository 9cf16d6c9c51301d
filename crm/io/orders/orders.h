/* Gets trib-crm's requests about online orders to the stores' hosts, and takes their reports.
 * schema/service/crm_orders.sql decides the requests.
 *
 *   a request is due ──> a notice, through HQ ──> the host asks ──> its reports commit ──> the answer has the requests
 *
 * A quote is a request too. It is only in memory, because its customer waits no longer than ORDER_QUOTE_WAIT_S. */
#ifndef TRIB_CRM_ORDERS_H
#define TRIB_CRM_ORDERS_H

#include <jansson.h>

#include "crm/io/crmd.h"

#define ORDER_QUOTE_WAIT_S 2.5

/* `result` is borrowed. It is NULL if the host has not answered in time. */
typedef void order_quote_done(void *ctx, json_t *result);

/* Have the store's host price a cart, which this takes. done() runs once, and later. False: the store has too many
 * quotes under way, and done() does not run. */
bool orders_quote(struct crmd *d, int32_t node, json_t *cart, order_quote_done *done, void *ctx);

/* `answer` is borrowed. If err is not 0, it is NULL, and `message` says why. */
typedef void order_exchange_done(void *ctx, int err, json_t *answer, const char *message);

/* Take a host's validated question, which stays borrowed until done(). */
void orders_exchange(struct crmd *d, json_t *question, order_exchange_done *done, void *ctx);

/* Look for due requests now, and from then on periodically. */
void orders_wake(struct crmd *d);

/* The four digits by which staff recognise the customer of an order. They follow from its number and our key. */
struct order_digits {
	char text[5];
};
struct order_digits orders_digits(const char *number);

#endif
